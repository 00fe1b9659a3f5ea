#include "sim/check/causes/premises/request_limit_checker.h"

#include "sim/base/command_facts.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

bool GivesSomethingUp(v1::CommandKind kind) {
  return Is(kind, Fact::kEndsHandle) || kind == v1::RELEASE || kind == v1::END_SESSION;
}

}  // namespace

// A principal may be a second ahead of its rate. What it asks beyond another second is forgiven.
void RequestLimitChecker::Charge(const ProcessStep& step, size_t units, Time& paid_until) const {
  const auto cost = static_cast<Duration>(units * (kSecond / (settings_->request_rate == 0 ? 500'000 : settings_->request_rate)));
  paid_until = std::min(std::max(paid_until, step.local) + cost, step.local + 2 * kSecond);
}

void RequestLimitChecker::CheckRate(const ProcessStep& step, const v1::Command& command, Account& account) const {
  Charge(step, 1, account.at_most);
  if (delays_) return step.NotJudged("cause.limit", "earlier requests wait for the rate limit");
  if (accused_ && step.effects.ops().empty())
    return step.NotJudged("cause.limit", "a stale replica ignores inputs until it halts");
  const bool exempt = GivesSomethingUp(command.kind());
  const bool delayed = step.server->delays_requests_until != kNever;
  if (!delayed) Charge(step, 1, account.at_least);
  if (delayed && !exempt && has_zookeeper_) return step.NotJudged("cause.limit", "ZooKeeper clients may have used the rate");
  const bool must_wait = !exempt && account.at_least > step.local + kSecond;
  const bool may_wait = !exempt && account.at_most > step.local + kSecond;
  if (!delayed && may_wait && !must_wait) return step.NotJudged("cause.limit", "requests that waited may have cost nothing");
  step.Judged("cause.limit");
  if (delayed ? may_wait : !must_wait) return;
  step.Report("cause.limit", absl::StrCat(delayed ? "delays " : "does not delay ", v1::CommandKind_Name(command.kind()),
                                          delayed ? ", which the rate limit allows" : ", which exceeds the rate limit"));
}

// The log shows what was in flight when the step proposed the command. A session's oldest command may have two places more.
void RequestLimitChecker::CheckShare(const ProcessStep& step, const v1::Command& command) const {
  const replica::ServerView& view = *step.server;
  const uint64_t most = settings_->requests_inflight_max;
  if (view.changed_from != view.log->last() || 2 * (view.log->last().value() - view.applied.value()) < most) return;
  if (holds_writes_ || step.Has(CoreEvent::kApplied) || command.kind() == v1::ACQUIRE)
    return step.NotJudged("cause.limit", "the write may have been admitted in an earlier step");
  uint64_t all = 0;
  uint64_t own = 0;
  v1::Command entry;
  for (LogIndex index = view.applied.Next(); index <= view.log->last(); index = index.Next()) {
    const raft::Entry& logged = view.log->At(index);
    if (logged.kind() != raft::EntryKind::kCommand || !entry.ParseFromString(std::string(logged.payload()))) entry.Clear();
    if (entry.seq() == 0 || entry.kind() == v1::ZOOKEEPER || index == view.log->last()) continue;
    ++all;
    own += entry.session() == command.session() ? 1 : 0;
  }
  if (entry.session() != command.session() || entry.seq() != command.seq() || GivesSomethingUp(command.kind())) return;
  const uint64_t left = most - std::min(most, all);
  step.Judged("cause.limit");
  if (own < (command.seq() == command.first_outstanding() ? left + 2 : std::max<uint64_t>(left, 1))) return;
  step.Report("cause.limit",
              absl::StrCat("admits a write of a session that has ", own, " in flight, although ", left, " places are left"));
}

void RequestLimitChecker::FollowEffects(const ProcessStep& step) {
  for (const Effects::Ref ref : step.effects.ops()) {
    armed_ = armed_ || (ref.op == Effects::Op::kArm && step.effects.timer(ref).timer == TimerId::kAdmission);
    if (ref.op == Effects::Op::kClose) principals_.erase(step.effects.close(ref).conn);
    if (ref.op != Effects::Op::kSend) continue;
    const Effects::SendOp& send = step.effects.send(ref);
    const Message sent{send.kind, send.body};
    if (sent.kind == MessageKind::kRelay && sent.As<v1::Relay>()->close()) principals_.erase(StreamOf(send.to, sent));
    const auto* const reply = Unwrapped(sent).As<v1::Reply>();
    const size_t bytes = reply == nullptr ? 0 : reply->outcome().contents().size() + 40 * reply->outcome().children().size();
    const auto to = bytes < 4'096 ? principals_.end() : principals_.find(StreamOf(send.to, sent));
    if (to == principals_.end()) continue;
    if (step.server->delays_requests_until == kNever) Charge(step, bytes / 4'096, accounts_[to->second].at_least);
    Charge(step, bytes / 4'096, accounts_[to->second].at_most);
  }
}

void RequestLimitChecker::AfterStep(const ProcessStep& step) {
  const replica::ServerView& view = *step.server;
  const ConnId stream = StreamOf(ConnOf(step.input), step.received.message);
  const auto* const relay = step.Received<v1::Relay>();
  const auto* const up = std::get_if<ConnUp>(&step.input);
  const auto* const timer = std::get_if<TimerFired>(&step.input);
  if (up != nullptr && up->peer != nullptr) principals_[stream] = up->peer->principal();
  if (relay != nullptr && relay->has_open()) principals_[stream] = relay->open().principal();
  armed_ = armed_ && (timer == nullptr || timer->timer != TimerId::kAdmission);
  has_zookeeper_ = has_zookeeper_ || step.received.message.kind == MessageKind::kZkSegment;
  const auto* const farewell = step.Received<v1::Farewell>();
  const auto* const reminder = step.Received<v1::StateDigest>();
  accused_ = accused_ || (farewell != nullptr && farewell->code() == v1::OLDER_DIRECTORY) ||
             (reminder != nullptr && reminder->you_held() != 0);
  const auto* const request = Unwrapped(step.received.message).As<v1::Request>();
  bool refused = false;
  step.ForEachSent<v1::Farewell>([&refused](ConnId, const v1::Farewell&) { refused = true; });
  if (request != nullptr && !refused && principals_.contains(stream) && principals_.contains(ConnOf(step.input))) {
    CheckRate(step, request->command(), accounts_[principals_[stream]]);
    if (!delays_ && Is(request->command().kind(), Fact::kReplicated)) CheckShare(step, request->command());
  }
  FollowEffects(step);
  delays_ = view.delays_requests_until != kNever;
  holds_writes_ = view.phase != replica::Phase::kServing || view.held_since != kNever;
  if (delays_ && (!armed_ || view.delays_requests_until > step.local + kSecond))
    step.Report("cause.limit", "delays a request for more than a second");
}

}  // namespace bramah::sim
