// What the checkers know of a kind of command. It says again what core/api/command_kinds.h says, in words of its own and from the
// papers, because what judges the core does not ask the core: a mistake in one of them shows. A new call needs a row here.
#ifndef BRAMAH_SIM_BASE_COMMAND_FACTS_H_
#define BRAMAH_SIM_BASE_COMMAND_FACTS_H_

#include <cstdint>

#include "core/wire/wire.pb.h"

namespace bramah::sim {

struct Fact {
  enum Bit : uint16_t {
    kReplicated = 1,        // a client has it done by an entry of the log, once [D-56]
    kQuestion = 2,          // a client has it answered without one
    kThroughHandle = 4,     // whoever asks has to have opened the node
    kEndsHandle = 8,        // after it the handle is no more; it cannot fail [C-25]
    kTakesWriter = 16,      // the handle has to have been opened for writing [Chubby §2.4]
    kTakesAclChanger = 32,  // ... for changing the ACLs
    kSetsContents = 64,     // the content generation rises
    kRemovesNode = 128,     // with its lock, and whoever waits for that
    kEndsSession = 256,     // with all handles, and the nodes that the session owned
    kFenced = 512,          // fails unless the sequencer that its handle is tied to is valid [A-25, D-42]
    kAtPath = 1024,         // does to the node at a path what another kind does through a handle, if its ACL allows that now
  };
};

// Whether the fact holds of the kind; false of a kind that is not known.
bool Is(v1::CommandKind kind, Fact::Bit fact);
// The kind that does the same through a handle; of others the kind itself.
v1::CommandKind ThroughHandle(v1::CommandKind kind);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_COMMAND_FACTS_H_
