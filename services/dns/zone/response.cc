#include "services/dns/zone/response.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "services/dns/zone/ldns_ptr.h"

namespace bramah::dns {
namespace {

constexpr uint16_t kUdpBytesMax = 1'232;  // passes every IPv6 link without fragments
constexpr size_t kAliasesMax = 8;
constexpr size_t kRecordHeadBytes = 12;          // with a compressed name
constexpr size_t kBesideAnswersBytes = 6 << 10;  // at most, for the header, the question, aliases, SOA and OPT
constexpr uint8_t kBadVersionHigh = 1;           // the upper bits of BADVERS

struct Resolution {
  ldns_pkt_rcode code = LDNS_RCODE_NOERROR;
  std::vector<const Record*> aliases = {};
  std::vector<const Record*> records = {};
  bool negative = false;
};

// The code is that of the last name in a chain of CNAMEs [RFC 6604].
Resolution Resolve(const Zone& zone, Name name, uint16_t type) {
  Resolution found;
  while (true) {
    const std::vector<const Record*> records = zone.Find(name, type);
    found.negative = records.empty();
    if (found.negative && !zone.Exists(name)) found.code = LDNS_RCODE_NXDOMAIN;
    if (found.negative && zone.IsInDoubt(name) && zone.Find(name, LDNS_RR_TYPE_ANY).empty()) found.code = LDNS_RCODE_SERVFAIL;
    if (found.negative || records[0]->type != LDNS_RR_TYPE_CNAME || type == LDNS_RR_TYPE_CNAME || type == LDNS_RR_TYPE_ANY) {
      found.records = records;
      return found;
    }
    if (std::ranges::count(found.aliases, records[0]) > 0 || found.aliases.size() == kAliasesMax) return found;
    found.aliases.push_back(records[0]);
    name = Name::FromWire(records[0]->data).value_or(Name());
    if (!name.IsAtOrBelow(zone.apex())) return found;
  }
}

class Response {
 public:
  // Of the header and the question only what a response repeats.
  Response(std::string_view query, const ldns_pkt* parsed, Transport transport) : transport_(transport) {
    const auto* const header = reinterpret_cast<const uint8_t*>(query.data());
    ldns_pkt_set_id(message(), LDNS_ID_WIRE(header));
    ldns_pkt_set_qr(message(), true);
    opcode_ = LDNS_OPCODE_WIRE(header);
    ldns_pkt_set_rd(message(), LDNS_RD_WIRE(header) != 0);
    ldns_pkt_set_cd(message(), LDNS_CD_WIRE(header) != 0);
    if (parsed == nullptr) return;
    if (ldns_pkt_qdcount(parsed) == 1) {
      ldns_pkt_push_rr(message(), LDNS_SECTION_QUESTION, ldns_rr_clone(ldns_rr_list_rr(ldns_pkt_question(parsed), 0)));
    }
    if (!ldns_pkt_edns(parsed)) return;
    ldns_pkt_set_edns_udp_size(message(), kUdpBytesMax);
    ldns_pkt_set_edns_do(message(), ldns_pkt_edns_do(parsed));
    udp_bytes_ = std::clamp<size_t>(ldns_pkt_edns_udp_size(parsed), LDNS_MIN_BUFLEN, kUdpBytesMax);
  }

  std::string Refuse(ldns_pkt_rcode code, uint8_t code_high = 0) {
    ldns_pkt_set_rcode(message(), code);
    ldns_pkt_set_edns_extended_rcode(message(), code_high);
    return Encoded();
  }

  // This server has no keys, so it returns the query's signature unsigned, with the error BADKEY [RFC 8945 §5.2.1, §5.3.2].
  std::string RefuseSigned(const ldns_rr* signature) {
    enum Field : uint8_t { kMac = 3, kError = 5, kOtherData = 6 };
    constexpr std::string_view kEmpty("\0\0", 2);
    constexpr std::string_view kBadKey("\0\x11", 2);
    if (ldns_rr_rd_count(signature) <= kOtherData) return Refuse(LDNS_RCODE_FORMERR);
    ldns_rr* const returned = ldns_rr_clone(signature);
    for (const Field field : {kMac, kError, kOtherData})
      ldns_rdf_deep_free(ldns_rr_set_rdf(returned, NewField(LDNS_RDF_TYPE_UNKNOWN, field == kError ? kBadKey : kEmpty), field));
    ldns_pkt_set_tsig(message(), returned);
    std::string whole = Refuse(LDNS_RCODE_NOTAUTH);
    if (transport_ != Transport::kUdp || whole.size() <= udp_bytes_) return whole;
    ldns_pkt_set_tsig(message(), nullptr);
    ldns_rr_free(returned);
    return Truncated();
  }

  // Over TCP, records beyond 64 KiB are left out.
  std::string Answer(const Resolution& found, const Record& soa) {
    if (found.code == LDNS_RCODE_SERVFAIL) return Refuse(found.code);
    ldns_pkt_set_aa(message(), true);
    ldns_pkt_set_rcode(message(), found.code);
    for (const Record* alias : found.aliases) Add(LDNS_SECTION_ANSWER, *alias, alias->ttl);
    uint32_t ttl = UINT32_MAX;
    for (const Record* record : found.records) ttl = std::min(ttl, record->ttl);  // [RFC 2181 §5.2]
    const size_t first = ldns_pkt_id(message()) * 0x9e37'79b1U >> 16;             // some clients count their ids in steps of two
    size_t bytes = 0;
    for (size_t i = 0; i < found.records.size(); ++i) {
      const Record& record = *found.records[(first + i) % found.records.size()];
      bytes += kRecordHeadBytes + record.data.size();
      if (transport_ == Transport::kUdp && bytes > udp_bytes_) return Truncated();
      if (bytes > LDNS_MAX_PACKETLEN - kBesideAnswersBytes) break;
      Add(LDNS_SECTION_ANSWER, record, ttl);
    }
    if (found.negative) Add(LDNS_SECTION_AUTHORITY, soa, soa.ttl);
    std::string whole = Encoded();
    return transport_ == Transport::kUdp && whole.size() > udp_bytes_ ? Truncated() : whole;
  }

 private:
  ldns_pkt* message() const { return message_.get(); }

  void Add(ldns_pkt_section section, const Record& record, uint32_t ttl) {
    ldns_rr* const added = ldns_rr_new();
    ldns_rr_set_owner(added, NewField(LDNS_RDF_TYPE_DNAME, record.owner.Wire()));
    ldns_rr_set_type(added, static_cast<ldns_rr_type>(record.type));
    ldns_rr_set_ttl(added, ttl);
    ldns_rr_push_rdf(added, NewField(LDNS_RDF_TYPE_UNKNOWN, record.data));
    ldns_pkt_push_rr(message(), section, added);
  }

  std::string Truncated() {
    for (const ldns_pkt_section section : {LDNS_SECTION_ANSWER, LDNS_SECTION_AUTHORITY}) {
      ldns_rr_list* const records = section == LDNS_SECTION_ANSWER ? ldns_pkt_answer(message()) : ldns_pkt_authority(message());
      while (ldns_rr* const record = ldns_rr_list_pop_rr(records)) ldns_rr_free(record);
      ldns_pkt_set_section_count(message(), section, 0);
    }
    ldns_pkt_set_tc(message(), true);
    return Encoded();
  }

  std::string Encoded() const {
    const LdnsPtr<ldns_buffer> buffer(ldns_buffer_new(LDNS_MIN_BUFLEN));
    if (ldns_pkt2buffer_wire(buffer.get(), message()) != LDNS_STATUS_OK) return "";
    LDNS_OPCODE_SET(ldns_buffer_begin(buffer.get()), opcode_);
    return {reinterpret_cast<const char*>(ldns_buffer_begin(buffer.get())), ldns_buffer_position(buffer.get())};
  }

  const LdnsPtr<ldns_pkt> message_{ldns_pkt_new()};
  const Transport transport_;
  uint8_t opcode_ = 0;  // ldns_pkt_opcode cannot hold all
  size_t udp_bytes_ = LDNS_MIN_BUFLEN;
};

}  // namespace

std::string Respond(const Zone& zone, bool usable, std::string_view query, Transport transport) {
  const auto* const bytes = reinterpret_cast<const uint8_t*>(query.data());
  if (query.size() < LDNS_HEADER_SIZE || LDNS_QR_WIRE(bytes) != 0) return "";  // two servers must not answer each other for ever
  // A query has one question and at most OPT and TSIG; thousands of compressed names would be expensive to parse.
  const bool plain = LDNS_QDCOUNT(bytes) <= 1 && LDNS_ANCOUNT(bytes) + LDNS_NSCOUNT(bytes) + LDNS_ARCOUNT(bytes) <= 3;
  ldns_pkt* parsed = nullptr;
  const LdnsPtr<ldns_pkt> owner(plain && ldns_wire2pkt(&parsed, bytes, query.size()) == LDNS_STATUS_OK ? parsed : nullptr);
  Response response(query, owner.get(), transport);
  if (LDNS_OPCODE_WIRE(bytes) != LDNS_PACKET_QUERY) return response.Refuse(LDNS_RCODE_NOTIMPL);
  if (owner == nullptr || LDNS_QDCOUNT(bytes) == 0) return response.Refuse(LDNS_RCODE_FORMERR);
  if (ldns_pkt_tsig(parsed) != nullptr) return response.RefuseSigned(ldns_pkt_tsig(parsed));
  // ldns takes each OPT out of the section [RFC 6891 §6.1.1].
  if (LDNS_ARCOUNT(bytes) > ldns_rr_list_rr_count(ldns_pkt_additional(parsed)) + 1) return response.Refuse(LDNS_RCODE_FORMERR);
  if (ldns_pkt_edns_version(parsed) != 0) return response.Refuse(LDNS_RCODE_NOERROR, kBadVersionHigh);
  const ldns_rr* const question = ldns_rr_list_rr(ldns_pkt_question(parsed), 0);
  const std::optional<Name> name = Name::FromWire(BytesOf(ldns_rr_owner(question)));
  if (!name.has_value()) return response.Refuse(LDNS_RCODE_FORMERR);
  const ldns_rr_type type = ldns_rr_get_type(question);
  const bool transfer = type == LDNS_RR_TYPE_AXFR || type == LDNS_RR_TYPE_IXFR;
  if (transfer || ldns_rr_get_class(question) != LDNS_RR_CLASS_IN || !name->IsAtOrBelow(zone.apex())) {
    return response.Refuse(LDNS_RCODE_REFUSED);
  }
  if (!usable) return response.Refuse(LDNS_RCODE_SERVFAIL);
  return response.Answer(Resolve(zone, *name, static_cast<uint16_t>(type)), zone.soa());
}

}  // namespace bramah::dns
