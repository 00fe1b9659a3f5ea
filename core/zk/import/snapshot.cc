// A snapshot of ZooKeeper: "ZKSN", version and database id; sessions; the table of ACLs; the znodes until the path "/"; and a
// seal, which is the Adler-32 of all before it and "/". Since 3.6 a zxid, the digest of the tree at it and another seal follow.
#include <algorithm>
#include <utility>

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

// Reads items that have no length in front, and keeps the checksum.
class Importer::SnapshotReader {
 public:
  SnapshotReader(ByteSource source, RunningChecksum adler32) : file_(std::move(source)), adler32_(adler32) {}

  // Calls `parse(JuteReader&)` with more and more bytes until they suffice, and consumes what it has read. Those bytes are valid
  // until the next call. False if they never suffice.
  template <class Parse>
  bool Read(const Parse& parse) {
    for (size_t size = 1 << 10; size <= kStoredItemBytesMax; size *= 2) {
      const std::string_view bytes = file_.Peek(size);
      JuteReader in(bytes);
      parse(in);
      if (in.ok()) {
        const size_t used = bytes.size() - in.rest().size();
        checksum_ = adler32_(checksum_, bytes.substr(0, used));
        file_.Skip(used);
        return true;
      }
      if (bytes.size() < size) break;
    }
    return false;
  }

  // Returns whether the checksum that comes next is that of all bytes before it.
  bool ReadChecksum() {
    const int64_t expected = checksum_;
    int64_t stored = 0;
    return Read([&](JuteReader& in) { stored = in.Long(); }) && stored == expected;
  }

  bool AtEnd() { return file_.Peek(1).empty(); }
  bool HasLeft(size_t bytes) { return file_.Peek(bytes + 1).size() == bytes; }
  uint64_t offset() const { return file_.offset(); }

 private:
  FileReader file_;
  RunningChecksum adler32_;
  uint32_t checksum_ = 1;
};

std::optional<std::string> Importer::ReadSnapshot(const std::string& name, uint64_t zxid, ByteSource source) {
  *this = Importer(options_);
  tree_ = ServerTree(options_.crc32);
  snapshot_zxid_ = zxid_ = zxid;
  SnapshotReader file(std::move(source), options_.adler32);
  bool known = false;
  const bool has_header = file.Read([&](JuteReader& in) {
    known = in.Raw(4) == "ZKSN" && in.Int() == 2;
    in.Long();
  });
  if (!has_header || !known) return "it does not have a ZooKeeper snapshot header";
  std::map<int64_t, size_t> acl_numbers = {{kOpenAclNumber, AclTable::kOpen}};
  if (!ReadSessions(file) || !ReadAcls(file, acl_numbers) || !ReadNodes(file, acl_numbers)) {
    return absl::StrCat("it is damaged or truncated after byte ", file.offset());
  }
  const uint64_t sealed = file.offset();
  if (!file.ReadChecksum()) return absl::StrCat("the checksum at byte ", sealed, " does not match");
  if (tree_.Find("/") == nullptr) return "it has no root";
  ReadSnapshotDigest(name, file);
  verifier_.OnSnapshot(std::max(snapshot_reaches_, zxid));
  CheckSnapshotDigest();
  return std::nullopt;
}

// In each list a repetition counts as damage, so that a file of zeros is refused at once.
bool Importer::ReadSessions(SnapshotReader& file) {
  int32_t count = 0;
  if (!file.Read([&](JuteReader& in) { count = in.Int(); })) return false;
  for (; count > 0; --count) {
    uint64_t session = 0;
    int32_t timeout_ms = 0;
    const bool whole = file.Read([&](JuteReader& in) {
      session = static_cast<uint64_t>(in.Long());
      timeout_ms = in.Int();
    });
    if (!whole || sessions_.contains(session)) return false;
    OpenSession(session, timeout_ms);
  }
  return true;
}

bool Importer::ReadAcls(SnapshotReader& file, std::map<int64_t, size_t>& numbers) {
  int32_t count = 0;
  if (!file.Read([&](JuteReader& in) { count = in.Int(); })) return false;
  for (; count > 0; --count) {
    int64_t number = 0;
    std::string_view acl;
    const bool whole = file.Read([&](JuteReader& in) {
      number = in.Long();
      acl = TakeStoredAcl(in);
    });
    if (!whole || !numbers.emplace(number, acls_.Add(acl)).second) return false;
  }
  return true;
}

bool Importer::ReadNodes(SnapshotReader& file, const std::map<int64_t, size_t>& acl_numbers) {
  while (true) {
    std::string_view path;
    std::optional<std::string_view> data;
    int64_t acl_number = 0;
    Record record;
    const bool whole = file.Read([&](JuteReader& in) {
      path = in.Text();
      if (path == "/") return;
      data = in.Buffer();
      acl_number = in.Long();
      record = ReadStoredStat(in);
    });
    if (!whole || path == "/") return whole;
    if (path.empty()) path = "/";
    if (tree_.Find(path) != nullptr) return false;
    SetStoredData(data, record);
    DecodeTtl(path, record);
    // Its configuration has the zxid of the server that wrote the snapshot, or -1.
    if (!IsServersOwn(path)) {
      snapshot_reaches_ = std::max({snapshot_reaches_, record.czxid.value(), record.mzxid.value(), record.pzxid.value()});
    }
    const auto acl = acl_numbers.find(acl_number);
    tree_.Put(path, {std::move(record), acl == acl_numbers.end() ? AclTable::kMissing : acl->second});
  }
}

// A session's id begins with the id of its server, so one of server 255 can look like a TTL. Release 3.5.3 marked a TTL with the
// highest bit alone, which looks like server 128. The list of sessions tells them apart.
void Importer::DecodeTtl(std::string_view path, Record& record) {
  const uint64_t owner = record.owner.value();
  const uint64_t mark = owner & ~kTtlMaxMs;
  if ((mark == kTtlOwner || mark == kContainerOwner) && path != "/" && !sessions_.contains(owner)) {
    record.ttl_ms = owner & kTtlMaxMs;
  }
}

void Importer::ReadSnapshotDigest(const std::string& name, SnapshotReader& file) {
  if (!file.Read([](JuteReader& in) { in.Raw(5); }) || file.AtEnd()) return;  // the rest of the seal
  SnapshotDigest found{name, file.offset()};
  // ZooKeeper 3.9 ends the file with its last zxid and a seal, even if it writes no digest.
  constexpr size_t kSealedZxidBytes = 8 + 8 + 5;
  if (file.HasLeft(kSealedZxidBytes) && file.Read([](JuteReader& in) { in.Long(); }) && file.ReadChecksum()) return;
  int32_t version = 0;
  const bool whole = file.Read([&](JuteReader& in) {
    found.zxid = static_cast<uint64_t>(in.Long());
    version = in.Int();
    found.digest = static_cast<uint64_t>(in.Long());
  });
  if (!whole || !file.ReadChecksum() || version != kTreeDigestVersion) {
    warnings_.push_back({absl::StrCat(name, ", byte ", found.offset, ": the digest is damaged or of an unknown version"),
                         "check that the digests in the logs verify the import"});
    return;
  }
  // A server that has applied nothing since its start writes none. A new leader names its snapshot after its epoch, and writes
  // the digest of the last transaction before that, which ZooKeeper does not rely on.
  if (found.zxid == 0 || (found.zxid < snapshot_zxid_ && !tree_.HasDigest(found.digest))) return;
  snapshot_reaches_ = std::max(snapshot_reaches_, found.zxid);
  found.zxid = std::max(found.zxid, snapshot_zxid_);
  snapshot_digest_ = std::move(found);
}

void Importer::CheckSnapshotDigest() {
  if (!snapshot_digest_.has_value() || snapshot_digest_->zxid != zxid_) return;
  verifier_.CheckDigest({snapshot_digest_->file, snapshot_digest_->offset, zxid_}, tree_, snapshot_digest_->digest);
}

}  // namespace bramah::zk
