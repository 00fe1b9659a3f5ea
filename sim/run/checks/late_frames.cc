#include "sim/run/checks/late_frames.h"

#include <variant>

#include "sim/base/stream.h"
#include "sim/world/world.h"

namespace bramah::sim {

// Stated again from L9: with the fastest clock at the master, and the slowest at the client.
void LateFrames::Heard(Time at, uint32_t client, Duration timeout) {
  const Gap gap{.from = delivered_origin_ + timeout * 5 / 6 / (kMillion + rho_ppm_) * kMillion,
                .until = at + (timeout * 2 / 3 / (kMillion - rho_ppm_) + 1) * kMillion};
  if (gap.from >= gap.until) return Left(at, client);
  gaps_[client] = gap;
  grants_->TrustsLateFrame(at, client, at >= gap.from);
}

void LateFrames::Left(Time at, uint32_t client) {
  const bool had_gap = gaps_.erase(client) > 0;
  if (had_gap) grants_->TrustsLateFrame(at, client, false);
}

void LateFrames::Advance(Time at) {
  for (auto gap = gaps_.begin(); gap != gaps_.end();) {
    const bool over = at > gap->second.until;
    grants_->TrustsLateFrame(at, gap->first, !over && at >= gap->second.from);
    if (over) {
      gap = gaps_.erase(gap);
    } else {
      ++gap;
    }
  }
}

// A replica has dialled its connection to the master.
void LateFrames::Stepped(Time, ProcessId process, const Node&, const Input& input, const Effects&) {
  const auto* const deliver = std::get_if<Deliver>(&input);
  relays_ = deliver != nullptr && deliver->message.kind == MessageKind::kZkSegment && IsDialled(deliver->conn) &&
            world_->IsReplica(process);
}

void LateFrames::Sent(Time at, MessageId id, ProcessId from, ProcessId, MessageKind kind, size_t /*frame_bytes*/) {
  if (kind == MessageKind::kZkSegment && world_->IsReplica(from)) origins_[id] = relays_ ? delivered_origin_ : at;
}

void LateFrames::Fared(Time, MessageId id, MessageFate fate) {
  if (fate == MessageFate::kLeft) return;
  const auto origin = origins_.extract(id);
  if (!origin.empty() && fate == MessageFate::kDelivered) delivered_origin_ = origin.mapped();
}

}  // namespace bramah::sim
