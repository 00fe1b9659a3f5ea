// Fenced writes, and how locks are released and cached, in simulated time.
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "bramah/batch.h"
#include "bramah/internal/client/leave_at_once.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

constexpr char kFenceLock[] = "/ls/local/lock";
constexpr char kFencedTree[] = "/ls/local/tree";
constexpr char kFencedFile[] = "/ls/local/tree/state";

class FencingTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(wired_.Await(ann_.WriteAsync(kFencedFile, "1", {.parents = true})).ok()); }

  template <class T>
  std::string WordOf(Pending<T> call) {
    const absl::Status status = StatusIn(wired_.Await(std::move(call)));
    return status.ok() ? "ok" : Explain(status).word;
  }
  std::string State() { return wired_.Await(ann_.ReadAsync(kFencedFile)).value_or(File{"missing"}).contents; }
  Lock Acquire(Session& session) { return wired_.Await(session.AcquireAsync(kFenceLock)).value(); }
  bool IsFree() { return wired_.Await(bob_.GetStatAsync(kFenceLock))->lock_holders == 0; }
  void ForbidReading(const char* path) {
    Handle node = wired_.Await(Handle::OpenAsync(ann_, path, {.change_acl = true})).value();
    ASSERT_EQ(WordOf(node.SetAclAsync({.read = "nobody"})), "ok");
  }
  // Returns the number of log entries that `work` causes.
  uint64_t EntriesOf(const std::function<void()>& work) {
    wired_.Settle();
    const uint64_t before = wired_.position();
    work();
    wired_.Settle();
    return wired_.position() - before;
  }

  WiredLibrary wired_;
  Session ann_ = wired_.Open("ann");
  Session bob_ = wired_.Open("bob");
};

// Each changes kFencedFile in `session`, fenced by the lock or by its sequencer.
using FencedChange = std::function<absl::Status(WiredLibrary&, Session& session, const Lock&, const std::string& sequencer)>;

std::map<std::string, FencedChange> FencedChanges() {
  const auto commit = [](const auto& build) -> FencedChange {
    return [build](WiredLibrary& wired, Session& session, const Lock& lock, const std::string& sequencer) {
      return wired.Await(build(lock, sequencer).CommitAsync(session)).status();
    };
  };
  const auto false_guard = [] { return Batch().IfAbsent(kFencedFile); };
  return {
      {"IfHeld(lock)", commit([](auto& lock, auto&) { return Batch().IfHeld(lock).Write(kFencedFile, "2"); })},
      {"IfHeld(sequencer)", commit([](auto&, auto& text) { return Batch().Add(kFencedFile, 1).IfHeld(text + "\n"); })},
      {"Otherwise, lock", commit([=](auto& lock, auto&) { return false_guard().IfHeld(lock).Otherwise().Remove(kFencedFile); })},
      {"Otherwise, sequencer",
       commit([=](auto&, auto& text) { return false_guard().Otherwise().Remove(kFencedFile).IfHeld(text); })},
      {"Batch::Write", commit([](auto&, auto& text) { return Batch().Write(kFencedFile, "2", {.sequencer = text}); })},
      {"Session::Write",
       [](WiredLibrary& wired, Session& session, const Lock&, const std::string& text) {
         return wired.Await(session.WriteAsync(kFencedFile, "2", {.sequencer = text})).status();
       }},
      {"Handle::Write",
       [](WiredLibrary& wired, Session& session, const Lock&, const std::string& text) {
         Handle file = wired.Await(Handle::OpenAsync(session, kFencedFile)).value();
         return wired.Await(file.WriteAsync("2", {.sequencer = text})).status();
       }},
      {"RemoveTreeIfHeld", [](WiredLibrary& wired, Session& session, const Lock&, const std::string& text) {
         return wired.Await(RemoveTreeIfHeldAsync(session, kFencedTree, text)).status();
       }}};
}

TEST_F(FencingTest, AHoldersChangesAreAppliedInAnySessionAndLeaveNoHandle) {
  Lock lock = Acquire(ann_);
  const std::string sequencer = wired_.Await(lock.SequencerAsync()).value();
  for (const auto& [name, change] : FencedChanges()) {
    for (Session* const session : {&ann_, &bob_}) {
      EXPECT_EQ(change(wired_, *session, lock, sequencer), absl::OkStatus()) << name;
      EXPECT_NE(State(), "1") << name;
      SetUp();
    }
  }
  wired_.Settle();
  EXPECT_EQ(wired_.CountHandles(), 1U);
}

TEST_F(FencingTest, AFormerHolderChangesNothingHoweverItLostTheLock) {
  const std::map<std::string, std::function<void(Session&, Lock&)>> losses = {
      {"released", [&](Session&, Lock& lock) { ASSERT_EQ(WordOf(lock.ReleaseAsync()), "ok"); }},
      {"closed", [&](Session& session, Lock&) { ASSERT_EQ(WordOf(session.CloseAsync()), "ok"); }},
      {"expired", [&](Session&, Lock&) { wired_.CutFor("eve", absl::Seconds(70)); }},
      {"removed", [&](Session&, Lock&) { ASSERT_EQ(WordOf(bob_.RemoveAsync(kFenceLock, {.force = true})), "ok"); }}};
  for (const auto& [loss, lose] : losses) {
    Session eve = wired_.Open("eve");
    Lock lock = Acquire(eve);
    const std::string sequencer = wired_.Await(lock.SequencerAsync()).value();
    lose(eve, lock);
    for (const auto& [name, change] : FencedChanges()) {
      const absl::Status refused = change(wired_, ann_, lock, sequencer);
      EXPECT_TRUE(absl::IsFailedPrecondition(refused)) << loss << ", " << name << ": " << refused;
      EXPECT_NE(refused.message().find("/lock "), std::string::npos) << refused;
      EXPECT_EQ(State(), "1") << loss << ", " << name;
    }
    wired_.Pass(absl::Seconds(20));  // The name of a removed file becomes free.
  }
}

// A condition by path takes a round trip, during which the removal goes on. The batch begins after each of its steps in turn.
TEST_F(FencingTest, OtherwiseIsRefusedIfTheLocksFileIsRemovedWhileTheBatchIsOnItsWay) {
  int refused = 0;
  for (int steps = 0; steps < 30; ++steps) {
    const std::string path = "/lock" + std::to_string(steps);
    const std::string made = "/made" + std::to_string(steps);
    const Lock lock = wired_.Await(ann_.AcquireAsync("/ls/local" + path)).value();
    wired_.Settle();
    const Pending<void> removal = bob_.RemoveAsync("/ls/local" + path, {.force = true});
    wired_.loop().RunUntil([left = steps]() mutable { return left-- == 0; }, kSecond);
    Batch batch = Batch().IfHeld(lock).IfContains(kFencedFile, "other");
    const Pending<Batch::Result> fenced = batch.Otherwise().Create("/ls/local" + made, "").CommitAsync(ann_);
    wired_.loop().RunUntil([&] { return !wired_.cell().Exists(path); }, kSecond);
    const bool was_in_time = wired_.cell().Exists(made);
    EXPECT_EQ(WordOf(fenced) == "ok", was_in_time) << steps;
    refused += WordOf(removal) == "ok" && !was_in_time;
  }
  EXPECT_GT(refused, 0);
}

TEST_F(FencingTest, AnEmptyMalformedOrForgedSequencerWritesNothing) {
  Lock lock = Acquire(ann_);
  std::string forged = wired_.Await(lock.SequencerAsync()).value();
  forged[forged.rfind(':') - 1] = forged[forged.rfind(':') - 1] == '0' ? '1' : '0';
  for (const std::string& sequencer : {std::string(), std::string(" \n"), std::string(kFenceLock), forged}) {
    for (const auto& [name, change] : FencedChanges()) {
      if (name == "IfHeld(lock)" || name == "Otherwise, lock") continue;
      EXPECT_EQ(Explain(change(wired_, bob_, lock, sequencer)).word, "bad_sequencer") << name << " " << sequencer;
      EXPECT_EQ(State(), "1") << name;
    }
  }
}

TEST_F(FencingTest, OptionsThatCannotBeFencedAreRefused) {
  Lock lock = Acquire(ann_);
  const std::string sequencer = wired_.Await(lock.SequencerAsync()).value();
  Handle file = wired_.Await(Handle::OpenAsync(ann_, kFencedFile, {.change_acl = true})).value();
  EXPECT_EQ(WordOf(file.SetAclAsync({.read = "nobody"}, {.sequencer = sequencer})), "bad_option");
  EXPECT_EQ(WordOf(ann_.WriteAsync("/ls/local/a/b", "", {.parents = true, .sequencer = sequencer})), "bad_option");
  const absl::Status large =
      wired_.Await(ann_.WriteAsync(kFencedFile, std::string(300'000, 'x'), {.sequencer = sequencer})).status();
  EXPECT_EQ(Explain(large).cause, "/ls/local/tree/state would exceed 256 KiB");
}

TEST_F(FencingTest, ASequencerNeedsOnlyTheRootOrTheLockToBeReadable) {
  Lock lock = Acquire(ann_);
  const std::string sequencer = wired_.Await(lock.SequencerAsync()).value();
  ForbidReading("/ls/local");
  EXPECT_EQ(WordOf(bob_.WriteAsync(kFencedFile, "2", {.sequencer = sequencer})), "ok");
  EXPECT_EQ(WordOf(Batch().IfHeld(sequencer).Otherwise().Remove(kFencedFile).CommitAsync(bob_)), "permission_denied");
  ASSERT_EQ(WordOf(bob_.RemoveAsync(kFenceLock, {.force = true})), "ok");
  EXPECT_EQ(WordOf(bob_.WriteAsync(kFencedFile, "3", {.sequencer = sequencer})), "sequencer_invalid");
  EXPECT_EQ(State(), "2");
}

TEST_F(FencingTest, AWriteUnderTheSessionsOwnLockCostsOneEntryAndLeavesItsHandleUnguarded) {
  Handle handle = wired_.Await(Handle::OpenAsync(ann_, kFenceLock, {.create = Create::kMust})).value();
  Lock lock = wired_.Await(handle.AcquireAsync()).value();
  EXPECT_EQ(EntriesOf([&] { EXPECT_EQ(WordOf(Batch().IfHeld(lock).Write(kFencedFile, "2").CommitAsync(ann_)), "ok"); }), 1U);
  ASSERT_EQ(WordOf(lock.ReleaseAsync()), "ok");
  EXPECT_EQ(WordOf(handle.WriteAsync("free")), "ok");
}

TEST_F(FencingTest, ConditionsByPathCompareTheNodeThatCommitFinds) {
  const auto commit = [&](Batch batch) { return WordOf(batch.Add(kFencedFile, 1).CommitAsync(bob_)); };
  EXPECT_EQ(commit(Batch().IfUnchanged(kFencedFile, 1).IfContains(kFencedFile, "1")), "ok");
  EXPECT_EQ(commit(Batch().IfUnchanged(kFencedFile, 1)), "guard_failed");
  EXPECT_EQ(commit(Batch().IfContains(kFencedFile, "1")), "guard_failed");
  EXPECT_EQ(commit(Batch().IfContains("/ls/local/none", "")), "not_found");
  EXPECT_EQ(commit(Batch().IfUnchanged("no path", 1)), "bad_path");
  EXPECT_EQ(State(), "2");
  wired_.Settle();
  EXPECT_EQ(wired_.CountHandles(), 0U);
}

TEST_F(FencingTest, AFenceDoesNotChangeWhichConditionAnErrorNames) {
  const Lock lock = Acquire(ann_);
  const Batch batch = Batch().IfAbsent(kFencedFile).IfAbsent(kFencedTree).IfHeld(lock).Remove(kFencedFile);
  EXPECT_EQ(Explain(wired_.Await(batch.CommitAsync(ann_)).status()).cause, "/ls/local/tree/state does not satisfy the guard");
}

TEST_F(FencingTest, ALockByPathCostsTwoEntriesAndIsFreeWhenReleaseReturns) {
  const auto lock_and_release = [&] {
    Lock lock = Acquire(ann_);
    EXPECT_EQ(WordOf(lock.ReleaseAsync()), "ok");
    EXPECT_EQ(wired_.CountHandles(), 0U);
  };
  EXPECT_EQ(EntriesOf(lock_and_release), 2U);
}

TEST_F(FencingTest, ManyBatchesWithManyConditionsByPathLeaveTheSessionRoomForItsCalls) {
  std::vector<Pending<Batch::Result>> commits;
  for (int i = 0; i < 20; ++i) {
    const std::string own = "/ls/local/own" + std::to_string(i);
    ASSERT_EQ(WordOf(ann_.WriteAsync(own, "1")), "ok");
  }
  for (int i = 0; i < 20; ++i) {
    Batch conditions;
    for (int condition = 0; condition < 64; ++condition) conditions.IfContains("/ls/local/own" + std::to_string(i), "1");
    commits.push_back(conditions.CommitAsync(ann_));
  }
  for (const Pending<Batch::Result>& commit : commits) EXPECT_EQ(WordOf(commit), "ok");
}

TEST_F(FencingTest, OfSeveralMissingNodesAnErrorNamesTheFirst) {
  const Batch batch = Batch().IfContains(kFencedFile, "1").IfContains("/ls/local/first", "").IfContains("/ls/local/second", "");
  EXPECT_TRUE(Explain(wired_.Await(batch.CommitAsync(ann_)).status()).cause.starts_with("/ls/local/first "));
  wired_.Settle();
  EXPECT_EQ(wired_.CountHandles(), 0U);
}

TEST_F(FencingTest, ASessionLeavesAtOnceUnlessItHoldsALock) {
  for (const bool holds : {false, true}) {
    Session eve = wired_.Open("eve");
    LeaveAtOnce(eve);
    const std::optional<Lock> lock = holds ? std::optional(Acquire(eve)) : std::nullopt;
    wired_.loop().Cut("eve", true);
    eve.CloseAsync();
    wired_.Pass(absl::Milliseconds(1));
    EXPECT_EQ(eve.state() == SessionState::kEnded, !holds);
    wired_.loop().Cut("eve", false);
  }
}

TEST_F(FencingTest, ReleaseGivesUpNoEarlierWriteOfTheHolder) {
  for (const bool batch : {false, true}) {
    Lock lock = Acquire(ann_);
    ASSERT_EQ(WordOf(lock.SequencerAsync()), "ok");
    std::optional<Pending<Batch::Result>> committed;
    std::optional<Pending<void>> written;
    batch ? void(committed = Batch().IfHeld(lock).Write(kFencedFile, "2").CommitAsync(ann_))
          : void(written = lock.WriteAsync("last"));
    EXPECT_EQ(WordOf(lock.ReleaseAsync()), "ok");
    EXPECT_EQ(batch ? WordOf(*committed) : WordOf(*written), "ok");
  }
}

TEST_F(FencingTest, ReleaseWaitsForTheCellThroughAJeopardy) {
  for (const auto& [outage, word] : std::map<int, std::string>{{0, "ok"}, {100, "session_expired"}}) {
    Session eve = wired_.Open("eve", {.timeout = absl::Seconds(200)});
    Lock lock = Acquire(eve);
    wired_.loop().Cut("eve", true);
    std::optional<absl::Status> released;
    lock.ReleaseAsync().Then([&released](const absl::Status& status) { released = status; });
    wired_.Pass(absl::Seconds(5));
    wired_.loop().cell().Restart();  // The new master starts the lease anew.
    wired_.loop().RunUntil([&] { return eve.state() == SessionState::kJeopardy; }, 20 * kSecond);
    wired_.Pass(absl::Milliseconds(1));
    EXPECT_EQ(released, std::nullopt);
    wired_.CutFor("eve", absl::Seconds(outage));
    wired_.Pass(absl::Seconds(5));
    ASSERT_TRUE(released.has_value());
    EXPECT_EQ(released->ok() ? "ok" : Explain(*released).word, word);
    EXPECT_TRUE(IsFree());
  }
}

TEST_F(FencingTest, ReleaseReportsALockWhoseFileWasRemoved) {
  Lock lock = Acquire(ann_);
  ASSERT_EQ(WordOf(bob_.RemoveAsync(kFenceLock, {.force = true})), "ok");
  EXPECT_EQ(WordOf(lock.ReleaseAsync()), "removed");
}

// [C-49]
TEST_F(FencingTest, ACachedLockCostsNoEntryUntilAnotherSessionWantsIt) {
  Session eve = wired_.Open("eve", {.cache_locks = true});
  Handle handle = wired_.Await(Handle::OpenAsync(eve, kFenceLock, {.create = Create::kMust})).value();
  Lock first = wired_.Await(handle.AcquireAsync()).value();
  const std::string sequencer = wired_.Await(first.SequencerAsync()).value();
  const auto lock_again = [&] {
    ASSERT_EQ(WordOf(first.ReleaseAsync()), "ok");
    EXPECT_EQ(wired_.Await(handle.AcquireAsync())->fence(), first.fence());
  };
  EXPECT_EQ(EntriesOf(lock_again), 0U);
  EXPECT_EQ(WordOf(bob_.CheckAsync(sequencer)), "ok");
  EXPECT_EQ(WordOf(Batch().IfHeld(first).Write(kFencedFile, "2").CommitAsync(eve)), "lock_lost");
  EXPECT_GT(Acquire(bob_).fence(), first.fence());
  EXPECT_EQ(WordOf(bob_.CheckAsync(sequencer)), "sequencer_invalid");
}

TEST_F(FencingTest, ALockByPathOrWithALockDelayIsNotCached) {
  Session eve = wired_.Open("eve", {.cache = true, .cache_locks = true});
  for (const bool busy : {false, true}) {
    Lock lock = Acquire(eve);
    if (busy) lock.WriteAsync("last");
    ASSERT_EQ(WordOf(lock.ReleaseAsync()), "ok");
    EXPECT_EQ(wired_.CountHandles(), 0U) << busy;
  }
  Handle handle = wired_.Await(Handle::OpenAsync(eve, kFenceLock, {.lock_delay = absl::Seconds(1)})).value();
  Lock delayed = wired_.Await(handle.AcquireAsync()).value();
  ASSERT_EQ(WordOf(delayed.ReleaseAsync()), "ok");
  EXPECT_TRUE(IsFree());
}

}  // namespace
}  // namespace bramah
