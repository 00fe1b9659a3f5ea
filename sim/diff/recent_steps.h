// RecentSteps: keeps the latest steps of a trace, and finds the earlier step that caused a given one. A step causes another by
// sending a message, arming a timer, beginning a disk write or dialling. A trace does not record these links, so they are found
// by matching the input of a step with the effects of earlier ones.
#ifndef BRAMAH_SIM_DIFF_RECENT_STEPS_H_
#define BRAMAH_SIM_DIFF_RECENT_STEPS_H_

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/diff/trace_reader.h"

namespace bramah::sim {

// A step of a trace as text for people. The texts of its input and effects are those of PartText, whatever order the
// keys have in the trace.
struct TracedStep {
  uint64_t number = 0;  // The position in the trace, from 1.
  Time at = 0;
  std::string process;
  std::string input;
  std::vector<std::string> effects;
};

// REQUIRES: `step` has the form that TraceReader::step promises.
TracedStep TracedStepOf(uint64_t number, const nlohmann::ordered_json& step);

// A step that has caused a later one.
struct StepCause {
  TracedStep step;
  // The position in `step.effects` of the effect that became the input of the later step.
  size_t effect = 0;
  // False if an earlier step has sent an equal message whose sender and receiver fit as well. A trace does not say which of the
  // two arrived.
  bool certain = false;
};

class RecentSteps {
 public:
  // Keeps at most `bytes_max` bytes of lines, and forgets older steps.
  explicit RecentSteps(size_t bytes_max) : bytes_max_(bytes_max) {}

  // Keeps the present step of `trace`. Call Add for each step in order.
  void Add(const TraceReader& trace);
  // Returns the cause of `step`, which would be added next, then the cause of that, and so on: at most `levels`. The list ends at
  // an input without a cause in the trace, such as a call, or at one whose cause was forgotten.
  std::vector<StepCause> CausesOf(const nlohmann::ordered_json& step, size_t levels) const;

 private:
  // What is needed to match an effect with the input that it becomes.
  struct Link {
    // A hash that is equal for the effect and the input. 0 if the part has no such partner.
    uint64_t key = 0;
    // For a message: the process at the other end of the connection, according to its handshake. Empty if that is not known.
    std::string peer = {};
    // Whether the part is a message. Equal messages may be lost or overtake each other.
    bool is_message = false;
  };
  // A step that has not been forgotten.
  struct Kept {
    std::string line;  // as it stands in the trace
    std::string process;
    Link input;
    std::vector<Link> effects;
  };
  // An effect that may have become a given input.
  struct Match {
    size_t step = 0;    // the position in kept_
    size_t effect = 0;  // the position in Kept::effects
    int rank = 0;       // how many of the two ends name each other as their peer
    bool certain = false;
  };

  // Returns the link of `part`, which is the input of a step of `process` or one of its effects.
  Link LinkOf(const std::string& process, const nlohmann::ordered_json& part) const;
  // Returns the effect, among those of the first `steps` of kept_, that most probably became `input` of `process`.
  std::optional<Match> FindCause(const std::string& process, const Link& input, size_t steps) const;

  size_t bytes_max_;
  size_t bytes_ = 0;        // The size of the lines in kept_.
  uint64_t forgotten_ = 0;  // The number of steps before the first in kept_.
  std::deque<Kept> kept_;
  // The peer of each open connection, by process and connection.
  std::map<std::string, std::map<std::string, std::string>> peers_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_DIFF_RECENT_STEPS_H_
