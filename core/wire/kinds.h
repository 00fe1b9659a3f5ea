// The kinds of message, their numbers on the wire, and the type of each. One list; everything else is generated from it.
#ifndef BRAMAH_CORE_WIRE_KINDS_H_
#define BRAMAH_CORE_WIRE_KINDS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "core/wire/wire.pb.h"

namespace bramah {

// Type, number of the kind in a frame. Numbers are never reused.
#define BRAMAH_MESSAGES(X)   \
  X(Hello, 1)                \
  X(Ping, 2)                 \
  X(Farewell, 3)             \
  X(VoteRequest, 10)         \
  X(VoteReply, 11)           \
  X(AppendRequest, 12)       \
  X(AppendReply, 13)         \
  X(SnapshotChunk, 14)       \
  X(SnapshotReply, 15)       \
  X(StateDigest, 16)         \
  X(TimeoutNow, 17)          \
  X(SnapshotRequest, 18)     \
  X(CreateSession, 20)       \
  X(CreateSessionReply, 21)  \
  X(KeepAlive, 22)           \
  X(KeepAliveReply, 23)      \
  X(Request, 24)             \
  X(Reply, 25)               \
  X(ZkSegment, 26)           \
  X(Relay, 27)               \
  X(ServiceMessage, 28)      \
  X(StatusRequest, 30)       \
  X(StatusReply, 31)

enum class MessageKind : uint8_t {
  kNone = 0,
#define BRAMAH_KIND(Type, number) k##Type = number,
  BRAMAH_MESSAGES(BRAMAH_KIND)
#undef BRAMAH_KIND
};

template <class M>
struct KindOf;
#define BRAMAH_KIND_OF(Type, number)                              \
  template <>                                                     \
  struct KindOf<v1::Type> {                                       \
    static constexpr MessageKind kKind = MessageKind::k##Type;    \
  };
BRAMAH_MESSAGES(BRAMAH_KIND_OF)
#undef BRAMAH_KIND_OF

// "AppendRequest"; "unknown" for a number outside the list.
std::string_view KindName(MessageKind kind);

// A decoded message, borrowed from whoever decoded it.
struct Message {
  MessageKind kind = MessageKind::kNone;
  const google::protobuf::Message* body = nullptr;

  // The body as its type, or null if the message is of another kind.
  template <class M>
  const M* As() const {
    return kind == KindOf<M>::kKind ? static_cast<const M*>(body) : nullptr;
  }
};

// One long-lived, reused object per kind: the buffer that Decode fills and a Message borrows from. An object keeps what its largest
// messages needed.
struct MessageSlots {
#define BRAMAH_SLOT(Type, number) v1::Type slot_##Type;
  BRAMAH_MESSAGES(BRAMAH_SLOT)
#undef BRAMAH_SLOT
  // The slot of `kind`, null for an unknown kind.
  google::protobuf::Message* Slot(MessageKind kind);

  static constexpr size_t kKeptBytesMax = 1 << 20;  // of one slot
  // `bytes` were parsed into the slot of `kind`. Looks from time to time how much that keeps.
  void Filled(MessageKind kind, size_t bytes);
  // Empties the slot if it keeps more than it may, and gives the memory back.
  void GiveBack(MessageKind kind);
  void GiveBackAll();
  // Empties the slot and frees its memory, however much that is.
  void Reset(MessageKind kind);
  // What all slots keep. Takes time.
  size_t KeptBytes() const;

 private:
  std::array<size_t, 32> unseen_ = {};  // bytes parsed since the last look, by kind
  uint32_t large_ = 0;                  // a bit for each kind that keeps too much
};

}  // namespace bramah

#endif  // BRAMAH_CORE_WIRE_KINDS_H_
