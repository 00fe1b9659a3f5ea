// A lock that was granted to somebody who never heard of it costs the next one no lock-delay.
#include <gtest/gtest.h>

#include <vector>

#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

constexpr uint64_t kLockHandle = 5;

// "/f" is held by one session and waited for by another.
class Untold : public testing::Test {
 protected:
  Untold() {
    server_.RunUntil([this] { return server_.view().phase == Phase::kServing; });
    holder_ = server_.Create(holders_, 1);
    waiter_ = server_.Create(waiters_, 2);
    EXPECT_EQ(Acquire(holders_, holder_), v1::OK);
    EXPECT_EQ(Acquire(waiters_, waiter_), v1::QUEUED);
  }
  v1::Code Acquire(ConnId conn, uint64_t session) {
    v1::Command open;
    open.set_kind(v1::OPEN);
    open.set_session(session);
    open.set_seq(1);
    open.set_handle(kLockHandle);
    open.set_path("/f");
    open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
    open.set_lock_delay_ns(kSecond);
    acquire_.set_kind(v1::ACQUIRE);
    acquire_.set_session(session);
    acquire_.set_seq(2);
    acquire_.set_handle(kLockHandle);
    acquire_.set_check_digits(server_.Call(conn, open).outcome().check_digits());
    acquire_.set_mode(v1::EXCLUSIVE);
    return server_.Call(conn, acquire_).outcome().code();
  }
  void EndHolder() {
    v1::Command end;
    end.set_kind(v1::END_SESSION);
    end.set_session(holder_);
    end.set_seq(3);
    end.set_reason(v1::END_CLOSED);
    EXPECT_EQ(server_.Call(holders_, end).outcome().code(), v1::OK);
    server_.Run(kMillisecond);  // what is due at once
  }
  // What the entry says that ended the waiter's session.
  std::vector<uint64_t> NamedAtItsEnd() {
    server_.RunUntil([this] { return !server_.view().cell->HasSession(SessionId(waiter_)); });
    v1::Command end;
    const raft::Log& log = *server_.view().log;
    for (LogIndex index = log.last(); index > log.base() && end.kind() != v1::EXPIRE_SESSION; index = index.Prev()) {
      EXPECT_TRUE(end.ParseFromString(std::string(log.At(index).payload())));
    }
    EXPECT_EQ(end.session(), waiter_);
    return {end.untold().begin(), end.untold().end()};
  }

  LoneServer server_;
  ConnId holders_ = server_.Connect();
  ConnId waiters_ = server_.Connect();
  uint64_t holder_ = 0;
  uint64_t waiter_ = 0;
  v1::Command acquire_;  // the latest
};

TEST_F(Untold, AGrantThatFoundNobodyIsNamedWhenTheSessionEnds) {
  server_.HangUp(waiters_);
  EndHolder();
  EXPECT_EQ(NamedAtItsEnd(), std::vector<uint64_t>{kLockHandle});
}

TEST_F(Untold, OneThatWentOutIsNotWhoeverReadIt) {
  server_.KeepAlive(waiters_, waiter_, 1);
  server_.KeepAlive(waiters_, waiter_, 2);
  EndHolder();
  EXPECT_EQ(server_.Take<v1::KeepAliveReply>(waiters_).back().items_size(), 1);
  server_.HangUp(waiters_);
  EXPECT_TRUE(NamedAtItsEnd().empty());
}

TEST_F(Untold, NorOneThatWasToldInAnswerToACopyOfTheAcquire) {
  EndHolder();
  EXPECT_EQ(server_.Call(waiters_, acquire_).outcome().code(), v1::OK);
  EXPECT_TRUE(NamedAtItsEnd().empty());
}

}  // namespace
}  // namespace bramah::replica
