// A snapshot of ZooKeeper: "ZKSN", version and database id; sessions; the table of ACLs; the znodes until the path "/"; the
// Adler-32 of all that, and "/" again. A digest may follow.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/zk/import/importer.h"

namespace bramah::zk {
namespace {

constexpr int64_t kOpenAclNumber = -1;

Record ReadStoredStat(JuteReader& in) {
  Record record;
  record.czxid = Position(static_cast<uint64_t>(in.Long()));
  record.mzxid = Position(static_cast<uint64_t>(in.Long()));
  record.ctime = in.Long();
  record.mtime = in.Long();
  record.version = static_cast<uint32_t>(in.Int());
  record.children_made = static_cast<uint32_t>(in.Int());
  record.aversion = static_cast<uint32_t>(in.Int());
  record.owner = SessionId(static_cast<uint64_t>(in.Long()));
  record.pzxid = Position(static_cast<uint64_t>(in.Long()));
  return record;
}

}  // namespace

std::optional<std::string> Importer::ReadSnapshot(uint64_t zxid, std::string_view bytes) {
  *this = Importer(adler32_);
  acls_ = {{}, {Blob(), Problem{"the snapshot lacks its ACL", "set the ACL again in ZooKeeper"}}};
  snapshot_zxid_ = zxid_ = zxid;
  JuteReader in(bytes);
  if (in.Raw(4) != "ZKSN" || in.Int() != 2) return "it does not have a ZooKeeper snapshot header";
  in.Long();
  in.Raw(12 * in.Count());
  std::map<int64_t, size_t> table = {{kOpenAclNumber, 0}};
  for (size_t left = in.Count(); left > 0 && in.ok(); --left) {
    const int64_t number = in.Long();
    table[number] = ReadAcl(in);
  }
  size_t offset = bytes.size() - in.rest().size();
  for (std::string_view path = in.Text(); in.ok() && path != "/"; path = in.Text()) {
    const std::optional<std::string_view> data = in.Buffer();
    const auto acl = table.find(in.Long());
    Node node{ReadStoredStat(in), acl == table.end() ? 1 : acl->second};
    node.record.data = Blob(data.value_or(""));
    node.record.null_data = !data.has_value();
    // Its configuration has the zxid of the server that wrote the snapshot, or -1.
    if (!path.starts_with("/zookeeper/")) {
      snapshot_reaches_ =
          std::max({snapshot_reaches_, node.record.czxid.value(), node.record.mzxid.value(), node.record.pzxid.value()});
    }
    Put(path.empty() ? "/" : path, std::move(node));
    if (in.ok()) offset = bytes.size() - in.rest().size();
  }
  const size_t sealed = bytes.size() - in.rest().size();
  const int64_t checksum = in.Long();
  if (!in.ok()) return absl::StrCat("it is damaged or truncated after byte ", offset);
  if (checksum != adler32_(bytes.substr(0, sealed))) return absl::StrCat("the checksum at byte ", sealed, " does not match");
  return nodes_.contains("/") ? std::nullopt : std::optional<std::string>("it has no root");
}

}  // namespace bramah::zk
