// Draws the call that a RANDOM operation makes: any kind of call, with any options, on a few nodes that all clients share. Such
// calls reach combinations of options that the other workloads never use.
#ifndef BRAMAH_SIM_APP_RANDOM_CALL_H_
#define BRAMAH_SIM_APP_RANDOM_CALL_H_

#include <string>
#include <vector>

#include "core/base/ids.h"
#include "core/wire/wire.pb.h"
#include "sim/plan/plan.pb.h"

namespace bramah::sim {

// What the client has that a call may use.
struct CallMaterial {
  struct Handle {
    HandleId id;
    std::string path;
  };
  std::vector<Handle> handles;  // The open handles.
  std::string sequencer;        // The latest sequencer that the client was given. Empty if it has none.
  std::string contents;         // A text that no other operation writes.
};

struct RandomCall {
  v1::Command command;
  std::string path;  // The node that the call is about. Empty for a call without one node, such as a batch.
};

// Returns the call of a RANDOM operation. The operation's time is the only source of randomness, so the removal of other
// operations from a plan changes this call only through `material`.
RandomCall DrawCall(const v1::Operation& operation, const CallMaterial& material);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_APP_RANDOM_CALL_H_
