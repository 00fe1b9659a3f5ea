#include "net_real/tls/validity.h"

#include <chrono>

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

// Returns the hours by which a notice of 30 days precedes the expiry of a certificate that is valid for `lifetime`.
int64_t HoursOfNotice(std::chrono::hours lifetime) {
  const std::chrono::system_clock::time_point end(std::chrono::days(20'000));
  const Validity validity{.begin = end - lifetime, .end = end};
  return std::chrono::floor<std::chrono::hours>(end - validity.NoticeAt(std::chrono::days(30))).count();
}

TEST(ValidityTest, ACertificateOfNinetyDaysOrMoreGetsTheWholeNotice) {
  for (const int days : {90, 365, 20'000}) EXPECT_EQ(HoursOfNotice(std::chrono::days(days)), 30 * 24) << days;
}

TEST(ValidityTest, AShorterOneGetsItsShare) {
  for (const int hours : {0, 3, 24, 7 * 24, 89 * 24}) EXPECT_EQ(HoursOfNotice(std::chrono::hours(hours)), hours / 3) << hours;
}

TEST(ValidityTest, AWarningNamesTheTimeThatIsReallyLeft) {
  const auto text = [](std::chrono::hours lifetime) {
    const std::chrono::system_clock::time_point end(std::chrono::days(20'000));
    return Validity{.begin = end - lifetime, .end = end}.NoticeText(kRenewalNotice);
  };
  EXPECT_EQ(text(std::chrono::days(365)), "expires in less than 14 days");
  EXPECT_EQ(text(std::chrono::days(30)), "expires in less than 5 days");
  EXPECT_EQ(text(std::chrono::days(1)), "expires in less than 4 hours");
  EXPECT_EQ(text(std::chrono::hours(1)), "expires in less than an hour");
}

TEST(ValidityTest, TimesThatMakeNoSenseGiveNoLaterNoticeThanTheExpiry) {
  using Point = std::chrono::system_clock::time_point;
  EXPECT_EQ(HoursOfNotice(std::chrono::hours(-5)), 0);
  EXPECT_LE(Validity({.begin = Point::max(), .end = Point::min()}).NoticeAt(kRenewalNotice), Point());
  EXPECT_LT(Validity({.begin = Point::min(), .end = Point::max()}).NoticeAt(kRenewalNotice), Point::max());
}

}  // namespace
}  // namespace bramah::net_real
