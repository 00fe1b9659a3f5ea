#include "sim/run/checks/holder_checker.h"

#include <algorithm>
#include <cstdint>
#include <cstdlib>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "sim/plan/plan.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

// A holder has made up for a disturbance after so many renewals.
constexpr int kRenewalsOfSteadyHolder = 2;
// How many endpoints a holder may have to try in vain, and must still avoid jeopardy, or keep its command.
constexpr int kDetoursBeforeJeopardyMax = 3;
constexpr int kDetoursBeforeStopMax = 1;
// Holders are judged only if the bound on clock rates is at most 1 %.
constexpr int64_t kHolderRhoPpmMax = 10'000;

// The shares of a lease that rule 1 and rule 2 name.
Duration LeastMarginOfHolder(Duration lease) { return lease / 10 * 7; }
Duration OutageToOutlast(Duration lease) { return lease * 2 / 5; }

// Returns the cell's lease, or the lease that clients choose if that is shorter.
Duration ShortestLeaseOfHolders(const v1::Plan& plan) {
  const Duration lease = TimingOf(plan).lease;
  const Duration chosen = ChosenLeaseOf(plan, /*number=*/1);
  return chosen == 0 ? lease : std::min(lease, chosen);
}

// A master renews no lease before it has committed an entry of its own, which a full disk may prevent.
bool HasBegun(const replica::ServerView& master) {
  if (master.phase == replica::Phase::kServing) return true;
  return master.log->Knows(master.commit) && master.log->TermAt(master.commit) == master.term;
}

}  // namespace

HolderChecker::HolderChecker(const World& world, Reporter* reporter)
    : world_(world),
      reporter_(reporter),
      lease_(TimingOf(world.plan()).lease),
      late_(ShortestLeaseOfHolders(world.plan()) / 100),
      holders_(world.plan().clients()) {}

// ---- disturbances

void HolderChecker::Holder::Disturb(Time at) {
  outage_began = std::min(outage_began, at);
  outage_ended = at;
  renewals = 0;
}

bool HolderChecker::Holder::IsSteady() const { return renewals >= kRenewalsOfSteadyHolder; }

void HolderChecker::Disturb(Time at, ProcessId process) {
  if (world_.IsStranger(process)) return;
  const bool serves_clients = process < world_.replicas() + world_.plan().proxies();
  if (serves_clients) {
    DisturbAll(at);
  } else {
    HolderOf(process).Disturb(at);
  }
}

void HolderChecker::DisturbAll(Time at) {
  for (Holder& holder : holders_) holder.Disturb(at);
}

void HolderChecker::Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind) {
  const bool watched = kind == MessageKind::kKeepAlive || kind == MessageKind::kKeepAliveReply || kind == MessageKind::kPing ||
                       kind == MessageKind::kRelay;
  if (watched) flights_.emplace_hint(flights_.end(), id, Flight{from, to, at});
}

void HolderChecker::Fared(Time at, MessageId id, MessageFate fate) {
  if (fate == MessageFate::kLeft) return;
  const auto found = flights_.find(id);
  if (found == flights_.end()) return;
  const Flight flight = found->second;
  flights_.erase(found);
  // A message that meets a cut or a dead process does not count as lost, because that fault is a disturbance already.
  const bool lost = fate == MessageFate::kLost || fate == MessageFate::kConnectionBroke;
  const bool late = at - flight.sent > late_;
  if (!lost && !late) return;
  for (const ProcessId end : {flight.from, flight.to}) {
    if (!world_.IsReplica(end)) Disturb(at, end);
  }
}

// ---- steps

void HolderChecker::AfterStep(ProcessId process, const ProcessStep& step) {
  if (std::holds_alternative<ClockRate>(step.input) || world_.IsOverloaded(process)) Disturb(step.at, process);
  if (step.server != nullptr) {
    AfterReplicaStep(process, step);
  } else {
    AfterClientStep(process, step);
  }
}

void HolderChecker::AfterReplicaStep(ProcessId replica, const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  const bool is_master = view.phase != replica::Phase::kNone;
  const bool had_leader_lease = replica == master_ && authority_until_ != 0;
  if (!is_master && !had_leader_lease) return;
  const Time authority_until = is_master && !view.hands_over && HasBegun(view) ? view.authority_until : 0;
  const bool lapsed = step.local >= std::min(authority_until, authority_until_);
  const bool master_changed = replica != master_ || view.epoch != epoch_;
  master_ = replica;
  epoch_ = view.epoch;
  authority_until_ = authority_until;
  if (master_changed || lapsed) DisturbAll(step.at);
}

void HolderChecker::AfterClientStep(ProcessId client, const ProcessStep& step) {
  const auto* const farewell = step.Received<v1::Farewell>();
  if (farewell != nullptr && farewell->code() == v1::LIMIT_REACHED) Disturb(step.at, client);
  Holder& holder = HolderOf(client);
  if (farewell != nullptr || std::holds_alternative<ConnDown>(step.input)) holder.renewals = 0;
  const bool was_steady = holder.IsSteady();
  FollowLease(client, step);
  // A response with an invalidation, an event or a grant is no full renewal, so it does not make up for a disturbance.
  const auto* const reply = step.Received<v1::KeepAliveReply>();
  if (!was_steady && reply != nullptr && !reply->items().empty()) {
    holder.renewals = std::min(holder.renewals, kRenewalsOfSteadyHolder - 1);
  }
}

void HolderChecker::FollowLease(ProcessId client, const ProcessStep& step) {
  const client::ClientView& view = *step.client;
  Holder& holder = HolderOf(client);
  const bool was_steady = holder.IsSteady();
  const Time former_end = holder.lease_end;
  holder.lease_end = view.lease_end;
  // Only a clear extension counts: a proxy that has lost the master repeats its promise, which seems a little longer each time.
  if (former_end + late_ < view.lease_end) ++holder.renewals;

  const bool holds = view.held != nullptr && !view.held->empty() && view.reason == v1::END_UNKNOWN;
  if (holds && step.Has(CoreEvent::kSessionJeopardy)) {
    CheckLoss(step.at, client, "goes into jeopardy with a lock", kDetoursBeforeJeopardyMax);
  }
  if (!holds || view.state != client::SessionState::kActive) {
    holder.held_since = kNever;
    holder.margin_judged = false;
    return;
  }
  holder.held_since = std::min(holder.held_since, step.at);
  if (former_end < view.lease_end) CheckRenewal(step.at, client, former_end - step.local, was_steady);
}

void HolderChecker::ServiceDid(Time at, ProcessId process, const std::string& what) {
  if (what == kStopsCommand) CheckLoss(at, process, "stops its command", kDetoursBeforeStopMax);
}

// ---- the two rules

void HolderChecker::CheckRenewal(Time at, ProcessId client, Duration left, bool was_steady) {
  Holder& holder = HolderOf(client);
  const Duration lease = LeaseOf(client);
  const auto skip = [this](std::string_view reason) { reporter_->NotJudged("cause.holder", reason); };
  if (!was_steady) return skip("the holder was disturbed since its renewal before last");
  // A lock that was kept in the cache is granted without a message, and a grant may overtake its renewal.
  if (at - holder.held_since < lease / 16) return skip("the lock was granted a moment ago");
  if (const std::string_view hindrance = WhyHindered(client); !hindrance.empty()) return skip(hindrance);

  holder.margin_judged = true;
  holder.outage_began = kNever;
  reporter_->Judged("cause.holder");
  if (left >= LeastMarginOfHolder(lease)) return;
  reporter_->Report("cause.holder", at,
                    absl::StrCat(world_.NameOf(client), " holds a lock, but is renewed with only ", TimeText(left), " of ",
                                 TimeText(lease), " left, so a short outage could stop its command"),
                    {Subject::Client(client - world_.replicas() + 1)});
}

// The present hindrances stand for the whole time since the outage, because no fault has begun or ended in that time.
void HolderChecker::CheckLoss(Time at, ProcessId client, const char* what, int detours_max) {
  const Holder& holder = HolderOf(client);
  const auto skip = [this](std::string_view reason) { reporter_->NotJudged("cause.holder", reason); };
  if (!holder.margin_judged) return skip("the holder was not undisturbed before its outage");
  if (const std::string_view hindrance = WhyHindered(client); !hindrance.empty()) return skip(hindrance);
  if (DetoursOf(client) > detours_max) return skip("many of the holder's endpoints do not lead to the master");

  reporter_->Judged("cause.holder");
  const Duration lease = LeaseOf(client);
  const Duration outage = std::max<Duration>(0, holder.outage_ended - holder.outage_began);
  if (outage > OutageToOutlast(lease)) return;
  reporter_->Report("cause.holder", at,
                    absl::StrCat(world_.NameOf(client), " ", what, " after an outage of only ", TimeText(outage), " of its ",
                                 TimeText(lease), " lease, which ended ", TimeText(at - holder.outage_ended), " ago"),
                    {Subject::Client(client - world_.replicas() + 1)});
}

// ---- the state of the world

std::string_view HolderChecker::WhyHindered(ProcessId client) const {
  const v1::Plan& plan = world_.plan();
  if (plan.knobs().quorum_reads()) return "each renewal waits for a quorum round";
  if (RhoOf(plan) > kHolderRhoPpmMax) return "the bound on clock rates is above 1 %";
  const bool has_leader_lease = RunsNormally(master_) && world_.ClockOf(master_).ToLocal(world_.now()) < authority_until_;
  if (!has_leader_lease) return "no master has a leader lease";
  if (!ServerAt(world_, master_)->cell->HasSession(ClientAt(world_, client)->session)) return "the master lacks the session";
  if (!HasQuickPathToMaster(client)) return "the holder's way to the master is cut or slow";
  return "";
}

bool HolderChecker::HasQuickPathToMaster(ProcessId client) const {
  if (!RunsNormally(client) || !IsQuick(client, master_)) return false;
  for (const auto& [id, flight] : flights_) {
    if (world_.now() - flight.sent > late_ && !world_.IsPaused(flight.to)) return false;
  }
  for (ProcessId proxy = world_.replicas(); proxy < world_.replicas() + world_.plan().proxies(); ++proxy) {
    if (world_.NodeOf(proxy) == nullptr || world_.IsPaused(proxy)) continue;
    if (!RunsNormally(proxy) || !IsQuick(client, proxy) || !IsQuick(proxy, master_)) return false;
  }
  return true;
}

int HolderChecker::DetoursOf(ProcessId client) const {
  const v1::Plan& plan = world_.plan();
  // A load balancer may choose wrongly again and again. After a move, hints may name a former address.
  const auto is_move = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::MOVE; };
  if (plan.balancer() || plan.seed_list() || std::ranges::any_of(plan.fault(), is_move)) return INT32_MAX;
  int detours = 0;
  for (ProcessId server = 0; server < world_.replicas() + plan.proxies(); ++server) {
    const v1::Fault* const resolver_fault = world_.links().ResolverFaultOf(client, server);
    const bool misresolved = resolver_fault != nullptr && resolver_fault->answer() == v1::Fault::OTHER_ADDRESS;
    const bool reachable = RunsNormally(server) && IsQuick(client, server) && !misresolved;
    const bool leads_to_master =
        reachable && (!world_.IsReplica(server) || ServerAt(world_, server)->leader == ReplicaId(master_ + 1));
    if (!leads_to_master) ++detours;
  }
  return detours;
}

// The result ignores the master's load, which can only make a lease longer.
Duration HolderChecker::LeaseOf(ProcessId client) const {
  const replica::ServerView* const master = ServerAt(world_, master_);
  if (master == nullptr || !master->ready) return lease_;
  const auto* const session = master->cell->FindSession(ClientAt(world_, client)->session);
  return session != nullptr && session->lease() != 0 ? session->lease() : lease_;
}

bool HolderChecker::RunsNormally(ProcessId process) const {
  if (world_.NodeOf(process) == nullptr || world_.IsPaused(process) || world_.IsOverloaded(process)) return false;
  if (!world_.IsClockTrusted(process) || world_.IsImpostor(process)) return false;
  return std::abs(world_.ClockOf(process).drift_ppm) <= RhoOf(world_.plan());
}

bool HolderChecker::IsQuick(ProcessId from, ProcessId to) const {
  const Links& links = world_.links();
  if (links.StopsAny(from, to) || links.StopsAny(to, from)) return false;
  if (links.IsMistaken(from, to) || !world_.CanFind(from, to)) return false;
  return std::max(links.LongestDelay(from, to), links.LongestDelay(to, from)) <= late_ / 2;
}

}  // namespace bramah::sim
