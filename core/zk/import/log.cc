// A transaction log of ZooKeeper: "ZKLG", version and database id; records of an Adler-32 in 8 bytes, a length, a transaction and
// "B"; and zeros until the end of the file. A transaction is a header, a body by its type, and perhaps a digest.
#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/zk/import/importer.h"
#include "core/zk/protocol.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

constexpr size_t kLogHeaderBytes = 16;
constexpr size_t kRecordHeaderBytes = 12;
// Types of transactions that are no requests.
constexpr int32_t kCreateSessionType = -10;
constexpr int32_t kDeleteContainerType = 20;

bool IsZeros(std::string_view bytes) { return bytes.find_first_not_of('\0') == bytes.npos; }

// The lower half counts from 1 in each epoch.
bool Follows(uint64_t zxid, uint64_t before) {
  return zxid == before + 1 || (zxid >> 32 > before >> 32 && (zxid & UINT32_MAX) == 1);
}

void SetStoredData(std::optional<std::string_view> data, Record& record) {
  record.data = Blob(data.value_or(""));
  record.null_data = !data.has_value();
}

}  // namespace

std::optional<std::string_view> Importer::RecordAt(std::string_view bytes) const {
  JuteReader in(bytes);
  const int64_t checksum = in.Long();
  const std::string_view record = in.Text();
  const bool whole = in.Raw(1) == "B" && !record.empty() && checksum >> 32 == 0 && checksum == adler32_(record);
  return whole ? std::optional(record) : std::nullopt;
}

// A server that dies while it writes leaves the beginning of one record before the zeros. A damaged length looks the same, but
// has whole records behind it.
bool Importer::IsTornTail(std::string_view bytes) const {
  JuteReader in(bytes);
  const int64_t checksum = in.Long();
  in.Text();
  if (!in.ok() || in.rest().empty() || !IsZeros(in.rest())) return false;
  const size_t written = bytes.find_last_not_of('\0');
  if (written > kRecordHeaderBytes && checksum == adler32_(bytes.substr(kRecordHeaderBytes, written - kRecordHeaderBytes)))
    return false;
  for (size_t at = 1; at < written; ++at) {
    if (RecordAt(bytes.substr(at)).has_value()) return false;
  }
  return true;
}

bool Importer::ReadLog(const std::string& name, std::string_view bytes) {
  if (IsZeros(bytes.substr(std::min(bytes.size(), kLogHeaderBytes)))) {
    warnings_.push_back({name + " has no transactions", "that is normal after a crash, but check the last zxid"});
    return true;
  }
  const auto refuse = [&](size_t offset, const Problem& problem) {
    problems_.push_back({absl::StrCat(name, ", byte ", offset, ": ", problem.cause), problem.remedy});
    return false;
  };
  JuteReader header(bytes);
  if (header.Raw(4) != "ZKLG" || header.Int() != 2) {
    return refuse(0, {"this is not a ZooKeeper transaction log", "import another server's directory"});
  }
  for (size_t offset = kLogHeaderBytes; !IsZeros(bytes.substr(offset));) {
    const std::optional<std::string_view> record = RecordAt(bytes.substr(offset));
    if (!record.has_value() && IsTornTail(bytes.substr(offset))) {
      warnings_.push_back({absl::StrCat(name, ", byte ", offset, ": the last record is incomplete and was left out"),
                           "that is normal after a crash, and its client got no response from this server"});
      return true;
    }
    if (!record.has_value()) return refuse(offset, {"a record is damaged or truncated", "import another server's directory"});
    if (const std::optional<Problem> problem = Replay(*record); problem.has_value()) return refuse(offset, *problem);
    offset += kRecordHeaderBytes + record->size() + 1;
  }
  return true;
}

std::optional<Problem> Importer::Replay(std::string_view record) {
  JuteReader in(record);
  Header header;
  header.session = static_cast<uint64_t>(in.Long());
  in.Int();  // the client's xid
  header.zxid = static_cast<uint64_t>(in.Long());
  header.time = in.Long();
  const int32_t type = in.Int();
  if (in.ok() && header.zxid <= snapshot_zxid_ && transactions_ == 0) return std::nullopt;
  if (in.ok() && !Follows(header.zxid, zxid_)) {
    return Problem{absl::StrCat("zxid 0x", absl::Hex(header.zxid), " follows 0x", absl::Hex(zxid_),
                                ", so transactions are missing or out of order"),
                   "copy all files, or import another server's directory"};
  }
  zxid_ = header.zxid;
  ++transactions_;
  return type == static_cast<int32_t>(OpCode::kMulti) ? ApplyMulti(header, in) : Apply(header, type, in);
}

// One that failed is logged with its first parts intact.
std::optional<Problem> Importer::ApplyMulti(const Header& header, JuteReader& in) {
  std::vector<std::pair<int32_t, std::string_view>> parts;
  for (size_t left = in.Count(); left > 0; --left) {
    const int32_t type = in.Int();
    parts.emplace_back(type, in.Text());
    if (type == static_cast<int32_t>(OpCode::kError)) return std::nullopt;
  }
  if (!in.ok()) return Problem{"a multi is too short", "import another server's directory"};
  for (const auto& [type, body] : parts) {
    JuteReader part(body);
    if (std::optional<Problem> problem = Apply(header, type, part); problem.has_value()) return problem;
  }
  return std::nullopt;
}

std::optional<Problem> Importer::Apply(const Header& header, int32_t type, JuteReader& in) {
  switch (static_cast<OpCode>(type == kDeleteContainerType ? static_cast<int32_t>(OpCode::kDelete) : type)) {
    case OpCode::kCreate:
    case OpCode::kCreate2:
    case OpCode::kCreateContainer:
    case OpCode::kCreateTtl: Create(header, type, in); break;
    case OpCode::kDelete: Delete(header.zxid, in.Text()); break;
    case OpCode::kSetData:
      if (Node* const node = Find(in.Text())) {
        SetStoredData(in.Buffer(), node->record);
        node->record.version = static_cast<uint32_t>(in.Int());
        node->record.mzxid = Position(header.zxid);
        node->record.mtime = header.time;
      }
      break;
    case OpCode::kSetAcl:
      if (Node* const node = Find(in.Text())) {
        node->acl = ReadAcl(in);
        node->record.aversion = static_cast<uint32_t>(in.Int());
      }
      break;
    case OpCode::kCloseSession: CloseSession(header, in); break;
    case OpCode::kCheck:
    case OpCode::kError:
    case OpCode::kReconfig: break;
    default:
      if (type != kCreateSessionType)
        return Problem{absl::StrCat("a transaction has the unknown type ", type), "import from ZooKeeper 3.4 to 3.9"};
  }
  if (in.ok()) return std::nullopt;
  return Problem{"a transaction is too short", "import another server's directory"};
}

// A znode that is there already starts over: all that happened to it later follows in the log.
void Importer::Create(const Header& header, int32_t type, JuteReader& in) {
  const std::string_view path = in.Text();
  const Position zxid(header.zxid);
  Node node{{.czxid = zxid, .mzxid = zxid, .pzxid = zxid, .ctime = header.time, .mtime = header.time}};
  SetStoredData(in.Buffer(), node.record);
  node.acl = ReadAcl(in);
  if (type == static_cast<int32_t>(OpCode::kCreateContainer)) {
    node.record.owner = kContainerOwner;
  } else if (type == static_cast<int32_t>(OpCode::kCreateTtl)) {
    node.record.owner = kTtlOwner;
  } else if (in.Bool()) {
    node.record.owner = SessionId(header.session);
  }
  const int32_t children_made = in.Int();
  if (!in.ok()) return;
  if (Node* const parent = path.starts_with('/') ? Find(ParentOf(path)) : nullptr) {
    parent->record.children_made = static_cast<uint32_t>(children_made);
    parent->record.pzxid = zxid;
  }
  Put(path, std::move(node));
}

void Importer::Delete(uint64_t zxid, std::string_view path) {
  if (!path.starts_with('/') || path == "/") return;
  if (Node* const parent = Find(ParentOf(path))) parent->record.pzxid = std::max(parent->record.pzxid, Position(zxid));
  if (const auto node = nodes_.find(path); node != nodes_.end()) nodes_.erase(node);
}

// Since 3.6 it may list its znodes, also those that the snapshot lacks already. A digest in that place is too short for a list.
void Importer::CloseSession(const Header& header, JuteReader& in) {
  JuteReader list = in;
  std::vector<std::string_view> paths;
  for (size_t left = list.Count(); left > 0; --left) paths.push_back(list.Text());
  for (const std::string_view path : list.ok() ? paths : std::vector<std::string_view>()) Delete(header.zxid, path);
  for (auto at = owned_.lower_bound({header.session, ""}); at != owned_.end() && at->first == header.session;
       at = owned_.erase(at)) {
    const Node* const node = Find(at->second);
    if (node != nullptr && node->record.owner.value() == header.session) Delete(header.zxid, at->second);
  }
}

}  // namespace bramah::zk
