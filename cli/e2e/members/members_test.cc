// `bramah members` and `bramah server --join`: replicas of a real cell that come and go.
#include <signal.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <string>

#include "cli/testing/test_servers.h"

namespace bramah::cli {
namespace {

using nlohmann::json;

class MembersTest : public ServersTest {
 protected:
  // A new replica that waits to be let in; returns where.
  std::string StartNewcomer(int id, const std::string& cell = "trio") {
    const std::string endpoint = TakePort();
    const std::string directory = scratch_ + "/new-" + std::to_string(id);
    Background& server = StartServer(
        cell, id, {"--dir", directory, "--join", environment_["BRAMAH_ENDPOINTS"], "--listen", endpoint});
    EXPECT_TRUE(WaitFor([&] { return server.err().find("is waiting to be added to the cell") != std::string::npos; }))
        << server.err();
    return endpoint;
  }
  static std::string MemberAt(int id, const std::string& endpoint) { return std::to_string(id) + "=" + endpoint; }
  json MemberList() { return json::parse(Run({"members", "list", "-o", "json"}).out).at("members"); }
  // "1 voter, 2 voter"
  std::string Seats() {
    std::string seats;
    for (const json& member : MemberList()) {
      seats += (seats.empty() ? "" : ", ") + std::to_string(member["id"].get<int>()) + " " + member["seat"].get<std::string>();
    }
    return seats;
  }
  void Kill(int id) {
    servers_[static_cast<size_t>(id) - 1]->process().Signal(SIGKILL);
    servers_[static_cast<size_t>(id) - 1]->Wait();
  }
};

// What an operator does whose machine is lost.
TEST_F(MembersTest, C68ANewReplicaTakesThePlaceOfALostOne) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  ASSERT_EQ(Run({"put", "/ls/trio/a", "kept"}).code, 0);
  Kill(3);
  const Finished replaced = Run({"members", "replace", "3", MemberAt(4, StartNewcomer(4))});
  EXPECT_EQ(replaced.code, 0) << replaced.err;
  EXPECT_EQ(replaced.out, "replica 4 votes\nreplica 3 has left: stop it, and remove its directory\n");
  EXPECT_EQ(Seats(), "1 voter, 2 voter, 4 voter");
  Kill(2);
  EXPECT_EQ(Run({"cat", "/ls/trio/a"}).out, "kept") << "replica 4 counts";
}

// [C-68]
TEST_F(MembersTest, AWatcherReplacesADeadMemberOnlyByAListedSpare) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  ASSERT_EQ(Run({"put", "/ls/trio/a", "kept"}).code, 0);
  const std::string list = scratch_ + "/spares";
  std::ofstream(list) << StartNewcomer(4, "other") << "\n";
  const std::string spare = StartNewcomer(5);
  const auto watcher = StartBramah({"members", "watch", "--spares", list, "--dead-for", "2s"}, environment_);
  const auto warns = [&](const std::string& text) {
    return WaitFor([&] { return watcher->err().find(text) != std::string::npos; });
  };
  ASSERT_TRUE(warns("no spare is waiting")) << watcher->err();
  Kill(3);
  ASSERT_TRUE(warns("replica 3 is dead, but no spare")) << watcher->err();
  EXPECT_EQ(Run({"members", "watch", "--once", "--spares", list, "--dead-for", "2s"}).code, 69);
  std::filesystem::remove(list);
  ASSERT_TRUE(warns("replica 3 is dead, but cannot")) << watcher->err();
  EXPECT_EQ(Seats(), "1 voter, 2 voter, 3 voter");

  std::ofstream(list) << spare << "\n";
  ASSERT_TRUE(WaitFor([&] { return watcher->out().find("replaced replica 3 by replica 5") != std::string::npos; }))
      << watcher->err();
  EXPECT_EQ(Seats(), "1 voter, 2 voter, 5 voter");
  Kill(2);
  EXPECT_EQ(Run({"cat", "/ls/trio/a"}).out, "kept");
}

TEST_F(MembersTest, AWatcherThatIsStoppedBeforeItConnectsExitsByTheSignal) {
  const std::string nobody = TakePort();
  const auto watcher = StartBramah({"members", "watch", "--spares-dns", nobody, "--dead-for", "2s", "--metrics", "127.0.0.1:0"},
                                   {{"BRAMAH_ENDPOINTS", nobody}});
  ASSERT_TRUE(WaitFor([&] { return watcher->err().find("on http://") != std::string::npos; })) << watcher->err();
  watcher->process().Signal(SIGTERM);
  EXPECT_EQ(watcher->Wait().code, 128 + SIGTERM);
}

TEST_F(MembersTest, AWatcherFindsItsSpareByAHostName) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  const std::string spare = StartNewcomer(4);
  const std::string name = "localhost" + spare.substr(spare.rfind(':'));
  const auto watcher = StartBramah({"members", "watch", "--spares-dns", name, "--dead-for", "2s"}, environment_);
  Kill(3);
  ASSERT_TRUE(WaitFor([&] { return watcher->out().find("replaced replica 3 by replica 4") != std::string::npos; }))
      << watcher->err();
  EXPECT_EQ(Seats(), "1 voter, 2 voter, 4 voter");
}

// Else it would vote without knowing what it had promised.
TEST_F(MembersTest, AMemberWhoseDirectoryIsLostIsToldWhatToDo) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  ASSERT_EQ(Run({"put", "/ls/trio/a", "1"}).code, 0);
  const uint32_t master = Status()["master"];
  const int lost = master == 3 ? 2 : 3;
  Kill(lost);
  std::string members;
  for (const json& member : MemberList()) {
    members += (members.empty() ? "" : ",") + MemberAt(member["id"], member["endpoint"].get<std::string>());
  }
  Background& blank = StartServer("trio", lost, {"--dir", scratch_ + "/blank", "--members", members});
  EXPECT_TRUE(WaitFor([&] { return blank.err().find("see 'bramah members replace'") != std::string::npos; })) << blank.err();
  for (const json& member : MemberList()) EXPECT_EQ(member["reached"].get<bool>(), member["id"].get<int>() != lost);
}

TEST_F(MembersTest, TheMasterCanLeave) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  const uint32_t master = Status()["master"];
  const Finished removed = Run({"members", "remove", std::to_string(master)});
  EXPECT_EQ(removed.code, 0) << removed.err;
  EXPECT_EQ(Run({"put", "/ls/trio/a", "1"}).code, 0);
  EXPECT_EQ(Seats().find(std::to_string(master) + " "), std::string::npos);
}

TEST_F(MembersTest, AnotherReplicaIsMadeMaster) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  const int next = Status()["master"].get<int>() % 3 + 1;
  const Finished given = Run({"members", "transfer", std::to_string(next)});
  EXPECT_EQ(given.out, "replica " + std::to_string(next) + " is master\n") << given.err;
  EXPECT_EQ(Status()["master"], next);
  EXPECT_EQ(Run({"members", "transfer", "9"}).err.find("bramah: no_successor: replica 9 cannot"), 0u);
}

TEST_F(MembersTest, AReplicaMovesToAnotherEndpoint) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  const int moved = Status()["master"].get<int>() % 3 + 1;
  const std::string before = MemberList()[moved - 1]["endpoint"];
  const std::string after = TakePort();
  Kill(moved);
  EXPECT_EQ(Run({"members", "move", MemberAt(moved, after)}).err.find("bramah: unreachable: "), 0u);
  StartServer("trio", moved, {"--members", MemberAt(moved, before), "--listen", after});
  ASSERT_TRUE(WaitFor([&] { return Run({"members", "move", MemberAt(moved, after)}).code == 0; }));
  EXPECT_TRUE(WaitFor([&] { return MemberList()[moved - 1]["behind"] == 0; }));
  EXPECT_EQ(MemberList()[moved - 1]["endpoint"], after);
}

// [ST-12]
TEST_F(MembersTest, ADirectoryThatIsAnOlderCopyIsFoundOut) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  const int restored = Status()["master"].get<int>() % 3 + 1;
  const std::string directory = scratch_ + "/" + std::to_string(restored);
  const std::string members = MemberAt(restored, MemberList()[restored - 1]["endpoint"]);
  ASSERT_TRUE(WaitFor([&] { return MemberList()[restored - 1]["behind"] == 0; }));
  Kill(restored);
  std::filesystem::copy(directory, scratch_ + "/copy", std::filesystem::copy_options::recursive);
  StartServer("trio", restored, {"--members", members});
  ASSERT_EQ(Run({"put", "/ls/trio/a", "1"}).code, 0);
  ASSERT_TRUE(WaitFor([&] { return MemberList()[restored - 1]["behind"] == 0; }));
  servers_.back()->process().Signal(SIGKILL);
  servers_.back()->Wait();
  std::filesystem::remove_all(directory);
  std::filesystem::rename(scratch_ + "/copy", directory);
  const Background& old = StartServer("trio", restored, {"--members", members});
  EXPECT_TRUE(WaitFor([&] { return old.err().find("is an older copy") != std::string::npos; })) << old.err();
}

TEST_F(MembersTest, WhatCannotBeDoneIsRefusedAndChangesNothing) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  const std::string free = TakePort();
  const std::string second = environment_["BRAMAH_ENDPOINTS"].substr(environment_["BRAMAH_ENDPOINTS"].find(',') + 1);
  const std::map<std::string, std::vector<std::string>> refusals = {
      {"unreachable: replica 4 does not answer at " + free, {"members", "add", MemberAt(4, free)}},
      {"other_replica: the endpoint ", {"members", "add", MemberAt(4, second.substr(0, second.find(',')))}},
      {"number_used: replica 2 cannot join", {"members", "add", MemberAt(2, StartNewcomer(2))}},
      {"other_cell: replica 5 was started for the cell 'duo', not for 'trio'", {"members", "add", MemberAt(5, StartNewcomer(5, "duo"))}},
      {"not_found: replica 7 is not a member", {"members", "remove", "7"}},
  };
  for (const auto& [line, command] : refusals) {
    const Finished refused = Run(command);
    EXPECT_NE(refused.code, 0);
    EXPECT_EQ(refused.err.find("bramah: " + line), 0u) << refused.err;
  }
  EXPECT_EQ(Seats(), "1 voter, 2 voter, 3 voter");
}

TEST_F(MembersTest, ALiveReplicaStaysIfTheRestWouldBeNoMajority) {
  ASSERT_NO_FATAL_FAILURE(StartThree({}));
  const uint32_t master = Status()["master"];
  const int lost = master == 3 ? 2 : 3;
  const int live = 6 - lost - static_cast<int>(master);
  Kill(lost);
  const Finished refused = Run({"members", "remove", std::to_string(live)});
  EXPECT_EQ(refused.err.find("bramah: quorum_at_risk: replica " + std::to_string(live)), 0u) << refused.err;
  EXPECT_EQ(Run({"members", "remove", std::to_string(lost)}).code, 0);
}

}  // namespace
}  // namespace bramah::cli
