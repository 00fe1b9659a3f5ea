#include "services/dns/zone_follower.h"

#include <string>

#include "bramah/recipes.h"
#include "bramah/testing/wired_library.h"
#include "gtest/gtest.h"

namespace bramah::dns {
namespace {

class ZoneFollowerTest : public testing::Test {
 protected:
  void SetUp() override {
    PutWeb("@ A 192.0.2.1");
    TickFor(ZoneFollower::kStaleForMin);
    ASSERT_TRUE(follower_.usable());
    ASSERT_TRUE(follower_.zone().Exists(web_));
  }

  void PutWeb(const std::string& contents) {
    ASSERT_TRUE(wired_.Await(writer_.WriteAsync("/ls/local/dns/web", contents, {.parents = true})).ok());
  }
  void TickFor(absl::Duration time) {
    for (; time > absl::ZeroDuration(); time -= ZoneFollower::kTickEvery) {
      follower_.Tick();
      wired_.Pass(ZoneFollower::kTickEvery);
    }
  }

  const Name web_ = Name::FromText("web.demo.test").value();
  WiredLibrary wired_;
  Session writer_ = wired_.Open("bob");
  SessionKeeper keeper_ = SessionKeeper::Start(WiredLibrary::OptionsOf("ann")).value();
  ZoneFollower follower_{keeper_,
                         {.zone = Name::FromText("demo.test").value(),
                          .directory = "/ls/local/dns",
                          .stale_for = ZoneFollower::kStaleForMin,
                          .now = [this] { return wired_.Now(); },
                          .on_problems = [](const auto&, const auto&) {}}};
};

// Queries then get SERVFAIL. Resolvers would cache an NXDOMAIN.
TEST_F(ZoneFollowerTest, AMissingDirectoryMakesTheZoneUnusableUntilItIsBack) {
  ASSERT_TRUE(wired_.Await(RemoveTreeAsync(writer_, "/ls/local/dns")).ok());
  TickFor(3 * ZoneFollower::kStaleForMin);
  EXPECT_FALSE(follower_.usable());
  PutWeb("@ A 192.0.2.1");
  TickFor(ZoneFollower::kStaleForMin);
  EXPECT_TRUE(follower_.usable());
}

TEST_F(ZoneFollowerTest, ABadFileKeepsItsOwnRecordsButNotThoseOfARemovedOne) {
  PutWeb("@ A 192.0.2");
  TickFor(absl::Seconds(1));
  EXPECT_TRUE(follower_.zone().Exists(web_));
  wired_.loop().Cut("ann", true);  // so that no listing lacks the file
  ASSERT_TRUE(wired_.Await(writer_.RemoveAsync("/ls/local/dns/web")).ok());
  PutWeb("@ A 192.0.2");
  wired_.loop().Cut("ann", false);
  TickFor(absl::Seconds(1));
  EXPECT_FALSE(follower_.zone().Exists(web_));
  EXPECT_TRUE(follower_.zone().IsInDoubt(web_));
}

}  // namespace
}  // namespace bramah::dns
