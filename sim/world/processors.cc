// Processors that take time. A node computes a step at its beginning. Its messages, closes and disk batches leave when its time
// is spent, and the next turn begins then.
#include <algorithm>
#include <list>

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
  ReleaseOutputs(host, kNever);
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

void World::AwaitProcessor(Host& host, Output output) {
  std::list<Output>& outputs = host.cpu.outputs;
  output.due = host.cpu.busy_until;
  if (outputs.empty() || outputs.back().due != output.due) {
    Schedule(output.due, {.kind = Happening::kSpent, .process = host.id, .incarnation = host.incarnation});
  }
  outputs.push_back(output);
}

void World::ReleaseOutputs(Host& host, Time until) {
  std::list<Output>& outputs = host.cpu.outputs;
  while (!outputs.empty() && outputs.front().due <= until) {
    const Output output = outputs.front();
    outputs.pop_front();
    switch (output.kind) {
      case Output::kSend: LeaveOrHold(host, output.send); break;
      case Output::kClose: SendClose(host, output.send.end); break;
      case Output::kBatch: BeginBatch(host, output.lane); break;
    }
  }
}

// The kernel of a live machine closes what the process was about to close.
void World::DropOutputs(Host& host, bool machine) {
  for (const Output& output : host.cpu.outputs) {
    if (output.kind == Output::kSend) host.held.push_back(output.send);  // The crash loses these with the held messages.
    if (output.kind == Output::kClose && !machine) Reset(output.send.end);
    if (output.kind == Output::kBatch) host.lanes[static_cast<size_t>(output.lane)] = Batch();
  }
  host.cpu.outputs.clear();
}

bool World::IsBusy(ProcessId process) const {
  const Processor& cpu = hosts_[process]->cpu;
  if (cpu.slow > 0) return true;
  return cpu.busy_until > 0 && cpu.busy_until >= now_ && cpu.busy_until - cpu.idle_at > ElectionMinOf(plan_) / 20;
}

}  // namespace bramah::sim
