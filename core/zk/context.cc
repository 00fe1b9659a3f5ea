#include "core/zk/context.h"

namespace bramah::zk {

void Send(ConnId conn, const Segment& segment, Effects& out) {
  v1::ZkSegment& message = out.Send<v1::ZkSegment>(conn);
  message.set_stream(segment.stream);
  message.mutable_data()->assign(segment.data);
  message.set_consumed(segment.consumed);
  message.set_close(segment.close);
  for (const v1::SaslStep& step : segment.sasl) *message.add_sasl() = step;
  if (segment.open == nullptr) return;
  message.set_open(true);
  message.set_address(segment.open->address);
  message.set_principal(segment.open->principal);
  message.set_certified(segment.open->certified);
}

void DropLog::Note(const Context& ctx, std::string_view address, std::string_view reason) {
  Write(ctx, "the ZooKeeper client at " + std::string(address) + " was disconnected: " + std::string(reason));
}

void DropLog::Write(const Context& ctx, const std::string& text) {
  if (ctx.now < quiet_until_) return;
  quiet_until_ = ctx.now + 10 * kSecond;
  ctx.out.Event(CoreEvent::kZooKeeperDropped).text = ctx.out.Keep(text);
}

}  // namespace bramah::zk
