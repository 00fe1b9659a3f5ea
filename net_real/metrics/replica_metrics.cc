#include "net_real/metrics/replica_metrics.h"

namespace bramah::net_real {

void Tally::Hear(const Message& message) {
  if (message.kind == MessageKind::kKeepAlive) ++keepalives;
  if (message.kind == MessageKind::kCreateSession) ++requests[v1::CREATE_SESSION];
  const auto* const request = message.As<v1::Request>();
  if (request == nullptr) return;
  const v1::CommandKind kind = request->command().kind();
  ++requests[v1::CommandKind_IsValid(kind) ? kind : v1::NONE];
}

}  // namespace bramah::net_real
