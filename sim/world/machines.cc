// What an operator can do to the machines and processes of a world.
#include <algorithm>
#include <utility>

#include "sim/world/world.h"

namespace bramah::sim {

void World::Restart(ProcessId replica, Duration down_for) {
  Host& host = *hosts_[replica];
  TakeEffect(v1::Fault::WRONG_MEMBERS, {replica});
  host.stopped = host.stopped || down_for == kNever;
  if (down_for != kNever) host.kept_down_until = now_ + down_for;
  Crash(host, false, down_for);
}

void World::Revive(ProcessId replica) {
  Host& host = *hosts_[replica];
  if (!host.stopped) return;
  host.stopped = false;
  host.down_until = std::max(now_, host.kept_down_until);
  ScheduleBoot(host, host.down_until);
}

void World::ReplaceDisk(ProcessId replica, Disk disk, bool lost) {
  Host& host = *hosts_[replica];
  host.disk = std::move(disk);
  host.once.recovered = !host.disk.List().empty();
  host.halt.reset();
  if (lost && !host.disk_faults.disk_lost) {
    host.disk_faults.disk_lost = true;
    Notify(&Observer::DiskLost, replica);
  }
}

void World::SetEndpoint(ProcessId replica, const std::string& endpoint) {
  for (const auto& host : hosts_) {
    if (host->endpoint == endpoint) host->endpoint.clear();
  }
  hosts_[replica]->endpoint = endpoint;
}

bool World::Command(ProcessId client, const v1::Command& order) {
  Host& host = *hosts_[client];
  if (host.node == nullptr || !ApplicationAt(host).Command(order, now_)) return false;
  GrantWishes(host);
  return true;
}

// Not an input of the client library: the process does it beside its session.
void World::BeginBackup(Host& host, const Application::Order& order) {
  effects_.Clear();
  host.node->BeginBackup(host.clock.ToLocal(now_), order, effects_);
  CarryOut(host, effects_.ops().size());
}

void World::BeginZooKeeper(Host& host, const v1::Operation& operation) {
  effects_.Clear();
  host.node->BeginZooKeeper(host.clock.ToLocal(now_), operation, effects_);
  CarryOut(host, effects_.ops().size());
}

}  // namespace bramah::sim
