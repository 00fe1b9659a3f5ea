// Cells that do not settle, though no fault is in force: their replicas do not hear everything that they are told.
#include "sim/run/liveness.h"

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "core/wire/kinds.h"
#include "sim/plan/plan.h"
#include "sim/run/calm.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

constexpr char kLivenessCell[] = R"(
  version: 1 seed: 1 duration_ns: 60000000000 replicas: 3 clients: 1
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
  void Run(Time until, Hears hears, void (*change)(v1::Plan&) = nullptr) {
    plan_ = *ParsePlan(kLivenessCell);
    if (change != nullptr) change(plan_);
    hears_ = std::move(hears);
    for (uint32_t id = 1; id <= plan_.replicas(); ++id) configs_.push_back(MakeServerConfig(plan_, ReplicaId(id)));
    client_ = MakeClientConfig(plan_, 1);
    const auto make = [this](ProcessId id) -> std::unique_ptr<Node> {
      if (id < plan_.replicas()) return std::make_unique<Deaf>(&configs_[id], id, &hears_);
      return std::make_unique<ClientNode>(&client_);
    };
    world_ = std::make_unique<World>(plan_, make, this);
    AdvanceTo(until);
  }
  void AdvanceTo(Time until) {
    while (world_->Advance(until)) {
    }
  }
  std::optional<Obstacle> Find() { return FindObstacle(*world_, sessions_, /*clocks_within_rho=*/true); }

  void Stepped(Time at, ProcessId process, const Node&, const Input&, const Effects& effects) override {
    for (const CoreEvent& event : effects.events()) {
      if (event.kind == CoreEvent::kApplied) sessions_.Applied(event);
    }
    if (calm_.has_value() && process < plan_.replicas() && !found_) found_ = calm_->Happened(at, effects.events());
  }

  v1::Plan plan_;
  Hears hears_;
  std::vector<replica::ServerConfig> configs_;
  client::ClientConfig client_;
  std::unique_ptr<World> world_;
  LiveSessions sessions_;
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
  AdvanceTo(calm_->due());
  ASSERT_TRUE(found_.has_value());
  EXPECT_NE(found_->what.find("elections without a fault"), std::string::npos) << found_->what;
}

TEST_F(LivenessTest, ACalmDemandsAnswers) {
  for (const bool heard : {true, false}) {
    Run(9 * kSecond, [heard](ProcessId, const Message& message) { return heard || message.kind != MessageKind::kRequest; });
    calm_.emplace(plan_, 0, 40 * kSecond);
    int looks = 0;
    std::optional<Obstacle> obstacle;
    for (; calm_->due() < kNever; ++looks) {
      AdvanceTo(calm_->due());
      obstacle = calm_->Look(*world_);
    }
    EXPECT_EQ(looks, 3);
    EXPECT_EQ(obstacle.has_value() ? obstacle->checker : "", heard ? "" : "liveness.progress");
  }
}

TEST_F(LivenessTest, ANarrowLogIsGivenMoreTime) {
  const auto narrow = [](v1::Plan& plan) {
    plan.mutable_knobs()->set_election_min_ns(400 * kMillisecond);
    plan.mutable_knobs()->set_append_entries_max(2);
    plan.mutable_knobs()->set_append_inflight_max(1);
    for (int i = 0; i < 200; ++i) *plan.add_operation() = plan.operation(0);
  };
  Run(kSecond, Everything, narrow);
  EXPECT_EQ(EntriesTime(plan_, 0), 0);
  EXPECT_EQ(EntriesTime(plan_, 3), 2 * 80 * kMillisecond);
  const Duration slow = SettlingBound(plan_, *world_);
  plan_.mutable_knobs()->set_append_entries_max(64);
  EXPECT_GT(slow, SettlingBound(plan_, *world_) + 10 * kSecond);
}

}  // namespace
}  // namespace bramah::sim
