// What the environment says: it never keeps anybody from reading the help, and a wrong variable is named. No cell runs here.
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <string>
#include <vector>

#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

const Environment kWrong = {
    {"BRAMAH_ENDPOINTS", "nonsense"}, {"BRAMAH_OUTPUT", "xml"}, {"BRAMAH_PRINCIPAL", "caf\xe9"}, {"BRAMAH_TIMEOUT", "10"}};

TEST(EnvironmentTest, HelpAlwaysWorks) {
  std::vector<std::vector<std::string>> commands = {{"--help"}, {"--version"}, {"cell", "up", "--help"}, {"sim", "--help"}};
  for (const char* verb : {"server", "status", "ls", "cat", "add", "put", "create", "rm", "stat", "acl", "batch", "lock", "elect",
                           "check", "watch", "session"})
    commands.push_back({verb, "--help"});
  for (const char* verb : {"run", "replay", "shrink", "plan", "checkers", "report", "list", "explore", "inject"})
    commands.push_back({"sim", verb, "--help"});
  for (const std::vector<std::string>& command : commands) {
    const Finished run = Bramah(command, kWrong);
    EXPECT_EQ(run.code, 0) << command[0] << ": " << run.err;
    EXPECT_NE(run.out, "") << command[0];
    EXPECT_EQ(run.err, "") << command[0];
  }
}

TEST(EnvironmentTest, AnOpenSslWithoutAlgorithmsIsReported) {
  const std::string folder = testing::TempDir() + "/without-algorithms-" + std::to_string(getpid());
  ASSERT_EQ(Bramah({"cert", "ca", folder, "--cell", "demo"}).code, 0);
  ASSERT_EQ(Bramah({"cert", "principal", folder, "ann", "--out", folder + "/ann"}).code, 0);
  std::ofstream(folder + "/openssl.cnf") << "openssl_conf=i\n[i]\nalg_section=a\n[a]\ndefault_properties=provider=absent\n";
  const Finished run =
      Bramah({"--tls", folder + "/ann", "--endpoints", "127.0.0.1:1", "status"}, {{"OPENSSL_CONF", folder + "/openssl.cnf"}});
  EXPECT_EQ(run.code, 78);
  EXPECT_NE(run.err.find("OPENSSL_CONF"), std::string::npos) << run.err;
  std::filesystem::remove_all(folder);
}

TEST(EnvironmentTest, HelpWorksBesideWrongFlagsToo) {
  for (const std::vector<std::string>& command :
       std::vector<std::vector<std::string>>{{"--timeout", "10", "--help"},
                                             {"ls", "--timeout", "10", "--help"},
                                             {"put", "/ls/local/a", "--if-generation", "x", "-h"}}) {
    const Finished run = Bramah(command);
    EXPECT_EQ(run.code, 0) << run.err;
    EXPECT_NE(run.out.find(" [OPTIONS] "), std::string::npos) << run.out;
  }
}

TEST(EnvironmentTest, TheWrongVariableIsNamed) {
  for (const auto& [variable, value] : kWrong) {
    const Finished run = Bramah({"status"}, {{variable, value}});
    EXPECT_EQ(run.code, 64);
    EXPECT_EQ(run.err.find("bramah: usage: " + variable + ": "), 0u) << run.err;
  }
  const Finished overruled = Bramah({"status", "--timeout", "1s", "--endpoints", "127.0.0.1:1"},
                                    {{"BRAMAH_TIMEOUT", "10"}, {"BRAMAH_ENDPOINTS", "nonsense"}});
  EXPECT_EQ(overruled.code, 69) << overruled.err;
}

TEST(EnvironmentTest, AMisspeltVariableIsPointedOut) {
  const Finished run = Bramah({"sim", "checkers"}, {{"BRAMAH_TIMEOUTS", "5s"}, {"BRAMAH_LOCK_PATH", "/ls/demo/a"}});
  EXPECT_EQ(run.code, 0);
  EXPECT_EQ(run.err, "");  // BRAMAH_TIMEOUT is set, though empty: see test_binary.cc
  const Finished principal = Bramah({"sim", "checkers"}, {{"BRAMAH_PRINCIPLE", "ann"}});
  EXPECT_EQ(principal.code, 0);
  EXPECT_EQ(principal.err, "bramah: warning: BRAMAH_PRINCIPLE is set but not recognized; did you mean BRAMAH_PRINCIPAL?\n");
  EXPECT_EQ(Bramah({"sim", "checkers", "-o", "json"}, {{"BRAMAH_PRINCIPLE", "ann"}}).err, "");
}

// Each command ends before it connects. SubcommandsTest shows that all options of these types are found.
TEST(EnvironmentTest, AnEmptyValueWarnsInTextAndInJsonAndChangesNothingElse) {
  const std::map<std::string, std::vector<std::string>> commands = {
      {"--tls", {"ls", "no-path"}},     {"--principal", {"ls", "no-path"}}, {"--cells", {"sim", "checkers"}},
      {"--token", {"lock", "no-path"}}, {"--trace", {"sim", "replay", "no-such-plan"}},
  };
  for (const auto& [option, command] : commands) {
    const std::string cause = option + " is empty, so it names nothing";
    const std::map<std::string, std::string> warnings = {
        {"text", "bramah: warning: " + cause + "; give it a value, or omit it\n"},
        {"json", R"({"warning":{"code":"warning","message":")" + cause + R"(","remedy":"give it a value, or omit it"}})" + "\n"}};
    for (const auto& [form, warning] : warnings) {
      const Environment environment = {{"BRAMAH_OUTPUT", form}, {"BRAMAH_ENDPOINTS", "127.0.0.1:1"}};
      std::vector<std::string> args = command;
      const Finished without = Bramah(args, environment);
      args.insert(args.end(), {option, ""});
      const Finished with = Bramah(args, environment);
      EXPECT_EQ(with.err, warning + without.err);
      EXPECT_EQ(with.out, without.out) << option;
      EXPECT_EQ(with.code, without.code) << option;
    }
  }
}

// The malformed path ends the command before it connects.
TEST(EnvironmentTest, PlaintextBeyondLoopbackCausesAWarningUnlessItIsAccepted) {
  const auto warned = [](const std::vector<std::string>& args, const Environment& environment) {
    return Bramah(args, environment).err.find("neither encrypted nor authenticated") != std::string::npos;
  };
  const std::string far = "127.0.0.1:1,192.0.2.1:1";
  EXPECT_TRUE(warned({"ls", "no-path"}, {{"BRAMAH_ENDPOINTS", far}}));
  EXPECT_FALSE(warned({"ls", "no-path"}, {{"BRAMAH_ENDPOINTS", "127.0.0.1:1,localhost:1"}}));
  EXPECT_FALSE(warned({"ls", "no-path", "--plaintext"}, {{"BRAMAH_ENDPOINTS", far}}));
  EXPECT_FALSE(warned({"ls", "no-path"}, {{"BRAMAH_ENDPOINTS", far}, {"BRAMAH_PLAINTEXT", "1"}}));
  EXPECT_FALSE(warned({"ls", "no-path", "-o", "json"}, {{"BRAMAH_ENDPOINTS", far}}));
}

}  // namespace
}  // namespace bramah::cli
