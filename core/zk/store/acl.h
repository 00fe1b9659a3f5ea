// ZooKeeper's access control. Each znode has a list of entries, which is not inherited; each connection has a list of identities.
//
// Both kinds of list have one encoding, in memory, in the log and in snapshots: for each entry a u8 scheme, a u8 of permissions
// and the id as a u32 length and bytes. Identities have no permissions. The ACL `world:anyone:rwcda` is encoded as nothing.
#ifndef BRAMAH_CORE_ZK_STORE_ACL_H_
#define BRAMAH_CORE_ZK_STORE_ACL_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/types/span.h"

namespace bramah::zk {

// Bits of AclEntry::permissions.
inline constexpr uint8_t kMayRead = 1;
inline constexpr uint8_t kMayWrite = 2;
inline constexpr uint8_t kMayCreate = 4;  // children
inline constexpr uint8_t kMayDelete = 8;  // children
inline constexpr uint8_t kMayAdminister = 16;
inline constexpr uint8_t kMayDoAll = 31;

// Each access compares every entry with every identity.
inline constexpr size_t kAclEntriesMax = 256;
inline constexpr size_t kIdentitiesMax = 32;
// Of either list, encoded.
inline constexpr size_t kAclBytesMax = 16 << 10;

// The numbers are part of the formats.
enum class Scheme : uint8_t {
  kWorld = 1,   // "anyone"
  kDigest = 2,  // "user:" and the Base64 of the SHA-1 of "user:password"
  kIp = 3,      // an IPv4 address; in an ACL it may have "/bits"
  kX509 = 4,    // the principal of a certificate; in an ACL it may have "CN=" before it
  kSuper = 5,   // only an identity: no ACL restricts it
  kSasl = 6,    // the name that a client has proved by SASL
};

struct AclEntry {
  Scheme scheme = Scheme::kWorld;
  uint8_t permissions = 0;
  std::string_view id;
  friend bool operator==(const AclEntry&, const AclEntry&) = default;
};

// "digest"; and back, for the schemes that an ACL may have.
std::string_view SchemeName(Scheme scheme);
std::optional<Scheme> SchemeNamed(std::string_view name);

// Whether an ACL may have this entry.
bool IsValid(const AclEntry& entry);

// Leaves out repeated entries. Nothing if the list is empty, too long, or has an entry that is not valid.
std::optional<std::string> EncodeAcl(absl::Span<const AclEntry> entries);
// Adds an identity unless it is there. False if the list would be too long.
bool AddIdentity(Scheme scheme, std::string_view id, std::string& identities);

// The entries of either list, borrowed from it. Total: it stops at bytes that are no entry.
std::vector<AclEntry> DecodeAcl(std::string_view acl);
std::vector<AclEntry> DecodeIdentities(std::string_view identities);

// Whether `acl` gives one of `permissions` to one of `identities`.
bool Permits(std::string_view acl, uint8_t permissions, std::string_view identities);

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_STORE_ACL_H_
