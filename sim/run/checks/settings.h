// Turns a plan into the settings of the checkers. No checker of sim/check reads the plan, so settings.cc shows every knob that
// affects one.
#ifndef BRAMAH_SIM_RUN_CHECKS_SETTINGS_H_
#define BRAMAH_SIM_RUN_CHECKS_SETTINGS_H_

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/resource_checker.h"
#include "sim/check/checkers.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/run.h"

namespace bramah::sim {

// Each duration is the least real time that a replica's wait takes, on the fastest clock of the plan.
struct OperatorSettings {
  uint32_t replicas = 0;
  uint32_t operators = 0;
  bool vote_promise = true;
  bool maintenance = false;      // An operator repairs the members when faults have ended.
  bool bandwidth_limit = false;  // Links have one, so messages are neither lost nor overtaken when faults have ended.
  Duration founding_wait = 0;
  Duration opening_wait = 0;  // A restored cell stays closed for this long [D-80].
  Duration zookeeper_opening_wait = 0;
  std::optional<Duration> dead_for;                               // It is absent if no watcher replaces dead members.
  std::vector<std::pair<ReplicaId, ReplicaId>> replaced_by_hand;  // The first of a pair joins, and the second leaves.
};

struct AddressSettings {
  bool seed_list = false;             // Clients know only some members at first.
  bool strangers_come_later = false;  // No process meets a foreign cell before its own has served it.
  bool moves = false;                 // Some replica gets another address.
  bool resolver_fails = false;
};

struct CheckerSettings {
  CheckContext context;
  LeaseSettings leases;
  CauseSettings causes;
  ResourceSettings resources;
  OperatorSettings operators;
  AddressSettings addresses;
  bool foreign_synced_late = false;  // The replicas of a foreign cell may confirm what is written and not synced.
  cell::Limits limits;
  bool has_model = false;  // ModelChecker runs. It is too slow for all plans.
};

// `plan` is expanded and valid.
CheckerSettings CheckerSettingsOf(const v1::Plan& plan, const RunOptions& options);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_SETTINGS_H_
