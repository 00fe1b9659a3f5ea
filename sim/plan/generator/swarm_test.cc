// Floors for what meets in the plans of the default swarm. A bug that needs two features is found only in a plan with both.
#include <gtest/gtest.h>

#include <algorithm>
#include <bitset>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/plan/plan.h"

#include "sim/plan/families.h"

namespace bramah::sim {
namespace {

constexpr size_t kSurveyed = 3'000;
using SeedSet = std::bitset<kSurveyed>;

// The seeds that have each thing.
struct SwarmSurvey {
  SwarmSurvey();
  void NoteFeatures(const v1::Plan& plan);
  void NoteOperation(size_t seed, const v1::Operation& operation);

  std::map<std::string, SeedSet> comments;
  std::map<std::string, SeedSet> common;  // features
  std::map<std::string, SeedSet> rare;    // features that take much of a run, or exclude each other
  std::map<std::string, std::map<v1::Operation::Kind, SeedSet>> operations;  // by path
  std::map<std::string, SeedSet> variants;
  SeedSet single_client;
  SeedSet client_cut_off;
  SeedSet client_misrouted;  // to another cell
};

bool HasLinkFaultAtClient(const v1::Plan& plan, v1::Fault::Kind kind) {
  const auto has_client = [](const auto& names) {
    return std::any_of(names.begin(), names.end(), [](const std::string& name) { return name.starts_with('c'); });
  };
  return std::any_of(plan.fault().begin(), plan.fault().end(), [&](const v1::Fault& fault) {
    return fault.kind() == kind && (has_client(fault.from()) || has_client(fault.to()));
  });
}

SwarmSurvey::SwarmSurvey() {
  for (size_t seed = 0; seed < kSurveyed; ++seed) {
    const v1::Plan plan = MakePlan(seed, {}).value();
    comments[plan.comment()].set(seed);
    single_client[seed] = plan.clients() == 1;
    client_cut_off[seed] = HasLinkFaultAtClient(plan, v1::Fault::CUT);
    client_misrouted[seed] = HasLinkFaultAtClient(plan, v1::Fault::STRANGER) && DrillOf(plan) == nullptr;
    NoteFeatures(plan);
    for (const v1::Operation& operation : plan.operation()) NoteOperation(seed, operation);
  }
}

void SwarmSurvey::NoteFeatures(const v1::Plan& plan) {
  std::bitset<v1::Fault::Kind_ARRAYSIZE> faults;
  std::bitset<v1::Operation::Kind_ARRAYSIZE> kinds;
  for (const v1::Fault& fault : plan.fault()) faults.set(fault.kind());
  for (const v1::Operation& operation : plan.operation()) kinds.set(operation.kind());
  const v1::Knobs& knobs = plan.knobs();
  const size_t seed = plan.seed();
  common["proxies"][seed] = plan.proxies() > 0;
  common["ZooKeeper"][seed] = kinds[v1::Operation::ZK_WRITE];
  common["operators"][seed] = plan.operators() > 0;
  common["certificates"][seed] = plan.certificates();
  common["ACLs"][seed] = kinds[v1::Operation::SET_ACL];
  common["takeovers"][seed] = kinds[v1::Operation::TAKE_OVER];
  common["evictions"][seed] = kinds[v1::Operation::EVICT];
  common["backups"][seed] = kinds[v1::Operation::BACKUP];
  common["transfers"][seed] = kinds[v1::Operation::TRANSFER];
  common["member changes"][seed] = kinds[v1::Operation::CHANGE_MEMBERS];
  common["replacement"][seed] = kinds[v1::Operation::REPLACE];
  common["quorum reads"][seed] = knobs.quorum_reads();
  common["chosen leases"][seed] = knobs.chosen_lease_ns() > 0;
  common["adaptive leases"][seed] = knobs.keepalive_spacing_ns() > 0;
  common["cached locks"][seed] = knobs.cache_locks();
  common["cached handles"][seed] = knobs.cache_handles();
  common["cache leases"][seed] = knobs.client_cache() && knobs.cache_leases();
  rare["balancer"][seed] = plan.balancer();
  rare["bandwidth"][seed] = plan.network().bytes_per_second() > 0;
  rare["connection limit"][seed] = knobs.clients_max() > 0;
  rare["session limit"][seed] = knobs.sessions_max() > 0;
  rare["handle limit"][seed] = knobs.session_handles_max() > 0;
  rare["rate limit"][seed] = knobs.request_rate() > 0;
  rare["shared processes"][seed] = plan.sessions_per_process() > 0;
  rare["restore"][seed] = faults[v1::Fault::RESTORE];
  rare["upgrade"][seed] = faults[v1::Fault::UPGRADE];
  rare["move"][seed] = faults[v1::Fault::MOVE];
  rare["mistake"][seed] = faults[v1::Fault::ROLL_BACK] || faults[v1::Fault::EMPTY_DIRECTORY] || faults[v1::Fault::WRONG_MEMBERS];
  rare["late sync"][seed] = knobs.durability() != v1::Knobs::ALWAYS;
  rare["strangers"][seed] = faults[v1::Fault::STRANGER];
  rare["slew"][seed] = plan.clock_watch();
}

void SwarmSurvey::NoteOperation(size_t seed, const v1::Operation& operation) {
  operations[operation.path()][operation.kind()].set(seed);
  if (operation.relative()) variants["relative open"].set(seed);
  if (operation.deletes()) variants["deleting batch"].set(seed);
  if (operation.directory()) variants["ephemeral directory"].set(seed);
  if (operation.rare()) variants["rare ZooKeeper request"].set(seed);
  if (operation.kind() == v1::Operation::LIST && operation.bytes() > 0) variants["paged listing"].set(seed);
  if (operation.kind() == v1::Operation::END_SESSION && operation.hold_ns() > 0) variants["cancelled opening"].set(seed);
}

SwarmSurvey& Surveyed() {
  static SwarmSurvey survey;
  return survey;
}

size_t PerMille(const SeedSet& seeds) { return seeds.count() * 1'000 / kSurveyed; }

bool AreKeptApart(const std::string& one, const std::string& other) {
  // A plan has room for one of these.
  const std::set<std::string> themes = {"restore", "upgrade", "move", "mistake", "late sync", "strangers", "slew"};
  const std::set<std::pair<std::string, std::string>> pairs = {
      {"upgrade", "operators"},        // earlier releases cannot found such a cell
      {"slew", "ZooKeeper"},           // its clients do not watch their clocks
      {"strangers", "balancer"},       // a client with one address cannot tell two cells apart
      {"strangers", "replacement"},    // an empty stranger cannot be told from a spare
  };
  return (themes.contains(one) && themes.contains(other)) || pairs.contains({one, other}) || pairs.contains({other, one});
}

TEST(SwarmTest, DrawsEveryProfileWhoseAssumptionsHold) {
  for (const std::string& name : ProfileNames()) {
    const size_t share = PerMille(Surveyed().comments["default swarm, profile " + (name.empty() ? "none" : name)]);
    EXPECT_EQ(share >= 10, name != "bench" && name != "lying-clock") << name;
  }
}

TEST(SwarmTest, AThirdOfThePlansHaveAtMostThreeFaultsAndCellsOfEverySize) {
  PlanOptions options;
  options.programs = {"library", "dns", "mirror"};
  constexpr int kSeeds = 630;
  int quiet = 0;
  int triggered = 0;
  std::set<uint32_t> founders;
  std::set<std::string> comments;
  std::set<int64_t> candidates;
  for (uint64_t seed = 0; seed < kSeeds; ++seed) {
    const v1::Plan plan = MakePlan(seed, options).value();
    if (plan.fault_size() > 3 || (FamiliesOf(plan) & Family::kMessageLoss) != 0) continue;
    ++quiet;
    triggered += std::ranges::any_of(plan.fault(), &v1::Fault::has_on) ? 1 : 0;
    founders.insert(FoundersOf(plan));
    comments.insert(plan.comment());
    candidates.insert(std::ranges::count(plan.program(), v1::Program::CANDIDATE, &v1::Program::kind));
  }
  EXPECT_GE(quiet, kSeeds / 3);
  EXPECT_GE(triggered, quiet / 3);
  EXPECT_EQ(founders, (std::set<uint32_t>{1, 2, 3, 4, 5}));
  EXPECT_EQ(candidates, (std::set<int64_t>{0, 1, 2}));
  for (const std::string& name : options.programs) EXPECT_TRUE(comments.contains("default swarm, profile " + name)) << name;
}

TEST(SwarmTest, FewPlansHaveASingleClient) {
  EXPECT_GE(PerMille(Surveyed().single_client), 5U);
  EXPECT_LE(PerMille(Surveyed().single_client), 50U);
}

// testdata/plans/only_another_cell.plan shows what would follow.
TEST(SwarmTest, NoClientIsCutOffWhereClientsReachAnotherCell) {
  EXPECT_GE(PerMille(Surveyed().client_cut_off), 100U);
  EXPECT_GE(PerMille(Surveyed().client_misrouted), 10U);
  EXPECT_EQ((Surveyed().client_cut_off & Surveyed().client_misrouted).count(), 0U);
}

TEST(SwarmTest, EachPairOfCommonFeaturesMeets) {
  for (const auto& [one, with_one] : Surveyed().common) {
    for (const auto& [other, with_other] : Surveyed().common)
      EXPECT_GE(PerMille(with_one & with_other), 30U) << one << ", " << other;
  }
}

TEST(SwarmTest, EachRareFeatureMeetsEachOther) {
  for (const auto& [one, with_one] : Surveyed().rare) {
    EXPECT_GE(PerMille(with_one), 30U) << one;
    for (const auto& [other, with_other] : Surveyed().common)
      EXPECT_GE(PerMille(with_one & with_other), AreKeptApart(one, other) ? 0U : 3U) << one << ", " << other;
    for (const auto& [other, with_other] : Surveyed().rare)
      EXPECT_GE(PerMille(with_one & with_other), AreKeptApart(one, other) ? 0U : 1U) << one << ", " << other;
  }
}

TEST(SwarmTest, EachOperationMeetsEachKindOfNode) {
  for (const char* path : {"/", "/f0", "/l0", "/s0", "/e0", "/n0", "/d0", "/d0/f0", "/acl/a0"}) {
    for (int number = 1; number <= v1::Operation::Kind_MAX; ++number) {
      const auto kind = static_cast<v1::Operation::Kind>(number);
      if (!v1::Operation::Kind_IsValid(number) || !NamesNode(kind) || IsOfZooKeeper(kind)) continue;
      if (kind == v1::Operation::GRANT || kind == v1::Operation::LEAK) continue;  // the calls of a SET
      if (kind == v1::Operation::RANDOM) continue;                                // It has nodes of its own.
      EXPECT_GE(PerMille(Surveyed().operations[path][kind]), 30U) << v1::Operation::Kind_Name(kind) << " " << path;
    }
  }
}

TEST(SwarmTest, EachVariantOfAnOperationIsDrawn) {
  EXPECT_EQ(Surveyed().variants.size(), 6U);
  for (const auto& [variant, seeds] : Surveyed().variants) EXPECT_GE(PerMille(seeds), 100U) << variant;
}

TEST(SwarmTest, EveryDrawnProfileKeepsWhatTheUserFixed) {
  for (uint64_t seed = 0; seed < 300; ++seed) {
    PlanOptions options;
    options.replicas = 1 + seed % 7;
    options.clients = seed % 3;
    options.duration = seed % 11 == 0 ? kMillisecond : options.duration;
    options.exact_duration = true;
    options.durability = seed < 200 ? v1::Knobs::ALWAYS : v1::Knobs::NO;
    options.clocks_lie = seed % 13 == 0;
    const absl::StatusOr<v1::Plan> plan = MakePlan(seed, options);
    ASSERT_TRUE(plan.ok()) << seed << ": " << plan.status();
    EXPECT_EQ(FoundersOf(*plan), options.replicas);
    EXPECT_EQ(plan->clients(), options.clients);
    EXPECT_EQ(plan->duration_ns(), options.duration);
    EXPECT_EQ(plan->knobs().durability(), options.durability);
  }
}

}  // namespace
}  // namespace bramah::sim
