#include "core/replica/master/refused_commands.h"

#include "gtest/gtest.h"

namespace bramah::replica {
namespace {

TEST(RefusedCommands, AreRememberedUntilTheClientWaitsNoMore) {
  RefusedCommands refused;
  refused.Add(RequestSeq(5), v1::UNSUPPORTED);
  refused.Add(RequestSeq(7), v1::TOO_LARGE);
  EXPECT_EQ(refused.Find(RequestSeq(5)), v1::UNSUPPORTED);
  EXPECT_EQ(refused.Find(RequestSeq(6)), v1::OK);
  refused.Trim(RequestSeq(6));
  EXPECT_EQ(refused.Find(RequestSeq(5)), v1::OK);
  EXPECT_EQ(refused.Find(RequestSeq(7)), v1::TOO_LARGE);
}

TEST(RefusedCommands, AreBounded) {
  RefusedCommands refused;
  for (uint64_t seq = 1; seq <= kRefusedMax + 1; ++seq) refused.Add(RequestSeq(seq), v1::UNSUPPORTED);
  EXPECT_EQ(refused.Find(RequestSeq(1)), v1::OK);
  EXPECT_EQ(refused.Find(RequestSeq(2)), v1::UNSUPPORTED);
  EXPECT_EQ(refused.Find(RequestSeq(kRefusedMax + 1)), v1::UNSUPPORTED);
}

}  // namespace
}  // namespace bramah::replica
