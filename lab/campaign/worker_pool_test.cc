#include "lab/campaign/worker_pool.h"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <map>
#include <utility>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::lab {
namespace {

struct Outcome {
  std::map<uint64_t, std::string> done;
  std::map<uint64_t, std::string> crashed;
};

Outcome RunJobs(uint32_t workers, uint64_t count, std::function<std::string(uint64_t)> work) {
  Outcome outcome;
  uint64_t next = 0;
  PoolJobs jobs;
  jobs.next = [&]() -> std::optional<uint64_t> { return next < count ? std::optional(next++) : std::nullopt; };
  jobs.work = [&work](uint64_t job, JobProgress&) { return work(job); };
  jobs.done = [&](uint64_t job, std::string result) { outcome.done[job] = std::move(result); };
  jobs.failed = [&](uint64_t job, const WorkerEnd& end) {
    outcome.crashed[job] = end.how + (end.kind == WorkerEnd::kKilled ? ", from outside" : "");
  };
  jobs.tick = [] {};
  EXPECT_TRUE(RunPool(workers, jobs));
  return outcome;
}

TEST(WorkerPoolTest, DoesEveryJobOnce) {
  for (const uint32_t workers : {1u, 3u}) {
    const Outcome outcome = RunJobs(workers, 50, [](uint64_t job) { return std::to_string(job * job); });
    ASSERT_EQ(outcome.done.size(), 50u);
    EXPECT_EQ(outcome.done.at(7), "49");
    EXPECT_TRUE(outcome.crashed.empty());
  }
}

TEST(WorkerPoolTest, BlamesTheJobThatCrashedAndGoesOn) {
  const Outcome outcome = RunJobs(2, 20, [](uint64_t job) {
    if (job == 5) raise(SIGKILL);
    if (job == 9) _exit(3);
    return std::string("x");
  });
  EXPECT_EQ(outcome.done.size(), 18u);
  ASSERT_EQ(outcome.crashed.size(), 2u);
  EXPECT_EQ(outcome.crashed.at(5), "signal 9 (Killed), from outside");
  EXPECT_EQ(outcome.crashed.at(9), "exit code 3");
}

TEST(WorkerPoolTest, CarriesLargeAndEmptyResults) {
  const Outcome outcome = RunJobs(2, 4, [](uint64_t job) { return std::string(job % 2 == 0 ? 0 : 5'000'000, 'y'); });
  ASSERT_EQ(outcome.done.size(), 4u);
  EXPECT_EQ(outcome.done.at(0).size(), 0u);
  EXPECT_EQ(outcome.done.at(3).size(), 5'000'000u);
}

TEST(WorkerPoolTest, TellsHowFarAJobCameBeforeItCrashed) {
  WorkerEnd end;
  const auto work = [](JobProgress& progress) -> std::string {
    progress = 42;
    _exit(3);
  };
  EXPECT_EQ(RunIsolated(work, kNever, end), std::nullopt);
  EXPECT_EQ(end.kind, WorkerEnd::kCrashed);
  EXPECT_EQ(end.progress, 42u);
}

TEST(WorkerPoolTest, EndsAJobThatMakesNoProgress) {
  WorkerEnd end;
  const auto work = [](JobProgress&) -> std::string {
    for (;;) pause();
  };
  EXPECT_EQ(RunIsolated(work, kMillisecond, end), std::nullopt);
  EXPECT_EQ(end.kind, WorkerEnd::kHung);
}

TEST(WorkerPoolTest, NeedsNoWorkerForNoJob) {
  const Outcome outcome = RunJobs(4, 0, [](uint64_t) { return std::string(); });
  EXPECT_TRUE(outcome.done.empty());
}

TEST(WorkerPoolTest, OnlyTheSignalsOfFaultyCodeAreCrashes) {
  const std::vector<int> signals = {SIGSEGV, SIGABRT, SIGXCPU, SIGHUP, SIGUSR1, SIGALRM, SIGTERM};
  const Outcome outcome = RunJobs(2, signals.size(), [&signals](uint64_t job) {
    prctl(PR_SET_DUMPABLE, 0);
    signal(signals[job], SIG_DFL);
    return std::to_string(raise(signals[job]));
  });
  for (size_t job = 0; job < signals.size(); ++job) EXPECT_EQ(outcome.crashed.at(job).ends_with("outside"), job >= 2) << job;
}

TEST(WorkerPoolTest, ALackOfMemoryIsNoCrash) {
  EXPECT_TRUE(RunJobs(1, 1, [](uint64_t) { return std::string(size_t{1} << 60, 'x'); }).crashed.at(0).ends_with("outside"));
}

TEST(WorkerPoolTest, ACrashThatANewWorkerDoesNotRepeatIsNotTheJobs) {
  const Outcome outcome = RunJobs(1, 5, [used = false](uint64_t) mutable {
    if (std::exchange(used, true)) _exit(3);
    return std::string();
  });
  EXPECT_EQ(outcome.done.size(), 5U);
  EXPECT_TRUE(outcome.crashed.empty());
}

}  // namespace
}  // namespace bramah::lab
