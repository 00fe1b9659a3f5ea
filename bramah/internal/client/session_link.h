// SessionLink: one session of core/client on the library's thread, as other threads see it.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_LINK_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_LINK_H_

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "bramah/client.h"
#include "bramah/internal/client/call_order.h"
#include "bramah/internal/client/callbacks.h"
#include "bramah/internal/client/lock_warnings.h"
#include "bramah/internal/client/loop.h"
#include "bramah/internal/client/outcome_view.h"
#include "bramah/internal/client/unreached.h"
#include "core/api/event.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "net_real/client.h"

namespace bramah {

// For how long a question may take.
struct Deadline {
  Time at = kNever;
  // The call is the library's own: it waits for room among the calls of the session, and leaves most of that to the program.
  bool background = false;
  // The call waits for the lease of a former session. If the cell has responded by `at`, it may take so much longer.
  Duration former_lease = 0;
};
inline constexpr Deadline kInBackground{kNever, true};

// What Options say of a session, judged.
struct LinkOptions {
  net_real::ClientOptions client;
  Duration timeout = 0;  // of calls that do not say otherwise
  Duration total = 0;    // of all together
  Executor executor;
  std::string cell_id = {};
};

// Any thread may call anything, and hold it last, unless it says otherwise.
class SessionLink : public std::enable_shared_from_this<SessionLink> {
 public:
  // On the library's thread, once: an outcome that is OK, or what else it means.
  using Answered = std::function<void(const OutcomeView&)>;
  // The same, but any outcome; a status if there is none.
  using Heard = Answered;

  static std::shared_ptr<SessionLink> Make(const std::shared_ptr<Loop>& loop, const LinkOptions& options);
  SessionLink(const SessionLink&) = delete;
  ~SessionLink();

  // ---- questions (session_link.cc)
  Duration timeout() const { return sought_.patience; }
  // Of a call that begins now.
  Deadline Until() const { return UntilLock(std::nullopt); }
  // The same of one that waits for a lock; zero: it does not wait.
  Deadline UntilLock(std::optional<absl::Duration> patience) const;
  // The same of who goes, and tells the cell.
  Deadline UntilGone() const;
  // `name` is what the command is about, for the status. A handle that is opened too late for its deadline is closed.
  void Ask(const v1::Command& command, std::string name, Deadline until, Answered answered);
  void AskRaw(const v1::Command& command, std::string name, Deadline until, Heard heard);
  // The same of who does not care what comes of it. Of many closes at a time, the later ones wait for their turn.
  void Tell(v1::Command command);
  // Whether the master would accept a Close that does not wait for its turn.
  bool has_room_to_close() const;
  // How many calls the library may start at once for the program, without using up those that the session may have.
  size_t spare_calls() const;
  // Nothing is sent any more; who asks is told that there is no session.
  void Abandon();
  bool abandoned() const;
  // Abandons the session as soon as its end has been sent, if it leaves nothing behind.
  void LeaveAtOnce() { leaves_at_once_ = true; }
  // Only on the library's thread: why nobody answers.
  absl::Status Silence() const;

  // Of the calls by path.
  CallOrder& order() { return order_; }

  // ---- its threads
  const std::shared_ptr<Loop>& loop() const { return loop_; }
  const std::shared_ptr<const CallThreads>& threads() const { return threads_; }
  std::shared_ptr<Callbacks> MakeCallbacks() const { return std::make_shared<Callbacks>(threads_->program); }
  void Run(std::function<void()> work) { loop_->PostBeforeReads(std::move(work)); }

  // ---- what happens (session_link_events.cc); only on the library's thread, but for Warn and where it says so
  // Hears what happens to the node and the lock of a handle, and to the session: its end, another master, lost events. Null: no
  // more.
  using Listener = std::function<void(const CoreEvent&)>;
  void Listen(uint64_t handle, Listener listener);
  // Any thread: since when the session has been rereading its watched nodes for missed events [D-22]; kNever: it is not.
  Time rereading_since() const { return rereading_since_; }
  // Since when the events of the present step have been due: now, unless such a reread may have found them.
  Time EventsDueSince() const { return std::min(rereading_before_step_, loop_->Now()); }
  // Hears once that the handle's lock is not believed any more, for whatever reason but a jeopardy.
  void ListenForDrop(uint64_t handle, std::function<void()> listener) { drop_listeners_[handle] = std::move(listener); }
  // Hears the status now and after each change of the state, up to kEnded. Returns a number for ForgetStateListener.
  uint64_t ListenToState(std::function<void(const SessionStatus&)> listener);
  void ForgetStateListener(uint64_t number) { state_listeners_.erase(number); }
  // Does `work` after `wait`, unless the session has ended by then.
  void After(Duration wait, std::function<void()> work);
  // Any thread: calls `give_up` at `until`, a result of CertainUntil, or at once if that has passed. The end of the session
  // cancels the call.
  void AfterCertainty(Time until, std::function<void()> give_up);
  // Any thread: whether such a call is still to come. A clean end of the session would then free a lock too early.
  bool owes_certainty() const { return certainties_ > 0 && state() != SessionState::kEnded; }
  // Calls `tell` on the library's thread as soon as CertainFor(handle, leads) is no more than `before`.
  void Warn(uint64_t handle, Duration before, std::function<void()> tell, bool leads);

  // ---- what is believed (session_link_status.cc)
  SessionState state() const { return status().state; }
  SessionStatus status() const;
  // Only on the library's thread: it has ended, or the program has asked for that.
  bool ending() const { return closed_by_ != 0 || state() == SessionState::kEnded; }
  // Only on the library's thread: an operator is ending it. Its locks stay certain for the rest of its lease.
  bool evicted() const { return reason_ == v1::END_BY_OPERATOR; }
  // The program has asked for its end.
  bool closed() const { return closed_by_ != 0; }
  // Only on the library's thread: the session was opened with this answer.
  void Opened(const v1::Outcome& opened);
  // What the session is called by who takes it over; empty and 0 before it is open.
  std::string token() const;
  uint64_t id() const;
  uint64_t cell_id() const;
  // Only on the library's thread: takes note of the cell that has answered.
  void LearnCell();
  // The name of its cell; empty: not known, or any is right.
  std::string cell() const;
  // OK, unless `cell` is the name of another one than the session's, or that has another id than it should.
  absl::Status JudgeCell(std::string_view cell) const;
  // For how long the session surely has the lock of `handle`; 0: not even now. With `leads`, also 0 if leaders have to stop.
  Duration CertainFor(uint64_t handle, bool leads = false) const;
  // Returns the end of the lease, beyond which no lock has been certain so far; INT64_MIN unless the session is active.
  Time CertainUntil() const;
  // Only on the library's thread: whether some handle of the session has the lock at this path within the cell.
  bool Holds(std::string_view path) const;
  // Registers a member of a group by the instance of its file, or returns false if the session has that member already.
  bool AddMember(uint64_t instance);
  void RemoveMember(uint64_t instance);
  // Calls `use` if the cache can answer on this thread [D-105]. The session's steps wait meanwhile; `use` must not call the link.
  void PeekCache(const client::CacheQuery& read, absl::FunctionRef<void(const v1::Outcome&)> use) const;

 private:
  // What the session believes, copied on its thread whenever it changes.
  struct Belief {
    net_real::SessionState state = net_real::SessionState::kNone;
    Time lease_end = 0;
    Duration lease_length = 0;
    uint32_t reason = 0;  // v1::SessionEnd
    std::string refusal;  // what a server had against this client last
    bool late = false;    // an answer was due and has not come
  };
  // The session has these once it is open.
  struct Identity {
    std::string token;
    uint64_t id = 0;
  };
  struct UnansweredCall {
    std::string name;
    v1::CommandKind kind = v1::NONE;
    bool stale = false;
    bool raw = false;  // `heard` gets any outcome, not only one that is OK
    Time until = kNever;
    Heard heard;
    Duration former_lease = 0;  // As in Deadline, until it has been added to `until`.
    bool takes_over = false;    // It waits for the end of a former session.

    bool seeks() const { return stale || kind == v1::OPEN_SESSION; }  // the cell
    void Answer(const OutcomeView& result) const;
  };
  using UnansweredCalls = std::map<uint64_t, UnansweredCall>;  // by number, which is the order of asking
  struct Postponed {
    v1::Command command;
    UnansweredCall question;
  };
  struct BackgroundCalls {
    std::deque<Postponed> waiting;  // These calls wait for room.
    size_t under_way = 0;
    bool crowded = false;  // A background call was refused with LIMIT_REACHED a moment ago.
  };
  struct Closes {
    std::deque<uint64_t> waiting;  // These handles wait for room.
    size_t under_way = 0;
  };

  SessionLink(const std::shared_ptr<Loop>& loop, const LinkOptions& options);
  void Begin(net_real::ClientOptions options);
  // Runs `work` if the link still exists then.
  std::function<void()> IfAlive(void (SessionLink::*work)());

  void Submit(const v1::Command& command, UnansweredCall&& question, bool background);
  void Start(const v1::Command& command, UnansweredCall&& question);
  void OnOutcome(uint64_t number, v1::CommandKind kind, const v1::Outcome& outcome);
  void StartPostponed();
  void StartCloses();
  void OnClosed();
  // Removes the question and answers it.
  void Answer(UnansweredCalls::iterator at, const OutcomeView& result);
  // Visits those that are unanswered now; `visit` may answer its question.
  void ForEachAsked(absl::FunctionRef<void(UnansweredCalls::iterator)> visit);
  // Sees to it that whoever has no answer by then is told so.
  void LimitTo(Time until);
  void EndLate();
  // Whether some replica of the cell has responded.
  bool HasReachedCell() const { return parts_->client != nullptr && !parts_->client->cell().empty(); }
  // Answers all who wait; or only those who wait for the cell to be found.
  void GiveUp(bool only_search);
  // What it means that the question got this outcome, or none in time.
  absl::Status Meaning(const UnansweredCall& question, v1::Code code) const;

  void OnStep();
  void OnEvent(const CoreEvent& event);
  void TellState();
  // Tells whoever is to be warned by now, and comes again when the next one is.
  void LookAtWarnings();
  void Publish();
  // 0 unless the session is active. REQUIRES: `mutex_` is locked.
  Duration LeaseLeft() const;
  // Leaders have to stop when the lease has only so much left: all of it after an eviction, and the notice if a renewal is
  // overdue. REQUIRES: `mutex_` is locked.
  Duration NoticeToLeaders() const;
  // Passes what this session knows of its cell on to later ones.
  void UpdateRecord();

  const std::shared_ptr<Loop> loop_;
  const std::shared_ptr<const CallThreads> threads_;
  const Sought sought_;  // its patience is that of a call
  const Time end_;       // of all calls
  const std::string wanted_cell_id_;
  const std::shared_ptr<v1::CellRecord> record_;  // of the process
  CallOrder order_;
  std::atomic<Time> rereading_since_ = kNever;
  std::atomic<size_t> changes_ = 0;     // unanswered commands other than reads
  std::atomic<size_t> certainties_ = 0;  // So many calls of AfterCertainty wait.
  std::atomic<bool> leaves_at_once_ = false;
  std::atomic<uint64_t> closed_by_ = 0;  // The number of the latest question that closes the session, or 0.

  // Of this group. The client locks it for each step, so any thread may read the client's view while `belief_` is active.
  const std::shared_ptr<std::mutex> mutex_ = std::make_shared<std::mutex>();
  Belief belief_;
  bool abandoned_ = false;
  Identity identity_;
  uint64_t cell_id_ = 0;
  std::string cell_;
  std::set<uint64_t> members_;

  // ---- used on the thread of `loop_`
  UnansweredCalls asked_;            // and not answered
  uint64_t questions_ = 0;           // so many were asked
  Time limit_ = kNever;              // of those questions, the first
  BackgroundCalls background_;
  Closes closes_;
  std::map<uint64_t, Listener> listeners_;
  std::map<uint64_t, std::function<void()>> drop_listeners_;
  std::map<uint64_t, std::function<void(const SessionStatus&)>> state_listeners_;
  uint64_t last_state_listener_ = 0;
  SessionState told_state_ = SessionState::kEnded;
  LockWarnings warnings_;
  uint64_t last_alarm_ = 0;
  Time rereading_before_step_ = kNever;
  bool late_ = false;  // as published last
  v1::SessionEnd reason_ = v1::END_UNKNOWN;  // likewise
  uint32_t refusals_ = 0;                    // likewise
  // What belongs to the loop, and is made and destroyed on its thread.
  struct Parts {
    std::unique_ptr<Loop::Alarm> limit_alarm;
    std::unique_ptr<Loop::Alarm> warn_alarm;
    std::map<uint64_t, std::unique_ptr<Loop::Alarm>> alarms;  // of After
    std::unique_ptr<Loop::Client> client;                     // null: abandoned
  };
  std::shared_ptr<Parts> parts_ = std::make_shared<Parts>();
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_LINK_H_
