#include "core/replica/server.h"

#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "absl/container/btree_set.h"
#include "absl/strings/str_join.h"
#include "core/raft/members.h"
#include "core/replica/server_state.h"

namespace bramah::replica {
namespace {

raft::Options RaftOptions(const ServerConfig& config) {
  raft::Options options;
  options.self = config.self;
  options.heartbeat = config.heartbeat;
  options.append_entries_max = config.append_entries_max;
  options.append_bytes_max = config.append_bytes_max;
  options.append_inflight_max = config.append_inflight_max;
  options.snapshot_chunk_bytes = config.snapshot_chunk_bytes;
  options.trickle_bytes = config.window_bytes;
  options.refinements = config.refinements;
  return options;
}

// The contents of the list of operators: one principal a line, sorted.
std::string OperatorsOf(const ServerConfig& config) {
  const absl::btree_set<std::string> sorted(config.operators.begin(), config.operators.end());
  return sorted.empty() ? "" : absl::StrJoin(sorted, "\n") + "\n";
}

// All founders must write the same first entry, whatever their releases, so these bits never change.
constexpr uint64_t kFeaturesOfFirstEntry = v1::FEATURE_PATHS | v1::FEATURE_MEMBERS | v1::FEATURE_SECRETS | v1::FEATURE_OPERATORS;

v1::Configuration BootstrapOf(const ServerConfig& config) {
  v1::Configuration bootstrap = config.bootstrap;
  if (!config.operators.empty()) bootstrap.set_features(kFeaturesOfFirstEntry);
  return bootstrap;
}

std::string NewEpoch(const MacKey& secret, const std::string& cell, const std::string& operators) {
  v1::Command command;
  command.set_kind(v1::NEW_EPOCH);
  command.set_nonce_low(secret.low);
  command.set_nonce_high(secret.high);
  command.set_path(cell);
  command.set_contents(operators);
  return command.SerializeAsString();
}

// Requests that were read together are replicated, written and answered together. Messages of replicas are settled one by one,
// because they may change who leads.
bool MayWait(const Input& input) {
  const auto* const deliver = std::get_if<Deliver>(&input);
  const MessageKind kind = deliver == nullptr ? MessageKind::kNone : deliver->message.kind;
  return kind == MessageKind::kRequest || kind == MessageKind::kZkSegment || kind == MessageKind::kRelay;
}

constexpr uint64_t MakeEpoch(uint32_t incarnation, Term term) { return uint64_t{incarnation} << 48 | term.value(); }

}  // namespace

Server::State::State(const ServerConfig* c)
    : config(c),
      storage(&c->storage),
      raft(RaftOptions(*c), BootstrapOf(*c)),
      cell(&c->limits, c->bootstrap.incarnation()),
      master(c),
      standing(c),
      applier(c),
      inbound(c),
      zookeeper(&c->zookeeper) {}

Server::Server(const ServerConfig* config) : state_(std::make_unique<State>(config)) {}
Server::~Server() = default;
Server::Server(const Server& other) : state_(std::make_unique<State>(*other.state_)) { state_->RefreshView(); }
Server& Server::operator=(const Server& other) {
  state_ = std::make_unique<State>(*other.state_);
  state_->RefreshView();
  return *this;
}

const ServerView& Server::view() const { return state_->view; }

v1::StatusReply Server::Status(Time now) const {
  v1::StatusReply reply;
  Effects none;
  raft::Context ctx{now, none, state_->storage, state_->done};
  if (state_->started) state_->DescribeSelf(ctx, reply);
  return reply;
}

void Server::Step(Time now, const Input& input, Effects& out, bool followed) {
  State& s = *state_;
  if (s.halted) return;
  if (const Boot* boot = std::get_if<Boot>(&input)) {
    if (!s.booted) s.OnBoot(now, *boot, out);
  } else if (!s.booted) {
    return;
  }
  raft::Context ctx{now, out, s.storage, s.done, s.standing.MayFound(now), s.site.placed()};
  const size_t first_effect = out.ops().size();
  if (!std::holds_alternative<Boot>(input)) s.Dispatch(ctx, input);
  if (!followed || !MayWait(input)) {
    if (!s.storage.halted() && !s.halted && !s.storage.HasMark(Mark::kStale)) s.Settle(ctx);
    s.storage.Flush(now, out);
  }
  s.inbound.FinishStep(now, out, first_effect);
  s.halted = s.halted || s.storage.halted();
  s.RefreshView();
}

void Server::State::OnBoot(Time now, const Boot& boot, Effects& out) {
  booted = true;
  seed = boot.seed;
  secret = boot.secret;
  storage.Boot(now, boot, out);
}

void Server::State::OnClockRate(raft::Context& ctx, const ClockRate& rate) {
  if (rate.trusted == clock_trusted) return;
  clock_trusted = rate.trusted;
  ctx.out.Event(clock_trusted ? CoreEvent::kClockTrusted : CoreEvent::kClockDoubted);
  SOMETIMES(ctx.out.probes(), kClockDoubted, !clock_trusted);
  if (started) raft.OnClockRate(ctx, clock_trusted);
}

void Server::State::Dispatch(raft::Context& ctx, const Input& input) {
  if (master.phase() != Phase::kNone) {
    MasterContext m = ForMaster(ctx);
    const auto* const timer = std::get_if<TimerFired>(&input);
    const Duration pause = master.NoticeWait(m, timer != nullptr ? timer->late : 0);
    if (pause > config->admission.overload.credit_max) zookeeper.service().OnOutage(ZkReplica(*this, ctx).context());
  }
  if (const auto* done_input = std::get_if<DiskDone>(&input)) return OnDiskDone(ctx, *done_input);
  if (const auto* failed = std::get_if<DiskFailed>(&input)) return storage.OnDiskFailed(ctx.now, *failed, ctx.out);
  if (const auto* room = std::get_if<DiskRoom>(&input)) return storage.SetRoom(room->bytes);
  if (const auto* timer = std::get_if<TimerFired>(&input)) return OnTimer(ctx, timer->timer);
  if (const auto* rate = std::get_if<ClockRate>(&input)) return OnClockRate(ctx, *rate);
  if (!started || storage.HasMark(Mark::kStale)) return;  // nothing listens, so this can only be late
  if (const auto* up = std::get_if<ConnUp>(&input)) return OnConnUp(ctx, *up);
  if (const auto* down = std::get_if<ConnDown>(&input)) return OnConnDown(ctx, *down);
  if (const auto* deliver = std::get_if<Deliver>(&input)) return OnDeliver(ctx, *deliver);
  if (const auto* leave = std::get_if<TransferLeadership>(&input)) {
    if (!leave->successor) storage.SyncForStop();
    MasterContext m = ForMaster(ctx);
    return transfer.Ask(m, peers, leave->successor);
  }
  // Call: a server has no application.
}

void Server::State::OnDiskDone(raft::Context& ctx, const DiskDone& input) {
  (input.lane == Lane::kLog ? done.log : done.bulk) = input.ticket;
  ctx.done = done;
  storage.OnDiskDone(ctx.now, input, ctx.out);
  if (started && !storage.halted()) raft.OnDurable(ctx);
}

void Server::State::OnTimer(raft::Context& ctx, TimerId timer) {
  if (timer == TimerId::kStorage) return storage.OnTimer(ctx.now, ctx.out);
  if (!started || storage.HasMark(Mark::kStale)) return;
  if (timer == TimerId::kElection) raft.OnElectionTimer(ctx);
  if (timer == TimerId::kHeartbeat) {
    raft.OnHeartbeatTimer(ctx);
    MissMembers(ctx);
  }
  if (timer == TimerId::kContinue) continue_at = kNever;
  if (timer == TimerId::kAdmission) ResumeRequests(ctx);
  if (timer == TimerId::kZooKeeper) zookeeper.OnTimer();
  if (timer == TimerId::kSessions) {
    MasterContext m = ForMaster(ctx);
    master.OnTimer(m);
  }
  // kConnect, kContinue: settling does the work.
}

// ----------------------------------------------------------------------------------------------------------------- start-up

void Server::State::StartTakingPart(raft::Context& ctx) {
  storage::Recovered recovered = storage.TakeRecovered();
  if (!applier.Start(ctx, recovered.snapshot, cell)) {
    halted = true;
    return;
  }
  started = true;
  const std::string operators = recovered.snapshot.has_value() ? "" : OperatorsOf(*config);
  raft.Start(ctx, recovered, seed, NewEpoch(KeyFor(secret, "the first"), config->cell, operators));
  leader_known_at = ctx.now;
  raft.OnClockRate(ctx, clock_trusted);
  if (excluded()) raft.Exclude(ctx);
  if (raft.log().last()) site.Start(recovered.hard.site);
  standing.Start(ctx, raft, cell, recovered, site, seed);
  raft.SetCell(hello().cell_id());
  CoreEvent& event = ctx.out.Event(CoreEvent::kRecovered);
  event.term = raft.term();
  event.index = raft.log().last();
  standing.CompareMembers(raft, ctx.out);
}

// ------------------------------------------------------------------------------------------------------------- consequences

void Server::State::Settle(raft::Context& ctx) {
  if (!started) {
    if (!storage.ready()) return;
    StartTakingPart(ctx);
    if (!started) return;
  }
  applier.InstallIncoming(ctx, raft, cell);
  FollowSite(ctx);
  FollowRole(ctx);
  applier.ApplyCommitted(ctx, raft, cell, peers, [&](Term term, const v1::Command& command, const cell::Applied& result) {
    OnApplied(ctx, term, command, result);
  });
  if (applier.HaltIfDiverged(raft, ctx.out)) {
    halted = true;
    return;
  }
  NameDisks(ctx);
  TurnAwayMisfits(ctx);
  MakeRoomIfRemoved(ctx);
  GoOnWithTransfer(ctx);
  if (hello().cell_id() == 0 && cell.id() != 0) JoinCell(ctx, cell.id());
  standing.SetMaster(raft, site, KnowsMaster(ctx.now) ? raft.leader() : ReplicaId(), ctx.out);
  standing.Follow(ctx, raft, site);
  AnswerSeekers(ctx);
  MasterContext m = ForMaster(ctx);
  master.Settle(m);
  SettleZooKeeper(ctx);
  raft.Replicate(ctx);
  // More was committed than one step may apply, or is to be saved.
  const Time next = applier.Settle(ctx, raft, cell);
  if (next != kNever && next != std::exchange(continue_at, next)) ctx.out.Arm(TimerId::kContinue, next);
  peers.Dial(ctx.now, raft.configuration(), raft.configuration_version(), site, hello(), config->dialling.retry, ctx.out);
}

void Server::State::FollowRole(raft::Context& ctx) {
  const Epoch epoch(MakeEpoch(raft.configuration().incarnation(), raft.term()));
  const bool leads = raft.role() == raft::Role::kLeader;
  if (master.phase() != Phase::kNone && (!leads || master.epoch() != epoch)) {
    MasterContext m = ForMaster(ctx);
    master.Resign(m);
    DisconnectProxies(ctx);
    zookeeper.Resign(ZkReplica(*this, ctx).context());
  }
  if (leads && master.phase() == Phase::kNone) master.Recover(epoch);
}

// From then on nobody passes for a member because he has its number and its endpoint: a lost directory does not vote [D-31].
void Server::State::NameDisks(raft::Context& ctx) {
  if (!raft.MayChangeMembers()) return;
  const auto named = peers.WithDisks(raft.configuration(), raft.configuration_version(), hello());
  if (named.has_value()) raft.ChangeMembers(ctx, *named);
}

// The members are without it: whoever they are, one of them had better lead [Diss §4.2.2].
void Server::State::MakeRoomIfRemoved(raft::Context& ctx) {
  if (transfer.under_way() || !raft.MayChangeMembers() || raft::FindMember(raft.configuration(), config->self) != nullptr) return;
  MasterContext m = ForMaster(ctx);
  transfer.Ask(m, peers);
}

void Server::State::GoOnWithTransfer(raft::Context& ctx) {
  const std::optional<ReplicaId> asked = master.TakeSuccessorAsked();
  if (!asked.has_value() && !transfer.under_way()) return;
  MasterContext m = ForMaster(ctx);
  if (asked.has_value()) transfer.Ask(m, peers, *asked);
  transfer.Continue(m, master, peers, KnowsMaster(ctx.now));
  FollowRole(ctx);
}

void Server::State::OnApplied(raft::Context& ctx, Term term, const v1::Command& command, const cell::Applied& result) {
  MasterContext m = ForMaster(ctx);
  const bool own_epoch = command.kind() == v1::NEW_EPOCH && term == raft.term();
  if (own_epoch && master.phase() == Phase::kRecovering) master.TakeOver(m);
  master.OnApplied(m, applier.applied(), command, result);
  if (command.kind() == v1::ZOOKEEPER) zookeeper.service().OnApplied(ZkReplica(*this, ctx).context(), result.zookeeper);
  if (command.kind() == v1::CLOSE_SESSION) zookeeper.service().OnEvicted(SessionId(command.session()));
}

void Server::State::RefreshView() {
  view.ready = started;
  view.halted = halted;
  view.standing = standing.current();
  view.cell_id = hello().cell_id();
  view.lets_cache = master.lets_cache();
  view.transferring = transfer.under_way() || storage.syncing_for_stop();
  view.hands_over = transfer.under_way();
  view.role = static_cast<Role>(raft.role());
  view.phase = master.phase();
  view.term = raft.term();
  view.vote = raft.vote();
  view.leader = raft.leader();
  view.epoch = master.epoch();
  view.held_since = master.HeldSince();
  view.lease_max = LeaseMax(raft, cell);
  view.delays_requests_until = inbound.pace().last_due();
  view.commit = raft.commit();
  view.applied = applier.applied();
  view.sessions = cell.session_count();
  view.durable = started ? storage.durable_index() : LogIndex();
  view.changed_from = raft.TakeChangedFrom();
  view.rho_ppm = raft.configuration().rho_ppm();
  view.authority_until = raft.AuthorityUntil();
  view.raft = &raft;
  view.master = &master;
  view.channels = &inbound.channels();
  view.log = &raft.log();
  view.configuration = &raft.configuration();
  view.configured_at = raft.configured_at();
  view.cell = &cell;
}

}  // namespace bramah::replica
