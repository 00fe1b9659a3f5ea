// What an operator has to do if a cell cannot elect a master, or if its restore has left replicas of several cells [D-136].
// `bramah status` puts the advice into words, and the simulated operator follows it.
#ifndef BRAMAH_CORE_ADMIN_RECOVERY_H_
#define BRAMAH_CORE_ADMIN_RECOVERY_H_

#include <cstddef>
#include <cstdint>
#include <vector>

#include "core/wire/wire.pb.h"

namespace bramah::admin {

// Replicas are named by their positions among the answers.
struct Advice {
  enum Kind : uint8_t {
    kNone,     // The cell has a master or can elect one, or the answers do not tell what to do.
    kRestore,  // Return a majority of the members to the endpoints that `latest` has recorded, or restore the cell from it.
    kKeepOne,  // Keep the cell of `latest`. Stop the `outdated` replicas, and start them on empty directories.
  };

  Kind kind = kNone;
  size_t latest = 0;      // It has the latest log.
  bool complete = false;  // kRestore: a majority has answered with its logs, so that log has every acknowledged write.
  std::vector<size_t> outdated = {};
};

// `answers`: of different replicas, all for one name of a cell.
Advice Advise(const std::vector<v1::StatusReply>& answers);

}  // namespace bramah::admin

#endif  // BRAMAH_CORE_ADMIN_RECOVERY_H_
