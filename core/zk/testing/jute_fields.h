// Requests and records for tests, written as lists of their fields.
#ifndef BRAMAH_CORE_ZK_TESTING_JUTE_FIELDS_H_
#define BRAMAH_CORE_ZK_TESTING_JUTE_FIELDS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <type_traits>

#include "core/zk/jute.h"
#include "core/zk/protocol.h"

namespace bramah::zk {

// Fields that are encoded already.
struct Fields {
  std::string bytes;
};

template <class Field>
void WriteField(const Field& field, std::string& bytes) {
  JuteWriter out(&bytes);
  if constexpr (std::is_same_v<Field, Fields>) {
    bytes += field.bytes;
  } else if constexpr (std::is_same_v<Field, bool>) {
    out.Bool(field);
  } else if constexpr (std::is_convertible_v<Field, std::string_view>) {
    out.Text(field);
  } else if constexpr (sizeof(Field) == sizeof(int64_t)) {
    out.Long(static_cast<int64_t>(field));
  } else {
    out.Int(static_cast<int32_t>(field));
  }
}

template <class... Field>
Fields Jute(const Field&... fields) {
  Fields all;
  (WriteField(fields, all.bytes), ...);
  return all;
}

// With its length.
template <class... Field>
std::string Framed(const Field&... fields) {
  return Jute(Jute(fields...).bytes).bytes;
}

inline Fields AclOf(std::string_view scheme, std::string_view id, int permissions = 31) {
  return Jute(1, permissions, scheme, id);
}
inline Fields OpenAcl() { return AclOf("world", "anyone"); }

inline std::string HandshakeFrame(uint64_t session = 0, std::string_view password = "", int timeout_ms = 4'000,
                                  int64_t seen = 0) {
  return Framed(0, seen, timeout_ms, session, password);
}

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_TESTING_JUTE_FIELDS_H_
