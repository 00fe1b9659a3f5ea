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
  Write(ctx, address, "was disconnected: " + std::string(reason));
}

void DropLog::Write(const Context& ctx, std::string_view address, const std::string& what) {
  constexpr size_t kCausesMax = 64;  // Some name a principal or a number.
  if (causes_.size() >= kCausesMax && !causes_.contains(what)) {
    if (std::erase_if(causes_, [&ctx](const auto& entry) { return ctx.now >= entry.second.quiet_until; }) == 0) return;
  }
  Cause& cause = causes_[what];
  if (ctx.now < cause.quiet_until) return void(++cause.left_out);
  const std::string others = cause.left_out == 0 ? "" : " (" + std::to_string(cause.left_out) + " such lines were left out)";
  cause = {.quiet_until = ctx.now + 10 * kSecond};
  const std::string text = "the ZooKeeper client at " + std::string(address) + " " + what + others;
  ctx.out.Event(CoreEvent::kZooKeeperDropped).text = ctx.out.Keep(text);
}

}  // namespace bramah::zk
