// The messages of a client and for it, as they travel between a proxy and the master.
#ifndef BRAMAH_CORE_WIRE_RELAY_H_
#define BRAMAH_CORE_WIRE_RELAY_H_

#include "core/wire/kinds.h"
#include "core/wire/wire.pb.h"

namespace bramah {

// Copies `message` into `relay`; a Relay is merged into it. Does nothing for a kind that no Relay carries.
void Wrap(const Message& message, v1::Relay& relay);

// The message that `relay` carries, borrowed from it; of kind kNone if there is none.
Message Unwrap(const v1::Relay& relay);

// The same of a Relay; any other message is returned as it is.
inline Message Unwrapped(const Message& message) {
  const auto* const relay = message.As<v1::Relay>();
  return relay == nullptr ? message : Unwrap(*relay);
}

}  // namespace bramah

#endif  // BRAMAH_CORE_WIRE_RELAY_H_
