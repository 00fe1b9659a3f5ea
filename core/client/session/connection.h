// Connection: the one stream to a replica that the client uses at a time - dialling, the greeting, and whether it is alive; and to
// which cell it may lead.
//
// While there is no session it is used only once all endpoints of the list have been looked at (core/client/session/survey.h), unless a
// certificate proves to which cell it leads. A session belongs to one cell for its life, by name and id: a replica of another one
// is turned away before anything is asked there, so it can say nothing about the session.
//
// A client without a session and without proxies also looks for the master in that time [D-131]. In plaintext it dials all
// endpoints together, and keeps the connection whose server says that it is the master. A slow dial goes on beside the next one.
//
// A stream that says nothing is asked (Ping) and then abandoned: TCP would take minutes to notice. Any byte counts as
// life. While calls wait for an answer that happens four times as soon, unless that has turned out to be too soon here, because
// the same master was found again. Most answers come before there is anything to ask. A client that could miss nothing but its
// lease does not ask before the answer to its KeepAlive is overdue, so that many idle ones cost the master little.
//
// Every dial carries a higher connection number, so that a server can tell which copy of a request is the newest.
#ifndef BRAMAH_CORE_CLIENT_SESSION_CONNECTION_H_
#define BRAMAH_CORE_CLIENT_SESSION_CONNECTION_H_

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "core/api/effects.h"
#include "core/api/step.h"
#include "core/client/client.h"
#include "core/client/session/locator.h"
#include "core/client/session/session.h"
#include "core/client/session/survey.h"

namespace bramah::client {

class Connection {
 public:
  // What the application would miss on a dead stream: only the lease, something that it may be told at any time, or answers.
  enum class Need : uint8_t { kLease, kNews, kAnswers };

  explicit Connection(const ClientConfig* config) : config_(config), locator_(config), survey_(config) {}
  void Seed(uint64_t seed) { locator_.Seed(seed); }

  // The stream on which messages may be sent; none while there is none, or its cell is in question.
  ConnId up() const { return phase_ == Phase::kUp && (pinned_ || survey_.done()) ? conn_ : ConnId(); }
  // The same, but also while it is dialled or its cell is in question.
  ConnId stream() const { return phase_ == Phase::kIdle ? ConnId() : conn_; }
  // Who is at the other end of it.
  ReplicaId member() const { return member_; }

  // Does what is due: dial, give up a dial or a silent stream, ask a quiet one. The greeting says whose stream it is,
  // and proves it by the nonce of the session.
  void Run(Time now, const Session& session, Need need, Effects& out);
  // A Ping may queue for so long behind a long request or response. This counts only once a stream to this master has stalled.
  void AllowForTransfer(Duration time) { transfer_time_ = time; }
  // As in v1::KeepAliveReply.
  void SetPingPeriod(Duration period);
  // Strangers are turned away.
  void OnUp(Time now, const ConnUp& up, Effects& out);
  void OnDown(Time now, const ConnDown& down);
  // Something arrived on `conn`. False: not on the present stream, to be ignored.
  bool Hear(Time now, ConnId conn);
  void OnPing(const v1::Ping& ping, Effects& out);
  // Asks for how long the session may use its cache; returns the number of the Ping. REQUIRES: up().
  uint64_t AskForCache(const Session& session, Effects& out);
  // The peer says why it closes the stream: another endpoint is tried, as if it had said nothing.
  void OnFarewell(Time now, const v1::Farewell& farewell, Effects& out);

  // The peer answered as the serving master, of this epoch if there is a session. The lease that it gives ends at `lease_end`.
  void Succeed(Epoch epoch, Time lease_end);
  // The peer is not the master. Does nothing without a stream.
  void NotMaster(Time now, const v1::Located& located, Effects& out);
  // The master says who the members are.
  void Learn(const v1::Located& located);
  // A proxy says so. Ignored unless the peer is one of ClientConfig.proxies: a client that knows only proxies stays behind them.
  void LearnFromProxy(const v1::Located& located);
  // The stream is of no use: closes it, if there is one, and goes on to the next endpoint.
  void Abandon(Time now, CloseReason why, Effects& out);
  // The next stream leads to a replica. Does nothing while there is one, or one is being dialled.
  void SkipProxies() {
    if (phase_ == Phase::kIdle) locator_.SkipProxies();
  }
  // No stream is needed until the next Run.
  void Drop(Effects& out);

  // Starts over, as a new client that knows nothing but `record`.
  void StartFrom(const v1::CellRecord& record, Effects& out);
  const v1::CellRecord& record() const { return record_; }
  // The peer has served this client, as the master of cell `id` in `epoch` unless these are 0. Records its cell; if the record
  // rejects that, abandons the stream and returns false.
  bool RecordCell(Time now, uint64_t id, Epoch epoch, Effects& out);
  // From now on only replicas of the present peer's cell will do, until ChooseCell.
  void PinCell();
  // There is no session: whatever cell the endpoints belong to, if it is one and the record admits it. They are asked anew.
  // `for_session`: only the master will do.
  void ChooseCell(Time now, bool for_session, Effects& out);
  // They belong to several. ChooseCell asks them again.
  bool mixed() const { return !pinned_ && survey_.mixed(); }
  // Which it is, as far as that is known.
  CellIdentity cell() const { return pinned_ ? cell_ : survey_.cell(); }
  uint64_t cell_id() const { return pinned_ ? cell_.id : peer_cell_.id; }
  // That of the present peer's greeting; 0: it has named none.
  uint32_t incarnation() const { return peer_.incarnation(); }
  // The master has named the id, which its greeting may have lacked.
  void LearnCellId(uint64_t id) { peer_cell_.id = peer_cell_.id == 0 ? id : peer_cell_.id; }
  // Whether PinCell was called since ChooseCell.
  bool pinned() const { return pinned_; }
  const std::vector<EndpointCell>& endpoints() const { return survey_.endpoints(); }
  // The last one since a master answered; null: none.
  const Refusal* refusal() const { return refusal_.has_value() ? &*refusal_ : nullptr; }

  // Ends a survey that has taken long enough. Leaves a replica that is not of the cell which was found, or that names another
  // one as the master.
  void RunSurvey(Time now, Effects& out);
  Time SurveyAt() const { return survey_.ends_at(); }
  // When Run has to do with dialling, and with a stream that is up; kNever: nothing to do.
  Time DialAt() const;
  Time ProbeAt() const;

 private:
  void AskOthers(Time now, Duration round_trip, bool proven, Effects& out);
  // Whether several dials may compete for the stream.
  bool Races() const { return !pinned_ && config_->proxies.empty(); }
  // Ends the stream. If that is still being dialled, the survey may go on with it.
  void SetAside(Time now, CloseReason why, Effects& out);
  // Makes a dial of the survey the stream, or closes it. `in_use`: there was a stream that is up().
  void OnSurveyed(Time now, const Survey::Dial& dial, const ConnUp& up, bool in_use, Effects& out);
  void Note(v1::Code code, const std::string& reason);
  // Abandons the stream if the record rejects `met`, and returns whether it does.
  bool Rejects(Time now, const v1::CellRecord& met, Effects& out);

  static constexpr int kHaste = 4;
  static constexpr int kSlowDials = 3;
  enum class Phase : uint8_t { kIdle, kDialling, kUp };

  bool IsForeign(const CellIdentity& peer) const;
  // A dial may take 250 ms, 500 ms, 1 s, 2 s: a machine that is off says nothing, and there are others; but to who is far away all
  // are slow. Near replicas keep that time short, so a search that has lasted long allows all of it: only the master may be far.
  // A master that is known to be far has two of its round trips at once.
  Duration DialMax() const {
    if (!hurries_ && dialled_at_ - search_began_ > locator_.search_time()) return config_->stall;
    const int doublings = std::clamp(locator_.timeouts(), hurries_ ? std::min(slow_dials_, 1) : slow_dials_, kSlowDials);
    const Duration known = locator_.endpoint() == master_endpoint_ ? std::min(2 * master_round_trip_, config_->stall) : 0;
    return std::max<Duration>({config_->stall >> (kSlowDials - doublings), known, 1});
  }
  // After so much silence a stream is abandoned. The answer to a Ping has half of it, which must exceed a round trip.
  Duration SilenceMax() const {
    const Duration patient = config_->stall + (has_stalled_ && need_ != Need::kLease ? transfer_time_ : 0);
    return std::max(need_ == Need::kAnswers && haste_ > 1 ? config_->stall / haste_ : patient, 3 * round_trip_);
  }

  const ClientConfig* config_;
  Locator locator_;
  Phase phase_ = Phase::kIdle;
  ConnId conn_;         // of the latest dial
  uint64_t dials_ = 0;  // also the connection number
  Time dialled_at_ = 0;
  Time search_began_ = kNever;  // the first dial since a master has answered, or since a long pause in dialling
  int slow_dials_ = 0;          // that took too long, since one was quick
  bool hurries_ = false;        // a holder near its cell dials in quick succession while much of its lease is left [D-120]
  Duration round_trip_ = 0;     // the shortest on the stream, of its handshake or a Ping
  std::string master_endpoint_;  // where a master has answered last
  Duration master_round_trip_ = 0;  // of that stream
  Time heard_at_ = 0;           // last arrival on the stream
  Time asked_at_ = kNever;      // first Ping since then
  Time pinged_at_ = 0;          // latest Ping
  uint64_t pings_ = 0;
  Need need_ = Need::kLease;
  Time ask_from_ = 0;           // a quiet stream is not asked before
  Duration transfer_time_ = 0;
  bool has_stalled_ = false;    // a stream was abandoned for its silence, since the master has changed
  Duration ping_period_ = 0;
  int haste_ = kHaste;
  bool was_hasty_ = false;      // the last stream was abandoned sooner than after `stall`
  Epoch epoch_;                 // of the master that answered last
  ReplicaId member_;
  std::optional<Refusal> refusal_;
  CellIdentity peer_cell_;
  v1::Hello peer_;
  v1::CellRecord record_;
  bool proven_ = false;         // by a certificate
  Survey survey_;
  bool seeks_master_ = false;   // by the greetings, until the first stream since ChooseCell is used
  bool pinned_ = false;
  CellIdentity cell_;           // if pinned
};

}  // namespace bramah::client

#endif  // BRAMAH_CORE_CLIENT_SESSION_CONNECTION_H_
