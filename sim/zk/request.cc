#include "sim/zk/request.h"

#include <algorithm>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/zk/jute.h"

namespace bramah::sim {
namespace {

using zk::OpCode;

void EncodeZkData(const ZkRequest& request, zk::JuteWriter& out) {
  if (request.data) {
    out.Text(*request.data);
  } else {
    out.Null();
  }
}

void EncodeZkWatches(const ZkRequest& request, zk::JuteWriter& out) {
  out.Long(static_cast<int64_t>(request.seen.value()));
  for (const ZkWatch kind : {ZkWatch::kData, ZkWatch::kAbsence, ZkWatch::kChildren, ZkWatch::kPersistent, ZkWatch::kRecursive}) {
    if (kind == ZkWatch::kPersistent && request.op == OpCode::kSetWatches) return;
    const auto is_of_kind = [kind](const auto& watch) { return watch.first == kind; };
    out.Count(static_cast<size_t>(std::count_if(request.watches.begin(), request.watches.end(), is_of_kind)));
    for (const auto& watch : request.watches) {
      if (is_of_kind(watch)) out.Text(watch.second);
    }
  }
}

void EncodeZkBody(const ZkRequest& request, zk::JuteWriter& out) {
  if (!request.path.empty()) out.Text(request.path);
  switch (request.op) {
    case OpCode::kCreate:
    case OpCode::kCreate2:
    case OpCode::kCreateContainer:
    case OpCode::kCreateTtl:
      EncodeZkData(request, out);
      EncodeZkAcl(request.acl, out);
      out.Int(ZkModeOf(request));
      if (request.op == OpCode::kCreateTtl) out.Long(request.ttl_ms);
      return;
    case OpCode::kSetData: EncodeZkData(request, out); return out.Int(request.version);
    case OpCode::kSetAcl: EncodeZkAcl(request.acl, out); return out.Int(request.version);
    case OpCode::kDelete:
    case OpCode::kCheck: return out.Int(request.version);
    case OpCode::kExists:
    case OpCode::kGetData:
    case OpCode::kGetChildren:
    case OpCode::kGetChildren2: return out.Bool(request.watch);
    case OpCode::kAddWatch:
    case OpCode::kCheckWatches:
    case OpCode::kRemoveWatches: return out.Int(ZkModeOf(request));
    case OpCode::kSetWatches:
    case OpCode::kSetWatches2: return EncodeZkWatches(request, out);
    case OpCode::kAuth:
      out.Int(0);
      out.Text(request.scheme);
      return out.Text(kZkCredentials);
    case OpCode::kMulti:
    case OpCode::kMultiRead:
      for (const ZkRequest& part : request.parts) {
        out.Int(static_cast<int32_t>(part.op));
        out.Bool(false);
        out.Int(-1);
        EncodeZkBody(part, out);
      }
      out.Int(-1);
      out.Bool(true);
      return out.Int(-1);
    default: return;
  }
}

const char* ZkOpName(OpCode op) {
  switch (op) {
    case OpCode::kCreate: return "create";
    case OpCode::kCreate2: return "create2";
    case OpCode::kCreateContainer: return "createContainer";
    case OpCode::kCreateTtl: return "createTTL";
    case OpCode::kSasl: return "sasl";
    case OpCode::kSetData: return "setData";
    case OpCode::kSetAcl: return "setACL";
    case OpCode::kDelete: return "delete";
    case OpCode::kCheck: return "check";
    case OpCode::kExists: return "exists";
    case OpCode::kGetData: return "getData";
    case OpCode::kGetChildren2: return "getChildren2";
    case OpCode::kAddWatch: return "addWatch";
    case OpCode::kRemoveWatches: return "removeWatches";
    case OpCode::kSetWatches: return "setWatches";
    case OpCode::kSetWatches2: return "setWatches2";
    case OpCode::kAuth: return "auth";
    case OpCode::kMulti: return "multi";
    case OpCode::kCloseSession: return "closeSession";
    case OpCode::kGetChildren: return "getChildren";
    case OpCode::kSync: return "sync";
    case OpCode::kGetAcl: return "getACL";
    case OpCode::kMultiRead: return "multiRead";
    case OpCode::kGetEphemerals: return "getEphemerals";
    case OpCode::kGetAllChildrenNumber: return "getAllChildrenNumber";
    case OpCode::kWhoAmI: return "whoAmI";
    case OpCode::kCheckWatches: return "checkWatches";
    case OpCode::kPing: return "ping";
    default: return "unimplemented request";
  }
}

}  // namespace

bool IsValidZkPath(const std::string& path) {
  const auto has = [ended = path + "/"](std::string_view text) { return ended.find(text) != ended.npos; };
  return path == "/" || (path.starts_with('/') && std::ranges::count(path, '/') <= 255 && !has("//") && !has("/./") &&
                         !has("/../") && std::none_of(std::begin(kZkForbiddenTexts), std::end(kZkForbiddenTexts) - 1, has));
}

int32_t ZkModeOf(const ZkRequest& request) {
  if (request.mode.has_value()) return *request.mode;
  switch (request.op) {
    case OpCode::kCreateContainer: return 4;
    case OpCode::kCreateTtl: return request.sequential ? 6 : 5;
    case OpCode::kAddWatch: return request.watch ? 1 : 0;
    case OpCode::kCheckWatches:
    case OpCode::kRemoveWatches: return 3;  // of any kind
    default: return (request.ephemeral ? 1 : 0) + (request.sequential ? 2 : 0);
  }
}

bool IsMalformed(const ZkRequest& request) {
  if (request.truncated) return true;
  const int32_t mode = ZkModeOf(request);
  if (request.op == OpCode::kAddWatch) return mode < 0 || mode > 1;
  if (request.op == OpCode::kCheckWatches || request.op == OpCode::kRemoveWatches) return mode < 1 || mode > 5;
  return std::ranges::count(request.parts, OpCode::kSetAcl, &ZkRequest::op) > 0;
}

void EncodeZkAcl(const ZkAcl& acl, zk::JuteWriter& out) {
  if (acl.empty()) return EncodeZkAcl({ZkAclEntry{"world", "anyone"}}, out);
  if (acl[0].scheme.empty()) return out.Count(0);
  out.Count(acl.size());
  for (const ZkAclEntry& entry : acl) {
    out.Int(entry.permissions);
    out.Text(entry.scheme);
    out.Text(entry.id);
  }
}

std::string EncodeZkRequest(int32_t xid, const ZkRequest& request) {
  std::string bytes;
  zk::JuteWriter out(&bytes);
  const size_t frame = out.BeginFrame();
  out.Int(xid);
  out.Int(static_cast<int32_t>(request.op));
  EncodeZkBody(request, out);
  if (request.truncated) bytes.pop_back();
  out.EndFrame(frame);
  return bytes;
}

std::string EncodeZkHandshake(Position seen, uint32_t timeout_ms, SessionId session, const std::string& password) {
  std::string bytes;
  zk::JuteWriter out(&bytes);
  const size_t frame = out.BeginFrame();
  out.Int(0);
  out.Long(static_cast<int64_t>(seen.value()));
  out.Count(timeout_ms);
  out.Long(static_cast<int64_t>(session.value()));
  out.Text(password);
  out.EndFrame(frame);
  return bytes;
}

bool IsZkWrite(const ZkRequest& request) {
  if (IsMalformed(request)) return false;
  const OpCode op = request.op;
  return op == OpCode::kCreate || op == OpCode::kCreate2 || op == OpCode::kCreateContainer || op == OpCode::kSetData ||
         op == OpCode::kSetAcl || op == OpCode::kDelete || op == OpCode::kMulti || op == OpCode::kCloseSession ||
         op == OpCode::kCreateTtl;
}

std::string ZkRequestText(const ZkRequest& request) {
  std::vector<std::string> parts;
  for (const ZkRequest& part : request.parts) parts.push_back(ZkRequestText(part));
  return absl::StrCat(ZkOpName(request.op), request.path.empty() ? "" : " ", absl::CHexEscape(request.path),
                      request.mode ? absl::StrCat(" mode ", *request.mode) : "", request.ephemeral ? " ephemeral" : "",
                      request.sequential ? " sequential" : "", request.truncated ? " truncated" : "",
                      request.watch ? (request.op == OpCode::kAddWatch ? " recursive" : " watch") : "",
                      parts.empty() ? "" : absl::StrCat(" [", absl::StrJoin(parts, ", "), "]"));
}

}  // namespace bramah::sim
