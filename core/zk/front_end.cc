#include "core/zk/front_end.h"

#include <algorithm>
#include <string>

#include "core/base/check.h"
#include "core/zk/words.h"

namespace bramah::zk {

void FrontEnd::OnSegment(const Context& ctx, ConnId conn, const v1::ZkSegment& message, int64_t date_ms) {
  service_.SetDate(date_ms);
  Segment segment{message.stream(), message.data(), message.consumed(), message.close()};
  segment.sasl.assign(message.sasl().begin(), message.sasl().end());
  if (gateway_.IsRelay(conn)) return gateway_.FromMaster(ctx, segment);
  if (!Owns(conn)) {
    const Origin origin{message.address(), message.principal(), message.certified()};
    if (message.open()) segment.open = &origin;
    return service_.Receive(ctx, conn, segment);
  }
  const std::string_view word = gateway_.FromClient(ctx, conn, segment, service_);
  if (word.empty()) return;
  const std::string answer = AnswerWord(word, *options_, ctx.replica, gateway_, service_.watches());
  gateway_.ToClient(ctx, {.stream = conn.value(), .data = answer, .close = true});
}

void FrontEnd::OnConnDown(const Context& ctx, ConnId conn) {
  BRAMAH_CHECK(Owns(conn));
  if (gateway_.IsRelay(conn)) return gateway_.OnRelayDown(ctx);
  gateway_.OnClientDown(ctx, conn, service_);
}

void FrontEnd::Emit(const Context& ctx, ConnId link, const Segment& segment) {
  link ? Send(link, segment, ctx.out) : gateway_.ToClient(ctx, segment);
}

void FrontEnd::Settle(const Context& ctx) {
  gateway_.Settle(ctx, service_);
  if (ctx.replica.leads() || !service_.idle()) {
    service_.Settle(ctx, [&](ConnId link, const Segment& segment) { Emit(ctx, link, segment); });
  }
  const bool has_more_to_free = service_.FreeRetiredWatches();
  // Moved only to an earlier instant: almost every step would move it a little later.
  const Time due = has_more_to_free ? ctx.now : std::min(gateway_.due(), service_.due());
  if (due >= armed_at_) return;
  armed_at_ = due;
  ctx.out.Arm(TimerId::kZooKeeper, due);
}

void FrontEnd::Resign(const Context& ctx) {
  service_.Resign(ctx, [&](ConnId link, const Segment& segment) { Emit(ctx, link, segment); });
}

}  // namespace bramah::zk
