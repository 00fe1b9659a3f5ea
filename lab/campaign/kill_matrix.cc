#include "lab/campaign/kill_matrix.h"

#include <filesystem>
#include <map>
#include <vector>

#include "absl/strings/str_format.h"
#include "lab/campaign/campaign_files.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

using nlohmann::ordered_json;

std::string KillMatrixPath(const std::string& directory) { return directory + "/mutants.jsonl"; }

struct KillResults {
  std::string build;
  std::vector<std::string> ids;
  std::map<std::string, ordered_json> by_id;

  void AddLine(std::string_view line) {
    try {
      const ordered_json json = ordered_json::parse(line);
      const auto text = [&json](const char* key) { return json.at(key).get<std::string>(); };
      if (json.value("format", "") == "bramah-mutants") {
        build = text("build");
        ids = json.at("ids").get<std::vector<std::string>>();
        return;
      }
      by_id[text("id")] = {{"id", text("id")},         {"what", text("what")},
                           {"target", text("target")}, {"killed_by", text("killed_by")},
                           {"seeds", text("seeds")},   {"caught", json.at("caught").get<bool>()},
                           {"repro", text("repro")}};
    } catch (const nlohmann::json::exception&) {
      return;  // torn: its mutant is reported as missing
    }
  }
};

}  // namespace

bool HasKillMatrix(const std::string& directory) {
  std::error_code error;
  return std::filesystem::exists(KillMatrixPath(directory), error);
}

std::optional<net_real::Failure> ReadKillMatrix(const std::string& directory, ordered_json& report) {
  KillResults results;
  const auto add = [&results](std::string_view line) {
    results.AddLine(line);
    return true;
  };
  if (auto failure = ForEachLine(KillMatrixPath(directory), add)) return failure;
  if (results.ids.empty()) {
    return net_real::Failure{net_real::kExitBadData, "bad_campaign", Escaped(KillMatrixPath(directory)) + " has no header",
                             "remove it, and run 'make mutants' again"};
  }
  ordered_json mutants = ordered_json::array();
  ordered_json missing = ordered_json::array();
  size_t caught = 0;
  for (const std::string& id : results.ids) {
    const auto result = results.by_id.find(id);
    if (result == results.by_id.end()) {
      missing.push_back(id);
      continue;
    }
    mutants.push_back(result->second);
    if (result->second["caught"] == true) ++caught;
  }
  const char* const without_survivor = missing.empty() ? "ok" : "incomplete";
  report = {{"verdict", caught < mutants.size() ? "violation" : without_survivor},
            {"build", results.build},
            {"caught", caught},
            {"mutants", mutants},
            {"missing", missing}};
  return std::nullopt;
}

void PrintKillMatrix(const ordered_json& report) {
  for (const ordered_json& mutant : report["mutants"]) {
    if (mutant["caught"] == false)
      absl::PrintF("not caught: %s: %s\n", Escaped(mutant["id"].get<std::string>()),
                   Escaped(mutant["killed_by"].get<std::string>()));
  }
  for (const ordered_json& id : report["missing"]) absl::PrintF("missing: %s\n", Escaped(id.get<std::string>()));
  absl::PrintF("%s: %d of %d mutants caught\n", report["verdict"].get<std::string>(), report["caught"].get<size_t>(),
               report["mutants"].size() + report["missing"].size());
}

}  // namespace bramah::lab
