#include "bramah/tree_cache.h"

#include <rapidcheck.h>

#include <array>
#include <cstdlib>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"

namespace bramah {
namespace {

using Tree = std::map<std::string, std::tuple<bool, std::string, uint64_t, uint64_t>>;

Tree TreeOf(const std::map<std::string, TreeCache::Node>& nodes) {
  Tree tree;
  for (const auto& [name, node] : nodes) tree[name] = {node.directory, node.contents, node.generation, node.instance};
  return tree;
}

// What is below /top.
Tree TreeOf(const cell::Cell& cell) {
  const std::string top = "/top/";
  v1::Command read;
  read.set_kind(v1::GET_CONTENTS);
  Tree tree;
  for (const cell::NodeView& node : cell.View().nodes) {
    v1::Outcome file;
    cell.ReadNode(node.instance, read, file);
    if (!node.path.starts_with(top)) continue;
    tree[node.path.substr(top.size())] = {node.directory, file.contents(), node.content_generation, node.instance.value()};
  }
  return tree;
}

// Changes come faster than the cache follows them, and names change between file and directory.
void ChangeAtRandom(WiredLibrary& wired, Session& writer, uint32_t draw) {
  static constexpr std::array kNames = {"", "/a", "/a-b", "/a/x", "/a/y", "/a/x/z", "/b", "/b/x"};
  const std::string name = absl::StrCat("/ls/local/top", kNames.at(draw % kNames.size()));
  const std::string contents = draw % 5 == 0 ? "" : std::to_string(draw);
  const OpenOptions both{.create = Create::kIfMissing, .both = true, .contents = contents, .parents = true};
  const uint32_t what = draw / kNames.size() % 20;
  if (what < 9 && name != "/ls/local/top") writer.WriteAsync(name, contents, {.parents = true});
  if (what >= 9 && what < 12) writer.RemoveAsync(name);
  if (what >= 12 && what < 14) RemoveTreeAsync(writer, name);
  if (what == 14) MakeDirectoriesAsync(writer, name);
  if (what == 15) Handle::OpenAsync(writer, name, both);
  if (what == 16 || what == 17) wired.loop().Cut("ann", what == 16);
  if (what == 18) wired.Pass(absl::Seconds(3));
  if (what == 19) wired.loop().cell().Restart();
  uint32_t steps = draw / 1'000 % 40;
  wired.loop().RunUntil([&steps] { return steps-- == 0; }, 10 * kMillisecond);
}

TEST(TreeCache, EqualsTheCellAfterAnyChangesOutagesAndFailoversAndNeverGoesBack) {
  const auto property = [](bool short_lease) {
    const auto draws = *rc::gen::container<std::vector<uint32_t>>(rc::gen::resize(100, rc::gen::inRange<uint32_t>(0, 1'000'000)));
    WiredLibrary wired;
    Session writer = wired.Open("bob");
    Options options = WiredLibrary::OptionsOf("ann");
    if (short_lease) options.lease = absl::Seconds(2);
    SessionKeeper keeper = SessionKeeper::Start(options).value();
    std::map<std::string, TreeCache::Node> told;
    bool went_back = false;
    const TreeCache cache(keeper, "/ls/local/top", [&](const std::string& name, const std::optional<TreeCache::Node>& node) {
      if (!node.has_value()) return void(told.erase(name));
      went_back = went_back || std::tie(node->instance, node->generation) <= std::tie(told[name].instance, told[name].generation);
      told[name] = *node;
    });
    for (const uint32_t draw : draws) ChangeAtRandom(wired, writer, draw);
    wired.loop().Cut("ann", false);
    wired.Pass(absl::Seconds(25));
    RC_ASSERT(cache.status().ok());
    RC_ASSERT(TreeOf(cache.All()) == TreeOf(wired.cell()));
    RC_ASSERT(TreeOf(told) == TreeOf(wired.cell()));
    RC_ASSERT(!went_back);
  };
  setenv("RC_PARAMS", "seed=1 max_success=500", /*replace=*/0);
  EXPECT_TRUE(rc::check(property));
}

TEST(TreeCache, IsLoadedAsAWholeLeavesOutWhatIsForbiddenAndEndsWithItsSession) {
  WiredLibrary wired;
  Session session = wired.Open("ann");
  for (int i = 0; i < 700; ++i)
    ASSERT_TRUE(wired.Await(session.WriteAsync(absl::StrCat("/ls/local/top/", i % 7, "/", i), "x", {.parents = true})).ok());
  const OpenOptions secret{.create = Create::kMust, .contents = "x", .acl = {.read = "nobody"}};
  ASSERT_TRUE(wired.Await(Handle::OpenAsync(session, "/ls/local/top/secret", secret)).ok());
  TreeCache cache(session, "/ls/local/top");
  EXPECT_TRUE(absl::IsUnavailable(cache.status()));
  ASSERT_TRUE(wired.Await(cache.AwaitLoadedAsync()).ok());
  EXPECT_EQ(cache.All().size(), 707U);
  EXPECT_EQ(cache.Find("3/696").value_or(TreeCache::Node()).contents, "x");
  EXPECT_EQ(wired.CountHandles(), 8U);
  ASSERT_TRUE(wired.Await(session.CloseAsync()).ok());
  wired.Settle();
  EXPECT_TRUE(absl::IsFailedPrecondition(cache.status())) << cache.status();
}

TEST(TreeCache, LoadsADirectoryThatHasBecomeReadable) {
  WiredLibrary wired;
  Session session = wired.Open("ann");
  const OpenOptions secret{
      .change_acl = true, .create = Create::kMust, .directory = true, .acl = {.read = "nobody"}, .parents = true};
  Handle directory = wired.Await(Handle::OpenAsync(session, "/ls/local/top/d", secret)).value();
  ASSERT_TRUE(wired.Await(session.WriteAsync("/ls/local/top/d/f", "")).ok());
  TreeCache cache(session, "/ls/local/top");
  ASSERT_TRUE(wired.Await(cache.AwaitLoadedAsync()).ok());
  EXPECT_FALSE(cache.Find("d/f").has_value());
  ASSERT_TRUE(wired.Await(directory.SetAclAsync({.read = "everyone"})).ok());
  ASSERT_TRUE(wired.Await(session.WriteAsync("/ls/local/top/other", "")).ok());
  wired.Settle();
  EXPECT_TRUE(cache.Find("d/f").has_value());
}

TEST(TreeCache, ANewSessionDropsAFileThatHasBecomeUnreadable) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  const OpenOptions create{.change_acl = true, .create = Create::kMust, .contents = "x", .parents = true};
  Handle file = wired.Await(Handle::OpenAsync(writer, "/ls/local/top/f", create)).value();
  SessionKeeper keeper = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  TreeCache cache(keeper, "/ls/local/top");
  ASSERT_TRUE(wired.Await(cache.AwaitLoadedAsync()).ok());
  ASSERT_TRUE(cache.Find("f").has_value());
  wired.loop().Cut("ann", true);
  ASSERT_TRUE(wired.Await(file.SetAclAsync({.read = "nobody"})).ok());
  cache.RecheckAcls();
  wired.Pass(absl::Seconds(90));
  wired.loop().Cut("ann", false);
  wired.Pass(absl::Seconds(25));
  EXPECT_TRUE(cache.status().ok());
  EXPECT_FALSE(cache.Find("f").has_value());
}

TEST(TreeCache, NamesWhatItMayNotReadForAsLongAsThatHolds) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  const OpenOptions create{.change_acl = true, .create = Create::kMust, .contents = "x", .parents = true};
  Handle file = wired.Await(Handle::OpenAsync(writer, "/ls/local/top/f", create)).value();
  ASSERT_TRUE(wired.Await(writer.WriteAsync("/ls/local/top/d/g", "x", {.parents = true})).ok());
  Handle directory = wired.Await(Handle::OpenAsync(writer, "/ls/local/top/d", {.change_acl = true})).value();
  Session reader = wired.Open("ann");
  TreeCache cache(reader, "/ls/local/top");
  ASSERT_TRUE(wired.Await(cache.AwaitLoadedAsync()).ok());
  for (const std::string acl : {"nobody", "everyone", "nobody"}) {
    for (Handle* const node : {&file, &directory}) ASSERT_TRUE(wired.Await(node->SetAclAsync({.read = acl})).ok());
    cache.RecheckAcls();
    wired.Pass(absl::Seconds(1));
    EXPECT_EQ(cache.Unreadable(), (acl == "nobody" ? std::set<std::string>{"d", "f"} : std::set<std::string>()));
  }
  ASSERT_TRUE(wired.Await(writer.RemoveAsync("/ls/local/top/f")).ok());
  wired.Pass(absl::Seconds(1));
  EXPECT_EQ(cache.Unreadable(), std::set<std::string>{"d"});
}

TEST(TreeCache, ALoadKeepsNoFileOfTheFormerSessionWhenItsSuccessorIsRemoved) {
  for (int steps_before_removal = 0; steps_before_removal < 40; ++steps_before_removal) {
    WiredLibrary wired;
    Session writer = wired.Open("bob");
    ASSERT_TRUE(wired.Await(writer.WriteAsync("/ls/local/top/f", "old", {.parents = true})).ok());
    SessionKeeper keeper = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
    TreeCache cache(keeper, "/ls/local/top");
    ASSERT_TRUE(wired.Await(cache.AwaitLoadedAsync()).ok());
    wired.loop().Cut("ann", true);
    ASSERT_TRUE(wired.Await(writer.WriteAsync("/ls/local/top/f", "new")).ok());
    wired.Pass(absl::Seconds(90));
    wired.loop().Cut("ann", false);
    wired.loop().RunUntil([&keeper] { return keeper.status().state == SessionState::kActive; }, 60 * kSecond);
    int steps = 0;
    bool outdated = false;
    const auto step = [&] {
      if (steps++ == steps_before_removal) writer.RemoveAsync("/ls/local/top/f");
      outdated = outdated || (cache.status().ok() && cache.All()["f"].contents == "old");
      return false;
    };
    wired.loop().RunUntil(step, kSecond);
    EXPECT_TRUE(cache.status().ok());
    EXPECT_FALSE(outdated) << steps_before_removal;
  }
}

TEST(TreeCache, ADirectoryCatchesUpOnlyWithTheChildThatHasReplacedAnother) {
  WiredLibrary wired;
  Session session = wired.Open("ann");
  std::vector<std::string> heard;
  const TreeCache cache(
      session, "/ls/local/top", [&](const std::string& name, const auto& node) { heard.push_back((node ? "+" : "-") + name); },
      [&](const std::string& directory) { heard.push_back("caught up " + directory); });
  wired.Settle();
  EXPECT_TRUE(heard.empty());
  ASSERT_TRUE(wired.Await(session.WriteAsync("/ls/local/top/a", "x", {.parents = true})).ok());
  wired.Settle();
  heard.clear();
  ASSERT_TRUE(wired.Await(Batch().Remove("/ls/local/top/a").Create("/ls/local/top/b", "x").CommitAsync(session)).ok());
  wired.Settle();
  heard.resize(3);
  EXPECT_EQ(heard, (std::vector<std::string>{"-a", "+b", "caught up "}));
}

TEST(TreeCache, OfAFileOrOfAnotherCellSaysSo) {
  WiredLibrary wired;
  Session session = wired.Open("ann");
  ASSERT_TRUE(wired.Await(session.WriteAsync("/ls/local/file", "x")).ok());
  TreeCache file(session, "/ls/local/file");
  TreeCache foreign(session, "/ls/prod/top");
  EXPECT_EQ(Explain(wired.Await(file.AwaitLoadedAsync())).word, "not_a_directory");
  EXPECT_EQ(Explain(wired.Await(foreign.AwaitLoadedAsync())).word, "wrong_cell");
}

TEST(TreeCache, WithMoreDirectoriesThanHandlesSaysSoAndDoesNotStartOver) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  const auto path = [](int i) { return "/ls/local/t/" + std::to_string(i / 100) + "/" + std::to_string(i); };
  for (int i = 0; i < 9'950; ++i) ASSERT_TRUE(wired.Await(MakeDirectoriesAsync(writer, path(i))).ok());
  SessionKeeper keeper = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  TreeCache tree(keeper, "/ls/local/t");
  wired.Pass(absl::Seconds(10));
  const uint64_t before = wired.position();
  wired.Pass(absl::Minutes(1));
  EXPECT_LE(wired.position() - before, 60U);
  EXPECT_EQ(Explain(tree.status()).word, "too_many_handles");
  ASSERT_TRUE(wired.Await(RemoveTreeAsync(writer, "/ls/local/t/0")).ok());
  wired.Pass(absl::Seconds(10));
  EXPECT_TRUE(tree.status().ok()) << tree.status();
}

TEST(TreeCache, IsBehindUntilEachLevelOfANewSubtreeIsListed) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  Session reader = wired.Open("ann");
  TreeCache tree(reader, "/ls/local");
  wired.Settle();
  wired.loop().Cut("ann", true);
  ASSERT_TRUE(wired.Await(MakeDirectoriesAsync(writer, "/ls/local/a/b")).ok());
  wired.loop().Cut("ann", false);
  for (const char* const level : {"a", "a/b"}) {
    wired.loop().RunUntil([&] { return tree.Find(level).has_value(); }, kSecond);
    wired.CutFor("ann", absl::Milliseconds(500));
  }
  EXPECT_GE(tree.behind_for(), absl::Seconds(1));
  wired.Settle();
  EXPECT_EQ(tree.behind_for(), absl::ZeroDuration());
}

TEST(TreeCache, IsBehindFromTheEventOn) {
  WiredLibrary wired;
  Session writer = wired.Open("bob");
  Session reader = wired.Open("ann");
  TreeCache tree(reader, "/ls/local");
  wired.Settle();
  wired.loop().Cut("ann", true);
  ASSERT_TRUE(wired.Await(MakeDirectoriesAsync(writer, "/ls/local/a")).ok());
  wired.loop().Cut("ann", false);
  wired.loop().RunUntil([&] { return tree.behind_for() > absl::ZeroDuration(); }, kSecond);
  wired.CutFor("ann", absl::Milliseconds(500));
  ASSERT_FALSE(tree.Find("a").has_value());
  wired.loop().RunUntil([&] { return tree.Find("a").has_value(); }, kSecond);
  EXPECT_GE(tree.behind_for(), absl::Milliseconds(500));
  wired.Settle();
  EXPECT_EQ(tree.behind_for(), absl::ZeroDuration());
}

}  // namespace
}  // namespace bramah
