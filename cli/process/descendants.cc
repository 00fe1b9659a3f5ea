#include "cli/process/descendants.h"

#include <signal.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <system_error>

namespace bramah::cli {
namespace {

// Each thread has the list of those that it has started or adopted.
void AddChildren(pid_t parent, std::vector<pid_t>& found) {
  std::error_code gone;
  std::filesystem::directory_iterator thread("/proc/" + std::to_string(parent) + "/task", gone);
  for (; !gone && thread != std::filesystem::directory_iterator(); thread.increment(gone)) {
    std::ifstream children(thread->path() / "children");
    for (pid_t child = 0; children >> child;) found.push_back(child);
  }
}

}  // namespace

bool AdoptOrphans() { return prctl(PR_SET_CHILD_SUBREAPER, 1) == 0; }

// The /proc of another PID namespace numbers the processes differently.
bool CanFindDescendants() {
  const std::string self = std::to_string(getpid());
  std::error_code error;
  return std::filesystem::read_symlink("/proc/self", error) == self &&
         std::filesystem::exists("/proc/self/task/" + self + "/children", error);
}

std::vector<pid_t> Children(pid_t parent) {
  std::vector<pid_t> found;
  AddChildren(parent, found);
  return found;
}

std::vector<pid_t> Descendants(pid_t root, pid_t except) {
  std::vector<pid_t> found = Children(root);
  std::erase(found, except);
  for (size_t i = 0; i < found.size(); ++i) AddChildren(found[i], found);
  return found;
}

size_t KillDescendants(pid_t root, pid_t except) {
  size_t signalled = 0;
  for (const pid_t process : Descendants(root, except)) signalled += kill(process, SIGKILL) == 0 ? 1 : 0;
  return signalled;
}

}  // namespace bramah::cli
