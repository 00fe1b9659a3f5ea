#include "machine.h"

#include <gtest/gtest.h>
#include <sys/wait.h>

#include <csignal>
#include <cstdio>
#include <string>

namespace gikv {
namespace {

TEST(Machine, EachProcessHasAnAddressOfItsOwn) {
  const Machine one;
  const Machine other;
  EXPECT_NE(one.address(), other.address());
}

TEST(Machine, KillsNoProcessOfAnotherProgram) {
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
