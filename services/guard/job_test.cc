#include "services/guard/job.h"

#include <algorithm>
#include <csignal>
#include <optional>
#include <vector>

#include "gtest/gtest.h"
#include "rapidcheck.h"
#include "rapidcheck/gtest.h"

namespace bramah::guard {
namespace {

constexpr Duration kJobTick = 50 * kMillisecond;
constexpr Duration kJobLease = 12 * kSecond;

// A job of made-up processes, under a holder that carries out each order at once.
class FakeJob {
 public:
  struct Process {
    bool in_group = true;
    bool is_daemon = false;
    bool obeys = true;  // It ends with its first SIGTERM.
    bool lives = true;
    int terms = 0;
    int others = 0;
    Time termed_at = kNever;
    Time killed_at = kNever;
  };

  // The first process is the command.
  explicit FakeJob(std::vector<Process> all, const JobRules& rules = {})
      : processes(std::move(all)), job(0, rules, GuardTimes::For(kJobLease)) {}

  void Send(int signal, Reach reach) {
    job.Hear(now, signal, Listener::kHolder);
    if (reach != Reach::kNobody) job.Hear(now, signal, Listener::kWitness);
    if (reach == Reach::kEverybody) job.Hear(now, signal, Listener::kWatchdog);
    for (Process& process : processes) {
      if (reach == Reach::kEverybody || (reach == Reach::kGroup && process.in_group)) Signal(process, signal);
    }
  }
  void Exit(size_t process, bool succeeds = true) {
    if (process == 0 && processes[0].lives) succeeded_ = succeeds;
    processes[process].lives = false;
  }
  void Wait(Duration time) {
    for (const Time until = now + time; now < until && !ended_at.has_value(); now += kJobTick) Step();
  }
  bool Works() const {
    return std::ranges::any_of(processes, [](const Process& process) { return process.lives && !process.is_daemon; });
  }
  bool Lives() const { return std::ranges::any_of(processes, &Process::lives); }
  bool succeeded() const { return succeeded_; }

  std::vector<Process> processes;
  Job job;
  Time now = 0;
  bool is_cut_off = false;
  Time lease_end = kJobLease;
  std::optional<Time> ended_at;
  int namings = 0;

 private:
  void Signal(Process& process, int signal) const {
    if (!process.lives) return;
    ++(signal == SIGTERM ? process.terms : process.others);
    if (signal == SIGTERM) process.termed_at = std::min(process.termed_at, now);
    if (signal == SIGTERM && process.obeys) process.lives = false;
  }

  void Step() {
    if (!is_cut_off) lease_end = now + kJobLease;
    Facts facts = {.belief = {lease_end, is_cut_off}};
    if (!processes[0].lives) facts.command = succeeded_ ? Facts::kSucceeded : Facts::kFailed;
    if (!Works()) facts.rest = Lives() ? Facts::kOnlyDaemons : Facts::kNothing;
    const Orders orders = job.Step(now, facts);
    for (const Delivery& delivery : orders.deliveries) {
      for (Process& process : processes) {
        const bool is_meant = delivery.signal == SIGTERM || &process == processes.data();
        if (is_meant && (delivery.skips == Reach::kNobody || !process.in_group)) Signal(process, delivery.signal);
      }
    }
    for (Process& process : processes) {
      if (!orders.kill || !process.lives) continue;
      process.lives = false;
      process.killed_at = now;
    }
    namings += orders.name_awaited ? 1 : 0;
    if (orders.end) ended_at = now;
  }

  bool succeeded_ = false;
};

const FakeJob::Process kStubborn = {.obeys = false};
const FakeJob::Process kStubbornOutside = {.in_group = false, .obeys = false};
const FakeJob::Process kDaemonProcess = {.in_group = false, .is_daemon = true};

TEST(GuardTimesTest, ShrinkWithAShortLeaseOnly) {
  const GuardTimes two = GuardTimes::For(2 * kSecond);
  EXPECT_EQ(two.notice, 500 * kMillisecond);
  EXPECT_LT(two.look, two.margin / 2);
  for (const Duration lease : {Duration{0}, 12 * kSecond, 60 * kSecond}) EXPECT_EQ(GuardTimes::For(lease).notice, 3 * kSecond);
}

TEST(GuardTimesTest, AHolderSleepsLongOnlyWhileNothingIsDue) {
  const GuardTimes times = GuardTimes::For(kJobLease);
  const Facts quiet = {.belief = {kJobLease, false}};
  Job job(0, {.hold_at_most = 5 * kSecond}, times);
  EXPECT_EQ(job.Sleep(0, quiet), kSecond);
  EXPECT_EQ(job.Sleep(4800 * kMillisecond, quiet), 100 * kMillisecond) << "the hold ends in 200 ms";
  EXPECT_EQ(job.Sleep(0, {.belief = {3700 * kMillisecond, false}}), 100 * kMillisecond) << "a notice may be due in 200 ms";
  EXPECT_EQ(job.Sleep(0, {.belief = {0, false}}), times.look);
  EXPECT_EQ(job.Sleep(0, {.belief = quiet.belief, .command = Facts::kFailed}), times.look);
  job.Hear(0, SIGHUP, Listener::kHolder);
  EXPECT_EQ(job.Sleep(0, quiet), times.look);
}

TEST(GuardTimesTest, ALeaseThatOnlyRunsDownGivesNoNotice) {
  const GuardTimes times = GuardTimes::For(kJobLease);
  EXPECT_FALSE(times.IsNoticeDue(kJobLease - 1, {kJobLease, false}));
  EXPECT_TRUE(times.IsNoticeDue(kJobLease, {kJobLease, false}));
  EXPECT_FALSE(times.IsNoticeDue(kJobLease - 3500 * kMillisecond, {kJobLease, true}));
  EXPECT_TRUE(times.IsNoticeDue(kJobLease - 3499 * kMillisecond, {kJobLease, true}));
}

TEST(GuardedJobTest, EachProcessGetsOneSigtermAndOnlyTheCommandAnyOtherSignal) {
  for (const Reach reach : {Reach::kNobody, Reach::kGroup, Reach::kEverybody}) {
    FakeJob fake({kStubbornOutside, kStubborn, kStubbornOutside});
    fake.Send(SIGTERM, reach);
    fake.Send(SIGHUP, Reach::kNobody);
    fake.Wait(60 * kSecond);
    for (const FakeJob::Process& process : fake.processes) {
      EXPECT_TRUE(process.lives);
      EXPECT_EQ(process.terms, 1);
      EXPECT_EQ(process.others, &process == fake.processes.data() ? 1 : 0);
    }
  }
}

TEST(GuardedJobTest, ASignalToTheWatchdogCountsAndOneToTheWitnessDoesNot) {
  FakeJob fake({kStubborn});
  fake.job.Hear(0, SIGTERM, Listener::kWitness);
  fake.Wait(kSecond);
  EXPECT_EQ(fake.processes[0].terms, 0);
  fake.job.Hear(fake.now, SIGTERM, Listener::kWatchdog);
  fake.Wait(kSecond);
  EXPECT_EQ(fake.processes[0].terms, 1);
}

TEST(GuardedJobTest, AfterSigtermOrCtrlCTheRestIsAwaitedUntilAFurtherSignal) {
  for (const int signal : {SIGTERM, SIGINT}) {
    FakeJob fake({kStubborn, kStubborn});
    fake.Exit(0, false);  // The holder may learn of this first.
    fake.Wait(kJobTick);
    fake.Send(signal, Reach::kGroup);
    fake.Wait(30 * kSecond);
    fake.Send(SIGHUP, Reach::kNobody);
    fake.Wait(30 * kSecond);
    EXPECT_TRUE(fake.Lives());
    EXPECT_EQ(fake.namings, 1);
    fake.Send(signal, Reach::kNobody);
    fake.Wait(11 * kSecond);
    EXPECT_TRUE(fake.ended_at.has_value());
    EXPECT_FALSE(fake.job.lost());
  }
}

TEST(GuardedJobTest, AfterSuccessWorkIsAwaitedAndDaemonsAreLeftAlone) {
  FakeJob fake({{}, {}, kDaemonProcess});
  fake.Exit(0);
  fake.Wait(60 * kSecond);
  EXPECT_FALSE(fake.ended_at.has_value());
  fake.Exit(1);
  fake.Wait(kJobTick);
  EXPECT_TRUE(fake.ended_at.has_value());
  EXPECT_EQ(fake.processes[2].terms, 0);
}

TEST(GuardedJobTest, AfterAFailureOrAnElectedCommandTheRestIsStopped) {
  for (const bool stops_rest : {false, true}) {
    FakeJob fake({{}, kStubborn, kDaemonProcess}, {.grace = 4 * kSecond, .stops_rest = stops_rest});
    fake.Exit(0, /*succeeds=*/stops_rest);
    fake.Wait(5 * kSecond);
    EXPECT_TRUE(fake.ended_at.has_value());
    EXPECT_FALSE(fake.Lives());
    EXPECT_EQ(fake.processes[1].killed_at - fake.processes[1].termed_at, 4 * kSecond);
  }
}

TEST(GuardedJobTest, BeforeALossEveryProcessHasTheWholeNoticeEvenIfTheLeaseIsRenewed) {
  FakeJob fake({{}, kStubbornOutside});
  fake.is_cut_off = true;
  fake.Wait(9 * kSecond);
  fake.is_cut_off = false;
  fake.Wait(kJobLease);
  EXPECT_TRUE(fake.job.lost());
  EXPECT_GE(fake.processes[1].killed_at - fake.processes[1].termed_at, 3 * kSecond - kJobTick);
  EXPECT_LT(fake.processes[1].killed_at, kJobLease);
}

TEST(GuardedJobTest, TheHoldHasItsMinimumUntilASignalAndItsMaximum) {
  FakeJob quick({{}}, {.hold_at_least = 60 * kSecond});
  quick.Exit(0);
  quick.Wait(30 * kSecond);
  EXPECT_FALSE(quick.ended_at.has_value());
  quick.Send(SIGTERM, Reach::kNobody);
  quick.Wait(kJobTick);
  EXPECT_TRUE(quick.ended_at.has_value());

  FakeJob slow({{}}, {.hold_at_most = 5 * kSecond});
  slow.Wait(6 * kSecond);
  EXPECT_EQ(slow.processes[0].termed_at, 5 * kSecond);
  EXPECT_TRUE(slow.job.timed_out());
}

TEST(GuardedJobTest, WhatTheWatchdogHasKilledIsLostAndASurvivorIsNamedOnce) {
  Job job(0, {}, GuardTimes::For(0));
  const Facts facts = {.belief = {kNever}, .watchdog_kills = true};
  EXPECT_TRUE(job.Step(0, facts).kill);
  EXPECT_TRUE(job.Step(kSecond, facts).name_survivors);
  EXPECT_FALSE(job.Step(2 * kSecond, facts).name_survivors);
  EXPECT_TRUE(job.Step(3 * kSecond, {.belief = {kNever}, .command = Facts::kFailed, .rest = Facts::kNothing}).end);
  EXPECT_TRUE(job.lost());
}

FakeJob DrawJob() {
  std::vector<FakeJob::Process> processes(*rc::gen::inRange<size_t>(1, 5));
  for (FakeJob::Process& process : processes) {
    process.is_daemon = &process != processes.data() && *rc::gen::arbitrary<bool>();
    process.in_group = !process.is_daemon && *rc::gen::arbitrary<bool>();
    process.obeys = *rc::gen::arbitrary<bool>();
  }
  return FakeJob(processes, {.grace = *rc::gen::element(kSecond, 10 * kSecond),
                             .hold_at_most = *rc::gen::element(kNever, kNever, 20 * kSecond),
                             .stops_rest = *rc::gen::arbitrary<bool>()});
}

// What a run has been through.
struct JobHistory {
  int sigterms = 0;
  bool was_asked = false;  // by SIGTERM or SIGINT
  bool was_cut_off = false;
  bool was_removed = false;
};

void DrawEvent(FakeJob& fake, JobHistory& history) {
  const int kind = *rc::gen::resize(100, rc::gen::inRange(0, 20));
  if (kind < 6) {
    const int signal = *rc::gen::element(SIGTERM, SIGTERM, SIGINT, SIGHUP, SIGUSR1);
    fake.Send(signal, *rc::gen::element(Reach::kNobody, Reach::kGroup, Reach::kEverybody));
    history.sigterms += signal == SIGTERM ? 1 : 0;
    history.was_asked = history.was_asked || signal == SIGTERM || signal == SIGINT;
  } else if (kind < 11) {
    fake.Exit(*rc::gen::inRange<size_t>(0, fake.processes.size()), *rc::gen::arbitrary<bool>());
  } else if (kind < 14) {
    fake.is_cut_off = !fake.is_cut_off || history.was_removed;
    history.was_cut_off = true;
  } else if (kind == 14) {
    fake.is_cut_off = history.was_cut_off = history.was_removed = true;
    fake.lease_end = 0;
  }
}

RC_GTEST_PROP(GuardedJobProperty, HoldsForEveryOrderOfExitsSignalsLossesAndTimeouts, ()) {
  FakeJob fake = DrawJob();
  JobHistory history;
  for (int events = *rc::gen::inRange(0, 12); events > 0 && !fake.ended_at.has_value(); --events) {
    DrawEvent(fake, history);
    fake.Wait(*rc::gen::element(Duration{0}, kJobTick, 2 * kJobTick, 4 * kJobTick, 2 * kSecond, 9 * kSecond));
  }
  const bool is_stopped_by_itself = !fake.processes[0].lives && !fake.succeeded() && !history.was_asked;
  fake.Wait(11 * kSecond);
  RC_ASSERT(fake.ended_at.has_value() || !is_stopped_by_itself);
  fake.Wait(20 * kSecond);

  // The lock ends only with the work, and the work ends before the lock.
  RC_ASSERT(fake.ended_at.has_value() == !fake.Works() || (fake.Lives() && history.was_asked && !fake.ended_at.has_value()));
  RC_ASSERT(!fake.ended_at.has_value() || !fake.Lives() || fake.succeeded());
  RC_ASSERT(!fake.is_cut_off || fake.ended_at.has_value());
  RC_ASSERT(!fake.job.lost() || history.was_cut_off);
  for (const FakeJob::Process& process : fake.processes) {
    // Each request is one SIGTERM, and so is the stop.
    RC_ASSERT(process.terms <= history.sigterms + 1);
    if (process.killed_at == kNever || history.was_removed) continue;
    RC_ASSERT(process.killed_at < fake.lease_end);
    RC_ASSERT(process.termed_at != kNever);
    RC_ASSERT(process.killed_at - process.termed_at >= kSecond);
  }
}

}  // namespace
}  // namespace bramah::guard
