#include "net_real/policy/server_tls.h"

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "net_real/testing/authority.h"
#include "net_real/tls/certificate.h"

namespace bramah::net_real {
namespace {

using std::chrono::system_clock;

class ServerTlsTest : public testing::Test {
 protected:
  ServerTlsTest() : tls_(io_, [this](const std::string& line) { lines_.push_back(line); }) {
    std::filesystem::remove_all(path_);
    std::filesystem::create_directory(path_);
    Write("self.pem", authority_.Issue({"demo", 1, ""}, -kDay, 100 * kDay));
    std::filesystem::permissions(path_ + "/self.pem", std::filesystem::perms::owner_read | std::filesystem::perms::owner_write);
    Write("ca.pem", authority_.certificate());
  }

  void Write(const std::string& name, const std::string& text) const { std::ofstream(path_ + "/" + name) << text; }
  void Open(std::chrono::days grace = std::chrono::days(0)) { ASSERT_FALSE(tls_.Open(path_, {"demo", 1, grace}).has_value()); }
  // What it says so many days from now.
  std::vector<std::string> LookAfter(std::chrono::hours time) {
    lines_.clear();
    tls_.Look(system_clock::now() + time);
    return lines_;
  }
  // A principal with a valid certificate of the trusted CA.
  TlsIdentity Peer() const {
    TlsIdentity peer;
    peer.authority = Sha256Of(CertificatesOf(authority_.certificate()).found.at(0).get());
    peer.end = system_clock::now() + 200 * kDay;
    return peer;
  }
  static v1::Hello Client(const std::string& principal) {
    v1::Hello hello;
    hello.set_role(v1::Hello::CLIENT);
    hello.set_principal(principal);
    hello.set_address("10.0.0.1:1234");
    return hello;
  }

  const TestAuthority authority_;
  const std::string path_ = testing::TempDir() + "/server-tls-test";
  asio::io_context io_{1};
  std::vector<std::string> lines_;
  ServerTls tls_;
};

TEST_F(ServerTlsTest, WarnsBeforeTheCertificateEndsAndComplainsEveryHourAfterwards) {
  Open();
  const auto warning = [](const std::string& days) {
    return std::vector<std::string>{"warning: this replica's certificate expires in less than " + days + " days; renew it"};
  };
  EXPECT_TRUE(LookAfter(69 * kDay).empty());
  EXPECT_EQ(LookAfter(71 * kDay), warning("30"));
  EXPECT_TRUE(LookAfter(72 * kDay).empty()) << "said once";
  EXPECT_EQ(LookAfter(94 * kDay), warning("7"));
  const std::chrono::hours end = 100 * kDay;
  EXPECT_EQ(LookAfter(end + std::chrono::hours(1)).size(), 1u);
  EXPECT_TRUE(lines_.back().starts_with("error: this replica's certificate has expired; renew it")) << lines_.back();
  EXPECT_EQ(LookAfter(end + std::chrono::hours(2)).size(), 1u);
}

TEST_F(ServerTlsTest, LiveConnectionsEndWithTheirCertificates) {
  Open(std::chrono::days(7));
  const auto now = system_clock::now();
  TlsIdentity peer = Peer();
  peer.end = now - std::chrono::hours(1);
  EXPECT_EQ(tls_.Judge(peer, now), "this side's certificate has expired; renew it, and connect again");
  peer.replica = 2;
  EXPECT_EQ(tls_.Judge(peer, now), "") << "replicas have days of grace here";
  EXPECT_NE(tls_.Judge(peer, now + 8 * kDay), "");
}

TEST_F(ServerTlsTest, NewFilesRevokeThoseWhoAreConnected) {
  Open();
  TlsIdentity ann = Peer();
  ann.serial = "0B";
  ann.end = system_clock::now() + kDay;
  EXPECT_EQ(tls_.Judge(ann, system_clock::now()), "");
  Write("revoked", "0A\n0B\n");
  EXPECT_EQ(LookAfter(kDay).size(), 1u);
  EXPECT_EQ(tls_.Judge(ann, system_clock::now()), "this side's certificate has been revoked; issue another one");
}

TEST_F(ServerTlsTest, CountsPlaintextWhileItIsTakenAndRefusesItAfterwards) {
  Write("mode", "accept");
  Open();
  EXPECT_EQ(tls_.DialContext(), nullptr);
  EXPECT_FALSE(tls_.Enter(ConnId(2), Client("ann"), false).has_value());
  EXPECT_FALSE(tls_.Enter(ConnId(4), Client("ann"), false).has_value());
  EXPECT_FALSE(tls_.Enter(ConnId(6), Client("bob"), true).has_value());
  tls_.Leave(ConnId(2));
  v1::TlsState state;
  tls_.Report(&state);
  ASSERT_EQ(state.plaintext_size(), 1);
  EXPECT_EQ(state.plaintext(0).principal(), "ann");
  EXPECT_EQ(state.plaintext(0).connections(), 1u);
  Write("mode", "require");
  LookAfter(kDay);
  EXPECT_NE(tls_.DialContext(), nullptr);
  EXPECT_TRUE(tls_.Enter(ConnId(8), Client("ann"), false).has_value());
  EXPECT_EQ(lines_.back(), "a client at 10.0.0.1 was rejected: it does not speak TLS; give it a certificate");
}

TEST_F(ServerTlsTest, ConnectionsInPlaintextEndWhenTheModeSaysSo) {
  constexpr bool kDialled = true;
  const auto ends = [this](const std::string& mode, bool dialled) {
    Write("mode", mode);
    Open();
    return !tls_.JudgePlaintext(dialled).empty();
  };
  EXPECT_FALSE(ends("accept", kDialled) || ends("accept", !kDialled));
  EXPECT_TRUE(ends("dial", kDialled));
  EXPECT_FALSE(ends("dial", !kDialled));
  EXPECT_TRUE(ends("require", kDialled) && ends("require", !kDialled));
}

TEST_F(ServerTlsTest, WhoAsksIsNotCounted) {
  Write("mode", "accept");
  Open();
  EXPECT_FALSE(tls_.Enter(ConnId(2), Client(""), false).has_value());
  v1::TlsState state;
  tls_.Report(&state, ConnId(2));
  EXPECT_EQ(state.plaintext_size(), 0);
  ASSERT_EQ(state.trusted_size(), 1);
  EXPECT_EQ(state.authority(), state.trusted(0).sha256());
}

TEST_F(ServerTlsTest, RemovingACaEndsTheConnectionsOfItsCertificates) {
  Open();
  EXPECT_EQ(tls_.Judge(Peer(), system_clock::now()), "");
  const TestAuthority next;
  Write("self.pem", next.Issue({"demo", 1, ""}));
  Write("ca.pem", next.certificate());
  LookAfter(std::chrono::hours(0));
  EXPECT_NE(tls_.Judge(Peer(), system_clock::now()).find("no longer trusts the CA"), std::string::npos);
}

TEST_F(ServerTlsTest, TheGracePeriodDoesNotCoverAnExpiredCa) {
  Open(std::chrono::days(7));
  TlsIdentity peer = Peer();
  peer.replica = 2;
  peer.end = peer.issuers_end = system_clock::now() - kDay;
  EXPECT_NE(tls_.Judge(peer, system_clock::now()).find("a CA in the chain"), std::string::npos);
}

TEST_F(ServerTlsTest, AnExpiredReplicaPrefersAValidOneAsMaster) {
  Open(std::chrono::days(7));
  const auto expired = system_clock::now() + 101 * kDay;
  TlsIdentity peer = Peer();
  EXPECT_FALSE(tls_.IsBetterMaster(peer, expired)) << "a client";
  peer.replica = 2;
  EXPECT_TRUE(tls_.IsBetterMaster(peer, expired));
  EXPECT_FALSE(tls_.IsBetterMaster(peer, system_clock::now())) << "this one is still valid";
  peer.end = expired - kDay;
  EXPECT_FALSE(tls_.IsBetterMaster(peer, expired)) << "both have expired";
}

}  // namespace
}  // namespace bramah::net_real
