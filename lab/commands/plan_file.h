// Plans from seeds and from files, including the short forms that people write.
#ifndef BRAMAH_LAB_COMMANDS_PLAN_FILE_H_
#define BRAMAH_LAB_COMMANDS_PLAN_FILE_H_

#include <optional>
#include <string>
#include <string_view>

#include "absl/status/statusor.h"
#include "lab/commands/sim_common.h"

namespace bramah::lab {

inline constexpr size_t kPlanBytesMax = 256 << 20;  // a day of a large cell is a few MB

// As sim::ParsePlan, with two conveniences. A field NAME_ns may be written as `NAME: 5s` or `NAME: "5s"`. A plan without a
// version gets the current one, faults at full strength, and, unless it sets them, the server's default settings and an
// ordinary network and disks. It must not set a field that has no effect.
absl::StatusOr<v1::Plan> ParseWrittenPlan(std::string_view text);

// The plan in a file; exit 65 for a bad one, 74 for one that cannot be read, 64 if `args` has flags that shape generated plans.
// Warns if the command line or the file comes from another version, whose run may have been different.
std::optional<Failure> LoadPlanFile(const Context& context, const SimArgs& args, const std::string& path, v1::Plan& plan);
// The plan of args.subject, with the same errors and warnings; exit 64 for a bad seed or profile. Unlike
// LoadPlanFile it applies --set, and exits 64 if the plan cannot take that.
std::optional<Failure> LoadPlan(const Context& context, const SimArgs& args, v1::Plan& plan);

// Says that `plans`, such as "the plan of 7", cannot take the values of --set.
Failure UnfitFailure(const SimArgs& args, const std::string& plans, const std::string& why);
// Warns of the first time in `text` that loses a fraction of a nanosecond. `subject` names the plan file or the option.
void WarnOfRoundedTime(const Context& context, const std::string& subject, std::string_view text);

// The contents of a plan file. It names this program's version in a comment, which earlier releases can read too.
std::string PlanFileText(const v1::Plan& plan);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_PLAN_FILE_H_
