#include "cli/data/incarnations.h"

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

#include "absl/strings/ascii.h"
#include "core/backup/backup.h"
#include "net_real/base/input.h"
#include "ui/terminal/output_file.h"

namespace bramah::cli {
namespace {

namespace fs = std::filesystem;

constexpr size_t kHeadBytes = 64 << 10;
constexpr size_t kRestoresBytesMax = 64 << 20;  // millions of restores

// Of the file itself, if the name is a link such as "latest". Empty for a pipe or standard input, which lie in no directory.
fs::path BackupDirectoryOf(const std::string& file) {
  std::error_code error;
  if (file == "-" || !fs::is_regular_file(file, error)) return {};
  // A relative name has no canonical form below a directory that this user may not enter.
  const fs::path real = fs::canonical(file, error);
  if (!error) return real.parent_path();
  return fs::is_symlink(file, error) ? fs::path() : (fs::path(".") / file).parent_path();
}

// This and the next function return whether the file could be read.
bool ReadRestores(const fs::path& path, const std::vector<std::string>& names, std::vector<KnownIncarnation>& known) {
  std::string text;
  if (net_real::ReadTextFile(path, kRestoresBytesMax, &text).has_value()) return false;
  std::istringstream file(text);
  for (std::string line; std::getline(file, line);) {
    std::istringstream words(line);
    uint32_t incarnation = 0;
    std::string name;
    if (!(words >> incarnation >> std::ws) || !std::getline(words, name)) continue;
    absl::StripTrailingAsciiWhitespace(&name);
    if (std::find(names.begin(), names.end(), name) != names.end()) known.push_back({incarnation, path.string()});
  }
  return true;
}

bool ReadOtherBackup(const fs::path& path, const std::vector<std::string>& names, std::vector<KnownIncarnation>& known) {
  std::string head(kHeadBytes, '\0');
  std::ifstream file(path, std::ios::binary);
  if (!file.is_open()) return false;
  file.read(head.data(), static_cast<std::streamsize>(head.size()));
  head.resize(static_cast<size_t>(file.gcount()));
  for (const std::string& name : names) {
    if (const std::optional<uint32_t> incarnation = backup::IncarnationOf(head, name))
      known.push_back({*incarnation, path.string()});
  }
  return true;
}

}  // namespace

std::vector<KnownIncarnation> IncarnationsBeside(const std::string& backup_file, const std::vector<std::string>& names,
                                                 std::vector<std::string>& unread) {
  std::vector<KnownIncarnation> known;
  const fs::path directory = BackupDirectoryOf(backup_file);
  if (directory.empty()) return known;
  std::error_code error;
  for (fs::directory_iterator at(directory, error); !error && at != fs::directory_iterator(); at.increment(error)) {
    std::error_code unreadable;
    if (!at->is_regular_file(unreadable)) continue;
    const auto read = at->path().filename() == kRestoresFile ? ReadRestores : ReadOtherBackup;
    if (!read(at->path(), names, known)) unread.push_back(at->path());
  }
  if (error) unread.push_back(directory);
  return known;
}

// The line begins with a line end as well, in case an editor or a crash has left the last one without.
std::optional<std::string> RecordRestore(const std::string& backup_file, const std::string& cell, uint32_t incarnation) {
  const fs::path directory = BackupDirectoryOf(backup_file);
  if (directory.empty()) return "the backup did not come from a directory";
  OutputFile file;
  std::optional<net_real::Failure> failure = file.OpenInPlace(directory / kRestoresFile, /*append=*/true);
  if (!failure.has_value()) failure = file.Write("\n" + std::to_string(incarnation) + " " + cell + "\n");
  if (!failure.has_value()) failure = file.Finish();
  return failure.has_value() ? std::optional(failure->cause) : std::nullopt;
}

}  // namespace bramah::cli
