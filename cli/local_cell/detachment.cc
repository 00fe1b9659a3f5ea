#include "cli/local_cell/detachment.h"

#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <set>
#include <sstream>
#include <tuple>
#include <utility>

#include "cli/process/loop.h"
#include "cli/process/process.h"
#include "net_real/base/clock.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr size_t kStartLogBytesMax = 1 << 20;

// Appends what has arrived to `text`. Returns whether the peer has finished sending.
bool ReceiveAnnouncement(int socket, std::string& text) {
  char buffer[4096];
  ssize_t size = 0;
  while ((size = recv(socket, buffer, sizeof(buffer), MSG_DONTWAIT)) > 0) text.append(buffer, static_cast<size_t>(size));
  return size == 0 || errno != EAGAIN;
}

// Runs in the caller's process, and returns its exit code. Calls `unblock` once signals are caught.
int AwaitSupervisor(const Context& context, pid_t supervisor, int socket, const std::function<void()>& unblock) {
  const Time deadline = net_real::Now() + context.timeout;
  std::string text;
  bool received = false;
  const int signal =
      AwaitSignal(unblock, [&] { return (received = ReceiveAnnouncement(socket, text)) || net_real::Now() >= deadline; });
  const bool serves = signal == 0 && received && !text.empty();
  const bool printed = serves && std::fputs(text.c_str(), stdout) >= 0 && std::fflush(stdout) == 0;
  if (printed && send(socket, "y", 1, MSG_NOSIGNAL) == 1) return net_real::kExitOk;

  close(socket);
  int status = 0;
  waitpid(supervisor, &status, 0);
  if (signal != 0) {
    return EndAsAsked(
        Report(context, {128 + signal, "interrupted", "a signal interrupted the start of the cell", "start it again"}));
  }
  if (WIFEXITED(status) && WEXITSTATUS(status) != 0) return WEXITSTATUS(status);  // The supervisor has printed the cause.
  if (serves && !printed) {
    return Report(context, {net_real::kExitIo, "io", "cannot write standard output", "check the output file or pipe"});
  }
  return Report(context, {net_real::kExitUnavailable, "unavailable",
                          received ? "the cell was stopped before a master served" : "no master served within --timeout",
                          received ? "start it again" : "raise --timeout, or omit --detach to see the replicas' logs"});
}

}  // namespace

int Detachment::Run(const Context& context, const std::function<int(Detachment&)>& supervise) {
  // This fills closed standard streams, so that no other file gets their numbers.
  int null = 0;
  while (null >= 0 && null <= STDERR_FILENO) null = open("/dev/null", O_RDONLY);
  signal(SIGCHLD, SIG_DFL);  // If it is ignored, the supervisor's exit code is lost.
  // A signal stays pending until the caller's process can stop the supervisor and wait for it.
  sigset_t all;
  sigset_t mask;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &mask);
  const auto unblock = [&mask] { sigprocmask(SIG_SETMASK, &mask, nullptr); };
  int ends[2];
  const pid_t supervisor = null >= 0 && socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) == 0 ? fork() : -1;
  if (supervisor < 0) {
    return Report(context, {net_real::kExitInternal, "cannot_fork", std::string("cannot detach: ") + std::strerror(errno),
                            "raise the limits on processes and open files"});
  }
  if (supervisor > 0) {
    close(ends[1]);
    return AwaitSupervisor(context, supervisor, ends[0], unblock);
  }
  setsid();
  unblock();
  dup2(null, STDIN_FILENO);
  CloseFiles(STDERR_FILENO + 1, /*except=*/ends[1]);  // Any of them may be a pipe whose reader waits for its end.
  if (context.json) setenv("BRAMAH_OUTPUT", "json", 1);  // The replicas' errors are passed on to the caller.
  Detachment detachment(ends[1]);
  return supervise(detachment);
}

Detachment::~Detachment() {
  if (caller_stderr_ < 0) return;
  CopyProblems();
  dup2(caller_stderr_, STDERR_FILENO);
}

std::optional<Failure> Detachment::LogTo(const std::string& path) {
  const int log = open(path.c_str(), O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0666);
  if (log >= 0) caller_stderr_ = fcntl(STDERR_FILENO, F_DUPFD_CLOEXEC, 0);
  if (caller_stderr_ < 0) {
    return Failure{net_real::kExitDirectory, "bad_directory", "cannot write " + path + ": " + std::strerror(errno),
                   "pass a writable --dir"};
  }
  log_start_ = lseek(log, 0, SEEK_END);
  dup2(log, STDOUT_FILENO);
  dup2(log, STDERR_FILENO);
  close(log);
  return std::nullopt;
}

void Detachment::Announce(const std::string& text) {
  CopyProblems();
  close(std::exchange(caller_stderr_, -1));
  send(socket_, text.data(), text.size(), MSG_NOSIGNAL);
  shutdown(socket_, SHUT_WR);
}

bool Detachment::IsAbandoned() const {
  char acknowledgement = 0;  // It stays in the socket.
  const ssize_t size = recv(socket_, &acknowledgement, 1, MSG_DONTWAIT | MSG_PEEK);
  return size == 0 || (size < 0 && errno != EAGAIN);
}

void Detachment::CopyProblems() const {
  std::string text(kStartLogBytesMax, '\0');
  const ssize_t size = pread(STDERR_FILENO, text.data(), text.size(), log_start_);
  text.resize(size < 0 ? 0 : static_cast<size_t>(size));
  std::istringstream lines(text);
  std::string problems;
  std::set<std::string> seen;  // All replicas may fail with the same line.
  for (std::string line; std::getline(lines, line);) {
    const bool is_problem = line.starts_with("bramah: ") || line.starts_with(R"({"error")") || line.starts_with(R"({"warning")");
    if (is_problem && seen.insert(line).second) problems += line + "\n";
  }
  std::ignore = write(caller_stderr_, problems.data(), problems.size());
}

}  // namespace bramah::cli
