// The options that an operation and a workload have in common.
#ifndef BRAMAH_SIM_PLAN_VALIDATION_OPTIONS_H_
#define BRAMAH_SIM_PLAN_VALIDATION_OPTIONS_H_

#include "core/api/path.h"
#include "sim/plan/validation/complaints.h"

namespace bramah::sim {

// Checks that each option is within its limits, and applies to the kind. `load` is item `i` of the plan's `list`.
template <class Load>
void CheckOptions(const Load& load, const char* list, int i, Complaints& bad) {
  using Op = v1::Operation;
  const auto at = [list, i](const char* name) { return Field(list, i, name); };
  const Op::Kind kind = load.kind();
  bad.Time(load.hold_ns(), at(".hold_ns"));
  bad.Time(load.lock_delay_ns(), at(".lock_delay_ns"));
  bad.Time(load.patience_ns(), at(".patience_ns"));
  bad.Most(load.bytes(), kContentBytesMax, at(".bytes"));
  bad.Most(load.permits(), 1'024, at(".permits"));
  bad.Need(!load.fenced() || IsLock(kind), at(".fenced"), "applies only to LOCK and TRY_LOCK");
  bad.Need(load.patience_ns() == 0 || kind == Op::LOCK, at(".patience_ns"), "only LOCK waits");
  bad.Need(!load.again() || IsLock(kind), at(".again"), "applies only to locks");
  const bool reads = kind == Op::GET || kind == Op::LIST;
  bad.Need(!load.stale() || reads, at(".stale"), "applies only to GET and LIST");
  bad.Need(!load.no_wait() || !load.stale(), at(".no_wait"), "requires a session, which a stale read does not have");
  const bool changes = kind == Op::SET || kind == Op::COMPARE_AND_SET || kind == Op::ADD || kind == Op::REMOVE;
  const bool looks = !load.stale() && (reads || kind == Op::STAT);
  bad.Need(!load.at_path() || changes || looks || IsLock(kind) || kind == Op::SET_ACL, at(".at_path"),
           "applies only to SET, COMPARE_AND_SET, ADD, REMOVE, SET_ACL, locks and current reads");
  bad.Need(!load.observe() || kind == Op::WATCH, at(".observe"), "applies only to WATCH");
  bad.Need(!load.if_seen() || kind == Op::REMOVE, at(".if_seen"), "applies only to REMOVE");
  bad.Need(!load.forbidden() || kind == Op::BATCH, at(".forbidden"), "applies only to BATCH");
  bad.Need(!load.deletes() || kind == Op::BATCH, at(".deletes"), "applies only to BATCH");
  bad.Need(!load.directory() || kind == Op::EPHEMERAL, at(".directory"), "applies only to EPHEMERAL");
  bad.Need(!load.who_may() || kind == Op::SET_ACL, at(".who_may"), "applies only to SET_ACL");
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_VALIDATION_OPTIONS_H_
