// Campaign files: a header names a valid shard, a result is read back as it was written, and a torn line is rejected.
#include <set>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "lab/campaign/campaign_files.h"
#include "tools/fuzz/targets.h"

namespace bramah::fuzz {
namespace {

// A line without its closing brace gets the right checksum, so that changed fields reach the parser.
std::string WithResultChecksum(const std::string& line) {
  return line.ends_with('}') ? line : line + R"(,"crc":)" + std::to_string(Crc32c(line)) + "}";
}

void CheckSeedResult(const lab::SeedResult& result) {
  BRAMAH_CHECK((result.run.verdict == sim::Verdict::kViolation) == !result.run.violations.empty());
  const std::string line = lab::FormatSeedResult(result);
  const auto again = lab::ParseSeedResult(line);
  BRAMAH_CHECK(again.has_value() && lab::FormatSeedResult(*again) == line && !line.contains('\n'));
  BRAMAH_CHECK(!lab::ParseSeedResult(line.substr(0, Crc32c(line) % line.size())).has_value());
}

}  // namespace

void FuzzCampaign(std::string_view bytes) {
  lab::Tally tally;
  std::set<uint64_t> seeds;
  for (const std::string& line : std::vector<std::string>(absl::StrSplit(std::string(bytes), '\n'))) {
    if (const auto header = lab::ParseHeader(line)) {
      const lab::SeedSet& set = header->seeds;
      BRAMAH_CHECK(set.shard < set.shards && set.first <= set.end && set.size() <= set.end - set.first);
    }
    if (const auto result = lab::ParseSeedResult(WithResultChecksum(line))) {
      CheckSeedResult(*result);
      tally.Add(*result);
      seeds.insert(result->seed);
    }
  }
  BRAMAH_CHECK(tally.Seeds() == std::vector(seeds.begin(), seeds.end()));
}

}  // namespace bramah::fuzz
