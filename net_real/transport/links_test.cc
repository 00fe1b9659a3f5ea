// What peers may not do, over loopback.
#include "net_real/transport/links.h"

#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "asio/buffer.hpp"
#include "asio/read.hpp"
#include "asio/write.hpp"
#include "core/wire/frame.h"
#include "gtest/gtest.h"
#include "net_real/testing/bytes_in_use.h"
#include "net_real/testing/test_deadline.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

template <class M>
std::string FrameOf(const M& body) {
  std::string frame;
  EncodeFrame(KindOf<M>::kKind, body, &frame);
  return frame;
}

v1::Hello HelloOf(v1::Hello::Role role) {
  v1::Hello hello;
  hello.set_version(1);
  hello.set_role(role);
  return hello;
}

class LinksTest : public testing::Test, private LinksOwner {
 protected:
  void Listen(const Limits& limits) {
    links_.emplace(io_, limits, static_cast<LinksOwner*>(this));
    AcceptNext();
  }

  tcp::socket Dial() {
    tcp::socket peer(io_);
    peer.connect(acceptor_.local_endpoint());
    return peer;
  }

  tcp::socket Connect(v1::Hello::Role role) {
    tcp::socket peer = Dial();
    const size_t before = up_.size();
    asio::write(peer, asio::buffer(FrameOf(HelloOf(role))));
    EXPECT_TRUE(Until([&] { return up_.size() > before; }));
    return peer;
  }

  // The reason that `peer` reads before the stream ends.
  std::string ReasonAtEnd(tcp::socket& peer) {
    std::string bytes;
    bool ended = false;
    asio::async_read(peer, asio::dynamic_buffer(bytes),
                     [&ended](std::error_code error, size_t) { ended = error == asio::error::eof; });
    EXPECT_TRUE(Until([&] { return ended; }));
    MessageSlots slots;
    FrameReader reader(&slots);
    std::string reason;
    reader.Read(bytes, [&](const Message& message) {
      reader.Trust(Sender::kReplica);
      if (const auto* why = message.As<v1::Farewell>()) reason = why->reason();
      return true;
    });
    return reason;
  }

  [[nodiscard]] bool Until(const std::function<bool()>& done) {
    const Time deadline = Now() + kDeadline;
    while (!done() && Now() < deadline) io_.run_one_for(std::chrono::milliseconds(100));
    return done();
  }

  asio::io_context io_{1};
  std::optional<Links> links_;
  std::vector<ConnId> up_;
  std::vector<ConnId> down_;
  std::vector<ConnId> left_;
  size_t messages_ = 0;
  std::string serial_;  // of the certificate that proves who connects; empty: none does

 private:
  void AcceptNext() {
    acceptor_.async_accept([this](std::error_code error, tcp::socket socket) {
      if (error) return;
      Security security;
      if (!serial_.empty()) security.peer.emplace().serial = serial_;
      links_->Accept(std::move(socket), HelloOf(v1::Hello::SERVER), nullptr, std::move(security));
      AcceptNext();
    });
  }

  std::optional<v1::Farewell> OnGuest(ConnId, const v1::Hello&) override { return std::nullopt; }
  void OnLeft(ConnId conn) override { left_.push_back(conn); }
  void OnUp(ConnId conn, const v1::Hello&) override { up_.push_back(conn); }
  void OnMessage(ConnId, const Message&) override { ++messages_; }
  void OnDown(ConnId conn, CloseReason) override { down_.push_back(conn); }

  tcp::acceptor acceptor_{io_, tcp::endpoint(asio::ip::address_v4::loopback(), 0)};
};

TEST_F(LinksTest, APeerThatSendsNoHandshakeIsClosed) {
  Listen(Limits());
  tcp::socket peer = Dial();
  EXPECT_EQ(ReasonAtEnd(peer), "");
  EXPECT_TRUE(up_.empty());
}

TEST_F(LinksTest, AClientThatSaysNothingIsToldAndSentAway) {
  Limits limits;
  limits.look = kMillisecond;
  limits.silence = 50 * kMillisecond;
  Listen(limits);
  tcp::socket replica = Connect(v1::Hello::PEER);  // speaks only if there is something to say
  tcp::socket client = Connect(v1::Hello::CLIENT);
  EXPECT_EQ(ReasonAtEnd(client), "this client has sent nothing for several minutes; connect again");
  EXPECT_EQ(down_, std::vector<ConnId>{up_[1]});
  EXPECT_EQ(left_, down_);
  EXPECT_EQ(links_->counters().silent, 1u);
  EXPECT_TRUE(links_->contains(up_[0]));
}

TEST_F(LinksTest, WhoseCertificateCountsNoMoreIsToldAndSentAway) {
  Listen({});
  tcp::socket nobody = Connect(v1::Hello::CLIENT);
  serial_ = "0A";
  tcp::socket good = Connect(v1::Hello::CLIENT);
  serial_ = "0B";
  tcp::socket lost = Connect(v1::Hello::CLIENT);
  links_->DismissIf([](const TlsIdentity* peer, bool) {
    return std::string(peer != nullptr && peer->serial == "0B" ? "revoked; issue another" : "");
  });
  EXPECT_EQ(ReasonAtEnd(lost), "revoked; issue another");
  EXPECT_EQ(down_, std::vector<ConnId>{up_[2]});
}

TEST_F(LinksTest, AMessageThatIsNotFinishedEndsTheLinkThoughItsBytesTrickle) {
  Limits limits;
  limits.look = kMillisecond;
  limits.unfinished = 50 * kMillisecond;
  Listen(limits);
  tcp::socket whole = Connect(v1::Hello::CLIENT);
  tcp::socket half = Connect(v1::Hello::CLIENT);
  v1::Request request;
  request.mutable_command()->set_contents(std::string(100'000, 'x'));
  const std::string frame = FrameOf(request);
  size_t sent = 0;
  ASSERT_TRUE(Until([&] {
    std::error_code ignored;
    if (down_.empty() && sent < frame.size() - 1) sent += half.write_some(asio::buffer(frame.data() + sent, 1), ignored);
    if (down_.empty()) asio::write(whole, asio::buffer(FrameOf(v1::Ping())), ignored);
    return !down_.empty();
  }));
  EXPECT_EQ(ReasonAtEnd(half), "a message was still incomplete after 30 seconds; connect again");
  EXPECT_EQ(down_, std::vector<ConnId>{up_[1]});
  EXPECT_EQ(links_->counters().unfinished, 1u);
}

TEST_F(LinksTest, WhoLeavesMostUnreadGoesWhenAllTogetherLeaveTooMuch) {
  Limits limits;
  limits.unread = 64 << 20;
  limits.unread_in_all = 20 << 20;
  Listen(limits);
  tcp::socket replica = Connect(v1::Hello::PEER);
  tcp::socket less = Connect(v1::Hello::CLIENT);
  tcp::socket most = Connect(v1::Hello::CLIENT);
  v1::SnapshotChunk megabyte;
  megabyte.set_data(std::string(1 << 20, 'x'));
  const std::string frame = FrameOf(megabyte);
  // The kernel takes some of it, ten at most.
  for (int i = 0; i < 8; ++i) links_->Queue(up_[1], frame);
  for (int i = 0; i < 31; ++i) links_->Queue(up_[2], frame);
  links_->FlushAll();
  ASSERT_TRUE(Until([&] { return !down_.empty(); }));
  EXPECT_EQ(down_, std::vector<ConnId>{up_[2]});
  EXPECT_EQ(links_->counters().overflowed, 1u);
  // Replicas are as far behind as they have to be, and no client goes for that.
  for (int i = 0; i < 40; ++i) links_->Queue(up_[0], frame);
  io_.poll();
  EXPECT_EQ(down_.size(), 1u);
}

TEST_F(LinksTest, AnIdleLinkKeepsNoBufferOfALargeMessageInEitherDirection) {
  if (BytesInUse() == 0) GTEST_SKIP() << "this build has an allocator that does not count";
  Listen({});
  v1::Request large;
  large.mutable_command()->set_contents(std::string(200'000, 'x'));
  const std::string frame = FrameOf(large);
  std::string received(FrameOf(HelloOf(v1::Hello::SERVER)).size() + frame.size(), ' ');
  std::vector<tcp::socket> peers;
  const auto exchange = [&] {
    tcp::socket& peer = peers.emplace_back(Connect(v1::Hello::CLIENT));
    links_->Queue(up_.back(), frame);
    links_->FlushAll();
    int done = 0;
    asio::async_write(peer, asio::buffer(frame), [&done](auto, size_t) { ++done; });
    asio::async_read(peer, asio::buffer(received), [&done](auto, size_t) { ++done; });
    EXPECT_TRUE(Until([&] { return done == 2 && messages_ == peers.size(); }));
    io_.poll();
  };
  exchange();  // allocates what all links share
  const int64_t before = BytesInUse();
  for (int i = 0; i < 10; ++i) exchange();
  EXPECT_LT((BytesInUse() - before) / 10, 40 << 10);
}

}  // namespace
}  // namespace bramah::net_real
