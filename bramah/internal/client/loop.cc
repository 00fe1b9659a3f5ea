#include "bramah/internal/client/loop.h"

#include <algorithm>
#include <string>
#include <utility>

#include "absl/strings/cord.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/real_loop.h"
#include "bramah/pending.h"

namespace bramah {
namespace {

thread_local std::shared_ptr<Loop> instead;

}  // namespace

bool OnLibraryThread() { return instead != nullptr || RealLoop::IsHere(); }

absl::Status WouldBlockItself() {
  return absl::FailedPreconditionError("a callback must not block the thread that it runs on; use the call that ends in Async");
}

absl::Status CopyOf(const absl::Status& status) {
  absl::Status copy(status.code(), std::string(status.message()));
  status.ForEachPayload([&copy](absl::string_view type, const absl::Cord& payload) {
    copy.SetPayload(type, absl::Cord(std::string(payload)));
  });
  return copy;
}

absl::Status InheritedByFork() {
  return StatusWith(absl::StatusCode::kFailedPrecondition, "inherited",
                    "this object belongs to the parent of this process, or the program has closed its file descriptors",
                    "open a session after the fork or the closing");
}

absl::Status ResultGoesToCallback() {
  return absl::FailedPreconditionError("the result of this call goes to its callback; use either Get or Then");
}

absl::Status CancelledByProgram() {
  return StatusWith(absl::StatusCode::kCancelled, "cancelled", "the call was cancelled by this program",
                    "if it was a write, check whether it took effect");
}

absl::StatusOr<std::shared_ptr<Loop>> Loop::Get() { return instead != nullptr ? instead : RealLoop::Get(); }

std::shared_ptr<v1::CellRecord> Loop::RecordOf(const net_real::ClientOptions& options) {
  std::vector<std::string> key = options.endpoints;
  std::sort(key.begin(), key.end());
  key.push_back(options.cell);
  const std::lock_guard lock(records_mutex_);
  std::erase_if(records_, [](const auto& entry) { return entry.second.expired(); });
  std::shared_ptr<v1::CellRecord> record = records_[key].lock();
  if (record == nullptr) records_[key] = record = std::make_shared<v1::CellRecord>();
  return record;
}

void Loop::PostBeforeReads(std::function<void()> work) {
  ++*before_reads_;
  Post([count = before_reads_, work = std::move(work)]() mutable {
    std::exchange(work, nullptr)();  // destroying it may release a lock
    --*count;
  });
}

std::shared_ptr<const CallThreads> ThreadsOf(const std::shared_ptr<Loop>& loop, Executor program) {
  const auto library = [weak = std::weak_ptr(loop)](std::function<void()> work) {
    if (const std::shared_ptr<Loop> alive = weak.lock()) alive->PostBeforeReads(std::move(work));
  };
  return std::make_shared<CallThreads>(CallThreads{library, loop->ExecutorFor(std::move(program))});
}

Loop::Instead::Instead(std::shared_ptr<Loop> loop) : former_(std::exchange(instead, std::move(loop))) {}
Loop::Instead::~Instead() { instead = former_; }

}  // namespace bramah
