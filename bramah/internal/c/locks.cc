// The functions of bramah/c.h for locks.
#include "bramah/internal/c/arguments.h"
#include "bramah/internal/c/objects.h"
#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/recipes.h"

namespace bramah::c {
namespace {

// Returns an outcome that owns `lock`.
Outcome OutcomeOfGrant(Lock lock) {
  const Row row = {{BRAMAH_FIELD_FENCE, lock.fence()}, {BRAMAH_FIELD_PERMIT, lock.permit()}};
  return {{row}, std::make_shared<bramah_lock>(std::move(lock))};
}

// Returns a call that ends with the wait for the lock on `path`. If any of its steps times out in a live session, the lock is
// certainly not held, because the library gives back what is granted later.
bramah_call* StartWait(const bramah_session& session, const char* path, Pending<Lock> wait) {
  const auto explain = [link = Internal::LinkOf(*session.session), name = std::string(path)](const absl::Status& status) {
    const bool is_late = Explain(status).word == "timed_out" && link->state() == SessionState::kActive;
    return is_late ? NotGrantedInTime(name) : NameSessionEnd(*link, status);
  };
  return Start(std::move(wait), OutcomeOfGrant, /*changes=*/false, explain);
}

// Ends the call of bramah_lock_warn_before. The callback of Lock::WarnBefore owns the Warning. The library drops that callback
// when the lock is released, and the destructor then fails the call, unless Give has ended it before.
class Warning {
 public:
  explicit Warning(std::shared_ptr<Call> call) : call_(std::move(call)) {}
  Warning(const Warning&) = delete;
  ~Warning() {
    call_->Finish(OutcomeOf(StatusWith(absl::StatusCode::kCancelled, "cancelled",
                                       "the lock was released or abandoned before the warning was due", "ignore this call")));
  }
  void Give() { call_->Finish(Outcome()); }

 private:
  const std::shared_ptr<Call> call_;
};

}  // namespace

extern "C" {

bramah_call* bramah_acquire(bramah_session* session, const char* path, const bramah_lock_options* options) {
  return Operate({{"session", session}, {"path", path}}, [&] {
    const absl::StatusOr<LockOptions> wanted = LockOptionsFrom(options);
    if (!wanted.ok()) return Ended(wanted.status());
    return StartWait(*session, path, session->session->AcquireAsync(path, *wanted));
  });
}

bramah_call* bramah_lead(bramah_session* session, const char* path, const char* address, const bramah_lock_options* options) {
  return Operate({{"session", session}, {"path", path}, {"address", address}}, [&] {
    const absl::StatusOr<LockOptions> wanted = LockOptionsFrom(options);
    if (!wanted.ok()) return Ended(wanted.status());
    return StartWait(*session, path, LeadAsync(*session->session, path, address, *wanted));
  });
}

int64_t bramah_lock_certain_for(const bramah_lock* lock) {
  if (lock == nullptr || lock->inherited()) return 0;
  return absl::ToInt64Nanoseconds(lock->lock.certain_for());
}

bramah_call* bramah_lock_warn_before(bramah_lock* lock, int64_t before) {
  return Operate({{"lock", lock}}, [&] {
    auto made = std::make_unique<bramah_call>();
    lock->lock.WarnBefore(absl::Nanoseconds(before), [warning = std::make_shared<Warning>(made->call)] { warning->Give(); });
    return made.release();
  });
}

bramah_call* bramah_lock_write(bramah_lock* lock, const void* contents, size_t length) {
  return Operate({{"lock", lock}, {"contents", contents, length}}, [&] {
    const bool changes = Internal::HoldingOf(lock->lock)->handle->link->state() != SessionState::kEnded;
    return Start(lock->lock.WriteAsync(BytesOf(contents, length)), kDefaultDescribe, changes);
  });
}

bramah_call* bramah_lock_sequencer(bramah_lock* lock) {
  return Operate({{"lock", lock}},
                 [&] { return Start(lock->lock.SequencerAsync(), AsField<std::string>(BRAMAH_FIELD_SEQUENCER)); });
}

bramah_call* bramah_lock_release(bramah_lock* lock) {
  return Operate({{"lock", lock}}, [&] { return Start(lock->lock.ReleaseAsync(), kDefaultDescribe); });
}

bramah_call* bramah_lock_abandon(bramah_lock* lock) {
  return Operate({{"lock", lock}}, [&] {
    lock->lock.Abandon();
    return Ended(absl::OkStatus());
  });
}

bramah_call* bramah_lock_end(bramah_lock* lock) {
  return Operate({{"lock", lock}}, [&] {
    if (lock->lock.held()) return bramah_lock_release(lock);
    lock->lock.Abandon();
    return Ended(StatusOf(v1::LOCK_NOT_HELD, Internal::HoldingOf(lock->lock)->handle->name));
  });
}

bramah_call* bramah_check(bramah_session* session, const char* sequencer) {
  return Operate({{"session", session}, {"sequencer", sequencer}},
                 [&] { return Start(session->session->CheckAsync(sequencer), kDefaultDescribe); });
}

bramah_call* bramah_list_locks(bramah_session* session, const char* path) {
  return Operate({{"session", session}, {"path", path}},
                 [&] { return Start(session->session->ListLocksAsync(path), kDefaultDescribe); });
}

}  // extern "C"
}  // namespace bramah::c
