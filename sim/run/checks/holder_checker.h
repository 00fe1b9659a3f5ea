// cause.holder: a holder outlasts an outage of 40 % of its lease, and so does its command under `bramah lock` [D-120].
//
// The premise is checked in undisturbed times: from its grant on, a holder always has 70 % of its lease left, which is that
// outage and the notice that the command gets. A holder that then loses its lease or its command must have met a longer outage.
// An outage lasts from the first to the last instant at which a fault began or ended, no single master had a leader lease, or a
// KeepAlive or a ping was lost or late. The time that a client takes to find the master is no part of it.
#ifndef BRAMAH_SIM_RUN_CHECKS_HOLDER_CHECKER_H_
#define BRAMAH_SIM_RUN_CHECKS_HOLDER_CHECKER_H_

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "sim/check/reporter.h"
#include "sim/world/world.h"

namespace bramah::sim {

class HolderChecker final : public Observer {
 public:
  // What a program tells when its guard stops a command because a renewal is overdue.
  static constexpr char kStopsCommand[] = "stops its command, because its lease is running out";

  // Both outlive it.
  HolderChecker(const World& world, Reporter* reporter);

  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;
  void ServiceDid(Time at, ProcessId process, const std::string& what) override;
  void Sent(Time at, MessageId id, ProcessId from, ProcessId to, MessageKind kind, size_t /*frame_bytes*/) override;
  void Fared(Time at, MessageId id, MessageFate fate) override;
  void Booted(Time at, ProcessId process) override { Disturb(at, process); }
  void Crashed(Time at, ProcessId process, bool /*machine*/) override { Disturb(at, process); }
  void Resumed(Time at, ProcessId process) override { Disturb(at, process); }
  void Garbled(Time at, ProcessId process) override { Disturb(at, process); }
  void Struck(Time at, const Strike&) override { Disturb(at, master_); }
  void FaultEnded(Time at, const Strike&) override { Disturb(at, master_); }
  void Lifted(Time at) override { Disturb(at, master_); }

 private:
  struct Holder {
    void Disturb(Time at);

    Time lease_end = 0;  // By its own clock, after its latest step.
    Time held_since = kNever;
    bool sound = false;  // The premise was checked before the present outage, and it has held locks ever since.
    int renewals = 0;    // Since it was last disturbed or lost a connection.
    Time outage_began = kNever;
    Time outage_ended = 0;
  };
  struct Flight {
    ProcessId from;
    ProcessId to;
    Time sent;
  };

  // A replica or a proxy disturbs all clients.
  void Disturb(Time at, ProcessId process);
  void AfterClientStep(Time at, ProcessId client, const client::ClientView& view, const Effects& effects);
  // `detours_max`: how many of its endpoints may be of no use to it.
  void CheckLoss(Time at, ProcessId client, const char* what, int detours_max);
  // Returns why the world or the plan keeps the client from a timely renewal now, or nothing.
  std::string_view WhyHindered(ProcessId client) const;
  int DetoursOf(ProcessId client) const;
  Duration LeaseOf(ProcessId client) const;
  bool Runs(ProcessId process) const;
  bool IsQuick(ProcessId from, ProcessId to) const;

  const World& world_;
  Reporter* reporter_;
  Duration lease_;
  Duration late_;  // A message that takes longer disturbs.
  std::vector<Holder> holders_;
  std::map<MessageId, Flight> flights_;
  ProcessId master_ = 0;
  Epoch epoch_;
  Time authority_until_ = 0;  // By the master's clock.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_HOLDER_CHECKER_H_
