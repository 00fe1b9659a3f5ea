#include "sim/check/raft/traffic_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

// A leader that takes over a follower may guess wrongly where its log ends, and what was in flight when faults ended may be lost.
constexpr uint64_t kRepeatedFreely = 512 << 10;
constexpr uint64_t kRepeatedPercentMax = 30;

// Merges the bytes from `begin` to `end` into `parts`, and returns how many of them are new.
uint64_t AddPart(uint64_t begin, uint64_t end, std::map<uint64_t, uint64_t>& parts) {
  uint64_t known = 0;
  std::erase_if(parts, [&](const auto& part) {
    if (part.second < begin || part.first > end) return false;
    begin = std::min(begin, part.first);
    end = std::max(end, part.second);
    known += part.second - part.first;
    return true;
  });
  parts[begin] = end;
  return end - begin - known;
}

}  // namespace

void TrafficChecker::Count(const v1::AppendRequest& append, Flow& flow) {
  if (append.entries_size() > 0) {
    flow.snapshot = 0;
    flow.sent.clear();
  }
  uint64_t index = append.prev_index();
  for (const std::string& entry : append.entries()) {
    ++index;
    auto& times_sent = flow.entries[index];
    if (times_sent == 0) {
      flow.needed += entry.size();
    } else {
      flow.repeated += entry.size();
    }
    ++times_sent;
  }
}

void TrafficChecker::Count(const v1::SnapshotChunk& chunk, Flow& flow) {
  if (chunk.data().empty()) return;  // a heartbeat
  if (flow.snapshot == 0) flow.snapshot = chunk.last_index();
  const bool first = flow.snapshot == chunk.last_index();
  const uint64_t fresh = first ? AddPart(chunk.offset(), chunk.offset() + chunk.data().size(), flow.sent) : 0;
  flow.needed += fresh;
  flow.repeated += chunk.data().size() - fresh;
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
    if (append != nullptr) {
      Count(*append, flow);
    } else {
      Count(*chunk, flow);
    }
    reporter_->Judged("liveness.traffic");
    if (flow.repeated <= kRepeatedFreely + flow.needed / 100 * kRepeatedPercentMax) continue;
    reporter_->Report("liveness.traffic", at,
                      absl::StrCat("r", replica.value(), " has retransmitted ", flow.repeated,
                                   " bytes to a follower, compared with ", flow.needed, " that it needed"));
  }
}

}  // namespace bramah::sim
