#include "lab/programs/dns_checker.h"

#include <cstdint>
#include <map>
#include <string>

#include "gtest/gtest.h"
#include "lab/programs/testing/bare_cell.h"

namespace bramah::programs {
namespace {

// At first, the zone has only empty directories, and the server answers each name with NXDOMAIN.
class DnsCheckerTest : public BareCellTest {
 protected:
  static constexpr char kWeb[] = "/dns/shop/web0";

  DnsCheckerTest() {
    MakeDirectory("/dns");
    MakeDirectory("/dns/shop");
    MakeDirectory("/dns/members");
  }

  // Lets the server answer as if kWeb had this address.
  void ServeWeb(const std::string& address) {
    answers_["web0.shop"] = address;
    answers_["rack.web0.shop"] = "NODATA";
  }

  void CheckSince(uint64_t oldest) {
    const auto resolve = [this](const std::string& name) { return answers_.contains(name) ? answers_.at(name) : "NXDOMAIN"; };
    checker_.CheckAnswers(resolve, oldest, /*oldest_at=*/0);
  }

  const DnsChecker checker_{world_, program_};
  std::map<std::string, std::string> answers_;
};

TEST_F(DnsCheckerTest, AcceptsAnAnswerThatLagsWithinItsBound) {
  Write(kWeb, "@ A 10.0.0.1\n");
  const uint64_t oldest = history().moment();
  Write(kWeb, "@ A 10.0.0.3\n@ A 10.0.0.2\n");
  ServeWeb("10.0.0.1");
  CheckSince(oldest);
  ServeWeb("10.0.0.2 10.0.0.3");
  CheckSince(history().moment());
  EXPECT_EQ(Reported(), "");
}

TEST_F(DnsCheckerTest, ReportsAnAddressThatTheFileNeverHad) {
  Write(kWeb, "@ A 10.0.0.1\n");
  ServeWeb("10.0.0.2");
  CheckSince(history().moment());
  EXPECT_EQ(Reported(), "dns.was_true: c1 answers web0.shop with 10.0.0.2, which nobody has written");
}

TEST_F(DnsCheckerTest, ReportsAnAddressThatWasReplacedTooLongAgo) {
  Write(kWeb, "@ A 10.0.0.1\n");
  Write(kWeb, "@ A 10.0.0.2\n");
  ServeWeb("10.0.0.1");
  CheckSince(history().moment());
  EXPECT_EQ(Reported(), "dns.age: c1 answers web0.shop with 10.0.0.1, which was replaced too long ago");
}

TEST_F(DnsCheckerTest, AcceptsAnOldAddressWhileTheFileHasABadLine) {
  Write(kWeb, "@ A 10.0.0.1\n");
  Write(kWeb, std::string("@ A 10.0") + kBadLine);
  ServeWeb("10.0.0.1");
  CheckSince(history().moment());
  EXPECT_EQ(Reported(), "");
}

TEST_F(DnsCheckerTest, ReportsAnEmptyAnswerForAPoolThatHasLongHadAFile) {
  MakeDirectory("/dns/pool0");
  const uint64_t while_empty = history().moment();
  Write("/dns/pool0/+0", "@ A 10.0.0.1\n");
  answers_["pool0"] = "NODATA";
  CheckSince(while_empty);
  EXPECT_EQ(Reported(), "");
  CheckSince(history().moment());
  EXPECT_EQ(Reported(), "dns.age: c1 answers pool0 with NODATA, which was replaced too long ago");
}

TEST_F(DnsCheckerTest, ReportsADatagramOfMoreThan512Bytes) {
  checker_.CheckSize("web0.shop", std::string(512, 'x'));
  EXPECT_EQ(Reported(), "");
  checker_.CheckSize("web0.shop", std::string(513, 'x'));
  EXPECT_EQ(Reported(), "dns.size: the response for web0.shop has more than 512 bytes");
}

// A server reports dns.member if its answer breaks this rule when it has nothing more to wait for.
TEST_F(DnsCheckerTest, TheAnswerForAGroupHasToFollowAJoinAndALeave) {
  Write("/dns/members/+c2", "@ A 192.0.2.1");
  EXPECT_TRUE(checker_.ListsLiveMembers("192.0.2.1"));
  EXPECT_FALSE(checker_.ListsLiveMembers("NODATA"));
  Remove("/dns/members/+c2");
  EXPECT_TRUE(checker_.ListsLiveMembers("NODATA"));
  EXPECT_FALSE(checker_.ListsLiveMembers("192.0.2.1"));
}

}  // namespace
}  // namespace bramah::programs
