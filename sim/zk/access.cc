#include "sim/zk/access.h"

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "core/base/hash.h"

namespace bramah::sim {

std::string ZkDigestId() { return "user:" + absl::Base64Escape(SimulatedSha1(kZkCredentials)); }

std::string SimulatedSha1(std::string_view bytes) { return absl::StrCat(Hash64(bytes)); }

std::string ZkPrincipalOf(uint32_t number) { return absl::StrCat("z", number); }

std::string ZkAddressOf(uint32_t number) { return absl::StrCat("10.0.0.", number % 256); }

std::string ZkSaslNameOf(uint32_t number) { return absl::StrCat("s", number); }

std::vector<ZkAclEntry> ZkCaller::Identities() const {
  std::vector<ZkAclEntry> identities = {{"ip", ZkAddressOf(number)}};
  if (certified) identities.push_back({"x509", ZkPrincipalOf(number)});
  if (superuser) identities.push_back({"super", ZkPrincipalOf(number)});
  if (sasl) identities.push_back({"sasl", ZkSaslNameOf(number)});
  if (authenticated) identities.push_back({"digest", ZkDigestId()});
  return identities;
}

// Simulated clients name only subnets of two addresses.
bool ZkCaller::May(int32_t permissions, const ZkAcl& acl) const {
  for (const ZkAclEntry& entry : acl) {
    if ((entry.permissions & permissions) == 0) continue;
    if (entry.scheme == "world" || entry.id == ZkAddressOf(number / 2 * 2) + "/31") return true;
    for (const ZkAclEntry& identity : Identities()) {
      if (entry.scheme == identity.scheme && (entry.id == identity.id || entry.id == "CN=" + identity.id)) return true;
    }
  }
  return acl.empty() || superuser;
}

}  // namespace bramah::sim
