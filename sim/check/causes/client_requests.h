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
  v1::Command command;  // The command has its whole path, and the sequencers that its handles are tied to.
  Time local = 0;       // When the call was made, by the client's clock.
  bool waits = true;    // The call waits through a jeopardy.
  std::string closes;   // The path of the handle that it closes.
  CodeSet causes;       // The refusals that have had a cause at some instant of the call.
};

struct OwnedHandle {
  std::string path;
  Position instance;
  std::string sequencer = {};
  bool holds = false;  // The handle holds its lock from a grant until the response to a Release.
  bool poisoned = false;
};

struct ClientRecord {
  // Returns whether a call of this kind through the handle is open.
  bool Asks(v1::CommandKind kind, uint64_t handle) const;

  SessionId session;  // The client's latest session.
  client::SessionState state = client::SessionState::kNone;
  std::string principal;
  bool ending = false;  // Somebody has asked to end the session.
  Time used_at = 0;     // When the session's latest successful call was made, by the client's clock.
  std::map<CallId, OpenCall> calls;
  std::map<uint64_t, OwnedHandle> handles;  // The open handles, by the application's id.
  std::set<uint64_t> cells;                 // The ids of the cells that have named themselves to the process.
};

class ClientRequests {
 public:
  explicit ClientRequests(uint32_t clients) : clients_(clients) {}

  // Records a call before the step that takes it.
  void Called(uint32_t client, Time local, const Call& call);
  // Call these two after the checkers have seen the step or the response.
  void AfterStep(const ProcessStep& step);
  void Answered(uint32_t client, CallId call, const v1::Outcome& outcome);
  void Applied(Position entry) { applied_ = entry; }
  void Stopped(uint32_t client) { Of(client) = {}; }

  uint32_t size() const { return static_cast<uint32_t>(clients_.size()); }
  ClientRecord& Of(uint32_t client) { return clients_[client - 1]; }
  // Returns the client that has the session now, or 0.
  uint32_t ClientOf(SessionId session) const;
  // Returns whether anybody has asked to end, evict or take over the session.
  bool IsEndAsked(SessionId session) const { return ends_.contains(session); }
  // The library of the client ends its session for a cause.
  void AskEnd(uint32_t client);
  // The operator has taken away the rights that the session was opened with.
  void Demote(SessionId session) { ends_.insert(session); }
  // Returns whether anybody has asked to remove the node, or has tied it to a session.
  bool IsRemovalAsked(Position instance, const std::string& path) const;

 private:
  struct RemovalsByPath {
    uint32_t unsettled = 0;  // This many removals may still take effect.
    Position upto;           // The settled removals could reach only nodes that existed at this entry.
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
