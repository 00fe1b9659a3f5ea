// RefusalChecker checks that a call fails only for a reason [INV-51]. Each open call has a set of the refusals that have had a
// cause. refusal_model.h says which those are in one state of the cell. The checker adds to the set only at the instants at which
// a server refuses something of the call's session, which keeps the check cheap.
//
// cause.refusal: each refusal that an application gets had a cause at some instant of its call. A code for which the checker
//   knows no cause is always a violation. A new handle has all rights that are due to it, because a missing right would explain
//   later refusals.
//   Broken by: a client reads a file that exists throughout the call, and gets NOT_FOUND.
// cause.timeout: the same rule, for the codes TIMED_OUT and JEOPARDY.
//   Broken by: a call fails with JEOPARDY while its session is active.
//
// The response to a call that ClientRequests does not know counts as not judged. A successful call is not a case.
#ifndef BRAMAH_SIM_CHECK_CAUSES_REFUSAL_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_REFUSAL_CHECKER_H_

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/cell/cell.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// One checker serves all processes of a cell. Each parameter `at` is a real time.
class RefusalChecker {
 public:
  // `requests` and `reporter` must outlive the checker. The checker collects causes in the open calls of `requests`.
  RefusalChecker(const CauseSettings& settings, ClientRequests* requests, Reporter* reporter);

  // Collects the causes that this state gives to the open calls of `session`. If `session` is none, collects them for the calls
  // of all clients that need no session: stale reads and OPEN_SESSION.
  void CollectCauses(const cell::Cell& cell, SessionId session);
  // Collects causes for each session to which the step sends a refusal. `cell_of` returns the state to use, or null.
  void CollectForRefused(const ProcessStep& step, const std::function<const cell::Cell*(SessionId)>& cell_of);
  // Collects causes for the refusals that a replica sends, from its own state and from what it knows of the other members.
  void AfterReplicaStep(const ProcessStep& step);
  // Checks that a new handle has the rights that are due. `cell` is the state after the Open.
  void Opened(Time at, const cell::Cell& cell, const v1::Command& open);
  // Checks the response to a call. Must be called before ClientRequests::Answered. `cell` is the newest state of the cell that
  // made the client's session, or null.
  void Answered(Time at, uint32_t client, CallId id, const v1::Outcome& outcome, const cell::Cell* cell);

 private:
  // Identifies a command, and all its retransmissions.
  struct CommandId {
    uint64_t session = 0;
    uint64_t seq = 0;
    friend auto operator<=>(const CommandId&, const CommandId&) = default;
  };
  struct Write {
    uint64_t bytes = 0;  // What it may add to the state.
    int copies = 0;      // How often it has arrived.
  };
  // One term in which a replica leads. Times are by that replica's clock.
  struct Leadership {
    Term term;
    Time began = 0;                                 // When the replica was elected.
    Time link_lost = 0;                             // When a connection that it had dialled last went down, or else `began`.
    std::map<uint32_t, Time> heard = {};            // When the leader last heard from each member.
    v1::Configuration configuration = {};           // The leader's configuration before the present step.
    LogIndex configured_at = {};                    // The entry that holds that configuration.
    std::map<CommandId, Write> unanswered = {};     // The writes that the leader has received and not answered.
  };

  // Records which members a leader hears from.
  void FollowLeader(const ProcessStep& step);
  // Follows a leader's writes in flight, and collects the causes that they give for CELL_FULL.
  void CollectForVolume(const ProcessStep& step);
  // Collects the causes that a leader's room on its volume gives to one call. `in_flight`: the bytes of its unanswered writes.
  void CollectForRoom(const ProcessStep& step, const ClientRecord& record, uint64_t in_flight, OpenCall& call) const;
  // Collects causes for the session's calls of CHANGE_MEMBERS and HAND_OVER, from what the leader knows of these members.
  void CollectForMembers(const ProcessStep& step, const v1::Configuration& configuration, SessionId session);
  // Returns whether a handle that `open` has just made lacks a right that it should have.
  bool LacksDueRight(const cell::Cell& cell, const session::Session& session, const session::Handle& handle,
                     const v1::Command& open) const;
  // Returns the refusals that have a cause in the command's form or in the client's own state.
  CodeSet CausesInClient(const ClientRecord& record, const OpenCall& call) const;
  // Returns whether the refusal `code` has a cause now, or had one that was collected. `cell` is as in Answered.
  bool HasCause(const ClientRecord& record, const OpenCall& call, v1::Code code, const cell::Cell* cell) const;

  cell::Limits limits_;  // The cell's limits.
  bool clients_cache_;
  std::vector<uint64_t> rooms_;  // What each replica was last told of the room on its volume, by its id. 0: it has no limit.
  ClientRequests* requests_;
  Reporter* reporter_;
  std::set<std::string> sequencers_;  // The sequencers that applications have been given.
  std::vector<Leadership> leaders_;   // The latest leadership of each replica, by its id.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_REFUSAL_CHECKER_H_
