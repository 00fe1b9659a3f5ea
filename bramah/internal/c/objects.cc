#include "bramah/internal/c/objects.h"

#include <pthread.h>

#include <cstdlib>

#include "absl/time/clock.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/opening.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/keeper.h"
#include "bramah/internal/client/recipes/recipe_steps.h"

namespace bramah::c {
namespace {

std::atomic<int> disposals = 0;  // So many sessions and keepers are freed, and not yet destroyed.

// Otherwise a program that frees its session and exits would keep its locks for the rest of the lease. Each end takes a second at
// most.
void AwaitDisposals() {
  for (int waits = 0; disposals > 0 && waits < 1'200; ++waits) absl::SleepFor(absl::Milliseconds(1));
}

// On the library's thread: calls `end`, and destroys `object` when that has a result.
void Dispose(Loop& loop, std::shared_ptr<void> object, std::function<Pending<void>()> end) {
  static pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, [] {
    pthread_atfork(nullptr, nullptr, [] { disposals = 0; });
    std::atexit(AwaitDisposals);  // It runs before the library stops its thread, which was arranged earlier.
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

void LatestValue::Set(Outcome value, bool last) {
  const std::lock_guard lock(mutex_);
  const uint64_t version = value_ == nullptr ? 0 : value_->version;
  if (version == BRAMAH_LAST) return;
  value.version = last ? BRAMAH_LAST : version + 1;
  value_ = std::make_shared<const Outcome>(std::move(value));
  ServeReaders();
}

void LatestValue::Stop() {
  Set(OutcomeOf(
          StatusWith(absl::StatusCode::kCancelled, "cancelled", "this program stopped the watch or its keeper", "start another")),
      /*last=*/true);
}

bramah_call* LatestValue::Next(uint64_t after) {
  auto made = std::make_unique<bramah_call>();
  const std::lock_guard lock(mutex_);
  readers_.push_back({made->call, std::min(after, BRAMAH_LAST - 1)});
  ServeReaders();
  return made.release();
}

void LatestValue::ServeReaders() {
  std::erase_if(readers_, [this](const Reader& reader) {
    const std::shared_ptr<Call> call = reader.call.lock();
    const bool due = call != nullptr && value_ != nullptr && value_->version > reader.after;
    if (due) call->Finish(value_);
    return due || call == nullptr;
  });
}

}  // namespace bramah::c

bramah_session::~bramah_session() {
  const std::shared_ptr<bramah::Loop> loop = bramah::Internal::LinkOf(*session)->loop();
  auto end = [link = bramah::Internal::LinkOf(*session), kept = kept] {
    return kept ? bramah::Failed<void>(nullptr, absl::OkStatus()) : bramah::EndSession(link, link->UntilGone());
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
  stopped_ ? value->Stop() : watches_.push_back(value);
}

void bramah_keeper::StopWatches() {
  const std::lock_guard lock(mutex_);
  stopped_ = true;
  for (const auto& watch : std::exchange(watches_, {})) {
    if (const std::shared_ptr<bramah::c::LatestValue> value = watch.lock()) value->Stop();
  }
}

bramah_member::~bramah_member() {
  if (!left) bramah::Leave(bramah::Internal::OpenOf(file));
}

void bramah_watch::Stop() {
  latest->Stop();
  if (!stopped_.exchange(true)) subscription_.reset();
}
