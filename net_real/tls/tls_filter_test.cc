#include "net_real/tls/tls_filter.h"

#include <chrono>
#include <memory>
#include <set>
#include <string>

#include "gtest/gtest.h"
#include "net_real/testing/authority.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/tls_context.h"

namespace bramah::net_real {
namespace {

const TlsName kReplica{"demo", 1, ""};
const TlsName kPrincipal{"demo", 0, "ann"};

std::shared_ptr<SSL_CTX> ContextOf(const std::string& self, const std::string& trusted) {
  std::shared_ptr<SSL_CTX> context;
  EXPECT_EQ(MakeTlsContext({self, trusted}, &context), std::nullopt);
  return context;
}

// A replica that accepts and a client that dials, without anything in between.
class TlsFilterTest : public testing::Test {
 protected:
  struct Side {
    std::unique_ptr<TlsFilter> filter;
    std::string heard;
    std::string fault;
  };

  void Connect(const std::shared_ptr<SSL_CTX>& client, const std::shared_ptr<SSL_CTX>& server) {
    client_ = {std::make_unique<TlsFilter>(client.get(), TlsFilter::End::kDials), "", ""};
    server_ = {std::make_unique<TlsFilter>(server.get(), TlsFilter::End::kAccepts), "", ""};
    Talk();
  }
  // Until neither has more to say. `piece`: as much arrives at a time.
  void Talk(size_t piece = 1 << 20) {
    while (Pass(client_, server_, piece) || Pass(server_, client_, piece)) {
    }
  }
  static void Hear(Side& to, std::string_view bytes) {
    if (!to.fault.empty()) return;
    to.fault = to.filter->Open(bytes, [&to](std::string_view plain) {
      to.heard.append(plain);
      return true;
    });
  }
  static bool Pass(const Side& from, Side& to, size_t piece) {
    const std::string sealed = from.filter->Sealed();
    for (size_t at = 0; at < sealed.size(); at += piece) Hear(to, std::string_view(sealed).substr(at, piece));
    return !sealed.empty();
  }
  std::shared_ptr<SSL_CTX> Of(const TlsName& name) const { return ContextOf(authority_.Issue(name), authority_.certificate()); }

  TestAuthority authority_;
  Side client_;
  Side server_;
};

TEST_F(TlsFilterTest, WhatOneSaysTheOtherHearsInWhateverPieces) {
  Connect(Of(kPrincipal), Of(kReplica));
  ASSERT_TRUE(client_.filter->ready() && server_.filter->ready()) << client_.fault << server_.fault;
  const std::string question(100'000, 'q');
  client_.filter->Seal(question);
  server_.filter->Seal("answer");
  Talk(/*piece=*/7);
  EXPECT_EQ(server_.heard, question);
  EXPECT_EQ(client_.heard, "answer");
  EXPECT_NE(server_.filter->peer(), nullptr);
}

TEST_F(TlsFilterTest, WhatIsSaidBeforeTheHandshakeWaitsForIt) {
  client_.filter = std::make_unique<TlsFilter>(Of(kPrincipal).get(), TlsFilter::End::kDials);
  server_.filter = std::make_unique<TlsFilter>(Of(kReplica).get(), TlsFilter::End::kAccepts);
  client_.filter->Seal("hello");
  const std::string first = client_.filter->Sealed();
  EXPECT_EQ(first.find("hello"), std::string::npos);
  Hear(server_, first);
  Talk();
  EXPECT_EQ(server_.heard, "hello");
}

TEST_F(TlsFilterTest, CertificatesOfTheWrongTimeAreRefused) {
  Connect(ContextOf(authority_.Issue(kPrincipal, -2 * kDay, -kDay), authority_.certificate()), Of(kReplica));
  EXPECT_EQ(server_.fault, "the peer's certificate has expired; renew it, or correct this machine's clock");
  EXPECT_EQ(client_.fault,
            "the peer refuses this side's certificate, which has expired by its clock; renew it, or synchronize the clocks");
  EXPECT_EQ(client_.heard + server_.heard, "");
  Connect(Of(kPrincipal), ContextOf(authority_.Issue(kReplica, kDay, 2 * kDay), authority_.certificate()));
  EXPECT_EQ(client_.fault, "the peer's certificate is not valid yet; synchronize the clocks of both machines");
}

TEST_F(TlsFilterTest, CertificatesOfAnUnknownCaAreRefused) {
  const TestAuthority other;
  Connect(ContextOf(other.Issue(kPrincipal), authority_.certificate()), Of(kReplica));
  EXPECT_TRUE(server_.fault.starts_with("the peer's certificate was issued by a CA that is not in ca.pem")) << server_.fault;
  EXPECT_EQ(client_.fault, "the peer does not know the CA of this side's certificate; add that CA to its ca.pem");
}

TEST_F(TlsFilterTest, CertificatesOfAnotherCellAreRefused) {
  const TestAuthority tests("test");
  const std::string both = authority_.certificate() + tests.certificate();
  Connect(ContextOf(tests.Issue({"test", 0, "ann"}), both), ContextOf(authority_.Issue(kReplica), both));
  EXPECT_EQ(client_.fault, "the peer's certificate belongs to another cell; use endpoints and certificates of one cell");
  EXPECT_NE(server_.fault.find("this side's certificate, which belongs to another cell"), std::string::npos) << server_.fault;
}

TEST_F(TlsFilterTest, RevokedCertificatesAreRefused) {
  const std::string lost = authority_.Issue(kPrincipal);
  std::shared_ptr<SSL_CTX> server;
  const std::set<std::string> revoked = {SerialOf(CertificatesOf(lost).found.front().get())};
  ASSERT_EQ(MakeTlsContext({authority_.Issue(kReplica), authority_.certificate(), revoked}, &server), std::nullopt);
  Connect(ContextOf(lost, authority_.certificate()), server);
  EXPECT_EQ(server_.fault, "the peer's certificate has been revoked; issue another one");
  EXPECT_EQ(client_.fault, "this side's certificate has been revoked; issue another one");
}

TEST_F(TlsFilterTest, ReplicasMayGrantEachOtherDaysOfGrace) {
  const auto with_grace = [&](std::chrono::days grace) {
    std::shared_ptr<SSL_CTX> context;
    EXPECT_EQ(MakeTlsContext({authority_.Issue(kReplica), authority_.certificate(), {}, grace}, &context), std::nullopt);
    return context;
  };
  const std::shared_ptr<SSL_CTX> ended = ContextOf(authority_.Issue({"demo", 2, ""}, -3 * kDay, -2 * kDay), authority_.certificate());
  Connect(ended, with_grace(std::chrono::days(1)));
  EXPECT_EQ(server_.fault, "the peer's certificate has expired; renew it, or correct this machine's clock");
  Connect(ended, with_grace(std::chrono::days(3)));
  EXPECT_TRUE(server_.filter->ready()) << server_.fault;
  Connect(ContextOf(authority_.Issue(kPrincipal, -3 * kDay, -2 * kDay), authority_.certificate()), with_grace(std::chrono::days(3)));
  EXPECT_EQ(server_.fault.substr(0, 34), "the peer's certificate has expired") << "clients have none";
}

TEST_F(TlsFilterTest, AClientsCertificateIsNoneForTheOneWhoAccepts) {
  Connect(Of(kPrincipal), Of({"demo", 0, "bob"}));
  EXPECT_EQ(client_.fault,
            "the peer's certificate has the wrong extended key usage; replicas need a certificate from 'bramah cert replica'");
}

TEST_F(TlsFilterTest, WhoShowsNoCertificateIsRefused) {
  const std::shared_ptr<SSL_CTX> nobody(SSL_CTX_new(TLS_method()), SSL_CTX_free);
  const std::string offer = static_cast<char>(kTlsProtocol.size()) + std::string(kTlsProtocol);
  SSL_CTX_set_alpn_protos(nobody.get(), reinterpret_cast<const unsigned char*>(offer.data()), static_cast<unsigned>(offer.size()));
  Connect(nobody, Of(kReplica));
  EXPECT_EQ(server_.fault, "one side presented no certificate; pass a certificate directory with --tls");
  EXPECT_EQ(client_.fault, server_.fault);
  EXPECT_EQ(server_.filter->peer(), nullptr);
}

TEST_F(TlsFilterTest, OlderTlsAndOtherProtocolsAreRefused) {
  const std::shared_ptr<SSL_CTX> old = Of(kPrincipal);
  SSL_CTX_set_min_proto_version(old.get(), TLS1_2_VERSION);
  SSL_CTX_set_max_proto_version(old.get(), TLS1_2_VERSION);
  Connect(old, Of(kReplica));
  EXPECT_EQ(server_.fault, "one side does not support TLS 1.3; upgrade it");
  const std::shared_ptr<SSL_CTX> browser = Of(kPrincipal);
  SSL_CTX_set_alpn_protos(browser.get(), reinterpret_cast<const unsigned char*>("\x02h2"), 3);
  Connect(browser, Of(kReplica));
  EXPECT_EQ(server_.fault, "one side speaks TLS, but not Bramah; check the port");
}

TEST_F(TlsFilterTest, BytesThatAreNoTlsEndIt) {
  server_.filter = std::make_unique<TlsFilter>(Of(kReplica).get(), TlsFilter::End::kAccepts);
  Hear(server_, "GET / HTTP/1.1\r\n\r\n");
  EXPECT_EQ(server_.fault, "one side does not speak TLS; give it a certificate, or let the other one accept plaintext");
}

TEST_F(TlsFilterTest, HalfAHandshakeLetsNobodyIn) {
  client_.filter = std::make_unique<TlsFilter>(Of(kPrincipal).get(), TlsFilter::End::kDials);
  server_.filter = std::make_unique<TlsFilter>(Of(kReplica).get(), TlsFilter::End::kAccepts);
  const std::string first = client_.filter->Sealed();
  Hear(server_, std::string_view(first).substr(0, first.size() / 2));
  EXPECT_EQ(server_.fault, "");
  EXPECT_FALSE(server_.filter->ready());
}

TEST_F(TlsFilterTest, TextsThatDoNotFitTogetherMakeNoContext) {
  const std::string self = authority_.Issue(kReplica);
  const std::string other = authority_.Issue(kReplica);
  const size_t end_of_key = self.find("-----BEGIN CERTIFICATE");
  std::shared_ptr<SSL_CTX> context;
  const auto fault = [&](const std::string& own, const std::string& trusted) {
    return MakeTlsContext({own, trusted}, &context).value_or(Problem()).Line();
  };
  EXPECT_EQ(fault(self.substr(0, end_of_key) + other.substr(other.find("-----BEGIN CERTIFICATE")), authority_.certificate()),
            "the private key does not match the certificate; use a key and certificate that were issued together");
  EXPECT_EQ(fault(self.substr(end_of_key), authority_.certificate()),
            "no unencrypted private key was found; add one in PEM format");
  EXPECT_EQ(fault(self.substr(0, end_of_key), authority_.certificate()),
            "the private key has no certificate; add it in PEM format");
  EXPECT_EQ(fault(self, "nothing"), "no trusted CA was found; add its certificate to ca.pem");
  EXPECT_EQ(context, nullptr);
}

TEST_F(TlsFilterTest, ACertificateThatIsNotValidYetIsBlamedOnTheClock) {
  Connect(ContextOf(authority_.Issue(kPrincipal, kDay, 2 * kDay), authority_.certificate()), Of(kReplica));
  EXPECT_NE(client_.fault.find("not valid yet by the peer's clock"), std::string::npos) << client_.fault;
}

TEST_F(TlsFilterTest, ChangesItsKeyAfterSoManyRecords) {
  client_.filter = std::make_unique<TlsFilter>(Of(kPrincipal).get(), TlsFilter::End::kDials, /*records_per_key=*/3);
  server_.filter = std::make_unique<TlsFilter>(Of(kReplica).get(), TlsFilter::End::kAccepts);
  Talk();
  std::string pattern;  // 'K' where a KeyUpdate precedes the record
  size_t plain_record = 0;
  for (int i = 0; i < 8; ++i) {
    client_.filter->Seal("x");
    const std::string sealed = client_.filter->Sealed();
    if (i == 0) plain_record = sealed.size();
    pattern += sealed.size() > plain_record ? 'K' : '.';
    Hear(server_, sealed);
  }
  EXPECT_EQ(pattern, "...K..K.");
  EXPECT_EQ(server_.heard, "xxxxxxxx");
}

}  // namespace
}  // namespace bramah::net_real
