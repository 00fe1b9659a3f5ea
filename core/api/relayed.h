// What a client may send through a proxy. The proxy checks it, and the master checks it again.
#ifndef BRAMAH_CORE_API_RELAYED_H_
#define BRAMAH_CORE_API_RELAYED_H_

#include "core/api/command_kinds.h"
#include "core/wire/kinds.h"

namespace bramah {

inline bool PassesProxy(v1::CommandKind kind) { return !Has(kind, Trait::kOfOperators) && RowOf(kind).right != Right::kOperate; }

// Cause and remedy, for the Farewell of a client that has sent something else.
inline constexpr char kNotRelayed[] = "a proxy does not relay status requests, backups or operators' commands; name replicas";

inline bool PassesProxy(const Message& message) {
  if (const auto* const request = message.As<v1::Request>()) return PassesProxy(request->command().kind());
  return message.kind == MessageKind::kKeepAlive || message.kind == MessageKind::kPing ||
         message.kind == MessageKind::kCreateSession;
}

}  // namespace bramah

#endif  // BRAMAH_CORE_API_RELAYED_H_
