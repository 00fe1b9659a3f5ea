#include "core/zk/store/acl.h"

#include <algorithm>

#include "core/base/bytes.h"

namespace bramah::zk {
namespace {

constexpr AclEntry kOpenToAll{Scheme::kWorld, kMayDoAll, "anyone"};

// Takes a decimal number of at most `most` from the front of `text`.
std::optional<uint32_t> TakeSmallNumber(std::string_view& text, uint32_t most) {
  const size_t digits = std::min(text.find_first_not_of("0123456789"), text.size());
  if (digits == 0 || digits > 3) return std::nullopt;
  uint32_t number = 0;
  for (const char digit : text.substr(0, digits)) number = 10 * number + static_cast<uint32_t>(digit - '0');
  text.remove_prefix(digits);
  return number <= most ? std::optional(number) : std::nullopt;
}

struct Subnet {
  uint32_t address = 0;
  uint32_t bits = 32;
};

std::optional<Subnet> ParseSubnet(std::string_view text) {
  Subnet subnet;
  for (int i = 0; i < 4; ++i) {
    if (i > 0 && !text.starts_with('.')) return std::nullopt;
    if (i > 0) text.remove_prefix(1);
    const std::optional<uint32_t> part = TakeSmallNumber(text, 255);
    if (!part.has_value()) return std::nullopt;
    subnet.address = subnet.address << 8 | *part;
  }
  if (text.starts_with('/')) {
    text.remove_prefix(1);
    const std::optional<uint32_t> bits = TakeSmallNumber(text, 32);
    if (!bits.has_value()) return std::nullopt;
    subnet.bits = *bits;
  }
  return text.empty() ? std::optional(subnet) : std::nullopt;
}

bool Matches(const AclEntry& entry, const AclEntry& identity) {
  if (entry.scheme != identity.scheme) return false;
  if (entry.scheme == Scheme::kIp) {
    const std::optional<Subnet> subnet = ParseSubnet(entry.id);
    const std::optional<Subnet> host = ParseSubnet(identity.id);
    return subnet.has_value() && host.has_value() && uint64_t{subnet->address ^ host->address} >> (32 - subnet->bits) == 0;
  }
  const bool common_name = entry.scheme == Scheme::kX509 && entry.id.starts_with("CN=");
  return entry.id == identity.id || (common_name && entry.id.substr(3) == identity.id);
}

// As ZooKeeper's: any text without a realm; with one, a Kerberos principal of one or two components.
bool IsSaslName(std::string_view name) {
  const size_t at = name.find('@');
  if (at == name.npos) return true;
  return name.find_first_of("/@", at + 1) == name.npos && std::count(name.begin(), name.end(), '/') <= 1;
}

void AppendEntry(const AclEntry& entry, std::string& list) {
  ByteWriter out(&list);
  out.U8(static_cast<uint8_t>(entry.scheme));
  out.U8(entry.permissions);
  out.Bytes(entry.id);
}

template <class Predicate>
bool AnyEntry(std::string_view list, const Predicate& holds) {
  for (ByteReader in(list); !in.rest().empty();) {
    AclEntry entry;
    entry.scheme = static_cast<Scheme>(in.U8());
    entry.permissions = in.U8();
    entry.id = in.Bytes();
    if (!in.ok()) return false;
    if (holds(entry)) return true;
  }
  return false;
}

bool HasEntry(std::string_view list, const AclEntry& wanted) {
  return AnyEntry(list, [&wanted](const AclEntry& entry) { return entry == wanted; });
}

}  // namespace

std::string_view SchemeName(Scheme scheme) {
  switch (scheme) {
    case Scheme::kWorld: return "world";
    case Scheme::kDigest: return "digest";
    case Scheme::kIp: return "ip";
    case Scheme::kX509: return "x509";
    case Scheme::kSuper: return "super";
    case Scheme::kSasl: return "sasl";
  }
  return "unknown";
}

std::optional<Scheme> SchemeNamed(std::string_view name) {
  for (const Scheme scheme : {Scheme::kWorld, Scheme::kDigest, Scheme::kIp, Scheme::kX509, Scheme::kSasl}) {
    if (SchemeName(scheme) == name) return scheme;
  }
  return std::nullopt;
}

bool IsValid(const AclEntry& entry) {
  switch (entry.scheme) {
    case Scheme::kWorld: return entry.id == kOpenToAll.id;
    case Scheme::kDigest: return std::count(entry.id.begin(), entry.id.end(), ':') == 1 && !entry.id.ends_with(':');
    case Scheme::kIp: return ParseSubnet(entry.id).has_value();
    case Scheme::kX509: return !entry.id.empty();
    case Scheme::kSasl: return IsSaslName(entry.id);
    case Scheme::kSuper: break;
  }
  return false;
}

std::optional<std::string> EncodeAcl(absl::Span<const AclEntry> entries) {
  if (entries.empty() || entries.size() > kAclEntriesMax) return std::nullopt;
  std::string acl;
  if (std::all_of(entries.begin(), entries.end(), [](const AclEntry& entry) { return entry == kOpenToAll; })) return acl;
  for (const AclEntry& entry : entries) {
    if (!HasEntry(acl, entry)) AppendEntry(entry, acl);
    if (!IsValid(entry) || acl.size() > kAclBytesMax) return std::nullopt;
  }
  return acl;
}

bool AddIdentity(Scheme scheme, std::string_view id, std::string& identities) {
  const AclEntry identity{scheme, 0, id};
  if (HasEntry(identities, identity)) return true;
  if (identities.size() + id.size() > kAclBytesMax || DecodeIdentities(identities).size() >= kIdentitiesMax) return false;
  AppendEntry(identity, identities);
  return true;
}

std::vector<AclEntry> DecodeIdentities(std::string_view identities) {
  std::vector<AclEntry> entries;
  AnyEntry(identities, [&entries](const AclEntry& entry) {
    entries.push_back(entry);
    return false;
  });
  return entries;
}

std::vector<AclEntry> DecodeAcl(std::string_view acl) { return acl.empty() ? std::vector{kOpenToAll} : DecodeIdentities(acl); }

bool Permits(std::string_view acl, uint8_t permissions, std::string_view identities) {
  const auto grants = [&](const AclEntry& entry) {
    if ((entry.permissions & permissions) == 0) return false;
    return entry.scheme == Scheme::kWorld ||
           AnyEntry(identities, [&entry](const AclEntry& identity) { return Matches(entry, identity); });
  };
  return acl.empty() || AnyEntry(acl, grants) ||
         AnyEntry(identities, [](const AclEntry& identity) { return identity.scheme == Scheme::kSuper; });
}

}  // namespace bramah::zk
