// Resolver: how one simulated process turns host names into addresses, in a plan with a RESOLVER fault.
//
// The class drives the product's AddressBook as net_real::Dialer does, except that a dial ends at its first address. It also
// records where each dial went, so that checkers can judge the AddressBook [D-121]. In the simulator, the right address of a name
// is the name itself, or NewAddressOf it while its server has moved.
#ifndef BRAMAH_SIM_WORLD_RESOLVER_H_
#define BRAMAH_SIM_WORLD_RESOLVER_H_

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/api/address_book.h"
#include "core/base/ids.h"

namespace bramah::sim {

// An address at which no process answers.
inline constexpr char kDeadAddress[] = "dead";

inline std::string NewAddressOf(const std::string& name) { return name + " (moved)"; }

class Resolver {
 public:
  // Where and when a dial goes.
  struct Route {
    Duration wait = 0;    // The delay before the address is dialled.
    std::string address;  // The endpoint that it reaches. Empty if no address is known, or the server is no longer there.
  };

  // Returns the route of the new connection `conn` to `name`. If the name server is asked now, it gives `answer` after `delay`.
  // An empty answer means that it does not know the name, and NewAddressOf the name that the server is there now.
  Route Dial(Time now, ConnId conn, const std::string& name, std::vector<std::string> answer, Duration delay);
  // Records that `peer` has completed the handshake on `conn`. Ignores a connection that was not passed to Dial.
  void Greeted(Time now, ConnId conn, const v1::Hello& peer);

  // ---- For checkers. These functions use the simulator's own record, and not the AddressBook.
  // Returns whether the first server that the name led to was the right one. The process should then remember its address.
  bool Knows(const std::string& name) const { return first_was_right_.contains(name) && first_was_right_.at(name); }
  // Returns whether the name has ever led to other servers for a minute, which cannot be told from a replacement [D-121].
  bool HasSuccessor(const std::string& name) const { return with_successor_.contains(name); }
  // Returns whether the server of that name has ever moved.
  bool HasMoved(const std::string& name) const { return moved_.contains(name); }
  // Returns whether the latest dial was a miss: its name was known, and yet it did not go to the right address at once.
  bool missed() const { return missed_; }
  // Returns how many of the latest dials of the name were misses in a row, since its server last moved.
  int MissesOf(const std::string& name) const { return misses_.contains(name) ? misses_.at(name) : 0; }

 private:
  // A query to the name server.
  struct Lookup {
    Time ends = 0;  // When the answer arrives.
    std::vector<std::string> answer;
  };
  struct Attempt {
    std::string name;
    std::string address;  // The address that was dialled for the name.
    bool is_right = false;
  };

  // Starts a look-up of the name, unless one is under way that ends no later. Returns the look-up on which a dial now depends.
  const Lookup& Ask(Time now, const std::string& name, std::vector<std::string> answer, Duration delay);
  // Waits for the look-up as long as the AddressBook allows, and chooses the address.
  Route ChooseRoute(Time now, const std::string& name, const Lookup& lookup);

  AddressBook book_;
  std::map<std::string, Lookup> lookups_;        // The latest look-up of each name.
  std::map<ConnId, Attempt> attempts_;           // The dials that no server has greeted.
  std::map<std::string, bool> first_was_right_;  // For each name that has led to a server: whether the first was the right one.
  std::map<std::string, Time> astray_since_;     // Since when each name has led only to wrong servers.
  std::set<std::string> with_successor_;         // See HasSuccessor.
  std::set<std::string> moved_;                  // See HasMoved.
  std::map<std::string, int> misses_;            // See MissesOf.
  std::map<std::string, std::string> places_;    // The right address of each name at its latest dial.
  bool missed_ = false;                          // See missed.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_RESOLVER_H_
