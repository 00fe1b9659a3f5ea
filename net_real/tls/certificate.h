// What a certificate says. All take any certificate that OpenSSL could read, and leave nothing in its queue of errors: whoever
// uses TLS would take that for a failed connection.
#ifndef BRAMAH_NET_REAL_TLS_CERTIFICATE_H_
#define BRAMAH_NET_REAL_TLS_CERTIFICATE_H_

#include <openssl/x509.h>

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace bramah::net_real {

// The URIs of its subjectAltName, as they stand there: any bytes. None if that extension is damaged or there twice.
std::vector<std::string> UrisOf(const X509* certificate);
// Its DNS names and IP addresses, likewise.
std::vector<std::string> HostsOf(const X509* certificate);

// Upper-case hexadecimal digits, two for each byte, as in the file `revoked` and in what `openssl x509 -serial` shows.
std::string SerialOf(const X509* certificate);

// The serial number `text` in the form of SerialOf. Accepts hexadecimal digits of either case, with or without leading zeros,
// colons and a prefix "0x" or "serial=".
std::optional<std::string> ParseSerial(std::string_view text);

// Its SHA-256 fingerprint, in lower-case hexadecimal digits.
std::string Sha256Of(const X509* certificate);

// A name for messages about a CA: its first URI, else its subject. Any bytes.
std::string NameOfCa(const X509* certificate);

// The last and the first second in which it is valid; nothing if what stands there is no time. What is beyond the range of a time
// point, which ends in the year 2262, becomes the end of that range.
std::optional<std::chrono::system_clock::time_point> EndOf(const X509* certificate);
std::optional<std::chrono::system_clock::time_point> BeginOf(const X509* certificate);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TLS_CERTIFICATE_H_
