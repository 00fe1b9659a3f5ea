#include "sim/check/causes/cache_hit_checker.h"

#include <algorithm>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/client/calls/cache.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {

CacheHitChecker::Read CacheHitChecker::ReadOf(const v1::Command& command) {
  return {command.kind(), command.handle(), command.path(), command.with_stat()};
}

bool CacheHitChecker::FollowInvalidations(const ProcessStep& step) {
  // Only a change has a sequence number.
  const auto* const reply = step.Received<v1::Reply>();
  const bool change_answered = reply != nullptr && reply->outcome().seq() != 0;
  if (change_answered && reply->id() == unanswered_change_) unanswered_change_ = 0;
  step.ForEachSent<v1::Request>([&](ConnId, const v1::Request& request) {
    const bool own_change = request.command().seq() != 0 && request.command().session() == step.client->session.value();
    if (own_change) unanswered_change_ = request.id();
  });

  const bool failed_over = epoch_ != step.client->epoch;
  epoch_ = step.client->epoch;
  if (failed_over || change_answered || unanswered_change_ != 0) return true;

  const auto* const renewal = step.Received<v1::KeepAliveReply>();
  if (renewal != nullptr && !renewal->items().empty()) return true;
  return step.client->state != client::SessionState::kActive || step.Has(CoreEvent::kSessionJeopardy);
}

bool CacheHitChecker::MustCache(const OpenCall& call, const v1::Reply& reply) const {
  const v1::Outcome& outcome = reply.outcome();
  const bool lists = ThroughHandle(call.command.kind()) == v1::READ_DIR;
  if (lists && outcome.child_count() != static_cast<uint64_t>(outcome.children_size())) return false;
  return reply.classes() != 0 && reply.epoch() == epoch_.value() && call.local > invalidated_at_;
}

void CacheHitChecker::AfterStep(const ProcessStep& step, const ClientRecord& record) {
  const bool may_be_full = cached_.size() >= client::kCachedBytesMax / kContentBytesMax;
  if (may_be_full) step.NotJudged("cause.feature", "the client's cache may be full");
  const bool invalidated = FollowInvalidations(step);
  if (invalidated || may_be_full) {
    invalidated_at_ = step.local;
    cached_.clear();
    return;
  }

  const bool takes_call = std::holds_alternative<Call>(step.input);
  if (record.calls.size() > 1 && takes_call && !cached_.empty()) {
    step.NotJudged("cause.feature", "a read may wait for another call of its client");
  }
  if (record.calls.size() != 1) return;
  const OpenCall& call = record.calls.begin()->second;
  const v1::Command& command = call.command;
  if (!Is(command.kind(), Fact::kQuestion) || command.stale() || !command.sequencer().empty()) return;

  const auto ops = step.effects.ops();
  const bool answered = std::any_of(ops.begin(), ops.end(), [](Effects::Ref ref) { return ref.op == Effects::Op::kReply; });
  const auto* const reply = step.Received<v1::Reply>();
  if (reply != nullptr && answered && MustCache(call, *reply)) cached_.insert(ReadOf(command));

  if (!takes_call || step.local >= step.client->cache_end || !cached_.contains(ReadOf(command))) return;
  step.Judged("cause.feature");
  if (answered) return;
  step.Report("cause.feature/cache_hit",
              absl::StrCat("does not serve ", v1::CommandKind_Name(command.kind()), " from its cache, although it is valid"));
}

}  // namespace bramah::sim
