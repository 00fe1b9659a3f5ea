// Certificates as a CA other than `bramah cert` issues them: with intermediates, any names and any key usage.
#ifndef BRAMAH_NET_REAL_TESTING_EXTERNAL_CA_H_
#define BRAMAH_NET_REAL_TESTING_EXTERNAL_CA_H_

#include <openssl/x509v3.h>

#include <chrono>
#include <map>
#include <string>

#include "net_real/tls/new_certificate.h"
#include "net_real/tls/openssl_ptr.h"
#include "net_real/tls/pem.h"

namespace bramah::net_real {

struct ExternalCertificate {
  KeyPtr key = NewKey();
  X509Ptr certificate{X509_new()};

  std::string KeyPem() const { return PemOf(key.get()); }
  std::string Pem() const { return PemOf(certificate.get()); }
};

// `issuer`: null for a root. `end` is a distance from now. `extensions` are written as in OpenSSL's configuration files.
inline ExternalCertificate IssueExternally(const std::string& name, const ExternalCertificate* issuer, std::chrono::seconds end,
                                           const std::map<int, std::string>& extensions) {
  ExternalCertificate made;
  X509* const certificate = made.certificate.get();
  const ExternalCertificate& signer = issuer == nullptr ? made : *issuer;
  X509_set_version(certificate, X509_VERSION_3);
  ASN1_INTEGER_set(X509_get_serialNumber(certificate), 1);
  X509_gmtime_adj(X509_getm_notBefore(certificate), -std::chrono::seconds(std::chrono::days(30)).count());
  X509_gmtime_adj(X509_getm_notAfter(certificate), end.count());
  X509_set_pubkey(certificate, made.key.get());
  const OpensslPtr<X509_NAME, X509_NAME_free> subject(X509_NAME_new());
  X509_NAME_add_entry_by_NID(subject.get(), NID_commonName, MBSTRING_ASC, reinterpret_cast<const unsigned char*>(name.c_str()),
                             -1, -1, 0);
  X509_set_subject_name(certificate, subject.get());
  X509_set_issuer_name(certificate, X509_get_subject_name(signer.certificate.get()));
  for (const auto& [kind, value] : extensions) {
    const OpensslPtr<X509_EXTENSION, X509_EXTENSION_free> extension(X509V3_EXT_nconf_nid(nullptr, nullptr, kind, value.c_str()));
    X509_add_ext(certificate, extension.get(), -1);
  }
  X509_sign(certificate, signer.key.get(), EVP_sha256());
  return made;
}

inline ExternalCertificate ExternalCa(const std::string& name, const ExternalCertificate* issuer,
                                      std::chrono::seconds end = std::chrono::days(1000)) {
  return IssueExternally(name, issuer, end, {{NID_basic_constraints, "critical,CA:TRUE"}});
}

// Valid for a year. `names`: its subjectAltName.
inline ExternalCertificate ExternalLeaf(const std::string& names, const ExternalCertificate& issuer,
                                        const std::string& usage = "serverAuth,clientAuth") {
  return IssueExternally("leaf", &issuer, std::chrono::days(365), {{NID_subject_alt_name, names}, {NID_ext_key_usage, usage}});
}

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TESTING_EXTERNAL_CA_H_
