#include "lab/commands/options/generator_options.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"

namespace bramah::lab {
namespace {

absl::Status SizeRangeError(const sim::Override& change, const std::string& range) {
  return absl::InvalidArgumentError(change.field.name() + " cannot be '" + change.text + "' in a generated plan; it takes " +
                                    range);
}

absl::Status TakeProcessCount(const sim::Override& change, int most, std::optional<uint32_t>& count) {
  if (change.value < 1 || change.value > most) return SizeRangeError(change, absl::StrCat("1 to ", most));
  count = static_cast<uint32_t>(change.value);
  return absl::OkStatus();
}

absl::Status TakePlanDuration(const sim::Override& change, sim::PlanOptions& options) {
  if (change.value == 0) return SizeRangeError(change, "a duration above 0s");
  options.duration = change.value;
  options.exact_duration = true;
  return absl::OkStatus();
}

}  // namespace

absl::Status MoveSizesToOptions(std::vector<sim::Override>& overrides, sim::PlanOptions& options) {
  absl::Status status;
  std::vector<sim::Override> others;
  for (const sim::Override& change : overrides) {
    const std::string name = change.field.name();
    if (name == "replicas") {
      status.Update(TakeProcessCount(change, kGeneratedFoundersMax, options.replicas));
    } else if (name == "clients") {
      status.Update(TakeProcessCount(change, kGeneratedClientsMax, options.clients));
    } else if (name == "duration") {
      status.Update(TakePlanDuration(change, options));
    } else {
      others.push_back(change);
    }
  }
  overrides = std::move(others);
  return status;
}

void CopyQuorumsToOptions(const std::vector<sim::Override>& overrides, sim::PlanOptions& options) {
  for (const sim::Override& change : overrides) {
    const std::string name = change.field.name();
    if (name == "election_quorum") options.election_quorum = static_cast<uint32_t>(change.value);
    if (name == "commit_quorum") options.commit_quorum = static_cast<uint32_t>(change.value);
  }
}

}  // namespace bramah::lab
