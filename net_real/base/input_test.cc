#include "net_real/base/input.h"

#include <stdlib.h>

#include <filesystem>
#include <fstream>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

using namespace std::string_literals;

std::string Decoded(std::string text) {
  const auto failure = DecodeText("x.txt", &text);
  return failure.has_value() ? failure->code + ": " + failure->cause : text;
}

TEST(InputTest, ReadsTextAsEditorsSaveIt) {
  EXPECT_EQ(Decoded("put \xc3\xa9\r\n"), "put \xc3\xa9\r\n");
  EXPECT_EQ(Decoded("\xef\xbb\xbfput"), "put");
  EXPECT_EQ(Decoded("\xff\xfe"
                    "a\0\xe9\0\x3d\xd8\x12\xdd"s),
            "a\xc3\xa9\xf0\x9f\x94\x92");
  EXPECT_EQ(Decoded("\xfe\xff\0a\0\xe9\xd8\x3d\xdd\x12"s), "a\xc3\xa9\xf0\x9f\x94\x92");
  EXPECT_EQ(Decoded("\xff\xfe"), "");
  for (const std::string& text : {""s, "a"s, "caf\xe9"s}) EXPECT_EQ(Decoded(text), text);
}

TEST(InputTest, RefusesMalformedUtf16) {
  for (const std::string& text : {"\xff\xfez"s, "\xff\xfe\x3d\xd8"s, "\xff\xfe\x3d\xd8z\0"s, "\xfe\xff\xdd\x12"s})
    EXPECT_EQ(Decoded(text), "bad_encoding: x.txt has the byte-order mark of UTF-16, but is not valid UTF-16");
}

TEST(InputTest, DoesNotGuessAnEncoding) {
  for (const std::string& text : {"a\0b\0"s, "\0a\0b"s, "ab\0c"s, "\xff\xfe\0\0a\0\0\0"s, "\0\0\xfe\xff\0\0\0a"s}) {
    EXPECT_EQ(Decoded(text),
              "bad_encoding: x.txt contains NUL bytes, so it is binary, UTF-32, or UTF-16 without a byte-order mark");
  }
}

TEST(InputTest, AFileThatIsTooLargeIsNotCut) {
  std::string path = testing::TempDir() + "/input-XXXXXX";
  const int fd = mkstemp(path.data());
  ASSERT_GE(fd, 0);
  std::ofstream(path) << "12345";
  std::string text;
  EXPECT_FALSE(ReadTextFile(path, 5, &text).has_value());
  EXPECT_EQ(text, "12345");
  const auto failure = ReadTextFile(path, 4, &text);
  ASSERT_TRUE(failure.has_value());
  EXPECT_EQ(failure->code, "too_large");
  std::filesystem::remove(path);
}

// /dev/zero has no end and no size.
TEST(InputTest, EndlessInputEndsAtTheLimitOrAtAWrongMagic) {
  std::string bytes;
  EXPECT_EQ(ReadInputFile("/dev/zero", 1 << 20, &bytes).value().code, "too_large");
  EXPECT_FALSE(ReadInputFile("/dev/zero", 1 << 20, &bytes, "MAGIC").has_value());
}

}  // namespace
}  // namespace bramah::net_real
