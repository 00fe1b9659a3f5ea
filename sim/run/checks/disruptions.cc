#include "sim/run/checks/disruptions.h"

#include <algorithm>
#include <variant>

#include "sim/base/stream.h"
#include "sim/plan/timing.h"

namespace bramah::sim {

// A client that waits for a response leaves a connection after a twentieth of the margin, in which a round trip has to fit.
Disruptions::Disruptions(const World* world)
    : world_(world),
      late_(TimingOf(world->plan()).margin_min / 40),
      disrupted_(world->processes_with_strangers()),
      dials_(world->processes()),
      server_(world->processes()) {}

void Disruptions::Interrupted(Time at, ProcessId process) {
  disrupted_[process] = at;
  if (process == master_) authority_until_ = 0;
}

bool Disruptions::Runs(ProcessId process) const {
  if (world_->IsOverloaded(process)) return false;
  return world_->NodeOf(process) != nullptr && !world_->IsPaused(process) && world_->IsClockTrusted(process);
}

bool Disruptions::LeadsToMaster(ProcessId replica) const {
  if (replica == master_) return true;
  if (world_->plan().balancer() || !Runs(replica)) return false;
  if (world_->links().Stops(master_, replica, MessageKind::kAppendRequest)) return false;
  return world_->NodeOf(replica)->server_view()->leader.value() == master_ + 1;
}

void Disruptions::Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind) {
  if ((world_->IsReplica(from) && world_->IsReplica(to)) || world_->IsStranger(from) || kind == MessageKind::kZkSegment) return;
  flights_.push_back({id, from, to, at});
  if ((kind == MessageKind::kKeepAlive || kind == MessageKind::kCreateSession) && server_[from] != to) {
    disrupted_[from] = std::max(disrupted_[from], LatestOfProxy(from));
    server_[from] = to;
  }
  if (world_->IsStranger(to) || (world_->IsReplica(to) && !LeadsToMaster(to))) disrupted_[from] = at;
}

void Disruptions::Fared(Time at, MessageId id, MessageFate fate) {
  if (fate == MessageFate::kLeft || flights_.empty() || id > flights_.back().id) return;
  const auto before = [](const Flight& flight, MessageId wanted) { return flight.id < wanted; };
  const auto flight = std::lower_bound(flights_.begin(), flights_.end(), id, before);
  if (flight == flights_.end() || flight->id != id) return;
  if (fate != MessageFate::kDelivered || at - flight->sent > late_) disrupted_[flight->from] = disrupted_[flight->to] = at;
  flights_.erase(flight);
}

void Disruptions::AfterStep(ProcessId process, const ProcessStep& step) {
  if (step.server != nullptr) {
    AfterReplicaStep(process, step);
  } else {
    AfterClientStep(process, step);
  }
}

void Disruptions::AfterReplicaStep(ProcessId replica, const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  const bool serves = view.phase != replica::Phase::kNone && step.local < view.authority_until && !view.hands_over;
  if (!serves && replica != master_) return;
  if (replica != master_ || view.epoch != epoch_ || step.local >= authority_until_) masterless_at_ = step.at;
  master_ = replica;
  epoch_ = view.epoch;
  authority_until_ = serves ? view.authority_until : 0;
}

void Disruptions::AfterClientStep(ProcessId client, const ProcessStep& step) {
  // The causes of a Farewell are checked where it is sent.
  bool disrupted = std::holds_alternative<ConnDown>(step.input) || std::holds_alternative<ClockRate>(step.input) ||
                   step.Received<v1::Farewell>() != nullptr;
  std::set<ConnId>& dials = dials_[client];
  if (std::holds_alternative<Boot>(step.input)) dials.clear();
  if (const auto* const up = std::get_if<ConnUp>(&step.input)) dials.erase(up->conn);
  if (const auto* const down = std::get_if<ConnDown>(&step.input)) dials.erase(down->conn);
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kConnect) dials.insert(step.effects.connect(ref).conn);
    if (ref.op != Effects::Op::kClose) continue;
    const Effects::CloseOp& close = step.effects.close(ref);
    const bool unanswered = dials.erase(close.conn) != 0;
    const bool met_foreign_cell = IsDialled(close.conn) && close.why == CloseReason::kForeign;
    disrupted = disrupted || unanswered || met_foreign_cell;
  }
  // The resolver is no cause where the address was known [D-121].
  const std::optional<Resolver>& resolver = world_->ResolverOf(client);
  const bool missed_known_address = resolver.has_value() && resolver->missed();
  const bool cut = world_->links().IsCut(client, master_) || world_->links().IsCut(master_, client);
  if (cut || (disrupted && !missed_known_address)) disrupted_[client] = step.at;
}

Time Disruptions::LatestOf(ProcessId process) const {
  const Time now = world_->now();
  const auto late = [&](const Flight& flight) {
    return (flight.from == process || flight.to == process) && now - flight.sent > late_;
  };
  const Links& links = world_->links();
  const bool cut = links.IsCut(process, master_) || links.IsCut(master_, process);
  return !Runs(process) || cut || std::any_of(flights_.begin(), flights_.end(), late) ? now : disrupted_[process];
}

Time Disruptions::LatestOfProxy(ProcessId client) const {
  const ProcessId server = server_[client];
  return world_->IsReplica(server) || world_->IsStranger(server) ? 0 : LatestOf(server);
}

Time Disruptions::Latest(uint32_t client) const {
  const Time now = world_->now();
  if (!Runs(master_) || world_->ClockOf(master_).ToLocal(now) >= authority_until_) return now;
  const ProcessId process = world_->replicas() + client - 1;
  return std::max({masterless_at_, LatestOf(process), LatestOfProxy(process)});
}

}  // namespace bramah::sim
