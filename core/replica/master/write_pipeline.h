// WritePipeline: the commands of one mastership, from their arrival until their entries are applied. It bounds their number and
// size, recognizes retransmissions, and releases held commands in the order of their arrival [D-19].
//
//   Admit -> [Defer -> SetDiskShare] -> [Hold -> Retry] -> Proposed -> TakeApplied -> End
//
// Deferred commands wait for their turn at the log, and cost nothing meanwhile. Held ones are looked at by each Retry.
// A command that has to be checked again goes from TakeApplied back to Hold or Proposed. The master's own commands have no
// session and are tracked only while they are held. The master decides when a command is ready: the pipeline knows neither caches
// nor Raft.
#ifndef BRAMAH_CORE_REPLICA_MASTER_WRITE_PIPELINE_H_
#define BRAMAH_CORE_REPLICA_MASTER_WRITE_PIPELINE_H_

#include <cstdint>
#include <deque>
#include <optional>
#include <utility>

#include "absl/container/btree_map.h"
#include "absl/functional/function_ref.h"
#include "core/api/cache.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/replica/config.h"
#include "core/replica/master/entry_size.h"
#include "core/replica/master/turns.h"
#include "core/replica/master/write_shares.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

class WritePipeline {
 public:
  // A command that was proposed and not yet applied, and where its answer goes.
  struct Pending {
    ConnId conn;
    uint64_t id = 0;
    SessionId session;
    RequestSeq seq;
    Time received = 0;
    uint64_t bytes = 0;
    uint64_t growth = 0;  // about what it adds to the state; its nodes count only if the volume is nearly full
  };
  // A command that is not proposed yet: the master does not serve, somebody may still keep what it touches, its entry would be
  // too large, or it is patient.
  struct Held {
    Pending from;  // no connection: the master itself
    v1::Command command;
    bool prepared = false;  // what it touches was made uncachable, and whoever keeps it was told
    bool patient = false;   // an Acquire that would only queue: it goes with the next command [D-71]
    Touches touches;
    Time since = 0;      // when it was prepared
    uint64_t bytes = 0;  // prepared: that its entry takes at most
    size_t blocker = 0;  // as in CacheTable::Cached
  };
  // Where the response to a command goes: to its latest copy.
  struct Address {
    ConnId conn;
    uint64_t id = 0;
  };
  using Addresses = absl::btree_map<std::pair<SessionId, RequestSeq>, Address>;

  // For how long a patient command waits for another one when nothing is in flight.
  static constexpr Duration kPatience = kMillisecond;

  // `config` outlives it.
  explicit WritePipeline(const ServerConfig* config)
      : config_(config), shares_(config->writes_per_session_max, config->writes_bytes_max) {}

  // Returns a client's command, to be deferred, held or proposed before the next call. Returns null if there is no room, or if a
  // copy is in flight, whose response then goes to `from`. REQUIRES: `from` has a session.
  Held* Admit(const Pending& from, const v1::Command& command);
  // Takes an admitted command, and returns true, if it has to wait for its turn. A later SetDiskShare holds it.
  bool Defer(Held& write);
  // Queues a command that cannot be proposed yet.
  void Hold(Held&& write);
  // Records that the command is entry `index`. REQUIRES: no other pending command is.
  void Proposed(const Pending& from, LogIndex index);
  // Removes and returns the client's command at `index`, if there is one. It counts as in flight until End.
  std::optional<Pending> TakeApplied(LogIndex index);
  // Releases the share of a command that has its response, and returns it with its latest address. REQUIRES: it is in flight.
  Pending End(Pending pending);

  // The same budget for ZooKeeper's writes, which their service proposes and tracks itself. `session` none: the share of
  // handshakes and of the service's own writes.
  bool HasRoom(SessionId session, uint64_t bytes) const;
  void BeginExternal(SessionId session, uint64_t bytes) {
    ++external_;
    external_bytes_ += bytes;
    shares_.Begin(session, bytes);
  }
  // REQUIRES: BeginExternal was called with the same.
  void EndExternal(SessionId session, uint64_t bytes) {
    --external_;
    external_bytes_ -= bytes;
    shares_.End(session, bytes);
  }

  // Makes a retry due: a held command may have become ready.
  void Wake() { retry_held_ = true; }
  // Records that an entry was applied, after which a patient command may no longer queue.
  void StateChanged() { state_changed_ = true; }
  // Large writes are deferred while those of their port that are on their way to the log take `bytes` [ST-20]. All commands but
  // those that give something up are deferred while their port has `entries` that are not applied [ST-19]. The configuration may
  // lower both. Makes a retry due if some can go on.
  void SetDiskShare(uint64_t bytes, uint64_t entries);
  // Whether a write is deferred because no entry at all is allowed.
  bool DefersForDisk() const { return entries_share_ == 0 && deferred_.size() > 0; }
  bool ExternalWaitsForDisk(uint64_t bytes) const;
  // Whether clients should send less at a time, so that no command has to be dropped [D-129].
  bool crowded() const { return shares_.bytes() > config_->writes_bytes_max / 4; }
  // About what the writes in flight add to the state.
  uint64_t growth() const { return growth_ + external_bytes_; }
  // Returns whether to call Retry now, and updates patient_until(). `creating`: the creation of a session is in flight.
  bool RetryIsDue(Time now, bool creating, absl::FunctionRef<bool(const v1::Command&)> would_queue) {
    return retry_held_ || (patient_ && !StayPatient(now, creating, would_queue));
  }
  // Prepares the held commands that are unprepared or ready, then proposes and removes those that are ready after that. No
  // command stays patient. The callbacks must not call Hold or Retry.
  void Retry(absl::FunctionRef<void(Held&)> prepare, absl::FunctionRef<bool(Held&)> ready,
             absl::FunctionRef<void(Held&)> propose);

  bool InFlight(SessionId session, RequestSeq seq) const { return in_flight_.contains({session, seq}); }
  // Adds the ids of the session's commands whose responses go to `conn`.
  void ListWaiting(SessionId session, ConnId conn, v1::Ping& list) const;
  // Returns whether the command's entry fits into a frame.
  static bool Fits(const Held& write) { return write.bytes <= kEntryBytesMax; }
  // Returns since when the oldest command has waited for caches; kNever if none does.
  Time HeldSince() const;
  bool has_patient() const { return patient_; }
  // When patient commands stop waiting; kNever if there are none, or other commands are in flight.
  Time patient_until() const { return patient_until_; }
  const std::deque<Held>& held() const { return held_; }
  // Of all clients' commands, from Admit to End.
  const Addresses& in_flight() const { return in_flight_; }

 private:
  // Whether no more bytes of large writes may go to the log, after `coming` of one that is admitted.
  bool IsDiskTaken(uint64_t coming = 0) const {
    return shares_.bytes() - coming - deferred_bytes_ - external_bytes_ >= disk_share_;
  }
  // Returns whether the patient commands go on waiting. REQUIRES: there are some.
  bool StayPatient(Time now, bool creating, absl::FunctionRef<bool(const v1::Command&)> would_queue);

  const ServerConfig* config_;
  Held arrived_;           // the latest command of a client; reused, because filling costs less than constructing
  std::deque<Held> held_;  // in order of arrival
  bool retry_held_ = false;
  bool patient_ = false;  // some of held_ are
  Time patient_until_ = kNever;
  bool state_changed_ = false;  // since the patient commands were last checked
  uint64_t disk_share_ = UINT64_MAX;
  uint64_t entries_share_ = UINT64_MAX;
  WriteShares shares_;  // of clients' commands that are deferred, held, pending or external
  uint64_t external_ = 0;
  uint64_t external_bytes_ = 0;
  uint64_t deferred_bytes_ = 0;
  Turns<Held> deferred_;
  bool large_went_ = false;  // The latest of them that went on was large, so a small one is next.
  uint64_t growth_ = 0;
  absl::btree_map<LogIndex, Pending> pending_;
  Addresses in_flight_;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_WRITE_PIPELINE_H_
