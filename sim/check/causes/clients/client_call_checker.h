// Compares a client's requests and answers with its application's calls, by the contract in core/client/client.h.
//
//   history.reply  a request is what some open call asks for, and an answer is what the cell has replied to such a request
//   library.order  no call overtakes one that it has to wait for, and none stays open that must be refused or given up
//   cache.premise  no answer is cached that overlaps the client's own change of its node or its ACL file [D-14]
//   cause.lock     a client believes in locks and watches nodes only through handles that its application can use
#ifndef BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_CALL_CHECKER_H_
#define BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_CALL_CHECKER_H_

#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

// Each start of a client needs a new one.
class ClientCallChecker {
 public:
  // `record` has the step's call, but not its answers. `cached`: the step has put the reply that it takes into the cache.
  void AfterStep(const ProcessStep& step, const ClientRecord& record, bool cached);

 private:
  struct Asked {
    CallId id;
    v1::CommandKind kind = v1::NONE;
    uint64_t key = 0;  // The hash of the command that the cell must get. Equal calls cannot be told apart on the wire.
    std::vector<uint64_t> handles;
    std::vector<std::string> paths;
    bool stale = false;
    bool fenced = false;
    bool waits = true;  // It may stay open in a jeopardy.
    Position changes;   // The node that it changes through a handle, once it is sent.
  };

  struct Sent {
    uint64_t key = 0;
    uint64_t ordinal = 0;
  };

  uint64_t KeyOf(v1::Command& command);
  uint64_t HashOfAnswer(const v1::Outcome& outcome, bool with_children);
  void Called(const ProcessStep& step, const ClientRecord& record, const Call& call);
  void CheckRequest(const ProcessStep& step, const ClientRecord& record, const v1::Request& request);
  void CheckAnswer(const ProcessStep& step, const Asked& call, const v1::Command& command, const v1::Outcome& answer, bool hit);
  void CheckOrder(const ProcessStep& step, const Asked& call) const;
  void CheckCached(const ProcessStep& step, const v1::Reply& reply, uint64_t ordinal) const;
  void CheckRemaining(const ProcessStep& step, const ClientRecord& record) const;

  std::list<Asked> open_;                 // The calls are in the order in which they were made.
  std::map<uint64_t, Sent> requests_;     // The requests are listed by their ids.
  std::set<uint64_t> read_;               // Each is the hash of a read and of an answer that the cell has given to it.
  std::map<Position, uint64_t> changed_;  // So many requests had been sent when a change of each node was answered.
  uint64_t sent_ = 0;
  std::map<uint64_t, bool> poisons_;   // Whether the cell has replied, by the key of each Poison of the session.
  v1::SessionEnd end_ = v1::END_IDLE;  // The reason that an END_SESSION must name; END_UNKNOWN allows any.
  v1::Command command_;                // These three only save allocations.
  v1::Outcome outcome_;
  std::string bytes_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_CLIENTS_CLIENT_CALL_CHECKER_H_
