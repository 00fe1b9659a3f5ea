#include "sim/shrink/shrinker.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "core/base/hash.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// How finely a list is divided, and how many seeds are tried per candidate. Large parts first, with patience: most of a large
// plan is ballast, but leaving any of it out changes what happens, and a single run would too often miss the failure. Looking at
// single items pays when few are left.
struct Level {
  size_t parts;
  uint32_t seeds;
};
constexpr size_t kSingle = SIZE_MAX;
constexpr Level kLevels[] = {{8, 4}, {32, 3}, {kSingle, 1}, {kSingle, 4}, {kSingle, 8}};
constexpr Duration kRunCost = kSecond;  // what a run costs however short it is: starting up, and the liveness phase
constexpr int kGapsMost = 24;  // longest pauses that are shortened

std::vector<int> Without(const std::vector<int>& all, size_t first, size_t count) {
  std::vector<int> rest(all.begin(), all.begin() + static_cast<std::ptrdiff_t>(first));
  rest.insert(rest.end(), all.begin() + static_cast<std::ptrdiff_t>(std::min(all.size(), first + count)), all.end());
  return rest;
}

const google::protobuf::FieldDescriptor& ListNumbered(int number) { return *v1::Plan::descriptor()->FindFieldByNumber(number); }

// Everything that a pass can drop.
uint32_t CountParts(const v1::Plan& plan) {
  uint32_t parts = plan.replicas() + plan.clients() + plan.proxies() + plan.other_cells();
  for (const auto* list : ListsOfPlan()) parts += static_cast<uint32_t>(plan.GetReflection()->FieldSize(plan, list));
  return parts;
}

}  // namespace

uint32_t CountItems(const v1::Plan& plan) {
  if (plan.workload_size() > 0) return CountItems(Expand(plan));
  int items = plan.fault_size() + plan.operation_size();
  for (const v1::Clock& clock : plan.clock()) items += clock.drift_ppm() != 0 ? 1 : 0;
  return static_cast<uint32_t>(items) + plan.clients();
}

Shrinker::Shrinker(Runner run, const std::string& checker, const ShrinkOptions& options)
    : run_(std::move(run)), checker_(checker), options_(options) {}

ShrinkResult Shrinker::Shrink(const v1::Plan& plan) {
  best_ = plan;
  ShrinkResult result;
  result.checker = checker_;
  result.items_before = CountItems(plan);
  if (TryOnce(plan)) {
    seeds_ = kLevels[0].seeds;
    CutDuration();
    for (const Level& level : kLevels) {
      parts_ = level.parts;
      seeds_ = level.seeds;
      // Calm weather first: the fewer draws decide, the steadier is what follows.
      Apply(WeatherEdits());
      while (DropAll()) {
      }
    }
    steps_in_vain_ = 0;
    Polish();
  }
  result.plan = best_;
  result.end = end_;
  result.runs = runs_;
  result.items_after = CountItems(best_);
  return result;
}

bool Shrinker::Stops() {
  if (options_.interrupted != nullptr && options_.interrupted()) {
    end_ = ShrinkEnd::kInterrupted;
  } else if (spent_ >= options_.budget) {
    end_ = ShrinkEnd::kBudget;
  } else if (steps_in_vain_ >= options_.patience) {
    end_ = ShrinkEnd::kStalled;
  } else {
    return false;
  }
  return true;
}

bool Shrinker::DropAll() {
  const uint32_t before = CountParts(best_);
  DropGroups();
  DropItems();
  CutDuration();
  Apply(SettingEdits(best_, /*knobs=*/false));
  return CountParts(best_) < before;
}

// A setting that is cleared may free an item, and the other way round.
void Shrinker::Polish() {
  seeds_ = 1;
  Apply(SettingEdits(best_, /*knobs=*/true));
  CloseGaps();
  Apply(DetailEdits(best_));
  do {
    CutDuration();
    DropItems();
  } while (Apply(SettingEdits(best_, /*knobs=*/true)));
}

bool Shrinker::TryOnce(const v1::Plan& candidate) {
  const uint64_t hash = Hash64(candidate.SerializeAsString());
  if (tried_.contains(hash) || !ValidatePlan(candidate).ok() || Stops()) return false;
  tried_.insert(hash);
  ++runs_;
  const std::optional<Failure> failure = run_(candidate);
  spent_ += kRunCost + std::min<Time>(failure.has_value() ? failure->at : kNever, candidate.duration_ns());
  const bool fails = failure.has_value() && failure->checker == checker_;
  if (fails) {
    best_ = candidate;
    failure_ = *failure;
  }
  steps_in_vain_ = fails ? 0 : steps_in_vain_ + failure_.steps;
  if (options_.progress != nullptr) options_.progress(runs_, CountItems(best_));
  return fails;
}

bool Shrinker::Try(const v1::Plan& candidate) {
  v1::Plan plan = candidate;
  const uint64_t seed = best_.seed();
  for (uint32_t i = 0; i < seeds_; ++i) {
    plan.set_seed(seed + i);
    if (TryOnce(plan)) return true;
  }
  return false;
}

void Shrinker::Drop(int count, const std::function<v1::Plan(const std::vector<int>&)>& keep) {
  std::vector<int> kept(static_cast<size_t>(count));
  std::iota(kept.begin(), kept.end(), 0);
  const size_t finest = std::max<size_t>(1, kept.size() / parts_);
  for (size_t chunk = std::max<size_t>(1, kept.size() / 2); chunk >= finest && !Stops(); chunk /= 2) {
    // From the end: what comes late is most likely not needed.
    for (size_t end = kept.size(); end > 0 && !Stops();) {
      const size_t first = end > chunk ? end - chunk : 0;
      std::vector<int> rest = Without(kept, first, end - first);
      if (Try(keep(rest))) kept = std::move(rest);
      end = first;
    }
  }
}

void Shrinker::DropFrom(const google::protobuf::FieldDescriptor& list) {
  const v1::Plan all = best_;
  Drop(all.GetReflection()->FieldSize(all, &list), [&](const std::vector<int>& kept) { return KeepItems(all, list, kept); });
}

// Faults first, because most processes are needed only for them.
void Shrinker::DropItems() {
  DropFrom(ListNumbered(v1::Plan::kFaultFieldNumber));
  DropSpares();
  DropFounders();
  DropClients();
  for (const google::protobuf::FieldDescriptor* list : ListsOfPlan()) {
    if (list->number() != v1::Plan::kFaultFieldNumber) DropFrom(*list);
  }
  DropClients();
}

// All faults or operations of a kind at once: a fraction of the runs that halving would take.
void Shrinker::DropGroups() {
  const auto drop_kind = [this](const auto& items, int list, int kind) {
    std::vector<int> kept;
    for (int i = 0; i < items.size(); ++i) {
      if (items[i].kind() != kind) kept.push_back(i);
    }
    if (static_cast<int>(kept.size()) < items.size()) Try(KeepItems(best_, ListNumbered(list), kept));
  };
  for (int kind = 1; kind <= v1::Fault::Kind_MAX; ++kind) drop_kind(best_.fault(), v1::Plan::kFaultFieldNumber, kind);
  for (int kind = 1; kind <= v1::Operation::Kind_MAX; ++kind) drop_kind(best_.operation(), v1::Plan::kOperationFieldNumber, kind);
}

void Shrinker::DropClients() {
  // The number of a service's process is its role, and the others count on it.
  if (options_.keep_clients || options_.run.application != nullptr) return;
  const v1::Plan all = best_;
  Drop(static_cast<int>(all.clients()), [&](const std::vector<int>& kept) {
    std::vector<uint32_t> numbers;
    for (const int i : kept) numbers.push_back(static_cast<uint32_t>(i) + 1);
    return KeepClients(all, numbers);
  });
}

void Shrinker::DropSpares() {
  if (options_.keep_replicas) return;
  const v1::Plan all = best_;
  Drop(static_cast<int>(all.replicas() - FoundersOf(all)), [&](const std::vector<int>& kept) {
    std::vector<uint32_t> numbers(FoundersOf(all));
    std::iota(numbers.begin(), numbers.end(), 1);
    for (const int i : kept) numbers.push_back(FoundersOf(all) + static_cast<uint32_t>(i) + 1);
    return KeepReplicas(all, numbers);
  });
}

// Cells have odd sizes, so an odd number of founders loses a pair, and an even number one.
void Shrinker::DropFounders() {
  bool smaller = !options_.keep_replicas;
  while (smaller && FoundersOf(best_) > 1) {
    smaller = false;
    const uint32_t founders = FoundersOf(best_);
    for (uint32_t second = founders; second > 0 && !smaller; --second) {
      for (uint32_t first = second; first > 0 && !smaller; --first) {
        if ((first == second) != (founders % 2 == 0)) continue;
        std::vector<uint32_t> kept;
        for (uint32_t number = 1; number <= best_.replicas(); ++number) {
          if (number != first && number != second) kept.push_back(number);
        }
        smaller = Try(KeepReplicas(best_, kept));
      }
    }
  }
}

void Shrinker::CutDuration() {
  // What fails within the safety phase needs nothing after it.
  if (failure_.at < best_.duration_ns()) TryOnce(CutAfter(best_, failure_.at + kMillisecond));
  if (failure_.at < best_.duration_ns()) TryOnce(CutAfter(best_, failure_.at + kSecond));
  for (Duration step = best_.duration_ns() / 2; step >= kSecond && !Stops(); step /= 2) {
    while (best_.duration_ns() > step && Try(CutAfter(best_, best_.duration_ns() - step))) {
    }
  }
}

void Shrinker::CloseGaps() {
  std::vector<std::pair<Duration, Time>> gaps;  // length, end
  Time last = 0;
  for (const Time time : PlannedTimes(best_)) {
    gaps.emplace_back(time - last, time);
    last = time;
  }
  std::sort(gaps.rbegin(), gaps.rend());
  if (gaps.size() > kGapsMost) gaps.resize(kGapsMost);
  // The latest first: moving it does not move the ends of the others.
  std::sort(gaps.begin(), gaps.end(), [](const auto& a, const auto& b) { return a.second > b.second; });
  for (const auto& [length, end] : gaps) {
    if (length < 100 * kMillisecond) continue;
    if (!Try(MoveEarlier(best_, end, length / 10 * 9))) Try(MoveEarlier(best_, end, length / 2));
  }
}

bool Shrinker::Apply(const std::vector<Edit>& edits) {
  bool any = false;
  for (const Edit& edit : edits) {
    if (Stops()) break;
    v1::Plan candidate = best_;
    edit(candidate);
    // A service has as many cells as its program names.
    if (options_.run.application != nullptr) candidate.set_other_cells(best_.other_cells());
    if (candidate.SerializeAsString() != best_.SerializeAsString()) any = Try(candidate) || any;
  }
  return any;
}

}  // namespace bramah::sim
