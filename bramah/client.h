// The client library of Bramah: locks, small files and sessions for C++ programs.
//
//   absl::StatusOr<bramah::Session> session = bramah::Session::Open({.endpoints = {"127.0.0.1:7000"}});
//   if (!session.ok()) return session.status();
//   absl::StatusOr<bramah::Lock> lock = session->Acquire("/ls/local/nightly-report");
//   if (!lock.ok()) return lock.status();
//   while (lock->held() && !report.done()) report.WriteNext(lock->fence());
//
// Threads: every object is thread-safe, provided that no thread destroys or moves it while another uses it. A call blocks the
// calling thread for at most its timeout. Its twin whose name ends in Async returns at once and has the same result; see
// bramah/pending.h. An output pointer passed to an Async call must stay valid until the result arrives.
//
// Order: a call that names a path starts when the session's earlier changes at, above and below that path have ended. Only
// consecutive Adds to one file run concurrently. Stale reads, Acquire and calls through a Handle do not wait in this way.
//
// Cells: sessions with the same `cell` and `endpoints` share a record of their cell, for as long as one of these Session or
// SessionKeeper objects exists. A new session finds the latest members, and uses only that cell or one restored from a backup.
//
// Callbacks run on Options::executor. Without one they run on the library's own thread and must not block it.
//
// Paths have the form /ls/<cell>/name/name, as in the `bramah` command; /ls/local is the cell that the endpoints belong to. A
// path in another cell fails with kInvalidArgument (`wrong_cell`). To use several cells, see bramah/cells.h.
//
// Every object belongs to one session and one process. In the child of a fork, calls on inherited objects fail and inherited
// locks are not held. The child may open its own sessions.
//
// Errors: a status message gives the cause and the remedy in one line; bramah/explanation.h separates them. After
// kDeadlineExceeded or kUnavailable the outcome of a write is unknown: it may have taken effect, or may do so later. A call that
// an ACL forbids fails with kPermissionDenied.
#ifndef BRAMAH_BRAMAH_CLIENT_H_
#define BRAMAH_BRAMAH_CLIENT_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "bramah/explanation.h"
#include "bramah/pending.h"

namespace bramah {

class SessionLink;  // State shared by a session and the objects created from it.
struct Holding;
struct Subscriber;
struct Internal;  // Gives the implementation access to private members.

// Options for opening a session.
struct Options {
  // host:port of one cell's replicas. Empty: $BRAMAH_ENDPOINTS.
  std::vector<std::string> endpoints = {};
  // The unverified name that ACLs are checked against. Ignored with `tls`.
  std::string principal = {};
  // A certificate directory from `bramah cert principal`, which authenticates the client. Empty: $BRAMAH_TLS.
  std::string tls = {};
  // The default timeout of each call.
  absl::Duration timeout = absl::Seconds(10);
  // A deadline for all calls together, measured from Open.
  absl::Duration total_timeout = absl::InfiniteDuration();
  // The timeout of Open. Unset: `timeout`. absl::InfiniteDuration() waits for a cell that is down.
  std::optional<absl::Duration> open_timeout = {};
  // Caches reads. The master invalidates an entry before it changes [Chubby §2.7].
  bool cache = false;
  // The Session::token that an earlier run of this program saved. That session ends, and loses its locks, before the new one
  // starts. This waits for its lease to expire, unless `former_is_gone` is set. Without an `open_timeout`, a cell that responds
  // gets a minute more than `timeout` for that.
  std::string takes_over = {};
  // Ends the session in `takes_over` at once. Safe only if its process is certainly dead.
  bool former_is_gone = false;
  // The cell's name; endpoints of other cells are skipped. Empty: the cell that the endpoints belong to.
  std::string cell = {};
  // Connects without a session. Only stale reads work, and they need no master.
  bool only_stale = false;
  // The session's lease, from 2 s to 60 s. Unset: the cell's, 12 s by default. The locks of a dead process are released when it
  // expires. A shorter lease costs more messages and tolerates only shorter pauses and outages.
  std::optional<absl::Duration> lease = {};
  // Runs the session's callbacks and coroutines, which may then make blocking calls. The callbacks of one Subscription, Handle
  // or Lock run one at a time, in order. It must accept work until the session and all objects created from it are destroyed.
  Executor executor = {};
  // host:port of the cell's proxies (`bramah proxy`), which are tried before `endpoints`. If both are empty: $BRAMAH_PROXIES.
  std::vector<std::string> proxies = {};
  // The expected Session::cell_id. A cell with another id is rejected (`wrong_cell`). Empty: any id.
  std::string cell_id = {};
  // Keeps a released lock for the next Acquire of its Handle, until another session asks for it [Chubby §2.7]. That Acquire may
  // return the same fencing token, and a sequencer stays valid after Release. It does not apply to Session::Acquire, nor to a
  // handle with a lock-delay.
  bool cache_locks = false;
};

enum class SessionState {
  kActive,  // The lease is valid, and the session's locks are held.
  // The local lease has expired: locks are uncertain and calls wait. The session recovers if a master responds within the grace
  // period [Chubby §2.8].
  kJeopardy,
  kEnded,  // The session has ended permanently and has lost its locks.
};

// A session's state at one moment.
struct SessionStatus {
  SessionState state = SessionState::kEnded;
  // In kActive, the minimum time that the session stays active. In kJeopardy, the time until it ends unless a master responds.
  absl::Duration left = absl::ZeroDuration();
  // In kJeopardy and kEnded, the cause and remedy in one line. Also in kActive once an operator has asked to end the session,
  // or if a renewal is late and a replica has refused the client.
  std::string why = {};
  // In kActive, whether the lease renewal is overdue. It may still arrive in time.
  bool late = false;
  // In kActive, the longest lease granted so far.
  absl::Duration lease = absl::ZeroDuration();
};

// Options for acquiring a lock.
struct LockOptions {
  // Acquires the lock in shared (reader) mode instead of exclusive mode.
  bool shared = false;
  // The number of simultaneous holders; more than one makes a semaphore. It is fixed when the file is created, and a different
  // number fails with `other_permits`. 0 means one permit, or, through a Handle, however many the lock has.
  uint32_t permits = 0;
  // How long the lock stays unavailable after its holder's session is lost. Capped at one minute [Chubby §2.4].
  absl::Duration lock_delay = absl::ZeroDuration();
  // How long to wait. Unset: Options::timeout. Zero: succeed only if the lock is free. absl::InfiniteDuration(): no limit.
  std::optional<absl::Duration> timeout = {};
  // If the call creates the file, the cell removes it once no session holds its lock, waits for it or has it open.
  bool ephemeral = false;
  // Creates missing parent directories.
  bool parents = false;
};

// An acquired lock. Destroying the object, or assigning to it, releases the lock.
class Lock {
 public:
  Lock(Lock&&) noexcept;
  Lock& operator=(Lock&&) noexcept;
  ~Lock();

  // Returns whether this process certainly holds the lock now. False is final, unless the session is only in jeopardy.
  // A lock from Lead is not held from the notice on: 3 s before an overdue lease ends, or a quarter of the lease if that is less.
  bool held() const;
  // Returns how long the lock remains held even if the cell stops responding; zero if it is not held. No other session can get
  // the lock within that time, even by removing its file. Work that takes longer must check again.
  absl::Duration certain_for() const;
  // Returns the fencing token, which increases each time the lock goes from free to held. A protected resource should reject a
  // token smaller than the largest that it has seen [Chubby §2.4].
  uint64_t fence() const;
  // Calls `tell` once, as soon as certain_for() is at most `before`, which includes losing the lock. In a healthy session
  // certain_for() is at least five seconds, or about 7/8 of a shorter Options::lease. Release and ~Lock cancel the callback.
  void WarnBefore(absl::Duration before, std::function<void()> tell);
  // Returns the index of the held permit, from 0. The fencing token increases with each holder of that permit.
  uint32_t permit() const;
  // Replaces the contents of the lock's file, for example with the leader's address. Fails if the lock was released or lost.
  absl::Status Write(std::string_view contents);
  Pending<void> WriteAsync(std::string_view contents);
  // Returns a sequencer: an opaque string that identifies the lock and this acquisition. Send it with requests, so that a server
  // can verify it with Session::Check [Chubby §2.4]. Fails if the lock was released or lost.
  absl::StatusOr<std::string> Sequencer();
  Pending<std::string> SequencerAsync();

  // Releases the lock and waits for the cell to confirm, unless Options::cache_locks keeps it. Returns kFailedPrecondition if it
  // was already released or lost.
  absl::Status Release();
  Pending<void> ReleaseAsync();
  // Gives the lock up while work under it may still run, as after a warning. It is not held from now on, but no other session
  // gets it until its certain_for() and then its lock-delay have passed [D-32]. The session lives on, but the lock's Handle, if
  // any, is poisoned. Does not block, and does nothing after a release.
  void Abandon();

 private:
  friend struct Internal;
  explicit Lock(std::shared_ptr<Holding> holding);
  std::shared_ptr<Holding> holding_;  // Null after a move.
};

// The result of reading a file.
struct File {
  std::string contents;
  uint64_t generation = 0;  // Increases with every write. A path never has the same one twice.
  uint64_t checksum = 0;    // XXH3-64 of the contents.
};

struct ReadOptions {
  // Lets any replica respond at once. The result may be out of date, but is never older than what this session has seen.
  bool stale = false;
  // If not null, receives the log position that a stale read reflects. It is set before the result is delivered.
  uint64_t* as_of = nullptr;
};

// A node's ACL names [Chubby §2.3]. Each names a file in /acl that lists the principals that may read the node, write it, or
// change these names. A new node inherits its directory's name for each one that is empty.
struct Acl {
  std::string read = {};
  std::string write = {};
  std::string change = {};
};

// The metadata of a node, which is a file or a directory.
struct Stat {
  bool directory = false;
  bool ephemeral = false;   // The node is removed once no session has it open.
  uint64_t size = 0;        // The length of the contents, in bytes.
  uint64_t generation = 0;  // Increases with every write of the contents.
  uint64_t instance = 0;    // Distinguishes the node from earlier nodes with the same path.
  uint64_t children = 0;    // The number of a directory's children.
  uint32_t lock_holders = 0;
  uint32_t lock_waiters = 0;
  // When the contents were last written, in cluster time [L6]. This is not calendar time: the cell's clock starts at zero, which
  // appears as absl::UnixEpoch(), so it prints as a date near 1970. Compare it only with values from the same cell.
  absl::Time changed = {};
  Acl acl = {};
  uint64_t acl_generation = 0;       // Increases with every change of `acl`.
  uint64_t checksum = 0;             // XXH3-64 of the contents.
  bool lock_shared = false;          // The lock is currently held in shared mode.
  uint64_t fence = 0;                // The lock's latest fencing token; 0 if it was never held.
  uint32_t permits = 1;              // The lock's number of permits.
  bool both = false;                 // The node is a directory that also has contents.
  uint64_t owner = 0;                // The session whose end removes the node; 0 if there is none.
  uint64_t written_at = 0;           // The log position of the last write. Log positions order all changes in a cell.
  uint64_t children_changed_at = 0;  // The log position at which a child was last created, removed or written.
  uint64_t children_made = 0;        // The number of children ever created in a directory.
};

// One child in a directory listing. The fields after `name` have the same meaning as in Stat.
struct Entry {
  std::string name;
  bool directory = false;
  bool ephemeral = false;
  uint64_t size = 0;
  uint64_t generation = 0;
  uint64_t instance = 0;
};

// How the listing of a directory differs from the one before. Each list is sorted by name, and no name is in two of them.
struct DirectoryChanges {
  std::vector<Entry> added;
  std::vector<Entry> changed;  // These were written, or replaced by another node of the same name.
  std::vector<std::string> removed;
};

// Inclusive limits on the result of an Add.
struct Bounds {
  int64_t least = INT64_MIN;
  int64_t most = INT64_MAX;
};

struct WriteOptions {
  // Writes only if the file has this generation, and fails with kAborted otherwise. If set, a missing file is not created.
  std::optional<uint64_t> generation = {};
  bool parents = false;  // Creates missing parent directories. Only Session::Write supports this, and not with `sequencer`.
  // Fences the write with a Lock::Sequencer, as Batch::IfHeld does: it fails with kFailedPrecondition unless that lock is still
  // held. An empty or malformed sequencer fails with kInvalidArgument.
  std::optional<std::string> sequencer = {};
  // If not null, receives whether Session::Write has created the file, before the result is delivered. Not with `sequencer`.
  bool* created = nullptr;
};

struct RemoveOptions {
  // Removes a node even if another session holds its lock, which that session then loses.
  bool force = false;
};

// A lock's holder: the address that it published with Lead or Lock::Write, and its fencing token.
struct Leader {
  std::string address;
  uint64_t fence = 0;
};

// A session that holds a lock or waits for it.
struct LockParty {
  std::string session;  // Its Session::id.
  std::string principal;
  bool shared = false;
  uint64_t fence = 0;   // A holder's Lock::fence.
  uint32_t permit = 0;  // A holder's Lock::permit.
  // The time since it acquired the lock or began to wait. Unset if that happened under a release that did not record it.
  std::optional<absl::Duration> age = {};
  std::string address = {};  // The client's address. Visible only to operators and to the same principal.
  uint64_t process_id = 0;   // The client's process id. Visible only to operators and to the same principal.
};

// A lock that is held, waited for or delayed.
struct LockInfo {
  std::string path;
  uint32_t permits = 0;  // 0 if the lock's file was removed.
  uint32_t holder_count = 0;
  uint32_t waiter_count = 0;
  std::vector<LockParty> holders = {};          // The first 100 holders.
  std::vector<LockParty> waiters = {};          // The first 100 waiters, in queue order.
  absl::Duration delay = absl::ZeroDuration();  // The remaining lock-delay.
};

// Keeps a callback registered until it is destroyed; see Session::Follow.
class Subscription {
 public:
  Subscription(Subscription&&) noexcept;
  Subscription& operator=(Subscription&&) noexcept;
  // Unsubscribes: no callback starts after this returns. Waits up to one second for a callback running on another thread.
  ~Subscription();

 private:
  friend struct Internal;
  explicit Subscription(std::shared_ptr<Subscriber> subscriber);
  std::shared_ptr<Subscriber> subscriber_;  // Null after a move.
};

// A session with a cell [Chubby §2.8]. Destroying the object, or assigning to it, ends the session and releases its locks.
// Objects created from it may outlive it: their calls in flight fail with kAborted, and later calls with kFailedPrecondition.
//
// See also bramah/handle.h for open nodes and events, bramah/batch.h for atomic changes, bramah/recipes.h for leader election
// and group membership, and bramah/session_keeper.h for services that must outlive a session.
class Session {
 public:
  // Opens a session. Returns kUnavailable or kDeadlineExceeded if no master responds, kInvalidArgument for invalid options,
  // kPermissionDenied if a certificate is rejected, kResourceExhausted if the process is out of file descriptors or threads, and
  // kUnimplemented if the cell needs an upgrade to support Options::lease.
  static absl::StatusOr<Session> Open(const Options& options = {});
  static Pending<Session> OpenAsync(const Options& options = {});
  Session(Session&&) noexcept;
  Session& operator=(Session&&) noexcept;
  ~Session();

  // Returns the current state, without contacting the cell.
  SessionState state() const;
  // Returns the current state with its remaining time and cause, without contacting the cell.
  SessionStatus status() const;
  // Calls `tell` with the current status, and again whenever the state changes. kEnded is the last notification.
  [[nodiscard]] Subscription FollowState(std::function<void(const SessionStatus&)> tell);
  // Returns the token that a later run of this program can pass as Options::takes_over.
  std::string token() const;
  // Returns the session's id as `bramah sessions list` prints it: 16 hexadecimal digits.
  std::string id() const;
  // Returns the id that distinguishes the cell from others of the same name, as `bramah status` prints it: 16 hexadecimal
  // digits.
  std::string cell_id() const;

  // Acquires the lock on `path`, creating the file if it is missing. Waiters are served in order. Returns kDeadlineExceeded, and
  // holds nothing, if the lock is not granted in time; Pending::Cancel ends the wait earlier. Locks are not re-entrant: a
  // session waits for its own lock as for any other.
  absl::StatusOr<Lock> Acquire(std::string_view path, const LockOptions& options = {});
  Pending<Lock> AcquireAsync(std::string_view path, const LockOptions& options = {});

  // Reads a file. Returns kNotFound if it does not exist. A read adds no log entry, and sees the changes that this session
  // started before it.
  absl::StatusOr<File> Read(std::string_view path, const ReadOptions& options = {});
  Pending<File> ReadAsync(std::string_view path, const ReadOptions& options = {});
  // Returns a node's metadata, or kNotFound if it does not exist.
  absl::StatusOr<Stat> GetStat(std::string_view path, const ReadOptions& options = {});
  Pending<Stat> GetStatAsync(std::string_view path, const ReadOptions& options = {});
  // Lists a directory, sorted by name. Returns kNotFound if it does not exist, and kFailedPrecondition for a file. A directory
  // with thousands of children is read in pages, and may change between them.
  absl::StatusOr<std::vector<Entry>> List(std::string_view path, const ReadOptions& options = {});
  Pending<std::vector<Entry>> ListAsync(std::string_view path, const ReadOptions& options = {});
  // Replaces a file's contents, creating the file if it is missing. Returns the new generation. Fails
  // with kNotFound if the directory is missing, and with kInvalidArgument if `contents` exceed 256 KiB.
  absl::StatusOr<uint64_t> Write(std::string_view path, std::string_view contents, const WriteOptions& options = {});
  Pending<uint64_t> WriteAsync(std::string_view path, std::string_view contents, const WriteOptions& options = {});
  // Atomically adds `delta` to the decimal integer in a file and returns the sum. A missing file is created and starts at 0.
  // Changes nothing and returns kOutOfRange if the sum would be outside `bounds`, or kFailedPrecondition if the contents are not
  // a number. `generation`, if not null, receives the new generation.
  absl::StatusOr<int64_t> Add(std::string_view path, int64_t delta, const Bounds& bounds = {}, uint64_t* generation = nullptr);
  Pending<int64_t> AddAsync(std::string_view path, int64_t delta, const Bounds& bounds = {}, uint64_t* generation = nullptr);

  // Watches a file: calls `tell` with its current contents, and again after each change. Changes may be coalesced. kNotFound
  // means that the file does not exist at present. Any other error, such as the end of the session, ends the subscription. A
  // watch does not keep an ephemeral file alive.
  [[nodiscard]] Subscription Follow(std::string_view path, std::function<void(const absl::StatusOr<File>&)> tell);

  // Watches a directory: calls `tell` with its current listing, and again after each change. Use it to track a group whose
  // members have one ephemeral file each. Any error but kNotFound ends the subscription.
  [[nodiscard]] Subscription FollowDirectory(std::string_view path,
                                             std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell);

  // Does the same, but calls `tell` only with the changes since the call before, which suits large directories. The first call
  // adds all children. A missing directory counts as empty, and any error ends the subscription.
  [[nodiscard]] Subscription FollowChanges(std::string_view path,
                                           std::function<void(const absl::StatusOr<DirectoryChanges>&)> tell);

  // Watches an election: calls `tell` with the current leader, and again after each change. There is a leader if the lock is
  // held exclusively and the file has been written since it was granted; otherwise `tell` gets kNotFound. Any other error ends
  // the subscription. Locks are advisory, so allow only candidates to write the file.
  [[nodiscard]] Subscription FollowLeader(std::string_view path, std::function<void(const absl::StatusOr<Leader>&)> tell);

  // Lists the locks at or below `path` whose files this principal may read, sorted by path. A long list is read in pages, and
  // may change between them.
  absl::StatusOr<std::vector<LockInfo>> ListLocks(std::string_view path);
  Pending<std::vector<LockInfo>> ListLocksAsync(std::string_view path);

  // Removes a file or an empty directory. Returns kNotFound if it does not exist, and kFailedPrecondition if it has children or
  // another session holds its lock. If the lock of a removed node was held, even by this session, the path cannot be locked until
  // the holder's lease and lock-delay have passed.
  absl::Status Remove(std::string_view path, const RemoveOptions& options = {});
  Pending<void> RemoveAsync(std::string_view path, const RemoveOptions& options = {});
  // Removes a file if it has this generation. Returns kAborted if it has another.
  absl::Status RemoveIf(std::string_view path, uint64_t generation, const RemoveOptions& options = {});
  Pending<void> RemoveIfAsync(std::string_view path, uint64_t generation, const RemoveOptions& options = {});

  // Checks a sequencer from Lock::Sequencer [Chubby §2.4]. Returns OK if the lock is still held as it states,
  // kFailedPrecondition if not, and kInvalidArgument if the sequencer is malformed or forged.
  absl::Status Check(std::string_view sequencer);
  Pending<void> CheckAsync(std::string_view sequencer);

  // Ends the session, releasing its locks, and waits for the cell to confirm. `timeout` defaults to Options::timeout. If a
  // lock that was abandoned must still stay unavailable, this abandons the session instead, and so does the destructor.
  absl::Status Close(std::optional<absl::Duration> timeout = {});
  Pending<void> CloseAsync(std::optional<absl::Duration> timeout = {});
  // Stops renewing the session without notifying the cell, as if this process had been killed. Its locks become free after the
  // lease and their lock-delay. Use it after losing a lock, while requests sent under that lock may still be in flight. All
  // later calls fail.
  void Abandon();

 private:
  friend struct Internal;
  explicit Session(std::shared_ptr<SessionLink> link);
  std::shared_ptr<SessionLink> link_;  // Null after a move.
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_CLIENT_H_
