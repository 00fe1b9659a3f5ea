// FrameReader: cuts a stream of bytes into messages, in whatever pieces it arrives. Keeps only what is unfinished.
#ifndef BRAMAH_NET_REAL_TRANSPORT_FRAME_READER_H_
#define BRAMAH_NET_REAL_TRANSPORT_FRAME_READER_H_

#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "core/wire/frame.h"
#include "core/wire/kinds.h"

namespace bramah::net_real {

class FrameReader {
 public:
  // `slots` (where messages are decoded) outlives the reader.
  explicit FrameReader(MessageSlots* slots) : slots_(slots) {}

  // From the next message on it is `sender` who speaks. Before that it is a stranger, who may say Hello.
  void Trust(Sender sender) { sender_ = sender; }

  // Takes the next bytes and gives `take` each message that is whole, borrowed for the call; ends early when that returns false.
  // Returns what is wrong with the bytes, cause and remedy; then nothing behind them can be read. Empty: nothing is.
  std::string_view Read(std::string_view bytes, absl::FunctionRef<bool(const Message&)> take);

  // Whether another whole frame lies behind the message that is being taken.
  bool followed() const { return followed_; }

  // Whether a frame has begun and not ended.
  bool unfinished() const { return !rest_.empty(); }

 private:
  MessageSlots* slots_;
  Sender sender_ = Sender::kStranger;
  std::string rest_;
  bool followed_ = false;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_TRANSPORT_FRAME_READER_H_
