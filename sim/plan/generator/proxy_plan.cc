// The proxies of a drawn plan.
#include <algorithm>
#include <string>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// A paused process could not notice that its clock is slewed.
v1::Fault::Kind SilenceIn(const v1::Plan& plan) {
  return plan.clock_watch() && !plan.clocks_lie() ? v1::Fault::CRASH_MACHINE : v1::Fault::PAUSE;
}

// Adds cuts and delays on either side of a proxy, and clients that fall silent. A proxy needs no crashes of its own, because the
// faults of a client process strike its proxy too.
void StrikeProxies(Dice& dice, v1::Plan& plan) {
  const Duration lease = plan.knobs().lease_ns();
  const Duration every = dice.LogIn(2 * kSecond, 60 * kSecond);
  for (Time at = dice.In(0, every); at < plan.duration_ns(); at += dice.In(every / 2, every * 3 / 2)) {
    const std::string proxy = "c" + std::to_string(dice.In(1, plan.proxies()));
    const std::string client = "c" + std::to_string(dice.In(1, plan.clients()));
    const int64_t shape = dice.In(0, 9);
    const Duration length = dice.LogIn(lease / 8, 4 * lease);
    if (shape < 2) {
      AddTimedFault(plan, shape == 0 ? v1::Fault::CRASH_MACHINE : SilenceIn(plan), client, at, length);
      continue;
    }
    std::string other = "r*";
    if (shape >= 6) other = dice.Hit(500'000) ? "c*" : client;
    const bool inbound = dice.Hit(500'000);
    const v1::Fault::Kind kind = dice.Hit(700'000) ? v1::Fault::CUT : v1::Fault::SLOW_LINK;
    v1::Fault& fault = AddLinkFault(plan, kind, inbound ? other : proxy, inbound ? proxy : other, at, length);
    if (kind == v1::Fault::SLOW_LINK) fault.set_amount(static_cast<uint64_t>(dice.LogIn(kMillisecond, lease / 4)));
  }
}

// A client that has once fallen back to the replicas stays there. A cut drives it to its proxy, and some time later it falls
// silent.
void DriveToProxies(Dice& dice, Duration every, v1::Plan& plan) {
  const Duration lease = plan.knobs().lease_ns();
  for (uint32_t number = plan.proxies() + 1; number <= plan.clients(); ++number) {
    for (Time at = dice.In(0, every / 4); at < plan.duration_ns(); at += dice.In(every / 2, every * 3 / 2)) {
      const std::string client = "c" + std::to_string(number);
      AddLinkFault(plan, v1::Fault::CUT, client, "r*", at, lease);
      if (!dice.Hit(400'000) || at + 3 * lease >= plan.duration_ns()) continue;
      const Time silent_at = at + dice.In(lease, 3 * lease);
      AddTimedFault(plan, SilenceIn(plan), client, silent_at, dice.In(lease / 2, 3 * lease));
    }
  }
}

// Right after a proxy has extended a lease, it loses the cell, or clients fall silent, until that promise has passed.
void OutlastPromises(Dice& dice, v1::Plan& plan) {
  for (int64_t left = dice.In(4, 6); left > 0; --left) {
    const auto ordinal = static_cast<uint32_t>(dice.LogIn(1, 4));
    const Duration length = dice.In(plan.knobs().lease_ns() * 3 / 2, 3 * plan.knobs().lease_ns());
    const v1::Fault::Kind kind = dice.Hit(900'000) ? SilenceIn(plan) : v1::Fault::CUT;
    v1::Fault& fault = AddTriggeredFault(plan, kind, "", length);
    fault.mutable_on()->set_probe("kKeepAliveAbsorbed");
    fault.mutable_on()->set_ordinal(ordinal);
    if (kind == v1::Fault::CUT) {
      fault.add_from("r*");
      continue;
    }
    const uint32_t first = dice.Hit(700'000) ? std::min(plan.proxies() + 1, plan.clients()) : plan.clients();
    for (uint32_t number = first; number <= plan.clients(); ++number) fault.add_process("c" + std::to_string(number));
  }
}

// While answers are slow to reach a proxy, all clients read and write one file in quick succession.
void AddReadBursts(Dice& dice, v1::Plan& plan) {
  for (int64_t left = dice.In(0, 3); left > 0; --left) {
    const Duration delay = dice.In(plan.knobs().lease_ns() / 64, plan.knobs().lease_ns() / 16);
    v1::Fault& fault = AddLinkFault(plan, v1::Fault::SLOW_LINK, "r*", "c1", dice.In(0, plan.duration_ns()), 10 * delay);
    fault.set_amount(static_cast<uint64_t>(delay));
    const Time end = std::min(fault.at_ns() + fault.for_ns(), plan.duration_ns());
    for (Time at = fault.at_ns(); at < end; at += dice.In(delay / 16, delay / 4)) {
      v1::Operation& operation = *plan.add_operation();
      operation.set_kind(dice.Hit(250'000) ? v1::Operation::SET : v1::Operation::GET);
      operation.set_at_ns(at);
      operation.set_client("c" + std::to_string(dice.In(2, plan.clients())));
      operation.set_path("/f0");
      operation.set_at_path(true);
    }
  }
}

// While all clients read one file through their proxies, its ACL names and the ACL files change.
void AddAclBurst(Dice& dice, v1::Plan& plan) {
  Time at = dice.In(plan.duration_ns() / 4, plan.duration_ns() * 3 / 4);
  const Duration gap = 2 * (plan.network().delay_max_ns() + plan.disk().sync_max_ns());
  const auto add = [&](v1::Operation::Kind kind, const std::string& path) {
    at += dice.In(gap, 2 * gap);
    if (at >= plan.duration_ns()) return;
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(kind);
    operation.set_at_ns(at);
    operation.set_client("c" + std::to_string(kind == v1::Operation::GET ? dice.In(2, plan.clients()) : 1));
    operation.set_path(path);
    operation.set_at_path(kind == v1::Operation::GET);
  };
  add(v1::Operation::MAKE_DIRECTORY, "/acl");
  add(v1::Operation::SET, "/guarded");
  for (int round = 0; round < 12; ++round) {
    if (round % 3 == 0) add(v1::Operation::SET_ACL, "/guarded");
    add(v1::Operation::GRANT, "/acl/a" + std::to_string(round % 3));
    for (int read = 0; read < 4; ++read) add(v1::Operation::GET, "/guarded");
  }
}

}  // namespace

void Proxied(Dice& dice, Settings& settings, v1::Plan& plan) {
  plan.set_clients(static_cast<uint32_t>(dice.In(3, 8)));
  if (dice.Hit(600'000)) {  // parkings and cached reads last only as long as a reign
    settings = Quiet(settings);
    Lan(*plan.mutable_network());
  }
  settings.proxies = true;
  if (dice.Hit(300'000)) settings.work.principals = 1;
  settings.work.paths = std::min(settings.work.paths, 3U);
}

void AddProxies(const Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kProxies, 0);
  if (!(dice.Hit(settings.mixed ? 300'000 : 250'000) || settings.proxies) || plan.clients() < 2) return;
  if (!settings.mixed && (plan.knobs().clients_max() > 0 || plan.balancer())) return;
  plan.set_proxies(static_cast<uint32_t>(dice.In(1, 2)));
  if (settings.network.clients_mistaken) return;  // a client that is cut off may hear only a stranger
  StrikeProxies(dice, plan);
  if (settings.mixed) OutlastPromises(dice, plan);
  if (settings.proxies || (settings.mixed && dice.Hit(500'000))) AddReadBursts(dice, plan);
  if (settings.proxies) AddAclBurst(dice, plan);
  const int64_t leases = settings.mixed ? dice.In(4, 10) : dice.In(settings.proxies ? 4 : 8, 16);
  DriveToProxies(dice, leases * plan.knobs().lease_ns(), plan);
  const int64_t reads = dice.LogIn(20, settings.proxies ? 4'000 : 600);
  v1::Workload& workload = *plan.add_workload();
  workload.set_kind(v1::Operation::GET);
  workload.set_at_path(true);
  workload.set_clients(plan.clients());
  workload.set_every_ns(std::clamp<Duration>(plan.duration_ns() / reads * plan.clients(), kMillisecond, kTimeMax));
  workload.set_paths(settings.work.paths);
  workload.set_prefix("f");
}

}  // namespace bramah::sim
