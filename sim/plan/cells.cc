// The plans of several cells that one service uses.
#include <algorithm>

#include "core/base/hash.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

bool StrikesProcess(const v1::Fault& fault) { return !IsOfLinks(fault.kind()) && fault.kind() != v1::Fault::CALM; }

bool MayStrikeClient(const v1::Fault& fault) {
  if (!StrikesProcess(fault)) return false;
  const auto is_client = [](const std::string& name) { return name[0] == 'c'; };
  if (fault.process().empty()) return is_client(fault.on().process());
  return std::any_of(fault.process().begin(), fault.process().end(), is_client);
}

}  // namespace

v1::Plan PlanOfCell(const v1::Plan& plan, uint32_t cell) {
  v1::Plan derived = plan;
  derived.clear_fault();
  if (cell != 0) {
    derived.clear_operation();
    derived.set_seed(FoldHash(plan.seed(), cell));
  }
  // The operator of a plan with programs looks after its first cell only.
  const bool unattended = cell != 0 && plan.program_size() > 0;
  if (unattended) derived.clear_maintenance();
  derived.set_clock_seed(plan.seed() + 1);
  const Duration shift = plan.duration_ns() / (plan.other_cells() + 1) * cell;
  for (const v1::Fault& fault : plan.fault()) {
    // An event or a step of one cell has no counterpart in the others.
    if (MayStrikeClient(fault) && fault.has_on()) continue;
    if (unattended && (IsOfOperator(fault.kind()) || fault.kind() == v1::Fault::STRANGER)) continue;
    v1::Fault& copy = *derived.add_fault();
    copy = fault;
    // A fault that strikes whoever triggers it waits for a replica, or it would strike a client in only one of its cells.
    const bool of_anybody = fault.has_on() && fault.on().process().empty() && fault.process().empty();
    if (of_anybody && StrikesProcess(fault)) copy.mutable_on()->set_process("r*");
    if (MayStrikeClient(fault)) copy.clear_between_effects();
    const bool shared = MayStrikeClient(fault) || fault.kind() == v1::Fault::CALM || fault.for_ns() == 0;
    if (!shared && !fault.has_on() && fault.at_ns() < plan.duration_ns())
      copy.set_at_ns((fault.at_ns() + shift) % plan.duration_ns());
  }
  return derived;
}

}  // namespace bramah::sim
