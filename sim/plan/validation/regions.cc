#include "sim/plan/validation/regions.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/ascii.h"
#include "core/base/time_text.h"
#include "core/wire/utf8.h"
#include "sim/plan/regions.h"

namespace bramah::sim {
namespace {

// Returns whether a fault takes the name for a process, a group or a role, even if the plan has no such process.
bool IsReservedName(const std::string& name) {
  if (name == kMaster || name == kFollower) return true;
  if (name.size() < 2 || (name[0] != 'r' && name[0] != 'c' && name[0] != 's')) return false;
  return name.substr(1) == "*" || name.find_first_not_of("0123456789", 1) == std::string::npos;
}

std::vector<std::string> RegionNamesOf(const v1::Plan& plan) {
  std::vector<std::string> names;
  for (const v1::Region& region : plan.region()) names.push_back(region.name());
  return names;
}

void CheckRegionName(const v1::Plan& plan, int i, Complaints& bad) {
  const std::string& name = plan.region(i).name();
  const Field field("region", i, ".name");
  bad.Need(!name.empty(), field, "is missing; give the region a name, such as \"west\"");
  bad.Need(name.size() <= kRegionNameBytesMax, field, "has ", name.size(), " bytes; use 1 to ", kRegionNameBytesMax);
  const bool is_line = IsUtf8(name) && absl::c_none_of(name, absl::ascii_iscntrl);
  bad.Need(is_line, field, "must be UTF-8 without control characters");
  bad.Need(!IsReservedName(name), field, "\"", name,
           "\" would name a process, a group or a role; choose another, such as \"west\"");
  const int first = FindRegion(plan, name);
  bad.Need(first == i, field, "region[", first, "] is also called \"", name, "\"; rename one, or join their processes");
}

void CheckProcessesOfRegions(const v1::Plan& plan, Complaints& bad) {
  std::map<uint32_t, int> homes;
  for (int i = 0; i < plan.region_size(); ++i) {
    const Field field("region", i, ".process");
    for (const std::string& entry : plan.region(i).process()) {
      if (entry != "r*" && entry != "c*") bad.Process(entry, /*clients=*/true, /*groups=*/false, field);
      for (const uint32_t process : ProcessesPlacedBy(plan, entry)) {
        const int home = homes.emplace(process, i).first->second;
        if (home == i) continue;
        const bool has_siblings = process >= plan.replicas() && plan.sessions_per_process() > 1;
        bad.Need(false, field, ProcessNameOf(plan, process), " is in both \"", plan.region(home).name(), "\" and \"",
                 plan.region(i).name(), "\"; list ", has_siblings ? "all sessions of its process" : "it", " in one region only");
      }
    }
  }
}

void CheckLinksOfRegions(const v1::Plan& plan, Complaints& bad) {
  const std::vector<std::string> names = RegionNamesOf(plan);
  std::map<std::pair<std::string, std::string>, int> pairs;
  for (int i = 0; i < plan.network().link_size(); ++i) {
    const v1::Link& link = plan.network().link(i);
    const auto at = [i](const char* name) { return Field("network.link", i, name); };
    bad.Need(!names.empty(), at(""), "joins regions, but the plan has none; add 'region { name: \"west\" process: \"r1\" }'");
    bad.Name(link.from(), "region", names, at(".from"));
    bad.Name(link.to(), "region", names, at(".to"));
    const bool in_range = link.delay_ns() >= 0 && link.delay_ns() <= kLinkDelayMax;
    bad.Need(in_range, at(".delay_ns"), "must be between 0 and ", TimeText(kLinkDelayMax));
    const int first = pairs.emplace(std::minmax(link.from(), link.to()), i).first->second;
    bad.Need(first == i, at(""), "link[", first, "] already joins \"", link.from(), "\" and \"", link.to(),
             "\" in both directions; remove one");
  }
}

// A list that a region left empty would have another meaning, such as the process that fires the trigger.
void CheckRegionsOfFaults(const v1::Plan& plan, Complaints& bad) {
  const RegionMap regions(plan);
  std::vector<std::string> known = RegionNamesOf(plan);
  known.insert(known.end(), {std::string(kMaster), std::string(kFollower)});
  const auto check = [&](const auto& names, Eligible eligible, const Field& field) {
    const char* const needed = eligible == Eligible::kAll ? "process" : eligible == Eligible::kReplicas ? "replica" : "client";
    for (const std::string& name : names) {
      if (IsReservedName(name)) continue;
      bad.Name(name, "region or process", known, field);
      const bool has_any = !EligibleIn(plan, regions, name, eligible).empty();
      bad.Need(has_any, field, "the region \"", name, "\" has no ", needed, "; add one, or name another region");
    }
  };
  for (int i = 0; i < plan.fault_size(); ++i) {
    const v1::Fault& fault = plan.fault(i);
    check(fault.process(), EligibleAsProcess(fault.kind()), Field("fault", i, ".process"));
    check(fault.from(), Eligible::kAll, Field("fault", i, ".from"));
    check(fault.to(), EligibleAsTo(fault.kind()), Field("fault", i, ".to"));
    check(fault.core(), Eligible::kAll, Field("fault", i, ".core"));
  }
}

}  // namespace

void CheckRegions(const v1::Plan& plan, Complaints& bad) {
  bad.Need(plan.region_size() <= kRegionsMax, "region", "the plan has ", plan.region_size(), " regions; use at most ",
           kRegionsMax);
  for (int i = 0; i < plan.region_size() && bad.status().ok(); ++i) CheckRegionName(plan, i, bad);
  if (bad.status().ok()) CheckProcessesOfRegions(plan, bad);
  if (bad.status().ok()) CheckLinksOfRegions(plan, bad);
  if (bad.status().ok() && !plan.region().empty()) CheckRegionsOfFaults(plan, bad);
}

}  // namespace bramah::sim
