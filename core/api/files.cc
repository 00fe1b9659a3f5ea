#include "core/api/files.h"

#include <charconv>
#include <iterator>

#include "absl/strings/str_cat.h"

namespace bramah {
namespace {

constexpr std::string_view kMarkNames[] = {"stale", "removed", "claimed"};  // by Mark

}  // namespace

std::string FileName(FileId id) {
  const absl::Hex number(id.seq, absl::kZeroPad16);
  switch (id.kind) {
    case FileKind::kIdentity:
      return "identity";
    case FileKind::kIdentityTmp:
      return "identity.tmp";
    case FileKind::kVote:
      return id.seq == 0 ? "vote-0" : "vote-1";
    case FileKind::kSegment:
      return absl::StrCat("wal-", number);
    case FileKind::kSnapshot:
      return absl::StrCat("snapshot-", number);
    case FileKind::kSnapshotTmp:
      return absl::StrCat("snapshot-", number, ".tmp");
    case FileKind::kUnsynced:
      return absl::StrCat("unsynced-", number);
    case FileKind::kMark:
      return id.seq < std::size(kMarkNames) ? std::string(kMarkNames[id.seq]) : std::string();
    case FileKind::kNamed:
      break;
  }
  return {};
}

std::optional<FileId> ParseFileName(std::string_view name) {
  if (name == "identity") return FileId{FileKind::kIdentity, 0};
  if (name == "identity.tmp") return FileId{FileKind::kIdentityTmp, 0};
  if (name == "vote-0") return FileId{FileKind::kVote, 0};
  if (name == "vote-1") return FileId{FileKind::kVote, 1};
  for (uint64_t mark = 0; mark < std::size(kMarkNames); ++mark) {
    if (name == kMarkNames[mark]) return FileId{FileKind::kMark, mark};
  }
  // The other names have a number after a hyphen. Only the spelling of FileName counts, so a failure to read it needs no check.
  const size_t hyphen = name.find('-');
  if (hyphen == name.npos) return std::nullopt;
  uint64_t seq = 0;
  std::from_chars(name.data() + hyphen + 1, name.data() + name.size(), seq, 16);
  for (const FileKind kind : {FileKind::kSegment, FileKind::kSnapshot, FileKind::kSnapshotTmp, FileKind::kUnsynced}) {
    if (name == FileName({kind, seq})) return FileId{kind, seq};
  }
  return std::nullopt;
}

}  // namespace bramah
