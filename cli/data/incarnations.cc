#include "cli/data/incarnations.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

#include "absl/strings/ascii.h"
#include "core/backup/backup.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;

constexpr size_t kHeadBytes = 64 << 10;

// Of the file itself, if the name is a link such as "latest".
fs::path BackupDirectoryOf(const std::string& file) {
  std::error_code missing;
  const fs::path real = fs::canonical(file, missing);
  return (missing ? fs::absolute(file, missing) : real).parent_path();
}

void ReadRestores(const fs::path& path, const std::vector<std::string>& names, std::vector<KnownIncarnation>& known) {
  std::ifstream file(path);
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    uint32_t incarnation = 0;
    std::string name;
    if (!(words >> incarnation >> std::ws) || !std::getline(words, name)) continue;
    absl::StripTrailingAsciiWhitespace(&name);
    if (std::find(names.begin(), names.end(), name) != names.end()) known.push_back({incarnation, path.string()});
  }
}

void ReadOtherBackup(const fs::path& path, const std::vector<std::string>& names, std::vector<KnownIncarnation>& known) {
  std::string head(kHeadBytes, '\0');
  std::ifstream file(path, std::ios::binary);
  file.read(head.data(), static_cast<std::streamsize>(head.size()));
  head.resize(static_cast<size_t>(file.gcount()));
  for (const std::string& name : names) {
    if (const std::optional<uint32_t> incarnation = backup::IncarnationOf(head, name))
      known.push_back({*incarnation, path.string()});
  }
}

}  // namespace

std::vector<KnownIncarnation> IncarnationsBeside(const std::string& backup_file, const std::vector<std::string>& names) {
  std::vector<KnownIncarnation> known;
  std::error_code error;
  for (fs::directory_iterator at(BackupDirectoryOf(backup_file), error); !error && at != fs::directory_iterator();
       at.increment(error)) {
    std::error_code unreadable;
    if (!at->is_regular_file(unreadable)) continue;
    at->path().filename() == kRestoresFile ? ReadRestores(at->path(), names, known) : ReadOtherBackup(at->path(), names, known);
  }
  return known;
}

// The line begins with a line end as well, in case an editor or a crash has left the last one without.
std::optional<std::string> RecordRestore(const std::string& backup_file, const std::string& cell, uint32_t incarnation) {
  const fs::path path = BackupDirectoryOf(backup_file) / kRestoresFile;
  const std::string line = "\n" + std::to_string(incarnation) + " " + cell + "\n";
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);  // NOLINT(*-vararg)
  const bool written =
      file >= 0 && write(file, line.data(), line.size()) == static_cast<ssize_t>(line.size()) && fsync(file) == 0;
  const std::error_code error(errno, std::generic_category());
  if (file >= 0) close(file);
  return written ? std::nullopt : std::optional(path.string() + ": " + error.message());
}

}  // namespace bramah::cli
