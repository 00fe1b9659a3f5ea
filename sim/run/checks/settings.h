// Turns a plan into the settings of the checkers. No checker of sim/check reads the plan, so settings.cc shows every knob that
// affects one.
#ifndef BRAMAH_SIM_RUN_CHECKS_SETTINGS_H_
#define BRAMAH_SIM_RUN_CHECKS_SETTINGS_H_

#include <cstdint>
#include <optional>
#include <vector>

#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/resource_checker.h"
#include "sim/check/checkers.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/plan/plan.pb.h"
#include "sim/run/run.h"

namespace bramah::sim {

// The settings of OperatorCheckers. Each duration is the least real time that a replica's wait takes, on the fastest clock of the
// plan.
struct OperatorSettings {
  // A change of members that an operation of the plan orders.
  struct Replacement {
    ReplicaId joins;  // None if the operation only removes a member.
    ReplicaId leaves;
  };

  uint32_t replicas = 0;
  uint32_t operators = 0;    // The clients c1 to cN are the cell's operators.
  bool vote_promise = true;  // A voter that has heard a leader refuses its vote for an election timeout.
  bool maintenance = false;  // An operator repairs the members when faults have ended.
  // Links have a bandwidth limit, so messages are neither lost nor overtaken when faults have ended.
  bool bandwidth_limit = false;
  Duration founding_wait = 0;           // How long an empty replica listens before it founds a cell.
  Duration opening_wait = 0;            // How long a restored cell stays closed [D-80].
  Duration zookeeper_opening_wait = 0;  // How long a restored cell stays closed to ZooKeeper clients.
  // How long a member has to be silent before a watcher replaces it. Absent if no watcher replaces dead members.
  std::optional<Duration> dead_for;
  std::vector<Replacement> replaced_by_hand;  // The member that leaves in these changes need not be dead.
};

// The settings of AddressChecker, which runs only if one of them is true.
struct AddressSettings {
  bool seed_list = false;             // Clients know only some members at first.
  bool strangers_come_later = false;  // No process meets a foreign cell before its own has served it.
  bool resolver_fails = false;        // The plan has a RESOLVER fault.
};

// The settings of all checkers of one cell.
struct CheckerSettings {
  CheckContext context;  // The settings of Checkers.
  LeaseSettings leases;
  CauseSettings causes;
  ResourceSettings resources;
  OperatorSettings operators;
  AddressSettings addresses;
  bool foreign_synced_late = false;  // The replicas of a foreign cell may confirm what is written and not synced.
  cell::Limits limits;               // The limits of the replicas, with which CellReplay and ModelChecker apply entries.
  bool has_model = false;            // ModelChecker runs. That checker is too slow to run in every plan.
};

// `plan` is expanded and valid.
CheckerSettings CheckerSettingsOf(const v1::Plan& plan, const RunOptions& options);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RUN_CHECKS_SETTINGS_H_
