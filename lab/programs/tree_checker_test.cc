#include "lab/programs/tree_checker.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "gtest/gtest.h"
#include "lab/programs/testing/bare_cell.h"

namespace bramah::programs {
namespace {

// At first, /top is empty, and so is the cache.
class TreeCheckerTest : public BareCellTest {
 protected:
  TreeCheckerTest() { MakeDirectory("/top"); }

  // Writes /top/f, and returns what a cache would show of that state.
  TreeCache::Node WriteFile(const std::string& contents) {
    Write("/top/f", contents);
    const sim::NodeState& state = history().Now("/top/f");
    return {.contents = contents, .generation = state.generation, .instance = state.instance};
  }

  void CheckLoadSince(uint64_t began) {
    const auto find = [this](const std::string& name) -> std::optional<TreeCache::Node> {
      if (!cached_.contains(name)) return std::nullopt;
      return cached_.at(name);
    };
    checker_.CheckLoad(find, "/top", began);
  }

  static constexpr char kWrongLoad[] = "library.tree: c1 has loaded a tree, but its TreeCache differs from the cell at /top/f";

  TreeChecker checker_{world_, program_};
  std::map<std::string, TreeCache::Node> cached_;
};

TEST_F(TreeCheckerTest, AcceptsACacheThatLagsAndSkipsStates) {
  const TreeCache::Node first = WriteFile("1");
  WriteFile("2");
  const TreeCache::Node third = WriteFile("3");
  checker_.CheckChange("/top/f", first);
  checker_.CheckChange("/top/f", third);
  EXPECT_EQ(Reported(), "");
}

TEST_F(TreeCheckerTest, ReportsAReturnToAnEarlierState) {
  const TreeCache::Node first = WriteFile("1");
  checker_.CheckChange("/top/f", WriteFile("2"));
  checker_.CheckChange("/top/f", first);
  EXPECT_EQ(Reported(), "library.tree: a TreeCache shows '1' at /top/f, which is not a later state");
}

TEST_F(TreeCheckerTest, ReportsAListingThatJoinsTwoMoments) {
  const auto entry_of = [this](const std::string& name) {
    Write("/top/" + name, "");
    const sim::NodeState& state = history().Now("/top/" + name);
    return Entry{.name = name, .generation = state.generation, .instance = state.instance};
  };
  const Entry first = entry_of("a");
  const Entry rewritten = entry_of("a");
  const Entry later = entry_of("b");
  for (const std::vector<Entry>& had : {std::vector<Entry>{}, {first}, {rewritten, later}}) checker_.CheckListing("/top", had);
  EXPECT_EQ(Reported(), "");
  checker_.CheckListing("/top", {first, later});
  EXPECT_EQ(Reported(), "library.tree: c1 shows a listing that /top never had");
}

TEST_F(TreeCheckerTest, ReportsContentsThatTheCellNeverHeld) {
  TreeCache::Node node = WriteFile("1");
  node.contents = "2";
  checker_.CheckChange("/top/f", node);
  EXPECT_EQ(Reported(), "library.tree: a TreeCache shows '2' at /top/f, which is not a later state");
}

TEST_F(TreeCheckerTest, ALoadMayLackOnlyWhatHasChangedSinceItBegan) {
  const uint64_t before_write = history().moment();
  WriteFile("1");
  CheckLoadSince(before_write);
  EXPECT_EQ(Reported(), "");
  CheckLoadSince(history().moment());
  EXPECT_EQ(Reported(), kWrongLoad);
}

TEST_F(TreeCheckerTest, ReportsALoadWithAFileThatWasRemovedBeforeItBegan) {
  cached_["f"] = WriteFile("1");
  CheckLoadSince(history().moment());
  EXPECT_EQ(Reported(), "");
  Remove("/top/f");
  CheckLoadSince(history().moment());
  EXPECT_EQ(Reported(), kWrongLoad);
}

}  // namespace
}  // namespace bramah::programs
