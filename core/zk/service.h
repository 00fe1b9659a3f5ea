// Service: what the master does for ZooKeeper clients, wherever they are connected. It reads their requests, proposes writes,
// answers reads, fires watches and expires sessions. All of it is soft state of one mastership.
//
// Order [D-90]. The requests of a connection are taken in order. Writes are proposed without waiting for each other. Any other
// request waits until the writes before it are applied, and holds back what follows. Events are written when their entry is
// applied, so they precede every response that shows the change [D-92].
//
// Turns [D-93]. A few requests can call for gigabytes of responses and events. The service produces and sends only so much in one
// turn, then waits for its timer, so that the driver runs Raft's timers and connections in between.
//
// Files: service.cc (connections), service_requests.cc, service_sessions.cc, service_output.cc, service_reaping.cc.
#ifndef BRAMAH_CORE_ZK_SERVICE_H_
#define BRAMAH_CORE_ZK_SERVICE_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "absl/functional/function_ref.h"
#include "core/base/id_map.h"
#include "core/wire/wire.pb.h"
#include "core/zk/context.h"
#include "core/zk/deadlines.h"
#include "core/zk/link.h"
#include "core/zk/stream.h"
#include "core/zk/watches.h"
#include "core/zk/writes.h"

namespace bramah::zk {

class Service {
 public:
  // Takes a segment for the client behind `link`, the connection of a relaying replica; none: a client of this replica.
  using Outlet = absl::FunctionRef<void(ConnId link, const Segment&)>;

  // `options` outlives the service.
  explicit Service(const Options* options) : options_(options) {}

  // Only takes note; Settle does the work.
  void Receive(const Context& ctx, ConnId link, const Segment& segment);
  void OnLinkDown(ConnId link);
  void SetDate(int64_t date_ms) { date_ms_ = date_ms; }
  // A ZOOKEEPER entry was applied; or a CLOSE_SESSION.
  void OnApplied(const Context& ctx, const Result& result);
  void OnEvicted(SessionId session);
  // The replica did not run for longer than any wait counts. Its clients wait that out, so they get time as from a new master.
  void OnOutage(const Context& ctx);
  // The timer has fired.
  void BeginTurn() { produced_ = sent_ = 0; }
  // Once at the end of a step.
  void Settle(const Context& ctx, Outlet outlet);
  // Leadership is gone: sends the responses that are ready and fresh, closes all connections and forgets them.
  void Resign(const Context& ctx, Outlet outlet);
  // Frees a part of the watches that Resign has left, which may be millions. Returns whether more are left.
  bool FreeRetiredWatches();

  // When Settle has something to do without any other input.
  Time due() const;
  // The longest interval between the steps that it asks for, so that a pause shows; kNever while there is no session.
  Duration step_every() const;
  bool idle() const { return connections_.size() == 0 && !started_; }
  const Watches& watches() const { return watches_; }
  uint64_t dropped() const { return dropped_; }
  // Adds what only the master knows of the session.
  void Describe(Time now, SessionId session, v1::SessionState& state) const;

 private:
  enum class Stage : uint8_t {
    kHandshake,  // its first request has not been taken
    kLogging,    // its handshake or its closeSession is in the log, and nothing behind that is taken
    kOpen,
    kClosed,  // it goes with the next flush
  };
  struct Connection {
    ConnectionId id;
    ConnId link;
    Origin origin;
    Stream stream;
    std::string identities;
    std::vector<v1::SaslStep> sasl = {};  // for requests that have not been taken
    SessionId session = {};
    Duration timeout = 0;      // that its client was told
    Time active_at = 0;        // when it last sent bytes, made progress, or was served
    bool sessionless = false;  // its last response says that it has no session, so sending promises nothing
    Time paid_at = kNever;     // when the rate limit lets its next request go on; kNever: that is not charged yet
    Stage stage = Stage::kHandshake;
    bool read_only_flag = false;
    bool ready = false;  // it is in ready_, as the next in theirs
    bool stalled = false;
    bool dirty = false;
    uint32_t proposals = 0;
    uint64_t proven = 0;  // requests that end at or before this offset arrived before a round that is confirmed
    bool proving = false;
    uint64_t charged = 0;  // of bytes_

    friend ConnectionId IdOf(const Connection& connection) { return connection.id; }
  };
  struct Proposal {
    Position position = {};
    SessionId session = {};        // none: it opens one, or reaps containers
    ConnectionId connection = {};  // none: the master's own
    uint64_t bytes = 0;
    bool handshake = false;
    WriteRequest request = {};

    SessionId share() const { return connection && !handshake ? session : SessionId(); }
  };
  // An applied entry whose events or response had no room in their turn.
  struct Untold {
    Proposal proposal;
    Result result;
    size_t told = 0;  // of its changes
  };
  struct Proof {
    uint64_t round = 0;  // 0: none was started yet
    ConnectionId connection;
    uint64_t offset = 0;
  };

  // ---- service.cc
  Connection* Find(ConnectionId id);  // null if it is closed
  void Wake(Connection& connection);
  void Close(Connection& connection);
  // Closes a connection whose client is gone, and drops what it has not sent.
  void Abandon(Connection& connection);
  // Closes it for a fault of its client. `reason`: cause, "; " and remedy.
  void Drop(const Context& ctx, Connection& connection, std::string_view reason);
  // After its buffers or watches have grown.
  void Charge(const Context& ctx, Connection& connection);
  void MarkDirty(Connection& connection);
  void WakeWaiting(const Context& ctx);

  // ---- service_output.cc
  // Until the turn ends.
  void Flush(const Context& ctx, Outlet outlet);
  void FlushNextDirty(const Context& ctx, Outlet outlet);
  void FlushOne(const Context& ctx, Connection& connection, Outlet outlet);
  bool MaySend(const Context& ctx, const Connection& connection) const;
  // Extends the session for bytes that are sent now.
  void Promise(const Context& ctx, Connection& connection);

  // ---- service_requests.cc. Those that return a bool return false if the request has to wait.
  void Serve(const Context& ctx, Connection& connection);
  bool TakeRequest(const Context& ctx, Connection& connection, std::string_view frame);
  bool AwaitRate(const Context& ctx, Connection& connection, std::string_view frame);
  void RespondToSasl(const Context& ctx, Connection& connection, int32_t xid);
  // `share`: whose part of the write budget it takes; none: that of handshakes and the service itself.
  bool HasBudget(const Context& ctx, SessionId share, uint64_t bytes) const;
  // The same, and no disk holds writes back.
  bool MayPropose(const Context& ctx, SessionId share, uint64_t bytes) const;
  bool AwaitRoom(const Context& ctx, Connection& connection, uint64_t bytes);
  // Whether this replica is known to have been the master since the next request arrived [D-03].
  bool AwaitProof(const Context& ctx, Connection& connection, std::string_view frame);
  Position Propose(const Context& ctx, SessionId session, std::string_view transaction, Proposal proposal);
  // Whether this turn has room for a response, and all events that have to precede it are written.
  bool MayRespond() const { return produced_ < options_->turn_bytes && untold_.empty(); }
  // Writes the entry's events from change `told` on, and then its response. False: the turn ended before.
  bool Tell(const Context& ctx, const Proposal& proposal, const Result& result, size_t& told);
  void TellUntold(const Context& ctx);
  void Notify(const Context& ctx, const Change& change);

  // ---- service_sessions.cc
  void Start(const Context& ctx);
  bool TakeHandshake(const Context& ctx, Connection& connection, std::string_view frame);
  // The entry that opens or resumes the session has been applied.
  void BeginTimeout(const Context& ctx, SessionId session);
  void FinishHandshake(const Context& ctx, Connection& connection, Error error);
  void ExpireSessions(const Context& ctx);
  void Disconnect(SessionId session);

  // ---- service_reaping.cc
  void ReapContainers(const Context& ctx);
  void ReapExpired(const Context& ctx);
  Position ProposeReap(const Context& ctx, const std::vector<std::string>& paths);

  const Options* options_;
  bool started_ = false;
  int64_t date_ms_ = 0;
  Time awake_at_ = 0;

  IdMap<ConnectionId, Connection> connections_;
  absl::btree_map<std::pair<ConnId, uint64_t>, ConnectionId> streams_;
  std::map<ConnId, Link> links_;  // of the relaying replicas
  absl::btree_map<SessionId, ConnectionId> connection_of_;
  ConnectionId latest_connection_;
  uint64_t bytes_ = 0;
  uint64_t dropped_ = 0;
  DropLog drop_log_;

  std::deque<ConnectionId> ready_;                          // may have a request to take
  std::deque<ConnectionId> dirty_;                          // may have something to send
  std::deque<ConnectionId> stalled_;                        // wait for this replica to serve, or for room in the log
  std::deque<Proof> proofs_;                                // by round
  absl::btree_set<std::pair<Time, ConnectionId>> delayed_;  // by the rate limit
  std::deque<std::pair<Time, ConnectionId>> handshakes_;    // by their deadlines

  std::deque<Proposal> proposals_;
  std::deque<Untold> untold_;
  Time untold_since_ = 0;
  uint64_t produced_ = 0;  // bytes in this turn, as the next
  uint64_t sent_ = 0;
  Time next_turn_at_ = kNever;
  WriteEncoder encoder_;
  Watches watches_;
  std::vector<Watches> retired_;  // of former masterships
  Deadlines deadlines_;
  bool overdue_ = false;  // a deadline or reap_at_ may have passed, but nothing can be proposed
  uint64_t passwords_ = 0;
  Time reap_at_ = kNever;
  Position reap_upto_;    // containers that were empty after this entry go next
  Position expiring_at_;  // the latest entry that deletes expired znodes
  // After an outage, the owners of the znodes with a TTL get time to write them.
  struct {
    Position upto;          // It spares the znodes that have not changed since this entry.
    Time until = 0;
    int64_t passed_ms = 0;  // All that expired before this date is spared, so the search begins here.
  } respite_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_SERVICE_H_
