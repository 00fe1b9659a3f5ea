#include "core/replica/master/write_pipeline.h"

#include <gtest/gtest.h>

#include <stdexcept>
#include <utility>
#include <vector>

#include "core/base/check.h"

namespace bramah::replica {
namespace {

class WritePipelineTest : public testing::Test {
 protected:
  using Held = WritePipeline::Held;

  static WritePipeline::Pending From(uint64_t seq, uint64_t conn = 2) {
    return {ConnId(conn), seq, SessionId(1), RequestSeq(seq), 0, 10};
  }
  void Hold(uint64_t seq, bool patient = false) {
    Held* const write = writes_.Admit(From(seq), command_);
    ASSERT_NE(write, nullptr);
    write->patient = patient;
    writes_.Hold(std::move(*write));
  }
  // Proposes all but `blocked`, each at the index that equals its sequence number, and returns these numbers.
  std::vector<uint64_t> Retry(uint64_t blocked = 0) {
    std::vector<uint64_t> proposed;
    const auto propose = [&](Held& write) {
      proposed.push_back(write.from.id);
      writes_.Proposed(write.from, LogIndex(write.from.id));
    };
    writes_.Retry([](Held& write) { write.prepared = true; }, [&](const Held& write) { return write.from.id != blocked; },
                  propose);
    return proposed;
  }
  bool IsDue(Time now, bool queues = true) {
    return writes_.RetryIsDue(now, /*creating=*/false, [&](const v1::Command&) { return queues; });
  }

  const ServerConfig config_ = [] {
    ServerConfig config;
    config.writes_per_session_max = 3;
    return config;
  }();
  WritePipeline writes_{&config_};
  v1::Command command_;
};

TEST_F(WritePipelineTest, ProposesReadyCommandsInOrderOfArrival) {
  for (const uint64_t seq : {3, 2, 1}) Hold(seq);
  EXPECT_EQ(Retry(/*blocked=*/2), (std::vector<uint64_t>{3, 1}));
  EXPECT_NE(writes_.HeldSince(), kNever);
  EXPECT_EQ(Retry(), std::vector<uint64_t>{2});
  EXPECT_EQ(writes_.HeldSince(), kNever);
}

TEST_F(WritePipelineTest, CommandsThatPassAWaitingOneKeepTheirOrder) {
  for (const uint64_t seq : {3, 2, 1}) Hold(seq);
  EXPECT_EQ(Retry(/*blocked=*/3), (std::vector<uint64_t>{2, 1}));
}

TEST_F(WritePipelineTest, ARetransmissionOnlyRedirectsTheResponse) {
  Hold(1);
  EXPECT_EQ(writes_.Admit(From(1, 4), command_), nullptr);
  EXPECT_EQ(writes_.in_flight().begin()->second.conn, ConnId(4));
  Retry();
  EXPECT_EQ(writes_.Admit(From(1, 6), command_), nullptr);
  EXPECT_EQ(writes_.End(writes_.TakeApplied(LogIndex(1)).value_or(From(9))).conn, ConnId(6));
}

// [D-129]
TEST_F(WritePipelineTest, OnlyCommandsWhoseResponseGoesToAConnectionWaitThere) {
  for (const uint64_t seq : {1, 2}) Hold(seq);
  writes_.Admit(From(2, 4), command_);
  v1::Ping list;
  writes_.ListWaiting(SessionId(1), ConnId(4), list);
  writes_.ListWaiting(SessionId(2), ConnId(2), list);
  ASSERT_EQ(list.waiting_size(), 1);
  EXPECT_EQ(list.waiting(0), 2U);
}

// [D-65]
TEST_F(WritePipelineTest, AFullBudgetOfZooKeeperHasRoomForAnIdleSessionAndForTheMainPort) {
  for (uint64_t other = 0; other < config_.requests_inflight_max; ++other) writes_.BeginExternal(SessionId(2 + other), 1);
  EXPECT_FALSE(writes_.HasRoom(SessionId(2), 1));
  EXPECT_TRUE(writes_.HasRoom(SessionId(1), 1));
  for (const uint64_t seq : {1, 2, 3}) Hold(seq);
}

TEST_F(WritePipelineTest, AFullSessionMayOnlyGiveUpUntilACommandEnds) {
  for (const uint64_t seq : {1, 2, 3}) Hold(seq);
  Retry();
  EXPECT_EQ(writes_.Admit(From(4), command_), nullptr);
  writes_.End(writes_.TakeApplied(LogIndex(1)).value());
  Hold(4);
  command_.set_kind(v1::RELEASE);
  EXPECT_NE(writes_.Admit(From(5), command_), nullptr);
}

TEST_F(WritePipelineTest, PatienceRunsOnlyWhileNothingIsInFlight) {
  Hold(1);
  Retry();
  Hold(2, /*patient=*/true);
  EXPECT_FALSE(IsDue(0));
  writes_.End(writes_.TakeApplied(LogIndex(1)).value());
  EXPECT_FALSE(IsDue(kSecond));
  EXPECT_TRUE(IsDue(kSecond + WritePipeline::kPatience));
}

TEST_F(WritePipelineTest, PatienceEndsWhenAnEntryFreesTheLock) {
  Hold(1, /*patient=*/true);
  writes_.StateChanged();
  EXPECT_FALSE(IsDue(0));
  writes_.StateChanged();
  EXPECT_TRUE(IsDue(0, /*queues=*/false));
}

TEST_F(WritePipelineTest, AnEntryFitsOnlyIfItsFrameDoes) {
  WritePipeline::Held write;
  write.bytes = kLargeFrameLengthMax - kAroundEntry;
  EXPECT_TRUE(WritePipeline::Fits(write));
  ++write.bytes;
  EXPECT_FALSE(WritePipeline::Fits(write));
}

TEST_F(WritePipelineTest, MisuseFailsAnAssertion) {
  Hold(1);
  Retry();
  const CheckHandler previous = SetCheckHandler([](const CheckFailure& failure) { throw std::logic_error(failure.condition); });
  EXPECT_THROW(writes_.Admit({}, command_), std::logic_error);
  EXPECT_THROW(writes_.End(From(2)), std::logic_error);
  EXPECT_THROW(writes_.Proposed(From(2), LogIndex(1)), std::logic_error);
  SetCheckHandler(previous);
}

class DiskShareTest : public WritePipelineTest {
 protected:
  // A write of this size arrives, by default from a session of its own.
  void Arrive(uint64_t seq, uint64_t bytes, uint64_t session = 0) {
    const SessionId from(session == 0 ? seq : session);
    Held* const write = writes_.Admit({ConnId(2), seq, from, RequestSeq(seq), 0, bytes}, command_);
    ASSERT_NE(write, nullptr);
    if (!writes_.Defer(*write)) writes_.Hold(std::move(*write));
  }
};

// [ST-20]
TEST_F(DiskShareTest, LargeWritesWaitForTheDiskInOrderAndLightOnesOnlyWhileItIsCongested) {
  writes_.SetDiskShare(0, 0);
  for (const uint64_t seq : {1, 2, 3}) Arrive(seq, 1'000);
  Arrive(4, 10);
  EXPECT_TRUE(Retry().empty());
  EXPECT_TRUE(writes_.ExternalWaitsForDisk(10));
  writes_.SetDiskShare(1'000, 100);
  EXPECT_TRUE(IsDue(0));
  EXPECT_EQ(Retry(), (std::vector<uint64_t>{1, 4}));
  writes_.End(writes_.TakeApplied(LogIndex(1)).value_or(From(1)));
  Arrive(5, 1'000);
  writes_.SetDiskShare(1'000, 100);
  EXPECT_EQ(Retry(), std::vector<uint64_t>{2});
}

// [ST-19]
TEST_F(DiskShareTest, OnlySoManyWritesAreUncommittedAndTheOthersFollowInOrder) {
  writes_.SetDiskShare(0, 0);
  for (const uint64_t seq : {1, 2, 3}) Arrive(seq, 10);
  writes_.SetDiskShare(1'000, 2);
  EXPECT_EQ(Retry(), (std::vector<uint64_t>{1, 2}));
  Arrive(4, 10);
  writes_.SetDiskShare(1'000, 2);
  EXPECT_TRUE(Retry().empty());
  writes_.End(writes_.TakeApplied(LogIndex(1)).value_or(From(1)));
  writes_.SetDiskShare(1'000, 2);
  EXPECT_EQ(Retry(), std::vector<uint64_t>{3});
}

// [D-65]
TEST_F(DiskShareTest, SessionsTakeTurnsAndEachKeepsItsOrder) {
  writes_.SetDiskShare(0, 0);
  Arrive(1, 1'000, /*session=*/7);
  Arrive(2, 10, /*session=*/7);
  Arrive(3, 10, /*session=*/7);
  Arrive(4, 10);
  Arrive(5, 10);
  EXPECT_TRUE(writes_.held().empty());
  writes_.SetDiskShare(0, 100);
  EXPECT_EQ(Retry(), (std::vector<uint64_t>{4, 5}));
  EXPECT_TRUE(writes_.ExternalWaitsForDisk(1'000));
  EXPECT_FALSE(writes_.ExternalWaitsForDisk(10));
  writes_.SetDiskShare(0, 0);
  Arrive(6, 10);
  writes_.SetDiskShare(1'000, 100);
  EXPECT_EQ(Retry(), (std::vector<uint64_t>{1, 6, 2, 3}));
}

// [D-129]
TEST_F(DiskShareTest, ClientsAreToldToSlowDownLongBeforeAWriteIsDropped) {
  for (uint64_t seq = 1; seq <= 16; ++seq) Arrive(seq, 1 << 20);
  EXPECT_FALSE(writes_.crowded());
  Arrive(17, 1 << 20);
  EXPECT_TRUE(writes_.crowded());
}

TEST_F(DiskShareTest, ZooKeepersUncommittedWritesAreCountedSeparately) {
  writes_.SetDiskShare(1'000, 2);
  writes_.BeginExternal(SessionId(1), 10);
  EXPECT_FALSE(writes_.ExternalWaitsForDisk(10));
  writes_.BeginExternal(SessionId(1), 10);
  EXPECT_TRUE(writes_.ExternalWaitsForDisk(10));
  writes_.EndExternal(SessionId(1), 10);
  EXPECT_FALSE(writes_.ExternalWaitsForDisk(10));
}

}  // namespace
}  // namespace bramah::replica
