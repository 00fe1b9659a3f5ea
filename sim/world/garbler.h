// Garbler: the GARBLE faults that are due at one replica. Each changes one input on its way into the process.
#ifndef BRAMAH_SIM_WORLD_GARBLER_H_
#define BRAMAH_SIM_WORLD_GARBLER_H_

#include <bitset>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "core/api/files.h"
#include "core/api/step.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

class Garbler {
 public:
  void Arm(v1::Fault::Input input) { due_.set(input); }
  void Clear() { due_.reset(); }
  bool armed() const { return due_.any(); }
  // The replica has halted because its state seems to differ. Returns whether garbled digests explain that, and ends their fault.
  bool ExplainDivergence();
  // Whether the replica has misread the digests of a majority of `members`. It is then right to halt.
  bool HasMisreadMajorityOf(const v1::Configuration& members) const;

  // Each returns whether the replica has to reject its argument now. A changed message is valid until the next call.
  bool Garble(ReplicaId sender, Message& message);
  bool Garble(const v1::Hello*& hello);
  // `last`: the last operation of the batch that has read them.
  bool Garble(const FileOp& last, std::vector<Blob>& reads);
  // Returns the input that was changed since the last call, if any.
  std::optional<v1::Fault::Input> TakeGarbled() { return std::exchange(garbled_, std::nullopt); }

 private:
  // Returns whether it was due.
  bool Disarm(v1::Fault::Input input);

  std::bitset<v1::Fault::Input_ARRAYSIZE> due_;
  std::optional<v1::Fault::Input> garbled_;
  std::set<ReplicaId> misread_;  // whose digests were garbled
  v1::StateDigest state_;
  v1::AppendReply reply_;
  v1::Hello hello_;
  v1::Relay relay_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_GARBLER_H_
