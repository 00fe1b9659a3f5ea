// Every kind of operation on every kind of node. The other workloads keep each kind of node for a few operations.
#include <algorithm>
#include <array>
#include <string>

#include "absl/strings/str_cat.h"
#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/timing.h"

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
  Crossing(const Settings& settings, v1::Plan& plan, uint64_t entity)
      : settings_(settings), plan_(plan), dice_(plan.seed(), Stream::kMixed, entity) {}

  void AddAll() {
    for (const CrossedNode& node : kCrossedNodes) {
      if (dice_.Hit(110'000)) Cross(node);
    }
    if (dice_.Hit(200'000)) Add(v1::Operation::BATCH, "f", 15'000).set_deletes(true);
    if (dice_.Hit(200'000)) Add(v1::Operation::LIST, "", 20'000);
    if (dice_.Hit(260'000)) Add(v1::Operation::END_SESSION, "", 10'000).set_hold_ns(6 * plan_.network().delay_max_ns());
    if (dice_.Hit(200'000)) AddEphemeralDirectory();
    if (dice_.Hit(100'000) && settings_.work.lock_delay_max > 0) AddLostReaders();
    const bool loses_news = dice_.Hit(300'000) && plan_.clients() > 1 && plan_.proxies() == 0;
    if (dice_.Hit(100'000) && plan_.clients() > 1 && plan_.knobs().client_cache()) AddRevokedReader();
    if (settings_.network.clients_mistaken) return;
    for (int left = plan_.proxies() > 0 && plan_.clients() > 2 ? 2 : 0; left > 0; --left) AddBusyProxyCache();
    for (int left = dice_.Hit(400'000) ? 6 : 0; left > 0; --left) AddFlurry(absl::StrCat("/x", left % 3));
    if (loses_news) AddLostNews();
  }

  void AddPipelines() {
    if (!dice_.Hit(plan_.knobs().cache_handles() ? 180'000 : 40'000) || settings_.network.clients_mistaken) return;
    for (int left = 4; left > 0; --left) AddPipeline();
  }

  // A tree gets new ACL names again and again, while clients read, create and remove its files.
  void AddTreeWalks() {
    if (!dice_.Hit(350'000) || settings_.network.clients_mistaken) return;
    using O = v1::Operation;
    constexpr std::array kFiles = {"/tree/a", "/tree/b", "/tree/d/e", "/tree/d/f", "/tree/d/g", "/tree/y", "/tree/z"};
    constexpr std::array kKinds = {O::SET, O::SET, O::SET, O::REMOVE, O::REMOVE, O::GET};
    const Duration gap = 4 * (plan_.network().delay_max_ns() + plan_.disk().sync_max_ns());
    Time at = dice_.In(0, plan_.duration_ns() / 2);
    for (int round = 0; round < 6 && at + 6 * gap < plan_.duration_ns(); ++round, at += 6 * gap) {
      AddOne(O::MAKE_DIRECTORY, "/tree", at);
      AddOne(O::MAKE_DIRECTORY, "/tree/d", at + gap);
      const Time walks_at = at + 3 * gap + dice_.In(0, 3);
      O& walk = AddOne(O::SET_ACL, "/tree", walks_at);
      walk.set_at_path(true);
      walk.set_who_may(dice_.Hit(150'000));
      for (const char* const file : kFiles) {
        if (round == 0) AddOne(O::SET, file, at + 2 * gap);
        const O::Kind kind = kKinds.at(static_cast<size_t>(dice_.In(0, kKinds.size() - 1)));
        AddOne(kind, file, walks_at + dice_.In(-gap / 4, gap / 2)).set_at_path(true);
      }
    }
  }

 private:
  // The client c1 calls on a directory and its files without waiting for the answers, while it holds the lock of one.
  void AddPipeline() {
    using O = v1::Operation;
    const Duration gap = 4 * (plan_.network().delay_max_ns() + plan_.disk().sync_max_ns());
    Time at = dice_.In(0, plan_.duration_ns());
    if (at + 16 * gap > plan_.duration_ns()) return;
    const auto add = [&](O::Kind kind, const char* path, Duration pause) -> O& {
      O& operation = AddOne(kind, path, at += pause + 1);
      operation.set_client("c1");
      return operation;
    };
    add(O::MAKE_DIRECTORY, "/p", 0);
    add(O::LOCK, "/p", gap).set_hold_ns(4 * gap);
    for (const char* const file : {"/p/a", "/p/b"}) add(O::SET, file, gap);
    add(O::REMOVE, "/p", gap);  // The removal is refused, because the directory has files.
    constexpr std::array kKinds = {O::GET, O::GET, O::STAT, O::LIST, O::SET, O::SET, O::CLOSE, O::CLOSE, O::REMOVE};
    constexpr std::array kFiles = {"/p/a", "/p/b", "/p/c"};
    for (int i = 0; i < 32; ++i) {
      const O::Kind kind = kKinds.at(static_cast<size_t>(dice_.In(0, kKinds.size() - 1)));
      const char* const file = kFiles.at(static_cast<size_t>(dice_.In(0, kFiles.size() - 1)));
      O& operation = add(kind, kind == O::LIST ? "/p" : file, i % 4 == 0 ? gap : 0);
      operation.set_at_path(dice_.Hit(400'000) && kind != O::CLOSE);
      operation.set_relative(dice_.Hit(500'000) && kind != O::CLOSE && !operation.at_path());
      operation.set_with_stat(dice_.Hit(500'000) && kind == O::GET);
      if (kind == O::LIST) operation.set_bytes(16);
    }
  }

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

  // Adds a directory that is created and removed again and again, as its children are.
  void AddDirectory() {
    Add(v1::Operation::MAKE_DIRECTORY, "d", 40'000);
    Add(v1::Operation::EPHEMERAL, "d0/f", 20'000).set_paths(3);
    Add(v1::Operation::LIST, "d", 20'000);
    Add(v1::Operation::REMOVE, "d", 15'000);
  }

  // An ephemeral directory outlives its last handle, and vanishes with its last children while clients cache it.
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
      if (round % 4 != 1) continue;
      for (const char* const child : {"/g/a", "/g/b"})
        AddOne(v1::Operation::EPHEMERAL, child, at + gap, 9 * gap).set_client("c1");
      AddOne(v1::Operation::END_SESSION, "", at + 6 * gap).set_client("c1");
    }
  }

  // c1 watches files and holds some of their locks. c2 changes them while c1 hears nothing, and the master dies with what it
  // owes. c1 has calls under way, from before and after the crash. The run ends then, so no later fault repairs a loss.
  void AddLostNews() {
    using O = v1::Operation;
    const Duration gap = 8 * (plan_.network().delay_max_ns() + plan_.disk().sync_max_ns());
    const Time at = plan_.duration_ns() - 4 * gap;
    if (at < plan_.duration_ns() / 2) return;
    constexpr std::array kCalls = {O::WATCH, O::WATCH, O::BATCH, O::BATCH, O::BATCH, O::COMPARE_AND_SET, O::SET, O::LOCK, O::GET};
    constexpr std::array kChanges = {O::SET, O::SET, O::SET, O::BATCH, O::REMOVE, O::LOCK, O::LOCK};
    for (int number = 0; number < 8; ++number) {
      const std::string path = absl::StrCat("/w", number);
      const auto add = [&](O::Kind kind, const char* client, Time when) -> O& {
        O& operation = AddOne(kind, path.c_str(), when + dice_.In(0, gap / 8));
        operation.set_client(client);
        operation.set_through_watch(operation.client() == "c1" && kind != O::LOCK && kind != O::GET);
        return operation;
      };
      const O::Kind call = kCalls.at(static_cast<size_t>(dice_.In(0, kCalls.size() - 1)));
      const O::Kind change = kChanges.at(static_cast<size_t>(dice_.In(0, kChanges.size() - 1)));
      add(O::SET, "c2", at - 3 * gap);
      add(O::WATCH, "c1", at - 2 * gap);
      if (dice_.Hit(change == O::LOCK ? 900'000 : 200'000))
        add(O::LOCK, "c1", at - gap).set_hold_ns(6 * (gap + ElectionMinOf(plan_)));
      add(change, "c2", at + gap);
      add(call, "c1", call == O::WATCH || dice_.Hit(300'000) ? at : at + 3 * gap);
    }
    CrashMasterUnheard("c1", at, 2 * gap);
  }

  // A client reads a file again and again, and caches it, while only the ACL files change. Some changes are its own.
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
      if (round % 3 == 0 || at + 4 * gap >= plan_.duration_ns()) continue;
      for (const char* const acl : {"/acl/a0", "/acl/a1", "/acl/a2"}) AddOne(v1::Operation::GRANT, acl, at).set_client("c2");
      for (Time when = at; when < at + gap; when += gap / 4 + 1) {
        v1::Operation& read = AddOne(v1::Operation::GET, "/revoked", when);
        read.set_client("c2");
        read.set_at_path(true);
      }
    }
  }

  // Two clients use one file in all ways within a few round trips, so that their calls, events and invalidations cross.
  void AddFlurry(const std::string& path) {
    using O = v1::Operation;
    const Duration gap = 4 * plan_.network().delay_max_ns() + plan_.disk().sync_max_ns();
    const Time at = 8 * gap + dice_.In(0, plan_.duration_ns());
    if (at + 8 * gap > plan_.duration_ns()) return;
    const std::array<std::string, 2> clients = {absl::StrCat("c", dice_.In(1, plan_.clients())),
                                                absl::StrCat("c", dice_.In(1, plan_.clients()))};
    const auto add = [&](O::Kind kind, bool by_other, Time when) {
      O& operation = AddOne(kind, path.c_str(), when);
      operation.set_client(clients.at(by_other ? 1 : 0));
      VaryInFlurry(gap, operation);
    };
    add(O::SET, false, at - 8 * gap);
    for (const int before : {6, 5, 4}) {  // The second Open may find the first one's handle, which lacks the lock-delay.
      O& reopen = AddOne(before == 5 ? O::CLOSE : O::GET, path.c_str(), at - before * gap);
      reopen.set_client(clients[1]);
      if (before == 4 && !plan_.clock_watch()) reopen.set_lock_delay_ns(gap);  // Slewed clocks would need a longer one.
    }
    // The lock below may find the handle of this one.
    AddOne(O::TRY_LOCK, path.c_str(), at - 7 * gap).set_client(clients[0]);
    AddOne(O::CLOSE, path.c_str(), at - 4 * gap).set_client(clients[0]);
    for (const O::Kind kind : {O::WATCH, O::GET, O::LOCK}) add(kind, false, at - dice_.In(gap, 4 * gap));
    constexpr std::array kKinds = {O::GET,   O::GET,  O::GET,  O::STAT,     O::SET,    O::SET,    O::SET,   O::BATCH, O::BATCH,
                                   O::WATCH, O::LOCK, O::LOCK, O::TRY_LOCK, O::REMOVE, O::REMOVE, O::CLOSE, O::CLOSE};
    const Duration span = dice_.LogIn(gap / 2, 6 * gap);
    for (int64_t left = dice_.In(4, 14); left > 0; --left) {
      const O::Kind kind = kKinds.at(static_cast<size_t>(dice_.In(0, kKinds.size() - 1)));
      const bool by_other = dice_.Hit(kind == O::SET ? 600'000 : 250'000);
      add(kind, by_other, at + dice_.In(0, span));
    }
    if (dice_.Hit(500'000)) CrashMasterUnheard(clients[0], at + dice_.In(0, span), span);
  }

  void VaryInFlurry(Duration gap, v1::Operation& operation) {
    using O = v1::Operation;
    const O::Kind kind = operation.kind();
    const bool first = dice_.Hit(500'000);
    const bool second = dice_.Hit(500'000);
    const Duration length = dice_.LogIn(gap / 8, 8 * gap);
    operation.set_at_path(first && (kind == O::GET || kind == O::STAT || (second && (kind == O::SET || kind == O::REMOVE))));
    operation.set_through_watch(kind == O::WATCH || (!first && (kind == O::BATCH || (second && kind == O::SET))));
    operation.set_if_seen(kind == O::REMOVE && !first && second);
    operation.set_deletes(kind == O::BATCH && first && second);
    if (kind != O::LOCK && kind != O::TRY_LOCK) return;
    operation.set_hold_ns(length);
    operation.set_shared(first);
    if (kind == O::LOCK && second) operation.set_patience_ns(length / 2);
  }

  // The master dies with what it owes the client.
  void CrashMasterUnheard(const std::string& client, Time at, Duration span) {
    AddLinkFault(plan_, v1::Fault::CUT, "r*", client, at, span + 1);
    AddTimedFault(plan_, v1::Fault::CRASH_PROCESS, kMaster, at + span, 8 * span);
  }

  // Two files change and are read again several times within each cache lease of a proxy, which then dies or stalls.
  void AddBusyProxyCache() {
    const Duration step = ElectionMinOf(plan_) / 12;
    const Time at = dice_.In(plan_.duration_ns() / 4, plan_.duration_ns() * 7 / 8);
    const Time cut_at = std::max<Time>(0, at - TimingOf(plan_).lease);
    // The cut drives the reader to a proxy.
    AddLinkFault(plan_, v1::Fault::CUT, "c3", "r*", cut_at, at + 48 * step - cut_at);
    const char* const writer = plan_.clients() > 3 ? "c4" : "c2";  // c4 uses no proxy.
    for (int i = 0; i < 48 && at + i * step < plan_.duration_ns(); ++i) {
      const bool reads = dice_.Hit(600'000);
      const char* const path = dice_.Hit(500'000) ? "/y0" : "/y1";
      v1::Operation& operation = AddOne(reads ? v1::Operation::GET : v1::Operation::SET, path, at + i * step);
      operation.set_at_path(reads);
      operation.set_client(reads ? "c3" : writer);
    }
    const bool stalls = dice_.Hit(500'000) && !plan_.clock_watch();
    const Duration length = dice_.In(4, 12) * ElectionMinOf(plan_);
    AddTimedFault(plan_, stalls ? v1::Fault::PAUSE : v1::Fault::CRASH_PROCESS, "c1", at + dice_.In(24 * step, 30 * step), length);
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
  if (plan.clients() == 0) return;
  Crossing(settings, plan, 0).AddAll();
  Crossing(settings, plan, 21).AddPipelines();
  Crossing(settings, plan, 22).AddTreeWalks();
}

}  // namespace bramah::sim
