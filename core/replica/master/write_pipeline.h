// WritePipeline: the commands of one mastership, from their arrival until their entries are applied. It bounds their number and
// size, recognizes retransmissions, and releases held commands in the order of their arrival [D-19].
//
//   Admit -> [Hold -> Retry] -> Proposed -> TakeApplied -> End
//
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
    uint64_t growth = 0;  // about what it adds to the state, if the volume is nearly full
  };
  // A command that is not proposed yet: the master does not serve, somebody may still keep what it touches, its entry would be
  // too large, it waits for the disk, or it is patient.
  struct Held {
    Pending from;  // no connection: the master itself
    v1::Command command;
    bool prepared = false;  // what it touches was made uncachable, and whoever keeps it was told
    bool patient = false;   // an Acquire that would only queue: it goes with the next command [D-71]
    bool deferred = false;  // it is not prepared until the disk has room for it
    Touches touches;
    Time since = 0;      // when it was prepared
    uint64_t bytes = 0;  // prepared: that its entry takes at most
  };

  // For how long a patient command waits for another one when nothing is in flight.
  static constexpr Duration kPatience = kMillisecond;

  // `config` outlives it.
  explicit WritePipeline(const ServerConfig* config)
      : config_(config), shares_(config->writes_per_session_max, config->writes_bytes_max) {}

  // Returns a client's command, to be held or proposed before the next call. Returns null if there is no room, or if a copy is in
  // flight, whose response then goes to `from`. REQUIRES: `from` has a session.
  Held* Admit(const Pending& from, const v1::Command& command);
  // Queues a command that cannot be proposed yet.
  void Hold(Held&& write);
  // Records that the command is entry `index`. REQUIRES: no other pending command is.
  void Proposed(const Pending& from, LogIndex index);
  // Removes and returns the client's command at `index`, if there is one. It counts as in flight until End.
  std::optional<Pending> TakeApplied(LogIndex index);
  // Releases the share of a command that has its response. REQUIRES: it is in flight.
  void End(const Pending& pending);

  // The same budget for ZooKeeper's writes, which their service proposes and tracks itself. `session` none: the share of
  // handshakes and of the service's own writes. `oldest`: the client awaits no earlier command.
  bool HasRoom(SessionId session, uint64_t bytes, bool oldest = false) const;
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
  // those that give something up are deferred if `bytes` is 0, and while their port has `entries` that are not applied [ST-19].
  // Makes a retry due if some can go on.
  void SetDiskShare(uint64_t bytes, uint64_t entries);
  // Whether a write is deferred because the share is 0.
  bool DefersForDisk() const { return disk_share_ == 0 && deferred_bytes_ > 0; }
  bool ExternalWaitsForDisk() const { return external_bytes_ >= disk_share_ || external_ >= entries_share_; }
  // About what the writes in flight add to the state.
  uint64_t growth() const { return growth_ + external_bytes_; }
  // Returns whether to call Retry now, and updates patient_until(). `creating`: the creation of a session is in flight.
  bool RetryIsDue(Time now, bool creating, absl::FunctionRef<bool(const v1::Command&)> would_queue) {
    return retry_held_ || (patient_ && !StayPatient(now, creating, would_queue));
  }
  // Prepares the held commands that are unprepared or ready, then proposes and removes those that are ready after that. No
  // command stays patient. The callbacks must not call Hold or Retry.
  void Retry(absl::FunctionRef<void(Held&)> prepare, absl::FunctionRef<bool(const Held&)> ready,
             absl::FunctionRef<void(Held&)> propose);

  bool InFlight(SessionId session, RequestSeq seq) const { return in_flight_.contains({session, seq}); }
  // Returns whether the command's entry fits into a frame.
  static bool Fits(const Held& write) { return write.bytes <= kEntryBytesMax; }
  // Returns since when the oldest command has waited for caches; kNever if none does.
  Time HeldSince() const;
  bool has_patient() const { return patient_; }
  // When patient commands stop waiting; kNever if there are none, or other commands are in flight.
  Time patient_until() const { return patient_until_; }
  const std::deque<Held>& held() const { return held_; }
  const absl::btree_map<LogIndex, Pending>& pending() const { return pending_; }

 private:
  Held* FindHeld(SessionId session, RequestSeq seq);
  bool WaitsForDisk(uint64_t bytes) const;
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
  WriteShares shares_;  // of clients' commands that are held, pending or external
  uint64_t external_ = 0;
  uint64_t external_bytes_ = 0;
  uint64_t deferred_bytes_ = 0;
  uint64_t deferred_light_ = 0;  // The number of deferred commands that are not large writes.
  uint64_t growth_ = 0;
  absl::btree_map<LogIndex, Pending> pending_;
  absl::btree_map<std::pair<SessionId, RequestSeq>, LogIndex> in_flight_;  // index 0: held
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_WRITE_PIPELINE_H_
