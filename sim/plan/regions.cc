#include "sim/plan/regions.h"

#include <algorithm>
#include <map>
#include <numeric>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace bramah::sim {
namespace {

using NamesOfFault = google::protobuf::RepeatedPtrField<std::string>;

std::vector<uint32_t> ConsecutiveProcesses(uint32_t first, uint32_t count) {
  std::vector<uint32_t> processes(count);
  std::iota(processes.begin(), processes.end(), first);
  return processes;
}

void ResolveRegionsIn(const v1::Plan& plan, const RegionMap& regions, Eligible eligible, NamesOfFault& names) {
  NamesOfFault resolved;
  for (const std::string& name : names) {
    const bool is_region = FindRegion(plan, name) >= 0;
    const std::vector<std::string> processes = is_region ? EligibleIn(plan, regions, name, eligible) : std::vector{name};
    resolved.Add(processes.begin(), processes.end());
  }
  names = std::move(resolved);
}

}  // namespace

std::vector<uint32_t> ProcessesPlacedBy(const v1::Plan& plan, std::string_view entry) {
  const bool of_clients = entry.starts_with('c');
  if (!of_clients && !entry.starts_with('r')) return {};
  const uint32_t first = of_clients ? plan.replicas() : 0;
  const uint32_t count = of_clients ? plan.clients() : plan.replicas();
  if (entry.substr(1) == "*") return ConsecutiveProcesses(first, count);
  uint32_t number = 0;
  if (!absl::SimpleAtoi(std::string(entry.substr(1)), &number) || number == 0 || number > count) return {};
  const uint32_t sessions = of_clients ? std::max(1U, plan.sessions_per_process()) : 1;
  const uint32_t before = (number - 1) / sessions * sessions;
  return ConsecutiveProcesses(first + before, std::min(sessions, count - before));
}

std::string ProcessNameOf(const v1::Plan& plan, uint32_t process) {
  return process < plan.replicas() ? absl::StrCat("r", process + 1) : absl::StrCat("c", process - plan.replicas() + 1);
}

int FindRegion(const v1::Plan& plan, std::string_view name) {
  for (int i = 0; i < plan.region_size(); ++i) {
    if (plan.region(i).name() == name) return i;
  }
  return -1;
}

Duration LongestLinkDelay(const v1::Plan& plan) {
  Duration longest = 0;
  for (const v1::Link& link : plan.network().link()) longest = std::max<Duration>(longest, link.delay_ns());
  return longest;
}

RegionMap::RegionMap(const v1::Plan& plan) {
  if (plan.region().empty()) return;
  names_.emplace_back();
  places_.resize(plan.replicas() + plan.clients());
  for (const v1::Region& region : plan.region()) {
    for (const std::string& entry : region.process()) {
      for (const uint32_t process : ProcessesPlacedBy(plan, entry)) places_[process] = names_.size();
    }
    names_.push_back(region.name());
  }
  delays_.resize(names_.size() * names_.size());
  for (const v1::Link& link : plan.network().link()) {
    const auto from = static_cast<size_t>(FindRegion(plan, link.from())) + 1;
    const auto to = static_cast<size_t>(FindRegion(plan, link.to())) + 1;
    delays_[from * names_.size() + to] = link.delay_ns();
    delays_[to * names_.size() + from] = link.delay_ns();
  }
}

std::string_view RegionMap::NameOf(uint32_t process) const {
  if (places_.empty()) return "";
  return names_[PlaceOf(process)];
}

std::vector<uint32_t> RegionMap::ProcessesIn(std::string_view name) const {
  std::vector<uint32_t> processes;
  for (uint32_t process = 0; process < places_.size(); ++process) {
    if (NameOf(process) == name) processes.push_back(process);
  }
  return processes;
}

Eligible EligibleAsProcess(v1::Fault::Kind kind) {
  switch (kind) {
    case v1::Fault::CRASH_PROCESS:
    case v1::Fault::CRASH_MACHINE:
    case v1::Fault::PAUSE:
    case v1::Fault::FREEZE_CLOCK:
    case v1::Fault::FAST_CLOCK:
    case v1::Fault::SLOW_CLOCK:
    case v1::Fault::SLOW_CPU:
    case v1::Fault::THROTTLE: return Eligible::kAll;
    case v1::Fault::STOP_CLIENT: return Eligible::kClients;
    default: return Eligible::kReplicas;
  }
}

Eligible EligibleAsTo(v1::Fault::Kind kind) {
  return kind == v1::Fault::STRANGER || kind == v1::Fault::WRONG_MEMBERS ? Eligible::kReplicas : Eligible::kAll;
}

std::vector<std::string> EligibleIn(const v1::Plan& plan, const RegionMap& regions, std::string_view name, Eligible eligible) {
  std::vector<std::string> names;
  for (const uint32_t process : regions.ProcessesIn(name)) {
    const Eligible kind = process < plan.replicas() ? Eligible::kReplicas : Eligible::kClients;
    if (eligible == Eligible::kAll || eligible == kind) names.push_back(ProcessNameOf(plan, process));
  }
  return names;
}

bool NamesRegion(const v1::Plan& plan) {
  if (plan.region().empty()) return false;
  const auto is_region = [&plan](const std::string& name) { return FindRegion(plan, name) >= 0; };
  for (const v1::Fault& fault : plan.fault()) {
    for (const NamesOfFault* const names : {&fault.process(), &fault.from(), &fault.to(), &fault.core()}) {
      if (absl::c_any_of(*names, is_region)) return true;
    }
  }
  return false;
}

v1::Plan ResolveRegions(const v1::Plan& plan) {
  const RegionMap regions(plan);
  v1::Plan resolved = plan;
  for (v1::Fault& fault : *resolved.mutable_fault()) {
    ResolveRegionsIn(plan, regions, EligibleAsProcess(fault.kind()), *fault.mutable_process());
    ResolveRegionsIn(plan, regions, Eligible::kAll, *fault.mutable_from());
    ResolveRegionsIn(plan, regions, EligibleAsTo(fault.kind()), *fault.mutable_to());
    ResolveRegionsIn(plan, regions, Eligible::kAll, *fault.mutable_core());
  }
  return resolved;
}

void FitRegions(v1::Plan& plan) {
  std::map<uint32_t, const v1::Region*> homes;
  for (v1::Region& region : *plan.mutable_region()) {
    const auto is_elsewhere = [&](uint32_t process) { return homes.contains(process) && homes.at(process) != &region; };
    const NamesOfFault entries = std::exchange(*region.mutable_process(), {});
    for (const std::string& entry : entries) {
      const std::vector<uint32_t> placed = ProcessesPlacedBy(plan, entry);
      if (placed.empty() || absl::c_any_of(placed, is_elsewhere)) continue;
      region.add_process(entry);
      for (const uint32_t process : placed) homes[process] = &region;
    }
  }
  if (plan.network().link().empty()) return;
  const auto dangles = [&plan](const v1::Link& link) {
    return FindRegion(plan, link.from()) < 0 || FindRegion(plan, link.to()) < 0;
  };
  auto& links = *plan.mutable_network()->mutable_link();
  links.erase(std::remove_if(links.begin(), links.end(), dangles), links.end());
}

}  // namespace bramah::sim
