#include "net_real/tls/new_certificate.h"

#include <openssl/x509_vfy.h>
#include <openssl/x509v3.h>

#include <chrono>
#include <string>

#include "gtest/gtest.h"
#include "net_real/tls/certificate.h"

namespace bramah::net_real {
namespace {

using std::chrono::system_clock;

// What OpenSSL says of `certificate` as that of a server or a client, with `authority` as the only CA.
int Verify(X509* authority, X509* certificate, int purpose) {
  const OpensslPtr<X509_STORE, X509_STORE_free> store(X509_STORE_new());
  X509_STORE_add_cert(store.get(), authority);
  X509_STORE_set_flags(store.get(), X509_V_FLAG_X509_STRICT);
  const OpensslPtr<X509_STORE_CTX, X509_STORE_CTX_free> context(X509_STORE_CTX_new());
  X509_STORE_CTX_init(context.get(), store.get(), certificate, nullptr);
  X509_STORE_CTX_set_purpose(context.get(), purpose);
  X509_verify_cert(context.get());
  return X509_STORE_CTX_get_error(context.get());
}

class NewCertificateTest : public testing::Test {
 protected:
  X509Ptr Authority(const std::string& cell) const { return NewAuthority(cell, validity_, authority_key_.get()); }
  X509Ptr Make(const TlsName& name, X509* authority) const {
    return NewCertificate(name, validity_, key_.get(), authority, authority_key_.get());
  }

  const KeyPtr authority_key_ = NewKey();
  const KeyPtr key_ = NewKey();
  const Validity validity_{system_clock::now() - std::chrono::minutes(5), system_clock::now() + std::chrono::hours(1)};
};

TEST_F(NewCertificateTest, ReplicasAreServersAndClientsAndPrincipalsOnlyClients) {
  const X509Ptr authority = Authority("demo");
  ASSERT_NE(authority, nullptr);
  const X509Ptr replica = Make({"demo", 2, ""}, authority.get());
  const X509Ptr ann = Make({"demo", 0, "ann@b:c"}, authority.get());
  EXPECT_EQ(Verify(authority.get(), replica.get(), X509_PURPOSE_SSL_SERVER), X509_V_OK);
  EXPECT_EQ(Verify(authority.get(), replica.get(), X509_PURPOSE_SSL_CLIENT), X509_V_OK);
  EXPECT_EQ(Verify(authority.get(), ann.get(), X509_PURPOSE_SSL_CLIENT), X509_V_OK);
  EXPECT_EQ(Verify(authority.get(), ann.get(), X509_PURPOSE_SSL_SERVER), X509_V_ERR_INVALID_PURPOSE);
  EXPECT_EQ(UrisOf(ann.get()), std::vector<std::string>{"bramah://demo/principal/ann%40b%3Ac"});
}

TEST_F(NewCertificateTest, AnAuthorityKnowsItsCellAndIsNobodyInIt) {
  for (const std::string cell : {"demo", "a b", "k\xc3\xa4se", ".hidden"}) {
    const X509Ptr authority = Authority(cell);
    EXPECT_EQ(CellOf(authority.get()), cell);
    EXPECT_FALSE(ParseTlsName(UrisOf(authority.get()).at(0)).has_value());
    EXPECT_EQ(CellOf(Make({cell, 1, ""}, authority.get()).get()), "");
  }
}

TEST_F(NewCertificateTest, AnAuthorityCannotVouchForOtherCells) {
  for (const std::string cell : {"demo", "a b", "k\xc3\xa4se", "eu.demo"}) {
    const X509Ptr authority = Authority(cell);
    EXPECT_EQ(Verify(authority.get(), Make({cell, 2, ""}, authority.get()).get(), X509_PURPOSE_SSL_SERVER), X509_V_OK) << cell;
    for (const std::string& other : {cell + "2", "x." + cell, cell.substr(1), std::string("other")}) {
      const X509Ptr stranger = Make({other, 2, ""}, authority.get());
      EXPECT_EQ(Verify(authority.get(), stranger.get(), X509_PURPOSE_SSL_SERVER), X509_V_ERR_PERMITTED_VIOLATION)
          << cell << other;
    }
  }
  const X509Ptr dotted = Authority(".demo");
  EXPECT_EQ(Verify(dotted.get(), Make({".demo", 2, ""}, dotted.get()).get(), X509_PURPOSE_SSL_SERVER), X509_V_OK);
}

TEST_F(NewCertificateTest, SerialNumbersAreRandom) {
  const X509Ptr authority = Authority("demo");
  const std::string first = SerialOf(Make({"demo", 2, ""}, authority.get()).get());
  EXPECT_NE(first, SerialOf(Make({"demo", 2, ""}, authority.get()).get()));
  EXPECT_GT(first.size(), 16u);
  EXPECT_LE(first.size(), 32u);
}

}  // namespace
}  // namespace bramah::net_real
