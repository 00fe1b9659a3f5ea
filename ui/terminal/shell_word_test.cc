#include "ui/terminal/shell_word.h"

#include "core/base/keyed.h"
#include "gtest/gtest.h"

namespace bramah::inline ui {
namespace {

struct Taken {
  std::string word;
  std::string rest;
  friend bool operator==(const Taken&, const Taken&) = default;
};
void PrintTo(const Taken& taken, std::ostream* out) { *out << '[' << taken.word << "] [" << taken.rest << ']'; }

Taken Take(std::string_view text) {
  Taken taken;
  EXPECT_EQ(TakeShellWord(&text, &taken.word), "");
  taken.rest = text;
  return taken;
}

std::string ProblemOf(std::string_view text) {
  std::string word;
  return TakeShellWord(&text, &word);
}

TEST(ShellWordTest, OrdinaryNamesNeedNoQuotes) {
  for (const char* text : {"demo", "/tmp/bramah-cell-a1B2", "127.0.0.1:7000,127.0.0.1:7001", "a=b"})
    EXPECT_EQ(Quoted(text), text);
  EXPECT_EQ(Quoted(""), "''");
  EXPECT_EQ(Quoted("two words"), "'two words'");
  EXPECT_EQ(Quoted("$(id)"), "'$(id)'");
  EXPECT_EQ(Quoted("it's"), "'it'\\''s'");
  EXPECT_EQ(Quoted("caf\xc3\xa9"), "'caf\xc3\xa9'");
  EXPECT_EQ(QuotedLine({"bramah", "ls", "/ls/local/my file"}), "bramah ls '/ls/local/my file'");
}

TEST(ShellWordTest, WhatActsOnTerminalsIsWrittenInNumbers) {
  EXPECT_EQ(Quoted("x\nexport A=$(id)"), "$'x\\012export A=$(id)'");
  EXPECT_EQ(Quoted("it's\x1b[2J\\"), "$'it\\'s\\033[2J\\\\'");
  EXPECT_EQ(Quoted("\xff"
                   "7"),
            "$'\\3777'");
}

TEST(ShellWordTest, ReadsWhatShellsRead) {
  EXPECT_EQ(Take("plain  rest of it"), (Taken{"plain", "rest of it"}));
  EXPECT_EQ(Take("'my file' new"), (Taken{"my file", "new"}));
  EXPECT_EQ(Take("\"my \\\"file\\\" \\\\ \\$x $y\""), (Taken{"my \"file\" \\ $x $y", ""}));
  EXPECT_EQ(Take("'it'\\''s' 'x'"), (Taken{"it's", "'x'"}));
  EXPECT_EQ(Take("$'a\\nb\\x41\\0412\\E\\''"), (Taken{"a\nbA!2\x1b'", ""}));
  EXPECT_EQ(Take("/a/'b c'/d\te"), (Taken{"/a/b c/d", "e"}));
  EXPECT_EQ(Take("''"), (Taken{"", ""}));
}

TEST(ShellWordTest, SaysWhatItCannotRead) {
  for (const char* text : {"'open", "\"open", "$'open", "\"open\\\"", "'a'b'"})
    EXPECT_NE(ProblemOf(text).find("is not closed"), std::string::npos) << text;
  for (const char* text : {"\"a\\n\"", "\"a\\", "$'\\q'", "$'\\x'", "$'\\777'", "$'\\", "a\\"})
    EXPECT_NE(ProblemOf(text), "") << text;
}

TEST(ShellWordTest, ReadsBackWhateverItWrites) {
  for (uint64_t seed = 0; seed < 2000; ++seed) {
    std::string text;
    const uint64_t length = Scramble(seed) % 12;
    for (uint64_t i = 0; i < length; ++i) {
      const uint64_t draw = Scramble(seed * 16 + i);
      constexpr std::string_view kOften = "'\"\\$ \n\t`/a0";
      text += draw % 3 == 0 ? static_cast<char>(draw >> 8) : kOften[(draw >> 8) % kOften.size()];
    }
    EXPECT_EQ(Take(Quoted(text) + " rest"), (Taken{text, "rest"})) << Quoted(text);
  }
}

}  // namespace
}  // namespace bramah::inline ui
