#include "ui/terminal/text_table.h"

#include "gtest/gtest.h"

namespace bramah::inline ui {
namespace {

TEST(TextTableTest, ColumnsFitTheirWidestCellInCharactersAfterEscaping) {
  TextTable table;
  table.Add({"ID", "NAME", "STATE"});
  table.Add({"1", "gr\u00fc\u00dfe", "up"});
  table.Add({"a\nb", "", "\x1b"});
  EXPECT_EQ(table.TakeLines(),
            "ID    NAME   STATE\n"
            "1     gr\u00fc\u00dfe  up\n"
            "a\\nb         \\x1b\n");
}

TEST(TextTableTest, ARemarkWidensNoColumnAndNoLineEndsWithPadding) {
  TextTable table;
  table.Add({"ID", "PID", "ROLE"});
  table.Add({"?", "does not answer"});
  table.Add({"2", "7", ""});
  table.Add({"3", "8", "blank "});
  EXPECT_EQ(table.TakeLines(), "ID  PID  ROLE\n?   does not answer\n2   7\n3   8    blank \n");
}

TEST(TextTableTest, ATableThatIsTakenInPartsKeepsItsWidths) {
  TextTable table;
  table.AlignRight(1, 2);
  table.MakeRoomFor({"longer", "100"});
  table.Add({"NAME", "N", "ERRORS"});
  EXPECT_EQ(table.TakeLines(), "NAME      N  ERRORS\n");
  table.Add({"a", "12", "0"});
  EXPECT_EQ(table.TakeLines(), "a        12       0\n");
  table.Add({"b", "1234", "0"});
  EXPECT_EQ(table.TakeLines(), "b       1234       0\n");
}

}  // namespace
}  // namespace bramah::inline ui
