// Cells whose replicas are started with other addresses than their logs record: copies, and lists that are out of date.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "cli/testing/test_servers.h"

namespace bramah::cli {
namespace {

class CopiedCellsTest : public ServersTest {
 protected:
  // Three founders. Their directories are named after the cell.
  struct Cell {
    std::string name;
    std::map<int, std::string> at = {};
    std::map<int, Background*> replicas = {};

    std::string Members() const { return absl::StrJoin(at, ",", absl::PairFormatter("=")); }
    std::string Endpoints() const {
      return absl::StrJoin(at, ",", [](std::string* list, const auto& member) { *list += member.second; });
    }
  };

  void SetUp() override {
    ServersTest::SetUp();
    for (const int id : {1, 2, 3}) {
      original_.at[id] = TakePort();
      copy_.at[id] = TakePort();
    }
    for (const int id : {1, 2, 3}) Start(original_, id, {"--members", original_.Members()});
    Must(original_.Endpoints(), {"put", "/ls/demo/f", "original"});
    for (const char* const id : {"3", "2", "1"}) Must(original_.Endpoints(), {"members", "transfer", id});
  }

  std::string DirectoryOf(const Cell& cell, int id) const { return scratch_ + "/" + cell.name + std::to_string(id); }
  void Start(Cell& cell, int id, std::vector<std::string> flags) {
    flags.insert(flags.end(), {"--dir", DirectoryOf(cell, id)});
    cell.replicas[id] = &StartServer("demo", id, flags);
  }
  static void Stop(Cell& cell, int id) {
    cell.replicas[id]->process().Signal(SIGKILL);
    cell.replicas[id]->Wait();
  }
  std::string Must(const std::string& endpoints, std::vector<std::string> args) {
    args.insert(args.end(), {"--timeout=60s", "--endpoints", endpoints});
    const Finished finished = Run(args);
    EXPECT_EQ(finished.code, 0) << finished.err;
    return finished.out;
  }
  void StartCopy() {
    for (const int id : {1, 2, 3}) Stop(original_, id);
    for (const int id : {1, 2, 3}) {
      std::filesystem::copy(DirectoryOf(original_, id), DirectoryOf(copy_, id));
      Start(original_, id, {"--members", original_.Members()});
      if (copy_.at.contains(id)) Start(copy_, id, {"--members", copy_.Members()});
    }
    Must(copy_.Endpoints(), {"put", "/ls/demo/f", "copy"});
  }
  // Each replica leads its clients to its own cell.
  void ExpectApart() {
    Must(copy_.Endpoints(), {"put", "/ls/demo/f", "copy"});
    for (const auto& [id, endpoint] : original_.at) EXPECT_EQ(Must(endpoint, {"cat", "/ls/demo/f"}), "original") << id;
    for (const auto& [id, endpoint] : copy_.at) EXPECT_EQ(Must(endpoint, {"cat", "/ls/demo/f"}), "copy") << id;
    for (const auto& [id, endpoint] : original_.at) {
      EXPECT_THAT(Must(copy_.Endpoints(), {"members", "list"}), testing::Not(testing::HasSubstr(endpoint)));
    }
  }

  Cell original_{"original"};
  Cell copy_{"copy"};
};

TEST_F(CopiedCellsTest, ACopyRecordsItsAddressesAndStaysApart) {
  StartCopy();
  ExpectApart();
  EXPECT_THAT(Run({"cat", "/ls/demo/f", "--endpoints", original_.at[1] + "," + copy_.at[1]}).err,
              testing::HasSubstr("mixed_cells"));
  Must(copy_.Endpoints(), {"members", "move", "2=" + original_.at[2]});
  Must(copy_.Endpoints(), {"put", "/ls/demo/f", "copy"});
  Must(copy_.Endpoints(), {"members", "move", "2=" + copy_.at[2]});
  Stop(copy_, 1);
  Start(copy_, 1, {"--members", copy_.Members()});
  ExpectApart();
}

TEST_F(CopiedCellsTest, ACopyStaysApartWhenOneOfItsMembersIsReplaced) {
  StartCopy();
  Stop(copy_, 3);
  copy_.at[3] = TakePort();
  Start(copy_, 4, {"--join", copy_.at[1], "--listen", copy_.at[3]});
  ASSERT_TRUE(WaitFor([&] { return copy_.replicas[4]->err().find("is waiting to be added") != std::string::npos; }));
  Must(copy_.Endpoints(), {"members", "replace", "3", "4=" + copy_.at[3]});
  Must(copy_.Endpoints(), {"members", "transfer", "4"});
  ExpectApart();
}

TEST_F(CopiedCellsTest, AMemberThatTheListOfACopyLacksHasNoAddress) {
  copy_.at.erase(3);
  StartCopy();
  ExpectApart();
  EXPECT_THAT(Run({"status", "-o", "json", "--endpoints", copy_.Endpoints()}).out, testing::HasSubstr("no_endpoint"));
  Must(copy_.Endpoints(), {"members", "remove", "3"});
  ExpectApart();
}

TEST_F(CopiedCellsTest, ACopyWithAnAddressOrTheFilesOfItsOriginalDoesNotStart) {
  Stop(original_, 1);
  std::filesystem::copy(DirectoryOf(original_, 1), DirectoryOf(copy_, 1));
  Start(original_, 1, {"--members", original_.Members()});
  Must(original_.at[1], {"cat", "/ls/demo/f"});
  Start(copy_, 1, {"--members", original_.Members(), "--listen", copy_.at[1]});
  EXPECT_THAT(copy_.replicas[1]->Wait().err, testing::HasSubstr("original_runs"));

  using enum std::filesystem::copy_options;
  std::filesystem::copy(DirectoryOf(original_, 2), DirectoryOf(copy_, 2), recursive | create_hard_links);
  Start(copy_, 2, {"--members", copy_.Members()});
  EXPECT_THAT(copy_.replicas[2]->Wait().err, testing::HasSubstr("hard links"));
}

TEST_F(CopiedCellsTest, TheOriginalRefusesASpareThatItsCopyHasTaken) {
  StartCopy();
  const std::string spare = TakePort();
  Start(copy_, 4, {"--join", original_.at[1], "--listen", spare});
  ASSERT_TRUE(WaitFor([&] { return copy_.replicas[4]->err().find("is waiting to be added") != std::string::npos; }));
  Must(copy_.Endpoints(), {"members", "add", "4=" + spare});
  EXPECT_THAT(Run({"members", "add", "4=" + spare, "--endpoints", original_.Endpoints()}).err,
              testing::HasSubstr("has a log already"));
  ExpectApart();
}

TEST_F(CopiedCellsTest, ACellWhoseListsAreOutOfDateFindsItselfBehindAWildcardAddress) {
  for (const int id : {1, 2, 3}) Stop(original_, id);
  for (const auto& [id, endpoint] : original_.at) {
    Start(original_, id,
          {"--members", copy_.Members(), "--plaintext", "--listen", "0.0.0.0" + endpoint.substr(endpoint.find(':'))});
  }
  for (const auto& [id, endpoint] : original_.at) EXPECT_EQ(Must(endpoint, {"cat", "/ls/demo/f"}), "original");
}

}  // namespace
}  // namespace bramah::cli
