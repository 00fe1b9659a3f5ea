// A transaction of ZooKeeper: a header, a body by its type, and since 3.6 the digest of the tree after it.
#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/zk/import/importer.h"
#include "core/zk/protocol.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

// Types of transactions that are not requests.
constexpr int32_t kCreateSessionType = -10;
constexpr int32_t kDeleteContainerType = 20;

// The lower half counts from 1 in each epoch.
bool Follows(uint64_t zxid, uint64_t before) {
  return zxid == before + 1 || (zxid >> 32 > before >> 32 && (zxid & UINT32_MAX) == 1);
}

}  // namespace

std::optional<Problem> Importer::Replay(std::string_view file, uint64_t offset, std::string_view record) {
  JuteReader in(record);
  Header header;
  header.session = static_cast<uint64_t>(in.Long());
  in.Int();  // the client's xid
  const auto zxid = static_cast<uint64_t>(in.Long());
  header.place = {file, offset, zxid};
  header.time = in.Long();
  const int32_t type = in.Int();
  if (!in.ok()) return Problem{"a transaction is too short", "import another server's directory"};
  if (zxid <= snapshot_zxid_ && zxid_ == snapshot_zxid_) return std::nullopt;
  if (!Follows(zxid, zxid_)) {
    return Problem{
        absl::StrCat("zxid ", ZxidText(zxid), " follows ", ZxidText(zxid_), ", so transactions are missing or out of order"),
        "copy all files, or import another server's directory"};
  }
  verifier_.OnTransaction(header.place, std::exchange(zxid_, zxid));
  std::optional<Problem> problem =
      type == static_cast<int32_t>(OpCode::kMulti) ? ApplyMulti(header, in) : Apply(header, type, in);
  if (problem.has_value()) return problem;
  CheckSnapshotDigest();
  const int32_t digest_version = in.Int();
  const auto digest = static_cast<uint64_t>(in.Long());
  if (in.ok() && digest_version == kTreeDigestVersion) verifier_.CheckDigest(header.place, tree_, digest);
  return std::nullopt;
}

// One that failed is logged with its first parts intact.
std::optional<Problem> Importer::ApplyMulti(const Header& header, JuteReader& in) {
  std::vector<std::pair<int32_t, std::string_view>> parts;
  bool failed = false;
  for (size_t left = in.Count(); left > 0; --left) {
    const int32_t type = in.Int();
    parts.emplace_back(type, in.Text());
    failed = failed || type == static_cast<int32_t>(OpCode::kError);
  }
  if (!in.ok()) return Problem{"a multi is too short", "import another server's directory"};
  if (failed) return std::nullopt;
  for (const auto& [type, body] : parts) {
    JuteReader part(body);
    if (std::optional<Problem> problem = Apply(header, type, part); problem.has_value()) return problem;
  }
  return std::nullopt;
}

// Every case consumes the whole body, because the digest follows it.
std::optional<Problem> Importer::Apply(const Header& header, int32_t type, JuteReader& in) {
  switch (static_cast<OpCode>(type == kDeleteContainerType ? static_cast<int32_t>(OpCode::kDelete) : type)) {
    case OpCode::kCreate:
    case OpCode::kCreate2:
    case OpCode::kCreateContainer:
    case OpCode::kCreateTtl: Create(header, type, in); break;
    case OpCode::kDelete: {
      const std::string_view path = in.Text();
      verifier_.CheckExists(header.place, tree_, path);
      Delete(header.place.zxid, path);
      break;
    }
    case OpCode::kSetData:
    case OpCode::kReconfig: SetData(header, in); break;
    case OpCode::kSetAcl: SetAcl(header, in); break;
    case OpCode::kCloseSession: CloseSession(header, in); break;
    case OpCode::kCheck:
      in.Text();
      in.Int();
      break;
    case OpCode::kError:
      in.Int();
      verifier_.OnFailedRequest(header.place.zxid);
      break;
    default:
      if (type != kCreateSessionType)
        return Problem{absl::StrCat("a transaction has the unknown type ", type), "import from ZooKeeper 3.4 to 3.9"};
      OpenSession(header.session, in.Int());
  }
  if (in.ok()) return std::nullopt;
  return Problem{"a transaction is too short", "import another server's directory"};
}

// A znode that is there already starts over: all that happened to it later follows in the log.
void Importer::Create(const Header& header, int32_t type, JuteReader& in) {
  const std::string_view path = in.Text();
  const Position zxid(header.place.zxid);
  ServerNode node{{.czxid = zxid, .mzxid = zxid, .pzxid = zxid, .ctime = header.time, .mtime = header.time}};
  SetStoredData(in.Buffer(), node.record);
  node.acl = acls_.Add(TakeStoredAcl(in));
  const bool has_ttl = type == static_cast<int32_t>(OpCode::kCreateTtl);
  if (type == static_cast<int32_t>(OpCode::kCreateContainer)) {
    node.record.owner = SessionId(kContainerOwner);
  } else if (!has_ttl && in.Bool()) {
    node.record.owner = SessionId(header.session);
  }
  const auto children_made = static_cast<uint32_t>(in.Int());
  if (has_ttl) {
    node.record.ttl_ms = std::clamp<uint64_t>(static_cast<uint64_t>(in.Long()), 1, kTtlMaxMs);  // 3.5.3 allowed more
    node.record.owner = SessionId(kTtlOwner | node.record.ttl_ms);
  }
  if (!in.ok() || path == "/") return;
  verifier_.CheckAbsent(header.place, tree_, path);
  if (path.starts_with('/')) {
    verifier_.CheckCounter(header.place, tree_, ParentOf(path), Verifier::Counter::kChildrenMade, children_made);
    tree_.Change(ParentOf(path), [&](ServerNode& parent) {
      parent.record.children_made = children_made;
      parent.record.pzxid = zxid;
    });
  }
  tree_.Put(path, std::move(node));
}

void Importer::SetData(const Header& header, JuteReader& in) {
  const std::string_view path = in.Text();
  const std::optional<std::string_view> data = in.Buffer();
  const auto version = static_cast<uint32_t>(in.Int());
  verifier_.CheckCounter(header.place, tree_, path, Verifier::Counter::kVersion, version);
  const ServerNode* const present = tree_.Find(path);
  if (present == nullptr) return;
  ServerNode node = *present;
  SetStoredData(data, node.record);
  node.record.version = version;
  node.record.mzxid = Position(header.place.zxid);
  node.record.mtime = header.time;
  tree_.Put(path, std::move(node));
}

void Importer::SetAcl(const Header& header, JuteReader& in) {
  const std::string_view path = in.Text();
  const size_t acl = acls_.Add(TakeStoredAcl(in));
  const auto version = static_cast<uint32_t>(in.Int());
  verifier_.CheckCounter(header.place, tree_, path, Verifier::Counter::kAclVersion, version);
  tree_.Change(path, [&](ServerNode& node) {
    node.acl = acl;
    node.record.aversion = version;
  });
}

void Importer::Delete(uint64_t zxid, std::string_view path) {
  if (!path.starts_with('/') || path == "/") return;
  tree_.Change(ParentOf(path), [&](ServerNode& parent) { parent.record.pzxid = std::max(parent.record.pzxid, Position(zxid)); });
  tree_.Erase(path);
}

void Importer::OpenSession(uint64_t session, int32_t timeout_ms) {
  const auto timeout = static_cast<uint32_t>(std::max(timeout_ms, 1));
  sessions_[session] = timeout;
  needs_.timeout_min_ms = needs_.timeout_min_ms == 0 ? timeout : std::min(needs_.timeout_min_ms, timeout);
  needs_.timeout_max_ms = std::max(needs_.timeout_max_ms, timeout);
}

// Since 3.6 it may list its znodes, also those that the snapshot lacks already. A digest in that place is too short for a list.
void Importer::CloseSession(const Header& header, JuteReader& in) {
  JuteReader list = in;
  std::vector<std::string_view> paths;
  for (size_t left = list.Count(); left > 0; --left) paths.push_back(list.Text());
  if (list.ok()) {
    in = list;
    for (const std::string_view path : paths) Delete(header.place.zxid, path);
  }
  for (const std::string& path : tree_.OwnedBy(header.session)) Delete(header.place.zxid, path);
  sessions_.erase(header.session);
}

}  // namespace bramah::zk
