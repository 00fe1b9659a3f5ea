// Transitions: numbers the distinct states of replicas and the distinct messages, and runs the real code once for each pair of a
// state and an input. A search takes each such pair thousands of times.
#ifndef BRAMAH_SIM_EXPLORE_TRANSITIONS_H_
#define BRAMAH_SIM_EXPLORE_TRANSITIONS_H_

#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "sim/explore/replica.h"

namespace bramah::sim::explore {

// A key for each of kRenamings.
using Keys = std::array<uint64_t, kRenamings.size()>;

struct Transition {
  Action action;
  uint32_t to = 0;
  bool fails = false;  // it has a finding, and leads nowhere
  std::vector<uint32_t> sent = {};
};

class Transitions {
 public:
  struct State {
    Keys keys;
    Summary summary;
    std::unique_ptr<const Replica> replica;  // the first with this key
    bool expanded = false;                   // `actions` is filled
    std::vector<Transition> actions = {};
    absl::btree_map<uint32_t, const Transition*> receipts = {};  // by message
  };
  struct Packet {
    Keys keys = {};
    Envelope envelope;
    uint32_t after_sync = 0;  // the same message with one sync less to wait for
  };

  explicit Transitions(StepObserver observer) : observer_(std::move(observer)) {}

  // Returns the number of its state.
  uint32_t Add(Replica replica);
  // ActionsOf and ReceiptOf leave out what changes nothing or exceeds the bounds. All references stay valid.
  const std::vector<Transition>& ActionsOf(uint32_t state);
  const Transition* ReceiptOf(uint32_t state, uint32_t message);

  const State& state(uint32_t number) const { return *states_[number]; }
  // Number 0 stands for no message.
  const Packet& message(uint32_t number) const { return messages_[number]; }
  uint64_t real_steps() const { return real_steps_; }
  uint32_t milestones() const { return milestones_; }

 private:
  uint32_t Add(const Envelope& envelope);
  std::optional<Transition> Run(uint32_t state, Action action);

  StepObserver observer_;
  std::vector<std::unique_ptr<State>> states_;
  std::deque<Packet> messages_ = std::deque<Packet>(1);
  std::deque<Transition> receipts_;
  absl::btree_map<uint64_t, uint32_t> state_by_key_;
  absl::btree_map<uint64_t, uint32_t> message_by_key_;
  uint64_t real_steps_ = 0;
  uint32_t milestones_ = 0;
};

}  // namespace bramah::sim::explore

#endif  // BRAMAH_SIM_EXPLORE_TRANSITIONS_H_
