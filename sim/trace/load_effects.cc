#include "sim/trace/load_effects.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// Whether a fault or the client's patience has ended a call that the cell has not refused.
bool IsInterruption(v1::Code code) {
  return code == v1::SESSION_EXPIRED || code == v1::SESSION_CLOSING || code == v1::JEOPARDY || code == v1::TIMED_OUT ||
         code == v1::CANCELLED;
}

}  // namespace

LoadEffects::Identity LoadEffects::IdentityOf(const v1::Operation& operation) {
  return {operation.kind(), operation.client(), operation.path(), operation.at_ns()};
}

void LoadEffects::Began(Time at, const v1::Operation& operation) {
  if (!IsLoop(operation)) not_refused_.insert(IdentityOf(operation));
  if (!HasSingleResult(operation.kind())) Ended(at, operation, v1::OK);
}

void LoadEffects::Ended(Time at, const v1::Operation& operation, v1::Code code) {
  if (code != v1::OK) {
    if (operation.expect().empty() && !IsInterruption(code)) not_refused_.extract(IdentityOf(operation));
  } else if (operation.has_first_path()) {
    if (at <= operation.repeat_until_ns()) created_.insert(operation.path());
  } else if (at <= duration_) {
    Period& period = succeeded_[{operation.kind(), operation.path()}];
    period = {std::min<Time>(period.first, operation.at_ns()), std::max<Time>(period.last, operation.at_ns())};
  }
}

bool LoadEffects::HasSucceeded(v1::Operation::Kind kind, const std::string& stem, Period period) const {
  for (auto at = succeeded_.lower_bound({kind, stem}); at != succeeded_.end(); ++at) {
    const auto& [target, began] = *at;
    if (target.first != kind || !target.second.starts_with(stem)) break;
    const bool is_numbered = target.second.find_first_not_of("0123456789", stem.size()) == std::string::npos;
    if (is_numbered && began.first <= period.last && began.last >= period.first) return true;
  }
  return false;
}

bool LoadEffects::HasCreatedFiles(const v1::Workload& workload) const {
  for (uint32_t file = 0; file < std::max(1U, workload.paths()); ++file) {
    if (!created_.contains(absl::StrCat("/", workload.prefix(), file))) return false;
  }
  return true;
}

bool LoadEffects::HasEffect(const v1::Operation& operation) const {
  if (!IsLoop(operation)) return not_refused_.contains(IdentityOf(operation));
  if (operation.has_first_path()) return created_.contains(absl::StrCat(operation.path(), operation.first_path()));
  return HasSucceeded(operation.kind(), operation.path(), {operation.at_ns(), operation.repeat_until_ns()});
}

std::vector<std::string> LoadEffects::IdlePartsOf(const v1::Plan& written) const {
  std::vector<std::string> parts;
  for (int i = 0; i < written.workload_size(); ++i) {
    const v1::Workload& workload = written.workload(i);
    const std::string stem = NamesNode(workload.kind()) ? "/" + workload.prefix() : "";
    if (!HasSucceeded(workload.kind(), stem, {workload.since_ns(), EndOf(written, workload)})) {
      parts.push_back(absl::StrCat("workload[", i, "], ", v1::Operation::Kind_Name(workload.kind())));
    }
    if (workload.create_files() && !HasCreatedFiles(workload)) {
      parts.push_back(absl::StrCat("workload[", i, "].create_files, which did not finish before 'since'"));
    }
  }
  for (int i = 0; i < written.operation_size(); ++i) {
    const v1::Operation& operation = written.operation(i);
    if (HasEffect(operation)) continue;
    const std::string of_path = operation.path().empty() ? "" : " of " + operation.path();
    parts.push_back(absl::StrCat("operation[", i, "], ", v1::Operation::Kind_Name(operation.kind()), of_path));
  }
  return parts;
}

}  // namespace bramah::sim
