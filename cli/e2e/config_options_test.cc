// `bramah server --config` and --print-config, without starting a replica.
#include <stdlib.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "cli/testing/test_binary.h"
#include "gtest/gtest.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using nlohmann::json;

class ConfigOptionsTest : public testing::Test {
 protected:
  void SetUp() override {
    std::string pattern = testing::TempDir() + "/config-XXXXXX";
    ASSERT_NE(mkdtemp(pattern.data()), nullptr);
    scratch_ = pattern;
    path_ = scratch_ + "/cell.conf";
  }
  void TearDown() override { std::filesystem::remove_all(scratch_); }

  // `bramah server --config FILE ARGS...`, where the file has `text`.
  Finished Server(const std::string& text, const std::vector<std::string>& args = {}, const Environment& environment = {}) {
    std::ofstream(path_, std::ios::binary) << text;
    std::vector<std::string> all = {"server", "--config", path_};
    all.insert(all.end(), args.begin(), args.end());
    return Bramah(all, environment);
  }

  // What is in force: an object of value and origin, or null, for each key.
  json InForce(const std::string& text, std::vector<std::string> args = {}, const Environment& environment = {}) {
    args.insert(args.end(), {"--print-config", "-o", "json"});
    const Finished run = Server(text, args, environment);
    EXPECT_EQ(run.code, 0) << run.err;
    return json::parse(run.out);
  }

  // The file refused, with exactly these lines but for its directory.
  void ExpectProblems(const std::string& text, const std::vector<std::string>& lines) {
    std::string expected;
    for (const std::string& line : lines) expected += "bramah: bad_configuration: " + path_ + ":" + line + "\n";
    const Finished run = Server(text);
    EXPECT_EQ(run.code, 78);
    EXPECT_EQ(run.err, expected);
    EXPECT_EQ(run.out, "");
  }

  std::string scratch_;
  std::string path_;
};

TEST_F(ConfigOptionsTest, TheCommandLineOverrulesTheFileAndTheFileTheEnvironment) {
  const std::string text = "cell = demo\nheartbeat = 20ms\ntls = here";
  const json settings = InForce(text, {"--heartbeat", "30ms"}, {{"BRAMAH_TLS", "there"}});
  EXPECT_EQ(settings["cell"], json({{"value", "demo"}, {"origin", path_ + ":1"}}));
  EXPECT_EQ(settings["heartbeat"], json({{"value", "30ms"}, {"origin", "command line"}}));
  EXPECT_EQ(settings["lease"], json({{"value", "12s"}, {"origin", "default"}}));
  EXPECT_EQ(settings["tls"], json({{"value", "here"}, {"origin", path_ + ":3"}}));
  EXPECT_EQ(settings["listen"], nullptr);
  EXPECT_EQ(InForce("", {}, {{"BRAMAH_TLS", "there"}})["tls"],
            json({{"value", "there"}, {"origin", "environment, BRAMAH_TLS"}}));
}

TEST_F(ConfigOptionsTest, WhoJoinsACellLeavesTheMembersOfTheFileOut) {
  const json settings = InForce("members = 1=127.0.0.1:1", {"--join", "127.0.0.1:2"});
  EXPECT_EQ(settings["members"], nullptr);
  EXPECT_EQ(settings["join"]["value"], "127.0.0.1:2");
}

TEST_F(ConfigOptionsTest, FilesAreReadAsPeopleSaveThem) {
  for (const char* text : {"cell = demo\nid = 1\nquorum-reads = true\n",
                           "\xef\xbb\xbf# a comment\r\ncell=\"demo\"\r\nid=1  \r\nquorum-reads=yes",
                           "# mine\n\n  cell = 'demo'  # ours\n\tid = \"1\"\n; old\nquorum-reads = on"}) {
    const json settings = InForce(text);
    EXPECT_EQ(settings["cell"]["value"], "demo") << text;
    EXPECT_EQ(settings["id"]["value"], "1") << text;
    EXPECT_NE(settings["quorum-reads"]["origin"], "default") << text;
  }
}

TEST_F(ConfigOptionsTest, WhatIsPrintedIsTheSameConfigurationWhenItIsReadAgain) {
  const std::string directory = scratch_ + "/ #1, c:\\d";
  const std::vector<std::string> odd = {"--cell", "the \"first\"", "--id",    "1",     "--dir",      directory,
                                        "--members", "1=[::1]:0,2=127.0.0.1:0", "--lease", "1m30s", "--plaintext"};
  std::vector<std::string> args = odd;
  args.push_back("--print-config");
  const Finished first = Server("rho-ppm = 200", args);
  ASSERT_EQ(first.code, 0) << first.err;
  json before = InForce("rho-ppm = 200", odd);
  json after = InForce(first.out);
  for (json* settings : {&before, &after}) {
    for (json& setting : *settings) {
      if (!setting.is_null()) setting.erase("origin");
    }
  }
  EXPECT_EQ(before, after);
  EXPECT_EQ(after["dir"]["value"], directory);
}

TEST_F(ConfigOptionsTest, AValueThatNoFileCanHoldIsNotPrintedAsAnother) {
  const Finished run = Bramah({"server", "--dir", "one\ntwo = 2", "--print-config"});
  EXPECT_EQ(run.code, 78);
  EXPECT_EQ(run.out, "");
  EXPECT_EQ(run.err.find("bramah: bad_configuration: a configuration file cannot represent this --dir: one two = 2; "), 0u)
      << run.err;
}

// So that it serves as an example, which cannot be older than the program.
TEST_F(ConfigOptionsTest, WithoutAFileEveryOptionIsPrintedWithItsHelp) {
  const Finished example = Bramah({"server", "--print-config"});
  EXPECT_EQ(example.code, 0) << example.err;
  const std::string help = Bramah({"server", "--help"}).out;
  size_t keys = 0;
  const std::regex option("\n {2,10}--([a-z-]+)");  // the indentation depends on the version of CLI11
  const std::string own = help.substr(0, help.find("--version"));  // and whether global options follow
  for (auto at = std::sregex_iterator(own.begin(), own.end(), option); at != std::sregex_iterator(); ++at) {
    const std::string key = (*at)[1];
    const bool only_here = key == "config" || key == "print-config" || key == "partition-fd";
    const bool printed = example.out.find("\n" + key + " = ") != std::string::npos ||
                         example.out.find("\n#" + key + " = ") != std::string::npos;
    EXPECT_NE(printed, only_here) << key;
    ++keys;
  }
  EXPECT_GT(keys, 10u);
  EXPECT_NE(example.out.find("\n# Name of the cell\n#cell = NAME  # required\n"), std::string::npos) << example.out;
  EXPECT_EQ(Server(example.out, {"--print-config"}).code, 0);
}

TEST_F(ConfigOptionsTest, EveryProblemIsToldWithItsLine) {
  const std::string form = "; write KEY = VALUE, optionally with quotes around the value";
  ExpectProblems("cell = demo\r\nheartbeat = 3x\r\nhart-beat = 5ms\r\nid = 5000000000\r\ncell = other\r\nplaintext = perhaps\r\n"
                 "[server]\r\npartition-fd = 3\r\nrho-ppm = 010\r\ndir = \"a\r\nmembers = 1=a:1\r\njoin = b:1",
                 {"2: heartbeat: '3x' is not a duration such as 500ms, 5s or 1m; write heartbeat = \"50ms\", for example",
                  "3: hart-beat: unknown key; did you mean heartbeat?",
                  "4: id: '5000000000' is out of range; see 'bramah server --help'",
                  "5: cell: line 1 already sets it; remove one of them",
                  "6: plaintext: 'perhaps' is neither true nor false; write plaintext = false, for example",
                  "7: '[server]' is not KEY = VALUE" + form,
                  "8: partition-fd: unknown key; pass --partition-fd on the command line instead",
                  "9: rho-ppm: '010' has a leading zero and could be read as octal; write rho-ppm = 1000, for example",
                  "10: dir: '\"a' begins with \" and does not end with \"" + form,
                  "12: join: it conflicts with members in line 11; remove one of them"});
}

TEST_F(ConfigOptionsTest, RecognizesZooKeepersConfiguration) {
  ExpectProblems("# milliseconds\ntickTime=2000\ndataDir=/var/lib/zookeeper\nclientPort=2181",
                 {"2: this is a key of ZooKeeper's zoo.cfg, which Bramah does not read; "
                  "docs/zookeeper.md lists the equivalent options"});
}

TEST_F(ConfigOptionsTest, QuotesNoPasswordOfASaslUsersFile) {
  const std::string rest = ":...' is not KEY = VALUE; write KEY = VALUE, optionally with quotes around the value";
  ExpectProblems("ann:s3cret\nbob:s3cret==", {"1: 'ann" + rest, "2: 'bob" + rest});
}

TEST_F(ConfigOptionsTest, ValuesOutOfRangeAreToldAmongTheOthers) {
  const std::string lease = "the KeepAlive margin must be shorter than the lease, and the lease at most an hour";
  ExpectProblems("rho-ppm = 200000\nidd = 1\nlease = 2h",
                 {"1: rho-ppm: the clock rate error must be 0 to 100000 parts per million; change --rho-ppm",
                  "2: idd: unknown key; did you mean id?",
                  "3: lease: " + lease + "; change --lease or --keepalive-margin"});
  // The election time-out fits the heartbeat that was meant, not the one by default.
  ExpectProblems("election-min = 60ms\nheartbeat = 10",
                 {"2: heartbeat: '10' is not a duration such as 500ms, 5s or 1m; write heartbeat = \"50ms\", for example"});
}

TEST_F(ConfigOptionsTest, WhatDoesNotFitTogetherIsToldWithItsLineToo) {
  const std::string heartbeat = "the heartbeat must be shorter than half of the election timeout";
  ExpectProblems("cell = demo\nid = 3\ndir = never-made\nmembers = 1=127.0.0.1:1",
                 {"2: id: replica 3 is not among the members; pass --id and --members that agree"});
  ExpectProblems("cell = demo\nid = 1\ndir = never-made\nmembers = 1=127.0.0.1:1\nelection-min = 60ms",
                 {"5: election-min: " + heartbeat + "; lower --heartbeat or raise --election-min"});
  EXPECT_FALSE(std::filesystem::exists("never-made"));
}

TEST_F(ConfigOptionsTest, AWrongValueIsToldThoughTheCommandLineOverrulesIt) {
  const Finished run = Server("heartbeat = 3x", {"--heartbeat", "20ms", "--print-config"});
  EXPECT_EQ(run.code, 78);
  EXPECT_NE(run.err.find(":1: heartbeat: '3x' is not a duration"), std::string::npos) << run.err;
}

TEST_F(ConfigOptionsTest, AFileThatCannotBeReadIsBadConfiguration) {
  const Finished missing = Bramah({"server", "--config", "no-such-file"});
  EXPECT_EQ(missing.code, 78);
  EXPECT_TRUE(missing.err.starts_with("bramah: bad_configuration: cannot read no-such-file: No such file or directory; "))
      << missing.err;
  EXPECT_EQ(std::count(missing.err.begin(), missing.err.end(), '\n'), 1);
  EXPECT_EQ(Bramah({"server", "--config", "/"}).code, 78);
  EXPECT_EQ(Bramah({"server", "--config", ""}).code, 78);
}

TEST_F(ConfigOptionsTest, AFileOfAnotherKindGetsALimitedNumberOfLines) {
  const Finished run = Server(std::string(1000, '\n') + absl::StrJoin(std::vector<int>(1000, 7), "\n"));
  EXPECT_EQ(run.code, 78);
  EXPECT_EQ(std::count(run.err.begin(), run.err.end(), '\n'), 21);
  EXPECT_NE(run.err.find(":1021: the rest was not checked; "), std::string::npos) << run.err;
}

TEST_F(ConfigOptionsTest, PrintingWarnsIfNoReplicaWouldStart) {
  for (const char* text :
       {"id = 5\nmembers = 1=127.0.0.1:1", "members = 1=http://127.0.0.1:1", "listen = 7001", "metrics = 9100"}) {
    const Finished run = Server(text, {"--print-config"});
    EXPECT_EQ(run.code, 0) << text;
    EXPECT_TRUE(run.err.starts_with("bramah: warning: a replica would not start: " + path_ + ":1: ")) << run.err;
  }
  EXPECT_EQ(Server("members = 2=127.0.0.1:1", {"--print-config"}).err, "");
}

TEST_F(ConfigOptionsTest, ProgramsGetAllProblemsInOneObject) {
  const Finished run = Server("idd = 1\nheartbeat = 3x", {"-o", "json"});
  EXPECT_EQ(run.code, 78);
  const json error = json::parse(run.err)["error"];
  EXPECT_EQ(error["code"], "bad_configuration");
  EXPECT_EQ(error["message"], path_ + ":1: idd: unknown key; " + path_ +
                                  ":2: heartbeat: '3x' is not a duration such as 500ms, 5s or 1m");
  EXPECT_EQ(error.size(), 3u);
}

TEST_F(ConfigOptionsTest, WhatIsMissingInFileAndCommandLineIsMissing) {
  const Finished run = Server("cell = demo\ndir = never-made");
  EXPECT_EQ(run.code, 64);
  EXPECT_EQ(run.err, "bramah: usage: --id is required; run 'bramah server --help'\n");
}

// The replica ends at once, because the directory's parent is missing.
TEST_F(ConfigOptionsTest, ADirectoryThatTheCommandLineOverridesCausesAWarning) {
  const std::string used = scratch_ + "/missing/used";
  const auto errors = [&](const std::string& in_file) {
    return Server("cell = demo\nid = 1\nmembers = 1=127.0.0.1:0\ndir = " + in_file + "\n", {"--dir", used}).err;
  };
  EXPECT_NE(errors("/ssd").find(":4: dir = /ssd is ignored, because the command line has --dir " + used), std::string::npos);
  EXPECT_EQ(errors(used).find("is ignored"), std::string::npos);
}

TEST_F(ConfigOptionsTest, PrintingADaemonsFileFindsWhatItsStartWouldRefuse) {
  const std::string dns = "zone = a.test\nfrom = /ls/local/dns\n";
  const std::string mirror = "source = /ls/local/a\n";
  std::vector<std::vector<std::string>> cases = {{"listen = 7100", "proxy"},
                                                 {"metrics = 9700", "proxy"},
                                                 {"metrics = 192.0.2.1:9700", "proxy"},
                                                 {"source = a\ntarget = /ls/local/b", "mirror"},
                                                 {mirror + "target = /ls/local", "mirror"},
                                                 {mirror + "target = /ls/local/b\nrescan = 1ms", "mirror"},
                                                 {"dead-for = 1m", "members", "watch"},
                                                 {"dead-for = 1s\nspares = /dev/null", "members", "watch"},
                                                 {"dead-for = 1m\nspares-dns = localhost", "members", "watch"},
                                                 {"dead-for = 1m\nspares = " + scratch_ + "/none", "members", "watch"}};
  for (const std::string& text : {dns + "listen = 53", dns + "stale-for = 1s", std::string("zone = a..b\nfrom = /ls/local/a")}) {
    if (HasDns()) cases.push_back({text, "dns"});
  }
  for (const std::vector<std::string>& each : cases) {
    std::ofstream(path_) << each[0];
    std::vector<std::string> args(each.begin() + 1, each.end());
    args.insert(args.end(), {"--config", path_, "--print-config"});
    const Finished printed = Bramah(args);
    EXPECT_EQ(printed.code, 0) << each[0];
    EXPECT_NE(printed.err.find("would not start"), std::string::npos) << each[0] << printed.err;
  }
}

}  // namespace
}  // namespace bramah::cli
