#include "bramah/internal/client/lock_warnings.h"

#include <string>

#include "gtest/gtest.h"

namespace bramah {
namespace {

TEST(LockWarningsTest, EachIsDueOnceByTheLeaseADropOrTheNoticeToLeaders) {
  LockWarnings warnings;
  const auto due = [&warnings](Duration lease_left, bool leaders_stop = false) {
    std::string handles;
    for (const LockWarnings::Warning& warning : warnings.TakeDue(lease_left, leaders_stop))
      handles += std::to_string(warning.handle);
    return handles;
  };
  warnings.Add({1, 7, nullptr});
  warnings.Add({2, 5, nullptr});
  warnings.Add({3, 0, nullptr, /*of_leader=*/true});
  for (const uint64_t handle : {4, 5, 4}) warnings.Add({handle, 0, nullptr});
  EXPECT_EQ(warnings.LongestNotice(), 7);
  EXPECT_EQ(due(8), "");
  EXPECT_EQ(due(5), "12");
  warnings.Dropped(1);
  warnings.Dropped(4);
  EXPECT_EQ(due(5), "44");
  EXPECT_EQ(due(5, /*leaders_stop=*/true), "3");
  EXPECT_EQ(due(0, /*leaders_stop=*/true), "5");
  EXPECT_EQ(warnings.LongestNotice(), std::nullopt);
}

}  // namespace
}  // namespace bramah
