#include "sim/check/session/handle_checker.h"

#include <optional>
#include <string_view>

#include "absl/strings/str_cat.h"
#include "core/api/sequencer.h"
#include "sim/base/command_facts.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {
namespace {

constexpr std::string_view kChecker = "handle.instance";

// Not a Batch, but its parts.
bool ActsThroughHandle(v1::CommandKind kind) { return Is(kind, Fact::kReplicated) && Is(kind, Fact::kThroughHandle); }

// The library notes it down, whatever has become of the node.
bool AsksNobody(v1::CommandKind kind) { return kind == v1::SET_SEQUENCER; }

}  // namespace

// ------------------------------------------------------------------------------------------------------------------- the state

void HandleStateChecker::Applied(const CoreEvent& applied) {
  if (!applied.effect) return;
  const bool ends = Is(applied.command, Fact::kEndsSession);
  const bool removes = Is(applied.command, Fact::kRemovesNode);
  if (ends || removes || applied.command == v1::OPEN || ActsThroughHandle(applied.command)) effects_.push_back(applied);
}

void HandleStateChecker::AfterEntry(Time at, const cell::Cell& cell) {
  for (const CoreEvent& applied : effects_) {
    if (applied.command == v1::OPEN) Bind(at, applied, cell);
  }
  for (const CoreEvent& applied : effects_) {
    if (applied.command != v1::OPEN) Judge(at, applied);
  }
  effects_.clear();
}

void HandleStateChecker::Bind(Time at, const CoreEvent& open, const cell::Cell& cell) {
  const std::optional<cell::AccessView> access = cell.AccessOf(open.session, open.handle);
  const Position instance = access.has_value() ? access->handle.instance : Position();
  Opened& opened = opened_[{open.session, open.handle}];
  opened = {.instance = instance, .changed_at = at};
  if (access.has_value()) opened.writable = access->handle.writable;
  if (access.has_value()) opened.changes_acl = access->handle.changes_acl;
  const auto deleted = deleted_.find(instance);
  if (deleted == deleted_.end()) return;
  reporter_->Report(kChecker, at,
                    absl::StrCat("entry ", open.index.value(), " opened ", access->path, " as instance ", instance.value(),
                                 ", which entry ", deleted->second.entry.value(), " had deleted"),
                    {}, {deleted->second.AsWitness()});
}

void HandleStateChecker::Judge(Time at, const CoreEvent& applied) {
  const auto report = [&](const std::string& what, const std::vector<Witness>& witnesses, std::string_view checker = kChecker) {
    reporter_->Report(checker, at,
                      absl::StrCat(v1::CommandKind_Name(applied.command), " took effect with entry ", applied.index.value(),
                                   " through handle ", applied.handle.value(), ", ", what),
                      {}, witnesses);
  };
  if (Is(applied.command, Fact::kEndsSession)) {
    const auto first = opened_.lower_bound({applied.session, HandleId()});
    opened_.erase(first, opened_.lower_bound({applied.session.Next(), HandleId()}));
    return;
  }
  if (applied.instance) {  // by its path
    deleted_.try_emplace(applied.instance, Deletion{applied.index, at});
    return;
  }
  const auto found = opened_.find({applied.session, applied.handle});
  reporter_->Judged("handle.instance");
  if (found == opened_.end()) {
    return report(absl::StrCat("which session ", applied.session.value(), " does not have"), {});
  }
  Opened& opened = found->second;
  if (opened.closed) report("which was closed", {{opened.changed_at, Subject::Cell(), "closes the handle"}});
  if (Is(applied.command, Fact::kEndsHandle)) {
    opened.closed = true;
    opened.changed_at = at;
    return;
  }
  const bool refusable = (Is(applied.command, Fact::kTakesWriter) && !opened.writable) ||
                         (Is(applied.command, Fact::kTakesAclChanger) && !opened.changes_acl);
  if (refusable) {
    report("which was not opened for that operation", {{opened.changed_at, Subject::Cell(), "opens the handle"}}, "acl.enforced");
  }
  if (!opened.instance) return;
  const auto deleted = deleted_.find(opened.instance);
  if (deleted != deleted_.end())
    report(absl::StrCat("whose node entry ", deleted->second.entry.value(), " had deleted"), {deleted->second.AsWitness()});
  if (Is(applied.command, Fact::kRemovesNode)) deleted_.try_emplace(opened.instance, Deletion{applied.index, at});
}

// ------------------------------------------------------------------------------------------------------------- the application

void HandleChecker::Called(uint32_t client, SessionId session, CallId call, const v1::Command& command) {
  const bool on_handle = Is(command.kind(), Fact::kThroughHandle);
  const bool removes = Is(command.kind(), Fact::kRemovesNode);
  if (!on_handle && !removes && command.kind() != v1::OPEN) return;
  Asked asked{command.kind(), session, HandleId(command.handle()), "", removed_.size()};
  Bound* handle = bound_.Find(client, asked.handle);
  if (on_handle && (handle == nullptr || handle->closed)) {
    asked.doubt = handle == nullptr ? "which was never opened" : "which had been closed";
  } else if (on_handle) {
    const bool stale = !AsksNobody(asked.kind) && removed_.contains({IncarnationOf(session), handle->instance});
    asked.stale_read = Is(asked.kind, Fact::kQuestion) && handle->session == session;
    if (stale) asked.doubt = "whose node had been deleted";
    if (handle->session != session) asked.doubt = absl::StrCat("which session ", handle->session.value(), " had opened");
    handle->closed = Is(asked.kind, Fact::kEndsHandle);
  }
  asked_.Put(client, call, std::move(asked));
}

void HandleChecker::Answered(Time at, uint32_t client, CallId call, const v1::Outcome& outcome) {
  const std::optional<Asked> found = asked_.Take(client, call);
  if (!found.has_value() || Is(found->kind, Fact::kEndsHandle)) return;
  const Asked& asked = *found;
  const bool good = outcome.code() == v1::OK;
  if (asked.kind == v1::OPEN) {
    if (good) Open(at, client, asked, outcome);
    return;
  }
  const Removal removal{removed_.size(), client, at};
  if (!Is(asked.kind, Fact::kThroughHandle)) {
    if (good) removed_.try_emplace({IncarnationOf(asked.session), outcome.instance()}, removal);
    return;
  }
  reporter_->Judged("handle.instance");
  if (good && !asked.doubt.empty()) Report(at, client, asked, outcome, asked.doubt, asked.stale_read);
  const Bound* bound = bound_.Find(client, asked.handle);
  if (bound == nullptr || bound->closed) return;
  const uint64_t instance = bound->instance;
  const auto mismatch = [&](uint64_t said) {
    Report(at, client, asked, outcome, absl::StrCat("of instance ", said, ", the handle was opened on ", instance));
  };
  if (outcome.instance() != 0 && outcome.instance() != instance) mismatch(outcome.instance());
  if (good && asked.kind == v1::GET_SEQUENCER) {
    const std::optional<Sequencer> said = ParseSequencer(outcome.sequencer());
    if (said.has_value() && said->instance.value() != instance) mismatch(said->instance.value());
  }
  if (good && Is(asked.kind, Fact::kRemovesNode)) removed_.try_emplace({IncarnationOf(asked.session), instance}, removal);
}

void HandleChecker::Open(Time at, uint32_t client, const Asked& asked, const v1::Outcome& outcome) {
  const HandleId handle(outcome.handle());
  if (bound_.Find(client, handle) != nullptr) {
    Report(at, client, asked, outcome, "which was already issued");
  } else {
    bound_.Put(client, handle, {asked.session, outcome.instance(), at});
  }
  // Which the library may answer by itself, like a read.
  const auto removed = removed_.find({IncarnationOf(asked.session), outcome.instance()});
  const bool gone = removed != removed_.end() && removed->second.ordinal < asked.removals;
  if (!gone) return;
  Report(at, client, asked, outcome, absl::StrCat("of instance ", outcome.instance(), ", which had been deleted"), true);
}

void HandleChecker::Report(Time at, uint32_t client, const Asked& asked, const v1::Outcome& outcome, const std::string& what,
                           bool stale_read) {
  const HandleId handle(asked.kind == v1::OPEN ? outcome.handle() : asked.handle.value());
  std::vector<Witness> witnesses;
  if (const Bound* bound = bound_.Find(client, handle)) {
    witnesses.push_back({bound->opened_at, Subject::Client(client), absl::StrCat("opens handle ", handle.value())});
    const auto removed = removed_.find({IncarnationOf(bound->session), bound->instance});
    if (removed != removed_.end())
      witnesses.push_back({removed->second.at, Subject::Client(removed->second.client), "has deleted the node"});
  }
  reporter_->Report(stale_read ? "handle.instance/read" : kChecker, at,
                    absl::StrCat("c", client, " got the response ", v1::Code_Name(outcome.code()), " to ",
                                 v1::CommandKind_Name(asked.kind), " of handle ", handle.value(), " in session ",
                                 asked.session.value(), ", ", what),
                    {Subject::Client(client)}, std::move(witnesses));
}

void HandleChecker::Stopped(uint32_t client) {
  bound_.Forget(client);
  asked_.Forget(client);
}

}  // namespace bramah::sim
