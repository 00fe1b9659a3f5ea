// The actions that a replica can take in the exhaustive search (docs/explore.md), and their results. Users of the search need
// only these types, and so do not have to include Raft.
#ifndef BRAMAH_SIM_EXPLORE_ACTION_H_
#define BRAMAH_SIM_EXPLORE_ACTION_H_

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "sim/explore/invariants.h"

namespace bramah::sim::explore {

class Replica;

// One step of one replica.
struct Action {
  enum Kind : uint8_t {
    kTimeout,   // The election timer fires, or the heartbeat timer of a leader.
    kPropose,   // The leader appends an entry.
    kStepDown,  // The leader finds that no quorum responds.
    kSync,      // The write of the vote and the log completes.
    kSave,      // The write of a snapshot completes.
    kSnapshot,  // The replica begins to save a snapshot at its commit index.
    kReplace,   // The leader adds r4 as a learner.
    kTransfer,  // The leader hands over to the replica `number`.
    kCrash,     // The machine loses power and recovers. `number` selects one of Drive::PowerLosses.
    kReceive,   // A message arrives. `number` is the one that the caller has given to the message.
  };
  // The name of each Kind on the command line.
  static constexpr std::array<std::string_view, 10> kNames = {"timeout",  "propose", "step-down", "sync",  "save",
                                                              "snapshot", "replace", "transfer",  "crash", "receive"};
  Kind kind = kTimeout;
  uint32_t number = 0;  // The argument of `kind`, if it has one.

  bool has_number() const { return kind == kTransfer || kind == kCrash || kind == kReceive; }
  friend bool operator==(Action, Action) = default;
};

// A message between two replicas.
struct Envelope {
  uint32_t from = 0;  // the id of the sender
  uint32_t to = 0;    // the id of the receiver
  MessageKind kind = MessageKind::kNone;
  std::shared_ptr<const google::protobuf::Message> body;
  // How many kSync actions of the sender must come before the message leaves. Until then, a crash of the sender loses it.
  uint32_t syncs = 0;

  // Returns a hash of all fields, with the sender and the receiver renamed by `names`.
  uint64_t Key(const Renaming& names) const;
};

// Events that a search reports having reached. Finding no violation means little if, say, no leader was ever elected.
enum Milestone : uint8_t { kElected, kCommitted, kTruncated, kInstalled, kTransferred, kReplaced };
inline constexpr std::array<std::string_view, 6> kMilestoneNames = {"election",         "commit",   "log truncation",
                                                                    "snapshot install", "transfer", "replacement"};

// What an action has led to.
struct StepResult {
  std::vector<Envelope> sent;
  // The bit `1 << milestone` for each Milestone that the step has reached.
  uint32_t milestones = 0;
  // The violation that the step has shown, if any. The replica must not be used after one.
  std::optional<Finding> finding;
};

// Sees the result of each real step that stays within the bounds.
using StepObserver = std::function<void(const Replica&, const StepResult&)>;

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_ACTION_H_
