#include "sim/shrink/shrinker.h"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "core/base/keyed.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

v1::Fault MakeFault(v1::Fault::Kind kind, const std::string& process, Time at, Duration length) {
  v1::Fault fault;
  fault.set_kind(kind);
  fault.set_at_ns(at);
  fault.set_for_ns(length);
  fault.add_process(process);
  return fault;
}

v1::Operation MakeOperation(v1::Operation::Kind kind, uint32_t client, Time at) {
  v1::Operation operation;
  operation.set_kind(kind);
  operation.set_client("c" + std::to_string(client));
  operation.set_at_ns(at);
  operation.set_path("/a" + std::to_string(client));
  operation.set_hold_ns(kSecond);
  operation.set_bytes(100);
  return operation;
}

// Five replicas, eight clients, a minute of everything.
v1::Plan BusyPlan() {
  v1::Plan plan;
  plan.set_version(1);
  plan.set_seed(7);
  plan.set_duration_ns(60 * kSecond);
  plan.set_replicas(5);
  plan.set_clients(8);
  plan.mutable_network()->set_delay_min_ns(kMillisecond);
  plan.mutable_network()->set_delay_max_ns(9 * kMillisecond);
  plan.mutable_network()->set_loss_ppm(20'000);
  plan.mutable_knobs()->set_append_entries_max(1);
  plan.mutable_knobs()->set_snapshot_after_entries(50);
  for (uint32_t i = 0; i < 40; ++i) {
    const std::string replica = "r" + std::to_string(i % 5 + 1);
    *plan.add_fault() = MakeFault(i % 3 == 0 ? v1::Fault::PAUSE : v1::Fault::CRASH_PROCESS, replica, (i + 1) * kSecond, kSecond);
  }
  for (uint32_t i = 0; i < 400; ++i) {
    *plan.add_operation() =
        MakeOperation(i % 2 == 0 ? v1::Operation::SET : v1::Operation::LOCK, i % 8 + 1, i * 150 * kMillisecond);
  }
  for (uint32_t i = 1; i <= 8; ++i) {
    v1::Clock& clock = *plan.add_clock();
    clock.set_process("c" + std::to_string(i));
    clock.set_drift_ppm(100);
  }
  return plan;
}

// "A pause, a crash of the same replica more than a second later, and then a LOCK": needs three items and one client.
std::optional<Failure> PauseCrashLock(const v1::Plan& plan) {
  for (const v1::Fault& pause : plan.fault()) {
    if (pause.kind() != v1::Fault::PAUSE) continue;
    for (const v1::Fault& crash : plan.fault()) {
      if (crash.kind() != v1::Fault::CRASH_PROCESS || crash.at_ns() <= pause.at_ns() + kSecond) continue;
      if (crash.process(0) != pause.process(0)) continue;
      for (const v1::Operation& lock : plan.operation()) {
        if (lock.kind() != v1::Operation::LOCK || lock.at_ns() <= crash.at_ns() || lock.at_ns() > plan.duration_ns()) continue;
        return Failure{"lock.two_believers", lock.at_ns()};
      }
    }
  }
  return std::nullopt;
}

TEST(ShrinkerTest, KeepsOnlyWhatTheFailureNeeds) {
  const v1::Plan plan = BusyPlan();
  ASSERT_TRUE(PauseCrashLock(plan).has_value());
  uint32_t runs = 0;
  const auto run = [&](const v1::Plan& candidate) {
    ++runs;
    EXPECT_EQ(ValidatePlan(candidate).message(), "");
    return PauseCrashLock(candidate);
  };
  const ShrinkResult result = Shrinker(run, "lock.two_believers", {}).Shrink(plan);
  EXPECT_EQ(result.items_before, 40u + 400u + 8u + 8u);
  EXPECT_EQ(result.items_after, 4u);
  EXPECT_EQ(CountItems(result.plan), result.items_after);
  EXPECT_EQ(result.runs, runs);
  EXPECT_EQ(result.end, ShrinkEnd::kComplete);
  EXPECT_LT(runs, 500u);
  EXPECT_TRUE(PauseCrashLock(result.plan).has_value());
  EXPECT_EQ(result.plan.clients(), 1u);
  EXPECT_EQ(result.plan.operation(0).client(), "c1");
  EXPECT_LE(result.plan.replicas(), 2u);
  // Plain settings and short times.
  EXPECT_EQ(result.plan.network().loss_ppm(), 0u);
  EXPECT_EQ(result.plan.network().delay_max_ns(), result.plan.network().delay_min_ns());
  EXPECT_EQ(result.plan.knobs().ByteSizeLong(), 0u);
  EXPECT_LT(result.plan.duration_ns(), 4 * kSecond);
  EXPECT_EQ(result.plan.operation(0).hold_ns(), 0);
}

TEST(ShrinkerTest, KeepsThePlanIfAnotherCheckerFires) {
  const v1::Plan plan = BusyPlan();
  const auto run = [](const v1::Plan& candidate) -> std::optional<Failure> {
    if (candidate.operation_size() == 400) return Failure{"state.digest", kSecond};
    return Failure{"raft.log_matching", kSecond};
  };
  ShrinkOptions options;
  options.budget = 400 * kSecond;
  const ShrinkResult result = Shrinker(run, "state.digest", options).Shrink(plan);
  EXPECT_EQ(result.plan.operation_size(), 400);
  const ShrinkResult none = Shrinker(run, "raft.election_safety", {}).Shrink(plan);
  EXPECT_EQ(none.runs, 1u);
  EXPECT_EQ(none.plan.SerializeAsString(), plan.SerializeAsString());
}

TEST(ShrinkerTest, StopsAtTheBudgetWithAFailingPlan) {
  ShrinkOptions options;
  options.budget = 300 * kSecond;
  uint32_t last = 0;
  options.progress = [&](uint32_t runs, uint32_t) { last = runs; };
  const ShrinkResult result = Shrinker(PauseCrashLock, "lock.two_believers", options).Shrink(BusyPlan());
  EXPECT_GE(result.runs, 300u / 61u);
  EXPECT_EQ(result.end, ShrinkEnd::kBudget);
  EXPECT_EQ(last, result.runs);
  EXPECT_LT(result.runs, Shrinker(PauseCrashLock, "lock.two_believers", {}).Shrink(BusyPlan()).runs);
  EXPECT_LT(result.items_after, result.items_before);
  EXPECT_TRUE(PauseCrashLock(result.plan).has_value());
}

TEST(ShrinkerTest, KeepsProcessesAndStopsWhenAsked) {
  ShrinkOptions options;
  options.keep_replicas = options.keep_clients = true;
  const ShrinkResult kept = Shrinker(PauseCrashLock, "lock.two_believers", options).Shrink(BusyPlan());
  EXPECT_EQ(kept.plan.replicas(), BusyPlan().replicas());
  EXPECT_EQ(kept.plan.clients(), BusyPlan().clients());
  uint32_t runs = 0;
  options.progress = [&runs](uint32_t so_far, uint32_t) { runs = so_far; };
  options.interrupted = [&runs] { return runs >= 5; };
  const ShrinkResult interrupted = Shrinker(PauseCrashLock, "lock.two_believers", options).Shrink(BusyPlan());
  EXPECT_EQ(interrupted.runs, 5u);
  EXPECT_EQ(interrupted.end, ShrinkEnd::kInterrupted);
  EXPECT_TRUE(PauseCrashLock(interrupted.plan).has_value());
}

TEST(ShrinkerTest, GivesUpWhenLongRunsMakeNoProgress) {
  const std::string whole = BusyPlan().SerializeAsString();
  const auto run = [&whole](const v1::Plan& plan) {
    return plan.SerializeAsString() == whole ? std::optional(Failure{"state.digest", kNever, 1'000'000}) : std::nullopt;
  };
  const ShrinkResult result = Shrinker(run, "state.digest", {}).Shrink(BusyPlan());
  EXPECT_EQ(result.end, ShrinkEnd::kStalled);
  EXPECT_LE(result.runs, 1 + 2 * ShrinkOptions().patience / 1'000'000);
}

TEST(ShrinkerTest, RemovesAllThatTheGeneratorAdds) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    PlanOptions options;
    options.programs = {"library", "dns", "mirror"};
    if (seed % 4 == 0) options.replicas = 1 + seed / 4 % 7;
    const auto run = [](const v1::Plan& plan) {
      EXPECT_EQ(ValidatePlan(plan).message(), "");
      return std::optional(Failure{"core.check", kNever});
    };
    v1::Plan rest = Shrinker(run, "core.check", {}).Shrink(Expand(MakePlan(seed, options).value())).plan;
    EXPECT_LT(rest.duration_ns(), 4 * kSecond);
    for (const char* name : {"comment", "seed", "duration_ns", "network", "disk"})
      rest.GetReflection()->ClearField(&rest, v1::Plan::descriptor()->FindFieldByName(name));
    EXPECT_EQ(rest.SerializeAsString(), ParsePlan("version: 1 replicas: 1")->SerializeAsString()) << seed << FormatPlan(rest);
  }
}

TEST(ShrinkerTest, AFailureThatDoesNotRepeatLeavesThePlanWhole) {
  int runs = 0;
  ShrinkOptions options;
  options.trial = [&runs](const v1::Plan&, const RunOptions&) { return ++runs < 9 ? Trial{"core.check", "once"} : Trial(); };
  const ShrinkResult result = Shrink(BusyPlan(), "core.check", options);
  EXPECT_EQ(result.end, ShrinkEnd::kNotRepeated);
  EXPECT_EQ(CountItems(result.plan), CountItems(BusyPlan()));
}

TEST(ShrinkerTest, IsDeterministic) {
  const ShrinkResult a = Shrinker(PauseCrashLock, "lock.two_believers", {}).Shrink(BusyPlan());
  const ShrinkResult b = Shrinker(PauseCrashLock, "lock.two_believers", {}).Shrink(BusyPlan());
  EXPECT_EQ(a.plan.SerializeAsString(), b.plan.SerializeAsString());
  EXPECT_EQ(a.runs, b.runs);
}

// Whatever is dropped makes the failure a matter of luck: only every third combination of plan and seed shows it.
TEST(ShrinkerTest, TriesOtherSeedsWhenNothingElseHelps) {
  const auto run = [](const v1::Plan& plan) -> std::optional<Failure> {
    const uint64_t items = CountItems(plan);
    const bool lucky = items == 456 || bramah::Draw(plan.seed(), 1, items, 2) % 3 == 0;
    return lucky ? PauseCrashLock(plan) : std::nullopt;
  };
  const ShrinkResult result = Shrinker(run, "lock.two_believers", {}).Shrink(BusyPlan());
  EXPECT_LE(result.items_after, 6u);
  EXPECT_TRUE(run(result.plan).has_value());
}

// ------------------------------------------------------------------------------------------------------------------ edits

TEST(EditsTest, KeepReplicasRenamesAndDropsWhatIsGone) {
  v1::Plan plan;
  plan.set_replicas(5);
  *plan.add_fault() = MakeFault(v1::Fault::PAUSE, "r2", 1, 1);
  *plan.add_fault() = MakeFault(v1::Fault::PAUSE, "r3", 1, 1);
  *plan.add_fault() = MakeFault(v1::Fault::PAUSE, "r*", 1, 1);
  v1::Fault& cut = *plan.add_fault();
  cut.set_kind(v1::Fault::CUT);
  cut.add_from("r2");
  cut.add_from("r5");
  cut.add_to("c1");
  v1::Fault& on = *plan.add_fault();
  on.set_kind(v1::Fault::CRASH_PROCESS);
  on.mutable_on()->set_event("VoteGranted");
  on.mutable_on()->set_process("r3");
  plan.add_clock()->set_process("r5");
  const v1::Plan kept = KeepReplicas(plan, {1, 4, 5});
  EXPECT_EQ(kept.replicas(), 3u);
  ASSERT_EQ(kept.fault_size(), 2);
  EXPECT_EQ(kept.fault(0).process(0), "r*");
  ASSERT_EQ(kept.fault(1).from_size(), 1);
  EXPECT_EQ(kept.fault(1).from(0), "r3");
  EXPECT_EQ(kept.fault(1).to(0), "c1");
  EXPECT_EQ(kept.clock(0).process(), "r3");
}

TEST(EditsTest, KeepClientsTakesTheirOperationsAlong) {
  v1::Plan plan;
  plan.set_clients(3);
  *plan.add_operation() = MakeOperation(v1::Operation::GET, 1, 5);
  *plan.add_operation() = MakeOperation(v1::Operation::GET, 3, 6);
  const v1::Plan kept = KeepClients(plan, {3});
  EXPECT_EQ(kept.clients(), 1u);
  ASSERT_EQ(kept.operation_size(), 1);
  EXPECT_EQ(kept.operation(0).client(), "c1");
  EXPECT_EQ(kept.operation(0).path(), "/a3");
  EXPECT_EQ(KeepClients(plan, {}).operation_size(), 0);
}

TEST(EditsTest, CutAfterAndMoveEarlierShiftWhatIsPlanned) {
  v1::Plan plan = BusyPlan();
  plan = CutAfter(plan, 10 * kSecond);
  EXPECT_EQ(plan.duration_ns(), 10 * kSecond);
  EXPECT_EQ(PlannedTimes(plan).back(), 10 * kSecond);
  plan = MoveEarlier(plan, 5 * kSecond, 2 * kSecond);
  EXPECT_EQ(plan.duration_ns(), 8 * kSecond);
  EXPECT_EQ(PlannedTimes(plan).back(), 8 * kSecond);
}

TEST(EditsTest, ProcessesKeepTheirRoles) {
  const v1::Plan plan = ParsePlan(R"(version: 1 replicas: 6 founders: 3 clients: 4 proxies: 2 operators: 2
      knobs { dead_for_ns: 1 zk_superuser: 4 }
      operation { kind: CHANGE_MEMBERS client: "c2" joins: 6 leaves: 2 }
      operation { kind: CHANGE_MEMBERS client: "c2" joins: 4 }
      operation { kind: REPLACE client: "c4" listed: [1, 4, 6] })")
                            .value();
  const v1::Plan expected = ParsePlan(R"(version: 1 replicas: 3 founders: 1 clients: 2 proxies: 1 operators: 1
      knobs { dead_for_ns: 1 zk_superuser: 2 }
      operation { kind: CHANGE_MEMBERS client: "c1" joins: 3 leaves: 1 }
      operation { kind: REPLACE client: "c2" listed: 3 })")
                                .value();
  EXPECT_EQ(FormatPlan(KeepClients(KeepReplicas(plan, {2, 5, 6}), {2, 4})), FormatPlan(expected));
}

TEST(EditsTest, ExpectationsFollowTheirProcesses) {
  const v1::Plan plan = ParsePlan(R"(version: 1 replicas: 5
      expect { state: "r5.commit < r3.commit" on { event: "BecameLeader" process: "r3" } }
      expect { state: "r2.commit < 9" at_ns: 1 }
      expect { event: "BecameLeader" process: "r5" }
      expect { event: "BecameLeader" process: "r4" })")
                            .value();
  const v1::Plan expected = ParsePlan(R"(version: 1 replicas: 3
      expect { state: "r3.commit < r2.commit" on { event: "BecameLeader" process: "r2" } }
      expect { event: "BecameLeader" process: "r3" })")
                                .value();
  EXPECT_EQ(FormatPlan(KeepReplicas(plan, {1, 3, 5})), FormatPlan(expected));
}

TEST(EditsTest, RegionsFollowTheirProcessesAndLinksTheirRegions) {
  const v1::Plan plan = ParsePlan(R"(version: 1 replicas: 3 clients: 4 sessions_per_process: 2
      region { name: "a" process: ["r1", "c2"] } region { name: "b" process: "r2" } region { name: "c" process: ["r3", "c3"] }
      network { link { from: "a" to: "b" delay_ns: 1 } link { from: "a" to: "c" delay_ns: 2 } })")
                            .value();
  const v1::Plan expected = ParsePlan(R"(version: 1 replicas: 2 clients: 2 sessions_per_process: 2
      region { name: "a" process: ["r1", "c1"] } region { name: "c" process: "r2" }
      network { link { from: "a" to: "c" delay_ns: 2 } })")
                                .value();
  EXPECT_EQ(FormatPlan(KeepClients(KeepReplicas(plan, {1, 3}), {2, 3})), FormatPlan(expected));
  const v1::Plan without_c = KeepItems(plan, *v1::Plan::descriptor()->FindFieldByName("region"), {0, 1});
  ASSERT_EQ(without_c.network().link_size(), 1);
  EXPECT_EQ(without_c.network().link(0).to(), "b");
  std::set<Duration> left_alone;
  for (const Edit& edit : SettingEdits(plan, /*knobs=*/false)) {
    v1::Plan edited = plan;
    edit(edited);
    if (edited.network().link_size() == 1) left_alone.insert(edited.network().link(0).delay_ns());
  }
  EXPECT_EQ(left_alone, (std::set<Duration>{1, 2}));
}

// Gives each field of `message` a value, and each list one item.
void SetEveryField(google::protobuf::Message& message) {
  using Field = google::protobuf::FieldDescriptor;
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
    const Field* const field = message.GetDescriptor()->field(i);
    if (field->message_type() != nullptr) {
      SetEveryField(field->is_repeated() ? *reflection.AddMessage(&message, field) : *reflection.MutableMessage(&message, field));
    } else {
      const std::string value = field->cpp_type() == Field::CPPTYPE_STRING ? "'x'" : "1";
      ASSERT_TRUE(google::protobuf::TextFormat::ParseFieldValueFromString(value, field, &message)) << field->full_name();
    }
  }
}

std::string SetFieldsOf(const google::protobuf::Message& message) {
  std::vector<const google::protobuf::FieldDescriptor*> fields;
  message.GetReflection()->ListFields(message, &fields);
  std::string names;
  for (const auto* field : fields) names += (names.empty() ? "" : " ") + std::string(field->name());
  return names;
}

TEST(EditsTest, EveryFieldOfTheSchemaGoesButThoseThatAreNamedHere) {
  v1::Plan plan;
  SetEveryField(plan);
  for (const Edit& edit : DetailEdits(plan)) edit(plan);
  EXPECT_EQ(SetFieldsOf(plan.fault(0)), "kind process from to for_ns input");
  EXPECT_EQ(SetFieldsOf(plan.operation(0)), "kind client path request");
  EXPECT_EQ(SetFieldsOf(plan.program(0)), "kind client");
  for (const Edit& edit : SettingEdits(plan, /*knobs=*/true)) edit(plan);
  for (const auto* list : ListsOfPlan()) plan = KeepItems(plan, *list, {});
  EXPECT_EQ(SetFieldsOf(KeepReplicas(plan, {1})),
            "version comment seed duration_ns replicas clients network disk expect_checker trace_hash full_strength needs_service");
  EXPECT_EQ(SetFieldsOf(plan.network()), "delay_min_ns delay_max_ns");
  EXPECT_EQ(SetFieldsOf(plan.disk()), "write_min_ns write_max_ns sync_min_ns sync_max_ns");
}

TEST(EditsTest, EachKnobCanGoAlone) {
  v1::Plan plan;
  SetEveryField(*plan.mutable_knobs());
  std::set<std::string> results;
  for (const Edit& edit : SettingEdits(plan, /*knobs=*/true)) {
    v1::Plan edited = plan;
    edit(edited);
    if (edited.has_knobs()) results.insert(SetFieldsOf(edited.knobs()));
  }
  EXPECT_EQ(static_cast<int>(results.size()), v1::Knobs::descriptor()->field_count());
}

}  // namespace
}  // namespace bramah::sim
