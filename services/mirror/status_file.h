// The status file beside a copy: what the copy is bound to, and when it was last equal.
#ifndef BRAMAH_SERVICES_MIRROR_STATUS_FILE_H_
#define BRAMAH_SERVICES_MIRROR_STATUS_FILE_H_

#include <cstdint>
#include <optional>
#include <string>

#include "absl/time/time.h"

namespace bramah::mirror {

// Behind the target's name: that of the status file.
inline constexpr char kStatusSuffix[] = ".mirror";

struct StatusFile {
  // All is empty if `text` is not a status file.
  static StatusFile Parse(const std::string& text);
  std::string Text() const;
  // Whether the copy is from that cell, of a tree that overlaps `path` there. `below`: considers only this part of the copy.
  bool Overlaps(const std::string& cell, const std::string& path, const std::string& below = "") const;
  // Within its cell.
  std::string source_path() const;

  std::string source = {};
  std::string cell_id = {};     // of the source
  std::string read_acl = {};    // of the source's top
  std::string target_acl = {};  // the read ACL of the target's top; empty: not recorded
  // Of the target's top; 0: it did not exist. None: it is the one that existed after this file was written.
  std::optional<uint64_t> target_instance = {};
  std::optional<absl::Time> equal_at = {};  // these two are only written
  uint64_t left_out = 0;
};

}  // namespace bramah::mirror

#endif  // BRAMAH_SERVICES_MIRROR_STATUS_FILE_H_
