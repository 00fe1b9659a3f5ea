// Actor: the application of one client. A small script machine that carries out the operations of a plan through calls to the
// client library: it opens handles on demand and keeps one per path, holds locks for as long as the plan says, opens a session at
// start and a new one whenever the old one ended. Pure: calls and wishes to be woken come out, answers go in.
//
// Operations run side by side; each is a task of at most a few calls. A task whose handle or session is lost ends quietly, as an
// application would report an error to its user: nothing is retried here, that is the library's business.
#ifndef BRAMAH_SIM_APP_ACTOR_H_
#define BRAMAH_SIM_APP_ACTOR_H_

#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "core/admin/procedure.h"
#include "core/api/event.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "sim/app/application.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

class Actor : public Application {
 public:
  // `operations` are those of this client (any order) and outlive the actor; `number` is M of "cM"; `lease` is what it chooses
  // for its sessions, 0: nothing.
  Actor(uint64_t seed, uint32_t number, std::vector<const v1::Operation*> operations, Duration lease = 0);

  // ---- inputs; each may add wishes
  void Started() override;                   // the client process booted, first time or again
  void Stopped() override;                   // it died: tasks and calls are gone, the token of its session is kept
  void Due(uint32_t operation) override;     // operations()[operation] is due
  void Learn(const Token& token) override { learned_ = token; }  // before a TAKE_OVER: of the other's latest session
  void LookedUp(const v1::Operation& operation, const std::vector<admin::Listed>& list, Duration dead_for) override;
  void Woken(uint32_t tag) override;
  void Answered(CallId call, const v1::Outcome& outcome) override;
  void SessionEnded() override;              // the library said so
  void Notified(const CoreEvent& event) override;  // the library told of something that a handle watches
  // Somebody else's sequencer is to be checked by this client.
  void Check(const std::string& sequencer, v1::LockMode mode) override;
  bool Command(const v1::Command& order, Time now) override;
  const v1::Operation* OperationDecidedBy(CallId call, v1::Code code) const override;
  Token token() const override { return former_.token; }

  // The call in `slot`, to be handed to the library now.
  const PendingCall& Issue(uint32_t slot) override;

  // ---- for the liveness phase
  bool idle() const override { return tasks_in_use_ == 0 && calls_in_flight_ == 0 && session_ == Session::kOpen; }
  // Calls without an answer, but for those that wait for a lock: that may take as long as its holder likes.
  bool calling() const override { return calls_in_flight_ > 0; }
  // What it still waits for, in words.
  std::string Describe() const override;
  // Sum of the times that unfinished tasks mean to hold something.
  Duration HoldsLeft() const override;
  uint32_t tasks() const override { return tasks_in_use_; }

 private:
  enum class Session : uint8_t { kNone, kOpening, kOpen, kEnding };
  enum class Stage : uint8_t {
    kFree, kWaiting, kOpening, kCalling, kFencing, kAgain, kHolding, kReleasing, kPoisoning, kClosing, kFenced, kOrdering,
  };
  // What a fenced lock operation has built (fenced_lock.cc).
  struct Fence {
    ResourceRequest request;  // its sequencer is empty until there is one
    HandleId guarded;         // the second handle
    bool tied = false;        // to the sequencer
    uint32_t writes = 0;      // through it
  };
  struct Task {
    Stage stage = Stage::kFree;
    uint32_t operation = 0;
    uint32_t session = 0;
    HandleId handle;
    bool own_handle = false;  // opened for this task alone
    bool borrowed = false;    // uses the kept handle's lock
    bool again = false;       // has acquired its lock, or set the ACL names, and does so once more
    bool gave_up = false;     // waiting for its lock
    Fence fence;
    std::string drawn_path;  // It is the node of a RANDOM operation.
  };
  // An operator's command that a task carries out.
  struct Following {
    admin::Procedure procedure;
    Time began = 0;
    uint32_t polls_left = 0;
    uint32_t idle_polls = 0;  // see Order
    std::vector<admin::Listed> list = {};
  };
  // The handle kept for a path.
  struct Kept {
    HandleId handle;
    bool writable = false;
    bool opening = false;
    bool lock_in_use = false;
    std::vector<uint32_t> waiting;  // tasks that need it
  };

  static constexpr uint32_t kNoTask = UINT32_MAX;
  static constexpr uint32_t kSessionTask = UINT32_MAX - 1;
  static constexpr uint32_t kOpenTag = UINT32_MAX;
  static constexpr uint32_t kCancelTag = UINT32_MAX - 1;
  static constexpr uint32_t kPatienceTag = 1u << 31;  // with the number of a task

  static constexpr uint32_t kUnplanned = UINT32_MAX;  // as the operation of a task

  const v1::Operation& OperationOf(const Task& task) const {
    return task.operation == kUnplanned ? v1::Operation::default_instance() : *operations_[task.operation];
  }
  uint32_t NewTask(uint32_t operation);
  void EndTask(uint32_t task);
  v1::Command& NewCall(uint32_t task, v1::CommandKind kind, const std::string& path);
  void OpenSession();
  void NameFormerSession(v1::Command& open) const;
  void BeginStale(uint32_t task);
  void ForgetSession();
  void TryFormerHandle();
  void OnSessionAnswer(const v1::Outcome& outcome);
  void Begin(uint32_t task);
  void BeginLock(uint32_t task);
  void BeginWatch(uint32_t task);
  bool UseWatch(uint32_t task);
  void OnWatchOpened(uint32_t task, HandleId handle);
  void UseKept(uint32_t task, bool writable);
  v1::Command& NewOpen(uint32_t task, uint32_t flags);
  void OpenOwn(uint32_t task, uint32_t flags);
  void Perform(uint32_t task);
  void OnKeptOpened(uint32_t task, const v1::Outcome& outcome);
  void OnTaskAnswer(uint32_t task, const v1::Outcome& outcome);
  void OnPerformed(uint32_t task, const v1::Outcome& outcome);
  bool AcquireAgain(uint32_t task);
  void Hold(uint32_t task);
  void LetGo(uint32_t task);
  void GiveUp(uint32_t task);
  // What was held is held no longer.
  void LetGone(uint32_t task);
  void DropKept(const std::string& path, HandleId handle);
  void Close(uint32_t task, const std::string& path, HandleId handle);
  std::string Value(uint32_t operation) const;

  // ---- batch.cc
  void FillBatch(const Task& task, v1::Command& batch);
  void FillDeletingBatch(const Task& task, v1::Command& batch) const;
  void ForbiddenPart(const Task& task, v1::Command& part) const;

  // ---- acls.cc
  std::string SomeClients(uint32_t operation) const;
  std::string SomeAcl(uint32_t operation, uint64_t which) const;
  void NameAcls(const Task& task, v1::Command& command) const;

  // ---- counter.cc
  void Count(uint32_t task);
  void FillCount(uint32_t operation, v1::Command& add) const;

  // ---- random.cc
  void BeginRandom(uint32_t id);
  void GoOnWithWalk(uint32_t id, v1::Command step, const v1::Outcome& outcome);

  // ---- orders.cc
  void BeginOrder(uint32_t task);
  void Follow(uint32_t task, const v1::Command& order, Time began);
  void OnOrderAnswer(uint32_t task, const v1::Outcome& outcome);
  void CallForOrder(uint32_t task);
  void OnBackupListed(uint32_t task, const v1::Outcome& members);
  void OnMembersWatched(uint32_t task, const v1::Outcome& members);

  // ---- at_path.cc
  void ChangeAtPath(uint32_t task);
  void ReadAtPath(uint32_t task);
  // Makes the command depend on the generation that was seen last.
  void CompareWithSeen(const std::string& path, v1::Command& command) const;

  // ---- fenced_lock.cc
  void BeginFence(uint32_t task, const v1::Outcome& granted);
  void OnFenced(uint32_t task, const v1::Outcome& outcome);
  void WriteGuarded(uint32_t task, uint32_t for_task);
  void SendToResource(Task& task);
  void UseFenceOnceMore(uint32_t task);
  bool TryFenceInVain(uint32_t task);
  void EndFence(uint32_t task);

  uint64_t seed_;
  uint32_t number_;
  Duration lease_;
  Session session_ = Session::kNone;
  uint32_t session_ordinal_ = 0;
  SessionId session_id_;
  struct Former {
    Token token;         // of the latest session
    bool named = false;  // it is to be taken over by the next one
    bool lives = false;  // somebody may use it still: it is another client's
  };
  Former former_;
  Token learned_;
  std::map<Time, std::vector<admin::Listed>> lists_;  // of each REPLACE that has not decided yet, by its time
  Duration dead_for_ = 0;
  uint32_t attempts_ = 0;
  std::deque<PendingCall> calls_;
  std::vector<uint32_t> free_calls_;
  uint32_t calls_in_flight_ = 0;
  uint64_t next_call_ = 1;
  std::deque<Task> tasks_;
  uint32_t tasks_in_use_ = 0;
  std::vector<uint32_t> free_tasks_;
  std::vector<uint32_t> waiting_;  // tasks that need a session
  std::pair<std::string, HandleId> former_handle_;  // path and handle of a session that ended, to be tried in the next one
  std::map<uint32_t, Following> following_;  // by task
  std::map<std::string, Kept> kept_;
  std::map<std::string, HandleId> watched_;  // handle that is told of everything, by path
  std::map<std::string, uint64_t> seen_;  // content generation seen last, by path
  std::string sequencer_;                 // It is the latest that the cell has given to this client.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_APP_ACTOR_H_
