#include "sim/check/session/suffix_checker.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

bool IsEvidence(v1::CommandKind kind) {
  return kind != v1::OPEN_SESSION && kind != v1::END_SESSION && !Is(kind, Fact::kEndsHandle);
}

}  // namespace

void SuffixChecker::Called(uint32_t client, SessionId session, CallId call, const v1::Command& command) {
  if (Is(command.kind(), Fact::kEndsHandle)) sessions_.Take(client, HandleId(command.handle()));
  if (!IsEvidence(command.kind())) return;
  // An Open belongs to the session in which it was called; all else to that of its handle, as late as it may come.
  const SessionId* opened = sessions_.Find(client, HandleId(command.handle()));
  if (command.handle() != 0 && command.kind() != v1::OPEN && opened == nullptr) return;  // closed, and nobody's
  const bool on_handle = command.kind() != v1::OPEN && opened != nullptr;
  const SessionId owner = on_handle ? *opened : session;
  if (owner) asked_.Put(client, call, {command.kind(), owner});
}

void SuffixChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const std::optional<Asked> found = asked_.Take(client, call);
  if (!found.has_value()) return;
  const Asked asked = *found;
  if (lost_.contains(asked.session)) reporter_->Judged("session.suffix_loss");
  if (outcome.code() == v1::SESSION_EXPIRED) {
    lost_.try_emplace(asked.session, call, at);
    return;
  }
  const bool opened = asked.kind == v1::OPEN && outcome.code() == v1::OK;
  if (opened) sessions_.Put(client, HandleId(outcome.handle()), asked.session);
  const auto lost = lost_.find(asked.session);
  if (lost == lost_.end() || outcome.code() == v1::NO_SESSION) return;
  const auto [first, since] = lost->second;
  reporter_->Report("session.suffix_loss", at,
                    absl::StrCat("c", client, " call ", call.value(), " (", v1::CommandKind_Name(asked.kind), ") returned ",
                                 v1::Code_Name(outcome.code()), " after call ", first.value(), " reported that session ",
                                 asked.session.value(), " had ended"),
                    {}, {{since, Subject::Client(client), "gets SESSION_EXPIRED"}});
}

void SuffixChecker::Stopped(uint32_t client) {
  sessions_.Forget(client);
  asked_.Forget(client);
}

}  // namespace bramah::sim
