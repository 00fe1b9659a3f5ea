#include "sim/check/operator/rejoin_checker.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

// Returns whether the cell can no longer admit a new member with this id. Ids rise, so an id that was skipped counts as used.
bool HasUsedId(const v1::Configuration& cell, uint32_t id) {
  return id <= cell.latest_member() || std::ranges::any_of(cell.members(), [id](const auto& each) { return id <= each.id(); });
}

// Returns the member as which the cell would admit the replica on its present disk, or null.
const v1::Member* PlaceOf(const v1::Configuration& cell, const v1::StatusReply& own) {
  for (const v1::Member& member : cell.members()) {
    const bool accepts_disk = member.disk_low() == 0 || member.disk_low() == own.disk_low();
    if (member.id() == own.member() && accepts_disk) return &member;
  }
  return nullptr;
}

// Returns whether the status is that of a serving master whose configuration is committed.
bool IsCommittedMasterStatus(const v1::StatusReply& other) {
  return other.phase() == "serving" && other.configuration_committed();
}

// Returns what is wrong with a replica's choice, or an empty string. The replica may take no id below `least_id`. If
// `has_lost_place`, it must take an id as soon as `other` is the status of a master.
std::string FaultOfChoice(uint32_t least_id, const v1::StatusReply& other, std::optional<uint32_t> chosen, bool has_lost_place) {
  if (!chosen.has_value()) {
    const bool must_choose = has_lost_place && IsCommittedMasterStatus(other);
    return must_choose ? absl::StrCat("keeps its id, although the master r", other.member(), " has no place for it") : "";
  }
  if (!IsCommittedMasterStatus(other)) {
    return absl::StrCat("takes an id on the word of r", other.member(), ", which no master has committed");
  }
  const bool is_used = HasUsedId(other.configuration(), *chosen) || *chosen < least_id;
  return is_used ? absl::StrCat("takes the id ", *chosen, ", which the cell has used") : "";
}

// Counts one decision of the replica `id`, and reports `fault` unless it is empty.
void JudgeRejoin(Time at, uint32_t id, const std::string& fault, Reporter& reporter) {
  reporter.Judged("operator.rejoin");
  if (!fault.empty()) reporter.Report("operator.rejoin", at, absl::StrCat("r", id, " ", fault));
}

}  // namespace

void CheckRejoin(Time at, const v1::Configuration& committed, const v1::StatusReply& own, const v1::StatusReply& other,
                 std::optional<uint32_t> chosen, Reporter& reporter) {
  const v1::Member* const place = PlaceOf(committed, own);
  const bool is_voter = place != nullptr && place->seat() != v1::SEAT_LEARNER;
  if (chosen.has_value() && is_voter) {
    JudgeRejoin(at, own.member(), "gives up its place as a voter", reporter);
    return;
  }
  const v1::Configuration& told = other.configuration();
  const bool is_same_cell = own.cell_id() == other.cell_id() && own.configuration().incarnation() == told.incarnation() &&
                            own.configuration().origin() == told.origin() && own.configuration().site() == told.site();
  const bool must_believe_other = is_same_cell || own.last_index() == 0;
  const bool has_lost_place = must_believe_other && HasUsedId(told, own.member()) && PlaceOf(told, own) == nullptr;
  JudgeRejoin(at, own.member(), FaultOfChoice(own.member(), other, chosen, has_lost_place), reporter);
}

void CheckRejoinAfterHalt(Time at, uint32_t id, HaltReason why, const v1::StatusReply& other, std::optional<uint32_t> chosen,
                          Reporter& reporter) {
  const bool must_keep_directory = why == HaltReason::kForeignDirectory || why == HaltReason::kDiskFailure ||
                                   why == HaltReason::kDivergedState || why == HaltReason::kMisconfigured ||
                                   why == HaltReason::kOriginalRuns;
  if (must_keep_directory) {
    JudgeRejoin(at, id, chosen.has_value() ? "gives up a directory that is not at fault" : "", reporter);
  } else {
    // A replica with a new directory has forgotten its votes, so it may not keep its id.
    JudgeRejoin(at, id, FaultOfChoice(/*least_id=*/id + 1, other, chosen, /*has_lost_place=*/true), reporter);
  }
}

}  // namespace bramah::sim
