// Hosts that lead to the machine that dials them. Every check of a written address uses this one classification.
#ifndef BRAMAH_CORE_API_HOST_H_
#define BRAMAH_CORE_API_HOST_H_

#include <cstdint>
#include <string_view>

namespace bramah {

enum class HostKind : uint8_t {
  kLoopback,  // 127.0.0.0/8, ::1, and localhost with the names below it (RFC 6761)
  kWildcard,  // 0.0.0.0 and ::
  kOther,
};

// Classifies a host name or an address, with or without brackets, by its text alone. Names are not resolved.
HostKind KindOfHost(std::string_view host);

}  // namespace bramah

#endif  // BRAMAH_CORE_API_HOST_H_
