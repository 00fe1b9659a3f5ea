// What a replica of the search can do, and what comes of it. Users of the search need only these, and so do not include Raft.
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

// docs/explore.md explains each.
struct Action {
  enum Kind : uint8_t { kTimeout, kPropose, kStepDown, kSync, kSave, kSnapshot, kReplace, kTransfer, kCrash, kReceive };
  static constexpr std::array<std::string_view, 10> kNames = {"timeout",  "propose", "step-down", "sync",  "save",
                                                              "snapshot", "replace", "transfer",  "crash", "receive"};
  Kind kind = kTimeout;
  uint32_t number = 0;  // kTransfer: the successor; kCrash: which of Drive::PowerLosses; kReceive: the caller's for the message

  bool has_number() const { return kind >= kTransfer; }
  friend bool operator==(Action, Action) = default;
};

struct Envelope {
  uint32_t from = 0;
  uint32_t to = 0;
  MessageKind kind = MessageKind::kNone;
  std::shared_ptr<const google::protobuf::Message> body;
  uint32_t syncs = 0;  // so many kSync of the sender must come before it leaves; a crash loses it until then

  uint64_t Key(const Renaming& names) const;
};

// What a search should get to, so that its verdict means something.
enum Milestone : uint8_t { kElected, kCommitted, kTruncated, kInstalled, kTransferred, kReplaced };
inline constexpr std::array<std::string_view, 6> kMilestoneNames = {"election",         "commit",   "log truncation",
                                                                    "snapshot install", "transfer", "replacement"};

struct StepResult {
  std::vector<Envelope> sent;
  uint32_t milestones = 0;         // a bit for each
  std::optional<Finding> finding;  // the replica is unusable then
};

// Sees the result of each real step that stays within the bounds.
using StepObserver = std::function<void(const Replica&, const StepResult&)>;

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_ACTION_H_
