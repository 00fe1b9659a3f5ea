// LoadEffects: which operations and workloads of a written plan have had an effect in a run.
//
// An operation has had one if it began, and either was not refused or expects its result. A workload has had one if one of its
// operations succeeded within the plan's duration. An operation without a single result succeeds when it begins.
#ifndef BRAMAH_SIM_TRACE_LOAD_EFFECTS_H_
#define BRAMAH_SIM_TRACE_LOAD_EFFECTS_H_

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

class LoadEffects {
 public:
  explicit LoadEffects(Duration duration = 0) : duration_(duration) {}

  // These take the operations of the expanded plan.
  void Began(Time at, const v1::Operation& operation);
  void Ended(Time at, const v1::Operation& operation, v1::Code code);

  // Names the parts of `written` without effect. A part has the same name with every seed.
  std::vector<std::string> IdlePartsOf(const v1::Plan& written) const;

 private:
  // An operation's kind, client, path and time.
  using Identity = std::tuple<v1::Operation::Kind, std::string, std::string, Time>;
  // An operation's kind and path.
  using Target = std::pair<v1::Operation::Kind, std::string>;
  struct Period {
    Time first = kNever;
    Time last = 0;
  };

  static Identity IdentityOf(const v1::Operation& operation);
  // Whether an operation of this kind that began in `period` has succeeded, on a path that is `stem` and an optional number.
  bool HasSucceeded(v1::Operation::Kind kind, const std::string& stem, Period period) const;
  bool HasCreatedFiles(const v1::Workload& workload) const;
  bool HasEffect(const v1::Operation& operation) const;

  Duration duration_;
  std::multiset<Identity> not_refused_; // The operations that have begun, except loops.
  std::map<Target, Period> succeeded_;  // When the successful operations began.
  std::set<std::string> created_;       // The files that were created in time for their workload.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_LOAD_EFFECTS_H_
