#include "net_real/node.h"

#include <unistd.h>

#include <algorithm>
#include <utility>

#include "asio/post.hpp"
#include "core/base/check.h"
#include "core/wire/frame.h"
#include "net_real/transport/client_queue.h"

namespace bramah::net_real {

namespace {

// The time slept is known less exactly than this, and no machine is back sooner.
constexpr Duration kSleptForSure = kMillisecond;
// A follower whose disk is full or hangs holds back an acknowledgement for each heartbeat. Raft tolerates the loss of further ones.
constexpr size_t kHeldMessagesMax = 1 << 16;

}  // namespace

Node::Node(asio::io_context& io, const Limits& limits) : io_(io), links_(io, limits, this) {
  for (Timer& timer : timers_) timer.timer = std::make_unique<BootTimer>(io);
}

Node::~Node() { Stop(); }

void Node::Stop() {
  stopped_ = true;
  links_.CloseAll();
  held_.clear();
  for (Timer& timer : timers_) {
    ++timer.generation;
    timer.timer->cancel();
  }
}

void Node::Feed(const Input& input) {
  Look();
  Take(input);
}

void Node::Look() {
  const ClockReading reading = LookAtClocks();
  now_ = reading.now;
  const Duration before = std::exchange(slept_, reading.suspended).value_or(reading.suspended);
  if (reading.suspended - before <= kSleptForSure) return;
  Take(ClockRate{false});
  Take(ClockRate{true});
}

void Node::StepOnce(const Input& input) {
  if (stopped_) return;
  effects_.Clear();
  ++steps_;
  Step(now_, input, effects_);
  for (const Effects::Ref ref : effects_.ops()) {
    CarryOut(ref);
    if (stopped_) return;
  }
}

void Node::Take(const Input& input) {
  StepOnce(input);
  if (stopped_) return;
  if (followed()) return AwaitNext();
  awaits_next_ = false;
  links_.FlushAll();
}

void Node::AwaitNext() {
  if (std::exchange(awaits_next_, true)) return;
  asio::post(io_, [this, alive = std::weak_ptr<char>(alive_)] {
    if (!alive.expired() && awaits_next_) Feed(TimerFired{TimerId::kContinue});
  });
}

void Node::CarryOut(Effects::Ref ref) {
  switch (ref.op) {
    case Effects::Op::kSend: return Send(effects_.send(ref));
    case Effects::Op::kDisk: {
      if (!followed()) links_.FlushAll();  // so that others can begin with what they are told [E1]
      const Effects::DiskOp& disk = effects_.disk(ref);
      return OnDisk(disk.lane, disk.ticket, effects_.file_ops(disk));
    }
    case Effects::Op::kArm: return Arm(effects_.timer(ref).timer, effects_.timer(ref).at);
    case Effects::Op::kCancel: return Cancel(effects_.timer(ref).timer);
    case Effects::Op::kReply: return OnReply(effects_.reply(ref).call, *effects_.reply(ref).outcome);
    case Effects::Op::kConnect: return Connect(effects_.connect(ref));
    case Effects::Op::kListen: return OnListen(effects_.connect(ref).hello);
    case Effects::Op::kClose: {
      const ConnId conn = effects_.close(ref).conn;
      return links_.contains(conn) ? links_.Close(conn) : OnOtherClose(conn);
    }
    case Effects::Op::kEvent: return OnEvent(effects_.event(ref));
    case Effects::Op::kHalt: return OnHalt(effects_.halt(ref));
  }
}

// ---------------------------------------------------------------------------------------------------------------- messages

void Node::Send(const Effects::SendOp& send) {
  if (!links_.contains(send.to)) return OnOtherSend(send);
  constexpr size_t kKeptFrameBytes = 4 << 10;
  frame_.clear();
  Encode(send.to, send.kind, send.body, &frame_);
  if (Satisfied(send.after)) {
    links_.Queue(send.to, frame_);
  } else if (held_.size() < kHeldMessagesMax) {
    held_.push_back({send.to, send.after, frame_});
  }
  if (frame_.capacity() > kKeptFrameBytes) std::string().swap(frame_);
}

bool Node::Satisfied(const After& after) const {
  return completed_[static_cast<int>(Lane::kLog)] >= after.log && completed_[static_cast<int>(Lane::kBulk)] >= after.bulk;
}

void Node::Complete(Lane lane, Ticket ticket) {
  if (stopped_) return;
  completed_[static_cast<int>(lane)] = ticket;
  std::vector<HeldMessage> still_held;
  for (HeldMessage& message : held_) {
    if (Satisfied(message.after)) {
      links_.Queue(message.to, message.frame);
    } else {
      still_held.push_back(std::move(message));
    }
  }
  held_ = std::move(still_held);
  links_.FlushAll();
}

void Node::Encode(ConnId, MessageKind kind, google::protobuf::Message* body, std::string* frame) {
  EncodeFrame(kind, *body, frame);
}

// ------------------------------------------------------------------------------------------------------------- connections

void Node::Connect(const Effects::ConnectOp& connect) {
  BRAMAH_CHECK(connect.conn.value() % 2 == 1);
  v1::Hello hello = connect.hello;
  hello.set_process_id(static_cast<uint64_t>(getpid()));
  links_.Dial(connect.conn, connect.endpoint, hello);
}

void Node::Accept(asio::ip::tcp::socket socket, const v1::Hello& hello, std::shared_ptr<void> place, Security security) {
  if (!stopped_) links_.Accept(std::move(socket), hello, std::move(place), std::move(security));
}

void Node::OnUp(ConnId conn, const v1::Hello& hello) {
  OnPeer(hello);
  const TlsIdentity* const peer = links_.PeerOf(conn);
  if (peer == nullptr) return Feed(ConnUp{conn, &hello});
  const Proven proven{ReplicaId(peer->replica), peer->principal, peer->proxy};
  Feed(ConnUp{conn, &hello, &proven});
}

void Node::OnMessage(ConnId conn, const Message& message) {
  Take(Deliver{conn, message, message.kind == MessageKind::kZkSegment ? UnixMilliseconds() : 0});
}

void Node::OnDown(ConnId conn, CloseReason why) { Feed(ConnDown{conn, why, links_.refusal()}); }

// ------------------------------------------------------------------------------------------------------------------ timers

// Most armings move a timer a little further away: then the wait that is under way stays, and looks at the deadline when it is
// over.
void Node::Arm(TimerId id, Time at) {
  Timer& timer = timers_[static_cast<int>(id)];
  timer.deadline = at;
  if (std::max(at, now_) < timer.waits_until) Wait(id);
}

void Node::Cancel(TimerId id) { timers_[static_cast<int>(id)].deadline = kNever; }

void Node::Wait(TimerId id) {
  Timer& timer = timers_[static_cast<int>(id)];
  const uint64_t generation = ++timer.generation;
  timer.waits_until = std::max(timer.deadline, now_);
  timer.timer->expires_at(ToTimePoint(timer.waits_until));
  timer.timer->async_wait([this, id, generation, alive = std::weak_ptr<char>(alive_)](std::error_code error) {
    if (error || alive.expired() || stopped_ || timers_[static_cast<int>(id)].generation != generation) return;
    OnWaited(id);
  });
}

void Node::OnWaited(TimerId id) {
  Timer& timer = timers_[static_cast<int>(id)];
  const Time now = Now();
  const Duration late = std::max(now - std::exchange(timer.waits_until, kNever), asio::use_service<ClientQueue>(io_).Delay(now));
  if (timer.deadline <= now) {
    timer.deadline = kNever;
    return Feed(TimerFired{id, late});
  }
  if (timer.deadline != kNever) Wait(id);
  if (late >= TimerFired::kLateMin) Feed(TimerFired{TimerId::kContinue, late});
}

}  // namespace bramah::net_real
