// Who is at the other end of a connection, as his certificate proves, and what he may therefore say of himself.
#ifndef BRAMAH_CORE_API_PROVEN_H_
#define BRAMAH_CORE_API_PROVEN_H_

#include <cstdint>
#include <string_view>

#include "core/base/ids.h"
#include "core/wire/wire.pb.h"

namespace bramah {

// A certificate with this id is valid for every replica of its cell [D-128].
inline constexpr ReplicaId kAnyReplica{UINT32_MAX};

// A replica, a principal or a proxy; only one of them.
struct Proven {
  ReplicaId replica;  // none: a principal or a proxy
  std::string_view principal;
  std::string_view proxy = {};  // its name
};

// Whether that one may greet with `hello`: a replica with its own number, whoever dialled, a client with its own principal, and a
// proxy with its own name. Null: the connection proves nothing, and everybody is believed.
bool MaySay(const Proven* proven, const v1::Hello& hello);

}  // namespace bramah

#endif  // BRAMAH_CORE_API_PROVEN_H_
