// Handle: a file or directory that is kept open [Chubby §2.4]. For programs that use the same one again and again, want to be told what
// happens to it, or need what bramah/client.h leaves out:
//
//   absl::StatusOr<bramah::Handle> stock = bramah::Handle::Open(*session, "/ls/local/stock", {.create = bramah::Create::kIfMissing});
//   if (!stock.ok()) return stock.status();
//   absl::StatusOr<int64_t> left = stock->Add(-1, {.least = 0});
//
// Threads, paths and results are as in bramah/client.h.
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

enum class Create { kNever, kIfMissing, kMust };

enum class Lifetime {
  kUntilRemoved,
  kWhileOpen,    // gone with its last handle, whoever has that [Chubby §2.3]
  kWithSession,  // gone with the session that made it
};

// Each is told after what it tells of, and possibly once for several of a kind.
enum Event : uint32_t {
  kContentsChanged = 1,  // not through this handle
  kChildrenChanged = 2,  // of a directory: one was made, removed or written
  kRemoved = 4,          // not through this handle; every later call on it fails
  kLockAcquired = 8,     // not by this handle
  kLockRequested = 16,   // this handle has the lock, and somebody waits for it
  // Told of every handle of the session. Changes and removals are told all the same; of its lock something may have gone unseen.
  kMasterChanged = 32,
  kEventsLost = 64,      // there were too many
  kSessionEnded = 128,   // nothing more is told
};

// What `on_event` is told; whoever wants no more than the Event writes `[](Event event) { ... }`.
struct Happening {
  Event event;
  uint64_t generation = 0;  // of the contents, or of the lock: its fence. Of children a number that rises. 0: has none
  operator Event() const { return event; }
};

struct OpenOptions {
  bool write = true;        // or lock, or remove; false: it is enough if reading is allowed
  bool change_acl = false;
  Create create = Create::kNever;
  uint32_t events = 0;      // bits of Event of which `on_event` is told, until the handle is closed
  std::function<void(const Happening&)> on_event = {};
  absl::Duration lock_delay = absl::ZeroDuration();  // as in LockOptions
  // Of what is created:
  bool directory = false;
  bool both = false;        // a directory that has contents, too
  Lifetime lifetime = Lifetime::kUntilRemoved;
  std::string contents = {};
  uint32_t permits = 0;     // of its lock, as in LockOptions: Acquire fails if the lock has another number
  Acl acl = {};
  bool parents = false;     // missing directories above it are made too

  // Only to read and be told of events: the handle does not keep an ephemeral node. Not with `write`, `change_acl` or `create`.
  bool observe = false;
};

// Copies are the same handle. It is closed when the last of them has gone, and its Lock too.
class Handle {
 public:
  static absl::StatusOr<Handle> Open(Session& session, std::string_view path, const OpenOptions& options = {});
  static Pending<Handle> OpenAsync(Session& session, std::string_view path, const OpenOptions& options = Defaults<OpenOptions>());
  // Of a directory: `path` is relative to it, wherever it lies by now, "name/name".
  absl::StatusOr<Handle> OpenBelow(std::string_view path, const OpenOptions& options = {});
  Pending<Handle> OpenBelowAsync(std::string_view path, const OpenOptions& options = Defaults<OpenOptions>());

  // Whether this Open made it.
  bool created() const { return created_; }
  // Of the contents when this was opened, and of what it stands for; see Stat.
  uint64_t generation() const;
  uint64_t instance() const;

  absl::StatusOr<File> Read();
  Pending<File> ReadAsync();
  absl::StatusOr<Stat> GetStat();
  Pending<Stat> GetStatAsync();
  absl::StatusOr<std::vector<Entry>> List();
  Pending<std::vector<Entry>> ListAsync();
  absl::StatusOr<uint64_t> Write(std::string_view contents, const WriteOptions& options = {});
  Pending<uint64_t> WriteAsync(std::string_view contents, const WriteOptions& options = {});
  absl::StatusOr<int64_t> Add(int64_t delta, const Bounds& bounds = {});
  Pending<int64_t> AddAsync(int64_t delta, const Bounds& bounds = {});
  // Names that are empty stay as they are. Needs `change_acl`. Generations are those of the names; `generation`: set to the new
  // one, if not null.
  absl::Status SetAcl(const Acl& acl, const WriteOptions& options = {}, uint64_t* generation = nullptr);
  Pending<void> SetAclAsync(const Acl& acl, const WriteOptions& options = {}, uint64_t* generation = nullptr);
  // One that is refused changes nothing: a lock stays held.
  absl::Status Remove();
  Pending<void> RemoveAsync();

  // A handle has one lock at a time; its lock-delay and lifetime are those of OpenOptions: kInvalidArgument if
  // `options` ask for more.
  absl::StatusOr<Lock> Acquire(const LockOptions& options = {});
  Pending<Lock> AcquireAsync(const LockOptions& options = {});

  // From now on calls fail with kFailedPrecondition once the lock is no longer held as the sequencer says; see Lock::Sequencer.
  absl::Status GuardBy(std::string_view sequencer);
  Pending<void> GuardByAsync(std::string_view sequencer);
  // For another thread than the one that uses it: whatever is under way and all later calls fail, and a lock counts as lost.
  void Poison();

 private:
  friend class Batch;
  friend struct Internal;
  Handle(std::shared_ptr<OpenHandle> open, bool created) : open_(std::move(open)), created_(created) {}
  std::shared_ptr<OpenHandle> open_;  // null: moved away
  bool created_ = false;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_HANDLE_H_
