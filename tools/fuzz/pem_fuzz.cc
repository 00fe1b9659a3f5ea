// Certificates, which come with every connection and in files that people copy, and the names in them.
#include <openssl/x509.h>

#include <optional>
#include <string>

#include "core/base/check.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/pem.h"
#include "net_real/tls/tls_name.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

void ReadName(std::string_view uri) {
  const std::optional<net_real::TlsName> name = net_real::ParseTlsName(uri);
  if (name.has_value()) BRAMAH_CHECK(net_real::UriOf(*name) == uri);
}

void ReadCertificate(const X509* certificate) {
  for (const std::string& uri : net_real::UrisOf(certificate)) ReadName(uri);
  BRAMAH_CHECK(net_real::SerialOf(certificate).find_first_not_of("-0123456789ABCDEF") == std::string::npos);
  net_real::BeginOf(certificate);
  net_real::EndOf(certificate);
}

}  // namespace

void FuzzPem(std::string_view bytes) {
  ReadName(bytes);
  for (const net_real::X509Ptr& certificate : net_real::CertificatesOf(bytes).found) ReadCertificate(certificate.get());
  net_real::KeyOf(bytes);
  // As a connection brings them, which is easier to change than text.
  const auto* at = reinterpret_cast<const unsigned char*>(bytes.data());
  const net_real::X509Ptr certificate(d2i_X509(nullptr, &at, static_cast<long>(bytes.size())));
  if (certificate != nullptr) ReadCertificate(certificate.get());
}

}  // namespace bramah::fuzz
