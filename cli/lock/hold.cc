#include "cli/lock/hold.h"

#include <algorithm>
#include <chrono>
#include <csignal>
#include <ctime>
#include <thread>
#include <utility>

#include "bramah/explanation.h"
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
  Attempt(const Context& context, const LockWish& wish, bool patient, Holding& holding)
      : context_(context), wish_(wish), patient_(patient), holding_(holding) {
    if (patient && !context.endpoints.empty()) teller_.emplace(*io_, kPause, [this] { TellOfSilence(); });
  }

  std::optional<Interruption> operator()(const Waiting& waiting) {
    if (auto failure = Open()) return Interruption{0, failure};
    const Signals signals(*io_, {SIGINT, SIGTERM, SIGHUP}, [this](int number) { signal_ = number; });
    // Others are looked at only if there are any.
    std::optional<absl::StatusOr<Lock>> lock = Acquire(wish_.try_only || waiting != nullptr);
    const std::string word = lock.has_value() ? Explain(lock->status()).word : "";
    if (waiting != nullptr && (word == "lock_conflict" || word == "lock_delayed")) {
      const Subscription meanwhile = waiting(*holding_.session, io_);
      lock = Acquire(/*try_only=*/false);
    }
    if (!lock.has_value()) return Interruption{signal_, std::nullopt};
    if (!lock->ok()) return Interruption{0, FailureOf(lock->status())};
    holding_.lock = std::move(**lock);
    // A message that nobody reads must not end this process, which keeps the lock. A command gets the original disposition.
    std::signal(SIGPIPE, SIG_IGN);
    const auto sequencer = Await(holding_.lock->SequencerAsync(), io_, [this] { return signal_ != 0 || !holding_.lock->held(); });
    if (signal_ != 0) return Interruption{signal_, std::nullopt};
    if (!sequencer.has_value()) return Interruption{0, LockLost(wish_.name, kUnreached)};
    if (!sequencer->ok()) return Interruption{0, LockLost(wish_.name, "the session ended, or the file was removed")};
    holding_.sequencer = **sequencer;
    return std::nullopt;
  }

 private:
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
    absl::StatusOr<Session> session = *Await(Session::OpenAsync(options), io_, [] { return false; });
    if (Explain(session.status()).word == "takeover_refused") return holding_.token.Refused();
    if (!session.ok()) return FailureOf(session.status());
    holding_.session = std::move(*session);
    return wish_.token.empty() ? std::nullopt : holding_.token.Keep(*ParsePassedToken(holding_.session->token()));
  }

  std::optional<absl::StatusOr<Lock>> Acquire(bool try_only) {
    const absl::Duration left = absl::Nanoseconds(std::max<Duration>(deadline_ - net_real::Now(), 1));
    const LockOptions options{.shared = wish_.shared,
                              .permits = wish_.permits,
                              .lock_delay = absl::Nanoseconds(wish_.lock_delay),
                              .timeout = try_only ? absl::ZeroDuration() : patient_ ? absl::InfiniteDuration() : left,
                              .ephemeral = wish_.ephemeral,
                              .parents = wish_.parents};
    const std::string name = FormatGlobalName(wish_.target.cell, wish_.target.path);
    return Await(holding_.session->AcquireAsync(name, options), io_, [this] { return signal_ != 0; });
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
    Warn(context_, "no master answers at " + EndpointList(context_) + " since " + text,
         "the command continues when one does: see 'bramah status', or pass --timeout");
  }

  const Context& context_;
  const LockWish& wish_;
  const bool patient_;
  Holding& holding_;
  const Time deadline_ = net_real::Now() + context_.timeout;
  const std::shared_ptr<asio::io_context> io_ = std::make_shared<asio::io_context>();
  int signal_ = 0;
  Time silent_since_ = net_real::Now();
  bool told_ = false;
  std::optional<Ticker> teller_;
};

}  // namespace

Holding::~Holding() {
  lock.reset();
  if (session.has_value() && session->Close(absl::Seconds(1)).ok()) token.Clear();
}

// The clock is read first: this process may be stopped at any moment.
Time Holding::CertainUntil() const {
  const Time now = net_real::Now();
  const Duration left = absl::ToInt64Nanoseconds(lock->certain_for());
  return left > 0 ? now + left : 0;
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

void AddLockOptions(CLI::App& verb, Duration lock_delay, const std::shared_ptr<LockWish>& wish) {
  wish->lock_delay = lock_delay;
  AddDuration(verb, "--lock-delay", &wish->lock_delay, "Time the lock stays unavailable after this process's session is lost",
              /*may_be_zero=*/true, kLockDelayMax);
  AddDuration(verb, "--lease", &wish->lease, "Time until a dead process's session is lost, 2s to 1m (default: the cell's, 12s)",
              /*may_be_zero=*/false, kLeaseLongest)
      ->default_str("");
  verb.add_flag("--ephemeral", wish->ephemeral,
                "If this command creates the file, remove it once its lock has no holders or waiters");
  verb.add_flag("--parents", wish->parents, "Create missing parent directories");
}

void AddTokenOption(CLI::App& verb, std::string* path) {
  verb.add_option("--token", *path, "Session token file, so that a rerun after a kill takes over the session")
      ->type_name("FILE");
}

int Interruption::Tell(const Context& context) const { return failure.has_value() ? Report(context, *failure) : 128 + signal; }

std::optional<Interruption> GetLock(const Context& context, const LockWish& wish, std::unique_ptr<Holding>* holding,
                                    const Waiting& waiting) {
  const bool patient = !context.timeout_given && !wish.try_only;
  for (;;) {
    holding->reset();  // its token file is free for the next one
    *holding = std::make_unique<Holding>();
    const std::optional<Interruption> interruption = Attempt(context, wish, patient, **holding)(waiting);
    if (!interruption.has_value() || !patient || !interruption->failure.has_value() || !MayPass(*interruption->failure)) {
      return interruption;
    }
    std::this_thread::sleep_for(std::chrono::nanoseconds(kPause));
  }
}

}  // namespace bramah::cli
