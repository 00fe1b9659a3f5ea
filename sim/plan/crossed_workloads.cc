// Every kind of operation on every kind of node. The other workloads keep each kind of node for a few operations.
#include <algorithm>
#include <array>
#include <string>

#include "sim/plan/plan.h"
#include "sim/plan/settings.h"

namespace bramah::sim {
namespace {

struct CrossedNode {
  const char* prefix;
  v1::Operation::Kind maker;  // makes the node what it is
};

constexpr std::array<CrossedNode, 9> kCrossedNodes = {{{"f", v1::Operation::SET},
                                                       {"l", v1::Operation::LOCK},
                                                       {"s", v1::Operation::LOCK},
                                                       {"e", v1::Operation::EPHEMERAL},
                                                       {"n", v1::Operation::ADD},
                                                       {"d", v1::Operation::MAKE_DIRECTORY},
                                                       {"d0/f", v1::Operation::SET},
                                                       {"acl/a", v1::Operation::GRANT},
                                                       {"", v1::Operation::LIST}}};

constexpr std::array kCrossedKinds = {
    v1::Operation::GET,       v1::Operation::STAT,  v1::Operation::LIST,    v1::Operation::LIST_LOCKS,
    v1::Operation::SET,       v1::Operation::ADD,   v1::Operation::BATCH,   v1::Operation::COMPARE_AND_SET,
    v1::Operation::REMOVE,    v1::Operation::CLOSE, v1::Operation::LOCK,    v1::Operation::TRY_LOCK,
    v1::Operation::EPHEMERAL, v1::Operation::WATCH, v1::Operation::SET_ACL, v1::Operation::MAKE_DIRECTORY};

class Crossing {
 public:
  Crossing(const Settings& settings, v1::Plan& plan) : settings_(settings), plan_(plan), dice_(plan.seed(), Stream::kMixed, 0) {}

  void AddAll() {
    for (const CrossedNode& node : kCrossedNodes) {
      if (dice_.Hit(110'000)) Cross(node);
    }
    if (dice_.Hit(200'000)) Add(v1::Operation::BATCH, "f", 15'000).set_deletes(true);
    if (dice_.Hit(200'000)) Add(v1::Operation::LIST, "", 20'000);
    if (dice_.Hit(220'000)) Add(v1::Operation::END_SESSION, "", 10'000).set_hold_ns(6 * plan_.network().delay_max_ns());
    if (dice_.Hit(200'000)) AddEphemeralDirectory();
    if (dice_.Hit(100'000) && settings_.work.lock_delay_max > 0) AddLostReaders();
    if (dice_.Hit(100'000) && plan_.clients() > 1 && plan_.proxies() == 0 && !settings_.network.clients_mistaken)
      AddUnconfirmedWatch();
    if (dice_.Hit(100'000) && plan_.clients() > 1 && plan_.knobs().client_cache()) AddRevokedReader();
  }

 private:
  void Cross(const CrossedNode& node) {
    const std::string prefix = node.prefix;
    if (prefix.starts_with("acl")) AddWorkload(settings_, plan_, v1::Operation::MAKE_DIRECTORY, "acl", 20'000);
    if (prefix.starts_with('d')) AddDirectory();
    // Keeps a handle for relative opens.
    AddWorkload(settings_, plan_, v1::Operation::STAT, prefix.starts_with('d') ? "d" : "", 10'000).set_paths(1);
    Add(node.maker, prefix, 50'000);
    for (const v1::Operation::Kind kind : kCrossedKinds) {
      if (dice_.Hit(550'000)) Add(kind, prefix, kind == v1::Operation::SET_ACL ? 5'000 : 20'000);
    }
  }

  // One that comes and goes, as its children do.
  void AddDirectory() {
    Add(v1::Operation::MAKE_DIRECTORY, "d", 40'000);
    Add(v1::Operation::EPHEMERAL, "d0/f", 20'000).set_paths(3);
    Add(v1::Operation::LIST, "d", 20'000);
    Add(v1::Operation::REMOVE, "d", 15'000);
  }

  // It outlives its last handle, and vanishes with its last child while clients cache it.
  void AddEphemeralDirectory() {
    const Duration gap = 8 * (plan_.network().delay_max_ns() + plan_.disk().sync_max_ns());
    for (int round = 0; round < 8; ++round) {
      const Time at = dice_.In(0, plan_.duration_ns());
      if (at + 6 * gap > plan_.duration_ns()) continue;
      AddOne(v1::Operation::EPHEMERAL, "/g", at, 2 * gap).set_directory(true);
      AddOne(v1::Operation::EPHEMERAL, "/g/f", at + gap, dice_.In(0, 5 * gap));
      AddOne(v1::Operation::STAT, "/g", at + 3 * gap).set_at_path(round > 0);
      AddOne(v1::Operation::LIST, "/", at + 3 * gap);
      AddOne(v1::Operation::LIST, "/", at + 4 * gap);
    }
  }

  // The response to a watch is lost, its file changes for the last time, and the master dies with the event. Late in the run, so
  // that the session is likely to last until events are checked.
  void AddUnconfirmedWatch() {
    const Duration gap = 8 * (plan_.network().delay_max_ns() + plan_.disk().sync_max_ns());
    const Time at = plan_.duration_ns() - 4 * gap;
    if (at < plan_.duration_ns() / 2) return;
    AddOne(v1::Operation::SET, "/w", at / 2).set_client("c2");
    AddOne(v1::Operation::WATCH, "/w", at).set_client("c1");
    AddOne(v1::Operation::SET, "/w", at + gap).set_client("c2");
    v1::Fault& cut = *plan_.add_fault();
    cut.set_kind(v1::Fault::CUT);
    cut.set_at_ns(at);
    cut.add_from("r*");
    cut.add_to("c1");
    v1::Fault& crash = *plan_.add_fault();
    crash.set_kind(v1::Fault::CRASH_PROCESS);
    crash.set_at_ns(at + 3 * gap);
    crash.add_process(std::string(kMaster));
  }

  // A client reads a file again and again, and caches it, while only the ACL files change.
  void AddRevokedReader() {
    const Duration gap = 4 * (plan_.network().delay_max_ns() + plan_.disk().sync_max_ns());
    Time at = dice_.In(0, plan_.duration_ns() / 2);
    const auto add = [&](v1::Operation::Kind kind, const char* path) {
      at += dice_.In(gap, 2 * gap);
      if (at >= plan_.duration_ns()) return;
      v1::Operation& operation = AddOne(kind, path, at);
      operation.set_client(kind == v1::Operation::GET ? "c2" : "c1");
      operation.set_at_path(kind == v1::Operation::GET);
    };
    add(v1::Operation::MAKE_DIRECTORY, "/acl");
    add(v1::Operation::SET, "/revoked");
    for (int round = 0; round < 12; ++round) {
      if (round % 3 == 0) add(v1::Operation::SET_ACL, "/revoked");
      for (const char* const acl : {"/acl/a0", "/acl/a1", "/acl/a2"}) add(v1::Operation::GRANT, acl);
      add(v1::Operation::GET, "/revoked");
    }
  }

  v1::Operation& AddOne(v1::Operation::Kind kind, const char* path, Time at, Duration hold = 0) {
    v1::Operation& operation = *plan_.add_operation();
    operation.set_kind(kind);
    operation.set_client("c" + std::to_string(dice_.In(1, plan_.clients())));
    operation.set_path(path);
    operation.set_at_ns(at);
    operation.set_hold_ns(hold);
    return operation;
  }

  // Several shared holders lose a lock together, each with its own lock-delay.
  void AddLostReaders() {
    v1::Workload& readers = Add(v1::Operation::LOCK, "r", 80'000);
    readers.set_shared(true);
    readers.set_hold_ns(std::min(4 * kSecond, 8 * readers.every_ns() / plan_.clients()));
    Add(v1::Operation::REMOVE, "r", 15'000).set_if_seen(false);
    Add(v1::Operation::TRY_LOCK, "r", 20'000).set_shared(false);
  }

  v1::Workload& Add(v1::Operation::Kind kind, const std::string& prefix, uint64_t ppm) {
    v1::Workload& workload = AddWorkload(settings_, plan_, kind, prefix.c_str(), ppm);
    if (kind == v1::Operation::MAKE_DIRECTORY && !prefix.empty()) workload.set_prefix(prefix + "0");
    workload.set_paths(1);
    if (prefix == "s") workload.set_permits(settings_.work.permits);
    Vary(workload);
    const bool opens =
        !workload.at_path() && !workload.stale() && kind != v1::Operation::LIST_LOCKS && kind != v1::Operation::CLOSE;
    workload.set_relative(dice_.Hit(400'000) && opens && !prefix.empty());
    return workload;
  }

  void Vary(v1::Workload& workload) {
    const bool first = dice_.Hit(400'000);
    const bool second = dice_.Hit(400'000);
    switch (workload.kind()) {
      case v1::Operation::GET:
        workload.set_with_stat(dice_.Hit(500'000));
        workload.set_stale(!first && second);
        return workload.set_at_path(first);
      case v1::Operation::LIST:
        workload.set_bytes(static_cast<uint32_t>(dice_.LogIn(16, 512)));
        return workload.set_at_path(first);
      case v1::Operation::REMOVE: workload.set_if_seen(second); return workload.set_at_path(first);
      case v1::Operation::STAT:
      case v1::Operation::SET:
      case v1::Operation::COMPARE_AND_SET:
      case v1::Operation::ADD: return workload.set_at_path(first);
      case v1::Operation::BATCH: return workload.set_deletes(first);
      case v1::Operation::WATCH: return workload.set_observe(first);
      case v1::Operation::LOCK:
      case v1::Operation::TRY_LOCK:
        workload.set_shared(first);
        workload.set_fenced(second);
        workload.set_lock_delay_ns(settings_.work.lock_delay_max);
        return workload.set_hold_ns(settings_.work.hold_max);
      case v1::Operation::EPHEMERAL: return workload.set_hold_ns(settings_.work.hold_max);
      default: return;
    }
  }

  const Settings& settings_;
  v1::Plan& plan_;
  Dice dice_;
};

}  // namespace

void AddCrossedWorkloads(const Settings& settings, v1::Plan& plan) {
  if (plan.clients() > 0) Crossing(settings, plan).AddAll();
}

}  // namespace bramah::sim
