#include "sim/check/session/exactly_once_checker.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"
#include "sim/history/history.h"

namespace bramah::sim {
namespace {

std::string Name(SessionId session, RequestSeq seq) { return absl::StrCat("seq ", seq.value(), " of session ", session.value()); }

}  // namespace

bool MayBeAnsweredLocally(v1::CommandKind kind) {
  return Is(kind, Fact::kEndsHandle) || kind == v1::END_SESSION;
}

Witness ExactlyOnceChecker::Result::AsWitness() const {
  return {at, Subject::Cell(), absl::StrCat("applies the command at index ", first.value(), " with ", v1::Code_Name(code))};
}

void ExactlyOnceChecker::Applied(Time at, const CoreEvent& applied) {
  if (applied.effect && ended_.contains(applied.session)) {
    reporter_->Report("session.exactly_once", at,
                      absl::StrCat(Name(applied.session, applied.seq), " took effect at index ", applied.index.value(),
                                   ", after the session and its record of responses had ended"),
                      {}, {{ended_[applied.session], Subject::Cell(), "ends the session"}});
  }
  if (applied.effect && Is(applied.command, Fact::kEndsSession)) ended_.emplace(applied.session, at);
  if (!Is(applied.command, Fact::kReplicated) || !applied.session || !applied.seq) return;
  // A command too far ahead of the answered ones is turned away without a record, and one that would touch more than its master
  // had covered is as if it had not come: a copy may succeed later.
  if (applied.code == v1::LIMIT_REACHED || applied.code == v1::RECHECK) return;
  reporter_->Judged("session.exactly_once");
  std::vector<Result>& results = results_[applied.session];
  if (results.size() <= applied.seq.value()) results.resize(applied.seq.value() + 1);
  Result& result = results[applied.seq.value()];
  if (!result.first) {
    result = {applied.effect ? applied.index : LogIndex(), applied.index, applied.code, applied.generation, at};
    return;
  }
  if (!applied.effect) return;
  if (result.effect) {
    reporter_->Report("session.exactly_once", at,
                      absl::StrCat(Name(applied.session, applied.seq), " took effect at index ", result.effect.value(),
                                   " and again at index ", applied.index.value()),
                      {}, {result.AsWitness()});
    return;
  }
  reporter_->Report("session.exactly_once", at,
                    absl::StrCat(Name(applied.session, applied.seq), " was refused at index ", result.first.value(), " with ",
                                 v1::Code_Name(result.code), " and took effect at index ", applied.index.value()),
                    {}, {result.AsWitness()});
}

LogIndex ExactlyOnceChecker::EffectOf(SessionId session, RequestSeq seq) const {
  const Result* result = Find(session, seq);
  return result == nullptr ? LogIndex() : result->effect;
}

const ExactlyOnceChecker::Result* ExactlyOnceChecker::Find(SessionId session, RequestSeq seq) const {
  const auto of_session = results_.find(session);
  if (of_session == results_.end() || of_session->second.size() <= seq.value()) return nullptr;
  const Result& result = of_session->second[seq.value()];
  return result.first ? &result : nullptr;
}

void ExactlyOnceChecker::Answered(Time at, uint32_t client, SessionId session, v1::CommandKind kind, const v1::Outcome& outcome) {
  const RequestSeq seq(outcome.seq());
  if (!Is(kind, Fact::kReplicated) || MayBeAnsweredLocally(kind) || !session || !seq) return;
  const v1::Code code = outcome.code();
  if (OutcomeUnknown(code)) return;
  const Result* known = Find(session, seq);
  const auto report = [&](const std::string& what) {
    reporter_->Report("session.exactly_once", at,
                      absl::StrCat("c", client, " got the response ", v1::Code_Name(code), " to ", v1::CommandKind_Name(kind),
                                   ", ", Name(session, seq), ", ", what),
                      {}, known == nullptr ? std::vector<Witness>() : std::vector{known->AsWitness()});
  };
  reporter_->Judged("session.exactly_once");
  if (known == nullptr) {
    // A refusal needs no entry: the master may decide it by itself.
    if (code == v1::OK) report("which was never applied");
    return;
  }
  const Result& result = *known;
  const bool granted_later = result.code == v1::QUEUED;
  if (code != result.code && !granted_later) report(absl::StrCat("which was applied with ", v1::Code_Name(result.code)));
  if (code == v1::OK && kind == v1::ACQUIRE && result.generation && !granted_later &&
      outcome.lock_generation() != result.generation.value()) {
    report(
        absl::StrCat("with generation ", outcome.lock_generation(), "; the applied generation was ", result.generation.value()));
  }
}

}  // namespace bramah::sim
