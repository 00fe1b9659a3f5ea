#include "bramah/internal/client/call_order.h"

#include "gtest/gtest.h"

namespace bramah {
namespace {

using Access = CallOrder::Access;

TEST(CallOrderTest, ACallWaitsOnlyForChangesAtAboveAndBelowItsPath) {
  const std::pair<const char*, bool> rows[] = {{"/", true},     {"/a", true},     {"/a/b", true},    {"/a/b/c", true},
                                               {"/a/c", false}, {"/a/bc", false}, {"/a/b.c", false}, {"/b", false}};
  for (const auto& [path, waits] : rows) {
    for (const Access access : {Access::kRead, Access::kAdd, Access::kChange}) {
      CallOrder order;
      const CallOrder::Turn first = order.Enter({"/a/b"}, Access::kChange);
      const CallOrder::Turn second = order.Enter({path}, access);
      EXPECT_EQ(order.Defer(second, [] {}), waits) << path;
      EXPECT_EQ(order.Leave(first).size(), waits ? 1U : 0U) << path;
      order.Leave(second);
      EXPECT_TRUE(order.idle()) << path;
    }
  }
}

TEST(CallOrderTest, AddsRunTogetherButPassNoOtherCall) {
  CallOrder order;
  const CallOrder::Turn one = order.Enter({"/d/n"}, Access::kAdd);
  const CallOrder::Turn two = order.Enter({"/d/n"}, Access::kAdd);
  const CallOrder::Turn listing = order.Enter({"/d"}, Access::kRead);
  const CallOrder::Turn three = order.Enter({"/d/n"}, Access::kAdd);
  EXPECT_TRUE(CallOrder::IsDue(two));
  order.Leave(two);
  EXPECT_FALSE(CallOrder::IsDue(listing));
  order.Leave(one);
  EXPECT_TRUE(CallOrder::IsDue(listing));
  EXPECT_FALSE(CallOrder::IsDue(three));
}

TEST(CallOrderTest, ABatchMayRepeatAndNestPaths) {
  CallOrder order;
  const CallOrder::Turn batch = order.Enter({"/a/b", "/a", "/a/b", "/a/b/c", "/z"}, Access::kChange);
  const CallOrder::Turn later = order.Enter({"/a/b", "/z/y"}, Access::kChange);
  EXPECT_TRUE(CallOrder::IsDue(batch));
  EXPECT_FALSE(CallOrder::IsDue(later));
  order.Leave(batch);
  EXPECT_TRUE(CallOrder::IsDue(later));
  order.Leave(later);
  EXPECT_TRUE(order.idle());
}

}  // namespace
}  // namespace bramah
