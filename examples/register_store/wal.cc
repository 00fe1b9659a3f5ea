#include "wal.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace register_store {
namespace {

constexpr char kLog[] = "log";
constexpr char kNewLog[] = "log.new";
constexpr uint64_t kSectorBytes = 512;

// The 64-bit FNV-1a hash.
uint64_t Checksum(const std::string& line) {
  uint64_t hash = 14695981039346656037U;
  for (const char byte : line) hash = (hash ^ static_cast<unsigned char>(byte)) * 1099511628211U;
  return hash;
}

std::string RecordOf(const std::string& line) { return absl::StrCat(Checksum(line), " ", line, "\n"); }

}  // namespace

std::vector<std::string> Wal::Recover() {
  const absl::StatusOr<std::string> file = disk_.Read(kLog);
  if (!file.ok() && !absl::IsNotFound(file.status())) host_.Broken(std::string(file.status().message()));
  const std::vector<std::string> records = absl::StrSplit(file.value_or(""), '\n', absl::SkipEmpty());
  std::vector<std::string> lines;
  for (const std::string& record : records) {
    std::string line = record.substr(record.find(' ') + 1);
    if (RecordOf(line) != record + "\n") break;
    lines.push_back(std::move(line));
  }
  return lines;
}

// What Recover has read need not be durable, and may end in damage. The new file is synced before it takes the old one's name.
void Wal::Rewrite(const std::vector<std::string>& lines) {
  std::string records;
  for (const std::string& line : lines) records += RecordOf(line);
  disk_.Create(kNewLog);
  Write(kNewLog, records);
  disk_.Sync(kNewLog, nullptr);
  disk_.Rename(kNewLog, kLog);
}

void Wal::Append(const std::string& line, std::function<void()> durable) {
  Write(kLog, RecordOf(line));
  disk_.Sync(kLog, [this, durable = std::move(durable)](const absl::Status& status) {
    if (!status.ok()) return host_.Tell(std::string(status.message()));
    durable();
  });
}

// Empty lines fill the last sector, so that a later write cannot tear a sector that is durable.
void Wal::Write(const char* file, const std::string& records) {
  const std::string padded = records + std::string(kSectorBytes - records.size() % kSectorBytes, '\n');
  disk_.Write(file, end_, padded);
  end_ += padded.size();
}

}  // namespace register_store
