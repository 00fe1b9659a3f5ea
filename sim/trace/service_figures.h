// ServiceFigures: measures the reads and writes that a user's service records in its SimulatedHistory, and collects the marks
// that it passes.
#ifndef BRAMAH_SIM_TRACE_SERVICE_FIGURES_H_
#define BRAMAH_SIM_TRACE_SERVICE_FIGURES_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "sim/base/measures.h"
#include "sim/trace/measured_period.h"
#include "sim/world/observer.h"

namespace bramah::sim {

class ServiceFigures : public Observer {
 public:
  // `period` outlives this object.
  explicit ServiceFigures(const MeasuredPeriod& period) : period_(period) {}

  // Adds nothing unless the service has recorded an operation. Otherwise:
  // - The times "service_read" and "service_write" are of the operations that begin in the period, even if they end later.
  // - The count "service_unanswered" is of those that begin in it and never end.
  // - The count "service_completed" is of those that end in it.
  void AddTo(Measures& measures) const;
  // Returns the marks that were passed, without the built-in ones.
  const std::set<std::string, std::less<>>& marks() const { return marks_; }

  void ServiceDid(Time at, ProcessId process, const std::string& what) override;
  void Marked(Time at, ProcessId process, std::string_view mark) override;

 private:
  struct Operation {
    Time from = 0;
    Time to = kNever;
    bool reads = false;
  };

  const MeasuredPeriod& period_;
  std::map<uint64_t, Operation> operations_;  // By number.
  std::set<std::string, std::less<>> marks_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_SERVICE_FIGURES_H_
