// Which connection an input is about, and which client a message that may travel through a proxy.
#ifndef BRAMAH_SIM_BASE_STREAM_H_
#define BRAMAH_SIM_BASE_STREAM_H_

#include "core/api/step.h"
#include "core/base/hash.h"
#include "core/base/ids.h"
#include "core/wire/kinds.h"

namespace bramah::sim {

// Returns true if the process dialled the connection, and false if it accepted it. Dialled connections have odd ids (ConnUp).
inline bool IsDialled(ConnId conn) { return conn.value() % 2 == 1; }

// The connection that an input is about; none if it is about none.
inline ConnId ConnOf(const Input& input) {
  if (const auto* up = std::get_if<ConnUp>(&input)) return up->conn;
  if (const auto* down = std::get_if<ConnDown>(&input)) return down->conn;
  const auto* const deliver = std::get_if<Deliver>(&input);
  return deliver == nullptr ? ConnId() : deliver->conn;
}

// `conn`, or for a Relay a number that stands for its channel on `conn`.
inline ConnId StreamOf(ConnId conn, const Message& message) {
  const auto* const relay = message.As<v1::Relay>();
  return relay == nullptr ? conn : ConnId(FoldHash(conn.value(), relay->channel()));
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_STREAM_H_
