#include "bramah/internal/client/calls/guard_binders.h"

#include <atomic>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah {
namespace {

// Opens the node `name` with the OPEN flags `flags`, and passes its handle and `sequencer` to `bound`.
void OpenForGuard(const GuardedBatch& batch, const std::string& name, uint32_t flags, const std::string& sequencer,
                  const GuardBound& bound) {
  v1::Command open = CommandOf(v1::OPEN);
  if (const absl::Status status = Prepare(batch.link, name, &open); !status.ok()) return bound(status);
  open.set_open_flags(flags);
  OpenNode(batch.link, open, name, /*parents=*/0, batch.until,
           [sequencer, bound](absl::StatusOr<std::shared_ptr<OpenHandle>> opened) {
             if (!opened.ok()) return bound(opened.status());
             bound(GuardBinding{*std::move(opened), sequencer});
           });
}

// Binds `sequencer` to a handle on the root, the only node that cannot be removed. The cell takes a guard on a removed node for a
// false condition, and would apply the changes after Otherwise without looking at the sequencer. If the principal may not open
// the root, a batch without such changes uses the lock's file instead.
void BindSequencer(const GuardedBatch& batch, const std::string& lock, const std::string& sequencer, const GuardBound& bound) {
  OpenForGuard(batch, "/ls/local", /*flags=*/0, sequencer, [=](absl::StatusOr<GuardBinding> root) {
    if (!absl::IsPermissionDenied(root.status())) return bound(std::move(root));
    if (batch.has_otherwise) {
      return bound(StatusWith(absl::StatusCode::kPermissionDenied, "permission_denied",
                              "a fenced batch with changes after 'otherwise' needs permission to read /ls/local",
                              "add this principal to the root's read ACL, or use two batches"));
    }
    // An observing handle does not keep an ephemeral lock file alive.
    OpenForGuard(batch, lock, v1::OPEN_OBSERVE, sequencer, [lock, bound](absl::StatusOr<GuardBinding> file) {
      const bool removed = absl::IsNotFound(file.status()) || Explain(file.status()).word == "not_a_directory";
      if (removed) return bound(FenceRefused(lock));
      bound(std::move(file));
    });
  });
}

// Returns the lock's own handle, or null if the lock has been released or lost. The returned pointer counts as a call of the lock
// until it is dropped, so that a release meanwhile does not simply close the handle, which would abort the batch.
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

void BindAll(const std::vector<GuardBinder>& binders, const GuardedBatch& batch,
             std::function<void(absl::StatusOr<std::vector<GuardBinding>>)> bound) {
  struct Progress {
    std::vector<absl::StatusOr<GuardBinding>> results;
    std::atomic<size_t> missing;
    std::function<void(absl::StatusOr<std::vector<GuardBinding>>)> bound;
  };
  const size_t count = binders.size();
  const auto progress = std::make_shared<Progress>(std::vector<absl::StatusOr<GuardBinding>>(count), count, std::move(bound));
  for (size_t i = 0; i < count; ++i) {
    binders[i](batch, [progress, i](absl::StatusOr<GuardBinding> result) {
      progress->results[i] = std::move(result);
      const bool is_last = --progress->missing == 0;
      if (!is_last) return;
      std::vector<GuardBinding> bindings;
      for (absl::StatusOr<GuardBinding>& binding : std::exchange(progress->results, {})) {
        if (!binding.ok()) return progress->bound(binding.status());
        bindings.push_back(*std::move(binding));
      }
      progress->bound(std::move(bindings));
    });
  }
}

absl::Status FenceRefused(const std::string& lock) {
  return StatusWith(absl::StatusCode::kFailedPrecondition, "sequencer_invalid",
                    absl::StrCat(lock, " has no lock holder that matches the sequencer, so the change was refused"),
                    "stop the work that needs the lock, or acquire it again");
}

}  // namespace bramah
