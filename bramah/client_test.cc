// What a Session promises, in simulated time.
#include "bramah/client.h"

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"
#include "sim/run/testing/wired_cell.h"

namespace bramah {
namespace {

constexpr LockOptions kForEver{.timeout = absl::InfiniteDuration()};
constexpr LockOptions kOnlyIfFree{.timeout = absl::ZeroDuration()};

class SessionTest : public testing::Test {
 protected:
  void Put(const std::string& path, const std::string& contents) {
    ASSERT_TRUE(wired_.Await(ann_.WriteAsync("/ls/local" + path, contents, {.parents = true})).ok());
  }
  void SetReadAcl(const std::string& path, const std::string& acl) {
    Handle handle = wired_.Await(Handle::OpenAsync(ann_, "/ls/local" + path, {.change_acl = true})).value();
    ASSERT_TRUE(wired_.Await(handle.SetAclAsync({.read = acl})).ok());
  }
  // The contents, or the word of the error.
  std::string Read(Session& session, const std::string& path) {
    const absl::StatusOr<File> file = wired_.Await(session.ReadAsync("/ls/local" + path));
    return file.ok() ? file->contents : Explain(file.status()).word;
  }
  // Whether the read is answered without a message.
  bool IsCached(Session& session, const std::string& principal, const std::string& path) {
    for (int i = 0; i < 2; ++i) Read(session, path);
    wired_.Pass(absl::Milliseconds(1));
    const absl::Duration before = wired_.Now();
    wired_.loop().Cut(principal, true);
    Read(session, path);
    wired_.loop().Cut(principal, false);
    return wired_.Now() == before;
  }
  Subscription FollowLeader(std::vector<std::string>& told) {
    return bob_.FollowLeader("/ls/local/primary", [&told](const absl::StatusOr<Leader>& leader) {
      told.push_back(leader.ok() ? leader->address : Explain(leader.status()).word);
    });
  }

  WiredLibrary wired_;
  Session ann_ = wired_.Open("ann");
  Session bob_ = wired_.Open("bob");
};

TEST_F(SessionTest, ACachedReadByPathFollowsContentsAclNamesAclFilesAndAbsence) {
  Session reader = wired_.Open("cy", {.cache = true});
  EXPECT_TRUE(IsCached(reader, "cy", "/f"));
  Put("/f", "one");
  EXPECT_EQ(Read(reader, "/f"), "one");
  EXPECT_TRUE(IsCached(reader, "cy", "/f"));
  Put("/acl/readers", "ann");
  SetReadAcl("/f", "readers");
  EXPECT_EQ(Read(reader, "/f"), "permission_denied");
  Put("/acl/readers", "ann cy");
  EXPECT_EQ(Read(reader, "/f"), "one");
  EXPECT_TRUE(IsCached(reader, "cy", "/f"));
  Put("/acl/readers", "ann");
  EXPECT_EQ(Read(reader, "/f"), "permission_denied");
}

TEST_F(SessionTest, AReadSeesWhatItsSessionHasBegunBefore) {
  Session session = wired_.Open("cy", {.cache = true});
  Put("/f", "old");
  EXPECT_TRUE(IsCached(session, "cy", "/f"));
  session.WriteAsync("/ls/local/f", "new");
  EXPECT_EQ(Read(session, "/f"), "new");
  wired_.Await(session.AcquireAsync("/ls/local/f")).IgnoreError();
  EXPECT_EQ(wired_.Await(session.GetStatAsync("/ls/local/f"))->lock_holders, 0U);
}

TEST_F(SessionTest, AReadDoesNotWaitForAChangeOfAnotherNode) {
  Put("/f", "one");
  const Lock lock = wired_.Await(bob_.AcquireAsync("/ls/local/held")).value();
  wired_.loop().Cut("bob", true);
  ann_.RemoveAsync("/ls/local/held", {.force = true});
  const absl::Duration before = wired_.Now();
  EXPECT_EQ(Read(ann_, "/f"), "one");
  EXPECT_LT(wired_.Now() - before, absl::Milliseconds(1));
}

TEST_F(SessionTest, RemoveIfComparesAndRemovesInOneEntry) {
  Put("/f", "one");
  Put("/f", "two");
  wired_.Settle();
  const uint64_t before = wired_.position();
  EXPECT_EQ(Explain(wired_.Await(ann_.RemoveIfAsync("/ls/local/f", 1))).word, "generation_mismatch");
  EXPECT_EQ(Read(bob_, "/f"), "two");
  EXPECT_TRUE(wired_.Await(ann_.RemoveIfAsync("/ls/local/f", 2)).ok());
  EXPECT_EQ(Read(bob_, "/f"), "not_found");
  wired_.Settle();
  EXPECT_EQ(wired_.position(), before + 2);
}

TEST_F(SessionTest, ASessionWithoutALeaseRefusesAStaleReadOfAnotherCell) {
  Put("/f", "one");
  Session stale = wired_.Open("cy", {.only_stale = true});
  EXPECT_EQ(Explain(wired_.Await(stale.ReadAsync("/ls/prod/f", {.stale = true})).status()).word, "wrong_cell");
  EXPECT_EQ(wired_.Await(stale.ReadAsync("/ls/test/f", {.stale = true}))->contents, "one");
}

TEST_F(SessionTest, AChosenLeaseFreesTheLockOfADeadHolderInThatTimeThroughAFailover) {
  for (const absl::Duration lease : {absl::Seconds(2), absl::Seconds(40)}) {
    Session holder = wired_.Open("cy", {.lease = lease});
    const Lock lock = wired_.Await(holder.AcquireAsync("/ls/local/l")).value();
    wired_.loop().cell().Restart();
    wired_.Pass(absl::Seconds(5));
    EXPECT_EQ(holder.status().lease, lease);
    const absl::Duration died = wired_.Now();
    const absl::Duration certain = lock.certain_for();
    holder.Abandon();
    EXPECT_TRUE(wired_.Await(bob_.AcquireAsync("/ls/local/l", kForEver)).ok());
    EXPECT_GE(wired_.Now() - died, certain);
    EXPECT_LE(wired_.Now() - died, lease + absl::Milliseconds(1));
  }
}

TEST_F(SessionTest, ALockIsUncertainAfterAJeopardyUntilTheNewMasterHasConfirmedIt) {
  const Lock lock = wired_.Await(ann_.AcquireAsync("/ls/local/held")).value();
  wired_.loop().Cut("ann", true);
  wired_.Pass(absl::Seconds(8));
  wired_.loop().cell().Restart();
  wired_.Pass(absl::Seconds(5));
  ASSERT_EQ(ann_.state(), SessionState::kJeopardy);

  // Each response overtakes those before it, so the lease arrives before the confirmation of the lock.
  sim::WiredCell& cell = wired_.loop().cell();
  constexpr int kAnn = 0;
  for (int round = 0; round < 10 && cell.view(kAnn).lease_end <= cell.now(); ++round) {
    while (cell.Deliver(kAnn, /*to_client=*/false, 0)) cell.Pass(1);
    size_t latest = 100;
    while (!cell.Deliver(kAnn, /*to_client=*/true, latest) && latest > 0) --latest;
  }
  wired_.Settle();
  ASSERT_GT(cell.view(kAnn).lease_end, cell.now());
  EXPECT_EQ(ann_.state(), SessionState::kJeopardy);
  EXPECT_FALSE(lock.held());

  wired_.loop().Cut("ann", false);
  wired_.Settle();
  EXPECT_EQ(ann_.state(), SessionState::kActive);
  EXPECT_TRUE(lock.held());
}

TEST_F(SessionTest, AShortLeaseHasMostOfItsLengthLeftAtAnyTime) {
  Session holder = wired_.Open("cy", {.lease = absl::Seconds(2)});
  const Lock lock = wired_.Await(holder.AcquireAsync("/ls/local/l")).value();
  for (int i = 0; i < 200; ++i) {
    wired_.Pass(absl::Milliseconds(17));
    ASSERT_GE(lock.certain_for(), absl::Milliseconds(1'700));
  }
}

TEST_F(SessionTest, ALeaseOutOfRangeIsRefused) {
  for (const absl::Duration lease :
       {absl::ZeroDuration(), absl::Milliseconds(1'999), absl::Seconds(61), absl::InfiniteDuration()}) {
    EXPECT_TRUE(
        absl::IsInvalidArgument(wired_.Await(Session::OpenAsync(WiredLibrary::OptionsOf("cy", {.lease = lease}))).status()));
  }
}

TEST_F(SessionTest, ANameStaysClosedAfterARemovalThroughAFailoverAndThenForItsLockDelay) {
  const Lock lock = wired_.Await(ann_.AcquireAsync("/ls/local/l", {.lock_delay = absl::Seconds(5)})).value();
  const absl::Duration promised = wired_.Now() + lock.certain_for();
  ASSERT_TRUE(wired_.Await(bob_.RemoveAsync("/ls/local/l", {.force = true})).ok());
  EXPECT_FALSE(lock.held());
  wired_.loop().cell().Restart();
  EXPECT_TRUE(wired_.Await(bob_.AcquireAsync("/ls/local/l", kForEver)).ok());
  EXPECT_GE(wired_.Now(), promised + absl::Seconds(5));
}

// The cell knows only the handle's lock-delay, so granting this lock would drop the protection that the caller asked for.
TEST_F(SessionTest, AHandleRefusesALongerLockDelayThanItWasOpenedWith) {
  const OpenOptions options{.create = Create::kMust, .lock_delay = absl::Seconds(5)};
  Handle handle = wired_.Await(Handle::OpenAsync(ann_, "/ls/local/l", options)).value();
  const absl::Status longer = wired_.Await(handle.AcquireAsync({.lock_delay = absl::Seconds(6)})).status();
  EXPECT_TRUE(absl::IsInvalidArgument(longer)) << longer;
  EXPECT_EQ(Explain(longer).remedy, "set `lock_delay` in OpenOptions");
  EXPECT_TRUE(wired_.Await(handle.AcquireAsync({.lock_delay = absl::Seconds(5)})).ok());
}

TEST_F(SessionTest, AReadBelowAFileFailsWithNotADirectory) {
  Put("/file", "1");
  EXPECT_EQ(Read(bob_, "/file/below"), "not_a_directory");
  EXPECT_EQ(Explain(wired_.Await(bob_.GetStatAsync("/ls/local/file/below")).status()).word, "not_a_directory");
  EXPECT_EQ(Explain(wired_.Await(bob_.ListAsync("/ls/local/file/below")).status()).word, "not_a_directory");
  EXPECT_EQ(Read(bob_, "/missing/below"), "not_found");
}

TEST_F(SessionTest, ARemovalAfterTheReleaseLeavesNoDelay) {
  Lock lock = wired_.Await(ann_.AcquireAsync("/ls/local/l")).value();
  ASSERT_TRUE(wired_.Await(lock.ReleaseAsync()).ok());
  ASSERT_TRUE(wired_.Await(ann_.RemoveAsync("/ls/local/l")).ok());
  EXPECT_TRUE(wired_.Await(bob_.AcquireAsync("/ls/local/l", kOnlyIfFree)).ok());
}

// The removal waits for a holder that is cut off, and finds a child by then.
TEST_F(SessionTest, ALockThatAFailedRemovalHasRevokedIsGivenBackAfterItsCertainTime) {
  for (const bool by_handle : {false, true}) {
    const std::string path = by_handle ? "/ls/local/by_handle" : "/ls/local/by_path";
    SCOPED_TRACE(path);
    Handle handle = wired_.Await(Handle::OpenAsync(ann_, path, {.create = Create::kMust, .directory = true})).value();
    const Lock lock = wired_.Await(by_handle ? handle.AcquireAsync() : ann_.AcquireAsync(path)).value();
    wired_.loop().Cut("ann", true);
    Pending<void> removal = bob_.RemoveAsync(path, {.force = true});
    ASSERT_TRUE(wired_.Await(bob_.WriteAsync(path + "/child", "")).ok());
    const absl::Duration promised = wired_.Now() + lock.certain_for();
    wired_.loop().Cut("ann", false);
    EXPECT_EQ(Explain(wired_.Await(removal)).word, "not_empty");
    EXPECT_FALSE(lock.held());
    EXPECT_TRUE(wired_.Await(bob_.AcquireAsync(path, kForEver)).ok());
    EXPECT_GE(wired_.Now(), promised);
  }
}

TEST_F(SessionTest, AnAbandonedLockIsFreeOnlyAfterItsCertainTimeAndItsLockDelay) {
  constexpr absl::Duration kDelay = absl::Seconds(3);
  for (const bool closes_session : {false, true}) {
    SCOPED_TRACE(closes_session);
    std::optional<Lock> lock = wired_.Await(ann_.AcquireAsync("/ls/local/l", {.lock_delay = kDelay})).value();
    const absl::Duration free_at = wired_.Now() + lock->certain_for() + kDelay;
    lock->Abandon();
    EXPECT_FALSE(lock->held());
    EXPECT_EQ(Explain(wired_.Await(lock->ReleaseAsync())).word, "lock_lost");
    lock.reset();
    EXPECT_TRUE(!closes_session || wired_.Await(ann_.CloseAsync()).ok());
    EXPECT_TRUE(wired_.Await(bob_.AcquireAsync("/ls/local/l", kForEver)).ok());
    EXPECT_GE(wired_.Now(), free_at);
    EXPECT_LE(wired_.Now(), free_at + absl::Seconds(2));
    EXPECT_EQ(ann_.state(), closes_session ? SessionState::kEnded : SessionState::kActive);
  }
}

TEST_F(SessionTest, ASessionClosesAtOnceWhenItsAbandonedLockHasBeenGivenUp) {
  Lock abandoned = wired_.Await(ann_.AcquireAsync("/ls/local/abandoned")).value();
  const Lock kept = wired_.Await(ann_.AcquireAsync("/ls/local/kept")).value();
  abandoned.Abandon();
  EXPECT_TRUE(wired_.Await(bob_.AcquireAsync("/ls/local/abandoned", kForEver)).ok());
  EXPECT_TRUE(kept.held());
  EXPECT_TRUE(wired_.Await(ann_.CloseAsync()).ok());
  EXPECT_TRUE(wired_.Await(bob_.AcquireAsync("/ls/local/kept", kOnlyIfFree)).ok());
}

TEST_F(SessionTest, ATakeoverWaitsForTheFormerLeaseBeyondTheTimeoutOfCalls) {
  Options options = WiredLibrary::OptionsOf("ann", {.timeout = absl::Seconds(1), .takes_over = ann_.token()});
  ann_.Abandon();
  options.open_timeout = absl::Seconds(1);
  const absl::Status impatient = wired_.Await(Session::OpenAsync(options)).status();
  EXPECT_TRUE(Explain(impatient).cause.starts_with("the session that is taken over has not ended")) << impatient;
  options.open_timeout.reset();
  EXPECT_TRUE(wired_.Await(Session::OpenAsync(options)).ok());
}

TEST_F(SessionTest, ARefusedSecondAcquireOnAHandleLeavesItsLockHeld) {
  Handle handle = wired_.Await(Handle::OpenAsync(ann_, "/ls/local/l", {.create = Create::kMust})).value();
  const Lock lock = wired_.Await(handle.AcquireAsync()).value();
  EXPECT_TRUE(absl::IsFailedPrecondition(wired_.Await(handle.AcquireAsync()).status()));
  wired_.Settle();
  EXPECT_TRUE(lock.held());
  EXPECT_FALSE(wired_.Await(bob_.AcquireAsync("/ls/local/l", kOnlyIfFree)).ok());
}

TEST_F(SessionTest, ConcurrentCallsEachEndAtTheirOwnTimeout) {
  const Lock lock = wired_.Await(ann_.AcquireAsync("/ls/local/l")).value();
  const absl::Duration began = wired_.Now();
  std::map<int, Pending<Lock>> waits;
  for (const int seconds : {3, 2, 1})
    waits.emplace(seconds, bob_.AcquireAsync("/ls/local/l", {.timeout = absl::Seconds(seconds)}));
  for (const auto& [seconds, wait] : waits) {
    EXPECT_EQ(Explain(wired_.Await(wait).status()).word, "lock_timeout");
    EXPECT_EQ(absl::ToInt64Milliseconds(wired_.Now() - began), 1'000 * seconds);
  }
}

TEST_F(SessionTest, RemoveTreeFailsIfANodeThatWasCreatedMeanwhileRemains) {
  Put("/d/old", "");
  const Pending<uint64_t> removal = RemoveTreeAsync(bob_, "/ls/local/d");
  wired_.loop().RunUntil([this] { return !wired_.cell().Exists("/d/old"); }, kSecond);
  wired_.loop().Cut("bob", true);
  Put("/d/new", "one");
  wired_.loop().Cut("bob", false);
  EXPECT_EQ(wired_.Await(removal).status().code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(Read(bob_, "/d/new"), "one");
}

TEST_F(SessionTest, ACancelledWaitLeavesTheQueueAndItsHandleCanAskAgainAtOnce) {
  std::optional<Lock> lock = wired_.Await(ann_.AcquireAsync("/ls/local/l")).value();
  Handle handle = wired_.Await(Handle::OpenAsync(bob_, "/ls/local/l")).value();
  Pending<Lock> wait = handle.AcquireAsync(kForEver);
  wired_.Settle();
  wait.Cancel();
  EXPECT_TRUE(absl::IsCancelled(wired_.Await(wait).status()));
  wait = handle.AcquireAsync(kForEver);
  EXPECT_EQ(wired_.Await(bob_.GetStatAsync("/ls/local/l"))->lock_waiters, 1U);
  lock.reset();
  EXPECT_TRUE(wired_.Await(wait).ok());
}

TEST_F(SessionTest, ACancelledOpenLeavesNoSession) {
  wired_.loop().Cut("cy", true);
  Pending<Session> opening = Session::OpenAsync(WiredLibrary::OptionsOf("cy", {.open_timeout = absl::InfiniteDuration()}));
  wired_.Settle();
  opening.Cancel();
  EXPECT_TRUE(absl::IsCancelled(wired_.Await(opening).status()));
  wired_.loop().Cut("cy", false);
  wired_.Pass(absl::Seconds(20));
  EXPECT_EQ(wired_.cell().session_count(), 2U);
}

TEST_F(SessionTest, AnEphemeralLockFileStaysForWaitersAndFencesKeepRising) {
  constexpr LockOptions kTidy{.timeout = absl::InfiniteDuration(), .ephemeral = true, .parents = true};
  Lock first = wired_.Await(ann_.AcquireAsync("/ls/local/jobs/7/lock", kTidy)).value();
  Pending<Lock> wait = bob_.AcquireAsync("/ls/local/jobs/7/lock", kTidy);
  wired_.Settle();
  ASSERT_TRUE(wired_.Await(first.ReleaseAsync()).ok());
  Lock second = wired_.Await(wait).value();
  ASSERT_TRUE(wired_.Await(second.ReleaseAsync()).ok());
  EXPECT_EQ(Read(bob_, "/jobs/7/lock"), "not_found");
  EXPECT_GT(wired_.Await(ann_.AcquireAsync("/ls/local/jobs/7/lock", kTidy))->fence(), second.fence());
}

TEST_F(SessionTest, TheLeaderIsFollowedThroughNoneAndNeverByItsPredecessorsAddress) {
  std::vector<std::string> told;
  const Subscription following = FollowLeader(told);
  wired_.Settle();
  std::optional<Lock> lock = wired_.Await(LeadAsync(ann_, "/ls/local/primary", "a")).value();
  Pending<Lock> silent = bob_.AcquireAsync("/ls/local/primary", kForEver);
  wired_.Settle();
  lock.reset();
  lock = wired_.Await(silent).value();
  wired_.Settle();
  ASSERT_TRUE(wired_.Await(lock->WriteAsync("b")).ok());
  wired_.Settle();
  lock.reset();
  wired_.Settle();
  EXPECT_EQ(told, (std::vector<std::string>{"no_leader", "a", "no_leader", "b", "no_leader"}));
}

TEST_F(SessionTest, AMemberWithASlashInItsNameIsRefused) {
  EXPECT_TRUE(absl::IsInvalidArgument(wired_.Await(JoinAsync(ann_, "/ls/local", "10.0.0.1/24")).status()));
  EXPECT_FALSE(wired_.cell().Exists("/10.0.0.1"));
}

TEST_F(SessionTest, AJoinThatIsCancelledAtAnyStepLeavesNoMember) {
  for (int steps = 0; steps < 40; ++steps) {
    const Pending<Handle> joining = JoinAsync(ann_, "/ls/local/group", std::to_string(steps));
    wired_.loop().RunUntil([left = steps]() mutable { return left-- == 0; }, kSecond);
    joining.Cancel();
    const bool joined = wired_.Await(joining).ok();
    wired_.Settle();
    EXPECT_EQ(Read(bob_, "/group/" + std::to_string(steps)), joined ? "" : "not_found") << steps;
  }
}

TEST_F(SessionTest, ThousandsOfHandlesAreClosedWithoutCrowdingOutOtherCalls) {
  Put("/f", "one");
  std::vector<Handle> handles;
  while (handles.size() < 5'000) handles.push_back(wired_.Await(Handle::OpenAsync(ann_, "/ls/local/f")).value());
  handles.clear();
  EXPECT_EQ(Read(ann_, "/f"), "one");
  wired_.Settle();
  EXPECT_EQ(wired_.CountHandles(), 0U);
}

TEST_F(SessionTest, ASubscriptionOutlastsSecondsAtTheLimitOfCalls) {
  Put("/f", "one");
  wired_.loop().Cut("ann", true);
  for (int i = 0; i < 512; ++i) ann_.WriteAsync(absl::StrCat("/ls/local/g", i), "x");
  wired_.Settle();
  ASSERT_EQ(Read(ann_, "/f"), "limit_reached");
  std::string told;
  const Subscription following =
      ann_.Follow("/ls/local/f", [&told](const absl::StatusOr<File>& file) { told = file.ok() ? file->contents : "an error"; });
  wired_.CutFor("ann", absl::Seconds(4));  // more retries than there are places for calls in the background
  wired_.Pass(absl::Seconds(30));
  EXPECT_EQ(told, "one");
}

TEST_F(SessionTest, GetAfterThenIsRefusedInsteadOfWaitingForEver) {
  Pending<File> read = ann_.ReadAsync("/ls/local/f");
  wired_.Await(read).IgnoreError();
  EXPECT_EQ(read.Get().status(), ResultGoesToCallback());
}

TEST_F(SessionTest, ALockKeepsItsAgeThroughTheFailoverOfAQuietCell) {
  const Lock lock = wired_.Await(ann_.AcquireAsync("/ls/local/l")).value();
  wired_.Pass(absl::Minutes(10));
  wired_.loop().cell().Restart();
  const std::vector<LockInfo> locks = wired_.Await(bob_.ListLocksAsync("/ls/local")).value();
  EXPECT_GE(locks.at(0).holders.at(0).age, absl::Minutes(10) - absl::Seconds(10));
}

TEST_F(SessionTest, AReleaseWhoseEventAFailoverLosesIsFound) {
  std::optional<Lock> lock = wired_.Await(LeadAsync(ann_, "/ls/local/primary", "a")).value();
  std::vector<std::string> told;
  const Subscription following = FollowLeader(told);
  wired_.Settle();
  wired_.loop().Cut("bob", true);
  lock.reset();
  wired_.Settle();
  wired_.loop().cell().Restart();
  wired_.loop().Cut("bob", false);
  wired_.Pass(absl::Seconds(3));
  EXPECT_EQ(told, (std::vector<std::string>{"a", "no_leader"}));
}

TEST_F(SessionTest, StatesAreToldInOrderUpToTheEnd) {
  std::vector<SessionState> told;
  const Subscription following = ann_.FollowState([&told](const SessionStatus& status) { told.push_back(status.state); });
  wired_.loop().Cut("ann", true);
  wired_.Pass(absl::Seconds(9));
  wired_.loop().cell().Restart();
  wired_.CutFor("ann", absl::Seconds(5));
  wired_.Pass(absl::Seconds(3));
  wired_.CutFor("ann", absl::Seconds(80));
  using State = SessionState;
  EXPECT_EQ(told, (std::vector{State::kActive, State::kJeopardy, State::kActive, State::kJeopardy, State::kEnded}));
}

TEST_F(SessionTest, SubscriptionsOutliveAFullSessionAndLeaveRoomForTheProgram) {
  Put("/f", "one");
  wired_.loop().Cut("bob", true);
  for (int i = 0; i < 600; ++i) bob_.ReadAsync("/ls/local/f");
  std::vector<std::string> told(1'000);
  std::vector<Subscription> all;
  all.reserve(told.size());
  for (std::string& last : told) {
    all.push_back(
        bob_.Follow("/ls/local/f", [&last](const absl::StatusOr<File>& file) { last = file.ok() ? file->contents : "ended"; }));
  }
  wired_.CutFor("bob", absl::Milliseconds(200));
  wired_.Pass(absl::Seconds(1));
  EXPECT_TRUE(wired_.Await(bob_.WriteAsync("/ls/local/f", "two")).ok());
  wired_.Pass(absl::Seconds(1));
  EXPECT_EQ(told, std::vector<std::string>(told.size(), "two"));
}

TEST_F(SessionTest, EveryCallbackRunsOnTheExecutorAndNoneAfterItsObjectHasGone) {
  std::deque<std::function<void()>> queued;
  std::vector<std::string> told;
  const auto run = [&] {
    wired_.Settle();
    for (; !queued.empty(); queued.pop_front()) queued.front()();
  };
  const Executor executor = [&queued](std::function<void()> work) { queued.push_back(std::move(work)); };
  Session session = wired_.Await(Session::OpenAsync(WiredLibrary::OptionsOf("cy", {.executor = executor})).Via(nullptr)).value();
  const OpenOptions watching{
      .create = Create::kIfMissing, .events = kContentsChanged, .on_event = [&](Event) { told.emplace_back("event"); }};
  std::optional<Handle> handle = wired_.Await(Handle::OpenAsync(session, "/ls/local/f", watching).Via(nullptr)).value();
  std::optional<Lock> lock = wired_.Await(session.AcquireAsync("/ls/local/l").Via(nullptr)).value();
  std::optional<Subscription> following = session.Follow("/ls/local/f", [&](const auto&) { told.emplace_back("file"); });
  lock->WarnBefore(absl::Hours(1), [&] { told.emplace_back("warning"); });
  session.ReadAsync("no path").Then([&](const auto&) { told.emplace_back("refusal"); });
  wired_.Settle();
  Put("/f", "one");
  wired_.Settle();
  EXPECT_EQ(told.size(), 0U);
  run();
  EXPECT_EQ(std::exchange(told, {}), (std::vector<std::string>{"refusal", "warning", "file", "event"}));
  lock->WarnBefore(absl::Hours(1), [&] { told.emplace_back("warning"); });
  Put("/f", "two");
  wired_.Settle();
  ASSERT_EQ(queued.size(), 3U);
  handle.reset();
  lock.reset();
  following.reset();
  run();
  EXPECT_EQ(told.size(), 0U);
}

TEST_F(SessionTest, LocksAreListedWithHoldersWaitersAgesAndDelaysUnderTheReadAcl) {
  const Lock held = wired_.Await(ann_.AcquireAsync("/ls/local/held")).value();
  const Lock secret = wired_.Await(ann_.AcquireAsync("/ls/local/secret")).value();
  SetReadAcl("/secret", "nobody");
  wired_.Pass(absl::Seconds(3));
  const Pending<Lock> wait = bob_.AcquireAsync("/ls/local/held", {.shared = true, .timeout = absl::InfiniteDuration()});
  Handle lost =
      wired_.Await(Handle::OpenAsync(ann_, "/ls/local/delayed", {.create = Create::kMust, .lock_delay = absl::Seconds(9)}))
          .value();
  const Lock poisoned = wired_.Await(lost.AcquireAsync()).value();
  lost.Poison();
  wired_.Pass(absl::Seconds(2));
  const std::vector<LockInfo> locks = wired_.Await(bob_.ListLocksAsync("/ls/test")).value();
  const auto seconds = [](absl::Duration duration) { return absl::ToInt64Seconds(duration + absl::Milliseconds(500)); };
  ASSERT_EQ(locks.size(), 2U);
  EXPECT_EQ(std::tuple(locks[0].path, locks[0].holder_count, seconds(locks[0].delay)), std::tuple("/ls/test/delayed", 0U, 7));
  ASSERT_EQ(std::tuple(locks[1].path, locks[1].holders.size(), locks[1].waiters.size()), std::tuple("/ls/test/held", 1U, 1U));
  const LockParty& holder = locks[1].holders[0];
  const LockParty& waiter = locks[1].waiters[0];
  const absl::Duration unknown = absl::Hours(1);
  EXPECT_EQ(std::tuple(holder.session, holder.principal, holder.fence, seconds(holder.age.value_or(unknown))),
            std::tuple(ann_.id(), "ann", held.fence(), 5));
  EXPECT_EQ(std::tuple(waiter.principal, waiter.shared, seconds(waiter.age.value_or(unknown))), std::tuple("bob", true, 2));
  EXPECT_EQ(wired_.Await(bob_.ListLocksAsync("/ls/local/hel"))->size(), 0U);
}

TEST_F(SessionTest, ManyLocksAreListedInPagesEachOnce) {
  std::vector<Lock> held;
  std::vector<std::string> paths;
  for (int i = 0; i < 1'100; ++i) {
    paths.push_back(absl::StrCat("/ls/local/l", 10'000 + i));
    held.push_back(wired_.Await(ann_.AcquireAsync(paths.back())).value());
  }
  const std::vector<LockInfo> locks = wired_.Await(bob_.ListLocksAsync("/ls/local")).value();
  std::vector<std::string> listed;
  listed.reserve(locks.size());
  for (const LockInfo& lock : locks) listed.push_back(lock.path);
  EXPECT_EQ(listed, paths);
}

}  // namespace
}  // namespace bramah
