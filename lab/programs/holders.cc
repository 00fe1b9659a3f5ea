#include "lab/programs/holders.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/explanation.h"
#include "lab/programs/guard_checker.h"
#include "services/guard/job.h"
#include "sim/plan/plan.h"
#include "sim/run/checks/holder_checker.h"

namespace bramah::programs {
namespace {

class Holder : public Program {
 public:
  Holder(const Setting& setting, Holders& holders, bool may_lag = false) : Program(setting, may_lag), holders_(holders) {}
  ~Holder() override { RelyFor(0); }

 protected:
  // `local` is measured by the holder's own clock, which may be fast.
  void RelyFor(Duration local) {
    if (local <= 0) {
      holders_.until.erase(program_.client());
      return;
    }
    holders_.until[program_.client()] = world_.now() + ShrinkByDrift(local, sim::RhoOf(world_.plan));
  }

  // A lock that is lost stays unavailable for its lock-delay, so a request that is still on its way cannot meet a successor.
  void RelyOn(const Lock& lock) {
    if (lock.held()) RelyFor(absl::ToInt64Nanoseconds(lock.certain_for() + lock_delay_));
  }

  void CheckAlone(sim::CheckerIndex checker, const Lock& lock, const char* path) {
    CheckGrant(world_, checker, program_, {.path = path, .fence = lock.fence(), .lock_delay = lock_delay_}, holders_);
  }

  const absl::Duration lock_delay_ = absl::Seconds(host_.Random() % 3 * 2);

 private:
  Holders& holders_;
};

class Candidate : public Holder {
 public:
  Candidate(const Setting& setting, Holders& holders) : Holder(setting, holders, /*may_lag=*/true) {
    Stand();
    Every(absl::Milliseconds(250), [this] {
      if (lock_ != nullptr) Lead();
    });
  }

  void Asked(uint64_t what) override {
    WriteState();
    // Every other candidate acts only as the leader, because a new candidacy would hide that its keeper has given up.
    if (lock_ == nullptr && host_.number() % 2 == 1) return;
    if (what % 16 == 0 || (what % 16 == 4 && lock_ != nullptr)) {
      if (abandoned_ > 0) {
        world_.reporter->NotJudged("library.leader", "a simulated client closes a session that the library abandons");
        RelyFor(0);
      }
      renews_ = true;
      leads_in_ = 0;
      return keeper_.Renew();
    }
    if (what % 16 == 1) return Stand();
    if (lock_ == nullptr) return;
    if (what % 8 == 3) return Withdraw(keeper_.status().lease * static_cast<int>(1 + what / 8 % 2));
    if (what % 4 == 2) {
      RelyFor(0);
      leads_in_ = 0;
      lock_->ReleaseAsync();
      return;
    }
    if (session_ != nullptr && !term_->sequencer.empty()) session_->CheckAsync(term_->sequencer);
  }

  std::string Owes() const override {
    if (!OwnUnfinishedWork().empty()) return OwnUnfinishedWork();
    return Await("library.converges", !leader_.empty() && leader_ == file_, "there is no leader");
  }

 private:
  // A period of leadership. The candidate keeps its Term after it has lost the lock.
  struct Term {
    std::shared_ptr<Lock> lock;
    std::string sequencer = {};  // The lock's sequencer. Empty until the cell has sent it.
  };

  size_t HandlesMax() const override { return (candidacy_.has_value() ? 5 : 4) + abandoned_; }

  // A leader that is cut off, and has not been told to stop, may begin a step that takes as long as the notice.
  void Lead() {
    RelyOn(*lock_);
    const SessionStatus session = keeper_.status();
    const absl::Duration notice = std::min(session.lease / 4, absl::Seconds(3));
    Expect(world_, "library.leader", !lock_->held() || !session.late || session.left >= notice,
           program_.client() + " still leads within the notice before the end of its overdue lease");
  }

  // The candidate writes the token of its latest term whether it still leads or not, and leaves the decision to the fence.
  void WriteState() {
    if (term_ == nullptr || session_ == nullptr) return;  // The executor may tell of the lock first.
    const std::string token = absl::StrCat(term_->lock->fence());
    const auto judge = [this, lock = term_->lock](const auto& result) {
      const bool refused = Explain(result.status()).word == "sequencer_invalid" || Explain(result.status()).word == "lock_lost";
      Expect(world_, "library.leader", !refused || !lock->held() || !HasFence(*lock),
             program_.client() + "'s fenced write is refused although it holds the lock");
    };
    const uint64_t way = host_.Random() % (term_->sequencer.empty() ? 2 : 5);
    if (way == 4) return session_->WriteAsync(kState, token, {.sequencer = term_->sequencer}).Then(judge);
    Batch batch;
    if (way % 2 == 1) batch.IfAbsent("/ls/local").Otherwise();
    if (way < 2) {
      batch.IfHeld(*term_->lock);
    } else {
      batch.IfHeld(term_->sequencer);
    }
    batch.Write(kState, token).CommitAsync(*session_).Then(judge);
  }

  bool HasFence(const Lock& lock) const {
    const cell::NodeView& primary = history().NodeAt("/primary");
    return std::ranges::count(primary.lock.holders, Position(lock.fence()), &cell::HolderView::generation) > 0;
  }

  // Only a poisoned handle leaves its lock-delay behind, should the session survive its jeopardy.
  void ExpectPoison() {
    host_.After(absl::ZeroDuration(), [this, from = static_cast<ptrdiff_t>(core().calls().size())] {
      const auto poisons = [](const auto& call) { return call.command.kind() == v1::POISON; };
      Expect(world_, "library.leader", std::any_of(core().calls().begin() + from, core().calls().end(), poisons),
             program_.client() + " gives up a lost lock without its lock-delay");
    });
  }

  bool IsPublished() const {
    const cell::NodeView& primary = history().NodeAt("/primary");
    return !primary.lock.holders.empty() && primary.content_changed > primary.lock.generation;
  }

  // The world cannot see whether a release has been told, but a session that stays active has heard of it within a lease.
  void FindWaits() override {
    const Position written = history().NodeAt("/primary").content_changed;
    if (written != written_ || IsPublished()) vacant_since_ = host_.Now();
    written_ = written;
  }

  std::string OwnUnfinishedWork() const override {
    const uint32_t cell = program_.cell();
    const std::string& address = history().Now("/primary").contents;
    const bool vacant = host_.Now() - vacant_since_ > std::max(keeper_.status().lease, absl::Seconds(1)) * 9 / 8;
    std::string wrong;
    if (file_ != address || (IsPublished() && leader_ != address))
      wrong = "it sees the leader '" + leader_ + "' instead of " + address;
    if (!IsPublished() && vacant && !leader_.empty()) wrong = "it still sees the former leader " + leader_;
    if (members_ != history().NodeAt("/group").children) wrong = "it sees other members than the group has";
    if (history().NodeAt("/group/" + program_.client()).owner != SessionIn(cell)) wrong = "its session owns no file in the group";
    // The cell still counts a lock that was abandoned at the notice.
    const bool holds = HasLock(cell, "/primary") && (abandoned_ == 0 || lock_ != nullptr);
    const bool stands = holds ? lock_ != nullptr : AwaitsLock(cell, "/primary");
    if (candidacy_.has_value() && !stands) wrong = "it neither leads nor stands";
    if (!candidacy_.has_value() && (stands || holds)) wrong = "it has not withdrawn";
    if (!joined_) wrong = "it has not heard that it is a member";
    if (!active_) wrong = "its keeper has no session: " + keeper_.status().why;
    return Await("library.converges", wrong.empty(), wrong);
  }

  static constexpr char kPrimary[] = "/ls/local/primary";
  static constexpr char kState[] = "/ls/local/state";
  static constexpr char kGroup[] = "/ls/local/group";

  // The candidate will not hear of a loss that still waits in the executor, although the library keeps that lock's handle.
  void LeaveCandidacy() {
    RelyFor(0);
    lock_ = nullptr;
    if (*lagging_ > 0) CountAbandonedLock();
  }

  void Stand() {
    LeaveCandidacy();
    leads_in_ = 0;
    candidacy_ = keeper_.Lead(kPrimary, program_.client(), [this](const Leadership& lock) { OnLeadership(lock); },
                              {.lock_delay = lock_delay_});
  }

  // A successor would hide that a follower has missed the release.
  void Withdraw(absl::Duration length) {
    LeaveCandidacy();
    candidacy_.reset();
    host_.After(length + absl::Seconds(1), [this] {
      if (!candidacy_.has_value()) Stand();
    });
  }

  // A lost lock keeps its handle for as long as it was certain, which ends with the present lease at the latest.
  void CountAbandonedLock() {
    const SessionStatus session = keeper_.status();
    if (session.state != SessionState::kActive) return;
    ++abandoned_;
    host_.After(session.left, [this] { --abandoned_; });
  }

  void OnLeadership(const Leadership& lock) {
    const bool lost = Explain(lock.status()).word == "lock_lost";
    Expect(world_, "library.leader", lost == (lock_ != nullptr),
           program_.client() + " does not hear of elections and losses in turn");
    lock_ = lock.value_or(nullptr);
    if (!lock.ok()) AllowRetry();
    if (lock.ok() || lost) host_.Tell(lost ? std::string(lock.status().message()) : "leads");
    if (lost && renews_) {
      renews_ = false;
      RelyFor(0);
    }
    if (lost) CountAbandonedLock();
    const bool led_in_this_session = leads_in_ == core().sessions();
    leads_in_ = 0;
    if (led_in_this_session && core().view()->state == client::SessionState::kJeopardy) ExpectPoison();
    if (!lock.ok()) return;
    term_ = std::make_shared<Term>(Term{lock_});
    WriteState();
    lock_->SequencerAsync().Then([term = term_](const auto& sequencer) { term->sequencer = sequencer.value_or(""); });
    if (!lock_->held()) return world_.reporter->NotJudged("library.leader", "the lock was lost while the callback waited");
    CheckAlone("library.leader", *lock_, "/primary");
    RelyOn(*lock_);
    leads_in_ = core().sessions();
  }

  std::shared_ptr<Lock> lock_;
  std::shared_ptr<Term> term_;  // The latest term. Null before the first election.
  std::string leader_;
  std::string file_;
  size_t members_ = 0;
  size_t abandoned_ = 0;  // So many lost locks may still be taken.
  Position written_;  // The last write of the leader's file, as of the latest audit.
  absl::Duration vacant_since_ = host_.Now();  // The latest audit that found a published leader or a new write.
  uint64_t leads_in_ = 0;  // The number of the session in which the candidate leads. 0 if it does not, or has resigned.
  bool joined_ = false;
  bool active_ = false;
  // Whether the candidate has asked for a new session since its latest loss, which frees the lock without a delay.
  bool renews_ = false;
  std::optional<Subscription> candidacy_;
  Subscription membership_ = keeper_.Join(kGroup, program_.client(), "", [this](const absl::Status& status) {
    if (!status.ok()) AllowRetry();
    joined_ = status.ok();
  });
  Subscription states_ = keeper_.FollowState([this](const SessionStatus& now) {
    active_ = now.state == SessionState::kActive;
    if (now.state == SessionState::kJeopardy) AllowRetry();
  });
  Subscription leaders_ = keeper_.FollowLeader(kPrimary, [this](const auto& now) { leader_ = now.ok() ? now->address : ""; });
  Subscription files_ = keeper_.Follow(kPrimary, [this](const auto& now) { file_ = now.ok() ? now->contents : ""; });
  Subscription groups_ = keeper_.FollowDirectory(kGroup, [this](const auto& now) { members_ = now.ok() ? now->size() : 0; });
};

// The command ignores SIGTERM. The watchdog counts only where the guard cannot act: in a pause, or if no response is overdue.
class LockCommand : public Holder {
 public:
  using Holder::Holder;

  void Asked(uint64_t what) override {
    if (session_ == nullptr || busy_) return;
    busy_ = true;
    session_->AcquireAsync(kJob, {.lock_delay = lock_delay_, .timeout = absl::Seconds(6), .ephemeral = what % 3 == 0})
        .Then([this, what](absl::StatusOr<Lock> lock) {
          busy_ = lock.ok() && lock->held();
          if (!busy_) return;
          host_.Tell("starts its command");
          CheckAlone("library.guard", *lock, "/job");
          lock_ = *std::move(lock);
          const Time ends_at = Now() + static_cast<Duration>(what % 5'000) * kMillisecond;
          if (what / 8 % 3 == 0) return WorkUnguarded(ends_at);
          times_ = guard::GuardTimes::For(absl::ToInt64Nanoseconds(session_->status().lease));
          job_.emplace(Now(), guard::JobRules(), times_);
          Look(ends_at);
        });
  }

  std::string Owes() const override {
    return busy_ ? Await("library.converges", false, "its command has not ended") : OwnUnfinishedWork();
  }

 private:
  // The library gives a revoked lock back when the time for which it was certain has passed, and its lock-delay.
  std::string OwnUnfinishedWork() const override {
    const bool locks = HasLock(program_.cell(), "/job") || AwaitsLock(program_.cell(), "/job");
    if (lock_.has_value() && !lock_->held()) {
      const bool due = Now() - certain_at_ > absl::ToInt64Nanoseconds(keeper_.status().lease + lock_delay_) * 9 / 8;
      return Await("library.converges", !locks || !due, "it keeps a lock that was revoked");
    }
    return Await("library.converges", locks == busy_, busy_ ? "it has not asked for the lock" : "it has not given up the lock");
  }

  size_t HandlesMax() const override { return busy_ ? 1 : 0; }
  Time Now() const { return absl::ToInt64Nanoseconds(host_.Now()); }

  void End(const char* how) {
    host_.Tell(how);
    RelyFor(0);
    lock_.reset();
    busy_ = false;
  }

  // The command keeps its Lock whatever happens, and relies on each time for which that was certain.
  void WorkUnguarded(Time ends_at) {
    const absl::Duration notice = keeper_.status().lease * static_cast<int>(host_.Random() % 8) / 8;
    checker_.AwaitWarning(notice);
    lock_->WarnBefore(absl::ZeroDuration(), [] {});  // This second warning shares the session's alarm.
    lock_->WarnBefore(notice, [this] { checker_.CheckWarning(); });
    Work(ends_at);
  }

  void Work(Time ends_at) {
    if (Now() >= ends_at) return End("its command ends");
    RelyOn(*lock_);
    checker_.CheckWarningIsNotOverdue();
    if (lock_->held() || session_->state() != SessionState::kActive) certain_at_ = Now();
    host_.After(absl::Milliseconds(100), [this, ends_at] { Work(ends_at); });
  }

  void Look(Time ends_at) {
    certain_at_ = Now();
    const Duration left = absl::ToInt64Nanoseconds(lock_->certain_for());
    const bool late = session_->status().late;
    const bool stopped = job_->lost();
    const guard::Facts facts = {.belief = {Now() + left, late}};
    const bool killed = job_->Step(Now(), facts).kill;
    if (!stopped && job_->lost() && left > 0) host_.Tell(sim::HolderChecker::kStopsCommand);
    if (killed || Now() >= ends_at) return End(killed ? "kills its command" : "its command ends");
    const Duration sleep = std::min(job_->Sleep(Now(), facts), ends_at - Now());
    checker_.CheckCommandMayRun(left, late, sleep);
    RelyFor(left - times_.margin / 2);
    host_.After(absl::Nanoseconds(sleep), [this, ends_at] { Look(ends_at); });
  }

  GuardChecker checker_{world_, program_, [this] { return lock_->certain_for(); }};
  bool busy_ = false;
  std::optional<Lock> lock_;
  Time certain_at_ = 0;  // The lock had not been revoked by this local time.
  guard::GuardTimes times_;
  std::optional<guard::Job> job_;
};

}  // namespace

void CheckGrant(const sim::ProgramWorld& world, sim::CheckerIndex checker, const v1::Program& program, const LockGrant& grant,
                Holders& holders) {
  const sim::NodeHistory& history = world.cells[program.cell()];
  const Duration former_delay = std::exchange(holders.lock_delay, absl::ToInt64Nanoseconds(grant.lock_delay));
  // lock.delay judges the lock-delays of the holders that a backup has.
  const bool restored = holders.incarnation != history.incarnation();
  holders.incarnation = history.incarnation();
  const Duration forgotten = restored ? former_delay : 0;
  if (forgotten > 0) world.reporter->NotJudged(checker, "a restore may have lost a grant with its lock-delay");
  for (auto& [other, until] : holders.until) {
    until -= forgotten;  // The lost lock-delay holds back no later grant either.
    Expect(world, checker, until <= world.now(), absl::StrCat(program.client(), " gets the lock while ", other, " relies on it"));
  }
  for (const cell::HolderView& holder : history.NodeAt(grant.path).lock.holders) {
    Expect(world, checker, holder.generation.value() != grant.fence || absl::Nanoseconds(holder.lock_delay) == grant.lock_delay,
           program.client() + " holds the lock with another lock-delay than it asked for");
  }
  const uint64_t before = std::exchange(holders.fence, grant.fence);
  Expect(world, checker, grant.fence > before,
         absl::StrCat(program.client(), " gets the fencing token ", grant.fence, " after ", before));
}

void CheckPublication(const sim::ProgramWorld& world, const sim::NodeHistory& history, const std::string& path,
                      const v1::Command& command) {
  if (path != "/primary" || command.session() == 0 || history.Now(path).contents.empty()) return;
  const auto writes = [&command](const cell::HolderView& holder) {
    return holder.session.value() == command.session() && holder.handle.value() == command.handle();
  };
  Expect(world, "library.leader", std::ranges::any_of(history.NodeAt(path).lock.holders, writes),
         history.Now(path).author + " publishes its address without the handle that holds the lock");
}

void CheckFencedWrite(const sim::ProgramWorld& world, const sim::NodeHistory& history, const std::string& path,
                      const v1::Command& command) {
  if (path != "/state" || command.session() == 0) return;
  const std::string& token = history.Now(path).contents;
  const auto has_token = [&token](const cell::HolderView& holder) { return absl::StrCat(holder.generation.value()) == token; };
  Expect(world, "library.leader", std::ranges::any_of(history.NodeAt("/primary").lock.holders, has_token),
         history.Now(path).author + "'s fenced write is applied although its token " + token + " no longer holds the lock");
}

std::unique_ptr<SimulatedProcess> StartCandidate(const Setting& setting, Holders& holders) {
  return std::make_unique<Candidate>(setting, holders);
}

std::unique_ptr<SimulatedProcess> StartLockCommand(const Setting& setting, Holders& holders) {
  return std::make_unique<LockCommand>(setting, holders);
}

}  // namespace bramah::programs
