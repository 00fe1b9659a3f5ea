#include "cli/testing/test_terminal.h"

#include <fcntl.h>
#include <pty.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <system_error>

#include "cli/process/descendants.h"

namespace bramah::cli {

Terminal::Terminal(const Environment& environment) {
  shell_ = forkpty(&fd_, nullptr, nullptr, nullptr);
  if (shell_ < 0) throw std::system_error(errno, std::system_category(), "no terminal");
  if (shell_ == 0) {
    for (int number = 1; number < NSIG; ++number) signal(number, SIG_DFL);
    for (const auto& [name, value] : environment) setenv(name.c_str(), value.c_str(), 1);
    setenv("TERM", "dumb", 1);
    setenv("PS1", "$ ", 1);
    execlp("bash", "bash", "--norc", "--noprofile", "--noediting", "-i", nullptr);
    _exit(127);
  }
  fcntl(fd_, F_SETFL, O_NONBLOCK);
  fcntl(fd_, F_SETFD, FD_CLOEXEC);
}

Terminal::~Terminal() {
  [[maybe_unused]] const bool ended = WaitFor([this] {
    KillDescendants(shell_, 0);  // before the shell: what it leaves is found no more
    kill(shell_, SIGKILL);
    return waitpid(shell_, nullptr, WNOHANG) != 0;
  });
  Close();
}

void Terminal::Type(const std::string& keys) { [[maybe_unused]] const ssize_t typed = write(fd_, keys.data(), keys.size()); }

const std::string& Terminal::screen() {
  char bytes[4096];
  ssize_t count = 0;
  while (fd_ >= 0 && (count = read(fd_, bytes, sizeof(bytes))) > 0) {
    for (ssize_t i = 0; i < count; ++i) {
      if (bytes[i] != '\r') screen_ += bytes[i];
    }
  }
  return screen_;
}

bool Terminal::Shows(const std::string& text) {
  return WaitFor([&] {
    const size_t at = screen().find(text, seen_);
    if (at != std::string::npos) seen_ = at + text.size();
    return at != std::string::npos;
  });
}

void Terminal::Close() {
  if (fd_ >= 0) close(fd_);
  fd_ = -1;
}

}  // namespace bramah::cli
