// The version appears in `--version`, `status`, plans and repro lines.
#include <fstream>
#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/strings/str_split.h"
#include "cli/testing/test_cell.h"
#include "gmock/gmock.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class VersionTest : public CellTest {
 protected:
  const std::string version_ = LineAfter(Bramah({"--version"}).out, "bramah ");
};

TEST_F(VersionTest, IsAReleaseAndACommit) {
  EXPECT_THAT(version_, testing::MatchesRegex(R"([0-9]+\.[0-9]+(\+g[0-9a-f]{7}(\.dirty)?)?)"));
}

TEST_F(VersionTest, StatusShowsThatOfEachReplica) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  EXPECT_EQ(Status()["replicas"][0]["version"], version_);
  EXPECT_THAT(Run({"status"}).out, HasSubstr(" " + version_ + "\n"));
}

TEST_F(VersionTest, APlanOfAnotherVersionRunsWithAWarning) {
  const std::string plan = Run({"sim", "plan", "7", "--duration", "1s"}).out;
  EXPECT_EQ(LineAfter(plan, "# written-by: bramah "), version_);
  const auto warning = [this](const std::string& text) {
    std::ofstream(scratch_ + "/plan") << text;
    const Finished run = Run({"sim", "replay", scratch_ + "/plan"});
    EXPECT_EQ(run.code, 0) << run.err;
    return run.err;
  };
  EXPECT_EQ(warning(plan), "");
  EXPECT_EQ(warning(absl::StrReplaceAll(plan, {{"\n", "\r\n"}})), "");
  EXPECT_EQ(warning(absl::StrReplaceAll(plan, {{"written-by", "a comment"}})), "");
  EXPECT_THAT(warning(absl::StrReplaceAll(plan, {{version_, "0.0"}})), HasSubstr("from version 0.0 and this is " + version_));
  EXPECT_THAT(Run({"sim", "replay", scratch_ + "/plan", "--from-version", version_, "-o", "json"}).err, HasSubstr("version 0.0"));
}

TEST_F(VersionTest, AnUnreadablePlanNamesTheVersionThatWroteIt) {
  std::ofstream(scratch_ + "/plan") << "# written-by: bramah 99.0\nfuture_field: 1\n";
  const Finished run = Run({"sim", "replay", scratch_ + "/plan"});
  EXPECT_EQ(run.code, 65);
  EXPECT_THAT(run.err, HasSubstr("use version 99.0"));
}

TEST_F(VersionTest, AReproLineNamesItAndReplaysTheFailure) {
  // Fails by design: replicas that do not sync are checked as if they did.
  const auto sweep = nlohmann::json::parse(
      Run({"sim", "run", "--seeds", "0..1", "--duration", "10s", "--durability", "no", "--held-to-always", "-o", "json"}).out);
  EXPECT_EQ(sweep.at("version"), version_);
  const std::string repro = sweep.at("violations").at(0).at("repro");
  ASSERT_THAT(repro, testing::EndsWith(" --from-version " + version_));
  std::vector<std::string> args = absl::StrSplit(repro, ' ');
  args.erase(args.begin());
  const Finished same = Run(args);
  EXPECT_EQ(same.code, 1);
  EXPECT_EQ(same.err, "");
  args.back() = "bramah " + version_ + "\r";
  EXPECT_EQ(Run(args).err, "");
  args.back() = "0.0";
  const Finished other = Run(args);
  EXPECT_EQ(other.out, same.out);
  EXPECT_THAT(other.err, HasSubstr("bramah: warning: seed 0 comes from version 0.0 "));
}

}  // namespace
}  // namespace bramah::cli
