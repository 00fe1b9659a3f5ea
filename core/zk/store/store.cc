#include "core/zk/store/store.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/zk/store/acl.h"
#include "core/zk/store/draft.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

// More than the largest request can need.
constexpr uint64_t kPartsBytesMax = 32 << 20;

std::pair<int64_t, ZnodeId> ExpiryOf(const Znode& node) {
  const auto ttl = static_cast<int64_t>(node.ttl_ms);
  return {node.mtime > INT64_MAX - ttl ? INT64_MAX : node.mtime + ttl, node.id};
}

}  // namespace

void Result::Clear() {
  error = Error::kOk;
  failed = 0;
  parts.clear();
  changes.clear();
  ended = SessionId();
}

Store::Store() {
  latest_id_ = ZnodeId(1);
  tree_.Add({.id = latest_id_});
  Import("/zookeeper", {});
  Import("/zookeeper/config", {.acl = Blob(EncodeAcl({{Scheme::kWorld, kMayRead, "anyone"}}).value_or(""))});
  Import("/zookeeper/quota", {});
}

void Store::Import(std::string_view path, Record record) {
  const Znode* const parent = tree_.Find(ParentOf(path));
  BRAMAH_CHECK(parent != nullptr && !record.owner);
  record.acl = tree_.ShareAcl(record.acl.view(), parent->acl);
  record.name = Blob(NameOf(path));
  has_extras_ = has_extras_ || record.ttl_ms != 0;
  if (const Znode* const present = tree_.Find(path)) {
    record.id = present->id;
    record.parent = present->parent;
    record.name = present->name;
    Unindex(*present);
    tree_.Change(present->id, [&record](Record& node) { node = record; });
    return Index(*present);
  }
  record.id = latest_id_ = latest_id_.Next();
  record.parent = parent->id;
  Insert(std::move(record));
}

template <class Edit>
void Store::ChangeSession(SessionId id, const Edit& edit) {
  BRAMAH_CHECK(std::as_const(sessions_).Find(id) != nullptr);
  Session& session = *sessions_.Find(id);
  sessions_digest_ -= HashOf(session);
  edit(session);
  sessions_digest_ += HashOf(session);
}

void Store::Apply(Position zxid, SessionId session, std::string_view transaction, const Room& room, Result& result) {
  result.Clear();
  if (!Decode(transaction, transaction_)) {
    result.error = Error::kMarshallingError;
    return;
  }
  has_extras_ = has_extras_ || HasExtras(transaction_);
  if (transaction_.kind == Transaction::kPart) return TakePart(zxid, session, room, result);
  DropParts();
  Execute(zxid, session, room, result);
}

// A master proposes all parts together. If it fails in between, the next transaction drops those that were committed.
void Store::TakePart(Position zxid, SessionId session, const Room& room, Result& result) {
  const bool first = (transaction_.place & Transaction::kFirstPart) != 0;
  if (first) DropParts();
  if (first != parts_.empty() || parts_bytes_ + transaction_.part.size() > kPartsBytesMax) {
    result.error = Error::kMarshallingError;
    return DropParts();
  }
  AddPart(Blob(transaction_.part));
  if ((transaction_.place & Transaction::kLastPart) == 0) return;
  std::string whole;
  whole.reserve(parts_bytes_);
  for (const Blob& part : parts_) whole += part.view();
  DropParts();
  if (Decode(whole, transaction_) && transaction_.kind != Transaction::kPart) return Execute(zxid, session, room, result);
  result.error = Error::kMarshallingError;
}

void Store::AddPart(Blob part) {
  parts_bytes_ += part.size();
  parts_digest_ = FoldHash(parts_digest_, Hash64(part.view()));
  parts_.push_back(std::move(part));
}

void Store::DropParts() {
  parts_.clear();
  parts_bytes_ = parts_digest_ = 0;
}

void Store::Execute(Position zxid, SessionId session, const Room& room, Result& result) {
  if (transaction_.kind == Transaction::kOpen) {
    result.error = Open(zxid, room);
  } else if (transaction_.kind == Transaction::kReap) {
    Reap(zxid, result);
  } else if (std::as_const(sessions_).Find(session) == nullptr) {
    result.error = Error::kSessionExpired;
  } else if (transaction_.kind == Transaction::kResume) {
    ChangeSession(session, [this](Session& resumed) { resumed.timeout_ms = transaction_.timeout_ms; });
  } else if (transaction_.kind == Transaction::kEnd) {
    End(zxid, session, result);
  } else {
    result.error = Write(zxid, session, room, result);
  }
}

Error Store::Open(Position zxid, const Room& room) {
  if (room.sessions == 0) return Error::kSystemError;
  sessions_digest_ += HashOf(*sessions_.Add({.id = SessionId(zxid.value()),
                                             .password = std::string(transaction_.password),
                                             .principal = std::string(transaction_.principal),
                                             .timeout_ms = transaction_.timeout_ms,
                                             .certified = transaction_.certified}));
  return Error::kOk;
}

bool Store::Evict(SessionId session) {
  const Session* const found = std::as_const(sessions_).Find(session);
  if (found == nullptr || found->evicted) return false;
  ChangeSession(session, [](Session& evicted) { evicted.evicted = true; });
  return true;
}

void Store::End(Position zxid, SessionId session, Result& result) {
  BRAMAH_CHECK(std::as_const(sessions_).Find(session) != nullptr);
  const Session& ending = *sessions_.Find(session);
  while (!ending.ephemerals.empty()) {
    const Znode& node = *tree_.Find(*ending.ephemerals.begin());
    Delete(zxid, node, tree_.PathOf(node), result);
  }
  sessions_digest_ -= HashOf(ending);
  sessions_.Remove(session);
  result.ended = session;
}

Error Store::Write(Position zxid, SessionId session, Room room, Result& result) {
  room.ephemerals -= std::min<uint64_t>(room.ephemerals, std::as_const(sessions_).Find(session)->ephemerals.size());
  Draft draft(tree_, transaction_, room);
  for (const Operation& operation : transaction_.operations) {
    if (const Error error = draft.Judge(operation); error != Error::kOk) return error;
    ++result.failed;
  }
  for (const Operation& operation : transaction_.operations) {
    result.parts.emplace_back();
    if (operation.kind == Operation::kCreate) {
      Create(zxid, session, operation, result);
    } else if (operation.kind == Operation::kDelete) {
      Delete(zxid, *tree_.Find(operation.path), std::string(operation.path), result);
    } else if (operation.kind != Operation::kCheck) {
      Update(zxid, operation, result);
    }
  }
  return Error::kOk;
}

// A znode may have got a child or new data since the master looked.
void Store::Reap(Position zxid, Result& result) {
  for (const Operation& operation : transaction_.operations) {
    const Znode* const node = tree_.Find(operation.path);
    if (node == nullptr) continue;
    const bool expired = expiries_.contains(ExpiryOf(*node)) && ExpiryOf(*node).first < transaction_.date_ms;
    if (expired || empty_containers_.contains(node->id)) Delete(zxid, *node, std::string(operation.path), result);
  }
}

void Store::Create(Position zxid, SessionId session, const Operation& operation, Result& result) {
  const auto has = [&operation](uint8_t flag) { return (operation.flags & flag) != 0; };
  const Znode& parent = *tree_.Find(ParentOf(operation.path));
  std::string path = has(Operation::kSequential) ? Numbered(operation.path, static_cast<int32_t>(parent.children_made))
                                                 : std::string(operation.path);
  tree_.Change(parent.id, [zxid](Record& above) {
    ++above.children_made;
    above.pzxid = zxid;
  });
  latest_id_ = latest_id_.Next();
  const Znode& node = Insert({.id = latest_id_,
                              .parent = parent.id,
                              .name = Blob(NameOf(path)),
                              .data = Blob(operation.data),
                              .acl = tree_.ShareAcl(operation.acl, parent.acl),
                              .czxid = zxid,
                              .mzxid = zxid,
                              .pzxid = zxid,
                              .ctime = transaction_.date_ms,
                              .mtime = transaction_.date_ms,
                              .owner = has(Operation::kEphemeral) ? session : SessionId(),
                              .ttl_ms = operation.ttl_ms,
                              .null_data = has(Operation::kNullData),
                              .container = has(Operation::kContainer)});
  result.changes.push_back({Change::kCreated, path, node.acl});
  result.changes.push_back({Change::kChildrenChanged, std::string(ParentOf(path)), parent.acl});
  result.parts.back() = {std::move(path), StatOf(node)};
}

void Store::Update(Position zxid, const Operation& operation, Result& result) {
  const Znode& node = *tree_.Find(operation.path);
  if (operation.kind == Operation::kSetAcl) {
    tree_.Change(node.id, [&](Record& changed) {
      changed.acl = tree_.ShareAcl(operation.acl, changed.acl);
      ++changed.aversion;
    });
  } else {
    Unindex(node);
    tree_.Change(node.id, [&](Record& changed) {
      changed.data = Blob(operation.data);
      changed.null_data = (operation.flags & Operation::kNullData) != 0;
      changed.mzxid = zxid;
      changed.mtime = transaction_.date_ms;
      ++changed.version;
    });
    Index(node);
    result.changes.push_back({Change::kDataChanged, std::string(operation.path), node.acl});
  }
  result.parts.back().stat = StatOf(node);
}

void Store::Delete(Position zxid, const Znode& node, std::string path, Result& result) {
  const Znode& parent = *tree_.Find(node.parent);
  std::string above(ParentOf(path));
  result.changes.push_back({Change::kDeleted, std::move(path), node.acl});
  result.changes.push_back({Change::kChildrenChanged, std::move(above), parent.acl});
  if (node.owner) {
    sessions_.Find(node.owner)->ephemerals.erase(node.id);
    BRAMAH_CHECK(ephemeral_count_ > 0);
    --ephemeral_count_;
  }
  Unindex(node);
  tree_.Remove(node.id);
  tree_.Change(parent.id, [zxid](Record& changed) { changed.pzxid = zxid; });
  Index(parent);
}

const Znode& Store::Insert(Record record) {
  BRAMAH_CHECK(!record.owner || std::as_const(sessions_).Find(record.owner) != nullptr);
  const Znode& node = tree_.Add(std::move(record));
  if (node.owner) {
    sessions_.Find(node.owner)->ephemerals.insert(node.id);
    ++ephemeral_count_;
  }
  Index(node);
  if (node.parent) Unindex(*tree_.Find(node.parent));
  return node;
}

void Store::Index(const Znode& node) {
  if (node.container && node.children_made > 0 && !node.children) empty_containers_.insert(node.id);
  if (node.ttl_ms != 0 && !node.children) expiries_.insert(ExpiryOf(node));
}

void Store::Unindex(const Znode& node) {
  if (node.container) empty_containers_.erase(node.id);
  if (node.ttl_ms != 0) expiries_.erase(ExpiryOf(node));
}

uint64_t Store::HashOf(const Session& session) {
  const uint64_t rest = uint64_t{session.timeout_ms} << 2 | (session.certified ? 1U : 0U) | (session.evicted ? 2U : 0U);
  return FoldHash(FoldHash(FoldHash(Hash64(session.password), Hash64(session.principal)), session.id.value()), rest);
}

uint64_t Store::WithExtras(uint64_t digest, uint64_t parts_digest) const {
  return has_extras_ ? FoldHash(digest, parts_digest) : digest;
}

uint64_t Store::digest() const {
  return WithExtras(FoldHash(tree_.digest() + sessions_digest_, latest_id_.value()), parts_digest_);
}

uint64_t Store::DigestSlow() const {
  uint64_t sum = tree_.DigestSlow();
  for (const auto& [id, session] : sessions_) sum += HashOf(*session);
  uint64_t parts = 0;
  for (const Blob& part : parts_) parts = FoldHash(parts, Hash64(part.view()));
  return WithExtras(FoldHash(sum, latest_id_.value()), parts);
}

}  // namespace bramah::zk
