// The connections of proxies, and the channels of their clients.
#include "core/api/relayed.h"
#include "core/replica/peers/greeting.h"
#include "core/replica/server_state.h"
#include "core/wire/relay.h"

namespace bramah::replica {
namespace {

// As for the Hello of a connection, with room for the address that the proxy has added.
constexpr size_t kChannelHelloBytesMax = 5 << 10;
constexpr size_t kChannelPrincipalBytesMax = 255;

bool IsHelloOfClient(const v1::Hello& hello) {
  return hello.role() == v1::Hello::CLIENT && hello.proxy().empty() && hello.principal().size() <= kChannelPrincipalBytesMax &&
         hello.ByteSizeLong() <= kChannelHelloBytesMax;
}

}  // namespace

void Server::State::OnRelay(raft::Context& ctx, ConnId link, const v1::Relay& relay) {
  const ConnId proxy = inbound.channels().ProxyAt(link);
  if (!proxy || relay.channel() > kChannelMax) return ctx.out.probes().Reach(PROBE(kMalformedMessage));
  if (relay.channel() == 0) {
    if (relay.acknowledged() != 0) master.OnAcknowledged(proxy, relay.acknowledged());
    MasterContext m = ForMaster(ctx);
    if (relay.has_renewal()) master.OnRenewal(m, proxy, relay.renewal());
    return;
  }
  const ConnId channel = ChannelOf(proxy, relay.channel());
  if (relay.has_open() && !inbound.accepted().contains(channel)) OnChannelUp(ctx, channel, relay.open());
  if (!inbound.accepted().contains(channel)) return;
  if (relay.lapsed() != 0) master.OnLapsed(channel, relay.lapsed());
  if (relay.close()) return Forget(channel);
  const Message message = Unwrap(relay);
  if (message.kind == MessageKind::kNone) return;
  if (!PassesProxy(message)) return Disconnect(ctx, channel, {v1::PERMISSION_DENIED, kNotRelayed});
  OnDeliver(ctx, {channel, message});
}

void Server::State::OnChannelUp(raft::Context& ctx, ConnId channel, const v1::Hello& theirs) {
  const Refusal refusal = IsHelloOfClient(theirs) ? Judge(hello(), raft.configuration(), theirs, ReplicaId())
                                                  : Refusal{v1::MALFORMED, "only clients may use a proxy; connect to a replica"};
  refusal ? TurnAway(channel, refusal, ctx.out) : Admit(ctx, channel, theirs, ReplicaId());
}

void Server::State::ForgetProxy(ConnId link) {
  const ConnId proxy = inbound.channels().ProxyAt(link);
  for (const ConnId channel : inbound.ForgetProxy(link)) Forget(channel);
  master.OnProxyDown(proxy);
}

void Server::State::DisconnectProxies(raft::Context& ctx) {
  while (!inbound.channels().proxies().empty()) {
    const ConnId link = inbound.channels().proxies().begin()->first;
    ctx.out.Close(link, CloseReason::kSuperseded);
    Forget(link);
  }
}

}  // namespace bramah::replica
