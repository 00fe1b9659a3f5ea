#include "bramah/internal/client/calls/guard_binders.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah {
namespace {

void OpenForGuard(const GuardedBatch& batch, const std::string& name, uint32_t flags, const std::string& sequencer,
                  const GuardBound& bound) {
  v1::Command open = CommandOf(v1::OPEN);
  if (const absl::Status status = Prepare(batch.link, name, &open); !status.ok()) return bound(status);
  open.set_open_flags(flags);
  OpenNode(batch.link, open, name, 0, batch.until, [sequencer, bound](absl::StatusOr<std::shared_ptr<OpenHandle>> opened) {
    opened.ok() ? bound(GuardBinding{*std::move(opened), sequencer}) : bound(opened.status());
  });
}

// The cell takes a guard on a removed node for a false condition, and would apply the changes after Otherwise without looking at
// the sequencer. Only the root cannot be removed.
void BindSequencer(const GuardedBatch& batch, const std::string& lock, const std::string& sequencer, const GuardBound& bound) {
  OpenForGuard(batch, "/ls/local", 0, sequencer, [=](absl::StatusOr<GuardBinding> root) {
    if (!absl::IsPermissionDenied(root.status())) return bound(std::move(root));
    if (batch.has_otherwise) {
      return bound(StatusWith(absl::StatusCode::kPermissionDenied, "permission_denied",
                              "a fenced batch with changes after 'otherwise' needs permission to read /ls/local",
                              "add this principal to the root's read ACL, or use two batches"));
    }
    OpenForGuard(batch, lock, v1::OPEN_OBSERVE, sequencer, [lock, bound](absl::StatusOr<GuardBinding> file) {
      const bool removed = absl::IsNotFound(file.status()) || Explain(file.status()).word == "not_a_directory";
      removed ? bound(FenceRefused(lock)) : bound(std::move(file));
    });
  });
}

// Returns a null handle if the lock is over. Otherwise the lock counts the result as one of its calls, for as long as it exists.
std::shared_ptr<OpenHandle> BorrowHandle(const std::shared_ptr<Holding>& holding) {
  if (holding == nullptr || holding->over()) return nullptr;
  ++holding->calls;
  return {holding->handle.get(), [holding](OpenHandle* /*same*/) { --holding->calls; }};
}

}  // namespace

GuardBinder BinderOfPath(std::string name) {
  return
      [name = std::move(name)](const GuardedBatch& batch, const GuardBound& bound) { OpenForGuard(batch, name, 0, "", bound); };
}

GuardBinder BinderOfSequencer(std::string lock, std::string sequencer) {
  return [lock = std::move(lock), sequencer = std::move(sequencer)](const GuardedBatch& batch, const GuardBound& bound) {
    BindSequencer(batch, lock, sequencer, bound);
  };
}

GuardBinder BinderOfHolding(const std::shared_ptr<Holding>& holding) {
  return [weak = std::weak_ptr(holding), lock = holding->handle->name](const GuardedBatch& batch, const GuardBound& bound) {
    const std::shared_ptr<Holding> held = weak.lock();
    if (held == nullptr) return bound(StatusOf(v1::LOCK_NOT_HELD, lock));
    if (held->handle->link->loop()->inherited()) return bound(InheritedByFork());
    FetchSequencer(held, batch.until, [=](const absl::StatusOr<std::string>& sequencer) {
      const bool lost = absl::IsFailedPrecondition(sequencer.status()) || absl::IsAborted(sequencer.status());
      if (!sequencer.ok()) return bound(lost ? StatusOf(v1::LOCK_NOT_HELD, lock) : sequencer.status());
      std::shared_ptr<OpenHandle> own = BorrowHandle(weak.lock());
      if (own == nullptr) return bound(StatusOf(v1::LOCK_NOT_HELD, lock));
      if (own->link == batch.link && !batch.has_otherwise) return bound(GuardBinding{std::move(own), *sequencer});
      BindSequencer(batch, lock, *sequencer, bound);
    });
  };
}

absl::Status FenceRefused(const std::string& lock) {
  return StatusWith(absl::StatusCode::kFailedPrecondition, "sequencer_invalid",
                    absl::StrCat(lock, " has no lock holder that matches the sequencer, so the change was refused"),
                    "stop the work that needs the lock, or acquire it again");
}

}  // namespace bramah
