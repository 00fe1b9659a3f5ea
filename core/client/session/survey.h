// Survey: which cell each endpoint of the client's list belongs to, as the servers there say.
//
// A list that names two cells would scatter locks and files over both, depending on who answers first. So before a client makes a
// session, or reads without one, all endpoints of its list are greeted at once: a connection is made, and the server's Hello
// heard. Nothing of the session is said there. As soon as one of them has answered, the others have a short while to do so too;
// who is dead costs that much and no more.
//
// The survey has all dials that are under way beside the client's stream. It hands each back when its server has answered.
#ifndef BRAMAH_CORE_CLIENT_SESSION_SURVEY_H_
#define BRAMAH_CORE_CLIENT_SESSION_SURVEY_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/client/client.h"

namespace bramah::client {

// Which version of the protocol this is.
inline constexpr uint32_t kProtocolVersion = 1;
// As the name of a cell: whatever cell it is.
inline constexpr char kAnyCell[] = "local";

// Whether it is what a server of this protocol says, and not one that stands aside for a restore of its cell [D-135].
bool IsServer(const ConnUp& up);

// Who a cell is: its name, its id, 0 if that is not known, and its site, which tells it from its copies [D-82].
struct CellIdentity {
  std::string name;
  uint64_t id = 0;
  std::optional<uint64_t> site = std::nullopt;
  // Whether these cannot be the same cell.
  bool Contradicts(const CellIdentity& other) const {
    if (site.has_value() && other.site.has_value() && site != other.site) return true;
    return name != other.name || (id != 0 && other.id != 0 && id != other.id);
  }
};

// The cell that a server names in its handshake.
CellIdentity IdentityOf(const v1::Hello& hello);

class Survey {
 public:
  struct Dial {
    ConnId conn;
    std::string endpoint;
    Time began = 0;
    bool adopted = false;  // It was made for the client's stream.
  };

  explicit Survey(const ClientConfig* config) : config_(config) {}

  // Forgets what was heard; nobody has been asked. With `for_session`, any of its connections may come to carry a session.
  void Begin(bool for_session, Effects& out);
  // Waits for nobody any more.
  void Stop(Effects& out);
  // A server said this of itself at `endpoint`, which need not be one of the list.
  void Hear(const std::string& endpoint, const CellIdentity& cell);
  // The client's own dial of `endpoint` has failed.
  void Miss(const std::string& endpoint);
  // Greets all but `own`, which the client dials now, unless anybody was greeted since Begin. `dials` counts its connections.
  void GreetOthers(Time now, const std::string& own, uint64_t& dials, Effects& out);
  // The first server has answered after `round_trip`. The others get twice as long, because they may be as far away. Those that
  // were not greeted together with it are greeted now, except `own`. Later calls do nothing.
  void Ask(Time now, Duration round_trip, const std::string& own, uint64_t& dials, Effects& out);
  // Takes over a dial that is under way. Returns false if the survey has no use for it.
  bool Adopt(Time now, const Dial& dial);

  // Nobody has to be asked: a certificate proves the cell, and those of others cannot be reached.
  void Trust(Effects& out);

  // Returns the dial whose server has answered, if that is one of the survey's. The caller has to use or close it. A server that
  // `record` rejects counts as silent. So does a later incarnation, which `record` notes.
  std::optional<Dial> OnUp(const ConnUp& up, v1::CellRecord& record);
  // Returns whether the connection was one of the survey's.
  bool OnDown(const ConnDown& down);
  // Whoever has not answered in time is not waited for.
  void Run(Time now, Effects& out);
  Time ends_at() const { return under_way_ == 0 ? kNever : ends_at_; }

  // Everybody was asked, and nobody is waited for any more.
  bool done() const { return asked_ && under_way_ == 0; }
  // Two endpoints belong to different cells. A client that names its cell is not concerned by those of other names: they are
  // turned away.
  bool mixed() const;
  // The cell of the list as far as it is known; no name: nobody has answered.
  CellIdentity cell() const;
  bool Lists(const std::string& endpoint) const;
  bool IsSilent(const std::string& endpoint) const;
  const std::vector<EndpointCell>& endpoints() const { return endpoints_; }

 private:
  bool Concerns(const EndpointCell& endpoint) const;
  void Greet(Time now, const std::string& own, uint64_t& dials, Effects& out);
  Dial Finish(size_t at);

  const ClientConfig* config_;
  std::vector<EndpointCell> endpoints_;  // in the order of the list
  std::vector<Dial> dials_;              // that are under way, by endpoint; without a connection if there is none
  size_t under_way_ = 0;
  bool for_session_ = false;
  Time greeted_at_ = INT64_MIN;  // by GreetOthers
  bool asked_ = false;
  Time ends_at_ = kNever;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_SURVEY_H_
