#include "net_real/tls/tls_identity.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/match.h"
#include "net_real/tls/certificate.h"
#include "net_real/tls/tls_name.h"

namespace bramah::net_real {

bool TlsIdentity::IsIn(const std::string& cell) const { return std::ranges::contains(cells, cell); }

// Nobody has two names: which of them would count would depend on who asks.
TlsIdentity IdentityOf(const X509* certificate) {
  using std::chrono::system_clock;
  TlsIdentity nobody;
  nobody.serial = SerialOf(certificate);
  nobody.end = EndOf(certificate).value_or(system_clock::time_point::min());
  nobody.begin = BeginOf(certificate).value_or(system_clock::time_point());
  TlsIdentity found = nobody;
  for (const std::string& uri : UrisOf(certificate)) {
    if (!absl::StartsWithIgnoreCase(uri, "bramah:")) continue;
    std::optional<TlsName> name = ParseTlsName(uri);
    if (!name.has_value()) return nobody;
    const bool first = found.cells.empty();
    if (!first && (name->replica != 0 || found.serves() || name->principal != found.principal)) return nobody;
    found.cells.push_back(std::move(name->cell));
    found.replica = name->replica;
    found.principal = std::move(name->principal);
    found.proxy = std::move(name->proxy);
  }
  return found;
}

// Every certificate of a chain has to be valid [RFC 5280 §6.1.3].
TlsIdentity IdentityOfChain(const STACK_OF(X509)* chain) {
  TlsIdentity identity = IdentityOf(sk_X509_value(chain, 0));
  const int length = sk_X509_num(chain);
  identity.authority = Sha256Of(sk_X509_value(chain, length - 1));
  for (int i = 1; i < length; ++i) {
    const X509* const issuer = sk_X509_value(chain, i);
    const auto end = EndOf(issuer).value_or(std::chrono::system_clock::time_point::min());
    identity.issuers_end = std::min(identity.issuers_end, end);
    if (end > identity.end) continue;  // A certificate that ends with its CA is capped by it, so renewing it does not help.
    identity.end = end;
    identity.begin = BeginOf(issuer).value_or(std::chrono::system_clock::time_point());
    identity.expiring_issuer = absl::CHexEscape(NameOfCa(issuer));
  }
  return identity;
}

}  // namespace bramah::net_real
