// The ZooKeeper clients of a drawn plan.
#include <algorithm>
#include <string>

#include "sim/plan/plan.h"
#include "sim/plan/settings.h"
#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

// c2 writes what c1 watches, while c1 has been silent for long enough that the master withholds its events.
void AddSilentWatcher(v1::Plan& plan) {
  const Duration timeout = ZkTimeoutOf(plan);
  const Time at = std::max<Time>(0, plan.duration_ns() - timeout * 3 / 4);
  const auto add = [&plan](v1::Operation::Kind kind, const char* client, Time when, Duration hold) {
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(kind);
    operation.set_client(client);
    operation.set_path("/watched");
    operation.set_at_ns(std::min(when, plan.duration_ns()));
    operation.set_hold_ns(hold);
  };
  for (const Time when : {at / 2, at * 3 / 4, at}) add(v1::Operation::ZK_WATCH, "c1", when, 0);
  for (const Time silent_at : {at / 2 + kMillisecond, at + kMillisecond}) {
    add(v1::Operation::ZK_RECONNECT, "c1", silent_at, timeout * 3 / 4);
    for (int percent = 52; percent < 75; percent += 4) add(v1::Operation::ZK_WRITE, "c2", silent_at + timeout * percent / 100, 0);
  }
}

// The reader of the burst holds a lock that `rival` waits for. It is cut off shortly before a timeout has passed, so that it would
// not notice if the master expired its session.
void AddLockDuringBurst(const v1::Operation& burst, const std::string& rival, v1::Plan& plan) {
  const Duration timeout = ZkTimeoutOf(plan);
  if (burst.at_ns() < timeout / 8 || burst.at_ns() + timeout > plan.duration_ns()) return;
  for (const bool holder : {true, false}) {
    v1::Operation& lock = *plan.add_operation();
    lock.set_kind(v1::Operation::ZK_LOCK);
    lock.set_client(holder ? burst.client() : rival);
    lock.set_path("/burst_lock");
    lock.set_at_ns(burst.at_ns() + (holder ? -timeout / 8 : timeout / 2));
    lock.set_hold_ns(holder ? 2 * timeout : kMillisecond);
  }
  v1::Fault& cut = *plan.add_fault();
  cut.set_kind(v1::Fault::CUT);
  cut.add_from("r*");
  cut.add_to(burst.client());
  cut.set_at_ns(burst.at_ns() + timeout * 9 / 10);
  cut.set_for_ns(timeout / 2);
}

}  // namespace

// Behind all other workloads, which they leave as they are. A cell with a tiny limit of connections has no room for them.
void AddZooKeeperClients(const Settings& settings, v1::Plan& plan) {
  const bool always = settings.zk_operations > 0;
  Dice dice(plan.seed(), Stream::kZooKeeper, 0);
  if (!(dice.Hit(400'000) || always) || plan.clients() == 0 || plan.knobs().clients_max() > 0) return;
  if (settings.slew_every > 0) return;  // ZooKeeper's clients do not watch their clocks
  const auto clients = static_cast<uint32_t>(std::min<int64_t>(plan.clients(), dice.In(2, 5)));
  const int64_t operations = always ? dice.LogIn(settings.zk_operations / 10, settings.zk_operations) : dice.LogIn(60, 200);
  const auto paths = static_cast<uint32_t>(dice.In(1, 2));
  const bool rare = settings.mixed && dice.Hit(500'000);
  const auto add = [&](v1::Operation::Kind kind, const char* prefix, int64_t percent, Duration hold) {
    v1::Workload& workload = *plan.add_workload();
    workload.set_kind(kind);
    workload.set_clients(clients);
    workload.set_every_ns(
        std::clamp<Duration>(plan.duration_ns() / (operations * percent) * 100 * clients, kMillisecond, kTimeMax));
    workload.set_paths(paths);
    workload.set_prefix(prefix);
    workload.set_hold_ns(hold);
    workload.set_rare(rare &&
                      (kind == v1::Operation::ZK_READ || kind == v1::Operation::ZK_WRITE || kind == v1::Operation::ZK_RECONNECT));
  };
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_zk_timeout_ns(
      std::min<Duration>(40 * kSecond, std::max<Duration>(dice.LogIn(4, 10) * kSecond, 12 * ElectionMinOf(plan))));
  const int64_t window = dice.LogIn(128, 4'096);
  if (dice.Hit(400'000)) knobs.set_zk_window_bytes(static_cast<uint32_t>(window));
  add(v1::Operation::ZK_WRITE, "z", 40, 0);
  add(v1::Operation::ZK_READ, "z", 25, 0);
  add(v1::Operation::ZK_WATCH, "z", 5, 0);
  add(v1::Operation::ZK_LOCK, "lock", 20, dice.LogIn(10 * kMillisecond, 8 * kSecond));
  add(v1::Operation::ZK_RECONNECT, "z", 7, dice.LogIn(kMillisecond, 2 * ZkTimeoutOf(plan)));
  add(v1::Operation::ZK_CLOSE, "z", 3, 0);
  for (int64_t left = dice.In(-2, 2); left > 0; --left) {
    v1::Operation& eviction = *plan.add_operation();
    eviction.set_kind(v1::Operation::ZK_EVICT);
    eviction.set_client("c1");
    eviction.set_of("c" + std::to_string(dice.In(1, clients)));
    eviction.set_at_ns(dice.In(0, plan.duration_ns()));
  }
  if (dice.Hit(250'000)) knobs.set_zk_superuser(2);  // which does not authenticate
  const int64_t memory = dice.LogIn(1'024, 4'096);
  if (dice.Hit(200'000)) knobs.set_zk_memory_bytes(static_cast<uint32_t>(memory));
  if (dice.Hit(500'000)) knobs.set_zk_all_memory_bytes(knobs.zk_memory_bytes());
  knobs.set_zk_extras(dice.Hit(600'000));
  if (clients > 1) AddSilentWatcher(plan);
  if (knobs.zk_window_bytes() == 0 || knobs.zk_window_bytes() > 1'500) return;  // a burst would not fill the window
  for (int64_t left = dice.In(0, 3); left > 0; --left) {
    v1::Operation& burst = *plan.add_operation();
    burst.set_kind(v1::Operation::ZK_BURST);
    const int64_t reader = dice.In(1, clients);
    burst.set_client("c" + std::to_string(reader));
    burst.set_path("/burst");
    burst.set_at_ns(dice.In(0, plan.duration_ns() / 2));
    burst.set_hold_ns(dice.In(ZkTimeoutOf(plan), 3 * ZkTimeoutOf(plan)));
    if (clients > 1) AddLockDuringBurst(burst, "c" + std::to_string(reader % clients + 1), plan);
  }
}

}  // namespace bramah::sim
