// A resolver's side of a query, for the simulator and for tests.
#ifndef BRAMAH_SERVICES_DNS_ZONE_QUERY_H_
#define BRAMAH_SERVICES_DNS_ZONE_QUERY_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace bramah::dns {

// `type`: such as "A". `edns_bytes`: the largest response that it announces; 0: without EDNS.
std::string MakeQuery(const std::string& name, const std::string& type, uint16_t edns_bytes = 0, uint16_t id = 0);

struct ParsedResponse {
  std::string code;  // such as "NXDOMAIN"; empty: it is malformed
  bool truncated = false;
  bool authoritative = false;
  bool has_soa = false;
  std::string question;              // its name
  std::vector<std::string> answers;  // each as in "web.demo.test. 5 IN A 192.0.2.1"
};
ParsedResponse ParseResponse(std::string_view bytes);

}  // namespace bramah::dns

#endif  // BRAMAH_SERVICES_DNS_ZONE_QUERY_H_
