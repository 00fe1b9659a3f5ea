// What there is to know of a kind of command before anybody looks at the state: who may ask for it and by which road it goes,
// what it works on, which right it takes, and what becomes of its sender's cache. Everybody in core/ asks here; a new call begins
// with a row of command_kinds.cc.
#ifndef BRAMAH_CORE_API_COMMAND_KINDS_H_
#define BRAMAH_CORE_API_COMMAND_KINDS_H_

#include <array>
#include <cstddef>
#include <cstdint>

#include "core/wire/wire.pb.h"

namespace bramah {

enum class Road : uint8_t {
  kNone,     // no command is of this kind, as far as this build knows
  kMaster,   // an entry that only the master proposes
  kEntry,    // asked by clients; an entry, done exactly once [D-56]
  kRead,     // asked by clients, answered from the master's state; repeating it does no harm
  kLibrary,  // asked by an application of its own client library, which sends no such command
  kPart,     // within a BATCH only
};

// What a client needs for a command.
enum class Right : uint8_t {
  kNone,
  // What the handle must have been opened for, or the ACL must allow a client that names a path.
  kRead,
  kWrite,
  kChangeAcl,
  // The right to change the root's ACL, which makes a principal an operator [D-75].
  kOperate,
  kOperateOnOthers,  // the same, except for sessions of the client's own principal
};

// Bits of CommandKindRow.traits.
struct Trait {
  enum Bit : uint16_t {
    kOnHandle = 1,    // works on a handle of its session
    kGuarded = 2,     // fails unless the sequencer that its handle is tied to is valid
    kWritesNode = 4,  // changes the contents of its node
    // Changes something of its handle's own node, which is then the first thing that it touches. Its sender drops what it keeps
    // of that node before it sends, and keeps nothing of it before it knows the outcome; so the master does not wait for the
    // sender there [D-14, A-17].
    kDropsOwn = 8,
    kTakesNodes = 16,  // may remove nodes, whoever holds their locks
    kGivesUp = 32,     // gives something up, so that it makes room rather than taking it
    kLeaves = 64,      // gives up a handle: never fails, and never waits for what came before [C-25]
    kIsPart = 128,     // may be a change within a BATCH
    kAtPath = 256,     // works on the node at `path`, as if whoever asks had opened it for that moment
    kOfOperators = 512,  // about the replicas and sessions of the cell rather than its nodes: answered from the master's own state
  };
};

struct CommandKindRow {
  v1::CommandKind kind = v1::NONE;
  Road road = Road::kNone;
  Right right = Right::kNone;
  uint16_t traits = 0;
  uint64_t feature = 0;            // bit of v1::Feature that the cell must have; 0: all releases know the kind
  v1::CommandKind act = v1::NONE;  // kAtPath: the kind that does the same through a handle
};

inline constexpr size_t kCommandKindsMax = 64;
extern const std::array<CommandKindRow, kCommandKindsMax> kRowsByKind;  // for RowOf

// Total: of a kind that has no row, as a later release may send, the row says Road::kNone.
inline const CommandKindRow& RowOf(v1::CommandKind kind) {
  const auto number = static_cast<size_t>(kind);
  return kRowsByKind[number < kCommandKindsMax ? number : 0];
}

inline bool Has(v1::CommandKind kind, Trait::Bit trait) { return (RowOf(kind).traits & trait) != 0; }
// What the command does to its node, however that was named.
inline v1::CommandKind ActOf(v1::CommandKind kind) { return Has(kind, Trait::kAtPath) ? RowOf(kind).act : kind; }
// Features that the cell needs to have for the command and its parts.
uint64_t FeaturesFor(const v1::Command& command);

// Whether it is a read of contents or of a list.
inline bool MayHaveLongResponse(v1::CommandKind kind) {
  return ActOf(kind) == v1::GET_CONTENTS || ActOf(kind) == v1::READ_DIR || kind == v1::GET_LOCKS || kind == v1::GET_SESSIONS;
}
inline Road RoadOf(v1::CommandKind kind) { return RowOf(kind).road; }
inline bool IsReadByPath(v1::CommandKind kind) { return Has(kind, Trait::kAtPath) && RoadOf(kind) == Road::kRead; }

}  // namespace bramah

#endif  // BRAMAH_CORE_API_COMMAND_KINDS_H_
