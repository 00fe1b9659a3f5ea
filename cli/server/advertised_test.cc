#include "cli/server/advertised.h"

#include <gtest/gtest.h>

#include <string>

namespace bramah::cli {
namespace {

class AdvertisedTest : public testing::Test {
 protected:
  AdvertisedTest() { options_.id = 1; }

  net_real::ServerOptions options_;
  std::string warning_;
};

TEST_F(AdvertisedTest, TheListenAddressReplacesTheOwnWildcard) {
  options_.members = {{1, "0.0.0.0:7"}, {2, "b:7"}};
  options_.listen = "a:7";
  EXPECT_FALSE(ResolveWildcards(true, options_, warning_).has_value());
  EXPECT_EQ(options_.members[1], "a:7");
}

TEST_F(AdvertisedTest, MembersThatAllHaveWildcardsShareAMachine) {
  options_.members = {{1, "0.0.0.0:7"}, {2, "[::]:8"}};
  EXPECT_FALSE(ResolveWildcards(true, options_, warning_).has_value());
  EXPECT_EQ(options_.listen, "0.0.0.0:7");
  EXPECT_EQ(options_.members[1], "127.0.0.1:7");
  EXPECT_EQ(options_.members[2], "[::1]:8");
  EXPECT_NE(warning_, "");
}

TEST_F(AdvertisedTest, AnyOtherWildcardIsRejectedOnlyForANewDirectory) {
  options_.members = {{1, "0.0.0.0:7"}, {2, "b:7"}};
  EXPECT_TRUE(ResolveWildcards(true, options_, warning_).has_value());
  EXPECT_FALSE(ResolveWildcards(false, options_, warning_).has_value());
}

}  // namespace
}  // namespace bramah::cli
