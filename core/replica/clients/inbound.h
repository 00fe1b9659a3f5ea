// Inbound: the connections that a replica has accepted, including the channels of clients behind proxies. It decides who has
// room, delays requests that exceed the rate limit or the window of responses, and holds the messages of clients while no master
// is known. Everything that it holds for a connection is released together with that connection.
//
// The caller validates handshakes, closes connections and responds to requests.
#ifndef BRAMAH_CORE_REPLICA_CLIENTS_INBOUND_H_
#define BRAMAH_CORE_REPLICA_CLIENTS_INBOUND_H_

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "core/admission/door.h"
#include "core/admission/pace.h"
#include "core/admission/response_windows.h"
#include "core/api/effects.h"
#include "core/cell/cell.h"
#include "core/replica/clients/channels.h"
#include "core/replica/clients/postponed_messages.h"
#include "core/replica/config.h"

namespace bramah::replica {

// An accepted connection, by what its Hello said.
struct Accepted {
  v1::Hello::Role role = v1::Hello::UNKNOWN;
  ReplicaId member;      // PEER
  uint64_t stream = 0;   // CLIENT, as the following
  session::Nonce nonce;  // of the session that it speaks for
  std::string principal;
  std::string address;
  uint64_t process_id = 0;
  uint64_t features = 0;
  uint64_t cell_id = 0;
  uint64_t disk_high = 0;  // PEER
  uint64_t disk_low = 0;
  uint64_t boot = 0;
  uint64_t site = 0;
  uint64_t origin = 0;
  bool exports = false;  // CLIENT: its backup was logged
};

// In all functions, `sessions` is the number of live sessions in the cell: places are reserved for their clients.
class Inbound {
 public:
  // `config` outlives it.
  explicit Inbound(const ServerConfig* config);

  // Records a connection or channel, or returns why there is no room for it. `member`: none for a client.
  std::optional<v1::Farewell> Admit(Time now, ConnId conn, const v1::Hello& theirs, ReplicaId member, uint64_t sessions);
  // Releases the connection's place and drops its waiting messages.
  void Forget(ConnId conn);
  // Stops relaying to the proxy at `link`. Returns its channels, which the caller must Forget. REQUIRES: `link` is a proxy's.
  std::vector<ConnId> ForgetProxy(ConnId link);

  // Gives a ZooKeeper client a place, or returns why there is none. `resumed`: the live session that it names, if any. Such
  // clients are not listed in accepted().
  std::optional<v1::Farewell> AdmitZooKeeper(ConnId conn, const std::string& principal, SessionId resumed, uint64_t sessions);
  void ZooKeeperHasSession(ConnId conn) { door_.HasSession(conn); }
  void ForgetZooKeeper(ConnId conn) { door_.Leave(conn); }

  const absl::btree_map<ConnId, Accepted>& accepted() const { return accepted_; }
  const Channels& channels() const { return channels_; }

  // Returns why there is no room for a new session of this client, if there is none.
  std::optional<v1::Farewell> AskForSession(ConnId conn, uint64_t sessions);
  // Binds the connection to the session with this nonce. REQUIRES: it is accepted.
  void SpeaksFor(ConnId conn, const session::Nonce& nonce) { At(conn).nonce = nonce; }
  // Records that the client takes a backup, and returns true the first time. REQUIRES: it is accepted.
  bool BeginExport(ConnId conn);

  // The rate limiter, which the ZooKeeper service charges too.
  admission::Pace& pace() { return pace_; }
  // Returns whether the request is within the rate limit. If not, it is queued for ResumeRequests.
  bool Pass(Time now, ConnId conn, const v1::Request& request) { return pace_.Pass(now, conn, request); }
  // Handles the delayed requests that are due, at most `step_work_max` of them, and arms kAdmission for the rest.
  void ResumeRequests(Time now, Effects& out, absl::FunctionRef<void(ConnId, const Accepted&, const v1::Request&)> handle);

  admission::ResponseWindows& windows() { return windows_; }

  // Holds a message until a master is known [D-69]. Returns false if it needs no master.
  bool Postpone(Time now, ConnId conn, const Message& message) { return postponed_.Keep(now, conn, message); }
  // When the oldest postponed message arrived; kNever if there is none.
  Time postponed_since() const { return postponed_.empty() ? kNever : postponed_.since(); }
  // Handles all postponed messages, and forgets them.
  void AnswerPostponed(absl::FunctionRef<void(ConnId, const Accepted&, const Message&)> handle);

  // Accounts for the responses among the effects from number `first` on, and redirects those for channels to their proxies.
  void FinishStep(Time now, Effects& out, size_t first);
  // Adds the admission counters and the busiest principals.
  void Describe(Time now, v1::StatusReply& reply) const;

 private:
  Accepted& At(ConnId conn);
  admission::Door& DoorOf(ConnId conn) { return IsChannel(conn) ? channel_door_ : door_; }
  // Returns for how many of the sessions that door reserves places.
  uint64_t SessionsAt(ConnId conn, uint64_t sessions) const;

  const ServerConfig* config_;
  absl::btree_map<ConnId, Accepted> accepted_;
  admission::Door door_;
  admission::Door channel_door_;  // channels take no descriptors
  Channels channels_;
  admission::Pace pace_;
  admission::ResponseWindows windows_;
  PostponedMessages postponed_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_CLIENTS_INBOUND_H_
