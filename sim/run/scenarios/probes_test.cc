// Probes mark rare situations in the core (core/base/probe.h). A suite that stops reaching one has become weaker without anybody
// noticing, so the first seeds of the profiles must reach each of them, but for those that are listed here with a reason.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "core/base/probe.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"

namespace bramah::sim {
namespace {

constexpr uint64_t kSeedsMost = 20;  // of each profile

struct Beyond {
  ProbeId probe;
  const char* why;
};

constexpr Beyond kBeyondTheSimulator[] = {
    {ProbeId::kMalformedMessage, "simulated processes are honest; tests of forged frames and the fuzz targets are not"},
};

// What is wrong with these probes being the ones that were reached.
std::vector<std::string> Complaints(Probes reached, absl::Span<const Beyond> beyond) {
  std::vector<std::string> complaints;
  for (size_t i = 0; i < kProbeCount; ++i) {
    const ProbeId id = static_cast<ProbeId>(i);
    const Beyond* listed = nullptr;
    for (const Beyond& entry : beyond) {
      if (entry.probe == id) listed = &entry;
    }
    const std::string name = absl::StrCat(std::string(ProbeName(id)), " (", std::string(ProbeMeaning(id)), ")");
    if (reached.Reached(id) && listed != nullptr) {
      complaints.push_back(absl::StrCat(name, " was reached; take it off the list"));
    } else if (!reached.Reached(id) && listed == nullptr) {
      complaints.push_back(absl::StrCat(name, " was never reached; find out what stopped that, or add seeds that do"));
    }
  }
  return complaints;
}

// One seed of each profile after the other, and no more than it takes.
TEST(ProbesTest, TheFirstSeedsReachAllButTheListed) {
  Probes reached;
  // Seeds of the default swarm with a connection limit and with a load balancer, which few have.
  for (const uint64_t seed : {173, 42}) reached.Merge(RunPlan(*MakePlan(seed, PlanOptions())).probes);
  std::vector<std::string> complaints = Complaints(reached, kBeyondTheSimulator);
  for (uint64_t seed = 0; seed < kSeedsMost && !complaints.empty(); ++seed) {
    for (const std::string& profile : ProfileNames()) {
      PlanOptions options;
      options.profile = profile;
      reached.Merge(RunPlan(*MakePlan(seed, options)).probes);
    }
    complaints = Complaints(reached, kBeyondTheSimulator);
  }
  for (const std::string& complaint : complaints) ADD_FAILURE() << complaint;
}

TEST(ProbesTest, AProbeThatIsNeverReachedAndAListedOneThatIsAreComplaints) {
  Probes::Words words{};
  words.fill(~uint64_t{0});
  const Probes all(words);
  const Beyond listed[] = {{ProbeId::kSnapshotSent, "a sample"}};
  EXPECT_TRUE(Complaints(all, {}).empty());
  ASSERT_EQ(Complaints(all, listed).size(), 1u);
  EXPECT_NE(Complaints(all, listed)[0].find("kSnapshotSent (a leader sent a snapshot) was reached"), std::string::npos);
  words[0] = ~(uint64_t{1} << static_cast<int>(ProbeId::kSnapshotSent));
  const Probes but_one(words);
  EXPECT_TRUE(Complaints(but_one, listed).empty());
  ASSERT_EQ(Complaints(but_one, {}).size(), 1u);
  EXPECT_NE(Complaints(but_one, {})[0].find("kSnapshotSent (a leader sent a snapshot) was never reached"), std::string::npos);
}

}  // namespace
}  // namespace bramah::sim
