#include "cli/daemon/allocator.h"

#include <sys/prctl.h>

#include <cstddef>

// NOLINTNEXTLINE(readability-identifier-naming): jemalloc's; null if that is not linked
extern "C" [[gnu::weak]] int mallctl(const char* name, void* value, size_t* size, void* new_value, size_t new_size);

namespace bramah::cli {

void ReturnFreedMemory() {
  prctl(PR_SET_THP_DISABLE, 1UL, 0UL, 0UL, 0UL);  // some systems give huge pages unasked
  bool enabled = true;
  if (mallctl != nullptr) mallctl("background_thread", nullptr, nullptr, &enabled, sizeof(enabled));
}

}  // namespace bramah::cli
