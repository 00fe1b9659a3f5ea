#include "sim/plan/marks.h"

#include <iterator>

#include "sim/plan/validation/complaints.h"

namespace bramah::sim {

absl::Status CheckMarks(const v1::Plan& plan, const std::vector<std::string>& declared) {
  std::vector<std::string> known = declared;
  known.insert(known.end(), std::begin(kBuiltInMarks), std::end(kBuiltInMarks));
  Complaints bad(plan);
  const auto check = [&](const std::string& mark, const Field& field) {
    if (!mark.empty()) bad.Name(mark, "mark", known, field);
  };
  for (int i = 0; i < plan.fault_size(); ++i) check(plan.fault(i).on().mark(), {"fault", i, ".on.mark"});
  for (int i = 0; i < plan.operation_size(); ++i) check(plan.operation(i).on().mark(), {"operation", i, ".on.mark"});
  for (int i = 0; i < plan.expect_size(); ++i) {
    check(plan.expect(i).mark(), {"expect", i, ".mark"});
    check(plan.expect(i).on().mark(), {"expect", i, ".on.mark"});
  }
  return bad.status();
}

}  // namespace bramah::sim
