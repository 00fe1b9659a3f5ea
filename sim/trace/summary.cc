#include "sim/trace/summary.h"

#include <functional>
#include <iterator>

#include "absl/algorithm/container.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/time_text.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// Of a fault that has struck.
const char* WhyWithoutEffect(v1::Fault::Kind kind) {
  switch (kind) {
    case v1::Fault::PAUSE: return "its process was down or had nothing to do";
    case v1::Fault::CUT:
    case v1::Fault::SLOW_LINK:
    case v1::Fault::HOLD: return "no packet crossed its links";
    case v1::Fault::DROP: return "no such message crossed its links";
    case v1::Fault::STRANGER:
    case v1::Fault::RESOLVER:
    case v1::Fault::IMPOSTOR: return "nobody dialled meanwhile";
    case v1::Fault::FAIL_SYNC: return "no sync that could fail followed";
    case v1::Fault::FAIL_WRITE: return "no write followed";
    case v1::Fault::NO_SPACE: return "no file had to grow";
    case v1::Fault::SLOW_DISK: return "the disk was idle";
    case v1::Fault::THROTTLE: return "nothing arrived between its slices";
    case v1::Fault::SLOW_CPU: return "its process took no step";
    case v1::Fault::BIT_FLIP: return "the disk had no data to flip";
    case v1::Fault::TRANSFER: return "its process did not lead";
    case v1::Fault::LOSE_DISK: return "the replica kept its disk";
    case v1::Fault::GARBLE: return "no such input arrived";
    case v1::Fault::WRONG_MEMBERS: return "the replica's log was not empty";
    default: return "its process was down, or took no further step";
  }
}

}  // namespace

void Summary::Attached(const World& world) {
  world_ = &world;
  load_ = LoadEffects(world.plan().duration_ns());
  plan_.set_duration_ns(world.plan().duration_ns());
  *plan_.mutable_fault() = world.plan().fault();
  operations_ = static_cast<uint64_t>(absl::c_count_if(world.plan().operation(), std::not_fn(IsLoop)));
}

void Summary::Due(Time at, ProcessId, const v1::Operation& operation, bool running) {
  if (running) load_.Began(at, operation);
  if (IsLoop(operation)) return;
  ++operations_due_;
  if (!running) ++operations_skipped_;
}

void Summary::Called(Time, ProcessId process, const Call& call, std::string_view path) {
  in_flight_[{process, call.call}] = path;
}

void Summary::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  const v1::Operation* const decided = world_->ApplicationOf(process).OperationDecidedBy(call, outcome.code());
  if (decided != nullptr) load_.Ended(at, *decided, outcome.code());
  const std::string& code = v1::Code_Name(outcome.code());
  ++calls_[code];
  const auto asked = in_flight_.extract({process, call});
  if (!asked.empty() && !asked.mapped().empty()) codes_[asked.mapped()].insert(code);
}

void Summary::Ordered(Time at, ProcessId, const Application::Order& order) {
  if (order.operation != nullptr) load_.Ended(at, *order.operation, order.code);
}

void Summary::Struck(Time, const Strike& strike) { strikes_.emplace(strike.number, strike.skipped); }

void Summary::TookEffect(Time, uint32_t number, const v1::Fault& fault) {
  took_effect_.insert(number);
  ++faults_[v1::Fault::Kind_Name(fault.kind())];
}

std::string Summary::WhyNever(int number) const {
  const v1::Fault& fault = plan_.fault(number);
  if (const auto strike = strikes_.find(static_cast<uint32_t>(number)); strike != strikes_.end())
    return strike->second.empty() ? WhyWithoutEffect(fault.kind()) : strike->second;
  const v1::Trigger& on = fault.on();
  const std::string trigger = on.step() ? "a step" : on.event() + on.probe() + on.message() + on.mark();
  const char* const delayed = fault.on().after_ns() > 0 ? ", or its delay ended too late" : "";
  if (fault.has_on()) return absl::StrCat("its trigger, ", trigger, ", did not fire while faults were injected", delayed);
  if (fault.at_ns() <= plan_.duration_ns()) return "its time lies in a fault-free period";
  return absl::StrCat("its time, ", TimeText(fault.at_ns()), ", is after the duration, ", TimeText(plan_.duration_ns()));
}

std::vector<std::string> Summary::FailedPaths() const {
  std::vector<std::string> never;
  for (const auto& [path, codes] : codes_) {
    if (codes.contains("OK")) continue;
    const char* const hint = path.starts_with("/ls/") ? "; paths in a plan have no /ls/CELL" : "";
    never.push_back(absl::StrCat("no call on ", path, " succeeded: ", absl::StrJoin(codes, ", "), hint));
  }
  return never;
}

std::vector<std::string> Summary::WithoutEffect(const v1::Plan& written) const {
  std::vector<std::string> parts;
  for (int i = 0; i < written.fault_size(); ++i) {
    if (took_effect_.contains(static_cast<uint32_t>(i))) continue;
    parts.push_back(absl::StrCat("fault[", i, "], ", v1::Fault::Kind_Name(written.fault(i).kind())));
  }
  absl::c_move(load_.IdlePartsOf(written), std::back_inserter(parts));
  return parts;
}

std::vector<std::string> Summary::NeverHappened(bool violated) const {
  std::vector<std::string> never = FailedPaths();
  for (int i = 0; i < plan_.fault_size(); ++i) {
    const auto number = static_cast<uint32_t>(i);
    if (took_effect_.contains(number) || (violated && !strikes_.contains(number))) continue;
    never.push_back(
        absl::StrCat("fault[", i, "], ", v1::Fault::Kind_Name(plan_.fault(i).kind()), ", was never injected: ", WhyNever(i)));
  }
  const auto add_operations = [&](uint64_t count, const char* why) {
    if (count > 0) never.push_back(absl::StrCat(count, " of ", operations_, " operations never began: ", why));
  };
  add_operations(operations_skipped_, "their clients were down");
  if (!violated) add_operations(operations_ - operations_due_, "the run ended before their time or trigger");
  return never;
}

}  // namespace bramah::sim
