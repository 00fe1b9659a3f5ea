// The options of `sim run`, and the functions by which `sim compare` runs a campaign as that subcommand does. A campaign is a
// sweep over seeds whose results are kept in a directory, so that it can be resumed and split into shards.
#ifndef BRAMAH_LAB_COMMANDS_VERB_RUN_H_
#define BRAMAH_LAB_COMMANDS_VERB_RUN_H_

#include <cstdint>
#include <optional>
#include <set>
#include <string>

#include "lab/commands/sim_common.h"

namespace bramah::lab {

struct RunArgs {
  SimArgs sim;                 // The options of plans and checkers.
  std::string seeds;           // The text of --seeds: "A..B", where B is not run.
  std::string shard;           // The text of --shard: "I/N". Empty for all seeds of the range.
  std::string out;             // The campaign's directory. Empty for a sweep that keeps no files.
  Duration wall = 0;           // No seed is started after this much real time. 0 means no limit.
  uint32_t jobs = 1;           // The number of worker processes.
  bool stop_on_first = false;  // The sweep stops at the first seed with a violation.
  bool details = false;        // All totals are printed instead of the short summary.
  // The sweep stops after so many violations, or never if it is 0. The default is 100 for a campaign, and otherwise 0.
  std::optional<uint64_t> failures_max;
  bool explains = true;  // A campaign shrinks its failures, and writes their pages.
  std::string title;     // The campaign's name in the progress line and in warnings, or empty.
  // The contents of sim.plan_file, if the caller has read it. A pipe can be read only once.
  std::optional<v1::Plan> plan;
};

// Adds --seeds, --out, --shard, --jobs and the options of plans and checkers.
void AddSweepFlags(CLI::App& verb, RunArgs& args);

// Checks the options without running a seed, and warns of what may surprise, such as a ratio between knobs that --set breaks.
// `warned` has the subjects of earlier warnings, which are not repeated, and gets the new ones.
std::optional<Failure> CheckCampaign(const Context& context, const RunArgs& args, std::set<std::string>& warned);
// Runs the seeds that the campaign in args.out still lacks, until an interrupt. It prints only its progress.
std::optional<Failure> RunCampaign(const Context& context, const RunArgs& args);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_COMMANDS_VERB_RUN_H_
