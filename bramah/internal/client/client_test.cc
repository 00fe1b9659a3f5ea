// The library as programs use it, with a real cell over loopback.
#include "bramah/client.h"

#include <algorithm>
#include <atomic>
#include <future>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "bramah/testing/library_cell.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

TEST_F(LibraryCell, FilesAreWrittenReadAndRemoved) {
  Session session = Open();
  EXPECT_EQ(session.state(), SessionState::kActive);
  const absl::StatusOr<uint64_t> first = session.Write("/ls/local/motd", "hello");
  ASSERT_TRUE(first.ok()) << first.status();
  const absl::StatusOr<File> file = session.Read("/ls/local/motd");
  ASSERT_TRUE(file.ok()) << file.status();
  EXPECT_EQ(file->contents, "hello");
  EXPECT_EQ(file->generation, *first);
  EXPECT_TRUE(session.Write("/ls/local/motd", "again", {.generation = *first}).ok());
  EXPECT_TRUE(absl::IsAborted(session.Write("/ls/local/motd", "late", {.generation = *first}).status()));
  EXPECT_TRUE(session.Remove("/ls/local/motd").ok());
  EXPECT_TRUE(absl::IsNotFound(session.Read("/ls/local/motd").status()));
}

TEST_F(LibraryCell, ALockHasOneHolderAndARisingFence) {
  Session ann = Open();
  Session bob = Open();
  std::optional<Lock> first = *ann.Acquire("/ls/local/job");
  EXPECT_TRUE(first->held());
  EXPECT_GT(first->certain_for(), absl::ZeroDuration());
  const absl::Status refused = bob.Acquire("/ls/local/job", {.timeout = absl::ZeroDuration()}).status();
  EXPECT_EQ(refused.message(), "/ls/local/job is locked by another session; wait longer");
  std::thread waits([&bob, fence = first->fence()] {
    const absl::StatusOr<Lock> second = bob.Acquire("/ls/local/job", {.timeout = absl::InfiniteDuration()});
    ASSERT_TRUE(second.ok()) << second.status();
    EXPECT_GT(second->fence(), fence);
  });
  first.reset();
  waits.join();
}

TEST_F(LibraryCell, AnAskedForLockDelayIsForLostLocksOnly) {
  Session session = Open();
  const LockOptions slow{.lock_delay = absl::Minutes(1), .timeout = absl::ZeroDuration()};
  { ASSERT_TRUE(session.Acquire("/ls/local/job", slow).ok()); }
  const absl::StatusOr<Lock> again = session.Acquire("/ls/local/job", slow);
  EXPECT_TRUE(again.ok()) << again.status();
}

TEST_F(LibraryCell, ALockEndsWithItsSession) {
  Session session = Open();
  absl::StatusOr<Lock> lock = session.Acquire("/ls/local/job");
  ASSERT_TRUE(lock.ok()) << lock.status();
  EXPECT_TRUE(session.Close().ok());
  EXPECT_EQ(session.state(), SessionState::kEnded);
  EXPECT_FALSE(lock->held());
  EXPECT_TRUE(absl::IsFailedPrecondition(lock->Release())) << "it outlives the session, and says so";
}

TEST_F(LibraryCell, AClosedSessionSaysSoWhateverItIsAsked) {
  Session session = Open();
  Session moved = Open();
  const Session taken = std::move(moved);
  Told told;
  EXPECT_TRUE(session.Close().ok());
  for (Session* gone : {&session, &moved}) {  // NOLINT(bugprone-use-after-move): it must not end the program
    EXPECT_TRUE(absl::IsFailedPrecondition(gone->Read("/ls/local/a").status()));
    EXPECT_TRUE(absl::IsFailedPrecondition(gone->Write("/ls/local/a", "1").status()));
    EXPECT_TRUE(absl::IsFailedPrecondition(gone->Acquire("/ls/local/a").status()));
    EXPECT_TRUE(absl::IsFailedPrecondition(gone->Close()));
    const Subscription none = gone->Follow("/ls/local/a", told.Listener());
    EXPECT_EQ(told.Next(), "FAILED_PRECONDITION");
    EXPECT_EQ(gone->status().state, SessionState::kEnded);
  }
  EXPECT_EQ(session.status().why, "this program closed the session; open another");
}

TEST_F(LibraryCell, AHolderIsWarnedBeforeItsLockIsUncertain) {
  Session session = Open();
  absl::StatusOr<Lock> lock = session.Acquire("/ls/local/job");
  ASSERT_TRUE(lock.ok()) << lock.status();
  Told told;
  lock->WarnBefore(absl::ZeroDuration(), [&told] { told.Say("lost"); });
  lock->WarnBefore(absl::Hours(1), [&told] { told.Say("soon"); });
  EXPECT_EQ(told.Next(), "soon") << "no lease is that long";
  EXPECT_EQ(session.status().state, SessionState::kActive);
  Stop(1);
  EXPECT_EQ(told.Next(), "lost");
  EXPECT_FALSE(lock->held());
  EXPECT_EQ(session.status().state, SessionState::kJeopardy);
  EXPECT_GT(session.status().left, absl::Seconds(10));
  EXPECT_EQ(session.status().why, "no master answers; see 'bramah status'");
}

TEST_F(LibraryCell, ALaterLifeTakesOverWhatAnEarlierOneHad) {
  Session first = Open();
  const absl::StatusOr<Lock> lock = first.Acquire("/ls/local/job");
  ASSERT_TRUE(lock.ok()) << lock.status();
  Options options{.endpoints = endpoints_, .principal = "ann", .takes_over = first.token(), .former_is_gone = true};
  absl::StatusOr<Session> second = Session::Open(options);
  ASSERT_TRUE(second.ok()) << second.status();
  EXPECT_TRUE(second->Acquire("/ls/local/job", {.timeout = absl::ZeroDuration()}).ok());
  // As a release wrote it that had numbers and no words.
  const std::string token = second->token();
  const std::string numbers = token.substr(token.find_first_of("0123456789"));
  options.takes_over = numbers.substr(0, 16) + "-" + numbers.substr(17, 16) + "-" + numbers.substr(33);
  absl::StatusOr<Session> third = Session::Open(options);
  ASSERT_TRUE(third.ok()) << third.status();
  EXPECT_TRUE(third->Acquire("/ls/local/job", {.timeout = absl::ZeroDuration()}).ok());
  for (const std::string& wrong : {std::string("a-b"), token.substr(1), options.takes_over + "0"}) {
    options.takes_over = wrong;
    EXPECT_EQ(Explain(Session::Open(options).status()).word, "bad_token") << wrong;
  }
}

TEST_F(LibraryCell, AnAbandonedSessionIsLeftToItsLease) {
  Session session = Open();
  const absl::StatusOr<Lock> lock = session.Acquire("/ls/local/job");
  ASSERT_TRUE(lock.ok()) << lock.status();
  EXPECT_EQ(session.id().size(), 16u);
  Pending<Lock> waits = session.AcquireAsync("/ls/local/job", {.timeout = absl::InfiniteDuration()});
  Told told;
  const Subscription subscription = session.Follow("/ls/local/job", told.Listener());
  EXPECT_EQ(told.Next(), "");
  session.Abandon();
  EXPECT_FALSE(lock->held());
  EXPECT_EQ(session.state(), SessionState::kEnded);
  EXPECT_TRUE(absl::IsFailedPrecondition(waits.Get().status()));
  EXPECT_EQ(told.Next(), "FAILED_PRECONDITION");
  Session other = Open();
  EXPECT_EQ(Explain(other.Acquire("/ls/local/job", {.timeout = absl::ZeroDuration()}).status()).word, "lock_conflict");
  EXPECT_TRUE(other.Acquire("/ls/local/job", {.timeout = absl::InfiniteDuration()}).ok()) << "its lease has run out";
}

TEST_F(LibraryCell, WhoWaitsForALockInVainIsToldWhatKeepsIt) {
  Session session = Open();
  const absl::StatusOr<Lock> lock = session.Acquire("/ls/local/job");
  ASSERT_TRUE(lock.ok()) << lock.status();
  const auto word = [&session](const LockOptions& options) {
    return Explain(session.Acquire("/ls/local/job", options).status()).word;
  };
  EXPECT_EQ(word({.timeout = absl::Seconds(2)}), "lock_timeout");
  EXPECT_EQ(word({.permits = 2}), "other_permits");
}

TEST_F(LibraryCell, ARefusalHasAWordACauseAndARemedy) {
  Session session = Open();
  const Explanation missing = Explain(session.Read("/ls/local/a; b").status());
  EXPECT_EQ(missing.word, "not_found");
  EXPECT_EQ(missing.cause, "/ls/local/a; b does not exist, or its directory does not");
  EXPECT_EQ(missing.remedy, "create it, and its directory first");
  const Explanation other = Explain(Session::Open({.endpoints = endpoints_, .cell = "elsewhere"}).status());
  EXPECT_EQ(other.word, "wrong_cell");
  EXPECT_EQ(Explain(absl::UnknownError("no idea")).cause, "no idea");
  EXPECT_EQ(Explain(absl::UnknownError("no idea")).word, "");
}

TEST_F(LibraryCell, StaleReadsNeedNoSession) {
  Session session = Open();
  ASSERT_TRUE(session.Write("/ls/local/a", "12345").ok());
  Session reader = *Session::Open({.endpoints = endpoints_, .only_stale = true});
  uint64_t as_of = 0;
  EXPECT_EQ(reader.Read("/ls/local/a", {.stale = true, .as_of = &as_of})->contents, "12345");
  EXPECT_GT(as_of, 0u);
  EXPECT_EQ(reader.GetStat("/ls/local/a", {.stale = true})->size, 5u);
  EXPECT_EQ(reader.List("/ls/local", {.stale = true})->size(), 1u);
  EXPECT_TRUE(absl::IsNotFound(reader.Read("/ls/local/b", {.stale = true}).status()));
  EXPECT_TRUE(absl::IsFailedPrecondition(reader.Read("/ls/local/a").status()));
}

TEST_F(LibraryCell, AServerChecksWhoActsForTheHolder) {
  Session holder = Open();
  Session server = Open();
  absl::StatusOr<Lock> lock = holder.Acquire("/ls/local/job");
  ASSERT_TRUE(lock.ok()) << lock.status();
  const absl::StatusOr<std::string> sequencer = lock->Sequencer();
  ASSERT_TRUE(sequencer.ok()) << sequencer.status();
  EXPECT_TRUE(server.Check(*sequencer).ok());
  EXPECT_TRUE(absl::IsInvalidArgument(server.Check("forged")));
  EXPECT_TRUE(lock->Release().ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(server.Check(*sequencer)));
}

TEST_F(LibraryCell, DirectoriesAreListedAndAnyReplicaReads) {
  Session session = Open();
  ASSERT_TRUE(session.Write("/ls/local/a", "12345").ok());
  const absl::StatusOr<std::vector<Entry>> entries = session.List("/ls/local/");
  ASSERT_TRUE(entries.ok()) << entries.status();
  const auto a = std::find_if(entries->begin(), entries->end(), [](const Entry& entry) { return entry.name == "a"; });
  ASSERT_NE(a, entries->end());
  EXPECT_EQ(a->size, 5u);
  EXPECT_EQ(session.GetStat("/ls/local/a")->size, 5u);
  EXPECT_TRUE(session.GetStat("/ls/local/")->directory);
  EXPECT_EQ(session.Read("/ls/local/a", {.stale = true})->contents, "12345");
}

TEST_F(LibraryCell, ASemaphoreHasAsManyHoldersAsPermits) {
  Session session = Open();
  const LockOptions two{.permits = 2, .timeout = absl::ZeroDuration()};
  const absl::StatusOr<Lock> first = session.Acquire("/ls/local/seats", two);
  const absl::StatusOr<Lock> second = session.Acquire("/ls/local/seats", two);
  ASSERT_TRUE(first.ok() && second.ok()) << second.status();
  EXPECT_NE(first->permit(), second->permit());
  EXPECT_FALSE(session.Acquire("/ls/local/seats", two).ok());
}

TEST_F(LibraryCell, CallbacksMayAskOnButNotBlock) {
  Session session = Open();
  std::promise<std::string> heard;
  session.WriteAsync("/ls/local/a", "1").Then([&](const absl::StatusOr<uint64_t>& written) {
    EXPECT_TRUE(written.ok()) << written.status();
    EXPECT_TRUE(absl::IsFailedPrecondition(session.Read("/ls/local/a").status())) << "it would wait for itself";
    session.ReadAsync("/ls/local/a").Then([&](const absl::StatusOr<File>& file) { heard.set_value(file->contents); });
  });
  EXPECT_EQ(heard.get_future().get(), "1");
}

TEST_F(LibraryCell, AFileIsFollowedFromBeforeItIsMadeUntilTheSessionEnds) {
  Session reader = Open();
  Session writer = Open();
  Told told;
  const Subscription subscription = reader.Follow("/ls/local/config", told.Listener());
  EXPECT_EQ(told.Next(), "NOT_FOUND");
  EXPECT_TRUE(writer.Write("/ls/local/config", "a").ok());
  EXPECT_EQ(told.Next(), "a");
  EXPECT_TRUE(writer.Write("/ls/local/config", "b").ok());
  EXPECT_EQ(told.Next(), "b");
  EXPECT_TRUE(writer.Remove("/ls/local/config").ok());
  EXPECT_EQ(told.Next(), "NOT_FOUND");
  EXPECT_TRUE(writer.Write("/ls/local/config", "c").ok());
  EXPECT_EQ(told.Next(), "c");
  EXPECT_TRUE(reader.Close().ok());
  EXPECT_EQ(told.Next(), "FAILED_PRECONDITION");
}

TEST_F(LibraryCell, ACounterNeverPassesItsBounds) {
  Session session = Open();
  ASSERT_TRUE(session.Write("/ls/local/stock", "10").ok());
  std::atomic<int> sold = 0;
  std::vector<std::thread> buyers;
  for (int buyer = 0; buyer < 4; ++buyer) {
    buyers.emplace_back([&] {
      for (int i = 0; i < 5; ++i) sold += session.Add("/ls/local/stock", -1, {.least = 0}).ok() ? 1 : 0;
    });
  }
  for (std::thread& buyer : buyers) buyer.join();
  EXPECT_EQ(sold, 10);
  uint64_t generation = 0;
  EXPECT_EQ(*session.Add("/ls/local/stock", 1, {}, &generation), 1);
  EXPECT_EQ(generation, 12u) << "it was made, and written eleven times";
  EXPECT_EQ(*session.Add("/ls/local/stock", -1), 0);
  EXPECT_TRUE(absl::IsOutOfRange(session.Add("/ls/local/stock", -1, {.least = 0}).status()));
}

TEST_F(LibraryCell, ALeaderSaysWhereItIsAndOthersHearIt) {
  Session session = Open();
  Told told;
  const Subscription subscription = session.Follow("/ls/local/leader", told.Listener());
  EXPECT_EQ(told.Next(), "NOT_FOUND");
  absl::StatusOr<Lock> leadership = session.Acquire("/ls/local/leader");
  ASSERT_TRUE(leadership.ok()) << leadership.status();
  EXPECT_TRUE(leadership->Write("10.0.0.1:80").ok());
  while (told.Next() != "10.0.0.1:80") {
  }
  EXPECT_TRUE(leadership->Release().ok());
  EXPECT_TRUE(absl::IsFailedPrecondition(leadership->Write("10.0.0.1:80")));
}

// A coroutine that nobody waits for.
struct Detached {
  struct promise_type {
    Detached get_return_object() { return {}; }
    std::suspend_never initial_suspend() noexcept { return {}; }
    std::suspend_never final_suspend() noexcept { return {}; }
    void return_void() {}
    void unhandled_exception() {}
  };
};

Detached CopyFile(Session& session, std::promise<std::string>& done) {
  const absl::StatusOr<File> file = co_await session.ReadAsync("/ls/local/a");
  const absl::StatusOr<uint64_t> written = co_await session.WriteAsync("/ls/local/b", file->contents);
  EXPECT_TRUE(written.ok());
  const absl::StatusOr<File> copy = co_await session.ReadAsync("/ls/local/b");
  done.set_value(copy.ok() ? copy->contents : copy.status().ToString());
}

TEST_F(LibraryCell, CoroutinesAwaitWhatIsPending) {
  Session session = Open();
  ASSERT_TRUE(session.Write("/ls/local/a", "text").ok());
  std::promise<std::string> done;
  CopyFile(session, done);
  EXPECT_EQ(done.get_future().get(), "text");
}

TEST_F(LibraryCell, ManyThreadsShareASession) {
  Session session = Open();
  std::vector<std::thread> threads;
  for (int thread = 0; thread < 8; ++thread) {
    threads.emplace_back([&session, path = "/ls/local/file-" + std::to_string(thread)] {
      for (int i = 0; i < 20; ++i) {
        ASSERT_TRUE(session.Write(path, std::to_string(i)).ok());
        ASSERT_EQ(session.Read(path)->contents, std::to_string(i));
      }
    });
  }
  for (std::thread& thread : threads) thread.join();
}

TEST(ClientLibrary, SaysWhatIsWrongWithItsOptions) {
  EXPECT_EQ(Session::Open({.endpoints = {"nowhere"}}).status().message(), "'nowhere' is not an endpoint; write host:port");
  const absl::Status status = Session::Open({.endpoints = {"127.0.0.1:1"}, .timeout = absl::Milliseconds(50)}).status();
  EXPECT_TRUE(absl::IsDeadlineExceeded(status)) << status;
  EXPECT_EQ(Explain(status).cause, "no master answered at 127.0.0.1:1 within 50ms");
}

// That these deadlines fire on the real loop. SimulationTest.OpenEndsAtTheEarliestDeadlineThatApplies checks exactly when.
TEST(ClientLibrary, AllCallsTogetherMayTakeNoLongerThanTheirTotal) {
  Options options{.endpoints = {"127.0.0.1:1"}, .timeout = absl::InfiniteDuration(), .total_timeout = absl::Milliseconds(50)};
  EXPECT_TRUE(absl::IsDeadlineExceeded(Session::Open(options).status()));
  options.total_timeout = absl::InfiniteDuration();
  options.open_timeout = absl::Milliseconds(50);
  EXPECT_TRUE(absl::IsDeadlineExceeded(Session::Open(options).status()));
}

}  // namespace
}  // namespace bramah
