#include "cli/cert/certificate_check.h"

#include <chrono>
#include <string>
#include <vector>

#include "gtest/gtest.h"

namespace bramah::cli {
namespace {

using std::chrono::days;
using std::chrono::system_clock;

// Three replicas with certificates of one CA.
class CertificateCheckTest : public testing::Test {
 protected:
  CertificateCheckTest() {
    for (uint32_t id = 1; id <= 3; ++id) {
      net_real::ReplicaStatus& replica = cell_.emplace_back();
      replica.endpoint = "host:" + std::to_string(id);
      replica.reachable = true;
      replica.reply.set_member(id);
      Tls(id).set_mode("require");
      Tls(id).set_end_s(In(days(300)));
      Tls(id).set_authority("old-0000");
      Trust(id, "old-0000", days(1000));
    }
  }

  v1::TlsState& Tls(uint32_t id) { return *cell_[id - 1].reply.mutable_tls(); }
  int64_t In(days left) const { return system_clock::to_time_t(now_ + left); }
  void Trust(uint32_t id, const std::string& sha256, days left) {
    v1::TrustedAuthority* authority = Tls(id).add_trusted();
    authority->set_name("bramah://demo");
    authority->set_sha256(sha256);
    authority->set_end_s(In(left));
  }
  void SetModes(const std::string& first, const std::string& second, const std::string& third) {
    Tls(1).set_mode(first);
    Tls(2).set_mode(second);
    Tls(3).set_mode(third);
  }
  void Connect(uint32_t to, uint32_t member, const std::string& principal) {
    v1::PlaintextPeer* peer = Tls(to).add_plaintext();
    peer->set_member(member);
    peer->set_principal(principal);
    peer->set_connections(2);
  }

  // Every fault as "code: cause", or "(code): cause" if it blocks nothing; then what comes next.
  std::string Judged(const net_real::TlsSetup* user = nullptr) const {
    const CertificateVerdict verdict = JudgeCertificates(cell_, user, now_);
    std::string text;
    for (const CertificateFault& fault : verdict.faults) {
      EXPECT_NE(fault.problem.remedy, "");
      text += (fault.blocks ? fault.code : "(" + fault.code + ")") + ": " + fault.problem.cause + "\n";
    }
    return text + "next: " + verdict.next;
  }

  const system_clock::time_point now_ = system_clock::from_time_t(1'800'000'000);
  std::vector<net_real::ReplicaStatus> cell_;
};

TEST_F(CertificateCheckTest, ACellThatIsInOrderNeedsNothing) {
  EXPECT_EQ(Judged(), "next: nothing is left to do: all connections are encrypted");
}

TEST_F(CertificateCheckTest, LeadsFromPlaintextToTls) {
  SetModes("accept", "accept", "accept");
  EXPECT_EQ(Judged(), "next: all replicas can dial each other with TLS: write dial to the mode file of every replica");
  SetModes("accept", "dial", "accept");
  Connect(2, 1, "");
  Connect(3, 1, "");
  Connect(3, 0, "ann");
  EXPECT_EQ(Judged(),
            "(modes_differ): replicas have different modes: accept (replicas 1 and 3), dial (replica 2)\n"
            "(plaintext_replicas): replicas connect without TLS: replica 1 (4)\n"
            "(plaintext_clients): clients connect without TLS: 'ann' (2)\n"
            "next: all replicas can dial each other with TLS: write dial to the mode file of replicas 1 and 3");
  SetModes("dial", "dial", "dial");
  EXPECT_EQ(Judged(),
            "plaintext_replicas: replicas connect without TLS: replica 1 (4)\n"
            "plaintext_clients: clients connect without TLS: 'ann' (2)\n"
            "next: ");
  for (uint32_t id = 1; id <= 3; ++id) Tls(id).clear_plaintext();
  EXPECT_NE(Judged().find("write require to the mode file of every replica"), std::string::npos) << Judged();
}

TEST_F(CertificateCheckTest, ReplicasWithAcceptAreCutOffFromThoseWithRequire) {
  SetModes("accept", "require", "require");
  EXPECT_EQ(Judged(),
            "modes_differ: replicas in accept mode cannot connect to those in require mode: accept (replica 1), require "
            "(replicas 2 and 3)\n"
            "next: ");
}

TEST_F(CertificateCheckTest, WhoCannotBeAskedOrHasNoCertificateKeepsOthersWaiting) {
  cell_[0].reachable = false;
  cell_[0].reply.Clear();
  cell_[1].reply.clear_tls();
  EXPECT_EQ(Judged(),
            "unreachable: host:1 does not answer\n"
            "no_certificate: replica 2 runs without --tls\n"
            "next: ");
  cell_[0].refusal = "it is full; wait";
  EXPECT_EQ(Judged().substr(0, 43), "refused: host:1 cannot be queried: it is fu");
}

TEST_F(CertificateCheckTest, MembersAtNoEndpointAreMissed) {
  for (uint32_t id = 1; id <= 3; ++id) cell_[0].reply.add_members()->set_id(id);
  EXPECT_EQ(Judged().substr(0, 6), "next: ");
  cell_.pop_back();
  EXPECT_EQ(Judged(),
            "not_asked: these endpoints do not include replica 3\n"
            "next: ");
}

TEST_F(CertificateCheckTest, ACertificateIsRenewedTwoWeeksBeforeItsEnd) {
  Tls(1).set_end_s(In(days(14)));
  EXPECT_EQ(Judged().substr(0, 6), "next: ");
  Tls(1).set_end_s(In(days(14)) - 1);
  Tls(2).set_end_s(In(days(0)) - 1);
  Tls(3).set_end_s(INT64_MIN);
  EXPECT_EQ(Judged(),
            "ends_soon: replica 1's certificate expires in 13 days\n"
            "ended: replica 2's certificate has expired\n"
            "ended: replica 3's certificate has expired\n"
            "next: ");
}

TEST_F(CertificateCheckTest, AShortLifetimeShortensTheNoticeOnlyIfAllReplicasHaveIt) {
  const auto issue = [this](uint32_t id, days lifetime) {
    Tls(id).set_begin_s(In(days(0)));
    Tls(id).set_end_s(In(lifetime));
  };
  issue(1, days(365));
  issue(2, days(15));
  issue(3, days(2));
  EXPECT_EQ(Judged(),
            "ends_soon: replica 3's certificate expires in 2 days, and has a shorter lifetime than another replica's\n"
            "next: ");
  issue(1, days(2));
  issue(2, days(2));
  EXPECT_EQ(Judged(), "next: nothing is left to do: all connections are encrypted");
}

TEST_F(CertificateCheckTest, ACertificateThatEndsWithItsCaNeedsANewCa) {
  Tls(1).set_end_s(In(days(5)));
  Tls(1).mutable_trusted(0)->set_end_s(In(days(5)));
  EXPECT_EQ(JudgeCertificates(cell_, nullptr, now_).faults.at(0).problem.Line(),
            "replica 1's CA expires in 5 days; see \"Rotate the CA\" in docs/certificates.md");
}

TEST_F(CertificateCheckTest, AReplicaWhoseOwnCertificateIsRevokedIsNamed) {
  Tls(3).set_problem(net_real::kOwnCertificateRevoked);
  EXPECT_EQ(Judged(), "revoked: replica 3: its own certificate is revoked, so its peers reject it\nnext: ");
}

TEST_F(CertificateCheckTest, NewFilesThatAreNotUsedAreNamed) {
  Tls(3).set_problem("there is no self.pem; see 'bramah cert'");
  EXPECT_EQ(Judged(),
            "files_not_used: replica 3 has not loaded its new files: there is no self.pem\n"
            "next: ");
}

TEST_F(CertificateCheckTest, LeadsFromOneCaToAnother) {
  Trust(1, "new-1111", days(2000));
  Trust(2, "new-1111", days(2000));
  EXPECT_EQ(Judged(), "unknown_ca: replica 3 does not trust the CA bramah://demo (new-1111), which others trust\nnext: ");
  Tls(2).set_authority("new-1111");
  EXPECT_EQ(Judged(),
            "unknown_ca: replica 3 does not trust the CA bramah://demo (new-1111), from which the certificate of replica 2 "
            "comes\nnext: ");
  Trust(3, "new-1111", days(2000));
  EXPECT_EQ(Judged(),
            "next: all replicas trust the new CA bramah://demo (new-1111): renew the certificates of replicas 1 and 3 with it");
  for (uint32_t id = 1; id <= 3; ++id) Tls(id).set_authority("new-1111");
  EXPECT_EQ(Judged(),
            "next: all replicas have certificates from the CA bramah://demo (new-1111): once all users do too, remove the other "
            "CAs from every ca.pem");
}

TEST_F(CertificateCheckTest, TheUsersCertificateCounts) {
  net_real::TlsSetup user;
  user.self.end = now_ + days(3);
  user.authority = "new-1111";
  user.trusted = {{"bramah://demo", "new-1111", now_ + days(2000)}};
  EXPECT_EQ(Judged(&user),
            "ends_soon: your certificate expires in 3 days\n"
            "unknown_ca: replicas 1, 2 and 3 do not trust the CA bramah://demo (new-1111), from which your certificate comes\n"
            "unknown_ca: your ca.pem does not include the CA bramah://demo (old-0000), which replicas trust\n"
            "next: ");
}

TEST_F(CertificateCheckTest, NamesOfOthersAreEscaped) {
  SetModes("accept", "accept", "accept");
  Connect(1, 0, "a\nb");
  Connect(1, 0, "");
  EXPECT_NE(Judged().find("clients connect without TLS: unnamed clients (2), 'a\\nb' (2)\n"), std::string::npos) << Judged();
}

}  // namespace
}  // namespace bramah::cli
