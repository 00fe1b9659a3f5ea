#include "programs.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"

namespace gikv {
namespace {

std::optional<absl::Duration> LeaseOfEnvironment() {
  const char* const text = std::getenv(kLeaseVariable);
  absl::Duration lease;
  return text != nullptr && absl::ParseDuration(text, &lease) ? std::optional(lease) : std::nullopt;
}

// The stores that a view server has started.
class Stores {
 public:
  // Those of a worker that was given up end by themselves when others have their records.
  void operator()(int worker) {
    if (std::exchange(worker_, worker) != worker) pids_.clear();
    while (waitpid(-1, nullptr, WNOHANG) > 0) {
    }
    std::erase_if(pids_, [](pid_t store) { return kill(store, 0) != 0; });
    while (std::ssize(pids_) < kStores) {
      const pid_t store = StartProgram({"gikv", "store", std::to_string(worker)}, STDIN_FILENO);
      if (store == 0) return;
      pids_.push_back(store);
    }
  }

 private:
  int worker_ = 0;
  std::vector<pid_t> pids_;
};

void Log(const std::string& line) {
  static const bool kIsWanted = std::getenv("GIKV_LOG") != nullptr;
  if (kIsWanted) std::cerr << absl::StrCat(absl::FormatTime(absl::Now()), " pid ", getpid(), " ", line, "\n");
}

}  // namespace

pid_t StartProgram(const std::vector<std::string>& arguments, int lifeline) {
  std::vector<char*> words;
  for (const std::string& argument : arguments) words.push_back(const_cast<char*>(argument.c_str()));
  words.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, lifeline, STDIN_FILENO);
  pid_t pid = 0;
  const int failed = posix_spawn(&pid, "/proc/self/exe", &actions, nullptr, words.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  return failed == 0 ? pid : 0;
}

bool KillProgram(pid_t pid) {
  std::error_code gone;
  return std::filesystem::equivalent(absl::StrCat("/proc/", pid, "/exe"), "/proc/self/exe", gone) && kill(pid, SIGKILL) == 0;
}

bramah::RunningProcess RunHere(const MakeProcess& make, std::function<void()> exit) {
  const Launcher launcher{getpid(), LeaseOfEnvironment(), Stores(), std::move(exit)};
  const auto start = [&](bramah::SimulatedHost& host) {
    std::unique_ptr<Process> process = make(host, launcher);
    process->Start();
    return process;
  };
  const auto endpoint_of = [](int port) { return absl::StrCat("127.0.0.1:", port); };
  absl::StatusOr<bramah::RunningProcess> running = bramah::RunProcess({.endpoint_of = endpoint_of, .log = Log}, start);
  if (running.ok()) return *std::move(running);
  std::cerr << "gikv: " << running.status().message() << "\n";
  std::exit(EXIT_FAILURE);
}

}  // namespace gikv
