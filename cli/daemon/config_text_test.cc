#include "cli/daemon/config_text.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

// Each line as `NUMBER KEY=VALUE`, or `NUMBER !` if it cannot be read.
std::string ParsedConfig(const std::string& text) {
  std::string all;
  for (const ConfigLine& line : ParseConfig(text)) {
    all += std::to_string(line.number) + " " + (line.problem.empty() ? line.key + "=" + line.value : line.key + "!") + "\n";
  }
  return all;
}

TEST(ConfigTextTest, ReadsLinesAsPeopleSaveThem) {
  EXPECT_EQ(ParsedConfig("cell = demo\r\n\r\n  id=1 \t\r\n"), "1 cell=demo\n3 id=1\n");
  EXPECT_EQ(ParsedConfig("cell = \"demo\"\nid = '1'\n\"dir\" = r1"), "1 cell=demo\n2 id=1\n3 dir=r1\n");
  EXPECT_EQ(ParsedConfig(""), "");
  EXPECT_EQ(ParsedConfig("\n \n#\n# a = b\n  ; a = b\n"), "");
}

TEST(ConfigTextTest, ACommentBeginsAfterABlankOrAQuotedValue) {
  EXPECT_EQ(ParsedConfig("cell = demo # the first\nid = \"1\"# one\n"), "1 cell=demo\n2 id=1\n");
  EXPECT_EQ(ParsedConfig("dir = \"/data/ #1\"  # on the fast disk\ndir = /data/#1"), "1 dir=/data/ #1\n2 dir=/data/#1\n");
  EXPECT_EQ(ParsedConfig("dir = /home/o'neill # that's mine"), "1 dir=/home/o'neill\n");
}

TEST(ConfigTextTest, AValueStaysWholeWhateverBlanksAndCommasItHas) {
  EXPECT_EQ(ParsedConfig("dir = /my data, all\nmembers = 1=a:1,2=b:2"), "1 dir=/my data, all\n2 members=1=a:1,2=b:2\n");
  EXPECT_EQ(ParsedConfig("listen = \"[::1]:7001\""), "1 listen=[::1]:7001\n");
}

TEST(ConfigTextTest, AListMayGoOverSeveralLines) {
  EXPECT_EQ(ParsedConfig("members = [1=a:1, \"2=b:2\"]\nid = 1"), "1 members=1=a:1,2=b:2\n2 id=1\n");
  EXPECT_EQ(ParsedConfig("members = [  # all\r\n  \"1=[::1]:1\",\r\n  # not yet\r\n  \"2=b:2\",\r\n]\r\nid = 1"),
            "1 members=1=[::1]:1,2=b:2\n6 id=1\n");
}

TEST(ConfigTextTest, WhatCannotBeReadIsAProblemOfItsLineOnly) {
  EXPECT_EQ(ParsedConfig("id\n[server]\nheartbeat: 5ms\ncell =\n= 1\nid = 1"), "1 !\n2 !\n3 !\n4 cell!\n5 !\n6 id=1\n");
  EXPECT_EQ(ParsedConfig("cell = \"demo\nlisten = [::1\ndir = \"a\" b\nid = 1"), "1 cell!\n2 listen!\n3 dir!\n4 id=1\n");
  EXPECT_EQ(ParsedConfig("members = [\n1=a:1"), "1 members!\n");
}

TEST(ConfigTextTest, TypographicQuotesAreNotTakenForPartOfAName) {
  EXPECT_EQ(ParsedConfig("cell = \u201cdemo\u201d"), "1 cell!\n");
}

TEST(ConfigTextTest, AValueComesBackAsItWasWritten) {
  for (const char* value : {"", "demo", "15", "007", "-1", "true", "50ms", "a b", "/data/ #1", "o'neill", "say \"yes\"", "a\\b",
                            "[::1]:1", "1=a:1,2=b:2", "\"", "'", " ", "[]", "caf\xc3\xa9"}) {
    EXPECT_EQ(ParsedConfig("k = " + ConfigValue(value)), std::string("1 k=") + value + "\n");
  }
}

}  // namespace
}  // namespace bramah::cli
