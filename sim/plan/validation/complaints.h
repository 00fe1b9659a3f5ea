// Complaints: collects what is wrong with a plan, for the parts of ValidatePlan.
#ifndef BRAMAH_SIM_PLAN_VALIDATION_COMPLAINTS_H_
#define BRAMAH_SIM_PLAN_VALIDATION_COMPLAINTS_H_

#include <algorithm>
#include <cstdint>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "core/base/edit_distance.h"
#include "sim/plan/plan.h"

namespace bramah::sim {

inline bool HasFault(const v1::Plan& plan, v1::Fault::Kind kind) {
  return std::any_of(plan.fault().begin(), plan.fault().end(), [kind](const v1::Fault& fault) { return fault.kind() == kind; });
}

inline bool IsLock(v1::Operation::Kind kind) { return kind == v1::Operation::LOCK || kind == v1::Operation::TRY_LOCK; }

// Where a value stands in the plan: "network.loss_ppm", or "operation[7].path".
struct Field {
  Field(const char* whole) : name(whole) {}  // NOLINT: a plain name is a field
  Field(const char* of, int at, const char* what) : list(of), index(at), name(what) {}
  std::string Text() const { return list == nullptr ? name : absl::StrCat(list, "[", index, "]", name); }

  const char* list = nullptr;
  int index = 0;
  const char* name;
};

// Remembers the first complaint. Words are made only for a complaint: a plan has tens of thousands of values.
class Complaints {
 public:
  explicit Complaints(const v1::Plan& plan) : plan_(plan), has_strangers_(HasFault(plan, v1::Fault::STRANGER)) {}
  template <class... Words>
  void Need(bool good, const Field& field, const Words&... complaint) {
    if (!good && status_.ok()) status_ = absl::InvalidArgumentError(absl::StrCat(field.Text(), ": ", complaint...));
  }
  void Time(int64_t value, const Field& field) {
    Need(value >= 0 && value <= kTimeMax, field, value, " is not a time from 0 to ", kTimeMax, " ns");
  }
  void Range(int64_t low, int64_t high, const Field& low_field, const Field& high_field) {
    Time(low, low_field);
    Time(high, high_field);
    Need(low <= high, high_field, high, " is less than the minimum ", low, high == 0 ? "; set it too" : "");
  }
  void Share(uint64_t ppm, const Field& field) { Need(ppm <= 1'000'000, field, ppm, " is more than 1000000 parts per million"); }
  void Most(uint64_t value, uint64_t limit, const Field& field) { Need(value <= limit, field, value, " is more than ", limit); }
  // "r1" .. "rN", and "c1" .. "cM" if clients may be named; "r*", "c*" if groups may be.
  void Process(const std::string& name, bool clients, bool groups, const Field& field, bool strangers = false) {
    if (groups && (name == "r*" || name == "c*")) return;
    uint64_t number = 0;
    bool digits = name.size() > 1 && name.size() <= 6 && name[1] != '0';
    for (size_t i = 1; i < name.size() && digits; ++i) {
      digits = name[i] >= '0' && name[i] <= '9';
      number = number * 10 + static_cast<uint64_t>(name[i] - '0');
    }
    const bool replica = name[0] == 'r' || (name[0] == 's' && strangers && has_strangers_);
    const bool known =
        digits && ((replica && number <= plan_.replicas()) || (clients && name[0] == 'c' && number <= plan_.clients()));
    if (known) return;
    const std::string others = clients && plan_.clients() > 0 ? absl::StrCat(", c1 to c", plan_.clients()) : "";
    const std::string choices = absl::StrCat("r1 to r", plan_.replicas(), others, groups ? ", r*, c*, master, follower" : "");
    Need(false, field, "unknown process \"", name, "\" (here: ", choices, ")");
  }
  void Name(const std::string& name, const char* what, const std::vector<std::string>& known, const Field& field) {
    if (std::ranges::contains(known, name)) return;
    Need(false, field, "unknown ", what, " \"", name, "\"; the nearest is \"", NearestName(name, known), "\"");
  }

  const absl::Status& status() const { return status_; }

 private:
  const v1::Plan& plan_;
  bool has_strangers_;
  absl::Status status_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_VALIDATION_COMPLAINTS_H_
