#include "core/replica/clients/channels.h"

#include "core/wire/relay.h"

namespace bramah::replica {

void Channels::Add(ConnId link) {
  ConnId proxy;
  while (!proxy || links_.contains(proxy)) proxy = ConnId(uint64_t{1} << 63 | ++added_ << (kChannelBits + 1) | 1);
  proxies_[link] = proxy;
  links_[proxy] = link;
}

void Channels::Remove(ConnId link) {
  links_.erase(ProxyAt(link));
  proxies_.erase(link);
}

ConnId Channels::ProxyAt(ConnId link) const {
  const auto found = proxies_.find(link);
  return found == proxies_.end() ? ConnId() : found->second;
}

void Channels::Relay(Effects& out, size_t first) const {
  if (links_.empty()) return;
  for (size_t position = first; position < out.ops().size(); ++position) {
    const Effects::Ref ref = out.ops()[position];
    const bool closes = ref.op == Effects::Op::kClose;
    if (!closes && ref.op != Effects::Op::kSend) continue;
    const ConnId to = closes ? out.close(ref).conn : out.send(ref).to;
    const auto link = IsChannel(to) ? links_.find(ProxyOf(to)) : links_.end();
    if (link == links_.end()) continue;
    const Message message = closes ? Message() : Message{out.send(ref).kind, out.send(ref).body};
    v1::Relay& relay = out.SendInstead<v1::Relay>(position, link->second);
    Wrap(message, relay);
    relay.set_channel(to.value() >> 1 & kChannelMax);
    relay.set_close(closes);
  }
}

}  // namespace bramah::replica
