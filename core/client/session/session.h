// Session: the client's view of its session - opening it, the local lease (core/client/session/lease.h), the three states
//
//   kActive    now < lease_end: everything of the session is valid
//   kJeopardy  the local lease ran out, or the master said that it is closing the session; nobody knows, calls wait [Chubby §2.8]
//   kExpired   no answer came within the grace period, or the master said so; final
//
// and the KeepAlive that is outstanding. It decides when something has to be sent and what an answer means; it knows neither
// calls nor connections.
#ifndef BRAMAH_CORE_CLIENT_SESSION_SESSION_H_
#define BRAMAH_CORE_CLIENT_SESSION_SESSION_H_

#include <cstdint>

#include "core/api/effects.h"
#include "core/api/path.h"
#include "core/base/mac.h"
#include "core/client/client.h"

namespace bramah::client {

// What an answer of a replica meant.
enum class Verdict : uint8_t {
  kIgnored,    // not the answer to what is outstanding, or of an old epoch
  kMalformed,  // no correct server sends this
  kNotMaster,  // ask somebody else
  kGranted,    // a lease was granted; state and lease end have moved accordingly
  kNewEpoch,   // the master has changed; the epoch was adopted
  kClosing,    // the session is being ended, not yet finally
  kOver,       // the session has ended
  kRefused,    // the cell makes no session for this client
};

// The session of a former life of the client, to be taken over; id 0: none.
struct Former {
  uint64_t session = 0;
  uint64_t nonce_high = 0;
  uint64_t nonce_low = 0;
  bool is_gone = false;  // whoever used it runs no more
};

class Session {
 public:
  explicit Session(const ClientConfig* config) : config_(config) {}
  // Nonces are made with `secret`, so that who has seen one knows nothing of another, nor of its other half.
  void Seed(uint64_t seed, const MacKey& secret) {
    seed_ = seed;
    secret_ = secret;
  }

  SessionState state() const { return state_; }
  SessionId id() const { return id_; }
  Epoch epoch() const { return epoch_; }
  Time lease_end() const { return lease_end_; }
  // Whether there is something to say to a master.
  bool wanted() const { return state_ == SessionState::kOpening || alive(); }
  bool alive() const { return state_ == SessionState::kActive || state_ == SessionState::kJeopardy; }
  // An answer of the master was due and has not come, and little of the lease is left.
  bool Overdue(Time now) const { return alive() && now >= ShortAt(); }
  // When an answer is missed, if the lease is not extended before; INT64_MIN: at any time, for there is none.
  Time OverdueAt() const;
  // Whether the session holds a lock or is acquiring one. It then asks to be renewed early [D-120].
  bool holds() const { return holds_; }
  void SetHolds(bool holds) { holds_ = holds; }

  // Begins a new session, forgetting the last one. `lease`: the length that it asks for; 0: the cell's.
  void Open(const Former& former = Former(), Duration lease = 0);
  // The length that the cell has recorded for its leases; 0: it grants its own.
  Duration chosen_lease() const { return chosen_lease_; }
  // The longest lease that it was granted.
  Duration lease_length() const { return lease_length_; }
  // With which it was created; whoever knows them may take it over.
  uint64_t nonce_high() const { return nonce_high_; }
  uint64_t nonce_low() const { return nonce_low_; }
  // Why it is being ended, if the master has said so and nothing has come of it yet; else END_UNKNOWN.
  v1::SessionEnd closing_reason() const { return closing_reason_; }
  // It is opening, and no master has named it yet.
  bool creating() const { return state_ == SessionState::kOpening && !id_; }
  bool clock_trusted() const { return clock_trusted_; }
  // The bound on the rate error of clocks that the cell works by, as the last grant said; 0 before the first.
  int64_t rho_ppm() const { return rho_ppm_; }
  // Number of the last item processed in this epoch.
  uint64_t processed() const { return processed_; }
  // The session is over; `state` is kNone or kExpired.
  void End(SessionState state);

  // Compares `now` with the lease: active becomes jeopardy at lease_end. Returns true if the grace period has ended too; the
  // caller then ends the session. Called before a Step looks at its input.
  bool Advance(Time now);
  // A session whose only grants came too late to be of use is given up a grace period after the latest, and another one is
  // asked for: its cell may be gone. Returns whether that happened now.
  bool Reopen(Time now);
  // The clock is wrong: whatever it measures is no lease. Once it is right again only what is asked from then on grants one.
  void OnClockRate(Time now, bool trusted);
  // Takes over a higher epoch; false for any other. What is outstanding was meant for an earlier master and is forgotten.
  bool Adopt(Epoch epoch);
  Verdict OnCreateReply(Time now, const v1::CreateSessionReply& reply);
  Verdict OnKeepAliveReply(Time now, const v1::KeepAliveReply& reply);
  // A master of `epoch` has shown the session its state after the entry `index`.
  void Saw(Epoch epoch, uint64_t index);
  // Whether the item with this number is the next one to process; it then counts as processed, to be acknowledged by the next
  // KeepAlive.
  bool TakeItem(uint64_t number);

  // Sends CreateSession or KeepAlive on `conn` if that is due; returns whether an earlier one was repeated.
  bool Transmit(Time now, ConnId conn, Effects& out);
  // When Transmit is due on the stream `conn`, and when the stream should be given up because the answer does not come although
  // the stream lives; kNever: no such instant.
  Time TransmitAt(ConnId conn) const;
  Time GiveUpAt(ConnId conn) const;
  // When Advance has something to do.
  Time AdvanceAt() const;

 private:
  // The request that waits for its answer.
  struct Ask {
    uint64_t nonce = 0;      // 0: none
    Time first_sent = 0;     // c of L2: a repetition does not move it
    Time last_sent = 0;
    Time on_stream_since = 0;
    ConnId conn;             // stream of the latest copy
    bool holds = false;      // as that copy said
    uint64_t seen = 0;       // Seen::index before the first copy
  };

  // The latest entries that masters have shown the session [D-134].
  struct Seen {
    uint64_t index = 0;
    Epoch epoch;                 // the latest in which it was shown anything
    uint64_t index_earlier = 0;  // by the masters before that epoch
  };

  // The proxy at the other end of `conn` has queued the KeepAlive, and is not asked again before `until` [D-122].
  struct Queued {
    ConnId conn;
    Time until = 0;
  };

  Verdict Grant(Time now, Duration hold, Duration lease, int64_t rho_ppm);
  Verdict OnGrantedKeepAlive(Time now, const v1::KeepAliveReply& reply);
  bool ShowsRollBack(const v1::KeepAliveReply& reply) const;
  // The cell has the session no more, or not as the client knows it.
  Verdict Over(Time now);
  void StartOver(Time at);
  Time ShortAt() const;
  // When so many early renewals have become due since the latest grant.
  Time RenewalAt(int count) const { return lease_end_ - latest_length_ + count * latest_length_ / kRenewalsOfHolder; }
  uint64_t HalfNonce(uint64_t half) const;

  const ClientConfig* config_;
  uint64_t seed_ = 0;
  MacKey secret_;
  bool clock_trusted_ = true;
  int64_t rho_ppm_ = 0;  // as the last grant said
  SessionState state_ = SessionState::kNone;
  SessionId id_;
  Epoch epoch_;
  Time lease_end_ = INT64_MIN;
  Time granted_at_ = INT64_MIN;  // when the latest grant arrived
  Duration lease_length_ = 0;  // longest L granted to this session
  Duration latest_length_ = 0;  // the length of its leases at present, as far as the latest grant shows it
  bool holds_ = false;
  Duration asked_lease_ = 0;
  Duration chosen_lease_ = 0;
  Ask ask_;
  Queued queued_;
  Seen seen_;
  uint64_t nonces_ = 0;        // rises for ever
  Time next_ask_at_ = INT64_MIN;
  uint64_t fruitless_ = 0;     // So many grants in a row have brought neither a longer lease nor an item.
  uint64_t processed_ = 0;     // number of the last item of this epoch
  static constexpr uint64_t kNoMembers = 1;
  uint64_t members_version_ = kNoMembers;  // of the list of members that the master has told
  uint64_t creations_ = 0;     // ordinal of the 128-bit nonce
  uint64_t nonce_high_ = 0;
  uint64_t nonce_low_ = 0;
  Former former_;
  v1::SessionEnd closing_reason_ = v1::END_UNKNOWN;
};

// A number of the wire as a reason.
v1::SessionEnd ReasonOf(uint32_t reason);

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_SESSION_H_
