// Frames: how a message becomes bytes. The simulator and the real network both call these functions, so every simulated message
// has passed through production bytes.
//
//   uint32 length    of what follows the CRC: 1 + size of the payload; little-endian
//   uint32 crc       CRC32C of what follows
//   uint8  kind      MessageKind
//   ...    payload   the Protocol Buffers encoding of that kind
#ifndef BRAMAH_CORE_WIRE_FRAME_H_
#define BRAMAH_CORE_WIRE_FRAME_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/wire/kinds.h"

namespace bramah {

inline constexpr size_t kFrameHeaderBytes = 8;
// Largest `length` that every receiver accepts: contents of 256 KiB, or one append batch, with room to spare.
inline constexpr uint32_t kFrameLengthMax = 4 << 20;
// The same between two replicas.
inline constexpr uint32_t kLargeFrameLengthMax = 64 << 20;
// Of a client's Request, so that the entry made of it still fits into a frame.
inline constexpr uint32_t kRequestLengthMax = kFrameLengthMax - (64 << 10);

// Who sends, and so what a frame may cost. That is judged from its bytes, before anything is parsed: two bytes can stand for an
// object of several hundred.
enum class Sender : uint8_t {
  kStranger,      // has not said Hello: that and nothing else, of at most 4 KiB, its texts of at most 255 bytes
  kClient,        // a Request or Relay of kRequestLengthMax, other kinds of 64 KiB; at most 1,024 messages within one
  kReplica,       // to a client or a proxy: kFrameLengthMax
  kLargeReplica,  // to another replica: kLargeFrameLengthMax
};

// Appends the frame of (kind, body) to `out`.
void EncodeFrame(MessageKind kind, const google::protobuf::Message& body, std::string* out);

enum class FrameStatus : uint8_t {
  kComplete,    // `message` is set and `consumed` bytes were used
  kIncomplete,  // the bytes are a proper prefix of a frame
  kMalformed,   // wrong length, CRC, kind or payload: the stream cannot be trusted further
};

struct FrameResult {
  FrameStatus status = FrameStatus::kIncomplete;
  Message message;  // borrowed from the slots
  size_t consumed = 0;
  std::string_view fault;  // kMalformed: cause and remedy in one line, for a Farewell and for people
};

// Reads one frame from the start of `bytes` into `slots`. What `sender` may not send is malformed as soon as that can be seen, the
// length after 4 bytes, so nobody has to keep more than is allowed. The message is borrowed until the next decoding of any kind,
// which gives back what large messages have left in the slots.
// Text that is no UTF-8 makes a message unreadable. In a Request it is replaced by NUL bytes, which no name may have: then the
// request is answered like any other with a bad name, and its stream goes on.
FrameResult DecodeFrame(std::string_view bytes, MessageSlots& slots, Sender sender);

// The same for kReplica, but the message is borrowed until the next decoding of its kind.
FrameResult DecodeFrame(std::string_view bytes, MessageSlots& slots);

}  // namespace bramah

#endif  // BRAMAH_CORE_WIRE_FRAME_H_
