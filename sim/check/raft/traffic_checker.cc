#include "sim/check/raft/traffic_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

// A leader that takes over a follower may guess wrongly where its log ends, and what was in flight when faults ended may be lost.
constexpr uint64_t kRepeatedFreely = 512 << 10;
constexpr uint64_t kRepeatedPercentMax = 30;

}  // namespace

void TrafficChecker::Count(const v1::AppendRequest& append, Flow& flow) {
  if (append.entries_size() > 0) flow.snapshot = flow.sent = 0;
  uint64_t index = append.prev_index();
  for (const std::string& entry : append.entries()) (flow.entries[++index]++ == 0 ? flow.needed : flow.repeated) += entry.size();
}

void TrafficChecker::Count(const v1::SnapshotChunk& chunk, Flow& flow) {
  if (chunk.data().empty()) return;  // a heartbeat
  if (flow.snapshot == 0) flow.snapshot = chunk.last_index();
  const uint64_t end = flow.snapshot == chunk.last_index() ? chunk.offset() + chunk.data().size() : chunk.offset();
  const uint64_t fresh = end - std::clamp(flow.sent, chunk.offset(), end);
  flow.needed += fresh;
  flow.repeated += chunk.data().size() - fresh;
  flow.sent = std::max(flow.sent, end);
}

void TrafficChecker::AfterStep(Time at, ReplicaId replica, const Effects& effects) {
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op != Effects::Op::kSend) continue;
    const Effects::SendOp& send = effects.send(ref);
    const Message message{send.kind, send.body};
    const auto* const append = message.As<v1::AppendRequest>();
    const auto* const chunk = message.As<v1::SnapshotChunk>();
    if (append == nullptr && (chunk == nullptr || chunk->term() == 0)) continue;  // without a term it is part of a backup
    Flow& flow = flows_[{replica, send.to, append != nullptr ? append->term() : chunk->term()}];
    append != nullptr ? Count(*append, flow) : Count(*chunk, flow);
    reporter_->Judged("liveness.traffic");
    if (flow.repeated <= kRepeatedFreely + flow.needed / 100 * kRepeatedPercentMax) continue;
    reporter_->Report("liveness.traffic", at,
                      absl::StrCat("r", replica.value(), " has retransmitted ", flow.repeated,
                                   " bytes to a follower, compared with ", flow.needed, " that it needed"));
  }
}

}  // namespace bramah::sim
