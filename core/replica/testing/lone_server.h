// For tests: a server that is the only replica of its cell, with a disk that completes every batch at once. The test plays its
// clients, message by message.
#ifndef BRAMAH_CORE_REPLICA_TESTING_LONE_SERVER_H_
#define BRAMAH_CORE_REPLICA_TESTING_LONE_SERVER_H_

#include <gtest/gtest.h>

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/api/effects.h"
#include "core/api/features.h"
#include "core/api/step.h"
#include "core/base/time.h"
#include "core/replica/config.h"
#include "core/replica/testing/lone_driver.h"
#include "core/wire/kinds.h"

namespace bramah::replica {

inline constexpr Duration kTestLease = 12 * kSecond;

class LoneServer : public LoneDriver {
 public:
  // Serves when made, unless `members` are more than it or its clock is known to be wrong. `change`: the settings.
  explicit LoneServer(uint32_t members = 1, bool clock_trusted = true, void (*change)(ServerConfig&) = nullptr)
      : LoneDriver(Changed(ConfigOf(members, kTestLease), change)) {
    BootServer();
    TellOfClock(clock_trusted);  // before the disk has done anything
    if (members == 1 && clock_trusted) RunUntil([this] { return view().phase == Phase::kServing; });
  }

  const std::vector<CoreEvent>& events() const { return events_; }
  bool Reached(ProbeId id) const { return probes_.Reached(id); }
  // Why it has halted, if it has.
  std::optional<HaltReason> halt() const { return halt_; }

  void RunTo(Time until) {
    while (DoNext(until)) {
    }
    MoveTo(until);
  }
  void Run(Duration length) { RunTo(now() + length); }
  // It gets no time: whatever is due comes afterwards.
  void StandStill(Duration length) { MoveTo(now() + length); }
  // A queue grows for all that time, so its timers are ever later.
  void RunOverloaded(Duration length) {
    for (const Time began = now(); now() < began + length; Step(TimerFired{TimerId::kContinue, now() - began})) Run(kSecond / 10);
  }
  template <class Done>
  void RunUntil(Done done) {
    for (int step = 0; step < 10'000 && !done(); ++step) DoNext(kNever - 1);
    EXPECT_TRUE(done());
  }

  void TellOfClock(bool trusted) { Step(ClockRate{trusted}); }
  // It is about to be stopped.
  void MakeRoom() { Step(TransferLeadership()); }

  // What it says to whoever connects now.
  const v1::Hello& greeting() const { return greeting_; }
  bool HasClosed(ConnId conn) const { return std::find(closed_.begin(), closed_.end(), conn) != closed_.end(); }
  // The latest connection that it dialled to the member; none if it never did.
  ConnId Dialled(ReplicaId member) const {
    const auto at = dialled_.find(member);
    return at == dialled_.end() ? ConnId() : at->second;
  }
  // The other members say `hello` when they are dialled, vote for this one and store what it sends, until FallSilent.
  // With `only`, just that member does. A replica whose `hello` names no feature is of this release, here and in Connect.
  void Follow(const v1::Hello& hello = v1::Hello(), ReplicaId only = {}) {
    follow_ = true;
    for (const auto& [member, conn] : std::map<ReplicaId, ConnId>(dialled_)) {
      if (only && member != only) continue;
      v1::Hello theirs = hello;
      if (theirs.features() == 0) theirs.set_features(kFeatures);
      theirs.set_version(1);
      theirs.set_cell(config_.cell);
      theirs.set_role(v1::Hello::SERVER);
      theirs.set_member(member.value());
      Step(ConnUp{conn, &theirs});
    }
  }
  // Completes the latest dial of `member` with this handshake and certificate.
  void AnswerDial(ReplicaId member, const v1::Hello& hello, const Proven* proven) {
    Step(ConnUp{Dialled(member), &hello, proven});
  }
  // The other members confirm no entry after `last`.
  void StoreUpTo(LogIndex last) { stored_max_ = last.value(); }
  void FallSilent() { follow_ = false; }
  // This one says nothing any more, though it is connected.
  void FallSilent(ReplicaId member) { silent_ = Dialled(member); }

  // A client's connection.
  ConnId Connect(const std::string& principal = "me") {
    v1::Hello hello;
    hello.set_connection_number(1);
    hello.set_principal(principal);
    return Connect(hello);
  }
  // One that says also this of itself.
  ConnId Connect(v1::Hello hello, const Proven* proven = nullptr) {
    hello.set_version(1);
    hello.set_cell(config_.cell);
    if (hello.role() == v1::Hello::UNKNOWN) hello.set_role(v1::Hello::CLIENT);
    if (hello.role() == v1::Hello::PEER && hello.features() == 0) hello.set_features(kFeatures);
    last_conn_ += 2;
    Step(ConnUp{ConnId(last_conn_), &hello, proven});
    return ConnId(last_conn_);
  }
  // Another member's.
  ConnId ConnectPeer(ReplicaId member) {
    v1::Hello hello;
    hello.set_role(v1::Hello::PEER);
    hello.set_member(member.value());
    return Connect(hello);
  }
  void HangUp(ConnId conn) { Step(ConnDown{conn, CloseReason::kPeerClosed}); }
  template <class M>
  void Send(ConnId conn, const M& message) {
    Step(Deliver{conn, Message{KindOf<M>::kKind, &message}});
  }
  // Another one was read together with it, and is sent next.
  template <class M>
  void SendFollowed(ConnId conn, const M& message) {
    followed_ = true;
    Send(conn, message);
    followed_ = false;
  }
  // What was sent to `conn` of type M, in order, since it was last asked for.
  template <class M>
  std::vector<M> Take(ConnId conn) {
    std::vector<M> taken;
    for (auto at = sent_.begin(); at != sent_.end();) {
      const M* const body = at->first == conn ? dynamic_cast<const M*>(at->second.get()) : nullptr;
      if (body != nullptr) taken.push_back(*body);
      at = body != nullptr ? sent_.erase(at) : std::next(at);
    }
    return taken;
  }

  // A session with this nonce; 0 if none was made.
  uint64_t Create(ConnId conn, uint64_t nonce) { return Create(conn, CreateOf(nonce)).session(); }
  v1::CreateSessionReply Create(ConnId conn, const v1::CreateSession& create) {
    Send(conn, create);
    const auto replies = Take<v1::CreateSessionReply>(conn);
    return replies.empty() ? v1::CreateSessionReply() : replies.back();
  }
  static v1::CreateSession CreateOf(uint64_t nonce) {
    v1::CreateSession create;
    create.set_nonce_high(nonce);
    create.set_nonce_low(~nonce);
    return create;
  }
  // Sends a KeepAlive; its answers are left to Take.
  void KeepAlive(ConnId conn, uint64_t session, uint64_t nonce) {
    v1::KeepAlive keep;
    keep.set_session(session);
    keep.set_epoch(view().epoch.value());
    keep.set_nonce(nonce);
    Send(conn, keep);
  }
  // The answer to a command, OK or not.
  v1::Reply Call(ConnId conn, v1::Command command) {
    v1::Request request;
    request.set_epoch(view().epoch.value());
    request.set_id(++last_id_);
    *request.mutable_command() = std::move(command);
    return Ask(conn, request);
  }
  v1::Reply Ask(ConnId conn, const v1::Request& request) {
    Send(conn, request);
    auto replies = Take<v1::Reply>(conn);
    if (replies.empty()) {  // an Acquire that queues waits for company
      Run(kMillisecond);
      replies = Take<v1::Reply>(conn);
    }
    EXPECT_EQ(replies.size(), 1u);
    return replies.empty() ? v1::Reply() : replies.back();
  }

 private:
  static ServerConfig Changed(ServerConfig config, void (*change)(ServerConfig&)) {
    if (change != nullptr) change(config);
    return config;
  }

  void Step(const Input& input) override {
    LoneDriver::Step(input);
    while (!answers_.empty()) {
      const Answer answer = std::move(answers_.front());
      answers_.pop_front();
      LoneDriver::Step(Deliver{answer.conn, Message{answer.kind, answer.body.get()}});
    }
  }
  template <class M>
  void AnswerWith(ConnId conn, M message) {
    answers_.push_back({conn, KindOf<M>::kKind, std::make_unique<M>(std::move(message))});
  }
  void FollowOn(const Effects::SendOp& send) {
    if (const auto* vote = dynamic_cast<const v1::VoteRequest*>(send.body)) {
      v1::VoteReply reply;
      reply.set_term(vote->term());
      reply.set_pre_vote(vote->pre_vote());
      reply.set_granted(true);
      AnswerWith(send.to, reply);
    }
    if (const auto* append = dynamic_cast<const v1::AppendRequest*>(send.body)) {
      v1::AppendReply reply;
      reply.set_term(append->term());
      reply.set_round(append->round());
      reply.set_success(true);
      reply.set_match_index(std::min(stored_max_, append->prev_index() + static_cast<uint64_t>(append->entries_size())));
      AnswerWith(send.to, reply);
    }
  }
  void OnEffect(const Effects& effects, Effects::Ref ref) override {
    if (ref.op == Effects::Op::kHalt) halt_ = effects.halt(ref).why;
    if (ref.op == Effects::Op::kListen) greeting_ = effects.connect(ref).hello;
    if (ref.op == Effects::Op::kClose) closed_.push_back(effects.close(ref).conn);
    if (ref.op == Effects::Op::kConnect) {  // to "r2:1"
      const Effects::ConnectOp& connect = effects.connect(ref);
      dialled_[ReplicaId(static_cast<uint32_t>(connect.endpoint[1] - '0'))] = connect.conn;
    }
    if (ref.op != Effects::Op::kSend) return;
    if (follow_ && effects.send(ref).to != silent_) FollowOn(effects.send(ref));
    std::unique_ptr<google::protobuf::Message> copy(effects.send(ref).body->New());
    copy->CopyFrom(*effects.send(ref).body);
    sent_.emplace_back(effects.send(ref).to, std::move(copy));
  }
  void OnStepped(Effects& effects) override {
    events_.insert(events_.end(), effects.events().begin(), effects.events().end());
    probes_.Merge(effects.probes());
  }
  bool DoNext(Time until) {
    if (next_timer() > until) return false;
    FireTimer();
    return true;
  }

  struct Answer {
    ConnId conn;
    MessageKind kind;
    std::unique_ptr<google::protobuf::Message> body;
  };
  std::deque<Answer> answers_;  // of the other members
  std::map<ReplicaId, ConnId> dialled_;
  std::vector<ConnId> closed_;
  v1::Hello greeting_;
  bool follow_ = false;
  uint64_t stored_max_ = UINT64_MAX;
  ConnId silent_;  // of a member that does not follow
  std::vector<std::pair<ConnId, std::unique_ptr<google::protobuf::Message>>> sent_;
  std::vector<CoreEvent> events_;
  Probes probes_;
  std::optional<HaltReason> halt_;
  uint64_t last_conn_ = 0;
  uint64_t last_id_ = 0;
};

}  // namespace bramah::replica

#endif  // BRAMAH_CORE_REPLICA_TESTING_LONE_SERVER_H_
