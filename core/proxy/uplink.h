// Uplink: a proxy's one connection to the master, and the two leases that it gets there. The park lease bounds what the proxy may
// promise its clients [L11]; the cache lease, for how long it may answer reads [L7]. Both end with the connection.
#ifndef BRAMAH_CORE_PROXY_UPLINK_H_
#define BRAMAH_CORE_PROXY_UPLINK_H_

#include <algorithm>
#include <cstdint>
#include <string>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/client/session/locator.h"
#include "core/proxy/config.h"

namespace bramah::proxy {

class Uplink {
 public:
  // `config` outlives it.
  explicit Uplink(const ProxyConfig* config) : config_(config), locator_(&config->cell), cell_id_(config->cell_id) {}

  void Seed(uint64_t seed) { locator_.Seed(seed); }

  // The connection, from the master's first response on; none before that.
  ConnId conn() const { return link_.epoch ? link_.conn : ConnId(); }
  Epoch epoch() const { return link_.epoch; }
  // What the replica at its other end has said of itself, with the id of the cell.
  const v1::Hello& peer() const { return link_.peer; }
  // Local instants at which the leases end; INT64_MIN: there is none.
  Time park_end() const { return link_.park_end; }
  Time cache_end() const { return link_.cache_end; }
  // As in v1::Renewal.
  Duration margin() const { return link_.margin; }
  int64_t rho_ppm() const { return link_.rho_ppm; }
  // The endpoints of the members, as of the latest renewal.
  const client::Locator::Members& members() const { return record_.members(); }
  // Why a replica has refused the proxy last, cause and remedy; empty if none has since a master answered.
  const std::string& refusal() const { return refusal_; }

  // ---- inputs of connections that the proxy has dialled
  void OnUp(Time now, const ConnUp& up, Effects& out);
  void OnDown(Time now, const ConnDown& down);
  // Returns the message if it is a Relay of the master that is not for the uplink itself; else null.
  const v1::Relay* OnDeliver(Time now, const Deliver& deliver, Effects& out);

  // Starts over on a new connection. Nothing is leased while the clock is not trusted.
  void OnClockRate(Time now, bool trusted, Effects& out);
  // A client reads, so the cache lease is to be renewed in time.
  void WantCache() { link_.wants_cache = true; }
  // A KeepAlive can have waited for so long. The next renewal reports the longest such wait.
  void NoteWait(Duration wait) { waited_ = std::max(waited_, wait); }
  // The shortest lease of any client, or kNever. A silent master is given up, and the next one sought, early enough for it.
  // Without a master it only falls: such a client soon connects anew, and only a master's response tells its lease.
  void SetShortestLease(Duration lease) { shortest_lease_ = conn() ? lease : std::min(shortest_lease_, lease); }
  // No client is left. Until then no later incarnation of the cell is accepted [D-100].
  void ForgetClients();

  // The window: the response to a renewal confirms all that was sent before it.
  bool HasRoom() const { return link_.unconfirmed < config_->window_bytes; }
  void Charge(size_t bytes) { link_.unconfirmed += bytes; }

  // Dials, renews or gives up, if that is due.
  void Run(Time now, Effects& out);
  Time due() const;
  // Only renews, if that is due.
  void Renew(Time now, Effects& out);

 private:
  // All that belongs to one connection.
  struct Link {
    ConnId conn;  // none: not dialled
    bool up = false;
    v1::Hello peer;
    Epoch epoch;
    Time heard_at = 0;       // or when it was dialled
    Time asked_at = kNever;  // of the renewal that is under way; kNever: none is
    Time renew_at = INT64_MIN;
    Time renew_cache_at = INT64_MIN;
    size_t unconfirmed = 0;  // bytes
    size_t confirming = 0;   // of those, what was sent before the renewal that is under way
    bool wants_cache = false;
    Time park_end = INT64_MIN;
    Time cache_end = INT64_MIN;
    Duration margin = 0;
    int64_t rho_ppm = 0;
  };

  // For how long a response may take.
  Duration Patience() const;
  void Dial(Time now, Effects& out);
  void OnRenewal(Time now, const v1::Renewal& renewal, Effects& out);
  void Abandon(Time now, CloseReason why, Effects& out);
  // Abandons the link if the record rejects `met`, and returns whether it does.
  bool Rejects(Time now, const v1::CellRecord& met, Effects& out);
  void EndLink(Time now);

  const ProxyConfig* config_;
  client::Locator locator_;
  Link link_;
  Time ended_at_ = 0;  // of the latest link
  uint64_t dials_ = 0;
  v1::CellRecord record_;
  uint64_t cell_id_;  // 0: any that the record admits
  Duration shortest_lease_ = kNever;
  Duration round_trip_ = 0;  // of the latest renewal
  Duration waited_ = 0;
  bool clock_trusted_ = true;
  std::string refusal_;
};

}  // namespace bramah::proxy

#endif  // BRAMAH_CORE_PROXY_UPLINK_H_
