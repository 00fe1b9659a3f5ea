// Trials: chooses the few steps of a run after which a replica is copied for a trial (trial.h).
#ifndef BRAMAH_SIM_RUN_TRIALS_TRIALS_H_
#define BRAMAH_SIM_RUN_TRIALS_TRIALS_H_

#include <array>
#include <optional>
#include <vector>

#include "sim/check/step.h"
#include "sim/plan/streams.h"
#include "sim/run/nodes.h"
#include "sim/run/trials/trial.h"

namespace bramah::sim {

class Trials final : public Observer {
 public:
  // All three outlive it.
  Trials(World& world, Nodes& nodes, Reporter* reporter);

  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;

 private:
  enum Occasion : uint8_t { kFollowed, kAnswered, kWroteLog, kShortenedLog, kSentChunk, kLags, kProposed, kDialled, kOccasions };
  // This describes a replica's log after its previous step.
  struct Seen {
    LogIndex last;
    LogIndex durable;
    bool shortened = false;  // Entries were removed, and the rest is not written yet.
  };

  // Returns the occasion that the step offers, if a trial of that kind is due.
  std::optional<Occasion> DueIn(Time at, ProcessId process, const Input& input, const Effects& effects, const Seen& seen) const;
  // Returns a trial on a copy of the replica.
  ReplicaTrial Copy(Time at, ProcessId process, const Node& node, const Input& input, Dice& dice);

  World& world_;
  Nodes& nodes_;
  Reporter* reporter_;
  Dice dice_;
  Dice upsets_;  // The long trials draw from this one, so that a change to them moves no other trial.
  Dice dials_;   // This one serves the trials of certificates likewise.
  std::array<Time, kOccasions> due_ = {};
  std::vector<Seen> seen_;
  Effects out_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_TRIALS_TRIALS_H_
