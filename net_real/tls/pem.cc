#include "net_real/tls/pem.h"

#include <openssl/err.h>
#include <openssl/pem.h>

#include <algorithm>
#include <climits>
#include <cstddef>
#include <utility>

namespace bramah::net_real {
namespace {

// OpenSSL would ask at the terminal.
int NoPassword(char*, int, int, void*) { return -1; }

BioPtr Reader(std::string_view text) {
  return BioPtr(BIO_new_mem_buf(text.data(), static_cast<int>(std::min(text.size(), size_t{INT_MAX}))));
}

std::string TextOf(BIO* written) {
  char* start = nullptr;
  const long size = BIO_get_mem_data(written, &start);
  return {start, static_cast<size_t>(size)};
}

}  // namespace

PemCertificates CertificatesOf(std::string_view text) {
  PemCertificates certificates;
  const BioPtr reader = Reader(text);
  ERR_set_mark();
  while (X509Ptr next{PEM_read_bio_X509(reader.get(), nullptr, NoPassword, nullptr)})
    certificates.found.push_back(std::move(next));
  certificates.whole = ERR_GET_REASON(ERR_peek_last_error()) == PEM_R_NO_START_LINE;
  ERR_pop_to_mark();
  return certificates;
}

KeyPtr KeyOf(std::string_view text) {
  const BioPtr reader = Reader(text);
  ERR_set_mark();
  KeyPtr key(PEM_read_bio_PrivateKey(reader.get(), nullptr, NoPassword, nullptr));
  ERR_pop_to_mark();
  return key;
}

std::string PemOf(X509* certificate) {
  const BioPtr written(BIO_new(BIO_s_mem()));
  PEM_write_bio_X509(written.get(), certificate);
  return TextOf(written.get());
}

std::string PemOf(EVP_PKEY* key) {
  const BioPtr written(BIO_new(BIO_s_mem()));
  PEM_write_bio_PKCS8PrivateKey(written.get(), key, nullptr, nullptr, 0, nullptr, nullptr);
  return TextOf(written.get());
}

}  // namespace bramah::net_real
