// Replaces operator new with one whose blocks only its own operator delete can free.
#include <cstddef>
#include <cstdlib>
#include <new>

namespace {

constexpr std::size_t kOffset = alignof(std::max_align_t);

}  // namespace

void* operator new(std::size_t size) {
  auto* const block = static_cast<std::byte*>(std::calloc(1, kOffset + size));
  if (block == nullptr) throw std::bad_alloc();
  return block + kOffset;
}

void operator delete(void* memory) noexcept {
  if (memory != nullptr) std::free(static_cast<std::byte*>(memory) - kOffset);
}

void operator delete(void* memory, std::size_t /*size*/) noexcept { operator delete(memory); }
