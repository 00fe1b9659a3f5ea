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
#include "core/base/problem.h"
#include "net_real/base/clock.h"
#include "services/guard/child_guard.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::Now;

constexpr Duration kSurveyPeriod = 1 * kSecond;           // of all that the command has started
constexpr Duration kAlone = 100 * kMillisecond;           // a Ctrl-Z has reached this process by then
constexpr Duration kCatchUp = 200 * kMillisecond;         // for answers that came while this process was stopped
constexpr Duration kAwaitedSilently = 5 * kSecond;        // what a signalled command has left running
constexpr Duration kLastWords = 1 * kSecond;              // until everybody who got SIGKILL is gone, if the kernel has time

// Everything that can be caught and has no meaning of its own between the two processes (faults, SIGCHLD, SIGPIPE, SIGCONT, and
// what stops whoever uses the terminal from the background).
const std::vector<int> kForwarded = {SIGHUP,  SIGINT,  SIGQUIT,   SIGUSR1, SIGUSR2,  SIGALRM, SIGTERM, SIGURG,
                                     SIGXCPU, SIGXFSZ, SIGVTALRM, SIGPROF, SIGWINCH, SIGIO,   SIGPWR,  SIGTSTP};

// Keys and windows tell the whole foreground group. A closed terminal may tell the leader of its session alone.
bool ReachedTheGroup(const Arrival& arrival) {
  return arrival.from_kernel && (arrival.number == SIGINT || arrival.number == SIGQUIT || arrival.number == SIGWINCH);
}

bool AsksToEnd(int number) { return number == SIGTERM || number == SIGHUP || number == SIGINT || number == SIGQUIT; }

// Whether a process that does not catch it ends.
bool IsFatal(int number) { return number != SIGURG && number != SIGWINCH && number != SIGTSTP; }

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
  Run(const Context& context, Holding& holding, const LockWish& wish) : context_(context), holding_(holding), wish_(wish) {}

  int operator()(const std::vector<std::string>& argv) {
    asio::io_context io;
    const Signals signals(io, kForwarded, [this](const Arrival& arrival) { On(arrival); });
    signal(SIGCHLD, SIG_DFL);  // If it were ignored, nobody would learn how a child has ended.
    const Signals ended(io, {SIGCHLD}, [](int) {});
    // While the watchdog has the token's file, a rerun waits for it to kill what the command has started.
    const int error = watchdog_.Start(Describe(argv), holding_.CertainUntil() - watchdog_margin_, holding_.token.descriptor());
    if (error != 0) {
      return Report(context_, {error == ENOENT ? 127 : 126, "cannot_run", "cannot run '" + argv[0] + "': " + std::strerror(error),
                               "check that the program exists and is executable"});
    }
    const Ticker looks(io, times_.look);
    RunUntil([this] { return Look(); }, io);
    return Verdict();
  }

 private:
  SpawnOptions Describe(const std::vector<std::string>& argv) const {
    SpawnOptions spawn;
    spawn.argv = argv;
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

  // What the command has started, as far as that is still in this process's group. If the command is to end, other groups count
  // too, such as the one that timeout(1) makes. Only a daemon, which has a session of its own, does not.
  std::vector<pid_t> Others(bool ending) const {
    std::vector<pid_t> others = watchdog_.Processes();
    const auto unit_of = ending ? getsid : getpgid;
    std::erase_if(others, [&](pid_t process) { return process == watchdog_.command() || unit_of(process) != unit_of(0); });
    return others;
  }

  // The others are listed before the first of them can end: those below it are in no list while the kernel hands them on.
  void Send(int number) {
    const std::vector<pid_t> others = Others(AsksToEnd(number));
    const auto send = [this, &others](int each) {
      watchdog_.SignalCommand(each);
      for (const pid_t process : others) kill(process, each);
    };
    send(number);
    if (AsksToEnd(number)) send(SIGCONT);  // who is stopped hears nothing else
  }

  void On(const Arrival& arrival) {
    if (arrival.number == SIGTSTP) return Pause(arrival);
    signalled_ = signalled_ || IsFatal(arrival.number);
    hurried_ = hurried_ || AsksToEnd(arrival.number);
    if (!ReachedTheGroup(arrival)) return Send(arrival.number);
    // A command that has left the group, as timeout(1) does, has not heard the key.
    if (getpgid(watchdog_.command()) != getpgrp()) watchdog_.SignalCommand(arrival.number);
  }

  // A shell dies of a signal at once, while its workers may still finish their work. REQUIRES: the command has ended.
  bool AwaitsOthers(Time now) {
    if (!signalled_ && ExitCodeOfEnd(watchdog_.command_status()) <= 128) return false;
    const std::vector<pid_t> others = Others(signalled_);
    ended_at_ = std::min(ended_at_, now);
    if (!others.empty() && now - ended_at_ >= kAwaitedSilently && !std::exchange(named_, true)) {
      Warn(context_, "the command has ended, but " + NameOf(others.front()) + " still runs and keeps the lock on " + wish_.name,
           "wait for it, or kill it");
    }
    return !others.empty();
  }

  // Nothing keeps the lease while this process is stopped; if that takes too long the watchdog has killed the command before
  // anybody continues it.
  void Pause(const Arrival& arrival) {
    if (!arrival.from_kernel) Send(SIGTSTP);
    const Duration left = absl::ToInt64Seconds(holding_.lock->certain_for()) * kSecond;
    if (isatty(STDERR_FILENO) && IsJobOfAShell()) {
      Warn(context_, "the lock on " + wish_.name + " will be lost in " + FormatDuration(left),
           "resume with 'fg' or 'bg' before then");
    }
    // An interactive shell has made a group of its own and taken the terminal, which is then given to this process's group.
    const pid_t group = getpgid(watchdog_.command());
    const bool took_terminal = ForegroundGroup() == group;
    Stop();
    if (took_terminal) GiveTerminalTo(group);
    continued_at_ = Now();
    stopped_at_ = kNever;
    Send(SIGCONT);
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

  // Whether all is over.
  bool Look() {
    const Time now = Now();
    const Time lease_end = holding_.CertainUntil();
    if (lease_end != 0) watchdog_.Feed(lease_end - watchdog_margin_);
    if (watchdog_.HasDied()) return Kill() == 0 || now >= leave_at_;
    Survey(now);
    const bool ended = watchdog_.command_ended();
    if (ended && guard_.fired()) return Kill() == 0 || now >= leave_at_;
    if (ended && !AwaitsOthers(now)) return hurried_ || lease_end == 0 || now - began_at_ >= wish_.hold_at_least;
    if (!ended) FollowIfStopped(now);
    const bool overdue = holding_.session->status().late && now - continued_at_ >= kCatchUp;
    const guard::ChildGuard::Action action = guard_.Look(now, {lease_end != 0, lease_end, overdue});
    if (action == guard::ChildGuard::Action::kTerminate) Send(SIGTERM);
    if (action == guard::ChildGuard::Action::kKill) Kill();
    return false;
  }

  // Everything that the command has started, wherever it has gone; how many there still were.
  size_t Kill() {
    if (IsCommandOutOfReach() && !std::exchange(told_, true)) {
      const std::string command = NameOf(watchdog_.command());
      Report(context_, LockLost(wish_.name, command + " is still running and can be stopped only by its user"));
    }
    survey_at_ = 0;
    leave_at_ = std::min(leave_at_, Now() + kLastWords);
    return watchdog_.KillProcesses();
  }

  int Verdict() {
    if (watchdog_.pid() == 0) {
      // The lock is left as after a SIGKILL of this process.
      holding_.session->Abandon();
      const std::string cause = "the watchdog of the lock on " + wish_.name + " was killed, and so was the command";
      return Report(context_, {128 + SIGKILL, "watchdog_killed", cause, "treat the protected work as interrupted"});
    }
    const int status = watchdog_.command_status();
    const bool killed = watchdog_.is_late() && ExitCodeOfEnd(status) == 128 + SIGKILL;
    if (!killed && !guard_.fired()) return ExitCodeOfEnd(status);
    const bool removed = holding_.CertainUntil() == 0 && holding_.session->state() == SessionState::kActive;
    const std::string why = removed ? "the file was removed" : Problem::FromLine(holding_.session->status().why).cause;
    holding_.session->Abandon();
    if (told_) return net_real::kExitLockLost;
    const std::string stopped = "the command was stopped (" + DescribeEnd(status) + ")";
    return Report(context_, LockLost(wish_.name, stopped + ", because " + (why.empty() ? "no master renewed its lease" : why)));
  }

  const Context& context_;
  Holding& holding_;
  const LockWish& wish_;
  const guard::GuardTimes times_ = guard::GuardTimes::For(absl::ToInt64Nanoseconds(holding_.session->status().lease));
  const Duration watchdog_margin_ = times_.margin / 2;  // the guard comes first if it can
  Watchdog watchdog_;
  guard::ChildGuard guard_{times_};
  const Time began_at_ = Now();
  Time survey_at_ = 0;
  Time leave_at_ = kNever;
  Time stopped_at_ = kNever;  // the command alone
  Time continued_at_ = 0;     // this process
  Time ended_at_ = kNever;    // the command, after a signal
  bool signalled_ = false;    // a signal has arrived that may end the command
  bool hurried_ = false;      // a signal has ended the minimum hold
  bool named_ = false;        // a process that the command has left running
  bool warned_ = false;       // that somebody is out of reach
  bool told_ = false;         // that the lock is lost
};

}  // namespace

int RunUnderLock(const Context& context, Holding& holding, const LockWish& wish, const std::vector<std::string>& argv) {
  return Run(context, holding, wish)(argv);
}

}  // namespace bramah::cli
