#include "net_real/transport/frame_reader.h"

#include "core/base/bytes.h"

namespace bramah::net_real {
namespace {

// Be it good or not.
bool StartsWithFrame(std::string_view bytes) {
  return bytes.size() > kFrameHeaderBytes && bytes.size() - kFrameHeaderBytes >= LoadLittle<uint32_t>(bytes.data());
}

}  // namespace

std::string_view FrameReader::Read(std::string_view bytes, absl::FunctionRef<bool(const Message&)> take) {
  const bool continues = !rest_.empty();
  if (continues) rest_.append(bytes);
  std::string_view left = continues ? std::string_view(rest_) : bytes;
  bool more = true;
  while (more) {
    const FrameResult frame = DecodeFrame(left, *slots_, sender_);
    if (frame.status == FrameStatus::kMalformed) return frame.fault;
    if (frame.status == FrameStatus::kIncomplete) break;
    left.remove_prefix(frame.consumed);
    followed_ = StartsWithFrame(left);
    more = take(frame.message);
  }
  // A copy of the right size: a connection that was sent something large does not keep the room for it.
  if (!continues || left.size() != rest_.size()) std::string(left).swap(rest_);
  return {};
}

}  // namespace bramah::net_real
