// CallTable: a client's unfinished calls in the order of their ids, indexed by handle and by node, and counted by stage.
#ifndef BRAMAH_CORE_CLIENT_CALLS_CALL_TABLE_H_
#define BRAMAH_CORE_CLIENT_CALLS_CALL_TABLE_H_

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/base/spare_nodes.h"
#include "core/base/time.h"
#include "core/client/calls/handles.h"
#include "core/client/calls/id_index.h"
#include "core/client/calls/listing.h"
#include "core/wire/wire.pb.h"

namespace bramah::client {

// Unanswered calls a client may have, beside those that always succeed and one Release of each handle.
inline constexpr size_t kCallsMax = 512;

// The handles that the parts of a Batch name, sorted and distinct. Empty for any other command.
std::vector<HandleId> HandlesOfParts(const v1::Command& command);

class CallTable {
 public:
  enum class Stage : uint8_t {
    kBlocked,  // not issued: the session is not active, or another call of the handle is
    kIssued,   // sent until answered
    kQueued,   // an Acquire that waits for its lock at the master; repeated with a new stream or epoch until answered there
    kGranted,  // an Acquire that was granted in jeopardy or during a Delete, told when the session is active and the Delete over
  };
  // Of the latest copy of a request.
  struct Flight {
    Time sent_at = 0;
    uint64_t inquiries = 0;  // that were made before
    uint64_t bytes = 0;      // that it takes of the window
    bool limited = false;    // as in ByteWindow
  };
  struct CallState {
    CallId call;
    bool told = false;  // the application has its answer; only the master has still to know
    bool sent = false;
    Flight flight;
    Grant grant;                     // kGranted
    bool keep = true;                // the answer may go into the cache ...
    uint64_t cache_generation = 0;   // ... if that was not emptied since the question was sent
    bool may_delete = false;         // CLOSE, POISON: it has given up a Delete, which the cell may still apply before it
    std::string left;                // CLOSE, POISON: the path of the handle
    std::vector<HandleId> delayed;   // CLOSE, POISON: other handles of the Batches that it gave up, which wait for it
    std::optional<Listing> listing;  // READ_DIR: the names so far, once there was an answer

    // While the call is in a table, only the table changes these.
    uint64_t first_id = 0;  // before any Renumber
    Stage stage = Stage::kBlocked;
    bool confirmed = false;  // kQueued: the master said so since it was last repeated; if not, it may be granted already
    bool look = false;       // a GET_STAT of the library's own; `told` from the start
    Position instance;       // of its handle, as far as known when it was issued

    // Whether the master owes an answer to what was sent last.
    bool unanswered() const { return stage == Stage::kIssued || (stage == Stage::kQueued && !confirmed); }
  };
  struct Pending : CallState {
    v1::Command command;  // its handles do not change
  };
  using Map = std::map<uint64_t, Pending>;

  // Adds a call, after `fill` has assigned its whole command and any other fields. REQUIRES: `id` is above all others.
  template <class Fill>
  Map::iterator Add(uint64_t id, const Fill& fill) {
    Pending& pending = spare_.Append(calls_, id);
    static_cast<CallState&>(pending) = {};
    fill(pending);
    pending.first_id = id;
    Index(id, pending);
    return std::prev(calls_.end());
  }
  // Gives the call a new id. REQUIRES: as for Add.
  Map::iterator Renumber(Map::iterator at, uint64_t id);
  void Erase(Map::iterator at);
  void SetStage(Pending& pending, Stage stage, bool confirmed = false);
  void SetInstance(Map::iterator at, Position instance);
  void SetLook(Pending& pending);

  Map::iterator begin() { return calls_.begin(); }
  Map::iterator end() { return calls_.end(); }
  Map::iterator find(uint64_t id) { return calls_.find(id); }
  Map::iterator upper_bound(uint64_t id) { return calls_.upper_bound(id); }
  const Map& all() const { return calls_; }
  bool empty() const { return calls_.empty(); }
  size_t count(Stage stage) const { return in_stage_[static_cast<size_t>(stage)]; }
  bool any_unanswered() const { return unanswered_ > 0; }
  bool any_look() const { return looks_ > 0; }
  // Whether a call is of a kind that no proxy relays.
  bool any_needs_replica() const { return unrelayed_ > 0; }

  // The id of the first call that `accepts`, among those that use the handle (Batches too) or were issued on the node; else 0.
  template <class Accepts>
  uint64_t FindOn(HandleId handle, const Accepts& accepts) const {
    return by_handle_.FindIf(handle.value(), [&](uint64_t id) { return accepts(calls_.at(id)); });
  }
  template <class Accepts>
  uint64_t FindOn(Position instance, const Accepts& accepts) const {
    return by_instance_.FindIf(instance.value(), [&](uint64_t id) { return accepts(calls_.at(id)); });
  }
  // Passes an iterator of each such call to `visit`, which may add and erase calls.
  template <class Visit>
  void ForEachOn(HandleId handle, const Visit& visit) {
    by_handle_.ForEach(handle.value(), [&](uint64_t id) { visit(calls_.find(id)); });
  }
  template <class Visit>
  void ForEachOn(Position instance, const Visit& visit) {
    by_instance_.ForEach(instance.value(), [&](uint64_t id) { visit(calls_.find(id)); });
  }

 private:
  void Index(uint64_t id, const Pending& pending);
  void Unindex(uint64_t id, const Pending& pending);
  void Count(const Pending& pending, int sign);

  Map calls_;
  SpareNodes<Map, kCallsMax> spare_;
  IdIndex by_handle_;
  IdIndex by_instance_;
  std::array<int, 4> in_stage_ = {};
  int unanswered_ = 0;
  int unrelayed_ = 0;
  int looks_ = 0;
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_CALLS_CALL_TABLE_H_
