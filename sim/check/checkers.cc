#include "sim/check/checkers.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "core/cell/cell.h"
#include "core/cell/invariants.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/by_client.h"
#include "sim/base/command_facts.h"
#include "sim/base/incarnation.h"
#include "sim/check/data/acl_checker.h"
#include "sim/check/data/cache_checker.h"
#include "sim/check/data/ephemeral_checker.h"
#include "sim/check/data/event_checker.h"
#include "sim/check/data/generation_checker.h"
#include "sim/check/data/history_checker.h"
#include "sim/check/data/reply_checker.h"
#include "sim/check/data/stale_checker.h"
#include "sim/check/data/tree_acl_checker.h"
#include "sim/check/lock/belief_checker.h"
#include "sim/check/lock/certainty_checker.h"
#include "sim/check/lock/delay_checker.h"
#include "sim/check/lock/fencing_checker.h"
#include "sim/check/lock/fifo_checker.h"
#include "sim/check/lock/lock_checker.h"
#include "sim/check/raft/replica_checkers.h"
#include "sim/check/reporter.h"
#include "sim/check/session/epoch_checker.h"
#include "sim/check/session/exactly_once_checker.h"
#include "sim/check/session/handle_checker.h"
#include "sim/check/session/jeopardy_checker.h"
#include "sim/check/session/proxy_checker.h"
#include "sim/check/session/session_checker.h"
#include "sim/check/session/suffix_checker.h"

namespace bramah::sim {
namespace {

constexpr std::string_view kOfReplacedFork = "the session is with a fork that a restore has replaced";
constexpr uint64_t kRecheckEvery = 64;  // steps, in paranoid mode

// The checkers that start anew with each incarnation of the cell.
struct IncarnationCheckers : ReplicaCheckers {
  IncarnationCheckers(const CheckContext& c, Reporter* reporter)
      : ReplicaCheckers(c.replica_clocks, c.synced_late, c.quorums, reporter),
        epochs(c.replicas, reporter),
        locks(reporter),
        ephemerals(reporter),
        fifo(reporter),
        delays(c.rho_ppm, reporter),
        handle_states(reporter),
        acls(reporter),
        tree_acls(reporter),
        waits(c.replica_clocks, reporter, c.chosen_lease),
        replies(reporter) {}

  EpochChecker epochs;
  LockChecker locks;
  EphemeralChecker ephemerals;
  FifoChecker fifo;
  DelayChecker delays;
  HandleStateChecker handle_states;
  AclChecker acls;
  TreeAclChecker tree_acls;
  WriteWaitChecker waits;
  ReplyChecker replies;
  LogIndex applied_max;  // highest index that any replica was seen to apply
  bool inherits = false;  // it is restored, and no replica has started on its files yet
  bool open = false;      // a master has served; until then caches may show the cell before
};

// What a replica brings into a later incarnation.
struct SpareDisk {
  bool used = false;  // it has a log, so it cannot join one
  bool lost = false;
  std::vector<FileOp> ops;  // until it was used
};

}  // namespace

struct Checkers::State {
  explicit State(const CheckContext& c)
      : context(c),
        reporter(c.ignored, c.refused_excuses),
        present(std::make_unique<IncarnationCheckers>(c, &reporter)),
        beliefs(c.client_clocks, &reporter),
        sessions(c.client_clocks, &reporter),
        exactly_once(&reporter),
        fencing(&reporter),
        handles(&reporter),
        suffixes(&reporter),
        jeopardies(c.clients, &reporter),
        events(&reporter),
        caches(c.client_clocks, &reporter),
        proxy_caches(c.client_clocks, &reporter, "the proxy of c"),
        proxies(&reporter),
        certainties(c.client_clocks, &reporter),
        stale(&reporter),
        disks(c.replicas),
        client_clocks(c.client_clocks),
        roles(c.replicas, {replica::Role::kFollower, false}),
        session_of(c.clients) {
    histories.emplace_back(/*reads=*/true, c.ignored, &reporter);
    if (c.entries_apart) histories.emplace_back(/*reads=*/false, c.ignored, &reporter);
    if (!c.has_operators) return;
    for (HistoryChecker& history : histories) {
      history.MayBeFoundedWith("/acl");
      history.MayBeFoundedWith("/acl/operators");
    }
  }

  void Applied(Time at, ReplicaId replica, const CoreEvent& event);
  bool IsRecheckDue(ReplicaId replica, const replica::ServerView& view);
  void Inherit(const cell::Cell& restored);

  CheckContext context;
  Reporter reporter;
  std::unique_ptr<IncarnationCheckers> present;
  BeliefChecker beliefs;
  SessionChecker sessions;
  ExactlyOnceChecker exactly_once;
  FencingChecker fencing;
  HandleChecker handles;
  SuffixChecker suffixes;
  JeopardyChecker jeopardies;
  EventChecker events;
  CacheChecker caches;
  CacheChecker proxy_caches;
  ProxyChecker proxies;
  CertaintyChecker certainties;
  StaleChecker stale;
  std::vector<HistoryChecker> histories;
  std::vector<SpareDisk> disks;  // by id - 1
  std::vector<LocalClock> client_clocks;  // as they run now

  GenerationChecker generations{&reporter};
  uint32_t incarnation = 1;
  std::set<uint32_t> forks;  // incarnations that were forked when a restore replaced them
  uint64_t steps = 0;
  std::vector<std::pair<replica::Role, bool>> roles;  // role and readiness after the last step, for paranoid mode
  std::vector<SessionId> session_of;                  // of a client, by its last step
  struct Asked {
    v1::CommandKind kind = v1::NONE;
    SessionId session;
    uint32_t incarnation = 0;
  };
  ByClient<CallId, Asked> asked;  // calls without an answer
};

Checkers::Checkers(const CheckContext& context) : state_(std::make_unique<State>(context)) {}
Checkers::~Checkers() = default;

void Checkers::ReplicaBooted(Time, ReplicaId replica) { state_->present->Booted(replica); }

void Checkers::ReplicaCrashed(Time, ReplicaId replica, bool machine) { state_->present->Crashed(replica, machine); }

void Checkers::DiskLost(ReplicaId replica) {
  state_->disks[replica.value() - 1].lost = true;
  state_->present->durability.DiskLost(replica);
  state_->present->raft.DiskLost(replica);
}

void Checkers::RequestArrived(ReplicaId replica, const v1::Request& request, ConnId conn) {
  if (state_->reporter.failed()) return;
  if (request.stale()) return state_->stale.Arrived(request, conn);
  state_->present->epochs.Arrived(replica, request);
}

void Checkers::BeforeStaleReads(const replica::ServerView& view) {
  if (view.ready && (view.applied < view.commit || view.HasIncomingSnapshot())) {
    state_->stale.BeforeStep(view.applied, *view.cell);
  }
}

void Checkers::AllowWriteWait(Duration credit, bool busy) { state_->present->waits.Allow(credit, busy); }

void Checkers::AfterReplicaStep(Time at, ReplicaId replica, const replica::ServerView& view, const Effects& effects) {
  State& s = *state_;
  ++s.steps;
  if (s.reporter.failed()) return;
  if (view.durable) s.disks[replica.value() - 1].used = true;
  if (view.ready && view.applied && std::exchange(s.present->inherits, false)) s.Inherit(*view.cell);
  s.present->AfterStep(at, replica, view, effects);
  s.present->epochs.AfterStep(replica, view.epoch, effects.events());
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kApplied) s.Applied(at, replica, event);
    if (event.kind == CoreEvent::kEntryAppended) s.present->delays.Appended(at, event.index, event.term);
  }
  s.present->open = s.present->open || view.phase == replica::Phase::kServing;
  if (s.present->open && view.cell != nullptr && view.applied == s.present->applied_max) {
    s.caches.Look(at, *view.cell);
    s.proxy_caches.Look(at, *view.cell);
  }
  if (view.cell != nullptr) s.stale.AfterStep(at, replica, view.applied, *view.cell, effects);
  if (view.cell != nullptr && view.phase != replica::Phase::kNone)
    s.present->replies.AfterStep(at, view.applied, *view.cell, effects);
  if (view.held_since != kNever) s.present->waits.AfterStep(at, replica, view);
  if (s.context.paranoid && s.IsRecheckDue(replica, view)) Recheck(at, replica, view);
}

void Checkers::State::Applied(Time at, ReplicaId replica, const CoreEvent& event) {
  if (event.index <= present->applied_max) return;
  present->applied_max = event.index;
  if (event.index.value() % 1'024 == 0) present->digest.TrimBelow(present->raft.floor());
  sessions.Applied(at, replica, event);
  proxies.Applied(at, event);
  exactly_once.Applied(at, event);
  present->epochs.Applied(at, event);
}

void Checkers::BeforeEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  IncarnationCheckers& present = *state_->present;
  present.replies.CheckReads(entry.at, entry.event.index.Prev(), cell, entry.effects);
  present.ephemerals.BeforeEntry(entry, cell);
  present.tree_acls.BeforeEntry(entry.command, cell);
  for (const CoreEvent& change : entry.changes) {
    present.acls.BeforeChange(entry.at, change, cell);
    present.locks.BeforeChange(entry.at, change, entry.command, cell);
    if (!change.effect || !Is(change.command, Fact::kRemovesNode)) continue;
    const auto access =
        change.instance ? cell.AccessTo(change.session, change.instance) : cell.AccessOf(change.session, change.handle);
    if (access.has_value()) state_->certainties.Removed(change.session, access->path);
  }
}

void Checkers::AfterEntry(const AppliedEntry& entry, const cell::Cell& cell) {
  IncarnationCheckers& present = *state_->present;
  for (const CoreEvent& change : entry.changes) {
    present.fifo.Applied(entry.at, change);
    present.delays.Applied(change, entry.command.trusted_ns());
    state_->certainties.Applied(change);
    present.handle_states.Applied(change);
    present.acls.AfterChange(entry.at, change, cell);
  }
  present.acls.AfterEntry(entry, cell);
  present.tree_acls.AfterEntry(entry, cell);
  if (entry.event.effect) state_->generations.AfterEntry(entry.at, entry.command, cell);
  for (HistoryChecker& history : state_->histories) history.AfterEntry(cell.last(), cell.generation_floor());
  present.handle_states.AfterEntry(entry.at, cell);
  present.ephemerals.AfterEntry(entry, cell);
  present.delays.LookAtPending(entry.at, cell.time(), cell.delays());
  const auto may_change_locks = [&cell](const CoreEvent& change) {
    // A wait that loses its right leaves the queue, and those behind it may be granted.
    const bool may_withdraw = change.command == v1::SET_ACL || change.command == v1::SET_TREE_ACL ||
                              change.command == v1::SET_FEATURES ||
                              (Is(change.command, Fact::kSetsContents) && cell.Exists("/acl"));
    return LockChecker::MayChangeLocks(change) || (change.effect && may_withdraw);
  };
  if (std::ranges::none_of(entry.changes, may_change_locks)) return;
  const std::vector<cell::LockView> held = cell.HeldLocks();
  present.locks.CheckLocks(entry.at, entry.replica, held, &cell);
  present.fifo.Look(entry.at, cell, held);
  state_->fencing.Look(entry.at, held);
  state_->certainties.Look(IncarnationOf(cell.last()), held);
  present.delays.Look(entry.at, held);
}

bool Checkers::State::IsRecheckDue(ReplicaId replica, const replica::ServerView& view) {
  auto& known = roles[replica.value() - 1];
  const std::pair<replica::Role, bool> now{view.role, view.ready};
  return std::exchange(known, now) != now || steps % kRecheckEvery == 0;
}

void Checkers::Recheck(Time at, ReplicaId replica, const replica::ServerView& view) {
  if (!view.ready || view.cell == nullptr) return;
  state_->present->raft.Recheck(at, replica, view);
  state_->present->digest.Recheck(at, replica, view);
  const cell::CellView cell_view = view.cell->View();
  if (const auto broken = cell::CheckInvariants(cell_view)) {
    Report("core.check", at, "r" + std::to_string(replica.value()) + ": " + *broken);
  }
}

void Checkers::DiskOperation(Time at, ReplicaId replica, const FileOp& op) {
  state_->present->durability.CheckOrder(at, replica, op);
  state_->present->durability.Carried(replica, op);
  if (SpareDisk& disk = state_->disks[replica.value() - 1]; !disk.used) disk.ops.push_back(op);
}

void Checkers::SyncFailed(ReplicaId replica, FileId file) { state_->present->durability.SyncFailed(replica, file); }

void Checkers::MessageLeft(Time at, ReplicaId from, const Claim& claim) {
  if (!state_->reporter.failed()) state_->present->durability.MessageLeft(at, from, claim);
}

void Checkers::AfterClientStep(Time at, uint32_t client, const client::ClientView& view, const Effects& effects) {
  State& s = *state_;
  if (s.reporter.failed()) return;
  s.session_of[client - 1] = view.session;
  s.jeopardies.AfterStep(client, view.state);
  if (IsOfReplacedFork(view.session)) return s.reporter.NotJudged("session.lease_order", kOfReplacedFork);
  s.beliefs.AfterStep(at, client, view);
  s.caches.AfterStep(at, client, view);
  s.certainties.AfterStep(at, client, view);
  s.proxies.AfterClientStep(effects);
  s.events.AfterStep(at, client, effects.events());
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kLockHeld) continue;
    s.present->delays.Believed(event.session, client::AtMaster(event.handle), event.generation);
  }
  s.sessions.AfterStep(at, client, view);
}

void Checkers::AfterProxyStep(Time at, uint32_t client, const client::ClientView& view, const Input& input,
                              const Effects& effects) {
  State& s = *state_;
  if (s.reporter.failed()) return;
  s.proxy_caches.AfterStep(at, client, view);
  const Time now = s.client_clocks[client - 1].ToLocal(at);
  s.proxies.AfterStep(at, client, s.context.client_clocks[client - 1], now, input, effects);
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kProxyHit) s.proxy_caches.Shown(event.session, event.instance);
  }
}

void Checkers::ClientStopped(Time, uint32_t client) {
  State& s = *state_;
  s.beliefs.Stopped(client);
  s.caches.Stopped(client);
  s.proxy_caches.Stopped(client);
  s.proxies.Stopped(client);
  s.certainties.Stopped(client);
  s.sessions.Stopped(client);
  for (HistoryChecker& history : s.histories) history.Stopped(client);
  s.fencing.Stopped(client);
  s.events.Stopped(client);
  s.handles.Stopped(client);
  s.suffixes.Stopped(client);
  s.jeopardies.Stopped(client);
  s.stale.Stopped(client);
  s.asked.Forget(client);
  s.session_of[client - 1] = SessionId();
}

void Checkers::Called(Time at, uint32_t client, const Call& made, std::string_view path) {
  State& s = *state_;
  const CallId call = made.call;
  const v1::Command& command = *made.command;
  if (command.stale()) return s.stale.Called(client, call, command);
  const uint32_t incarnation = s.session_of[client - 1] ? IncarnationOf(s.session_of[client - 1]) : s.incarnation;
  s.asked.Put(client, call, {command.kind(), s.session_of[client - 1], incarnation});
  if (IsOfReplacedFork(s.session_of[client - 1])) return;
  s.jeopardies.Called(client, call, made.wait);
  s.handles.Called(client, s.session_of[client - 1], call, command);
  s.suffixes.Called(client, s.session_of[client - 1], call, command);
  for (HistoryChecker& history : s.histories) history.Called(incarnation, client, call, command, path);
  s.fencing.Called(at, client, s.session_of[client - 1], call, command);
  s.events.Called(client, s.session_of[client - 1], call, command);
}

void Checkers::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  State& s = *state_;
  if (s.reporter.failed() || s.stale.Answered(at, client, call, outcome)) return;
  const std::optional<State::Asked> asked = s.asked.Take(client, call);
  if (asked.has_value() && s.forks.contains(asked->incarnation)) return s.reporter.NotJudged("history.reply", kOfReplacedFork);
  s.jeopardies.Answered(at, client, call, outcome.code());
  s.handles.Answered(at, client, call, outcome);
  s.suffixes.Answered(at, client, call, outcome);
  for (HistoryChecker& history : s.histories) history.Answered(at, client, call, outcome);
  s.fencing.Answered(at, client, call, outcome);
  s.events.Answered(at, client, call, outcome);
  // The numbers of a session that has ended meanwhile mean nothing in the next one.
  if (!asked.has_value() || asked->session != s.session_of[client - 1]) return;
  s.exactly_once.Answered(at, client, asked->session, asked->kind, outcome);
  if (outcome.code() == v1::OK && !MayBeAnsweredLocally(asked->kind)) {
    s.stale.Confirmed(at, client, asked->incarnation, s.exactly_once.EffectOf(asked->session, RequestSeq(outcome.seq())));
  }
}

void Checkers::Requested(Time at, const ResourceRequest& request, bool accepted) {
  if (IsOfReplacedFork(request.session)) return state_->reporter.NotJudged("sequencer.fencing", kOfReplacedFork);
  state_->fencing.Requested(at, request, accepted);
}

void Checkers::ReplicaClockChanged(ReplicaId replica, const LocalClock& clock) {
  state_->context.replica_clocks[replica.value() - 1] = clock;
  state_->present->waits.ClockChanged(replica, clock);
  state_->present->authority.ClockChanged(replica, clock);
}

void Checkers::ClientClockChanged(Time at, uint32_t client, const LocalClock& clock) {
  if (state_->reporter.failed()) return;
  state_->client_clocks[client - 1] = clock;
  state_->beliefs.ClockChanged(at, client, clock);
  state_->sessions.ClockChanged(client, clock);
  state_->caches.ClockChanged(client, clock);
  state_->proxy_caches.ClockChanged(client, clock);
  state_->certainties.ClockChanged(client, clock);
}

void Checkers::DiskEmptied(ReplicaId replica) { state_->disks[replica.value() - 1] = {}; }

void Checkers::Restored(Time at, uint32_t incarnation, ReplicaId founder, const std::vector<FileOp>& ops, bool forked) {
  State& s = *state_;
  if (forked) {
    s.forks.insert(s.incarnation);
    for (HistoryChecker& history : s.histories) history.Judge(at, s.incarnation);
  }
  s.incarnation = incarnation;
  s.present = std::make_unique<IncarnationCheckers>(s.context, &s.reporter);
  s.present->inherits = true;
  s.disks[founder.value() - 1] = {.ops = ops};
  for (uint32_t id = 1; id <= s.context.replicas; ++id) {
    const SpareDisk& disk = s.disks[id - 1];
    if (disk.lost) DiskLost(ReplicaId(id));
    if (disk.used) continue;
    for (const FileOp& op : disk.ops) s.present->durability.Carried(ReplicaId(id), op);
  }
}

// LineageChecker compares this state with the backup.
void Checkers::State::Inherit(const cell::Cell& restored) {
  const std::vector<SavedFile> files = SavedFilesOf(restored);
  for (HistoryChecker& history : histories) history.Restored(incarnation, files);
  present->ephemerals.Inherit(restored);
}

bool Checkers::IsOfReplacedFork(SessionId session) const { return state_->forks.contains(IncarnationOf(session)); }

Reporter* Checkers::reporter() { return &state_->reporter; }

const std::optional<Violation>& Checkers::violation() const { return state_->reporter.first(); }

void Checkers::Report(std::string_view checker, Time at, std::string message, std::vector<Witness> witnesses) {
  state_->reporter.Report(checker, at, std::move(message), {}, std::move(witnesses));
}

uint64_t Checkers::sums_unjudged() const { return state_->histories.front().sums_unjudged(); }

bool Checkers::Finish(Time at) {
  State& s = *state_;
  if (s.reporter.failed()) return true;
  for (HistoryChecker& history : s.histories) history.Judge(at);
  return std::all_of(s.histories.begin(), s.histories.end(), [](const HistoryChecker& history) { return history.complete(); });
}

}  // namespace bramah::sim
