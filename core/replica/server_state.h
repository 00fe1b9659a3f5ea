// What a server consists of. Private to its files: server.cc (inputs, start-up, consequences), server_connections.cc
// (handshakes, and the frames of other replicas), server_clients.cc (the frames of clients), server_standing.cc (whether the
// replica takes part), server_proxies.cc and server_zookeeper.cc.
#ifndef BRAMAH_CORE_REPLICA_SERVER_STATE_H_
#define BRAMAH_CORE_REPLICA_SERVER_STATE_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "absl/container/btree_map.h"
#include "core/admission/door.h"
#include "core/admission/pace.h"
#include "core/cell/cell.h"
#include "core/raft/raft.h"
#include "core/replica/clients/channels.h"
#include "core/replica/clients/seekers.h"
#include "core/replica/master/master.h"
#include "core/replica/master/transfer.h"
#include "core/replica/peers/founding.h"
#include "core/replica/peers/greeting.h"
#include "core/replica/peers/peers.h"
#include "core/replica/server.h"
#include "core/replica/state/compaction.h"
#include "core/replica/state/comparison.h"
#include "core/replica/state/handout.h"
#include "core/storage/storage.h"
#include "core/zk/front_end.h"

namespace bramah::replica {

struct Server::State {
  explicit State(const ServerConfig* c);

  // An accepted connection, by what its Hello said.
  struct Accepted {
    v1::Hello::Role role = v1::Hello::UNKNOWN;
    ReplicaId member;     // PEER
    uint64_t stream = 0;    // CLIENT, as the following
    session::Nonce nonce;   // of the session that it speaks for
    std::string principal;
    std::string address;
    uint64_t process_id = 0;
    uint64_t features = 0;
    uint64_t cell_id = 0;
    uint64_t disk_high = 0;  // PEER
    uint64_t disk_low = 0;
    uint64_t boot = 0;
    bool exports = false;  // CLIENT: its backup was logged
  };

  // The replica as its ZooKeeper front end sees it, for one call.
  class ZkReplica final : public zk::Replica {
   public:
    ZkReplica(State& state, raft::Context& ctx) : s_(state), ctx_(ctx) {}
    zk::Context context() { return {ctx_.now, ctx_.out, *this}; }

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
  void OnState(const Accepted& from, const v1::StateDigest& state);
  void OnClientFrame(raft::Context& ctx, ConnId conn, Accepted& from, const Message& message);
  void OnRequest(raft::Context& ctx, ConnId conn, const Accepted& from, const v1::Request& request);
  // Takes up the requests that the rate limit has delayed for long enough.
  void ResumeRequests(raft::Context& ctx);
  // Accounts for the responses among the effects from number `first` on.
  void ChargeResponses(raft::Context& ctx, size_t first);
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
  void InstallIncoming(raft::Context& ctx);
  void FollowRole(raft::Context& ctx);
  void NameDisks(raft::Context& ctx);
  void MakeRoomIfRemoved(raft::Context& ctx);
  void GoOnWithTransfer(raft::Context& ctx);
  void ApplyCommitted(raft::Context& ctx);
  // The state is to be compared with what the others say of theirs.
  void NoteState(raft::Context& ctx);
  // Tells the others of it, and what is on the disk here.
  void TellState(raft::Context& ctx);
  // The last committed entry on this disk. While a snapshot is installed, what is durable may be a tail that it replaces.
  LogIndex Held() const { return raft.installing() ? held_told : std::min(raft.commit(), storage.durable_index()); }
  bool HasDiverged(Effects& out);
  void ApplyEntry(raft::Context& ctx, LogIndex index);
  void TellOfParts(raft::Context& ctx, CoreEvent event);
  void RefreshView();

  // ---- proxies
  void OnRelay(raft::Context& ctx, ConnId link, const v1::Relay& relay);
  void OnChannelUp(raft::Context& ctx, ConnId channel, const v1::Hello& theirs);
  // The connection of a proxy is gone, and its channels with it.
  void ForgetProxy(ConnId link);
  void DisconnectProxies(raft::Context& ctx);
  admission::Door& DoorOf(ConnId conn) { return IsChannel(conn) ? channel_door : door; }
  // The sessions for which that door keeps places.
  uint64_t SessionsAt(ConnId conn) const;

  // ---- ZooKeeper clients
  void OnZkClientUp(raft::Context& ctx, const ConnUp& up);
  void OnZkRelayUp(raft::Context& ctx, const ConnUp& up);
  void SettleZooKeeper(raft::Context& ctx);
  void DescribeZooKeeper(v1::StatusReply& reply);

  // ---- standing
  // Brings `standing` and `hello` up to date with the log and with whom the replica has met. Once in each step.
  void FollowStanding(raft::Context& ctx);
  v1::Standing StandingAt(Time now) const;
  // Warns if the members that the replica was started with contradict those of its log.
  void CompareMembers(Effects& out) const;
  void OnEvidence(raft::Context& ctx, const v1::Evidence& evidence);
  // It was removed, or is about to halt as stale: it takes no part in Raft any more.
  bool excluded() const { return storage.HasMark(Mark::kRemoved) || storage.HasMark(Mark::kStale); }

  // Says to whoever connects from now on what this replica is.
  void Announce(Effects& out);
  // The cell that this replica belongs to has become known: what belongs to another one goes.
  void JoinCell(raft::Context& ctx, uint64_t cell_id);
  // Bits of v1::Feature that every member must know [D-79].
  uint64_t RequiredFeatures() const;
  void ReadFeaturesInLog();
  // Disconnects members that have another disk than the cell knows, or lack a required feature. Once in each step.
  void TurnAwayMisfits(raft::Context& ctx);
  // The cell will know the member by no disk at all: what it promised is lost.
  void Disown(raft::Context& ctx, ReplicaId member);
  void OnDialledUp(raft::Context& ctx, ReplicaId member, const ConnUp& up);
  // Turns away the member that was dialled; it is dialled again later.
  void Refuse(raft::Context& ctx, ReplicaId member, ConnId dialled, const Refusal& refusal, const v1::Evidence& evidence = {});
  void OnFarewell(raft::Context& ctx, ReplicaId member, const v1::Farewell& farewell);
  void HangUp(raft::Context& ctx, ConnId dialled);
  void TellOfRefusal(ReplicaId member, v1::Code code, Effects& out);
  // A leader tells, once, of members that have been silent for long.
  void MissMembers(raft::Context& ctx);
  void AnswerStale(raft::Context& ctx, ConnId conn, const std::string& principal, const v1::Request& request);
  void AnswerBackup(raft::Context& ctx, ConnId conn, Accepted& from, const v1::SnapshotRequest& request);
  void DescribeSelf(raft::Context& ctx, v1::StatusReply& reply);
  // Takes an accepted connection or a channel whose Hello has been judged, unless there is no room.
  void Admit(raft::Context& ctx, ConnId conn, const v1::Hello& theirs, ReplicaId member);
  // Closes an accepted connection, and says why.
  void Disconnect(raft::Context& ctx, ConnId conn, const Refusal& refusal);
  // Forgets an accepted connection that is gone.
  void Forget(ConnId conn);
  MasterContext ForMaster(raft::Context& ctx) {
    return MasterContext{ctx, raft, cell, applied,
                         peers.KnownToAll(raft.configuration(), raft.configuration_version(), config->self) & config->features,
                         secret, peers, zookeeper.service()};
  }

  const ServerConfig* config;
  storage::Storage storage;
  raft::Raft raft;
  cell::Cell cell;
  Master master;
  Peers peers;
  Founding founding;
  v1::Standing standing = v1::STANDING_MEMBER;
  Term boot_term;
  uint64_t announced_in = 0;  // version of the configuration that `hello` reflects
  Comparison comparison;
  LogIndex held_told;               // the last Held that the others were told
  Time state_told_at = 0;           // or when this replica started
  Transfer transfer;
  Handout handout;
  absl::btree_map<ConnId, Accepted> accepted;
  admission::Door door;
  admission::Door channel_door;  // channels take no descriptors
  Channels channels;
  admission::Pace pace;
  Seekers seekers;
  zk::FrontEnd zookeeper;
  zk::DropLog zk_drop_log;
  Time leader_known_at = 0;  // when this replica last led, heard a leader, or started
  std::pair<uint64_t, uint64_t> members_judged_in;  // version of the configuration and features that TurnAwayMisfits saw last
  uint64_t features_in_log = 0;  // of a leader: enabled by its entries up to `features_read`, applied or not
  LogIndex features_read;
  Time leader_lost_at = INT64_MIN;  // when the connection to the present leader broke last

  bool booted = false;
  bool started = false;  // recovered and taking part
  bool halted = false;
  bool clock_trusted = true;
  uint64_t seed = 0;
  MacKey secret;  // Boot::secret
  After done;            // tickets completed
  v1::Hello hello;       // what this replica says of itself
  LogIndex applied;
  Compaction compaction;
  Time continue_at = kNever;  // for when kContinue is armed
  ServerView view;

  // Reused from entry to entry.
  v1::Command command;
  v1::Command zk_command;
  cell::Applied result;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_SERVER_STATE_H_
