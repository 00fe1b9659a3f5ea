// Calls: what the application has asked for and not yet been told, its handles, and the locks it believes to hold.
//
// Order and exactly-once [D-56, A-22]. Calls on one handle are *issued* one at a time in the order in which they were made; a
// command that changes something gets its seq then. An issued call is sent again, with the same seq and id, on every new stream,
// in every new epoch and whenever it was lost, until it is answered. Close and Poison do not queue: they give up what is
// unanswered on their handle and name those seqs, so that no late copy of them can take effect.
//
// Jeopardy [D-28, D-29]. While the session is not active nothing but Close and Poison is issued, and a grant that arrives is not
// yet told; both happen, in order, when it is active again. Close and Poison are answered at once and delivered in the
// background [C-25]. A call that was made not to wait is answered JEOPARDY.
//
// Suffix property [C-61]. Handle ids are never used twice, so every handle of a session that has ended fails with SESSION_EXPIRED
// for ever, and no call is repeated in a later session.
#ifndef BRAMAH_CORE_CLIENT_CALLS_CALLS_H_
#define BRAMAH_CORE_CLIENT_CALLS_CALLS_H_

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/api/effects.h"
#include "core/base/byte_window.h"
#include "core/base/check.h"
#include "core/client/calls/beliefs.h"
#include "core/client/calls/cache.h"
#include "core/client/calls/call_table.h"
#include "core/client/calls/handles.h"
#include "core/client/calls/read_order.h"
#include "core/client/calls/seq_window.h"
#include "core/client/calls/watches.h"
#include "core/client/client.h"

namespace bramah::client {

// Handles that are kept for a later Open; the oldest are closed first.
inline constexpr size_t kKeptHandlesMax = 128;

// The present moment, as far as calls are concerned.
struct Context {
  Time now = 0;
  ConnId conn;  // where to send; none: nowhere
  SessionId session;
  Epoch epoch;
  SessionState state = SessionState::kNone;
  bool caches = false;  // answers may be taken from the cache now
  Effects& out;
  v1::Code without_session = v1::NO_SESSION;  // what a call is told that needs one when there is none
  uint64_t inquiries = 0;                     // how often the client has asked which of its requests wait
};

// What a Reply says of how long its answer stays true.
struct Freshness {
  uint32_t classes = 0;    // it may be kept, depending on these bits of v1::CacheClass
  bool overtaken = false;  // something was to be dropped that the master said after it
};

// Calls `visit` with each guard and each change of a Batch; any other command has none.
template <class Visit>
void ForEachPart(v1::Command& batch, Visit&& visit) {
  for (auto* parts : {batch.mutable_guards(), batch.mutable_parts(), batch.mutable_otherwise()}) {
    for (v1::Command& part : *parts) visit(part);
  }
}

class Calls {
 public:
  explicit Calls(const ClientConfig* config) : config_(config), window_(config->window_bytes) {}

  // ---- the application. All kinds but OPEN_SESSION; END_SESSION gives up everything else.
  void Accept(const Context& context, const bramah::Call& made);

  // ---- the master
  // Whether a request with this id waits for its answer.
  bool Waits(uint64_t id) const { return calls_.all().contains(id); }
  // Whether `id` is that of END_SESSION.
  bool IsEnd(uint64_t id) const { return id != 0 && id == end_id_; }
  // Before OnOutcome. `crowded`: as in v1::Reply. REQUIRES: Waits(id).
  void OnAnswered(Time now, uint64_t id, bool crowded);
  // A final answer or QUEUED; anything unexpected is ignored.
  void OnOutcome(const Context& context, uint64_t id, const v1::Outcome& outcome, const Freshness& fresh);
  void OnItem(const Context& context, const v1::SessionItem& item);
  // Whether `id` is a question of the library's own, to be believed only if the present master answers it.
  bool IsLook(uint64_t id) const;
  // Events may have been missed: looks at all that is watched, and at what is in doubt.
  void LookAtAll(const Context& context);
  // The session had lapsed when the master changed. The former one may have let a Delete of a node go past a holder who had
  // lapsed, and died before it ended the session; so each lock is in doubt until a look in the new epoch has found its node.
  void DoubtHolds();
  // Whether any lock is.
  bool doubts() const { return !handles_.doubted().empty(); }

  // ---- the session
  // A new one begins: seqs count from 1. REQUIRES: no call is issued.
  void Begin() { seqs_.Begin(); }
  // Sends everything issued again: there is a new stream or a new epoch.
  void Resend(const Context& context);
  // Sends the requests for which the window has room by now. REQUIRES: there is a stream.
  void SendWaiting(const Context& context);
  // Whether to ask the master which requests wait there, because one has been unanswered for keepalive_retry.
  bool AnyOverdue(Time now);
  // Sends again what was sent before that inquiry, counted from 1, and neither waits nor is answered.
  void ResendLost(const Context& context, uint64_t inquiry, const std::set<uint64_t>& waiting);
  // Whether a long request or response may be on the link, as of the last AnyOverdue.
  bool transfers_much() const { return transfers_much_; }
  // Issues the reads by path that waited for earlier changes, if these are answered.
  void AdvanceReads(const Context& context) {
    if (reads_wait_) Advance(context, HandleId());
  }
  // Nothing kept may be believed any more.
  void FlushCache(const Context& context);
  // The session became uncertain.
  void Pause(const Context& context);
  // The session is active: what had to wait goes on.
  void Resume(const Context& context);
  // The session is over: every call is answered with `code` (Close and Poison with OK), every handle and belief is gone.
  void EndAll(const Context& context, v1::Code code);
  // Best effort, never repeated: tells the master that the session was given up [D-27].
  void SendAbandoned(const Context& context);

  // Nobody uses the session: ends it. REQUIRES: idle() and !ending().
  void EndIdle(const Context& context);
  // Files that it owns are a use of it as well; whether some are left is not known here.
  bool idle() const { return handles_.empty() && calls_.empty() && !owns_; }

  bool ending() const { return end_id_ != 0; }
  // As in ClientView.
  bool leaves_nothing() const { return ending() && was_idle_ && calls_.all().at(end_id_).sent; }
  // Why the session is being ended. REQUIRES: ending().
  v1::SessionEnd end_reason() const {
    BRAMAH_CHECK(ending());
    return static_cast<v1::SessionEnd>(calls_.all().at(end_id_).command.reason());
  }
  // Whether the master owes an answer.
  bool waits() const { return calls_.any_unanswered(); }
  // Whether the master may have something to say that should not come late: the answer to a call or the grant of a lock, an event,
  // or that somebody else wants what this client has.
  bool listens() const;
  // Whether a call waits that no proxy relays.
  bool needs_replica() const;
  // Unanswered, as the application sees it.
  uint32_t pending() const { return pending_; }
  Time retry_at() const { return calls_.empty() ? kNever : retry_at_; }
  const std::vector<HeldLock>& held() const { return beliefs_.held(); }
  const CallTable& table() const { return calls_; }
  const Handles& handles() const { return handles_; }
  const Beliefs& beliefs() const { return beliefs_; }
  const std::vector<Watch>& watches() const { return watches_.open(); }
  bool any_look() const { return calls_.any_look(); }
  const Cache& cache() const { return cache_; }
  // The part of ClientView::PeekCache that does not depend on leases.
  const v1::Outcome* PeekCache(const CacheQuery& read, size_t changes) const;
  // When something went into the cache or was found there last, whether it could be used or not.
  Time cache_used_at() const { return cache_used_at_; }

 private:
  using Stage = CallTable::Stage;
  using Pending = CallTable::Pending;
  using PendingMap = CallTable::Map;
  // Closed by the application, open at the master.
  struct KeptHandle {
    HandleId id;  // that the application knew
    Handle handle;
  };

  v1::Code Judge(const Context& context, const v1::Command& asked, bool may_wait) const;
  // Replaces the fields of an accepted command that belong to the library.
  void Prepare(v1::Command& command);
  // What the library adds to an OPEN, and notes down of it.
  void PrepareOpen(v1::Command& open);
  void Answer(const Context& context, Pending& pending, v1::Code code, const v1::Outcome* outcome = nullptr);
  // Adds a blocked call whose command the library makes. It starts as `told`, so the application gets no response.
  PendingMap::iterator AddOwn(v1::CommandKind kind, HandleId handle);
  void Erase(PendingMap::iterator at);

  // CLOSE, POISON.
  void AcceptRelative(const Context& context, const bramah::Call& made);
  void AcceptLeave(const Context& context, CallId call, const v1::Command& asked);
  // Answers what is unanswered on the handle with `code`; the seqs of that go to `leave`.
  // `id`: of the call `leave`, for which other handles of Batches that are given up have to wait. True: there were such.
  bool GiveUp(const Context& context, HandleId handle, v1::Code code, uint64_t id, Pending& leave);
  void AcceptEnd(const Context& context, CallId call);
  // Answers every call and forgets every handle. Whether the session is over is another question: until that is known, who uses
  // one of its handles is told what everybody is told.
  void GiveUpAll(const Context& context, v1::Code code);
  // The id of the handle's first call that is not issued; 0 if there is none.
  uint64_t FirstBlocked(HandleId handle) const;
  // Issues the next call of the handle if nothing stands in its way; of none: all that work on none.
  void Advance(const Context& context, HandleId handle);
  void AdvanceUnbound(const Context& context);
  // Issues a blocked call without a handle, or notes what it waits for.
  void TryUnbound(const Context& context, PendingMap::iterator at);
  // Whether an unanswered change that was asked for before `read` may bear on its answer. Then the read waits for it.
  bool WaitsForChange(PendingMap::const_iterator read);
  // Call `id` no longer delays reads by path.
  void EndChange(uint64_t id);
  void GoOn(const Context& context, HandleId handle);
  // Gives the call its seq and sends it. False: it was answered on the spot.
  bool Issue(const Context& context, PendingMap::iterator at);
  bool PrepareRelease(const Context& context, v1::Command& command);
  // Sends it now, or when the window has room.
  void Transmit(const Context& context, uint64_t id, Pending& pending);
  void Send(const Context& context, uint64_t id, Pending& pending);
  void Complete(const Context& context, PendingMap::iterator at, const v1::Outcome& outcome);
  // The answer OK to a READ_DIR, which may be a page of it.
  void OnPage(const Context& context, PendingMap::iterator at, const v1::Outcome& page, const Freshness& fresh);
  // Another question of the same call. What is answered to the earlier one is ignored from now on.
  PendingMap::iterator AskAnother(PendingMap::iterator at);
  void Settle(const Context& context, const Pending& pending, const v1::Outcome& outcome);
  // Its node was deleted through it.
  void Removed(Handle& handle);
  // What the answer, which the application has by now, means for watches.
  void SettleWatch(const Context& context, const Pending& pending, const v1::Outcome& outcome);
  void Look(const Context& context, HandleId handle);
  // Whether call `id` writes or removes its node.
  bool ChangesNode(uint64_t id) const;
  void GiveBack(const Context& context, HandleId id);
  void OnGrantItem(const Context& context, const v1::SessionItem& item);
  void OnGrant(const Context& context, PendingMap::iterator at, const Grant& grant);
  // Whether a Delete of the handle's node waits for its answer, or for that of the Close which has given it up.
  bool Deletes(HandleId id);
  void SettleGrants(const Context& context, Position instance);
  void EndBeliefsOf(const Context& context, HandleId id);

  // ---- Batches (batches.cc). They are no calls of one handle, but take their turn on each handle that they name.
  v1::Code JudgeBatch(const v1::Command& batch) const;
  // `parts`: guards or changes; `guards`: which of the two.
  v1::Code JudgeParts(const google::protobuf::RepeatedPtrField<v1::Command>& parts, bool guards) const;
  // Removes from a batch what is not the caller's to say, and adds the sequencers of its handles.
  void PrepareBatch(v1::Command& batch) const;
  // Issues it if nothing that came before is unanswered on any of its handles.
  bool TryBatch(const Context& context, PendingMap::iterator at);
  // Call `leave`, by which Batches were given up, was answered: they are settled.
  void LookAfterGivenUp(const Context& context, uint64_t leave, const std::vector<HandleId>& delayed);
  void SettleBatch(const Context& context, uint64_t id, const Pending& pending, const v1::Outcome& outcome);
  void SettleParts(const Context& context, const Pending& pending, const v1::Outcome& outcome);

  // ---- kept locks (kept_locks.cc)
  // True: the call was answered without the master.
  bool AnswerFromKeptLock(const Context& context, Pending& pending);
  bool KeepLock(const Context& context, Pending& release, Handle& handle);
  void KeepLockOfOpen(const Context& context, const Pending& open, const v1::Outcome& outcome, Handle& handle);
  bool TakeKeptLock(const Context& context, Pending& acquire, Handle& handle);
  void OnLockRequested(const Context& context, HandleId id);
  void GiveBackKeptLock(const Context& context, HandleId id, Handle& handle);
  void GiveBackKeptLocks(const Context& context);

  // ---- kept handles (kept_handles.cc)
  // What an Open asks for of a node that exists.
  static uint32_t RightsOf(const v1::Command& open);
  bool KeepHandle(const Context& context, CallId close, HandleId id, Handle& handle);
  bool OpenKeptHandle(const Context& context, CallId call, const v1::Command& open);
  // Whether the present answer to its Open is known to be what it was.
  const v1::Outcome* StillKnown(const Handle& handle) const;
  void CloseUselessHandles(const Context& context, const std::string& path);
  void CloseKeptHandle(const Context& context, std::vector<KeptHandle>::iterator at);
  bool AskAgainWithoutKept(const Context& context, PendingMap::iterator open);

  // ---- the cache (kept.cc)
  // The cache has the answer. Whether it may be used.
  bool MayUseCache(const Context& context);
  bool KnownAbsent(const Context& context, const v1::Command& open);
  // What the cache has for the read, whether or not the lease allows its use.
  const v1::Outcome* FindCached(const CacheQuery& read) const;
  // The answer, if it is known; null: the master must be asked.
  const v1::Outcome* FromCache(const Context& context, const v1::Command& command);
  void DropOwn(const Pending& pending);
  void SettleReads(const Pending& change);
  void ForgetOldChanges();
  // Whether a change of the node by this client waits for its outcome.
  bool IsChanging(Position instance) const;
  void Keep(const Context& context, const Pending& pending, const v1::Outcome& outcome, const Freshness& fresh);
  void Invalidate(const Context& context, const v1::SessionItem& item);
  void Revoke(const Context& context, uint64_t hold);
  void Revoke(const Context& context, HandleId id, Handle& handle);
  void SettleDoubt(const Context& context, HandleId id, const v1::Outcome& look);

  const ClientConfig* config_;
  CallTable calls_;
  std::set<uint64_t> unbound_;  // blocked calls without a handle, but not those that wait for other calls
  ReadOrder read_order_;
  Handles handles_;
  std::vector<KeptHandle> kept_handles_;  // the oldest first
  Beliefs beliefs_;
  Watches watches_;
  Cache cache_;
  // For nodes that this client has changed: the latest id at that time. An answer by name to a call up to it may be outdated.
  std::map<Position, uint64_t> changed_;
  size_t changed_kept_ = 0;  // by the last ForgetOldChanges
  Time cache_used_at_ = INT64_MIN;
  bool owns_ = false;  // the session has made files that go with it
  uint32_t pending_ = 0;
  uint64_t last_id_ = 0;
  uint64_t ordered_to_ = 0;  // `read_order_` knows the changes up to this id
  uint64_t last_change_ = 0;  // id of the latest call of the application that takes a log entry
  bool reads_wait_ = false;   // some read by path waits for a change
  SeqWindow seqs_;
  bool starved_ = false;  // something was not issued because the window was full
  uint64_t end_id_ = 0;   // END_SESSION, while it is unanswered
  bool was_idle_ = false;  // when the application asked for that
  Time retry_at_ = kNever;
  bool transfers_much_ = false;
  ByteWindow window_;          // of the unanswered requests on the present stream
  std::set<uint64_t> unsent_;  // issued calls that wait for it
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_CALLS_H_
