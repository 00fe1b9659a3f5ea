#include "net_real/base/limits.h"

#include "gtest/gtest.h"

namespace bramah::net_real {
namespace {

TEST(LimitsTest, DescriptorsAreKeptForFilesAndReplicas) {
  const Limits usual = Fit({}, 1'024);
  EXPECT_EQ(usual.clients, 752u);
  EXPECT_TRUE(usual.few_descriptors);
  EXPECT_EQ(Fit({}, 1'000'000).clients, 100'000u);
  EXPECT_FALSE(Fit({}, 1'000'000).few_descriptors);
  for (const size_t descriptors : {0, 10, 49, 64, 100, 128, 256, 1'024, 4'096, 200'000}) {
    const Limits limits = Fit({}, descriptors);
    EXPECT_GE(limits.clients, 1u) << descriptors;
  }
  // What a cell of five needs for its connections, the log, snapshots and the loop itself.
  for (const size_t descriptors : {64, 100, 128, 256, 1'024, 4'096, 200'000}) {
    EXPECT_LE(Fit({}, descriptors).accepted() + 32, descriptors) << descriptors;
  }
}

}  // namespace
}  // namespace bramah::net_real
