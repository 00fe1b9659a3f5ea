#include "sim/run/checks/suite.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/raft/members.h"
#include "core/wire/relay.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

// Returns the id under which a halt during recovery is reported. A clause lets an excuse cover only the halts that it explains.
std::string_view CheckerOfHalt(HaltReason why) {
  switch (why) {
    case HaltReason::kCorruptLog:
    case HaltReason::kCorruptVote:
    case HaltReason::kCorruptSnapshot:
    case HaltReason::kForeignDirectory:
    case HaltReason::kIncompleteFormat: return "cause.halt/corruption";
    case HaltReason::kLostPromise: return "cause.halt/lost_promise";
    default: return "cause.halt";
  }
}

// Returns where the options of a replica say that it is, or "". Its --listen is empty if that is a wildcard.
std::string GivenAddressOf(const replica::ServerConfig& config) {
  if (!config.dialling.listen.empty()) return config.dialling.listen;
  const v1::Member* const entry = raft::FindMember(config.bootstrap, config.self);
  return entry != nullptr ? entry->endpoint() : config.dialling.listed;
}

// Returns the replicas on the operation's list that wait to join, and that `watcher` can reach.
std::vector<v1::Member> SparesSeenBy(const World& world, ProcessId watcher, const v1::Operation& operation) {
  std::vector<v1::Member> spares;
  for (const uint32_t id : operation.listed()) {
    const ProcessId process = id - 1;
    const replica::ServerView* const view = ServerAt(world, process);
    if (view == nullptr || world.links().IsCut(watcher, process)) continue;
    const bool waits_to_join = view->ready && view->standing == v1::STANDING_JOINING && view->cell_id == 0;
    if (!waits_to_join) continue;
    v1::Member& spare = spares.emplace_back();
    spare.set_id(id);
    spare.set_endpoint(world.EndpointAt(process));
  }
  return spares;
}

}  // namespace

CheckerSuite::CheckerSuite(const v1::Plan& plan, const RunOptions& options, Nodes& nodes)
    : options_(options),
      nodes_(nodes),
      settings_(CheckerSettingsOf(plan, options)),
      checkers_(settings_.context),
      reporter_(checkers_.reporter()),
      grants_(plan, reporter_),
      operators_(settings_.operators, nodes, checkers_, grants_, options.timeline),
      causes_(
          &settings_.causes, &replay_, [this](uint32_t client) { return disruptions_->Latest(client); }, reporter_) {
  if (options.judge_beliefs) reporter_->Except(Excuse::kClockBeyondBound, "lock.two_believers");
}

void CheckerSuite::Attach(World& world, RecordState record) {
  world_ = &world;
  record_ = std::move(record);
  processes_.resize(world.processes_with_strangers());
  const bool observed = options_.timeline_has_calls || !options_.observers.empty();
  zookeeper_ = std::make_unique<ZooKeeperClients>(world.plan(), world, reporter_, &grants_, observed);
  disruptions_ = std::make_unique<Disruptions>(&world);
  const AddressSettings& addresses = settings_.addresses;
  if (addresses.seed_list || addresses.strangers_come_later || addresses.resolver_fails) {
    addresses_ = std::make_unique<AddressChecker>(addresses, world, reporter_);
  }
  holders_ = std::make_unique<HolderChecker>(world, reporter_);
  load_ = std::make_unique<LoadChecker>(world, reporter_);
  if (world.plan().maintenance()) trials_ = std::make_unique<Trials>(world, nodes_, reporter_);
  const bool has_foreign_cell = world.processes_with_strangers() > world.processes() && !world.has_copy();
  if (has_foreign_cell) {
    const std::vector<LocalClock> clocks(world.replicas());
    foreign_ = std::make_unique<ReplicaCheckers>(clocks, settings_.foreign_synced_late, settings_.context.quorums, reporter_);
  }
}

ProcessName CheckerSuite::NameOf(ProcessId process) const {
  if (world_->IsReplica(process)) return {ProcessName::kReplica, process + 1};
  if (world_->IsStranger(process)) return {ProcessName::kForeign, process - world_->processes() + 1};
  return {ProcessName::kClient, process - world_->replicas() + 1};
}

const ZkClientConfig* CheckerSuite::ZooKeeperConfigOf(ProcessId process) const {
  const ProcessName name = NameOf(process);
  return name.kind == ProcessName::kClient ? zookeeper_->ConfigOf(name.number) : nullptr;
}

bool CheckerSuite::Finish() {
  for (ProcessId id = 0; id < world_->replicas(); ++id) {
    if (const auto* const view = ServerAt(*world_, id)) checkers_.Recheck(world_->now(), NameOf(id).replica(), *view);
  }
  if (trials_ != nullptr && !operators_.forked()) trials_->RunEnded();
  return checkers_.Finish(world_->now());
}

// ---- steps

void CheckerSuite::Stepping(ProcessId process, const Node& node, const Input& input) {
  const ProcessName name = NameOf(process);
  zookeeper_->BeforeStep(world_->now());
  const Deliver* const delivered = std::get_if<Deliver>(&input);
  // The excuse is granted before the step, because a ZooKeeper client calls its checker during the step.
  if (name.kind == ProcessName::kClient && delivered != nullptr && delivered->message.kind == MessageKind::kZkSegment) {
    const SessionId session = node.zookeeper_session();
    if (session && checkers_.IsOfReplacedFork(session)) grants_.ReliesOnFork(world_->now(), name.number, /*relies=*/true);
  }
  if (name.kind != ProcessName::kReplica) return;
  const v1::Request* const request = delivered == nullptr ? nullptr : Unwrapped(delivered->message).As<v1::Request>();
  if (request != nullptr) checkers_.RequestArrived(name.replica(), *request, StreamOf(delivered->conn, delivered->message));
  const auto* const timer = std::get_if<TimerFired>(&input);
  // A request that has waited for the rate limit is served when the admission timer fires.
  const bool takes_requests = request != nullptr || (timer != nullptr && timer->timer == TimerId::kAdmission);
  if (takes_requests) checkers_.BeforeStaleReads(*node.server_view());
}

void CheckerSuite::Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) {
  const ProcessName name = NameOf(process);
  const bool foreign = name.kind == ProcessName::kForeign;
  ProcessState& state = processes_[process];
  if (std::holds_alternative<Boot>(input)) {
    const bool is_proxy = name.kind == ProcessName::kClient && name.number <= settings_.causes.proxies;
    state.leases.emplace(settings_.leases, name, is_proxy);
    state.clock_doubted = false;
    if (name.kind == ProcessName::kReplica || world_->IsCopy(process)) {
      const replica::ServerConfig& config = foreign ? nodes_.CopyOf(name.number - 1).config : nodes_.ConfigOf(process);
      state.displacement.emplace(name.number, GivenAddressOf(config), world_->EndpointAt(process));
    }
  }
  if (const auto* const rate = std::get_if<ClockRate>(&input)) state.clock_doubted = !rate->trusted;
  const Time local = world_->ClockOf(process).ToLocal(at);
  const bool sender_in_same_cell = (sender_.kind == ProcessName::kForeign) == foreign;
  const ReplicaId sender = sender_in_same_cell ? sender_.replica() : ReplicaId();
  const ProcessStep step{{{reporter_, name, at}, local, state.clock_doubted, sender, input, effects},
                         at,
                         name.number,
                         node.server_view(),
                         node.client_view()};

  if (name.kind == ProcessName::kReplica) CheckReplica(process, step);
  if (name.kind == ProcessName::kClient) CheckClient(static_cast<const ClientNode&>(node), step);
  if (state.leases.has_value()) state.leases->AfterStep(step);
  if (state.displacement.has_value()) state.displacement->AfterStep(step, *step.server);
  if (world_->IsCopy(process)) return;
  if (foreign) return foreign_->AfterStep(at, name.replica(), *step.server, effects);
  if (!reporter_->failed()) CheckCauses(process, step);
  if (addresses_ != nullptr) addresses_->AfterStep(process, step);
  holders_->AfterStep(process, step);
  if (name.kind == ProcessName::kReplica) load_->AfterReplicaStep(process, step);
  if (trials_ != nullptr) trials_->Stepped(at, process, node, input, effects);
}

void CheckerSuite::CheckReplica(ProcessId process, const ProcessStep& step) {
  const ReplicaId replica(step.number);
  const replica::ServerView& view = *step.server;
  processes_[process].in_service = view.ready;
  original_.AfterStep(step.at, replica, view);
  operators_.AfterStep(step);
  rollbacks_.AfterReplicaStep(step);
  const bool busy = world_->IsBusy(process);
  if (busy) causes_.Busy(NameOf(process));
  if (view.held_since != kNever) checkers_.AllowWriteWait(causes_.CreditSince(NameOf(process), view.held_since), busy);
  checkers_.AfterReplicaStep(step.at, replica, view, step.effects);
  zookeeper_->AfterStep(step);
  // The replay of entries follows only one side of a fork, and programs may read either.
  const bool serves_fork = operators_.forked() && view.phase == replica::Phase::kServing;
  const bool begins_restored = restored_ && view.ready && view.applied;
  if (begins_restored) restored_ = false;
  if (record_ != nullptr && (serves_fork || begins_restored)) record_(*view.cell, v1::Command());
}

void CheckerSuite::ExcuseSessionOfFork(Time at, uint32_t client, const client::ClientView& view) {
  grants_.ReliesOnFork(at, client, view.state == client::SessionState::kActive && checkers_.IsOfReplacedFork(view.session));
}

void CheckerSuite::CheckClient(const ClientNode& node, const ProcessStep& step) {
  const client::ClientView& own = *step.client;
  ExcuseSessionOfFork(step.at, step.number, own);
  rollbacks_.AfterClientStep(step, operators_.has_forked());
  checkers_.AfterClientStep(step.at, step.number, own, step.effects);
  if (node.proxy() == nullptr) return;
  // The proxy's cache is checked as if it were that of a client with an active session.
  client::ClientView view;
  view.state = client::SessionState::kActive;
  view.cache = &node.proxy()->cache();
  view.cache_end = std::max<Time>(node.proxy()->cache_end(), 0);
  checkers_.AfterProxyStep(step.at, step.number, view, step.input, step.effects);
}

void CheckerSuite::CheckCauses(ProcessId process, const ProcessStep& step) {
  if (world_->IsOverloaded(process)) NoteStall(step.at, process);
  disruptions_->AfterStep(process, step);
  if (step.server == nullptr) return causes_.AfterClientStep(step);
  resources_.AfterStep(step);
  causes_.AfterReplicaStep(step);
  if (step.server->ready) ReplayEntries(step);
}

void CheckerSuite::ReplayEntries(const ProcessStep& step) {
  const auto before = [&](const AppliedEntry& entry, const cell::Cell& cell) {
    checkers_.BeforeEntry(entry, cell);
    causes_.BeforeEntry(step, entry, cell);
    if (settings_.has_model) model_.BeforeEntry(cell);
  };
  const auto after = [&](const AppliedEntry& entry, const cell::Cell& cell) {
    checkers_.AfterEntry(entry, cell);
    if (record_ != nullptr && entry.event.effect) record_(cell, entry.command);
    causes_.AfterEntry(entry, cell);
    if (settings_.has_model) model_.AfterEntry(entry, cell);
  };
  replay_.Follow(step, before, after);
}

// ---- processes

void CheckerSuite::Booted(Time at, ProcessId process) {
  const ProcessName name = NameOf(process);
  if (name.kind == ProcessName::kReplica) {
    if (world_->DiskOf(process).IsDamaged()) {
      grants_.DiskRotted(at, process);
    } else {
      grants_.DiskIsSound(at, process);
    }
    checkers_.ReplicaBooted(at, name.replica());
    operators_.Booted(at, name.replica());
    causes_.ReplicaBooted(at, name.number);
  }
  disruptions_->Interrupted(at, process);
  if (addresses_ != nullptr) addresses_->Booted(process);
  if (HasForeignCheckers(name)) foreign_->Booted(name.replica());
  holders_->Disturb(at, process);
}

void CheckerSuite::Crashed(Time at, ProcessId process, bool machine) {
  const ProcessName name = NameOf(process);
  if (HasForeignCheckers(name)) foreign_->Crashed(name.replica(), machine);
  if (name.kind == ProcessName::kForeign) return;
  if (name.kind == ProcessName::kReplica) {
    checkers_.ReplicaCrashed(at, name.replica(), machine);
    operators_.Crashed(name.replica());
  } else {
    zookeeper_->checker().Stopped(name.number);
    checkers_.ClientStopped(at, name.number);
    grants_.ReliesOnFork(at, name.number, /*relies=*/false);
  }
  disruptions_->Interrupted(at, process);
  causes_.Crashed(name);
  holders_->Disturb(at, process);
}

void CheckerSuite::Resumed(Time at, ProcessId process) {
  if (world_->IsStranger(process)) return;
  NoteStall(at, process);
  holders_->Disturb(at, process);
}

void CheckerSuite::NoteStall(Time at, ProcessId process) {
  disruptions_->Interrupted(at, process);
  causes_.Resumed(NameOf(process));
}

void CheckerSuite::HaltedForGood(Time at, ProcessId process, HaltReason why, const std::string& detail) {
  if (world_->IsCopy(process))
    return reporter_->NotJudged("cause.halt", "a copy stops beside its original, or at damage that it has inherited");
  reporter_->Judged("cause.halt");
  // A replica in service has its state in memory, and must heal a damaged file [ST-21].
  const std::string_view checker = processes_[process].in_service ? "cause.halt" : CheckerOfHalt(why);
  reporter_->Report(checker, at, detail, {NameOf(process).subject()});
}

void CheckerSuite::ClockChanged(Time at, ProcessId process, const LocalClock& clock) {
  const ProcessName name = NameOf(process);
  grants_.ClockChanged(at, process, clock);
  if (name.kind == ProcessName::kReplica) checkers_.ReplicaClockChanged(name.replica(), clock);
  if (name.kind == ProcessName::kClient) checkers_.ClientClockChanged(at, name.number, clock);
}

void CheckerSuite::Garbled(Time at, ProcessId process) {
  causes_.Garbled(NameOf(process));
  holders_->Disturb(at, process);
}

// ---- faults

void CheckerSuite::Struck(Time at, const Strike& /*strike*/) {
  holders_->DisturbAll(at);
  load_->Disturb();
}

void CheckerSuite::FaultEnded(Time at, const Strike& /*strike*/) {
  holders_->DisturbAll(at);
  load_->Disturb();
}

void CheckerSuite::Lifted(Time at) { holders_->DisturbAll(at); }

// ---- disks

void CheckerSuite::DiskOperation(Time at, ProcessId process, const FileOp& op) {
  const ProcessName name = NameOf(process);
  if (name.kind == ProcessName::kReplica) checkers_.DiskOperation(at, name.replica(), op);
  if (name.kind == ProcessName::kReplica) load_->DiskOperation(at, process, op);
  if (HasForeignCheckers(name)) foreign_->durability.Carried(name.replica(), op);
}

void CheckerSuite::SyncFailed(Time, ProcessId process, FileId file) {
  if (world_->IsReplica(process)) checkers_.SyncFailed(NameOf(process).replica(), file);
}

void CheckerSuite::DiskLost(Time at, ProcessId process) {
  grants_.DiskLost(at, process);
  if (world_->IsReplica(process)) checkers_.DiskLost(NameOf(process).replica());
}

void CheckerSuite::DiskRotted(Time at, ProcessId process) { grants_.DiskRotted(at, process); }

void CheckerSuite::VolumeFilled(Time at, ProcessId process) {
  reporter_->Report("resource.disk", at, world_->NameOf(process) + " has filled its volume with its own files");
}

// No fault removes a file of a running replica. So the failures that cause.halt accepts as a cause are all injected.
void CheckerSuite::FileMissed(Time at, ProcessId process, const FileOp& op) {
  reporter_->Report("cause.halt", at,
                    world_->NameOf(process) + " uses " + FileName(op.file) + ", which it has removed or never created");
}

void CheckerSuite::Restored(Time at, const cell::Cell& from) {
  // A program is audited between the steps of its client.
  for (ProcessId client = world_->replicas(); client < world_->processes(); ++client) {
    const client::ClientView* const view = ClientAt(*world_, client);
    if (view != nullptr) ExcuseSessionOfFork(at, NameOf(client).number, *view);
  }
  zookeeper_->Restored(from);
  replay_.Restored();
  restored_ = true;
}

// ---- messages

void CheckerSuite::Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t /*frame_bytes*/) {
  disruptions_->Sent(at, id, from, to, kind);
  holders_->Sent(at, id, from, to, kind);
}

void CheckerSuite::Queued(Time at, ProcessId from, ProcessId to, const QueuedMessage& message) {
  load_->Queued(at, from, to, message);
}

void CheckerSuite::MessageLeft(Time at, ProcessId process, const Claim& claim) {
  const ProcessName name = NameOf(process);
  if (HasForeignCheckers(name)) foreign_->durability.MessageLeft(at, name.replica(), claim);
  if (name.kind != ProcessName::kReplica) return;
  operators_.MessageLeft(at, name.replica(), claim);
  checkers_.MessageLeft(at, name.replica(), claim);
}

void CheckerSuite::Fared(Time at, MessageId id, MessageFate fate) {
  disruptions_->Fared(at, id, fate);
  holders_->Fared(at, id, fate);
}

void CheckerSuite::Delivered(Time at, ProcessId from, ProcessId to, const Message& message) {
  sender_ = NameOf(from);
  if (sender_.kind == ProcessName::kReplica) resources_.Heard(at, sender_.number);
  const ProcessName receiver = NameOf(to);
  if (receiver.kind == ProcessName::kReplica) {
    if (sender_.kind == ProcessName::kReplica) operators_.Delivered(at, sender_.replica(), receiver.replica(), message);
    if (world_->IsCopy(from)) original_.DeliveredToReplica(world_->NameOf(from), *world_->NodeOf(to)->server_view());
    causes_.DeliveredToReplica(*world_->NodeOf(to)->server_view(), message);
  } else if (receiver.kind == ProcessName::kClient) {
    if (world_->IsCopy(from)) original_.DeliveredToClient(at, world_->NameOf(from), world_->NameOf(to), message.kind);
    causes_.DeliveredToClient(at, receiver.number, message);
    if (addresses_ != nullptr) addresses_->DeliveredToClient(at, from, to, message);
  }
}

// ---- applications

void CheckerSuite::Due(Time at, ProcessId process, const v1::Operation& operation, bool running) {
  if (operation.kind() != v1::Operation::REPLACE || !running || operation.at_ns() != at) return;
  causes_.ReplacementBegins(at, NameOf(process), SparesSeenBy(*world_, process, operation));
}

void CheckerSuite::Called(Time at, ProcessId process, const Call& call, std::string_view path) {
  const uint32_t client = NameOf(process).number;
  checkers_.Called(at, client, call, path);
  causes_.Called(client, world_->ClockOf(process).ToLocal(at), call);
}

void CheckerSuite::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  const ProcessName client = NameOf(process);
  checkers_.Answered(at, client.number, call, outcome);
  operators_.Answered(at, process, outcome);
  causes_.Answered(at, client, call, outcome);
}

void CheckerSuite::Ordered(Time at, ProcessId process, const Application::Order& order) {
  operators_.Ordered(at, process, order);
}

void CheckerSuite::ServiceDid(Time at, ProcessId process, const std::string& what) { holders_->ServiceDid(at, process, what); }

void CheckerSuite::Requested(Time at, const ResourceRequest& request, bool accepted) {
  checkers_.Requested(at, request, accepted);
}

void CheckerSuite::Report(std::string_view checker, Time at, const std::string& message) {
  // The message of a service may begin with the id of a more specific checker.
  std::string what = message;
  const std::string_view named = checker == "service.promise" ? TakeChecker(what, checker) : checker;
  checkers_.Report(named, at, what);
}

}  // namespace bramah::sim
