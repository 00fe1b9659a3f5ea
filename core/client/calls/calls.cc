#include "core/client/calls/calls.h"

#include <algorithm>
#include <utility>

#include "core/api/command_kinds.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "core/base/check.h"
#include "core/wire/utf8.h"

namespace bramah::client {
namespace {

// Calls that give something up wait neither for the end of a jeopardy nor for room in the window.
bool IsIssuedAtOnce(v1::CommandKind kind) { return Has(kind, Trait::kLeaves) || kind == v1::END_SESSION; }

// What the library fills in is not the caller's to say.
void ClearLibraryFields(v1::Command& command) {
  command.clear_session();
  command.clear_seq();
  command.clear_first_outstanding();
  command.clear_gives_up();
  command.clear_nonce_high();
  command.clear_nonce_low();
  command.clear_reason();
  command.clear_acquire_seq();
  command.clear_principal();
  command.clear_covers();
  command.clear_caches();
  command.clear_check_digits();
  command.clear_stale();
  if (command.kind() != v1::GET_LOCKS) command.clear_after();
  command.clear_untold();
  command.clear_trusted_ns();
  const uint32_t page_bytes = command.page_bytes() == 0 ? kPageBytes : std::min(command.page_bytes(), kPageBytes);
  command.set_page_bytes(ActOf(command.kind()) == v1::READ_DIR ? page_bytes : 0);
  if (command.kind() == v1::CHECK_SEQUENCER) {
    command.clear_handle();
  } else {
    command.clear_sequencer();
  }
}

bool IsReadable(const v1::Command& command) {
  const auto is_text = [](const std::string& text) { return text.empty() || IsUtf8(text); };
  return is_text(command.path()) && is_text(command.acl_read()) && is_text(command.acl_write()) &&
         is_text(command.acl_change()) && is_text(command.change().joins().endpoint()) &&
         (command.kind() != v1::GET_LOCKS || is_text(command.after()));
}

// One text that is not UTF-8 makes a whole message unreadable, and the master would never answer.
bool IsReadable(const google::protobuf::RepeatedPtrField<v1::Command>& parts) {
  return std::all_of(parts.begin(), parts.end(), [](const v1::Command& part) { return IsReadable(part); });
}

}  // namespace

// ------------------------------------------------------------------------------------------------------------- application

void Calls::Accept(const Context& context, const bramah::Call& made) {
  const CallId call = made.call;
  const v1::Command& asked = *made.command;
  if (Has(asked.kind(), Trait::kLeaves)) return AcceptLeave(context, call, asked);
  if (asked.kind() == v1::OPEN && asked.handle() != 0) return AcceptRelative(context, made);
  const v1::Code refusal = Judge(context, asked, made.wait);
  if (refusal != v1::OK) {
    context.out.Reply(call).set_code(refusal);
    return;
  }
  if (asked.kind() == v1::END_SESSION) return AcceptEnd(context, call);
  Handle* const handle = handles_.Find(HandleId(asked.handle()));
  BRAMAH_CHECK(handle != nullptr || !Has(asked.kind(), Trait::kOnHandle));
  // A kept lock is of use only for an Acquire of its mode that nothing else is to judge.
  const bool other = asked.kind() == v1::SET_SEQUENCER ||
                     (asked.kind() == v1::ACQUIRE && handle->granted_mode != asked.mode());
  if (other) GiveBackKeptLock(context, HandleId(asked.handle()), *handle);
  if (asked.kind() == v1::SET_SEQUENCER) {
    handle->sequencer = asked.sequencer();
    context.out.Reply(call).set_handle(asked.handle());
    return;
  }
  // What is known of a name says nothing of the directory that an Open starts from.
  const bool whole = asked.kind() == v1::OPEN && asked.through() == 0;
  if (whole && KnownAbsent(context, asked)) {
    SOMETIMES(context.out.probes(), kAbsenceHit, true);
    context.out.Reply(call).set_code(v1::NOT_FOUND);
    return;
  }
  if (whole && OpenKeptHandle(context, call, asked)) return;
  const v1::CommandKind kind = asked.kind();
  const std::string opened = kind == v1::OPEN ? asked.path() : std::string();
  const auto at = calls_.Add(++last_id_, [&](Pending& pending) {
    pending.call = call;
    made.movable == &asked ? pending.command.Swap(made.movable) : pending.command.CopyFrom(asked);
    Prepare(pending.command);
  });
  if (RoadOf(kind) == Road::kEntry) last_change_ = last_id_;
  ++pending_;
  const HandleId id(at->second.command.handle());
  Advance(context, id);
  if (!id) TryUnbound(context, at);
  if (kind == v1::OPEN) CloseUselessHandles(context, opened);
}

void Calls::Prepare(v1::Command& command) {
  if (command.kind() == v1::BATCH) PrepareBatch(command);
  ClearLibraryFields(command);
  const Handle* const handle = handles_.Find(HandleId(command.handle()));
  if (command.kind() == v1::OPEN) {
    PrepareOpen(command);
  } else if (handle != nullptr && Has(command.kind(), Trait::kGuarded)) {
    command.set_sequencer(handle->sequencer);
  } else if (Has(command.kind(), Trait::kAtPath)) {
    command.clear_handle();
    command.clear_sequencer();  // which only handles have
  }
}

// By the name that its directory had when that was opened: a directory keeps its name.
void Calls::AcceptRelative(const Context& context, const bramah::Call& made) {
  const HandleId id(made.command->handle());
  if (const v1::Code code = handles_.Judge(id); code != v1::OK) {
    context.out.Reply(made.call).set_code(code == v1::BAD_HANDLE && ending() ? v1::SESSION_CLOSING : code);
    return;
  }
  const Handle* const base = handles_.Find(id);
  BRAMAH_CHECK(base != nullptr);
  v1::Command whole = *made.command;
  whole.clear_handle();
  whole.set_path(PathBelow(base->path, whole.path()));
  whole.set_through(base->instance.value());
  bramah::Call call = made;
  call.command = &whole;
  Accept(context, call);
}

void Calls::PrepareOpen(v1::Command& open) {
  auto& [id, box] = *handles_.Add();
  Handle& made = *box;
  open.set_handle(id.value());
  made.path = open.path();
  made.open_flags = RightsOf(open);
  made.lock_delay_ns = open.lock_delay_ns();
  // One that is told of events would be told of them for nothing, and is not what is opened again and again.
  made.may_be_kept = config_->cache && config_->cache_handles && open.events() == 0 && open.mode() == v1::FREE;
  if (made.may_be_kept) open.set_caches(true);
  made.keeps_lock = config_->cache_locks && open.lock_delay_ns() == 0 && (open.open_flags() & v1::OPEN_WRITE) != 0;
  watches_.Add(id, open.events());
  if (made.keeps_lock) open.set_events(open.events() | v1::EVENT_LOCK_REQUESTED);
}

// OK: the call may proceed.
v1::Code Calls::Judge(const Context& context, const v1::Command& asked, bool may_wait) const {
  const bool on_handle = Has(asked.kind(), Trait::kOnHandle);
  const Road road = RoadOf(asked.kind());
  if (road != Road::kEntry && road != Road::kRead && asked.kind() != v1::SET_SEQUENCER) return v1::MALFORMED;
  const HandleId id(asked.handle());
  if (on_handle && handles_.IsOver(id)) return v1::SESSION_EXPIRED;
  if (context.state == SessionState::kNone) return context.without_session;
  if (context.state == SessionState::kExpired && !on_handle) return v1::SESSION_EXPIRED;
  if (ending()) return v1::SESSION_CLOSING;
  if (on_handle) {
    if (const v1::Code code = handles_.Judge(id); code != v1::OK) return code;
  }
  const bool readable =
      IsReadable(asked) && IsReadable(asked.guards()) && IsReadable(asked.parts()) && IsReadable(asked.otherwise());
  if (!readable) return v1::BAD_NAME;
  const bool sequencer = asked.kind() == v1::SET_SEQUENCER || asked.kind() == v1::CHECK_SEQUENCER;
  if (sequencer && !ParseSequencer(asked.sequencer())) return v1::BAD_SEQUENCER;
  const bool names_tree = asked.kind() == v1::GET_LOCKS || asked.kind() == v1::SET_TREE_ACL;
  const bool names_path = asked.kind() == v1::OPEN || names_tree || Has(asked.kind(), Trait::kAtPath);
  if (names_path && !IsCellPath(asked.path())) return FaultOfPath(asked.path());
  if (const v1::Code code = JudgeBatch(asked); code != v1::OK) return code;
  if (asked.contents().size() > kContentBytesMax) return v1::TOO_LARGE;
  const bool waits = asked.kind() != v1::END_SESSION && asked.kind() != v1::SET_SEQUENCER;
  if (waits && !may_wait && context.state == SessionState::kJeopardy) return v1::JEOPARDY;
  if (!waits || pending_ < kCallsMax) return v1::OK;
  // A lock that cannot be given back would be held for ever.
  const auto releases = [](const Pending& pending) { return pending.command.kind() == v1::RELEASE; };
  const bool first = asked.kind() == v1::RELEASE && calls_.FindOn(id, releases) == 0;
  return first ? v1::OK : v1::LIMIT_REACHED;
}

// Never fails: a handle that is not open is closed already [C-25]. A poisoned one is unknown to the master, so its Close stays
// here.
void Calls::AcceptLeave(const Context& context, CallId call, const v1::Command& asked) {
  const HandleId id(asked.handle());
  const bool close = asked.kind() == v1::CLOSE;
  Handle* const handle = handles_.Find(id);
  if (handle == nullptr || !handle->open || handle->poisoned) {
    context.out.Reply(call).set_code(v1::OK);
    if (handle != nullptr && handle->poisoned && close) handles_.Erase(id);
    return;
  }
  if (close && KeepHandle(context, call, id, *handle)) return;
  Pending leave;
  leave.call = call;
  leave.command.set_kind(asked.kind());
  leave.command.set_handle(asked.handle());
  leave.instance = handle->instance;
  const Position instance = handle->instance;
  leave.left = handle->path;
  const uint64_t leave_id = last_change_ = ++last_id_;
  const bool batches = GiveUp(context, id, close ? v1::CANCELLED : v1::POISONED, leave_id, leave);
  beliefs_.End(context.session, id, context.out);
  watches_.Remove(id);
  if (close) {
    handles_.Erase(id);
  } else {
    handle->poisoned = true;
    handles_.EndDoubt(id);
  }
  ++pending_;
  const auto at = calls_.Add(leave_id, [&leave](Pending& added) { added = std::move(leave); });
  Issue(context, at);
  if (context.state == SessionState::kJeopardy) Answer(context, at->second, v1::OK);
  if (batches) Resume(context);  // what waited behind one that was not issued yet
  SettleGrants(context, instance);  // it may have given up a Delete that others waited for
}

bool Calls::GiveUp(const Context& context, HandleId handle, v1::Code code, uint64_t id, Pending& leave) {
  bool batches = false;
  calls_.ForEachOn(handle, [&](PendingMap::iterator at) {
    Pending& pending = at->second;
    batches = batches || pending.command.kind() == v1::BATCH;
    for (const HandleId other : handles_.PassIssued(HandlesOfParts(pending.command), at->first, id))
      leave.delayed.push_back(other);
    if (pending.command.seq() != 0) leave.command.add_gives_up(pending.command.seq());
    if (pending.command.kind() == v1::DELETE && pending.stage == Stage::kIssued) handles_.RevokeAll(pending.instance);
    leave.may_delete = leave.may_delete || (pending.command.kind() == v1::DELETE && pending.stage == Stage::kIssued);
    leave.flight.bytes += std::exchange(pending.flight.bytes, 0);  // They are on the link until the answer to `leave`.
    Answer(context, pending, code);
    Erase(at);
  });
  return batches;
}

void Calls::EndIdle(const Context& context) {
  BRAMAH_CHECK(idle() && !ending());
  const auto end = AddOwn(v1::END_SESSION, HandleId());
  end_id_ = end->first;
  end->second.command.set_reason(v1::END_IDLE);
  Issue(context, end);
}

// A Poison that the master may not have heard of makes the whole session lost: a clean end would free the lock at once.
void Calls::AcceptEnd(const Context& context, CallId call) {
  BRAMAH_CHECK(!ending());
  const bool poisoned = std::any_of(calls_.begin(), calls_.end(),
                                    [](const auto& entry) { return entry.second.command.kind() == v1::POISON; });
  was_idle_ = idle();
  GiveUpAll(context, v1::CANCELLED);
  const auto end = AddOwn(v1::END_SESSION, HandleId());
  end_id_ = end->first;
  ++pending_;
  end->second.told = false;
  end->second.call = call;
  end->second.command.set_reason(poisoned ? v1::END_ABANDONED : v1::END_CLOSED);
  Issue(context, end);
}

// Answers the application unless it was told before.
void Calls::Answer(const Context& context, Pending& pending, v1::Code code, const v1::Outcome* outcome) {
  if (pending.told) return;
  pending.told = true;
  BRAMAH_CHECK(pending_ > 0);
  --pending_;
  v1::Outcome& answer = context.out.Reply(pending.call);
  if (outcome != nullptr) answer.MergeFrom(*outcome);
  answer.set_code(code);
  answer.set_seq(pending.command.seq());
  answer.set_handle(pending.command.handle());
}

Calls::PendingMap::iterator Calls::AddOwn(v1::CommandKind kind, HandleId handle) {
  return calls_.Add(++last_id_, [&](Pending& pending) {
    pending.told = true;
    pending.command.Clear();
    pending.command.set_kind(kind);
    pending.command.set_handle(handle.value());
  });
}

void Calls::Erase(PendingMap::iterator at) {
  seqs_.Answered(at->second.command.seq());
  EndChange(at->second.first_id);
  window_.Forget(at->second.flight.bytes);
  unsent_.erase(at->first);
  calls_.Erase(at);
}

// ------------------------------------------------------------------------------------------------------------------ issuing

uint64_t Calls::FirstBlocked(HandleId handle) const {
  return calls_.FindOn(handle, [](const Pending& pending) { return pending.stage == Stage::kBlocked; });
}

void Calls::Advance(const Context& context, HandleId id) {
  if (context.state != SessionState::kActive) return;
  if (!id) return AdvanceUnbound(context);
  Handle* const handle = handles_.Find(id);
  while (handle != nullptr && handle->issued == 0 && calls_.count(Stage::kBlocked) > 0) {
    if (seqs_.full()) {
      starved_ = true;
      return;
    }
    const uint64_t call = FirstBlocked(id);
    if (call == 0) return;
    const auto at = calls_.find(call);
    if (at->second.command.kind() == v1::BATCH) {
      if (!TryBatch(context, at)) return;
    } else if (Issue(context, at)) {
      handle->issued = call;
    }
  }
}

void Calls::AdvanceUnbound(const Context& context) {
  reads_wait_ = read_order_.any_waits();
  if (unbound_.empty()) return;
  for (const uint64_t id : std::exchange(unbound_, {})) {
    const auto at = calls_.find(id);  // a Batch may have been issued or given up through one of its handles
    if (at != calls_.end() && at->second.stage == Stage::kBlocked) TryUnbound(context, at);
  }
}

// Batches wait for calls on their handles, reads by path for changes, and the others for nothing but the session.
void Calls::TryUnbound(const Context& context, PendingMap::iterator at) {
  const uint64_t id = at->first;
  const v1::CommandKind kind = at->second.command.kind();
  if (context.state != SessionState::kActive) {
    unbound_.insert(id);
  } else if (RoadOf(kind) == Road::kEntry && seqs_.full()) {
    starved_ = true;
    unbound_.insert(id);
  } else if (kind == v1::BATCH) {
    TryBatch(context, at);  // or else when one of its handles advances
  } else if (WaitsForChange(at)) {
    reads_wait_ = true;
    context.out.probes().Reach(PROBE(kReadWaitedForChange));
  } else {
    Issue(context, at);
  }
}

// A program that drops a lock or begins a write, and then reads, expects to see that [D-84]. Changes are indexed only here, so
// that a client that does not read pays nothing.
bool Calls::WaitsForChange(PendingMap::const_iterator read) {
  const v1::Command& question = read->second.command;
  if (!IsReadByPath(question.kind()) && question.kind() != v1::GET_LOCKS) return false;
  for (auto at = calls_.upper_bound(ordered_to_); at != calls_.end() && at->first <= last_change_; ++at) {
    const Pending& change = at->second;
    const bool open = change.stage == Stage::kBlocked || change.stage == Stage::kIssued;
    if (!open || RoadOf(change.command.kind()) != Road::kEntry) continue;
    const Handle* const handle = handles_.Find(HandleId(change.command.handle()));
    const std::string& unbound = change.left.empty() ? change.command.path() : change.left;
    const std::string& path = handle != nullptr ? handle->path : unbound;
    if (change.command.kind() == v1::BATCH) {
      read_order_.AddChange(at->first, "/");
    } else if (IsCellPath(path)) {
      read_order_.AddChange(change.first_id, path);
    }
  }
  ordered_to_ = last_change_;
  return read_order_.Waits(read->first, question.path());
}

void Calls::EndChange(uint64_t id) {
  if (id > ordered_to_) return;
  for (const uint64_t read : read_order_.EndChange(id)) unbound_.insert(read);
}

bool Calls::Issue(const Context& context, PendingMap::iterator at) {
  BRAMAH_CHECK(at != calls_.end() && at->second.stage == Stage::kBlocked);
  v1::Command& command = at->second.command;
  BRAMAH_CHECK(context.state == SessionState::kActive || IsIssuedAtOnce(command.kind()));
  if (const v1::Outcome* const known = FromCache(context, command)) {
    SOMETIMES(context.out.probes(), kCacheHit, true);
    CoreEvent& event = context.out.Event(CoreEvent::kCacheHit);
    event.session = context.session;
    event.handle = HandleId(command.handle());
    event.command = command.kind();
    Answer(context, at->second, known->code(), known);
    Erase(at);
    return false;
  }
  if (AnswerFromKeptLock(context, at->second)) {
    Erase(at);
    return false;
  }
  if (command.kind() == v1::RELEASE && !PrepareRelease(context, command)) {
    Answer(context, at->second, v1::LOCK_NOT_HELD);
    Erase(at);
    return false;
  }
  // Whatever may free the lock ends the belief before it leaves.
  if (command.kind() == v1::DELETE) EndBeliefsOf(context, HandleId(command.handle()));
  if (const HandleId id(command.handle()); command.kind() == v1::OPEN) handles_.Opening(id, HoldId(context.session, id));
  BRAMAH_CHECK(!seqs_.full() || RoadOf(command.kind()) != Road::kEntry || IsIssuedAtOnce(command.kind()));
  if (RoadOf(command.kind()) == Road::kEntry) command.set_seq(seqs_.Next());
  calls_.SetStage(at->second, Stage::kIssued);
  if (const Handle* const handle = handles_.Find(HandleId(command.handle()))) calls_.SetInstance(at, handle->instance);
  DropOwn(at->second);
  Transmit(context, at->first, at->second);
  return true;
}

// Names the Acquire to undo: one that still waits, which is thereby given up, or the one by which the handle holds. False:
// neither.
bool Calls::PrepareRelease(const Context& context, v1::Command& command) {
  const HandleId id(command.handle());
  if (const uint64_t queued = calls_.FindOn(id, [](const Pending& pending) { return pending.stage == Stage::kQueued; })) {
    const auto at = calls_.find(queued);
    command.set_acquire_seq(at->second.command.seq());
    Answer(context, at->second, v1::CANCELLED);
    Erase(at);
    return true;
  }
  Handle* const handle = handles_.Find(id);
  if (handle == nullptr || !handle->hold) return false;
  command.set_acquire_seq(handle->hold.value());
  handle->hold = RequestSeq();
  beliefs_.End(context.session, id, context.out);
  return true;
}

bool Calls::needs_replica() const { return calls_.any_needs_replica(); }

bool Calls::listens() const {
  const bool keeps = config_->cache_by_session || config_->cache_locks || !kept_handles_.empty();
  return keeps || !calls_.empty() || !held().empty() || !watches().empty();
}

// ------------------------------------------------------------------------------------------------------------------ session

void Calls::Pause(const Context& context) {
  FlushCache(context);
  for (auto& [id, pending] : calls_) {
    if (Has(pending.command.kind(), Trait::kLeaves)) Answer(context, pending, v1::OK);
  }
}

void Calls::Resume(const Context& context) {
  starved_ = false;
  if (calls_.count(Stage::kBlocked) + calls_.count(Stage::kGranted) == 0) return;
  for (const auto& [id, pending] : calls_) {
    if (pending.stage == Stage::kBlocked && pending.command.kind() == v1::BATCH) unbound_.insert(id);
  }
  bool unbound = false;  // those were advanced, all of them
  for (auto at = calls_.begin(); at != calls_.end();) {
    const uint64_t id = at->first;
    const HandleId handle(at->second.command.handle());
    if (at->second.stage == Stage::kGranted) {
      OnGrant(context, at, at->second.grant);
    } else if (at->second.stage == Stage::kBlocked && (handle || !std::exchange(unbound, true))) {
      Advance(context, handle);
    }
    at = calls_.upper_bound(id);
  }
}

void Calls::EndAll(const Context& context, v1::Code code) {
  GiveUpAll(context, code);
  handles_.End();
}

void Calls::GiveUpAll(const Context& context, v1::Code code) {
  for (auto& [id, pending] : calls_) Answer(context, pending, Has(pending.command.kind(), Trait::kLeaves) ? v1::OK : code);
  FlushCache(context);
  beliefs_.EndAll(context.session, context.out);
  watches_.RemoveAll();
  calls_ = CallTable();
  window_.Forget(window_.in_flight());
  unsent_.clear();
  unbound_.clear();
  read_order_ = ReadOrder();
  handles_.Clear();
  kept_handles_.clear();
  owns_ = false;
  seqs_.AllAnswered();
  end_id_ = 0;
  starved_ = false;
  retry_at_ = kNever;
}

void Calls::SendAbandoned(const Context& context) {
  if (!context.conn) return;
  Pending end;
  end.command.set_kind(v1::END_SESSION);
  end.command.set_reason(v1::END_ABANDONED);
  seqs_.AllAnswered();
  end.command.set_seq(seqs_.Next());
  Send(context, ++last_id_, end);
  seqs_.AllAnswered();
}

}  // namespace bramah::client
