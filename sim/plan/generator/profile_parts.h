// What profiles are made of, and those that have a file of their own.
#ifndef BRAMAH_SIM_PLAN_GENERATOR_PROFILE_PARTS_H_
#define BRAMAH_SIM_PLAN_GENERATOR_PROFILE_PARTS_H_

#include <string_view>

#include "sim/plan/generator/settings.h"

namespace bramah::sim {

// A quiet background on which a profile puts what it is about.
Settings Quiet(const Settings& drawn);

// Adds a fault of `process`, or of none if that is empty. The reference lasts until the next fault is added.
v1::Fault& AddTimedFault(v1::Plan& plan, v1::Fault::Kind kind, std::string_view process, Time at, Duration length);
// Adds a fault of the links from `from` to `to`.
v1::Fault& AddLinkFault(v1::Plan& plan, v1::Fault::Kind kind, std::string_view from, std::string_view to, Time at,
                        Duration length);
// Adds a fault that waits for a trigger, which the caller describes in mutable_on(). If the fault names no process, it strikes
// the process that triggers it.
v1::Fault& AddTriggeredFault(v1::Plan& plan, v1::Fault::Kind kind, std::string_view process, Duration length);
// Returns whether the plan has a STRANGER fault. Such a plan must not get faults that keep a client from its own cell, because
// the client might then hear only the other cell, and believe it (testdata/plans/only_another_cell.plan).
bool HasStranger(const v1::Plan& plan);
// Nothing is lost or late, and delays are up to a millisecond.
void Lan(v1::Network& network);
void OrdinaryDisk(v1::Disk& disk);
// Leases short enough that jeopardy and expiry happen many times in a minute.
void ShortLeases(Dice& dice, v1::Knobs& knobs);
// A stream of operations of all clients together.
void AddStream(v1::Plan& plan, v1::Operation::Kind kind, int64_t per_hundred_seconds, const char* prefix, uint32_t paths,
               Duration hold);

// ---- lapse_profiles.cc
void Rounds(Dice& dice, Settings& settings, v1::Plan& plan);
void Stalls(Dice& dice, Settings& settings, v1::Plan& plan);
void Lapse(Dice& dice, Settings& settings, v1::Plan& plan);

// ---- member_changes.cc
void Members(Dice& dice, Settings& settings, v1::Plan& plan);

// ---- proxy_plan.cc
void Proxied(Dice& dice, Settings& settings, v1::Plan& plan);

// ---- replacement_plan.cc
void Replacing(Dice& dice, Settings& settings, v1::Plan& plan);

// ---- operator_plan.cc
void Operated(Dice& dice, Settings& settings, v1::Plan& plan);
void OnPods(Dice& dice, Settings& settings, v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_GENERATOR_PROFILE_PARTS_H_
