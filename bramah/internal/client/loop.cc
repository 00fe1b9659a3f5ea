#include "bramah/internal/client/loop.h"

#include <string>
#include <utility>

#include "absl/strings/cord.h"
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

std::shared_ptr<Loop> Loop::Get() { return instead != nullptr ? instead : RealLoop::Get(); }

Loop::Instead::Instead(std::shared_ptr<Loop> loop) : former_(std::exchange(instead, std::move(loop))) {}
Loop::Instead::~Instead() { instead = former_; }

}  // namespace bramah
