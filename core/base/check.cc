#include "core/base/check.h"

#include <cstdio>
#include <cstdlib>
#include <utility>

namespace bramah {
namespace {

void PrintAndAbort(const CheckFailure& failure) {
  std::fprintf(stderr, "bramah: core.check: %s:%d: %s does not hold; please report this line\n", failure.file, failure.line,
               failure.condition);
  std::abort();
}

// The one mutable static below the drivers: it decides what happens after a bug was found, never what the protocol does.
constinit CheckHandler handler = &PrintAndAbort;

}  // namespace

CheckHandler SetCheckHandler(CheckHandler next) { return std::exchange(handler, next); }

void FailCheck(const CheckFailure& failure) {
  handler(failure);
  std::abort();
}

}  // namespace bramah
