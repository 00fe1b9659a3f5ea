// FileReader: reads a file of any size from front to back, and holds only the piece that is being parsed.
#ifndef BRAMAH_CORE_ZK_IMPORT_FILE_READER_H_
#define BRAMAH_CORE_ZK_IMPORT_FILE_READER_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace bramah::zk {

// Of one transaction, or one znode in a snapshot. A greater length counts as damage.
inline constexpr size_t kStoredItemBytesMax = 256 << 20;

// Returns the next bytes of a file, valid until the next call; none at its end or after an error.
using ByteSource = std::function<std::string_view()>;

// A source of `bytes`, which it borrows.
ByteSource SourceOf(std::string_view bytes);

bool IsZeros(std::string_view bytes);

class FileReader {
 public:
  explicit FileReader(ByteSource source) : source_(std::move(source)) {}

  // Returns the next `size` bytes without consuming them; fewer only at the end. Valid until the next Peek or SkipZeros.
  std::string_view Peek(size_t size);
  // REQUIRES: Peek has returned that many bytes.
  void Skip(size_t size);
  // Returns whether only zeros are left. The position is unspecified afterwards.
  bool SkipZeros();

  uint64_t offset() const { return offset_; }

 private:
  ByteSource source_;
  std::string buffer_;
  size_t consumed_ = 0;  // of buffer_
  uint64_t offset_ = 0;
  bool ended_ = false;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_IMPORT_FILE_READER_H_
