// Handles: the handles that the application has, and what the library knows of each.
//
// Ids are never used twice, so every handle of a session that has ended is known as such for ever [C-61].
#ifndef BRAMAH_CORE_CLIENT_CALLS_HANDLES_H_
#define BRAMAH_CORE_CLIENT_CALLS_HANDLES_H_

#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "absl/container/btree_map.h"
#include "core/base/box.h"
#include "core/base/ids.h"
#include "core/client/calls/id_index.h"
#include "core/wire/wire.pb.h"

namespace bramah::client {

// What an Acquire got.
struct Grant {
  Position generation;
  uint32_t permit = 0;
  std::string sequencer = {};  // empty: the master has not told it
};

struct Handle {
  std::string path;
  bool open = false;       // Open was answered
  Position instance;       // if open
  uint64_t hold_id = 0;    // its HoldId, once its Open is issued
  uint64_t upsets = 0;     // Handles::upsets at that time
  uint64_t check_digits = 0;  // if open; sent along with every call
  bool reads = false;      // a read through it succeeded
  bool deleted = false;    // its node is gone by its own Delete: what was granted before went with it
  bool revoked = false;    // its node is gone, or about to go, by another Delete: no lock of it is believed any more
  bool poisoned = false;   // it is gone at the master; here it stays until it is closed
  bool look_again = false;  // the answer of a look is of no use while a change of our own is under way
  std::string sequencer;   // sent along with every call but those that only give something up
  uint64_t issued = 0;     // id of the call that is under way; 0: none
  RequestSeq hold;         // of the Acquire by which it holds its lock; stays after a failed Delete, which ends the belief only
  bool keeps_lock = false;  // a Release need not reach the master [C-49]
  bool lock_wanted = false;  // somebody asked for the lock since the latest Acquire was sent
  v1::LockMode granted_mode = v1::FREE;  // of `hold`
  Grant granted;            // of `hold`
  bool lock_kept = false;   // the library has the lock, which the application has released or has yet to acquire
  uint32_t open_flags = 0;  // what was asked for, but for creation
  int64_t lock_delay_ns = 0;
  bool may_be_kept = false;  // when it is closed [C-48]
  uint64_t known_since = 0;  // Cache::Since of its Open; 0: that is not kept
};

// The handle that was found last, for whoever looks for it again. A copy of it knows none.
class LatestFound {
 public:
  LatestFound() = default;
  LatestFound(const LatestFound&) {}
  LatestFound& operator=(const LatestFound& other) {
    if (this != &other) Forget();
    return *this;
  }

  void Forget() { handle_ = nullptr; }
  void Note(HandleId id, Handle* handle) {
    id_ = id;
    handle_ = handle;
  }
  Handle* Get(HandleId id) const { return id_ == id ? handle_ : nullptr; }

 private:
  HandleId id_;
  Handle* handle_ = nullptr;
};

class Handles {
 public:
  // By the id that the application knows. Boxes keep the nodes of the tree small, and each handle in its place.
  using Map = absl::btree_map<HandleId, Box<Handle>>;

  // A new one, for an Open that is about to be asked for.
  Map::iterator Add();
  // Its Open is issued, or has succeeded. REQUIRES: it exists and is not open.
  void Opening(HandleId id, uint64_t hold_id);
  void Opened(HandleId id, Position instance);
  // One that was closed, for another use by the id `id`.
  Handle& Reopen(HandleId id, Handle handle);
  // None: there is no such handle.
  Handle* Find(HandleId id);
  const Handle* Find(HandleId id) const;
  void Erase(HandleId id);
  void Clear();
  // The session is over; so are all handles that it ever had.
  void End();

  // Whether the handle belongs to a session that is over.
  bool IsOver(HandleId id) const;
  // OK: it can be used; else what a call through it is answered.
  v1::Code Judge(HandleId id) const;
  // What the application calls the handle that the master knows by this id; none: there is none.
  HandleId NameOf(HandleId at_master) const;
  // The handles with this instance or HoldId, in ascending order.
  std::vector<HandleId> OfNode(Position instance) const;
  std::vector<HandleId> OfHold(uint64_t hold_id) const;

  // The node of this instance was deleted, or may have been.
  void RevokeAll(Position instance);
  // Counts the times at which holds may have ended without a word of the master. It is not known whether that concerns a handle
  // whose Open is unanswered. RevokeAll is such a time.
  uint64_t upsets() const { return upsets_; }
  void Upset() { ++upsets_; }
  // Those of `among` that wait for call `from` wait for call `to` from now on, or, if it is 0, for none; returns which.
  std::vector<HandleId> PassIssued(std::vector<HandleId> among, uint64_t from, uint64_t to);

  // Whether such a handle holds its lock is not known before a look is answered.
  const std::set<HandleId>& doubted() const { return doubted_; }
  void Doubt(HandleId id) { doubted_.insert(id); }
  // Returns whether it was doubted.
  bool EndDoubt(HandleId id) { return doubted_.erase(id) > 0; }

  bool empty() const { return by_id_.empty(); }
  const Map& all() const { return by_id_; }
  Map::iterator begin() { return by_id_.begin(); }
  Map::iterator end() { return by_id_.end(); }

 private:
  Map by_id_;
  IdIndex by_instance_;
  IdIndex by_hold_id_;
  IdIndex reopened_;  // by the id at the master
  std::set<HandleId> doubted_;
  LatestFound latest_;
  uint64_t upsets_ = 0;
  uint64_t last_ = 0;
  uint64_t over_ = 0;  // ids up to here belong to sessions that are over
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_HANDLES_H_
