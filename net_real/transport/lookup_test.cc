#include "net_real/transport/lookup.h"

#include <sys/wait.h>
#include <unistd.h>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

// The resolver's thread has hardly started at each fork, so most of the children inherit its entry.
TEST(LookupTest, TheChildOfAForkDoesNotWaitForItsParentsLookup) {
  for (int round = 0; round < 20; ++round) {
    asio::io_context io(1);
    bool answered = false;
    const Lookup lookup(io, "127.0.0.1", [&answered](const auto& found) { answered = !found.empty(); });
    const pid_t child = fork();
    if (child == 0) _exit(Lookup::IsPending("127.0.0.1") ? 1 : 0);
    int status = -1;
    waitpid(child, &status, 0);
    EXPECT_EQ(status, 0);
    io.run();
    EXPECT_TRUE(answered);
  }
}

}  // namespace
}  // namespace bramah::net_real
