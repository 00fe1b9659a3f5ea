// `bramah sessions`, against a real cell.
#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"

namespace bramah::cli {
namespace {

using nlohmann::json;

TEST_F(ServersTest, ASessionIsListedWithItsLockAndCanBeEnded) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--lease", "2s", "--keepalive-margin", "1s"}));
  const auto holder = StartBramah({"lock", "/ls/solo/a", "--", "sleep", "600"}, environment_);
  const auto sessions = [&] { return json::parse(Run({"sessions", "list", "-o", "json"}).out)["sessions"]; };
  ASSERT_TRUE(WaitFor([&] {
    const json list = sessions();
    return list.size() == 1 && list[0]["locks"] == 1;
  })) << holder->err();
  const json held = sessions()[0];
  EXPECT_EQ(held["pid"], holder->process().pid());
  const Finished ended = Run({"sessions", "end", held["session"]});
  EXPECT_EQ(ended.code, 0) << ended.err;
  EXPECT_EQ(holder->Wait().code, 76) << "it lost its lock";
  EXPECT_TRUE(WaitFor([&] { return sessions().empty(); }));
  EXPECT_EQ(Run({"sessions", "end", held["session"]}).err.find("bramah: not_found: "), 0u);
}

// A command does not wait for the end of its session. If that were not sent, the session would stay for its lease.
TEST_F(ServersTest, ShortCommandsLeaveNoSession) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--lease", "60s"}));
  const std::vector<std::vector<std::string>> commands = {
      {"put", "/ls/solo/f", "1"}, {"cat", "/ls/solo/f"}, {"acl", "/ls/solo/f"}, {"locks", "list"}, {"sessions", "list"}};
  for (int round = 0; round < 8; ++round) {
    for (const std::vector<std::string>& command : commands) ASSERT_EQ(Run(command).code, 0) << command.front();
  }
  EXPECT_EQ(json::parse(Run({"sessions", "list", "-o", "json"}).out)["sessions"], json::array());
}

TEST_F(ServersTest, EachCommandThatWaitsSaysThatAnOperatorEndedItsSession) {
  ASSERT_NO_FATAL_FAILURE(StartOne({"--lease", "6s"}));
  const std::vector<std::vector<std::string>> commands = {{"session"},
                                                          {"watch", "/ls/solo"},
                                                          {"create", "--ephemeral", "/ls/solo/f", "1"},
                                                          {"elect", "/ls/solo/e", "--value", "1"},
                                                          {"lock", "/ls/solo/l", "--", "sh", "-c", "echo; exec sleep 600"}};
  std::vector<std::unique_ptr<Background>> waiting;
  for (const std::vector<std::string>& command : commands) {
    waiting.push_back(StartBramah(command, environment_));
    ASSERT_TRUE(WaitFor([&] { return !waiting.back()->out().empty(); })) << waiting.back()->err();
  }
  const json listed = json::parse(Run({"sessions", "list", "-o", "json"}).out);
  std::vector<std::unique_ptr<Background>> ending;
  for (const json& row : listed["sessions"]) ending.push_back(StartBramah({"sessions", "end", row["session"]}, environment_));
  for (const auto& command : waiting) EXPECT_NE(command->Wait().err.find("an operator"), std::string::npos) << command->err();
}

TEST_F(ServersTest, ALockFromBeforeANewSecretIsCountedUntilItIsReleased) {
  ASSERT_NO_FATAL_FAILURE(StartOne({}));
  const auto holder = StartBramah({"lock", "/ls/solo/a", "--", "sleep", "600"}, environment_);
  const auto sessions = [&] { return json::parse(Run({"sessions", "list", "-o", "json"}).out)["sessions"]; };
  ASSERT_TRUE(WaitFor([&] {
    const json list = sessions();
    return list.size() == 1 && list[0]["locks"] == 1;
  })) << holder->err();
  EXPECT_EQ(sessions()[0]["older_locks"], 0);
  const Finished changed = Run({"cell", "new-secret"});
  EXPECT_EQ(changed.code, 0) << changed.err;
  EXPECT_EQ(changed.out.find("the cell has a new secret\nlocks that use the old secret"), 0u) << changed.out;
  EXPECT_EQ(sessions()[0]["older_locks"], 1);
  EXPECT_EQ(json::parse(Run({"cell", "new-secret", "-o", "json"}).out)["older_locks"], 1) << "the lock is older than both";
  holder->process().Signal(SIGTERM);
  holder->Wait();
  EXPECT_EQ(json::parse(Run({"cell", "new-secret", "-o", "json"}).out)["older_locks"], 0);
}

}  // namespace
}  // namespace bramah::cli
