// Every FILE and DIR argument of the program against text as editors save it, a pipe, a symbolic link and a huge file.
#include <algorithm>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "cli/testing/option_table.h"
#include "cli/testing/test_servers.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

enum class FileUse { kReadsText, kReadsBytes, kWrites, kKeepsToken, kDirectory, kRunningCell, kTestedElsewhere };

struct FileArgument {
  FileUse use;
  std::string command;  // names the file or directory `x`
  std::string sample;   // what `x` is a copy of, among those that SetUp makes
  // The exit code and error code with that sample. A failure must be one that comes only after `x` has been read.
  std::string outcome = "0";
};

bool HasSasl() {
  static const bool kHas = Bramah({"server", "--cell", "c", "--id", "1", "--members", "1=127.0.0.1:0", "--dir", "/dev/null",
                                   "--zookeeper", "127.0.0.1:1", "--zookeeper-keytab", "/dev/null"})
                               .err.find("built without") == std::string::npos;
  return kHas;
}

// A new FILE or DIR argument needs a row here.
std::map<std::string, FileArgument> FileArguments() {
  using enum FileUse;
  const std::string violating = " 0 --duration 1s --durability no --held-to-always";
  std::map<std::string, FileArgument> all = {
      {"server --config", {kReadsText, "server --config x --print-config", "config"}},
      {"batch file", {kReadsText, "batch x", "batch"}},
      {"--cells", {kReadsText, "cat /ls/solo/f --cells x --endpoints ''", "cells"}},
      {"members watch --spares", {kReadsText, "members watch --once --dead-for 1h --spares x", "spares"}},
      {"cert show FILE", {kReadsText, "cert show x", "ca/ca.pem"}},
      {"sim plan subject", {kReadsText, "sim plan x", "plan"}},
      {"sim replay subject", {kReadsText, "sim replay x", "plan", "1"}},
      {"sim shrink subject", {kReadsText, "sim shrink x --out out --budget 1ms", "plan"}},
      {"snapshot info FILE", {kReadsBytes, "snapshot info x", "backup"}},
      {"snapshot verify FILE", {kReadsBytes, "snapshot verify x", "backup"}},
      {"snapshot diff FIRST", {kReadsBytes, "snapshot diff x ../backup", "backup"}},
      {"snapshot diff SECOND", {kReadsBytes, "snapshot diff ../backup x", "backup"}},
      {"snapshot restore FILE",
       {kReadsBytes, "snapshot restore x --cell drill --dir new --listen 127.0.0.1:1 --endpoints ''", "backup"}},
      {"snapshot save FILE", {kWrites, "snapshot save x", ""}},
      {"snapshot import FILE", {kWrites, "snapshot import ../zookeeper x", ""}},
      {"snapshot import DIR", {kDirectory, "snapshot import x out", "zookeeper"}},
      {"snapshot import --log-dir", {kDirectory, "snapshot import ../zookeeper out --log-dir x", "zookeeper"}},
      {"sim shrink --out", {kWrites, "sim shrink --budget 1ms --out x" + violating, ""}},
      {"sim replay --trace", {kWrites, "sim replay --trace x" + violating, ""}},
      {"sim replay --html", {kWrites, "sim replay --html x" + violating, ""}},
      {"sim replay --history", {kWrites, "sim replay ../small --history x", ""}},
      {"sim diff first", {kReadsText, "sim diff x ../small", "small"}},
      {"sim diff second", {kReadsText, "sim diff ../small x", "small"}},
      {"sim diff --plan", {kReadsText, "sim diff 0 0 --plan x", "small"}},
      {"sim inject subject", {kReadsText, "sim inject x --to 1ns", "small"}},
      {"sim inject --plan", {kReadsText, "sim inject 0 --plan x --to 1ns", "small"}},
      {"sim inject --out", {kWrites, "sim inject ../small --process c1 --faults pause --out x", "", "1"}},
      {"sim explore --html", {kWrites, "sim explore --steps r1:timeout --html x", ""}},
      {"sim report --html", {kWrites, "sim report ../results --html x", ""}},
      {"sim plan --plan", {kReadsText, "sim plan 0 --plan x", "plan"}},
      {"sim replay --plan", {kReadsText, "sim replay 0 --plan x", "plan", "1"}},
      {"sim shrink --plan", {kReadsText, "sim shrink 0 --plan x --out out --budget 1ms", "plan"}},
      {"sim run --plan", {kReadsText, "sim run --seeds 0..1 --plan x", "plan", "1"}},
      {"sim run --out", {kDirectory, "sim run --seeds 0..1 --duration 1s --out x", "empty"}},
      {"sim compare DIR", {kDirectory, "sim compare ../results x", "results"}},
      {"sim compare --plan", {kReadsText, "sim compare --seeds 0..1 --vary no_turns=0,1 --plan x", "plan", "1"}},
      {"sim compare --out", {kDirectory, "sim compare --seeds 0..1 --duration 1s --vary no_turns=0,1 --out x", "empty"}},
      {"sim compare --csv", {kWrites, "sim compare ../results ../results --csv x", ""}},
      {"sim compare --html", {kWrites, "sim compare ../results ../results --html x", ""}},
      {"sim compare --svg", {kDirectory, "sim compare ../results ../results --svg x", "empty"}},
      {"sim report DIR", {kDirectory, "sim report x", "results"}},
      {"sim report --against", {kDirectory, "sim report ../results --against x", "results"}},
      {"lock --token", {kKeepsToken, "lock /ls/local/l --token x -- true", "token"}},
      {"elect --token", {kKeepsToken, "elect /ls/local/e --value v --token x -- true", "token"}},
      {"session --token", {kKeepsToken, "session --token x", ""}},
      {"--tls", {kDirectory, "ls /ls/local --tls x --endpoints ''", "tls", "78 no_endpoints"}},
      {"server --dir",
       {kDirectory, "server --cell other --id 9 --members 9=127.0.0.1:0 --dir x", "replica", "73 foreign_directory"}},
      {"snapshot save --dir", {kDirectory, "snapshot save out --dir x", "replica"}},
      {"snapshot restore --dir", {kDirectory, "snapshot restore ../backup --cell drill --listen 127.0.0.1:1 --dir x", "empty"}},
      {"log inspect DIR", {kDirectory, "log inspect x", "replica"}},
      {"log verify DIR", {kDirectory, "log verify x", "replica"}},
      {"cert ca DIR", {kDirectory, "cert ca x --cell solo", "empty"}},
      {"cert replica DIR", {kDirectory, "cert replica x --id 1 --out out", "ca"}},
      {"cert principal DIR", {kDirectory, "cert principal x bob --out out", "ca"}},
      {"cert proxy DIR", {kDirectory, "cert proxy x p1 --out out", "ca"}},
      {"cert proxy --out", {kDirectory, "cert proxy ../ca p1 --out x", "empty"}},
      {"cert revoke DIR", {kDirectory, "cert revoke x ann", "ca"}},
      {"cert replica --out", {kDirectory, "cert replica ../ca --id 1 --out x", "empty"}},
      {"cert principal --out", {kDirectory, "cert principal ../ca ann --renew --out x", "tls"}},
      {"cell up --dir", {kDirectory, "cell up --name other --dir x", "cell", "73 foreign_directory"}},
      {"manual directory", {kDirectory, "manual x", "empty"}},
  };
  for (const std::string daemon : {"dns", "mirror", "proxy", "members watch"})
    all[daemon + " --config"] = {kReadsText, daemon + " --config x --print-config", "daemon"};
  for (const std::string verb : {"znode ls", "znode cat", "znode stat"})
    all[verb + " --digest"] = {kReadsText, verb + " / --digest x", "digest", "78 no_zookeeper_port"};
  all["dns --file"] = {kReadsBytes, "dns check --zone demo.test --from /ls/local/dns --as web --file x", "records"};
  all["server --zookeeper-sasl-users"] = {
      HasSasl() ? kReadsText : kTestedElsewhere,
      "server --cell other --id 9 --members 9=127.0.0.1:0 --dir ../replica --zookeeper localhost:0 --zookeeper-sasl-users x",
      "users", "73 foreign_directory"};
  all["server --zookeeper-keytab"] = {kTestedElsewhere, "", ""};  // Kerberos opens it, for each ticket
  if (!HasDns()) std::erase_if(all, [](const auto& row) { return row.first.starts_with("dns"); });
  for (const std::string control : {"status", "heal", "down", "add", "tls accept"})
    all["cell " + control.substr(0, control.find(' ')) + " --dir"] = {kRunningCell, "cell " + control + " --dir x", ""};
  for (const std::string control : {"kill", "pause", "resume", "partition", "remove"})
    all["cell " + control + " --dir"] = {kRunningCell, "cell " + control + " 9 --dir x", "", "75 not_found"};
  return all;
}

// Filters that save a text file in another ordinary way.
const std::vector<std::string>& TextForms() {
  static const std::vector<std::string> kForms = {
      R"(sed 's/$/\r/')", R"(tr '\n' '\r')",  R"(sed '1s/^/\xef\xbb\xbf/')", R"(sed 's/$/\r/' | iconv -f UTF-8 -t UTF-16)",
      "head -c -1",       R"(sed '$s/$/\n/')"};
  return kForms;
}

TEST(FileArgumentTableTest, HasARowForEveryFileAndDirectoryArgument) {
  OptionTable table;
  std::map<std::string, FileArgument> rows = FileArguments();
  for (const OptionRow& row : table.Rows()) {
    const bool names_file = row.type == "FILE" || row.type == "DIR" || row.type == "SEED|PLAN";
    EXPECT_EQ(rows.erase(row.name), names_file ? 1U : 0U) << row.name;
  }
  for (const auto& [name, row] : rows) ADD_FAILURE() << "there is no " << name;
}

class FileArgumentsTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    ASSERT_NO_FATAL_FAILURE(StartOne({"--founding-wait", "0s"}));
    std::filesystem::copy("testdata/zookeeper", scratch_ + "/zookeeper");
    const Finished made = Script(R"(set -e; cd ..
        printf '# mine\ncell = demo\nid = 1\n' > config
        printf '# mine\nif /ls/local/f exists\nput /ls/local/f 1\n' > batch
        echo 'bramah session 00000000000000ff 0123456789abcdef0123456789abcdef' > token
        printf '# mine\nsolo endpoints=%s\n' "$BRAMAH_ENDPOINTS" > cells
        printf '# mine\n%s\n' "$BRAMAH_ENDPOINTS" > spares
        printf '# mine\ntimeout = 5s\n' > daemon
        printf 'ann:secret\nbob:secret\n' > digest
        echo '@ A 192.0.2.1' > records
        printf '# mine\nann:secret\n' > users
        mkdir empty cell
        echo '{"cell": "demo", "endpoints": ["127.0.0.1:1"]}' > cell/cell.json
        b put /ls/local/f 1
        b snapshot save backup
        b snapshot restore backup --cell drill --dir replica --listen 127.0.0.1:1
        b sim plan 0 --duration 1s --durability no --held-to-always > plan
        printf '# mine\nduration: 3s replicas: 1 clients: 2 no_fencing: true\n' > small
        printf 'operation { kind: LOCK client: "%s" path: "/l" at: %s hold: 200ms fenced: true }\n' c1 2s c2 2100ms >> small
        b sim run --seeds 0..1 --duration 1s --out results
        b cert ca ca --cell solo
        b cert principal ca ann --out tls
        b cert principal ca eve --out eve
        b cert revoke ca eve
        cp ca/revoked tls
        echo require > tls/mode)");
    ASSERT_EQ(made.code, 0) << made.err;
  }

  // Runs `script` in an empty directory beside the samples. `b` is the program, with far less memory than a huge file has.
  Finished Script(const std::string& script) {
    const std::string work = scratch_ + "/work";
    std::filesystem::remove_all(work);
    std::filesystem::create_directory(work);
    const std::string start = R"(umask 077; cd "$1"; b() { (ulimit -v 2000000; exec timeout 20 "$0" "$@"); }; )";
    return Background({"/bin/sh", "-c", start + script, std::filesystem::absolute(BramahPath()), work}, environment_).Wait();
  }

  // The exit code and the error's code, if any, of `argument`'s command after `setup`, in which $S is the sample.
  std::string Outcome(const FileArgument& argument, const std::string& setup) {
    const Finished run = Script(absl::StrCat("S=../", argument.sample, "; ", setup, "\nb ", argument.command));
    const size_t error = run.err.rfind("bramah: ");
    if (run.code == 0 || error == std::string::npos) return absl::StrCat(run.code);
    const std::string code = WordAfter(run.err.substr(error), "bramah: ");
    return absl::StrCat(run.code, " ", code.substr(0, code.find(':')));
  }

  // The command must fail with one line that names `x` and a remedy.
  void ExpectRejected(const FileArgument& argument, const std::string& setup) {
    const Finished run = Script(absl::StrCat("S=../", argument.sample, "; ", setup, "\nb ", argument.command));
    const bool documented = run.code >= 65 && run.code <= 78 && run.code != 70;
    const size_t last = run.err.find("bramah: ");
    const bool one_line = last != std::string::npos && run.err.find('\n', last) == run.err.size() - 1;
    EXPECT_TRUE(documented && one_line && run.err.find(" x") != std::string::npos)
        << setup << "; bramah " << argument.command << ": exit " << run.code << ": " << run.err.substr(0, 300);
  }

  static std::vector<FileArgument> With(const std::vector<FileUse>& uses) {
    std::vector<FileArgument> found;
    for (const auto& [name, argument] : FileArguments()) {
      if (std::find(uses.begin(), uses.end(), argument.use) != uses.end()) found.push_back(argument);
    }
    return found;
  }

  static std::string WithDash(const std::string& command) { return absl::StrReplaceAll(command + " ", {{" x ", " - "}}); }
};

TEST_F(FileArgumentsTest, TextIsReadAsEditorsSaveIt) {
  for (const FileArgument& argument : With({FileUse::kReadsText, FileUse::kKeepsToken})) {
    if (argument.sample.empty()) continue;  // `session` runs until it is stopped
    EXPECT_EQ(Outcome(argument, "cp $S x"), argument.outcome) << argument.command;
    for (const std::string& form : TextForms())
      EXPECT_EQ(Outcome(argument, "cat $S | " + form + " > x"), argument.outcome) << argument.command << ": " << form;
  }
}

TEST_F(FileArgumentsTest, TextInADirectoryIsReadAsEditorsSaveIt) {
  for (const FileArgument& argument : With({FileUse::kDirectory})) {
    if (argument.sample != "ca" && argument.sample != "tls" && argument.sample != "cell") continue;
    for (const std::string& form : TextForms()) {
      EXPECT_EQ(Outcome(argument, "mkdir x; for f in $(ls $S); do cat $S/$f | " + form + " > x/$f; done"), argument.outcome)
          << argument.command << ": " << form;
    }
  }
}

TEST_F(FileArgumentsTest, InputMayBeALinkAPipeOrStandardInput) {
  for (FileArgument argument : With({FileUse::kReadsText, FileUse::kReadsBytes})) {
    EXPECT_EQ(Outcome(argument, "cp $S x"), argument.outcome) << argument.command;
    EXPECT_EQ(Outcome(argument, "cp $S real; ln -s real x"), argument.outcome) << argument.command;
    EXPECT_EQ(Outcome(argument, "mkfifo x; timeout 20 cp $S x &"), argument.outcome) << argument.command;
    argument.command = WithDash(argument.command);
    EXPECT_EQ(Outcome(argument, "exec < $S"), argument.outcome) << argument.command;
  }
}

// Only the beginning is compared, because each backup has another log position.
TEST_F(FileArgumentsTest, OutputGoesThroughALinkAPipeOrStandardOutput) {
  for (const FileArgument& argument : With({FileUse::kWrites})) {
    const std::string run = "b " + argument.command + " > said; ";
    const std::string plain = Script(run + "head -c 8 x").out;
    EXPECT_EQ(plain.size(), 8U) << argument.command;
    for (const std::string& script : {"echo old > real; ln -s real x; " + run + "test -L x", "ln -s real x; " + run + "test -L x",
                                      "mkfifo x; exec 3<> x; cat x > real 3>&- & " + run + "exec 3>&-; wait; test -p x",
                                      "truncate -s 20G x; " + run + "mv x real; test $(stat -c %s real) -lt 1000000",
                                      "b " + WithDash(argument.command) + "| cat > real; test ! -e ./-"}) {
      EXPECT_EQ(Script(script + " && head -c 8 real").out, plain) << script;
    }
  }
}

TEST_F(FileArgumentsTest, ADirectoryOrATokenFileMayBeALink) {
  for (const FileArgument& argument : With({FileUse::kDirectory, FileUse::kKeepsToken})) {
    if (argument.sample.empty()) continue;
    EXPECT_EQ(Outcome(argument, "cp -r $S real; ln -s real x"), argument.outcome) << argument.command;
    EXPECT_EQ(Outcome(argument, "cp -r $S x"), argument.outcome) << argument.command;
    if (argument.outcome == "0") continue;
    EXPECT_NE(Outcome(argument, "ln -s missing x"), argument.outcome) << argument.command;
  }
}

TEST_F(FileArgumentsTest, TheDirectoryOfARunningCellMayBeALink) {
  const auto cell = StartBramah({"cell", "up", "-n", "1", "--dir", scratch_ + "/running"});
  ASSERT_TRUE(WaitFor([&] { return cell->out().find("master: ") != std::string::npos; })) << cell->err();
  std::vector<FileArgument> controls = With({FileUse::kRunningCell});
  std::stable_partition(controls.begin(), controls.end(), [](const auto& row) { return !row.command.starts_with("cell down"); });
  for (const FileArgument& argument : controls) {
    EXPECT_EQ(Outcome(argument, "ln -s missing x"), "69 no_cell") << argument.command;
    EXPECT_EQ(Outcome(argument, "ln -s ../running x"), argument.outcome) << argument.command;
  }
}

TEST_F(FileArgumentsTest, APipeIsRejectedAsADirectoryOrATokenFile) {
  for (const FileArgument& argument : With({FileUse::kDirectory, FileUse::kRunningCell, FileUse::kKeepsToken}))
    ExpectRejected(argument, "mkfifo x");
}

// One size is below the limit of a backup, and one above.
TEST_F(FileArgumentsTest, AHugeFileIsRejectedWithoutBeingRead) {
  for (const FileArgument& argument : With({FileUse::kReadsText, FileUse::kReadsBytes, FileUse::kKeepsToken})) {
    for (const std::string size : {"10G", "20G"}) ExpectRejected(argument, "seq 100000 > x; truncate -s " + size + " x");
  }
  for (const FileArgument& argument : With({FileUse::kDirectory, FileUse::kRunningCell}))
    ExpectRejected(argument, "truncate -s 20G x");
}

// The sizes are just below the limits of the various inputs. The time is CPU time.
TEST_F(FileArgumentsTest, ALargeWrongFileCostsLittleMemoryTimeAndOutput) {
  for (const FileArgument& argument : With({FileUse::kReadsText, FileUse::kReadsBytes, FileUse::kKeepsToken})) {
    for (const char* const lines : {"yes x", "seq -f 'c%g endpoints=127.0.0.1:1' 99999", R"(tr '\0' x)", R"(tr '\0' '{')"}) {
      for (const int size : {60'000, 250'000, 1'000'000}) {
        const std::string script =
            absl::StrCat(lines, " < /dev/zero | head -c ", size, " > x; ulimit -t 3; b ", argument.command);
        const Finished run = Script(script);
        EXPECT_TRUE(run.code >= 64 && run.code <= 78 && run.code != 70) << script << ": exit " << run.code;
        EXPECT_LT(run.out.size() + run.err.size(), 16U << 10) << script;
      }
    }
  }
}

// One that has the same outcome without a cell does not connect.
TEST_F(FileArgumentsTest, OnlyACommandThatConnectsNeedsACertificate) {
  int offline = 0;
  for (const auto& [name, argument] : FileArguments()) {
    if (argument.sample.empty() || name == "--cells") continue;  // which uses it in another way, as does a replica
    if (name == "server --dir" || name == "server --zookeeper-sasl-users") continue;
    if (Outcome(argument, "cp -r $S x; unset BRAMAH_ENDPOINTS") != argument.outcome) continue;
    ++offline;
    EXPECT_EQ(Outcome(argument, "cp -r $S x; export BRAMAH_TLS=missing"), argument.outcome) << argument.command;
  }
  EXPECT_GE(offline, 30);
}

TEST_F(FileArgumentsTest, ABackupThatDoesNotFitIntoMemoryIsRejected) {
  ExpectRejected(FileArguments().at("snapshot info FILE"), "cp $S x; truncate -s 10G x");
}

TEST_F(FileArgumentsTest, HugeFilesInADirectoryAreRejectedWithoutBeingRead) {
  for (const FileArgument& argument : With({FileUse::kDirectory})) {
    if (argument.sample == "empty" || argument.sample == "results") continue;
    ExpectRejected(argument,
                   argument.sample == "replica" ? "cp -r $S x; truncate -s 20G x/snap*" : "cp -r $S x; truncate -s 20G x/*");
  }
}

TEST_F(FileArgumentsTest, ANumberWithALineEndGetsARemedyThatNamesIt) {
  for (const std::string add : {"b add /ls/local/n 1", "echo 'add /ls/local/n 1' | b batch"}) {
    const Finished run = Script("echo 7 | b put /ls/local/n; " + add);
    EXPECT_EQ(run.code, 65);
    EXPECT_NE(run.err.find("newline"), std::string::npos) << run.err;
  }
}

TEST_F(FileArgumentsTest, RestoreDoesNotAdviseStoppingTheReplicaInItsDirectory) {
  const Finished run = Script("b snapshot restore ../backup --cell drill --dir ../1 --listen 127.0.0.1:1");
  EXPECT_EQ(run.code, 73);
  EXPECT_TRUE(run.err.ends_with("; name an empty directory\n")) << run.err;
}

TEST_F(FileArgumentsTest, RestoreAsksForAnIdAfterTheGreatest) {
  const Finished run = Script(R"(b snapshot restore ../backup --cell drill --dir last --id 4294967295 --listen 127.0.0.1:1
      b snapshot save last.backup --dir last
      b snapshot restore last.backup --dir next --listen 127.0.0.1:1)");
  EXPECT_EQ(run.code, 64);
  EXPECT_NE(run.err.find("there is no greater id; pass an --id"), std::string::npos) << run.err;
}

}  // namespace
}  // namespace bramah::cli
