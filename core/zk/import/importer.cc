#include "core/zk/import/importer.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/zk/protocol.h"
#include "core/zk/store/acl.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

// Clients read zxids as signed, and the cell needs incarnations above this one's upper 16 bits.
constexpr uint64_t kImportedZxidMax = uint64_t{0x7f00} << 48;

}  // namespace

// An empty list admits everybody in ZooKeeper.
size_t Importer::ReadAcl(JuteReader& in) {
  const std::string_view before = in.rest();
  std::vector<AclEntry> entries;
  StoredAcl acl;
  for (size_t left = in.Count(); left > 0; --left) {
    const auto permissions = static_cast<uint8_t>(in.Int() & kMayDoAll);
    const std::string_view name = in.Text();
    const std::optional<Scheme> scheme = SchemeNamed(name);
    entries.push_back({scheme.value_or(Scheme::kWorld), permissions, in.Text()});
    if (!scheme.has_value())
      acl.problem = Problem{"its ACL has the scheme '" + std::string(name) + "'", "change it to world, digest, ip or x509"};
  }
  const auto [known, is_new] =
      acl_numbers_.try_emplace(std::string(before.substr(0, before.size() - in.rest().size())), acls_.size());
  if (!is_new) return known->second;
  const std::optional<std::string> encoded = entries.empty() ? "" : EncodeAcl(entries);
  if (!encoded.has_value() && !acl.problem.has_value())
    acl.problem = Problem{"its ACL is invalid or has more than 256 entries", "change it"};
  acl.encoded = Blob(encoded.value_or(""));
  acls_.push_back(std::move(acl));
  return known->second;
}

Importer::Node* Importer::Find(std::string_view path) {
  const auto node = nodes_.find(path);
  return node == nodes_.end() ? nullptr : &node->second;
}

void Importer::Put(std::string_view path, Node node) {
  if (node.record.owner && node.record.owner != kContainerOwner) owned_.emplace(node.record.owner.value(), path);
  nodes_.insert_or_assign(std::string(path), std::move(node));
}

std::optional<Problem> Importer::ProblemOf(const std::string& path, const Node& node, const Store& store,
                                           const Room& room) const {
  if (!IsZnodePath(path)) return Problem{"its path is invalid, longer than 16 KiB or deeper than 255 levels", "delete the znode"};
  const Znode* const parent = store.tree().Find(ParentOf(path));
  if (parent == nullptr) return Problem{"it has no parent", "import another server's directory"};
  if (parent->child_count() == room.children) {
    return Problem{absl::StrCat("its parent has more than ", room.children, " children"), "spread them over several znodes"};
  }
  if (node.record.owner.value() >> 40 == kTtlOwner.value() >> 40)
    return Problem{"it has a TTL", "delete it, or create it without one"};
  if (node.record.data.size() > kRequestBytesDefault) return Problem{"it has 1 MiB of data or more", "shorten it"};
  return acls_[node.acl].problem;
}

std::optional<Imported> Importer::Finish(const Room& room) {
  if (problems_.empty() && snapshot_reaches_ > zxid_) {
    problems_.push_back({absl::StrCat("the snapshot contains changes from transactions up to 0x", absl::Hex(snapshot_reaches_),
                                      ", but the logs end at 0x", absl::Hex(zxid_)),
                         "copy all files of dataLogDir"});
  }
  if (zxid_ >= kImportedZxidMax) problems_.push_back({"the last zxid is too large", "import another server's directory"});
  if (!problems_.empty()) return std::nullopt;
  Imported imported{Store(), Position(zxid_), 0, std::move(warnings_)};
  for (const auto& [session, path] : owned_) {
    const Node* const node = Find(path);
    if (node == nullptr || node->record.owner.value() != session || session >> 40 == kTtlOwner.value() >> 40) continue;
    imported.zxid = Position(zxid_ + 1);
    Delete(zxid_ + 1, path);
    ++imported.ephemerals_left_out;
  }
  bool has_quotas = false;
  for (auto at = nodes_.begin(); at != nodes_.end(); at = nodes_.erase(at)) {
    auto& [path, node] = *at;
    has_quotas = has_quotas || path.starts_with("/zookeeper/quota/");
    if (path == "/zookeeper" || path.starts_with("/zookeeper/")) continue;
    const std::optional<Problem> problem = ProblemOf(path, node, imported.store, room);
    if (problem.has_value()) problems_.push_back({"znode " + path + ": " + problem->cause, problem->remedy});
    if (!IsZnodePath(path) || imported.store.tree().Find(ParentOf(path)) == nullptr) continue;
    node.record.container = std::exchange(node.record.owner, SessionId()) == kContainerOwner && path != "/";
    node.record.acl = acls_[node.acl].encoded;
    imported.store.Import(path, std::move(node.record));
  }
  if (has_quotas) imported.warnings.push_back({"the quotas in /zookeeper/quota were left out", "a cell has only its own limits"});
  if (imported.store.tree().bytes() > room.bytes) {
    problems_.push_back(
        Problem{absl::StrCat("the znodes have more than ", room.bytes >> 20, " MiB of names and data"), "delete some"});
  }
  return problems_.empty() ? std::optional(std::move(imported)) : std::nullopt;
}

}  // namespace bramah::zk
