// LateFrames: finds the ZooKeeper clients whose trust in their session rests on a frame that the world has delayed beyond the
// premise of L9, and has the excuse late_frame granted for exactly the time between the master's promise and the client's trust.
#ifndef BRAMAH_SIM_RUN_CHECKS_LATE_FRAMES_H_
#define BRAMAH_SIM_RUN_CHECKS_LATE_FRAMES_H_

#include <cstdint>
#include <map>

#include "sim/run/grants.h"
#include "sim/world/observer.h"

namespace bramah::sim {

class LateFrames : public Observer {
 public:
  // `grants` outlives this object.
  LateFrames(int64_t rho_ppm, Grants* grants) : rho_ppm_(rho_ppm), grants_(grants) {}

  // Client M of "cM", whose session has this timeout, has read a frame from the segment that was delivered last.
  void Heard(Time at, uint32_t client, Duration timeout);
  // The client has no connection any more.
  void Left(Time at, uint32_t client);
  // Grants and revokes what is due. Call it before each step.
  void Advance(Time at);

  void Attached(const World& world) override { world_ = &world; }
  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t /*frame_bytes*/) override;
  void Fared(Time at, MessageId id, MessageFate fate) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;

 private:
  struct Gap {
    Time from = 0;   // The master's promise ends then.
    Time until = 0;  // The client's trust ends then.
  };

  int64_t rho_ppm_;
  Grants* grants_;
  const World* world_ = nullptr;
  std::map<MessageId, Time> origins_;  // When the master sent the bytes of each segment that is in transit from a replica.
  Time delivered_origin_ = 0;          // When the master sent the bytes of the segment that was delivered last.
  bool relays_ = false;                // The latest step has passed a master's segment on.
  std::map<uint32_t, Gap> gaps_;       // The gap of each client that has one.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_LATE_FRAMES_H_
