#include "core/admission/pace.h"

#include <algorithm>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::admission {
namespace {

constexpr uint32_t kRate = 100;  // units a second
constexpr ConnId kAnn(2);
constexpr ConnId kAnnToo(4);
constexpr ConnId kBob(6);

class PaceTest : public testing::Test {
 protected:
  PaceTest() {
    pace_.Enter(now_, kAnn, "ann");
    pace_.Enter(now_, kAnnToo, "ann");
    pace_.Enter(now_, kBob, "bob");
  }

  bool Ask(ConnId conn, uint64_t id, v1::CommandKind kind = v1::SET_CONTENTS, size_t bytes = 0) {
    v1::Request request;
    request.set_id(id);
    request.mutable_command()->set_kind(kind);
    request.mutable_command()->set_contents(std::string(bytes, 'x'));
    return pace_.Pass(now_, conn, request);
  }

  // What goes on by now, in order.
  std::vector<uint64_t> Due() {
    std::vector<uint64_t> ids;
    while (const auto next = pace_.Next(now_)) ids.push_back(next->message.id());
    return ids;
  }

  // Uses up what was saved, so that the next request of the principal waits.
  void Exhaust(ConnId conn) {
    for (uint32_t i = 0; i < kRate; ++i) ASSERT_TRUE(Ask(conn, 0)) << i;
  }

  Pace pace_{kRate};
  Time now_ = 1'000 * kSecond;
};

TEST_F(PaceTest, WhoAsksNoFasterThanTheRateIsNeverSlowed) {
  for (uint64_t i = 0; i < 10 * kRate; ++i) {
    ASSERT_TRUE(Ask(kAnn, i)) << i;
    now_ += kSecond / kRate;
  }
  EXPECT_EQ(pace_.slowed(), 0u);
  EXPECT_EQ(pace_.due(), kNever);
}

TEST_F(PaceTest, RequestsBeyondTheRateGoOnAtTheRate) {
  ASSERT_NO_FATAL_FAILURE(Exhaust(kAnn));
  for (uint64_t id = 1; id <= 50; ++id) ASSERT_FALSE(Ask(id % 2 == 0 ? kAnn : kAnnToo, id));
  EXPECT_TRUE(Ask(kBob, 100));  // whoever else asks is not held up
  EXPECT_TRUE(Due().empty());
  EXPECT_EQ(pace_.due(), now_ + kSecond / kRate);
  now_ += kSecond / 10;
  EXPECT_EQ(Due(), (std::vector<uint64_t>{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}));
  EXPECT_EQ(pace_.slowed(), 50u);
}

TEST_F(PaceTest, NoneWaitsLongerThanASecondNorForWhatIsOver) {
  ASSERT_NO_FATAL_FAILURE(Exhaust(kAnn));
  for (uint64_t id = 1; id <= 20 * kRate; ++id) ASSERT_FALSE(Ask(kAnn, id));
  now_ += kSecond;
  EXPECT_EQ(Due().size(), 20u * kRate);
  now_ += kSecond;
  EXPECT_TRUE(Ask(kAnn, 0));
}

TEST_F(PaceTest, LargeAnswersCountLikeManyRequests) {
  pace_.Answered(now_, kAnn, kRate * (4 << 10));
  EXPECT_FALSE(Ask(kAnn, 1));
}

TEST_F(PaceTest, WhatGivesSomethingUpNeverWaitsAndOvertakesNothing) {
  for (const v1::CommandKind kind : {v1::CLOSE, v1::POISON, v1::RELEASE, v1::END_SESSION}) {
    now_ += 10 * kSecond;
    ASSERT_NO_FATAL_FAILURE(Exhaust(kAnn));
    EXPECT_TRUE(Ask(kAnn, 1, kind));
    EXPECT_FALSE(Ask(kAnn, 2, v1::ACQUIRE));
    EXPECT_FALSE(Ask(kAnnToo, 3));
    EXPECT_FALSE(Ask(kAnn, 4));
    EXPECT_FALSE(Ask(kAnn, 5, kind));
    EXPECT_LE(pace_.due(), now_);
    EXPECT_EQ(Due(), (std::vector<uint64_t>{2, 4, 5}));
    now_ += kSecond;
    EXPECT_EQ(Due(), std::vector<uint64_t>{3});
  }
}

TEST_F(PaceTest, WhatWaitsGoesWithItsConnection) {
  ASSERT_NO_FATAL_FAILURE(Exhaust(kAnn));
  EXPECT_FALSE(Ask(kAnn, 1));
  EXPECT_FALSE(Ask(kAnnToo, 2));
  pace_.Leave(kAnn);
  now_ += kSecond;
  EXPECT_EQ(Due(), std::vector<uint64_t>{2});
}

TEST_F(PaceTest, AReconnectionIsNoWayAroundTheRate) {
  ASSERT_NO_FATAL_FAILURE(Exhaust(kBob));
  pace_.Leave(kBob);
  pace_.Enter(now_, ConnId(8), "bob");
  EXPECT_FALSE(Ask(ConnId(8), 1));
}

TEST_F(PaceTest, AClientThatKeepsReconnectingGetsExactlyItsRate) {
  for (const uint64_t backlog : {kRate / 2, kRate, 5 * kRate}) {
    now_ += 3 * kSecond;
    ASSERT_NO_FATAL_FAILURE(Exhaust(kBob));
    for (int round = 0; round < 20; ++round) {
      for (uint64_t id = 1; id <= backlog; ++id) ASSERT_FALSE(Ask(kBob, id));
      now_ += kSecond / 10;
      ASSERT_EQ(Due().size(), kRate / 10) << "round " << round << " with a backlog of " << backlog;
      pace_.Leave(kBob);
      pace_.Enter(now_, kBob, "bob");
    }
  }
}

TEST_F(PaceTest, ARefundKeepsTheOrderOfAnotherConnection) {
  ASSERT_NO_FATAL_FAILURE(Exhaust(kAnn));
  for (uint64_t id = 1; id <= 5; ++id) ASSERT_FALSE(Ask(kAnn, id));
  EXPECT_FALSE(Ask(kAnnToo, 6));
  pace_.Leave(kAnn);
  EXPECT_FALSE(Ask(kAnnToo, 7));
  now_ += kSecond;
  EXPECT_EQ(Due(), (std::vector<uint64_t>{6, 7}));
}

TEST_F(PaceTest, WhatWaitsHasABoundInMemory) {
  ASSERT_NO_FATAL_FAILURE(Exhaust(kAnn));
  for (uint64_t id = 1; id <= 63; ++id) ASSERT_FALSE(Ask(kAnn, id, v1::SET_CONTENTS, 1 << 20));
  EXPECT_TRUE(Due().empty());
  EXPECT_FALSE(Ask(kAnn, 64, v1::SET_CONTENTS, 1 << 20));  // one too many: all go on, in order
  const std::vector<uint64_t> due = Due();
  ASSERT_EQ(due.size(), 64u);
  EXPECT_TRUE(std::is_sorted(due.begin(), due.end()));
}

TEST_F(PaceTest, ARateOfZeroIsNone) {
  Pace none(0);
  none.Enter(now_, kAnn, "ann");
  v1::Request request;
  for (int i = 0; i < 100'000; ++i) ASSERT_TRUE(none.Pass(now_, kAnn, request));
}

TEST_F(PaceTest, TellsWhoWasBusiestInTheLastSeconds) {
  now_ = 5'000 * kSecond;  // where a period begins
  for (int i = 0; i < 10; ++i) Ask(kAnn, 0);
  for (uint32_t i = 0; i < kRate + 20; ++i) Ask(kBob, i);
  EXPECT_TRUE(pace_.Busiest(now_, 3).empty());
  now_ += 5 * kSecond;
  for (int i = 0; i < 2; ++i) {
    const std::vector<v1::PrincipalLoad> loads = pace_.Busiest(now_, 3);
    ASSERT_EQ(loads.size(), 2u);
    EXPECT_EQ(loads[0].principal(), "bob");
    EXPECT_EQ(loads[0].requests(), 24u);
    EXPECT_EQ(loads[0].slowed(), 4u);
    EXPECT_EQ(loads[1].requests(), 2u);
    Ask(kBob, 0);  // belongs to the next period
  }
  EXPECT_EQ(pace_.Busiest(now_, 1).size(), 1u);
  now_ += 10 * kSecond;
  EXPECT_TRUE(pace_.Busiest(now_, 3).empty());
}

TEST_F(PaceTest, RetriesOfAWaitingRequestCostNothing) {
  ASSERT_NO_FATAL_FAILURE(Exhaust(kAnn));
  for (int copy = 0; copy < 10; ++copy) EXPECT_FALSE(Ask(kAnn, 1));
  EXPECT_FALSE(Ask(kAnn, 2));
  now_ += 2 * kSecond / kRate;
  EXPECT_EQ(Due(), (std::vector<uint64_t>{1, 2}));
  EXPECT_FALSE(Ask(kAnn, 1));  // its response may be lost
  now_ += kSecond;
  EXPECT_EQ(Due(), std::vector<uint64_t>{1});
}

}  // namespace
}  // namespace bramah::admission
