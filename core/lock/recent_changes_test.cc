#include "core/lock/recent_changes.h"

#include <string>

#include "gmock/gmock.h"
#include "gtest/gtest.h"

namespace bramah::lock {
namespace {

using testing::ElementsAre;
using testing::Optional;

constexpr Position kQuiet(1);
constexpr Position kBusy(2);

TEST(RecentChangesTest, NamesEachChildOfOneDirectoryOnce) {
  RecentChanges changes;
  changes.Add(kQuiet, Position(0), "early");  // at 10
  changes.Add(kQuiet, Position(10), "b");     // at 11
  changes.Add(kBusy, Position(0), "other");   // at 12
  changes.Add(kQuiet, Position(11), "a");     // at 13
  changes.Add(kQuiet, Position(13), "b");     // at 13
  changes.Add(kQuiet, Position(13), "b");     // at 14
  EXPECT_THAT(changes.NamesSince(kQuiet, Position(0), 9), Optional(ElementsAre("a", "b", "early")));
  EXPECT_THAT(changes.NamesSince(kQuiet, Position(10), 9), Optional(ElementsAre("a", "b")));
  EXPECT_THAT(changes.NamesSince(kQuiet, Position(13), 9), Optional(ElementsAre("b")));
  EXPECT_EQ(changes.NamesSince(kQuiet, Position(10), 3), std::nullopt);
}

TEST(RecentChangesTest, ABusyDirectoryDisplacesOnlyOlderChanges) {
  RecentChanges changes;
  changes.Add(kQuiet, Position(0), "old");  // at 10
  for (uint64_t i = 0; i < RecentChanges::kChangesMax; ++i) changes.Add(kBusy, Position(10 + i), std::to_string(i));
  changes.Add(kQuiet, Position(10), "new");
  EXPECT_THAT(changes.NamesSince(kQuiet, Position(10), SIZE_MAX), Optional(ElementsAre("new")));
  EXPECT_EQ(changes.NamesSince(kQuiet, Position(0), SIZE_MAX), std::nullopt);
}

}  // namespace
}  // namespace bramah::lock
