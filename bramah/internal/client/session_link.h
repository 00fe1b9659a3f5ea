// SessionLink: one session of core/client on the library's thread, as other threads see it.
#ifndef BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_LINK_H_
#define BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_LINK_H_

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "bramah/client.h"
#include "bramah/internal/client/loop.h"
#include "bramah/internal/client/unreached.h"
#include "core/api/event.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "net_real/client.h"

namespace bramah {

// Any thread may call anything, and hold it last.
class SessionLink : public std::enable_shared_from_this<SessionLink> {
 public:
  // On the library's thread, once: an outcome that is OK, or what else it means.
  using Answered = std::function<void(absl::StatusOr<v1::Outcome>)>;
  // The same, but any outcome; a status if there is none.
  using Heard = Answered;

  // `timeout` is for calls that do not say otherwise, `total` for all together.
  static std::shared_ptr<SessionLink> Make(net_real::ClientOptions options, Duration timeout, Duration total);
  SessionLink(const SessionLink&) = delete;
  ~SessionLink();

  // Until when a call that begins now may take.
  Time Until() const { return UntilLock(std::nullopt); }
  // The same of one that waits for a lock; zero: it does not wait.
  Time UntilLock(std::optional<absl::Duration> patience) const;
  // The same of who goes, and tells the cell.
  Time UntilGone() const;
  // A Session of the program has this, or has it no more.
  void Count(int sessions) { loop_->Count(sessions); }

  // `name` is what the command is about, for the status.
  void Ask(v1::Command command, const std::string& name, Time until, Answered answered);
  void AskRaw(v1::Command command, std::string name, Time until, Heard heard);
  // The same of who does not care what comes of it.
  void Tell(v1::Command command);

  // Only on the library's thread: hears what happens to the node of a handle, and to the session: its end, another master, lost
  // events. Null: no more.
  using Listener = std::function<void(const CoreEvent&)>;
  void Listen(uint64_t handle, Listener listener);
  void Run(std::function<void()> work) { loop_->Post(std::move(work)); }

  // Nothing is sent any more; who asks is told that there is no session.
  void Abandon();
  // Only on the library's thread: why nobody answers.
  absl::Status Silence() const;

  // Only on the library's thread: `handle` goes a moment later than without this. A program that has read what it wanted may end
  // the session at once, and the cell need not close it by itself then.
  void Keep(std::shared_ptr<const void> handle);

  // Calls `tell` on the library's thread as soon as CertainFor(handle) is no more than `before`.
  void Warn(uint64_t handle, Duration before, std::function<void()> tell);

  SessionState state() const { return status().state; }
  SessionStatus status() const;
  // What the session is called by who takes it over.
  void SetToken(std::string token);
  std::string token() const;
  // For how long the session surely has the lock of `handle`; 0: not even now.
  Duration CertainFor(uint64_t handle) const;

 private:
  // What the session believes, copied on its thread whenever it changes.
  struct Belief {
    net_real::SessionState state = net_real::SessionState::kNone;
    Time lease_end = 0;
    std::vector<uint64_t> held;
    uint32_t reason = 0;   // v1::SessionEnd
    std::string refusal;   // what a server had against this client last
    bool late = false;     // an answer was due and has not come
  };
  struct Question;
  // Once for each; nothing happens if it was answered before.
  void Answer(const std::shared_ptr<Question>& question, absl::StatusOr<v1::Outcome> result);
  // Sees to it that whoever has no answer by then is told so.
  void LimitTo(Time until);
  void EndLate();
  // Answers all who wait; or only those who wait for the cell to be found.
  void GiveUp(bool only_search);
  struct Warning {
    uint64_t handle = 0;
    Duration before = 0;
    std::function<void()> tell;
  };

  SessionLink(Sought sought, Duration total)
      : sought_(std::move(sought)), end_(total >= kNever - loop_->Now() ? kNever : loop_->Now() + total) {}
  void Begin(net_real::ClientOptions options);
  void OnStep();
  void OnEvent(const CoreEvent& event);
  void Publish();
  // Tells whoever is to be warned by now, and comes again when the next one is.
  void LookAtWarnings();
  // What it means that the question got this outcome, or none in time.
  absl::Status Meaning(const Question& question, v1::Code code) const;

  const std::shared_ptr<Loop> loop_ = Loop::Get();
  const Sought sought_;  // its patience is that of a call
  const Time end_;       // of all calls
  mutable std::mutex mutex_;  // of the next three
  Belief belief_;
  bool abandoned_ = false;
  std::string token_;
  std::map<uint64_t, Listener> listeners_;        // used on the thread of `loop_`, as the next nine
  std::vector<Warning> warnings_;
  std::map<uint64_t, std::shared_ptr<Question>> asked_;  // and not answered, in this order
  uint64_t questions_ = 0;                        // so many were asked
  uint64_t closed_by_ = 0;                        // number of the latest question that closes the session; 0: none
  bool late_ = false;                             // as published last
  Time limit_ = kNever;                           // of those questions, the first
  std::unique_ptr<Loop::Alarm> limit_alarm_ = loop_->MakeAlarm();
  std::unique_ptr<Loop::Alarm> warn_alarm_ = loop_->MakeAlarm();
  std::unique_ptr<Loop::Client> client_;           // made and destroyed there, too; null: abandoned
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_CLIENT_SESSION_LINK_H_
