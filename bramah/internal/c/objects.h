// The sessions, keepers, locks, members and watches of the C interface. Each wraps an object of the C++ library, and belongs to
// the call that created it. No destructor waits for the cell, because bramah_call_free must not block.
#ifndef BRAMAH_BRAMAH_INTERNAL_C_OBJECTS_H_
#define BRAMAH_BRAMAH_INTERNAL_C_OBJECTS_H_

#include <atomic>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "bramah/internal/c/call.h"
#include "bramah/internal/client/recipes/directory_view.h"
#include "bramah/internal/client/session_link.h"
#include "bramah/session_keeper.h"

namespace bramah::c {

// The latest value of a watch, and the calls that wait for a newer one. A LatestValue is thread-safe.
class LatestValue {
 public:
  // Replaces the value, gives it the next version, and ends the calls that wait for it. Does nothing once a value was `last`.
  void Set(Outcome value, bool last);
  // For a watch of changes. They become the value once the reader has confirmed the one before, by asking for a later version.
  void Add(const DirectoryChanges& changes);
  // Sets a last value, which says that the program has stopped the watch.
  void Stop();
  // Returns a new call that ends with the value as soon as that has a version above `after`, or is the last. The caller owns it.
  bramah_call* Next(uint64_t after);

 private:
  // A call of Next that has not ended.
  struct Reader {
    std::weak_ptr<Call> call;  // Expires when the program frees the call.
    uint64_t after = 0;        // The call waits for a version above this one.
  };

  // The version of the value; 0 before the first. REQUIRES: `mutex_` is held.
  uint64_t version() const { return value_ == nullptr ? 0 : value_->version; }
  // Ends the calls for which the value is new, and forgets them and the freed ones. REQUIRES: `mutex_` is held.
  void ServeReaders();

  std::mutex mutex_;                      // Guards the fields below.
  std::shared_ptr<const Outcome> value_;  // Null before the first value.
  std::vector<Reader> readers_;
  uint64_t confirmed_ = 0;                 // The highest version after which a call has asked.
  uint64_t of_changes_ = 0;                // The version of the latest value that has changes.
  std::optional<PendingChanges> changes_;  // Those that are in no value yet.
};

// The end of a session cancels its waits for locks and for changes. Returns an error that names that end if `status` is such a
// cancellation, and `status` otherwise.
absl::Status NameSessionEnd(const SessionLink& link, const absl::Status& status);

}  // namespace bramah::c

// A session. The destructor of Session waits for the cell, so this struct's destructor leaves that to the library's thread.
struct bramah_session : bramah::c::OfProcess {
  bramah_session(std::shared_ptr<bramah::Session> its_session, bool of_keeper)
      : session(std::move(its_session)), kept(of_keeper) {}
  bramah_session(const bramah_session&) = delete;
  ~bramah_session();

  // Returns false once the session has ended. A change that begins after that certainly has no effect.
  bool can_send() const { return session->state() != bramah::SessionState::kEnded; }

  std::shared_ptr<bramah::Session> session;
  const bool kept;  // The session belongs to a keeper, so the destructor does not end it.
};

// A keeper of sessions. Its destructor leaves the waiting for the cell to the library's thread, as that of a session does.
struct bramah_keeper : bramah::c::OfProcess {
  explicit bramah_keeper(bramah::SessionKeeper started) : keeper(std::make_shared<bramah::SessionKeeper>(std::move(started))) {}
  bramah_keeper(const bramah_keeper&) = delete;
  ~bramah_keeper();

  // Registers the value of a watch for StopWatches, or stops it at once if StopWatches has been called.
  void Adopt(const std::shared_ptr<bramah::c::LatestValue>& value);
  // Gives each registered watch its last value. A SessionKeeper that ends does not notify its subscriptions, so their readers
  // would otherwise wait for ever.
  void StopWatches();

  std::shared_ptr<bramah::SessionKeeper> keeper;

 private:
  std::mutex mutex_;                                            // Guards the fields below.
  std::vector<std::weak_ptr<bramah::c::LatestValue>> watches_;  // The values that Adopt has registered.
  bool stopped_ = false;                                        // StopWatches has been called.
};

// A lock that was granted. The destructor releases it.
struct bramah_lock : bramah::c::OfProcess {
  explicit bramah_lock(bramah::Lock acquired) : lock(std::move(acquired)) {}

  bramah::Lock lock;
};

// A member of a group, which its session has registered. The destructor removes its file, unless the program has asked for that
// already.
struct bramah_member : bramah::c::OfProcess {
  explicit bramah_member(bramah::Handle joined) : file(std::move(joined)) {}
  bramah_member(const bramah_member&) = delete;
  ~bramah_member();

  // Lets the session join under this name again. Returns false after the first call.
  bool Unregister();

  bramah::Handle file;  // The member's file in the group's directory.

 private:
  std::atomic<bool> registered_ = true;
};

// A watch: a subscription of the C++ library whose callback stores each value in `latest`.
struct bramah_watch : bramah::c::OfProcess {
  bramah_watch(std::shared_ptr<bramah::c::LatestValue> value, bramah::Subscription subscription)
      : latest(std::move(value)), subscription_(std::move(subscription)) {}
  bramah_watch(const bramah_watch&) = delete;
  ~bramah_watch() { Stop(); }

  // Sets the last value, and ends the subscription. Any thread may call it, any number of times.
  void Stop();

  const std::shared_ptr<bramah::c::LatestValue> latest;

 private:
  std::optional<bramah::Subscription> subscription_;  // Empty after Stop.
  std::atomic<bool> stopped_ = false;                 // Ensures that only one thread resets `subscription_`.
};

#endif  // BRAMAH_BRAMAH_INTERNAL_C_OBJECTS_H_
