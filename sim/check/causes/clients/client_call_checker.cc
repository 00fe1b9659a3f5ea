#include "sim/check/causes/clients/client_call_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "core/base/hash.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"
#include "sim/base/short_text.h"

namespace bramah::sim {
namespace {

// Calls `visit` with the command, and with each guard and change that it has as a batch.
template <class Visit>
void VisitWithParts(v1::Command& command, const Visit& visit) {
  visit(command);
  for (auto* parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()}) {
    for (v1::Command& part : *parts) visit(part);
  }
}

bool UsesHandle(const v1::Command& command) {
  return Is(command.kind(), Fact::kThroughHandle) || (command.kind() == v1::GUARD && command.path().empty());
}

// Returns whether the paths are equal, or one of them lies below the other.
bool AreOnOneBranch(const std::string& a, const std::string& b) {
  return a == b || a.starts_with(PathBelow(b, "")) || b.starts_with(PathBelow(a, ""));
}

// Returns whether the call can succeed only with a reply of the cell, or with a cached one. The library may answer an OPEN with
// a handle that it has kept, or with the cached absence of the name. It may keep a released lock, and the grant of a lock may
// arrive in a KeepAliveReply.
bool NeedsReply(const v1::Command& command) {
  const v1::CommandKind kind = command.kind();
  if (kind == v1::OPEN) return command.through() != 0 || (command.open_flags() & v1::OPEN_MUST_CREATE) != 0;
  if (kind == v1::ACQUIRE || kind == v1::RELEASE || kind == v1::END_SESSION || Is(kind, Fact::kEndsHandle)) return false;
  return Is(kind, Fact::kReplicated) || Is(kind, Fact::kQuestion);
}

// Returns a hash of what a read asks about the node at `path`.
uint64_t HashOfReadQuestion(const std::string& path, v1::CommandKind kind, bool with_stat) {
  const uint64_t kind_and_flag = 2 * static_cast<uint64_t>(kind) + (with_stat ? 1 : 0);
  return FoldHash(Hash64(path), kind_and_flag);
}

}  // namespace

uint64_t ClientCallChecker::KeyOf(v1::Command& command) {
  if (command.stale()) return HashOfReadQuestion(command.path(), command.kind(), command.with_stat());
  if (Is(command.kind(), Fact::kEndsHandle)) {
    return FoldHash(client::AtMaster(HandleId(command.handle())).value(), static_cast<uint64_t>(command.kind()));
  }
  // The library subscribes to this event for a handle whose lock it may keep [C-49].
  if (command.kind() == v1::OPEN) command.set_events(command.events() | v1::EVENT_LOCK_REQUESTED);
  // The library pages through a directory by itself, but the application pages through the list of locks.
  if (command.kind() != v1::GET_LOCKS) command.clear_after();
  command.clear_seq();
  command.clear_first_outstanding();
  command.clear_gives_up();
  command.clear_acquire_seq();
  command.clear_caches();
  command.clear_page_bytes();
  VisitWithParts(command, [](v1::Command& part) {
    if (UsesHandle(part)) {
      part.clear_path();
      part.set_handle(client::AtMaster(HandleId(part.handle())).value());
    } else {
      part.clear_handle();
    }
    part.clear_session();
    part.clear_check_digits();
  });
  command.SerializeToString(&scratch_bytes_);
  return Hash64(scratch_bytes_);
}

uint64_t ClientCallChecker::HashOfOutcome(const v1::Outcome& outcome, bool with_children) {
  scratch_outcome_ = outcome;
  scratch_outcome_.clear_handle();
  scratch_outcome_.clear_seq();
  scratch_outcome_.clear_applied_index();
  scratch_outcome_.clear_torn_since();
  if (!with_children) scratch_outcome_.clear_children();
  scratch_outcome_.SerializeToString(&scratch_bytes_);
  return Hash64(scratch_bytes_);
}

uint64_t ClientCallChecker::HashOfAnsweredRead(const PendingCall& call, const v1::Command& command, const v1::Outcome& answer) {
  const uint64_t question = HashOfReadQuestion(call.paths.front(), call.kind, command.with_stat());
  return FoldHash(question, HashOfOutcome(answer, /*with_children=*/true));
}

void ClientCallChecker::RecordPart(const ClientRecord& record, const OpenCall& call, v1::Command& part, PendingCall& pending) {
  const bool by_handle = !pending.stale && UsesHandle(part);
  const std::string* path = &part.path();
  bool handle_has_sequencer = false;
  if (by_handle) {
    pending.handles.push_back(part.handle());
    const auto handle = record.handles.find(part.handle());
    const bool is_open = handle != record.handles.end();
    // The record forgets a handle as soon as the application calls CLOSE.
    path = is_open ? &handle->second.path : &call.closes;
    handle_has_sequencer = is_open && !handle->second.sequencer.empty();
  }
  if (!path->empty()) pending.paths.push_back(*path);

  const bool may_have_own_sequencer = part.kind() == v1::CHECK_SEQUENCER || (by_handle && part.kind() == v1::GUARD);
  if (!handle_has_sequencer && !may_have_own_sequencer) part.clear_sequencer();
  if (part.kind() == v1::CREATE) part.set_open_flags(part.open_flags() | v1::OPEN_MUST_CREATE);
}

void ClientCallChecker::RecordCall(const ProcessStep& step, const ClientRecord& record, const Call& call) {
  const OpenCall& made = record.calls.at(call.call);
  PendingCall& pending = pending_.emplace_back();
  pending.id = call.call;
  pending.kind = made.command.kind();
  pending.stale = made.command.stale();
  pending.may_wait = call.wait || step.client->state != client::SessionState::kJeopardy || pending.kind == v1::END_SESSION;
  scratch_command_ = made.command;
  VisitWithParts(scratch_command_, [&](v1::Command& part) { RecordPart(record, made, part, pending); });
  pending.has_sequencer = !scratch_command_.sequencer().empty();
  pending.key = KeyOf(scratch_command_);

  // A POISON counts only if the library has something to send for it.
  const auto poisons_this_handle = [&made](const client::CallView& unfinished) {
    return unfinished.command->kind() == v1::POISON && unfinished.command->handle() == made.command.handle();
  };
  if (pending.kind == v1::POISON && std::ranges::any_of(step.client->ListCalls(), poisons_this_handle)) {
    poison_has_reply_.try_emplace(pending.key, false);
  }
  // A second END_SESSION does not change the reason of the first.
  if (pending.kind == v1::END_SESSION && !made.causes.Has(v1::SESSION_CLOSING)) end_reason_ = ReasonForRequestedEnd();
}

// A clean end that overtook a POISON would free the handle's lock without its lock-delay [C-26]. The checker does not follow
// whether a reply has finished the POISON, so it allows any reason once each of them has had one.
v1::SessionEnd ClientCallChecker::ReasonForRequestedEnd() const {
  if (poison_has_reply_.empty()) return v1::END_CLOSED;
  for (const auto& [key, has_reply] : poison_has_reply_) {
    if (!has_reply) return v1::END_ABANDONED;
  }
  return v1::END_UNKNOWN;
}

void ClientCallChecker::RecordReply(const ProcessStep& step, const v1::Reply& reply, bool cached) {
  const auto request = requests_.find(reply.id());
  if (request == requests_.end()) return;
  if (cached) CheckCachedReply(step, reply, request->second.ordinal);
  const auto poison = poison_has_reply_.find(request->second.key);
  if (poison != poison_has_reply_.end()) poison->second = true;
}

// Calls on one handle run one after the other. A read by path waits for the changes at, above or below its path [D-84].
void ClientCallChecker::CheckOrder(const ProcessStep& step, const PendingCall& call) const {
  if (Is(call.kind, Fact::kEndsHandle) || call.kind == v1::SET_SEQUENCER) return;
  const bool reads_by_path = call.kind == v1::GET_LOCKS || (Is(call.kind, Fact::kAtPath) && Is(call.kind, Fact::kQuestion));
  const auto has_to_wait_for = [&](const PendingCall& earlier) {
    if (earlier.kind == v1::ACQUIRE) return false;  // An ACQUIRE may stay open in the lock's queue while other calls go on.
    if (!reads_by_path) return std::ranges::find_first_of(call.handles, earlier.handles) != call.handles.end();
    if (!Is(earlier.kind, Fact::kReplicated)) return false;
    return std::ranges::find_first_of(call.paths, earlier.paths, AreOnOneBranch) != call.paths.end();
  };
  for (auto earlier = pending_.begin(); earlier->id != call.id; ++earlier) {
    if (!has_to_wait_for(*earlier)) continue;
    step.Report("library.order",
                absl::StrCat("lets ", v1::CommandKind_Name(call.kind), " overtake ", v1::CommandKind_Name(earlier->kind)));
  }
}

void ClientCallChecker::CheckEndReason(const ProcessStep& step, const v1::Command& end) const {
  // A client that does not wait for the master's confirmation has abandoned its session [D-27].
  const v1::SessionEnd expected = step.Has(CoreEvent::kSessionEnded) ? v1::END_ABANDONED : end_reason_;
  if (expected == v1::END_UNKNOWN || end.reason() == static_cast<uint32_t>(expected)) return;
  step.Report("history.reply", "ends its session for another reason than " + v1::SessionEnd_Name(expected));
}

void ClientCallChecker::CheckRequest(const ProcessStep& step, const ClientRecord& record, const v1::Request& request) {
  const auto [sent, is_new] = requests_.try_emplace(request.id());
  if (!is_new) return;
  const v1::CommandKind kind = request.command().kind();
  step.Judged("history.reply");
  if (kind == v1::END_SESSION) return CheckEndReason(step, request.command());

  scratch_command_ = request.command();
  scratch_command_.set_stale(request.stale());
  ++sent_count_;
  sent->second = {.key = KeyOf(scratch_command_), .ordinal = sent_count_};
  // The library also sends these kinds without a call.
  if (kind == v1::GET_STAT || kind == v1::RELEASE || Is(kind, Fact::kEndsHandle)) return;

  const auto call = std::ranges::find(pending_, sent->second.key, &PendingCall::key);
  if (call == pending_.end()) {
    step.Report("history.reply", "sends what no call asks for: " + ShortText(scratch_command_).substr(0, kQuotedBytesMax));
    return;
  }
  CheckOrder(step, *call);
  const auto handle = record.handles.find(record.calls.at(call->id).command.handle());
  const bool changes_node = Is(kind, Fact::kReplicated) && kind != v1::ACQUIRE;
  if (changes_node && handle != record.handles.end()) call->changed_node = handle->second.instance;
}

void ClientCallChecker::ReportAnswer(const ProcessStep& step, const PendingCall& call, const char* how) {
  step.Report("history.reply", absl::StrCat("answers ", v1::CommandKind_Name(call.kind), how));
}

void ClientCallChecker::CheckAnswerFitsCall(const ProcessStep& step, const PendingCall& call, const v1::Command& command,
                                            const v1::Outcome& answer) const {
  if (answer.code() != v1::OK) {
    if (Is(call.kind, Fact::kEndsHandle)) ReportAnswer(step, call, " with a failure");
    return;
  }
  CheckOrder(step, call);
  const auto is_requested_watch = [&](const client::Watch& watch) {
    return watch.handle.value() == answer.handle() && watch.events == command.events();
  };
  if (call.kind == v1::OPEN && command.events() != 0 && std::ranges::none_of(*step.client->watches, is_requested_watch)) {
    ReportAnswer(step, call, ", but does not watch the node");
  }
  if (call.kind == v1::ACQUIRE && answer.lock_mode() != command.mode()) ReportAnswer(step, call, " with another mode");
}

void ClientCallChecker::CheckAnswerEqualsReply(const ProcessStep& step, const PendingCall& call, const v1::Command& command,
                                               const v1::Outcome& answer, const v1::Reply& reply) {
  // The library joins the pages of a directory, so an answer may have more children than the last reply.
  const bool is_one_page = answer.children_size() <= reply.outcome().children_size();
  const uint64_t answered = HashOfOutcome(answer, /*with_children=*/is_one_page);
  const uint64_t replied = HashOfOutcome(reply.outcome(), /*with_children=*/is_one_page);
  if (answered != replied) ReportAnswer(step, call, " otherwise than the cell");
  if (reply.classes() != 0 && !call.paths.empty()) cacheable_reads_.insert(HashOfAnsweredRead(call, command, answer));
  if (call.changed_node) change_answered_at_[call.changed_node] = sent_count_;
}

void ClientCallChecker::CheckAnswerSource(const ProcessStep& step, const PendingCall& call, const v1::Command& command,
                                          const v1::Outcome& answer, bool from_cache) {
  if (call.kind != v1::OPEN && !NeedsReply(command)) return;
  if (answer.code() == v1::SESSION_EXPIRED) return;
  step.Judged("history.reply");

  const v1::Reply* const reply = step.Received<v1::Reply>();
  if (reply != nullptr && !from_cache) {
    const auto request = requests_.find(reply->id());
    const bool replies_to_call = request != requests_.end() && request->second.key == call.key;
    if (replies_to_call && reply->outcome().code() == answer.code()) {
      requests_.erase(request);
      CheckAnswerEqualsReply(step, call, command, answer, *reply);
      return;
    }
  }
  if (from_cache && call.kind != v1::OPEN) {
    if (call.has_sequencer) ReportAnswer(step, call, " from its cache, although the handle has a sequencer");
    // A GET_STAT that the library has sent without a call also fills the cache, and `cacheable_reads_` lacks its reply.
    if (call.kind == v1::GET_STAT) return;
    const bool was_replied = !call.paths.empty() && cacheable_reads_.contains(HashOfAnsweredRead(call, command, answer));
    if (!was_replied) ReportAnswer(step, call, " from its cache with the answer to another read");
    return;
  }
  const bool describes_cell = answer.code() == v1::OK || answer.code() == v1::NOT_FOUND;
  if (describes_cell && NeedsReply(command)) ReportAnswer(step, call, " without a reply of the cell");
}

void ClientCallChecker::CheckCachedReply(const ProcessStep& step, const v1::Reply& reply, uint64_t ordinal) const {
  for (const Position node : {Position(reply.outcome().instance()), Position(reply.outcome().acl_file())}) {
    if (!node) continue;
    const auto change = change_answered_at_.find(node);
    const bool changed_since_request = change != change_answered_at_.end() && change->second >= ordinal;
    const bool change_in_flight = std::ranges::find(pending_, node, &PendingCall::changed_node) != pending_.end();
    if (changed_since_request || change_in_flight) {
      step.Report("cache.premise", "caches an answer that its own change may have outdated");
    }
  }
}

void ClientCallChecker::CheckRemaining(const ProcessStep& step, const ClientRecord& record) const {
  using client::SessionState;
  const client::ClientView& view = *step.client;
  const bool has_no_session = view.state == SessionState::kNone || view.state == SessionState::kExpired;
  const auto is_unusable = [&](uint64_t handle_id) {
    const auto handle = record.handles.find(handle_id);
    return has_no_session || handle == record.handles.end() || handle->second.poisoned;
  };
  const auto must_end_now = [&](const PendingCall& call) {
    if (call.stale) return false;
    if (has_no_session) return true;
    if (Is(call.kind, Fact::kEndsHandle)) return view.state == SessionState::kJeopardy;
    return !call.may_wait || std::ranges::any_of(call.handles, is_unusable);
  };
  for (const PendingCall& call : pending_) {
    if (!must_end_now(call)) continue;
    step.Report("library.order", "keeps " + v1::CommandKind_Name(call.kind) + " waiting, which must end at once");
  }
  if (view.calls_pending != pending_.size()) step.Report("library.order", "miscounts its open calls");

  const auto has_unusable_handle = [&](const auto& lock_or_watch) { return is_unusable(lock_or_watch.handle.value()); };
  if (std::ranges::any_of(*view.held, has_unusable_handle) || std::ranges::any_of(*view.watches, has_unusable_handle)) {
    step.Report("cause.lock", "keeps a lock or a watch of a handle that is gone");
  }
}

bool ClientCallChecker::CheckEffects(const ProcessStep& step, const ClientRecord& record) {
  // The library emits kCacheHit directly before an answer from its cache.
  bool follows_cache_hit = false;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kSend && step.effects.send(ref).kind == MessageKind::kRequest) {
      CheckRequest(step, record, static_cast<const v1::Request&>(*step.effects.send(ref).body));
    }
    if (ref.op == Effects::Op::kReply) {
      const Effects::ReplyOp& answer = step.effects.reply(ref);
      const auto call = std::ranges::find(pending_, answer.call, &PendingCall::id);
      if (call == pending_.end()) {
        step.Report("history.reply", "answers a call that is not open");
        return false;
      }
      const v1::Command& command = record.calls.at(call->id).command;
      CheckAnswerFitsCall(step, *call, command, *answer.outcome);
      CheckAnswerSource(step, *call, command, *answer.outcome, /*from_cache=*/follows_cache_hit);
      pending_.erase(call);
    }
    follows_cache_hit = ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kCacheHit;
  }
  return true;
}

void ClientCallChecker::AfterStep(const ProcessStep& step, const ClientRecord& record, bool cached) {
  const auto* const call = std::get_if<Call>(&step.input);
  const auto* const reply = step.Received<v1::Reply>();
  if (call != nullptr) RecordCall(step, record, *call);
  if (reply != nullptr) RecordReply(step, *reply, cached);
  const bool all_answers_have_calls = CheckEffects(step, record);
  if (!all_answers_have_calls) return;

  // A step with a reply is left out, because the record still lacks the handle of an OPEN that the reply has completed.
  const bool state_changed = step.client->state != record.state;
  if (call != nullptr || (state_changed && reply == nullptr)) CheckRemaining(step, record);
  if (step.Has(CoreEvent::kSessionOpened)) {
    poison_has_reply_.clear();
    end_reason_ = v1::END_IDLE;  // Until the application calls END_SESSION, the library may only end an idle session.
  }
}

}  // namespace bramah::sim
