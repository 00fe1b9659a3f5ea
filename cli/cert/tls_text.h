// What people and programs are told of how a replica proves who it is.
#ifndef BRAMAH_CLI_CERT_TLS_TEXT_H_
#define BRAMAH_CLI_CERT_TLS_TEXT_H_

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "core/wire/wire.pb.h"
#include "net_real/query/status.h"
#include "net_real/tls/validity.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {

// Both take any number of seconds since 1970 that a replica may say. Whole days until then, negative ones if it is over.
std::chrono::system_clock::time_point TimeOfSeconds(int64_t seconds);
int64_t DaysLeft(int64_t end_s, std::chrono::system_clock::time_point now);
// The period in which the certificate that expires first in a replica's or a proxy's chain is valid.
net_real::Validity ValidityOf(const v1::TlsState& tls);
// Both return a phrase such as "expires in 12 days" or "has expired". `days` is a result of DaysLeft.
std::string ExpiryText(int64_t days);
std::string EndText(int64_t end_s, std::chrono::system_clock::time_point now);

// Whether a replica's certificate comes from a CA that `bramah cert` did not create, and so may have intermediate CAs.
bool HasExternalCa(const v1::TlsState& tls);
// Whether it expires together with a CA of `bramah cert`. The remedy is then kRotateCa, because a renewal cannot extend it.
bool EndsWithOwnCa(const v1::TlsState& tls);
inline constexpr char kRotateCa[] = "see \"Rotate the CA\" in docs/certificates.md";
// What expires at `tls.end_s()`: "certificate", "CA", or with an external CA "certificate, or a CA in its chain,".
std::string ExpiringPart(const v1::TlsState& tls);

// mode, end, days_left, trusted, problem and plaintext; null of a replica without a certificate.
nlohmann::ordered_json JsonOfTls(const v1::StatusReply& reply, std::chrono::system_clock::time_point now);

// Who is connected to any of these replicas without encryption: replicas first, then clients by what they call themselves.
std::vector<v1::PlaintextPeer> PlaintextPeers(const std::vector<net_real::ReplicaStatus>& replicas);
// With the number of their connections, "replica 2 (3), 'ann' (1)"; the first ten.
std::string PlaintextText(const std::vector<v1::PlaintextPeer>& peers);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_CERT_TLS_TEXT_H_
