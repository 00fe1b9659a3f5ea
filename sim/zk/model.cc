#include "sim/zk/model.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/zk/store/acl.h"

namespace bramah::sim {
namespace {

using zk::Error;
using zk::OpCode;

constexpr const char* kModelPermanent[] = {"/", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"};

std::string ModelParent(const std::string& path) { return path.substr(0, std::max<size_t>(1, path.rfind('/'))); }
bool ModelHasParent(const std::string& path) { return path.find('/') != path.npos && path.find('\0') == path.npos; }
std::string ModelName(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// Release 0.3 created names that are no UTF-8, so clients may still read, watch and delete those.
bool IsWritableZkPath(const std::string& path) {
  return IsValidZkPath(path) && path.find(*std::rbegin(kZkForbiddenTexts)) == path.npos;
}

void WriteModelStat(const ZkModel::Node& node, zk::JuteWriter& out) {
  out.Long(static_cast<int64_t>(node.czxid.value()));
  out.Long(static_cast<int64_t>(node.mzxid.value()));
  out.Long(node.ctime);
  out.Long(node.mtime);
  out.Int(node.version);
  out.Int(node.cversion);
  out.Int(node.aversion);
  out.Long(static_cast<int64_t>(node.owner.value()));
  out.Count(node.data.value_or("").size());
  out.Count(node.children.size());
  out.Long(static_cast<int64_t>(node.pzxid.value()));
}

void WriteModelPart(OpCode op, bool done, int32_t error, zk::JuteWriter& out) {
  out.Int(static_cast<int32_t>(op));
  out.Bool(done);
  out.Int(error);
}

// The scheme `auth` stands for the identities that the caller has proven. Returns nothing if the ACL is invalid.
std::optional<ZkAcl> ResolvedAcl(const ZkAcl& asked, const ZkCaller& caller) {
  ZkAcl acl;
  for (const ZkAclEntry& entry : asked) {
    if (std::ranges::count(kZkInvalidIds, entry.scheme + ":" + entry.id) > 0) return std::nullopt;
    ZkAcl meant = {entry};
    if (entry.scheme == "auth") {
      meant = caller.Identities();
      std::erase_if(meant, [](const ZkAclEntry& own) { return own.scheme == "ip" || own.scheme == "super"; });
    }
    if (meant.empty()) return std::nullopt;
    for (ZkAclEntry& each : meant) {
      each.permissions = entry.permissions;
      if (std::ranges::count(acl, each) == 0) acl.push_back(each);
    }
  }
  return acl;
}

// Only a caller who may change the ACL sees hashes of passwords.
ZkAcl ShownAcl(ZkAcl acl, const ZkCaller& caller) {
  if (caller.May(ZkAclEntry::kAdminister, acl)) return acl;
  for (ZkAclEntry& entry : acl) {
    if (entry.scheme == "digest") entry.id = "user:x";
  }
  return acl;
}

ZkAcl SavedAcl(std::string_view saved) {
  ZkAcl acl;
  if (saved.empty()) return acl;
  for (const zk::AclEntry& entry : zk::DecodeAcl(saved))
    acl.push_back({std::string(zk::SchemeName(entry.scheme)), std::string(entry.id), entry.permissions});
  return acl;
}

int32_t PermissionsFor(OpCode op) {
  switch (op) {
    case OpCode::kDelete: return ZkAclEntry::kDelete;
    case OpCode::kSetData: return ZkAclEntry::kWrite;
    case OpCode::kSetAcl: return ZkAclEntry::kAdminister;
    case OpCode::kGetAcl: return ZkAclEntry::kRead | ZkAclEntry::kAdminister;
    default: return ZkAclEntry::kRead;
  }
}

}  // namespace

ZkModel::ZkModel() {
  nodes_["/"] = {.cversion = -1, .children = {"zookeeper"}};
  nodes_["/zookeeper"] = {.cversion = -2, .children = {"config", "quota"}};
  nodes_["/zookeeper/config"].acl = {ZkAclEntry{"world", "anyone", ZkAclEntry::kRead}};
  for (const char* const path : kModelPermanent) {
    nodes_[path].ordinal = ++created_;
    touched_.insert(path);
  }
  Remember(Position());
}

ZkModel::ZkModel(const zk::Tree& backup) {
  for (const auto& [id, saved] : backup.nodes()) {  // parents come first
    const std::string path = backup.PathOf(*saved);
    if (saved->owner) {
      ++nodes_[ModelParent(path)].cversion;
      undated_.insert(ModelParent(path));
      continue;
    }
    nodes_[path] = {.data = saved->null_data ? std::nullopt : std::optional(std::string(saved->data.view())),
                    .czxid = saved->czxid,
                    .mzxid = saved->mzxid,
                    .pzxid = saved->pzxid,
                    .ctime = saved->ctime,
                    .mtime = saved->mtime,
                    .version = static_cast<int32_t>(saved->version),
                    .cversion = static_cast<int32_t>(zk::StatOf(*saved).cversion),
                    .aversion = static_cast<int32_t>(saved->aversion),
                    .children_made = static_cast<int32_t>(saved->children_made),
                    .container = saved->container,
                    .ttl_ms = static_cast<int64_t>(saved->ttl_ms),
                    .acl = SavedAcl(saved->acl.view()),
                    .ordinal = ++created_};
    if (path != "/") nodes_[ModelParent(path)].children.insert(ModelName(path));
    touched_.insert(path);
  }
  Remember(Position());
}

void ZkModel::LearnRestoreZxids(const zk::Tree& restored) {
  for (const std::string& path : std::exchange(undated_, {})) {
    const zk::Znode* const found = restored.Find(path);
    if (found == nullptr || histories_[path].size() > 1) continue;
    nodes_[path].pzxid = std::max(found->pzxid, nodes_[path].pzxid.Next());
    touched_.insert(path);
  }
  Remember(Position());
}

ZkAnswer ZkModel::Write(const Writer& writer, const ZkRequest& request) {
  const auto is_own = [&writer](const auto& each) { return each.second.owner == writer.session; };
  ephemerals_left_ = writer.ephemerals_max - std::count_if(nodes_.begin(), nodes_.end(), is_own);
  ZkAnswer answer;
  zk::JuteWriter out(&answer.body);
  if (request.op == OpCode::kMulti) {
    answer = Multi(writer, request);
  } else {
    answer.error = writer.full_at == 0 ? Error::kSystemError : Do(writer, request, out);
  }
  Remember(writer.zxid);
  return answer;
}

ZkAnswer ZkModel::Multi(const Writer& writer, const ZkRequest& request) {
  const std::map<std::string, Node> before = nodes_;
  const size_t changes = changes_.size();
  ZkAnswer answer;
  zk::JuteWriter out(&answer.body);
  for (size_t i = 0; i < request.parts.size(); ++i) {
    const OpCode op = request.parts[i].op;
    WriteModelPart(op == OpCode::kCreateContainer || op == OpCode::kCreateTtl ? OpCode::kCreate2 : op, false, 0, out);
    const Error error = writer.full_at == i ? Error::kSystemError : Do(writer, request.parts[i], out);
    if (error == Error::kOk) continue;
    nodes_ = before;
    changes_.resize(changes);
    answer.body.clear();
    for (size_t k = 0; k < request.parts.size(); ++k) {
      const auto code = static_cast<int32_t>(k < i ? Error::kOk : k == i ? error : Error::kRuntimeInconsistency);
      WriteModelPart(OpCode::kError, false, code, out);
      out.Int(code);
    }
    break;
  }
  WriteModelPart(OpCode::kError, true, -1, out);
  return answer;
}

Error ZkModel::Do(const Writer& writer, const ZkRequest& request, zk::JuteWriter& out) {
  if (request.op == OpCode::kCreate || request.op == OpCode::kCreate2 || request.op == OpCode::kCreateContainer ||
      request.op == OpCode::kCreateTtl) {
    return Create(writer, request, out);
  }
  const bool deletable =
      ModelHasParent(request.path) && std::count(std::begin(kModelPermanent), std::end(kModelPermanent), request.path) == 0;
  if (request.op == OpCode::kDelete ? !deletable : !IsWritableZkPath(request.path)) return Error::kBadArguments;
  const std::optional<ZkAcl> acl = ResolvedAcl(request.acl, writer.caller);
  if (!acl.has_value()) return Error::kInvalidAcl;
  const std::string ruler = request.op == OpCode::kDelete ? ModelParent(request.path) : request.path;
  if (!nodes_.contains(ruler)) return Error::kNoNode;
  if (!writer.caller.May(PermissionsFor(request.op), nodes_[ruler].acl)) return Error::kNoAuth;
  if (!nodes_.contains(request.path)) return Error::kNoNode;
  Node& node = nodes_[request.path];
  if (request.version != -1 && request.version != (request.op == OpCode::kSetAcl ? node.aversion : node.version))
    return Error::kBadVersion;
  if (request.op == OpCode::kCheck) return Error::kOk;
  if (request.op == OpCode::kDelete) {
    if (!node.children.empty()) return Error::kNotEmpty;
    Erase(writer.zxid, request.path);
    return Error::kOk;
  }
  if (request.op == OpCode::kSetAcl) {
    node.acl = *acl;
    ++node.aversion;
  } else {
    node.data = request.data;
    node.mzxid = writer.zxid;
    node.mtime = writer.date_ms;
    ++node.version;
    changes_.push_back({writer.zxid, {ZkEvent::kDataChanged, request.path}, node.acl});
  }
  touched_.insert(request.path);
  WriteModelStat(node, out);
  return Error::kOk;
}

Error ZkModel::Create(const Writer& writer, const ZkRequest& request, zk::JuteWriter& out) {
  const int32_t mode = ZkModeOf(request);
  const bool timed = mode == 5 || mode == 6;
  const bool sequential = mode == 2 || mode == 3 || mode == 6;
  const bool ephemeral = (mode == 1 || mode == 3) && request.op != OpCode::kCreateContainer;
  if (timed && !writer.ttls) return Error::kUnimplemented;
  if (mode < 0 || mode > 6 || timed != (request.op == OpCode::kCreateTtl)) return Error::kBadArguments;
  if (!ModelHasParent(request.path) || (timed && (request.ttl_ms <= 0 || request.ttl_ms >> 40 != 0))) return Error::kBadArguments;
  const std::optional<ZkAcl> acl = ResolvedAcl(request.acl, writer.caller);
  if (!acl.has_value()) return Error::kInvalidAcl;
  const std::string above = ModelParent(request.path);
  if (!nodes_.contains(above)) return Error::kNoNode;
  Node& parent = nodes_[above];
  if (!writer.caller.May(ZkAclEntry::kCreate, parent.acl)) return Error::kNoAuth;
  const std::string number = sequential ? absl::StrCat(absl::Dec(parent.children_made, absl::kZeroPad10)) : "";
  const std::string path = request.path + number;
  if (!IsWritableZkPath(path)) return Error::kBadArguments;
  if (nodes_.contains(path)) return Error::kNodeExists;
  if (parent.owner) return Error::kNoChildrenForEphemerals;
  if (ephemeral) {
    --ephemerals_left_;
    if (ephemerals_left_ < 0) return Error::kSystemError;
  }
  parent.children.insert(ModelName(path));
  parent.pzxid = writer.zxid;
  ++parent.cversion;
  ++parent.children_made;
  nodes_[path] = {.data = request.data,
                  .czxid = writer.zxid,
                  .mzxid = writer.zxid,
                  .pzxid = writer.zxid,
                  .ctime = writer.date_ms,
                  .mtime = writer.date_ms,
                  .owner = ephemeral ? writer.session : SessionId(),
                  .container = request.op == OpCode::kCreateContainer,
                  .ttl_ms = request.ttl_ms,
                  .acl = *acl,
                  .ordinal = ++created_};
  changes_.push_back({writer.zxid, {ZkEvent::kCreated, path}, *acl});
  changes_.push_back({writer.zxid, {ZkEvent::kChildrenChanged, above}, parent.acl});
  touched_.insert({path, above});
  out.Text(path);
  if (request.op != OpCode::kCreate) WriteModelStat(nodes_[path], out);
  return Error::kOk;
}

void ZkModel::Erase(Position zxid, const std::string& path) {
  const std::string above = ModelParent(path);
  Node& parent = nodes_[above];
  parent.children.erase(ModelName(path));
  parent.pzxid = zxid;
  ++parent.cversion;
  changes_.push_back({zxid, {ZkEvent::kDeleted, path}, nodes_[path].acl});
  changes_.push_back({zxid, {ZkEvent::kChildrenChanged, above}, parent.acl});
  touched_.insert({path, above});
  nodes_.erase(path);
}

void ZkModel::EndSession(Position zxid, SessionId session) {
  std::map<uint64_t, std::string> owned;
  for (const auto& [path, node] : nodes_) {
    if (node.owner == session) owned[node.ordinal] = path;
  }
  for (const auto& [ordinal, path] : owned) Erase(zxid, path);
  Remember(zxid);
}

void ZkModel::Reap(Position zxid, const std::string& path, int64_t date_ms) {
  const auto found = nodes_.find(path);
  if (found == nodes_.end() || !found->second.children.empty()) return;
  const Node& node = found->second;
  if ((node.container && node.cversion > 0) || (node.ttl_ms > 0 && date_ms - node.mtime > node.ttl_ms)) Erase(zxid, path);
  Remember(zxid);
}

void ZkModel::Remember(Position zxid) {
  for (const std::string& path : std::exchange(touched_, {})) {
    const auto node = nodes_.find(path);
    histories_[path].emplace_back(zxid, node == nodes_.end() ? std::nullopt : std::optional(node->second));
  }
}

const ZkModel::Node* ZkModel::At(Position zxid, const std::string& path) const {
  const auto history = histories_.find(path);
  if (history == histories_.end()) return nullptr;
  for (auto state = history->second.rbegin(); state != history->second.rend(); ++state) {
    if (state->first <= zxid) return state->second.has_value() ? &*state->second : nullptr;
  }
  return nullptr;
}

std::map<uint64_t, std::string> ZkModel::Below(Position zxid, const std::string& prefix) const {
  std::map<uint64_t, std::string> paths;
  for (auto at = histories_.lower_bound(prefix); at != histories_.end() && at->first.starts_with(prefix); ++at) {
    if (const Node* const node = At(zxid, at->first)) paths[node->ordinal] = at->first;
  }
  return paths;
}

std::optional<ZkAnswer> ZkModel::Read(Position zxid, SessionId session, const ZkCaller& caller, const ZkRequest& request) const {
  if (IsMalformed(request)) return ZkAnswer{Error::kMarshallingError};
  ZkAnswer answer;
  zk::JuteWriter out(&answer.body);
  switch (request.op) {
    case OpCode::kExists:
    case OpCode::kGetData:
    case OpCode::kGetChildren:
    case OpCode::kGetChildren2:
    case OpCode::kGetAcl:
    case OpCode::kGetAllChildrenNumber: return ReadNode(zxid, caller, request);
    case OpCode::kSync: out.Text(request.path); return answer;
    case OpCode::kMultiRead: return ZkAnswer{Error::kOk, MultiRead(zxid, caller, request)};
    case OpCode::kGetEphemerals: {
      std::map<uint64_t, std::string> owned = Below(zxid, request.path);
      std::erase_if(owned, [&](const auto& each) { return At(zxid, each.second)->owner != session; });
      out.Count(owned.size());
      for (const auto& [ordinal, path] : owned) out.Text(path);
      return answer;
    }
    case OpCode::kWhoAmI:
      out.Count(caller.Identities().size());
      for (const ZkAclEntry& identity : caller.Identities()) {
        out.Text(identity.scheme);
        out.Text(identity.scheme == "digest" ? "user" : identity.id);
      }
      return answer;
    case OpCode::kAddWatch: out.Int(0); return IsValidZkPath(request.path) ? answer : ZkAnswer{Error::kBadArguments};
    case OpCode::kCheckWatches:
    case OpCode::kRemoveWatches: return std::nullopt;
    case OpCode::kAuth: return request.fails ? ZkAnswer{Error::kAuthFailed} : answer;
    case OpCode::kPing:
    case OpCode::kSetWatches:
    case OpCode::kSetWatches2: return answer;
    default: return ZkAnswer{Error::kUnimplemented};
  }
}

ZkAnswer ZkModel::ReadNode(Position zxid, const ZkCaller& caller, const ZkRequest& request) const {
  const Node* const node = At(zxid, request.path);
  if (request.op == OpCode::kExists && request.path.contains('\0')) return {Error::kBadArguments};
  if (node == nullptr) return {Error::kNoNode};
  if (request.op != OpCode::kExists && !caller.May(PermissionsFor(request.op), node->acl)) return {Error::kNoAuth};
  ZkAnswer answer;
  zk::JuteWriter out(&answer.body);
  if (request.op == OpCode::kGetData) {
    if (node->data) {
      out.Text(*node->data);
    } else {
      out.Null();
    }
  }
  if (request.op == OpCode::kGetAcl) EncodeZkAcl(ShownAcl(node->acl, caller), out);
  if (request.op == OpCode::kGetAllChildrenNumber)
    out.Count(request.path == "/" ? Below(zxid, "/").size() - 1 : Below(zxid, request.path + "/").size());
  if (request.op == OpCode::kGetChildren || request.op == OpCode::kGetChildren2) {
    out.Count(node->children.size());
    for (const std::string& name : node->children) out.Text(name);
  }
  if (request.op != OpCode::kGetChildren && request.op != OpCode::kGetAllChildrenNumber) WriteModelStat(*node, out);
  return answer;
}

std::string ZkModel::MultiRead(Position zxid, const ZkCaller& caller, const ZkRequest& request) const {
  std::string body;
  zk::JuteWriter out(&body);
  for (const ZkRequest& part : request.parts) {
    const ZkAnswer answer = ReadNode(zxid, caller, part);
    const auto code = static_cast<int32_t>(answer.error);
    WriteModelPart(answer.error == Error::kOk ? part.op : OpCode::kError, false, code, out);
    if (answer.error != Error::kOk) out.Int(code);
    body += answer.body;
  }
  WriteModelPart(OpCode::kError, true, -1, out);
  return body;
}

}  // namespace bramah::sim
