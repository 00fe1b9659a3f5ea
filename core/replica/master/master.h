// Master: what a leader does for clients - proves its authority, keeps session leases, proposes commands and answers them. All of
// it is soft state of one mastership: it begins when the leader's own NewEpoch entry is applied [D-06] and is thrown away when
// leadership ends; a client whose call was under way asks the next master [D-07].
//
// Fail-over [Chubby §2.9, C-64]. Until its NewEpoch entry is applied the replica answers nobody (steps 1, 2). Then it takes over
// every session with a full lease (3) and is *recovering master*: KeepAlives are answered, requests wait (4). A session of the
// former epoch is told WRONG_EPOCH, which makes its client drop what it keeps and warn the application (5); its first KeepAlive
// of the new epoch says that this was done. When every session that keeps answers has said so, or has lapsed, the master serves
// (6, 7): before that it proposes nothing but another Lmax and the cell's features, because it does not know who keeps what
// . Only clients without cache leases are waited for: the others stopped to use their caches before there was a new master
// [L7]. Handles and ephemeral nodes are replicated, so that steps 8 and 9 have nothing left to do.
#ifndef BRAMAH_CORE_REPLICA_MASTER_MASTER_H_
#define BRAMAH_CORE_REPLICA_MASTER_MASTER_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "core/admission/overload.h"
#include "core/admission/response_windows.h"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/cell/cell.h"
#include "core/raft/raft.h"
#include "core/replica/config.h"
#include "core/replica/master/cache_table.h"
#include "core/replica/master/entry_size.h"
#include "core/replica/master/lease_length.h"
#include "core/replica/master/leases.h"
#include "core/replica/master/pending_sessions.h"
#include "core/replica/master/read_index_queue.h"
#include "core/replica/master/write_pipeline.h"
#include "core/replica/peers/peers.h"
#include "core/replica/view.h"

namespace bramah::zk {
class Service;
}

namespace bramah::replica {

// A client's connection as the master sees it.
struct ClientConn {
  ConnId conn;
  uint64_t stream = 0;           // connection number of its Hello
  session::Nonce nonce;          // of its Hello, or of the last CreateSession that came by it
  const std::string& principal;  // of its Hello, as the following
  const std::string& address;
  uint64_t process_id = 0;
};

// What one call may use.
struct MasterContext {
  raft::Context& ctx;
  raft::Raft& raft;
  const cell::Cell& cell;
  LogIndex applied;  // `cell` is the state after this entry
  uint64_t known_to_all;  // bits of v1::Feature: the gate for what earlier releases do not know (Peers::KnownToAll)
  MacKey secret;          // Boot::secret
  const Peers& peers;
  const Site& site;
  const zk::Service& zookeeper;  // to describe its sessions, and for its pace of steps
  admission::ResponseWindows& windows;
};

// Lmax of L3: no lease is longer.
Duration LeaseMax(const raft::Raft& raft, const cell::Cell& cell);

class Master {
 public:
  explicit Master(const ServerConfig* config);

  Phase phase() const { return phase_; }
  Epoch epoch() const { return epoch_; }
  const Leases& leases() const { return leases_; }
  const CacheTable& caches() const { return caches_; }
  // Its own NewEpoch entry has been applied: it knows what to tell clients.
  bool taken_over() const { return taken_over_; }

  // ---- life of a mastership
  // This replica became leader: no client is served yet.
  void Recover(Epoch epoch);
  // Its NewEpoch entry has been applied.
  void TakeOver(MasterContext& m);
  // Leadership is gone: everybody who waits is told to ask elsewhere (master_resign.cc).
  void Resign(MasterContext& m);

  // Before any input: reports for how long it can have waited [L13]. `late`: as in TimerFired; 0 for another input. Returns for
  // how long this replica did not run, or 0.
  Duration NoticeWait(MasterContext& m, Duration late);
  // The waits of this mastership, which postpone expiry on both ports.
  admission::Overload& overload() { return overload_; }
  // The budget of writes in flight, which both ports share [D-65].
  WritePipeline& writes() { return writes_; }
  const WritePipeline& writes() const { return writes_; }
  // By how many bytes the state may still grow on this replica's volume, after the writes in flight [ST-19].
  uint64_t RoomToGrow(const storage::Budget& budget, const cell::Cell& cell, bool for_lock) const;

  // ---- messages of clients; answered with NOT_MASTER and a hint by a replica that does not serve
  void OnCreateSession(MasterContext& m, ClientConn from, const v1::CreateSession& request);
  void OnKeepAlive(MasterContext& m, ClientConn from, const v1::KeepAlive& request);
  void OnRequest(MasterContext& m, ClientConn from, const v1::Request& request);
  // Adds the ids of the requests that will be answered on `conn`.
  void ListWaiting(ConnId conn, v1::Ping& list) const;
  // For how long the client at the end of `conn` may answer from its cache, counted from when it asked [L7]; 0: not now.
  Duration LeaseCache(const MasterContext& m, ConnId conn, const v1::Ping& question);
  // Whether LeaseCache grants anything; it does until told otherwise.
  void LetCache(bool may) { may_cache_ = may; }
  bool lets_cache() const { return may_cache_; }
  // From this local instant on no client answers from its cache, unless it is given more time [L7].
  Time caches_until() const { return caches_until_; }
  // A client has connected, directly or through a proxy.
  void OnConnUp(const MasterContext& m, const v1::Hello& client);
  // A client's connection is gone. Its session lives on until its lease ends, which nothing prolongs but another KeepAlive.
  void OnConnDown(ConnId conn);

  // ---- progress
  // `command` of entry `index` was applied with `applied`.
  void OnApplied(MasterContext& m, LogIndex index, const v1::Command& command, const cell::Applied& applied);
  // TimerId::kSessions: leases and lock-delays that ended, KeepAlives to answer. It serves at most `step_work_max` sessions, and
  // Settle arms the timer for the rest.
  void OnTimer(MasterContext& m);
  // Once at the end of a step: starts a round if somebody needs one, answers whoever is proven, arms the timer.
  void Settle(MasterContext& m);

  // Where the master is, as far as this replica knows.
  void Locate(const MasterContext& m, v1::Located& located) const;
  // Since when the oldest write waits for caches; kNever if none does.
  Time HeldSince() const { return phase_ == Phase::kServing ? writes_.HeldSince() : kNever; }

  // ---- proxies, by the ids of core/replica/clients/channels.h (master_proxies.cc)
  void OnRenewal(MasterContext& m, ConnId proxy, const v1::Renewal& request);
  // The proxy has dropped what the item of this number named.
  void OnAcknowledged(ConnId proxy, uint64_t number);
  void OnLapsed(ConnId channel, uint64_t parking);
  // After OnConnDown of all its channels. What it has cached counts until its cache lease has ended.
  void OnProxyDown(ConnId proxy);

  // ---- operators (master_operators.cc)
  // Whom this master waits for before it serves, and for how long at most; nothing unless it has taken over and does not serve.
  void DescribeRecovery(const MasterContext& m, v1::StatusReply& reply);
  // The replica that an operator wants to lead, once; no number: whichever is ready first.
  std::optional<ReplicaId> TakeSuccessorAsked() { return std::exchange(successor_asked_, std::nullopt); }

 private:
  using Pending = WritePipeline::Pending;
  using Held = WritePipeline::Held;

  // What is known of the cache of a proxy. To `caches_` the proxy is a session, named like its channel 0.
  struct ProxyCache {
    uint64_t told = 0;  // number of the latest item
    Time until = 0;     // end of its cache lease
    absl::btree_map<Time, uint64_t> passing;  // by the end of a cache lease: the latest item that was sent under it
    bool gone = false;
  };

  bool HasAuthority(const MasterContext& m) const;
  // Whether messages of the session are taken from this connection: it is the newest of its, and of the same principal.
  bool AcceptStream(MasterContext& m, ClientConn from, SessionId session, Lease& lease);
  // Ends the session if its lease has run out, and answers its held KeepAlive or asks for a proof of authority.
  void ServeDue(MasterContext& m, SessionId session);
  void AnswerProven(MasterContext& m, const Waiting& waiting, Time proven_at);
  void AnswerKeepAlive(MasterContext& m, SessionId session, Time proven_at);
  // `received`: when the request came.
  void AnswerRead(MasterContext& m, ConnId conn, uint64_t id, const v1::Command& question, Time received);
  void FillAnswer(MasterContext& m, ConnId conn, const v1::Command& question, v1::Reply& reply);
  void AnswerCreate(MasterContext& m, const Waiting& waiting, Time proven_at);
  void Refuse(MasterContext& m, ConnId conn, const v1::Request& request, v1::Code code);
  void RefuseKeepAlive(MasterContext& m, ConnId conn, const v1::KeepAlive& request, v1::Code code,
                       v1::SessionEnd reason = v1::END_UNKNOWN);
  // The KeepAlive that the session's lease holds. REQUIRES: it holds one.
  void RefuseHeld(MasterContext& m, SessionId session, v1::Code code);
  void RefuseCreate(MasterContext& m, ConnId conn, const v1::CreateSession& request, v1::Code code);
  // Tells the client at the end of `conn` whether it may keep the answer, and remembers that it does.
  void LetKeep(MasterContext& m, ConnId conn, const v1::Command& command, v1::Reply& reply);
  // Notes that `cacher` keeps the answer, if it may. `number`: of the latest item for it; `ids_max`: as in CacheTable::Register.
  bool Register(MasterContext& m, SessionId cacher, const Touch& touch, const v1::Outcome& outcome, uint64_t number,
                uint32_t ids_max);
  void ServeIfFlushed(MasterContext& m);
  // Before this local instant no master of the cell serves.
  Time OpensAt(const MasterContext& m) const;
  // Makes leases as long as the number of sessions asks for, and proposes another Lmax if that takes one; before the master
  // serves, too.
  void FitLeases(MasterContext& m);
  // Proposes that the cell has the baseline, and the further features which all members know by now [D-66].
  void AdmitFeatures(MasterContext& m);

  // ---- room (master_room.cc)
  // What a client's command of so many bytes adds to the state, as far as that can matter; nothing if it does not fit [ST-19].
  std::optional<uint64_t> GrowthOf(const MasterContext& m, const v1::Command& command, uint64_t bytes) const;
  bool HasRoomForSession(const MasterContext& m) const;
  // Lets as many commands go to the log as the disks and the members that are behind allow.
  void ShareDisk(MasterContext& m);

  // ---- writes (master_writes.cc)
  // `bytes`: of its command, encoded.
  void WriteFor(MasterContext& m, ClientConn from, const v1::Request& request, uint64_t bytes, uint64_t growth);
  // A command of the master's own.
  void WriteOwn(MasterContext& m, v1::Command command);
  // Proposes the command as soon as nobody keeps what it touches. If it has to wait, `write` is moved from.
  void Write(MasterContext& m, Held& write);
  void Prepare(MasterContext& m, Held& write);
  void RegisterHolders(MasterContext& m, const v1::Command& command, const Touches& touches);
  // Tells a session or a proxy to drop `touch`; no classes: everything. Returns the number of that item.
  uint64_t Invalidate(MasterContext& m, SessionId cacher, const Touch& touch);
  // Goes on without whoever was told and may not answer from its cache any more.
  void PassCaches(MasterContext& m);
  bool Ready(Held& write) const;
  void Propose(MasterContext& m, Held& write);
  void ProposeReserve(MasterContext& m);
  // For how long other sessions may still rely on locks whose nodes the command removes [D-86].
  Duration TrustedFor(const MasterContext& m, const Held& write);
  void RetryHeld(MasterContext& m);
  // Entry `index` of this mastership was applied; true if it had no effect and is on its way again.
  bool Settled(MasterContext& m, LogIndex index, const v1::Command& command, const cell::Applied& applied);

  // ---- sessions that come and go (master_sessions.cc)
  void Create(MasterContext& m, const Creation& creation);
  // Answers with the session that was made for the nonce, as soon as it is proven that this master may; `received`: of Creation.
  void TellCreated(MasterContext& m, ConnId conn, const session::Nonce& nonce, SessionId session, Time received);
  // Whether the session that the creation takes over, if any, is out of the way; if not, the request waits or was refused.
  bool TakesOver(MasterContext& m, const Creation& creation);
  // The two steps of an end that the client did not ask for.
  void CloseSession(MasterContext& m, SessionId session, v1::SessionEnd reason);
  void ExpireClosing(MasterContext& m, SessionId session);
  // Both, for a lease that has run out, unless a wait postpones them [L13].
  void ExpireLapsed(MasterContext& m, SessionId session);
  // `session` is no more; `reason` is why, if that was not its client's doing.
  void OnEnded(MasterContext& m, SessionId session, v1::SessionEnd reason);

  // ---- proxies
  void SendRecalls(MasterContext& m);
  void LetProxyKeep(MasterContext& m, ConnId channel, const v1::Command& question, v1::Reply& reply);
  uint64_t InvalidateAtProxy(MasterContext& m, ConnId proxy, const Touch& touch);
  // One of its cache leases has ended.
  void PassProxy(Time now, ConnId proxy);

  // ---- operators
  void AnswerOperator(MasterContext& m, const v1::Command& question, v1::Outcome& outcome);
  // True if the request has to wait until the entry that records the eviction is applied; it is then answered anew.
  bool RecordEviction(MasterContext& m, ConnId conn, uint64_t id, const v1::Command& question);
  // `only`: null, or the principal whose sessions are listed.
  void ListSessions(const MasterContext& m, SessionId behind, const std::string* only, v1::Outcome& outcome);
  void Describe(const MasterContext& m, SessionId session, v1::SessionState& state);
  void ListLocks(const MasterContext& m, const v1::Command& question, v1::Outcome& outcome);

  // Entries that only record the cluster time: when a lock-delay has passed, and periodically while a lock is held.
  Time TimeEntryDue(const MasterContext& m) const;
  void RecordTime(MasterContext& m);

  const ServerConfig* config_;
  Phase phase_ = Phase::kNone;
  Epoch epoch_;
  LogIndex epoch_index_;  // of its NewEpoch, once it has taken over
  Time armed_at_ = kNever;  // for when the session timer is set
  bool taken_over_ = false;
  Time awake_at_ = 0;  // the last input
  absl::btree_set<SessionId> unflushed_;  // that may keep answers of a former master; nothing is proposed before it is empty
  Leases leases_;
  absl::btree_map<ConnId, SessionId> streams_;  // connections that live, and for which session each spoke last
  LeaseLength length_;
  admission::Overload overload_;
  CacheTable caches_;
  absl::btree_map<ConnId, ProxyCache> proxies_;
  WritePipeline writes_;
  bool may_cache_ = true;
  Time caches_until_ = 0;
  absl::btree_set<std::pair<Time, SessionId>> awaited_;  // sessions that were told, and until when they might use their caches
  PendingSessions creations_;
  ReadIndexQueue waiting_;
  bool recording_time_ = false;  // an EXPIRE_LOCK_DELAYS command is under way
  uint64_t features_asked_ = 0;   // by SET_FEATURES in this mastership
  std::optional<ReplicaId> successor_asked_;
  absl::btree_map<SessionId, LogIndex> evictions_;  // the CLOSE_SESSION entries that are not applied yet
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_MASTER_H_
