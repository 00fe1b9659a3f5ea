#include "bramah/session_keeper.h"

#include <algorithm>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <utility>
#include <vector>

#include "bramah/batch.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "bramah/tree_cache.h"
#include "gtest/gtest.h"
#include "net_real/testing/bytes_in_use.h"

namespace bramah {
namespace {

using Words = std::vector<std::string>;

SessionKeeper StartKeeper(const std::string& principal, Options options = {}) {
  options.lease = absl::Seconds(2);
  return SessionKeeper::Start(WiredLibrary::OptionsOf(principal, options)).value();
}

void LoseSessionOf(WiredLibrary& wired, const std::string& principal) {
  wired.CutFor(principal, absl::Seconds(3));
  wired.Pass(absl::Seconds(1));
}

class SessionKeeperTest : public testing::Test {
 protected:
  Subscription Lead(SessionKeeper& keeper, const LockOptions& options = {}) {
    const auto tell = [this](const Leadership& lock) {
      told_.push_back(lock.ok() ? "elected" : Explain(lock.status()).word);
      if (lock.ok()) locks_.push_back(*lock);
    };
    return keeper.Lead("/ls/local/primary", "address", tell, options);
  }
  Words TakeTold() { return std::exchange(told_, {}); }

  WiredLibrary wired_;
  Session other_ = wired_.Open("bob");
  Words told_;
  std::vector<std::shared_ptr<Lock>> locks_;
  SessionKeeper keeper_ = StartKeeper("ann");
};

TEST_F(SessionKeeperTest, EveryLeaderThatIsCutOffIsToldThreeSecondsBeforeItsLeaseEnds) {
  SessionKeeper keeper = SessionKeeper::Start(WiredLibrary::OptionsOf("cy")).value();
  const Subscription candidate = Lead(keeper);
  const std::shared_ptr<Session> session = wired_.Await(keeper.GetSessionAsync()).value();
  Lock leader = wired_.Await(LeadAsync(*session, "/ls/local/once", "address")).value();
  const Lock plain = wired_.Await(session->AcquireAsync("/ls/local/plain")).value();
  leader.WarnBefore(absl::ZeroDuration(), [this] { told_.emplace_back("warned"); });
  wired_.Pass(absl::Minutes(1));
  EXPECT_EQ(TakeTold(), Words{"elected"});

  wired_.loop().Cut("cy", true);
  wired_.Pass(plain.certain_for() - absl::Milliseconds(3'001));
  EXPECT_TRUE(leader.held());
  EXPECT_EQ(TakeTold(), Words{});
  wired_.Pass(absl::Milliseconds(2));
  EXPECT_FALSE(leader.held());
  EXPECT_EQ(TakeTold(), (Words{"lock_lost", "warned"}));
  EXPECT_GT(plain.certain_for(), absl::Milliseconds(2'990));
  wired_.loop().Cut("cy", false);
}

TEST_F(SessionKeeperTest, ASessionCannotFreeItsOwnLockByRemovingTheFile) {
  Session owner = wired_.Open("cy");
  const std::vector<std::function<absl::Status(const std::string&)>> removals = {
      [&](const std::string& path) { return wired_.Await(owner.RemoveAsync(path)); },
      [&](const std::string& path) { return wired_.Await(Batch().Remove(path).CommitAsync(owner)).status(); },
      [&](const std::string&) { return wired_.Await(RemoveTreeAsync(owner, "/ls/local/jobs")).status(); }};
  for (const auto& remove : removals) {
    const LockOptions patient = {.timeout = absl::Minutes(1), .parents = true};
    const Lock lock = wired_.Await(owner.AcquireAsync("/ls/local/jobs/lock", patient)).value();
    const absl::Duration promised = wired_.Now() + lock.certain_for();
    ASSERT_TRUE(remove("/ls/local/jobs/lock").ok());
    EXPECT_TRUE(wired_.Await(other_.AcquireAsync("/ls/local/jobs/lock", patient)).ok());
    EXPECT_GE(wired_.Now(), promised);
  }
}

TEST_F(SessionKeeperTest, ALostLockIsReportedBeforeItIsTakenAgainWithAGreaterFence) {
  const Subscription candidate = Lead(keeper_);
  wired_.Settle();
  wired_.loop().Cut("ann", true);
  wired_.Pass(locks_.at(0)->certain_for());
  EXPECT_EQ(TakeTold(), (Words{"elected", "lock_lost"}));
  LoseSessionOf(wired_, "ann");
  EXPECT_EQ(TakeTold(), Words{"elected"});
  EXPECT_FALSE(locks_.at(0)->held());
  EXPECT_TRUE(locks_.at(1)->held());
  EXPECT_GT(locks_.at(1)->fence(), locks_.at(0)->fence());
}

TEST_F(SessionKeeperTest, ALockThatWasReportedLostStaysLostWhenItsSessionRecovers) {
  const Subscription candidate = Lead(keeper_, {.lock_delay = absl::Seconds(5)});
  const std::string session = wired_.Await(keeper_.GetSessionAsync()).value()->id();
  wired_.Settle();
  wired_.CutFor("ann", absl::Milliseconds(1'500));
  wired_.loop().cell().Restart();
  wired_.CutFor("ann", absl::Seconds(1));
  wired_.Pass(absl::Seconds(2));
  ASSERT_EQ(keeper_.GetSession().value()->id(), session);
  EXPECT_EQ(TakeTold(), (Words{"elected", "lock_lost"})) << "its lock-delay runs";
  EXPECT_FALSE(locks_.at(0)->held());
  EXPECT_FALSE(wired_.Await(locks_.at(0)->WriteAsync("late")).ok());
  wired_.Pass(absl::Seconds(5));
  EXPECT_EQ(TakeTold(), Words{"elected"});
}

TEST_F(SessionKeeperTest, RemovalResignationRenewalAndDestructionAreLossesToo) {
  const Subscription candidate = Lead(keeper_);
  wired_.Settle();
  TakeTold();
  const std::vector<std::function<void()>> losses = {[this] { other_.RemoveAsync("/ls/local/primary", {.force = true}); },
                                                     [this] { locks_.back()->ReleaseAsync(); }, [this] { keeper_.Renew(); },
                                                     [this] { keeper_.GetSession().value()->CloseAsync(); }};
  for (const auto& lose : losses) {
    lose();
    wired_.Pass(absl::Seconds(5));
    EXPECT_EQ(TakeTold(), (Words{"lock_lost", "elected"}));
  }
  keeper_ = StartKeeper("cy");
  wired_.Settle();
  EXPECT_EQ(TakeTold(), Words{"lock_lost"});
  EXPECT_TRUE(wired_.Await(other_.AcquireAsync("/ls/local/primary", {.timeout = absl::ZeroDuration()})).ok());
}

TEST_F(SessionKeeperTest, ALostLockIsGivenUpOnlyAfterTheExecutorHasToldOfTheLoss) {
  std::deque<std::function<void()>> queued;
  SessionKeeper keeper =
      StartKeeper("cy", {.executor = [&queued](std::function<void()> work) { queued.push_back(std::move(work)); }});
  const Subscription candidate = Lead(keeper);
  wired_.Settle();
  wired_.CutFor("cy", absl::Milliseconds(1'500));
  wired_.loop().cell().Restart();
  wired_.CutFor("cy", absl::Seconds(1));
  wired_.Pass(absl::Seconds(2));
  const uint64_t fence = wired_.Await(other_.GetStatAsync("/ls/local/primary"))->fence;
  for (; !queued.empty(); queued.pop_front()) queued.front()();
  EXPECT_EQ(TakeTold(), (Words{"elected", "lock_lost"}));
  EXPECT_EQ(fence, locks_.at(0)->fence());
  wired_.Settle();
  EXPECT_GT(wired_.Await(other_.GetStatAsync("/ls/local/primary"))->fence, fence);
}

TEST_F(SessionKeeperTest, TheNextSessionDoesNotCutShortTheLeaseOfAnAbandonedOne) {
  const std::shared_ptr<Session> session = wired_.Await(keeper_.GetSessionAsync()).value();
  const Lock lock = wired_.Await(session->AcquireAsync("/ls/local/job")).value();
  const absl::Duration promised = wired_.Now() + lock.certain_for();
  session->Abandon();
  EXPECT_TRUE(wired_.Await(other_.AcquireAsync("/ls/local/job", {.timeout = absl::InfiniteDuration()})).ok());
  EXPECT_GE(wired_.Now(), promised);
  EXPECT_EQ(wired_.Await(keeper_.GetSessionAsync()).value()->state(), SessionState::kActive);
}

TEST_F(SessionKeeperTest, ARenewalWaitsUntilTheLeaderHasHeardOfIt) {
  std::deque<std::function<void()>> queued;
  SessionKeeper keeper =
      StartKeeper("cy", {.executor = [&queued](std::function<void()> work) { queued.push_back(std::move(work)); }});
  const Subscription candidate = Lead(keeper);
  wired_.Settle();
  keeper.Renew();
  EXPECT_FALSE(wired_.Await(other_.AcquireAsync("/ls/local/primary")).ok());
  const Pending<Lock> successor = other_.AcquireAsync("/ls/local/primary");
  wired_.Settle();
  for (; !queued.empty(); queued.pop_front()) queued.front()();
  EXPECT_EQ(TakeTold(), (Words{"elected", "lock_lost"}));
  EXPECT_TRUE(wired_.Await(successor).ok());
  EXPECT_TRUE(wired_.Await(keeper.GetSessionAsync().Via(nullptr)).ok());
}

TEST_F(SessionKeeperTest, ACandidateHearsThatNoSessionCanBeOpened) {
  wired_.loop().Cut("cy", true);
  SessionKeeper keeper = StartKeeper("cy");
  const Subscription candidate = Lead(keeper);
  wired_.Pass(absl::Seconds(11));
  EXPECT_EQ(TakeTold(), Words{"unavailable"});
  wired_.loop().Cut("cy", false);
  wired_.Pass(absl::Seconds(11));
  EXPECT_EQ(TakeTold(), Words{"elected"});
}

TEST_F(SessionKeeperTest, ACandidateKeepsItsPlaceInTheQueueBeyondTheTimeoutOfCalls) {
  Lock leader = wired_.Await(other_.AcquireAsync("/ls/local/primary")).value();
  const Subscription candidate = Lead(keeper_);
  wired_.Pass(absl::Seconds(1));
  Session latecomer = wired_.Open("cy");
  const Pending<Lock> later = latecomer.AcquireAsync("/ls/local/primary", {.timeout = absl::InfiniteDuration()});
  wired_.Pass(2 * Options().timeout);
  ASSERT_TRUE(wired_.Await(leader.ReleaseAsync()).ok());
  wired_.Settle();
  EXPECT_EQ(TakeTold(), Words{"elected"});
}

TEST_F(SessionKeeperTest, OptionsThatMakeNoSenseAreRefused) {
  for (const LockOptions& options : {LockOptions{.shared = true}, {.permits = 2}, {.timeout = absl::Seconds(1)}}) {
    const Subscription candidate = Lead(keeper_, options);
    EXPECT_EQ(TakeTold(), Words{"bad_option"});
  }
  const Subscription member =
      keeper_.Join("/ls/local/g", "a/b", "", [this](const absl::Status& joined) { told_.push_back(Explain(joined).word); });
  EXPECT_EQ(TakeTold(), Words{"bad_option"});
  EXPECT_FALSE(SessionKeeper::Start(WiredLibrary::OptionsOf("cy", {.timeout = absl::ZeroDuration()})).ok());
}

TEST_F(SessionKeeperTest, DestroyingItsSubscriptionsResignsAndLeavesAtAnyStep) {
  wired_.Settle();
  for (size_t steps = 0; steps < 150; ++steps) {
    {
      const Subscription candidate = Lead(keeper_, {.lock_delay = absl::Seconds(5)});
      const Subscription member = keeper_.Join("/ls/local/group/web", "ann");
      size_t left = steps;
      wired_.loop().RunUntil([&left] { return left-- == 0; }, 10 * kMillisecond);
    }
    wired_.Settle();
    ASSERT_EQ(wired_.CountHandles(), 0U) << steps;
    ASSERT_FALSE(wired_.cell().Exists("/group/web/ann")) << steps;
    ASSERT_EQ(wired_.cell().lock_delay_count(), 0U) << steps;
  }
}

TEST_F(SessionKeeperTest, AMemberIsBackAfterALostSessionAndAfterItsFileWasRemoved) {
  const Subscription member = keeper_.Join("/ls/local/group/web", "ann", "address", [this](const absl::Status& status) {
    told_.push_back(status.ok() ? "member" : Explain(status).word);
  });
  wired_.Settle();
  LoseSessionOf(wired_, "ann");
  ASSERT_TRUE(wired_.Await(other_.RemoveAsync("/ls/local/group/web/ann", {.force = true})).ok());
  wired_.Pass(absl::Seconds(1));
  EXPECT_EQ(TakeTold(), (Words{"member", "session_expired", "member", "removed", "member"}));
  EXPECT_EQ(wired_.Await(other_.ReadAsync("/ls/local/group/web/ann"))->contents, "address");
}

TEST_F(SessionKeeperTest, ASubscriptionTellsWhatChangedWhileThereWasNoSession) {
  const Subscription following = keeper_.Follow("/ls/local/f", [this](const absl::StatusOr<File>& file) {
    told_.push_back(file.ok() ? file->contents : Explain(file.status()).word);
  });
  wired_.Settle();
  wired_.loop().Cut("ann", true);
  wired_.Pass(absl::Seconds(3));
  ASSERT_TRUE(wired_.Await(other_.WriteAsync("/ls/local/f", "one")).ok());
  LoseSessionOf(wired_, "ann");
  EXPECT_EQ(TakeTold(), (Words{"not_found", "one"}));
}

TEST_F(SessionKeeperTest, ARefusalIsToldAndTriedAgainUnlessItIsFinal) {
  const Subscription wrong =
      keeper_.Follow("/ls/prod/f", [this](const auto& file) { told_.push_back(Explain(file.status()).word); });
  wired_.Pass(absl::Seconds(30));
  EXPECT_EQ(TakeTold(), Words{"wrong_cell"});
  Handle root = wired_.Await(Handle::OpenAsync(other_, "/ls/local", {.change_acl = true})).value();
  ASSERT_TRUE(wired_.Await(root.SetAclAsync({.write = "nobody"})).ok());
  const Subscription candidate = Lead(keeper_);
  wired_.Pass(absl::Minutes(1));
  EXPECT_EQ(told_.at(0), "permission_denied");
  EXPECT_LT(TakeTold().size(), 15U);
  ASSERT_TRUE(wired_.Await(root.SetAclAsync({.write = "everyone"})).ok());
  wired_.Pass(absl::Seconds(11));
  EXPECT_EQ(TakeTold(), Words{"elected"});
}

TEST_F(SessionKeeperTest, StatesAndSessionsAreToldThroughAnOutage) {
  wired_.Settle();
  std::vector<SessionState> states;
  const Subscription of_states = keeper_.FollowState([&states](const SessionStatus& status) { states.push_back(status.state); });
  const Subscription of_sessions = keeper_.FollowSession([this](const auto& session) { told_.push_back(session->id()); });
  wired_.loop().Cut("ann", true);
  wired_.Pass(absl::Minutes(1));
  EXPECT_TRUE(absl::IsUnavailable(wired_.Await(keeper_.GetSessionAsync()).status()));
  wired_.loop().Cut("ann", false);
  const std::string session = wired_.Await(keeper_.GetSessionAsync()).value()->id();
  wired_.Settle();
  states.erase(std::unique(states.begin(), states.end()), states.end());
  EXPECT_EQ(states, (std::vector{SessionState::kActive, SessionState::kJeopardy, SessionState::kEnded, SessionState::kActive}));
  ASSERT_EQ(told_.size(), 2U);
  EXPECT_EQ(told_[1], session);
}

// A service with everything that a keeper keeps.
class Service {
 public:
  Service() {
    subscriptions_.push_back(
        keeper_.Lead("/ls/local/primary", "address", [this](const Leadership& lock) { elections_ += lock.ok() ? 1 : 0; }));
    subscriptions_.push_back(keeper_.Join("/ls/local/group", "ann", "address"));
    subscriptions_.push_back(keeper_.Follow("/ls/local/missing/setting", [](const auto&) {}));
    subscriptions_.push_back(keeper_.FollowDirectory("/ls/local/group", [](const auto&) {}));
    subscriptions_.push_back(keeper_.FollowLeader("/ls/local/primary", [](const auto&) {}));
    subscriptions_.push_back(keeper_.FollowState([](const auto&) {}));
    subscriptions_.push_back(keeper_.FollowSession([](const auto& session) { session->ReadAsync("/ls/local/primary"); }));
  }
  int elections() const { return elections_; }

 private:
  int elections_ = 0;
  SessionKeeper keeper_ = StartKeeper("ann", {.cache = true});
  std::vector<Subscription> subscriptions_;
  TreeCache tree_{keeper_, "/ls/local"};
};

struct Footprint {
  size_t handles = 0;
  int64_t bytes = 0;  // of the service and the library, without the replica
};

Footprint AfterLosses(int losses) {
  const int64_t before = BytesInUse();
  const auto loop = std::make_unique<WiredLibrary>();
  Footprint footprint;
  const Service service;
  loop->Pass(absl::Seconds(1));
  for (int i = 0; i < losses; ++i) LoseSessionOf(*loop, "ann");
  EXPECT_EQ(service.elections(), 1 + losses);
  EXPECT_EQ(loop->cell().session_count(), 1U);
  footprint.handles = loop->CountHandles();
  loop->loop().cell().WithoutServer([&] { footprint.bytes = BytesInUse() - before; });
  return footprint;
}

TEST(SessionKeeperFootprint, AThousandLostSessionsLeaveAsManyHandlesAndAsMuchMemoryAsOne) {
  if (BytesInUse() == 0) GTEST_SKIP() << "this build has an allocator that does not count";
  AfterLosses(1);  // what is allocated once for the process
  const Footprint first = AfterLosses(1);
  const Footprint last = AfterLosses(1'000);
  EXPECT_GT(first.bytes, 0);
  EXPECT_EQ(last.handles, first.handles);
  EXPECT_EQ(last.bytes, first.bytes);
}

TEST_F(SessionKeeperTest, ACallbackThatThrowsOnAnExecutorIsCalledAgain) {
  std::deque<std::function<void()>> queue;
  SessionKeeper keeper =
      StartKeeper("cy", {.executor = [&queue](std::function<void()> work) { queue.push_back(std::move(work)); }});
  const Subscription sessions = keeper.FollowSession([](const std::shared_ptr<Session>&) { throw std::runtime_error("failed"); });
  wired_.Settle();
  LoseSessionOf(wired_, "cy");
  int thrown = 0;
  for (; !queue.empty(); queue.pop_front()) {
    try {
      queue.front()();
    } catch (const std::runtime_error&) {
      if (++thrown == 1) LoseSessionOf(wired_, "cy");
    }
  }
  EXPECT_GE(thrown, 2);
}

}  // namespace
}  // namespace bramah
