#include "core/base/spare_nodes.h"

#include <gtest/gtest.h>

#include <map>
#include <string>

namespace bramah {
namespace {

using Texts = std::map<int, std::string>;

TEST(SpareNodes, GiveANewEntryTheValueOfAnErasedOne) {
  Texts map;
  SpareNodes<Texts, 4> spare;
  spare.Append(map, 1) = "one";
  spare.Append(map, 2) = "two";
  EXPECT_EQ(spare.Erase(map, map.begin())->first, 2);
  spare.Append(map, 3);
  spare.Append(map, 4);
  EXPECT_EQ(map, (Texts{{2, "two"}, {3, "one"}, {4, ""}}));
}

TEST(SpareNodes, KeepNoMoreThanTheirLimit) {
  Texts map{{1, "kept"}, {2, "dropped"}};
  SpareNodes<Texts, 1> spare;
  for (auto at = map.begin(); at != map.end();) at = spare.Erase(map, at);
  spare.Append(map, 3);
  spare.Append(map, 4);
  EXPECT_EQ(map, (Texts{{3, "kept"}, {4, ""}}));
}

TEST(SpareNodes, AreNotCopied) {
  Texts map{{1, "kept"}};
  SpareNodes<Texts, 1> spare;
  spare.Erase(map, map.begin());
  SpareNodes<Texts, 1> copy = spare;
  EXPECT_EQ(copy.Append(map, 2), "");
  EXPECT_EQ(spare.Append(map, 3), "kept");
}

}  // namespace
}  // namespace bramah
