// What anybody can send to a name server, and what a writer can put into its files.
#include <string>

#include "core/base/check.h"
#include "services/dns/zone/ldns_ptr.h"
#include "services/dns/zone/response.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

void AskBothWays(const dns::Zone& zone, std::string_view query) {
  for (const dns::Transport transport : {dns::Transport::kUdp, dns::Transport::kTcp}) {
    const std::string response = dns::Respond(zone, /*usable=*/true, query, transport);
    if (response.empty()) continue;
    BRAMAH_CHECK(response.size() <= (transport == dns::Transport::kUdp ? 1'232 : 65'535));
    BRAMAH_CHECK(response.starts_with(query.substr(0, 2)));
    BRAMAH_CHECK(dns::Respond(zone, /*usable=*/true, response, transport).empty());
    ldns_pkt* parsed = nullptr;
    BRAMAH_CHECK(ldns_wire2pkt(&parsed, reinterpret_cast<const uint8_t*>(response.data()), response.size()) == LDNS_STATUS_OK);
    ldns_pkt_free(parsed);
  }
}

}  // namespace

// The bytes are a query, and also the contents of a file, each of whose records is then asked for.
void FuzzDns(std::string_view bytes) {
  dns::Zone zone(dns::Name::FromText("t").value_or(dns::Name()));
  zone.Put("+all", "a A 192.0.2.1\nb CNAME a\nc CNAME c\nd.e TXT x");
  AskBothWays(zone, bytes);
  zone.Put("f", bytes);
  const dns::RecordFile file = dns::ParseRecordFile(zone.apex(), "f", bytes);
  for (const dns::Record& record : file.records) {
    BRAMAH_CHECK(file.origin.has_value() && record.owner.IsAtOrBelow(*file.origin));
    const std::string header = {0, 1, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0};
    AskBothWays(zone, header + record.owner.Wire() + std::string{0, static_cast<char>(record.type), 0, LDNS_RR_CLASS_IN});
  }
}

}  // namespace bramah::fuzz
