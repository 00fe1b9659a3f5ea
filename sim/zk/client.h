// ZkClient: the ZooKeeper application of one client process. It carries out the ZK_ operations of a plan through a ZkSession.
#ifndef BRAMAH_SIM_ZK_CLIENT_H_
#define BRAMAH_SIM_ZK_CLIENT_H_

#include <cstdint>
#include <string>
#include <vector>

#include "core/api/effects.h"
#include "core/base/keyed.h"
#include "sim/plan/plan.pb.h"
#include "sim/zk/session.h"

namespace bramah::sim {

class ZkClient final : private ZkSession::Listener {
 public:
  // `config` outlives the client.
  explicit ZkClient(const ZkClientConfig* config) : config_(*config), session_(config, this) {}
  ZkClient(const ZkClient&) = delete;

  void Begin(Time now, const v1::Operation& operation, Effects& out);
  // False if the input is not for this client.
  bool Step(Time now, const Input& input, Effects& out);

  SessionId session() const { return session_.id(); }
  uint64_t AwaitedResponse(Time now) const { return session_.AwaitedResponse(now); }
  // What it still has to do; empty: nothing.
  std::string Describe() const;

 private:
  // ZooKeeper's recipe: whoever has the sequential znode with the lowest number holds the lock, and each of the others watches
  // the one before its own. A client finds its own by its name, because the response to the creation may be lost.
  struct Lock {
    enum Stage : uint8_t { kNone, kAcquiring, kHolding, kReleasing };
    Stage stage = kNone;
    uint64_t tag = 0;  // of its latest requests; responses to earlier ones are ignored
    std::string path;
    std::string prefix;  // of the name of its znode
    std::string znode;
    std::string awaited;
    Duration hold = 0;
    Time release_at = kNever;
  };

  void OnConnected() override;
  void OnEnded() override;
  void OnEvent(const ZkEvent& event) override;
  void OnAnswer(uint64_t tag, const ZkRequest& request, const ZkAnswer& answer) override;

  void Settle(Effects& out);
  bool OneIn(uint64_t count) { return session_.Draw() % count == 0; }
  // Draws only in a rare operation.
  bool Rarely(uint64_t one_in) { return rare_ && OneIn(one_in); }
  template <class T, size_t kSize>
  T OneOf(const T (&choices)[kSize]) {
    return choices[Below(session_.Draw(), kSize)];
  }
  std::string DrawOddPath(const std::string& top);
  std::string DrawPath(const std::string& top);
  ZkRequest DrawRead(const std::string& top);
  ZkRequest DrawWrite(const std::string& top, bool in_multi);
  ZkRequest DrawRareRead(const std::string& top);
  ZkAcl DrawAcl();
  // Sends a four-letter word or a bad handshake on a connection of its own, which the replica closes.
  void BeginVisit(Effects& out);
  void ContinueVisit(const Input& input, Effects& out);
  void SubmitWrites(const std::string& top);
  void SubmitTtlRace(const std::string& path);
  void SubmitBurst(const std::string& path, Time slow_until);
  // Sends the next request of the lock: a listing, or the deletion.
  void ContinueLock();
  void JudgeContenders(const ZkAnswer& listing);

  const ZkClientConfig& config_;
  ZkSession session_;
  Time now_ = 0;
  Time armed_at_ = kNever;
  Lock lock_;
  uint64_t tags_ = 0;
  bool rare_ = false;                     // of the latest operation
  std::vector<std::string> visits_;       // what each sends
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_ZK_CLIENT_H_
