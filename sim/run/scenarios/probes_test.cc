// Probes mark rare situations in the core (core/base/probe.h). A swarm that reaches one less often has become weaker without
// anybody noticing, so each has a floor. So has each checker.
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "core/base/probe.h"
#include "sim/plan/plan.h"
#include "sim/run/run.h"
#include "sim/world/observer.h"

namespace bramah::sim {
namespace {

constexpr uint64_t kProbedSeeds = 300;
constexpr uint64_t kProbeFloor = kProbedSeeds * 3 / 100;

class WorkAfterRestore : public Observer {
 public:
  bool ReadWroteAndLocked() const {
    return done_.contains(v1::GET_CONTENTS) && done_.contains(v1::SET_CONTENTS) && done_.contains(v1::ACQUIRE);
  }

  void Restored(Time, const cell::Cell&) override { restored_ = true; }
  void Called(Time, ProcessId process, const Call& made, std::string_view) override {
    if (restored_) asked_[{process, made.call}] = made.command->kind();
  }
  void Answered(Time, ProcessId process, CallId call, const v1::Outcome& outcome) override {
    if (restored_ && outcome.code() == v1::OK) done_.insert(asked_[{process, call}]);
  }

 private:
  bool restored_ = false;
  std::map<std::pair<ProcessId, CallId>, v1::CommandKind> asked_;
  std::set<v1::CommandKind> done_;
};

// The others belong to services or to plans with programs, which have their own test, or judge a run as a whole.
bool HasCasesInSwarm(std::string_view checker) {
  const std::set<std::string_view> others = {"service", "name", "library", "mirror", "dns", "trace", "core", "resource", "plan"};
  return !others.contains(checker.substr(0, checker.find('.')));
}

class CheckerFloors {
 public:
  void Add(const RunResult& result) {
    for (size_t i = 0; i < kCheckerCount; ++i) seeds_[i] += result.cases.judged[i] > 0;
    cases_.Add(result.cases);
  }
  void Check() const {
    for (size_t i = 0; i < kCheckerCount; ++i) {
      EXPECT_GE(seeds_[i], HasCasesInSwarm(kCheckers[i].id) ? kProbeFloor : 0) << kCheckers[i].id;
      EXPECT_GE(3 * cases_.judged[i], cases_.not_judged[i]) << kCheckers[i].id << " judges less than a quarter of its cases";
    }
  }

 private:
  std::array<uint64_t, kCheckerCount> seeds_{};  // with a judged case
  Cases cases_;
};

TEST(ProbesTest, TheDefaultSwarmReachesEachProbeAndCheckerWorksInRestoredCellsAndNeedsFewExcuses) {
  std::array<uint64_t, kProbesMax> reached{};
  std::array<uint64_t, kExcuseCount> excused{};
  CheckerFloors checkers;
  uint64_t worked = 0;
  Duration simulated = 0;
  Duration safety_off = 0;
  for (uint64_t seed = 0; seed < kProbedSeeds; ++seed) {
    WorkAfterRestore work;
    RunOptions options;
    options.observers.push_back(&work);
    const RunResult result = RunPlan(*MakePlan(seed, {}), options);
    EXPECT_EQ(result.verdict, Verdict::kOk) << "seed " << seed;
    for (const Violation& violation : result.violations) ADD_FAILURE() << violation.checker << ": " << violation.message;
    for (size_t i = 0; i < ProbeCount(); ++i) reached[i] += result.probes.Reached(static_cast<ProbeId>(i));
    for (size_t i = 0; i < kExcuseCount; ++i) excused[i] += result.excused.counts[i].uses > 0;
    checkers.Add(result);
    simulated += result.simulated;
    safety_off += result.excused.safety_off;
    worked += work.ReadWroteAndLocked();
  }
  for (size_t i = 0; i < ProbeCount(); ++i) {
    const auto probe = static_cast<ProbeId>(i);
    EXPECT_GE(reached[i], kProbeFloor) << ProbeName(probe) << ": " << ProbeMeaning(probe);
  }
  checkers.Check();
  EXPECT_GE(worked, kProbedSeeds * 5 / 100);
  for (size_t i = 0; i < kExcuseCount; ++i)
    EXPECT_LE(excused[i], kProbedSeeds * KnownExcuses()[i].ceiling_percent / 100) << KnownExcuses()[i].id;
  EXPECT_LE(safety_off, simulated / 100 * 3);
}

}  // namespace
}  // namespace bramah::sim
