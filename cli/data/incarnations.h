// The incarnations that a cell has had, as far as a restore can discover them [D-80]. Fencing tokens begin with the incarnation,
// so a restored cell needs a greater one than any before it.
#ifndef BRAMAH_CLI_DATA_INCARNATIONS_H_
#define BRAMAH_CLI_DATA_INCARNATIONS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace bramah::cli {

// In the directory of a backup: one line for each restore, with the incarnation and the name of the new cell.
inline constexpr char kRestoresFile[] = "bramah-restores.txt";

struct KnownIncarnation {
  uint32_t incarnation = 0;
  std::string source;  // where it was found: a path or an endpoint
};

// Those of cells with one of `names`, in the directory of `backup_file`: in kRestoresFile, and in the other backups there. The
// paths that cannot be read, and may hide a greater incarnation, are added to `unread`.
std::vector<KnownIncarnation> IncarnationsBeside(const std::string& backup_file, const std::vector<std::string>& names,
                                                 std::vector<std::string>& unread);

// Appends a line to kRestoresFile beside `backup_file`, and syncs it. Returns why that failed.
std::optional<std::string> RecordRestore(const std::string& backup_file, const std::string& cell, uint32_t incarnation);

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DATA_INCARNATIONS_H_
