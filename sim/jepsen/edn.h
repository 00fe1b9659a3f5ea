// Prints operations as a history in EDN, the form that Jepsen's checkers of linearizability read; see sim/jepsen/format.md.
#ifndef BRAMAH_SIM_JEPSEN_EDN_H_
#define BRAMAH_SIM_JEPSEN_EDN_H_

#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/time.h"

namespace bramah::sim {

// A point in a history.
struct JepsenMoment {
  Time at = kNever;
  uint64_t order = 0;  // Sorts the moments that have the same time.

  auto operator<=>(const JepsenMoment&) const = default;
};

// One operation on a register or a lock. All strings but `client` are already EDN.
struct JepsenOperation {
  enum Type : uint8_t {
    kOk,    // The operation has taken effect.
    kFail,  // The operation has not taken effect, and never will.
    kInfo,  // The outcome is unknown. The operation may take effect at any time after its invocation.
  };

  std::string client;    // The name of the simulated process, such as "c1".
  std::string key;       // The register or the lock.
  std::string function;  // ":read", ":write", ":cas", ":acquire" or ":release".
  // The argument, or the result of a read. Only the successful completion of a read shows it.
  std::string value = "nil";
  Type type = kInfo;
  std::string error;  // The reason for kFail or kInfo.
  JepsenMoment invoked;
  JepsenMoment completed;  // Not before `invoked`.
};

// Returns a line for each invocation and each completion, in order. Jepsen allows a process one operation at a time, and none
// after an unknown outcome, so each client becomes as many processes as it needs.
std::string JepsenText(const std::vector<JepsenOperation>& operations);

// Returns an EDN string of printable ASCII that has a character for each byte.
std::string EdnString(std::string_view bytes);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_JEPSEN_EDN_H_
