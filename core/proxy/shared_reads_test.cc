#include "core/proxy/shared_reads.h"

#include <gtest/gtest.h>

#include <cstdint>

namespace bramah::proxy {
namespace {

// All clients read the same file as the same principal.
class SharedReadsTest : public testing::Test {
 protected:
  static constexpr ConnId kRelayedClient{2};
  static constexpr ConnId kWaitingClient{4};

  bool Waits(ConnId client, uint64_t id) {
    v1::Request request;
    request.set_id(id);
    request.mutable_command()->set_kind(v1::GET_CONTENTS_AT);
    request.mutable_command()->set_path("/f");
    return reads_.Wait(now_, "ann", client, request);
  }
  // Has the requests 1 to `count` relayed, each when the one before it is overdue. Another client waits from the first on.
  void RelayOverdueReads(uint64_t count) {
    for (uint64_t id = 1; id <= count; ++id) {
      now_ += config_.cell.keepalive_retry;
      ASSERT_FALSE(Waits(kRelayedClient, id));
      ASSERT_TRUE(Waits(kWaitingClient, 1));
    }
  }

  ProxyConfig config_;
  SharedReads reads_{&config_};
  Time now_ = 0;
};

// The first answer is the usual one from a slow master. The last is the only one if the master has dropped the other requests.
TEST_F(SharedReadsTest, TheAnswerToAnyRelayedReadEndsTheWait) {
  for (uint64_t relayed = 1; relayed <= 4; ++relayed) {
    for (uint64_t answered = 1; answered <= relayed; ++answered) {
      SCOPED_TRACE(testing::Message() << "answer " << answered << " of " << relayed);
      RelayOverdueReads(relayed);
      const SharedReads::Waiters waiters = reads_.Answered({kRelayedClient, answered});
      EXPECT_EQ(waiters.size(), 1U);
      EXPECT_TRUE(waiters.contains({kWaitingClient, 1}));
    }
  }
}

TEST_F(SharedReadsTest, LaterAnswersDoNotEndTheWaitForANewRead) {
  RelayOverdueReads(2);
  reads_.Answered({kRelayedClient, 1});
  ASSERT_FALSE(Waits(kRelayedClient, 3));
  ASSERT_TRUE(Waits(kWaitingClient, 2));
  EXPECT_TRUE(reads_.Answered({kRelayedClient, 2}).empty());
  EXPECT_EQ(reads_.Answered({kRelayedClient, 3}).size(), 1U);
}

TEST_F(SharedReadsTest, TheWaitEndsWhenTheClientOfTheRelayedReadsLeaves) {
  RelayOverdueReads(3);
  EXPECT_EQ(reads_.Abandoned(kRelayedClient).size(), 1U);
  EXPECT_FALSE(Waits(kWaitingClient, 1));
}

TEST_F(SharedReadsTest, AWaitingReadIsRelayedItselfIfNoAnswerComes) {
  RelayOverdueReads(1);
  now_ += config_.cell.keepalive_retry;
  EXPECT_FALSE(Waits(kWaitingClient, 1));
  EXPECT_TRUE(reads_.Answered({kRelayedClient, 1}).empty());
}

}  // namespace
}  // namespace bramah::proxy
