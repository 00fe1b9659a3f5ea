#include "sim/causes/cause_checkers.h"

#include <memory>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/causes/admission_checker.h"
#include "sim/causes/cache_hit_checker.h"
#include "sim/causes/cell_replay.h"
#include "sim/causes/client_requests.h"
#include "sim/causes/compaction_checker.h"
#include "sim/causes/disruptions.h"
#include "sim/causes/fault_detection_checker.h"
#include "sim/causes/lock_loss_checker.h"
#include "sim/causes/master_service_checker.h"
#include "sim/causes/proxy_service_checker.h"
#include "sim/causes/refusal_checker.h"
#include "sim/causes/session_loss_checker.h"
#include "sim/causes/spare_use_checker.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// Hands what happens in the world to the checkers of this package, in the order that they need.
class CauseCheckers : public Observer {
 public:
  CauseCheckers(const World& world, EntryObserver* entries, Reporter* reporter)
      : world_(world),
        entries_(entries),
        reporter_(reporter),
        disruptions_(&world),
        requests_(world.plan().clients()),
        sessions_(world.plan(), &requests_, Hindered(), reporter),
        locks_(&requests_, reporter),
        refusals_(world.plan(), &requests_, reporter),
        processes_(world.processes(), Fresh()) {}

  void Booted(Time at, ProcessId process) override {
    disruptions_.Interrupted(at, process);
    if (world_.IsReplica(process)) sessions_.ReplicaBooted(at, NumberOf(process));
  }

  void Crashed(Time at, ProcessId process, bool) override {
    if (world_.IsStranger(process)) return;
    disruptions_.Interrupted(at, process);
    processes_[process] = Fresh();
    if (!world_.IsReplica(process)) requests_.Stopped(NumberOf(process));
  }

  void Resumed(Time at, ProcessId process) override {
    if (world_.IsStranger(process)) return;
    disruptions_.Interrupted(at, process);
    processes_[process].snapshots.Resumed();
    processes_[process].replacements = Fresh().replacements;
  }

  void Restored(Time, const cell::Cell&) override { replay_.Restored(); }

  void Garbled(Time, ProcessId process) override { processes_[process].detection.Garbled(); }

  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind) override {
    disruptions_.Sent(at, id, from, to, kind);
  }

  void Fared(Time at, MessageId id, MessageFate fate) override { disruptions_.Fared(at, id, fate); }

  void Delivered(Time, ProcessId from, ProcessId to, const Message& message) override {
    sender_ = from;
    if (!world_.IsReplica(to) && !world_.IsStranger(to)) {
      // A replica greets without an id until its cell is founded.
      uint64_t cell = 0;
      if (const auto* const hello = message.As<v1::Hello>()) cell = hello->cell_id();
      if (const auto* const created = message.As<v1::CreateSessionReply>()) cell = created->cell_id();
      if (cell != 0) requests_.Of(NumberOf(to)).cells.insert(cell);
    }
    const auto* const request = Unwrapped(message).As<v1::Request>();
    if (request != nullptr && request->stale() && world_.IsReplica(to)) CollectFromBacklog(*world_.NodeOf(to)->server_view());
  }

  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override {
    if (world_.IsStranger(process) || reporter_->failed()) return;
    const ProcessStep step{
        at, world_.ClockOf(process).ToLocal(at), NumberOf(process), input, effects, node.server_view(), node.client_view()};
    if (world_.IsOverloaded(process)) Resumed(at, process);
    disruptions_.AfterStep(process, step);
    step.server != nullptr ? AfterReplicaStep(step, processes_[process]) : AfterClientStep(step, processes_[process]);
  }

  void Due(Time at, ProcessId process, const v1::Operation& operation, bool running) override {
    if (operation.kind() != v1::Operation::REPLACE || !running || operation.at_ns() != at) return;
    std::vector<v1::Member> spares;
    for (const uint32_t id : operation.listed()) {
      const Node* const node = world_.NodeOf(id - 1);
      if (node == nullptr || world_.links().IsCut(process, id - 1)) continue;
      const replica::ServerView& view = *node->server_view();
      if (!view.ready || view.standing != v1::STANDING_JOINING || view.cell_id != 0) continue;
      spares.emplace_back().set_id(id);
      spares.back().set_endpoint(world_.EndpointAt(id - 1));
    }
    processes_[process].replacements.Looks(at, std::move(spares));
  }

  void Called(Time at, ProcessId process, const Call& call, std::string_view) override {
    requests_.Called(NumberOf(process), world_.ClockOf(process).ToLocal(at), call);
  }

  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override {
    const uint32_t client = NumberOf(process);
    refusals_.Answered(at, client, call, outcome, replay_.CellOf(requests_.Of(client).session));
    processes_[process].replacements.Answered(at, call, outcome);
    requests_.Answered(client, call, outcome);
  }

 private:
  // What starts anew with a process.
  struct OfProcess {
    AdmissionChecker admission;
    CompactionChecker snapshots;
    MasterServiceChecker master;
    ProxyServiceChecker proxy;
    CacheHitChecker cache;
    SpareUseChecker replacements;
    FaultDetectionChecker detection;
  };

  LastDisruption Hindered() const {
    return [this](uint32_t client) { return disruptions_.Latest(client); };
  }

  OfProcess Fresh() const {
    const v1::Plan& plan = world_.plan();
    return {{&plan, reporter_},
            {plan.knobs(), reporter_},
            {&plan.knobs(), reporter_},
            {&plan, Hindered(), reporter_},
            CacheHitChecker(reporter_),
            {plan.knobs().dead_for_ns(), reporter_},
            FaultDetectionChecker(reporter_)};
  }

  uint32_t NumberOf(ProcessId process) const { return process + 1 - (world_.IsReplica(process) ? 0 : world_.replicas()); }

  // The replica's next step may answer a stale read from this state, and then leave it.
  void CollectFromBacklog(const replica::ServerView& view) {
    if (view.ready && view.applied < view.commit) refusals_.CollectCauses(*view.cell, SessionId());
  }

  void CollectFromNewest(const ProcessStep& step) {
    refusals_.CollectForRefused(step, [this](SessionId session) { return replay_.CellOf(session); });
  }

  void AfterReplicaStep(const ProcessStep& step, OfProcess& own) {
    own.admission.AfterStep(step);
    own.snapshots.AfterStep(step);
    own.detection.AfterStep(step, sender_ + 1);
    if (!step.server->ready) return;
    own.master.AfterStep(step);
    sessions_.AfterReplicaStep(step);
    refusals_.AfterReplicaStep(step, sender_ + 1);
    if (world_.plan().knobs().request_rate() != 0) CollectFromBacklog(*step.server);
    bool first = true;
    size_t sessions = 0;
    const auto before = [&](const AppliedEntry& entry, const cell::Cell& cell) {
      const CoreEvent& applied = entry.event;
      entries_->BeforeEntry(entry, cell);
      if (std::exchange(first, false)) CollectFromNewest(step);
      if (applied.code != v1::OK && applied.code != v1::QUEUED) refusals_.CollectCauses(cell, applied.session);
      locks_.BeforeEntry(cell);
      sessions = cell.session_count();
    };
    const auto after = [&](const AppliedEntry& entry, const cell::Cell& cell) {
      const v1::Command& command = entry.command;
      const CoreEvent& applied = entry.event;
      entries_->AfterEntry(entry, cell);
      if (cell.session_count() < sessions) sessions_.Applied(step.at, command, sessions - cell.session_count());
      locks_.AfterEntry(step.at, cell, command);
      requests_.Applied(cell.last());
      if (command.kind() == v1::OPEN && applied.effect) refusals_.Opened(step.at, cell, command);
      // An Acquire first grants the lock to those whose lock-delay has passed.
      if (command.kind() == v1::ACQUIRE && applied.effect && command.try_only()) refusals_.CollectCauses(cell, applied.session);
    };
    replay_.Follow(step, before, after);
  }

  void AfterClientStep(const ProcessStep& step, OfProcess& own) {
    const ClientRecord& record = requests_.Of(step.number);
    if (step.number <= world_.plan().proxies()) {
      own.admission.AfterStep(step);
      own.proxy.AfterStep(step);
      CollectFromNewest(step);
    }
    if (world_.plan().knobs().client_cache()) own.cache.AfterStep(step, record);
    own.replacements.AfterStep(step);
    sessions_.AfterClientStep(step, replay_.CellOf(record.session));
    locks_.AfterClientStep(step);
    requests_.AfterStep(step);
  }

  const World& world_;
  EntryObserver* entries_;
  Reporter* reporter_;
  Disruptions disruptions_;
  CellReplay replay_;
  ClientRequests requests_;
  SessionLossChecker sessions_;
  LockLossChecker locks_;
  RefusalChecker refusals_;
  std::vector<OfProcess> processes_;
  ProcessId sender_ = 0;  // of the latest message that was delivered
};

}  // namespace

std::unique_ptr<Observer> MakeCauseCheckers(const World& world, EntryObserver* entries, Reporter* reporter) {
  return std::make_unique<CauseCheckers>(world, entries, reporter);
}

}  // namespace bramah::sim
