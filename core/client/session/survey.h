// Survey: which cell each endpoint of the client's list belongs to, as the servers there say.
//
// A list that names two cells would scatter locks and files over both, depending on who answers first. So before a client makes a
// session, or reads without one, all endpoints of its list are greeted at once: a connection is made, the server's Hello heard,
// and the connection closed. Nothing of the session is said there. As soon as one of them has answered, the others have a short
// while to do so too; who is dead costs that much and no more.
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

// Whether it is what a server of this protocol says.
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
  explicit Survey(const ClientConfig* config) : config_(config) {}

  // Forgets what was heard; nobody has been asked.
  void Begin(Effects& out);
  // Waits for nobody any more.
  void Stop(Effects& out);
  // A server said this of itself at `endpoint`, which need not be one of the list.
  void Hear(const std::string& endpoint, const CellIdentity& cell);
  // Greets whoever has not been heard, unless that was done since Begin. `dials` counts the client's connections.
  // `round_trip` is how long the first server took to answer. The others get twice as long, because they may be as far away.
  void Ask(Time now, Duration round_trip, uint64_t& dials, Effects& out);

  // Nobody has to be asked: a certificate proves the cell, and those of others cannot be reached.
  void Trust() { asked_ = true; }

  // A connection of the survey is up or down. False: it is none of these. A server that `record` rejects counts as silent.
  // So does a later incarnation, which `record` notes.
  bool OnUp(const ConnUp& up, v1::CellRecord& record, Effects& out);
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
  const std::vector<EndpointCell>& endpoints() const { return endpoints_; }

 private:
  bool Concerns(const EndpointCell& endpoint) const;
  void Finish(size_t at);

  const ClientConfig* config_;
  std::vector<EndpointCell> endpoints_;  // in the order of the list
  std::vector<ConnId> conns_;            // of the greetings under way, by endpoint; none: there is none
  size_t under_way_ = 0;
  bool asked_ = false;
  Time ends_at_ = kNever;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_SURVEY_H_
