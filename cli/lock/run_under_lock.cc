#include "cli/lock/run_under_lock.h"

#include <fcntl.h>
#include <pwd.h>
#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <system_error>
#include <utility>

#include "absl/strings/str_join.h"
#include "cli/lock/watchdog.h"
#include "cli/process/loop.h"
#include "cli/process/process.h"
#include "net_real/base/clock.h"
#include "services/guard/job.h"
#include "ui/terminal/interrupt.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::Now;

constexpr Duration kSurveyPeriod = 1 * kSecond;           // of all that the command has started
constexpr Duration kAlone = 100 * kMillisecond;           // a Ctrl-Z has reached this process by then
constexpr Duration kCatchUp = 200 * kMillisecond;         // for answers that came while this process was stopped

// With the fatal ones, these are all that can be caught and have no meaning of their own between the two processes. The others
// are faults, SIGCHLD, SIGPIPE, SIGCONT, and those that stop a process.
const std::vector<int> kHarmlessSignals = {SIGURG, SIGWINCH};

bool IsHandedOn(int number) {
  return (std::ranges::count(FatalSignals(), number) > 0 || std::ranges::count(kHarmlessSignals, number) > 0) &&
         !IsIgnored(number);
}

// Whether the process has become another user's, so that this one may not signal it.
bool IsOutOfReach(pid_t process) { return kill(process, 0) != 0 && errno == EPERM; }

int OpenTerminal() { return open("/dev/tty", O_RDONLY | O_CLOEXEC | O_NOCTTY); }

// The process group that has the terminal, for which somebody waits who sits there; -1 without a terminal.
pid_t ForegroundGroup() {
  const int terminal = OpenTerminal();
  const pid_t group = tcgetpgrp(terminal);
  close(terminal);
  return group;
}

// If this process's group has it.
void GiveTerminalTo(pid_t group) {
  const int terminal = OpenTerminal();
  if (tcgetpgrp(terminal) == getpgrp()) tcsetpgrp(terminal, group);
  close(terminal);
}

// An interactive shell that is killed leaves the terminal with its own group, where the caller's next read would suspend it.
void TakeTerminalFrom(pid_t group) {
  const int terminal = OpenTerminal();
  if (tcgetpgrp(terminal) == group) {
    signal(SIGTTOU, SIG_IGN);
    tcsetpgrp(terminal, getpgrp());
  }
  close(terminal);
}

// Whether a shell with job control started this process itself, and will say that it was stopped.
bool IsJobOfAShell() { return getsid(getppid()) == getsid(0) && getpgid(getppid()) != getpgrp(); }

// Stops this process as if it had never caught SIGTSTP. Returns when it is continued; at once if nobody could continue it.
void Stop() {
  struct sigaction caught;
  struct sigaction stop {};
  stop.sa_handler = SIG_DFL;
  sigaction(SIGTSTP, &stop, &caught);
  raise(SIGTSTP);
  sigaction(SIGTSTP, &caught, nullptr);
}

// What a `bramah` needs that the command runs: the same cell, and the same principal if it is not the one it would take anyway.
void HandOnGlobals(const Context& context, std::map<std::string, std::string>& environment) {
  environment["BRAMAH_ENDPOINTS"] = EndpointList(context);
  environment["BRAMAH_PROXIES"] = absl::StrJoin(context.proxies, ",");
  if (context.cells != nullptr) {
    std::error_code ignored;
    environment["BRAMAH_CELLS"] = std::filesystem::absolute(context.cells_file, ignored).string();
    environment["BRAMAH_LOCAL"] = context.local;
  }
  if (context.tls != nullptr) {  // which says who the principal is
    std::error_code error;
    const std::string path = std::filesystem::absolute(context.tls_directory, error).string();
    environment["BRAMAH_TLS"] = error ? context.tls_directory : path;
    return;
  }
  const passwd* const login = getpwuid(geteuid());
  const bool usual = login != nullptr && context.principal == login->pw_name && std::getenv("BRAMAH_PRINCIPAL") == nullptr;
  if (!usual) environment["BRAMAH_PRINCIPAL"] = context.principal;
}

class Run {
 public:
  Run(Holder& holder, Holding& holding, const LockWish& wish) : holder_(holder), holding_(holding), wish_(wish) {}

  int operator()() {
    asio::io_context& io = *holder_.io();
    const Signals harmless(io, kHarmlessSignals, [this](int number) { Hear(number, guard::Listener::kHolder); });
    const Signals stops(io, {SIGTSTP}, [this](const Arrival& arrival) { Pause(arrival); });
    signal(SIGCHLD, SIG_DFL);  // If it were ignored, nobody would learn how a child has ended.
    const Signals ended(io, {SIGCHLD}, [](int) {});
    if (times_.IsNoticeDue(Now(), Believe(Now()))) return Report(context_, LockLost(wish_.name, holding_.Abandon()));
    // While the watchdog has the token's file, a rerun waits for it to kill what the command has started.
    const int error = watchdog_.Start(Describe(), holding_.CertainUntil() - watchdog_margin_, holding_.token.descriptor());
    if (error != 0) return Report(context_, NotStarted(error));
    while (!Look()) holder_.Sleep(sleep_);
    TakeTerminalFrom(watchdog_.command());
    return Verdict();
  }

 private:
  Failure NotStarted(int error) const {
    Failure failure = net_real::FailureOfSystem(std::system_error(error, std::generic_category()));
    if (failure.code != "no_resources")
      failure = {0, "cannot_run", std::strerror(error), "check that the program exists and is executable"};
    failure.exit_code = error == ENOENT ? 127 : 126;
    failure.cause = "cannot run '" + context_.command[0] + "': " + failure.cause;
    return failure;
  }

  SpawnOptions Describe() const {
    SpawnOptions spawn;
    spawn.argv = context_.command;
    spawn.environment = {{"BRAMAH_LOCK_PATH", wish_.name},
                         {"BRAMAH_LOCK_MODE", wish_.shared ? "shared" : "exclusive"},
                         {"BRAMAH_LOCK_GENERATION", std::to_string(holding_.lock->fence())},
                         {"BRAMAH_LOCK_PERMIT", std::to_string(holding_.lock->permit())},
                         {"BRAMAH_SEQUENCER", holding_.sequencer},
                         {"BRAMAH_SESSION", holding_.session->id()}};
    if (!holding_.token.mark().empty()) spawn.environment[holding_.token.mark()] = "1";
    HandOnGlobals(context_, spawn.environment);
    return spawn;
  }

  // Processes that a cleanup starts after the signal are not meant by it, so the list for a SIGTERM is made now.
  void Hear(int number, guard::Listener listener) {
    const Time now = Now();
    if (!IsHandedOn(number) || !job_.Hear(now, number, listener)) return;
    if (number == SIGTERM) outside_group_ = watchdog_.ProcessesOutsideGroup();
    alarm_.expires_at(net_real::ToTimePoint(now + guard::kSignalSpread));
    alarm_.async_wait([](std::error_code) {});
  }

  // All are listed before the first of them can end: those below it are in no list while the kernel hands them on. A process
  // that is stopped hears nothing until it gets SIGCONT.
  void Deliver(const guard::Delivery& delivery) {
    const bool skips_group = delivery.skips == guard::Reach::kGroup;
    if (delivery.signal == SIGTERM) {
      const std::vector<pid_t> all = watchdog_.Processes();
      for (const pid_t process : all) {
        const bool is_meant = !skips_group || std::ranges::count(outside_group_, process) > 0;
        if (is_meant) kill(process, SIGTERM);
      }
      for (const pid_t process : all) kill(process, SIGCONT);
    } else if (!skips_group || getpgid(watchdog_.command()) != getpgrp()) {
      watchdog_.SignalCommand(delivery.signal);
      if (guard::AsksToEnd(delivery.signal)) watchdog_.SignalCommand(SIGCONT);
    }
  }

  // Stops or continues what a shell's job control would: the command, and the processes in this process's group.
  void SignalGroup(int number) {
    const std::vector<pid_t> all = watchdog_.Processes();
    watchdog_.SignalCommand(number);
    for (const pid_t process : all) {
      if (process != watchdog_.command() && getpgid(process) == getpgrp()) kill(process, number);
    }
  }

  // Nothing keeps the lease while this process is stopped; if that takes too long the watchdog has killed the command before
  // anybody continues it.
  void Pause(const Arrival& arrival) {
    if (!arrival.from_kernel) SignalGroup(SIGTSTP);
    Feed(Believe(Now()));
    const Duration left = absl::ToInt64Seconds(holding_.lock->certain_for()) * kSecond;
    if (isatty(STDERR_FILENO) && IsJobOfAShell()) {
      Warn(context_, "the lock on " + wish_.name + " will be lost in " + FormatDuration(left),
           "resume with 'fg' or 'bg' before then");
      holder_.FlushMessages();
    }
    // An interactive shell has made a group of its own and taken the terminal, which is then given to this process's group.
    const pid_t group = getpgid(watchdog_.command());
    const bool took_terminal = ForegroundGroup() == group;
    Stop();
    if (took_terminal) GiveTerminalTo(group);
    continued_at_ = Now();
    stopped_at_ = kNever;
    SignalGroup(SIGCONT);
  }

  // A command may stop itself where a shell would notice: this process, which that shell looks at, has to follow.
  void FollowIfStopped(Time now) {
    if (!watchdog_.command_stopped()) {
      stopped_at_ = kNever;
    } else if (stopped_at_ == kNever) {
      stopped_at_ = now;
    } else if (now - stopped_at_ >= kAlone) {
      const pid_t group = ForegroundGroup();
      if (group != getpgrp() && group != getpgid(watchdog_.command())) return;
      stopped_at_ = kNever;
      kill(0, SIGTSTP);
    }
  }

  bool IsCommandOutOfReach() const { return !watchdog_.command_ended() && IsOutOfReach(watchdog_.command()); }

  // Finds who could not be stopped: sudo, for one, is nobody's but root's a moment after its start.
  void Survey(Time now) {
    pid_t out_of_reach = IsCommandOutOfReach() ? watchdog_.command() : 0;
    if (now >= survey_at_) {
      survey_at_ = now + kSurveyPeriod;
      for (const pid_t process : watchdog_.Processes()) {
        if (out_of_reach == 0 && IsOutOfReach(process)) out_of_reach = process;
      }
    }
    if (out_of_reach == 0 || std::exchange(warned_, true)) return;
    Warn(context_, NameOf(out_of_reach) + " runs as another user and will keep running if the lock on " + wish_.name + " is lost",
         "run bramah itself as that user: 'sudo bramah --endpoints " + EndpointList(context_) + " lock ...'");
  }

  guard::Belief Believe(Time now) const {
    return {holding_.CertainUntil(), holding_.session->status().late && now - continued_at_ >= kCatchUp};
  }

  void Feed(const guard::Belief& belief) {
    if (belief.lease_end != 0) watchdog_.Feed(belief.lease_end - watchdog_margin_);
  }

  guard::Facts Observe(Time now) {
    guard::Facts facts = {.belief = Believe(now)};
    Feed(facts.belief);
    const bool has_died = watchdog_.HasDied();
    if (has_died || watchdog_.command_ended()) {
      facts.command = !has_died && watchdog_.command_status() == 0 ? guard::Facts::kSucceeded : guard::Facts::kFailed;
      facts.rest = watchdog_.Rest();
    }
    facts.watchdog_kills = has_died || watchdog_.is_late();
    return facts;
  }

  // Whether all is over.
  bool Look() {
    for (const int number : holder_.TakeSignals()) Hear(number, guard::Listener::kHolder);
    for (const guard::Listener helper : {guard::Listener::kWitness, guard::Listener::kWatchdog}) {
      for (const int number : watchdog_.TakeSignals(helper)) Hear(number, helper);
    }
    const Time now = Now();
    const guard::Facts facts = Observe(now);
    const guard::Orders orders = job_.Step(now, facts);
    if (orders.end) return true;
    for (const guard::Delivery& delivery : orders.deliveries) Deliver(delivery);
    if (orders.kill) watchdog_.KillProcesses();
    if (orders.name_awaited || orders.name_survivors) NameRest(orders.name_survivors);
    Survey(now);
    if (facts.command == guard::Facts::kRuns) FollowIfStopped(now);
    const bool is_watchful = stopped_at_ != kNever || now - began_at_ < kSurveyPeriod;
    sleep_ = is_watchful ? times_.look : job_.Sleep(now, facts);
    return false;
  }

  void NameRest(bool were_killed) {
    std::vector<pid_t> rest = watchdog_.Processes();
    if (rest.empty()) return;
    std::stable_partition(rest.begin(), rest.end(), [](pid_t process) { return getsid(process) == getsid(0); });
    const std::string name = NameOf(rest.front());
    const std::string survives = name + " is still running and " +
                                 (IsOutOfReach(rest.front()) ? "can be stopped only by its user" : "does not react to SIGKILL");
    if (!were_killed) {
      Warn(context_, "the command has ended, but " + name + " still runs and keeps the lock on " + wish_.name,
           "wait for it, or stop it with Ctrl-C or a SIGTERM to bramah");
    } else if (job_.lost()) {
      told_ = true;
      Report(context_, LockLost(wish_.name, survives));
    } else {
      Warn(context_, survives, "end it to release the lock on " + wish_.name);
    }
  }

  int Verdict() {
    if (!job_.lost()) return job_.timed_out() ? Report(context_, HeldTooLong(wish_)) : ExitCodeOfEnd(watchdog_.command_status());
    std::string why = holding_.Abandon();
    if (watchdog_.is_late() && continued_at_ != 0) why = "bramah was suspended until its lease ended";
    if (watchdog_.pid() == 0) {
      const std::string cause = "the watchdog of the lock on " + wish_.name + " was killed, and so was the command";
      return Report(context_, {128 + SIGKILL, "watchdog_killed", cause, "treat the protected work as interrupted"});
    }
    if (told_) return net_real::kExitLockLost;
    const std::string stopped = "the command was stopped (" + DescribeEnd(watchdog_.command_status()) + ")";
    return Report(context_, LockLost(wish_.name, stopped + ", because " + why));
  }

  Holder& holder_;
  const Context& context_ = holder_.context();
  Holding& holding_;
  const LockWish& wish_;
  const guard::GuardTimes times_ = holding_.Times();
  const Duration watchdog_margin_ = times_.margin / 2;  // the job's own SIGKILL comes first if it can
  Watchdog watchdog_;
  const Time began_at_ = Now();
  guard::Job job_{began_at_, wish_.rules, times_};
  Duration sleep_ = 0;  // until the next look, unless something happens
  net_real::BootTimer alarm_{*holder_.io()};
  std::vector<pid_t> outside_group_;  // at the latest SIGTERM
  Time survey_at_ = 0;
  Time stopped_at_ = kNever;  // the command alone
  Time continued_at_ = 0;     // this process
  bool warned_ = false;       // that somebody is out of reach
  bool told_ = false;         // that the lock is lost
};

}  // namespace

int RunUnderLock(Holder& holder, Holding& holding, const LockWish& wish) { return Run(holder, holding, wish)(); }

}  // namespace bramah::cli
