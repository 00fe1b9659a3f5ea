// Locks that come with an Open [D-132].
#include <gtest/gtest.h>

#include "core/api/cache.h"
#include "core/client/testing/client_harness.h"

namespace bramah::client {
namespace {

class OpenLocks : public ::testing::Test {
 protected:
  static constexpr uint64_t kInstance = 40;

  void SetUp() override { h_.OpenSession(); }

  v1::Request OpenLocking() {
    v1::Command open;
    open.set_kind(v1::OPEN);
    open.set_path("/f");
    open.set_open_flags(v1::OPEN_WRITE);
    open.set_mode(v1::EXCLUSIVE);
    h_.Call(open);
    return h_.Last<v1::Request>();
  }
  // Answers an Open, with the lock unless `generation` is 0.
  HandleId Opened(const v1::Request& open, uint64_t generation) {
    v1::Reply reply = h_.Replied(open, v1::OK);
    reply.mutable_outcome()->set_instance(kInstance);
    reply.mutable_outcome()->set_lock_generation(generation);
    if (generation != 0) reply.mutable_outcome()->set_sequencer("the sequencer");
    h_.Deliver(reply);
    return HandleId(open.command().handle());
  }
  HandleId OpenPlainly() {
    h_.Open("/f");
    return Opened(h_.Last<v1::Request>(), 0);
  }
  // The library has given the lock back, and an Acquire asks the cell.
  void ExpectToAskAgain(const v1::Request& open, HandleId handle) {
    ASSERT_EQ(h_.Requests(v1::RELEASE).size(), 1U);
    EXPECT_EQ(h_.Requests(v1::RELEASE)[0].command().acquire_seq(), open.command().seq());
    h_.Reply(h_.Requests(v1::RELEASE)[0], v1::OK);
    EXPECT_FALSE(h_.Answered(h_.Acquire(handle)));
    EXPECT_EQ(h_.Requests(v1::ACQUIRE).size(), 1U);
    EXPECT_FALSE(h_.Believes(handle));
  }

  Harness h_;
};

TEST_F(OpenLocks, TheAcquireIsAnsweredWithoutAMessageAndTheReleaseNamesTheOpen) {
  const v1::Request open = OpenLocking();
  const HandleId handle = Opened(open, 50);
  EXPECT_FALSE(h_.Believes(handle));
  const CallId acquire = h_.Acquire(handle);
  EXPECT_EQ(h_.CodeOf(acquire), v1::OK);
  EXPECT_EQ(h_.answers[acquire].lock_generation(), 50U);
  EXPECT_EQ(h_.answers[acquire].sequencer(), "the sequencer");
  EXPECT_TRUE(h_.Believes(handle));
  EXPECT_TRUE(h_.Requests(v1::ACQUIRE).empty());
  h_.Call(v1::RELEASE, handle);
  EXPECT_EQ(h_.Requests(v1::RELEASE).at(0).command().acquire_seq(), open.command().seq());
}

TEST_F(OpenLocks, WithoutAGrantTheAcquireGoesToTheCell) {
  EXPECT_FALSE(h_.Answered(h_.Acquire(Opened(OpenLocking(), 0))));
  EXPECT_EQ(h_.Requests(v1::ACQUIRE).size(), 1U);
}

TEST_F(OpenLocks, ARevocationThatOvertakesTheAnswerCounts) {
  const v1::Request open = OpenLocking();
  v1::KeepAliveReply reply = h_.Kept();
  v1::SessionItem& item = *reply.add_items();
  item.set_number(1);
  item.set_kind(v1::ITEM_INVALIDATE);
  item.set_classes(v1::CACHE_HOLD);
  item.set_generation(HoldId(SessionId(h_.session), HandleId(open.command().handle())));
  h_.Deliver(reply);
  const HandleId handle = Opened(open, 50);
  const CallId acquire = h_.Acquire(handle);
  h_.Reply(h_.Requests(v1::ACQUIRE).at(0), v1::OK, 50);
  EXPECT_EQ(h_.CodeOf(acquire), v1::CANCELLED);
  EXPECT_FALSE(h_.Believes(handle));
}

TEST_F(OpenLocks, AnOwnDeleteThatOvertakesTheAnswerMakesTheAcquireAskAgain) {
  const HandleId other = OpenPlainly();
  const v1::Request open = OpenLocking();
  h_.Call(v1::DELETE, other);
  h_.Reply(h_.Last<v1::Request>(), v1::OK);
  ExpectToAskAgain(open, Opened(open, 50));
}

TEST_F(OpenLocks, SoDoesAFailoverAfterTheLeaseHasLapsed) {
  const v1::Request open = OpenLocking();
  h_.Sleep(kLease);
  h_.Reconnect();
  ++h_.epoch;
  h_.Deliver(h_.Kept(0, 0, v1::WRONG_EPOCH));
  h_.Deliver(h_.Kept());
  ASSERT_EQ(h_.client.view().state, SessionState::kActive);
  ExpectToAskAgain(open, Opened(open, 50));
}

// The master does not tell a session of its own Delete, and may apply that before the Close.
TEST_F(OpenLocks, NoLockIsBelievedWhileADeleteThatWasGivenUpMayStillTakeEffect) {
  const HandleId other = OpenPlainly();
  h_.Call(v1::DELETE, other);
  h_.Call(v1::CLOSE, other);
  const HandleId handle = Opened(OpenLocking(), 50);
  const CallId acquire = h_.Acquire(handle);
  h_.Reply(h_.Requests(v1::ACQUIRE).at(0), v1::OK, 50);
  EXPECT_FALSE(h_.Answered(acquire));
  h_.Reply(h_.Requests(v1::CLOSE).at(0), v1::OK);
  EXPECT_EQ(h_.CodeOf(acquire), v1::CANCELLED);
  EXPECT_FALSE(h_.Believes(handle));
  EXPECT_EQ(h_.CodeOf(h_.Acquire(Opened(OpenLocking(), 60))), v1::OK) << "a later handle is not affected";
}

}  // namespace
}  // namespace bramah::client
