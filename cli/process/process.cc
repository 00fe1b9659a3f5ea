#include "cli/process/process.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <bitset>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <span>
#include <system_error>

#include "ui/terminal/interrupt.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

// How this process was told to treat signals when it was started, read before any of its code could change that.
struct Given {
  sigset_t mask;
  std::bitset<NSIG> ignored;
};

const Given given = [] {
  Given now;
  sigprocmask(SIG_SETMASK, nullptr, &now.mask);
  for (int number = 1; number < NSIG; ++number) now.ignored[static_cast<size_t>(number)] = IsIgnored(number);
  return now;
}();

// The memory from which the kernel shows the command line. The C library passes the arguments of `main` to constructors.
std::span<char> command_line;
[[gnu::constructor]] void FindCommandLine(int argc, char** argv) {
  if (argc > 0) command_line = {argv[0], argv[argc - 1] + std::strlen(argv[argc - 1])};
}

struct Image {
  std::vector<std::string> environment;
  std::vector<char*> argv;
  std::vector<char*> envp;
};

// Everything that allocates happens before the fork.
Image Prepare(const SpawnOptions& options) {
  Image image;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    const std::string name = text.substr(0, text.find('='));
    if (!options.environment.contains(name) && !options.unset.contains(name)) image.environment.push_back(text);
  }
  for (const auto& [name, value] : options.environment) image.environment.push_back(name + "=" + value);
  for (std::string& entry : image.environment) image.envp.push_back(entry.data());
  for (const std::string& arg : options.argv) image.argv.push_back(const_cast<char*>(arg.c_str()));
  image.envp.push_back(nullptr);
  image.argv.push_back(nullptr);
  return image;
}

// In the child, between fork and exec: system calls only. Returns only if exec failed.
void BecomeImage(const SpawnOptions& options, const Image& image, pid_t parent) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != parent) _exit(127);  // it died before the line above
  if (options.own_group) setpgid(0, 0);
  // Before the mask: the parent's handlers must not run here.
  for (int number = 1; number < NSIG; ++number) signal(number, given.ignored[static_cast<size_t>(number)] ? SIG_IGN : SIG_DFL);
  sigprocmask(SIG_SETMASK, &given.mask, nullptr);
  execvpe(image.argv[0], image.argv.data(), image.envp.data());
}

}  // namespace

std::string NameOf(pid_t process) {
  std::string name;
  std::ifstream comm("/proc/" + std::to_string(process) + "/comm");
  std::getline(comm, name);
  return "process " + std::to_string(process) + " (" + name + ")";
}

void Rename(const std::string& name, const std::string& arguments) {
  prctl(PR_SET_NAME, name.c_str());
  std::ranges::fill(command_line, '\0');
  (arguments.empty() ? name : name + " " + arguments).copy(command_line.data(), command_line.size());
}

// The call close_range needs Linux 5.9. Closing `first` makes room for the listing.
void CloseFiles(int first, int except) {
  if (first != except) close(first);
  std::vector<int> open;
  std::error_code error;
  for (const auto& entry : std::filesystem::directory_iterator("/proc/self/fd", error)) {
    open.push_back(static_cast<int>(ParseNumber(entry.path().filename().string()).value_or(0)));
  }
  for (const int fd : open) {
    if (fd >= first && fd != except) close(fd);
  }
}

int ExitCodeOfEnd(int status) { return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status); }

std::string DescribeEnd(int status) {
  if (!WIFSIGNALED(status)) return "exit code " + std::to_string(WEXITSTATUS(status));
  return "signal " + std::to_string(WTERMSIG(status)) + " (" + strsignal(WTERMSIG(status)) + ")";
}

int Process::Start(const SpawnOptions& options) {
  const Image image = Prepare(options);
  const pid_t parent = getpid();
  if (IsIgnored(SIGCHLD)) signal(SIGCHLD, SIG_DFL);  // or nobody would learn how a child has ended
  int report[2];  // closed by exec, or carries the errno of exec
  if (pipe2(report, O_CLOEXEC) != 0) return errno;
  sigset_t all;
  sigset_t mask;
  sigfillset(&all);
  sigprocmask(SIG_SETMASK, &all, &mask);
  const pid_t child = fork();
  if (child == 0) {
    BecomeImage(options, image, parent);
    const int error = errno;
    const ssize_t ignored = write(report[1], &error, sizeof(error));
    _exit(ignored == sizeof(error) ? 126 : 127);
  }
  int error = child < 0 ? errno : 0;
  if (child > 0 && options.own_group) setpgid(child, child);  // both sides do it: whoever comes first
  sigprocmask(SIG_SETMASK, &mask, nullptr);
  close(report[1]);
  ssize_t got = 0;
  while (child > 0 && (got = read(report[0], &error, sizeof(error))) < 0 && errno == EINTR) {
  }
  close(report[0]);
  if (child > 0 && got == sizeof(error)) {
    waitpid(child, nullptr, 0);
    return error;
  }
  if (child < 0) return error;
  pid_ = child;
  own_group_ = options.own_group;
  return 0;
}

void Process::Signal(int signal) {
  if (!running()) return;
  kill(own_group_ ? -pid_ : pid_, signal);
}

bool Process::IsStopped() const {
  siginfo_t info{};
  return running() && waitid(P_PID, static_cast<id_t>(pid_), &info, WSTOPPED | WNOHANG | WNOWAIT) == 0 && info.si_pid == pid_;
}

bool Process::Poll() {
  if (!running()) return status_.has_value();
  int status = 0;
  if (waitpid(pid_, &status, WNOHANG) != pid_) return false;
  status_ = status;
  return true;
}

}  // namespace bramah::cli
