#include "cli/lock/watchdog.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <cstdint>
#include <ctime>
#include <new>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "cli/process/descendants.h"
#include "net_real/base/clock.h"

namespace bramah::cli {

// No process can block another by sharing this, as it could with a full pipe.
struct WatchdogState {
  static constexpr int kRunning = -1;

  std::atomic<Time> deadline = 0;
  std::atomic<bool> late = false;
  std::atomic<int> start_error = 0;  // The errno with which the command has failed to start.
  std::atomic<pid_t> command = 0;
  std::atomic<pid_t> witness = 0;      // 0 once it is reaped.
  std::atomic<int> status = kRunning;  // The wait status of the command, if it has ended or is stopped.
  std::atomic<bool> empty = false;     // No process of the job is left.
  std::atomic<bool> kills = false;     // The holder wants the job killed.
  // The signals that each helper has got and the holder has not taken. Bit 0 is signal 1.
  std::atomic<uint64_t> signals_of_witness = 0;
  std::atomic<uint64_t> signals_of_watchdog = 0;
};

namespace {

// The watchdog looks so often while it kills, or while its deadline is near.
constexpr Duration kWatchdogPeriod = 50 * kMillisecond;
constexpr Duration kWatchdogSleepMax = 5 * kSecond;
constexpr int kStartLookMilliseconds = 10;
constexpr char kWatchdogName[] = "lock-watchdog";

uint64_t BitOfSignal(int number) { return uint64_t{1} << (number - 1); }

bool IsStop(int status) { return status != WatchdogState::kRunning && WIFSTOPPED(status); }

sigset_t AllSignals() {
  sigset_t all;
  sigfillset(&all);
  return all;
}

void EndHelper(pid_t helper) {
  if (helper <= 0) return;
  kill(helper, SIGKILL);
  waitpid(helper, nullptr, 0);
}

// The witness has the command's parent and shows its arguments, so a sender who selects the command by these reaches it too.
[[noreturn]] void BecomeWitness(WatchdogState& state, const SpawnOptions& spawn, pid_t watchdog, pid_t holder) {
  Rename("lock-witness", absl::StrJoin(spawn.argv, " "));
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  CloseFiles(0);
  const sigset_t all = AllSignals();
  while (getppid() == watchdog) {
    const int number = sigwaitinfo(&all, nullptr);
    if (number <= 0) continue;
    state.signals_of_witness |= BitOfSignal(number);
    kill(holder, SIGCHLD);
  }
  _exit(0);
}

// Makes a timer that sends SIGCHLD, and returns 0 or an errno. Unlike a timeout, it runs while the machine is suspended.
int MakeAlarm(timer_t* alarm) {
  sigevent event{};
  event.sigev_notify = SIGEV_SIGNAL;
  event.sigev_signo = SIGCHLD;
  return timer_create(CLOCK_BOOTTIME, &event, alarm) == 0 ? 0 : errno;
}

// Waits for a signal, for `most` at most. Returns true if a process has sent one that concerns the holder.
bool NoteSignal(WatchdogState& state, timer_t alarm, Duration most) {
  const itimerspec once = {.it_interval = {}, .it_value = {.tv_sec = most / kSecond, .tv_nsec = most % kSecond}};
  timer_settime(alarm, 0, &once, nullptr);
  const sigset_t all = AllSignals();
  siginfo_t info{};
  const int number = sigwaitinfo(&all, &info);
  if (number <= 0 || info.si_code > 0 || number == SIGCHLD || number == SIGCONT) return false;
  state.signals_of_watchdog |= BitOfSignal(number);
  return true;
}

// Reaps the watchdog's children, and returns true if any has changed its state.
bool ReapChildren(WatchdogState& state) {
  bool changed = false;
  bool is_childless = false;
  for (;;) {
    int status = 0;
    const pid_t child = waitpid(-1, &status, WNOHANG | WUNTRACED | WCONTINUED);
    is_childless = child < 0 && errno == ECHILD;
    if (child <= 0) break;
    if (child == state.command) state.status = WIFCONTINUED(status) ? WatchdogState::kRunning : status;
    if (child == state.witness && WIFSTOPPED(status)) kill(child, SIGCONT);
    if (child == state.witness && !WIFSTOPPED(status) && !WIFCONTINUED(status)) state.witness = 0;
    changed = true;
  }
  // An ending process hands its children to the watchdog, and stays in this list itself until it is reaped.
  if (changed && (is_childless || Children(getpid()) == std::vector{state.witness.load()})) state.empty = true;
  return changed;
}

// Runs until the holder has died and the command's processes are gone, unless the holder kills it earlier.
[[noreturn]] void Watch(WatchdogState& state, pid_t holder, timer_t alarm) {
  for (bool signalled = false;;) {
    const bool changed = ReapChildren(state);
    const bool holder_lives = getppid() == holder;
    if ((changed || signalled) && holder_lives) kill(holder, SIGCHLD);
    if (net_real::Now() >= state.deadline && !state.empty) state.late = true;
    const bool kills = state.late || state.kills || !holder_lives;
    const size_t killed = kills ? KillDescendants(getpid(), state.witness) : 0;
    if (!holder_lives && killed == 0) _exit(0);
    // Only half of the time that is left, because a time daemon may slow the alarm's clock.
    const Duration left = kills ? 0 : (state.deadline - net_real::Now()) / 2;
    signalled = NoteSignal(state, alarm, std::clamp(left, kWatchdogPeriod, kWatchdogSleepMax));
  }
}

// All signals are blocked here, so only SIGKILL ends the watchdog or the witness before its time.
[[noreturn]] void BecomeWatchdog(WatchdogState& state, const SpawnOptions& spawn, pid_t holder, int kept_file) {
  Rename(kWatchdogName);
  prctl(PR_SET_PDEATHSIG, SIGCHLD);  // This only ends the wait for a signal.
  AdoptOrphans();
  const pid_t watchdog = getpid();
  const pid_t witness = fork();
  if (witness == 0) BecomeWitness(state, spawn, watchdog, holder);
  state.witness = std::max(witness, 0);
  Process command;
  timer_t alarm{};
  int error = witness < 0 ? errno : MakeAlarm(&alarm);
  if (error == 0) error = command.Start(spawn);
  state.signals_of_witness = 0;  // They may have come before the command was there.
  state.command = command.pid();
  state.start_error = error;
  if (error != 0) _exit(0);
  setsid();
  // Nothing stays open for the sake of the watchdog: no pipe of the shell, and no connection to the cell.
  CloseFiles(0, kept_file);
  Watch(state, holder, alarm);
}

void EraseTree(pid_t root, std::vector<pid_t>& processes) {
  std::erase(processes, root);
  for (const pid_t below : Descendants(root, 0)) std::erase(processes, below);
}

}  // namespace

std::optional<net_real::Failure> CheckSupervision() {
  if (CanFindDescendants() && AdoptOrphans()) return std::nullopt;
  return net_real::Failure{net_real::kExitConfig, "cannot_supervise",
                           "this system does not tell which processes a command starts",
                           "mount /proc for this PID namespace, and use Linux 3.17 or later with CONFIG_PROC_CHILDREN"};
}

Watchdog::~Watchdog() {
  EndHelper(pid_);
  if (lifeline_ >= 0) close(lifeline_);
  if (state_ == nullptr) return;
  EndHelper(state_->witness);  // It is this process's child by now.
  munmap(state_, sizeof(WatchdogState));
}

int Watchdog::Start(const SpawnOptions& command, Time deadline, int kept_file) {
  void* const memory = mmap(nullptr, sizeof(WatchdogState), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) return errno;
  state_ = new (memory) WatchdogState;
  state_->deadline = deadline;
  const pid_t holder = getpid();
  inherited_ = Descendants(holder, 0);
  AdoptOrphans();  // The command's processes come here if the watchdog is killed.

  std::array<int, 2> lifeline{};
  if (pipe2(lifeline.data(), O_CLOEXEC) != 0) return errno;
  lifeline_ = lifeline[0];
  const absl::Cleanup closer = [&lifeline] { close(lifeline[1]); };
  fcntl(lifeline[1], F_SETFD, 0);
  std::array<int, 2> started{};  // The watchdog closes this pipe when it has started the command, or has failed to.
  if (pipe2(started.data(), O_CLOEXEC) != 0) return errno;
  const sigset_t all = AllSignals();
  sigset_t before;
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t child = fork();
  if (child == 0) BecomeWatchdog(*state_, command, holder, kept_file);
  const int fork_error = errno;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  pid_ = std::max(child, 0);
  close(started[1]);
  // The command may already run, and stop the watchdog, which HasDied undoes.
  pollfd closed = {.fd = started[0], .events = POLLIN, .revents = 0};
  while (poll(&closed, 1, kStartLookMilliseconds) <= 0) HasDied();
  close(started[0]);
  return child < 0 ? fork_error : state_->start_error.load();
}

void Watchdog::Feed(Time deadline) {
  const Time before = state_->deadline.exchange(deadline);
  if (deadline < before - kWatchdogPeriod / 10) Wake();
}

void Watchdog::Wake() const {
  if (pid_ > 0) kill(pid_, SIGCHLD);
}

bool Watchdog::HasDied() {
  for (;;) {
    int status = 0;
    const pid_t child = waitpid(-1, &status, WNOHANG | WUNTRACED);
    if (child <= 0) return pid_ == 0;
    if (child == state_->witness && !WIFSTOPPED(status)) state_->witness = 0;
    if (child != pid_) continue;
    if (WIFSTOPPED(status)) {
      kill(pid_, SIGCONT);
    } else {
      pid_ = 0;
    }
  }
}

bool Watchdog::is_late() const { return state_->late; }

std::vector<int> Watchdog::TakeSignals(guard::Listener listener) {
  const uint64_t bits =
      (listener == guard::Listener::kWitness ? state_->signals_of_witness : state_->signals_of_watchdog).exchange(0);
  std::vector<int> numbers;
  for (int number = 1; number < NSIG; ++number) {
    if ((bits & BitOfSignal(number)) != 0) numbers.push_back(number);
  }
  return numbers;
}

pid_t Watchdog::command() const { return state_->command; }

bool Watchdog::command_ended() const {
  const int status = state_->status;
  return status != WatchdogState::kRunning && !IsStop(status);
}

bool Watchdog::command_stopped() const { return IsStop(state_->status); }

int Watchdog::command_status() const { return state_->status; }

void Watchdog::SignalCommand(int number) {
  // A command dies with its watchdog, which it may have killed even before its number was known.
  if (pid_ == 0 || command() == 0 || command_ended()) return;
  // The holder must not take a command that it has continued for stopped, however late the watchdog notices that.
  int status = state_->status;
  if (number == SIGCONT && IsStop(status)) state_->status.compare_exchange_strong(status, WatchdogState::kRunning);
  kill(command(), number);
}

std::vector<pid_t> Watchdog::Processes() const {
  if (pid_ > 0) return Descendants(pid_, state_->witness);
  std::vector<pid_t> processes = Descendants(getpid(), 0);
  for (const pid_t stranger : inherited_) EraseTree(stranger, processes);
  return processes;
}

std::vector<pid_t> Watchdog::ProcessesOutsideGroup() const {
  const std::vector<pid_t> all = Processes();
  std::vector<pid_t> outside = all;
  for (const pid_t process : all) {
    if (getpgid(process) != getpgrp()) continue;
    std::erase(outside, process);
    for (const pid_t child : Children(process)) {
      if (NameOf(child).ends_with(absl::StrCat("(", kWatchdogName, ")"))) EraseTree(child, outside);
    }
  }
  return outside;
}

// A listing may miss the children of a process that is ending, so it never proves that the job is gone.
guard::Facts::Rest Watchdog::Rest() const {
  if (pid_ == 0) return Processes().empty() ? guard::Facts::kNothing : guard::Facts::kWork;
  if (state_->empty) return guard::Facts::kNothing;
  pollfd closed = {.fd = lifeline_, .events = 0, .revents = 0};
  if (poll(&closed, 1, 0) <= 0) return guard::Facts::kWork;
  const std::vector<pid_t> rest = Processes();
  const auto is_daemon = [](pid_t process) { return getsid(process) != getsid(0) && getsid(process) >= 0; };
  return !rest.empty() && std::ranges::all_of(rest, is_daemon) ? guard::Facts::kOnlyDaemons : guard::Facts::kWork;
}

void Watchdog::KillProcesses() {
  state_->kills = true;
  Wake();
  const std::vector<pid_t> processes = Processes();
  SignalCommand(SIGKILL);
  for (const pid_t process : processes) kill(process, SIGKILL);
}

}  // namespace bramah::cli
