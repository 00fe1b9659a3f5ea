#include "services/guard/job.h"

#include <algorithm>
#include <csignal>
#include <utility>

#include "core/api/path.h"

namespace bramah::guard {
namespace {

constexpr Duration kUsualLease = 12 * kSecond;
// Processes that end within this time are not worth a message, which cron would mail.
constexpr Duration kAwaitedSilently = kSecond;

}  // namespace

GuardTimes GuardTimes::For(Duration lease) {
  const Duration scale = lease == 0 ? kUsualLease : std::min(lease, kUsualLease);
  return {.notice = NoticeOf(scale), .margin = scale / 24, .look = scale / 240, .rest = scale / 12};
}

bool GuardTimes::IsNoticeDue(Time now, const Belief& belief) const {
  return now >= belief.lease_end || (belief.keepalive_overdue && belief.lease_end - now < notice + margin);
}

Duration GuardTimes::Sleep(Time now, const Belief& belief, Time wake_at) const {
  return std::clamp((std::min(belief.lease_end - notice - margin, wake_at) - now) / 2, look, rest);
}

bool AsksToEnd(int signal) { return signal == SIGTERM || signal == SIGINT || signal == SIGHUP || signal == SIGQUIT; }

bool Job::Hear(Time now, int signal, Listener listener) {
  const auto [at, is_first] = unsettled_.try_emplace(signal, Reports{.since = now});
  Reports& reports = at->second;
  reports.holder = reports.holder || listener == Listener::kHolder;
  reports.witness = reports.witness || listener == Listener::kWitness;
  reports.watchdog = reports.watchdog || listener == Listener::kWatchdog;
  hurried_ = hurried_ || (AsksToEnd(signal) && listener != Listener::kWitness);
  return is_first;
}

Orders Job::Step(Time now, const Facts& facts) {
  Orders orders;
  lost_ = lost_ || (facts.watchdog_kills && phase_ != Phase::kGone);
  if (IsGone(facts)) phase_ = Phase::kGone;
  if (phase_ == Phase::kGone) {
    orders.end = lost_ || hurried_ || now >= facts.belief.lease_end || now - began_at_ >= rules_.hold_at_least;
    return orders;
  }
  FollowLease(now, facts, orders);
  SettleSignals(now, orders);
  FollowCommand(now, facts, orders);
  if (phase_ != Phase::kStops && now - began_at_ >= rules_.hold_at_most) {
    timed_out_ = true;
    Stop(now, now + rules_.grace, orders);
  }
  orders.kill = now >= kill_at_;
  if (orders.kill && now - kill_at_ >= kAwaitedSilently) orders.name_survivors = !std::exchange(named_survivors_, true);
  return orders;
}

Duration Job::Sleep(Time now, const Facts& facts) const {
  if (phase_ != Phase::kRuns || facts.command != Facts::kRuns || !unsettled_.empty()) return times_.look;
  return times_.Sleep(now, facts.belief, rules_.hold_at_most == kNever ? kNever : began_at_ + rules_.hold_at_most);
}

// Daemons are let go only when it is clear that no request to end has come with the command's exit.
bool Job::IsGone(const Facts& facts) const {
  if (facts.command == Facts::kRuns) return false;
  return facts.rest == Facts::kNothing || (facts.rest == Facts::kOnlyDaemons && phase_ == Phase::kAwaitsRest && !asked_);
}

void Job::FollowLease(Time now, const Facts& facts, Orders& orders) {
  if (!facts.watchdog_kills && !times_.IsNoticeDue(now, facts.belief)) return;
  lost_ = true;
  const Time latest = facts.watchdog_kills ? now : std::max(now, facts.belief.lease_end - times_.margin);
  Stop(now, std::min(now + times_.notice, latest), orders);
}

void Job::SettleSignals(Time now, Orders& orders) {
  for (const auto& [signal, reports] : std::map(unsettled_)) {
    if (now - reports.since < kSignalSpread) continue;
    unsettled_.erase(signal);
    Reach reach = Reach::kNobody;
    if (reports.holder && reports.witness) reach = reports.watchdog ? Reach::kEverybody : Reach::kGroup;
    if (reports.holder || reports.watchdog) OnSignal(now, signal, reach, orders);
  }
}

void Job::OnSignal(Time now, int signal, Reach reach, Orders& orders) {
  if (phase_ == Phase::kAwaitsRest) {
    const bool stops = asked_ ? signal == SIGTERM || signal == SIGINT : AsksToEnd(signal);
    if (stops) Stop(now, now + rules_.grace, orders, signal == SIGTERM ? reach : Reach::kNobody);
    return;
  }
  if (phase_ == Phase::kStops && signal == SIGTERM) return;
  // A SIGINT to the holder alone is no Ctrl-C: the rest of the job does not hear of it.
  asked_ = asked_ || signal == SIGTERM || (signal == SIGINT && reach != Reach::kNobody);
  if (reach != Reach::kEverybody) orders.deliveries.push_back({signal, reach});
}

// The signal that has ended the command may reach the holder a little later.
void Job::FollowCommand(Time now, const Facts& facts, Orders& orders) {
  if (facts.command == Facts::kRuns) return;
  ended_at_ = std::min(ended_at_, now);
  const bool is_settled = now - ended_at_ >= kSignalSpread && !unsettled_.contains(SIGTERM) && !unsettled_.contains(SIGINT);
  if (phase_ == Phase::kRuns && is_settled) {
    phase_ = Phase::kAwaitsRest;
    if (!asked_ && (facts.command == Facts::kFailed || rules_.stops_rest)) Stop(now, now + rules_.grace, orders);
  } else if (phase_ == Phase::kAwaitsRest && now - ended_at_ >= kAwaitedSilently) {
    orders.name_awaited = !std::exchange(named_awaited_, true);
  }
}

void Job::Stop(Time now, Time kill_at, Orders& orders, Reach skips) {
  const bool is_new = std::exchange(phase_, Phase::kStops) != Phase::kStops;
  const bool is_sent = std::ranges::count(orders.deliveries, SIGTERM, &Delivery::signal) > 0 || skips == Reach::kEverybody;
  if (is_new && !is_sent && kill_at > now) orders.deliveries.push_back({SIGTERM, skips});
  kill_at_ = std::min(kill_at_, kill_at);
}

}  // namespace bramah::guard
