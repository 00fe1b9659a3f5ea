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

}  // namespace

void CheckRejoin(Time at, const v1::Configuration& committed, const v1::StatusReply& own, const v1::StatusReply& other,
                 std::optional<uint32_t> chosen, Reporter& reporter) {
  const auto report = [&](const std::string& what) {
    reporter.Report("operator.rejoin", at, absl::StrCat("r", own.member(), " ", what));
  };
  const v1::Configuration& told = other.configuration();
  const bool decided = other.phase() == "serving" && other.configuration_committed();
  reporter.Judged("operator.rejoin");
  if (!chosen.has_value()) {
    const bool same_cell = own.cell_id() == other.cell_id() || own.last_index() == 0;
    if (decided && same_cell && HasUsedId(told, own.member()) && PlaceOf(told, own) == nullptr)
      report(absl::StrCat("keeps its id, although the master r", other.member(), " has no place for it"));
    return;
  }
  const v1::Member* const place = PlaceOf(committed, own);
  if (place != nullptr && place->seat() != v1::SEAT_LEARNER) return report("gives up its place as a voter");
  if (!decided) return report(absl::StrCat("takes an id on the word of r", other.member(), ", which no master has committed"));
  if (HasUsedId(told, *chosen)) report(absl::StrCat("takes the id ", *chosen, ", which the cell has used"));
}

}  // namespace bramah::sim
