// The directory of a campaign. Each attempt at a shard appends to a file of its own, shard-I-of-N.ATTEMPT.jsonl: a header, then a
// line for each seed as it ends. A killed process leaves at most a torn last line.
#ifndef BRAMAH_LAB_CAMPAIGN_CAMPAIGN_FILES_H_
#define BRAMAH_LAB_CAMPAIGN_CAMPAIGN_FILES_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "lab/campaign/seed_result.h"
#include "lab/campaign/sweep.h"
#include "lab/campaign/tally.h"
#include "net_real/base/failure.h"
#include "ui/terminal/output_file.h"

namespace bramah::lab {

struct CampaignHeader {
  std::string version;  // of the program
  std::string build;    // a hash of its executable
  std::string program;  // how it is called: "bramah sim"
  std::string options;  // all that decide what a seed does, as on a command line
  SeedSet seeds;
  std::string plan = {};  // a hash of the plan that the options name; empty: seeds generate plans
  std::map<std::string, std::string> named_probes = {};  // those of its build that are stored by name, with their meanings
};

// Parses the first line of a result file. Returns nothing if it is not a valid header.
std::optional<CampaignHeader> ParseHeader(std::string_view line);

struct ResultFile {
  std::string directory;  // as the user named it
  std::string path;
  CampaignHeader header;
};

// Adds the .jsonl files of `directory`, in order of their names. Exit 74 if it cannot be read, 65 for a file of an
// unknown format.
std::optional<net_real::Failure> ListResultFiles(const std::string& directory, std::vector<ResultFile>& files);

// Exit 65, naming both files and the difference, unless all `files` have the build and the options of `reference`.
std::optional<net_real::Failure> CheckSameCampaign(const ResultFile& reference, const std::vector<ResultFile>& files);

// Adds the results of `file` for the seeds in `wanted` to `tally`, and counts the lines that are torn or damaged in `dropped`.
// `also` gets the first result of each seed, unless it is null.
std::optional<net_real::Failure> ReadResults(const ResultFile& file, const SeedSet& wanted, Tally& tally, uint64_t& dropped,
                                             const std::function<void(const SeedResult&)>& also = nullptr);

class ResultWriter {
 public:
  // Begins the next attempt's file in `directory`, which exists.
  std::optional<net_real::Failure> Open(const std::string& directory, const CampaignHeader& header);
  // The line survives a kill of this process as soon as this returns.
  std::optional<net_real::Failure> Add(const SeedResult& result) { return file_.Write(FormatSeedResult(result) + "\n"); }
  std::optional<net_real::Failure> Finish() { return file_.Finish(); }

 private:
  OutputFile file_;
};

// Where a campaign keeps the shrunk plan (".plan") and the page (".html") of a seed that failed.
std::string FailurePath(const std::string& directory, uint64_t seed, const char* extension);

// Calls `visit` with each line of a regular file, without its line feed, until it returns false. A last line without one, and a
// line of more than a MiB, come as an empty line.
std::optional<net_real::Failure> ForEachLine(const std::string& path, const std::function<bool(std::string_view)>& visit);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_CAMPAIGN_FILES_H_
