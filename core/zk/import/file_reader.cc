#include "core/zk/import/file_reader.h"

#include "core/base/check.h"

namespace bramah::zk {

ByteSource SourceOf(std::string_view bytes) {
  return [bytes]() mutable { return std::exchange(bytes, {}); };
}

// Comparing the bytes with themselves, shifted by one, is many times faster than a loop.
bool IsZeros(std::string_view bytes) { return bytes.empty() || (bytes[0] == '\0' && bytes.starts_with(bytes.substr(1))); }

std::string_view FileReader::Peek(size_t size) {
  while (!ended_ && buffer_.size() - consumed_ < size) {
    buffer_.erase(0, std::exchange(consumed_, 0));
    const std::string_view more = source_();
    buffer_ += more;
    ended_ = more.empty();
  }
  return std::string_view(buffer_).substr(consumed_, size);
}

void FileReader::Skip(size_t size) {
  BRAMAH_CHECK(size <= buffer_.size() - consumed_);
  consumed_ += size;
  offset_ += size;
}

bool FileReader::SkipZeros() {
  constexpr size_t kStep = 64 << 10;
  for (std::string_view piece = Peek(kStep); !piece.empty(); piece = Peek(kStep)) {
    if (!IsZeros(piece)) return false;
    Skip(piece.size());
  }
  return true;
}

}  // namespace bramah::zk
