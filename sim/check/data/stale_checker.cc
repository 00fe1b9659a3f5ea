#include "sim/check/data/stale_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/wire/relay.h"
#include "sim/base/incarnation.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

// What the state says of the name, found by looking through all nodes.
v1::Outcome Truth(const cell::Cell& cell, const v1::Command& question) {
  v1::Outcome truth;
  truth.set_code(v1::NOT_FOUND);
  const cell::CellView view = cell.View();
  const auto node = std::find_if(view.nodes.begin(), view.nodes.end(),
                                 [&](const cell::NodeView& candidate) { return candidate.path == question.path(); });
  if (node == view.nodes.end()) return truth;
  truth.set_code(v1::OK);
  cell.ReadNode(node->instance, question, truth);
  return truth;
}

bool Moved(const Effects& effects) {
  return std::any_of(effects.events().begin(), effects.events().end(), [](const CoreEvent& event) {
    return event.kind == CoreEvent::kApplied || event.kind == CoreEvent::kSnapshotInstalled;
  });
}

}  // namespace

void StaleChecker::BeforeStep(LogIndex applied, const cell::Cell& cell) {
  passed_.clear();
  for (const auto& [id, request] : asked_) {
    const auto [truth, first] = passed_.try_emplace({applied.value(), request.command().kind(), request.command().path()});
    if (first) truth->second = Truth(cell, request.command()).SerializeAsString();
  }
}

void StaleChecker::AfterStep(Time at, ReplicaId replica, LogIndex applied, const cell::Cell& cell, const Effects& effects) {
  if (asked_.empty()) return;
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op != Effects::Op::kSend) continue;
    const Message sent{effects.send(ref).kind, effects.send(ref).body};
    const auto* reply = Unwrapped(sent).As<v1::Reply>();
    if (reply == nullptr || reply->session() != 0) continue;
    auto asked = asked_.find(std::pair(StreamOf(effects.send(ref).to, sent), reply->id()));
    if (asked == asked_.end()) asked = asked_.find(std::pair(ConnId(), reply->id()));
    if (asked == asked_.end()) continue;
    Judge(at, replica, applied, cell, effects, asked->second, *reply);
    asked_.erase(asked);
  }
}

void StaleChecker::Judge(Time at, ReplicaId replica, LogIndex applied, const cell::Cell& cell,
                         const Effects& effects, const v1::Request& asked, const v1::Reply& reply) {
  const v1::Command& question = asked.command();
  const auto report = [&](const std::string& what) {
    reporter_->Report("read.stale", at,
                      absl::StrCat("r", replica.value(), " answered a stale ", v1::CommandKind_Name(question.kind()), " of ",
                                   question.path(), " with index ", reply.applied_index(), ", ", what));
  };
  const v1::Code code = reply.outcome().code();
  if (code == v1::UNAVAILABLE || code == v1::PERMISSION_DENIED) return;  // it shows nothing
  reporter_->Judged("read.stale");
  // What it answered from it may have left behind in the same step.
  const bool moved = Moved(effects) && reply.applied_index() < applied.value();
  if (!moved && reply.applied_index() != applied.value()) return report(absl::StrCat("but has applied ", applied.value()));
  if (reply.applied_index() < asked.applied_at_least()) {
    return report(absl::StrCat("before ", asked.applied_at_least(), ", the requested minimum"));
  }
  if (reply.classes() != 0) return report("and marked the response cacheable");
  const std::string answer = reply.outcome().SerializeAsString();
  const std::string truth =
      moved ? passed_[{reply.applied_index(), question.kind(), question.path()}] : Truth(cell, question).SerializeAsString();
  if (answer != truth) return report("but the response does not match its state");
  sent_[{{reply.applied_index(), question.kind(), question.path()}, answer}] = IncarnationOf(cell.last());
}

void StaleChecker::CheckIndex(Time at, uint32_t client, const v1::Reply& reply, Reporter* reporter) {
  const v1::Outcome& outcome = reply.outcome();
  const Position shown(std::max({outcome.instance(), outcome.content_changed(), outcome.children_changed()}));
  if (!shown || IncarnationOf(shown) != IncarnationOf(SessionId(reply.session()))) return;
  if (outcome.code() == v1::SEQUENCER_INVALID)
    return reporter->NotJudged("read.stale", "the refusal of a sequencer repeats the instance that the request has named");
  const uint64_t index = shown.value() % (uint64_t{1} << 48);
  reporter->Judged("read.stale");
  if (reply.applied_index() >= index) return;
  reporter->Report(
      "read.stale", at,
      absl::StrCat("c", client, " gets a response as of index ", reply.applied_index(), " that shows entry ", index));
}

void StaleChecker::Confirmed(Time at, uint32_t client, uint32_t incarnation, LogIndex index) {
  Seen& seen = seen_[{client, incarnation}];
  if (index.value() > seen.index) seen = {index.value(), at};
}

void StaleChecker::Called(uint32_t client, CallId call, const v1::Command& command) { called_.Put(client, call, command); }

bool StaleChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const std::optional<v1::Command> found = called_.Take(client, call);
  if (!found.has_value()) return false;
  const v1::Command& question = *found;
  const uint64_t index = outcome.applied_index();
  if (index == 0 || outcome.code() == v1::PERMISSION_DENIED) return true;  // given up or refused
  const auto report = [&](const std::string& what, const std::vector<Witness>& witnesses = {}) {
    reporter_->Report("read.stale", at,
                      absl::StrCat("c", client, " got a response to a stale ", v1::CommandKind_Name(question.kind()), " of ",
                                   question.path(), " with index ", index, ", ", what),
                      {}, witnesses);
  };
  v1::Outcome answer = outcome;
  answer.clear_applied_index();
  const auto sent = sent_.find({{index, question.kind(), question.path()}, answer.SerializeAsString()});
  Seen& seen = seen_[{client, sent == sent_.end() ? 0 : sent->second}];
  reporter_->Judged("read.stale");
  if (index < seen.index) {
    report(absl::StrCat("after it had seen ", seen.index),
           {{seen.at, Subject::Client(client), absl::StrCat("sees index ", seen.index)}});
  }
  if (index > seen.index) seen = {index, at};
  if (sent == sent_.end()) report("which no replica has sent");
  return true;
}

void StaleChecker::Stopped(uint32_t client) {
  seen_.erase(seen_.lower_bound({client, 0}), seen_.lower_bound({client + 1, 0}));
  called_.Forget(client);
}

}  // namespace bramah::sim
