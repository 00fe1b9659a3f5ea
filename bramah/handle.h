// Handle: an open file or directory [Chubby §2.4]. Use it to access a node repeatedly, to receive its events, or to change its
// ACLs:
//
//   absl::StatusOr<bramah::Handle> stock = bramah::Handle::Open(*session, "/ls/local/stock", {.create =
//   bramah::Create::kIfMissing}); if (!stock.ok()) return stock.status(); absl::StatusOr<int64_t> left = stock->Add(-1, {.least =
//   0});
//
// See bramah/client.h for threads, paths and errors.
#ifndef BRAMAH_BRAMAH_HANDLE_H_
#define BRAMAH_BRAMAH_HANDLE_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "bramah/client.h"

namespace bramah {

struct OpenHandle;

// Whether Open creates the node. kMust fails if it already exists.
enum class Create { kNever, kIfMissing, kMust };

// When the cell removes a node.
enum class Lifetime {
  kUntilRemoved,
  kWhileOpen,    // Removed when no session has a handle on it [Chubby §2.3].
  kWithSession,  // Removed when the session that created it ends. Files only.
};

// The events of a handle [Chubby §2.5]. Each is delivered after the change that it reports. Events of one kind may be coalesced.
enum Event : uint32_t {
  kContentsChanged = 1,  // The contents were written, other than through this handle.
  kChildrenChanged = 2,  // A child of the directory was created, removed or written.
  kRemoved = 4,          // The node was removed, other than through this handle. All later calls fail.
  kLockAcquired = 8,     // Another handle acquired the lock.
  kLockRequested = 16,   // This handle holds the lock, and another waits for it.
  // The master failed over; this concerns every handle of the session. Changes and removals are still reported, but lock events
  // may have been missed.
  kMasterChanged = 32,
  kEventsLost = 64,     // Events were dropped because too many were queued.
  kSessionEnded = 128,  // The session ended. No event follows.
  // The principal may no longer read the node. Every handle with events gets this one, and none about the node follows. A lock
  // stays held.
  kAccessLost = 256,
};

// The argument of `on_event`. It converts to Event, so a callback may also be `[](Event event) { ... }`.
struct Happening {
  Event event;
  // The content generation for kContentsChanged, the fencing token for kLockAcquired, an increasing number for kChildrenChanged,
  // and otherwise 0.
  uint64_t generation = 0;
  operator Event() const { return event; }
};

struct OpenOptions {
  bool write = true;        // Allows writing, locking and removing. If false, read permission is enough.
  bool change_acl = false;  // Allows SetAcl.
  Create create = Create::kNever;
  uint32_t events = 0;  // A mask of the Events that `on_event` receives until the handle is closed.
  std::function<void(const Happening&)> on_event = {};
  // The LockOptions::lock_delay of every lock acquired through this handle.
  absl::Duration lock_delay = absl::ZeroDuration();
  // The fields from `directory` to `parents` describe the node that Open creates.
  bool directory = false;
  bool both = false;  // Creates a directory that also has contents.
  Lifetime lifetime = Lifetime::kUntilRemoved;
  std::string contents = {};
  uint32_t permits = 0;  // See LockOptions::permits. Acquire fails if the lock has a different number.
  Acl acl = {};
  bool parents = false;  // Creates missing parent directories.

  // Opens only for reads and events, without keeping an ephemeral node alive. Excludes `write`, `change_acl` and `create`.
  bool observe = false;
};

// Copies share one handle, which closes when the last copy and its Lock are destroyed. A handle refers to one instance of a
// node: once that is removed, calls fail even if the path is created again. Destroying the last copy aborts an Acquire that
// waits.
class Handle {
 public:
  // Opens the node at `path` and checks its ACLs. Returns kNotFound if it is missing and cannot be created, kAlreadyExists if it
  // exists despite Create::kMust, and kInvalidArgument for contradictory options.
  static absl::StatusOr<Handle> Open(Session& session, std::string_view path, const OpenOptions& options = {});
  static Pending<Handle> OpenAsync(Session& session, std::string_view path, const OpenOptions& options = {});
  // Opens a node by a path relative to this directory, such as "name/name". Fails like Open.
  absl::StatusOr<Handle> OpenBelow(std::string_view path, const OpenOptions& options = {});
  Pending<Handle> OpenBelowAsync(std::string_view path, const OpenOptions& options = {});

  // Returns whether opening this handle created the node.
  bool created() const { return created_; }
  // Returns the node's Stat::generation at the time it was opened.
  uint64_t generation() const;
  // Returns the node's Stat::instance.
  uint64_t instance() const;

  // Reads the contents. Returns kFailedPrecondition for a directory that cannot have any.
  absl::StatusOr<File> Read();
  Pending<File> ReadAsync();
  // Returns the node's metadata.
  absl::StatusOr<Stat> GetStat();
  Pending<Stat> GetStatAsync();
  // Lists the directory, sorted by name. Returns kFailedPrecondition for a file.
  absl::StatusOr<std::vector<Entry>> List();
  Pending<std::vector<Entry>> ListAsync();
  // Replaces the contents, at most 256 KiB, and returns the new generation. Requires OpenOptions::write.
  absl::StatusOr<uint64_t> Write(std::string_view contents, const WriteOptions& options = {});
  Pending<uint64_t> WriteAsync(std::string_view contents, const WriteOptions& options = {});
  // Atomically adds `delta` to the decimal integer in the file and returns the sum. Changes nothing and returns kOutOfRange if
  // the sum would be outside `bounds`. Requires OpenOptions::write.
  absl::StatusOr<int64_t> Add(int64_t delta, const Bounds& bounds = {});
  Pending<int64_t> AddAsync(int64_t delta, const Bounds& bounds = {});
  // Sets the ACL names that are not empty in `acl`. Requires OpenOptions::change_acl. `options.generation` is compared with
  // Stat::acl_generation, and `generation`, if not null, receives its new value. To fence it, use GuardBy.
  absl::Status SetAcl(const Acl& acl, const WriteOptions& options = {}, uint64_t* generation = nullptr);
  Pending<void> SetAclAsync(const Acl& acl, const WriteOptions& options = {}, uint64_t* generation = nullptr);
  // Removes the file or empty directory. A rejected removal changes nothing, and a lock stays held.
  absl::Status Remove();
  Pending<void> RemoveAsync();

  // Acquires the node's lock. Returns kDeadlineExceeded if it is not granted in time, and kFailedPrecondition if this handle
  // already holds or awaits it. OpenOptions fix the lock-delay and the lifetime, so a longer `lock_delay`, or `ephemeral` for a
  // permanent node, fails with kInvalidArgument.
  absl::StatusOr<Lock> Acquire(const LockOptions& options = {});
  Pending<Lock> AcquireAsync(const LockOptions& options = {});

  // Attaches a sequencer from Lock::Sequencer. Once it is no longer valid, calls on this handle fail with kFailedPrecondition
  // [Chubby §2.6].
  absl::Status GuardBy(std::string_view sequencer);
  Pending<void> GuardByAsync(std::string_view sequencer);
  // Fails all calls in flight on this handle and all later ones; its lock counts as lost. Use it to interrupt another thread
  // [Chubby §2.6].
  void Poison();

 private:
  friend class Batch;
  friend struct Internal;
  Handle(std::shared_ptr<OpenHandle> open, bool created) : open_(std::move(open)), created_(created) {}
  std::shared_ptr<OpenHandle> open_;  // Null after a move.
  bool created_ = false;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_HANDLE_H_
