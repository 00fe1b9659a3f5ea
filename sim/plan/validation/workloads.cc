#include "sim/plan/validation/workloads.h"

#include <cstdint>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/base/time_text.h"
#include "sim/plan/plan.h"
#include "sim/plan/validation/options.h"

namespace bramah::sim {
namespace {

// A session refuses further calls at once, so more loops would only spin.
constexpr uint64_t kInFlightMax = 512;
constexpr uint32_t kPathsMax = 1'000'000;
constexpr Duration kDistanceMin = kMicrosecond;

// A loop needs an operation that names a node, and whose end the native client's application sees.
bool MayRepeat(v1::Operation::Kind kind) { return NamesNode(kind) && !IsOfZooKeeper(kind); }

// An `until` of 0 stands for the plan's duration.
void CheckPeriod(const v1::Plan& plan, Time since, Time until, const Field& since_field, const Field& until_field,
                 Complaints& bad) {
  bad.Time(since, since_field);
  bad.Time(until, until_field);
  bad.Need(until == 0 || since < until, until_field, TimeText(until), " is not after since, ", TimeText(since));
  bad.Need(since == 0 || since < plan.duration_ns(), since_field, TimeText(since), " is not before the plan's duration, ",
           TimeText(plan.duration_ns()));
}

// Returns how many operations the closed loops keep under way at the first client, which takes part in every workload.
uint64_t InFlightAt(const v1::Plan& plan, Time at) {
  uint64_t sum = 0;
  for (const v1::Workload& workload : plan.workload()) {
    const bool runs = workload.since_ns() <= at && (workload.until_ns() == 0 || at < workload.until_ns());
    if (runs) sum += workload.in_flight();
  }
  return sum;
}

void CheckArrivals(const v1::Plan& plan, int i, Complaints& bad) {
  const v1::Workload& workload = plan.workload(i);
  const auto at = [i](const char* name) { return Field("workload", i, name); };
  const bool closed = workload.in_flight() != 0;
  const int ways = int{workload.every_ns() != 0} + int{workload.rate() != 0} + int{closed};
  bad.Need(ways == 1, at(""), "needs exactly one of every, rate and in_flight, above 0");
  const bool in_range = workload.every_ns() >= kDistanceMin && workload.every_ns() <= kTimeMax;
  bad.Need(workload.every_ns() == 0 || in_range, at(".every_ns"), workload.every_ns(), " is not in ", kDistanceMin, "..",
           kTimeMax);
  bad.Most(workload.rate(), kSecond / kDistanceMin, at(".rate"));
  const uint64_t in_flight = closed ? InFlightAt(plan, workload.since_ns()) : 0;
  bad.Need(in_flight <= kInFlightMax, at(".in_flight"), "a client would have ", in_flight,
           " calls under way, and a session allows ", kInFlightMax, "; lower it, and add clients");
  bad.Need(!closed || !workload.poisson(), at(".poisson"),
           "a closed loop has no arrivals; use every or rate instead of in_flight");
  bad.Need(!closed || MayRepeat(workload.kind()), at(".in_flight"), "applies only to operations of native clients on nodes");
  CheckPeriod(plan, workload.since_ns(), workload.until_ns(), at(".since_ns"), at(".until_ns"), bad);
}

void CheckLoop(const v1::Operation& operation, int i, Complaints& bad) {
  const auto at = [i](const char* name) { return Field("operation", i, name); };
  bad.Time(operation.repeat_until_ns(), at(".repeat_until_ns"));
  bad.Need(IsLoop(operation) || !operation.draws(), at(".draws"), "applies only with repeat_until");
  const bool creates = operation.kind() == v1::Operation::SET && operation.at_path() && operation.paths() > 0;
  bad.Need(creates || !operation.has_first_path(), at(".first_path"), "applies only to a SET with at_path and paths");
  bad.Most(operation.first_path(), kPathsMax, at(".first_path"));
  bad.Need(IsLoop(operation), at(".paths"), "applies only with repeat_until");
  bad.Most(operation.paths(), kPathsMax, at(".paths"));
  bad.Need(MayRepeat(operation.kind()), at(".repeat_until_ns"), "applies only to operations of native clients on nodes");
  const bool is_single = operation.has_on() || !operation.expect().empty() || operation.has_expect_value();
  bad.Need(!is_single, at(".repeat_until_ns"), "excludes on, expect and expect_value");
}

// Returns the expected number of operations into which the workload is expanded.
uint64_t OperationsOf(const v1::Plan& plan, const v1::Workload& workload) {
  if (workload.in_flight() > 0) return uint64_t{workload.clients()} * workload.in_flight();
  const Duration length = EndOf(plan, workload) - workload.since_ns();
  return workload.clients() * static_cast<uint64_t>(length / MeanDistanceOf(workload));
}

void CheckWorkload(const v1::Plan& plan, int i, Complaints& bad) {
  const v1::Workload& workload = plan.workload(i);
  const auto at = [i](const char* name) { return Field("workload", i, name); };
  bad.Need(v1::Operation::Kind_IsValid(workload.kind()) && workload.kind() != v1::Operation::NONE, at(".kind"), "missing");
  bad.Most(workload.clients(), plan.clients(), at(".clients"));
  const bool evicts = workload.kind() == v1::Operation::EVICT || workload.kind() == v1::Operation::ZK_EVICT;
  const std::string& kind = v1::Operation::Kind_Name(workload.kind());
  bad.Need(!evicts, at(".kind"), kind, " names a client, so it cannot be a workload");
  const bool names_replicas = workload.kind() == v1::Operation::REPLACE || workload.kind() == v1::Operation::CHANGE_MEMBERS;
  bad.Need(!names_replicas, at(".kind"), kind, " names replicas, so it cannot be a workload");
  bad.Need(!IsOfZooKeeper(workload.kind()) || !workload.prefix().empty(), at(".prefix"), "is needed to name znodes");
  const bool takes_over = workload.kind() == v1::Operation::TAKE_OVER;
  bad.Need(!takes_over || workload.paths() <= plan.clients(), at(".paths"),
           "must not exceed the number of clients for TAKE_OVER");
  CheckArrivals(plan, i, bad);
  bad.Most(workload.paths(), kPathsMax, at(".paths"));
  bad.Need(IsCellPath(absl::StrCat("/", workload.prefix(), "0")), at(".prefix"), "does not produce valid paths");
  if (workload.create_files()) {
    const bool has_files = MayRepeat(workload.kind()) && workload.kind() != v1::Operation::MAKE_DIRECTORY &&
                           workload.kind() != v1::Operation::EPHEMERAL && !workload.prefix().empty();
    bad.Need(has_files && workload.clients() > 0, at(".create_files"), "applies only to a workload on permanent, numbered files");
    bad.Need(workload.since_ns() > 0, at(".create_files"), "needs time before the workload begins; set since, as in 'since: 5s'");
  }
  CheckOptions(workload, "workload", i, bad);
}

}  // namespace

void CheckWorkloads(const v1::Plan& plan, Complaints& bad) {
  CheckPeriod(plan, plan.measure().since_ns(), plan.measure().until_ns(), "measure.since_ns", "measure.until_ns", bad);
  bad.Need(plan.measure().until_ns() <= plan.duration_ns(), "measure.until_ns", TimeText(plan.measure().until_ns()),
           " is after the plan's duration, ", TimeText(plan.duration_ns()), "; the load ends there, so raise the duration");
  for (int i = 0; i < plan.operation_size(); ++i) {
    const v1::Operation& operation = plan.operation(i);
    if (IsLoop(operation) || operation.paths() != 0 || operation.draws() || operation.has_first_path())
      CheckLoop(operation, i, bad);
  }
  uint64_t operations = 0;
  for (int i = 0; i < plan.workload_size(); ++i) {
    CheckWorkload(plan, i, bad);
    if (!bad.status().ok()) return;
    operations += OperationsOf(plan, plan.workload(i));
    bad.Need(operations <= kOperationsMax, Field("workload", i, ""), "brings the plan to about ", operations,
             " operations, and the limit is ", kOperationsMax, "; shorten the duration or lower the rate");
  }
}

}  // namespace bramah::sim
