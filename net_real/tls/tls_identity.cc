#include "net_real/tls/tls_identity.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "net_real/tls/certificate.h"
#include "net_real/tls/tls_name.h"

namespace bramah::net_real {

bool TlsIdentity::IsIn(const std::string& cell) const { return std::find(cells.begin(), cells.end(), cell) != cells.end(); }

// Nobody has two names: which of them would count would depend on who asks.
TlsIdentity IdentityOf(const X509* certificate) {
  using std::chrono::system_clock;
  TlsIdentity nobody;
  nobody.serial = SerialOf(certificate);
  nobody.end = EndOf(certificate).value_or(system_clock::time_point::min());
  TlsIdentity found = nobody;
  for (const std::string& uri : UrisOf(certificate)) {
    std::optional<TlsName> name = ParseTlsName(uri);
    if (!name.has_value()) return nobody;
    const bool first = found.cells.empty();
    if (!first && (name->replica != 0 || found.replica != 0 || name->principal != found.principal)) return nobody;
    found.cells.push_back(std::move(name->cell));
    found.replica = name->replica;
    found.principal = std::move(name->principal);
  }
  return found;
}

}  // namespace bramah::net_real
