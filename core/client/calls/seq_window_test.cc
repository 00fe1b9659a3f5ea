#include "core/client/calls/seq_window.h"

#include "gtest/gtest.h"

namespace bramah::client {
namespace {

TEST(SeqWindowTest, FirstOutstandingIsTheOldestUnanswered) {
  SeqWindow seqs;
  EXPECT_EQ(seqs.first_outstanding(), 1u);
  EXPECT_EQ(seqs.Next(), 1u);
  EXPECT_EQ(seqs.Next(), 2u);
  EXPECT_EQ(seqs.Next(), 3u);
  seqs.Answered(2);
  EXPECT_EQ(seqs.first_outstanding(), 1u);
  seqs.Answered(1);
  EXPECT_EQ(seqs.first_outstanding(), 3u);
  seqs.Answered(3);
  EXPECT_EQ(seqs.first_outstanding(), 4u);
}

TEST(SeqWindowTest, IsFullWhileTheOldestUnansweredIsTooFarBehind) {
  SeqWindow seqs;
  for (uint64_t seq = 1; seq <= kSeqWindow; ++seq) {
    EXPECT_FALSE(seqs.full()) << seq;
    seqs.Next();
  }
  EXPECT_TRUE(seqs.full());
  seqs.Answered(2);
  EXPECT_TRUE(seqs.full());
  seqs.Answered(1);
  EXPECT_FALSE(seqs.full());
}

TEST(SeqWindowTest, NewSessionCountsFromOne) {
  SeqWindow seqs;
  seqs.Next();
  seqs.Next();
  seqs.AllAnswered();
  seqs.Begin();
  EXPECT_EQ(seqs.Next(), 1u);
}

}  // namespace
}  // namespace bramah::client
