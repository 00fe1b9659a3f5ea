// Two real cells in one list, and `bramah mirror` between them.

#include <csignal>
#include <fstream>
#include <memory>
#include <string>
#include <vector>

#include "cli/testing/test_servers.h"
#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using testing::HasSubstr;

class TwoCellsTest : public ServersTest {
 protected:
  void SetUp() override {
    ServersTest::SetUp();
    for (const std::string cell : {"global", "east"}) {
      ASSERT_NO_FATAL_FAILURE(StartOne({"--dir", scratch_ + "/" + cell, "--founding-wait", "0s"}, cell));
      endpoints_.push_back(environment_["BRAMAH_ENDPOINTS"]);
    }
    environment_ = {{"BRAMAH_CELLS", scratch_ + "/cells"}};
    List("global endpoints=" + endpoints_[0] + "\neast endpoints=" + endpoints_[1] + " local\n");
  }
  void List(const std::string& text) { std::ofstream(scratch_ + "/cells") << text; }
  void Put(const std::string& path, const std::string& contents) { ASSERT_EQ(Run({"put", "--parents", path, contents}).code, 0); }
  bool Becomes(const std::string& path, const std::string& contents) {
    return WaitFor([&] { return Run({"cat", path}).out == contents; });
  }
  std::unique_ptr<Background> StartMirror(const std::string& until) {
    auto mirror = StartBramah({"mirror", "/ls/global/m", "/ls/east/m"}, environment_);
    EXPECT_TRUE(WaitFor([&] { return mirror->out().starts_with(until); })) << mirror->out() << mirror->err();
    return mirror;
  }

  std::vector<std::string> endpoints_;
};

// [C-02]
TEST_F(TwoCellsTest, ANameLeadsToItsCell) {
  Put("/ls/global/who", "global");
  Put("/ls/local/who", "east");
  EXPECT_EQ(Run({"cat", "/ls/global/who"}).out, "global");
  EXPECT_EQ(Run({"cat", "/ls/east/who"}).out, "east");
  EXPECT_EQ(Run({"cat", "/ls/local/who", "--local", "global"}).out, "global");
  EXPECT_THAT(Run({"cat", "/ls/west/who"}).err, HasSubstr("unknown_cell"));

  EXPECT_EQ(Run({"--local", "global", "--cells", scratch_ + "/cells", "lock", "/ls/local/who", "--", "true"}).code, 0);
}

TEST_F(TwoCellsTest, NoCommandActsOnACellWithAnotherNameOrIdThanListed) {
  Put("/ls/east/who", "east");
  const std::vector<std::vector<std::string>> commands = {{"put", "/ls/local/who", "lost"},
                                                          {"cat", "--read", "stale", "/ls/local/who"},
                                                          {"lock", "/ls/local/who", "--", "true"},
                                                          {"cell", "new-secret"},
                                                          {"snapshot", "save", scratch_ + "/backup"},
                                                          {"members", "transfer", "1"},
                                                          {"sessions", "list"},
                                                          {"locks", "list"},
                                                          {"status"}};
  for (const std::string line : {"global local", "east local id=0123456789abcdef"}) {
    List(line + " endpoints=" + endpoints_[1]);
    for (const std::vector<std::string>& command : commands) {
      const Finished refused = Run(command);
      EXPECT_EQ(refused.code, 69) << line << ": " << command[0];
      EXPECT_THAT(refused.err, HasSubstr("wrong_cell")) << line << ": " << command[0];
    }
  }
  EXPECT_EQ(Run({"cat", "/ls/east/who", "--cells", "", "--endpoints", endpoints_[1]}).out, "east");
}

TEST_F(TwoCellsTest, AProxyOfAnotherCellIsPassedOver) {
  const auto proxy = StartBramah({"proxy", "--listen", "127.0.0.1:0", "--endpoints", endpoints_[0]});
  ASSERT_TRUE(WaitFor([&] { return proxy->out().ends_with('\n'); })) << proxy->err();
  const std::string address = WordAfter(proxy->out(), "serving ");
  EXPECT_EQ(Bramah({"put", "/ls/local/who", "east", "--proxies", address, "--endpoints", endpoints_[1]}).code, 0);
  EXPECT_EQ(Run({"cat", "/ls/east/who"}).out, "east");
}

// [C-71]
TEST_F(TwoCellsTest, AMirrorFollowsItsSourceAndAStandbyTakesOver) {
  Put("/ls/global/m/d/a", "1");
  Put("/ls/global/m/b", "1");
  const auto first = StartMirror("equal");
  EXPECT_EQ(Run({"cat", "/ls/east/m/d/a"}).out, "1");
  const auto second = StartMirror("standby");
  Put("/ls/global/m/d/a", "2");
  EXPECT_TRUE(Becomes("/ls/east/m/d/a", "2"));

  first->process().Signal(SIGTERM);
  EXPECT_EQ(first->Wait().code, 0);
  ASSERT_EQ(Run({"rm", "/ls/global/m/b"}).code, 0);
  Put("/ls/global/m/b/now-a-directory", "3");
  EXPECT_TRUE(Becomes("/ls/east/m/b/now-a-directory", "3")) << second->err();
}

TEST_F(TwoCellsTest, MirrorsThatLoseTheirRightMakeWayForAStandby) {
  Put("/ls/global/m/a", "1");
  Put("/ls/east/acl/w", "active waiting allowed");
  ASSERT_EQ(Run({"create", "--dir", "/ls/east/m"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/east/m", "--write", "w", "--force"}).code, 0);
  std::vector<std::unique_ptr<Background>> mirrors;
  const auto says = [&](size_t which, const char* text) {
    return WaitFor([&] { return (mirrors[which]->out() + mirrors[which]->err()).find(text) != std::string::npos; });
  };
  for (const char* const principal : {"active", "waiting", "allowed"}) {
    mirrors.push_back(
        StartBramah({"--principal", principal, "mirror", "--rescan", "1s", "/ls/global/m", "/ls/east/m"}, environment_));
    ASSERT_TRUE(says(mirrors.size() - 1, mirrors.size() == 1 ? "equal" : "standby")) << mirrors.back()->err();
  }
  Put("/ls/east/acl/w", "active allowed");
  EXPECT_TRUE(says(1, "/ls/east/m.mirror")) << mirrors[1]->err();
  Put("/ls/east/acl/w", "allowed");
  Put("/ls/global/m/a", "2");
  EXPECT_TRUE(Becomes("/ls/east/m/a", "2"));
}

TEST_F(TwoCellsTest, AMirrorRemovesNothingThatIsNotItsOwnOrWhoseSourceIsMissing) {
  Put("/ls/global/m/a", "1");
  Put("/ls/east/m/mine", "1");
  EXPECT_EQ(Run({"mirror", "--once", "/ls/global/m", "/ls/east/m"}).code, 78);
  EXPECT_EQ(Run({"mirror", "--once", "/ls/east/m", "/ls/local/m/inside"}).code, 78);
  EXPECT_NE(Run({"mirror", "--once", "--adopt", "/ls/global/typo", "/ls/east/m"}).code, 0);
  EXPECT_EQ(Run({"ls", "/ls/east/m"}).out, "mine\n");
  EXPECT_EQ(Run({"mirror", "--once", "--adopt", "/ls/global/m", "/ls/east/m"}).code, 0);
  EXPECT_EQ(Run({"ls", "/ls/east/m"}).out, "a\n");
  EXPECT_EQ(Run({"mirror", "--once", "/ls/east/m", "/ls/global/m/back"}).code, 78);
  EXPECT_THAT(Run({"mirror", "--once", "/ls/global/m", "/ls/east/m"}).out, HasSubstr("0 written, 0 removed"));
}

TEST_F(TwoCellsTest, AStatusFileThatOutlivesItsCopyGivesNoRightToANewDirectory) {
  const auto mirror = [this](const char* target = "/ls/east/m") {
    return Run({"mirror", "--once", "/ls/global/m", target}).code;
  };
  const auto remove_copy = [this] { return Run({"rm", "/ls/east/m/a"}).code + Run({"rm", "/ls/east/m"}).code; };
  Put("/ls/global/m/a", "1");
  ASSERT_EQ(mirror(), 0);
  ASSERT_EQ(remove_copy(), 0);
  ASSERT_EQ(mirror(), 0) << "a missing copy is made again";
  ASSERT_EQ(remove_copy(), 0);
  Put("/ls/east/m/mine", "1");
  EXPECT_EQ(mirror(), 78);
  EXPECT_EQ(Run({"ls", "/ls/east/m"}).out, "mine\n");
  ASSERT_EQ(Run({"rm", "/ls/east/m/mine"}).code, 0);
  EXPECT_EQ(mirror(), 0) << "an empty directory is taken";
  EXPECT_EQ(mirror(), 0);
  Put("/ls/east/n.mirror/mine", "1");
  EXPECT_EQ(mirror("/ls/east/n"), 78);
}

TEST_F(TwoCellsTest, AMirrorThatHasLostItsLockWritesNothing) {
  Put("/ls/global/m/a", "1");
  const auto mirror = StartMirror("equal");
  ASSERT_EQ(Run({"rm", "/ls/east/m.mirror", "--force"}).code, 0);
  Put("/ls/global/m/a", "2");
  ASSERT_TRUE(WaitFor([&] { return !mirror->err().empty() || Run({"cat", "/ls/east/m/a"}).out == "2"; }));
  ASSERT_EQ(Run({"cat", "/ls/east/m/a"}).out, "1");
  EXPECT_EQ(mirror->Wait().code, 78);
}

TEST_F(TwoCellsTest, AMirrorLeavesOutWhatFewerMayRead) {
  Put("/ls/global/acl/few", "ann");
  Put("/ls/global/m/open", "1");
  Put("/ls/global/m/secret", "1");
  ASSERT_EQ(Run({"acl", "/ls/global/m/secret", "--read", "few", "--force"}).code, 0);
  EXPECT_THAT(Run({"mirror", "--once", "/ls/global/m", "/ls/east/m", "--principal", "ann"}).out, HasSubstr("1 skipped"));
  EXPECT_EQ(Run({"ls", "/ls/east/m"}).out, "open\n");
}

TEST_F(TwoCellsTest, AMirrorOfARestrictedSourceNeedsARestrictedTarget) {
  const std::vector<std::string> mirror = {"mirror", "--once", "/ls/global/m", "/ls/east/m", "--principal", "ann"};
  const auto restrict_in = [&](const std::string& cell) {
    Put(cell + "/acl/few", "ann");
    ASSERT_EQ(Run({"acl", cell + "/m", "--read=few", "--change=few", "--principal=ann"}).code, 0);
  };
  Put("/ls/global/m/secret", "1");
  restrict_in("/ls/global");
  EXPECT_THAT(Run(mirror).err, HasSubstr("open_target"));
  ASSERT_EQ(Run({"create", "--dir", "/ls/east/m"}).code, 0);
  EXPECT_EQ(Run(mirror).code, 78);
  restrict_in("/ls/east");
  EXPECT_EQ(Run(mirror).code, 0);
  EXPECT_EQ(Run({"cat", "/ls/east/m/secret", "--principal", "eve"}).code, 77);
}

TEST_F(TwoCellsTest, ADryRunListsEachChangeAndMakesNone) {
  Put("/ls/global/m/d/a", "1");
  Put("/ls/east/m/mine/b", "1");
  EXPECT_EQ(Run({"mirror", "--dry-run", "/ls/global/m", "/ls/east/m"}).code, 78);
  const std::string out = Run({"mirror", "--dry-run", "--adopt", "/ls/global/m", "/ls/east/m"}).out;
  for (const char* const line : {"would write /ls/east/m/d/a\n", "would remove /ls/east/m/mine/b\n", "2 to write, 2 to remove"})
    EXPECT_THAT(out, HasSubstr(line));
  EXPECT_EQ(Run({"ls", "/ls/east/m/mine"}).out, "b\n");
  for (const char* const path : {"/ls/east/m.mirror", "/ls/east/m/d"})
    EXPECT_THAT(Run({"stat", path}).err, HasSubstr("not_found"));
}

TEST_F(TwoCellsTest, ADryRunIsDeniedWhatTheMirrorIs) {
  int trees = 0;
  for (const char* const name : {"/changed", "/removed", "/d", "", ".mirror"}) {
    SCOPED_TRACE(name);
    const std::string source = "/ls/global/m" + std::to_string(++trees);
    const std::string target = "/ls/east/m" + std::to_string(trees);
    for (const char* const file : {"/changed", "/removed", "/d/kept"}) Put(source + file, "1");
    ASSERT_EQ(Run({"mirror", "--once", source, target}).code, 0);
    for (const char* const file : {"/changed", "/d/new/deep", "/new"}) Put(source + file, "2");
    ASSERT_EQ(Run({"rm", source + "/removed"}).code, 0);
    EXPECT_EQ(Run({"mirror", "--dry-run", source, target}).code, 0);
    ASSERT_EQ(Run({"acl", target + name, "--write", "nobody", "--force"}).code, 0);
    const Finished dry = Run({"mirror", "--dry-run", source, target});
    EXPECT_EQ(dry.code, 77);
    EXPECT_THAT(dry.err, HasSubstr(target + name));
    EXPECT_EQ(Run({"mirror", "--once", source, target}).code, 77);
  }
}

TEST_F(TwoCellsTest, ADryRunOmitsWhatADeniedChangePrevents) {
  for (const char* const file : {"/a", "/replaced"}) Put(std::string("/ls/global/m") + file, "1");
  ASSERT_EQ(Run({"mirror", "--once", "/ls/global/m", "/ls/east/m"}).code, 0);
  ASSERT_EQ(Run({"rm", "/ls/global/m/replaced"}).code, 0);
  for (const char* const path : {"/ls/global/m/replaced/new", "/ls/east/m/x/y/stays", "/ls/east/m/x/goes"}) Put(path, "1");
  for (const char* const path : {"/ls/east/m/replaced", "/ls/east/m/x/y/stays"})
    ASSERT_EQ(Run({"acl", path, "--write", "nobody", "--force"}).code, 0);
  EXPECT_EQ(Run({"mirror", "--dry-run", "/ls/global/m", "/ls/east/m"}).out, "would remove /ls/east/m/x/goes\n");
}

TEST_F(TwoCellsTest, ADeniedMirrorWorksOnceTheTargetsAclIsCorrected) {
  Put("/ls/global/m/a", "1");
  ASSERT_EQ(Run({"create", "--dir", "/ls/east/m"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/east/m", "--write", "nobody", "--force"}).code, 0);
  EXPECT_EQ(Run({"mirror", "--once", "/ls/global/m", "/ls/east/m"}).code, 77);
  ASSERT_EQ(Run({"acl", "/ls/east/m", "--write", "everyone"}).code, 0);
  EXPECT_EQ(Run({"mirror", "--once", "/ls/global/m", "/ls/east/m"}).code, 0);
}

TEST_F(TwoCellsTest, AnUnwritableFileDoesNotStallTheOthers) {
  Put("/ls/global/m/a", "1");
  ASSERT_EQ(Run({"mirror", "--once", "/ls/global/m", "/ls/east/m"}).code, 0);
  ASSERT_EQ(Run({"acl", "/ls/east/m/a", "--write", "nobody", "--force"}).code, 0);
  for (const char* const path : {"/ls/global/m/a", "/ls/global/m/b"}) Put(path, "2");
  const std::string error = Run({"mirror", "--once", "/ls/global/m", "/ls/east/m"}).err;
  EXPECT_THAT(error, HasSubstr("permission_denied"));
  EXPECT_THAT(error, HasSubstr("(at least 1 node was written or removed)"));
  EXPECT_EQ(Run({"cat", "/ls/east/m/b"}).out, "2");
}

}  // namespace
}  // namespace bramah::cli
