#include "ui/terminal/text.h"

#include "gtest/gtest.h"

namespace bramah::inline ui {
namespace {

TEST(TextTest, ReadsDurations) {
  EXPECT_EQ(ParseDuration("500ms"), 500 * kMillisecond);
  EXPECT_EQ(ParseDuration("5s"), 5 * kSecond);
  EXPECT_EQ(ParseDuration("1m30s"), 90 * kSecond);
  EXPECT_EQ(ParseDuration("2h"), 7200 * kSecond);
  EXPECT_EQ(ParseDuration("7us"), 7 * kMicrosecond);
  EXPECT_EQ(ParseDuration("1ns"), 1);
  EXPECT_EQ(ParseDuration("0.1s"), 100 * kMillisecond);
  EXPECT_EQ(ParseDuration("1 hour 2 mins 3 msec"), 3720 * kSecond + 3 * kMillisecond);
}

TEST(TextTest, RefusesWhatIsNoDuration) {
  for (const char* text :
       {"", "5", "s", "-5s", "1 5s", "1,5s", "0.1ns", "inf", "5x", "0s", "5s!", "99999999999999999999s", "9999h"}) {
    EXPECT_FALSE(ParseDuration(text).has_value()) << text;
  }
}

TEST(TextTest, TellsAMalformedDurationFromOneOutOfRange) {
  EXPECT_EQ(ProblemOfDuration("720h"), "");
  EXPECT_EQ(ProblemOfDuration("1m", 60 * kSecond), "");
  EXPECT_EQ(ProblemOfDuration("61s", 60 * kSecond), "'61s' is more than the 1m allowed");
  EXPECT_EQ(ProblemOfDuration("0ms"), "'0ms' is not above zero");
  for (const std::string text : {"721h", "720h1ns", "721h0s", "999999999999999999s"}) {
    EXPECT_EQ(ProblemOfDuration(text), "'" + text + "' is more than the 720h allowed");
  }
  EXPECT_EQ(ProblemOfDuration("721h5"), "'721h5' is not a duration such as 500ms, 5s or 1m");
}

TEST(TextTest, WrittenDurationsReadBack) {
  for (const Duration duration : {Duration{1}, 1500 * kMillisecond, 90 * kSecond, 3600 * kSecond + 1, 60 * kSecond}) {
    EXPECT_EQ(ParseDuration(FormatDuration(duration)), duration) << FormatDuration(duration);
  }
  EXPECT_EQ(FormatDuration(60 * kSecond), "1m");
  EXPECT_EQ(FormatDuration(0), "0s");
  EXPECT_EQ(FormatDuration(-kSecond), "-1s");
}

TEST(TextTest, ReadsNumbersInBothBases) {
  EXPECT_EQ(ParseNumber("17"), 17u);
  EXPECT_EQ(ParseNumber("0x1F"), 31u);
  EXPECT_EQ(ParseNumber("18446744073709551615"), UINT64_MAX);
  for (const char* text : {"", "0x", "-1", "1a", "18446744073709551616", "1 1"})
    EXPECT_FALSE(ParseNumber(text).has_value()) << text;
}

TEST(TextTest, SeedRangesAreHalfOpenAndNotEmpty) {
  EXPECT_EQ(ParseSeedRange("0..200"), std::make_pair(uint64_t{0}, uint64_t{200}));
  EXPECT_EQ(ParseSeedRange("0x10..20"), std::make_pair(uint64_t{16}, uint64_t{20}));
  for (const char* text : {"", "5", "5..", "..5", "5..5", "6..5", "1..2..3", "a..b"})
    EXPECT_FALSE(ParseSeedRange(text).has_value()) << text;
}

TEST(TextTest, ReadsIntegersUpToTheirLimits) {
  EXPECT_EQ(ParseInteger("-9223372036854775808"), INT64_MIN);
  EXPECT_EQ(ParseInteger("+9223372036854775807"), INT64_MAX);
  EXPECT_EQ(ParseInteger("010"), 10);
  EXPECT_FALSE(ParseInteger("-9223372036854775809").has_value());
}

TEST(TextTest, ReadsBooleans) {
  for (const char* text : {"true", "Yes", "ON", "enable", "t", "y", "+", "1", "2"}) EXPECT_EQ(ParseBoolean(text), true) << text;
  for (const char* text : {"false", "No", "OFF", "disable", "f", "n", "-", "0", "-1"})
    EXPECT_EQ(ParseBoolean(text), false) << text;
  for (const char* text : {"", "perhaps", "1x"}) EXPECT_FALSE(ParseBoolean(text).has_value()) << text;
}

TEST(TextTest, OnlyWellFormedUtf8Passes) {
  const std::string text = "gr\xc3\xbc\xc3\x9f\x65 \xe2\x82\xac \xf0\x9f\x94\x92";
  EXPECT_EQ(OneLine(text), text);
  for (const std::string bytes : {"\xff", "\xc3", "\xc0\x80", "\xe0\x80\x80", "\xed\xa0\x80", "\xf4\x90\x80\x80", "\x80"})
    EXPECT_EQ(OneLine(bytes), std::string(bytes.size(), '?'));
}

TEST(TextTest, EncodesBase64) {
  EXPECT_EQ(Base64(""), "");
  EXPECT_EQ(Base64("f"), "Zg==");
  EXPECT_EQ(Base64("fo"), "Zm8=");
  EXPECT_EQ(Base64("foo"), "Zm9v");
  EXPECT_EQ(Base64("\xff\xfe\xfd\xfc"), "//79/A==");
}

TEST(TextTest, ErrorsStayOnOneLine) {
  EXPECT_EQ(OneLine("a\nb\tc\n"), "a b c");
}

TEST(TextTest, IntegersAreUnambiguousAndFit) {
  for (const char* text : {"0", "7", "07", "09", "10", "0x010", "9223372036854775807"})
    EXPECT_EQ(ProblemOfInteger(text, false), "") << text;
  for (const char* text : {"-1", "-9223372036854775808"}) {
    EXPECT_EQ(ProblemOfInteger(text, true), "") << text;
    EXPECT_EQ(ProblemOfInteger(text, false), "'" + std::string(text) + "' is less than 0");
  }
  for (const char* text : {"", "-", "+-1", "- 1", "0x", "0x-1", "1e3"}) EXPECT_NE(ProblemOfInteger(text, true), "") << text;
  for (const char* text : {"010", "-0017"}) EXPECT_NE(ProblemOfInteger(text, true), "") << text;
  EXPECT_EQ(ProblemOfInteger("9223372036854775808", true), "'9223372036854775808' does not fit into 64 bits");
}

TEST(TextTest, NamesAreOneLineAndNoCommands) {
  EXPECT_EQ(Escaped("plain name \xc3\xa9"), "plain name \xc3\xa9");
  EXPECT_EQ(Escaped("a\nb\tc\x1b[2J\x7f"), "a\\nb\\tc\\x1b[2J\\x7f");
  EXPECT_EQ(Escaped("\xc2\x9b"
                    "2J \xe2\x80\xae"
                    "cod.exe\xe2\x81\xa9"),
            "\\u009b2J \\u202ecod.exe\\u2069");
  EXPECT_EQ(Escaped("caf\xe9 \x9b"
                    "2J"),
            "caf\\xe9 \\x9b2J")
      << "terminals that know no UTF-8 obey such bytes";
}

TEST(TextTest, KnowsControlCharacters) {
  for (const char* text : {"a\nb", "\r", "\x1b", "\x7f", "\xc2\x85"}) EXPECT_TRUE(HasControls(text));
  for (const char* text : {"", "a b", "caf\xc3\xa9", "\xff", "\xe2\x80\x8f"}) EXPECT_FALSE(HasControls(text));
}

TEST(TextTest, ErrorsHoldNoCommandsEither) {
  EXPECT_EQ(OneLine("a\xc2\x9b"
                    "2J\xe2\x80\xae"
                    "b"),
            "a 2J b");
  EXPECT_EQ(OneLine("caf\xe9 \xc3\xa9"), "caf? \xc3\xa9");
}

}  // namespace
}  // namespace bramah::inline ui
