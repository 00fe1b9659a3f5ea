#include "core/replica/clients/inbound.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace bramah::replica {
namespace {

class InboundTest : public testing::Test {
 protected:
  static constexpr ConnId kOne{2};
  static constexpr ConnId kOther{4};

  bool Admit(ConnId conn, const std::string& proxy = "") {
    v1::Hello hello;
    hello.set_role(v1::Hello::CLIENT);
    hello.set_principal(std::to_string(conn.value()));
    hello.set_nonce_low(1);
    hello.set_proxy(proxy);
    return !inbound_.Admit(0, conn, hello, ReplicaId(), 0).has_value();
  }
  bool Pass(ConnId conn, uint64_t id) {
    v1::Request request;
    request.set_id(id);
    return inbound_.Pass(0, conn, request);
  }
  std::vector<uint64_t> Resume(Time now) {
    std::vector<uint64_t> ids;
    inbound_.ResumeRequests(now, out_, [&](ConnId, const Accepted&, const v1::Request& request) { ids.push_back(request.id()); });
    return ids;
  }

  const ServerConfig config_ = [] {
    ServerConfig config;
    config.admission.clients = 2;
    config.admission.rate = 1;
    return config;
  }();
  Inbound inbound_{&config_};
  Effects out_;
};

TEST_F(InboundTest, RejectsAClientUntilAPlaceIsFree) {
  ASSERT_TRUE(Admit(kOne) && Admit(kOther));
  EXPECT_FALSE(Admit(ConnId(6)));
  EXPECT_FALSE(inbound_.accepted().contains(ConnId(6)));
  inbound_.Forget(kOne);
  EXPECT_TRUE(Admit(ConnId(6)));
}

TEST_F(InboundTest, KeepsThePlaceOfAZooKeeperSessionForItsReturn) {
  EXPECT_TRUE(inbound_.AdmitZooKeeper(kOne, "new", SessionId(), /*sessions=*/2).has_value());
  EXPECT_FALSE(inbound_.AdmitZooKeeper(kOther, "old", SessionId(7), /*sessions=*/2).has_value());
}

TEST_F(InboundTest, ResumesADelayedRequestWhenItIsDue) {
  ASSERT_TRUE(Admit(kOne));
  EXPECT_TRUE(Pass(kOne, 1));
  EXPECT_FALSE(Pass(kOne, 2));
  EXPECT_TRUE(Resume(0).empty());
  ASSERT_EQ(out_.ops().size(), 1u);
  EXPECT_EQ(Resume(out_.timer(out_.ops()[0]).at), std::vector<uint64_t>{2});
}

TEST_F(InboundTest, DropsWaitingMessagesWithTheirConnection) {
  ASSERT_TRUE(Admit(kOne) && Pass(kOne, 1));
  ASSERT_FALSE(Pass(kOne, 2));
  const v1::KeepAlive keepalive;
  ASSERT_TRUE(inbound_.Postpone(7, kOne, {MessageKind::kKeepAlive, &keepalive}));
  EXPECT_EQ(inbound_.postponed_since(), 7);
  inbound_.Forget(kOne);
  EXPECT_EQ(inbound_.postponed_since(), kNever);
  EXPECT_TRUE(Resume(10 * kSecond).empty());
}

TEST_F(InboundTest, ChannelsTakeNoPlacesAndBelongToTheirProxy) {
  ASSERT_TRUE(Admit(kOne, "a") && Admit(kOther, "b"));
  const ConnId channel = ChannelOf(inbound_.channels().ProxyAt(kOne), 1);
  ASSERT_TRUE(Admit(channel) && Admit(ChannelOf(inbound_.channels().ProxyAt(kOther), 1)));
  out_.Send<v1::Reply>(channel);
  inbound_.FinishStep(0, out_, 0);
  EXPECT_EQ(out_.send(out_.ops()[0]).to, kOne);
  EXPECT_EQ(inbound_.ForgetProxy(kOne), std::vector<ConnId>{channel});
  EXPECT_FALSE(inbound_.channels().ProxyAt(kOne));
}

TEST_F(InboundTest, ReportsOneExportPerConnection) {
  ASSERT_TRUE(Admit(kOne) && Admit(kOther));
  EXPECT_TRUE(inbound_.BeginExport(kOne));
  EXPECT_FALSE(inbound_.BeginExport(kOne));
  EXPECT_TRUE(inbound_.BeginExport(kOther));
}

}  // namespace
}  // namespace bramah::replica
