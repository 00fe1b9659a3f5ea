#include "sim/check/excuses.h"

#include <algorithm>

namespace bramah::sim {
namespace {

constexpr ExcuseInfo kExcuses[kExcuseCount] = {
    {"undetectable_mistake", "an operator's mistake took effect before evidence of it could arrive",
     "raft.* state.* lock.* sequencer.* session.* ephemeral.* handle.* acl.* cache.* event.* read.* history.* cell.* proxy.* "
     "zk.* cause.* liveness.* operator.rights operator.done operator.features operator.replacement "
     "operator.rejoin operator.stale_stops/sound library.* dns.was_true dns.age dns.member mirror.*",
     7, true},
    {"lossy_restore", "an operator restores a backup, which lacks later writes", "cell.acknowledged_writes/restore", 15, true},
    {"clock_beyond_bound", "a plan with clocks_lie has driven a clock beyond the cell's bound",
     "lock.two_believers lock.certainty lock.delay lock.generation/belief session.lease_order proxy.* cache.no_stale_read "
     "acl.enforced/read event.order/read event.delivery handle.instance/read sequencer.fencing/read history.linearizable/read "
     "history.reply/read raft.authority_overlap raft.pre_vote raft.transfer/time raft.member_change/time cell.incarnation/time "
     "operator.founding/time operator.replacement zk.linearizable zk.session zk.lock_exclusion cause.session "
     "zk.session/heard zk.lock_exclusion/heard "
     "cause.holder cause.lock cause.refusal cause.timeout cause.feature cause.halt/step_down liveness.majority liveness.stable",
     0, true, "lock.delay/pending"},
    {"damaged_disk", "a replica starts on a file with a flipped bit, or reads one back", "cause.halt/corruption", 15},
    {"late_sync", "a replica that syncs late has lost unsynced entries, in a machine crash or a failed sync",
     "cause.halt/lost_promise", 10},
    {"lost_quorum", "an operator's mistakes have destroyed directories that a quorum needs, and nobody restores the cell",
     "liveness.progress/recovery", 2},
    {"no_operator", "no client can run the maintenance: the plan has stopped all operators, or they run a service",
     "liveness.maintenance/operator", 7},
    {"late_frame", "a ZooKeeper client trusts its session because of a frame that took more than a sixth of the timeout",
     "zk.session/heard zk.lock_exclusion/heard", 2, true},
};

bool IsListed(Excuse excuse, std::string_view checker, bool any_clause) {
  const ExcuseInfo& info = kExcuses[static_cast<size_t>(excuse)];
  if (checker == info.uncovered_clause) return false;
  const std::string_view id = checker.substr(0, checker.find('/'));
  for (std::string_view rest = info.checkers; !rest.empty();) {
    std::string_view name = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(rest.size(), name.size() + 1));
    if (any_clause) name = name.substr(0, name.find('/'));
    const bool in_group = name.ends_with('*') && id.starts_with(name.substr(0, name.size() - 1));
    if (in_group || name == id || name == checker) return true;
  }
  return false;
}

}  // namespace

absl::Span<const ExcuseInfo> KnownExcuses() { return kExcuses; }

std::optional<Excuse> FindExcuse(std::string_view id) {
  for (size_t i = 0; i < kExcuseCount; ++i) {
    if (kExcuses[i].id == id) return static_cast<Excuse>(i);
  }
  return std::nullopt;
}

bool Covers(Excuse excuse, std::string_view checker) { return IsListed(excuse, checker, /*any_clause=*/false); }

bool CoversPartOf(Excuse excuse, std::string_view id) { return IsListed(excuse, id, /*any_clause=*/true); }

void Excused::AddCell(const Excused& other) {
  for (size_t i = 0; i < kExcuseCount; ++i) {
    counts[i].grants += other.counts[i].grants;
    counts[i].uses += other.counts[i].uses;
    counts[i].time = std::max(counts[i].time, other.counts[i].time);
  }
  safety_off = std::max(safety_off, other.safety_off);
}

}  // namespace bramah::sim
