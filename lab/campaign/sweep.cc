#include "lab/campaign/sweep.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

namespace bramah::lab {

std::optional<uint64_t> SeedSet::From(uint64_t seed) const {
  seed = std::max(seed, first);
  const uint64_t ahead = (shard + shards - seed % shards) % shards;
  return seed < end && ahead < end - seed ? std::optional(seed + ahead) : std::nullopt;
}

sim::RunOptions WithProgress(sim::RunOptions options, JobProgress& progress) {
  options.proceed = [&progress](uint64_t number) {
    progress.store(number, std::memory_order_relaxed);
    return true;
  };
  return options;
}

SweepEnd Sweep(const SweepArgs& args) {
  std::optional<uint64_t> next = args.seeds.From(0);
  bool stopped = false;
  bool violated = false;
  bool reported_violation = false;
  std::map<uint64_t, std::optional<std::pair<SeedResult, bool>>> begun;  // with stop_on_first: not yet reported
  const auto finish = [&](const SeedResult& result, bool killed) {
    if (!args.stop_on_first) return args.done(result, killed);
    violated = violated || result.run.verdict == sim::Verdict::kViolation;
    begun[result.seed].emplace(result, killed);
    for (auto first = begun.begin(); first != begun.end() && first->second.has_value(); first = begun.erase(first)) {
      if (!reported_violation) args.done(first->second->first, first->second->second);
      reported_violation = reported_violation || first->second->first.run.verdict == sim::Verdict::kViolation;
    }
  };
  PoolJobs jobs;
  jobs.next = [&]() -> std::optional<uint64_t> {
    while (next.has_value() && args.is_known(*next)) next = args.seeds.From(*next + 1);
    if (!next.has_value() || violated) return std::nullopt;
    stopped = stopped || !args.goes_on();
    if (stopped) return std::nullopt;
    if (args.stop_on_first) begun.try_emplace(*next);
    return std::exchange(next, args.seeds.From(*next + 1));
  };
  jobs.work = [&args](uint64_t seed, JobProgress& progress) { return FormatSeedResult(args.run(seed, progress)); };
  jobs.failed = [&](uint64_t seed, const WorkerEnd& end) {
    finish({seed, "", ResultOfEnd(end)}, end.kind == WorkerEnd::kKilled);
  };
  jobs.done = [&](uint64_t seed, const std::string& line) {
    const std::optional<SeedResult> result = ParseSeedResult(line);
    if (!result.has_value()) return jobs.failed(seed, {WorkerEnd::kCrashed, "its result cannot be read", 0});
    finish(*result, false);
  };
  jobs.tick = args.tick;
  jobs.abandon = [&args] { return args.abandons && !args.goes_on(); };
  jobs.hang_after = args.hang_after;
  if (!RunPool(args.jobs, jobs)) return SweepEnd::kCannotFork;
  return stopped ? SweepEnd::kStopped : SweepEnd::kDone;
}

}  // namespace bramah::lab
