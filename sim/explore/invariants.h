// The invariants of the search. Their ids are those of the simulator's checkers, which need a whole history
// where these need a state.
#ifndef BRAMAH_SIM_EXPLORE_INVARIANTS_H_
#define BRAMAH_SIM_EXPLORE_INVARIANTS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "absl/types/span.h"
#include "core/wire/kinds.h"
#include "sim/explore/summary.h"

namespace bramah::sim::explore {

struct Finding {
  std::string_view checker;
  std::string message;
};

// Replica N is at N - 1.
using Cluster = absl::Span<const Summary* const>;

// Checks a message that replica `from`, in state `sender`, sends to `to`. `durable`: its disk when the message leaves.
std::optional<Finding> CheckMessage(uint32_t from, uint32_t to, const Message& message, const Summary& sender,
                                    const Persistent& durable);
// Checks a step of replica `id` other than a crash, which has led from `before` to `cluster`.
std::optional<Finding> CheckStep(Cluster cluster, uint32_t id, const Summary& before);
// `committed`: the longest log that any replica has ever committed.
std::optional<Finding> CheckState(Cluster cluster, TermLog committed);
// Returns the longest log ever committed after a step of `replica`. `committed` is that log before the step.
inline TermLog CommittedAfter(TermLog committed, const Summary& replica) {
  return replica.commit > committed.size() && replica.log.StartsWith(committed) ? replica.log.Prefix(replica.commit) : committed;
}

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_INVARIANTS_H_
