#include "core/zk/import/importer.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/zk/protocol.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

// Clients read zxids as signed, and the cell needs incarnations above this one's upper 16 bits.
constexpr uint64_t kImportedZxidMax = uint64_t{0x7f00} << 48;
// Of a setData request without its path and data: xid, opcode, two lengths and the version.
constexpr size_t kSetDataOverheadBytes = 20;
// A restored cell waits so long before it serves.
constexpr uint32_t kOpeningWaitMs = 60'000;

// Counts the znodes for which the same thing has to be said, so that it is said once.
class ZnodeWarnings {
 public:
  void Add(const Problem& what, const std::string& path) {
    ++found_.try_emplace(what.cause, Found{what.remedy, path}).first->second.count;
  }

  // Each cause is `before`, the znodes, ": ", and the cause that was added.
  void AppendTo(std::vector<Problem>& warnings, const char* before) const {
    for (const auto& [cause, found] : found_) {
      const std::string more = found.count > 1 ? absl::StrCat(" and ", found.count - 1, " more") : "";
      warnings.push_back({absl::StrCat(before, found.first, more, ": ", cause), found.remedy});
    }
  }

 private:
  struct Found {
    std::string remedy;
    std::string first;
    size_t count = 0;
  };
  std::map<std::string, Found> found_;
};

// Whether a cell has this znode of /zookeeper too, as far as clients rely on it.
bool IsAsInNewCell(const std::string& path, const ServerNode& node, const StoredAcl& acl) {
  const bool plain = (path == "/zookeeper" || path == "/zookeeper/quota") && acl.encoded.empty();
  return (plain || path == "/zookeeper/config") && node.record.data.empty();
}

void AddNeeds(const std::string& path, const Record& record, const StoredAcl& acl, Needs& needs) {
  needs.ttl_znodes += record.ttl_ms != 0 ? 1 : 0;
  needs.sasl_znodes += acl.has_sasl ? 1 : 0;
  needs.x509_znodes += acl.has_x509 ? 1 : 0;
  needs.request_bytes = std::max(needs.request_bytes, kSetDataOverheadBytes + path.size() + record.data.size());
}

}  // namespace

Importer::Importer(const Options& options) : options_(options), tree_(options.crc32) {
  for (const char* const path : {"/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"}) tree_.Put(path, {});
}

std::optional<Problem> Importer::ProblemOf(const std::string& path, const ServerNode& node, const Store& store,
                                           const Room& room) const {
  if (!IsZnodePath(path)) return Problem{"its path is invalid, longer than 16 KiB or deeper than 255 levels", "delete the znode"};
  const Znode* const parent = store.tree().Find(ParentOf(path));
  if (parent == nullptr) return Problem{"it has no parent", "import another server's directory"};
  if (parent->child_count() == room.children) {
    return Problem{absl::StrCat("its parent has more than ", room.children, " children"), "spread them over several znodes"};
  }
  if (node.record.data.size() > kRequestBytesMax) return Problem{"it has more than 16 MiB of data", "shorten it"};
  return node.acl == AclTable::kMissing && options_.accept_lost_acls ? std::nullopt : acls_[node.acl].problem;
}

void Importer::CheckHistory() {
  if (snapshot_reaches_ > zxid_) {
    problems_.push_back({absl::StrCat("the snapshot contains changes from transactions up to ", ZxidText(snapshot_reaches_),
                                      ", but the logs end at ", ZxidText(zxid_)),
                         "copy all files of dataLogDir"});
  } else if (verifier_.mismatch().has_value() && options_.accept_mismatch) {
    warnings_.push_back({*verifier_.mismatch(), "the import may lack changes, so compare the cell with ZooKeeper"});
  } else if (verifier_.mismatch().has_value()) {
    problems_.push_back({*verifier_.mismatch() + ", so changes before it are missing or wrong",
                         "copy all files, or import another server's directory; --accept-mismatch imports it as it is"});
  }
  if (zxid_ >= kImportedZxidMax) problems_.push_back({"the last zxid is too large", "import another server's directory"});
  for (Problem& warning : verifier_.Warnings()) warnings_.push_back(std::move(warning));
  uint32_t longest_ms = 0;
  for (const auto& [session, timeout_ms] : sessions_) longest_ms = std::max(longest_ms, timeout_ms);
  if (longest_ms > kOpeningWaitMs) {
    warnings_.push_back({absl::StrCat("a session with a timeout of ", longest_ms, " ms was open, and its client may rely on it"),
                         "stop all clients, or start the cell no sooner than that after ZooKeeper has stopped"});
  }
}

void Importer::MoveZnodes(const Room& room, Imported& imported) {
  ZnodeWarnings unmatched, unusual;
  while (auto first = tree_.TakeFirst()) {
    auto& [path, node] = *first;
    const StoredAcl& acl = acls_[node.acl];
    if (path == "/zookeeper" || IsServersOwn(path)) {
      if (!IsAsInNewCell(path, node, acl)) imported.reserved.push_back(path);
      if (path.starts_with("/zookeeper/quota/") && NameOf(path) == "zookeeper_limits")
        unusual.Add({"quotas are left out", "a cell has only its own limits"}, path);
      continue;
    }
    const std::optional<Problem> problem = ProblemOf(path, node, imported.store, room);
    if (problem.has_value()) problems_.push_back({"znode " + path + ": " + problem->cause, problem->remedy});
    if (!IsZnodePath(path) || imported.store.tree().Find(ParentOf(path)) == nullptr) continue;
    for (const Problem& entry : acl.unmatched) unmatched.Add(entry, path);
    if (node.acl == AclTable::kMissing) unusual.Add({"its ACL is lost", "set one as the --zookeeper-superuser"}, path);
    AddNeeds(path, node.record, acl, imported.needs);
    const uint64_t owner = std::exchange(node.record.owner, SessionId()).value();
    if (node.record.ttl_ms != 0 && owner < kTtlOwner) {
      unusual.Add({"the owner is not a session, and is taken for a TTL of ZooKeeper 3.5.3", "delete it if it was ephemeral"},
                  path);
    }
    node.record.container = owner == kContainerOwner && path != "/";
    node.record.acl = acl.encoded;
    imported.store.Import(path, std::move(node.record));
  }
  unmatched.AppendTo(imported.warnings, "no client can match an entry in the ACL of ");
  unusual.AppendTo(imported.warnings, "znode ");
}

std::optional<Imported> Importer::Finish(const Room& room) {
  if (problems_.empty()) CheckHistory();
  if (!problems_.empty()) return std::nullopt;
  Imported imported{.server_zxid = zxid_,
                    .verified = verifier_.verified(),
                    .needs = needs_,
                    .sessions = sessions_.size(),
                    .ephemerals = tree_.Ephemerals(),
                    .warnings = std::move(warnings_)};
  imported.zxid = Position(zxid_ + (imported.ephemerals.empty() ? 0 : 1));
  for (const std::string& path : imported.ephemerals) Delete(imported.zxid.value(), path);
  MoveZnodes(room, imported);
  if (imported.store.tree().bytes() > room.bytes) {
    problems_.push_back(
        Problem{absl::StrCat("the znodes have more than ", room.bytes >> 20, " MiB of names and data"), "delete some"});
  }
  return problems_.empty() ? std::optional(std::move(imported)) : std::nullopt;
}

}  // namespace bramah::zk
