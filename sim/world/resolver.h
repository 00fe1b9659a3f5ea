// Resolver: the look-ups of one running process, in a plan with a RESOLVER fault. It drives the product's AddressBook as
// net_real::Dialer does, except that a dial ends at the first address that refuses it. The right address of a name is the name
// itself.
#ifndef BRAMAH_SIM_WORLD_RESOLVER_H_
#define BRAMAH_SIM_WORLD_RESOLVER_H_

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "core/api/address_book.h"
#include "core/base/ids.h"

namespace bramah::sim {

// Nobody answers there.
inline constexpr char kDeadAddress[] = "dead";

class Resolver {
 public:
  struct Route {
    Duration wait = 0;    // The dial waits so long for the resolver.
    std::string address;  // It is empty if the dial has none.
  };

  // The name server gives `answer` after `delay`.
  Route Dial(Time now, ConnId conn, const std::string& name, std::vector<std::string> answer, Duration delay);
  void Greeted(Time now, ConnId conn, const v1::Hello& peer);

  // These are the world's own record. A name is known if the first server that it has led to was the right one.
  bool Knows(const std::string& name) const { return known_.contains(name) && known_.at(name); }
  // Whether the name has led to another server for a minute, which cannot be told from a replacement [D-121].
  bool HasSuccessor(const std::string& name) const { return succeeded_.contains(name); }
  // Whether the latest dial was of a known name, and yet did not go to its address at once.
  bool missed() const { return missed_; }
  // How many dials of the name have done so in a row.
  int MissesOf(const std::string& name) const { return misses_.contains(name) ? misses_.at(name) : 0; }

 private:
  struct Lookup {
    Time ends = 0;
    std::vector<std::string> answer;
  };

  AddressBook book_;
  std::map<std::string, Lookup> lookups_;                        // A name has at most one under way.
  std::map<ConnId, std::pair<std::string, std::string>> dials_;  // Each has its name and its address.
  std::map<std::string, bool> known_;
  std::map<std::string, Time> astray_since_;  // The name has led only to other servers since then.
  std::set<std::string> succeeded_;
  std::map<std::string, int> misses_;
  bool missed_ = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_RESOLVER_H_
