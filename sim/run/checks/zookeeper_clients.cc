#include "sim/run/checks/zookeeper_clients.h"

#include <algorithm>
#include <string>
#include <utility>

#include "core/cell/cell.h"
#include "sim/plan/plan.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

ZkChecker::Context ZkContextOf(const v1::Plan& plan, const World& world) {
  const auto clock_of = [&world](uint32_t client) { return world.ClockOf(world.replicas() + client - 1).ToLocal(world.now()); };
  const replica::ServerConfig config = MakeServerConfig(plan, ReplicaId(1));
  // Removals may be applied between a refusal and its entry, so the plan's writes decide.
  uint64_t written = 0;
  for (const v1::Operation& operation : plan.operation()) written += operation.bytes();
  const uint64_t volume = plan.disk().volume_bytes();
  const bool is_shared = std::ranges::count(plan.fault(), v1::Fault::NO_SPACE, &v1::Fault::kind) > 0;
  const bool may_be_full = volume > 0 && (written > volume / 6 || is_shared);
  return {[&world] { return world.now(); },
          clock_of,
          plan.knobs().zk_superuser(),
          plan.certificates(),
          config.limits.handles_per_session_max,
          ShrinkByDrift(2 * config.zookeeper.reap_every, RhoOf(plan)),
          may_be_full,
          config.zookeeper.allows_ttl,
          std::min(config.zookeeper.connection_bytes_max, config.zookeeper.all_bytes_max),
          config.zookeeper.super_login};
}

}  // namespace

ZooKeeperClients::ZooKeeperClients(const v1::Plan& plan, World& world, Reporter* reporter, Grants* grants, bool observed)
    : checker_(ZkContextOf(plan, world), reporter), late_frames_(RhoOf(plan), grants) {
  for (const v1::Operation& operation : plan.operation()) {
    if (!IsOfZooKeeper(operation.kind())) continue;
    const auto number = static_cast<uint32_t>(std::stoul(operation.client().substr(1)));
    if (configs_.contains(number)) continue;
    ZkClientConfig& config = configs_[number];
    config.seed = plan.seed();
    config.number = number;
    // Such clients learn of no new members, so they are given all.
    config.endpoints = MakeClientConfig(plan, number).endpoints;
    for (uint32_t id = FoundersOf(plan) + 1; id <= plan.replicas() && plan.seed_list() && !plan.balancer(); ++id) {
      config.endpoints.push_back(EndpointOf(id));
    }
    config.timeout = ZkTimeoutOf(plan);
    config.window = plan.knobs().zk_window_bytes() == 0 ? zk::kWindowBytes : plan.knobs().zk_window_bytes();
    config.rho_ppm = RhoOf(plan);
    config.sheds_watches = plan.knobs().zk_memory_bytes() != 0 || plan.knobs().zk_all_memory_bytes() != 0;
    config.extras = plan.knobs().zk_extras();
    config.certified = plan.certificates();
    config.checker = &checker_;
    config.heard = [this, &world, number](Duration timeout) {
      if (timeout == 0) {
        late_frames_.Left(world.now(), number);
      } else {
        late_frames_.Heard(world.now(), number, timeout);
      }
    };
    if (observed) config.tell = [&world, number](const std::string& what) { world.Tell(world.replicas() + number - 1, what); };
  }
  if (configs_.empty()) return;
  world.AddObserver(&late_frames_);
  for (uint32_t id = 1; id <= world.replicas(); ++id) ports_.emplace_back(MakeServerConfig(plan, ReplicaId(id)).zookeeper);
}

const ZkClientConfig* ZooKeeperClients::ConfigOf(uint32_t client) const {
  const auto config = configs_.find(client);
  return config == configs_.end() ? nullptr : &config->second;
}

void ZooKeeperClients::Restored(const cell::Cell& from) {
  checker_.Restored(from.zookeeper());
  applied_ = LogIndex();
}

void ZooKeeperClients::AfterStep(const ProcessStep& step) {
  if (configs_.empty()) return;
  const replica::ServerView& view = *step.server;
  const Effects& effects = step.effects;
  ports_[step.number - 1].AfterStep(step);
  for (const CoreEvent& event : effects.events()) {
    if (event.kind == CoreEvent::kMasterServing) checker_.MasterServes(view.cell->PositionOf(view.applied));
  }
  if (view.applied <= applied_) return;
  bool any = false;
  for (const CoreEvent& event : effects.events()) {
    if (event.kind != CoreEvent::kApplied || event.index <= applied_) continue;
    if (event.command != v1::ZOOKEEPER && event.command != v1::CLOSE_SESSION) continue;
    v1::Command command;
    command.ParseFromString(std::string(view.log->At(event.index).payload()));
    checker_.Applied(view.cell->PositionOf(event.index), command);
    any = true;
  }
  applied_ = view.applied;
  if (any && view.cell->zookeeper() != nullptr) checker_.Look(*view.cell->zookeeper());
}

}  // namespace bramah::sim
