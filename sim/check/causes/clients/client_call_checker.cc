#include "sim/check/causes/clients/client_call_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "core/api/path.h"
#include "core/base/hash.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"
#include "sim/base/short_text.h"

namespace bramah::sim {
namespace {

template <class Visit>
void VisitWithParts(v1::Command& command, const Visit& visit) {
  visit(command);
  for (auto* parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()})
    std::for_each(parts->begin(), parts->end(), visit);
}

bool UsesHandle(const v1::Command& command) {
  return Is(command.kind(), Fact::kThroughHandle) || (command.kind() == v1::GUARD && command.path().empty());
}

bool AreOnOneBranch(const std::string& a, const std::string& b) {
  return a == b || a.starts_with(PathBelow(b, "")) || b.starts_with(PathBelow(a, ""));
}

// An Open may be answered by what is known of its name, and a lock may be kept or be granted by an item.
bool NeedsReply(const v1::Command& command) {
  const v1::CommandKind kind = command.kind();
  if (kind == v1::OPEN) return command.through() != 0 || (command.open_flags() & v1::OPEN_MUST_CREATE) != 0;
  if (kind == v1::ACQUIRE || kind == v1::RELEASE || kind == v1::END_SESSION || Is(kind, Fact::kEndsHandle)) return false;
  return Is(kind, Fact::kReplicated) || Is(kind, Fact::kQuestion);
}

}  // namespace

// It clears the fields that are the library's to choose.
uint64_t ClientCallChecker::KeyOf(v1::Command& command) {
  const auto kind = static_cast<uint64_t>(command.kind());
  if (command.stale()) return FoldHash(Hash64(command.path()), 2 * kind + (command.with_stat() ? 1 : 0));
  if (Is(command.kind(), Fact::kEndsHandle)) return FoldHash(client::AtMaster(HandleId(command.handle())).value(), kind);
  if (command.kind() == v1::OPEN) command.set_events(command.events() | v1::EVENT_LOCK_REQUESTED);
  if (command.kind() != v1::GET_LOCKS) command.clear_after();
  command.clear_seq();
  command.clear_first_outstanding();
  command.clear_gives_up();
  command.clear_acquire_seq();
  command.clear_caches();
  command.clear_page_bytes();
  VisitWithParts(command, [](v1::Command& part) {
    if (UsesHandle(part)) part.clear_path();
    part.set_handle(UsesHandle(part) ? client::AtMaster(HandleId(part.handle())).value() : 0);
    part.clear_session();
    part.clear_check_digits();
  });
  command.SerializeToString(&bytes_);
  return Hash64(bytes_);
}

uint64_t ClientCallChecker::HashOfAnswer(const v1::Outcome& outcome, bool with_children) {
  outcome_ = outcome;
  outcome_.clear_handle();
  outcome_.clear_seq();
  outcome_.clear_applied_index();
  if (!with_children) outcome_.clear_children();
  outcome_.SerializeToString(&bytes_);
  return Hash64(bytes_);
}

void ClientCallChecker::Called(const ProcessStep& step, const ClientRecord& record, const Call& call) {
  const OpenCall& made = record.calls.at(call.call);
  Asked& asked = open_.emplace_back();
  asked.id = call.call;
  asked.kind = made.command.kind();
  asked.stale = made.command.stale();
  asked.waits = call.wait || step.client->state != client::SessionState::kJeopardy || asked.kind == v1::END_SESSION;
  command_ = made.command;
  VisitWithParts(command_, [&](v1::Command& part) {
    const auto handle = record.handles.find(part.handle());
    const bool by_handle = !asked.stale && UsesHandle(part);
    if (by_handle) asked.handles.push_back(part.handle());
    const std::string& path = !by_handle ? part.path() : handle != record.handles.end() ? handle->second.path : made.closes;
    if (!path.empty()) asked.paths.push_back(path);
    const bool tied = by_handle && handle != record.handles.end() && !handle->second.sequencer.empty();
    const bool has_own = part.kind() == v1::CHECK_SEQUENCER || (by_handle && part.kind() == v1::GUARD);
    if (!tied && !has_own) part.clear_sequencer();
    if (part.kind() == v1::CREATE) part.set_open_flags(part.open_flags() | v1::OPEN_MUST_CREATE);
  });
  asked.fenced = !command_.sequencer().empty();
  asked.key = KeyOf(command_);
  const auto is_poison = [&](const auto& each) {
    return each.command->kind() == v1::POISON && each.command->handle() == made.command.handle();
  };
  if (asked.kind == v1::POISON && std::ranges::any_of(step.client->ListCalls(), is_poison))
    poisons_.try_emplace(asked.key, false);
  if (asked.kind != v1::END_SESSION || made.causes.Has(v1::SESSION_CLOSING)) return;
  // A clean end would free the lock of a poisoned handle without its lock-delay [C-26].
  const bool unheard = std::ranges::any_of(poisons_, [](const auto& poison) { return !poison.second; });
  end_ = unheard ? v1::END_ABANDONED : poisons_.empty() ? v1::END_CLOSED : v1::END_UNKNOWN;
}

// Calls on a handle go one by one, and a read by path follows the changes at, above or below it [D-84]. An Acquire may be queued.
void ClientCallChecker::CheckOrder(const ProcessStep& step, const Asked& call) const {
  if (Is(call.kind, Fact::kEndsHandle) || call.kind == v1::SET_SEQUENCER) return;
  const bool by_path = call.kind == v1::GET_LOCKS || (Is(call.kind, Fact::kAtPath) && Is(call.kind, Fact::kQuestion));
  for (auto earlier = open_.begin(); earlier->id != call.id; ++earlier) {
    const bool blocks = by_path ? Is(earlier->kind, Fact::kReplicated) &&
                                      std::ranges::find_first_of(call.paths, earlier->paths, AreOnOneBranch) != call.paths.end()
                                : std::ranges::find_first_of(call.handles, earlier->handles) != call.handles.end();
    if (!blocks || earlier->kind == v1::ACQUIRE) continue;
    step.Report("library.order",
                absl::StrCat("lets ", v1::CommandKind_Name(call.kind), " overtake ", v1::CommandKind_Name(earlier->kind)));
  }
}

void ClientCallChecker::CheckRequest(const ProcessStep& step, const ClientRecord& record, const v1::Request& request) {
  const auto [sent, first] = requests_.try_emplace(request.id());
  if (!first) return;
  const v1::CommandKind kind = request.command().kind();
  step.Judged("history.reply");
  if (kind == v1::END_SESSION) {
    const v1::SessionEnd due = step.Has(CoreEvent::kSessionEnded) ? v1::END_ABANDONED : end_;
    if (due == v1::END_UNKNOWN || request.command().reason() == static_cast<uint32_t>(due)) return;
    return step.Report("history.reply", "ends its session for another reason than " + v1::SessionEnd_Name(due));
  }
  command_ = request.command();
  command_.set_stale(request.stale());
  sent->second = {KeyOf(command_), ++sent_};
  // The library sends these on its own account, too.
  if (kind == v1::GET_STAT || kind == v1::RELEASE || Is(kind, Fact::kEndsHandle)) return;
  const auto call = std::ranges::find(open_, sent->second.key, &Asked::key);
  if (call == open_.end())
    return step.Report("history.reply", "sends what no call asks for: " + ShortText(command_).substr(0, 200));
  CheckOrder(step, *call);
  const auto handle = record.handles.find(record.calls.at(call->id).command.handle());
  if (handle != record.handles.end() && Is(kind, Fact::kReplicated) && kind != v1::ACQUIRE)
    call->changes = handle->second.instance;
}

void ClientCallChecker::CheckAnswer(const ProcessStep& step, const Asked& call, const v1::Command& command,
                                    const v1::Outcome& answer, bool hit) {
  const auto fail = [&](const char* how) {
    step.Report("history.reply", absl::StrCat("answers ", v1::CommandKind_Name(call.kind), how));
  };
  const bool ok = answer.code() == v1::OK;
  if (ok) CheckOrder(step, call);
  if (Is(call.kind, Fact::kEndsHandle) && !ok) fail(" with a failure");
  const auto is_its_watch = [&](const client::Watch& watch) {
    return watch.handle.value() == answer.handle() && watch.events == command.events();
  };
  if (ok && call.kind == v1::OPEN && command.events() != 0 && std::ranges::none_of(*step.client->watches, is_its_watch))
    fail(", but does not watch the node");
  if (ok && call.kind == v1::ACQUIRE && answer.lock_mode() != command.mode()) fail(" with another mode");
  if ((call.kind != v1::OPEN && !NeedsReply(command)) || answer.code() == v1::SESSION_EXPIRED) return;
  const auto read = [&] {
    const uint64_t question =
        FoldHash(Hash64(call.paths.front()), 2 * static_cast<uint64_t>(call.kind) + (command.with_stat() ? 1 : 0));
    return FoldHash(question, HashOfAnswer(answer, /*with_children=*/true));
  };
  step.Judged("history.reply");
  const auto* const reply = hit ? nullptr : step.Received<v1::Reply>();
  const auto request = reply == nullptr ? requests_.end() : requests_.find(reply->id());
  if (reply != nullptr && request != requests_.end() && request->second.key == call.key &&
      reply->outcome().code() == answer.code()) {
    requests_.erase(request);
    const bool one_page = answer.children_size() <= reply->outcome().children_size();
    if (HashOfAnswer(answer, one_page) != HashOfAnswer(reply->outcome(), one_page)) fail(" otherwise than the cell");
    if (reply->classes() != 0 && !call.paths.empty()) read_.insert(read());
    if (call.changes) changed_[call.changes] = sent_;
  } else if (hit && call.kind != v1::OPEN) {
    if (call.fenced) fail(" from its cache, although the handle has a sequencer");
    // The library's own GET_STAT fills the cache, too.
    if (call.kind != v1::GET_STAT && (call.paths.empty() || !read_.contains(read())))
      fail(" from its cache with the answer to another read");
  } else if ((ok || answer.code() == v1::NOT_FOUND) && NeedsReply(command)) {
    fail(" without a reply of the cell");
  }
}

void ClientCallChecker::CheckCached(const ProcessStep& step, const v1::Reply& reply, uint64_t ordinal) const {
  for (const Position node : {Position(reply.outcome().instance()), Position(reply.outcome().acl_file())}) {
    const auto changed = changed_.find(node);
    const bool overlaps = (changed != changed_.end() && changed->second >= ordinal) ||
                          std::ranges::find(open_, node, &Asked::changes) != open_.end();
    if (node && overlaps) step.Report("cache.premise", "caches an answer that its own change may have outdated");
  }
}

void ClientCallChecker::CheckRemaining(const ProcessStep& step, const ClientRecord& record) const {
  using client::SessionState;
  const client::ClientView& view = *step.client;
  const bool over = view.state == SessionState::kNone || view.state == SessionState::kExpired;
  const auto is_gone = [&](uint64_t id) {
    const auto handle = record.handles.find(id);
    return over || handle == record.handles.end() || handle->second.poisoned;
  };
  for (const Asked& call : open_) {
    const bool due = Is(call.kind, Fact::kEndsHandle) ? view.state == SessionState::kJeopardy
                                                      : !call.waits || std::ranges::any_of(call.handles, is_gone);
    if ((due || over) && !call.stale)
      step.Report("library.order", "keeps " + v1::CommandKind_Name(call.kind) + " waiting, which must end at once");
  }
  if (view.calls_pending != open_.size()) step.Report("library.order", "miscounts its open calls");
  const auto is_left = [&](const auto& use) { return is_gone(use.handle.value()); };
  if (std::ranges::any_of(*view.held, is_left) || std::ranges::any_of(*view.watches, is_left))
    step.Report("cause.lock", "keeps a lock or a watch of a handle that is gone");
}

void ClientCallChecker::AfterStep(const ProcessStep& step, const ClientRecord& record, bool cached) {
  const auto* const made = std::get_if<Call>(&step.input);
  if (made != nullptr) Called(step, record, *made);
  if (const auto* const reply = step.Received<v1::Reply>()) {
    if (const auto request = requests_.find(reply->id()); request != requests_.end()) {
      if (cached) CheckCached(step, *reply, request->second.ordinal);
      if (poisons_.contains(request->second.key)) poisons_[request->second.key] = true;
    }
  }
  bool hit = false;
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kSend && step.effects.send(ref).kind == MessageKind::kRequest)
      CheckRequest(step, record, static_cast<const v1::Request&>(*step.effects.send(ref).body));
    if (ref.op == Effects::Op::kReply) {
      const auto call = std::ranges::find(open_, step.effects.reply(ref).call, &Asked::id);
      if (call == open_.end()) return step.Report("history.reply", "answers a call that is not open");
      CheckAnswer(step, *call, record.calls.at(call->id).command, *step.effects.reply(ref).outcome, hit);
      open_.erase(call);
    }
    hit = ref.op == Effects::Op::kEvent && step.effects.event(ref).kind == CoreEvent::kCacheHit;
  }
  // The record lacks the handle of an Open that a reply completes in this step.
  if (made != nullptr || (step.client->state != record.state && step.Received<v1::Reply>() == nullptr))
    CheckRemaining(step, record);
  if (!step.Has(CoreEvent::kSessionOpened)) return;
  poisons_.clear();
  end_ = v1::END_IDLE;
}

}  // namespace bramah::sim
