// Applications of the simulator ask for every call that there is, or nobody would find out what is wrong with it.
#include <gtest/gtest.h>

#include <set>
#include <string>

#include "core/api/command_kinds.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

constexpr uint64_t kSeedsWithCalls = 20;

TEST(Calls, TheFirstSeedsAskForEachKind) {
  std::set<std::string> missing;
  for (int number = v1::CommandKind_MIN; number <= v1::CommandKind_MAX; ++number) {
    const auto kind = static_cast<v1::CommandKind>(number);
    const Road road = RoadOf(kind);
    const bool asked = road == Road::kEntry || road == Road::kRead || road == Road::kLibrary;
    if (asked) missing.insert("kind: " + v1::CommandKind_Name(kind) + " ");
  }
  RunOptions options;
  options.trace = [&missing](const std::string& line) {
    if (line.find("\"input\":\"call\"") == std::string::npos) return;
    std::erase_if(missing, [&line](const std::string& kind) { return line.find(kind) != std::string::npos; });
  };
  for (uint64_t seed = 0; seed < kSeedsWithCalls && !missing.empty(); ++seed) RunPlan(*MakePlan(seed, {}), options);
  for (const std::string& kind : missing) ADD_FAILURE() << "no application asks for " << kind;
}

}  // namespace
}  // namespace bramah::sim
