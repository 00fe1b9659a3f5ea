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
#include <ctime>
#include <new>

#include "cli/process/descendants.h"
#include "net_real/base/clock.h"

namespace bramah::cli {

// Neither process can block the other by sharing this, as it could with a full pipe.
struct WatchdogState {
  static constexpr int kRunning = -1;

  std::atomic<Time> deadline = 0;
  std::atomic<bool> late = false;
  std::atomic<int> start_error = 0;  // The errno with which the command has failed to start.
  std::atomic<pid_t> command = 0;
  std::atomic<int> status = kRunning;  // The wait status of the command, if it has ended or is stopped.
};

namespace {

// One long sleep would not count the time for which the machine is suspended.
constexpr timespec kWatchdogPeriod = {.tv_sec = 0, .tv_nsec = 50 * kMillisecond};
constexpr int kStartLookMilliseconds = 10;

bool IsStop(int status) { return status != WatchdogState::kRunning && WIFSTOPPED(status); }

sigset_t AllSignals() {
  sigset_t all;
  sigfillset(&all);
  return all;
}

// Waits for a signal, at most for one period. A command that signals its parent means the holder.
void PassOnSignal(pid_t holder) {
  const sigset_t all = AllSignals();
  siginfo_t info{};
  const int number = sigtimedwait(&all, &info, &kWatchdogPeriod);
  const bool is_from_process = number > 0 && info.si_code <= 0;
  if (is_from_process && number != SIGCHLD && number != SIGCONT && getppid() == holder) kill(holder, number);
}

// Reaps the watchdog's children, and returns true if the state of the command has changed.
bool ReapChildren(WatchdogState& state) {
  bool changed = false;
  for (;;) {
    int status = 0;
    const pid_t child = waitpid(-1, &status, WNOHANG | WUNTRACED | WCONTINUED);
    if (child <= 0) return changed;
    if (child != state.command) continue;
    state.status = WIFCONTINUED(status) ? WatchdogState::kRunning : status;
    changed = true;
  }
}

// Runs until the holder has died and the command's processes are gone, unless the holder kills it earlier.
[[noreturn]] void Watch(WatchdogState& state, pid_t holder) {
  for (;;) {
    const bool changed = ReapChildren(state);
    const bool holder_lives = getppid() == holder;
    if (changed && holder_lives) kill(holder, SIGCHLD);
    if (net_real::Now() >= state.deadline) state.late = true;
    const size_t killed = state.late || !holder_lives ? KillDescendants(getpid(), 0) : 0;
    if (!holder_lives && killed == 0) _exit(0);
    PassOnSignal(holder);
  }
}

// Nothing stays open for the sake of the watchdog: no pipe of the shell, and no connection to the cell.
void CloseFilesExcept(int kept_file) {
  if (kept_file > 0) close_range(0, static_cast<unsigned>(kept_file - 1), 0);
  close_range(static_cast<unsigned>(kept_file + 1), ~0U, 0);
}

// All signals are blocked here, so only SIGKILL ends the watchdog before its time.
[[noreturn]] void BecomeWatchdog(WatchdogState& state, const SpawnOptions& spawn, pid_t holder, int kept_file) {
  prctl(PR_SET_NAME, "lock-watchdog");  // A signal to all processes named bramah must not reach this one too.
  prctl(PR_SET_PDEATHSIG, SIGCHLD);     // This only ends the wait for a signal.
  AdoptOrphans();
  Process command;
  const int error = command.Start(spawn);
  state.command = command.pid();
  state.start_error = error;
  if (error != 0) _exit(0);
  setsid();
  CloseFilesExcept(kept_file);
  Watch(state, holder);
}

}  // namespace

Watchdog::~Watchdog() {
  if (pid_ > 0) {
    kill(pid_, SIGKILL);
    waitpid(pid_, nullptr, 0);
  }
  if (state_ != nullptr) munmap(state_, sizeof(WatchdogState));
}

int Watchdog::Start(const SpawnOptions& command, Time deadline, int kept_file) {
  void* const memory = mmap(nullptr, sizeof(WatchdogState), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
  if (memory == MAP_FAILED) return errno;
  state_ = new (memory) WatchdogState;
  state_->deadline = deadline;
  inherited_ = Descendants(getpid(), 0);
  AdoptOrphans();  // The command's processes come here if the watchdog is killed.

  std::array<int, 2> started{};  // The watchdog closes this pipe when it has started the command, or has failed to.
  if (pipe2(started.data(), O_CLOEXEC) != 0) return errno;
  const sigset_t all = AllSignals();
  sigset_t before;
  pthread_sigmask(SIG_SETMASK, &all, &before);
  const pid_t holder = getpid();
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

void Watchdog::Feed(Time deadline) { state_->deadline = deadline; }

bool Watchdog::HasDied() {
  for (;;) {
    int status = 0;
    const pid_t child = waitpid(-1, &status, WNOHANG | WUNTRACED);
    if (child <= 0) return pid_ == 0;
    if (child != pid_) continue;
    if (WIFSTOPPED(status)) {
      kill(pid_, SIGCONT);
    } else {
      pid_ = 0;
    }
  }
}

bool Watchdog::is_late() const { return state_->late; }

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
  if (pid_ > 0) return Descendants(pid_, 0);
  std::vector<pid_t> processes = Descendants(getpid(), 0);
  for (const pid_t stranger : inherited_) {
    std::erase(processes, stranger);
    for (const pid_t below : Descendants(stranger, 0)) std::erase(processes, below);
  }
  return processes;
}

size_t Watchdog::KillProcesses() {
  const std::vector<pid_t> processes = Processes();
  SignalCommand(SIGKILL);
  return static_cast<size_t>(std::ranges::count_if(processes, [](pid_t process) { return kill(process, SIGKILL) == 0; }));
}

}  // namespace bramah::cli
