#include "services/dns/zone/query.h"

#include "absl/strings/str_replace.h"
#include "services/dns/zone/ldns_ptr.h"

namespace bramah::dns {

std::string MakeQuery(const std::string& name, const std::string& type, uint16_t edns_bytes, uint16_t id) {
  const LdnsPtr<ldns_pkt> query(
      ldns_pkt_query_new(ldns_dname_new_frm_str(name.c_str()), ldns_get_rr_type_by_name(type.c_str()), LDNS_RR_CLASS_IN, 0));
  ldns_pkt_set_id(query.get(), id);
  ldns_pkt_set_edns_udp_size(query.get(), edns_bytes);
  const LdnsPtr<ldns_buffer> buffer(ldns_buffer_new(LDNS_MIN_BUFLEN));
  ldns_pkt2buffer_wire(buffer.get(), query.get());
  return {reinterpret_cast<const char*>(ldns_buffer_begin(buffer.get())), ldns_buffer_position(buffer.get())};
}

ParsedResponse ParseResponse(std::string_view bytes) {
  ldns_pkt* message = nullptr;
  if (ldns_wire2pkt(&message, reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size()) != LDNS_STATUS_OK) return {};
  const LdnsPtr<ldns_pkt> owner(message);
  ParsedResponse response;
  response.code = LdnsPtr<char>(ldns_pkt_rcode2str(ldns_pkt_get_rcode(message))).get();
  if (ldns_pkt_edns_extended_rcode(message) == 1) response.code = "BADVERS";
  response.truncated = ldns_pkt_tc(message);
  response.authoritative = ldns_pkt_aa(message);
  const ldns_rr* const authority = ldns_rr_list_rr(ldns_pkt_authority(message), 0);
  response.has_soa = authority != nullptr && ldns_rr_get_type(authority) == LDNS_RR_TYPE_SOA;
  if (const ldns_rr* const question = ldns_rr_list_rr(ldns_pkt_question(message), 0)) {
    response.question = LdnsPtr<char>(ldns_rdf2str(ldns_rr_owner(question))).get();
  }
  for (size_t i = 0; i < ldns_pkt_ancount(message); ++i) {
    const LdnsPtr<char> text(ldns_rr2str(ldns_rr_list_rr(ldns_pkt_answer(message), i)));
    response.answers.push_back(absl::StrReplaceAll(text.get(), {{"\t", " "}, {"\n", ""}}));
  }
  return response;
}

}  // namespace bramah::dns
