#include "net_real/tls/certificate.h"

#include <arpa/inet.h>
#include <openssl/bn.h>
#include <openssl/crypto.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <ctime>

#include "absl/strings/ascii.h"
#include "absl/strings/escaping.h"
#include "net_real/tls/openssl_ptr.h"

namespace bramah::net_real {
namespace {

using std::chrono::system_clock;

// What OpenSSL complains of while this lives is forgotten.
class QuietErrors {
 public:
  QuietErrors() { ERR_set_mark(); }
  QuietErrors(const QuietErrors&) = delete;
  QuietErrors& operator=(const QuietErrors&) = delete;
  ~QuietErrors() { ERR_pop_to_mark(); }
};

std::optional<system_clock::time_point> PointOf(const ASN1_TIME* time) {
  const QuietErrors quiet;
  std::tm parts{};
  if (ASN1_TIME_to_tm(time, &parts) != 1) return std::nullopt;
  using std::chrono::seconds;
  const auto last = std::chrono::floor<seconds>(system_clock::time_point::max().time_since_epoch());
  return system_clock::time_point(std::clamp(seconds(timegm(&parts)), -last, last));
}

void FreeText(char* text) { OPENSSL_free(text); }

struct AlternativeName {
  int type = 0;  // GEN_URI, GEN_DNS or GEN_IPADD
  std::string bytes;
};

std::vector<AlternativeName> AlternativeNamesOf(const X509* certificate) {
  const QuietErrors quiet;
  const OpensslPtr<GENERAL_NAMES, GENERAL_NAMES_free> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(certificate, NID_subject_alt_name, nullptr, nullptr)));
  std::vector<AlternativeName> found;
  for (int i = 0; i < sk_GENERAL_NAME_num(names.get()); ++i) {  // -1 if there are none
    int type = 0;
    const auto* text = static_cast<const ASN1_STRING*>(GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), i), &type));
    if (type != GEN_URI && type != GEN_DNS && type != GEN_IPADD) continue;
    const auto size = static_cast<size_t>(ASN1_STRING_length(text));
    found.push_back({type, std::string(reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)), size)});
  }
  return found;
}

}  // namespace

std::vector<std::string> UrisOf(const X509* certificate) {
  std::vector<std::string> uris;
  for (const auto& [type, bytes] : AlternativeNamesOf(certificate)) {
    if (type == GEN_URI) uris.push_back(bytes);
  }
  return uris;
}

std::vector<std::string> HostsOf(const X509* certificate) {
  std::vector<std::string> hosts;
  for (const auto& [type, bytes] : AlternativeNamesOf(certificate)) {
    if (type == GEN_DNS) hosts.push_back(bytes);
    if (type != GEN_IPADD || (bytes.size() != 4 && bytes.size() != 16)) continue;
    char address[INET6_ADDRSTRLEN];
    hosts.emplace_back(inet_ntop(bytes.size() == 4 ? AF_INET : AF_INET6, bytes.data(), address, sizeof(address)));
  }
  return hosts;
}

std::string SerialOf(const X509* certificate) {
  const QuietErrors quiet;
  const OpensslPtr<BIGNUM, BN_free> number(ASN1_INTEGER_to_BN(X509_get0_serialNumber(certificate), nullptr));
  const OpensslPtr<char, FreeText> digits(number == nullptr ? nullptr : BN_bn2hex(number.get()));
  return digits == nullptr ? "" : digits.get();
}

std::optional<std::string> ParseSerial(std::string_view text) {
  std::string digits = absl::AsciiStrToUpper(std::string(text));
  for (const std::string_view prefix : {"SERIAL=", "0X"}) {
    if (digits.starts_with(prefix)) digits.erase(0, prefix.size());
  }
  std::erase(digits, ':');
  if (digits.empty() || digits.find_first_not_of("0123456789ABCDEF") != std::string::npos) return std::nullopt;
  digits.erase(0, digits.find_first_not_of('0'));
  return digits.empty() || digits.size() % 2 == 1 ? "0" + digits : digits;
}

std::string Sha256Of(const X509* certificate) {
  const QuietErrors quiet;
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  X509_digest(certificate, EVP_sha256(), digest.data(), &size);
  return absl::BytesToHexString({reinterpret_cast<const char*>(digest.data()), size});
}

std::string NameOfCa(const X509* certificate) {
  const std::vector<std::string> uris = UrisOf(certificate);
  if (!uris.empty()) return uris.front();
  std::array<char, 256> name{};
  X509_NAME_oneline(X509_get_subject_name(certificate), name.data(), static_cast<int>(name.size()));
  return name.data();
}

std::optional<system_clock::time_point> EndOf(const X509* certificate) { return PointOf(X509_get0_notAfter(certificate)); }

std::optional<system_clock::time_point> BeginOf(const X509* certificate) { return PointOf(X509_get0_notBefore(certificate)); }

}  // namespace bramah::net_real
