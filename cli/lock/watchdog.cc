#include "cli/lock/watchdog.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>

#include "cli/process/descendants.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

constexpr int kLookMillis = 50;  // not one long sleep: that would not count the time for which the machine is suspended

// Until nobody can send deadlines any more.
[[noreturn]] void Watch(int fd, pid_t guarded, Time deadline) {
  bool late = false;
  for (;;) {
    pollfd wait{fd, POLLIN, 0};
    poll(&wait, 1, kLookMillis);
    Time next = 0;
    ssize_t got = 0;
    while ((got = recv(fd, &next, sizeof(next), MSG_DONTWAIT)) == sizeof(next)) deadline = next;
    if (got == 0) _exit(late ? 1 : 0);
    late = late || net_real::Now() >= deadline;
    if (late) KillDescendants(guarded, getpid());
  }
}

}  // namespace

int Watchdog::Start(Time deadline) {
  int ends[2];
  if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) != 0) return errno;
  sigset_t all;
  sigset_t before;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &before);  // in the new process for good: only SIGKILL ends it before its time
  const pid_t guarded = getpid();
  pid_ = fork();
  if (pid_ == 0) {
    setsid();
    prctl(PR_SET_NAME, "lock-watchdog");  // A signal to all processes named bramah must not stop this one too.
    // Nothing is kept open for the sake of this process: no pipe of the shell, no connection to the cell, no locked file.
    dup2(ends[1], STDIN_FILENO);
    close_range(STDIN_FILENO + 1, ~0U, 0);
    Watch(STDIN_FILENO, guarded, deadline);
  }
  const int error = errno;
  sigprocmask(SIG_SETMASK, &before, nullptr);
  close(ends[1]);
  fd_ = ends[0];
  fed_ = deadline;
  if (pid_ > 0) return 0;
  pid_ = 0;
  Stop();
  return error;
}

void Watchdog::Feed(Time deadline) {
  if (pid_ > 0 && waitpid(pid_, nullptr, WNOHANG) == pid_) {
    pid_ = 0;
    Stop();
    Start(deadline);
  }
  if (deadline != fed_ && send(fd_, &deadline, sizeof(deadline), MSG_NOSIGNAL | MSG_DONTWAIT) > 0) fed_ = deadline;
}

bool Watchdog::Stop() {
  if (fd_ >= 0) close(fd_);
  fd_ = -1;
  int status = 0;
  if (pid_ > 0 && waitpid(pid_, &status, 0) == pid_) killed_ = WIFEXITED(status) && WEXITSTATUS(status) != 0;
  pid_ = 0;
  return killed_;
}

}  // namespace bramah::cli
