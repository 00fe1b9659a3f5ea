// Messages of any kind in an input.
#ifndef BRAMAH_TOOLS_FUZZ_MESSAGES_H_
#define BRAMAH_TOOLS_FUZZ_MESSAGES_H_

#include <string_view>

#include "core/wire/kinds.h"
#include "core/wire/protobuf_log.h"
#include "tools/fuzz/input.h"

namespace bramah::fuzz {

// A kind and an encoded body. Null if there is no such kind, or the body is none of it: no frame would bring that.
inline google::protobuf::Message* TakeMessage(Input& in, MessageSlots& slots, MessageKind* kind) {
  const ProtobufLogSilencer quiet;
  *kind = static_cast<MessageKind>(in.Byte());
  const std::string_view body = in.Bytes();
  google::protobuf::Message* slot = slots.Slot(*kind);
  return slot != nullptr && slot->ParseFromArray(body.data(), static_cast<int>(body.size())) ? slot : nullptr;
}

template <class M>
void PutMessage(Output& out, const M& message) {
  out.Byte(static_cast<size_t>(KindOf<M>::kKind)).Bytes(message.SerializeAsString());
}

// Calls `use` with `body` as what it is.
template <class Use>
void WithType(MessageKind kind, const google::protobuf::Message& body, const Use& use) {
  switch (kind) {
#define BRAMAH_USE(Type, number) \
  case MessageKind::k##Type:     \
    return use(static_cast<const v1::Type&>(body));
    BRAMAH_MESSAGES(BRAMAH_USE)
#undef BRAMAH_USE
    case MessageKind::kNone:
      return;
  }
}

}  // namespace bramah::fuzz

#endif  // BRAMAH_TOOLS_FUZZ_MESSAGES_H_
