// Narrator: the timeline of a run, one sentence for each notable thing. Sentences name their processes and paths, so that
// sim/trace/subjects.h can filter them.
#ifndef BRAMAH_SIM_TRACE_NARRATOR_H_
#define BRAMAH_SIM_TRACE_NARRATOR_H_

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/trace/cell_watch.h"
#include "sim/world/world.h"

namespace bramah::sim {

// "r1 r3", or "r*" and "c*" for all of several replicas or clients.
std::string NamesText(const World& world, const std::vector<ProcessId>& processes);
// "OK, generation 3"
std::string OutcomeText(const v1::Outcome& outcome);

class Narrator : public Observer {
 public:
  using Tell = std::function<void(Time at, const std::string& line)>;
  // `with_calls`: also a line for each call and each response.
  Narrator(Tell tell, bool with_calls) : tell_(std::move(tell)), with_calls_(with_calls) {}

  void Attached(const World& world) override { world_ = &world; }
  void Booted(Time at, ProcessId process) override;
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Halted(Time at, ProcessId process, const Effects::HaltOp& halt) override;
  void DiskLost(Time at, ProcessId process) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;
  void Called(Time at, ProcessId process, const Call& call, std::string_view path) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;
  void Ordered(Time at, ProcessId process, const Application::Order& order) override;
  void ServiceDid(Time at, ProcessId process, const std::string& what) override;
  void ServiceSent(Time at, MessageId id, ProcessId from, ProcessId to, const std::string& message) override;
  void ServiceStepped(Time at, ProcessId process, const ServiceStep& step) override;
  void Marked(Time at, ProcessId process, std::string_view mark) override;
  void WritesDamaged(Time at, ProcessId process, bool lost, bool torn) override;
  void Requested(Time at, const ResourceRequest& request, bool accepted) override;
  void Struck(Time at, const Strike& strike) override;
  void FaultEnded(Time at, const Strike& strike) override;
  void Resumed(Time at, ProcessId process) override;
  void Lifted(Time at) override;
  void Noted(Time at, const std::string& what) override { tell_(at, what); }

 private:
  void TellOf(Time at, ProcessId process, const std::string& what) const;
  void TellEvent(Time at, ProcessId process, const Node& node, const CoreEvent& event);
  void TellMembers(Time at, ProcessId process, const CoreEvent& event, const v1::Configuration& members);
  void TellChanges(Time at, const CellWatch::Changes& changes, const Effects& effects) const;
  std::string WhyReleased(SessionId holder, const Effects& effects) const;
  std::string ClientOf(SessionId session) const;
  std::string StrikeText(const Strike& strike) const;

  Tell tell_;
  bool with_calls_;
  const World* world_ = nullptr;
  CellWatch cell_;
  std::map<ProcessId, v1::Configuration> members_;               // that each leader went by last
  std::map<std::pair<ProcessId, HandleId>, std::string> locks_;  // the paths of those that clients hold
  std::map<std::pair<ProcessId, CallId>, std::string> calls_;    // in flight, in words
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_NARRATOR_H_
