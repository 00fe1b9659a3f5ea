#include "core/wire/relay.h"

namespace bramah {

// Type and field of Relay; the most frequent first.
#define BRAMAH_RELAYED(X)             \
  X(Request, request)                 \
  X(Reply, reply)                     \
  X(KeepAlive, keep_alive)            \
  X(KeepAliveReply, keep_alive_reply) \
  X(Ping, ping)                       \
  X(CreateSession, create_session)    \
  X(Farewell, farewell)               \
  X(CreateSessionReply, create_session_reply)

void Wrap(const Message& message, v1::Relay& relay) {
#define BRAMAH_WRAP(Type, field) \
  if (const auto* const body = message.As<v1::Type>()) return relay.mutable_##field()->CopyFrom(*body);
  BRAMAH_RELAYED(BRAMAH_WRAP)
#undef BRAMAH_WRAP
  if (const auto* const whole = message.As<v1::Relay>()) relay.MergeFrom(*whole);
}

Message Unwrap(const v1::Relay& relay) {
#define BRAMAH_UNWRAP(Type, field) \
  if (relay.has_##field()) return {MessageKind::k##Type, &relay.field()};
  BRAMAH_RELAYED(BRAMAH_UNWRAP)
#undef BRAMAH_UNWRAP
  return {};
}

#undef BRAMAH_RELAYED

}  // namespace bramah
