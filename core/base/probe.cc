#include "core/base/probe.h"

#include <iterator>

// The name and the meaning of each probe. Add new ones at the end, because campaigns store the first ones by position.
#define BRAMAH_PROBES(X) \
  X(kElectionWon, "a candidate became leader") \
  X(kPreVoteRefused, "a pre-vote was refused") \
  X(kVoteRefusedByPromise, "a vote was refused because a leader was heard recently") \
  X(kVoteRefusedByLog, "a vote was refused because the candidate's log was behind") \
  X(kLeaderLostQuorum, "a leader stepped down without a majority round") \
  X(kLeaderSawHigherTerm, "a leader stepped down because of a higher term") \
  X(kAppendConflict, "a follower replaced a conflicting suffix") \
  X(kAppendRejected, "a follower refused an append that did not match") \
  X(kAppendBelowSnapshot, "an append overlapped the follower's snapshot") \
  X(kOldTermEntryHeldBack, "a majority stored an old-term entry, and it was not counted") \
  X(kLeaderCommitsBeforeOwnSync, "a leader committed an entry it had not synced itself") \
  X(kSnapshotTaken, "a replica took a snapshot") \
  X(kSnapshotSent, "a leader sent a snapshot") \
  X(kSnapshotInstalled, "a follower installed a snapshot") \
  X(kSnapshotRestarted, "a snapshot transfer started over") \
  X(kReadConfirmedByRound, "a read was confirmed by a majority round") \
  X(kReadRefusedNoAuthority, "a read waited or failed because authority had lapsed") \
  X(kRecoveredTornTail, "recovery dropped a torn tail") \
  X(kRecoveredUnsyncedTail, "recovery rewrote a tail that was not known durable") \
  X(kRecoveredOneVoteSlot, "recovery found only one good vote slot") \
  X(kSegmentRolled, "the log continued in a new segment") \
  X(kWriteRetriedNoSpace, "a write without space was tried again") \
  X(kSessionExpired, "a session expired") \
  X(kSessionClosingSeen, "a client was told that its session is closing") \
  X(kSessionTakenOver, "a session was ended by a later life of its client") \
  X(kDuplicateAnswered, "a repeated request was answered from the table") \
  X(kStaleStreamDropped, "a message of a stream that does not speak for its session was dropped") \
  X(kOldEpochRefused, "a request of an older epoch was refused") \
  X(kLockQueued, "an Acquire had to wait") \
  X(kLockGrantedLater, "a waiting Acquire was granted") \
  X(kLockRevokedByExpiry, "a lock was freed by a session's end") \
  X(kLockDelayed, "a lock stayed closed after its holder was lost") \
  X(kLockDelayEnded, "a lock-delay ended and somebody had waited for that") \
  X(kHolderPoisoned, "a handle that held a lock was poisoned") \
  X(kGuardRefused, "a call was refused because its sequencer was no longer valid") \
  X(kFencedOff, "a resource refused the token of a former holder") \
  X(kEventsMerged, "an event took the place of one that was not sent yet") \
  X(kEventsLost, "a session was told that it missed events") \
  X(kChangeFoundByLooking, "a client found a change that no event told it of") \
  X(kPermissionDenied, "an Open was refused because of an ACL") \
  X(kWriteHeld, "a write waited until caches were flushed") \
  X(kWriteOutlastedCacher, "a write went on because the lease of who had not answered ended") \
  X(kRecheck, "an entry would have changed more than its proposer had made uncachable") \
  X(kCacheHit, "a client answered a read from its cache") \
  X(kHoldLostInLapse, "a client found after a lapse and a fail-over that the node of its lock is gone") \
  X(kAbsenceHit, "a client knew from its cache that there is no such node") \
  X(kLockKept, "a client kept a lock that the application had released") \
  X(kKeptLockTaken, "a client granted a lock that it had kept") \
  X(kCacheInvalidated, "a client dropped a cached answer because it was told to") \
  X(kOvertakenReply, "an answer was not kept because an invalidation had overtaken it") \
  X(kFailOverBarrier, "a new master waited until caches were flushed") \
  X(kLeaseMaxRaised, "the longest lease grew") \
  X(kBatchDone, "a Batch changed several nodes") \
  X(kLeaseMaxLowered, "the longest lease shrank") \
  X(kHeldNodeDeleted, "a node was deleted whose lock another handle held") \
  X(kEphemeralRemoved, "an ephemeral node went with its last reference") \
  X(kHandlesExhausted, "an Open was refused because its session had as many handles as it may") \
  X(kClientJeopardy, "a client entered jeopardy") \
  X(kClientSafe, "a client came back from jeopardy") \
  X(kClientExpired, "a client's session expired") \
  X(kClientResent, "a client sent a request again") \
  X(kClientRedirected, "a client followed a hint to the master") \
  X(kClockDoubted, "a node was told that its clock runs at a wrong rate") \
  X(kMalformedMessage, "a malformed or impossible message was dropped") \
  X(kOperatorDenied, "a client that is no operator was denied an operator's command") \
  X(kEvictionInherited, "a new master went on ending a session that an operator had ended") \
  X(kBackupExported, "a replica sent the last chunk of a backup") \
  X(kFoundingPrevented, "an empty replica founded no cell because of a replica that it met") \
  X(kStaleStopped, "a replica stopped on evidence that its directory is an older copy") \
  X(kRemovalLearned, "a replica learned from evidence that it was removed") \
  X(kFeaturesRequired, "a cell required features of a member that it had never heard") \
  X(kDisplaced, "a replica waited because it was started at another address than its recorded one") \
  X(kWindowFull, "a leader held back data because a link was full") \
  X(kChunkResent, "a leader sent a part of a snapshot again") \
  X(kClientRejected, "admission control rejected a client") \
  X(kRequestDelayed, "the rate limit delayed a request") \
  X(kHintSkipped, "a client ignored a hint because it cannot reach the members' own endpoints") \
  X(kPathCacheHit, "a read by path was answered from the cache") \
  X(kReadWaitedForChange, "a read by path waited for an earlier change of its own session") \
  X(kLeaseChosen, "a session was created with a lease of its client's choice") \
  X(kRemovalDelayed, "a name stayed closed for the lease of a holder whose node was removed") \
  X(kObserverLeft, "an ephemeral node went away while it was observed") \
  X(kZkRelayed, "a replica relayed a ZooKeeper client to the master") \
  X(kZkSessionMoved, "a ZooKeeper session took its place from an older connection") \
  X(kZkSessionExpired, "a ZooKeeper session expired") \
  X(kZkWatchCaughtUp, "a ZooKeeper watch fired for a change made while it was disconnected") \
  X(kZkWindowFull, "a ZooKeeper request waited until earlier responses had been read") \
  X(kZkEventsDeferred, "ZooKeeper events were left over for a later turn") \
  X(kZkContainerRemoved, "an empty container znode was removed") \
  X(kKeepAliveAbsorbed, "a proxy answered a KeepAlive itself") \
  X(kSessionRecalled, "a proxy relayed a KeepAlive that it held, because the master had news") \
  X(kParkingLapsed, "a proxy reported that its promises to a silent client had passed") \
  X(kProxyCacheHit, "a proxy answered a read from its cache") \
  X(kProxyReadShared, "a read waited at a proxy for the answer to an equal one") \
  X(kMemberReplaced, "a master began to replace a member because it was silent") \
  X(kZkWithheld, "a master withheld events from a silent ZooKeeper client") \
  X(kZkLinkFull, "ZooKeeper responses waited for the window of a relay link") \
  X(kZkTtlExpired, "the TTL of a znode passed") \
  X(kZkWriteInParts, "a large ZooKeeper write was proposed in parts") \
  X(kExpiryPostponed, "overload postponed the expiry of a session") \
  X(kDialBackedOff, "a client backed off from a master that did not accept it") \
  X(kPingsSlowed, "a master told a client to ping less often") \
  X(kEntriesFromDisk, "a leader sent entries that it had read from its disk") \
  X(kSnapshotFromDisk, "a snapshot was read from disk for a follower or a backup") \
  X(kKeepAliveQueued, "a proxy told a client that its KeepAlive waits in a queue") \
  X(kWaitDenied, "a wait for a lock ended because its principal had lost the right to write") \
  X(kSubscriptionDenied, "a subscription ended because its principal had lost the right to read") \
  X(kRequestAwaitsWindow, "a client held a request back because many of its bytes were unanswered") \
  X(kResponseAwaitsWindow, "a read waited because its client had not taken the earlier responses yet") \
  X(kWritesPacedForMember, "a master limited the rate of large writes for a member that was behind") \
  X(kStreamReplaced, "a client without a session took another of its dials for its stream") \
  X(kLockGrantedByOpen, "an Open acquired the lock of its node") \
  X(kRemovalRefused, "a removal was refused because another session held the lock") \
  X(kTreeWalkResumed, "a later step of a walk through a tree changed ACL names") \
  X(kTreeStepCutShort, "a step through a tree stopped before a node that the master had not invalidated") \
  X(kStoodAside, "a replica stood aside for a restore of its cell") \
  /* The end of the list. */

namespace bramah {
namespace {

struct ListedProbe {
  std::string_view name;
  std::string_view meaning;
};

constexpr ListedProbe kListedProbes[] = {
#define BRAMAH_LIST_PROBE(name, text) {#name, text},
    BRAMAH_PROBES(BRAMAH_LIST_PROBE)
#undef BRAMAH_LIST_PROBE
};
static_assert(std::size(kListedProbes) <= kProbesMax);

constexpr ProbeId PositionOfProbe(std::string_view name) {
  uint8_t position = 0;
  while (kListedProbes[position].name != name) ++position;
  return ProbeId{position};
}

}  // namespace

size_t ProbeCount() { return std::size(kListedProbes); }
std::string_view ProbeName(ProbeId id) { return kListedProbes[static_cast<size_t>(id)].name; }
std::string_view ProbeMeaning(ProbeId id) { return kListedProbes[static_cast<size_t>(id)].meaning; }

template <ProbeLiteral kName>
ProbeId ProbeListedInProbeCc() noexcept {
  constexpr ProbeId kId = PositionOfProbe(kName.text);
  return kId;
}

#define BRAMAH_DEFINE_PROBE(name, text) template ProbeId ProbeListedInProbeCc<#name>() noexcept;
BRAMAH_PROBES(BRAMAH_DEFINE_PROBE)
#undef BRAMAH_DEFINE_PROBE

}  // namespace bramah
