#include "net_real/tls/new_certificate.h"

#include <openssl/bn.h>
#include <openssl/ec.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "net_real/tls/certificate.h"

namespace bramah::net_real {
namespace {

using std::chrono::system_clock;

constexpr int kSerialBits = 128;  // nobody can guess the next one, and no two are equal
constexpr std::string_view kReplicaOne = "/replica/1";

// bramah://demo, the start of all names in that cell.
std::string UriOfCell(const std::string& cell) {
  const std::string uri = UriOf({cell, 1, ""});
  return uri.substr(0, uri.size() - kReplicaOne.size());
}

bool IsIpAddress(const std::string& host) {
  return OpensslPtr<ASN1_OCTET_STRING, ASN1_OCTET_STRING_free>(a2i_IPADDRESS(host.c_str())) != nullptr &&
         host.find_first_not_of("0123456789abcdefABCDEF.:") == std::string::npos;
}

bool SetSerial(X509* certificate) {
  const OpensslPtr<BIGNUM, BN_free> number(BN_new());
  return number != nullptr && BN_rand(number.get(), kSerialBits, BN_RAND_TOP_ANY, BN_RAND_BOTTOM_ANY) == 1 &&
         BN_to_ASN1_INTEGER(number.get(), X509_get_serialNumber(certificate)) != nullptr;
}

// What all certificates have, but for issuer, extensions and signature.
X509Ptr Begin(const Validity& validity, EVP_PKEY* key) {
  X509Ptr certificate(X509_new());
  const bool done = certificate != nullptr && X509_set_version(certificate.get(), X509_VERSION_3) == 1 &&
                    SetSerial(certificate.get()) &&
                    ASN1_TIME_set(X509_getm_notBefore(certificate.get()), system_clock::to_time_t(validity.begin)) != nullptr &&
                    ASN1_TIME_set(X509_getm_notAfter(certificate.get()), system_clock::to_time_t(validity.end)) != nullptr &&
                    X509_set_pubkey(certificate.get(), key) == 1;
  return done ? std::move(certificate) : nullptr;
}

struct Extension {
  int kind;
  std::string value;  // as in a configuration file of OpenSSL; URIs have no characters that mean something there
};

bool AddExtensions(X509* certificate, X509* issuer, const std::vector<Extension>& extensions) {
  X509V3_CTX context;
  X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
  for (const Extension& extension : extensions) {
    const OpensslPtr<X509_EXTENSION, X509_EXTENSION_free> made(
        X509V3_EXT_nconf_nid(nullptr, &context, extension.kind, extension.value.c_str()));
    if (made == nullptr || X509_add_ext(certificate, made.get(), -1) != 1) return false;
  }
  return true;
}

// Two CAs of one cell have different names, so that people can tell which one has issued a certificate.
bool NameAuthority(X509* certificate) {
  const std::string name = "bramah CA " + SerialOf(certificate).substr(0, 8);
  const OpensslPtr<X509_NAME, X509_NAME_free> subject(X509_NAME_new());
  return subject != nullptr &&
         X509_NAME_add_entry_by_NID(subject.get(), NID_commonName, MBSTRING_ASC,
                                    reinterpret_cast<const unsigned char*>(name.c_str()), -1, -1, 0) == 1 &&
         X509_set_subject_name(certificate, subject.get()) == 1 && X509_set_issuer_name(certificate, subject.get()) == 1;
}

}  // namespace

KeyPtr NewKey() { return KeyPtr(EVP_EC_gen("P-256")); }

X509Ptr NewAuthority(const std::string& cell, const Validity& validity, EVP_PKEY* key) {
  X509Ptr certificate = Begin(validity, key);
  const std::string uri = UriOfCell(cell);
  const std::string host = uri.substr(uri.rfind('/') + 1);
  std::vector<Extension> extensions = {{NID_basic_constraints, "critical,CA:TRUE,pathlen:0"},
                                       {NID_key_usage, "critical,keyCertSign,cRLSign"},
                                       {NID_subject_key_identifier, "hash"},
                                       {NID_subject_alt_name, "URI:" + uri}};
  // OpenSSL compares the host of a URI with this one, without regard to case, whether or not it is a name of DNS; who reads names
  // compares all bytes. But a dot at its start stands for all hosts that end so, and not for the host of that very name.
  if (host[0] != '.') extensions.push_back({NID_name_constraints, "critical,permitted;URI:" + host});
  const bool done = certificate != nullptr && NameAuthority(certificate.get()) &&
                    AddExtensions(certificate.get(), certificate.get(), extensions) &&
                    X509_sign(certificate.get(), key, EVP_sha256()) > 0;
  return done ? std::move(certificate) : nullptr;
}

bool IsCertificateHost(const std::string& host) {
  const auto fits = [](char c) { return absl::ascii_isalnum(static_cast<unsigned char>(c)) || c == '-' || c == '.'; };
  return IsIpAddress(host) || (!host.empty() && host.size() <= 253 && std::all_of(host.begin(), host.end(), fits));
}

X509Ptr NewCertificate(const TlsName& name, const Validity& validity, EVP_PKEY* key, X509* authority, EVP_PKEY* authority_key,
                       const std::vector<std::string>& hosts) {
  std::string names = "critical,URI:" + UriOf(name);
  for (const std::string& host : hosts) names += (IsIpAddress(host) ? ",IP:" : ",DNS:") + host;
  X509Ptr certificate = Begin(validity, key);
  // The subject is empty, lest somebody takes the name from there; then the URI has to be critical [RFC 5280 §4.2.1.6].
  const std::vector<Extension> extensions = {{NID_basic_constraints, "critical,CA:FALSE"},
                                             {NID_key_usage, "critical,digitalSignature"},
                                             {NID_ext_key_usage, name.principal.empty() ? "serverAuth,clientAuth" : "clientAuth"},
                                             {NID_subject_key_identifier, "hash"},
                                             {NID_authority_key_identifier, "keyid:always"},
                                             {NID_subject_alt_name, names}};
  const bool done = certificate != nullptr && X509_set_issuer_name(certificate.get(), X509_get_subject_name(authority)) == 1 &&
                    AddExtensions(certificate.get(), authority, extensions) &&
                    X509_sign(certificate.get(), authority_key, EVP_sha256()) > 0;
  return done ? std::move(certificate) : nullptr;
}

std::string CellOf(const X509* authority) {
  const std::vector<std::string> uris = UrisOf(authority);
  const std::optional<TlsName> name = uris.size() == 1 ? ParseTlsName(uris[0] + std::string(kReplicaOne)) : std::nullopt;
  return name.has_value() ? name->cell : "";
}

}  // namespace bramah::net_real
