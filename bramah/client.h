// The client library of Bramah: locks, small files and sessions for C++ programs.
//
//   absl::StatusOr<bramah::Session> session = bramah::Session::Open({.endpoints = {"127.0.0.1:7000"}});
//   if (!session.ok()) return session.status();
//   absl::StatusOr<bramah::Lock> lock = session->Acquire("/ls/local/nightly-report");
//   if (!lock.ok()) return lock.status();
//   while (lock->held() && !report.done()) report.WriteNext(lock->fence());
//
// Threads: any thread may use any object at any time, as long as none destroys or moves it meanwhile. Calls block the thread that
// makes them, never for longer than their timeout; those that end in Async do not, see bramah/pending.h.
//
// Callbacks run on Options::executor. Without one they run on the library's own thread and must not block it.
//
// Paths are /ls/<cell>/name/name, as for the `bramah` command; /ls/local is whatever cell the endpoints belong to. A path of
// another cell is refused with kInvalidArgument (`wrong_cell`); bramah/cells.h uses several by name.
//
// Every object belongs to one session and one process. In the child of a fork, what the parent had is ended: its calls fail and
// its locks are not held. The child may open sessions of its own.
//
// Results: a status tells cause and remedy in one line; bramah/explanation.h takes it apart. kDeadlineExceeded and kUnavailable
// mean of a change that it may still have taken place, or may yet do so.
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

class SessionLink;  // what a session and all that came of it share
struct Holding;
struct Subscriber;
struct Internal;    // the library's own way to these

struct Options {
  std::vector<std::string> endpoints = {};     // host:port of replicas of one cell; none: those of $BRAMAH_ENDPOINTS
  std::string principal = {};                  // who the program says it is, for ACLs; unused with `tls`
  std::string tls = {};                        // a directory of `bramah cert principal`, which proves it; empty: $BRAMAH_TLS
  absl::Duration timeout = absl::Seconds(10);  // of every call that does not say otherwise
  absl::Duration total_timeout = absl::InfiniteDuration();  // of all calls together, from Open on: for who must have done by then
  std::optional<absl::Duration> open_timeout = {};  // of Open, if another; absl::InfiniteDuration() waits for a cell that is down
  bool cache = false;                          // keep what was read for as long as it is true; for who reads the same again and again
  // The token of a session that an earlier life of this program had, and kept in a file, say. That session ends first, with its
  // locks: when its lease has run out, or at once if that process is surely gone.
  std::string takes_over = {};
  bool former_is_gone = false;
  std::string cell = {};    // its name: endpoints of other cells are passed over. Empty: whatever cell the endpoints belong to
  bool only_stale = false;  // opens no session: stale reads work without a master then, and nothing else does
  // The length of the session's lease, from 2 s to 60 s; none: the cell's, 12 s by default. The locks of a process that dies are
  // free after it. A short one costs the cell more messages, and tolerates only shorter pauses and outages.
  std::optional<absl::Duration> lease = {};
  // Runs all callbacks and coroutines of the session, which may then make blocking calls. Those of one Subscription, Handle or
  // Lock run one at a time and in order. It has to accept work for as long as anything that came of the session lives.
  Executor executor = {};
  // host:port of the cell's proxies (`bramah proxy`), which are tried before `endpoints`. If both are empty: $BRAMAH_PROXIES.
  std::vector<std::string> proxies = {};
  std::string cell_id = {};  // as Session::cell_id: another cell of the same name is refused (`wrong_cell`). Empty: any
};

enum class SessionState {
  kActive,    // what it holds, it holds
  kJeopardy,  // no master answers: nothing is certain, and calls wait; it may come back within a minute [Chubby §2.8]
  kEnded,     // for ever, with all locks
};

struct SessionStatus {
  SessionState state = SessionState::kEnded;
  absl::Duration left = absl::ZeroDuration();  // kActive: so long at least; kJeopardy: then it has ended, if no master answers
  std::string why = {};                        // kJeopardy, kEnded: cause and remedy in one line
  bool late = false;                           // kActive: the cell should have been heard of by now. It still can be in time
  absl::Duration lease = absl::ZeroDuration();  // kActive: the longest that it was granted
};

struct LockOptions {
  bool shared = false;                              // with others that share it
  // So many may have it at a time: a semaphore. The first to ask decides; others get `other_permits` if they name another number.
  // 0: one, or through a Handle whatever number the lock has.
  uint32_t permits = 0;
  absl::Duration lock_delay = absl::ZeroDuration();  // nobody gets it for so long after this process was lost; a minute at most
  std::optional<absl::Duration> timeout = {};       // zero: only if it is free now. absl::InfiniteDuration() waits for ever
  bool ephemeral = false;  // a file that this makes is removed when nobody holds its lock, waits for it or has it open
  bool parents = false;    // missing directories above the file are made
};

// A lock that was acquired. Released when this object goes, or is assigned to.
class Lock {
 public:
  Lock(Lock&&) noexcept;
  Lock& operator=(Lock&&) noexcept;
  ~Lock();

  // Whether this process surely has it now. Once false, always false, unless the session was only in jeopardy.
  bool held() const;
  // For how long it surely has it if nothing is heard from the cell any more. Work that takes longer has to ask again. No other
  // session gets the lock within that time, not even by removing its file.
  absl::Duration certain_for() const;
  // Rises with every holder: whatever the lock protects can refuse who comes with a smaller one [Chubby §2.4].
  uint64_t fence() const;
  // Calls `tell` once: as soon as the lock is certain for no longer than `before`, which includes that it is lost. In a session that goes
  // well it is certain for five seconds and more, or for about 7/8 of a shorter Options::lease. Not after Release or ~Lock.
  void WarnBefore(absl::Duration before, std::function<void()> tell);
  // Which of the permits it is, from 0; the fence rises with every holder of that one.
  uint32_t permit() const;
  // Writes into the file whose lock it is, which nobody can do for a former holder: an address where the leader is found, say.
  absl::Status Write(std::string_view contents);
  Pending<void> WriteAsync(std::string_view contents);
  // What shows a server that this process acts for the holder, and of which lock [Chubby §2.4]: see Session::Check.
  absl::StatusOr<std::string> Sequencer();
  Pending<std::string> SequencerAsync();

  // Gives it back, and tells whether that arrived. kFailedPrecondition if it was lost before.
  absl::Status Release();
  Pending<void> ReleaseAsync();

 private:
  friend struct Internal;
  explicit Lock(std::shared_ptr<Holding> holding);
  std::shared_ptr<Holding> holding_;  // null: moved away
};

struct File {
  std::string contents;
  uint64_t generation = 0;  // rises with every write
  uint64_t checksum = 0;    // XXH3-64 of the contents
};

struct ReadOptions {
  bool stale = false;  // by any replica, at once: perhaps not the latest, but never older than what this session has seen
  // If not null: set to how many changes of the cell the answer to a stale read knows. It is there before the result is.
  uint64_t* as_of = nullptr;
};

// Whose names are in which file of /acl decides who may read, write, and change these names. Empty: as the directory has it.
struct Acl {
  std::string read = {};
  std::string write = {};
  std::string change = {};
};

// What is known of a file or directory beside its contents.
struct Stat {
  bool directory = false;
  bool ephemeral = false;      // gone when nobody has it open
  uint64_t size = 0;           // of the contents, in bytes
  uint64_t generation = 0;     // of the contents
  uint64_t instance = 0;       // another one if it is removed and made again
  uint64_t children = 0;       // of a directory
  uint32_t lock_holders = 0;
  uint32_t lock_waiters = 0;
  absl::Time changed = {};     // the contents, by a clock of the cell
  Acl acl = {};
  uint64_t acl_generation = 0;
  uint64_t checksum = 0;         // XXH3-64 of the contents
  bool lock_shared = false;      // by those who hold it now
  uint64_t fence = 0;            // of who got the lock last
  uint32_t permits = 1;          // of the lock
  bool both = false;             // a directory that has contents, too
  uint64_t owner = 0;            // the session that it goes with; 0: none
  // Positions in the order of all changes of the cell:
  uint64_t written_at = 0;           // the contents
  uint64_t children_changed_at = 0;  // a child of a directory was made, removed or written
  uint64_t children_made = 0;        // how many a directory ever had
};

// What a directory says of a child.
struct Entry {
  std::string name;
  bool directory = false;
  bool ephemeral = false;
  uint64_t size = 0;
  uint64_t generation = 0;
  uint64_t instance = 0;  // as in Stat
};

struct Bounds {
  int64_t least = INT64_MIN;
  int64_t most = INT64_MAX;
};

struct WriteOptions {
  std::optional<uint64_t> generation = {};  // only if the file is of this generation: kAborted otherwise. A new file is made without
  bool parents = false;                     // Session::Write: missing directories above a new file are made
};

// The holder of a lock, as it published itself with Lead or Lock::Write.
struct Leader {
  std::string address;
  uint64_t fence = 0;
};

// A session that holds a lock or waits for it.
struct LockParty {
  std::string session;    // as Session::id
  std::string principal;
  bool shared = false;
  uint64_t fence = 0;     // of a holder
  uint32_t permit = 0;    // of a holder
  std::optional<absl::Duration> age = {};  // since it got the lock or began to wait; none: that was before an upgrade of the cell
  std::string address = {};                // of its client; only operators and its own principal are told
  uint64_t process_id = 0;                 // likewise
};

// A lock that is held, waited for or delayed.
struct LockInfo {
  std::string path;
  uint32_t permits = 0;  // 0: its file is gone
  uint32_t holder_count = 0;
  uint32_t waiter_count = 0;
  std::vector<LockParty> holders = {};          // the first 100
  std::vector<LockParty> waiters = {};          // the first 100, in the order of the queue
  absl::Duration delay = absl::ZeroDuration();  // what is left of its lock-delay
};

// While it lives, a program is told of a file or directory; see Session::Follow.
class Subscription {
 public:
  Subscription(Subscription&&) noexcept;
  Subscription& operator=(Subscription&&) noexcept;
  // No callback begins after this has returned. It waits for one that runs on another thread, but for a second at most.
  ~Subscription();

 private:
  friend struct Internal;
  explicit Subscription(std::shared_ptr<Subscriber> subscriber);
  std::shared_ptr<Subscriber> subscriber_;  // null: moved away
};

// A session with a cell. Ends when this object goes or is assigned to, and with it all locks. What came of it may live longer:
// calls that are under way end with kAborted then, and later ones fail with kFailedPrecondition.
//
// More than these calls can do by path, bramah/handle.h does with what is open; several changes at once: bramah/batch.h; what
// many programs would write with both: bramah/recipes.h. A service that has to outlive its session uses bramah/session_keeper.h.
class Session {
 public:
  // kUnavailable or kDeadlineExceeded if no master answers, kInvalidArgument for options that make no sense,
  // kResourceExhausted without descriptors or threads, kUnimplemented for a lease that the cell cannot grant before an upgrade.
  static absl::StatusOr<Session> Open(const Options& options = {});
  static Pending<Session> OpenAsync(const Options& options = Defaults<Options>());
  Session(Session&&) noexcept;
  Session& operator=(Session&&) noexcept;
  ~Session();

  SessionState state() const;
  SessionStatus status() const;
  // Tells the status now, and again whenever the state is another one. kEnded is the last word.
  [[nodiscard]] Subscription FollowState(std::function<void(const SessionStatus&)> tell);
  // For Options::takes_over.
  std::string token() const;
  // As `bramah sessions list` has it: 16 hexadecimal digits.
  std::string id() const;
  // What tells its cell from others of the same name, as `bramah status` has it: 16 hexadecimal digits.
  std::string cell_id() const;

  // Waits for its turn. Makes the file if there is none. kDeadlineExceeded: others had it all the time, and nothing is held.
  // Pending::Cancel ends the wait earlier. Locks are not re-entrant: a session waits for its own like any other.
  absl::StatusOr<Lock> Acquire(std::string_view path, const LockOptions& options = {});
  Pending<Lock> AcquireAsync(std::string_view path, const LockOptions& options = {});

  // kNotFound if there is no such file. Reads take no log entry, and see what this session has begun to change before.
  absl::StatusOr<File> Read(std::string_view path, const ReadOptions& options = {});
  Pending<File> ReadAsync(std::string_view path, const ReadOptions& options = {});
  absl::StatusOr<Stat> GetStat(std::string_view path, const ReadOptions& options = {});
  Pending<Stat> GetStatAsync(std::string_view path, const ReadOptions& options = {});
  // In order of names. One of thousands is read in pieces, between which it may change.
  absl::StatusOr<std::vector<Entry>> List(std::string_view path, const ReadOptions& options = {});
  Pending<std::vector<Entry>> ListAsync(std::string_view path, const ReadOptions& options = {});
  // Returns the new generation, which is 1 if it made the file.
  absl::StatusOr<uint64_t> Write(std::string_view path, std::string_view contents, const WriteOptions& options = {});
  Pending<uint64_t> WriteAsync(std::string_view path, std::string_view contents, const WriteOptions& options = {});
  // Adds to the decimal number in a file, and returns what it is then; a new one begins with 0. kOutOfRange, and nothing is changed, if
  // it would leave its bounds, however many programs add at a time. `generation`: set to the new one, if not null.
  absl::StatusOr<int64_t> Add(std::string_view path, int64_t delta, const Bounds& bounds = {}, uint64_t* generation = nullptr);
  Pending<int64_t> AddAsync(std::string_view path, int64_t delta, const Bounds& bounds = {}, uint64_t* generation = nullptr);

  // Tells what is in the file now, and again after every change, of which several may be told as one. kNotFound: there is none now. Any
  // other status is the last word, as when the session ends. Following does not keep an ephemeral file. Like a Handle it keeps
  // its right to read when the ACL changes.
  Subscription Follow(std::string_view path, std::function<void(const absl::StatusOr<File>&)> tell);

  // The same of a directory and its children: who is there, if each member has an ephemeral file in it.
  Subscription FollowDirectory(std::string_view path, std::function<void(const absl::StatusOr<std::vector<Entry>>&)> tell);

  // The same of the leader: the lock is held exclusively, and the file has been written since it was granted. kNotFound: there is
  // none now. Locks are advisory, so let only candidates write the file.
  [[nodiscard]] Subscription FollowLeader(std::string_view path, std::function<void(const absl::StatusOr<Leader>&)> tell);

  // The locks at or below `path` whose files this principal may read, in order of their paths. Many are read in pieces, between
  // which they may change. kUnimplemented before all replicas are upgraded.
  absl::StatusOr<std::vector<LockInfo>> ListLocks(std::string_view path);
  Pending<std::vector<LockInfo>> ListLocksAsync(std::string_view path);

  // Of a file, or of a directory without children. If another session holds its lock, the name cannot be locked until the lease
  // of that one has passed, and its lock-delay.
  absl::Status Remove(std::string_view path);
  Pending<void> RemoveAsync(std::string_view path);
  // Only if the file is of this generation: kAborted otherwise.
  absl::Status RemoveIf(std::string_view path, uint64_t generation);
  Pending<void> RemoveIfAsync(std::string_view path, uint64_t generation);

  // Of whoever showed a sequencer: OK if the lock is still held as it says. kFailedPrecondition: no longer. kInvalidArgument: it is none.
  absl::Status Check(std::string_view sequencer);
  Pending<void> CheckAsync(std::string_view sequencer);

  // Ends it and tells whether that arrived.
  absl::Status Close(std::optional<absl::Duration> timeout = {});
  Pending<void> CloseAsync(std::optional<absl::Duration> timeout = {});
  // Leaves it to its lease instead, as if this process had been killed: for who has lost a lock, while what was done under it may
  // not have arrived yet. Its locks are free when their lock-delay is over. Calls fail from now on.
  void Abandon();

 private:
  friend struct Internal;
  explicit Session(std::shared_ptr<SessionLink> link);
  std::shared_ptr<SessionLink> link_;  // null: moved away
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_CLIENT_H_
