// The encoding of a Store, which ends the state of a cell from version 14 on (core/cell/state_format.h). Little-endian; texts are
// a u32 length and bytes.
//
//   u64 latest znode id, u64 sessions, u64 znodes
//   from version 15 on: u64 parts of an unfinished transaction, each a text
//   the sessions by rising id, each: u64 id, password, principal, u32 timeout, u8 flags
//   the znodes by rising id, each: u64 id, u64 parent, name, data, u8 flags, u64 czxid, i64 ctime, u32 version, u32 aversion,
//     u32 children made, and what the flags announce: the ACL; u64 mzxid and i64 mtime; u64 pzxid; u64 owner; u64 TTL
//
// What is not announced equals the previous znode's ACL, the czxid and ctime, no owner, or no TTL; a state has one encoding.
#include <utility>

#include "core/zk/store/path.h"
#include "core/zk/store/store.h"

namespace bramah::zk {
namespace {

constexpr uint8_t kCertifiedBit = 1;
constexpr uint8_t kEvictedBit = 2;

constexpr uint8_t kNullDataBit = 1;
constexpr uint8_t kContainerBit = 2;
constexpr uint8_t kAclBit = 4;
constexpr uint8_t kModifiedBit = 8;
constexpr uint8_t kPzxidBit = 16;
constexpr uint8_t kOwnerBit = 32;
constexpr uint8_t kTtlBit = 64;

uint8_t FlagsOf(const Record& node, const Blob& previous_acl) {
  return static_cast<uint8_t>(
      (node.null_data ? kNullDataBit : 0) | (node.container ? kContainerBit : 0) | (node.acl == previous_acl ? 0 : kAclBit) |
      (node.mzxid == node.czxid && node.mtime == node.ctime ? 0 : kModifiedBit) | (node.pzxid == node.czxid ? 0 : kPzxidBit) |
      (node.owner ? kOwnerBit : 0) | (node.ttl_ms == 0 ? 0 : kTtlBit));
}

void SaveSession(const Session& session, ByteWriter& out) {
  out.U64(session.id.value());
  out.Bytes(session.password);
  out.Bytes(session.principal);
  out.U32(session.timeout_ms);
  out.U8((session.certified ? kCertifiedBit : 0) | (session.evicted ? kEvictedBit : 0));
}

void SaveZnode(const Record& node, Blob& previous_acl, ByteWriter& out) {
  const uint8_t flags = FlagsOf(node, previous_acl);
  out.U64(node.id.value());
  out.U64(node.parent.value());
  out.Bytes(node.name.view());
  out.Bytes(node.data.view());
  out.U8(flags);
  out.U64(node.czxid.value());
  out.I64(node.ctime);
  out.U32(node.version);
  out.U32(node.aversion);
  out.U32(node.children_made);
  if ((flags & kAclBit) != 0) out.Bytes(node.acl.view());
  if ((flags & kModifiedBit) != 0) {
    out.U64(node.mzxid.value());
    out.I64(node.mtime);
  }
  if ((flags & kPzxidBit) != 0) out.U64(node.pzxid.value());
  if ((flags & kOwnerBit) != 0) out.U64(node.owner.value());
  if ((flags & kTtlBit) != 0) out.U64(node.ttl_ms);
  previous_acl = node.acl;
}

// False if the bytes are not the one encoding of `node`.
bool ReadRecord(ByteReader& in, const Blob& previous_acl, Record& node) {
  node.id = ZnodeId(in.U64());
  node.parent = ZnodeId(in.U64());
  node.name = Blob(in.Bytes());
  node.data = Blob(in.Bytes());
  const uint8_t flags = in.U8();
  node.czxid = node.mzxid = node.pzxid = Position(in.U64());
  node.ctime = node.mtime = in.I64();
  node.version = in.U32();
  node.aversion = in.U32();
  node.children_made = in.U32();
  node.null_data = (flags & kNullDataBit) != 0;
  node.container = (flags & kContainerBit) != 0;
  node.acl = (flags & kAclBit) != 0 ? Blob(in.Bytes()) : previous_acl;
  if ((flags & kModifiedBit) != 0) {
    node.mzxid = Position(in.U64());
    node.mtime = in.I64();
  }
  if ((flags & kPzxidBit) != 0) node.pzxid = Position(in.U64());
  if ((flags & kOwnerBit) != 0) node.owner = SessionId(in.U64());
  if ((flags & kTtlBit) != 0) node.ttl_ms = in.U64();
  return in.ok() && flags == FlagsOf(node, previous_acl) && !(node.null_data && !node.data.empty());
}

}  // namespace

void Store::SaveHead(ByteWriter& out) const {
  out.U64(latest_id_.value());
  out.U64(sessions_.size());
  out.U64(tree_.nodes().size());
  if (!has_extras_) return;
  out.U64(parts_.size());
  for (const Blob& part : parts_) out.Bytes(part.view());
}

void Store::Save(ByteWriter& out) const {
  SaveHead(out);
  for (const auto& [id, session] : sessions_) SaveSession(*session, out);
  Blob acl;
  for (const auto& [id, node] : tree_.nodes()) SaveZnode(*node, acl, out);
}

void Store::BeginSaving() {
  saving_head_.clear();
  ByteWriter head(&saving_head_);
  SaveHead(head);
  saved_acl_ = Blob();
  sessions_.BeginTour();
  tree_.BeginTour();
}

bool Store::SaveNext(ByteWriter& out) {
  out.Raw(std::exchange(saving_head_, std::string()));
  return sessions_.VisitNext([&out](const Session& session) { SaveSession(session, out); }) ||
         tree_.VisitNext([&](const Znode& node) { SaveZnode(node, saved_acl_, out); });
}

bool Store::Load(ByteReader& in, Position last, bool extras) {
  *this = Store();
  has_extras_ = extras;
  tree_ = Tree();
  latest_id_ = ZnodeId(in.U64());
  const uint64_t sessions = in.U64();
  const uint64_t znodes = in.U64();
  for (uint64_t left = extras ? in.U64() : 0; left > 0; --left) {
    AddPart(Blob(in.Bytes()));
    if (parts_.back().empty()) return false;
  }
  for (uint64_t i = 0; i < sessions; ++i) {
    if (!LoadSession(in, last)) return false;
  }
  Blob acl;
  for (uint64_t i = 0; i < znodes; ++i) {
    if (!LoadZnode(in, last, acl)) return false;
  }
  return znodes > 0 && latest_id_.value() < uint64_t{1} << 63;
}

bool Store::LoadSession(ByteReader& in, Position last) {
  Session session;
  session.id = SessionId(in.U64());
  session.password = in.Bytes();
  session.principal = in.Bytes();
  session.timeout_ms = in.U32();
  const uint8_t flags = in.U8();
  session.certified = (flags & kCertifiedBit) != 0;
  session.evicted = (flags & kEvictedBit) != 0;
  const SessionId previous = sessions_.size() == 0 ? SessionId() : sessions_.last();
  if (!in.ok() || session.id <= previous || session.id.value() > last.value() || flags >= 2 * kEvictedBit) return false;
  if (session.password.size() != kPasswordBytes) return false;
  const bool usual = session.timeout_ms >= kTimeoutMinMs && session.timeout_ms <= kTimeoutMaxMs;
  if (!usual && (!has_extras_ || session.timeout_ms == 0 || session.timeout_ms > INT32_MAX)) return false;
  sessions_digest_ += HashOf(*sessions_.Add(std::move(session)));
  return true;
}

bool Store::LoadZnode(ByteReader& in, Position last, Blob& acl) {
  Record node;
  if (!ReadRecord(in, acl, node) || node.id > latest_id_) return false;
  if (node.czxid > last || node.mzxid > last || node.pzxid > last) return false;
  if (node.ttl_ms != 0 && (!has_extras_ || node.ttl_ms > kTtlMaxMs || node.owner || node.container || !node.parent)) return false;
  acl = node.acl;
  if (tree_.nodes().size() == 0) {
    if (!node.id || node.parent || !node.name.empty() || node.owner || node.container) return false;
  } else {
    const Znode* const parent = tree_.Find(node.parent);
    const std::string_view name = node.name.view();
    if (node.id <= tree_.nodes().last() || parent == nullptr || parent->owner) return false;
    if (name.empty() || name.find('/') != name.npos || !IsZnodePath("/" + std::string(name))) return false;
    if (tree_.FindChild(*parent, name) != nullptr) return false;
    if (node.owner && (node.container || std::as_const(sessions_).Find(node.owner) == nullptr)) return false;
    node.acl = tree_.ShareAcl(acl.view(), parent->acl);
  }
  Insert(std::move(node));
  return true;
}

}  // namespace bramah::zk
