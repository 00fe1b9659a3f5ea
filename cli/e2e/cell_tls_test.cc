// Cells of `cell up` that begin with TLS, and those that move to it while they serve.
#include <filesystem>
#include <memory>
#include <string>

#include "cli/testing/test_cell.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using nlohmann::json;

class CellTlsTest : public CellTest {
 protected:
  // As a client without a certificate.
  int CodeInPlaintext(std::vector<std::string> args) {
    Environment plain = environment_;
    plain.erase("BRAMAH_TLS");
    return Bramah(std::move(args), plain).code;
  }
  // Replicas look at their files every ten seconds.
  Finished Move(const std::string& mode) { return Run({"cell", "tls", mode, "--timeout", "60s"}); }
};

TEST_F(CellTlsTest, ACellThatBeganWithTlsGoesOnWithIt) {
  const std::string directory = scratch_ + "/cell";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3", "--tls", "--principal", "ann", "--dir", directory}));
  EXPECT_EQ(environment_["BRAMAH_TLS"], std::filesystem::canonical(directory).string() + "/tls/user");
  EXPECT_EQ(Run({"put", "/ls/demo/a", "gold"}).code, 0);
  EXPECT_NE(CodeInPlaintext({"cat", "/ls/demo/a"}), 0);
  EXPECT_EQ(CodeInPlaintext({"cell", "add"}), 0) << "the cell has a certificate for its user";
  EXPECT_EQ(CodeInPlaintext({"cell", "remove", "1"}), 0);
  ASSERT_EQ(Run({"cell", "down"}).code, 0);

  ASSERT_NO_FATAL_FAILURE(Up({"--dir", directory}));
  EXPECT_EQ(Run({"cat", "/ls/demo/a"}).out, "gold");
  EXPECT_NE(CodeInPlaintext({"cat", "/ls/demo/a"}), 0);
  EXPECT_EQ(Run({"put", "/ls/demo/a", "lead", "--principal", "eve"}).code, 64) << "the certificate is still ann's";
  const json cell = json::parse(Run({"cell", "status", "-o", "json"}).out);
  EXPECT_EQ(cell["replicas"].size(), 3u);
  EXPECT_NE(cell["master"], 0);
}

TEST_F(CellTlsTest, ALockIsHeldWhileTheCellMoves) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  ASSERT_EQ(environment_["BRAMAH_TLS"], "");
  const auto holder = Start({"lock", "/ls/local/l", "--", "sh", "-c", "echo $BRAMAH_LOCK_GENERATION; exec sleep 600"});
  ASSERT_TRUE(WaitFor([&] { return !LineAfter(holder->out(), "").empty(); }));

  const Finished moved = Move("dial");
  ASSERT_EQ(moved.code, 0) << moved.err;
  EXPECT_EQ(CountLines(moved.out, "replica "), 3u) << moved.out;
  EXPECT_EQ(CountLines(moved.out, "the replicas now use TLS with each other, and still accept plaintext\n"), 1u) << moved.out;
  environment_["BRAMAH_TLS"] = LineAfter(moved.out, "export BRAMAH_TLS=");
  const json lock = json::parse(Run({"stat", "-o", "json", "/ls/local/l"}).out);
  EXPECT_EQ(lock["lock_generation"].dump(), LineAfter(holder->out(), ""));
  EXPECT_EQ(lock["lock_holders"], 1);
  EXPECT_TRUE(holder->process().running());
  EXPECT_EQ(CodeInPlaintext({"put", "/ls/local/a", "1"}), 0);
}

TEST_F(CellTlsTest, EachStepIsTakenInItsTurnAndCanBeUndone) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const Finished there = Move("require");
  ASSERT_EQ(there.code, 0) << there.err;
  environment_["BRAMAH_TLS"] = LineAfter(there.out, "export BRAMAH_TLS=");
  EXPECT_EQ(there.out,
            "replica 1 was restarted with a certificate\n"
            "the replicas now use TLS with each other, and still accept plaintext\n"
            "the replicas now accept only TLS\n"
            "export BRAMAH_TLS=" + environment_["BRAMAH_TLS"] + "\n");
  EXPECT_EQ(Run({"put", "/ls/local/a", "1"}).code, 0);
  EXPECT_NE(CodeInPlaintext({"cat", "/ls/local/a"}), 0);
  const Finished back = Move("accept");
  ASSERT_EQ(back.code, 0) << back.err;
  EXPECT_EQ(CountLines(back.out, "the replicas now "), 2u) << back.out;
  EXPECT_EQ(Run({"cat", "/ls/local/a"}).out, "1");
  EXPECT_EQ(CodeInPlaintext({"cat", "/ls/local/a"}), 0);
}

TEST_F(CellTlsTest, APausedReplicaIsNotStartedAgain) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "3"}));
  const int master = json::parse(Run({"cell", "status", "--json"}).out)["master"];
  const std::string other = std::to_string(master == 1 ? 2 : 1);
  ASSERT_EQ(Run({"cell", "pause", other}).code, 0);
  const Finished refused = Move("accept");
  EXPECT_EQ(refused.code, 75);
  EXPECT_EQ(refused.err,
            "bramah: not_running: replica " + other + " is paused; start it first: 'bramah cell resume " + other + "'\n");
  ASSERT_EQ(Run({"cell", "resume", other}).code, 0);
  EXPECT_EQ(Move("accept").code, 0);
}

// The second is for a program that reads the output; both begin beside a certificate that is of no use to them.
TEST_F(CellTlsTest, TheUsersOwnCertificateDoesNotReachReplicas) {
  const Environment environment = {{"TMPDIR", scratch_}, {"BRAMAH_TLS", scratch_ + "/none"}};
  const auto plain = StartBramah({"cell", "up", "-n", "1", "-o", "json"}, environment);
  const auto encrypted = StartBramah({"--tls", scratch_ + "/none", "cell", "up", "-n", "1", "-o", "json", "--tls"}, environment);
  for (Background* up : {plain.get(), encrypted.get()}) {
    ASSERT_TRUE(WaitFor([up] { return !LineAfter(up->out(), "").empty() || up->process().Poll(); })) << up->err();
    ASSERT_TRUE(up->process().running()) << up->err();
  }
  EXPECT_FALSE(json::parse(plain->out()).contains("tls"));
  const json cell = json::parse(encrypted->out());
  EXPECT_EQ(cell["tls"], std::filesystem::canonical(cell["directory"].get<std::string>()).string() + "/tls/user");
}

}  // namespace
}  // namespace bramah::cli
