#include "sim/explore/transitions.h"

#include <optional>

namespace bramah::sim::explore {
namespace {

template <class T>
Keys KeysOf(const T& value) {
  Keys keys;
  for (size_t i = 0; i < keys.size(); ++i) keys[i] = value.Key(kRenamings[i]);
  return keys;
}

}  // namespace

uint32_t Transitions::Add(Replica replica) {
  const auto [at, added] = state_by_key_.try_emplace(replica.Key(kRenamings[0]), states_.size());
  if (added) {
    auto kept = std::make_unique<const Replica>(std::move(replica));
    states_.push_back(std::make_unique<State>(State{KeysOf(*kept), kept->summary(), nullptr}));
    states_.back()->replica = std::move(kept);
  }
  return at->second;
}

uint32_t Transitions::Add(const Envelope& envelope) {
  const auto [at, added] = message_by_key_.try_emplace(envelope.Key(kRenamings[0]), messages_.size());
  const uint32_t number = at->second;
  if (!added) return number;
  Packet& packet = messages_.emplace_back(Packet{KeysOf(envelope), envelope, number});
  if (envelope.syncs > 0) packet.after_sync = Add({envelope.from, envelope.to, envelope.kind, envelope.body, envelope.syncs - 1});
  return number;
}

const std::vector<Transition>& Transitions::ActionsOf(uint32_t state) {
  State& from = *states_[state];
  if (from.expanded) return from.actions;
  from.expanded = true;
  for (const Action action : from.replica->Actions()) {
    if (std::optional<Transition> transition = Run(state, action)) from.actions.push_back(*std::move(transition));
  }
  return from.actions;
}

const Transition* Transitions::ReceiptOf(uint32_t state, uint32_t message) {
  const auto [at, added] = states_[state]->receipts.try_emplace(message, nullptr);
  if (!added) return at->second;
  if (std::optional<Transition> transition = Run(state, {Action::kReceive, message}))
    at->second = &receipts_.emplace_back(*std::move(transition));
  return at->second;
}

std::optional<Transition> Transitions::Run(uint32_t state, Action action) {
  ++real_steps_;
  Replica replica = *states_[state]->replica;
  const StepResult result =
      action.kind == Action::kReceive ? replica.Receive(messages_[action.number].envelope) : replica.Do(action);
  if (result.finding.has_value()) return Transition{action, state, /*fails=*/true};
  if (!replica.within_bounds()) return std::nullopt;
  if (observer_ != nullptr) observer_(replica, result);
  milestones_ |= result.milestones;
  Transition transition{action, Add(std::move(replica))};
  for (const Envelope& envelope : result.sent) transition.sent.push_back(Add(envelope));
  if (transition.to == state && transition.sent.empty()) return std::nullopt;
  return transition;
}

}  // namespace bramah::sim::explore
