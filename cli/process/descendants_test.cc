#include "cli/process/descendants.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>

#include "cli/process/process.h"
#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

size_t Count() { return Descendants(getpid(), 0).size(); }

// Another group, another session, parents that have ended: none of it hides a process.
TEST(DescendantsTest, FindsWhoeverWasStartedBelow) {
  AdoptOrphans();
  Process tree;
  ASSERT_EQ(tree.Start({{"/bin/sh", "-c", "(setsid sleep 600 &); sleep 600 & setsid -f sleep 600; wait"}, {}, true}), 0);
  // Those that were adopted are not below it.
  ASSERT_TRUE(WaitFor([&] { return Count() == 4 && Descendants(getpid(), tree.pid()).size() == 2; }));
  ASSERT_TRUE(WaitFor([] {
    while (waitpid(-1, nullptr, WNOHANG) > 0) {
    }
    return KillDescendants(getpid(), 0) == 0;
  }));
  EXPECT_EQ(Count(), 0u);
}

TEST(DescendantsTest, NobodyHasNone) {
  Process ended;
  ASSERT_EQ(ended.Start({{"true"}, {}}), 0);
  ASSERT_TRUE(WaitFor([&] { return ended.Poll(); }));
  EXPECT_TRUE(Descendants(ended.pid(), 0).empty());
}

}  // namespace
}  // namespace bramah::cli
