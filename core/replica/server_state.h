// What a server consists of. Private to its files: server.cc (inputs, start-up, consequences), server_connections.cc
// (handshakes, and the frames of other replicas), server_clients.cc (the frames of clients), server_proxies.cc and
// server_zookeeper.cc. The parts own their state; these files route inputs to them and fix the order of their effects.
#ifndef BRAMAH_CORE_REPLICA_SERVER_STATE_H_
#define BRAMAH_CORE_REPLICA_SERVER_STATE_H_

#include <cstdint>
#include <string>

#include "core/cell/cell.h"
#include "core/raft/raft.h"
#include "core/replica/clients/inbound.h"
#include "core/replica/master/master.h"
#include "core/replica/master/transfer.h"
#include "core/replica/peers/divergence.h"
#include "core/replica/peers/greeting.h"
#include "core/replica/peers/peers.h"
#include "core/replica/peers/standing.h"
#include "core/replica/server.h"
#include "core/replica/state/applier.h"
#include "core/storage/storage.h"
#include "core/zk/front_end.h"

namespace bramah::replica {

struct Server::State {
  explicit State(const ServerConfig* c);

  // The replica as its ZooKeeper front end sees it, for one call.
  class ZkReplica final : public zk::Replica {
   public:
    ZkReplica(State& state, raft::Context& ctx) : s_(state), ctx_(ctx) {}
    zk::Context context() { return {ctx_.now, ctx_.out, *this}; }
    // Returns how much longer a restored cell stays closed to ZooKeeper clients. REQUIRES: this replica is the master.
    Duration OpeningWait() const;

    ReplicaId id() const override;
    zk::Route route() const override;
    void Dial(ConnId conn, ReplicaId member) override;
    const zk::Store* store() const override;
    Position applied() const override;
    bool leads() const override;
    zk::Followers followers() const override;
    bool serves() const override;
    bool HasLease() const override;
    uint64_t StartRound() override;
    uint64_t ConfirmedRound() const override;
    std::string Admit(ConnId conn, const std::string& principal, SessionId session) override;
    void HasSession(ConnId conn) override;
    Duration authority_margin() const override;
    bool LedRecently() const override;
    admission::Overload& overload() override { return s_.master.overload(); }
    Time ChargeRequest(const std::string& principal, Time arrived) override;
    void ChargeResponse(const std::string& principal, size_t bytes) override;
    bool HasRoom(SessionId session, uint64_t bytes) const override;
    bool WaitsForDisk(uint64_t bytes) const override;
    uint64_t RoomToGrow(bool for_lock) const override { return s_.master.RoomToGrow(s_.storage.budget(), s_.cell, for_lock); }
    void BeginWrite(SessionId session, uint64_t bytes) override;
    void EndWrite(SessionId session, uint64_t bytes) override;
    bool MayPropose() const override;
    Position Propose(SessionId session, int32_t xid, std::string_view transaction) override;
    MacKey secret() const override;

   private:
    State& s_;
    raft::Context& ctx_;
  };

  // ---- inputs
  void OnBoot(Time now, const Boot& boot, Effects& out);
  void OnConnUp(raft::Context& ctx, const ConnUp& up);
  void OnConnDown(raft::Context& ctx, const ConnDown& down);
  void OnDeliver(raft::Context& ctx, const Deliver& deliver);
  void OnState(raft::Context& ctx, const Accepted& from, const v1::StateDigest& state);
  void OnClientFrame(raft::Context& ctx, ConnId conn, const Accepted& from, const Message& message);
  void OnRequest(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::Request& request);
  void OnPing(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::Ping& ping);
  // Takes up the requests that the rate limit has delayed for long enough.
  void ResumeRequests(raft::Context& ctx);
  bool KnowsMaster(Time now) const;
  // Goes on with what was postponed, as far as there is something to say.
  void AnswerSeekers(raft::Context& ctx);
  void AnswerClient(raft::Context& ctx, ConnId conn, const Accepted& from, const Message& message);
  void OnTimer(raft::Context& ctx, TimerId timer);
  void OnDiskDone(raft::Context& ctx, const DiskDone& done);
  void OnClockRate(raft::Context& ctx, const ClockRate& rate);
  void Dispatch(raft::Context& ctx, const Input& input);

  // ---- consequences, once per step
  void Settle(raft::Context& ctx);
  void StartTakingPart(raft::Context& ctx);
  void FollowRole(raft::Context& ctx);
  void NameDisks(raft::Context& ctx);
  void MakeRoomIfRemoved(raft::Context& ctx);
  void GoOnWithTransfer(raft::Context& ctx);
  // Passes a command that was just applied to the master and to the ZooKeeper service. `term`: of its entry.
  void OnApplied(raft::Context& ctx, Term term, const v1::Command& command, const cell::Applied& result);
  void RefreshView();

  // ---- proxies
  void OnRelay(raft::Context& ctx, ConnId link, const v1::Relay& relay);
  void OnChannelUp(raft::Context& ctx, ConnId channel, const v1::Hello& theirs);
  // The connection of a proxy is gone, and its channels with it.
  void ForgetProxy(ConnId link);
  void DisconnectProxies(raft::Context& ctx);

  // ---- ZooKeeper clients
  void OnZkClientUp(raft::Context& ctx, const ConnUp& up);
  void OnZkRelayUp(raft::Context& ctx, const ConnUp& up);
  void SettleZooKeeper(raft::Context& ctx);
  void DescribeZooKeeper(raft::Context& ctx, v1::StatusReply& reply);

  // ---- standing
  const v1::Hello& hello() const { return standing.hello(); }
  void OnFinding(raft::Context& ctx, Finding finding);
  // It was removed or replaced, or is about to halt as stale: it takes no part in Raft any more.
  bool excluded() const { return storage.HasMark(Mark::kRemoved) || storage.HasMark(Mark::kStale) || standing.stands_aside(); }
  void StandAside(raft::Context& ctx);

  // The cell that this replica belongs to has become known: what belongs to another one goes.
  void JoinCell(raft::Context& ctx, uint64_t cell_id);
  uint64_t RequiredFeatures() const { return standing.RequiredFeatures(cell); }
  // Disconnects members that have another disk than the cell knows, or lack a required feature. Once in each step.
  void TurnAwayMisfits(raft::Context& ctx);
  // The cell will know the member by no disk at all: what it promised is lost.
  void Disown(raft::Context& ctx, ReplicaId member);
  void OnDialledUp(raft::Context& ctx, ReplicaId member, const ConnUp& up);
  // The query with which this replica looks for itself has ended. `theirs`: who has answered; null: nobody.
  void OnQueryEnded(raft::Context& ctx, ConnId conn, const v1::Hello* theirs);
  // Stores and announces the site, and disconnects the replicas of other cells once an empty replica has joined one.
  void FollowSite(raft::Context& ctx);
  // `all`: this replica's own handshakes are outdated too.
  void GreetAnew(raft::Context& ctx, bool all);
  // Turns away the member that was dialled; it is dialled again later.
  void Refuse(raft::Context& ctx, ReplicaId member, ConnId dialled, const Refusal& refusal, const v1::Evidence& evidence = {});
  void OnFarewell(raft::Context& ctx, ReplicaId member, const v1::Farewell& farewell);
  void HangUp(raft::Context& ctx, ConnId dialled);
  void ReportRefusal(ReplicaId member, v1::Code code, Effects& out);
  // A leader tells, once, of members that have been silent for long.
  void MissMembers(raft::Context& ctx);
  void AnswerStale(raft::Context& ctx, ConnId conn, const std::string& principal, const v1::Request& request);
  void AnswerBackup(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::SnapshotRequest& request);
  void DescribeSelf(raft::Context& ctx, v1::StatusReply& reply);
  // Takes an accepted connection or a channel whose Hello has been judged, unless there is no room.
  void Admit(raft::Context& ctx, ConnId conn, const v1::Hello& theirs, ReplicaId member);
  // Closes an accepted connection, and says why.
  void Disconnect(raft::Context& ctx, ConnId conn, const Refusal& refusal);
  // Forgets an accepted connection that is gone.
  void Forget(ConnId conn);
  MasterContext ForMaster(raft::Context& ctx) {
    return MasterContext{ctx, raft, cell, applier.applied(),
                         peers.KnownToAll(raft.configuration(), raft.configuration_version(), config->self) & config->features,
                         secret, peers, site, zookeeper.service(), inbound.windows()};
  }

  const ServerConfig* config;
  storage::Storage storage;
  raft::Raft raft;
  cell::Cell cell;
  Master master;
  Site site{config};
  Peers peers;
  Divergence divergence;
  Standing standing;
  Applier applier;
  Transfer transfer;
  Inbound inbound;
  zk::FrontEnd zookeeper;
  Time leader_known_at = 0;  // when this replica last led, heard a leader, or started
  Time leader_lost_at = INT64_MIN;  // when the connection to the present leader broke last

  bool booted = false;
  bool started = false;  // recovered and taking part
  bool halted = false;
  bool clock_trusted = true;
  uint64_t seed = 0;
  MacKey secret;  // Boot::secret
  After done;            // tickets completed
  Time continue_at = kNever;  // for when kContinue is armed
  ServerView view;
  v1::Command zk_command;  // reused from proposal to proposal
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_SERVER_STATE_H_
