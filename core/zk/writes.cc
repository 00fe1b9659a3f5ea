#include "core/zk/writes.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/base/check.h"
#include "core/wire/utf8.h"
#include "core/zk/responses.h"
#include "core/zk/store/acl.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

// With a request of 1 MiB, an entry still fits into a frame of 4 MiB.
constexpr size_t kAclsOfOneRequestMax = 1 << 20;
// More than fit into 1 MiB. All are applied in one step, which must not outlast an election timeout.
constexpr size_t kOperationsMax = 1 << 16;

// ZooKeeper decodes a byte that is no UTF-8 as a character that no path may have, and so does this.
std::string WithMalformedBytesForbidden(std::string_view path) {
  std::string forbidden(path);
  for (size_t at = 0; at < path.size();) {
    const size_t length = Utf8Length(path.substr(at));
    if (length == 0) forbidden[at] = '\x7f';
    at += std::max<size_t>(length, 1);
  }
  return forbidden;
}

void ReadData(JuteReader& in, Operation& operation) {
  const std::optional<std::string_view> data = in.Buffer();
  operation.data = data.value_or(std::string_view());
  if (!data.has_value()) operation.flags |= Operation::kNullData;
}

// ZooKeeper makes a container only for its own opcode, whatever the mode says.
void ReadCreateMode(OpCode op, JuteReader& in, bool allows_ttl, Operation& operation) {
  constexpr int32_t kContainerMode = 4;
  constexpr int32_t kSequentialTtlMode = 6;
  const int32_t mode = in.Int();
  const int64_t ttl_ms = op == OpCode::kCreateTtl ? in.Long() : -1;
  const bool has_ttl = mode > kContainerMode && mode <= kSequentialTtlMode;
  const bool ttl_fits = has_ttl ? ttl_ms > 0 && static_cast<uint64_t>(ttl_ms) <= kTtlMaxMs : op != OpCode::kCreateTtl;
  if (has_ttl && !allows_ttl) {
    operation.refusal = Error::kUnimplemented;
  } else if (mode < 0 || mode > kSequentialTtlMode || !ttl_fits) {
    operation.refusal = Error::kBadArguments;
  } else if (has_ttl) {
    operation.flags |= Operation::kTtl | (mode == kSequentialTtlMode ? Operation::kSequential : 0);
    operation.ttl_ms = static_cast<uint64_t>(ttl_ms);
  } else if (op == OpCode::kCreateContainer) {
    operation.flags |= Operation::kContainer | (mode & Operation::kSequential);
  } else if (mode < kContainerMode) {
    operation.flags |= static_cast<uint8_t>(mode);
  }
}

// `auth` stands for all identities that the client has proven. False if there is none.
bool AddOwnIdentities(std::string_view identities, uint8_t permissions, std::vector<AclEntry>& entries) {
  const size_t before = entries.size();
  for (const AclEntry& identity : DecodeIdentities(identities)) {
    const bool proven =
        identity.scheme == Scheme::kDigest || identity.scheme == Scheme::kX509 || identity.scheme == Scheme::kSasl;
    if (proven) entries.push_back({identity.scheme, permissions, identity.id});
  }
  return entries.size() > before;
}

bool IsCreate(OpCode op) {
  return op == OpCode::kCreate || op == OpCode::kCreate2 || op == OpCode::kCreateContainer || op == OpCode::kCreateTtl;
}

// The refusal is a part of the entry, so replicas with other volumes and of earlier releases apply it alike.
void RefuseGrowth(const WriteRules& rules, std::vector<Operation>& operations) {
  uint64_t growth = 0;
  for (Operation& operation : operations) {
    const bool creates = operation.kind == Operation::kCreate;
    uint64_t more = operation.data.size() + operation.acl.size() + (creates ? kStoredNodeBytes + operation.path.size() : 0);
    // Most writes fit whatever they replace, and need no look-up.
    const Znode* const node = growth + more > rules.room ? rules.tree->Find(operation.path) : nullptr;
    if (node != nullptr && (operation.flags & Operation::kSequential) == 0)
      more -= std::min(more, creates ? more : operation.kind == Operation::kSetAcl ? node->acl.size() : node->data.size());
    growth += more;
    const bool for_lock = creates && (operation.data.empty() || (operation.flags & Operation::kEphemeral) != 0);
    if (more == 0 || growth <= (for_lock ? rules.lock_room : rules.room) || operation.refusal != Error::kOk) continue;
    operation.refusal = Error::kSystemError;
    operation.data = {};
  }
}

void WriteResultOf(OpCode op, const Result::Part& part, JuteWriter& out) {
  if (IsCreate(op)) out.Text(part.path);
  if (op != OpCode::kCreate && op != OpCode::kDelete && op != OpCode::kCheck) WriteStat(part.stat, out);
}

void WriteResultsOfMulti(const WriteRequest& request, const Result& result, JuteWriter& out) {
  for (size_t i = 0; i < request.parts.size(); ++i) {
    const OpCode op = request.parts[i];
    if (result.error != Error::kOk) {
      WritePartError(i < result.failed ? Error::kOk : i == result.failed ? result.error : Error::kRuntimeInconsistency, out);
      continue;
    }
    WritePartHeader(IsCreate(op) && op != OpCode::kCreate ? OpCode::kCreate2 : op, out);
    WriteResultOf(op, result.parts[i], out);
  }
  WritePartsEnd(out);
}

}  // namespace

bool IsWrite(OpCode op) {
  return IsCreate(op) || op == OpCode::kDelete || op == OpCode::kSetData || op == OpCode::kSetAcl || op == OpCode::kMulti ||
         op == OpCode::kCloseSession;
}

std::string_view WriteEncoder::Encode(WriteRequest& request, JuteReader in, std::string_view identities, int64_t date_ms,
                                      WriteRules rules) {
  BRAMAH_CHECK(IsWrite(request.op));
  rules_ = rules;
  transaction_.kind = request.op == OpCode::kCloseSession ? Transaction::kEnd : Transaction::kWrite;
  transaction_.date_ms = date_ms;
  transaction_.identities = identities;
  transaction_.operations.clear();
  texts_.clear();
  acl_bytes_ = 0;
  while (request.op == OpCode::kMulti) {
    const auto op = static_cast<OpCode>(in.Int());
    const bool done = in.Bool();
    in.Int();
    if (done && in.ok()) break;
    if (op == OpCode::kSetAcl || request.parts.size() == kOperationsMax || !ReadOperation(op, in)) return {};
    request.parts.push_back(op);
  }
  if (request.op != OpCode::kMulti && request.op != OpCode::kCloseSession && !ReadOperation(request.op, in)) return {};
  if (rules.tree != nullptr) RefuseGrowth(rules, transaction_.operations);
  bytes_.clear();
  zk::Encode(transaction_, bytes_);
  return bytes_;
}

bool WriteEncoder::ReadOperation(OpCode op, JuteReader& in) {
  Operation& operation = transaction_.operations.emplace_back();
  operation.path = in.Text();
  // Release 0.3 created such names, and they can still be deleted.
  if (op != OpCode::kDelete && !IsUtf8(operation.path))
    operation.path = texts_.emplace_front(WithMalformedBytesForbidden(operation.path));
  switch (op) {
    case OpCode::kCreate:
    case OpCode::kCreate2:
    case OpCode::kCreateContainer:
    case OpCode::kCreateTtl:
      operation.kind = Operation::kCreate;
      ReadData(in, operation);
      ReadAcl(in, operation);
      if (!HasParent(operation.path)) operation.refusal = Error::kBadArguments;  // before an invalid ACL
      ReadCreateMode(op, in, rules_.ttl, operation);
      return in.ok() && acl_bytes_ <= kAclsOfOneRequestMax;
    case OpCode::kSetData:
      operation.kind = Operation::kSetData;
      ReadData(in, operation);
      break;
    case OpCode::kSetAcl:
      operation.kind = Operation::kSetAcl;
      ReadAcl(in, operation);
      if (!IsZnodePath(operation.path)) operation.refusal = Error::kBadArguments;  // likewise
      break;
    case OpCode::kDelete: operation.kind = Operation::kDelete; break;
    case OpCode::kCheck: operation.kind = Operation::kCheck; break;
    default: return false;
  }
  operation.version = in.Int();
  return in.ok();
}

void WriteEncoder::ReadAcl(JuteReader& in, Operation& operation) {
  std::vector<AclEntry> entries;
  bool known = true;
  for (size_t left = in.Count(); left > 0; --left) {
    const auto permissions = static_cast<uint8_t>(in.Int() & kMayDoAll);
    const std::string_view name = in.Text();
    const std::string_view id = in.Text();
    const std::optional<Scheme> scheme = SchemeNamed(name);
    known = known && entries.size() < kAclEntriesMax;
    if (known && scheme.has_value()) {
      entries.push_back({*scheme, permissions, id});
    } else {
      known = known && name == "auth" && AddOwnIdentities(transaction_.identities, permissions, entries);
    }
  }
  std::optional<std::string> acl = known ? EncodeAcl(entries) : std::nullopt;
  if (!acl.has_value()) operation.refusal = Error::kInvalidAcl;
  if (!acl.has_value() || acl->empty()) return;
  acl_bytes_ += acl->size();
  operation.acl = texts_.emplace_front(*std::move(acl));
}

void RespondToWrite(const WriteRequest& request, Position zxid, const Result& result, JuteWriter& out) {
  Respond(request.xid, zxid, out, [&] {
    if (request.op == OpCode::kMulti && result.error != Error::kSessionExpired) {
      WriteResultsOfMulti(request, result, out);
      return Error::kOk;
    }
    if (!result.parts.empty()) WriteResultOf(request.op, result.parts.front(), out);
    return result.error;
  });
}

}  // namespace bramah::zk
