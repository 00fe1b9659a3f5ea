// One step of one process, as the lease rules see it. A rule compares only readings of that process's clock, so it holds at any
// clock rate and in a forked cell.
#ifndef BRAMAH_SIM_RULES_OBSERVED_STEP_H_
#define BRAMAH_SIM_RULES_OBSERVED_STEP_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "absl/functional/function_ref.h"
#include "absl/numeric/int128.h"
#include "core/api/effects.h"
#include "core/api/step.h"
#include "sim/check/checker_ids.h"

namespace bramah::sim {

// Before every clock reading. Durations can be added to it.
inline constexpr Time kLongAgo = INT64_MIN / 2;

// What the plan says about leases.
struct LeaseSettings {
  Duration election_min = 0;  // how long a voter's promise lasts
  int64_t rho_ppm = 0;
  bool quorum_reads = false;

  // How long a process may rely on what another one has promised for `length`. Independent of the core's arithmetic.
  Duration Claimable(Duration length) const {
    return static_cast<Duration>(absl::int128(length) * (kMillion - rho_ppm) / (kMillion + rho_ppm));
  }
};

// A message and the connection on which it comes or goes.
struct Transmission {
  ConnId conn;
  Message message;

  template <class M>
  const M* As() const {
    return message.As<M>();
  }
};

struct LocalStep {
  Time now = 0;          // on the process's clock, as the world reads it
  bool doubted = false;  // the process has been notified that this clock is unreliable
  const Input& input;
  const Effects& effects;
  Transmission received;  // of kind kNone unless the input is a message
  ReplicaId sender;       // of that message, if it is a replica
  // Takes a checker id and a sentence without its subject, the process.
  absl::FunctionRef<void(std::string_view, const std::string&)> report;
  // Counts a case of that checker.
  absl::FunctionRef<void(CheckerIndex)> judged;

  // Calls `sent` with each Transmission and `happened` with each CoreEvent, in the order of the effects.
  template <class Sent, class Happened>
  void ForEachEffect(const Sent& sent, const Happened& happened) const {
    for (const Effects::Ref ref : effects.ops()) {
      if (ref.op == Effects::Op::kEvent) happened(effects.event(ref));
      if (ref.op != Effects::Op::kSend) continue;
      const Effects::SendOp& send = effects.send(ref);
      sent(Transmission{send.to, {send.kind, send.body}});
    }
  }
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RULES_OBSERVED_STEP_H_
