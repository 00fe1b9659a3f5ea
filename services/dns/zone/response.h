// The response of an authoritative server to a query [RFC 1035, 2308, 6891].
#ifndef BRAMAH_SERVICES_DNS_ZONE_RESPONSE_H_
#define BRAMAH_SERVICES_DNS_ZONE_RESPONSE_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "services/dns/zone/zone.h"

namespace bramah::dns {

enum class Transport : uint8_t { kUdp, kTcp };

// Takes any bytes; over TCP, those after the length. Empty: nothing is to be sent. Unless `zone` is `usable`, questions about it
// get SERVFAIL. Records of one name are rotated by the query's id.
std::string Respond(const Zone& zone, bool usable, std::string_view query, Transport transport);

}  // namespace bramah::dns

#endif  // BRAMAH_SERVICES_DNS_ZONE_RESPONSE_H_
