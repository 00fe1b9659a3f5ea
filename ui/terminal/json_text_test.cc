#include "ui/terminal/json_text.h"

#include "gtest/gtest.h"

namespace bramah::inline ui {
namespace {

using nlohmann::ordered_json;

TEST(JsonTextTest, IsWhatProgramsRead) {
  const ordered_json json = {{"b", 1}, {"a", {"x\ny", "caf\xc3\xa9"}}};
  EXPECT_EQ(JsonText(json), "{\"b\":1,\"a\":[\"x\\ny\",\"caf\xc3\xa9\"]}");
  EXPECT_EQ(JsonText({{"b", 1}, {"a", 2}}, 2), "{\n  \"b\": 1,\n  \"a\": 2\n}");
}

TEST(JsonTextTest, BytesThatAreNoUtf8EndNothing) { EXPECT_EQ(JsonText("caf\xe9!"), "\"caf\xef\xbf\xbd!\""); }

TEST(JsonTextTest, HoldsNoCommandsToTerminalsAndLosesNothing) {
  const std::string text =
      "\x1b[2J \x7f \xc2\x9b"
      "2J \xe2\x80\xae"
      "cod.exe \\u0041";
  EXPECT_EQ(JsonText(text), "\"\\u001b[2J \\u007f \\u009b2J \\u202ecod.exe \\\\u0041\"");
  EXPECT_EQ(ordered_json::parse(JsonText(text)), text);
}

}  // namespace
}  // namespace bramah::inline ui
