// ClientRequests: what each application has asked for and has been told. These are the causes that applications give themselves.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENT_REQUESTS_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENT_REQUESTS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/base/incarnation.h"
#include "sim/check/causes/code_set.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Returns the session's name as the timeline writes it, such as "session 1.313".
inline std::string SessionText(SessionId session) {
  return absl::StrCat("session ", IncarnationOf(session), ".", session.value() & ((uint64_t{1} << 48) - 1));
}

struct OpenCall {
  v1::Command command;  // with a whole path, and the sequencers that its handles are tied to
  Time local = 0;       // when it was made
  bool waits = true;    // through a jeopardy
  CodeSet causes;       // refusals that had a cause at some instant since
};

struct OwnedHandle {
  std::string path;
  Position instance;
  std::string sequencer = {};
  bool holds = false;  // from a grant until the response to a Release
  bool poisoned = false;
};

struct ClientRecord {
  // Whether a call of this kind through the handle is open.
  bool Asks(v1::CommandKind kind, uint64_t handle) const;

  SessionId session;  // the latest
  client::SessionState state = client::SessionState::kNone;
  std::string principal;
  bool ending = false;  // the end of the session has been asked for
  Time used_at = 0;     // local: the latest call in the session that succeeded
  std::map<CallId, OpenCall> calls;
  std::map<uint64_t, OwnedHandle> handles;  // open, by the application's id
  std::set<uint64_t> cells;                 // ids of those that have named themselves to the process
};

class ClientRequests {
 public:
  explicit ClientRequests(uint32_t clients) : clients_(clients) {}

  // Before the step that takes the call.
  void Called(uint32_t client, Time local, const Call& call);
  // These two follow the checks of a step and of a response.
  void AfterStep(const ProcessStep& step);
  void Answered(uint32_t client, CallId call, const v1::Outcome& outcome);
  void Applied(Position entry) { applied_ = entry; }
  void Stopped(uint32_t client) { Of(client) = {}; }

  uint32_t size() const { return static_cast<uint32_t>(clients_.size()); }
  ClientRecord& Of(uint32_t client) { return clients_[client - 1]; }
  // The client that has the session now; 0: none.
  uint32_t ClientOf(SessionId session) const;
  // Whether anybody has asked to end, evict or take over the session.
  bool IsEndAsked(SessionId session) const { return ends_.contains(session); }
  // The library of the client ends its session for a cause.
  void AskEnd(uint32_t client);
  // The operator has taken away the rights that the session was opened with.
  void Demote(SessionId session) { ends_.insert(session); }
  // Whether anybody has asked to remove the node, or has made it to go with a session.
  bool IsRemovalAsked(Position instance, const std::string& path) const;

 private:
  struct RemovalsByPath {
    uint32_t unsettled = 0;  // calls that may still take effect
    Position upto;           // the others could reach only nodes that existed then
  };

  void Settle(const v1::Command& change);
  void Resolve(const ClientRecord& record, v1::Command& command, CodeSet& causes);
  void GiveUp(ClientRecord& record, const v1::Command& command);

  std::vector<ClientRecord> clients_;
  std::set<SessionId> ends_;
  std::set<Position> removed_nodes_;
  std::map<std::string, RemovalsByPath> removed_paths_;
  Position applied_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENT_REQUESTS_H_
