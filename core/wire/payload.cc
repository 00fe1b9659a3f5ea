#include "core/wire/payload.h"

#include <algorithm>
#include <cstdint>

#include "core/wire/utf8.h"
#include "google/protobuf/io/coded_stream.h"
#include "google/protobuf/wire_format_lite.h"

namespace bramah {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::internal::WireFormatLite;

constexpr int kDepthMax = 100;  // as of Protocol Buffers' own parser
constexpr size_t kNumbersOfObject = 64;

// Returns the field that the parser fills for `tag`. Null if it keeps an unknown field instead, as it does for a wrong wire type.
const FieldDescriptor* FieldOfTag(const Descriptor& type, uint32_t tag) {
  const FieldDescriptor* const field = type.FindFieldByNumber(WireFormatLite::GetTagFieldNumber(tag));
  if (field == nullptr) return nullptr;
  const WireFormatLite::WireType sent = WireFormatLite::GetTagWireType(tag);
  if (field->is_packable() && sent == WireFormatLite::WIRETYPE_LENGTH_DELIMITED) return field;
  return sent == WireFormatLite::WireTypeForFieldType(static_cast<WireFormatLite::FieldType>(field->type())) ? field : nullptr;
}

// Calls `visit(field, value)` for every field, in the order of `bytes`: `field` is null if `type` does not have it, `value` what
// stands behind the tag, without its length. False if `bytes` are no encoded message, or as soon as a visit says so.
template <class Visit>
bool ForEachField(std::string_view bytes, const Descriptor& type, const Visit& visit) {
  const int size = static_cast<int>(bytes.size());
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const uint8_t*>(bytes.data()), size);
  while (in.CurrentPosition() < size) {
    const uint32_t tag = in.ReadTag();
    if (WireFormatLite::GetTagFieldNumber(tag) == 0) return false;
    int start = in.CurrentPosition();
    uint64_t number = 0;
    uint32_t length = 0;
    switch (WireFormatLite::GetTagWireType(tag)) {
      case WireFormatLite::WIRETYPE_VARINT:
        if (!in.ReadVarint64(&number)) return false;
        break;
      case WireFormatLite::WIRETYPE_FIXED64:
        if (!in.Skip(8)) return false;
        break;
      case WireFormatLite::WIRETYPE_FIXED32:
        if (!in.Skip(4)) return false;
        break;
      case WireFormatLite::WIRETYPE_LENGTH_DELIMITED:
        if (!in.ReadVarint32(&length) || length > bytes.size()) return false;
        start = in.CurrentPosition();
        if (!in.Skip(static_cast<int>(length))) return false;
        break;
      default:  // groups, which none of our messages has
        return false;
    }
    const size_t at = static_cast<size_t>(start);
    const std::string_view value = bytes.substr(at, static_cast<size_t>(in.CurrentPosition()) - at);
    const bool is_length = WireFormatLite::GetTagWireType(tag) == WireFormatLite::WIRETYPE_LENGTH_DELIMITED;
    if (!visit(FieldOfTag(type, tag), value, is_length)) return false;
  }
  return true;
}

bool IsMessage(const FieldDescriptor& field) { return field.type() == FieldDescriptor::TYPE_MESSAGE; }
bool IsText(const FieldDescriptor& field) { return field.type() == FieldDescriptor::TYPE_STRING; }
bool IsBytes(const FieldDescriptor& field) { return field.type() == FieldDescriptor::TYPE_BYTES; }

struct Count {
  size_t most;
  size_t objects = 0;
  size_t numbers = 0;
  bool Fits() const { return objects + numbers / kNumbersOfObject <= most; }
};

bool AddTo(Count& count, std::string_view bytes, const Descriptor& type, int depth) {
  if (depth > kDepthMax) return false;
  return ForEachField(bytes, type, [&](const FieldDescriptor* field, std::string_view value, bool is_length) {
    if (field == nullptr || IsMessage(*field)) {
      ++count.objects;
    } else if (field->is_repeated()) {
      const bool is_object = IsText(*field) || IsBytes(*field);
      count.objects += is_object ? 1 : 0;
      count.numbers += is_object ? 0 : is_length ? value.size() : 1;  // packed: at least a byte each
    }
    if (!count.Fits()) return false;
    const bool within = field != nullptr && IsMessage(*field);
    return !within || AddTo(count, value, *field->message_type(), depth + 1);
  });
}

// `bytes` are a part of `all`.
bool Blank(std::string_view bytes, const Descriptor& type, int depth, std::string& all, bool& found) {
  if (depth > kDepthMax) return false;
  return ForEachField(bytes, type, [&](const FieldDescriptor* field, std::string_view value, bool) {
    if (field == nullptr) return true;
    if (IsMessage(*field)) return Blank(value, *field->message_type(), depth + 1, all, found);
    if (!IsText(*field) || IsUtf8(value)) return true;
    std::fill_n(all.begin() + (value.data() - all.data()), value.size(), '\0');
    return found = true;
  });
}

}  // namespace

bool HasAtMost(size_t most, std::string_view bytes, const Descriptor& type) {
  Count count{most};
  return AddTo(count, bytes, type, 0);
}

bool BlankBadText(const Descriptor& type, std::string* bytes) {
  bool found = false;
  return Blank(*bytes, type, 0, *bytes, found) && found;
}

}  // namespace bramah
