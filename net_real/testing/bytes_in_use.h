// The allocator's own count of the memory in use, for tests of what is freed.
#ifndef BRAMAH_NET_REAL_TESTING_BYTES_IN_USE_H_
#define BRAMAH_NET_REAL_TESTING_BYTES_IN_USE_H_

#include <cstddef>
#include <cstdint>

// Of jemalloc and of the sanitizers; null in a program without them.
// NOLINTBEGIN: their names
extern "C" [[gnu::weak]] int mallctl(const char* name, void* value, size_t* size, void* new_value, size_t new_size);
extern "C" [[gnu::weak]] size_t __sanitizer_get_current_allocated_bytes();
// NOLINTEND

namespace bramah {

// Bytes that have been allocated and not freed; 0 with an allocator that cannot tell exactly.
inline int64_t BytesInUse() {
  if (__sanitizer_get_current_allocated_bytes != nullptr) return static_cast<int64_t>(__sanitizer_get_current_allocated_bytes());
  const auto read = [](const char* name) {
    int64_t bytes = 0;
    size_t size = sizeof(bytes);
    if (mallctl != nullptr) mallctl(name, &bytes, &size, nullptr, 0);
    return bytes;
  };
  return read("thread.allocated") - read("thread.deallocated");
}

}  // namespace bramah

#endif  // BRAMAH_NET_REAL_TESTING_BYTES_IN_USE_H_
