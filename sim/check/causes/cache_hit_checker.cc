#include "sim/check/causes/cache_hit_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/client/calls/cache.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {

bool CacheHitChecker::IsDisturbed(const ProcessStep& step) {
  const auto* const news = step.Received<v1::KeepAliveReply>();
  const auto* const reply = step.Received<v1::Reply>();
  const bool changed = reply != nullptr && reply->outcome().seq() != 0;
  if (changed && reply->id() == unanswered_) unanswered_ = 0;
  step.ForEachSent<v1::Request>([&](ConnId, const v1::Request& request) {
    if (request.command().seq() != 0 && request.command().session() == step.client->session.value()) unanswered_ = request.id();
  });
  const bool failed_over = std::exchange(epoch_, step.client->epoch) != step.client->epoch;
  return failed_over || changed || unanswered_ != 0 || (news != nullptr && !news->items().empty()) ||
         step.client->state != client::SessionState::kActive || step.Has(CoreEvent::kSessionJeopardy);
}

void CacheHitChecker::AfterStep(const ProcessStep& step, const ClientRecord& record) {
  const bool full = kept_.size() >= client::kCachedBytesMax / kContentBytesMax;
  if (full) step.NotJudged("cause.feature", "the client's cache may be full");
  if (IsDisturbed(step) || full) {
    disturbed_at_ = step.local;
    kept_.clear();
    return;
  }
  if (record.calls.size() > 1 && std::holds_alternative<Call>(step.input) && !kept_.empty())
    step.NotJudged("cause.feature", "a read may wait for another call of its client");
  if (record.calls.size() != 1) return;
  const OpenCall& call = record.calls.begin()->second;
  const v1::Command& command = call.command;
  if (!Is(command.kind(), Fact::kQuestion) || command.stale() || !command.sequencer().empty()) return;
  const auto ops = step.effects.ops();
  const bool answered = std::any_of(ops.begin(), ops.end(), [](Effects::Ref ref) { return ref.op == Effects::Op::kReply; });
  const Read read{command.kind(), command.handle(), command.path(), command.with_stat()};
  if (const auto* const reply = step.Received<v1::Reply>(); reply != nullptr && answered) {
    const bool whole = ThroughHandle(command.kind()) != v1::READ_DIR ||
                       reply->outcome().child_count() == static_cast<uint64_t>(reply->outcome().children_size());
    if (whole && reply->classes() != 0 && reply->epoch() == epoch_.value() && call.local > disturbed_at_) kept_.insert(read);
  }
  if (!std::holds_alternative<Call>(step.input) || step.local >= step.client->cache_end || !kept_.contains(read)) return;
  step.Judged("cause.feature");
  if (answered) return;
  step.Report("cause.feature",
              absl::StrCat("does not serve ", v1::CommandKind_Name(command.kind()), " from its cache, although it is valid"));
}

}  // namespace bramah::sim
