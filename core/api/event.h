// CoreEvent: what a node says about itself to checkers, traces and drivers. Events decide nothing.
#ifndef BRAMAH_CORE_API_EVENT_H_
#define BRAMAH_CORE_API_EVENT_H_

#include <cstdint>
#include <string_view>

#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"

namespace bramah {

struct CoreEvent {
  enum Kind : uint8_t {
    // ---- server
    kRecovered,          // term, index = last log index; the replica takes part from now on
    kTermChanged,        // term
    kVoteGranted,        // term, replica = candidate
    kBecameCandidate,    // term
    kBecameLeader,       // term
    kSteppedDown,        // term
    kEntryAppended,      // term, index: the leader took a proposal into its log
    kCommitAdvanced,     // index
    kApplied,            // index, term, command, session, seq, code, effect, time = cluster time
    kPartApplied,        // index, term, command, session, handle: a change that a Batch made; after its kApplied
    kAuthority,          // time = local instant until which the leader may act [L1]; 0 when dropped
    kMasterRecovering,   // epoch: it has taken over all sessions, and answers their KeepAlives only
    kMasterServing,      // epoch
    kSnapshotTaken,      // index
    kSnapshotInstalled,  // index
    kSessionLease,       // session, time = local instant until which the master keeps the session
    kSessionClosing,     // session, reason
    kWriteHeld,          // session, seq, command: before it is proposed, somebody has to drop what it changes from a cache
    kLeaseMaxProposed,   // time = Lmax [L3] as the master wants it to be
    // ---- client
    kSessionOpened,      // session, epoch
    kSessionActive,      // session, time = local lease end; whenever the lease moves
    kSessionJeopardy,    // session
    kSessionSafe,        // session, time = local lease end
    kSessionEnded,       // session, reason
    kLockHeld,           // session, handle, generation, mode: the client believes from now on
    kLockDropped,        // session, handle, generation: it believes no more
    kMasterFound,        // replica, epoch
    kCacheHit,           // session, handle, command: answered without asking the master
    kCacheFlushed,       // session: everything was dropped
    // ---- client: what an application asked to be told, or must know [Chubby §2.5]
    kMasterFailedOver,   // session, epoch: another master; the library looks at all that is watched, lock events may be lost
    kEventsLost,         // session: the same, because there were too many
    kContentsModified,   // session, handle, content_generation
    kChildrenChanged,    // session, handle, generation = position of the change
    kHandleInvalid,      // session, handle: its node is gone; with code PERMISSION_DENIED: only its events have ended
    kLockAcquired,       // session, handle, generation: by somebody else
    kLockRequested,      // session, handle: by somebody else, while the handle holds
    // ---- both
    kClockDoubted,       // nothing that rests on time is promised or believed any more
    kClockTrusted,       // the clock has kept its pace for a while
    // ---- server; behind all others, because traces are hashed with these numbers
    kPeerRefused,        // replica, code: another member was refused, or refused this one; told once until it fits. MIXED_CELLS: of
                         // another cell
    kWriteTooLarge,      // session, command: it waits, for its entry would fit into no frame
    kStoodStill,         // time = for how long: nothing reached the master, and it ends no session for that
    kStorageWaits,       // space, descriptors or memory are lacking: what needs them is tried again until it is done
    kStorageServes,      // all that waited is done
    kTransferred,        // term, replica: the leader of the term has given its place to that member
    kMembersChanged,     // term, index: the leader put other members, or other seats for them, into the log
    kOperatorAction,     // text = principal, session, command (NONE: a backup), code: a use of an operator's right [D-75]
    kOperatorDenied,     // text = principal, session, command (NONE: a backup): it is no operator
    kStandingChanged,    // reason = v1::Standing, replica = whom it has met: it founds no cell, or was removed from its own
    kMembersDiffer,      // replica, text: the members that it was started with contradict its log; cause, "; " and remedy
    // ---- client
    kLockReleased,       // session, handle, generation = position of the entry: another holder released or lost the lock
    // ---- server
    kZooKeeperDropped,   // text: a ZooKeeper client was dropped or refused SASL: who, cause, "; ", remedy. Limited for each cause
    // ---- proxy
    kProxyServing,       // replica, epoch: it has found the master
    kProxyLostMaster,    // its connection to the master is gone
    kProxyClosed,        // text: it has no master and sends clients away; the latest refusal, cause, "; " and remedy, or nothing
    kProxyLease,         // session, time = local instant until which it has promised the session
    kProxyHit,           // session, instance: a read by path was answered from its cache
    // ---- server
    kFileDamaged,        // text = its name: a read has found damage there, and a new snapshot will replace the file [ST-21]
    kAclChanged,         // text = principal, session, path, command: SET_ACL of a node, or SET_CONTENTS of an ACL file
    kAccessDenied,       // text = principal, session, command, path (empty: a batch)
  };
  static constexpr Kind kLast = kAccessDenied;
  Kind kind = kRecovered;
  bool effect = false;  // kApplied: this entry changed the state (false: answered from the exactly-once table, or refused)
  v1::CommandKind command = v1::NONE;
  v1::Code code = v1::OK;
  v1::LockMode mode = v1::FREE;
  uint32_t reason = 0;  // v1::SessionEnd
  ReplicaId replica;
  Term term;
  LogIndex index;
  Epoch epoch;
  SessionId session;
  RequestSeq seq;
  HandleId handle;
  Position instance;  // kApplied, kPartApplied: the node, if the command named it by its path
  Position generation;
  uint64_t content_generation = 0;
  Time time = 0;
  std::string_view text;  // owned by the Effects of the step, as the next
  std::string_view path;
};

// "BecameLeader"
std::string_view EventName(CoreEvent::Kind kind);

}  // namespace bramah

#endif  // BRAMAH_CORE_API_EVENT_H_
