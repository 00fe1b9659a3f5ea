#include "core/zk/store/draft.h"

#include "core/base/check.h"
#include "core/zk/store/acl.h"
#include "core/zk/store/path.h"

namespace bramah::zk {
namespace {

bool Fits(int32_t expected, uint32_t version) { return expected == kAnyVersion || static_cast<uint32_t>(expected) == version; }

}  // namespace

Error Draft::Judge(const Operation& operation) {
  if (operation.refusal != Error::kOk) return operation.refusal;
  if (operation.kind == Operation::kCreate) return JudgeCreate(operation);
  return operation.kind == Operation::kDelete ? JudgeDelete(operation) : JudgeChange(operation);
}

Error Draft::JudgeCreate(const Operation& operation) {
  if (!HasParent(operation.path)) return Error::kBadArguments;
  std::optional<Facts> parent = Find(ParentOf(operation.path));
  if (!parent.has_value()) return Error::kNoNode;
  if (!Permits(parent->acl, kMayCreate, identities_)) return Error::kNoAuth;
  const bool ephemeral = (operation.flags & Operation::kEphemeral) != 0;
  const bool sequential = (operation.flags & Operation::kSequential) != 0;
  const std::string path =
      sequential ? Numbered(operation.path, static_cast<int32_t>(parent->children_made)) : std::string(operation.path);
  if (!IsZnodePath(path)) return Error::kBadArguments;
  if (Find(path).has_value()) return Error::kNodeExists;
  if (parent->ephemeral) return Error::kNoChildrenForEphemerals;
  if (parent->children >= room_.children || (ephemeral && room_.ephemerals == 0)) return Error::kSystemError;
  if (!Resize(0, NameOf(path).size() + operation.data.size() + operation.acl.size())) return Error::kSystemError;
  if (ephemeral) --room_.ephemerals;
  ++parent->children;
  ++parent->children_made;
  Put(ParentOf(path), parent);
  Put(path, Facts{.acl = operation.acl, .data_bytes = operation.data.size(), .ephemeral = ephemeral});
  return Error::kOk;
}

Error Draft::JudgeDelete(const Operation& operation) {
  if (!HasParent(operation.path) || IsPermanent(operation.path)) return Error::kBadArguments;
  std::optional<Facts> parent = Find(ParentOf(operation.path));
  if (!parent.has_value()) return Error::kNoNode;
  if (!Permits(parent->acl, kMayDelete, identities_)) return Error::kNoAuth;
  const std::optional<Facts> node = Find(operation.path);
  if (!node.has_value()) return Error::kNoNode;
  if (!Fits(operation.version, node->version)) return Error::kBadVersion;
  if (node->children > 0) return Error::kNotEmpty;
  BRAMAH_CHECK(parent->children > 0);
  --parent->children;
  Put(ParentOf(operation.path), parent);
  Put(operation.path, std::nullopt);
  return Error::kOk;
}

Error Draft::JudgeChange(const Operation& operation) {
  if (!IsZnodePath(operation.path)) return Error::kBadArguments;
  std::optional<Facts> node = Find(operation.path);
  if (!node.has_value()) return Error::kNoNode;
  const bool sets_acl = operation.kind == Operation::kSetAcl;
  const bool sets_data = operation.kind == Operation::kSetData;
  if (!Permits(node->acl, sets_acl ? kMayAdminister : sets_data ? kMayWrite : kMayRead, identities_)) return Error::kNoAuth;
  if (!Fits(operation.version, sets_acl ? node->aversion : node->version)) return Error::kBadVersion;
  if (sets_acl) {
    if (!Resize(node->acl.size(), operation.acl.size())) return Error::kSystemError;
    node->acl = operation.acl;
    ++node->aversion;
  } else if (sets_data) {
    if (!Resize(node->data_bytes, operation.data.size())) return Error::kSystemError;
    node->data_bytes = operation.data.size();
    ++node->version;
  }
  Put(operation.path, node);
  return Error::kOk;
}

std::optional<Draft::Facts> Draft::Find(std::string_view path) const {
  if (const auto changed = changed_.find(path); changed != changed_.end()) return changed->second;
  const Znode* const node = tree_.Find(path);
  if (node == nullptr) return std::nullopt;
  return Facts{node->acl.view(),
               node->data.size(),
               node->version,
               node->aversion,
               node->child_count(),
               node->children_made,
               static_cast<bool>(node->owner)};
}

void Draft::Put(std::string_view path, const std::optional<Facts>& facts) {
  if (remembers_) changed_.insert_or_assign(std::string(path), facts);
}

// What an operation frees is not credited to later ones of the same transaction.
bool Draft::Resize(size_t before, size_t after) {
  const size_t growth = after > before ? after - before : 0;
  if (growth > room_.bytes) return false;
  room_.bytes -= growth;
  return true;
}

}  // namespace bramah::zk
