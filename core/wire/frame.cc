#include "core/wire/frame.h"

#include <algorithm>

#include "core/base/bytes.h"
#include "core/base/hash.h"
#include "core/wire/payload.h"
#include "core/wire/protobuf_log.h"

namespace bramah {
namespace {

constexpr uint32_t kHelloLengthMax = 4 << 10;
constexpr size_t kHelloTextMax = 255;
constexpr uint32_t kSmallLengthMax = 64 << 10;  // of what clients send besides Requests
constexpr size_t kObjectsMax = 1'024;
constexpr size_t kRelayObjects = 8;  // that a Relay may add to the message of a client

constexpr std::string_view kTooLong = "a frame exceeds the size limit; send less at once";
constexpr std::string_view kDamaged = "a frame is malformed or corrupted; check the port and the protocol";
constexpr std::string_view kNoHello = "the first frame is not a Hello; send a Hello first";
constexpr std::string_view kNoMessage = "a message cannot be parsed; follow core/wire/wire.proto, with strings in UTF-8";
constexpr std::string_view kTooMany = "a message has too many parts; send less at once";
constexpr std::string_view kLongName = "a name in a Hello has more than 255 bytes; use a shorter one";

uint32_t LengthMaxOf(Sender sender) {
  switch (sender) {
    case Sender::kStranger:
      return kHelloLengthMax;
    case Sender::kClient:
      return kRequestLengthMax;
    case Sender::kReplica:
      return kFrameLengthMax;
    case Sender::kLargeReplica:
      return kLargeFrameLengthMax;
  }
  return 0;
}

// Why a frame that begins like this is not accepted; empty if it may be.
std::string_view FaultOfStart(uint32_t length, MessageKind kind, Sender sender) {
  if (sender == Sender::kStranger && kind != MessageKind::kHello) return kNoHello;
  const bool small = sender == Sender::kClient && kind != MessageKind::kRequest && kind != MessageKind::kRelay;
  return small && length > kSmallLengthMax ? kTooLong : std::string_view();
}

// Why what was parsed is not accepted.
std::string_view FaultOf(const Message& message) {
  const auto* hello = message.As<v1::Hello>();
  const bool fits = hello == nullptr ||
                    std::max({hello->cell().size(), hello->principal().size(), hello->proxy().size()}) <= kHelloTextMax;
  return fits ? std::string_view() : kLongName;
}

bool Parse(MessageKind kind, std::string_view payload, google::protobuf::Message& slot) {
  const auto parse = [&](std::string_view bytes) { return slot.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())); };
  if (parse(payload)) return true;
  if (kind != MessageKind::kRequest) return false;
  std::string blanked(payload);
  return BlankBadText(*slot.GetDescriptor(), &blanked) && parse(blanked);
}

FrameResult Malformed(std::string_view fault) {
  FrameResult result;
  result.status = FrameStatus::kMalformed;
  result.fault = fault;
  return result;
}

FrameResult Decode(std::string_view bytes, MessageSlots& slots, Sender sender) {
  if (bytes.size() < sizeof(uint32_t)) return {};
  const uint32_t length = LoadLittle<uint32_t>(bytes.data());
  if (length == 0) return Malformed(kDamaged);
  if (length > LengthMaxOf(sender)) return Malformed(kTooLong);
  if (bytes.size() <= kFrameHeaderBytes) return {};
  const MessageKind kind = static_cast<MessageKind>(bytes[kFrameHeaderBytes]);
  if (const std::string_view fault = FaultOfStart(length, kind, sender); !fault.empty()) return Malformed(fault);
  if (bytes.size() < kFrameHeaderBytes + length) return {};
  const std::string_view body = bytes.substr(kFrameHeaderBytes, length);
  if (Crc32c(body) != LoadLittle<uint32_t>(bytes.data() + sizeof(uint32_t))) return Malformed(kDamaged);
  google::protobuf::Message* slot = slots.Slot(kind);
  if (slot == nullptr) return Malformed(kNoMessage);
  const std::string_view payload = body.substr(1);
  // An object takes two bytes at least, so most messages need not be looked through.
  const bool costly = sender == Sender::kClient && payload.size() > 2 * kObjectsMax;
  const size_t most = kObjectsMax + (kind == MessageKind::kRelay ? kRelayObjects : 0);
  if (costly && !HasAtMost(most, payload, *slot->GetDescriptor())) return Malformed(kTooMany);
  slots.GiveBack(kind);
  if (!Parse(kind, payload, *slot)) {
    slots.Reset(kind);  // the parser reserves the length that a nested field claims, up to 50 MB, before it misses the bytes
    return Malformed(kNoMessage);
  }
  slots.Filled(kind, payload.size());
  FrameResult result{FrameStatus::kComplete, {kind, slot}, kFrameHeaderBytes + length, {}};
  if (sender == Sender::kStranger) result.fault = FaultOf(result.message);
  return result.fault.empty() ? result : Malformed(result.fault);
}

}  // namespace

void EncodeFrame(MessageKind kind, const google::protobuf::Message& body, std::string* out) {
  const size_t payload = body.ByteSizeLong();
  const size_t start = out->size();
  out->resize(start + kFrameHeaderBytes + 1 + payload);
  char* to = out->data() + start;
  to[kFrameHeaderBytes] = static_cast<char>(kind);
  body.SerializeWithCachedSizesToArray(reinterpret_cast<uint8_t*>(to + kFrameHeaderBytes + 1));
  StoreLittle<uint32_t>(to, static_cast<uint32_t>(1 + payload));
  StoreLittle<uint32_t>(to + 4, Crc32c({to + kFrameHeaderBytes, 1 + payload}));
}

FrameResult DecodeFrame(std::string_view bytes, MessageSlots& slots, Sender sender) {
  const ProtobufLogSilencer quiet;
  slots.GiveBackAll();
  return Decode(bytes, slots, sender);
}

FrameResult DecodeFrame(std::string_view bytes, MessageSlots& slots) { return Decode(bytes, slots, Sender::kReplica); }

}  // namespace bramah
