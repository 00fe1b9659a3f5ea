#include "core/api/command_kinds.h"

#include <array>
#include <cstddef>

namespace bramah {
namespace {

constexpr uint16_t kLock = Trait::kOnHandle | Trait::kDropsOwn;
constexpr uint16_t kChange = Trait::kOnHandle | Trait::kGuarded | Trait::kDropsOwn | Trait::kIsPart;
constexpr uint16_t kLeave = Trait::kOnHandle | Trait::kDropsOwn | Trait::kGivesUp | Trait::kLeaves;
constexpr uint16_t kLook = Trait::kOnHandle | Trait::kGuarded;
constexpr uint16_t kAt = Trait::kAtPath | Trait::kIsPart;

constexpr CommandKindRow kRows[] = {
    {v1::NEW_EPOCH, Road::kMaster, Right::kNone, 0},
    {v1::CREATE_SESSION, Road::kMaster, Right::kNone, 0},
    {v1::EXPIRE_SESSION, Road::kMaster, Right::kNone, Trait::kTakesNodes},
    {v1::EXPIRE_LOCK_DELAYS, Road::kMaster, Right::kNone, 0},
    {v1::SET_LEASE_MAX, Road::kMaster, Right::kNone, 0},
    {v1::RESERVE, Road::kMaster, Right::kNone, 0},
    {v1::SET_FEATURES, Road::kMaster, Right::kNone, 0},
    {v1::CLOSE_SESSION, Road::kMaster, Right::kNone, 0, v1::FEATURE_OPERATORS},
    {v1::ZOOKEEPER, Road::kMaster, Right::kNone, 0, v1::FEATURE_ZOOKEEPER},
    {v1::END_SESSION, Road::kEntry, Right::kNone, Trait::kTakesNodes | Trait::kGivesUp},
    {v1::OPEN, Road::kEntry, Right::kNone, 0},
    {v1::CLOSE, Road::kEntry, Right::kNone, kLeave},
    {v1::POISON, Road::kEntry, Right::kNone, kLeave},
    {v1::SET_CONTENTS, Road::kEntry, Right::kWrite, kChange | Trait::kWritesNode},
    {v1::ADD, Road::kEntry, Right::kWrite, kChange | Trait::kWritesNode},
    {v1::SET_ACL, Road::kEntry, Right::kChangeAcl, kChange},
    {v1::DELETE, Road::kEntry, Right::kWrite, kChange | Trait::kTakesNodes},
    {v1::ACQUIRE, Road::kEntry, Right::kWrite, kLock | Trait::kGuarded},
    {v1::RELEASE, Road::kEntry, Right::kNone, kLock | Trait::kGivesUp},
    {v1::BATCH, Road::kEntry, Right::kNone, Trait::kTakesNodes},
    {v1::NEW_SECRET, Road::kEntry, Right::kOperate, 0, v1::FEATURE_SECRETS},
    {v1::GET_CONTENTS, Road::kRead, Right::kRead, kLook},
    {v1::GET_STAT, Road::kRead, Right::kRead, kLook},
    {v1::READ_DIR, Road::kRead, Right::kRead, kLook},
    {v1::GET_SEQUENCER, Road::kRead, Right::kNone, kLook},
    {v1::CHECK_SEQUENCER, Road::kRead, Right::kNone, 0},
    {v1::GET_MEMBERS, Road::kRead, Right::kNone, Trait::kOfOperators, v1::FEATURE_MEMBERS},
    {v1::CHANGE_MEMBERS, Road::kRead, Right::kOperate, Trait::kOfOperators, v1::FEATURE_MEMBERS},
    {v1::HAND_OVER, Road::kRead, Right::kOperate, Trait::kOfOperators, v1::FEATURE_MEMBERS},
    {v1::GET_SESSIONS, Road::kRead, Right::kOperateOnOthers, Trait::kOfOperators, v1::FEATURE_MEMBERS},
    {v1::EVICT_SESSION, Road::kRead, Right::kOperateOnOthers, Trait::kOfOperators, v1::FEATURE_MEMBERS},
    {v1::OPEN_SESSION, Road::kLibrary, Right::kNone, 0},
    {v1::SET_SEQUENCER, Road::kLibrary, Right::kNone, Trait::kOnHandle},
    {v1::CREATE, Road::kPart, Right::kNone, Trait::kIsPart},
    {v1::GUARD, Road::kPart, Right::kNone, 0},
    {v1::SET_CONTENTS_AT, Road::kEntry, Right::kWrite, kAt | Trait::kWritesNode, v1::FEATURE_PATHS, v1::SET_CONTENTS},
    {v1::ADD_AT, Road::kEntry, Right::kWrite, kAt | Trait::kWritesNode, v1::FEATURE_PATHS, v1::ADD},
    {v1::DELETE_AT, Road::kEntry, Right::kWrite, kAt | Trait::kTakesNodes, v1::FEATURE_PATHS, v1::DELETE},
    {v1::DELETE_FREE_AT, Road::kEntry, Right::kWrite, kAt | Trait::kTakesNodes, v1::FEATURE_TREES, v1::DELETE},
    {v1::SET_TREE_ACL, Road::kEntry, Right::kChangeAcl, 0, v1::FEATURE_TREES},
    {v1::GET_CONTENTS_AT, Road::kRead, Right::kRead, Trait::kAtPath, v1::FEATURE_READS, v1::GET_CONTENTS},
    {v1::GET_STAT_AT, Road::kRead, Right::kRead, Trait::kAtPath, v1::FEATURE_READS, v1::GET_STAT},
    {v1::READ_DIR_AT, Road::kRead, Right::kRead, Trait::kAtPath, v1::FEATURE_READS, v1::READ_DIR},
    {v1::GET_LOCKS, Road::kRead, Right::kRead, 0, v1::FEATURE_READS},
};

constexpr std::array<CommandKindRow, kCommandKindsMax> ByKind() {
  std::array<CommandKindRow, kCommandKindsMax> rows{};
  for (const CommandKindRow& row : kRows) rows[static_cast<size_t>(row.kind)] = row;
  return rows;
}

}  // namespace

constinit const std::array<CommandKindRow, kCommandKindsMax> kRowsByKind = ByKind();

uint64_t FeaturesFor(const v1::Command& command) {
  uint64_t features = RowOf(command.kind()).feature;
  const bool observes = (command.open_flags() & v1::OPEN_OBSERVE) != 0 || (command.events() & v1::EVENT_LOCK_RELEASED) != 0;
  if (command.kind() == v1::OPEN && observes) features |= v1::FEATURE_LOCKS;
  for (const v1::Command& part : command.parts()) features |= RowOf(part.kind()).feature;
  for (const v1::Command& part : command.otherwise()) features |= RowOf(part.kind()).feature;
  return features;
}

}  // namespace bramah
