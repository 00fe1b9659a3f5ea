// --sequencer and rm --recursive, on a real cell.
#include <string>
#include <vector>

#include "absl/strings/str_join.h"
#include "cli/testing/test_cell.h"

namespace bramah::cli {
namespace {

class FencedVerbsTest : public CellTest {
 protected:
  using Words = std::vector<std::string>;

  // In this order, each of them succeeds. `batch` reads kScript.
  const std::vector<Words> changes_ = {{"put", "/ls/local/a/b/put", "1", "--parents"},
                                       {"add", "/ls/local/n", "1"},
                                       {"create", "/ls/local/c/d", "--dir", "--parents"},
                                       {"create", "/ls/local/created", "1"},
                                       {"batch"},
                                       {"rm", "/ls/local/file"},
                                       {"rm", "--recursive", "/ls/local/tree"}};
  static constexpr char kScript[] = "if /ls/local/n is 7\nmkdir /ls/local/then\nelse\nmkdir /ls/local/else\n";

  void Prepare() {
    Up({"-n", "1"});
    for (const char* const path : {"/ls/local/file", "/ls/local/lock", "/ls/local/n", "/ls/local/tree/x/y", "/ls/local/tree/z"})
      ASSERT_EQ(Run({"put", "--parents", path, "1"}).code, 0);
  }
  std::string Nodes() {
    return Run({"ls", "/ls/local"}).out + Run({"ls", "/ls/local/tree"}).out + Run({"cat", "/ls/local/n"}).out;
  }
  Finished RunFenced(Words words, const std::string& sequencer) {
    words.insert(words.begin() + 1, {"--sequencer", sequencer});
    return Run(words, kScript);
  }
};

TEST_F(FencedVerbsTest, EachVerbChangesTheCellWhileTheLockIsHeld) {
  ASSERT_NO_FATAL_FAILURE(Prepare());
  std::string script = "set -e";
  for (const Words& words : changes_) script += "; \"$0\" " + absl::StrJoin(words, " ") + " --sequencer \"$BRAMAH_SEQUENCER\"";
  const Finished done = Run({"lock", "/ls/local/lock", "--", "sh", "-c", script, BramahPath()}, kScript);
  EXPECT_EQ(done.code, 0) << done.err;
  EXPECT_EQ(done.out, "2\ndone otherwise\n");
  EXPECT_EQ(Nodes(), "a/\nc/\ncreated\nelse/\nlock\nn\n2");
  EXPECT_EQ(Run({"cat", "/ls/local/a/b/put"}).out, "1");
}

TEST_F(FencedVerbsTest, NoVerbChangesAnythingWithAnOutdatedOrMalformedSequencer) {
  ASSERT_NO_FATAL_FAILURE(Prepare());
  const std::string outdated = Run({"lock", "/ls/local/lock", "--", "sh", "-c", "echo $BRAMAH_SEQUENCER"}).out;
  const std::string before = Nodes();
  for (const Words& words : changes_) {
    const Finished refused = RunFenced(words, outdated);
    EXPECT_EQ(refused.code, 76) << words[0];
    EXPECT_NE(refused.err.find("/ls/demo/lock has no lock holder"), std::string::npos) << refused.err;
    for (const char* const malformed : {"", " ", "/ls/local/lock"}) EXPECT_EQ(RunFenced(words, malformed).code, 65) << words[0];
  }
  EXPECT_EQ(RunFenced({"create", "--ephemeral", "/ls/local/e"}, outdated).code, 64);
  EXPECT_EQ(Nodes(), before);
  environment_["BRAMAH_SEQUENCER"] = outdated;
  EXPECT_EQ(Run({"put", "/ls/local/n", "3"}).code, 0) << "the variable alone fences nothing";
}

TEST_F(FencedVerbsTest, RecursiveRemovalRefusesTheRootAndNamesWhatRemains) {
  ASSERT_NO_FATAL_FAILURE(Prepare());
  const std::string before = Nodes();
  for (const char* const root : {"/ls/local", "/ls/demo"}) EXPECT_EQ(Run({"rm", "-r", root}).code, 64);
  EXPECT_EQ(Nodes(), before);
  EXPECT_EQ(Run({"rm", "-r", "/ls/local/none"}).code, 75);
  EXPECT_EQ(Run({"rm", "-r", "/ls/local/file"}).code, 0);
  EXPECT_EQ(Run({"ls", "--recursive", "/ls/local/tree"}).out, "x/\nx/y\nz\n");
  EXPECT_EQ(Run({"ls", "-R", "--read", "stale", "/ls/local/tree"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/local/tree/x/y", "--write", "nobody", "--force"}).code, 0);
  const Finished denied = Run({"rm", "-r", "/ls/local/tree"});
  EXPECT_EQ(denied.code, 77);
  EXPECT_NE(denied.err.find("cannot remove all of /ls/local/tree: /ls/local/tree/x/y denies"), std::string::npos) << denied.err;
  ASSERT_EQ(Run({"acl", "/ls/local/tree/x/y", "--write", "everyone"}).code, 0);
  EXPECT_EQ(Run({"rm", "-r", "/ls/local/tree"}).code, 0);
  EXPECT_EQ(Run({"ls", "/ls/local"}).out, "lock\nn\n");
}

}  // namespace
}  // namespace bramah::cli
