// ClientCallChecker checks that the client library passes calls to the cell, and results back, as core/client/client.h promises.
// An application makes a *call* and gets an *answer*. The library sends a *request* to the cell and gets a *reply*.
//
//   history.reply  Each request is what some open call asks for, and each answer is what the cell has replied to such a request.
//                  Broken if the application writes a file, and the library answers OK before the cell has replied.
//   library.order  No call overtakes one that it has to wait for, and none stays open that must be refused or given up.
//                  Broken if the application writes and then reads through one handle, and the library sends both at once.
//   cache.premise  The library caches no reply that overlaps its own change of the node or of the node's ACL file [D-14].
//                  Broken if a read and a write of one file are in flight together, and the library caches the read's reply.
//   cause.lock     The library believes in locks and watches nodes only through handles that the application can use.
//                  Broken if the application closes a handle, and the library still lists the handle's lock as held.
//
// The checker skips these cases without counting them:
// - a retransmitted request;
// - a request for GET_STAT, RELEASE, CLOSE or POISON, which the library also sends without a call;
// - the source of an answer that needs no reply (see NeedsReply), and of the answer SESSION_EXPIRED;
// - the source of a failure other than NOT_FOUND that matches no reply, because the library refuses some calls itself;
// - the source of a cached answer to OPEN or GET_STAT;
// - the order of CLOSE, POISON and SET_SEQUENCER, and any call that overtakes an ACQUIRE.
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_CALL_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_CALL_CHECKER_H_

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new checker.
class ClientCallChecker {
 public:
  // Checks one step of the client. `record` already has the step's call, but not yet the step's answers. `cached` says whether
  // the step has put the reply that it received into the cache.
  void AfterStep(const ProcessStep& step, const ClientRecord& record, bool cached);

 private:
  // A report quotes at most this much of a command.
  static constexpr size_t kQuotedBytesMax = 200;

  // A call that the library has not answered yet.
  struct PendingCall {
    CallId id;
    v1::CommandKind kind = v1::NONE;
    uint64_t key = 0;                // The KeyOf the command that the cell must get. Equal calls have the same key.
    std::vector<uint64_t> handles;   // The application's ids of the handles that the call and its parts use.
    std::vector<std::string> paths;  // The paths of the nodes that the call and its parts are about.
    bool stale = false;              // The call is a stale read, which needs no session.
    bool has_sequencer = false;      // The cell has to check a sequencer for the call.
    bool may_wait = true;            // False if the call was made in jeopardy and has asked not to wait for its end.
    Position changed_node;           // The node that the call changes through a handle. None until the request is sent.
  };

  // A request that the library has sent. Both fields are zero for END_SESSION.
  struct SentRequest {
    uint64_t key = 0;      // The KeyOf its command.
    uint64_t ordinal = 0;  // The value of `sent_count_` that includes this request.
  };

  // Returns a hash that is equal for a call and its request. Clears the fields of `command` that the library may choose.
  uint64_t KeyOf(v1::Command& command);
  // Returns a hash of the fields that the library must pass from a reply to the answer unchanged.
  uint64_t HashOfOutcome(const v1::Outcome& outcome, bool with_children);
  // Returns a hash of a read together with its answer. REQUIRES: `call` has a path.
  uint64_t HashOfAnsweredRead(const PendingCall& call, const v1::Command& command, const v1::Outcome& answer);

  void RecordCall(const ProcessStep& step, const ClientRecord& record, const Call& call);
  // Adds the handle and the path of `part` to `pending`, and changes `part` to what the library has to send for it. `part` is a
  // copy of the call's command, or of one guard or change of a batch.
  static void RecordPart(const ClientRecord& record, const OpenCall& call, v1::Command& part, PendingCall& pending);
  // Returns the reason that the library must give if the application ends its session now. END_UNKNOWN allows any.
  v1::SessionEnd ReasonForRequestedEnd() const;
  void RecordReply(const ProcessStep& step, const v1::Reply& reply, bool cached);

  // Checks the step's requests and answers in their order. Stops and returns false at an answer to a call that is not open.
  bool CheckEffects(const ProcessStep& step, const ClientRecord& record);
  void CheckRequest(const ProcessStep& step, const ClientRecord& record, const v1::Request& request);
  void CheckEndReason(const ProcessStep& step, const v1::Command& end) const;
  // Checks what client.h promises about the answer to this kind of call, wherever the answer comes from.
  void CheckAnswerFitsCall(const ProcessStep& step, const PendingCall& call, const v1::Command& command,
                           const v1::Outcome& answer) const;
  // Checks that the answer comes from the reply that the step has received, or from an earlier reply that was cacheable.
  void CheckAnswerSource(const ProcessStep& step, const PendingCall& call, const v1::Command& command, const v1::Outcome& answer,
                         bool from_cache);
  // Compares an answer with the reply to its request, and remembers what later cache hits and cached replies are judged by.
  void CheckAnswerEqualsReply(const ProcessStep& step, const PendingCall& call, const v1::Command& command,
                              const v1::Outcome& answer, const v1::Reply& reply);
  // Reports each earlier open call that `call` has to wait for. The step sends `call` or answers it with OK.
  void CheckOrder(const ProcessStep& step, const PendingCall& call) const;
  // Checks that the library was allowed to cache `reply`, whose request has this `ordinal`.
  void CheckCachedReply(const ProcessStep& step, const v1::Reply& reply, uint64_t ordinal) const;
  // Checks the calls, locks and watches that the library still has after the step.
  void CheckRemaining(const ProcessStep& step, const ClientRecord& record) const;
  static void ReportAnswer(const ProcessStep& step, const PendingCall& call, const char* how);

  std::list<PendingCall> pending_;            // The open calls, oldest first.
  std::map<uint64_t, SentRequest> requests_;  // The requests by their ids, until a reply to them answers a call.
  uint64_t sent_count_ = 0;                   // The number of requests so far, without retransmissions and END_SESSION.
  std::set<uint64_t> cacheable_reads_;        // The HashOfAnsweredRead of each reply that the cell has allowed to be cached.
  // For each node, the value of `sent_count_` when the client's latest change of that node through a handle was answered.
  std::map<Position, uint64_t> change_answered_at_;
  std::map<uint64_t, bool> poison_has_reply_;  // Whether the cell has replied to each POISON of the session, by its key.
  v1::SessionEnd end_reason_ = v1::END_IDLE;   // The reason that an END_SESSION must give. END_UNKNOWN allows any.

  // Scratch space, which is kept between steps only to save allocations.
  v1::Command scratch_command_;
  v1::Outcome scratch_outcome_;
  std::string scratch_bytes_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_CALL_CHECKER_H_
