// Records what clients believe: their leases, and the locks that they hold. A belief ends with the local lease, without any step
// of the client, so drawing it from events alone would show two holders in a correct run.
#ifndef BRAMAH_SIM_RECORD_CLIENT_RECORDER_H_
#define BRAMAH_SIM_RECORD_CLIENT_RECORDER_H_

#include <map>
#include <optional>
#include <utility>

#include "core/client/client.h"
#include "sim/record/recorder.h"

namespace bramah::sim {

class ClientRecorder : public Recorder {
 public:
  using Recorder::Recorder;
  // Forgets an earlier run.
  void Attached(const World& world) override {
    Recorder::Attached(world);
    clients_.clear();
  }
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;
  void ClockChanged(Time at, ProcessId process, const LocalClock& clock) override;
  void Finish(Time at) override;

 private:
  using HoldKey = std::pair<HandleId, Position>;  // with the generation
  struct Hold {
    client::HeldLock lock;
    Track track;
    std::optional<size_t> belief = {};  // its position in the recording, while it lasts
  };
  struct Client {
    ProcessId process;
    Track lease;
    client::SessionState state = client::SessionState::kNone;
    Time local_lease_end = 0;
    Time lease_end = 0;  // 0: it trusts no lease
    std::map<HoldKey, Hold> holds = {};
  };

  // Ends the lease, if that was due by `at`.
  void CatchUp(Time at, Client& client);
  void SetHolds(Time at, const std::vector<client::HeldLock>& held, Client& client);
  void Draw(Time at, Client& client);
  void SetBelieved(Time at, ProcessId process, bool believed, Hold& hold);

  std::map<ProcessId, Client> clients_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_CLIENT_RECORDER_H_
