// A transaction log of ZooKeeper: "ZKLG", version and database id; records of an Adler-32 in 8 bytes, a length, a transaction and
// "B"; and zeros until the end of the file.
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/zk/import/importer.h"

namespace bramah::zk {
namespace {

constexpr size_t kLogHeaderBytes = 16;
constexpr size_t kRecordHeaderBytes = 12;

// The size of the record that comes next, by its header. A length that cannot be right counts as 0.
size_t NextRecordBytes(FileReader& file) {
  JuteReader in(file.Peek(kRecordHeaderBytes));
  in.Long();
  const auto length = static_cast<uint32_t>(in.Int());
  return kRecordHeaderBytes + (length <= kStoredItemBytesMax ? length : 0) + 1;
}

Problem WarningOfEmptyLog(const std::string& name) {
  return {name + " has no transactions", "that is normal after a crash, but check the last zxid"};
}

}  // namespace

std::optional<std::string_view> Importer::RecordAt(std::string_view bytes) const {
  JuteReader in(bytes);
  const int64_t checksum = in.Long();
  const std::string_view record = in.Text();
  const bool whole = in.Raw(1) == "B" && !record.empty() && checksum >> 32 == 0 && checksum == options_.adler32(1, record);
  return whole ? std::optional(record) : std::nullopt;
}

// A server that dies while it writes leaves the beginning of one record before the zeros. A damaged length looks the same, but
// has whole records after it.
bool Importer::IsTorn(std::string_view bytes) const {
  JuteReader in(bytes);
  const int64_t checksum = in.Long();
  in.Text();
  if (!in.ok() || in.rest().empty() || !IsZeros(in.rest())) return false;
  const size_t written = bytes.find_last_not_of('\0');
  if (written > kRecordHeaderBytes &&
      checksum == options_.adler32(1, bytes.substr(kRecordHeaderBytes, written - kRecordHeaderBytes))) {
    return false;
  }
  for (size_t at = 1; at < written; ++at) {
    if (RecordAt(bytes.substr(at)).has_value()) return false;
  }
  return true;
}

bool Importer::Refuse(const std::string& name, uint64_t offset, const Problem& problem) {
  problems_.push_back({absl::StrCat(name, ", byte ", offset, ": ", problem.cause), problem.remedy});
  return false;
}

bool Importer::ReadLog(const std::string& name, ByteSource source) {
  FileReader file(std::move(source));
  const std::string_view header = file.Peek(kLogHeaderBytes);
  JuteReader in(header);
  const bool known = in.Raw(4) == "ZKLG" && in.Int() == 2 && header.size() == kLogHeaderBytes;
  file.Skip(header.size());
  if (!known) {
    if (!file.SkipZeros()) return Refuse(name, 0, {"this is not a ZooKeeper transaction log", "copy it again from the server"});
    warnings_.push_back(WarningOfEmptyLog(name));
    return true;
  }
  while (true) {
    const size_t size = NextRecordBytes(file);
    const std::optional<std::string_view> record = RecordAt(file.Peek(size));
    if (!record.has_value()) return ReadLogEnd(name, file, size);
    if (const std::optional<Problem> problem = Replay(name, file.offset(), *record); problem.has_value()) {
      return Refuse(name, file.offset(), *problem);
    }
    file.Skip(size);
  }
}

// The next `record_bytes` are not a whole record.
bool Importer::ReadLogEnd(const std::string& name, FileReader& file, size_t record_bytes) {
  const uint64_t offset = file.offset();
  const std::string_view bytes = file.Peek(record_bytes);
  const bool blank = IsZeros(bytes);
  const bool torn = !blank && IsTorn(bytes);
  file.Skip(bytes.size());
  if (!(blank || torn) || !file.SkipZeros()) {
    return Refuse(name, offset, {"a record is damaged or truncated", "copy the log again, or import another server's directory"});
  }
  if (torn) {
    warnings_.push_back({absl::StrCat(name, ", byte ", offset, ": the last record is incomplete and was left out"),
                         "that is normal after a crash, and its client got no response from this server"});
  } else if (offset == kLogHeaderBytes) {
    warnings_.push_back(WarningOfEmptyLog(name));
  }
  return true;
}

}  // namespace bramah::zk
