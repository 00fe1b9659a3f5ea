#include "sim/check/causes/premises/request_limit_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

bool GivesSomethingUp(v1::CommandKind kind) {
  return Is(kind, Fact::kEndsHandle) || kind == v1::RELEASE || kind == v1::END_SESSION;
}

}  // namespace

void RequestLimitChecker::Charge(const ProcessStep& step, size_t units, Time& paid_until) const {
  const uint64_t rate = settings_->request_rate == 0 ? kDefaultRate : settings_->request_rate;
  const auto cost = static_cast<Duration>(units * (kSecond / rate));
  paid_until = std::min(std::max(paid_until, step.local) + cost, step.local + kBurst + kDelayMax);
}

void RequestLimitChecker::ChargeReply(const ProcessStep& step, ConnId conn, const Message& sent) {
  const auto* const reply = Unwrapped(sent).As<v1::Reply>();
  if (reply == nullptr) return;
  const v1::Outcome& outcome = reply->outcome();
  const size_t bytes = outcome.contents().size() + kBytesPerChild * static_cast<size_t>(outcome.children_size());
  const size_t units = bytes / kReplyUnitBytes;
  if (units == 0) return;
  const auto principal = principals_.find(StreamOf(conn, sent));
  if (principal == principals_.end()) return;
  Account& account = accounts_[principal->second];
  if (step.server->delays_requests_until == kNever) Charge(step, units, account.paid_until_min);
  Charge(step, units, account.paid_until_max);
}

void RequestLimitChecker::CheckRate(const ProcessStep& step, const v1::Command& command, Account& account) const {
  Charge(step, 1, account.paid_until_max);
  if (requests_waited_) {
    step.NotJudged("cause.limit", "earlier requests wait for the rate limit");
    return;
  }
  if (told_stale_ && step.effects.ops().empty()) {
    step.NotJudged("cause.limit", "a stale replica ignores inputs until it halts");
    return;
  }
  const bool delayed = step.server->delays_requests_until != kNever;
  if (!delayed) Charge(step, 1, account.paid_until_min);
  const bool exempt = GivesSomethingUp(command.kind());
  if (delayed && !exempt && has_zookeeper_clients_) {
    step.NotJudged("cause.limit", "ZooKeeper clients may have used the rate");
    return;
  }
  const bool must_wait = !exempt && account.paid_until_min > step.local + kBurst;
  const bool may_wait = !exempt && account.paid_until_max > step.local + kBurst;
  if (!delayed && may_wait && !must_wait) {
    step.NotJudged("cause.limit", "requests that waited may have cost nothing");
    return;
  }
  step.Judged("cause.limit");
  if (delayed && !may_wait) {
    step.Report("cause.limit", absl::StrCat("delays ", v1::CommandKind_Name(command.kind()), ", which the rate limit allows"));
  }
  if (!delayed && must_wait) {
    step.Report("cause.limit",
                absl::StrCat("does not delay ", v1::CommandKind_Name(command.kind()), ", which exceeds the rate limit"));
  }
}

v1::Command RequestLimitChecker::LoggedCommand(const raft::Log& log, LogIndex index) {
  const raft::Entry& entry = log.At(index);
  v1::Command command;
  if (entry.kind() != raft::EntryKind::kCommand) return command;
  const bool parsed = command.ParseFromString(std::string(entry.payload()));
  if (!parsed) command.Clear();
  return command;
}

uint64_t RequestLimitChecker::CountEarlierWrites(const replica::ServerView& view) {
  uint64_t writes = 0;
  for (LogIndex index = view.applied.Next(); index < view.log->last(); index = index.Next()) {
    const v1::Command command = LoggedCommand(*view.log, index);
    const bool of_native_client = command.seq() != 0 && command.kind() != v1::ZOOKEEPER;
    if (of_native_client) ++writes;
  }
  return writes;
}

// The entries before the one that the step has appended show what was in flight when the master admitted the command.
void RequestLimitChecker::CheckPlace(const ProcessStep& step, const v1::Command& command) const {
  const replica::ServerView& view = *step.server;
  const LogIndex last = view.log->last();
  const bool appended_one_entry = view.changed_from == last;
  if (!appended_one_entry) return;
  const uint64_t places = settings_->requests_inflight_max;
  const uint64_t unapplied = last.value() - view.applied.value();
  if (2 * unapplied < places) return;
  if (writes_were_held_ || step.Has(CoreEvent::kApplied) || command.kind() == v1::ACQUIRE) {
    step.NotJudged("cause.limit", "the write may have been admitted in an earlier step");
    return;
  }
  const v1::Command appended = view.applied < last ? LoggedCommand(*view.log, last) : v1::Command();
  const bool is_this_write = appended.session() == command.session() && appended.seq() == command.seq();
  if (!is_this_write || GivesSomethingUp(command.kind())) return;

  const uint64_t writes = CountEarlierWrites(view);
  step.Judged("cause.limit");
  if (writes >= places) step.Report("cause.limit", absl::StrCat("proposes a write although ", writes, " are in flight"));
}

void RequestLimitChecker::CheckRequest(const ProcessStep& step, ConnId stream, const v1::Command& command) {
  bool dismisses_sender = false;
  step.ForEachSent<v1::Farewell>([&](ConnId to, const v1::Farewell&) { dismisses_sender |= to == ConnOf(step.input); });
  if (dismisses_sender) return;
  // A channel counts only while the proxy's connection that carries it is open.
  const auto principal = principals_.find(stream);
  if (principal == principals_.end() || !principals_.contains(ConnOf(step.input))) return;
  CheckRate(step, command, accounts_[principal->second]);
  if (!requests_waited_ && Is(command.kind(), Fact::kReplicated)) CheckPlace(step, command);
}

void RequestLimitChecker::FollowInput(const ProcessStep& step, ConnId stream) {
  const auto* const up = std::get_if<ConnUp>(&step.input);
  if (up != nullptr && up->peer != nullptr) principals_[stream] = up->peer->principal();
  const auto* const relay = step.Received<v1::Relay>();
  if (relay != nullptr && relay->has_open()) principals_[stream] = relay->open().principal();

  const auto* const timer = std::get_if<TimerFired>(&step.input);
  if (timer != nullptr && timer->timer == TimerId::kAdmission) admission_timer_armed_ = false;
  if (step.received.message.kind == MessageKind::kZkSegment) has_zookeeper_clients_ = true;

  const auto* const farewell = step.Received<v1::Farewell>();
  if (farewell != nullptr && farewell->code() == v1::OLDER_DIRECTORY) told_stale_ = true;
  const auto* const digest = step.Received<v1::StateDigest>();
  if (digest != nullptr && digest->you_held() != 0) told_stale_ = true;
}

void RequestLimitChecker::FollowEffects(const ProcessStep& step) {
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kArm && step.effects.timer(ref).timer == TimerId::kAdmission) admission_timer_armed_ = true;
    if (ref.op == Effects::Op::kClose) principals_.erase(step.effects.close(ref).conn);
    if (ref.op != Effects::Op::kSend) continue;
    const Effects::SendOp& send = step.effects.send(ref);
    const Message sent{send.kind, send.body};
    if (sent.kind == MessageKind::kRelay && sent.As<v1::Relay>()->close()) principals_.erase(StreamOf(send.to, sent));
    ChargeReply(step, send.to, sent);
  }
}

void RequestLimitChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  const ConnId stream = StreamOf(ConnOf(step.input), step.received.message);
  FollowInput(step, stream);
  if (const auto* const request = Unwrapped(step.received.message).As<v1::Request>()) {
    CheckRequest(step, stream, request->command());
  }
  FollowEffects(step);

  const bool requests_wait = view.delays_requests_until != kNever;
  const bool delay_ends_in_time = admission_timer_armed_ && view.delays_requests_until <= step.local + kDelayMax;
  if (requests_wait && !delay_ends_in_time) step.Report("cause.limit", "delays a request for more than a second");
  requests_waited_ = requests_wait;
  writes_were_held_ = view.phase != replica::Phase::kServing || view.held_since != kNever;
}

}  // namespace bramah::sim
