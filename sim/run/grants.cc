#include "sim/run/grants.h"

#include <cstdlib>

#include "sim/plan/plan.h"
#include "sim/world/world.h"

namespace bramah::sim {

Grants::Grants(const v1::Plan& plan, Reporter* reporter) : plan_(plan), reporter_(reporter) {
  ProcessId process = 0;
  for (const LocalClock& clock : MakeClocks(plan)) ClockChanged(0, process++, clock);
}

// All clients rely on the clocks of replicas and proxies. The grant stays, because the history is judged at the end.
void Grants::ClockChanged(Time at, ProcessId process, const LocalClock& clock) {
  if (!plan_.clocks_lie() || std::abs(clock.drift_ppm) <= RhoOf(plan_)) return;
  const bool serves = process < plan_.replicas() + plan_.proxies();
  reporter_->Grant(Excuse::kClockBeyondBound, serves ? Subject::Cell() : Subject::Client(process + 1 - plan_.replicas()), at);
}

void Grants::DiskLost(Time at, ProcessId replica) {
  if (plan_.knobs().durability() != v1::Knobs::ALWAYS) reporter_->Grant(Excuse::kLateSync, Subject::Replica(replica + 1), at);
}

void Grants::ReliesOnFork(Time at, uint32_t client, bool relies) {
  const Subject session = Subject::ForkedSession(client);
  if (relies) return reporter_->Grant(Excuse::kUndetectableMistake, session, at);
  reporter_->Revoke(Excuse::kUndetectableMistake, session, at);
}

void Grants::TrustsLateFrame(Time at, uint32_t client, bool trusts) {
  if (trusts) return reporter_->Grant(Excuse::kLateFrame, Subject::Client(client), at);
  reporter_->Revoke(Excuse::kLateFrame, Subject::Client(client), at);
}

void Grants::Restoring(Time at, bool is_complete) {
  if (!is_complete) reporter_->Grant(Excuse::kLossyRestore, Subject::Cell(), at);
  reporter_->Revoke(Excuse::kUndetectableMistake, Subject::Cell(), at);
}

}  // namespace bramah::sim
