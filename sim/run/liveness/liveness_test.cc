// Cells that do not settle, though no fault is in force: their replicas do not hear everything that they are told.
#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "core/wire/kinds.h"
#include "sim/plan/plan.h"
#include "sim/run/checks/zookeeper_clients.h"
#include "sim/run/liveness/calls.h"
#include "sim/run/liveness/calm.h"
#include "sim/run/liveness/deadlines.h"
#include "sim/run/liveness/majority.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

constexpr char kLivenessCell[] = R"(
  version: 1 seed: 1 duration_ns: 200000000000 replicas: 3 clients: 1
  network { delay_min_ns: 100000 delay_max_ns: 1000000 }
  disk { write_min_ns: 10000 write_max_ns: 50000 sync_min_ns: 100000 sync_max_ns: 1000000 }
  knobs { lease_ns: 2000000000 keepalive_margin_ns: 800000000 grace_ns: 1000000000 }
  operation { kind: SET client: "c1" at_ns: 1000000000 path: "/a" }
  operation { kind: GET client: "c1" at_ns: 10000000000 path: "/a" }
)";

// Whether a replica hears a message.
using Hears = std::function<bool(ProcessId, const Message&)>;

class Deaf : public ServerNode {
 public:
  Deaf(const replica::ServerConfig* config, ProcessId self, const Hears* hears)
      : ServerNode(config), self_(self), hears_(hears) {}
  void Step(Time now, const Input& input, Effects& out) override {
    const Deliver* const delivered = std::get_if<Deliver>(&input);
    if (delivered == nullptr || (*hears_)(self_, delivered->message)) ServerNode::Step(now, input, out);
  }

 private:
  ProcessId self_;
  const Hears* hears_;
};

class LivenessTest : public testing::Test, public Observer {
 protected:
  void Run(Time until, Hears hears, const std::string& more = "") {
    plan_ = *ParsePlan(kLivenessCell + more);
    hears_ = std::move(hears);
    for (uint32_t id = 1; id <= plan_.replicas(); ++id) configs_.push_back(MakeServerConfig(plan_, ReplicaId(id)));
    client_ = MakeClientConfig(plan_, 1);
    const auto make = [this](ProcessId id) -> std::unique_ptr<Node> {
      if (id < plan_.replicas()) return std::make_unique<Deaf>(&configs_[id], id, &hears_);
      return std::make_unique<ClientNode>(&client_, nullptr, zookeeper_->ConfigOf(1));
    };
    world_ = std::make_unique<World>(plan_, make, this);
    health_ = std::make_unique<Health>(*world_);
    calls_ = std::make_unique<CallChecker>(*world_, *health_, &reporter_);
    grants_.emplace(plan_, &reporter_);
    zookeeper_ = std::make_unique<ZooKeeperClients>(plan_, *world_, &reporter_, &*grants_, /*observed=*/false);
    AdvanceTo(until);
  }
  void AdvanceTo(Time until) {
    while (world_->Advance(until)) {
    }
  }
  // The first report of the checkers that judge while faults last; empty: none.
  std::string WatchUntil(Time until) {
    Health& health = *health_;
    MajorityChecker majority(*world_, health);
    majority_ = &majority;
    std::optional<std::string> overdue;
    while (!overdue.has_value() && world_->now() < until) {
      AdvanceTo(world_->now() + 100 * kMillisecond);
      health.Update(/*faults_changed=*/true);
      overdue = majority.Look(/*may_found=*/true);
      calls_->Look("liveness.majority", /*opening_wait=*/0, /*zookeeper_opening_wait=*/0);
      if (!overdue.has_value() && reporter_.first().has_value()) overdue = reporter_.first()->message;
    }
    majority_ = nullptr;
    return overdue.value_or("");
  }
  std::optional<Obstacle> Find() { return FindObstacle(*world_, sessions_); }

  void Called(Time, ProcessId process, const Call& made, std::string_view path) override { calls_->Called(process, made, path); }
  void Answered(Time, ProcessId process, CallId call, const v1::Outcome&) override { calls_->Answered(process, call); }
  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) override {
    for (const CoreEvent& event : effects.events()) {
      if (event.kind == CoreEvent::kApplied) sessions_.Applied(event);
      if (event.kind == CoreEvent::kBecameCandidate && majority_ != nullptr) majority_->Campaigned(process, event.term);
    }
    if (calm_.has_value() && process < plan_.replicas() && !found_) found_ = calm_->Happened(at, effects.events());
  }

  v1::Plan plan_;
  Hears hears_;
  std::vector<replica::ServerConfig> configs_;
  client::ClientConfig client_;
  std::unique_ptr<World> world_;
  std::unique_ptr<Health> health_;
  std::unique_ptr<CallChecker> calls_;
  Reporter reporter_;
  std::optional<Grants> grants_;
  std::unique_ptr<ZooKeeperClients> zookeeper_;
  LiveSessions sessions_;
  MajorityChecker* majority_ = nullptr;
  std::optional<Calm> calm_;
  std::optional<Obstacle> found_;  // by calm_
};

bool Everything(ProcessId, const Message&) { return true; }

TEST_F(LivenessTest, ACellThatHearsEverythingSettles) {
  Run(5 * kSecond, Everything);
  const auto obstacle = Find();
  EXPECT_FALSE(obstacle.has_value()) << obstacle->what;
}

TEST_F(LivenessTest, AReplicaThatStaysBehindIsInTheWay) {
  int heard = 0;
  Run(5 * kSecond, [&heard](ProcessId replica, const Message& message) {
    const v1::AppendRequest* const append = message.As<v1::AppendRequest>();
    return replica != 1 || append == nullptr || append->entries_size() == 0 || ++heard < 3;
  });
  const auto obstacle = Find();
  ASSERT_TRUE(obstacle.has_value());
  EXPECT_EQ(obstacle->checker, "liveness.drain") << obstacle->what;
  EXPECT_NE(obstacle->what.find("has applied"), std::string::npos) << obstacle->what;
}

TEST_F(LivenessTest, ALearnerIsInTheWayUnlessItsPodIsGone) {
  const auto awaits_learner = [this](bool pods) {
    plan_.set_pods(pods);
    return Find().value_or(Obstacle{}).what == "r3 is still a SEAT_LEARNER";
  };
  Run(3 * kSecond, [](ProcessId replica, const Message&) { return replica != 2; }, R"(
    founders: 2 full_strength: true
    operation { kind: CHANGE_MEMBERS client: "c1" joins: 3 at_ns: 2000000000 }
    fault { kind: STOP_REPLICA process: "r3" at_ns: 3500000000 })");
  EXPECT_TRUE(awaits_learner(/*pods=*/true));
  EXPECT_TRUE(awaits_learner(/*pods=*/false));
  AdvanceTo(4 * kSecond);
  EXPECT_FALSE(awaits_learner(/*pods=*/true));
  EXPECT_TRUE(awaits_learner(/*pods=*/false));
}

TEST_F(LivenessTest, ASessionThatNoLiveClientHasIsInTheWay) {
  Run(5 * kSecond, Everything);
  CoreEvent created;
  created.kind = CoreEvent::kApplied;
  created.effect = true;
  created.command = v1::CREATE_SESSION;
  created.index = LogIndex(1'000);
  created.session = SessionId(77);
  sessions_.Applied(created);
  const auto obstacle = Find();
  ASSERT_TRUE(obstacle.has_value());
  EXPECT_EQ(obstacle->checker, "liveness.drain");
  EXPECT_EQ(obstacle->what, "session 77 has outlived its client");
}

TEST_F(LivenessTest, ASessionInJeopardyIsInTheWayUnlessItsClientWasSeenToTrustIt) {
  Run(0, [this](ProcessId, const Message& message) {
    return world_->now() < 3 * kSecond || message.kind != MessageKind::kKeepAlive;
  });
  AdvanceTo(3 * kSecond);
  sessions_.NoteTrusted(*world_);
  const client::ClientView& client = *ClientAt(*world_, 3);
  while (client.state == client::SessionState::kActive) ASSERT_TRUE(world_->Advance(9 * kSecond));
  ASSERT_EQ(client.state, client::SessionState::kJeopardy);
  EXPECT_TRUE(sessions_.IsInUse(client));
  LiveSessions forgetful = sessions_;
  forgetful.ForgetTrusted();
  EXPECT_FALSE(forgetful.IsInUse(client));
  while (client.state == client::SessionState::kJeopardy) ASSERT_TRUE(world_->Advance(9 * kSecond));
  EXPECT_FALSE(sessions_.IsInUse(client)) << "its client has given it up";
}

TEST_F(LivenessTest, ACalmDemandsALeader) {
  Run(0, [](ProcessId, const Message& message) { return message.kind != MessageKind::kVoteReply; });
  calm_.emplace(plan_, 0, kNever);
  ASSERT_LT(calm_->due(), 10 * kSecond);
  AdvanceTo(calm_->due());
  const auto obstacle = calm_->Look(*world_);
  ASSERT_TRUE(obstacle.has_value());
  EXPECT_EQ(obstacle->checker, "liveness.stable");
  EXPECT_EQ(obstacle->what, "there is no leader");
}

TEST_F(LivenessTest, ACalmAwaitsTheSuccessorOfALeaderWhoMakesRoom) {
  Run(0, Everything);
  calm_.emplace(plan_, 0, kNever);
  const Time due = calm_->due();
  CoreEvent asked;
  asked.kind = CoreEvent::kTransferred;
  EXPECT_FALSE(calm_->Happened(due - kMillisecond, {asked}).has_value());
  EXPECT_GT(calm_->due(), due);
  EXPECT_LT(calm_->due(), due + kSecond);
}

TEST_F(LivenessTest, ACalmDemandsThatTheLeaderStays) {
  bool heard = true;
  Run(0, [&heard](ProcessId, const Message& message) { return heard || message.kind != MessageKind::kAppendRequest; });
  calm_.emplace(plan_, 0, kNever);
  AdvanceTo(calm_->due());
  EXPECT_FALSE(calm_->Look(*world_).has_value());
  AdvanceTo(20 * kSecond);
  EXPECT_FALSE(found_.has_value()) << found_->what;
  heard = false;
  AdvanceTo(21 * kSecond);
  ASSERT_TRUE(found_.has_value());
  EXPECT_EQ(found_->checker, "liveness.stable");
}

TEST_F(LivenessTest, ACalmDemandsThatElectionsEnd) {
  Run(0, [](ProcessId, const Message& message) {
    const v1::VoteReply* const vote = message.As<v1::VoteReply>();
    return vote == nullptr || vote->pre_vote();
  });
  calm_.emplace(plan_, 0, kNever);
  AdvanceTo(30 * kSecond);
  ASSERT_TRUE(found_.has_value());
  EXPECT_NE(found_->what.find("elections without a fault"), std::string::npos) << found_->what;
}

bool NoVotes(ProcessId, const Message& message) { return message.kind != MessageKind::kVoteReply; }
bool NoRequests(ProcessId, const Message& message) { return message.kind != MessageKind::kRequest; }

TEST_F(LivenessTest, AMajorityReplacesAMasterThatHearsNobody) {
  Run(0, Everything, R"(fault { kind: CUT at_ns: 2000000000 from: "r*" to: "master" })");
  EXPECT_EQ(WatchUntil(30 * kSecond), "");
}

TEST_F(LivenessTest, AMajorityHasToCampaignWhileTheRestIsCutOff) {
  Run(0, NoVotes, R"(fault { kind: CUT from: "r1" to: "r*" })");
  const std::string overdue = WatchUntil(30 * kSecond);
  EXPECT_TRUE(overdue.starts_with("the majority r2 r3 ") && overdue.ends_with("no election begins")) << overdue;
}

TEST_F(LivenessTest, AMajorityHasToWinAnElection) {
  Run(0, [](ProcessId, const Message& message) { return NoVotes(0, message) || message.As<v1::VoteReply>()->pre_vote(); });
  EXPECT_TRUE(WatchUntil(60 * kSecond).ends_with("20 elections have failed"));
}

TEST_F(LivenessTest, ALeaderHasToCommitItsEntries) {
  Run(0, [this](ProcessId, const Message& message) {
    const auto* const append = message.As<v1::AppendRequest>();
    return world_->now() < 900 * kMillisecond || append == nullptr || append->entries().empty();
  });
  const std::string overdue = WatchUntil(30 * kSecond);
  EXPECT_NE(overdue.find("no leader commits"), std::string::npos) << overdue;
}

TEST_F(LivenessTest, ReplicasBeyondTheLimitsAreNoMajority) {
  Run(0, NoVotes, R"(fault { kind: CUT from: "r1" to: "r*" } fault { kind: SLOW_DISK process: "r2" amount: 300000000 })");
  EXPECT_EQ(WatchUntil(30 * kSecond), "");
}

// A sync takes up to 1.05 ms and the network's round trip up to 2 ms. Of 3/4 E, that leaves 109.45 ms.
TEST_F(LivenessTest, ALinkIsHealthyWhileASyncAndItsWholeRoundTripFit) {
  Run(kSecond, Everything, R"(
    fault { kind: SLOW_LINK from: "r1" to: "r2" amount: 109000000 }
    fault { kind: SLOW_LINK from: "r1" to: "r3" amount: 55000000 both_ways: true }
    fault { kind: SLOW_LINK from: "r2" to: "r3" amount: 30000000 both_ways: true }
    fault { kind: SLOW_DISK process: "r3" amount: 50000000 })");
  health_->Update(/*faults_changed=*/true);
  EXPECT_NE(health_->Since(0, 1), kNever);
  EXPECT_EQ(health_->Since(0, 2), kNever);
  EXPECT_NE(health_->Since(1, 2), kNever);
  EXPECT_NE(health_->Since(2), kNever);
  EXPECT_EQ(health_->Since(2, 1), kNever);
}

// The client waits 320 ms for a silent server.
TEST_F(LivenessTest, ADistantClientHasToBeAnswered) {
  Run(0, NoRequests, R"(fault { kind: SLOW_LINK from: "c1" to: "r*" amount: 150000000 both_ways: true })");
  EXPECT_NE(WatchUntil(120 * kSecond).find("is not answered"), std::string::npos);
}

TEST_F(LivenessTest, AClientBeyondItsLimitMayWait) {
  Run(0, NoRequests, R"(fault { kind: SLOW_LINK from: "c1" to: "r*" amount: 160000000 both_ways: true })");
  EXPECT_EQ(WatchUntil(120 * kSecond), "");
}

TEST_F(LivenessTest, AFastClockLowersTheLimitOfItsClient) {
  Run(kSecond, Everything, R"(clocks_lie: true clock { process: "c1" drift_ppm: 50000 }
    fault { kind: SLOW_LINK from: "c1" to: "r1" amount: 150000000 both_ways: true }
    fault { kind: SLOW_LINK from: "c1" to: "r2" amount: 155000000 both_ways: true })");
  health_->Update(/*faults_changed=*/true);
  EXPECT_NE(health_->Since(3, 0), kNever);
  EXPECT_EQ(health_->Since(3, 1), kNever);
}

TEST_F(LivenessTest, ARoundAllowsForTheDelaysAndCostsThatAreNeverLifted) {
  Run(0, Everything);
  const Duration plain = EntriesTime(*world_, 1);
  plan_.mutable_network()->add_link()->set_delay_ns(70 * kMillisecond);
  EXPECT_EQ(EntriesTime(*world_, 1), plain + 140 * kMillisecond);
  plan_.mutable_cpu()->set_step_ns(kMillisecond);
  EXPECT_EQ(EntriesTime(*world_, 1), plain + 146 * kMillisecond);
}

TEST_F(LivenessTest, OnlyBetweenRegionsMayEachMessageOfAWindowCostARoundTrip) {
  Run(0, Everything);
  plan_.mutable_knobs()->set_append_entries_max(1);
  plan_.mutable_knobs()->set_append_inflight_max(8);
  EXPECT_EQ(EntriesTime(*world_, 8), EntriesTime(*world_, 1));
  plan_.mutable_network()->add_link()->set_delay_ns(70 * kMillisecond);
  EXPECT_EQ(EntriesTime(*world_, 8), EntriesTime(*world_, 1) + 7 * 140 * kMillisecond);
}

TEST(BytesTimeTest, AllowsForEachLimitOfSpeed) {
  const std::pair<const char*, int64_t> rows[] = {
      {"", 0},
      {"network { bytes_per_second: 100000 }", 5},
      {"network { interface_bytes_per_second: 100000 }", 13},
      {"cpu { byte_ns: 10000 }", 13},
      {"disk { bytes_per_second: 100000 } knobs { segment_bytes: 50000 }", 11},
  };
  for (const auto& [limit, seconds] : rows) {
    const std::string write =
        R"(version: 1 replicas: 5 clients: 1 operation { kind: SET client: "c1" path: "/f" bytes: 100000 })";
    EXPECT_EQ(BytesTime(ParsePlan(write + limit).value()), seconds * kSecond) << limit;
  }
}

TEST_F(LivenessTest, AClientThatReachesTheMasterHasToBeAnswered) {
  Run(0, NoRequests, R"(fault { kind: CUT from: "r1" to: "r*" })");
  const std::string overdue = WatchUntil(120 * kSecond);
  EXPECT_NE(overdue.find("call OPEN /a is not answered"), std::string::npos) << overdue;
}

// The client's call begins at second 1.
TEST_F(LivenessTest, ACallIsSlowAtItsDeadlineAndStuckAtFourTimesThat) {
  Run(0, NoRequests);
  EXPECT_NE(WatchUntil(59 * kSecond).find("call OPEN /a is not answered"), std::string::npos);
  ASSERT_TRUE(reporter_.slow().has_value());
  const Duration deadline = FindMasterTime(*world_, 3) + EntriesTime(*world_, 1);
  EXPECT_GT(reporter_.slow()->at, kSecond + deadline);
  EXPECT_LT(reporter_.slow()->at, 1'300 * kMillisecond + deadline);
  EXPECT_GT(world_->now(), kSecond + 4 * deadline);
  EXPECT_LT(world_->now(), 1'300 * kMillisecond + 4 * deadline);
}

TEST_F(LivenessTest, ACallThatIsAnsweredLateIsOnlySlow) {
  const auto hears = [this](ProcessId, const Message& message) {
    return NoRequests(0, message) || world_->now() > 2 * FindMasterTime(*world_, 3);
  };
  Run(0, hears);
  EXPECT_EQ(WatchUntil(59 * kSecond), "");
  EXPECT_TRUE(reporter_.slow().has_value());
}

TEST_F(LivenessTest, ACallThatIsAnsweredInTimeIsNotSlow) {
  Run(0, Everything);
  EXPECT_EQ(WatchUntil(20 * kSecond), "");
  EXPECT_FALSE(reporter_.slow().has_value());
}

TEST_F(LivenessTest, AClientThatIsCutOffMayWait) {
  Run(0, NoRequests, R"(fault { kind: CUT from: "r*" to: "c1" })");
  EXPECT_EQ(WatchUntil(120 * kSecond), "");
}

TEST_F(LivenessTest, ACalmWithACoreSparesOnlyTheCore) {
  Run(3 * kSecond, Everything, R"(
    fault { kind: CUT from: "r*" to: "r*" }
    fault { kind: SLOW_DISK process: "r*" amount: 1000 for_ns: 4000000000 }
    fault { kind: CALM at_ns: 1000000000 for_ns: 4000000000 core: "r1" core: "r2" }
    fault { kind: PAUSE at_ns: 2000000000 process: "r*" })");
  EXPECT_NE(MasterOf(*world_), nullptr);
  for (const ProcessId id : {1U, 2U}) {
    EXPECT_EQ(world_->links().IsCut(0, id), id == 2);
    EXPECT_EQ(world_->IsPaused(id), id == 2);
    EXPECT_EQ(world_->DiskDelayOf(id), id == 2 ? 1000 : 0);
  }
  AdvanceTo(6 * kSecond);
  EXPECT_TRUE(world_->links().IsCut(0, 1));
  EXPECT_EQ(world_->DiskDelayOf(1), 0);
}

TEST_F(LivenessTest, ACalmWithACoreLetsTheMastersLinksBeCut) {
  Run(2 * kSecond, Everything, R"(
    fault { kind: CALM for_ns: 4000000000 core: "r*" }
    fault { kind: CUT at_ns: 1000000000 from: "r*" to: "r*" }
    fault { kind: CUT at_ns: 2000000000 from: "r*" to: "master" })");
  const ProcessId master = LeaderOf(*world_).value_or(0);
  EXPECT_TRUE(world_->links().IsCut((master + 1) % 3, master));
  EXPECT_FALSE(world_->links().IsCut(master, (master + 1) % 3));
}

TEST_F(LivenessTest, ADeadlineGrowsOnlyWithItsOwnCause) {
  Run(5 * kSecond, Everything);
  const Duration catch_up = DeadlineOf(Awaited::kCatchUp, *world_);
  const Duration lapse = DeadlineOf(Awaited::kLapse, *world_);
  plan_.mutable_knobs()->set_append_entries_max(1);
  plan_.mutable_knobs()->set_append_inflight_max(1);
  EXPECT_GT(DeadlineOf(Awaited::kCatchUp, *world_), catch_up);
  EXPECT_EQ(DeadlineOf(Awaited::kLapse, *world_), lapse);
}

TEST_F(LivenessTest, OnlyZooKeeperSessionsInALimitedCellLengthenTheWaitForAVacancy) {
  Run(5 * kSecond, Everything);
  const Duration plain = WorkTime(*world_);
  plan_.mutable_knobs()->set_sessions_max(1);
  EXPECT_EQ(WorkTime(*world_), plain);
  plan_.add_operation()->set_kind(v1::Operation::ZK_BURST);
  EXPECT_EQ(WorkTime(*world_), plain + ZkTimeoutOf(plan_));
  plan_.mutable_knobs()->clear_sessions_max();
  EXPECT_EQ(WorkTime(*world_), plain);
}

TEST_F(LivenessTest, AZooKeeperClientThatReachesTheLeaderNeedsAResponse) {
  const auto no_zookeeper = [](ProcessId, const Message& message) { return message.kind != MessageKind::kZkSegment; };
  Run(kSecond, no_zookeeper, R"(operation { kind: ZK_READ client: "c1" at_ns: 11000000000 path: "/z" })");
  EXPECT_TRUE(WatchUntil(190 * kSecond).starts_with("the ZooKeeper client c1"));
}

}  // namespace
}  // namespace bramah::sim
