// The only door between a node (server, client or proxy) and the world: Step(now, const Input&, Effects&).
//
// A node is a value. Step is a total function: any input in any state, bounded work, no I/O, no clock. `now` is the node's own
// monotonic clock, read after the input was taken from the kernel, once per input.
#ifndef BRAMAH_CORE_API_STEP_H_
#define BRAMAH_CORE_API_STEP_H_

#include <cstdint>
#include <string>
#include <type_traits>
#include <variant>

#include "absl/types/span.h"
#include "core/api/files.h"
#include "core/api/proven.h"
#include "core/base/ids.h"
#include "core/base/mac.h"
#include "core/base/time.h"
#include "core/wire/kinds.h"

namespace bramah {

// Whose data a directory holds. `disk` is drawn at formatting; zero in an expectation means "any".
struct Identity {
  std::string cell;
  ReplicaId member;
  uint64_t disk_high = 0;
  uint64_t disk_low = 0;
};

enum class CloseReason : uint8_t {
  kPeerClosed,     // the other side, or its process, is gone
  kUnreachable,    // connecting failed
  kMalformed,      // bytes that are no frame
  kForeign,        // another cell, member or version than expected
  kStalled,        // given up by this node: nothing was heard for too long
  kSuperseded,     // a newer connection of the same session exists
  kShutdown,       // this node stops
};

// Timers are data: arming replaces, firing late or once too often is harmless. Few per node.
enum class TimerId : uint8_t {
  kElection,   // server: no leader heard
  kHeartbeat,  // server: leader's next round
  kSessions,   // server: next thing due in the queue of session leases and held KeepAlives
  kConnect,    // both: dial again
  kStorage,    // server: idle mark of the log
  kContinue,   // both: work left over from a bounded step
  kLease,      // client: local lease end, grace end
  kProbe,      // client: KeepAlive retransmission and stream probes
  kRetry,      // client: unanswered calls
  kAdmission,  // server: next request that the rate limit has delayed
  kZooKeeper,  // server: next session, connection or container of ZooKeeper clients that is due
  kProxy,      // proxy: whatever is due next
  kCount,
};
inline constexpr int kTimerCount = static_cast<int>(TimerId::kCount);

// ------------------------------------------------------------------------------------------------------------------- input
// Views, borrowed for one Step; whoever drives owns the data.

// First input of an incarnation, exactly once. `expect` and `files` are for servers (null and empty for clients); a server whose
// directory holds anything else than `expect` halts. `seed` is the node's source of randomness and must differ between boots;
// what is drawn from it may become known. `secret` is drawn from nothing that does, and nobody keeps it: a server makes secrets for
// its cell with it, a client the nonces of its sessions. None: nonces follow from `seed`. `machine`: a name of the latest
// start of the machine, which no other start of it has; 0: nobody knows. `volume_bytes`: the size of the file system that holds
// a server's directory; 0: nobody knows. `room_bytes`: as in DiskRoom; 0: the whole volume.
struct Boot {
  const Identity* expect = nullptr;
  uint64_t seed = 0;
  absl::Span<const FileInfo> files;
  MacKey secret;
  uint64_t machine = 0;
  uint64_t volume_bytes = 0;
  uint64_t room_bytes = 0;
};
// The connection is usable and the peer said `peer`. Ids of dialled connections are the node's own choice (odd), ids of accepted
// ones the driver's (even). `proven`: who the peer is; null: nothing proves it. `zookeeper`: it came to the ZooKeeper port, so
// the driver has made `peer`, with an address and a principal, and only ZkSegments follow.
struct ConnUp {
  ConnId conn;
  const v1::Hello* peer = nullptr;
  const Proven* proven = nullptr;
  bool zookeeper = false;
};
// The connection is gone, or could not be made; nothing more arrives from it. `refusal`: what one side has against the other, if
// the connection itself found that.
struct ConnDown {
  ConnId conn;
  CloseReason why = CloseReason::kPeerClosed;
  const v1::Farewell* refusal = nullptr;
};
// The size of a server's own files plus the free space on their volume, whenever that has changed.
struct DiskRoom {
  uint64_t bytes = 0;
};
// `date_ms`: with a ZkSegment, the Unix time in milliseconds. Znodes record it, and only their TTLs run by it.
struct Deliver {
  ConnId conn;
  Message message;
  int64_t date_ms = 0;
};
// `late`: for how long the timer waited behind other work [D-106]. If a timer was moved while it waited for kLateMin or more, the
// driver reports that wait with kContinue.
struct TimerFired {
  static constexpr Duration kLateMin = 50 * kMillisecond;

  TimerId timer;
  Duration late = 0;
};
// A batch completed; `reads` holds one Blob per kRead of the batch, in order.
struct DiskDone {
  Lane lane;
  Ticket ticket;
  absl::Span<const Blob> reads;
};
// Operations before number `op` of the batch were done; `op` and later ones are unknown.
struct DiskFailed {
  Lane lane;
  Ticket ticket;
  uint16_t op;
  DiskError error;
};
// The embedding application asks its client library. `command` uses the kinds OPEN_SESSION and those a client may send. Without
// `wait` a call that is made in jeopardy, and would have to wait for its end, is answered JEOPARDY at once and nothing is done; one
// that was made before waits through it like any other [D-28].
struct Call {
  CallId call;
  const v1::Command* command = nullptr;
  bool wait = true;
  v1::Command* movable = nullptr;  // if it equals `command`, the step may swap its contents away instead of copying them
};
// Whether the node's clock is to be believed, whenever that changes; it is until told otherwise. A driver whose clock may be slewed
// compares it with one that nobody adjusts (RateWatch); one that reads such a clock tells of sleeps only. A node whose clock is not
// believed gives up what rests on time: authority, votes, its session's lease.
struct ClockRate {
  bool trusted = true;
};
// This server is about to be stopped: if it leads, another is to take its place first. Nothing is promised; what it says of itself
// (ServerView::transferring) tells when there is no more to wait for. With a `successor` the server goes on running,
// and only that member takes its place.
struct TransferLeadership {
  ReplicaId successor = ReplicaId();
};
using Input = std::variant<Boot, ConnUp, ConnDown, DiskRoom, Deliver, TimerFired, DiskDone, DiskFailed, Call, ClockRate,
                           TransferLeadership>;
static_assert(std::is_trivially_copyable_v<Input> && sizeof(Input) <= 80);

class Effects;  // core/api/effects.h

}  // namespace bramah

#endif  // BRAMAH_CORE_API_STEP_H_
