#include "cli/cert/certificate_text.h"

#include <openssl/x509v3.h>

#include <chrono>
#include <string>

#include "gtest/gtest.h"
#include "net_real/tls/new_certificate.h"
#include "net_real/tls/openssl_ptr.h"

namespace bramah::cli {
namespace {

using std::chrono::system_clock;

constexpr auto kDay = std::chrono::hours(24);

class CertificateTextTest : public testing::Test {
 protected:
  // A certificate with these names and nothing else that counts.
  nlohmann::ordered_json Described(const std::string& names) const {
    const net_real::X509Ptr certificate(X509_new());
    const net_real::OpensslPtr<X509_EXTENSION, X509_EXTENSION_free> made(
        X509V3_EXT_nconf_nid(nullptr, nullptr, NID_subject_alt_name, names.c_str()));
    X509_add_ext(certificate.get(), made.get(), -1);
    return JsonOfCertificate(certificate.get(), now_);
  }

  const system_clock::time_point now_ = system_clock::from_time_t(1'800'000'000);
};

TEST_F(CertificateTextTest, TimesAreThoseOfNoTimeZone) {
  EXPECT_EQ(UtcText(now_), "2027-01-15T08:00:00Z");
  EXPECT_EQ(UtcText(std::nullopt), "unknown");
}

TEST_F(CertificateTextTest, ADayIsLeftUntilItIsOver) {
  const net_real::KeyPtr key = net_real::NewKey();
  const auto at = [&](system_clock::duration left) {
    const net_real::X509Ptr authority = net_real::NewAuthority("demo", {now_ - kDay, now_ + left}, key.get());
    return JsonOfCertificate(authority.get(), now_);
  };
  EXPECT_EQ(at(kDay)["days_left"], 1);
  EXPECT_EQ(at(kDay - std::chrono::seconds(1))["days_left"], 0);
  EXPECT_EQ(at(std::chrono::seconds(0))["expired"], false);
  EXPECT_EQ(at(-std::chrono::seconds(1))["expired"], true);
  EXPECT_EQ(at(-std::chrono::seconds(1))["days_left"], -1);
  EXPECT_EQ(at(kDay)["kind"], "ca");
}

TEST_F(CertificateTextTest, OnePrincipalMayBeKnownToSeveralCells) {
  EXPECT_EQ(Described("URI:bramah://a/principal/ann,URI:bramah://b/principal/ann")["kind"], "principal");
  EXPECT_EQ(Described("URI:bramah://a/replica/2")["kind"], "replica");
  for (const char* names :
       {"URI:bramah://a/principal/ann,URI:bramah://b/principal/eve", "URI:bramah://a/replica/2,URI:bramah://b/replica/2",
        "URI:bramah://a/principal/ann,URI:bramah://b", "URI:https://b", "DNS:a"}) {
    EXPECT_EQ(Described(names)["kind"], "other") << names;
  }
}

TEST_F(CertificateTextTest, NamesOfOthersDoNotReachTheTerminalAsTheyAre) {
  const std::string text = TextOfCertificate(Described("URI:a\x1b[2J"));
  EXPECT_EQ(text.find('\x1b'), text.npos);
  EXPECT_EQ(text.find("other a\\x1b[2J, has expired\n"), 0u) << text;
}

}  // namespace
}  // namespace bramah::cli
