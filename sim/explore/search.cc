#include "sim/explore/search.h"

#include <algorithm>
#include <array>
#include <bit>
#include <deque>
#include <new>
#include <optional>

#include "core/base/keyed.h"
#include "sim/explore/key_set.h"
#include "sim/explore/transitions.h"

namespace bramah::sim::explore {
namespace {

constexpr uint32_t kAskEvery = 1'024;
constexpr uint64_t kStatesMax = UINT32_MAX - (1 << 24);

// By the numbers of Transitions.
struct GlobalState {
  std::array<uint32_t, kReplicasMax> replicas = {};
  std::array<uint32_t, kMessagesMax> network = {};
  uint32_t committed = 0;  // TermLog::digits
  uint32_t parent = 0;     // its place among the states
};

struct Edge {
  GlobalState to;
  uint64_t key;
  uint32_t replica;
  const Transition* transition;
};

class Searcher {
 public:
  Searcher(const Bounds& bounds, const SearchOptions& options)
      : bounds_(bounds), options_(options), table_(options.observer) {
    if (options.symmetry) renamings_ = bounds.scenario == Scenario::kMembership ? 2 : kRenamings.size();
  }

  SearchResult::End Run(SearchResult& result) {
    if (Execution(bounds_).finding().has_value()) return SearchResult::kViolation;
    GlobalState& start = states_.emplace_back();
    for (const Replica& replica : StartOf(bounds_)) start.replicas[replica.id() - 1] = table_.Add(replica);
    start.committed = static_cast<uint32_t>(CommittedAfter({}, SummaryIn(start, 1)).digits);
    seen_.Insert(KeyOf(start));
    uint64_t level_end = 1;
    for (uint32_t place = 0; place < states_.size(); ++place) {
      const bool deeper = place == level_end;
      if (deeper) {
        ++result.depth;
        level_end = states_.size();
      }
      if ((deeper || place % kAskEvery == 1) && options_.proceed && !options_.proceed(result)) return SearchResult::kStopped;
      if (states_.size() > kStatesMax) return SearchResult::kOutOfMemory;
      const std::optional<Edge> failing = Visit(place);
      result.states = states_.size();
      result.unexpanded = states_.size() - place - 1;
      result.transitions += edges_.size();
      result.real_steps = table_.real_steps();
      result.milestones = table_.milestones();
      if (failing.has_value())
        return Confirm(PathTo(*failing), result.counterexample) ? SearchResult::kViolation : SearchResult::kUnconfirmed;
    }
    return SearchResult::kComplete;
  }

 private:
  const Summary& SummaryIn(const GlobalState& state, uint32_t id) const { return table_.state(state.replicas[id - 1]).summary; }

  // Adds the new successors of a state. Returns an edge that breaks an invariant.
  std::optional<Edge> Visit(uint32_t place) {
    Expand(place);
    for (const Edge& edge : edges_) {
      std::array<const Summary*, kReplicasMax> summaries = {};
      for (uint32_t id = 1; id <= bounds_.replicas(); ++id) summaries[id - 1] = &SummaryIn(edge.to, id);
      const Cluster cluster(summaries.data(), bounds_.replicas());
      const bool crash = edge.transition->action.kind == Action::kCrash;
      if (edge.transition->fails || (!crash && CheckStep(cluster, edge.replica, SummaryIn(states_[place], edge.replica))))
        return edge;
      if (!seen_.Insert(edge.key)) continue;
      if (CheckState(cluster, {edge.to.committed})) return edge;
      states_.push_back(edge.to);
    }
    return std::nullopt;
  }

  // Fills `edges_`.
  void Expand(uint32_t place) {
    edges_.clear();
    GlobalState from = states_[place];
    from.parent = place;
    for (uint32_t id = 1; id <= bounds_.replicas(); ++id) {
      for (const Transition& transition : table_.ActionsOf(from.replicas[id - 1])) AddEdges(from, id, transition);
    }
    for (const uint32_t message : from.network) {
      const Envelope& envelope = table_.message(message).envelope;
      if (message == 0 || envelope.syncs > 0) continue;
      const Transition* const receipt = table_.ReceiptOf(from.replicas[envelope.to - 1], message);
      if (receipt != nullptr) AddEdges(from, envelope.to, *receipt);
    }
  }

  // Adds an edge for each way to fill the network. Fewer messages allow nothing more, because none has to arrive.
  void AddEdges(GlobalState state, uint32_t id, const Transition& transition) {
    state.replicas[id - 1] = transition.to;
    state.committed = static_cast<uint32_t>(CommittedAfter({state.committed}, SummaryIn(state, id)).digits);
    pool_.clear();
    const auto offer = [this](uint32_t message) {
      if (message != 0 && !std::ranges::contains(pool_, message)) pool_.push_back(message);
    };
    for (uint32_t i = 0; i < bounds_.messages; ++i) offer(MessageAfter(state.network[i], id, transition.action));
    for (const uint32_t message : transition.sent) offer(message);
    state.network = {};
    const int size = static_cast<int>(std::min<size_t>(pool_.size(), bounds_.messages));
    for (uint32_t subset = 0; subset < 1U << pool_.size(); ++subset) {
      if (std::popcount(subset) != size) continue;
      for (uint32_t rest = subset, i = 0; rest != 0; rest &= rest - 1) state.network[i++] = pool_[std::countr_zero(rest)];
      edges_.push_back({state, KeyOf(state), id, &transition});
      seen_.Prefetch(edges_.back().key);
    }
  }

  // What becomes of a message in a step of replica `id`; 0: it is gone.
  uint32_t MessageAfter(uint32_t message, uint32_t id, Action action) const {
    if (action == Action{Action::kReceive, message}) return bounds_.duplicates ? message : 0;
    const Transitions::Packet& packet = table_.message(message);
    if (packet.envelope.from != id || packet.envelope.syncs == 0) return message;
    if (action.kind == Action::kCrash) return 0;
    return action.kind == Action::kSync ? packet.after_sync : message;
  }

  uint64_t KeyOf(const GlobalState& state) const {
    Keys sums = {};
    const auto add = [&sums](const Keys& keys) {
      for (size_t i = 0; i < sums.size(); ++i) sums[i] += keys[i];
    };
    for (uint32_t i = 0; i < bounds_.replicas(); ++i) add(table_.state(state.replicas[i]).keys);
    for (uint32_t i = 0; i < bounds_.messages; ++i) add(table_.message(state.network[i]).keys);
    return Scramble(*std::min_element(sums.begin(), sums.begin() + renamings_) + state.committed);
  }

  // A state was added for the first edge of its parent that had its key.
  std::deque<Edge> PathTo(const Edge& last) {
    std::deque<Edge> path = {last};
    for (uint32_t place = last.to.parent; place != 0; place = states_[place].parent) {
      Expand(states_[place].parent);
      const uint64_t key = KeyOf(states_[place]);
      path.push_front(*std::find_if(edges_.begin(), edges_.end(), [key](const Edge& edge) { return edge.key == key; }));
    }
    return path;
  }

  // Takes the path in an Execution, and appends its `steps` there. Returns whether that ends with a finding.
  bool Confirm(const std::deque<Edge>& path, std::vector<Step>& steps) const {
    Execution execution(bounds_);
    for (const Edge& edge : path) {
      const Action action = edge.transition->action;
      const auto matches = [&](Step step) {
        if (action.kind != Action::kReceive || step.action.kind != Action::kReceive) return step == Step{edge.replica, action};
        return execution.messages()[step.action.number - 1].Key(kRenamings[0]) == table_.message(action.number).keys[0];
      };
      const std::vector<Step> choices = execution.Choices();
      const auto step = std::find_if(choices.rbegin(), choices.rend(), matches);
      if (step == choices.rend()) break;
      execution.Take(steps.emplace_back(*step));
    }
    return execution.finding().has_value();
  }

  const Bounds bounds_;
  const SearchOptions& options_;
  size_t renamings_ = 1;  // so many of kRenamings apply
  Transitions table_;
  std::deque<GlobalState> states_;  // in the order of discovery
  KeySet seen_;
  std::vector<Edge> edges_;
  std::vector<uint32_t> pool_;
};

}  // namespace

SearchResult Search(const Bounds& bounds, const SearchOptions& options) {
  SearchResult result;
  try {
    result.end = Searcher(bounds, options).Run(result);
  } catch (const std::bad_alloc&) {
    result.end = SearchResult::kOutOfMemory;
  }
  return result;
}

}  // namespace bramah::sim::explore
