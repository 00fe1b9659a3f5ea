// The excuses: the only reasons for which a checker's report does not count. Each is a broken assumption of the product. The
// world grants it for one subject and a time (sim/run/grants.h), and Reporter applies it.
#ifndef BRAMAH_SIM_CHECK_EXCUSES_H_
#define BRAMAH_SIM_CHECK_EXCUSES_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string_view>

#include "absl/types/span.h"
#include "core/base/time.h"

namespace bramah::sim {

enum class Excuse : uint8_t {
  kUndetectableMistake,
  kLossyRestore,
  kClockBeyondBound,
  kDamagedDisk,
  kLateSync,
  kLostQuorum,
  kNoOperator,
  kLateFrame,
};
inline constexpr size_t kExcuseCount = 8;

struct ExcuseInfo {
  std::string_view id;        // stable: "late_sync"
  std::string_view meaning;   // when it is granted, in a line
  std::string_view checkers;  // separated by spaces: ids, groups ("lease.*") and clauses ("event.order/read")
  uint32_t ceiling_percent;   // of the default swarm's seeds that may use it
  bool of_safety = false;     // Whether the excuse covers more than halts and liveness.
  // An id in `checkers` stands for all of its clauses but this one.
  std::string_view uncovered_clause = {};
};

// In the order of Excuse.
absl::Span<const ExcuseInfo> KnownExcuses();
std::optional<Excuse> FindExcuse(std::string_view id);
// `checker`: an id, or one with a clause.
bool Covers(Excuse excuse, std::string_view checker);
// Whether it covers the checker `id` or any of its clauses.
bool CoversPartOf(Excuse excuse, std::string_view id);

// What a report is about, and what an excuse is granted for. A grant for the cell covers all its processes.
struct Subject {
  enum Kind : uint8_t { kCell, kReplica, kClient, kForkedSession };
  static Subject Cell() { return {}; }
  static Subject Replica(uint32_t id) { return {kReplica, id}; }
  // M of "cM", with its proxy and its ZooKeeper client.
  static Subject Client(uint32_t number) { return {kClient, number}; }
  // For a report that cannot tell which client is at fault.
  static Subject AnyClient() { return {kClient, 0}; }
  // The session that "cM" still has with a forked cell after a restore. No history fits it, so its cases count as not judged.
  static Subject ForkedSession(uint32_t number) { return {kForkedSession, number}; }
  friend bool operator==(const Subject&, const Subject&) = default;

  Kind kind = kCell;
  uint32_t number = 0;
};

struct ExcuseCount {
  uint64_t grants = 0;
  uint64_t uses = 0;  // reports that it dropped
  Duration time = 0;  // simulated, with at least one grant in force
};

// What was excused in a run.
struct Excused {
  // Adds another cell of the same run. Times become those of the cell that was excused for longest.
  void AddCell(const Excused& other);

  std::array<ExcuseCount, kExcuseCount> counts;  // by Excuse
  Duration safety_off = 0;                       // simulated time in which a safety checker was excused for any subject
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_EXCUSES_H_
