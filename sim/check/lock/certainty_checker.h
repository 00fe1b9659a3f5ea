// lock.certainty: for as long as a client was once certain of a lock, no other session holds it in a conflicting way, whoever
// removes the node meanwhile [INV-33, D-86]. What the holder's own session does ends the promise: a release, a close, a removal,
// its end or the death of its process. Needs clocks within rho. Whether or not another
// session wants the lock, a client believes only in one that the cell counts for it.
//
// The promise is a duration (Lock::certain_for), which passes at the clock's unadjusted rate. A later slew does not prolong it.
#ifndef BRAMAH_SIM_CHECK_LOCK_CERTAINTY_CHECKER_H_
#define BRAMAH_SIM_CHECK_LOCK_CERTAINTY_CHECKER_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "core/api/event.h"
#include "core/cell/view.h"
#include "core/client/client.h"
#include "sim/base/local_clock.h"
#include "sim/check/reporter.h"

namespace bramah::sim {

class CertaintyChecker {
 public:
  CertaintyChecker(std::vector<LocalClock> client_clocks, Reporter* reporter)
      : reporter_(reporter), unadjusted_(client_clocks), clocks_(std::move(client_clocks)) {}

  void ClockChanged(uint32_t client, const LocalClock& clock) { clocks_[client - 1] = clock; }
  // At the first application of an entry, and of each part of a Batch.
  void Applied(const CoreEvent& applied);
  // An entry of the session has removed that node.
  void Removed(SessionId session, const std::string& path);
  // `locks` are those that are held in the newest state, which is of that incarnation.
  void Look(uint32_t incarnation, const std::vector<cell::LockView>& locks);
  void AfterStep(Time at, uint32_t client, const client::ClientView& view);
  // A dead process relies on nothing.
  void Stopped(uint32_t client);

 private:
  struct Promise {
    uint32_t client = 0;
    v1::LockMode mode = v1::FREE;
    uint32_t permit = 0;
    Time end = 0;  // in real time
    Time made = 0;
  };
  using Key = std::tuple<std::string, SessionId, HandleId>;  // path, and the holder as the master knows it

  void CheckHeld(Time at, uint32_t client, SessionId session, const client::HeldLock& lock) const;
  void Check(Time at, uint32_t client, SessionId session, const client::HeldLock& lock);

  Reporter* reporter_;
  std::vector<LocalClock> unadjusted_;
  std::vector<LocalClock> clocks_;
  std::map<Key, Promise> promises_;
  std::optional<uint32_t> incarnation_;  // Unset until an entry has changed a lock.
  std::vector<std::pair<SessionId, HandleId>> holders_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LOCK_CERTAINTY_CHECKER_H_
