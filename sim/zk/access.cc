#include "sim/zk/access.h"

#include <algorithm>
#include <bitset>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "core/base/hash.h"

namespace bramah::sim {
namespace {

// Returns the bits that all addresses of the subnet begin with.
std::string ZkSubnetBits(const std::string& subnet) {
  const std::vector<std::string> numbers = absl::StrSplit(subnet, absl::ByAnyChar("./"));
  std::string bits;
  for (size_t i = 0; i < 4; ++i) bits += std::bitset<8>(std::stoul(numbers.at(i))).to_string();
  return bits.substr(0, numbers.size() > 4 ? std::stoul(numbers[4]) : 32);
}

}  // namespace

std::string ZkDigestId() { return "user:" + absl::Base64Escape(SimulatedSha1(kZkCredentials)); }

std::string SimulatedSha1(std::string_view bytes) { return absl::StrCat(Hash64(bytes)); }

std::string ZkPrincipalOf(uint32_t number) { return absl::StrCat("z", number); }

std::string ZkAddressOf(uint32_t number) { return absl::StrCat("10.0.0.", number % 256); }

std::string ZkSaslNameOf(uint32_t number) { return absl::StrCat("s", number); }

std::vector<ZkAclEntry> ZkCaller::Identities() const {
  std::vector<ZkAclEntry> identities = {{"ip", ZkAddressOf(number)}};
  if (certified) identities.push_back({"x509", ZkPrincipalOf(number)});
  if (superuser) identities.push_back({"super", ZkPrincipalOf(number)});
  const auto log_in = [&](const std::string& scheme, const std::string& id) {
    identities.push_back({scheme, id});
    if (super_login == scheme + ":" + id) identities.push_back({"super", ""});
  };
  if (sasl) log_in("sasl", ZkSaslNameOf(number));
  if (authenticated) log_in("digest", ZkDigestId());
  return identities;
}

bool ZkCaller::May(int32_t permissions, const ZkAcl& acl) const {
  for (const ZkAclEntry& entry : acl) {
    if ((entry.permissions & permissions) == 0) continue;
    if (entry.scheme == "world") return true;
    for (const ZkAclEntry& identity : Identities()) {
      if (entry.scheme != identity.scheme) continue;
      if (entry.id == identity.id || (entry.scheme == "x509" && entry.id == "CN=" + identity.id)) return true;
      if (entry.scheme == "ip" && ZkSubnetBits(identity.id).starts_with(ZkSubnetBits(entry.id))) return true;
    }
  }
  return acl.empty() || std::ranges::any_of(Identities(), [](const ZkAclEntry& own) { return own.scheme == "super"; });
}

}  // namespace bramah::sim
