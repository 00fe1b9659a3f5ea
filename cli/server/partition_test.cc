#include "cli/server/partition.h"

#include <unistd.h>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

TEST(PartitionTest, ReplicasOfOneGroupHearEachOther) {
  Partition partition;
  EXPECT_FALSE(partition.Separates(1, 2));
  partition.Set({{1, 1}, {2, 1}, {7, 2}});
  EXPECT_FALSE(partition.Separates(1, 2));
  EXPECT_TRUE(partition.Separates(2, 7));
  EXPECT_TRUE(partition.Separates(7, 3)) << "who is not named is in a group of his own kind";
  EXPECT_FALSE(partition.Separates(3, 4));
  partition.Set({});
  EXPECT_FALSE(partition.Separates(2, 7));
}

TEST(PartitionTest, WhoInheritsItSeesWhatIsChangedLater) {
  Partition partition;
  const auto inherited = Partition::Inherit(dup(partition.fd()));
  ASSERT_NE(inherited, nullptr);
  partition.Set({{1, 1}});
  EXPECT_TRUE(inherited->Separates(1, 2));
}

TEST(PartitionTest, AnotherDescriptorIsNoPartition) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  EXPECT_EQ(Partition::Inherit(ends[0]), nullptr);
  for (const int end : ends) close(end);
  EXPECT_EQ(Partition::Inherit(-1), nullptr);
}

}  // namespace
}  // namespace bramah::cli
