#include "sim/run/checks/holder_checker.h"

#include <algorithm>
#include <cstdlib>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "sim/plan/plan.h"
#include "sim/run/nodes.h"

namespace bramah::sim {

HolderChecker::HolderChecker(const World& world, Reporter* reporter)
    : world_(world),
      reporter_(reporter),
      lease_(TimingOf(world.plan()).lease),
      late_(std::min(lease_, ChosenLeaseOf(world.plan(), 1) == 0 ? kNever : ChosenLeaseOf(world.plan(), 1)) / 100),
      holders_(world.plan().clients()) {}

void HolderChecker::Holder::Disturb(Time at) {
  outage_began = std::min(outage_began, at);
  outage_ended = at;
  renewals = 0;
}

void HolderChecker::Disturb(Time at, ProcessId process) {
  if (world_.IsStranger(process)) return;
  if (process >= world_.replicas() + world_.plan().proxies()) return holders_[process - world_.replicas()].Disturb(at);
  for (Holder& holder : holders_) holder.Disturb(at);
}

void HolderChecker::Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t) {
  if (kind == MessageKind::kKeepAlive || kind == MessageKind::kKeepAliveReply || kind == MessageKind::kPing ||
      kind == MessageKind::kRelay) {
    flights_.emplace_hint(flights_.end(), id, Flight{from, to, at});
  }
}

// A message that meets a cut or a dead process is a consequence of that fault.
void HolderChecker::Fared(Time at, MessageId id, MessageFate fate) {
  const auto found = fate == MessageFate::kLeft ? flights_.end() : flights_.find(id);
  if (found == flights_.end()) return;
  const Flight flight = found->second;
  flights_.erase(found);
  if (fate != MessageFate::kLost && fate != MessageFate::kConnectionBroke && at - flight.sent <= late_) return;
  for (const ProcessId end : {flight.from, flight.to}) {
    if (!world_.IsReplica(end)) Disturb(at, end);
  }
}

void HolderChecker::Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) {
  if (world_.IsStranger(process)) return;
  if (std::holds_alternative<ClockRate>(input) || world_.IsOverloaded(process)) Disturb(at, process);
  if (const replica::ServerView* const view = node.server_view()) {
    const bool leads = view->phase != replica::Phase::kNone;
    if (!leads && (process != master_ || authority_until_ == 0)) return;
    const Time until = leads && !view->hands_over ? view->authority_until : 0;
    const bool lapsed = world_.ClockOf(process).ToLocal(at) >= std::min(until, std::exchange(authority_until_, until));
    if (std::exchange(master_, process) != process || std::exchange(epoch_, view->epoch) != view->epoch || lapsed)
      Disturb(at, process);
    return;
  }
  const auto* const deliver = std::get_if<Deliver>(&input);
  const auto* const farewell = deliver == nullptr ? nullptr : deliver->message.As<v1::Farewell>();
  if (farewell != nullptr && farewell->code() == v1::LIMIT_REACHED) Disturb(at, process);
  Holder& holder = holders_[process - world_.replicas()];
  if (farewell != nullptr || std::holds_alternative<ConnDown>(input)) holder.renewals = 0;
  const bool was_steady = holder.renewals >= 2;
  AfterClientStep(at, process, *node.client_view(), effects);
  // A response with an invalidation, an event or a grant is no full renewal, so it does not make up for a disturbance.
  const auto* const reply = deliver == nullptr ? nullptr : deliver->message.As<v1::KeepAliveReply>();
  if (!was_steady && reply != nullptr && !reply->items().empty()) holder.renewals = std::min(holder.renewals, 1);
}

void HolderChecker::AfterClientStep(Time at, ProcessId client, const client::ClientView& view, const Effects& effects) {
  Holder& holder = holders_[client - world_.replicas()];
  const Duration left = holder.lease_end - world_.ClockOf(client).ToLocal(at);
  const Time former_end = std::exchange(holder.lease_end, view.lease_end);
  const bool renewed = former_end < view.lease_end;
  const bool steady = holder.renewals >= 2;
  // A proxy that has lost the master repeats its promise, which seems a little longer each time. That is no sign of recovery.
  holder.renewals += former_end + late_ < view.lease_end ? 1 : 0;
  const bool holds = view.held != nullptr && !view.held->empty() && view.reason == v1::END_UNKNOWN;
  const auto is_jeopardy = [](const CoreEvent& event) { return event.kind == CoreEvent::kSessionJeopardy; };
  if (holds && std::ranges::any_of(effects.events(), is_jeopardy)) CheckLoss(at, client, "goes into jeopardy with a lock", 3);
  if (!holds || view.state != client::SessionState::kActive) {
    holder.held_since = kNever;
    holder.sound = false;
    return;
  }
  holder.held_since = std::min(holder.held_since, at);
  if (!renewed) return;
  // A lock that was kept in the cache is granted without a message, and a grant may overtake its renewal.
  const Duration lease = LeaseOf(client);
  const std::string_view hindered = !steady ? "the holder was disturbed since its renewal before last"
                                    : at - holder.held_since < lease / 16 ? "the lock was granted a moment ago"
                                                                          : WhyHindered(client);
  if (!hindered.empty()) return reporter_->NotJudged("cause.holder", hindered);
  holder.sound = true;
  holder.outage_began = kNever;
  reporter_->Judged("cause.holder");
  if (left >= lease / 10 * 7) return;
  reporter_->Report("cause.holder", at,
                    absl::StrCat(world_.NameOf(client), " holds a lock, but is renewed with only ", TimeText(left), " of ",
                                 TimeText(lease), " left, so a short outage could stop its command"),
                    {Subject::Client(client - world_.replicas() + 1)});
}

void HolderChecker::ServiceDid(Time at, ProcessId process, const std::string& what) {
  if (what == kStopsCommand) CheckLoss(at, process, "stops its command", 1);
}

// No fault has begun or ended since the outage, so whatever does not hinder the client now has not done so since then.
void HolderChecker::CheckLoss(Time at, ProcessId client, const char* what, int detours_max) {
  const Holder& holder = holders_[client - world_.replicas()];
  const auto skip = [this](std::string_view reason) { reporter_->NotJudged("cause.holder", reason); };
  if (!holder.sound) return skip("the holder was not undisturbed before its outage");
  if (const std::string_view hindered = WhyHindered(client); !hindered.empty()) return skip(hindered);
  if (DetoursOf(client) > detours_max) return skip("many of the holder's endpoints do not lead to the master");
  reporter_->Judged("cause.holder");
  const Duration outage = std::max<Duration>(0, holder.outage_ended - holder.outage_began);
  if (outage > LeaseOf(client) * 2 / 5) return;
  reporter_->Report("cause.holder", at,
                    absl::StrCat(world_.NameOf(client), " ", what, " after an outage of only ", TimeText(outage), " of its ",
                                 TimeText(LeaseOf(client)), " lease, which ended ", TimeText(at - holder.outage_ended), " ago"),
                    {Subject::Client(client - world_.replicas() + 1)});
}

std::string_view HolderChecker::WhyHindered(ProcessId client) const {
  const v1::Plan& plan = world_.plan();
  if (plan.knobs().quorum_reads()) return "each renewal waits for a quorum round";
  if (RhoOf(plan) > 10'000) return "the bound on clock rates is above 1 %";
  if (!Runs(master_) || world_.ClockOf(master_).ToLocal(world_.now()) >= authority_until_) return "no master has a leader lease";
  if (!ServerAt(world_, master_)->cell->HasSession(ClientAt(world_, client)->session)) return "the master lacks the session";
  const auto is_late = [&](const auto& entry) {
    return world_.now() - entry.second.sent > late_ && !world_.IsPaused(entry.second.to);
  };
  bool quick = Runs(client) && IsQuick(client, master_) && std::ranges::none_of(flights_, is_late);
  for (ProcessId proxy = world_.replicas(); proxy < world_.replicas() + plan.proxies(); ++proxy) {
    if (world_.NodeOf(proxy) != nullptr && !world_.IsPaused(proxy))
      quick = quick && Runs(proxy) && IsQuick(client, proxy) && IsQuick(proxy, master_);
  }
  return quick ? "" : "the holder's way to the master is cut or slow";
}

// A load balancer may choose wrongly again and again. After a move, hints may name a former address.
int HolderChecker::DetoursOf(ProcessId client) const {
  const v1::Plan& plan = world_.plan();
  const auto moves = [](const v1::Fault& fault) { return fault.kind() == v1::Fault::MOVE; };
  if (plan.balancer() || plan.seed_list() || std::ranges::any_of(plan.fault(), moves)) return INT32_MAX;
  int detours = 0;
  for (ProcessId server = 0; server < world_.replicas() + plan.proxies(); ++server) {
    const v1::Fault* const resolver = world_.links().ResolverFaultOf(client, server);
    bool leads =
        Runs(server) && IsQuick(client, server) && (resolver == nullptr || resolver->answer() != v1::Fault::OTHER_ADDRESS);
    if (leads && world_.IsReplica(server)) leads = ServerAt(world_, server)->leader == ReplicaId(master_ + 1);
    detours += leads ? 0 : 1;
  }
  return detours;
}

// Load only makes a lease longer.
Duration HolderChecker::LeaseOf(ProcessId client) const {
  const replica::ServerView* const master = ServerAt(world_, master_);
  const auto* const session =
      master == nullptr || !master->ready ? nullptr : master->cell->FindSession(ClientAt(world_, client)->session);
  return session != nullptr && session->lease() != 0 ? session->lease() : lease_;
}

bool HolderChecker::Runs(ProcessId process) const {
  if (world_.NodeOf(process) == nullptr || world_.IsPaused(process) || world_.IsOverloaded(process)) return false;
  return world_.IsClockTrusted(process) && !world_.IsImpostor(process) &&
         std::abs(world_.ClockOf(process).drift_ppm) <= RhoOf(world_.plan());
}

bool HolderChecker::IsQuick(ProcessId from, ProcessId to) const {
  const Links& links = world_.links();
  if (links.StopsAny(from, to) || links.StopsAny(to, from) || links.IsMistaken(from, to) || !world_.CanFind(from, to))
    return false;
  return links.network().delay_max_ns() + std::max(links.SlownessOf(from, to), links.SlownessOf(to, from)) <= late_ / 2;
}

}  // namespace bramah::sim
