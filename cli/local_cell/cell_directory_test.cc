#include "cli/local_cell/cell_directory.h"

#include <stdlib.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <memory>

#include "cli/base/cell_name.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;

class CellDirectoryTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string pattern = testing::TempDir() + "/cell-XXXXXX";
    ASSERT_NE(mkdtemp(pattern.data()), nullptr);
    path_ = pattern;
  }
  void TearDown() override { fs::remove_all(path_); }

  void WritePlan(int replicas, bool served) {
    std::string endpoints;
    for (int i = 1; i <= replicas; ++i) endpoints += (i == 1 ? "\"127.0.0.1:" : ",\"127.0.0.1:") + std::to_string(i) + '"';
    std::ofstream(path_ + "/cell.json") << R"({"cell":"demo","endpoints":[)" << endpoints << R"(],"served":)"
                                        << (served ? "true}" : "false}");
  }
  void WriteIdentity(int id) {
    fs::create_directory(path_ + "/r" + std::to_string(id));
    std::ofstream(path_ + "/r" + std::to_string(id) + "/identity") << "x";
  }
  // The code of the refusal; empty if there is none.
  std::string Open(CellDirectory& directory) {
    const auto failure = directory.Open(path_, "", 0);
    EXPECT_TRUE(!failure.has_value() || failure->exit_code == net_real::kExitDirectory);
    return failure.has_value() ? failure->code : "";
  }
  std::string Open() {
    CellDirectory directory;
    return Open(directory);
  }

  std::string path_;
};

// Else one that is down might find its port taken by somebody's connection.
TEST_F(CellDirectoryTest, ReplicasOfANewCellGetNoEphemeralPorts) {
  uint32_t first = 0;
  ASSERT_TRUE(std::ifstream("/proc/sys/net/ipv4/ip_local_port_range") >> first);
  if (first <= 20'000) GTEST_SKIP() << "this machine has no others to give";
  CellDirectory directory;
  ASSERT_EQ(Open(directory), "");
  ASSERT_FALSE(directory.plan().members.empty());
  for (const auto& [id, endpoint] : directory.plan().members) EXPECT_LT(std::stoul(endpoint.substr(endpoint.find(':') + 1)), first);
}

TEST_F(CellDirectoryTest, ReservesThePortsOfItsMembersWhileItIsOpen) {
  std::vector<std::string> endpoints;
  const auto reserved = [&endpoints] {
    std::vector<bool> result;
    for (const std::string& endpoint : endpoints) result.push_back(!PortReservations().Reserve(endpoint));
    return result;
  };
  {
    CellDirectory created;
    ASSERT_FALSE(created.Open(path_, "", 1).has_value());
    EXPECT_FALSE(PortReservations().Reserve(created.plan().members.at(1)));
    ASSERT_FALSE(created.AddMember(2, created.FreeEndpoint()).has_value());
    ASSERT_FALSE(created.AddZooKeeperEndpoint(2).has_value());
    endpoints = created.plan().Endpoints();
    endpoints.push_back(created.plan().zookeeper.at(2));
    EXPECT_EQ(reserved(), (std::vector{true, true, true}));
  }
  EXPECT_EQ(reserved(), (std::vector{false, false, false}));
  for (const int id : {1, 2}) WriteIdentity(id);
  CellDirectory reopened;
  ASSERT_EQ(Open(reopened), "");
  EXPECT_EQ(reserved(), (std::vector{true, true, true}));
  ASSERT_FALSE(reopened.RemoveMember(2).has_value());
  EXPECT_EQ(reserved(), (std::vector{true, false, false}));
}

// [C-67]
TEST_F(CellDirectoryTest, WhoLostItsDirectoryStaysOutAndTheRestGoOnIfTheyAreAMajority) {
  WritePlan(3, /*served=*/true);
  WriteIdentity(1);
  WriteIdentity(3);
  fs::create_directory(path_ + "/r2");  // left by a first boot that was not finished
  {
    CellDirectory directory;
    ASSERT_EQ(Open(directory), "");
    EXPECT_FALSE(directory.FindLost(1).has_value());
    ASSERT_TRUE(directory.FindLost(2).has_value());
    EXPECT_EQ(directory.FindLost(2)->code, "lost_replica");
    EXPECT_FALSE(directory.FindLost(3).has_value());
  }
  fs::remove_all(path_ + "/r1");
  EXPECT_EQ(Open(), "lost_replica");
}

TEST_F(CellDirectoryTest, HalfIsNoMajority) {
  WritePlan(4, /*served=*/true);
  for (int id = 1; id <= 3; ++id) WriteIdentity(id);
  EXPECT_EQ(Open(), "");
  fs::remove_all(path_ + "/r3");
  EXPECT_EQ(Open(), "lost_replica");
}

TEST_F(CellDirectoryTest, NothingIsLostBeforeTheCellHasServed) {
  WritePlan(3, /*served=*/false);
  CellDirectory directory;
  ASSERT_EQ(Open(directory), "");
  EXPECT_FALSE(directory.FindLost(1).has_value());
  ASSERT_FALSE(directory.NoteServed().has_value());
  EXPECT_TRUE(directory.FindLost(1).has_value());
}

// What cannot be looked at is not thereby gone: a plan made anew would forget what the replicas have promised.
TEST_F(CellDirectoryTest, AnErrorIsNoAbsence) {
  fs::create_symlink("cell.json", path_ + "/cell.json");  // to itself: ELOOP for every user
  EXPECT_EQ(Open(), "bad_directory");
  fs::remove(path_ + "/cell.json");
  WritePlan(3, /*served=*/true);
  for (const int id : {1, 2, 3}) fs::create_directory(path_ + "/r" + std::to_string(id));
  WriteIdentity(1);
  WriteIdentity(2);
  fs::create_symlink("identity", path_ + "/r3/identity");
  CellDirectory directory;
  ASSERT_EQ(Open(directory), "");
  ASSERT_TRUE(directory.FindLost(3).has_value());
  EXPECT_NE(directory.FindLost(3)->cause.find("cannot access"), std::string::npos) << directory.FindLost(3)->cause;
}

TEST_F(CellDirectoryTest, APlanThatNobodyHasWrittenIsRefused) {
  const std::string good = R"("endpoints":["127.0.0.1:1"]})";
  const std::vector<std::string> plans = {
      "",
      "{",
      "[]",
      R"({"cell":"demo"})",
      R"({"cell":"demo","endpoints":[]})",
      R"({"cell":"demo","endpoints":["127.0.0.1"]})",
      R"({"cell":"demo","endpoints":["[\n]:1"]})",
      R"({"cell":"demo","served":"yes",)" + good,
      R"({"cell":"a/b",)" + good,
      R"({"cell":"demo","members":{}})",
      R"({"cell":"demo","members":{"0":"127.0.0.1:1"}})",
      R"({"cell":"demo","members":{"one":"127.0.0.1:1"}})",
      R"({"cell":"demo","members":{"1":1}})",
      R"({"cell":"demo",)" + good + std::string(1 << 20, ' '),
  };
  for (const std::string& plan : plans) {
    std::ofstream(path_ + "/cell.json") << plan;
    EXPECT_EQ(Open(), "bad_directory") << plan.substr(0, 80);
  }
  std::ofstream(path_ + "/cell.json") << "\xef\xbb\xbf"
                                      << R"-({"cell":"caf\u00e9 $(id)",)-" << good << "\r\n";
  EXPECT_EQ(Open(), "");
}

// No new cell gets such a name, but whoever has one keeps it.
TEST_F(CellDirectoryTest, ACellThatExistsKeepsItsName) {
  EXPECT_NE(ProblemOfCellName("x\ny"), "");
  std::ofstream(path_ + "/cell.json") << R"({"cell":"x\ny","endpoints":["127.0.0.1:1"]})";
  CellDirectory directory;
  ASSERT_EQ(Open(directory), "");
  EXPECT_EQ(directory.plan().name, "x\ny");
}

TEST_F(CellDirectoryTest, ReadsBackWhatItWrote) {
  std::map<uint32_t, std::string> members;
  {
    CellDirectory directory;
    ASSERT_FALSE(directory.Open(path_, "it's", 3).has_value());
    members = directory.plan().members;
    ASSERT_FALSE(directory.NoteServed().has_value());
  }
  for (const int id : {1, 2, 3}) WriteIdentity(id);
  CellDirectory again;
  ASSERT_EQ(Open(again), "");
  EXPECT_EQ(again.plan().name, "it's");
  EXPECT_EQ(again.plan().members, members);
  EXPECT_EQ(members.size(), 3u);
  EXPECT_FALSE(again.plan().changed);
  EXPECT_TRUE(again.plan().served);
  EXPECT_FALSE(fs::exists(path_ + "/cell.json.part"));
}

TEST_F(CellDirectoryTest, RemembersWhoCameAndForgetsWhoLeft) {
  WritePlan(3, /*served=*/true);
  for (const int id : {1, 2, 3, 6}) WriteIdentity(id);
  const std::map<uint32_t, std::string> present = {{1, "127.0.0.1:1"}, {3, "127.0.0.1:3"}, {6, "127.0.0.1:6"}};
  {
    CellDirectory directory;
    ASSERT_EQ(Open(directory), "");
    ASSERT_FALSE(directory.AddMember(6, "127.0.0.1:6").has_value());
    ASSERT_FALSE(directory.RemoveMember(2).has_value());
    EXPECT_FALSE(fs::exists(path_ + "/r2"));
  }
  CellDirectory again;
  ASSERT_EQ(Open(again), "");
  EXPECT_EQ(again.plan().members, present);
  EXPECT_TRUE(again.plan().changed);
  EXPECT_FALSE(again.FindLost(6).has_value());
  fs::remove_all(path_ + "/r6");
  EXPECT_TRUE(again.FindLost(6).has_value());
}

// It takes this for no plan, and touches nothing.
TEST_F(CellDirectoryTest, AnEarlierReleaseDoesNotFindWhatItWouldStartWrong) {
  WritePlan(2, /*served=*/true);
  for (const int id : {1, 2}) WriteIdentity(id);
  CellDirectory directory;
  ASSERT_EQ(Open(directory), "");
  ASSERT_FALSE(directory.AddMember(3, directory.FreeEndpoint()).has_value());
  std::ifstream file(path_ + "/cell.json");
  const std::string text{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  EXPECT_EQ(text.find("endpoints"), std::string::npos) << text;
}

TEST_F(CellDirectoryTest, IsHeldByOneAtATime) {
  auto first = std::make_unique<CellDirectory>();
  ASSERT_EQ(Open(*first), "");
  EXPECT_EQ(Open(), "directory_in_use");
  first.reset();
  EXPECT_EQ(Open(), "");
}

}  // namespace
}  // namespace bramah::cli
