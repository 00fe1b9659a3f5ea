// What people and programs are told of a certificate.
#ifndef BRAMAH_CLI_CERT_CERTIFICATE_TEXT_H_
#define BRAMAH_CLI_CERT_CERTIFICATE_TEXT_H_

#include <openssl/x509.h>

#include <chrono>
#include <optional>
#include <string>

#include "nlohmann/json.hpp"

namespace bramah::cli {

// "2027-01-31T09:30:00Z"; "unknown" for nothing.
std::string UtcText(std::optional<std::chrono::system_clock::time_point> time);

// kind: ca, replica, principal, or other, which no cell lets in; uris; issuer; serial; begin and end; days_left, whole ones,
// negative or null if it has ended or its end cannot be read; expired.
nlohmann::ordered_json JsonOfCertificate(X509* certificate, std::chrono::system_clock::time_point now);

// Two lines of that.
std::string TextOfCertificate(const nlohmann::ordered_json& certificate);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CERT_CERTIFICATE_TEXT_H_
