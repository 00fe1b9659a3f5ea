// What a replica tells its clients unasked, to save them a round trip: who the master is, and the sequencers of grants.
#include <gtest/gtest.h>

#include <string>

#include "core/api/sequencer.h"
#include "core/replica/testing/settled_server.h"

namespace bramah::replica {
namespace {

TEST(HandshakeOfReplica, NamesTheMasterOnlyWhileOneIsKnown) {
  SettledServer server;
  EXPECT_EQ(server.greeting().located().master(), 1U);
  const ConnId leader = server.Depose();
  EXPECT_EQ(server.greeting().located().master(), 2U);
  EXPECT_EQ(server.greeting().located().endpoint(), server.view().configuration->members(1).endpoint());
  server.HangUp(leader);
  server.Run(5 * kSecond);
  EXPECT_FALSE(server.greeting().has_located());
}

class SequencersOfGrants : public testing::Test {
 protected:
  v1::Outcome Ask(v1::CommandKind kind, v1::Command command) {
    command.set_kind(kind);
    command.set_session(session_);
    command.set_seq(++seq_);
    command.set_first_outstanding(seq_);
    return server_.Call(conn_, command).outcome();
  }
  v1::Outcome Open(const std::string& path, uint32_t flags, v1::LockMode mode) {
    v1::Command open;
    open.set_handle(++handles_);
    open.set_path(path);
    open.set_open_flags(v1::OPEN_MAY_CREATE | flags);
    open.set_mode(mode);
    return Ask(v1::OPEN, open);
  }
  v1::Outcome OnHandle(v1::CommandKind kind, const v1::Outcome& opened) {
    v1::Command command;
    command.set_handle(opened.handle());
    command.set_check_digits(opened.check_digits());
    if (kind == v1::ACQUIRE) command.set_mode(v1::SHARED);
    return Ask(kind, command);
  }

  LoneServer server_;
  const ConnId conn_ = server_.Connect();
  const uint64_t session_ = server_.Create(conn_, 1);
  uint64_t seq_ = 0;
  uint64_t handles_ = 0;
};

TEST_F(SequencersOfGrants, AreThoseThatTheHolderWouldAskFor) {
  const v1::Outcome locked = Open("/a", v1::OPEN_WRITE, v1::EXCLUSIVE);
  ASSERT_TRUE(ParseSequencer(locked.sequencer()).has_value());
  EXPECT_EQ(locked.sequencer(), OnHandle(v1::GET_SEQUENCER, locked).sequencer());
  const v1::Outcome opened = Open("/b", v1::OPEN_WRITE, v1::FREE);
  EXPECT_EQ(opened.sequencer(), "");
  const v1::Outcome acquired = OnHandle(v1::ACQUIRE, opened);
  EXPECT_EQ(acquired.sequencer(), OnHandle(v1::GET_SEQUENCER, opened).sequencer());
}

// Each blank of the path takes three bytes in a sequencer.
TEST_F(SequencersOfGrants, OfManyWaitersWithALongPathComeInSeveralReplies) {
  std::string path;
  for (int level = 0; level < 15; ++level) Open(path += "/" + std::string(255, ' '), v1::OPEN_DIRECTORY, v1::FREE);
  const v1::Outcome holder = Open(path += "/lock", v1::OPEN_WRITE, v1::EXCLUSIVE);
  constexpr uint64_t kWaiters = 20;
  for (uint64_t i = 0; i < kWaiters; ++i)
    ASSERT_EQ(OnHandle(v1::ACQUIRE, Open(path, v1::OPEN_WRITE, v1::SHARED)).code(), v1::QUEUED);
  OnHandle(v1::CLOSE, holder);
  v1::KeepAlive keep;
  keep.set_session(session_);
  keep.set_epoch(server_.view().epoch.value());
  while (keep.acknowledged() < kWaiters) {
    keep.set_nonce(keep.nonce() + 1);
    server_.Send(conn_, keep);
    const v1::KeepAliveReply reply = server_.Take<v1::KeepAliveReply>(conn_).at(0);
    EXPECT_LT(reply.ByteSizeLong(), 100U << 10);
    for (const v1::SessionItem& item : reply.items()) EXPECT_EQ(ParseSequencer(item.sequencer()).value().path, path);
    keep.set_acknowledged(keep.acknowledged() + static_cast<uint64_t>(reply.items_size()));
    ASSERT_FALSE(reply.items().empty());
  }
}

}  // namespace
}  // namespace bramah::replica
