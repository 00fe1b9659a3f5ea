// RefusedCommands: what this mastership has answered to commands of one session without an entry in the log.
//
// The next copy of such a command must get the same answer, though the cell may have changed meanwhile: its client acts on the
// first [D-56, A-22]. A copy that reaches the next master is refused for its epoch.
#ifndef BRAMAH_CORE_REPLICA_MASTER_REFUSED_COMMANDS_H_
#define BRAMAH_CORE_REPLICA_MASTER_REFUSED_COMMANDS_H_

#include <algorithm>
#include <cstddef>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// More than a client has under way. The oldest are forgotten to the harm of a client that does not say what it was answered.
inline constexpr size_t kRefusedMax = 1'024;

class RefusedCommands {
 public:
  // OK: it was not refused.
  v1::Code Find(RequestSeq seq) const {
    const auto found = std::find_if(refused_.begin(), refused_.end(), [seq](const auto& entry) { return entry.first == seq; });
    return found == refused_.end() ? v1::OK : found->second;
  }
  void Add(RequestSeq seq, v1::Code code) {
    if (refused_.size() == kRefusedMax) refused_.erase(refused_.begin());
    refused_.emplace_back(seq, code);
  }
  // Its client waits for no answer to what is below `first`. No copy of that follows, for on one stream nothing overtakes, and
  // older streams are ignored.
  void Trim(RequestSeq first) {
    std::erase_if(refused_, [first](const auto& entry) { return entry.first < first; });
  }

 private:
  std::vector<std::pair<RequestSeq, v1::Code>> refused_;  // in the order of the refusals; nearly always empty
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_REFUSED_COMMANDS_H_
