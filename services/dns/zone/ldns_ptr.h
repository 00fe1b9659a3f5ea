// Owning pointers to the objects of ldns, and its fields as bytes.
#ifndef BRAMAH_SERVICES_DNS_ZONE_LDNS_PTR_H_
#define BRAMAH_SERVICES_DNS_ZONE_LDNS_PTR_H_

#include <cstdlib>
#include <memory>
#include <string_view>

#define HAVE_STDBOOL_H 1  // or ldns redefines bool, true and false
#include "ldns/ldns.h"

namespace bramah::dns {

struct LdnsFree {
  void operator()(ldns_rdf* field) const { ldns_rdf_deep_free(field); }
  void operator()(ldns_rr* record) const { ldns_rr_free(record); }
  void operator()(ldns_pkt* message) const { ldns_pkt_free(message); }
  void operator()(ldns_buffer* buffer) const { ldns_buffer_free(buffer); }
  void operator()(char* text) const { free(text); }
};

template <class T>
using LdnsPtr = std::unique_ptr<T, LdnsFree>;

// As in a message. Valid as long as `field`.
inline std::string_view BytesOf(const ldns_rdf* field) {
  return {reinterpret_cast<const char*>(ldns_rdf_data(field)), ldns_rdf_size(field)};
}

// The caller owns the result.
inline ldns_rdf* NewField(ldns_rdf_type type, std::string_view bytes) {
  return ldns_rdf_new_frm_data(type, bytes.size(), bytes.data());
}

}  // namespace bramah::dns

#endif  // BRAMAH_SERVICES_DNS_ZONE_LDNS_PTR_H_
