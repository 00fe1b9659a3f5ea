#include "sim/check/operator/rejoin_checker.h"

#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

bool HasUsedId(const v1::Configuration& cell, uint32_t id) {
  return id <= cell.latest_member() || std::ranges::any_of(cell.members(), [id](const auto& each) { return id <= each.id(); });
}

// Returns null unless the cell would admit the replica on its disk.
const v1::Member* PlaceOf(const v1::Configuration& cell, const v1::StatusReply& own) {
  for (const v1::Member& member : cell.members()) {
    if (member.id() == own.member() && (member.disk_low() == 0 || member.disk_low() == own.disk_low())) return &member;
  }
  return nullptr;
}

bool HasDecided(const v1::StatusReply& other) { return other.phase() == "serving" && other.configuration_committed(); }

// Returns what is wrong with the choice of a replica that may take an id from `least` on, and `must` if a master has answered.
std::string FaultOfChoice(uint32_t least, const v1::StatusReply& other, std::optional<uint32_t> chosen, bool must) {
  if (!chosen.has_value()) {
    const bool owed = must && HasDecided(other);
    return owed ? absl::StrCat("keeps its id, although the master r", other.member(), " has no place for it") : "";
  }
  if (!HasDecided(other)) return absl::StrCat("takes an id on the word of r", other.member(), ", which no master has committed");
  const bool used = HasUsedId(other.configuration(), *chosen) || *chosen < least;
  return used ? absl::StrCat("takes the id ", *chosen, ", which the cell has used") : "";
}

void JudgeRejoin(Time at, uint32_t id, const std::string& fault, Reporter& reporter) {
  reporter.Judged("operator.rejoin");
  if (!fault.empty()) reporter.Report("operator.rejoin", at, absl::StrCat("r", id, " ", fault));
}

}  // namespace

void CheckRejoin(Time at, const v1::Configuration& committed, const v1::StatusReply& own, const v1::StatusReply& other,
                 std::optional<uint32_t> chosen, Reporter& reporter) {
  const v1::Member* const place = PlaceOf(committed, own);
  if (chosen.has_value() && place != nullptr && place->seat() != v1::SEAT_LEARNER)
    return JudgeRejoin(at, own.member(), "gives up its place as a voter", reporter);
  const v1::Configuration& told = other.configuration();
  const bool same_cell = own.cell_id() == other.cell_id() && own.configuration().incarnation() == told.incarnation();
  const bool must = (same_cell || own.last_index() == 0) && HasUsedId(told, own.member()) && PlaceOf(told, own) == nullptr;
  JudgeRejoin(at, own.member(), FaultOfChoice(own.member(), other, chosen, must), reporter);
}

void CheckRejoinAfterHalt(Time at, uint32_t id, HaltReason why, const v1::StatusReply& other, std::optional<uint32_t> chosen,
                          Reporter& reporter) {
  const bool keeps = why == HaltReason::kForeignDirectory || why == HaltReason::kDiskFailure ||
                     why == HaltReason::kDivergedState || why == HaltReason::kMisconfigured;
  if (keeps) return JudgeRejoin(at, id, chosen.has_value() ? "gives up a directory that is not at fault" : "", reporter);
  JudgeRejoin(at, id, FaultOfChoice(id + 1, other, chosen, /*must=*/true), reporter);
}

}  // namespace bramah::sim
