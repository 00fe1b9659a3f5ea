// DrillRecord: the world's own record of whether a client or a proxy can tell a restore drill from the successor of its cell
// [D-100]. It can while its cell has served it lately, and for ever once its cell has served it after it met the drill.
#ifndef BRAMAH_SIM_WORLD_DRILL_RECORD_H_
#define BRAMAH_SIM_WORLD_DRILL_RECORD_H_

#include "core/base/time.h"

namespace bramah::sim {

struct DrillRecord {
  void Served(Time now) {
    if (closing) return;
    served_at = now;
    beside = beside || met;
  }
  // `patience`: for how long after its service the cell does not count as gone.
  bool CanTell(Time now, Duration patience) const { return beside || now < served_at + patience; }

  Time served_at = 0;
  bool met = false;  // The drill has greeted it. A new session of the library starts without that knowledge.
  bool beside = false;
  // The application is ending its session. The library may drop its client meanwhile, and then does not learn of the leases that
  // the simulated client still gets.
  bool closing = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_DRILL_RECORD_H_
