// ZkSession: the library of a simulated ZooKeeper client. It keeps one session over many connections, as the real ones do: it
// pings after a third of the timeout, leaves a server that is silent for two thirds, and sets its watches again. Until it leaves,
// its application trusts the session. It never repeats a request. It also plays the replica's driver, which has SASL and a part
// of the flow control.
#ifndef BRAMAH_SIM_ZK_SESSION_H_
#define BRAMAH_SIM_ZK_SESSION_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/api/effects.h"
#include "sim/zk/checker.h"
#include "sim/zk/request.h"

namespace bramah::sim {

// The longest pause between two attempts to connect.
inline constexpr Duration kZkRedialMax = 1'280 * kMillisecond;

struct ZkClientConfig {
  uint64_t seed = 0;
  uint32_t number = 0;  // M of "cM"
  std::vector<std::string> endpoints;
  Duration timeout = 0;
  uint64_t window = 0;
  int64_t rho_ppm = 0;
  bool sheds_watches = false;  // at some reconnects it gives up its watches, which may be why it was disconnected
  bool extras = false;         // it uses TTLs, SASL and a shorter timeout
  bool certified = false;
  ZkChecker* checker = nullptr;
  std::function<void(Duration timeout)> heard;   // a frame of a session with that timeout; 0: it has left. May be null
  std::function<void(const std::string&)> tell;  // what it does, in words; may be null
};

// Dials the ZooKeeper port of config.endpoints[endpoint].
v1::Hello& ConnectZkClient(const ZkClientConfig& config, size_t endpoint, ConnId conn, Effects& out);

class ZkSession {
 public:
  // What the application hears; it may call the session.
  class Listener {
   public:
    // After the requests that restore the connection's state have been sent.
    virtual void OnConnected() = 0;
    // The session has expired, or is being closed. The next request opens another.
    virtual void OnEnded() = 0;
    virtual void OnEvent(const ZkEvent& event) = 0;
    // `tag`: as given to Submit.
    virtual void OnAnswer(uint64_t tag, const ZkRequest& request, const ZkAnswer& answer) = 0;

   protected:
    ~Listener() = default;
  };

  // Both arguments outlive the session.
  ZkSession(const ZkClientConfig* config, Listener* listener) : config_(*config), listener_(*listener) {}

  // The request is sent as soon as there is a connection, and is lost with that connection.
  void Submit(ZkRequest request, uint64_t tag = 0) { backlog_.push_back({std::move(request), tag}); }
  // Sends what was submitted, ignores the connection from then on without closing it, and makes no other until `until`.
  void Abandon(Time now, Time until, Effects& out);

  // Until then it reports what it has read only once in a quarter of the timeout, so that responses trickle.
  void ReadSlowly(Time until) { slow_until_ = until; }

  // False if the input is not for this session.
  bool Step(Time now, const Input& input, Effects& out);
  // After every input and call. Returns when it has to be called again.
  Time Settle(Time now, Effects& out);

  SessionId id() const { return id_; }
  const std::string& password() const { return password_; }
  bool connected() const { return stage_ == Stage::kConnected; }
  // What it still waits for; empty: nothing.
  std::string Describe() const;
  // The number of the frame that it waits for, from 1; 0: it waits for none, or stays away on purpose.
  uint64_t AwaitedResponse(Time now) const;
  uint64_t Draw();

 private:
  enum class Stage : uint8_t { kApart, kDialling, kGreeting, kConnected };
  struct Pending {
    ZkRequest request;
    uint64_t tag = 0;
    Time sent_at = 0;
  };

  void Dial(Time now, Effects& out);
  void Leave(Time now);
  void Forget();
  void Send(Time now, Pending pending);
  void Flush(Time now, Effects& out);
  void OnSegment(Time now, const v1::ZkSegment& segment, Effects& out);
  void OnHandshake(Time now, std::string_view frame, Effects& out);
  void OnEvent(zk::JuteReader in);
  void OnResponse(Time now, std::string_view frame, Effects& out);
  void Believe(Time sent_at);
  void Trust(Time now);
  void Tell(const std::string& what) const;

  const ZkClientConfig& config_;
  Listener& listener_;
  uint64_t draws_ = 0;
  uint64_t frames_ = 0;      // received
  uint64_t handshakes_ = 0;  // that succeeded

  SessionId id_;
  std::string password_;
  Duration timeout_ = 0;
  Duration asked_ = kNever;              // the timeout of the unanswered handshake that resumes the session
  Duration abandoned_timeout_ = kNever;  // the least of those that were never answered: each may still arrive [L9]
  Position seen_;
  ZkWatches watches_;
  Time believes_until_ = INT64_MIN;
  bool closing_ = false;
  std::deque<Pending> backlog_;

  Stage stage_ = Stage::kApart;
  std::optional<size_t> endpoint_;  // the latest that it dialled; like real clients it takes them in turn
  ConnId conn_;
  Time dial_at_ = INT64_MIN;
  uint32_t failures_ = 0;  // connections in a row without a response
  Time heard_at_ = 0;      // or dialled, or greeted
  Time sent_at_ = 0;
  std::deque<Pending> unanswered_;
  std::string in_;
  std::string out_;
  std::vector<v1::SaslStep> sasl_;  // for the next segment
  Time slow_until_ = INT64_MIN;
  Time report_at_ = INT64_MIN;  // not before
  uint64_t unconsumed_ = 0;     // sent, and not reported as consumed
  uint64_t unreported_ = 0;     // received
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_SESSION_H_
