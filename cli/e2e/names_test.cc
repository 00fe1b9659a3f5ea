// Names that hold commands to shells and terminals stay names, wherever they are printed.
#include <signal.h>

#include <filesystem>
#include <string>

#include "cli/testing/test_cell.h"

namespace bramah::cli {
namespace {

using nlohmann::json;
namespace fs = std::filesystem;

class NamesTest : public CellTest {};

// README has people do this with what `cell up` prints.
TEST_F(NamesTest, TheLineForEvalRunsNothing) {
  const std::string proof = scratch_ + "/proof";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1", "--name", "$(touch " + fs::path(proof).filename().string() + ")", "--dir",
                              scratch_ + "/d\nexport A=$(touch proof)"}));
  EXPECT_EQ(CountLines(cell_->out(), "export "), 2u) << cell_->out();
  Background shell({"/bin/sh", "-c", "cd " + scratch_ + "; eval \"$(grep ^export)\"; printf %s \"$BRAMAH_ENDPOINTS\""}, {},
                   cell_->out());
  EXPECT_EQ(shell.Wait().out, environment_["BRAMAH_ENDPOINTS"]);
  EXPECT_FALSE(fs::exists(proof));
  EXPECT_EQ(Run({"put", "/ls/local/a", "1"}).code, 0);
}

TEST_F(NamesTest, ADirectoryThatIsNoUtf8EndsNothing) {
  cell_ = StartBramah({"-o", "json", "cell", "up", "-n", "1", "--dir", scratch_ + "/caf\xe9"}, {});
  ASSERT_TRUE(WaitFor([&] { return cell_->out().find("}\n") != std::string::npos || cell_->process().Poll(); }));
  ASSERT_TRUE(cell_->process().running()) << cell_->err();
  EXPECT_EQ(json::parse(cell_->out())["directory"], scratch_ + "/caf\xef\xbf\xbd");
}

TEST_F(NamesTest, TerminalsGetNoCommandsFromOthers) {
  const std::string evil =
      "a\x1b[2J\xc2\x9b"
      "2J\xe2\x80\xae"
      "b";
  const std::string shown = "a\\x1b[2J\\u009b2J\\u202eb";
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"put", "/ls/local/" + evil, "1"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/local/" + evil, "--read", "everyone", "--write", evil, "--force"}).code, 0);
  EXPECT_EQ(Run({"ls", "/ls/local"}).out, shown + "\n");
  const std::string path = "/ls/local/" + evil;
  for (const std::vector<std::string>& command : std::vector<std::vector<std::string>>{
           {"acl", path}, {"stat", path}, {"acl", path, "--write", evil, "--force"}, {"rm", path + "/x"}}) {
    for (const std::string form : {"text", "json"}) {
      std::vector<std::string> args = {"-o", form};
      args.insert(args.end(), command.begin(), command.end());
      const Finished run = Run(args);
      if (command[0] == "rm") {
        EXPECT_EQ(run.code, 75);
        EXPECT_NE(run.err.find("/ls/local/a [2J 2J b/x"), std::string::npos) << run.err;
      } else {
        EXPECT_EQ(run.code, 0) << run.err;
        EXPECT_NE(run.out.find(form == "text" ? shown : "a\\u001b[2J\\u009b2J\\u202eb"), std::string::npos) << run.out;
      }
      for (const std::string& text : {run.out, run.err}) {
        EXPECT_EQ(text.find_first_of("\x1b\xc2\xe2"), std::string::npos) << command[0] << ": " << text;
      }
    }
  }
  const json exact = json::parse(Run({"ls", "/ls/local", "-o", "json"}).out);
  EXPECT_EQ(exact["children"][0]["name"], evil);
  EXPECT_EQ(Run({"cat", path}).out, "1");
}

}  // namespace
}  // namespace bramah::cli
