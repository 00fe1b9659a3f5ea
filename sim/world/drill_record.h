// DrillRecord: whether a client or a proxy has enough evidence to tell a restore drill from a real restore of its cell [D-100].
//
// A drill is a cell that was restored from a backup while the original still runs. A process whose own cell has long been silent
// rightly takes the drill for the successor, so the world lets a process reach the drill only while CanTell is true. The world
// keeps this record itself, and does not rely on the code under test.
#ifndef BRAMAH_SIM_WORLD_DRILL_RECORD_H_
#define BRAMAH_SIM_WORLD_DRILL_RECORD_H_

#include "core/base/time.h"

namespace bramah::sim {

struct DrillRecord {
  // Records that the process's own cell has given it a lease.
  void Served(Time now) {
    if (closing) return;
    served_at = now;
    if (met) served_after_meeting = true;
  }
  // Returns true if its own cell has served the process within the last `patience`, or at any time after it met the drill.
  bool CanTell(Time now, Duration patience) const { return served_after_meeting || now < served_at + patience; }

  // When the process was last served by its own cell.
  Time served_at = 0;
  // The drill has greeted the process. A new session of the library starts without that knowledge.
  bool met = false;
  // The process's own cell has served it after the drill greeted it, which proves that the drill is no successor.
  bool served_after_meeting = false;
  // The application is ending its session. The library may drop its client meanwhile, and then does not learn of the leases that
  // the simulated client still gets.
  bool closing = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_DRILL_RECORD_H_
