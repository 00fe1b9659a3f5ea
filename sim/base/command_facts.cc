#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

// Without a default, so that the compiler names a kind that is missing.
uint32_t FactsOf(v1::CommandKind kind) {
  switch (kind) {
    case v1::NONE:
    case v1::NEW_EPOCH:
    case v1::CREATE_SESSION:
    case v1::EXPIRE_LOCK_DELAYS:
    case v1::SET_LEASE_MAX:
    case v1::RESERVE:
    case v1::SET_FEATURES:
    case v1::CLOSE_SESSION:
    case v1::ZOOKEEPER:
    case v1::OPEN_SESSION:
    case v1::CREATE:
    case v1::GUARD:
      return 0;
    case v1::EXPIRE_SESSION:
      return Fact::kEndsSession;
    case v1::END_SESSION:
      return Fact::kReplicated | Fact::kEndsSession;
    case v1::OPEN:
    case v1::BATCH:
      return Fact::kReplicated;
    case v1::CLOSE:
    case v1::POISON:
      return Fact::kReplicated | Fact::kThroughHandle | Fact::kEndsHandle;
    case v1::SET_CONTENTS:
    case v1::ADD:
      return Fact::kReplicated | Fact::kThroughHandle | Fact::kTakesWriter | Fact::kSetsContents | Fact::kFenced;
    case v1::DELETE:
      return Fact::kReplicated | Fact::kThroughHandle | Fact::kTakesWriter | Fact::kRemovesNode | Fact::kFenced;
    case v1::SET_CONTENTS_AT:
    case v1::ADD_AT:
      return Fact::kReplicated | Fact::kAtPath | Fact::kSetsContents;
    case v1::DELETE_AT:
    case v1::DELETE_FREE_AT:
      return Fact::kReplicated | Fact::kAtPath | Fact::kRemovesNode;
    case v1::NEW_SECRET:
      return Fact::kReplicated;
    case v1::SET_TREE_ACL:
      return Fact::kReplicated | Fact::kTakesAclChanger;
    case v1::SET_ACL:
      return Fact::kReplicated | Fact::kThroughHandle | Fact::kTakesAclChanger | Fact::kFenced;
    case v1::ACQUIRE:
      return Fact::kReplicated | Fact::kThroughHandle | Fact::kTakesWriter | Fact::kFenced;
    case v1::RELEASE:
      return Fact::kReplicated | Fact::kThroughHandle;
    case v1::GET_CONTENTS:
    case v1::GET_STAT:
    case v1::READ_DIR:
    case v1::GET_SEQUENCER:
      return Fact::kQuestion | Fact::kThroughHandle | Fact::kFenced;
    case v1::GET_CONTENTS_AT:
    case v1::GET_STAT_AT:
    case v1::READ_DIR_AT:
      return Fact::kQuestion | Fact::kAtPath;
    case v1::GET_LOCKS:
    case v1::CHECK_SEQUENCER:
    case v1::GET_MEMBERS:
    case v1::CHANGE_MEMBERS:
    case v1::HAND_OVER:
    case v1::GET_SESSIONS:
    case v1::EVICT_SESSION:
      return Fact::kQuestion;
    case v1::SET_SEQUENCER:
      return Fact::kThroughHandle;
    case v1::CommandKind_INT_MIN_SENTINEL_DO_NOT_USE_:
    case v1::CommandKind_INT_MAX_SENTINEL_DO_NOT_USE_:
      return 0;
  }
  return 0;
}

}  // namespace

bool Is(v1::CommandKind kind, Fact::Bit fact) { return (FactsOf(kind) & fact) != 0; }

v1::CommandKind ThroughHandle(v1::CommandKind kind) {
  switch (kind) {
    case v1::SET_CONTENTS_AT: return v1::SET_CONTENTS;
    case v1::ADD_AT: return v1::ADD;
    case v1::DELETE_AT:
    case v1::DELETE_FREE_AT: return v1::DELETE;
    case v1::GET_CONTENTS_AT: return v1::GET_CONTENTS;
    case v1::GET_STAT_AT: return v1::GET_STAT;
    case v1::READ_DIR_AT: return v1::READ_DIR;
    default: return kind;
  }
}

}  // namespace bramah::sim
