#include "net_real/tls/certificate.h"

#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <chrono>
#include <string>
#include <vector>

#include "gtest/gtest.h"
#include "net_real/tls/openssl_ptr.h"

namespace bramah::net_real {
namespace {

using std::chrono::system_clock;

TEST(CertificateTest, SaysTheUrisOfSubjectAltName) {
  const X509Ptr certificate(X509_new());
  EXPECT_TRUE(UrisOf(certificate.get()).empty());
  const auto add = [&certificate](const char* names) {
    const OpensslPtr<X509_EXTENSION, X509_EXTENSION_free> made(
        X509V3_EXT_nconf_nid(nullptr, nullptr, NID_subject_alt_name, names));
    return X509_add_ext(certificate.get(), made.get(), -1) == 1;
  };
  ASSERT_TRUE(add("DNS:demo,URI:bramah://a/replica/1,email:a@b,URI:x"));
  EXPECT_EQ(UrisOf(certificate.get()), (std::vector<std::string>{"bramah://a/replica/1", "x"}));
  ASSERT_TRUE(add("URI:bramah://b/replica/1"));
  EXPECT_TRUE(UrisOf(certificate.get()).empty()) << "it may be there once";
}

TEST(CertificateTest, ADamagedExtensionLeavesNoErrorBehind) {
  const X509Ptr certificate(X509_new());
  const OpensslPtr<ASN1_OCTET_STRING, ASN1_OCTET_STRING_free> bytes(ASN1_OCTET_STRING_new());
  ASSERT_EQ(ASN1_OCTET_STRING_set(bytes.get(), reinterpret_cast<const unsigned char*>("\x30\x05x"), 3), 1);
  const OpensslPtr<X509_EXTENSION, X509_EXTENSION_free> damaged(
      X509_EXTENSION_create_by_NID(nullptr, NID_subject_alt_name, 1, bytes.get()));
  ASSERT_EQ(X509_add_ext(certificate.get(), damaged.get(), -1), 1);
  EXPECT_TRUE(UrisOf(certificate.get()).empty());
  EXPECT_EQ(ERR_peek_error(), 0u);
}

TEST(CertificateTest, SerialNumbersAreWholeBytesInUpperCase) {
  const X509Ptr certificate(X509_new());
  ASSERT_EQ(ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate.get()), 0xabcdef012), 1);
  EXPECT_EQ(SerialOf(certificate.get()), "0ABCDEF012");
}

TEST(CertificateTest, TimesThatNoClockShowsAreTheLastOnes) {
  const X509Ptr certificate(X509_new());
  const auto end = [&certificate](const char* text) {
    const OpensslPtr<ASN1_TIME, ASN1_TIME_free> time(ASN1_GENERALIZEDTIME_new());
    ASN1_STRING_set(time.get(), text, -1);
    X509_set1_notAfter(certificate.get(), time.get());
    return EndOf(certificate.get());
  };
  EXPECT_EQ(end("20010909014640Z"), system_clock::from_time_t(1'000'000'000));
  EXPECT_GT(end("99991231235959Z"), system_clock::from_time_t(9'000'000'000));
  EXPECT_LT(end("00000101000000Z"), system_clock::from_time_t(-9'000'000'000));
  EXPECT_EQ(end("tomorrow"), std::nullopt);
  EXPECT_EQ(end(""), std::nullopt);
}

}  // namespace
}  // namespace bramah::net_real
