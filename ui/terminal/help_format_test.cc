#include "ui/terminal/help_format.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace bramah::inline ui {
namespace {

class HelpFormatTest : public testing::Test {
 protected:
  CLI::Option* Add(const std::string& name, const std::string& type, const std::string& help = "Help") {
    return app_.add_option(name, value_, help)->type_name(type);
  }

  static std::string Shown(const CLI::Option* option) {
    return option->get_name() + HelpFormat().make_option_opts(option) + "  " + HelpFormat().make_option_desc(option);
  }

  std::string value_;
  CLI::App app_;
};

TEST_F(HelpFormatTest, NamesAPositionalArgumentOnce) {
  EXPECT_EQ(Shown(Add("FILE", "FILE")->required()), "FILE  Help");
  EXPECT_EQ(Shown(Add("MODE", "MODE")->check(CLI::IsMember({"a", "b"}))), "MODE  Help (a|b)");
}

TEST_F(HelpFormatTest, StatesConstraintsInWordsAndDefaultsAfterTheType) {
  EXPECT_EQ(Shown(Add("--listen", "HOST:PORT")->required()), "--listen HOST:PORT  Help (required)");
  EXPECT_EQ(Shown(Add("--id", "N")->check(CLI::Range(1U, UINT32_MAX))), "--id N  Help (1 or more)");
  EXPECT_EQ(Shown(Add("--jobs", "N", "Jobs (default: all)")->check(CLI::Range(1, 8))), "--jobs N  Jobs (1 to 8; default: all)");
  EXPECT_EQ(Shown(Add("--form", "TEXT")->check(CLI::IsMember({"a", "b"}))->default_str("a")), "--form a|b=a  Help");
  const CLI::Option* flag = app_.add_flag("--all")->description("Help")->excludes("--jobs", "--id");
  EXPECT_EQ(Shown(flag), "--all  Help (not with --id or --jobs)");
}

}  // namespace
}  // namespace bramah::inline ui
