// The steps of a run for programs and for people. Renders only; whether anybody listens changes nothing in a run.
#ifndef BRAMAH_SIM_TRACE_TRACE_H_
#define BRAMAH_SIM_TRACE_TRACE_H_

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "sim/app/service.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// Writes a run as lines of JSON, which sim/trace/format.md describes. Call Begin, Add for each step, and Finish.
class TraceWriter {
 public:
  // `write` gets each line without its line feed. It gets a step only when the next one is added, because the last has a mark.
  explicit TraceWriter(std::function<void(const std::string&)> write) : write_(std::move(write)) {}

  // Writes the header: what is run, and by which `version` of the program.
  void Begin(const v1::Plan& plan, const std::string& version);
  void Add(Time at, std::string_view process, const Input& input, const Effects& effects);
  void Add(Time at, std::string_view process, const ServiceStep& step);
  // Writes the latest step. It is marked as the last if the run is `whole`, and was not stopped from outside.
  void Finish(bool whole);

 private:
  void AddLine(std::string line);

  std::function<void(const std::string&)> write_;
  std::string latest_;
  uint64_t steps_ = 0;
};

// A step for people: a line for the input and one for each effect, of a few hundred characters at most.
struct StepText {
  std::string input;
  std::vector<std::string> effects;
};
StepText DescribeStep(const Input& input, const Effects& effects);
StepText DescribeStep(const ServiceStep& step);

// "election"
const char* TimerName(TimerId timer);

// The kind of a message, the name of a timer, or one word for another input.
std::string InputName(const Input& input);
// "service message"
std::string InputName(const ServiceInput& input);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_TRACE_H_
