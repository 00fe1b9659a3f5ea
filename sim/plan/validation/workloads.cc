#include "sim/plan/validation/workloads.h"

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

void CheckWorkload(const v1::Plan& plan, int i, Complaints& bad) {
  const v1::Workload& workload = plan.workload(i);
  const auto at = [i](const char* name) { return Field("workload", i, name); };
  bad.Need(v1::Operation::Kind_IsValid(workload.kind()) && workload.kind() != v1::Operation::NONE, at(".kind"), "missing");
  bad.Most(workload.clients(), plan.clients(), at(".clients"));
  const bool evicts = workload.kind() == v1::Operation::EVICT || workload.kind() == v1::Operation::ZK_EVICT;
  bad.Need(!evicts, at(".kind"), "EVICT names a client, so it cannot be a workload");
  bad.Need(workload.kind() != v1::Operation::REPLACE, at(".kind"), "REPLACE names replicas, so it cannot be a workload");
  bad.Need(!IsOfZooKeeper(workload.kind()) || !workload.prefix().empty(), at(".prefix"), "is needed to name znodes");
  const bool takes_over = workload.kind() == v1::Operation::TAKE_OVER;
  bad.Need(!takes_over || workload.paths() <= plan.clients(), at(".paths"), "must not exceed the number of clients for TAKE_OVER");
  const bool paced = workload.every_ns() >= 1'000 && workload.every_ns() <= kTimeMax;
  bad.Need(paced, at(".every_ns"), workload.every_ns(), " is not in 1000..", kTimeMax);
  bad.Most(workload.paths(), 1'000'000, at(".paths"));
  bad.Need(IsCellPath(absl::StrCat("/", workload.prefix(), "0")), at(".prefix"), "does not produce valid paths");
  bad.Time(workload.hold_ns(), at(".hold_ns"));
  bad.Time(workload.lock_delay_ns(), at(".lock_delay_ns"));
  bad.Need(!workload.fenced() || IsLock(workload.kind()), at(".fenced"), "applies only to LOCK and TRY_LOCK");
  bad.Time(workload.patience_ns(), at(".patience_ns"));
  const bool waits = workload.kind() == v1::Operation::LOCK;
  bad.Need(workload.patience_ns() == 0 || waits, at(".patience_ns"), "only LOCK waits");
  bad.Need(!workload.again() || IsLock(workload.kind()), at(".again"), "applies only to locks");
  bad.Need(!workload.no_wait() || !workload.stale(), at(".no_wait"), "requires a session, which a stale read does not have");
  bad.Most(workload.bytes(), kContentBytesMax, at(".bytes"));
  bad.Most(workload.permits(), 1'024, at(".permits"));
}

}  // namespace

void CheckWorkloads(const v1::Plan& plan, Complaints& bad) {
  for (int i = 0; i < plan.workload_size() && bad.status().ok(); ++i) CheckWorkload(plan, i, bad);
}

}  // namespace bramah::sim
