// Channels: the clients behind proxies. Each has a ConnId of its own, so the rest of the replica treats it like any other client.
// At the end of a step, what was sent to such an id is put into a Relay for the proxy's connection [D-95].
#ifndef BRAMAH_CORE_REPLICA_CLIENTS_CHANNELS_H_
#define BRAMAH_CORE_REPLICA_CLIENTS_CHANNELS_H_

#include <cstddef>
#include <cstdint>

#include "absl/container/btree_map.h"
#include "core/api/effects.h"
#include "core/base/check.h"
#include "core/base/ids.h"

namespace bramah::replica {

// The id of a channel is odd and has its top bit set. In between stand a number of the proxy's connection, which rises, and the
// proxy's own number of the channel. Channel 0 stands for the proxy.
inline constexpr int kChannelBits = 40;
inline constexpr uint64_t kChannelMax = (uint64_t{1} << kChannelBits) - 1;

constexpr bool IsChannel(ConnId conn) { return conn.value() >> 63 != 0; }
constexpr ConnId ProxyOf(ConnId channel) { return ConnId(channel.value() & ~(kChannelMax << 1)); }
// REQUIRES: number <= kChannelMax.
constexpr ConnId ChannelOf(ConnId proxy, uint64_t number) {
  BRAMAH_CHECK(number <= kChannelMax);
  return ConnId(proxy.value() | number << 1);
}

class Channels {
 public:
  // A proxy has connected by `link`.
  void Add(ConnId link);
  void Remove(ConnId link);

  // The id of the proxy that has this connection; none if no proxy has.
  ConnId ProxyAt(ConnId link) const;
  // The ids of the proxies, by their connections.
  const absl::btree_map<ConnId, ConnId>& proxies() const { return proxies_; }

  // Replaces the sends and closes for channels among the effects from number `first` on. Those for a proxy that is gone stay, and
  // drivers ignore them.
  void Relay(Effects& out, size_t first) const;

 private:
  absl::btree_map<ConnId, ConnId> proxies_;
  absl::btree_map<ConnId, ConnId> links_;  // the reverse
  uint64_t added_ = 0;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_CLIENTS_CHANNELS_H_
