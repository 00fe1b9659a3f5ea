// event.order: what the library tells an application is told in order, once, and after it happened [Chubby §2.5].
//
//   contents, children, locks   the numbers of one handle rise, and none follows the news that its node is gone
//   master failed over          once per epoch of a session, with rising epochs
//   writes                      who writes through a handle that watches was told of what was written just before
//   reads                       a call that begins after a change was told sees that change or a later one [INV-7]; needs rho
//
// That nothing is missing at the end is event.delivery, which the liveness phase looks after.
#ifndef BRAMAH_SIM_CHECK_DATA_EVENT_CHECKER_H_
#define BRAMAH_SIM_CHECK_DATA_EVENT_CHECKER_H_

#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/types/span.h"
#include "core/api/event.h"
#include "core/wire/wire.pb.h"
#include "sim/base/by_client.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

// What was told last: a content generation, positions.
struct ToldOfNode {
  uint64_t contents = 0;
  Position children;
  Position lock;
  bool gone = false;
  bool watched = false;  // its contents are
  Time at = kNever;      // of the latest news
};

class EventChecker {
 public:
  explicit EventChecker(Reporter* reporter) : reporter_(reporter) {}

  void AfterStep(Time at, uint32_t client, absl::Span<const CoreEvent> events);
  void Called(uint32_t client, SessionId session, CallId call, const v1::Command& command);
  void Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome);
  void Stopped(uint32_t client);

 private:
  using Key = std::tuple<uint32_t, SessionId, HandleId>;
  struct Asked {
    Key key;
    bool open = false;
    bool writes = false;
    bool watches = false;  // contents, through the handle that it opens
    ToldOfNode told;  // by then, of the same node through any handle
    std::vector<HandleId> parts;  // A batch writes through these if its guards are true, and through the others if not.
    std::vector<HandleId> otherwise;
  };

  void Told(Time at, const Key& key, const CoreEvent& event);
  void CheckWrite(Time at, const Key& key, const v1::Outcome& outcome);
  void CheckBatch(Time at, const Asked& asked, const v1::Outcome& outcome);
  void CheckRead(Time at, const Asked& asked, const v1::Outcome& outcome);

  Reporter* reporter_;
  std::map<Key, ToldOfNode> told_;
  std::map<Key, Position> instances_;  // of handles
  std::map<std::tuple<uint32_t, SessionId, Position>, ToldOfNode> by_node_;
  std::map<std::pair<uint32_t, SessionId>, Epoch> epochs_;
  ByClient<CallId, Asked> asked_;  // unanswered
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_DATA_EVENT_CHECKER_H_
