#include "net_real/tls/pem.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <chrono>
#include <string>

#include "gtest/gtest.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/new_certificate.h"

namespace bramah::net_real {
namespace {

class PemTest : public testing::Test {
 protected:
  const KeyPtr key_ = NewKey();
  const X509Ptr certificate_ = NewAuthority(
      "demo", {std::chrono::system_clock::now(), std::chrono::system_clock::now() + std::chrono::hours(1)}, key_.get());
  const std::string key_text_ = PemOf(key_.get());
  const std::string text_ = PemOf(certificate_.get());
};

TEST_F(PemTest, KeysAndCertificatesStandInOneFileInAnyOrder) {
  for (const std::string& text : {key_text_ + text_ + text_, "a remark\n" + text_ + key_text_ + text_}) {
    const PemCertificates read = CertificatesOf(text);
    EXPECT_TRUE(read.whole);
    ASSERT_EQ(read.found.size(), 2u);
    EXPECT_EQ(SerialOf(read.found[1].get()), SerialOf(certificate_.get()));
    const KeyPtr key = KeyOf(text);
    ASSERT_NE(key, nullptr);
    EXPECT_EQ(EVP_PKEY_eq(key.get(), key_.get()), 1);
  }
}

TEST_F(PemTest, NothingThatIsCutOffPassesForWhole) {
  const size_t first_line = text_.find('\n') + 1;
  for (size_t size = 0; size + 1 < text_.size(); ++size) {
    const PemCertificates read = CertificatesOf(text_.substr(0, size));
    EXPECT_TRUE(read.found.empty()) << size;
    EXPECT_TRUE(!read.whole || size < first_line) << size;
  }
  const PemCertificates second = CertificatesOf(text_ + text_.substr(0, 200));
  EXPECT_EQ(second.found.size(), 1u);
  EXPECT_FALSE(second.whole);
  for (size_t size = 0; size + 1 < key_text_.size(); ++size) EXPECT_EQ(KeyOf(key_text_.substr(0, size)), nullptr) << size;
  EXPECT_EQ(ERR_peek_error(), 0u);
}

// Whoever waits for an answer at a terminal would wait for ever.
TEST_F(PemTest, AKeyWithAPasswordIsNoKey) {
  const BioPtr written(BIO_new(BIO_s_mem()));
  ASSERT_EQ(PEM_write_bio_PKCS8PrivateKey(written.get(), key_.get(), EVP_aes_128_cbc(), "word", 4, nullptr, nullptr), 1);
  char* start = nullptr;
  const auto size = static_cast<size_t>(BIO_get_mem_data(written.get(), &start));
  EXPECT_EQ(KeyOf({start, size}), nullptr);
}

}  // namespace
}  // namespace bramah::net_real
