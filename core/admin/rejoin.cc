#include "core/admin/rejoin.h"

#include <algorithm>

#include "core/api/proven.h"

namespace bramah::admin {
namespace {

bool IsOfMaster(const v1::StatusReply& status) { return status.phase() == "serving" && status.configuration_committed(); }

uint32_t LatestId(const v1::Configuration& cell) {
  uint32_t latest = cell.latest_member();
  for (const v1::Member& member : cell.members()) latest = std::max(latest, member.id());
  return latest;
}

// A log is never given up on the word of another cell. That of a learner may be too short to name its cell.
bool MayJudgeLog(const v1::StatusReply& own, const v1::StatusReply& master) {
  const v1::Configuration& ours = own.configuration();
  const v1::Configuration& theirs = master.configuration();
  if (ours.incarnation() != theirs.incarnation() || ours.origin() != theirs.origin() || ours.site() != theirs.site())
    return false;
  return own.cell_id() == 0 ? own.standing() == v1::STANDING_JOINING : own.cell_id() == master.cell_id();
}

// The cell records a disk only once that holds entries, so a member without one may be a founder that starts late.
bool IsOwnPlace(const v1::Member& member, const Slot& slot, const v1::StatusReply& own) {
  if (member.disk_high() != 0 || member.disk_low() != 0)
    return member.disk_high() == own.disk_high() && member.disk_low() == own.disk_low();
  return own.last_index() != 0 || own.member() != slot.number || member.endpoint() == slot.endpoint;
}

std::optional<uint32_t> IdAbove(uint32_t latest, const Slot& slot) {
  uint64_t id = uint64_t{latest} / slot.stride * slot.stride + slot.number % slot.stride;
  if (id <= latest) id += slot.stride;
  return id < kAnyReplica.value() ? std::optional(static_cast<uint32_t>(id)) : std::nullopt;
}

}  // namespace

// An old status is harmless: a committed configuration never takes back a removal, or the disk that it has recorded.
std::optional<uint32_t> PlanRejoin(const Slot& slot, const v1::StatusReply& own, const v1::StatusReply& other) {
  if (own.member() == 0 || !IsOfMaster(other)) return std::nullopt;
  const bool has_log = own.last_index() != 0;
  if (has_log && !MayJudgeLog(own, other)) return std::nullopt;
  for (const v1::Member& member : other.configuration().members()) {
    if (member.id() == own.member() && IsOwnPlace(member, slot, own)) return std::nullopt;
  }
  const uint32_t latest = LatestId(other.configuration());
  if (own.member() <= latest) return IdAbove(latest, slot);
  // The entry that made it a learner is lost only if a later master than any that it has heard lacks it.
  if (has_log) return other.term() > own.term() ? IdAbove(own.member(), slot) : std::nullopt;
  return own.standing() == v1::STANDING_JOINING ? std::nullopt : std::optional(own.member());
}

bool IsOfDirectory(HaltReason why) {
  switch (why) {
    case HaltReason::kIncompleteFormat:
    case HaltReason::kCorruptLog:
    case HaltReason::kCorruptVote:
    case HaltReason::kCorruptSnapshot:
    case HaltReason::kLostPromise:
    case HaltReason::kStaleDirectory: return true;
    case HaltReason::kForeignDirectory:
    case HaltReason::kDiskFailure:
    case HaltReason::kDivergedState:
    case HaltReason::kOriginalRuns:
    case HaltReason::kMisconfigured: break;
  }
  return false;
}

std::optional<uint32_t> PlanRejoinAfterHalt(const Slot& slot, uint32_t id, HaltReason why, const v1::StatusReply& other) {
  if (!IsOfDirectory(why)) return std::nullopt;
  return IsOfMaster(other) ? IdAbove(std::max(id, LatestId(other.configuration())), slot) : std::nullopt;
}

}  // namespace bramah::admin
