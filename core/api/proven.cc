#include "core/api/proven.h"

namespace bramah {

bool MaySay(const Proven* proven, const v1::Hello& hello) {
  if (proven == nullptr) return true;
  if (!hello.proxy().empty() || !proven->proxy.empty()) return hello.role() != v1::Hello::PEER && hello.proxy() == proven->proxy;
  if (hello.role() == v1::Hello::CLIENT) return !proven->replica && hello.principal() == proven->principal;
  if (hello.role() == v1::Hello::ASKER || proven->replica == kAnyReplica) return static_cast<bool>(proven->replica);
  return proven->replica && proven->replica == ReplicaId(hello.member());
}

}  // namespace bramah
