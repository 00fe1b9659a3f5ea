// Batches as people write and save them, on a real cell.
#include <map>
#include <string>

#include "cli/testing/test_cell.h"

namespace bramah::cli {
namespace {

class BatchTest : public CellTest {};

TEST_F(BatchTest, ANameWithABlankIsNeverTakenForAnother) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  ASSERT_EQ(Run({"put", "/ls/local/my", "precious"}).code, 0);
  EXPECT_EQ(Run({"batch"}, "put /ls/local/my file new\n").out, "done\n") << "nobody can have meant another file";
  EXPECT_EQ(Run({"cat", "/ls/local/my"}).out, "file new");
  ASSERT_EQ(Run({"put", "/ls/local/my", "precious"}).code, 0);
  ASSERT_EQ(Run({"put", "/ls/local/my file", "old"}).code, 0);
  const Finished refused = Run({"batch"}, "put /ls/local/my file new\n");
  EXPECT_EQ(refused.code, 64);
  EXPECT_EQ(refused.err.find("bramah: ambiguous_path: /ls/local/my (line 1) could also be '/ls/local/my file'"), 0u)
      << refused.err;
  EXPECT_EQ(Run({"cat", "/ls/local/my"}).out, "precious");
  for (const auto& [form, written] : std::map<std::string, std::string>{{"\"/ls/local/my file\" one more", "one more"},
                                                                        {"'/ls/local/my file' \"two\"", "two"},
                                                                        {"$'/ls/local/my\\x20file' 'th ree'", "th ree"}}) {
    EXPECT_EQ(Run({"batch"}, "put " + form + "\n").out, "done\n") << form;
    EXPECT_EQ(Run({"cat", "/ls/local/my file"}).out, written) << form;
  }
  EXPECT_EQ(Run({"batch"}, "put '/ls/local/my' file new\n").out, "done\n");
  EXPECT_EQ(Run({"cat", "/ls/local/my"}).out, "file new");
  const Finished gone = Run({"batch"}, "rm /ls/local/no\n");
  EXPECT_EQ(gone.code, 75);
  EXPECT_NE(gone.err.find("quote a PATH that contains spaces"), std::string::npos) << gone.err;
}

TEST_F(BatchTest, AFileMeansTheSameHoweverItWasSaved) {
  ASSERT_NO_FATAL_FAILURE(Up({"-n", "1"}));
  const std::string text = "if /ls/local/mode exists\nput /ls/local/mode manual\nmkdir /ls/local/d\nelse\nrm /ls/local/mode\n";
  std::string windows, utf16 = "\xff\xfe";
  for (const char c : text) {
    if (c == '\n') windows += '\r';
    windows += c;
    utf16 += {c, '\0'};
  }
  for (const std::string& saved : {text, text.substr(0, text.size() - 1), windows, "\xef\xbb\xbf" + windows, utf16}) {
    ASSERT_EQ(Run({"put", "/ls/local/mode", "auto"}).code, 0);
    EXPECT_EQ(Run({"batch"}, saved).out, "done\n") << saved.substr(0, 20);
    EXPECT_EQ(Run({"cat", "/ls/local/mode"}).out, "manual");
    EXPECT_EQ(Run({"ls", "/ls/local"}).out, "d/\nmode\n");
    ASSERT_EQ(Run({"rm", "/ls/local/d"}).code, 0);
  }
  const Finished mixed = Run({"batch"}, "put /ls/local/mode a\r\nput /ls/local/mode b\n");
  EXPECT_EQ(mixed.code, 64);
  EXPECT_NE(mixed.err.find("carriage return"), std::string::npos) << mixed.err;
}

}  // namespace
}  // namespace bramah::cli
