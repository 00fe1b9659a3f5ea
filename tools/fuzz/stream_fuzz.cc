// A stream of frames and what follows them: in pieces it must say the same as at once.
#include <string>
#include <vector>

#include "core/base/check.h"
#include "net_real/transport/frame_reader.h"
#include "tools/fuzz/frame_bytes.h"
#include "tools/fuzz/input.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

struct Heard {
  std::vector<std::string> messages;
  std::string fault;
  friend bool operator==(const Heard&, const Heard&) = default;
};

Heard Hear(std::string_view stream, size_t piece, Sender sender) {
  Heard heard;
  MessageSlots slots;
  net_real::FrameReader reader(&slots);
  while (!stream.empty() && heard.fault.empty()) {
    heard.fault = reader.Read(stream.substr(0, piece), [&](const Message& message) {
      heard.messages.push_back(message.body->SerializeAsString());
      if (message.kind == MessageKind::kHello) reader.Trust(sender);
      return true;
    });
    stream.remove_prefix(std::min(piece, stream.size()));
  }
  return heard;
}

}  // namespace

void FuzzStream(std::string_view bytes) {
  Input in(bytes);
  const Sender sender = static_cast<Sender>(in.Byte() % 4);
  const size_t piece = 1 + in.Byte();
  std::string stream;
  for (int frames = in.Byte() % 32; frames > 0; --frames) stream += WithHeader(in.Bytes());
  stream += in.Rest();
  const Heard at_once = Hear(stream, stream.size(), sender);
  BRAMAH_CHECK(Hear(stream, piece, sender) == at_once);
}

}  // namespace bramah::fuzz
