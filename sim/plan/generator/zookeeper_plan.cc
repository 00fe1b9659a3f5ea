// The ZooKeeper clients of a drawn plan.
#include <algorithm>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

void AddZkOperation(v1::Operation::Kind kind, const std::string& client, const char* path, Time at, Duration hold,
                    v1::Plan& plan) {
  v1::Operation& operation = *plan.add_operation();
  operation.set_kind(kind);
  operation.set_client(client);
  operation.set_path(path);
  operation.set_at_ns(std::min(at, plan.duration_ns()));
  operation.set_hold_ns(hold);
}

// c2 writes what c1 watches, while c1 has been silent for long enough that the master withholds its events.
void AddSilentWatcher(v1::Plan& plan) {
  const Duration timeout = ZkTimeoutOf(plan);
  const Time at = std::max<Time>(0, plan.duration_ns() - timeout * 3 / 4);
  const auto add = [&plan](v1::Operation::Kind kind, const char* client, Time when, Duration hold) {
    AddZkOperation(kind, client, "/watched", when, hold, plan);
  };
  for (const Time when : {at / 2, at * 3 / 4, at}) add(v1::Operation::ZK_WATCH, "c1", when, 0);
  for (const Time silent_at : {at / 2 + kMillisecond, at + kMillisecond}) {
    add(v1::Operation::ZK_RECONNECT, "c1", silent_at, timeout * 3 / 4);
    for (int percent = 52; percent < 75; percent += 4) add(v1::Operation::ZK_WRITE, "c2", silent_at + timeout * percent / 100, 0);
  }
}

// c3 holds a lock while it reads a burst slowly, and c4 waits for the lock. c3 is cut off shortly before a timeout has passed, so
// that it would not notice if the master expired its session. Neither has other ZooKeeper operations, which would disturb this.
void AddBusyHolder(v1::Plan& plan) {
  const Duration timeout = ZkTimeoutOf(plan);
  for (Time at = timeout; at + timeout <= plan.duration_ns(); at += 3 * timeout) {
    AddZkOperation(v1::Operation::ZK_LOCK, "c3", "/busy_lock", at - timeout / 4, 2 * timeout, plan);
    AddZkOperation(v1::Operation::ZK_LOCK, "c4", "/busy_lock", at, kMillisecond, plan);
    AddZkOperation(v1::Operation::ZK_BURST, "c3", "/burst", at, timeout, plan);
    AddLinkFault(plan, v1::Fault::CUT, "r*", "c3", at + timeout * 9 / 10, timeout / 2);
  }
}

}  // namespace

// Behind all other workloads, which they leave as they are. A cell with a tiny limit of connections has no room for them.
void AddZooKeeperClients(const Settings& settings, v1::Plan& plan) {
  const bool always = settings.work.zk_operations > 0;
  Dice dice(plan.seed(), Stream::kZooKeeper, 0);
  if (!(dice.Hit(400'000) || always) || plan.clients() == 0 || plan.knobs().clients_max() > 0) return;
  if (settings.clocks.slew_every > 0) return;  // ZooKeeper's clients do not watch their clocks
  const auto clients = static_cast<uint32_t>(std::min<int64_t>(plan.clients(), dice.In(2, settings.work.zk_busy_holder ? 2 : 5)));
  const int64_t operations =
      always ? dice.LogIn(settings.work.zk_operations / 10, settings.work.zk_operations) : dice.LogIn(60, 200);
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
  const int64_t seconds = dice.LogIn(4, settings.work.zk_busy_holder ? 5 : 10);
  knobs.set_zk_timeout_ns(std::min<Duration>(40 * kSecond, std::max<Duration>(seconds * kSecond, 12 * ElectionMinOf(plan))));
  const int64_t window = dice.LogIn(128, 4'096);
  if (dice.Hit(400'000) && !settings.work.zk_busy_holder) knobs.set_zk_window_bytes(static_cast<uint32_t>(window));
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
  knobs.set_zk_super_login(Dice(plan.seed(), Stream::kSuperLogin, 0).Hit(150'000));
  if (clients > 1) AddSilentWatcher(plan);
  if (settings.work.zk_busy_holder && plan.clients() >= 4) AddBusyHolder(plan);
  for (uint32_t reader = 1; reader <= clients && knobs.request_rate() > 0; ++reader) {  // Each burst exceeds the rate.
    AddZkOperation(v1::Operation::ZK_BURST, absl::StrCat("c", reader), "/burst", plan.duration_ns() * reader / 6, 0, plan);
  }
  if (knobs.zk_window_bytes() == 0 || knobs.zk_window_bytes() > 1'500) return;  // a burst would not fill the window
  for (int64_t left = dice.In(0, 3); left > 0; --left) {
    const std::string reader = "c" + std::to_string(dice.In(1, clients));
    const Time at = dice.In(0, plan.duration_ns() / 2);
    AddZkOperation(v1::Operation::ZK_BURST, reader, "/burst", at, dice.In(ZkTimeoutOf(plan), 3 * ZkTimeoutOf(plan)), plan);
  }
}

}  // namespace bramah::sim
