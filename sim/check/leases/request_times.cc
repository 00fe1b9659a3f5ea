#include "sim/check/leases/request_times.h"

#include "core/api/command_kinds.h"

namespace bramah::sim {

void RequestTimes::Note(Time now, const Message& request) {
  if (const auto* keep_alive = request.As<v1::KeepAlive>()) {
    first_.try_emplace({MessageKind::kKeepAliveReply, keep_alive->session(), keep_alive->nonce()}, now);
  } else if (const auto* create = request.As<v1::CreateSession>()) {
    first_.try_emplace({MessageKind::kCreateSessionReply, create->nonce_high(), create->nonce_low()}, now);
  } else if (const auto* ping = request.As<v1::Ping>()) {
    if (!ping->reply() && ping->session() != 0) first_.try_emplace({MessageKind::kPing, 0, ping->number()}, now);
  } else if (const auto* read = request.As<v1::Request>()) {
    if (read->stale() || RoadOf(read->command().kind()) != Road::kRead) return;
    first_.try_emplace({MessageKind::kReply, read->command().session(), read->id()}, now);
  }
}

std::optional<Time> RequestTimes::Of(const Message& response) const {
  Key key;
  if (const auto* kept = response.As<v1::KeepAliveReply>()) key = {response.kind, kept->session(), kept->nonce()};
  if (const auto* made = response.As<v1::CreateSessionReply>()) key = {response.kind, made->nonce_high(), made->nonce_low()};
  if (const auto* ping = response.As<v1::Ping>()) key = {response.kind, 0, ping->number()};
  if (const auto* reply = response.As<v1::Reply>()) key = {response.kind, reply->session(), reply->id()};
  const auto found = first_.find(key);
  return found == first_.end() ? std::nullopt : std::optional(found->second);
}

}  // namespace bramah::sim
