// Proxy: stands between clients and the master as a pure state machine without a disk [Chubby §3.1, D-95].
//
//   relay    one connection to the master carries a channel for each client; sessions, handles and locks stay the client's own.
//            Requests have a window there, so that no load delays renewals and KeepAlives for long
//   parking  it answers the KeepAlives of quiet sessions itself, within a park lease that it renews for all of them [L11]
//   reads    it answers repeated reads by path from a cache that the master invalidates [L4, L7]
//
// Clients stay connected while it looks for a new master. If that takes long, it sends them away while they have lease left.
#ifndef BRAMAH_CORE_PROXY_PROXY_H_
#define BRAMAH_CORE_PROXY_PROXY_H_

#include <cstddef>
#include <cstdint>
#include <map>
#include <utility>

#include "absl/container/btree_set.h"
#include "core/admission/backlog.h"
#include "core/admission/response_windows.h"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/proxy/config.h"
#include "core/proxy/shared_reads.h"
#include "core/proxy/uplink.h"

namespace bramah::proxy {

class Proxy {
 public:
  // `config` outlives the proxy and must not change.
  explicit Proxy(const ProxyConfig* config)
      : config_(config),
        uplink_(config),
        reads_(config),
        windows_(config->cell.window_bytes, admission::ResponseWindows::kOfProxy),
        overload_(config->overload) {}

  // Total: any input in any state. The first input must be Boot (only `seed` is used). It listens once it has found a master.
  void Step(Time now, const Input& input, Effects& out);

  size_t clients() const { return clients_.size(); }
  // What it answers without asking, before the local instant cache_end().
  const client::Cache& cache() const { return reads_.cache(); }
  Time cache_end() const { return uplink_.cache_end(); }

 private:
  struct Parking {
    uint64_t number = 0;  // 0: the client's session is not parked
    SessionId session;
    Time promised = 0;  // the end of the client's lease
  };
  struct Client {
    enum class Stage : uint8_t { kAnswered, kHeld, kRepeated, kRelayed };

    v1::Hello hello;
    bool open = false;  // its channel exists on the present uplink
    SessionId session;  // that the present master has confirmed
    Parking parking;
    Duration lease = kNever;   // that the master has granted last
    Duration rank = 0;         // This is its key in `unopened_`.
    size_t answer_bytes = 0;   // of its latest answer, as an estimate of the next
    v1::KeepAlive keep_alive;  // the latest, and what has become of it
    Stage stage = Stage::kAnswered;
    Time received = 0;  // its first copy: h of L2 counts from here
    Time due = kNever;
  };

  // ---- proxy.cc
  void Dispatch(const Input& input, Effects& out);
  void NoticeWait(const Input& input);
  void FollowUplink(Effects& out);
  // Sends the client away, and forgets it, if it cannot afford to wait for a master.
  void AwaitMaster(ConnId conn, Client& client, Effects& out);
  void RunDue(Effects& out);
  void OnClientUp(const ConnUp& up, Effects& out);
  void OnClientMessage(ConnId conn, const Message& message, Effects& out);
  void OnPing(ConnId conn, Client& client, const v1::Ping& ping, Effects& out);
  void OnRelay(const v1::Relay& relay, Effects& out);
  void OnReply(ConnId conn, Client& client, const v1::Reply& reply, Effects& out);
  void OnRequest(ConnId conn, Client& client, const v1::Request& request, bool may_wait, Effects& out);
  void Resume(const SharedReads::Waiters& waiters, Effects& out);
  void Forward(ConnId conn, Client& client, const v1::Request& request, Effects& out);
  void DrainBacklog(Effects& out);
  // A message on the client's channel, which it opens if need be. REQUIRES: the uplink has a connection.
  v1::Relay& ToMaster(ConnId conn, Client& client, Effects& out);
  void Remove(ConnId conn, Effects& out);

  // ---- keep_alives.cc
  void OnKeepAlive(ConnId conn, Client& client, const v1::KeepAlive& keep_alive, Effects& out);
  void OnKeepAliveReply(ConnId conn, Client& client, const v1::KeepAliveReply& reply, Effects& out);
  void OnRecall(ConnId conn, Client& client, uint64_t parking, Effects& out);
  // Answers or relays the client's KeepAlive and reports a lapse, as far as that is due.
  void Attend(ConnId conn, Client& client, Effects& out);
  void Enqueue(ConnId conn, Client& client, Effects& out);
  void Absorb(ConnId conn, Client& client, Effects& out);
  bool HasParkLease() const { return uplink_.park_end() > now_ + uplink_.margin(); }
  void NoteLease(ConnId conn, Client& client, Duration lease);
  bool IsUrgent(const Client& client) const { return client.keep_alive.holds() && client.lease <= 4 * config_->cell.stall; }
  void Schedule(ConnId conn, Client& client, Time due);

  const ProxyConfig* config_;
  Uplink uplink_;
  SharedReads reads_;
  admission::Backlog backlog_;          // for the uplink
  admission::ResponseWindows windows_;  // of the answers from its cache
  admission::Overload overload_;
  // Clients whose KeepAlive waits for room to open their channel. Those that are renewed most often go first.
  absl::btree_set<std::pair<Duration, ConnId>> unopened_;
  std::map<ConnId, Client> clients_;
  absl::btree_set<std::pair<Time, ConnId>> due_;
  absl::btree_set<std::pair<Duration, ConnId>> leases_;
  bool booted_ = false;
  Time now_ = INT64_MIN;
  Time armed_at_ = kNever;
  ConnId served_by_;        // the uplink's connection, as of the last input
  Time close_at_ = kNever;  // without a master: when it sends its clients away
  Time queued_since_ = kNever;  // Since then clients have waited for a master or in `unopened_`, without a break.
  bool closed_ = false;     // it has done so, and admits nobody
  std::string reported_refusal_;
};

}  // namespace bramah::proxy

#endif  // BRAMAH_CORE_PROXY_PROXY_H_
