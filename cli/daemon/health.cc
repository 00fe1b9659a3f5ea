#include "cli/daemon/health.h"

namespace bramah::cli {

std::string WhyStuck(Duration silent, Duration timeout) {
  const bool stuck = silent > 5 * kSecond + 2 * timeout;
  return stuck ? "its thread is not responding; check that its output is being read, or restart it" : "";
}

}  // namespace bramah::cli
