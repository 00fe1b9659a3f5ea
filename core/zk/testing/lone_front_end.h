// LoneFrontEnd: the front end of a master whose entries commit at once, with the sockets of its clients.
#ifndef BRAMAH_CORE_ZK_TESTING_LONE_FRONT_END_H_
#define BRAMAH_CORE_ZK_TESTING_LONE_FRONT_END_H_

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/admission/pace.h"
#include "core/base/check.h"
#include "core/zk/front_end.h"
#include "core/zk/store/store.h"

namespace bramah::zk {

class LoneFrontEnd final : private Replica {
 public:
  LoneFrontEnd() {
    options.sha1 = [](std::string_view bytes) { return std::string(bytes); };
  }

  ConnId Connect(Origin origin = {"127.0.0.1:5000", "anonymous"}) {
    latest_ = ConnId(latest_.value() + 2);
    front_.gateway().OnClientUp(context(), latest_, std::move(origin));
    Settle();
    return latest_;
  }
  // `consumed`: how many more bytes the client has read.
  void Send(ConnId conn, std::string_view bytes, uint64_t consumed = 0, const v1::SaslStep* sasl = nullptr) {
    if (!IsOpen(conn)) return;
    v1::ZkSegment segment;
    segment.mutable_data()->assign(bytes);
    segment.set_consumed(consumed);
    if (sasl != nullptr) *segment.add_sasl() = *sasl;
    front_.OnSegment(context(), conn, segment, now_ / kMillisecond);
    Settle();
  }
  // All that was written to the socket and not read yet.
  std::string Read(ConnId conn) {
    std::string bytes = std::exchange(written_[conn], {});
    Send(conn, "", bytes.size());
    return bytes;
  }
  void Disconnect(ConnId conn) {
    if (IsOpen(conn)) front_.OnConnDown(context(), conn);
    Settle();
  }
  // With a step in each interval of a heartbeat.
  void Pass(Duration duration) {
    for (const Time end = now_ + duration; now_ < end; Settle()) now_ += 50 * kMillisecond;
  }
  void FireTimer() {
    front_.OnTimer();
    Settle();
  }
  // Without any step, as if the process was stopped.
  void Freeze(Duration duration) {
    master_overload.Report(admission::Scope::kAll, now_ += duration, duration);
    if (duration > admission::OverloadPolicy().credit_max) front_.service().OnOutage(context());
  }
  // Another master takes over after so long, and has no connections.
  void FailOver(Duration outage) {
    front_.Resign(context());
    now_ += outage;
    Settle();
  }
  // An operator's order has been applied.
  void Evict(SessionId session) { front_.service().OnEvicted(session); }
  void LimitRate(uint32_t per_second) { pace_.emplace(per_second); }

  Time now() const { return now_; }
  bool IsOpen(ConnId conn) const { return front_.Owns(conn); }
  size_t unread(ConnId conn) { return written_[conn].size(); }
  const Store* store() const override { return &store_; }
  const Service& service() const { return front_.service(); }
  // Why clients were disconnected.
  const std::vector<std::string>& log() const { return log_; }

  Options options;
  bool fires_timer = true;  // whenever it is due
  bool confirmed = true;    // a majority answers
  admission::Overload master_overload;
  size_t writes_max = 512;  // in flight
  bool disk_lags = false;
  std::function<std::string(ConnId, SessionId)> admit = [](ConnId, SessionId) { return ""; };
  Room room = {1 << 30, 100, 100, 100};

 private:
  Context context() { return {now_, out_, *this}; }

  bool IsDue() const { return front_.service().due() <= now_; }

  void Settle() {
    for (front_.Settle(context()); !entries_.empty() || (fires_timer && IsDue()); front_.Settle(context())) {
      if (fires_timer && IsDue()) front_.OnTimer();
      for (; !entries_.empty(); entries_.pop_front()) {
        applied_ = applied_.Next();
        store_.Apply(applied_, entries_.front().first, entries_.front().second, room, result_);
        front_.service().OnApplied(context(), result_);
      }
    }
    for (const Effects::Ref op : out_.ops()) {
      if (op.op == Effects::Op::kSend) written_[out_.send(op).to] += static_cast<v1::ZkSegment*>(out_.send(op).body)->data();
    }
    for (const CoreEvent& event : out_.events()) {
      if (event.kind == CoreEvent::kZooKeeperDropped) log_.emplace_back(event.text);
    }
    front_.gateway().TakeClosed();
    out_.Clear();
  }

  ReplicaId id() const override { return ReplicaId(1); }
  Route route() const override { return {Term(1), id(), true, false, kSecond}; }
  void Dial(ConnId, ReplicaId) override { BRAMAH_CHECK(false); }
  std::string Admit(ConnId conn, const std::string&, SessionId session) override { return admit(conn, session); }
  void HasSession(ConnId) override {}
  Position applied() const override { return applied_; }
  bool leads() const override { return true; }
  Followers followers() const override { return {}; }
  bool serves() const override { return true; }
  bool HasLease() const override { return true; }
  uint64_t StartRound() override { return 0; }
  uint64_t ConfirmedRound() const override { return 0; }
  Duration authority_margin() const override { return 600 * kMillisecond; }
  bool LedRecently() const override { return confirmed; }
  admission::Overload& overload() override { return master_overload; }
  Time ChargeRequest(const std::string& principal, Time arrived) override { return pace_->Charge(now_, principal, arrived); }
  void ChargeResponse(const std::string& principal, size_t bytes) override { pace_->Answered(now_, principal, bytes); }
  bool HasRoom(SessionId, uint64_t) const override { return writes_ < writes_max; }
  bool WaitsForDisk(uint64_t) const override { return disk_lags; }
  uint64_t RoomToGrow(bool) const override { return UINT64_MAX; }
  void BeginWrite(SessionId, uint64_t) override { ++writes_; }
  void EndWrite(SessionId, uint64_t) override { --writes_; }
  bool MayPropose() const override { return true; }
  Position Propose(SessionId session, int32_t, std::string_view transaction) override {
    entries_.emplace_back(session, transaction);
    return Position(applied_.value() + entries_.size());
  }
  MacKey secret() const override { return {1, 2}; }

  FrontEnd front_{&options};
  std::optional<admission::Pace> pace_{std::in_place, 0};
  size_t writes_ = 0;
  Store store_;
  Result result_;
  Effects out_;
  Time now_ = 0;
  Position applied_;
  ConnId latest_;
  std::deque<std::pair<SessionId, std::string>> entries_;
  std::map<ConnId, std::string> written_;
  std::vector<std::string> log_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_TESTING_LONE_FRONT_END_H_
