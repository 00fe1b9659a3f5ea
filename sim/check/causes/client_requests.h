// ClientRequests records what each simulated application has asked of its client library, and what the library has answered.
// The checkers of causes look here for the causes that applications give themselves. For example, a session may end because
// somebody has evicted it, and a call may fail because its own application has closed the handle. ClientRequests reports nothing.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENT_REQUESTS_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENT_REQUESTS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/base/incarnation.h"
#include "sim/check/causes/code_set.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Returns the session's name as the timeline writes it, such as "session 1.313".
inline std::string SessionText(SessionId session) {
  constexpr uint64_t kBitsBelowIncarnation = (uint64_t{1} << 48) - 1;
  return absl::StrCat("session ", IncarnationOf(session), ".", session.value() & kBitsBelowIncarnation);
}

// A call that the application has made and the library has not yet answered.
struct OpenCall {
  // The command, completed from the handles that it names: an Open below a handle has its whole path, and a fenced command has
  // the sequencer that its handle is tied to.
  v1::Command command;
  Time local = 0;      // When the call was made, by the client's clock.
  bool waits = true;   // Whether the call waits through a jeopardy instead of failing.
  std::string closes;  // For a Close of an open handle, the handle's path. Otherwise empty.
  SessionId session;   // The client's session when the call was made, if it had one.
  CodeSet causes;      // The refusals that have had a cause at some instant of the call.
};

// A handle that an application has opened and not closed.
struct OwnedHandle {
  std::string path;            // The whole path of the node.
  Position instance;           // The instance of the node that was opened.
  std::string sequencer = {};  // The sequencer that SetSequencer has tied the handle to. Empty if there is none.
  bool holds = false;          // Whether the handle holds its lock: true from a grant until the response to a Release.
  bool poisoned = false;       // Whether the application has called Poison on the handle.
};

// What one client process has asked for and has been told since it started.
struct ClientRecord {
  // Returns whether a call of this kind through the handle is open.
  bool Asks(v1::CommandKind kind, uint64_t handle) const;

  SessionId session;                                         // The client's latest session.
  client::SessionState state = client::SessionState::kNone;  // The state of that session, as the library sees it.
  std::string principal;                                     // The client's principal. Empty until it dials for a session.
  bool ending = false;                                       // Whether the application or its library is ending the session.
  // When the latest successful call that counts as a use of the session was made, by the client's clock.
  Time used_at = 0;
  std::map<CallId, OpenCall> calls;         // The calls that have not been answered.
  std::map<uint64_t, OwnedHandle> handles;  // The open handles, by the application's id.
  std::set<uint64_t> cells;                 // The ids of the cells that have named themselves to the process.
};

// Clients are numbered from 1, as in "c1".
class ClientRequests {
 public:
  explicit ClientRequests(uint32_t clients) : clients_(clients) {}

  // Records a call, before the step in which the library takes it. `local` is the reading of the client's clock.
  void Called(uint32_t client, Time local, const Call& call);
  // Records the state of a client after its step. Must be called after the checkers have seen the step.
  void AfterStep(const ProcessStep& step);
  // Records the response to a call, and forgets the call. Must be called after the checkers have seen the response.
  void Answered(uint32_t client, CallId call, const v1::Outcome& outcome);
  // Records the position of the latest entry that the cell has applied.
  void Applied(Position entry) { applied_ = entry; }
  // Forgets the record of a client that has crashed. The ends and removals that it has asked for remain causes.
  void Stopped(uint32_t client) { Of(client) = {}; }

  // Returns the number of clients.
  uint32_t size() const { return static_cast<uint32_t>(clients_.size()); }
  ClientRecord& Of(uint32_t client) { return clients_[client - 1]; }
  // Returns the client that has the session now, or 0.
  uint32_t ClientOf(SessionId session) const;
  // Returns whether anybody has asked to end, evict or take over the session, or has demoted it.
  bool IsEndAsked(SessionId session) const { return ends_.contains(session); }
  // Records that the client's application or library ends its session, and with it all its handles.
  void AskEnd(uint32_t client);
  // Records that the operator has taken away the rights that the session was opened with. A master may then end the session.
  void Demote(SessionId session) { ends_.insert(session); }
  // Returns whether anybody has asked to remove this instance of the node at `path`, or has tied it to a session, in a way
  // that may cost `holder` the node's lock.
  bool IsRemovalAsked(Position instance, const std::string& path, SessionId holder) const;

 private:
  // The requests that may remove whichever node is at one path. A request is settled when its outcome is known.
  struct RemovalsByPath {
    uint32_t unsettled = 0;  // The number of requests that may still take effect.
    Position upto;           // The settled requests could reach only nodes that were created up to this entry.
  };

  // A path, and the only session whose hold a removal may end. None: it may end any.
  using RemovalKey = std::pair<std::string, SessionId>;

  // Completes a command or a part of a batch as OpenCall describes, and adds the causes that its handle gives to `causes`.
  // Also records the node that the command may remove through a handle.
  void Resolve(const ClientRecord& record, v1::Command& command, CodeSet& causes);
  // Returns the removals by path that the call may make.
  static std::vector<RemovalKey> RemovalsOf(const OpenCall& call);

  std::vector<ClientRecord> clients_;                   // The record of client N is at index N - 1.
  std::set<SessionId> ends_;                            // The sessions for which IsEndAsked is true.
  std::set<Position> removed_nodes_;                    // The instances that a Delete through a handle has named.
  std::map<RemovalKey, RemovalsByPath> removed_paths_;  // The requests that name a path instead.
  Position applied_;                                    // The latest entry that the cell has applied.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENT_REQUESTS_H_
