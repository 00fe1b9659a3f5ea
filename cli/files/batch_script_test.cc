#include "cli/files/batch_script.h"

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

// The paths and contents of the changes; or the code and cause of the refusal.
std::string Parse(std::string_view text) {
  BatchScript script;
  if (const auto failure = ParseBatch(text, &script)) return failure->code + ": " + failure->cause;
  std::string shown;
  for (const std::vector<BatchLine>* lines : {&script.guards, &script.parts, &script.otherwise}) {
    for (const BatchLine& line : *lines) shown += "[" + line.target.path + "|" + line.part.contents() + "]";
  }
  return shown;
}

TEST(BatchScriptTest, ReadsGuardsAndChanges) {
  BatchScript script;
  ASSERT_FALSE(ParseBatch("# comment\n"
                          "if /ls/demo/a generation 7\n"
                          "if /ls/demo/b absent\n"
                          "\n"
                          "add /ls/demo/n -3  \n"
                          "mkdir /ls/demo/d \n"
                          "else\n"
                          "  rm /ls/demo/a\n",
                          &script)
                   .has_value());
  ASSERT_EQ(script.guards.size(), 2u);
  EXPECT_EQ(script.guards[0].part.generation(), 7u);
  EXPECT_TRUE(script.guards[0].part.compare());
  EXPECT_EQ(script.guards[0].target.cell, "demo");
  EXPECT_EQ(script.guards[1].part.path(), "/b");
  ASSERT_EQ(script.parts.size(), 2u);
  EXPECT_EQ(script.parts[0].part.kind(), v1::ADD);
  EXPECT_EQ(script.parts[0].part.delta(), -3);
  EXPECT_EQ(script.parts[0].number, 5u);
  EXPECT_EQ(script.parts[1].part.open_flags(), static_cast<uint32_t>(v1::OPEN_DIRECTORY));
  ASSERT_EQ(script.otherwise.size(), 1u);
  EXPECT_EQ(script.otherwise[0].part.kind(), v1::DELETE);
}

// What every batch of the first release relies on.
TEST(BatchScriptTest, AValueIsTheRestOfTheLineAsItIs) {
  EXPECT_EQ(Parse("put /ls/l/a two words "), "[/a|two words ]");
  EXPECT_EQ(Parse("put /ls/l/a \"x\" 'y"), "[/a|\"x\" 'y]");
  EXPECT_EQ(Parse("put /ls/l/a {\"k\": \"C:\\\\dir\"}\n"), "[/a|{\"k\": \"C:\\\\dir\"}]");
  EXPECT_EQ(Parse("put /ls/l/a   \tx\ty"), "[/a|\tx\ty]");
  EXPECT_EQ(Parse("put /ls/l/a"), "[/a|]");
  EXPECT_EQ(Parse("if /ls/l/a is b c\nput /ls/l/it's bob's"), "[/a|b c][/it's|bob's]");
  EXPECT_EQ(Parse("create /ls/l/a\\b x\nrm /ls/l/c\\"), "[/a\\b|x][/c\\|]");
  EXPECT_EQ(Parse("put /ls/l/\"q\" \"x\""), "[/\"q\"|\"x\"]");
}

TEST(BatchScriptTest, NamesInQuotesMayHaveAnything) {
  EXPECT_EQ(Parse("put \"/ls/l/my file\" new text"), "[/my file|new text]");
  EXPECT_EQ(Parse("put '/ls/l/my file' 'new text'"), "[/my file|new text]");
  EXPECT_EQ(Parse("put '/ls/l/my file' '\"new\"'"), "[/my file|\"new\"]");
  EXPECT_EQ(Parse("if '/ls/l/my file' is 'new text'\nrm '/ls/l/it'\\''s'"), "[/my file|new text][/it's|]");
  EXPECT_EQ(Parse("put $'/ls/l/a\\tb' $'one\\ntwo\\r'"), "[/a\tb|one\ntwo\r]");
  EXPECT_EQ(Parse("mkdir \"/ls/l/my file"), "bad_batch: line 1: a quote \" is not closed");
  EXPECT_EQ(Parse("put '/ls/l/my file' 'a' b"), "bad_batch: line 1: unexpected text after a quoted VALUE");
}

TEST(BatchScriptTest, WhatCouldBeMeantInTwoWaysIsRefused) {
  EXPECT_EQ(Parse("put /ls/l/my\\ file new"), "bad_batch: line 1: a backslash before a space is ambiguous");
  EXPECT_EQ(Parse("put /ls/l/\"my file\" new").substr(0, 40), "bad_batch: line 1: a quote inside a PATH");
  EXPECT_EQ(Parse("create /ls/l/a\tx"), "bad_batch: line 1: a tab in '/ls/l/a\tx'");
  EXPECT_EQ(Parse("put\t/ls/l/a x"), "bad_batch: line 1: a tab in 'put\t/ls/l/a'");
  EXPECT_EQ(Parse("create /ls/l/a\xc2\xa0x"), "bad_batch: line 1: a no-break space in '/ls/l/a\xc2\xa0x'");
  EXPECT_EQ(Parse("mkdir /ls/l/my dir"), "bad_batch: line 1: 'mkdir' has invalid arguments");
}

TEST(BatchScriptTest, ALongerNameCouldBeMeantUnlessThereAreQuotes) {
  const auto others = [](const std::string& text) {
    BatchScript script;
    EXPECT_FALSE(ParseBatch(text, &script).has_value()) << text;
    return OtherPaths(script.parts[0]);
  };
  EXPECT_EQ(others("put /ls/l/d/my old file"), (std::vector<std::string>{"/d/my old"}));
  EXPECT_EQ(others("put /ls/l/my a b c"), (std::vector<std::string>{"/my a", "/my a b"}));
  EXPECT_EQ(others("put /ls/l/my " + std::string(300, 'x') + " y"), std::vector<std::string>());
  EXPECT_EQ(others("put /ls/l/my dir/file new"), std::vector<std::string>({"/my dir/file"}));
  for (const char* text : {"put /ls/l/my value", "put '/ls/l/my' old file", "create /ls/l/my old file"})
    EXPECT_EQ(others(text), std::vector<std::string>()) << text;
}

TEST(BatchScriptTest, LineEndsAreNoPartOfValues) {
  const std::string both = "[/a|one][/b|two]";
  EXPECT_EQ(Parse("put /ls/l/a one\nput /ls/l/b two"), both);
  EXPECT_EQ(Parse("put /ls/l/a one\r\nput /ls/l/b two\r\n\r\n"), both);
  EXPECT_EQ(Parse("put /ls/l/a one\r\nput /ls/l/b two"), both);
  EXPECT_EQ(Parse("put /ls/l/a one\r"), "[/a|one]");
  EXPECT_EQ(Parse("put /ls/l/a o\rne\n"), "[/a|o\rne]");
  EXPECT_EQ(Parse("put /ls/l/a one\nput /ls/l/b two\r\n"),
            "bad_batch: line 2: ends with a carriage return, unlike the previous lines");
  EXPECT_EQ(Parse("put /ls/l/a one\r\nput /ls/l/b two\n"),
            "bad_batch: line 2: ends without a carriage return, unlike the previous lines");
}

TEST(BatchScriptTest, RefusesWhatIsNoBatch) {
  for (const char* text : {"", "\n \n", "# put /ls/l/a x"})
    EXPECT_EQ(Parse(text), "bad_batch: the script has no operations") << text;
  EXPECT_EQ(Parse("put"), "bad_batch: line 1: 'put' requires a path");
  EXPECT_EQ(Parse("frob /ls/l/a"), "bad_batch: line 1: 'frob' is unknown");
  EXPECT_EQ(Parse("add /ls/l/a many"), "bad_batch: line 1: 'add' has invalid arguments");
  EXPECT_EQ(Parse("else\nif /ls/l/a exists"), "bad_batch: line 2: a guard cannot follow 'else'");
  EXPECT_EQ(Parse("rm /tmp"), "bad_path: line 1: '/tmp' is not a valid path");
  EXPECT_EQ(Parse("rm /ls/l/caf\xe9"), "bad_path: line 1: '/ls/l/caf\xe9' is not a valid path");
}

}  // namespace
}  // namespace bramah::cli
