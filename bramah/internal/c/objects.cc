#include "bramah/internal/c/objects.h"

#include <pthread.h>

#include <cstdlib>
#include <string>

#include "absl/time/clock.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/opening.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/keeper.h"
#include "bramah/internal/client/recipes/recipe_steps.h"
#include "core/base/problem.h"

namespace bramah::c {
namespace {

// The number of sessions and keepers that the program has freed, and that the library's thread has not yet destroyed.
std::atomic<int> disposals = 0;

// The end of a session takes at most a second, so the process waits a little longer than that.
constexpr int kDisposalWaitMilliseconds = 1'200;

// Runs at the exit of the process. Without it, a program that frees its session and exits would keep its locks for the rest of
// the lease.
void AwaitDisposals() {
  for (int waits = 0; disposals > 0 && waits < kDisposalWaitMilliseconds; ++waits) absl::SleepFor(absl::Milliseconds(1));
}

// Returns at once. The library's thread then calls `end`, and destroys `object` when `end` has its result.
void Dispose(Loop& loop, std::shared_ptr<void> object, std::function<Pending<void>()> end) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, [] {
    // The child of a fork lacks the thread that would finish its parent's disposals.
    pthread_atfork(nullptr, nullptr, [] { disposals = 0; });
    // Exit handlers run in reverse order, so this one runs before the earlier one that stops the library's thread.
    std::atexit(AwaitDisposals);
  });
  ++disposals;
  loop.PostBeforeReads([object = std::move(object), end = std::move(end)]() mutable {
    std::exchange(end, nullptr)().Then([object = std::move(object)](const absl::Status& /*ended*/) mutable {
      object = nullptr;
      --disposals;
    });
  });
}

}  // namespace

absl::Status NameSessionEnd(const SessionLink& link, const absl::Status& status) {
  if (status.ok()) return status;
  const std::string word = Explain(status).word;
  if (word != "cancelled" && !word.empty()) return status;
  const SessionStatus session = link.status();
  if (!link.closed() && session.state != SessionState::kEnded) return status;
  const Problem why = Problem::FromLine(link.closed() ? WhyEnded(v1::END_CLOSED) : session.why);
  return StatusWith(absl::StatusCode::kFailedPrecondition, link.closed() || link.abandoned() ? "no_session" : "session_expired",
                    why.cause, why.remedy);
}

void LatestValue::Set(Outcome value, bool last) {
  const std::lock_guard lock(mutex_);
  // An error after which a keeper goes on must not replace changes that the reader has not seen.
  if (version() == BRAMAH_LAST || (!last && of_changes_ > confirmed_)) return;
  value.version = last ? BRAMAH_LAST : version() + 1;
  value_ = std::make_shared<const Outcome>(std::move(value));
  ServeReaders();
}

void LatestValue::Add(const DirectoryChanges& changes) {
  const std::lock_guard lock(mutex_);
  (changes_.has_value() ? *changes_ : changes_.emplace()).Add(changes);
  ServeReaders();
}

void LatestValue::Stop() {
  const absl::Status stopped =
      StatusWith(absl::StatusCode::kCancelled, "cancelled", "this program stopped the watch or its keeper", "start another");
  Set(OutcomeOf(stopped), /*last=*/true);
}

bramah_call* LatestValue::Next(uint64_t after) {
  auto made = std::make_unique<bramah_call>();
  const std::lock_guard lock(mutex_);
  // The last value ends every call, also one of a reader that has seen it before.
  readers_.push_back({made->call, std::min(after, BRAMAH_LAST - 1)});
  confirmed_ = std::max(confirmed_, std::min(readers_.back().after, version()));
  ServeReaders();
  return made.release();
}

void LatestValue::ServeReaders() {
  if (changes_.has_value() && confirmed_ == version()) {
    Outcome value = OutcomeOf(changes_->Take());
    changes_.reset();
    value.version = of_changes_ = version() + 1;
    value_ = std::make_shared<const Outcome>(std::move(value));
  }
  std::erase_if(readers_, [this](const Reader& reader) {
    const std::shared_ptr<Call> call = reader.call.lock();
    if (call == nullptr) return true;
    const bool due = value_ != nullptr && value_->version > reader.after;
    if (due) call->Finish(value_);
    return due;
  });
}

}  // namespace bramah::c

bramah_session::~bramah_session() {
  const std::shared_ptr<bramah::Loop> loop = bramah::Internal::LinkOf(*session)->loop();
  auto end = [link = bramah::Internal::LinkOf(*session), kept = kept] {
    // A keeper's session goes on. Given an OK status, Failed returns a Pending that has succeeded.
    if (kept) return bramah::Failed<void>(nullptr, absl::OkStatus());
    return bramah::EndSession(link, link->UntilGone());
  };
  bramah::c::Dispose(*loop, std::move(session), std::move(end));
}

bramah_keeper::~bramah_keeper() {
  StopWatches();
  const std::shared_ptr<bramah::Loop> loop = bramah::Internal::KeeperOf(*keeper)->loop();
  auto end = [inner = bramah::Internal::KeeperOf(*keeper)] { return inner->Stop(); };
  bramah::c::Dispose(*loop, std::move(keeper), std::move(end));
}

void bramah_keeper::Adopt(const std::shared_ptr<bramah::c::LatestValue>& value) {
  const std::lock_guard lock(mutex_);
  std::erase_if(watches_, [](const auto& watch) { return watch.expired(); });
  if (stopped_) {
    value->Stop();
  } else {
    watches_.push_back(value);
  }
}

void bramah_keeper::StopWatches() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  for (const auto& watch : std::exchange(watches_, {})) {
    if (const std::shared_ptr<bramah::c::LatestValue> value = watch.lock()) value->Stop();
  }
}

bramah_member::~bramah_member() {
  const bool was_member = Unregister();
  if (was_member) bramah::Leave(bramah::Internal::OpenOf(file));
}

bool bramah_member::Unregister() {
  const bool was_registered = registered_.exchange(false);
  const bramah::OpenHandle& open = *bramah::Internal::OpenOf(file);
  if (was_registered) open.link->RemoveMember(open.instance);
  return was_registered;
}

void bramah_watch::Stop() {
  latest->Stop();
  const bool was_stopped = stopped_.exchange(true);
  if (!was_stopped) subscription_.reset();
}
