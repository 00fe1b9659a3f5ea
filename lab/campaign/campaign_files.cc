#include "lab/campaign/campaign_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <limits>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::lab {
namespace {

using net_real::Failure;

constexpr char kCampaignFormat[] = "bramah-campaign";
constexpr int kCampaignVersion = 1;

Failure CannotUse(const char* verb, const std::string& path, const std::string& why) {
  return {net_real::kExitIo, "io", absl::StrCat("cannot ", verb, " ", Escaped(path), ": ", why),
          "check the path and its permissions"};
}

}  // namespace

std::optional<CampaignHeader> ParseHeader(std::string_view line) {
  try {
    const nlohmann::json json = ParseWithoutFloats(line);
    const auto range = ParseSeedRange(json.at("seeds").get<std::string>());
    if (json.at("format") != kCampaignFormat || json.at("format_version") != kCampaignVersion || !range.has_value())
      return std::nullopt;
    const SeedSet seeds{range->first, range->second, json.at("shard"), json.at("shards")};
    if (seeds.shard >= seeds.shards || seeds.shards > kShardsMax) return std::nullopt;
    CampaignHeader header{json.at("version"), json.at("build"), json.at("program"), json.at("options"), seeds, json.at("plan")};
    header.named_probes = json.value("named_probes", header.named_probes);
    return header;
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  }
}

std::optional<Failure> ForEachLine(const std::string& path, const std::function<bool(std::string_view)>& visit) {
  std::error_code error;
  if (!std::filesystem::is_regular_file(path, error))
    return CannotUse("read", path, error ? error.message() : "it is not a regular file");
  std::ifstream file(path, std::ios::binary);
  if (!file.is_open()) return CannotUse("read", path, std::strerror(errno));
  std::vector<char> line(size_t{1} << 20);
  while (file.peek() != std::ifstream::traits_type::eof()) {
    const bool whole = file.getline(line.data(), static_cast<std::streamsize>(line.size())).good();
    if (!visit(std::string_view(line.data(), whole ? static_cast<size_t>(file.gcount()) - 1 : 0))) break;
    if (whole || file.eof() || file.bad()) continue;
    file.clear();
    file.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
  }
  return file.bad() ? std::optional(CannotUse("read", path, std::strerror(errno))) : std::nullopt;
}

std::optional<Failure> ListResultFiles(const std::string& directory, std::vector<ResultFile>& files) {
  std::vector<std::string> paths;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(directory, error), end; !error && entry != end; entry.increment(error)) {
    if (entry->path().extension() == ".jsonl") paths.push_back(entry->path());
  }
  if (error) return CannotUse("read", directory, error.message());
  std::sort(paths.begin(), paths.end());
  for (const std::string& path : paths) {
    std::string first;
    const auto take_first = [&first](std::string_view line) {
      first = line;
      return false;
    };
    if (auto failure = ForEachLine(path, take_first)) return failure;
    if (first.empty()) continue;  // its process was killed as it began
    const std::optional<CampaignHeader> header = ParseHeader(first);
    if (!header.has_value()) {
      return Failure{net_real::kExitBadData, "bad_campaign", Escaped(path) + " does not begin with the header of a campaign",
                     "move the file elsewhere, or use the version that wrote it"};
    }
    files.push_back({directory, path, *header});
  }
  return std::nullopt;
}

std::optional<Failure> CheckSameCampaign(const ResultFile& reference, const std::vector<ResultFile>& files) {
  const auto build_of = [](const ResultFile& file) {
    return "build " + file.header.build + " of version " + file.header.version;
  };
  const auto options_of = [](const ResultFile& file) {
    return "the options '" + std::string(absl::StripAsciiWhitespace(file.header.options)) + "'";
  };
  const auto plan_of = [](const ResultFile& file) { return "a plan file with the hash " + file.header.plan; };
  for (const ResultFile& file : files) {
    const auto differs = [&](const char* code, const auto& of) {
      return Failure{net_real::kExitBadData, code,
                     Escaped(file.path + " has " + of(file) + ", but " + reference.path + " has " + of(reference)),
                     "use one directory for each build, plan and set of options"};
    };
    if (build_of(file) != build_of(reference)) return differs("other_build", build_of);
    if (options_of(file) != options_of(reference)) return differs("other_options", options_of);
    if (plan_of(file) != plan_of(reference)) return differs("other_plan", plan_of);
  }
  return std::nullopt;
}

std::optional<Failure> ReadResults(const ResultFile& file, const SeedSet& wanted, Tally& tally, uint64_t& dropped,
                                   const std::function<void(const SeedResult&)>& also) {
  bool is_header = true;
  bool is_joined = false;
  std::optional<Failure> failure = ForEachLine(file.path, [&](std::string_view line) {
    if (is_header) {
      is_header = false;
      return true;
    }
    const std::optional<SeedResult> result = ParseSeedResult(line);
    is_joined = result.has_value() ? !file.header.seeds.Has(result->seed) : ParseHeader(line).has_value();
    if (!result.has_value()) ++dropped;
    if (!result.has_value() || !wanted.Has(result->seed)) return !is_joined;
    if (also != nullptr && !tally.Has(result->seed)) also(*result);
    tally.Add(*result);
    return !is_joined;
  });
  if (!is_joined) return failure;
  return Failure{net_real::kExitBadData, "bad_campaign", Escaped(file.path) + " has the results of several runs",
                 "keep their files separate, under any names that end in .jsonl"};
}

std::optional<Failure> ResultWriter::Open(const std::string& directory, const CampaignHeader& header) {
  const SeedSet& seeds = header.seeds;
  std::string path;
  for (int attempt = 1;; ++attempt) {
    path = absl::StrCat(directory, "/shard-", seeds.shard, "-of-", seeds.shards, ".", attempt, ".jsonl");
    const int fd = open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, kModeByUmask);
    if (fd >= 0 && close(fd) == 0) break;
    if (errno != EEXIST) return CannotUse("write", path, std::strerror(errno));
  }
  if (auto failure = file_.OpenInPlace(path, /*append=*/true)) return failure;
  return file_.Write(JsonText({{"format", kCampaignFormat},
                               {"format_version", kCampaignVersion},
                               {"version", header.version},
                               {"build", header.build},
                               {"program", header.program},
                               {"options", header.options},
                               {"plan", header.plan},
                               {"seeds", absl::StrCat(seeds.first, "..", seeds.end)},
                               {"shard", seeds.shard},
                               {"shards", seeds.shards},
                               {"named_probes", header.named_probes}}) +
                     "\n");
}

std::string FailurePath(const std::string& directory, uint64_t seed, const char* extension) {
  return absl::StrCat(directory, "/failures/seed-", seed, extension);
}

}  // namespace bramah::lab
