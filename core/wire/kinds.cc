#include "core/wire/kinds.h"

namespace bramah {

#define BRAMAH_IS_SMALL(Type, number) static_assert(number < 32, "MessageSlots has a bit for each kind");
BRAMAH_MESSAGES(BRAMAH_IS_SMALL)
#undef BRAMAH_IS_SMALL

std::string_view KindName(MessageKind kind) {
  switch (kind) {
#define BRAMAH_NAME(Type, number) \
  case MessageKind::k##Type:      \
    return #Type;
    BRAMAH_MESSAGES(BRAMAH_NAME)
#undef BRAMAH_NAME
    case MessageKind::kNone:
      break;
  }
  return "unknown";
}

google::protobuf::Message* MessageSlots::Slot(MessageKind kind) {
  switch (kind) {
#define BRAMAH_CASE(Type, number) \
  case MessageKind::k##Type:      \
    return &slot_##Type;
    BRAMAH_MESSAGES(BRAMAH_CASE)
#undef BRAMAH_CASE
    case MessageKind::kNone:
      break;
  }
  return nullptr;
}

void MessageSlots::Filled(MessageKind kind, size_t bytes) {
  constexpr size_t kLookEvery = 16 << 10;  // a look takes as long as parsing
  const size_t at = static_cast<size_t>(kind);
  unseen_[at] += bytes;
  if (unseen_[at] < kLookEvery) return;
  unseen_[at] = 0;
  if (Slot(kind)->SpaceUsedLong() > kKeptBytesMax) large_ |= uint32_t{1} << at;
}

void MessageSlots::GiveBack(MessageKind kind) {
  if ((large_ >> static_cast<uint32_t>(kind) & 1) != 0) Reset(kind);
}

void MessageSlots::Reset(MessageKind kind) {
  large_ &= ~(uint32_t{1} << static_cast<uint32_t>(kind));
  switch (kind) {
#define BRAMAH_RENEW(Type, number) \
  case MessageKind::k##Type:       \
    slot_##Type = v1::Type();      \
    break;
    BRAMAH_MESSAGES(BRAMAH_RENEW)
#undef BRAMAH_RENEW
    case MessageKind::kNone:
      break;
  }
}

void MessageSlots::GiveBackAll() {
  if (large_ == 0) return;
#define BRAMAH_GIVE_BACK(Type, number) GiveBack(MessageKind::k##Type);
  BRAMAH_MESSAGES(BRAMAH_GIVE_BACK)
#undef BRAMAH_GIVE_BACK
}

size_t MessageSlots::KeptBytes() const {
  size_t bytes = 0;
#define BRAMAH_KEPT(Type, number) bytes += slot_##Type.SpaceUsedLong();
  BRAMAH_MESSAGES(BRAMAH_KEPT)
#undef BRAMAH_KEPT
  return bytes;
}

}  // namespace bramah
