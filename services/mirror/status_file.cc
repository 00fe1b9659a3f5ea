#include "services/mirror/status_file.h"

#include "absl/strings/numbers.h"
#include "core/api/path.h"
#include "nlohmann/json.hpp"

namespace bramah::mirror {

StatusFile StatusFile::Parse(const std::string& text) {
  const nlohmann::json json = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
  const auto field = [&json](const char* name) {
    return json.is_object() && json.contains(name) && json[name].is_string() ? json[name].get<std::string>() : "";
  };
  StatusFile status{field("source"), field("cell_id"), field("read_acl"), field("target_acl")};
  if (uint64_t instance = 0; absl::SimpleAtoi(field("target_instance"), &instance)) status.target_instance = instance;
  return status;
}

std::string StatusFile::Text() const {
  nlohmann::ordered_json json = {{"source", source}, {"cell_id", cell_id}, {"read_acl", read_acl}};
  if (equal_at.has_value()) {
    json["equal_at"] = absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", *equal_at, absl::UTCTimeZone());
    json["left_out"] = left_out;
  }
  if (!target_acl.empty()) json["target_acl"] = target_acl;
  if (target_instance.has_value()) json["target_instance"] = std::to_string(*target_instance);
  return json.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

std::string StatusFile::source_path() const { return ParseGlobalName(source).value_or(GlobalName()).path; }

bool StatusFile::Overlaps(const std::string& cell, const std::string& path, const std::string& below) const {
  if (cell != cell_id || source_path().empty()) return false;
  const std::string original = below.empty() ? source_path() : PathBelow(source_path(), below);
  return original == path || IsBelow(original, path) || IsBelow(path, original);
}

}  // namespace bramah::mirror
