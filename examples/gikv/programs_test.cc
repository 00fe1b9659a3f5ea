#include "programs.h"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <memory>
#include <string>

#include "user.h"

namespace gikv {
namespace {

TEST(Programs, EachProcessHasAnAddressOfItsOwn) {
  unsetenv("BRAMAH_ENDPOINTS");  // They need no cell.
  const auto make = [](bramah::SimulatedHost& host, const Launcher& launcher) { return std::make_unique<User>(host, launcher); };
  const bramah::RunningProcess one = RunHere(make);
  const bramah::RunningProcess other = RunHere(make);
  EXPECT_NE(one.number(), other.number());
}

TEST(Programs, KillsNoProcessOfAnotherProgram) {
  // It tells its pid, and then waits for somebody to read on.
  FILE* const other = popen("echo $$; exec yes", "r");
  ASSERT_NE(other, nullptr);
  char pid[32] = {};
  ASSERT_NE(fgets(pid, sizeof pid, other), nullptr);
  EXPECT_FALSE(KillProgram(std::stoi(pid)));
  EXPECT_NE(WTERMSIG(pclose(other)), SIGKILL);
}

}  // namespace
}  // namespace gikv
