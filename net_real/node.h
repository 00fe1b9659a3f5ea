// Node: feeds a pure core (server or client) with what the real world does, and carries out its effects: connections, timers and
// messages that wait for the disk. One thread; nothing here is locked. [contract E1-E7 of core/api/effects.h]
#ifndef BRAMAH_NET_REAL_NODE_H_
#define BRAMAH_NET_REAL_NODE_H_

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "net_real/base/clock.h"
#include "net_real/transport/links.h"

namespace bramah::net_real {

struct NodeCounters : LinkCounters {
  uint64_t steps = 0;
};

class Node : private LinksOwner {
 public:
  explicit Node(asio::io_context& io, const Limits& limits = {});
  Node(const Node&) = delete;
  virtual ~Node();

  NodeCounters counters() const { return {links_.counters(), steps_}; }

 protected:
  // ---- the core, and what only some nodes carry out
  virtual void Step(Time now, const Input& input, Effects& out) = 0;
  virtual void OnDisk(Lane, Ticket, absl::Span<const FileOp>) {}
  virtual void OnListen(const v1::Hello&) {}
  virtual void OnReply(CallId, const v1::Outcome&) {}
  virtual void OnEvent(const CoreEvent&) {}
  virtual void OnHalt(const Effects::HaltOp&) {}
  // For connections that a node has beside those that it gave to Accept.
  virtual void OnOtherSend(const Effects::SendOp&) {}
  virtual void OnOtherClose(ConnId) {}
  // A peer said who it is, whatever the core makes of it.
  virtual void OnPeer(const v1::Hello&) {}
  std::optional<v1::Farewell> OnGuest(ConnId, const v1::Hello&) override { return std::nullopt; }
  void OnLeft(ConnId) override {}
  // Feeds what a peer sent. All that was read together came at the same instant.
  void OnMessage(ConnId conn, const Message& message) override;
  // Appends the frame of what the core sends.
  virtual void Encode(ConnId to, MessageKind kind, google::protobuf::Message* body, std::string* frame);
  // Within a Step: whether an input follows at once that was read or fed together with this one. If it does not come after all,
  // because the connection was closed or bytes are no frame, another input does.
  bool followed() const { return feeds_more_ || links_.followed(); }

  virtual ClockReading LookAtClocks() { return ReadClocks(); }
  // The instant of the present input.
  Time now() const { return now_; }

  // Reads the clock, steps, carries out. Never from within another Feed: post it. If the machine has slept since the last time,
  // the core hears first that what it measured before is over.
  void Feed(const Input& input);
  // The same with `count` inputs, `input(0)` and so on, at one instant. What they send leaves together.
  template <class InputOf>
  void FeedTogether(size_t count, const InputOf& input) {
    Look();
    for (size_t i = 0; i < count; ++i) {
      feeds_more_ = i + 1 < count;
      StepOnce(input(i));
    }
    links_.FlushAll();
  }
  // Takes over an accepted connection. `hello` is what OnListen was given; `place` is given back when the socket is closed.
  void Accept(asio::ip::tcp::socket socket, const v1::Hello& hello, std::shared_ptr<void> place = nullptr, Security security = {});
  // Before anything is fed; its parts outlive what this node does.
  void Encrypt(Encryption encryption) { links_.Encrypt(std::move(encryption)); }
  const TlsIdentity* PeerOf(ConnId conn) const { return links_.PeerOf(conn); }
  void DismissIf(const Links::Judge& judge) { links_.DismissIf(judge); }
  // Whom this node neither hears nor speaks to. Before anything is fed.
  void SetCutOff(CutOff cut_off) { links_.SetCutOff(std::move(cut_off)); }
  // Sends a peer away and says why.
  void Dismiss(ConnId conn, const std::string& reason) { links_.Dismiss(conn, reason); }
  // Lets messages go that waited for this batch. Call it before DiskDone is fed [E2].
  void Complete(Lane lane, Ticket ticket);
  // Closes connections and timers; nothing is fed any more.
  void Stop();
  bool stopped() const { return stopped_; }
  size_t connection_count() const { return links_.size(); }

 private:
  struct HeldMessage {
    ConnId to;
    After after;
    std::string frame;
  };
  struct Timer {
    std::unique_ptr<BootTimer> timer;
    Time deadline = kNever;     // kNever: not armed
    Time waits_until = kNever;  // kNever: no wait is under way
    uint64_t generation = 0;    // the end of an earlier wait says nothing
  };

  void OnUp(ConnId conn, const v1::Hello& hello) override;
  void OnRead() override { Look(); }
  void OnDown(ConnId conn, CloseReason why) override;

  void CarryOut(Effects::Ref ref);
  void Send(const Effects::SendOp& send);
  void Connect(const Effects::ConnectOp& connect);
  void Arm(TimerId timer, Time at);
  void Cancel(TimerId timer);
  void Wait(TimerId timer);
  void OnWaited(TimerId timer);
  bool Satisfied(const After& after) const;
  void Look();
  void Take(const Input& input);
  void StepOnce(const Input& input);
  // Sees to it that something is fed after an input that was followed.
  void AwaitNext();

  asio::io_context& io_;
  uint64_t steps_ = 0;
  bool awaits_next_ = false;
  bool feeds_more_ = false;
  Effects effects_;
  std::string frame_;  // that is being sent
  Links links_;
  std::vector<HeldMessage> held_;  // in order of sending
  std::array<Timer, kTimerCount> timers_;
  Time now_ = 0;
  std::optional<Duration> slept_;  // none before the first look at the clocks
  std::array<Ticket, kLaneCount> completed_{};
  bool stopped_ = false;
  std::shared_ptr<char> alive_ =
      std::make_shared<char>();  // expires with this object; an expiry may still be in the loop's queue
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_NODE_H_
