// Execution: one sequence of steps from the start of a scenario. It merges no states, so it also confirms a counterexample.
#ifndef BRAMAH_SIM_EXPLORE_EXECUTION_H_
#define BRAMAH_SIM_EXPLORE_EXECUTION_H_

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/explore/action.h"

namespace bramah::sim::explore {

struct Step {
  uint32_t replica = 0;
  Action action;  // messages are numbered from 1, in the order of sending

  // "r1:timeout", "r2:receive:3".
  std::string Text() const;
  friend bool operator==(Step, Step) = default;
};

class Execution {
 public:
  // Of `bounds`, only the scenario and the disk count. Any message that has left may arrive, any number of times.
  explicit Execution(const Bounds& bounds);
  Execution(const Execution& other);
  ~Execution();

  // The steps that can come next; none after a finding, or beyond kTermsMax or kEntriesMax.
  std::vector<Step> Choices() const;
  // REQUIRES: it is one of those.
  void Take(Step step);

  const std::vector<Replica>& replicas() const { return replicas_; }
  // Returns the state of the replica with this id.
  const Summary& SummaryOf(uint32_t id) const;
  // All that were sent; number N is at N - 1.
  const std::vector<Envelope>& messages() const { return messages_; }
  const std::optional<Finding>& finding() const { return finding_; }

 private:
  std::vector<Replica> replicas_;
  std::vector<Envelope> messages_;
  TermLog committed_;
  std::optional<Finding> finding_;
};

// The replicas with which a scenario starts, in order. Except in kElection, r1 leads term 1 and has committed two entries.
std::vector<Replica> StartOf(const Bounds& bounds);

// "append after index 1 of term 1: ...".
std::string Describe(const Envelope& envelope);

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_EXECUTION_H_
