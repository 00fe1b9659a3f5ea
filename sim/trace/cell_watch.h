// CellWatch: follows the newest replicated state of a run, and reports how its sessions and locks change.
#ifndef BRAMAH_SIM_TRACE_CELL_WATCH_H_
#define BRAMAH_SIM_TRACE_CELL_WATCH_H_

#include <compare>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/ids.h"
#include "sim/world/world.h"

namespace bramah::sim {

class CellWatch {
 public:
  // Something that is true of the cell for a while.
  struct Fact {
    enum Kind : uint8_t { kDelayed, kHolds, kWaits, kLives };
    Kind kind = kLives;
    std::string path;   // not of kLives
    SessionId session;  // not of kDelayed
    HandleId handle;
    bool shared = false;
    friend bool operator==(const Fact&, const Fact&) = default;
    friend std::strong_ordering operator<=>(const Fact&, const Fact&) = default;
  };
  struct Changes {
    std::vector<Fact> ended;  // sessions first
    std::vector<Fact> begun;
  };

  // Takes a step of any process of `world`. A session is reported from the time when its client knows of it.
  Changes Stepped(const World& world, ProcessId process, const Node& node);
  // The client that has or had the session, if one is known.
  std::optional<ProcessId> OwnerOf(SessionId session) const;

 private:
  std::set<Fact> FactsOf(const cell::Cell& cell) const;

  Position newest_;
  std::set<Fact> facts_;
  std::map<SessionId, ProcessId> owners_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_CELL_WATCH_H_
