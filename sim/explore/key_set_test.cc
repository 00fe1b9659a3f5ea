#include "sim/explore/key_set.h"

#include <cstdint>

#include "gtest/gtest.h"

namespace bramah::sim::explore {
namespace {

TEST(KeySet, KeepsEveryKeyWhileItGrows) {
  KeySet set;
  for (const bool first : {true, false}) {
    for (uint64_t i = 0; i < 10'000; ++i) ASSERT_EQ(set.Insert(i * 0x9e3779b97f4a7c15), first);
  }
}

}  // namespace
}  // namespace bramah::sim::explore
