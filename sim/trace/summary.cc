#include "sim/trace/summary.h"

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "core/base/time_text.h"

namespace bramah::sim {

void Summary::Attached(const World& world) {
  plan_.set_duration_ns(world.plan().duration_ns());
  *plan_.mutable_fault() = world.plan().fault();
  operations_ = static_cast<uint64_t>(world.plan().operation_size());
}

void Summary::Due(Time, ProcessId, const v1::Operation&, bool running) {
  ++operations_due_;
  if (!running) ++operations_skipped_;
}

void Summary::Called(Time, ProcessId process, const Call& call, std::string_view path) {
  in_flight_[{process, call.call}] = path;
}

void Summary::Answered(Time, ProcessId process, CallId call, const v1::Outcome& outcome) {
  const std::string& code = v1::Code_Name(outcome.code());
  ++calls_[code];
  const auto asked = in_flight_.extract({process, call});
  if (!asked.empty() && !asked.mapped().empty()) codes_[asked.mapped()].insert(code);
}

void Summary::Struck(Time, const Strike& strike) {
  const bool is_first = strikes_.emplace(strike.number, strike.skipped).second;  // a two-way fault strikes twice
  if (is_first && strike.skipped.empty()) ++faults_[v1::Fault::Kind_Name(strike.fault->kind())];
}

std::string Summary::WhyNever(int number) const {
  const v1::Fault& fault = plan_.fault(number);
  if (const auto strike = strikes_.find(static_cast<uint32_t>(number)); strike != strikes_.end()) return strike->second;
  const std::string trigger = fault.on().step() ? "a step" : fault.on().event() + fault.on().probe() + fault.on().message();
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

std::vector<std::string> Summary::NeverHappened(bool violated) const {
  std::vector<std::string> never = FailedPaths();
  for (int i = 0; i < plan_.fault_size(); ++i) {
    const auto strike = strikes_.find(static_cast<uint32_t>(i));
    if (strike == strikes_.end() ? violated : strike->second.empty()) continue;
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
