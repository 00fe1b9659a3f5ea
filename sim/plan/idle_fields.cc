#include "sim/plan/idle_fields.h"

#include <initializer_list>
#include <string>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/strip.h"
#include "sim/plan/plan.h"
#include "sim/plan/validation/complaints.h"

namespace bramah::sim {
namespace {

// Collects the idle fields of one message of a plan.
struct IdleFieldList {
  void Add(bool is_set, const char* name, bool has_effect, const char* needs) const {
    if (is_set && !has_effect) fields.push_back({group, item, name, needs});
  }

  std::vector<IdleField>& fields;
  const char* group;
  int item = -1;
};

template <class Predicate>
bool HasLoad(const v1::Plan& plan, Predicate matches) {
  return absl::c_any_of(plan.operation(), matches) || absl::c_any_of(plan.workload(), matches);
}

void AddIdleSettings(const v1::Plan& plan, const IdleFieldList& idle) {
  const bool fences = HasLoad(plan, [](const auto& load) { return load.fenced(); });
  idle.Add(plan.no_fencing(), "no_fencing", fences, "a LOCK that is fenced");
  idle.Add(plan.strangers_come_later(), "strangers_come_later", HasFault(plan, v1::Fault::STRANGER), "a STRANGER");
  idle.Add(plan.late_syncs_fail(), "late_syncs_fail", !plan.full_strength(),
           "'version: 1'; in a written plan, any sync can fail");
  idle.Add(plan.superuser(), "superuser", plan.operators() >= 2, "two or more operators");
}

void AddIdleKnobs(const v1::Plan& plan, const IdleFieldList& idle) {
  const v1::Knobs& knobs = plan.knobs();
  idle.Add(knobs.cache_handles(), "cache_handles", knobs.client_cache(), "client_cache");
  idle.Add(knobs.cache_ready_ns() != 0, "cache_ready_ns", knobs.cache_leases(), "client_cache");
  const bool caches = knobs.client_cache() || plan.proxies() > 0;
  idle.Add(knobs.session_cache_max() != 0, "session_cache_max", caches, "client_cache or proxies");
  idle.Add(knobs.cache_leases(), "cache_leases", caches, "client_cache or proxies");
  idle.Add(knobs.proxy_clients_max() != 0, "proxy_clients_max", plan.proxies() > 0, "proxies");
  const bool replaces = HasLoad(plan, [](const auto& load) { return load.kind() == v1::Operation::REPLACE; });
  idle.Add(knobs.dead_for_ns() != 0, "dead_for_ns", replaces, "an operation of the kind REPLACE");
  const bool has_zookeeper = HasLoad(plan, [](const auto& load) { return IsOfZooKeeper(load.kind()); });
  constexpr char kZooKeeper[] = "an operation whose kind begins with ZK_";
  idle.Add(knobs.zk_timeout_ns() != 0, "zk_timeout_ns", has_zookeeper, kZooKeeper);
  idle.Add(knobs.zk_memory_bytes() != 0, "zk_memory_bytes", has_zookeeper, kZooKeeper);
  idle.Add(knobs.zk_all_memory_bytes() != 0, "zk_all_memory_bytes", has_zookeeper, kZooKeeper);
  idle.Add(knobs.zk_superuser() != 0, "zk_superuser", has_zookeeper, kZooKeeper);
}

void AddIdleFields(const v1::Network& network, const IdleFieldList& idle) {
  idle.Add(network.late_ppm() != 0, "late_ppm", network.late_max_ns() != 0, "late_max");
  idle.Add(network.late_max_ns() != 0, "late_max_ns", network.late_ppm() != 0, "late_ppm");
}

void AddIdleFields(const v1::Plan& plan, const v1::Cpu& cpu, const IdleFieldList& idle) {
  const bool stalls = HasFault(plan, v1::Fault::SLOW_CPU) || HasFault(plan, v1::Fault::THROTTLE);
  const bool costs = stalls || cpu.step_ns() != 0 || cpu.byte_ns() != 0 || cpu.accept_ns() != 0;
  idle.Add(cpu.accept_queue() != 0, "accept_queue", costs, "step, byte, accept or a SLOW_CPU");
  idle.Add(cpu.accept_batch() != 0, "accept_batch", costs, "step, byte, accept or a SLOW_CPU");
}

void AddIdleFields(const v1::Program& program, const IdleFieldList& idle) {
  const bool mirrors = program.kind() == v1::Program::MIRROR || program.kind() == v1::Program::MIRROR_BACK;
  idle.Add(program.adopt(), "adopt", mirrors, "a mirror");
  idle.Add(program.rescan_ns() != 0, "rescan_ns", mirrors, "a mirror");
  idle.Add(program.changes_acls(), "changes_acls", program.kind() == v1::Program::TREE_WRITER, "the kind TREE_WRITER");
}

void AddIdleFields(const v1::Fault& fault, const IdleFieldList& idle) {
  using Fault = v1::Fault;
  constexpr Fault::Kind kWithAmount[] = {Fault::NO_SPACE,   Fault::BIT_FLIP, Fault::FREEZE_CLOCK, Fault::FAST_CLOCK,
                                         Fault::SLOW_CLOCK, Fault::MOVE,     Fault::RESTORE,      Fault::RESOLVER,
                                         Fault::START_COPY};
  const bool takes_amount = IsDelay(fault.kind()) || absl::c_linear_search(kWithAmount, fault.kind());
  idle.Add(fault.amount() != 0, "amount", takes_amount,
           "a kind that takes an amount, such as SLOW_LINK; 'for' is a fault's length");
  constexpr Fault::Kind kWithoutLength[] = {Fault::FAIL_SYNC,    Fault::FAIL_WRITE, Fault::BIT_FLIP, Fault::STOP_CLIENT,
                                            Fault::STOP_REPLICA, Fault::TRANSFER,   Fault::GARBLE,   Fault::COPY_DIRECTORY};
  const bool ends = !absl::c_linear_search(kWithoutLength, fault.kind());
  idle.Add(fault.for_ns() != 0, "for_ns", ends, "a kind that ends, such as CRASH_PROCESS or PAUSE");
  idle.Add(fault.file() != 0, "file", fault.kind() == Fault::BIT_FLIP, "the kind BIT_FLIP");
}

// `load` is an operation or a workload.
template <class Load>
void AddIdleFieldsOfLoad(const Load& load, const IdleFieldList& idle) {
  using Op = v1::Operation;
  const auto is = [&load](std::initializer_list<Op::Kind> kinds) { return absl::c_linear_search(kinds, load.kind()); };
  const bool locks = is({Op::LOCK, Op::TRY_LOCK});
  const bool holds = is({Op::EPHEMERAL, Op::END_SESSION, Op::RANDOM, Op::ZK_LOCK, Op::ZK_RECONNECT, Op::ZK_BURST});
  idle.Add(load.hold_ns() != 0, "hold_ns", locks || holds || load.who_may(), "a kind that holds something, such as LOCK");
  idle.Add(load.shared(), "shared", locks, "the kind LOCK or TRY_LOCK");
  const bool has_bytes = is({Op::SET, Op::COMPARE_AND_SET, Op::ADD, Op::GRANT, Op::BATCH, Op::RANDOM, Op::LIST});
  idle.Add(load.bytes() != 0, "bytes", has_bytes || load.fenced(), "a kind that writes or lists, such as SET, or create_files");
  idle.Add(load.with_stat(), "with_stat", is({Op::GET}), "the kind GET");
  idle.Add(load.rare(), "rare", IsOfZooKeeper(load.kind()), "a kind that begins with ZK_");
  const bool opens = NamesNode(load.kind()) && !IsOfZooKeeper(load.kind()) && (locks || !load.at_path()) && !load.stale();
  constexpr char kHandle[] = "an operation that opens a handle, such as LOCK";
  idle.Add(load.lock_delay_ns() != 0, "lock_delay_ns", opens, kHandle);
  idle.Add(load.permits() != 0, "permits", opens, kHandle);
  idle.Add(load.relative(), "relative", opens, kHandle);
}

void AddIdleFields(const v1::Plan& plan, const v1::Operation& operation, const IdleFieldList& idle) {
  AddIdleFieldsOfLoad(operation, idle);
  idle.Add(!operation.path().empty(), "path", NamesNode(operation.kind()), "a kind that uses a node");
  idle.Add(operation.has_request(), "request", operation.kind() == v1::Operation::ASK, "the kind ASK");
  const auto runs_there = [&operation](const v1::Program& program) { return program.client() == operation.client(); };
  const bool is_for_actor = operation.kind() != v1::Operation::ASK && !IsOfZooKeeper(operation.kind());
  idle.Add(is_for_actor, "kind", absl::c_none_of(plan.program(), runs_there), "a client that runs no program");
}

}  // namespace

absl::Status IdleField::Refusal() const {
  const std::string position = item < 0 ? "" : absl::StrCat("[", item, "]");
  return absl::InvalidArgumentError(
      absl::StrCat(group, position, group.empty() ? "" : ".", absl::StripSuffix(name, "_ns"), ": has no effect without ", needs));
}

std::vector<IdleField> IdleFieldsOf(const v1::Plan& plan) {
  std::vector<IdleField> fields;
  AddIdleSettings(plan, {fields, ""});
  AddIdleKnobs(plan, {fields, "knobs"});
  AddIdleFields(plan.network(), {fields, "network"});
  AddIdleFields(plan, plan.cpu(), {fields, "cpu"});
  const bool fills_disk = HasFault(plan, v1::Fault::NO_SPACE) || plan.disk().volume_bytes() != 0;
  IdleFieldList{fields, "disk"}.Add(plan.disk().syncs_need_space(), "syncs_need_space", fills_disk, "NO_SPACE or volume_bytes");
  IdleFieldList{fields, "disk"}.Add(plan.disk().other_bytes() != 0, "other_bytes", plan.disk().volume_bytes() != 0,
                                    "volume_bytes");
  for (int i = 0; i < plan.program_size(); ++i) AddIdleFields(plan.program(i), {fields, "program", i});
  for (int i = 0; i < plan.fault_size(); ++i) AddIdleFields(plan.fault(i), {fields, "fault", i});
  for (int i = 0; i < plan.operation_size(); ++i) AddIdleFields(plan, plan.operation(i), {fields, "operation", i});
  for (int i = 0; i < plan.workload_size(); ++i) {
    v1::Workload workload = plan.workload(i);
    if (workload.create_files()) workload.clear_bytes();  // The new files have that size.
    AddIdleFieldsOfLoad(workload, {fields, "workload", i});
  }
  return fields;
}

}  // namespace bramah::sim
