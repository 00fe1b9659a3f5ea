// What an earlier release left behind is opened, whole, and goes on. See the READMEs of testdata/format-2 and testdata/releases.
#include <signal.h>

#include <algorithm>
#include <cstdint>
#include <fstream>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

constexpr const char* kColumns[] = {"instance", "content_generation", "content_length", "checksum",        "acl_generation",
                                    "acl_read", "acl_write",          "acl_change",     "lock_generation", "lock_permits"};

// The nodes as expected.tsv lists them.
std::string Describe(const std::string& path, const nlohmann::json& stat) {
  std::string line = path;
  for (const char* column : kColumns) {
    const nlohmann::json& value = stat.at(column);
    line += "\t" + (value.is_string() ? value.get<std::string>() : value.dump());
  }
  return line;
}

std::string StoredData(const std::string& folder) {
  return std::string(getenv("TEST_SRCDIR")) + "/" + getenv("TEST_WORKSPACE") + "/testdata/" + folder;
}

void UnpackStored(const std::string& archive, const std::string& directory) {
  Background tar({"/bin/tar", "-xJf", archive, "-C", directory}, {{"PATH", getenv("PATH")}});
  ASSERT_EQ(tar.Wait().code, 0) << tar.err();
}

class OldDataTest : public CellTest {
 protected:
  using Command = std::vector<std::string>;

  // Runs several at a time, because each mostly waits.
  std::vector<Finished> RunAll(const std::vector<Command>& commands) {
    constexpr size_t kAtOnce = 16;
    std::vector<std::unique_ptr<Background>> started;
    std::vector<Finished> finished;
    while (finished.size() < commands.size()) {
      while (started.size() < std::min(commands.size(), finished.size() + kAtOnce))
        started.push_back(Start(commands[started.size()]));
      finished.push_back(started[finished.size()]->Wait());
    }
    return finished;
  }
};

// The parameter is the version of the format.
class OldCellTest : public OldDataTest, public testing::WithParamInterface<int> {
 protected:
  void SetUp() override {
    CellTest::SetUp();
    UnpackStored(data_ + "/cell.tar.xz", scratch_);
  }

  void ExpectEveryNodeAsItWas() {
    std::ifstream expected(data_ + "/expected.tsv");
    std::vector<std::string> lines;
    std::vector<Command> commands;
    for (std::string line; std::getline(expected, line);) {
      lines.push_back(line);
      commands.push_back({"-o", "json", "stat", line.substr(0, line.find('\t'))});
    }
    EXPECT_EQ(lines.size(), GetParam() == 2 ? 194u : 147u);
    const std::vector<Finished> stats = RunAll(commands);
    for (size_t i = 0; i < lines.size(); ++i) {
      const std::string& path = commands[i].back();
      ASSERT_EQ(stats[i].code, 0) << path << ": " << stats[i].err;
      EXPECT_EQ(Describe(path, nlohmann::json::parse(stats[i].out)), lines[i]);
    }
  }

  const std::string data_ = StoredData("format-" + std::to_string(GetParam()));
};

TEST_P(OldCellTest, CellUpFindsEveryNodeAsItWas) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", scratch_ + "/cell"}));
  ExpectEveryNodeAsItWas();
  EXPECT_EQ(Run({"put", "/ls/local/afterwards", "yes"}).code, 0);
  cell_->process().Signal(SIGTERM);
  EXPECT_EQ(cell_->Wait().code, 0);
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--dir", scratch_ + "/cell"}));
  EXPECT_EQ(Run({"cat", "/ls/local/afterwards"}).out, "yes");
}

// Unlike `cell up` this needs no program that starts itself, so it also runs under qemu-user.
TEST_P(OldCellTest, ServersFindEveryNodeAsItWas) {
  const nlohmann::json cell = nlohmann::json::parse(std::ifstream(scratch_ + "/cell/cell.json"));
  nlohmann::json members = cell.value("members", nlohmann::json::object());
  for (const auto& endpoint : cell.value("endpoints", nlohmann::json::array())) {
    const std::string id = std::to_string(members.size() + 1);
    members[id] = endpoint;
  }
  std::string endpoints;
  for (const auto& endpoint : members) endpoints += (endpoints.empty() ? "" : ",") + endpoint.get<std::string>();
  std::vector<std::unique_ptr<Background>> servers;
  for (const auto& [id, endpoint] : members.items()) {
    servers.push_back(StartBramah({"server", "--cell", "demo", "--id", id, "--dir", scratch_ + "/cell/r" + id, "--listen",
                                   endpoint.get<std::string>(), "--join", endpoints}));
  }
  environment_ = {{"BRAMAH_ENDPOINTS", endpoints}, {"BRAMAH_TIMEOUT", "60s"}};
  ExpectEveryNodeAsItWas();
  EXPECT_EQ(Run({"put", "/ls/local/afterwards", "yes"}).code, 0);
  EXPECT_EQ(Run({"cat", "/ls/local/afterwards"}).out, "yes");
}

INSTANTIATE_TEST_SUITE_P(Formats, OldCellTest, testing::Values(2, 3), testing::PrintToStringParamName());

// The parameter is a folder of testdata/releases.
class OldReleaseTest : public OldDataTest, public testing::WithParamInterface<std::string> {
 protected:
  void SetUp() override {
    CellTest::SetUp();
    const std::string data = StoredData("releases/" + GetParam());
    expected_ = nlohmann::json::parse(std::ifstream(data + "/expected.json"));
    endpoints_ = absl::StrSplit(Members(), absl::ByAnyChar(",="));
    std::string endpoints;
    for (const auto& [id, endpoint] : endpoints_) endpoints += (endpoints.empty() ? "" : ",") + endpoint;
    environment_ = {{"BRAMAH_ENDPOINTS", endpoints}, {"BRAMAH_TIMEOUT", "60s"}};
    UnpackStored(data + "/files.tar.xz", scratch_);
  }

  void TearDown() override {
    servers_.clear();
    CellTest::TearDown();
  }

  std::string Members() const { return expected_.at("members"); }

  void StartReplica(int id, const std::string& members) {
    const std::string number = std::to_string(id);
    servers_.push_back(StartBramah({"server", "--cell", "demo", "--id", number, "--dir", scratch_ + "/cell/r" + number,
                                    "--members", members, "--zookeeper", "127.0.0.1:0"}));
  }

  // The command may have printed fields that `expected` lacks.
  static void ExpectFields(const Finished& finished, const nlohmann::json& expected) {
    ASSERT_EQ(finished.code, 0) << finished.out << finished.err;
    const nlohmann::json answer = nlohmann::json::parse(finished.out);
    for (const auto& [field, value] : expected.items()) EXPECT_EQ(answer.value(field, nlohmann::json()), value) << field;
  }

  void ExpectAnswer(Command command, const nlohmann::json& expected) {
    SCOPED_TRACE(testing::PrintToString(command));
    command.insert(command.begin(), {"-o", "json"});
    ExpectFields(Run(command), expected);
  }

  // The keys are command lines.
  void ExpectAnswers(const nlohmann::json& answers) {
    ASSERT_FALSE(answers.empty());
    std::vector<Command> commands;
    for (const auto& [line, answer] : answers.items()) commands.push_back(absl::StrSplit("-o json " + line, ' '));
    const std::vector<Finished> finished = RunAll(commands);
    auto next = finished.begin();
    for (const auto& [line, answer] : answers.items()) {
      SCOPED_TRACE(line);
      ExpectFields(*next, answer);
      ++next;
    }
  }

  // The number of replicas that have applied the entry at `index`.
  int CountApplied(uint64_t index) {
    int count = 0;
    for (const nlohmann::json& replica : Status().value("replicas", nlohmann::json::array())) {
      if (replica.at("reachable") == true && replica.at("applied_index") >= index) ++count;
    }
    return count;
  }

  // Fails as soon as a replica halts.
  void WaitUntilAllApplied(uint64_t index) {
    const auto has_ended = [](const auto& server) { return server->process().Poll(); };
    EXPECT_TRUE(WaitFor([&] { return std::ranges::any_of(servers_, has_ended) || CountApplied(index) == 3; }));
    for (const auto& server : servers_) ASSERT_FALSE(has_ended(server)) << server->err();
  }

  nlohmann::json expected_;
  std::map<std::string, std::string> endpoints_;  // by member
  std::vector<std::unique_ptr<Background>> servers_;
};

TEST_P(OldReleaseTest, ServersFindEveryLockAndNodeAsItWas) {
  for (const int id : expected_.at("started")) StartReplica(id, Members());
  ASSERT_NO_FATAL_FAILURE(ExpectAnswers(expected_.at("locks")));  // first, because their sessions expire in a minute
  ASSERT_NO_FATAL_FAILURE(ExpectAnswers(expected_.at("nodes")));
  EXPECT_EQ(Run({"--principal", "eve", "put", "/ls/local/early/file", "three"}).code, 77);
  EXPECT_EQ(Run({"--principal", "ann", "put", "/ls/local/early/file", "three"}).code, 0);
  EXPECT_EQ(Run({"cat", "/ls/local/early/file"}).out, "three");
}

// One replica loads the state that the old program computed, and the others apply its whole log. If today's program applied an
// old entry differently, even in a field that no command shows, their digests would differ and a replica would halt.
TEST_P(OldReleaseTest, TheLogLeadsToTheStateOfTheSnapshot) {
  constexpr uint64_t kComparedAt = 512;  // the first multiple of Comparison::kEvery beyond the stored logs
  for (const auto& [id, endpoint] : endpoints_) StartReplica(std::stoi(id), Members());
  ASSERT_NO_FATAL_FAILURE(WaitUntilAllApplied(1));
  ASSERT_TRUE(WaitFor([&] { return Run({"locks", "list"}).code == 0; }));  // The cell has enabled its features.
  ASSERT_EQ(CountApplied(kComparedAt), 0);
  constexpr uint64_t kBeyond = kComparedAt + 16;  // so that the digests have arrived
  const std::vector<Command> writes(32, {"add", "/ls/local/tail/count", "1"});
  for (uint64_t done = 0; done < kBeyond && CountApplied(kBeyond) == 0; done += writes.size()) {
    for (const Finished& write : RunAll(writes)) ASSERT_EQ(write.code, 0) << write.err;
  }
  WaitUntilAllApplied(kBeyond);
}

TEST_P(OldReleaseTest, TheBackupRestoresTheNodesThatItHad) {
  const std::string backup = scratch_ + "/backup.snap";
  const std::string endpoint = "127.0.0.1:21309";
  ExpectAnswer({"snapshot", "verify", backup}, {{"good", true}});
  environment_["BRAMAH_ENDPOINTS"] = endpoint;
  const Finished restored = Run({"-o", "json", "snapshot", "restore", backup, "--dir", scratch_ + "/cell/r9", "--id", "9",
                                 "--listen", endpoint, "--at-once"});
  ASSERT_NO_FATAL_FAILURE(ExpectFields(restored, {{"incarnation", GetParam().ends_with("-restored") ? 3 : 2}}));
  StartReplica(9, "9=" + endpoint);
  nlohmann::json saved;
  for (const auto& [line, answer] : expected_.at("nodes").items()) {
    if (line.find("/tail") != std::string::npos) continue;  // written after the backup
    saved[line] = answer;
    if (!line.starts_with("stat ")) continue;
    for (const char* field : {"content_generation", "acl_generation"})
      saved[line][field] = nlohmann::json::parse(restored.out)["origin"];
  }
  ASSERT_NO_FATAL_FAILURE(ExpectAnswers(saved));
  ExpectAnswer({"stat", "/ls/local/tail"}, {{"child_count", 0}});
}

class OldSimulationTest : public OldReleaseTest {};

// Only the verdict is compared, because a later release may take other steps.
TEST_P(OldSimulationTest, ThePlanReplays) {
  ExpectAnswer({"sim", "replay", scratch_ + "/saved.plan"}, expected_.at("simulations").at("sim replay saved.plan"));
}

TEST_P(OldSimulationTest, TheCampaignHasTheTotalsThatItHad) {
  ExpectAnswer({"sim", "report", scratch_ + "/campaign"}, expected_.at("simulations").at("sim report campaign"));
}

std::string NameOfRelease(const testing::TestParamInfo<std::string>& info) {
  return absl::StrReplaceAll(info.param, {{".", "_"}, {"-", "_"}});
}

INSTANTIATE_TEST_SUITE_P(Releases, OldReleaseTest,
                         testing::Values("0.3", "0.4", "0.5", "0.6", "0.6-two-of-three", "0.7", "0.7-moved", "0.7-restored"),
                         NameOfRelease);
INSTANTIATE_TEST_SUITE_P(Releases, OldSimulationTest, testing::Values("0.3", "0.4", "0.5", "0.6", "0.7"), NameOfRelease);

}  // namespace
}  // namespace bramah::cli
