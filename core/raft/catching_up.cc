// Writers that saturate the disks would keep a member that is behind from ever catching up. So the log may grow by only half of
// what such a member stores, and by a trickle, which bounds what a slow member costs the cell.
#include <algorithm>
#include <utility>

#include "core/raft/members.h"
#include "core/raft/raft.h"

namespace bramah::raft {
namespace {

// The trickle of so long a time may be proposed at once.
constexpr Duration kTrickleBurst = kSecond;

Duration TrickleTime(uint64_t bytes, const Options& options) {
  return static_cast<Duration>(bytes * (kSecond / kMicrosecond) / options.trickle_bytes) * kMicrosecond;
}

bool Answers(Time now, const Progress& progress, Duration election_min) {
  return progress.heard_at.has_value() && now - *progress.heard_at <= 2 * election_min;
}

// A member that needs one snapshot after another shows that the leader has no room for so much log. Writes then count more.
uint64_t WeightOfWrites(const Progress& progress) { return progress.transfers <= 1 ? 1 : progress.transfers == 2 ? 4 : 16; }

}  // namespace

// A member that does not answer is not waited for, nor is one whose snapshot the log no longer continues.
bool Raft::IsBehind(Time now, ReplicaId peer, const Progress& progress) const {
  if (progress.match >= commit_ || !Answers(now, progress, ElectionMin())) return false;
  if (progress.state == Progress::kSnapshot) return progress.sending.meta.index >= log_.base();
  return progress.recovering || progress.match < log_.evicted() ||
         (!configurations_.settled() && !IsVoter(configuration(), peer));
}

bool Raft::AnyStartsOver(Time now) const {
  for (const auto& [peer, progress] : progress_) {
    const bool is_in_vain = progress.state == Progress::kSnapshot && progress.sending.meta.index < log_.base();
    if ((progress.transfers > 1 || is_in_vain) && Answers(now, progress, ElectionMin())) return true;
  }
  return false;
}

void Raft::ChargeLaggards(Time now) {
  const uint64_t bytes = std::exchange(proposed_bytes_, 0);
  if (bytes == 0) return;
  for (auto& [peer, progress] : progress_) {
    const Time from = std::max(now, progress.paid_until);
    progress.paid_until = IsBehind(now, peer, progress) ? from + TrickleTime(bytes * WeightOfWrites(progress), options_) : now;
  }
}

void Raft::CreditMember(Progress& progress, uint64_t bytes) const {
  if (progress.paid_until != INT64_MIN) progress.paid_until -= TrickleTime(bytes / 2, options_);
}

uint64_t Raft::RoomLeftByLaggards(Time now) const {
  uint64_t room = UINT64_MAX;
  for (const auto& [peer, progress] : progress_) {
    if (!IsBehind(now, peer, progress)) continue;
    const Duration left = kTrickleBurst - std::min(kTrickleBurst, std::max(now, progress.paid_until) - now);
    room = std::min(room, static_cast<uint64_t>(left) * options_.trickle_bytes / kSecond / WeightOfWrites(progress));
  }
  return room;
}

}  // namespace bramah::raft
