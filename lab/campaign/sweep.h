// Sweep: runs seeds in worker processes and reports each result as soon as it is known.
#ifndef BRAMAH_LAB_CAMPAIGN_SWEEP_H_
#define BRAMAH_LAB_CAMPAIGN_SWEEP_H_

#include <cstdint>
#include <functional>
#include <optional>

#include "lab/campaign/seed_result.h"
#include "lab/campaign/worker_pool.h"

namespace bramah::lab {

inline constexpr uint64_t kShardsMax = 100'000;

// The seeds from `first` to before `end` that leave the remainder `shard` when divided by `shards`.
struct SeedSet {
  uint64_t first = 0;
  uint64_t end = 0;
  uint64_t shard = 0;
  uint64_t shards = 1;

  bool Has(uint64_t seed) const { return seed >= first && seed < end && seed % shards == shard; }
  uint64_t size() const { return CountBelow(end) - CountBelow(first); }
  // The smallest member that is at least `seed`.
  std::optional<uint64_t> From(uint64_t seed) const;
  friend auto operator<=>(const SeedSet&, const SeedSet&) = default;

 private:
  uint64_t CountBelow(uint64_t seed) const { return seed / shards + (seed % shards > shard ? 1 : 0); }
};

struct SweepArgs {
  SeedSet seeds;
  uint32_t jobs = 1;
  Duration hang_after = kNever;  // see PoolJobs
  // Results are reported in order of seeds, and none after the first violation; so they do not depend on `jobs`.
  bool stop_on_first = false;
  bool abandons = false;  // once `goes_on` is false, the workers of begun seeds are killed
  // Runs a seed, in a worker.
  std::function<SeedResult(uint64_t seed, JobProgress& progress)> run;
  // The rest is called in the parent. `killed`: the result says nothing about the seed, because its worker was killed.
  std::function<void(const SeedResult& result, bool killed)> done;
  std::function<bool(uint64_t seed)> is_known = [](uint64_t) { return false; };  // such seeds are skipped
  std::function<bool()> goes_on = [] { return true; };                           // asked before each seed is begun
  std::function<void()> tick = [] {};                                            // at least every 200 ms
};

// Returns `options` for a run in a worker, which reports each step to `progress`.
sim::RunOptions WithProgress(sim::RunOptions options, JobProgress& progress);

enum class SweepEnd : uint8_t { kDone, kStopped, kCannotFork };

// kStopped: seeds were left out because of `goes_on`.
SweepEnd Sweep(const SweepArgs& args);

}  // namespace bramah::lab

#endif  // BRAMAH_LAB_CAMPAIGN_SWEEP_H_
