// The calls of RANDOM operations: any kind of call, with any options, on a few nodes that all clients share.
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
  std::vector<Handle> handles;  // These are open.
  std::string sequencer;        // It is the latest that the client was given, or empty.
  std::string contents;         // No other operation writes this text.
};

struct RandomCall {
  v1::Command command;
  std::string path;  // It names the node that the call is about, or is empty.
};

// The draws depend only on the operation's time, so that a shrunk plan keeps its other calls.
RandomCall DrawCall(const v1::Operation& operation, const CallMaterial& material);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_APP_RANDOM_CALL_H_
