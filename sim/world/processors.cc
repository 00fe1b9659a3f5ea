// Processors that take time. The effects of a step happen at its beginning, and its cost delays the next turn.
#include <algorithm>

#include "sim/plan/plan.h"
#include "sim/world/world.h"

namespace bramah::sim {

bool World::Enqueue(Host& host, const Happening& what) {
  if (host.cpu.in_turn || host.node == nullptr) return false;
  const bool was_empty = host.cpu.queue.empty();
  const bool accepted = IsOfSocket(what) && what.small == 1;
  const bool of_client = accepted && hosts_[connections_.at({what.a, 0}).process]->actor != nullptr;
  if (!host.cpu.queue.Push(now_, what, of_client || plan_.knobs().no_overload_control(), plan_.cpu())) {
    Refuse({what.a, 0}, /*silently=*/true);
  } else if (was_empty) {
    if (now_ >= host.cpu.busy_until) host.cpu.idle_at = now_;
    ScheduleTurn(host);
  }
  return true;
}

void World::ScheduleTurn(Host& host) {
  Schedule(std::max(now_, host.cpu.busy_until),
           {.kind = Happening::kTurn, .process = host.id, .incarnation = host.incarnation, .a = ++host.cpu.turn});
}

// The work that is under way becomes quick too.
void World::EndSlowCpu(Host& host, Duration amount) {
  host.cpu.slow -= amount;
  if (amount == 0 || host.cpu.slow > 0) return;
  host.cpu.busy_until = std::min(host.cpu.busy_until, now_);
  if (!host.cpu.queue.empty()) ScheduleTurn(host);
}

void World::AwaitSlice(Host& host) {
  const Duration left = host.cpu.stall - now_ % (host.cpu.stall + host.cpu.stall / 3 + 1);
  if (left <= 0 || host.node == nullptr) return;
  TakeEffect(v1::Fault::THROTTLE, {host.id});
  Pause(host, left);
}

void World::OnTurn(Host& host) {
  host.cpu.in_turn = true;
  DispatchTogether(host.cpu.queue.Pop(now_, plan_.cpu()));
  host.cpu.in_turn = false;
  if (!host.cpu.queue.empty()) ScheduleTurn(host);
}

void World::Spend(Host& host, Duration planned, Duration slow) const {
  const Duration cost = (host.cpu.planned ? planned : 0) + slow;
  if (cost == 0) return;
  if (now_ > host.cpu.busy_until) host.cpu.idle_at = now_;
  host.cpu.busy_until = std::min(std::max(now_, host.cpu.busy_until) + cost, now_ + kTimeMax);
}

bool World::IsBusy(ProcessId process) const {
  const Processor& cpu = hosts_[process]->cpu;
  if (cpu.slow > 0) return true;
  return cpu.busy_until > 0 && cpu.busy_until >= now_ && cpu.busy_until - cpu.idle_at > ElectionMinOf(plan_) / 20;
}

}  // namespace bramah::sim
