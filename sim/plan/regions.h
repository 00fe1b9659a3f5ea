// Regions: where the processes of a plan are, how far apart that is, and what the name of a region means in a fault.
// A process is a number from 0, as in a run: first the replicas, then the clients.
#ifndef BRAMAH_SIM_PLAN_REGIONS_H_
#define BRAMAH_SIM_PLAN_REGIONS_H_

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

inline constexpr int kRegionsMax = 100;
inline constexpr size_t kRegionNameBytesMax = 100;
inline constexpr Duration kLinkDelayMax = 10 * kSecond;

// Returns the processes that an entry of Region.process places, in rising order: "r2", "c7", "r*" or "c*". A client brings along
// the other sessions of its process. The result is empty if the plan has no such process.
std::vector<uint32_t> ProcessesPlacedBy(const v1::Plan& plan, std::string_view entry);
// Returns "r2" or "c7".
std::string ProcessNameOf(const v1::Plan& plan, uint32_t process);
// Returns the position of the region in Plan.region, or -1 if none has this name.
int FindRegion(const v1::Plan& plan, std::string_view name);
// Returns the longest delay that a link adds in one direction, or 0 if the plan has no link.
Duration LongestLinkDelay(const v1::Plan& plan);

// The regions of a plan, for look-up by process. The replicas of a foreign cell follow the clients, and each lies where the
// replica with its number does.
class RegionMap {
 public:
  // A map without regions.
  RegionMap() = default;
  // Keeps no reference to `plan`. REQUIRES: its regions and links are valid.
  explicit RegionMap(const v1::Plan& plan);

  // Returns the name of the process's region, or "" if it is in none.
  std::string_view NameOf(uint32_t process) const;
  // Returns the plan's processes in the region, in rising order. "" stands for those that are in none, if the plan has regions.
  std::vector<uint32_t> ProcessesIn(std::string_view name) const;
  // Returns what the link between their regions adds to a message. A process is at no distance from itself.
  Duration Delay(uint32_t from, uint32_t to) const {
    if (delays_.empty() || from == to) return 0;
    return delays_[PlaceOf(from) * names_.size() + PlaceOf(to)];
  }

 private:
  size_t PlaceOf(uint32_t process) const { return places_[process % places_.size()]; }

  std::vector<std::string> names_;  // The first is "", the place of processes without a region.
  std::vector<size_t> places_;      // A position in `names_` for each process.
  std::vector<Duration> delays_;    // By both places.
};

// The processes of a region that a list of a fault can name.
enum class Eligible : uint8_t { kAll, kReplicas, kClients };
// Return that for the lists `process` and `to` of such a fault. `from` and `core` can name all.
Eligible EligibleAsProcess(v1::Fault::Kind kind);
Eligible EligibleAsTo(v1::Fault::Kind kind);
// Returns the names of the eligible processes in the region. `regions` is the map of `plan`.
std::vector<std::string> EligibleIn(const v1::Plan& plan, const RegionMap& regions, std::string_view name, Eligible eligible);

// Returns whether a fault names a region.
bool NamesRegion(const v1::Plan& plan);
// Returns the plan with the eligible processes in place of each region that a fault names. REQUIRES: the regions are valid.
v1::Plan ResolveRegions(const v1::Plan& plan);

// Mends the regions after a plan has lost processes or regions. It removes the entries that name a missing process or one of an
// earlier region, and the links of missing regions.
void FitRegions(v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_REGIONS_H_
