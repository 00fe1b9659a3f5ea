// ZkChecker: judges what ZooKeeper clients see against a model that follows the log, and only observes.
//
//   zk.order               a session's requests take effect and are answered in the order in which it sent them
//   zk.linearizable        every response is the model's, of a state no older than any that was shown before its request
//   zk.watch_order, zk.watch_kept   see ZkWatchChecker
//   zk.session             a session ends no sooner than its client believes, and is called expired only when it has ended;
//                          a new master gives the owners of TTL znodes time to write them
//   zk.ephemeral_lifetime  the cell has an ephemeral znode exactly as long as the model
//   zk.lock_exclusion      no two clients believe that they hold one lock
#ifndef BRAMAH_SIM_ZK_CHECKER_H_
#define BRAMAH_SIM_ZK_CHECKER_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "core/zk/store/store.h"
#include "core/zk/store/transaction.h"
#include "sim/check/reporter.h"
#include "sim/zk/model.h"
#include "sim/zk/request.h"
#include "sim/zk/watch_checker.h"

namespace bramah::sim {

class ZkChecker {
 public:
  struct Context {
    std::function<Time()> now;                      // real
    std::function<Time(uint32_t client)> clock_of;  // what its clock shows now
    uint32_t superuser = 0;                         // the client that passes every ACL as if it had authenticated
    bool certificates = false;                      // each client has one
    uint32_t ephemerals_max = UINT32_MAX;           // of one session
    Duration ttl_respite = 0;                       // that a new master gives at least
    bool may_be_full = false;                       // the plan writes enough to outgrow its volumes
    bool ttls = true;                               // The replicas allow TTL znodes.
    uint64_t watch_bytes_max = UINT64_MAX;          // A connection whose watches take more is closed.
    std::string super_login = {};                   // Whoever logs in as this "scheme:id" passes every ACL.
  };

  // Clients are M of "cM". `reporter` outlives the checker.
  ZkChecker(Context context, Reporter* reporter) : context_(std::move(context)), reporter_(reporter) {}

  // ---- the cell
  // A ZOOKEEPER or CLOSE_SESSION entry, the first time that any replica applies it.
  void Applied(Position zxid, const v1::Command& command);
  // A master that has applied the entry `zxid` begins to serve.
  void MasterServes(Position zxid) { masters_.emplace(zxid, context_.now()); }
  // The state after the latest of these.
  void Look(const zk::Store& store);
  // A restored cell takes the place of the former one, with the znodes of the backup `from` (null: it has none) and no sessions.
  // Responses of the former cell that are still under way are judged by its own model.
  void Restored(const zk::Store* from);

  // ---- clients
  // The client is about to send a handshake on a new connection.
  void Connecting(uint32_t client, SessionId session);
  // `session` none: it is told that its session has expired.
  void Connected(uint32_t client, SessionId session);
  // Returns the xid for the request, which no other has.
  int32_t Sending(uint32_t client, const ZkRequest& request);
  void Received(uint32_t client, ZkEvent event);
  void Answered(uint32_t client, int32_t xid, Position zxid, const ZkAnswer& answer);
  // The response to `sent`, which was the first on a connection and no handshake that may succeed.
  void Visited(uint32_t client, std::string_view sent, std::string_view response);
  // The client believes in its session until this instant of its own clock, counted from when it sent an answered request.
  void Believes(uint32_t client, Time until);
  // The same as real clients count it, from the latest frame of a connection that they still have.
  void Trusts(uint32_t client, Time until);
  // Empty: it holds no lock any more.
  void Holds(uint32_t client, const std::string& lock);
  void Stopped(uint32_t client) { clients_.erase(client); }

 private:
  struct Sent {
    uint32_t client = 0;
    ZkRequest request;
    uint64_t connection = 0;
    ZkCaller caller;
    int32_t write_before = 0;  // the xid of the previous write on its connection; 0: none
    Position shown;            // to any client, when it was sent
    bool rejected = false;     // its connection had to end before it
    Time at = 0;
    Position applied = {};     // a write
    ZkAnswer answer = {};      // likewise
  };
  struct Client {
    SessionId session;
    uint64_t connection = 0;
    ZkCaller caller;
    int32_t latest_write = 0;
    bool rejected = false;  // this connection has to end, for a failed request or too many watches
    std::deque<int32_t> unanswered;
    Position seen;
    ZkWatchChecker watches;
    Time believes_until = INT64_MIN;
    Time trusts_until = INT64_MIN;
    std::string lock;
    Time locked_at = 0;
  };
  struct Session {
    size_t cell = 0;           // index of its model
    uint32_t client = 0;       // 0: none has been told of it
    uint64_t connection = 0;   // the newest on which its client was answered
    int32_t latest_write = 0;  // that was applied
    uint32_t timeout_ms = 0;
    Position evicted_at = {};
    std::optional<Time> ended_at = {};  // by the clock of its client
  };

  void ApplyWrite(Position zxid, SessionId id, int32_t xid, const zk::Transaction& transaction);
  void EndSession(Position zxid, SessionId session);
  void Reap(Position zxid, const std::string& path, int64_t date_ms);
  std::optional<ZkFinding> JudgeResponse(Client& client, const Sent& sent, Position zxid, const ZkAnswer& answer);
  // Returns the first part of the state that is wrong although no response shows it; empty if there is none.
  std::string HiddenMistakeIn(const zk::Store& store);
  void CheckBeliefs(uint32_t number);
  void Report(uint32_t client, const ZkFinding& finding, std::vector<Witness> witnesses = {}, uint32_t rival = 0);
  // When the request was sent, and the newest state that a client had seen by then.
  std::vector<Witness> WitnessesOf(const Sent& sent) const;
  bool IsOfCurrentCell(SessionId session) { return sessions_[session].cell + 1 == models_.size(); }

  Context context_;
  Reporter* reporter_;
  std::vector<ZkModel> models_{1};  // of each cell, the current one last
  std::map<uint32_t, Client> clients_;
  std::map<SessionId, Session> sessions_;
  std::map<Position, Time> masters_;
  std::vector<Sent> sent_;  // by xid - 1
  uint64_t connections_ = 0;
  uint64_t connections_before_restore_ = 0;
  Time restored_at_ = kNever;
  std::string parts_;    // of a transaction whose last part has not been applied
  Position shown_;       // the newest state that a response has shown
  std::map<Position, std::pair<Time, uint32_t>> first_shown_;  // each value of that: when, and to which client
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_CHECKER_H_
