#include "core/zk/reads.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "absl/strings/escaping.h"
#include "core/base/check.h"
#include "core/zk/responses.h"
#include "core/zk/store/acl.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

// The body of one response. Each function reads its arguments, and appends its result unless it returns an error.
class Query {
 public:
  Query(const ReadScope& scope, JuteReader in, JuteWriter& out)
      : scope_(scope), tree_(scope.store.tree()), in_(in), out_(out), begin_(out.size()) {}

  Error Answer(OpCode op);
  // Before the response, because the events of changes that the client has missed precede it.
  void SetWatches(OpCode op);
  bool known() const { return known_; }

 private:
  Error Dispatch(OpCode op);
  Error Exists();
  Error Get(OpCode op);
  Error GetAcl();
  Error MultiRead();
  Error GetEphemerals();
  Error GetAllChildrenNumber();
  Error AddWatch();
  Error FindWatches(bool remove);
  Error Authenticate();
  Error WhoAmI();
  void RestoreWatch(uint8_t kind, bool of_absence, Position seen);
  Error Access(const Znode* node, uint8_t permissions) const {
    return node == nullptr                                             ? Error::kNoNode
           : Permits(node->acl.view(), permissions, scope_.identities) ? Error::kOk
                                                                       : Error::kNoAuth;
  }
  void Watch(std::string_view path, uint8_t kind) {
    if (in_.ok() && IsZnodePath(path)) scope_.watches.Add(scope_.connection, path, kind);
  }
  bool IsTooLong() const { return out_.size() - begin_ > scope_.options.response_bytes_max; }

  const ReadScope& scope_;
  const Tree& tree_;
  JuteReader in_;
  JuteWriter& out_;
  size_t begin_;
  bool known_ = true;
};

std::string_view UserOf(std::string_view digest_id) { return digest_id.substr(0, digest_id.find(':')); }

Error Query::Answer(OpCode op) {
  const Error error = Dispatch(op);
  return in_.ok() && !IsTooLong() ? error : Error::kMarshallingError;
}

Error Query::Dispatch(OpCode op) {
  switch (op) {
    case OpCode::kPing:
    case OpCode::kSetWatches:
    case OpCode::kSetWatches2: return Error::kOk;
    case OpCode::kSync: out_.Text(in_.Text()); return Error::kOk;
    case OpCode::kExists: return Exists();
    case OpCode::kGetData:
    case OpCode::kGetChildren:
    case OpCode::kGetChildren2: return Get(op);
    case OpCode::kGetAcl: return GetAcl();
    case OpCode::kMultiRead: return MultiRead();
    case OpCode::kGetEphemerals: return GetEphemerals();
    case OpCode::kGetAllChildrenNumber: return GetAllChildrenNumber();
    case OpCode::kAddWatch: return AddWatch();
    case OpCode::kCheckWatches:
    case OpCode::kRemoveWatches: return FindWatches(op == OpCode::kRemoveWatches);
    case OpCode::kAuth: return Authenticate();
    case OpCode::kWhoAmI: return WhoAmI();
    default: known_ = op == OpCode::kReconfig; return Error::kUnimplemented;
  }
}

// It needs no permission.
Error Query::Exists() {
  const std::string_view path = in_.Text();
  if (in_.Bool()) Watch(path, kDataWatch);
  if (path.find('\0') != path.npos) return Error::kBadArguments;
  const Znode* const node = tree_.Find(path);
  if (node == nullptr) return Error::kNoNode;
  WriteStat(StatOf(*node), out_);
  return Error::kOk;
}

Error Query::Get(OpCode op) {
  const std::string_view path = in_.Text();
  const bool watch = in_.Bool();
  const Znode* const node = tree_.Find(path);
  if (const Error error = Access(node, kMayRead); error != Error::kOk) return error;
  if (watch) Watch(path, op == OpCode::kGetData ? kDataWatch : kChildWatch);
  if (op == OpCode::kGetData) {
    node->null_data ? out_.Null() : out_.Text(node->data.view());
  } else {
    out_.Count(node->child_count());
    if (node->children) {
      for (auto child = node->children->begin(); child != node->children->end() && !IsTooLong(); ++child) out_.Text(child->first);
    }
  }
  if (op != OpCode::kGetChildren) WriteStat(StatOf(*node), out_);
  return Error::kOk;
}

// The hash of a password is shown only to those who could replace it.
Error Query::GetAcl() {
  const Znode* const node = tree_.Find(in_.Text());
  if (const Error error = Access(node, kMayRead | kMayAdminister); error != Error::kOk) return error;
  const bool hides = Access(node, kMayAdminister) != Error::kOk;
  const std::vector<AclEntry> entries = DecodeAcl(node->acl.view());
  out_.Count(entries.size());
  for (const AclEntry& entry : entries) {
    out_.Int(entry.permissions);
    out_.Text(SchemeName(entry.scheme));
    hides&& entry.scheme == Scheme::kDigest ? out_.Text(std::string(UserOf(entry.id)) + ":x") : out_.Text(entry.id);
  }
  WriteStat(StatOf(*node), out_);
  return Error::kOk;
}

Error Query::MultiRead() {
  while (in_.ok() && !IsTooLong()) {
    const auto op = static_cast<OpCode>(in_.Int());
    const bool done = in_.Bool();
    in_.Int();
    if (done) break;
    if (op != OpCode::kGetData && op != OpCode::kGetChildren) return Error::kMarshallingError;
    const size_t part = out_.size();
    WritePartHeader(op, out_);
    if (const Error error = Get(op); error != Error::kOk) {
      out_.Truncate(part);
      WritePartError(error, out_);
    }
  }
  WritePartsEnd(out_);
  return Error::kOk;
}

Error Query::GetEphemerals() {
  BRAMAH_CHECK(scope_.store.sessions().Find(scope_.session) != nullptr);
  const std::string_view prefix = in_.Text();
  const size_t count_at = out_.size();
  out_.Count(0);
  int32_t count = 0;
  for (const ZnodeId id : scope_.store.sessions().Find(scope_.session)->ephemerals) {
    const std::string path = tree_.PathOf(*tree_.Find(id));
    if (!path.starts_with(prefix) || IsTooLong()) continue;
    out_.Text(path);
    ++count;
  }
  out_.PatchInt(count_at, count);
  return Error::kOk;
}

Error Query::GetAllChildrenNumber() {
  const Znode* const node = tree_.Find(in_.Text());
  const Error error = Access(node, kMayRead);
  if (error == Error::kOk) out_.Count(node->descendants);
  return error;
}

Error Query::AddWatch() {
  const std::string_view path = in_.Text();
  const int32_t mode = in_.Int();
  if (mode != 0 && mode != 1) return Error::kMarshallingError;
  if (!IsZnodePath(path)) return Error::kBadArguments;
  Watch(path, mode == 0 ? kPersistentWatch : kRecursiveWatch);
  out_.Int(0);
  return Error::kOk;
}

// Types 4 and 5 are those of ZooKeeper 3.9.
Error Query::FindWatches(bool remove) {
  constexpr uint8_t kKindsByType[] = {0, kChildWatch, kDataWatch, UINT8_MAX, kPersistentWatch, kRecursiveWatch};
  const std::string_view path = in_.Text();
  const auto type = static_cast<uint32_t>(in_.Int());
  if (type == 0 || type >= std::size(kKindsByType)) return Error::kMarshallingError;
  if (!scope_.watches.Has(scope_.connection, path, kKindsByType[type])) return Error::kNoWatcher;
  if (remove) scope_.watches.Remove(scope_.connection, path, kKindsByType[type]);
  return Error::kOk;
}

// A connection has its `ip` and `x509` identities from the start, and gets a `sasl` one only by SASL.
Error Query::Authenticate() {
  in_.Int();
  const std::optional<Scheme> scheme = SchemeNamed(in_.Text());
  const std::string credentials(in_.Text());
  if (scheme == Scheme::kDigest && scope_.options.sha1 != nullptr && in_.ok()) {
    const std::string id = std::string(UserOf(credentials)) + ":" + absl::Base64Escape(scope_.options.sha1(credentials));
    known_ = LogIn(Scheme::kDigest, id, scope_.options, scope_.identities);
  } else {
    const std::vector<AclEntry> identities = DecodeIdentities(scope_.identities);
    known_ = (scheme == Scheme::kIp || scheme == Scheme::kX509) &&
             std::ranges::any_of(identities, [&](const AclEntry& identity) { return identity.scheme == scheme; });
  }
  return known_ ? Error::kOk : Error::kAuthFailed;
}

Error Query::WhoAmI() {
  const std::vector<AclEntry> identities = DecodeIdentities(scope_.identities);
  out_.Count(identities.size());
  for (const AclEntry& identity : identities) {
    out_.Text(SchemeName(identity.scheme));
    out_.Text(identity.scheme == Scheme::kDigest ? UserOf(identity.id) : identity.id);
  }
  return Error::kOk;
}

void Query::SetWatches(OpCode op) {
  const Position seen(static_cast<uint64_t>(std::max<int64_t>(0, in_.Long())));
  for (size_t left = in_.Count(); left > 0; --left) RestoreWatch(kDataWatch, /*of_absence=*/false, seen);
  for (size_t left = in_.Count(); left > 0; --left) RestoreWatch(kDataWatch, /*of_absence=*/true, seen);
  for (size_t left = in_.Count(); left > 0; --left) RestoreWatch(kChildWatch, /*of_absence=*/false, seen);
  if (op == OpCode::kSetWatches) return;
  for (size_t left = in_.Count(); left > 0; --left) Watch(in_.Text(), kPersistentWatch);
  for (size_t left = in_.Count(); left > 0; --left) Watch(in_.Text(), kRecursiveWatch);
}

// The client has had the events of all changes up to `seen` [D-92].
void Query::RestoreWatch(uint8_t kind, bool of_absence, Position seen) {
  const std::string_view path = in_.Text();
  if (!in_.ok()) return;
  const Znode* const node = tree_.Find(path);
  std::optional<Change::Kind> missed;
  if (of_absence) {
    if (node != nullptr) missed = Change::kCreated;
  } else if (node == nullptr) {
    missed = Change::kDeleted;
  } else if ((kind == kDataWatch ? node->mzxid : node->pzxid) > seen) {
    missed = kind == kDataWatch ? Change::kDataChanged : Change::kChildrenChanged;
  }
  SOMETIMES(scope_.probes, kZkWatchCaughtUp, missed.has_value());
  missed.has_value() ? WriteEvent(*missed, path, out_) : Watch(path, kind);
}

}  // namespace

bool RespondToRead(const ReadScope& scope, int32_t xid, OpCode op, JuteReader in, JuteWriter& out) {
  Query query(scope, in, out);
  if (op == OpCode::kSetWatches || op == OpCode::kSetWatches2) query.SetWatches(op);
  Respond(xid, scope.zxid, out, [&] { return query.Answer(op); });
  return query.known();
}

std::string IdentitiesOf(const Origin& origin, const Options& options) {
  std::string identities;
  AddIdentity(Scheme::kIp, std::string_view(origin.address).substr(0, origin.address.rfind(':')), identities);
  if (origin.certified) AddIdentity(Scheme::kX509, origin.principal, identities);
  if (!options.superuser.empty() && origin.principal == options.superuser)
    AddIdentity(Scheme::kSuper, origin.principal, identities);
  return identities;
}

bool LogIn(Scheme scheme, std::string_view id, const Options& options, std::string& identities) {
  const bool is_super = options.super_login == std::string(SchemeName(scheme)) + ":" + std::string(id);
  return AddIdentity(scheme, id, identities) && (!is_super || AddIdentity(Scheme::kSuper, "", identities));
}

}  // namespace bramah::zk
