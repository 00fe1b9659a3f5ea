// Jute, the encoding of ZooKeeper's protocol and files: big-endian numbers, and texts as a signed 32-bit length and bytes, where
// -1 stands for null. A reader never reads past its end: after the first short read it stays failed and returns zeros.
#ifndef BRAMAH_CORE_ZK_JUTE_H_
#define BRAMAH_CORE_ZK_JUTE_H_

#include <bit>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace bramah::zk {

class JuteReader {
 public:
  explicit JuteReader(std::string_view bytes) : rest_(bytes) {}

  bool Bool() { return Number(1) != 0; }
  int32_t Int() { return static_cast<int32_t>(Number(4)); }
  int64_t Long() { return static_cast<int64_t>(Number(8)); }
  // Borrowed from the input, as the next.
  std::optional<std::string_view> Buffer() {
    const int32_t size = Int();
    return size == -1 ? std::nullopt : std::optional(Raw(static_cast<uint32_t>(size)));
  }
  // Null reads as empty.
  std::string_view Text() { return Buffer().value_or(std::string_view()); }
  // The length of a vector, 0 for null. It fails if so many items of at least four bytes cannot follow.
  size_t Count() {
    const int32_t count = Int();
    ok_ = ok_ && count >= -1 && (count <= 0 || static_cast<size_t>(count) <= rest_.size() / 4);
    return ok_ && count > 0 ? static_cast<size_t>(count) : 0;
  }
  std::string_view Raw(size_t size) {
    ok_ = ok_ && size <= rest_.size();
    if (!ok_) return {};
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(size);
    return taken;
  }

  bool ok() const { return ok_; }
  std::string_view rest() const { return rest_; }

 private:
  uint64_t Number(size_t size) {
    uint64_t number = 0;
    for (const char byte : Raw(size)) number = number << 8 | static_cast<unsigned char>(byte);
    return number;
  }

  std::string_view rest_;
  bool ok_ = true;
};

// Appends to a string that the caller owns.
class JuteWriter {
 public:
  explicit JuteWriter(std::string* out) : out_(out) {}

  void Bool(bool value) { out_->push_back(value ? 1 : 0); }
  void Int(int32_t value) { Put(std::byteswap(static_cast<uint32_t>(value))); }
  void Long(int64_t value) { Put(std::byteswap(static_cast<uint64_t>(value))); }
  void Count(size_t count) { Int(static_cast<int32_t>(count)); }
  void Text(std::string_view text) {
    Count(text.size());
    out_->append(text);
  }
  void Null() { Int(-1); }

  // A frame is a length and what is written between these two. Returns where it begins.
  size_t BeginFrame() {
    Int(0);
    return out_->size() - 4;
  }
  void EndFrame(size_t begin) { PatchInt(begin, static_cast<int32_t>(out_->size() - begin - 4)); }
  // Overwrites an earlier Int.
  void PatchInt(size_t at, int32_t value) {
    const uint32_t big = std::byteswap(static_cast<uint32_t>(value));
    out_->replace(at, sizeof(big), reinterpret_cast<const char*>(&big), sizeof(big));
  }
  size_t size() const { return out_->size(); }
  void Truncate(size_t size) { out_->resize(size); }

 private:
  template <class T>
  void Put(T big) {
    out_->append(reinterpret_cast<const char*>(&big), sizeof(big));
  }

  std::string* out_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_JUTE_H_
