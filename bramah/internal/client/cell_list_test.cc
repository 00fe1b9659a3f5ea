#include "bramah/internal/client/cell_list.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>

namespace bramah {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(CellListTest, TakesSettingsAsPeopleSpaceThem) {
  const auto list = ParseCellList(
      "# cells\n\n east\tendpoints = a:1, b:2 tls=\"my dir\" id=5C0FFEE0DDBA11AD local # here\nwest proxies=p:3", "f");
  ASSERT_TRUE(list.ok()) << list.status();
  EXPECT_EQ(list->local, "east");
  const ListedCell& east = list->cells.at("east");
  EXPECT_THAT(east.endpoints, ElementsAre("a:1", "b:2"));
  EXPECT_EQ(east.tls, "my dir");
  EXPECT_EQ(east.id, "5c0ffee0ddba11ad");
  EXPECT_EQ(CellAt(*list, {"x:1", "p:3"}), "west");
  EXPECT_EQ(CellAt(*list, {"x:1"}), "");
}

TEST(CellListTest, NamesTheLineThatIsWrong) {
  const std::pair<std::string, std::string> cases[] = {
      {"east endpoints=b:1", "listed twice"},
      {"west endpoints=a:1", "an endpoint of 'east'"},
      {"west endpoints=b:1 local", "is already marked local"},
      {"local endpoints=b:1", "is a reserved name"},
      {"west", "has no endpoints"},
      {"west b:1", "not a known setting"},
      {"west endpoints=", "has no value"},
      {"west endpoints=b", "not an endpoint"},
      {"west endpoints=b:1, proxies=p:1", "not an endpoint"},
      {"west endpoints=b:1 endpoints=c:1", "given twice"},
      {"west endpoints=b:1 id=12", "not a cell id"},
      {"west endpoints=b:1 tls=\"x", "quote"},
      {"[west]", "not a valid cell name"},
  };
  for (const auto& [line, cause] : cases) {
    const std::string message(ParseCellList("east endpoints=a:1 local\n" + line, "f").status().message());
    EXPECT_THAT(message, testing::AllOf(HasSubstr("f:2: "), HasSubstr(cause))) << line;
  }
  EXPECT_FALSE(ParseCellList("# nothing\n", "f").ok());
}

}  // namespace
}  // namespace bramah
