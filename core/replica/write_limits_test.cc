// What a master takes into the log: only what fits into a frame, and from nobody so much that others find no room.
#include <gtest/gtest.h>

#include <string>

#include "core/replica/master/entry_size.h"
#include "core/replica/testing/lone_server.h"

namespace bramah::replica {
namespace {

class WriteLimits : public testing::Test {
 protected:
  WriteLimits() : server_(3) {
    server_.Follow();
    server_.RunUntil([this] { return server_.view().phase == Phase::kServing; });
    session_ = server_.Create(conn_, 1);
    v1::Command open = CommandOf(v1::OPEN, session_, 1);
    open.set_path("/f");
    open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
    digits_ = server_.Call(conn_, open).outcome().check_digits();
  }
  v1::Command CommandOf(v1::CommandKind kind, uint64_t session, uint64_t seq) const {
    v1::Command command;
    command.set_kind(kind);
    command.set_session(session);
    command.set_seq(seq);
    command.set_handle(1);
    command.set_check_digits(digits_);
    return command;
  }
  v1::Request Write(uint64_t session, uint64_t seq, size_t bytes) {
    v1::Request request;
    request.set_epoch(server_.view().epoch.value());
    request.set_id(seq);
    *request.mutable_command() = CommandOf(v1::SET_CONTENTS, session, seq);
    request.mutable_command()->set_contents(std::string(bytes, 'x'));
    return request;
  }

  LoneServer server_;
  ConnId conn_ = server_.Connect();
  uint64_t session_ = 0;
  uint64_t digits_ = 0;
};

TEST_F(WriteLimits, ACommandThatIsTooLargeByItselfIsRefused) {
  v1::Command close = CommandOf(v1::CLOSE, session_, 2);
  close.set_acl_read(std::string(kCommandBytesMax, 'x'));
  EXPECT_EQ(server_.Call(conn_, close).outcome().code(), v1::TOO_LARGE);
  close.set_acl_read("");
  EXPECT_EQ(server_.Call(conn_, close).outcome().code(), v1::TOO_LARGE) << "no copy is answered otherwise";
  close.set_seq(3);
  EXPECT_EQ(server_.Call(conn_, close).outcome().code(), v1::OK);
}

TEST_F(WriteLimits, WhoWritesWithoutEndLeavesRoomForOthers) {
  const ConnId other = server_.Connect();
  const uint64_t others = server_.Create(other, 2);
  server_.FallSilent();
  const LogIndex before = server_.view().log->last();
  for (uint64_t seq = 2; seq < 1'000; ++seq) server_.Send(conn_, Write(session_, seq, 1));
  const uint64_t taken = server_.view().log->last() - before;
  EXPECT_GE(taken, 512u);
  EXPECT_LE(taken, 512u + 1) << "the master's own";
  server_.Send(other, Write(others, 1, 1));
  EXPECT_GT(server_.view().log->last() - before, taken);
}

}  // namespace
}  // namespace bramah::replica
