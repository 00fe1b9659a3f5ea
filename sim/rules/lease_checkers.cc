#include "sim/rules/lease_checkers.h"

#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/plan/plan.h"
#include "sim/rules/client_lease_checker.h"
#include "sim/rules/proxy_lease_checker.h"
#include "sim/rules/replica_lease_checkers.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// Where voters promise nothing, only a round proves authority.
LeaseSettings LeaseSettingsOf(const v1::Plan& plan) {
  const bool promise = !plan.knobs().no_vote_promise();
  return {promise ? ElectionMinOf(plan) : 0, RhoOf(plan), plan.knobs().quorum_reads() || !promise};
}

// Gives each process its own rules at each start. They share no state, so restores and foreign cells need no special case.
class LeaseRulesObserver : public Observer {
 public:
  LeaseRulesObserver(const World& world, Reporter* reporter)
      : world_(world), reporter_(reporter), processes_(world.processes_with_strangers()) {}

  void Delivered(Time, ProcessId from, ProcessId, const Message&) override { sender_ = from; }

  void Stepped(Time at, ProcessId id, const Node& node, const Input& input, const Effects& effects) override {
    Process& process = processes_[id];
    if (std::holds_alternative<Boot>(input)) process = Started(id);
    if (const auto* rate = std::get_if<ClockRate>(&input)) process.doubted = !rate->trusted;
    const auto report = [&](std::string_view checker, const std::string& what) {
      reporter_->Report(checker, at, absl::StrCat(world_.NameOf(id), " ", what), {SubjectOf(id)});
    };
    const auto judged = [this](CheckerIndex checker) { reporter_->Judged(checker); };
    const auto* deliver = std::get_if<Deliver>(&input);
    const LocalStep step{.now = world_.ClockOf(id).ToLocal(at),
                         .doubted = process.doubted,
                         .input = input,
                         .effects = effects,
                         .received = deliver == nullptr ? Transmission() : Transmission{deliver->conn, deliver->message},
                         .sender = ReplicaIdOf(sender_),
                         .report = report,
                         .judged = judged};
    if (process.replica.has_value()) process.replica->AfterStep(step, *node.server_view());
    if (process.client.has_value()) process.client->AfterStep(step, *node.client_view());
    if (process.proxy.has_value()) process.proxy->AfterStep(step);
  }

 private:
  struct Process {
    bool doubted = false;
    std::optional<ReplicaLeaseCheckers> replica;
    std::optional<ClientLeaseChecker> client;
    std::optional<ProxyLeaseChecker> proxy;
  };

  Process Started(ProcessId id) const {
    const LeaseSettings settings = LeaseSettingsOf(world_.plan());
    Process process;
    if (const ReplicaId replica = ReplicaIdOf(id)) {
      process.replica.emplace(settings, replica);
    } else {
      process.client.emplace(settings);
      if (id < world_.replicas() + world_.plan().proxies()) process.proxy.emplace(settings);
    }
    return process;
  }
  // None for a client.
  ReplicaId ReplicaIdOf(ProcessId id) const {
    if (world_.IsStranger(id)) return ReplicaId(id - world_.processes() + 1);
    return world_.IsReplica(id) ? ReplicaId(id + 1) : ReplicaId();
  }
  Subject SubjectOf(ProcessId id) const {
    if (world_.IsStranger(id)) return Subject::Cell();
    return world_.IsReplica(id) ? Subject::Replica(id + 1) : Subject::Client(id - world_.replicas() + 1);
  }

  const World& world_;
  Reporter* reporter_;
  std::vector<Process> processes_;
  ProcessId sender_ = 0;  // of the latest message
};

}  // namespace

std::unique_ptr<Observer> MakeRuleCheckers(const World& world, Reporter* reporter) {
  return std::make_unique<LeaseRulesObserver>(world, reporter);
}

}  // namespace bramah::sim
