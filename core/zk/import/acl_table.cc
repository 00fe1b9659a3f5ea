#include "core/zk/import/acl_table.h"

#include "core/zk/store/acl.h"

namespace bramah::zk {
namespace {

constexpr size_t kSha1Base64Bytes = 27;  // and one of padding

// The hash of a password is never printed.
std::string EntryText(const AclEntry& entry) {
  const std::string_view id = entry.scheme == Scheme::kDigest ? entry.id.substr(0, entry.id.find(':')) : entry.id;
  return std::string(SchemeName(entry.scheme)) + ":" + std::string(id);
}

std::optional<Problem> WhyUnmatched(const AclEntry& entry) {
  if (entry.scheme == Scheme::kX509 && entry.id.find('=', entry.id.starts_with("CN=") ? 3 : 0) != entry.id.npos) {
    return Problem{EntryText(entry) + " is a whole subject", "add x509:CN=NAME with the name of the client's principal"};
  }
  const std::string_view hash = entry.id.substr(entry.id.find(':') + 1);
  if (entry.scheme == Scheme::kDigest && (hash.size() != kSha1Base64Bytes + 1 || hash.find('=') != kSha1Base64Bytes)) {
    return Problem{EntryText(entry) + " is not a SHA-1 digest", "add the SHA-1 digest of the same password"};
  }
  return std::nullopt;
}

// An empty list admits everybody in ZooKeeper.
StoredAcl ConvertStoredAcl(std::string_view stored) {
  JuteReader in(stored);
  std::vector<AclEntry> entries;
  StoredAcl acl;
  for (size_t left = in.Count(); left > 0; --left) {
    const auto permissions = static_cast<uint8_t>(in.Int() & kMayDoAll);
    const std::string_view name = in.Text();
    const std::optional<Scheme> scheme = SchemeNamed(name);
    const AclEntry entry{scheme.value_or(Scheme::kWorld), permissions, in.Text()};
    entries.push_back(entry);
    if (!scheme.has_value()) {
      acl.problem = Problem{"its ACL has the scheme '" + std::string(name) + "'", "change it to world, digest, ip, sasl or x509"};
    } else if (!IsValid(entry)) {
      acl.problem = Problem{"its ACL has the entry " + EntryText(entry) + ", which a cell does not accept", "change it"};
    } else if (const std::optional<Problem> why = WhyUnmatched(entry); why.has_value()) {
      acl.unmatched.push_back(*why);
    }
    acl.has_sasl = acl.has_sasl || entry.scheme == Scheme::kSasl;
    acl.has_x509 = acl.has_x509 || entry.scheme == Scheme::kX509;
  }
  const std::optional<std::string> encoded = entries.empty() ? "" : EncodeAcl(entries);
  if (!encoded.has_value() && !acl.problem.has_value())
    acl.problem = Problem{"its ACL has more than 256 entries or 16 KiB", "shorten it"};
  acl.encoded = Blob(encoded.value_or(""));
  return acl;
}

}  // namespace

std::string_view TakeStoredAcl(JuteReader& in) {
  const std::string_view before = in.rest();
  for (size_t left = in.Count(); left > 0 && in.ok(); --left) {
    in.Int();
    in.Text();
    in.Text();
  }
  return before.substr(0, before.size() - in.rest().size());
}

AclTable::AclTable() : acls_(2) {
  acls_[kMissing].encoded = Blob(EncodeAcl({{Scheme::kWorld, 0, "anyone"}}).value_or(""));
  acls_[kMissing].problem = Problem{"the snapshot lacks its ACL",
                                    "import another server's directory; --accept-lost-acls imports it for a superuser alone"};
}

size_t AclTable::Add(std::string_view stored) {
  if (const auto known = numbers_.find(stored); known != numbers_.end()) return known->second;
  numbers_.emplace(stored, acls_.size());
  acls_.push_back(ConvertStoredAcl(stored));
  return acls_.size() - 1;
}

}  // namespace bramah::zk
