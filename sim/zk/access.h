// Who a simulated ZooKeeper client is, and what an ACL lets it do; written without the core's code.
#ifndef BRAMAH_SIM_ZK_ACCESS_H_
#define BRAMAH_SIM_ZK_ACCESS_H_

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace bramah::sim {

struct ZkAclEntry {
  enum Permission : uint8_t { kRead = 1, kWrite = 2, kCreate = 4, kDelete = 8, kAdminister = 16, kAll = 31 };
  std::string scheme;
  std::string id;
  int32_t permissions = kAll;
  friend bool operator==(const ZkAclEntry&, const ZkAclEntry&) = default;
};
// Empty: everyone may do everything.
using ZkAcl = std::vector<ZkAclEntry>;

// The entries that clients send although no ACL may have them. One without a scheme stands for a list without entries.
inline constexpr std::string_view kZkInvalidIds[] = {
    ":",          "other:anyone", "super:z1",  "world:z1",   "digest:user",   "digest:user:",   "digest:a:b:c", "x509:",
    "sasl:a@b@c", "sasl:a/b/c@d", "ip:10.0.0", "ip:10.0..1", "ip:10.0.0.256", "ip:10.0.0.1/33", "ip:10.0.0.1x", "ip:10.0.0-1"};

// Of every client that authenticates.
inline constexpr std::string_view kZkCredentials = "user:password";
std::string ZkDigestId();
// What simulated replicas and clients use for SHA-1: any hash will do.
std::string SimulatedSha1(std::string_view bytes);
// Of the ZooKeeper client of "cM".
std::string ZkPrincipalOf(uint32_t number);
std::string ZkAddressOf(uint32_t number);
std::string ZkSaslNameOf(uint32_t number);

// The identities and rights of one connection of a client.
struct ZkCaller {
  // In the order in which the connection got them.
  std::vector<ZkAclEntry> Identities() const;
  // Whether it has one of `permissions`.
  bool May(int32_t permissions, const ZkAcl& acl) const;

  uint32_t number = 0;
  bool certified = false;
  bool superuser = false;
  bool authenticated = false;  // by `digest`
  bool sasl = false;
  std::string super_login = {};  // Logging in as this "scheme:id" makes it a superuser.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_ACCESS_H_
