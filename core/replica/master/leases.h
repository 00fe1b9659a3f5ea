// Leases: the master's soft state of the sessions - when each lease ends, the KeepAlive it holds, the numbered items its client
// has not acknowledged. Nothing here is replicated; a new master starts it again with the longest lease a predecessor may have
// granted [L3].
//
// A KeepAlive that was held for h of the master's clock is answered with proven authority and "L more from now"; the session's end
// has then moved to now + L or later. So no client trusts longer than the master keeps [L2].
//
// A *parked* session does not end before the park lease of its proxy, which answers its KeepAlives meanwhile. Whatever the client
// has to hear *recalls* the session: its own lease counts again, and lasts as long as the park lease does at that moment [L11].
#ifndef BRAMAH_CORE_REPLICA_MASTER_LEASES_H_
#define BRAMAH_CORE_REPLICA_MASTER_LEASES_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "absl/container/btree_map.h"
#include "absl/container/btree_set.h"
#include "core/api/cache.h"
#include "core/base/ids.h"
#include "core/base/time.h"
#include "core/replica/master/item_queue.h"
#include "core/replica/master/refused_commands.h"
#include "core/wire/wire.pb.h"

namespace bramah::replica {

struct AnsweredKeepAlive {
  uint64_t nonce = 0;
  Time received = 0;  // first copy of this nonce: h is counted from here
};

struct HeldKeepAlive {
  uint64_t nonce = 0;
  Time received = 0;  // first copy of this nonce: h is counted from here
  Time answer_at = 0;
  bool park = false;  // its proxy offers to answer the next ones
};

struct Lease {
  Time expires = 0;      // m_exp of L2; only ever moved forward
  Time postponed = 0;    // it is kept until then, although nothing is promised [L13]
  Duration chosen = 0;   // the length that its client chose [L8]; 0: it has that of the cell
  Time told = kNever;    // until when the client was told that its lease lasts, which may be less; kNever: nothing yet
  Time cache_until = 0;  // until when it may answer from its cache [L7]; only ever moved forward
  bool caches = false;   // it keeps answers, and asks for how long it may use them
  bool holds = false;    // as in its latest KeepAlive
  bool closing = false;  // no extension, no new calls
  bool ending = false;   // closing, and nobody relies on it any more: the end is proposed
  bool introduced = false;  // a KeepAlive was answered in this mastership; the first one is answered at once, because the client
                            // may not know of its lease, or know of it too late
  bool proving = false;  // the held KeepAlive waits for a proof of authority: nothing is due for it
  v1::SessionEnd reason = v1::END_UNKNOWN;  // closing: why
  uint64_t stream = 0;   // highest connection number seen; older streams are dropped
  ConnId conn;           // the connection of that number: where answers go
  std::string address;   // from where that came
  uint64_t process_id = 0;       // of the client at its other end
  uint64_t members_version = 0;  // of the list of members that the client has; 0: it asks for none
  uint64_t parking = 0;          // its number while the session is parked at the proxy of `conn`; else 0
  std::optional<HeldKeepAlive> held;
  AnsweredKeepAlive answered;  // the last nonce that was answered, or whose stream went before that: a copy is answered at once
  ItemQueue items;             // not yet acknowledged
  RefusedCommands refused;

  // Its client has asked since the oldest item was queued.
  bool AsksWithoutAcknowledging() const {
    return !items.empty() && std::max(answered.received, held.has_value() ? held->received : 0) > items.oldest();
  }
};

class Leases {
 public:
  // `lease`: the shortest that will be granted. `margin`: a KeepAlive is answered when so much of the lease is left, or half of
  // the shortest if that is less. `items`: as many unacknowledged items of a session make its further events be lost.
  void Configure(Duration lease, Duration margin, uint32_t items);
  // From now on leases are so long. Those that last are not touched, and what is held is answered when it would have been, so
  // that many sessions do not come to ask in the same instant [D-24].
  void SetLength(Duration lease) { lease_ = lease; }
  // Of the list of members. A client that has another one gets its KeepAlive answered at once.
  void SetMembersVersion(Time now, uint64_t version);
  Duration lease() const { return lease_; }
  Duration margin() const { return margin_; }
  // The same of one session. A short lease is renewed when an eighth of it has passed, so that it outlasts an election [D-85].
  Duration LengthOf(const Lease& lease) const { return lease.chosen != 0 ? lease.chosen : lease_; }
  Duration MarginOf(Duration chosen) const { return chosen != 0 ? std::min(margin_, chosen - chosen / 8) : margin_; }

  void Clear();
  // `chosen`: as in Lease.
  void Open(Time now, SessionId session, Duration chosen = 0);
  void End(SessionId session);
  Lease* Find(SessionId session);
  const Lease* Find(SessionId session) const;
  size_t size() const { return leases_.size(); }
  // Of these, so many have a length of their own.
  size_t chosen_count() const { return chosen_count_; }
  // Of the others, so many hold locks and are not parked.
  size_t holder_count() const { return holder_count_; }

  // Records a KeepAlive that arrived on a current stream. A repeated nonce keeps its first receipt, and is answered at once: a
  // client repeats itself only when it is worried. An older nonce is ignored.
  void Receive(Time now, SessionId session, const v1::KeepAlive& request);
  // Queues an item for the session, the fate of the Acquire `seq` or an event; nothing happens if there is no such session.
  // Returns its number, or 0.
  uint64_t Queue(Time now, SessionId session, v1::ItemKind kind, HandleId handle, RequestSeq seq, Position generation,
                 uint32_t permit = 0, bool denied = false);
  // What the session keeps of `touch` is to be dropped; no classes: everything. As above.
  uint64_t QueueInvalidation(Time now, SessionId session, const Touch& touch);
  // Returns whether the event was merged with one that had not been sent.
  bool QueueEvent(Time now, SessionId session, v1::ItemKind kind, HandleId handle, uint64_t generation, bool denied = false);
  // Moves the end of the lease to at least min(at, oldest unacknowledged item) + lease: whoever does not acknowledge is
  // not kept for longer than a lease after the item was queued.
  void Extend(SessionId session, Time at);
  // Keeps the session until then at least, without a promise. Nothing happens if it is closing.
  void Postpone(SessionId session, Time until);
  // The held KeepAlive waits for a majority round (true), or is due as usual again (false).
  void SetProving(SessionId session, bool proving);
  // The held KeepAlive was answered, and said that the lease lasts until `told`.
  void Answered(SessionId session, Time told = kNever);
  // Its stream `conn` is gone, and with it who would read an answer to what is held. Nothing happens if it has another one.
  void HangUp(SessionId session, ConnId conn);
  // First step of its end: what was promised is kept, but no more is promised. Nothing happens if it has been taken.
  void Close(SessionId session, v1::SessionEnd reason);
  // Second step: its lease has run out, or nobody relies on it. REQUIRES: Close was called.
  void SetEnding(SessionId session);

  // ---- parking
  struct Recalled {
    ConnId channel;
    uint64_t parking = 0;
  };
  // Moves the end of the proxy's park lease to at least a lease from now.
  void ExtendPark(Time now, ConnId proxy);
  // Parks the session if its held KeepAlive asks for that and nothing is to be told. Returns the parking's number, or 0.
  uint64_t Park(Time now, SessionId session);
  // Nothing happens unless the session is parked.
  void Recall(SessionId session);
  // Ends that parking without an extension: the proxy's promises have passed.
  void Lapse(SessionId session, uint64_t parking);
  // Recalls at most `most` sessions of park leases that have ended. NextDue covers the others.
  void EndParks(Time now, size_t most = SIZE_MAX);
  // The recalls since the last call. A proxy must be sent them before it is told of a longer park lease.
  std::vector<Recalled> TakeRecalls() { return std::exchange(recalls_, {}); }
  size_t parked_count() const { return parked_count_; }
  // Until when the session is kept at least, parked or not.
  Time EndOf(const Lease& lease) const;

  // Sessions that have a KeepAlive held, in rising order.
  std::vector<SessionId> Holding() const;
  // Whether the session's held KeepAlive should be answered, or its lease has ended, at `now`.
  bool IsDue(Time now, const Lease& lease) const { return DueTime(lease) <= now; }
  // The first `most` of those sessions, in order of their instants.
  std::vector<SessionId> Due(Time now, size_t most = SIZE_MAX);
  // The next instant at which Due is not empty; kNever if nothing is scheduled.
  Time NextDue() const;

 private:
  struct ParkLease {
    Time end = 0;
    absl::btree_set<SessionId> sessions;
  };

  bool MayPark(Time now, const Lease& lease) const;
  void Unpark(SessionId session, Lease& lease);
  void Schedule(SessionId session, const Lease& lease);
  Time DueTime(const Lease& lease) const;
  bool IsOutdated(uint64_t members_version) const {
    return members_version != 0 && members_version_ != 0 && members_version != members_version_;
  }
  // Something new is to be told.
  void Hurry(Time now, SessionId session, Lease& lease);

  Duration lease_ = 0;
  Duration margin_ = 0;
  uint32_t items_max_ = 0;
  size_t chosen_count_ = 0;
  size_t holder_count_ = 0;
  uint64_t members_version_ = 0;
  struct Slot {
    Lease lease;
    Time scheduled = kNever;
    bool counted = false;  // in holder_count_
  };
  absl::btree_map<SessionId, Slot> leases_;
  absl::btree_set<std::pair<Time, SessionId>> due_;
  absl::btree_map<ConnId, ParkLease> parks_;  // by proxy
  std::vector<Recalled> recalls_;
  uint64_t parkings_ = 0;
  size_t parked_count_ = 0;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_MASTER_LEASES_H_
