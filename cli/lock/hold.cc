#include "cli/lock/hold.h"

#include <algorithm>
#include <csignal>
#include <ctime>
#include <utility>

#include "CLI/CLI.hpp"
#include "bramah/explanation.h"
#include "cli/lock/watchdog.h"
#include "core/base/problem.h"
#include "net_real/base/clock.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

constexpr Duration kSilence = 3 * kSecond;  // a new master is found in less
constexpr Duration kPause = 1 * kSecond;    // between two sessions, and two looks at a silent cell

// Whether a new session may have more luck than the one that failed so, before anything was done under the lock.
bool MayPass(const Failure& failure) {
  return failure.exit_code == net_real::kExitLockLost ||
         (failure.exit_code == net_real::kExitUnavailable && failure.code != "wrong_cell" && failure.code != "unsupported");
}

// Gets a lock with one session.
class Attempt {
 public:
  Attempt(Holder& holder, const LockWish& wish, bool patient, Holding& holding)
      : holder_(holder), wish_(wish), patient_(patient), holding_(holding) {
    if (patient && !context_.endpoints.empty()) teller_.emplace(*holder.io(), kPause, [this] { TellOfSilence(); });
  }

  std::optional<Interruption> operator()(const Waiting& waiting) {
    if (auto failure = Open()) return Interruption{0, failure};
    if (holder_.signal() != 0) return Interruption{holder_.signal(), std::nullopt};
    // Others are looked at only if there are any.
    std::optional<absl::StatusOr<Lock>> lock = Acquire(wish_.try_only || waiting != nullptr);
    const std::string word = lock.has_value() ? Explain(lock->status()).word : "";
    if (waiting != nullptr && (word == "lock_conflict" || word == "lock_delayed")) {
      const Subscription meanwhile = waiting(*holding_.session);
      lock = Acquire(/*try_only=*/false);
    }
    if (!lock.has_value()) return Interruption{holder_.signal(), std::nullopt};
    if (!lock->ok()) return Interruption{0, FailureOf(lock->status())};
    holding_.lock = std::move(**lock);
    holder_.WakeAtLoss(*holding_.lock);
    // A message that nobody reads must not end this process, which keeps the lock. A command gets the original disposition.
    std::signal(SIGPIPE, SIG_IGN);
    const auto sequencer = holder_.Await(holding_.lock->SequencerAsync(), [this] { return !holding_.lock->held(); });
    if (holder_.signal() != 0) return Interruption{holder_.signal(), std::nullopt};
    if (!sequencer.has_value()) return Interruption{0, LockLost(wish_.name, kUnreached)};
    if (!sequencer->ok()) return Interruption{0, LockLost(wish_.name, "the session ended, or the file was removed")};
    holding_.sequencer = **sequencer;
    return std::nullopt;
  }

 private:
  // Succeeds without a session if a signal arrives.
  std::optional<Failure> Open() {
    if (const absl::Status status = CheckGlobals(context_, wish_.target.cell); !status.ok()) return FailureOf(status);
    Options options = OptionsOf(context_, wish_.target.cell);
    options.total_timeout = absl::InfiniteDuration();  // what is done under the lock may last
    if (patient_) options.open_timeout = absl::InfiniteDuration();
    if (wish_.lease != 0) options.lease = absl::Nanoseconds(wish_.lease);
    if (!wish_.token.empty()) {
      if (auto failure = holding_.token.Open(wish_.token, std::min(context_.timeout, TokenFile::kPatience))) return failure;
      if (holding_.token.former().has_value()) options.takes_over = FormatToken(*holding_.token.former());
      options.former_is_gone = true;  // else the file would be locked
    }
    const Pending<Session> opening = Session::OpenAsync(options);
    std::optional<absl::StatusOr<Session>> opened = holder_.Await(opening);
    if (!opened.has_value()) {
      opening.Cancel();
      return std::nullopt;
    }
    absl::StatusOr<Session>& session = *opened;
    if (Explain(session.status()).word == "takeover_refused") return holding_.token.Refused();
    if (!session.ok()) return FailureOf(session.status());
    holding_.session = std::move(*session);
    return wish_.token.empty() ? std::nullopt : holding_.token.Keep(*ParsePassedToken(holding_.session->token()));
  }

  // The removal of the file ends a wait with `removed`, or with `cancelled` if the grant was on its way.
  std::optional<absl::StatusOr<Lock>> Acquire(bool try_only) {
    for (;;) {
      std::optional<absl::StatusOr<Lock>> lock = AcquireOnce(try_only);
      const std::string word = lock.has_value() ? Explain(lock->status()).word : "";
      if (word != "removed" && word != "cancelled") return lock;
    }
  }

  std::optional<absl::StatusOr<Lock>> AcquireOnce(bool try_only) {
    const absl::Duration left = absl::Nanoseconds(std::max<Duration>(deadline_ - net_real::Now(), 1));
    const LockOptions options{.shared = wish_.shared,
                              .permits = wish_.permits,
                              .lock_delay = absl::Nanoseconds(wish_.lock_delay),
                              .timeout = try_only ? absl::ZeroDuration() : patient_ ? absl::InfiniteDuration() : left,
                              .ephemeral = wish_.ephemeral,
                              .parents = wish_.parents};
    const std::string name = FormatGlobalName(wish_.target.cell, wish_.target.path);
    return holder_.Await(holding_.session->AcquireAsync(name, options));
  }

  // Tells who waits for a cell that does not answer what he waits for, once for every such time.
  void TellOfSilence() {
    const Time now = net_real::Now();
    if (holding_.session.has_value() && holding_.session->state() == SessionState::kActive) {
      silent_since_ = now;
      told_ = false;
    }
    if (told_ || now - silent_since_ < kSilence) return;
    told_ = true;
    const std::time_t when = std::time(nullptr) - (now - silent_since_) / kSecond;
    char text[16];
    std::strftime(text, sizeof(text), "%H:%M:%S", std::localtime(&when));
    // A replica may have said why it does not serve this client.
    const Problem why = Problem::FromLine(holding_.session.has_value() ? holding_.session->status().why : "");
    if (!why.cause.empty() && why.cause != "no master answers") {
      return Warn(context_, "the cell does not serve this command since " + std::string(text) + ": " + why.cause, why.remedy);
    }
    Warn(context_, "no master answers at " + EndpointList(context_) + " since " + text,
         "the command continues when one does: see 'bramah status', or pass --timeout");
  }

  Holder& holder_;
  const Context& context_ = holder_.context();
  const LockWish& wish_;
  const bool patient_;
  Holding& holding_;
  const Time deadline_ = net_real::Now() + context_.timeout;
  Time silent_since_ = net_real::Now();
  bool told_ = false;
  std::optional<Ticker> teller_;
};

}  // namespace

// The end of the session releases the lock in the same log entry.
Holding::~Holding() {
  if (session.has_value() && session->Close(absl::Seconds(1)).ok()) token.Clear();
  lock.reset();
}

// The clock is read first: this process may be stopped at any moment.
Time Holding::CertainUntil() const {
  const Time now = net_real::Now();
  const Duration left = absl::ToInt64Nanoseconds(lock->certain_for());
  return left > 0 ? now + left : 0;
}

guard::GuardTimes Holding::Times() const { return guard::GuardTimes::For(absl::ToInt64Nanoseconds(session->status().lease)); }

std::string Holding::Abandon() {
  const SessionStatus status = session->status();
  const bool removed = CertainUntil() == 0 && status.state == SessionState::kActive;
  session->Abandon();
  if (removed) return "the file was removed";
  return status.why.empty() ? "no master renewed its lease" : Problem::FromLine(status.why).cause;
}

std::string EndpointList(const Context& context) {
  std::string list;
  for (const std::string& endpoint : context.endpoints) list += (list.empty() ? "" : ",") + endpoint;
  return list;
}

Failure LockLost(const std::string& name, const std::string& what) {
  return {net_real::kExitLockLost, "lock_lost", "the lock on " + name + " is lost or uncertain: " + what,
          "treat the protected work as interrupted, check the cell with 'bramah status', then run the command again"};
}

Failure HeldTooLong(const LockWish& wish) {
  constexpr int kExitOfTimeout = 124;  // as from timeout(1)
  return {kExitOfTimeout, "held_too_long",
          "the hold of " + wish.name + " was ended after " + FormatDuration(wish.rules.hold_at_most),
          "treat the protected work as interrupted, or raise --hold-at-most"};
}

void AddLockOptions(CLI::App& verb, Duration lock_delay, const std::shared_ptr<LockWish>& wish) {
  wish->lock_delay = lock_delay;
  AddDuration(verb, "--lock-delay", &wish->lock_delay, "Time the lock stays unavailable after this process's session is lost",
              /*may_be_zero=*/true, kLockDelayMax);
  AddDuration(verb, "--lease", &wish->lease, "Time until a dead process's session is lost, 2s to 1m (default: the cell's, 12s)",
              /*may_be_zero=*/false, kLeaseLongest)
      ->default_str("");
  AddDuration(verb, "--hold-at-most", &wish->rules.hold_at_most, "Stop the job after so long, and exit with 124")
      ->default_str("");
  AddDuration(verb, "--kill-after", &wish->rules.grace,
              "Time from SIGTERM to SIGKILL when the job is stopped and the lock is safe",
              /*may_be_zero=*/true);
  verb.add_flag("--ephemeral", wish->ephemeral,
                "If this command creates the file, remove it once its lock has no holders or waiters");
  verb.add_flag("--parents", wish->parents, "Create missing parent directories");
}

void AddTokenOption(CLI::App& verb, std::string* path) {
  verb.add_option("--token", *path, "Session token file, so that a rerun after a kill takes over the session")
      ->type_name("FILE");
}

int Interruption::Tell(const Context& context) const { return failure.has_value() ? Report(context, *failure) : 128 + signal; }

std::optional<Interruption> GetLock(Holder& holder, const LockWish& wish, std::unique_ptr<Holding>* holding,
                                    const Waiting& waiting) {
  const Context& context = holder.context();
  if (auto failure = context.command.empty() ? std::nullopt : CheckSupervision()) return Interruption{0, failure};
  const bool patient = !context.timeout_given && !wish.try_only;
  for (;;) {
    *holding = std::make_unique<Holding>();
    const std::optional<Interruption> interruption = Attempt(holder, wish, patient, **holding)(waiting);
    if (!interruption.has_value() || !patient || !interruption->failure.has_value() || !MayPass(*interruption->failure)) {
      return interruption;
    }
    holding->reset();  // its token file is free for the next one
    const Time again_at = net_real::Now() + kPause;
    RunUntil([&] { return net_real::Now() >= again_at || holder.signal() != 0; }, *holder.io());
    if (holder.signal() != 0) return Interruption{holder.signal(), std::nullopt};
  }
}

}  // namespace bramah::cli
