// The library with real threads and processes: executors, cancellation, destruction during callbacks, coroutines and fork.
#include <fcntl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include <atomic>
#include <future>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "asio/post.hpp"
#include "asio/thread_pool.hpp"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/session_keeper.h"
#include "bramah/testing/library_cell.h"
#include "bramah/tree_cache.h"

namespace bramah {
namespace {

class LibraryThreadsTest : public LibraryCell {
 protected:
  Options OnPool() {
    return {.endpoints = endpoints_, .executor = [this](std::function<void()> work) { asio::post(pool_, std::move(work)); }};
  }
  void TearDown() override {
    pool_.join();
    LibraryCell::TearDown();
  }

  asio::thread_pool pool_{3};
};

TEST_F(LibraryThreadsTest, AnotherThreadCancelsABlockedWait) {
  Session holder = Open();
  Session waiter = Open();
  Told asked;
  Handle file = Handle::Open(holder, "/ls/local/l",
                             {.create = Create::kMust, .events = kLockRequested, .on_event = [&](Event) { asked.Say("asked"); }})
                    .value();
  const Lock lock = file.Acquire().value();
  Pending<Lock> wait = waiter.AcquireAsync("/ls/local/l", {.timeout = absl::InfiniteDuration()});
  std::thread canceller([&asked, wait] {
    asked.Next();
    wait.Cancel();
  });
  EXPECT_TRUE(absl::IsCancelled(wait.Get().status()));
  canceller.join();
  EXPECT_EQ(waiter.ListLocks("/ls/local").value().at(0).waiter_count, 0U);
}

TEST_F(LibraryThreadsTest, CachedReadsOnManyThreadsNeverMissACompletedWrite) {
  Session writer = Open();
  Session reader = Session::Open({.endpoints = endpoints_, .cache = true}).value();
  Handle file = Handle::Open(reader, "/ls/local/f", {.create = Create::kMust}).value();
  const Lock lock = reader.Acquire("/ls/local/l").value();
  std::atomic<uint64_t> written = 0;
  std::atomic<bool> abandoning = false;
  const auto read_until_the_end = [&](bool by_path) {
    while (true) {
      const uint64_t least = written;
      const absl::StatusOr<File> read = by_path ? reader.Read("/ls/local/f") : file.Read();
      if (!read.ok() && abandoning) return;
      ASSERT_TRUE(read.ok()) << read.status();
      EXPECT_GE(read->generation, least);
      ASSERT_TRUE(lock.held() || abandoning);
    }
  };
  const std::jthread by_path(read_until_the_end, true);
  const std::jthread by_handle(read_until_the_end, false);
  for (int round = 0; round < 20; ++round) {
    written = (round % 2 == 0 ? writer : reader).Write("/ls/local/f", "x").value();
    for (int read = 0; read < 100; ++read) EXPECT_EQ(file.Read().value().generation, written);
  }
  abandoning = true;
  reader.Abandon();
}

TEST_F(LibraryThreadsTest, CallbacksOnAnExecutorMayBlockAndRunOneAtATime) {
  Session session = Session::Open(OnPool()).value();
  std::promise<void> done;
  int64_t latest = 0;  // only the callback uses it
  const Subscription following = session.Follow("/ls/local/n", [&](const absl::StatusOr<File>&) {
    if (latest == 20) return;
    latest = session.Add("/ls/local/n", 1).value_or(20);
    if (latest == 20) done.set_value();
  });
  done.get_future().wait();
  EXPECT_EQ(session.Read("/ls/local/n")->contents, "20");
}

TEST_F(LibraryThreadsTest, NoCallbackRunsAfterItsSubscriptionWasDestroyedOnAnotherThread) {
  for (const Options& options : {Options{.endpoints = endpoints_}, OnPool()}) {
    Session session = Session::Open(options).value();
    for (int i = 0; i < 40; ++i) {
      int told = 0;  // ThreadSanitizer reports a callback that is not ordered before the end of this
      {
        const Subscription following = session.Follow("/ls/local/f", [&told](const auto&) { ++told; });
        for (int write = 0; write <= i % 4; ++write) ASSERT_TRUE(session.Write("/ls/local/f", "x").ok());
      }
      const int at_the_end = std::exchange(told, 0);
      ASSERT_TRUE(session.RemoveIf("/ls/local/f", session.GetStat("/ls/local/f")->generation).ok());
      EXPECT_EQ(told, 0) << "after " << at_the_end;
    }
  }
}

TEST_F(LibraryThreadsTest, AKeeperIsUsedFromManyThreadsWhileItRenewsItsSession) {
  Options options = OnPool();
  options.lease = absl::Seconds(30);
  SessionKeeper keeper = SessionKeeper::Start(options).value();
  Told led;
  Told leaders;
  const Subscription candidate = keeper.Lead(
      "/ls/local/app/primary", "a", [&](const Leadership& lock) { led.Say(lock.ok() ? "elected" : "lost"); }, {.parents = true});
  const Subscription member = keeper.Join("/ls/local/app/members", "a");
  const Subscription following = keeper.FollowLeader("/ls/local/app/primary", [&](const absl::StatusOr<Leader>& leader) {
    if (leader.ok()) leaders.Say(leader->address);
  });
  const Subscription states = keeper.FollowState([](const SessionStatus&) {});
  TreeCache tree(keeper, "/ls/local/app", [](const std::string&, const auto&) {});
  std::atomic<bool> over = false;
  const auto use = [&] {
    while (!over) {
      const absl::StatusOr<std::shared_ptr<Session>> session = keeper.GetSession();
      if (session.ok()) MakeDirectories(**session, "/ls/local/app/a/b").IgnoreError();
      tree.AwaitLoaded().IgnoreError();
      EXPECT_LE(tree.All().size(), 5U) << tree.status() << keeper.status().why;
    }
  };
  std::thread first(use);
  std::thread second(use);
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(led.Next(), "elected");
    EXPECT_EQ(leaders.Next(), "a");
    keeper.Renew();
    EXPECT_EQ(led.Next(), "lost");
  }
  over = true;
  first.join();
  second.join();
}

// The exit code of a child that runs `work`.
template <class Work>
int InChild(const Work& work) {
  const pid_t child = fork();
  if (child == 0) _exit(work());
  int how = 0;
  waitpid(child, &how, 0);
  return WIFEXITED(how) ? WEXITSTATUS(how) : -1;
}

TEST_F(LibraryThreadsTest, AChildHoldsNothingOfItsParentAndLeavesItAlone) {
  std::optional<Session> session = Open();
  std::optional<Lock> lock = session->Acquire("/ls/local/l").value();
  Pending<Lock> wait = session->AcquireAsync("/ls/local/l", {.timeout = absl::InfiniteDuration()});
  const int code = InChild([&] {
    if (lock->held() || session->state() != SessionState::kEnded) return 1;
    if (Explain(session->Read("/ls/local/l").status()).word != "inherited" || wait.Get().ok()) return 2;
    if (Explain(SetTreeAcl(*session, "/ls/local/l", {.read = "nobody"}).status()).word != "inherited") return 3;
    if (Explain(RemoveTree(*session, "/ls/local/l").status()).word != "inherited") return 4;
    lock.reset();
    session.reset();
    return 0;
  });
  EXPECT_EQ(code, 0);
  EXPECT_TRUE(lock->Write("still mine").ok());
}

// ThreadSanitizer does not let the child of a process with threads start any, and UBSan needs descriptors of its own.
#if !defined(__has_feature)
#define BRAMAH_UNSANITIZED
#elif !__has_feature(thread_sanitizer) && !__has_feature(address_sanitizer)
#define BRAMAH_UNSANITIZED
#endif
#ifdef BRAMAH_UNSANITIZED
TEST_F(LibraryThreadsTest, AChildOpensASessionOfItsOwn) {
  Session session = Open();
  EXPECT_EQ(InChild([this] { return Open().Write("/ls/local/f", "of the child").ok() ? 0 : 1; }), 0);
  EXPECT_EQ(session.Read("/ls/local/f")->contents, "of the child");
}

TEST_F(LibraryThreadsTest, OpenFailsWithoutDescriptorsAndWorksOnceTheyAreFree) {
  for (int spare = 0; spare < 5; ++spare) {
    const int code = InChild([&] {
      const rlimit few{256, 256};
      setrlimit(RLIMIT_NOFILE, &few);
      std::vector<int> taken;
      for (int fd = 0; (fd = open("/dev/null", O_RDONLY | O_CLOEXEC)) >= 0;) taken.push_back(fd);
      for (int i = 0; i < spare; ++i) close(taken.at(static_cast<size_t>(i)));
      const absl::Status status = Session::Open({.endpoints = endpoints_, .timeout = absl::Milliseconds(200)}).status();
      // The event loop needs at least two descriptors. With a few more, the socket may be the one that is missing.
      const bool is_named = absl::IsResourceExhausted(status) && Explain(status).word == "no_resources";
      if (!is_named && (spare < 2 || !status.ok())) return 1;
      for (size_t i = static_cast<size_t>(spare); i < taken.size(); ++i) close(taken[i]);
      return Session::Open({.endpoints = endpoints_}).ok() ? 0 : 2;
    });
    EXPECT_EQ(code, 0) << spare;
  }
}

TEST_F(LibraryThreadsTest, AfterAllDescriptorsAreClosedOldCallsFailAndANewSessionWorks) {
  const int code = InChild([this] {
    Session session = Open();
    const Lock lock = session.Acquire("/ls/local/l").value();
    Pending<Lock> wait = session.AcquireAsync("/ls/local/l", {.timeout = absl::InfiniteDuration()});
    if (!session.Write("/ls/local/f", "").ok()) return 1;
    closefrom(3);
    if (Explain(wait.Get().status()).word != "inherited" || lock.held()) return 2;
    return Open().Read("/ls/local/f").ok() ? 0 : 3;
  });
  EXPECT_EQ(code, 0);
}

// The limit does not bind root.
TEST_F(LibraryThreadsTest, ALackOfThreadsIsTheErrorOfOneCall) {
  const int code = InChild([this] {
    Session session = Open();
    const rlimit none{0, 0};
    if (setrlimit(RLIMIT_NPROC, &none) != 0 || (geteuid() == 0 && setuid(65533) != 0)) return 0;
    const absl::Status status =
        Session::Open({.endpoints = {"localhost" + endpoints_[0].substr(endpoints_[0].rfind(':'))}, .timeout = absl::Seconds(2)})
            .status();
    if (std::string(status.message()).find("no thread left") == std::string::npos) return 1;
    return session.Write("/ls/local/f", "").ok() ? 0 : 2;
  });
  EXPECT_EQ(code, 0);
}
#endif

struct Coroutine {
  struct promise_type {
    static Coroutine get_return_object() { return {}; }
    static std::suspend_never initial_suspend() { return {}; }
    static std::suspend_never final_suspend() noexcept { return {}; }
    void return_void() {}
    static void unhandled_exception() { std::terminate(); }
  };
};

Coroutine AwaitManyThatAreReady(Session* session, std::promise<int>* refused) {
  int count = 0;
  for (int i = 0; i < 200'000; ++i) {
    const absl::StatusOr<Handle> handle = co_await Handle::OpenAsync(*session, "no path");
    count += handle.ok() ? 0 : 1;
  }
  refused->set_value(count);
}

TEST_F(LibraryThreadsTest, AwaitingReadyResultsWithDefaultOptionsTakesNoStack) {
  Session session = Open();
  std::promise<int> refused;
  AwaitManyThatAreReady(&session, &refused);
  EXPECT_EQ(refused.get_future().get(), 200'000);
}

Coroutine BlockAfterAwaiting(Session* session, std::promise<bool>* read) {
  const absl::StatusOr<uint64_t> written = co_await session->WriteAsync("/ls/local/f", "x");
  read->set_value(written.ok() && session->Read("/ls/local/f").ok());
}

TEST_F(LibraryThreadsTest, ACoroutineContinuesOnTheExecutor) {
  Session session = Session::Open(OnPool()).value();
  std::promise<bool> read;
  BlockAfterAwaiting(&session, &read);
  EXPECT_TRUE(read.get_future().get());
}

}  // namespace
}  // namespace bramah
