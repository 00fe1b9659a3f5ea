// Smaller plans out of plans: pure functions. They find fields by reflection, so they cover new ones. A result may be invalid.
#ifndef BRAMAH_SIM_SHRINK_EDITS_H_
#define BRAMAH_SIM_SHRINK_EDITS_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// The lists of a plan: its faults, operations, clocks, programs and so on.
std::vector<const google::protobuf::FieldDescriptor*> ListsOfPlan();
// `plan` with only those items of one list whose position is in `kept` (rising). A region takes its links with it.
v1::Plan KeepItems(const v1::Plan& plan, const google::protobuf::FieldDescriptor& list, const std::vector<int>& kept);

// Only these replicas or clients (rising numbers, from 1), renumbered from 1, with what belongs to them. Items lose the names
// that are gone, and go when they name nobody any more or wait for an event of a process that is gone. Founders, proxies and
// operators keep their roles. REQUIRES: a founder is kept.
v1::Plan KeepReplicas(const v1::Plan& plan, const std::vector<uint32_t>& kept);
v1::Plan KeepClients(const v1::Plan& plan, const std::vector<uint32_t>& kept);

// The safety phase ends at `end`, and nothing is planned for later.
v1::Plan CutAfter(const v1::Plan& plan, Time end);
// What is planned for `from` or later happens `by` earlier; so does the end.
v1::Plan MoveEarlier(const v1::Plan& plan, Time from, Duration by);
// Times at which something is planned, rising, each once.
std::vector<Time> PlannedTimes(const v1::Plan& plan);

// One way to make a plan plainer, without dropping anything: a rate to zero, a knob to its default, a hold to nothing. Changes
// nothing if the plan is as plain as that already.
using Edit = std::function<void(v1::Plan&)>;
// These make network and disks steady.
std::vector<Edit> WeatherEdits();
// These clear the settings that `plan` has, such as its proxies and the rates and links of its network, and its `knobs` if asked.
std::vector<Edit> SettingEdits(const v1::Plan& plan, bool knobs);
// These clear or round the fields of single items.
std::vector<Edit> DetailEdits(const v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_SHRINK_EDITS_H_
