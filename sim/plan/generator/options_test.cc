// Each option, with each profile, keeps what the plans of that profile are about, or LeftOutBy says that it does not.
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "gtest/gtest.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// Returns the kinds of faults and operations in `plan`, and its other features.
std::set<std::string> IngredientsOf(const v1::Plan& plan) {
  std::set<std::string> found;
  for (const v1::Fault& fault : plan.fault()) {
    found.insert(v1::Fault::Kind_Name(fault.kind()));
    if (IsOfOperator(fault.kind())) found.insert("story");
  }
  for (const v1::Workload& workload : plan.workload()) found.insert(v1::Operation::Kind_Name(workload.kind()));
  for (const v1::Operation& operation : plan.operation()) {
    found.insert(v1::Operation::Kind_Name(operation.kind()));
    if (operation.joins() != 0) found.insert("join");
    if (operation.path() == "/busy_lock") found.insert("busy_holder");
  }
  if (LimitsDivisorOf(plan) > 1) found.insert("scaled");
  if (plan.pods()) found.insert("pods");
  if (plan.proxies() > 0) found.insert("proxy");
  if (plan.program_size() > 0) found.insert("program");
  if (plan.clock_size() > 0) found.insert("drift");
  if (plan.network().late_ppm() > 0) found.insert("late");
  return found;
}

const std::map<std::string, std::string> kIngredientsOfProfile = {
    {"", "CRASH_PROCESS CRASH_MACHINE PAUSE CUT FAIL_SYNC BIT_FLIP drift late story join REPLACE proxy ZK_WRITE program LOCK"},
    {"bench", "CRASH_PROCESS CUT drift SET"},
    {"short-reigns", "CRASH_PROCESS CUT late"},
    {"power", "CRASH_MACHINE FAIL_SYNC"},
    {"lease", "drift late PAUSE CUT"},
    {"authority", "drift CUT PAUSE"},
    {"failover", "CRASH_PROCESS SET"},
    {"bitrot", "BIT_FLIP"},
    {"cache", "GET CUT PAUSE late"},
    {"lying-clock", "FREEZE_CLOCK drift"},
    {"slew", "FAST_CLOCK SLOW_CLOCK"},
    {"overload", "CRASH_PROCESS LEAK"},
    {"strangers", "STRANGER"},
    {"rounds", "PAUSE"},
    {"stalls", "PAUSE"},
    {"lapse", "REMOVE LOCK"},
    {"transfers", "TRANSFER GET"},
    {"members", "join CRASH_MACHINE"},
    {"unsynced", "CRASH_MACHINE"},
    {"compact", "CUT SET"},
    {"operator", "story"},
    {"zookeeper", "ZK_WRITE"},
    {"zookeeper-lease", "ZK_WRITE drift"},
    {"zookeeper-burst", "ZK_WRITE busy_holder"},
    {"proxies", "proxy"},
    {"replacement", "REPLACE"},
    {"pods", "pods"},
    {"dense", "late"},
    {"random-calls", "RANDOM"},
    {"saturation", "scaled"},
};

// How LeftOutBy names an ingredient.
const std::map<std::string, std::string> kNameOfIngredient = {
    {"story", "restores"},   {"REPLACE", "replacements"},       {"proxy", "proxies"},
    {"program", "programs"}, {"busy_holder", "busy holder"},    {"BIT_FLIP", "bit flips"},
    {"join", "membership"},  {"ZK_WRITE", "ZooKeeper clients"}, {"pods", "pods"},
    {"scaled", "saturating load"},
};

const std::map<std::string, std::function<void(PlanOptions&)>> kOptionSetters = {
    {"none", [](PlanOptions&) {}},
    {"1 replica", [](PlanOptions& options) { options.replicas = 1; }},
    {"2 replicas", [](PlanOptions& options) { options.replicas = 2; }},
    {"5 replicas", [](PlanOptions& options) { options.replicas = 5; }},
    {"15 replicas", [](PlanOptions& options) { options.replicas = 15; }},
    {"1 client", [](PlanOptions& options) { options.clients = 1; }},
    {"4 clients", [](PlanOptions& options) { options.clients = 4; }},
    {"quorum reads", [](PlanOptions& options) { options.quorum_reads = true; }},
    {"lease reads", [](PlanOptions& options) { options.quorum_reads = false; }},
    {"always synced", [](PlanOptions& options) { options.durability = v1::Knobs::ALWAYS; }},
    {"never synced", [](PlanOptions& options) { options.durability = v1::Knobs::NO; }},
    {"held to always", [](PlanOptions& options) { options.held_to_always = true; }},
    {"lying clocks", [](PlanOptions& options) { options.clocks_lie = true; }},
    {"20 s", [](PlanOptions& options) { options.duration = 20 * kSecond; }},
    {"an election quorum", [](PlanOptions& options) { options.election_quorum = 4; }},
    {"a commit quorum of all", [](PlanOptions& options) { options.commit_quorum = 5; }},
    {"a service", [](PlanOptions& options) { options.service = 4; }},
};

// Returns those of `wanted` that none of the first plans has.
std::set<std::string> MissingIngredients(std::set<std::string> wanted, const PlanOptions& options) {
  for (uint64_t seed = 0; seed < (options.profile.empty() ? 100 : 20) && !wanted.empty(); ++seed) {
    const absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
    EXPECT_TRUE(plan.ok()) << "seed " << seed << ": " << plan.status();
    if (!plan.ok()) break;
    EXPECT_EQ(FoundersOf(*plan), options.replicas.value_or(FoundersOf(*plan)));
    for (const std::string& ingredient : IngredientsOf(*plan)) wanted.erase(ingredient);
  }
  return wanted;
}

TEST(OptionsTest, EachOptionKeepsWhatEachProfileIsAboutOrSaysThatItDoesNot) {
  for (const std::string& profile : ProfileNames()) {
    ASSERT_TRUE(kIngredientsOfProfile.contains(profile)) << profile;
    for (const auto& [option, set] : kOptionSetters) {
      SCOPED_TRACE("profile '" + profile + "' with " + option);
      PlanOptions options;
      options.profile = profile;
      options.programs = {"library", "dns", "mirror"};
      set(options);
      std::set<std::string> wanted = absl::StrSplit(kIngredientsOfProfile.at(profile), ' ');
      if (options.service != 0) {
        options.programs.clear();
        // A service replaces the workloads, and docs/properties.md says what its swarm lacks.
        for (const char* work : {"GET", "SET", "LOCK", "LEAK", "REMOVE", "RANDOM"}) wanted.erase(work);
        if (profile.empty()) wanted = {"CRASH_PROCESS", "CRASH_MACHINE", "PAUSE", "CUT", "FAIL_SYNC", "BIT_FLIP", "drift", "ASK"};
      }
      const std::string said = absl::StrJoin(LeftOutBy(options), "\n");
      std::set<std::string> announced;
      for (const auto& [ingredient, name] : kNameOfIngredient) {
        if (wanted.contains(ingredient) && absl::StrContains(said, name)) announced.insert(ingredient);
      }
      EXPECT_EQ(MissingIngredients(wanted, options), announced) << said;
      // With quorums, the operator keeps some of its stories.
      if (!absl::StrContains(said, "restored or moved cells")) {
        EXPECT_EQ(said.empty(), announced.empty()) << said;
      }
    }
  }
}

}  // namespace
}  // namespace bramah::sim
