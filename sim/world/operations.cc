// The operations of a plan: when each is due, and the rounds of those that are loops.
#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "sim/app/actor.h"
#include "sim/plan/drawn_values.h"
#include "sim/plan/plan.h"
#include "sim/plan/streams.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// A round that is shorter than kRoundMin, such as a cache hit, is followed by a pause. Otherwise its loop would stop time.
constexpr Duration kRoundMin = kMicrosecond;
constexpr Duration kPauseAfterEmptyRound = kMillisecond;

// A client's list has its loops first, then the operations with a trigger, and then the others in the order of their times.
Time RankInList(const v1::Operation& operation) {
  if (IsLoop(operation)) return -2;
  return operation.has_on() ? -1 : operation.at_ns();
}

}  // namespace

void World::AddApplications(const MakeApplication& application) {
  std::vector<std::vector<const v1::Operation*>> operations(plan_.clients() + 1);
  uint64_t loops = 0;
  for (const v1::Operation& operation : plan_.operation()) {
    operations[std::stoul(operation.client().substr(1))].push_back(&operation);
    if (IsLoop(operation)) ++loops;
  }
  const uint64_t rounds = kOperationsMax / std::max<uint64_t>(loops, 1);
  for (uint32_t number = 1; number <= plan_.clients(); ++number) {
    Host& host = *hosts_[replicas_ + number - 1];
    std::vector<const v1::Operation*>& mine = operations[number];
    std::stable_sort(mine.begin(), mine.end(), [](const auto* a, const auto* b) { return RankInList(*a) < RankInList(*b); });
    for (size_t i = 0; i < mine.size() && IsLoop(*mine[i]); ++i) {
      host.load.loops.push_back({.planned = mine[i], .round = *mine[i], .rounds_left = rounds});
    }
    for (size_t i = 0; i < host.load.loops.size(); ++i) mine[i] = &host.load.loops[i].round;
    host.actor = application == nullptr
                     ? std::make_unique<Actor>(plan_.seed(), number, std::move(mine), ChosenLeaseOf(plan_, number))
                     : application(number, std::move(mine));
    if (host.actor->service() != nullptr) AttachService(host);
    ScheduleOperations(host);
  }
}

// Each operation with a time schedules the next. Loops begin whenever their client starts.
void World::ScheduleOperations(const Host& host) {
  const auto& operations = host.actor->operations();
  for (auto number = static_cast<uint32_t>(host.load.loops.size()); number < operations.size(); ++number) {
    const Happening what{.kind = Happening::kOperation, .process = host.id, .a = number};
    if (!operations[number]->has_on()) return Schedule(operations[number]->at_ns(), what);
    operation_triggers_.Add(operations[number]->on(), what);
  }
}

void World::OnOperation(Host& host, uint32_t number) {
  const auto& operations = host.actor->operations();
  const v1::Operation& operation = *operations[number];
  if (!operation.has_on() && number + 1 < operations.size()) {
    Schedule(operations[number + 1]->at_ns(), {.kind = Happening::kOperation, .process = host.id, .a = number + 1});
  }
  if (operation.after_first_session() && !host.load.had_session) return LeaveOut(host, number);
  Notify(&Observer::Due, host.id, operation, host.node != nullptr);
  if (host.node == nullptr) return;
  if (operation.in_pod() != 0 && GoneForGood(operation.joins() - 1)) return;
  const v1::Operation::Kind kind = operation.kind();
  if (IsOfZooKeeper(kind)) {
    return Schedule(now_, {.kind = Happening::kZooKeeper, .process = host.id, .incarnation = host.incarnation, .a = number});
  }
  if (!operation.of().empty()) {
    const Host& other = *hosts_[replicas_ + std::stoul(operation.of().substr(1)) - 1];
    const SessionId zookeeper = other.node == nullptr ? SessionId() : other.node->zookeeper_session();
    host.actor->Learn(kind == v1::Operation::ZK_EVICT ? Application::Token{zookeeper.value()} : other.actor->token());
  }
  if (kind == v1::Operation::REPLACE) LookUp(host, operation);
  ApplicationAt(host).Due(number);
  GrantWishes(host);
}

void World::LeaveOut(const Host& host, uint32_t number) {
  Notify(&Observer::LeftOut, host.id);
  const auto& operations = host.actor->operations();
  const auto awaits_session = [](const v1::Operation* later) { return later->after_first_session(); };
  if (std::any_of(operations.begin() + number + 1, operations.end(), awaits_session)) return;
  Notify(&Observer::Weakened, "workloads that never began: all their operations were due before the client's first session");
}

// The listed replicas answer at once. By the time the watcher acts, that is out of date.
void World::LookUp(Host& host, const v1::Operation& operation) {
  std::vector<admin::Listed> list;
  for (const uint32_t id : operation.listed()) {
    admin::Listed& listed = list.emplace_back();
    listed.endpoint = EndpointAt(id - 1);
    const replica::ServerView* const view = NodeOf(id - 1) == nullptr ? nullptr : NodeOf(id - 1)->server_view();
    if (view == nullptr || !view->ready || MeetsCut(host.id, id - 1)) continue;
    listed.status.set_member(id);
    listed.status.set_standing(view->standing);
    listed.status.set_cell_id(view->cell_id);
  }
  host.actor->LookedUp(operation, list, plan_.knobs().dead_for_ns());
}

// ---------------------------------------------------------------------------------------------------------------------- loops

void World::StartLoops(const Host& host) {
  for (uint32_t number = 0; number < host.load.loops.size(); ++number) {
    ScheduleRound(host, number, std::max<Time>(now_, host.load.loops[number].planned->at_ns()));
  }
}

void World::OnRoundEnded(Host& host, uint32_t number) {
  ++host.load.loops[number].rounds_ended;
  const bool was_empty = now_ - host.load.loops[number].round.at_ns() < kRoundMin;
  ScheduleRound(host, number, was_empty ? now_ + kPauseAfterEmptyRound : now_);
}

void World::ScheduleRound(const Host& host, uint32_t number, Time at) {
  const Loop& loop = host.load.loops[number];
  const bool creates = loop.planned->has_first_path();
  if (creates && loop.rounds_ended == loop.planned->paths()) return;
  if (creates && at >= loop.planned->repeat_until_ns()) {
    return Notify(&Observer::Weakened, "files that were not created in time: raise the `since` of their workload");
  }
  if (at >= loop.planned->repeat_until_ns()) return;
  if (loop.rounds_left == 0) {
    return Notify(&Observer::Weakened,
                  "closed loops that stopped early: they share " + std::to_string(kOperationsMax) + " operations");
  }
  Schedule(at, {.kind = Happening::kRound, .process = host.id, .incarnation = host.incarnation, .a = number});
}

// An application takes some choices from the low bits of an operation's time, which constant delays would keep the same.
void World::OnRound(Host& host, uint32_t number) {
  constexpr uint64_t kChoices = 8;
  Loop& loop = host.load.loops[number];
  --loop.rounds_left;
  const uint64_t draw = Draw(plan_.seed(), Stream::kLoop, uint64_t{host.number} << 32 | number, static_cast<uint64_t>(now_));
  loop.round.set_at_ns(now_ + static_cast<Duration>(draw % kChoices));
  const uint32_t paths = loop.planned->paths();
  if (loop.planned->has_first_path()) {
    loop.round.set_path(loop.planned->path() + std::to_string(loop.planned->first_path() + loop.rounds_ended));
  } else if (paths > 0) {
    loop.round.set_path(loop.planned->path() + std::to_string(Below(draw, paths)));
  }
  if (loop.planned->draws()) {
    Dice dice(plan_.seed(), Stream::kLoop, draw);
    DrawnValues::LimitsOf(*loop.planned).Draw(dice).WriteTo(loop.round);
  }
  Notify(&Observer::Due, host.id, loop.round, /*running=*/true);
  ApplicationAt(host).Due(number);
  GrantWishes(host);
}

}  // namespace bramah::sim
