// A cell in the background: `cell up --detach` and `cell down`.
#include <signal.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "cli/testing/test_cell.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

class CellDetachTest : public CellTest {
 protected:
  void SetUp() override {
    CellTest::SetUp();
    environment_ = {{"TMPDIR", scratch_}, {"BRAMAH_TIMEOUT", "80s"}};
  }
  void TearDown() override {
    for (const pid_t process : Processes()) kill(process, SIGKILL);
    CellTest::TearDown();
  }

  std::string Dir() const { return scratch_ + "/cell"; }

  // Returns the live processes that this test has started, directly or not, whose command line has the word `verb`.
  std::vector<pid_t> Processes(const std::string& verb = "") const {
    std::vector<pid_t> found;
    for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
      const auto has = [&entry](const char* file, const std::string& wanted) {
        std::ifstream words(entry.path() / file);
        std::string word;
        while (std::getline(words, word, '\0') && word != wanted) continue;
        return words.good();
      };
      if (has("environ", "TMPDIR=" + scratch_) && (verb.empty() || has("cmdline", verb))) {
        found.push_back(std::stoi(entry.path().filename()));
      }
    }
    return found;
  }

  Finished Shell(const std::string& script) {
    return Background({"/bin/sh", "-ec", script, BramahPath(), Dir()}, environment_).Wait();
  }

  // Starts a cell that elects no master for ten minutes, and returns when its replicas run.
  std::unique_ptr<Background> StartWithoutMaster() {
    auto up = Start({"cell", "up", "--detach", "-n", "2", "--", "--election-min", "10m"});
    EXPECT_TRUE(WaitFor([&] { return Processes("server").size() == 2 || up->process().Poll(); })) << up->err();
    return up;
  }

  void ExpectFailedStart(const Finished& run, int code, const std::string& line) {
    EXPECT_EQ(run.code, code) << run.err;
    EXPECT_EQ(run.out, "");
    EXPECT_THAT(run.err, testing::MatchesRegex("bramah: " + line + "[^\n]*\n"));
    EXPECT_THAT(Processes(), testing::IsEmpty());
  }
};

TEST_F(CellDetachTest, AShellEvaluatesItsOutputAndDownRemovesEverything) {
  // The substitution ends only when no process has the pipe as any of these three descriptors.
  const Finished run = Shell(R"sh(lines=$("$0" cell up --detach -n 3 2>&1 7>&1); echo "$lines"; eval "$lines"
      "$0" put /ls/local/f kept; "$0" cat /ls/local/f; "$0" cell down)sh");
  EXPECT_EQ(run.code, 0) << run.err;
  EXPECT_THAT(run.out, testing::MatchesRegex("(export BRAMAH_[^\n]*\n){2}keptcell demo is down\n"));
  EXPECT_THAT(Processes(), testing::IsEmpty());
  EXPECT_TRUE(std::filesystem::is_empty(scratch_));
}

TEST_F(CellDetachTest, DownStopsOnlyItsOwnCellAndKeepsTheDataOfADir) {
  const std::string up = R"sh(lines=$("$0" cell up --detach -n 1 --dir "$1"); eval "$lines"; )sh";
  ASSERT_EQ(Run({"cell", "up", "--detach", "-n", "1"}).code, 0);
  const std::vector<pid_t> other = Processes();
  ASSERT_EQ(Shell(up + R"("$0" put /ls/local/f kept)").code, 0);
  EXPECT_THAT(Shell(up).err, testing::StartsWith("bramah: directory_in_use: "));
  EXPECT_EQ(Run({"cell", "down", "--dir", Dir()}).code, 0);
  EXPECT_EQ(Processes(), other);
  EXPECT_EQ(Run({"cell", "down", "--dir", Dir()}).code, 69);
  EXPECT_EQ(Processes(), other);
  EXPECT_GT(std::filesystem::file_size(Dir() + "/cell.log"), 0U);
  EXPECT_EQ(Shell(up + R"("$0" cat /ls/local/f)").out, "kept");
}

TEST_F(CellDetachTest, TheSupervisorHasItsOwnSessionAndTakesItsReplicasWithIt) {
  ASSERT_EQ(Run({"cell", "up", "--detach", "-n", "1", "--dir", Dir()}).code, 0);
  const pid_t supervisor = Processes("up").at(0);
  EXPECT_EQ(getsid(supervisor), supervisor) << "no terminal can hang it up";
  kill(supervisor, SIGKILL);
  EXPECT_TRUE(WaitFor([&] { return Processes().empty(); }));
  EXPECT_EQ(Run({"cell", "down", "--dir", Dir()}).code, 69);
}

TEST_F(CellDetachTest, ASecondStartLeavesATemporaryCellUnderControl) {
  const Finished run = Shell(R"sh(eval "$("$0" cell up --detach -n 1)"; first=$BRAMAH_CELL_DIR
      "$0" cell up --detach --dir "$first" || echo "code $?"
      eval "$("$0" cell up --detach -n 1)"; "$0" cell down; "$0" cell down --dir "$first")sh");
  EXPECT_EQ(run.out, "code 73\ncell demo is down\ncell demo is down\n") << run.err;
  EXPECT_THAT(run.err, testing::MatchesRegex("bramah: directory_in_use: [^\n]*\n[^\n]* still runs; stop it with [^\n]*\n"));
  EXPECT_THAT(Processes(), testing::IsEmpty());
}

TEST_F(CellDetachTest, ACellStopsWhenItsDirectoryIsGoneAndLeavesThePathAlone) {
  for (const std::string loss : {R"(mv "$BRAMAH_CELL_DIR" "$1")", R"(mv "$BRAMAH_CELL_DIR" "$1"; mkdir "$BRAMAH_CELL_DIR")"}) {
    const Finished run = Shell(R"sh(rm -rf "$1"; eval "$("$0" cell up --detach -n 1)"; printf %s "$BRAMAH_CELL_DIR"; )sh" + loss);
    ASSERT_EQ(run.code, 0) << run.err;
    EXPECT_TRUE(WaitFor([&] { return Processes().empty(); })) << loss;
    EXPECT_EQ(std::filesystem::exists(run.out), loss.find("mkdir") != std::string::npos) << loss;
  }
}

TEST_F(CellDetachTest, APlainCellClearsTheCertificatesOfAnEarlierOne) {
  const Finished run = Shell(R"sh(eval "$("$0" cell up --detach -n 1 --tls)"; "$0" cell down
      eval "$("$0" cell up --detach -n 1)"; "$0" put /ls/local/f plain; "$0" cell down)sh");
  EXPECT_EQ(run.code, 0) << run.err;
}

TEST_F(CellDetachTest, EveryStartThatLacksDescriptorsSaysWhy) {
  if (std::getenv("UBSAN_OPTIONS") != nullptr) GTEST_SKIP() << "UBSan opens a pipe to check a type, and reports it if that fails";
  for (int limit = 10; limit <= 20; limit += 2) {
    const Finished run = Shell("ulimit -n " + std::to_string(limit) + R"(; exec "$0" cell up --detach -n 3)");
    EXPECT_NE(run.code, 0) << limit;
    EXPECT_THAT(run.err, testing::StartsWith("bramah: ")) << limit;
    EXPECT_THAT(Processes(), testing::IsEmpty()) << limit;
  }
}

TEST_F(CellDetachTest, APortInUseFailsTheStart) {
  asio::io_context io;
  const asio::ip::tcp::acceptor taken(io, {asio::ip::address_v4::loopback(), 0});
  const std::string endpoint = "127.0.0.1:" + std::to_string(taken.local_endpoint().port());
  std::filesystem::create_directory(Dir());
  std::ofstream(Dir() + "/cell.json") << R"({"cell":"demo","endpoints":[")" << endpoint << R"("]})";
  for (int start = 0; start < 2; ++start) ExpectFailedStart(Run({"cell", "up", "--detach", "--dir", Dir()}), 78, ".*" + endpoint);
}

TEST_F(CellDetachTest, ABadReplicaOptionIsReportedOnce) {
  ExpectFailedStart(Run({"cell", "up", "--detach", "--", "--no-such-option"}), 64, "usage: .*--no-such-option");
  EXPECT_TRUE(std::filesystem::is_empty(scratch_));
}

TEST_F(CellDetachTest, ADirectoryWithoutRoomForTheLogOrTheSocketFailsTheStart) {
  ASSERT_EQ(Shell(R"("$0" cell up --detach -n 1 --dir "$1"; "$0" cell down --dir "$1"; mkdir "$1/control")").code, 0);
  ExpectFailedStart(Run({"cell", "up", "--detach", "--dir", Dir()}), 73, "bad_directory: no socket in ");
  ExpectFailedStart(Shell(R"(rm "$1/cell.log"; mkdir "$1/cell.log"; "$0" cell up --detach --dir "$1")"), 73,
                    "bad_directory: cannot write ");
}

TEST_F(CellDetachTest, ACellWhoseAddressCannotBePrintedIsStopped) {
  for (const std::string output : {"> /dev/full", ">&-"}) {
    ExpectFailedStart(Shell(R"("$0" cell up --detach -n 1 )" + output), 74, "io: cannot write standard output");
  }
}

TEST_F(CellDetachTest, AReplicaThatDiesFailsTheStart) {
  const auto up = StartWithoutMaster();
  kill(Processes("server").at(0), SIGKILL);
  ExpectFailedStart(up->Wait(), 69, "cell_ended: replica [12] ended before a master served: signal 9");
}

TEST_F(CellDetachTest, ACellWithoutAMasterIsStoppedAtTheTimeout) {
  environment_["BRAMAH_TIMEOUT"] = "1ms";
  ExpectFailedStart(Run({"cell", "up", "--detach", "-n", "2", "--", "--election-min", "10m"}), 69,
                    "unavailable: no master served within --timeout");
}

TEST_F(CellDetachTest, AnInterruptedStartLeavesNothing) {
  const auto up = StartWithoutMaster();
  up->process().Signal(SIGINT);
  ExpectFailedStart(up->Wait(), 128 + SIGINT, "interrupted: ");
  const auto killed = StartWithoutMaster();
  killed->process().Signal(SIGKILL);
  EXPECT_TRUE(WaitFor([&] { return Processes().empty(); }));
  EXPECT_TRUE(std::filesystem::is_empty(scratch_));
}

}  // namespace
}  // namespace bramah::cli
