// How large an entry of the log may be, so that whatever is proposed can be replicated: an entry travels whole, in one frame.
//
// Of a client's command only what it says itself is bounded, so that every copy of it, at any master, meets the same refusal
// . The master adds the list of what was made uncachable, and holds a command whose entry would be too large with
// it.
//
// The longest list belongs to the end of a session, which names each node once per class that is touched in another way, three
// times at most, in 11 bytes or less: 10,000 handles and 10,000 owned nodes, each with all of its 64 levels, are 42 MB. That
// leaves room for two million holders of locks in the nodes that go.
#ifndef BRAMAH_CORE_REPLICA_MASTER_ENTRY_SIZE_H_
#define BRAMAH_CORE_REPLICA_MASTER_ENTRY_SIZE_H_

#include <cstdint>

#include "core/api/cache.h"
#include "core/wire/frame.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

// A client's command, encoded.
inline constexpr uint64_t kCommandBytesMax = kRequestLengthMax;
// What is around an entry in its frame, and its own header, with room to spare.
inline constexpr uint64_t kAroundEntry = 1 << 10;
inline constexpr uint64_t kEntryBytesMax = kLargeFrameLengthMax - kAroundEntry;

// What the command takes at most in the log with the list of `touches`: an id of up to 10 bytes and classes of one. The rest is
// for the list's header and for Command.trusted_ns.
inline uint64_t EntryBytes(uint64_t command_bytes, const Touches& touches) { return command_bytes + 11 * touches.size() + 16; }
inline uint64_t EntryBytes(const v1::Command& command, const Touches& touches) {
  return EntryBytes(command.ByteSizeLong(), touches);
}

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_ENTRY_SIZE_H_
