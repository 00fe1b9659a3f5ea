#include "net_real/base/words.h"

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(WordsTest, TrimsOnlyTheEnds) {
  EXPECT_EQ(Trimmed("\ufeff\t a\u00a0b \u00a0\r\n"), "a\u00a0b");
  EXPECT_EQ(TrimmedRight(" a "), " a");
  EXPECT_EQ(Trimmed(" \r\n"), "");
}

// The last byte of U+00E0 is that of the no-break space.
TEST(WordsTest, KeepsLettersThatShareBytesWithWhiteSpace) { EXPECT_EQ(Trimmed("voil\u00e0"), "voil\u00e0"); }

TEST(WordsTest, SplitsAtCommasAndWhiteSpace) {
  EXPECT_EQ(SplitWords(" a, b,,c\r\nd\u00a0e,"), (std::vector<std::string>{"a", "b", "c", "d", "e"}));
  EXPECT_TRUE(SplitWords(" , ").empty());
  EXPECT_TRUE(SplitWords("").empty());
}

}  // namespace
}  // namespace bramah::net_real
