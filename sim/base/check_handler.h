// ScopedCheckHandler: while it exists, a failed BRAMAH_CHECK throws CheckFailed instead of ending the process.
#ifndef BRAMAH_SIM_BASE_CHECK_HANDLER_H_
#define BRAMAH_SIM_BASE_CHECK_HANDLER_H_

#include "core/base/check.h"

namespace bramah::sim {

struct CheckFailed {
  CheckFailure failure;
};

class ScopedCheckHandler {
 public:
  ScopedCheckHandler() : previous_(SetCheckHandler([](const CheckFailure& failure) { throw CheckFailed{failure}; })) {}
  ~ScopedCheckHandler() { SetCheckHandler(previous_); }

 private:
  CheckHandler previous_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_BASE_CHECK_HANDLER_H_
