#include <algorithm>
#include <string>
#include <vector>

#include "sim/plan/drawn_values.h"
#include "sim/plan/exponential.h"
#include "sim/plan/plan.h"
#include "sim/plan/regions.h"
#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

// An operation, before it is written down.
struct Draft {
  Time at = 0;
  const v1::Operation* given = nullptr;  // by the plan; else it is drawn:
  const v1::Workload* workload = nullptr;
  uint32_t client = 0;
  int64_t path = 0;
  DrawnValues values = {};
};

void AddDraft(const v1::Workload& workload, uint32_t client, Time at, Dice& dice, std::vector<Draft>* drafts) {
  Draft& draft = drafts->emplace_back();
  draft.at = at;
  draft.workload = &workload;
  draft.client = client;
  draft.path = dice.In(0, std::max<int64_t>(1, workload.paths()) - 1);
  const DrawnValues limits = DrawnValues::LimitsOf(workload);
  draft.values = workload.in_flight() > 0 ? limits : limits.Draw(dice);
}

void DrawOperations(const v1::Plan& plan, const v1::Workload& workload, uint64_t number, uint32_t client,
                    std::vector<Draft>* drafts) {
  Dice dice(plan.seed(), Stream::kWorkload, number << 32 | client);
  const Time until = EndOf(plan, workload);
  if (workload.in_flight() > 0) {
    for (uint32_t i = 0; i < workload.in_flight() && workload.since_ns() < until; ++i) {
      AddDraft(workload, client, workload.since_ns(), dice, drafts);
    }
    return;
  }
  const Duration every = MeanDistanceOf(workload);
  Time at = workload.since_ns() + (workload.poisson() ? Exponential(dice.Roll(), every) : dice.In(0, every));
  while (at < until) {
    AddDraft(workload, client, at, dice, drafts);
    at += workload.poisson() ? Exponential(dice.Roll(), every) : dice.In(every / 2, every + every / 2);
  }
}

void WritePath(const Draft& draft, v1::Operation* operation) {
  const v1::Workload& workload = *draft.workload;
  const bool exact = workload.prefix().empty() || workload.kind() == v1::Operation::MAKE_DIRECTORY;
  const bool drawn_in_each_round = !exact && workload.in_flight() > 0;
  if (drawn_in_each_round) operation->set_paths(std::max(1U, workload.paths()));
  operation->set_path("/" + workload.prefix() + (exact || drawn_in_each_round ? "" : std::to_string(draft.path)));
}

void Write(const v1::Plan& plan, const Draft& draft, v1::Operation* operation) {
  if (draft.given != nullptr) {
    *operation = *draft.given;
    return;
  }
  const v1::Workload& workload = *draft.workload;
  operation->set_kind(workload.kind());
  operation->set_client("c" + std::to_string(draft.client));
  operation->set_at_ns(draft.at);
  if (NamesNode(workload.kind())) WritePath(draft, operation);
  // The first round of a loop waits for the session, and no other piles up behind it.
  if (workload.in_flight() > 0) operation->set_repeat_until_ns(EndOf(plan, workload));
  operation->set_draws(workload.in_flight() > 0);
  if (workload.in_flight() == 0) operation->set_after_first_session(workload.after_first_session());
  if (workload.kind() == v1::Operation::TAKE_OVER) operation->set_of("c" + std::to_string(draft.path + 1));
  operation->set_shared(workload.shared());
  operation->set_permits(workload.permits());
  draft.values.WriteTo(*operation);
  operation->set_bytes(workload.bytes());
  operation->set_with_stat(workload.with_stat());
  operation->set_stale(workload.stale());
  operation->set_again(workload.again());
  operation->set_no_wait(workload.no_wait());
  operation->set_forbidden(workload.forbidden());
  operation->set_through_watch(workload.through_watch());
  operation->set_who_may(workload.who_may());
  operation->set_at_path(workload.at_path());
  operation->set_observe(workload.observe());
  operation->set_if_seen(workload.if_seen());
  operation->set_relative(workload.relative());
  operation->set_deletes(workload.deletes());
  operation->set_rare(workload.rare());
  operation->set_directory(workload.directory());
}

// Adds the loops that create the workload's files. Each has its own range of them. The measured period begins after them.
void AddCreation(const v1::Workload& workload, v1::Plan& plan) {
  v1::Period& measure = *plan.mutable_measure();
  const bool ends_earlier = measure.until_ns() != 0 && measure.until_ns() <= workload.since_ns();
  if (!ends_earlier) measure.set_since_ns(std::max(measure.since_ns(), workload.since_ns()));
  constexpr uint64_t kLoopsMax = 64;
  const uint64_t files = std::max(1U, workload.paths());
  const uint64_t loops = std::min(files, kLoopsMax);
  for (uint64_t loop = 0; loop < loops; ++loop) {
    v1::Operation& operation = *plan.add_operation();
    operation.set_kind(v1::Operation::SET);
    operation.set_client("c1");
    operation.set_at_path(true);
    if (workload.kind() == v1::Operation::ADD) {
      operation.set_value("0");
    } else {
      operation.set_bytes(workload.bytes());
    }
    operation.set_repeat_until_ns(workload.since_ns());
    operation.set_path("/" + workload.prefix());
    operation.set_first_path(static_cast<uint32_t>(loop * files / loops));
    operation.set_paths(static_cast<uint32_t>((loop + 1) * files / loops) - operation.first_path());
  }
}

}  // namespace

// Sorted before it is written: what is done one after the other then lies side by side in memory.
v1::Plan Expand(const v1::Plan& plan) {
  if (NamesRegion(plan)) return Expand(ResolveRegions(plan));
  if (plan.workload_size() == 0) return plan;
  std::vector<Draft> drafts;
  for (const v1::Operation& operation : plan.operation()) drafts.push_back({.at = operation.at_ns(), .given = &operation});
  for (int i = 0; i < plan.workload_size(); ++i) {
    for (uint32_t client = 1; client <= plan.workload(i).clients(); ++client) {
      DrawOperations(plan, plan.workload(i), static_cast<uint64_t>(i), client, &drafts);
    }
  }
  std::stable_sort(drafts.begin(), drafts.end(), [](const Draft& a, const Draft& b) { return a.at < b.at; });
  v1::Plan out = plan;
  out.clear_workload();
  out.clear_operation();
  out.mutable_operation()->Reserve(static_cast<int>(drafts.size()));
  for (const v1::Workload& workload : plan.workload()) {
    if (workload.create_files()) AddCreation(workload, out);
  }
  for (const Draft& draft : drafts) Write(plan, draft, out.add_operation());
  return out;
}

}  // namespace bramah::sim
