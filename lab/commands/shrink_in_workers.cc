#include "lab/commands/shrink_in_workers.h"

#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <iterator>
#include <sstream>
#include <string>
#include <system_error>

#include "absl/strings/str_cat.h"
#include "lab/campaign/seed_result.h"
#include "lab/campaign/worker_pool.h"
#include "lab/commands/progress_line.h"

namespace bramah::lab {
namespace {

// While a hang is shrunk, a candidate counts as hung after this time, because each that still hangs costs the whole limit. The
// result is then confirmed with the user's limit.
constexpr Duration kCandidateHangsAfter = 200 * kMillisecond;

bool HasOneThread() {
  std::error_code error;
  return std::distance(std::filesystem::directory_iterator("/proc/self/task", error), {}) <= 1;
}

// Discards the worker's output and forbids core files, because hundreds of candidates may crash.
void SilenceWorker() {
  const int null = open("/dev/null", O_WRONLY | O_CLOEXEC);
  for (const int stream : {STDOUT_FILENO, STDERR_FILENO}) dup2(null, stream);
  prctl(PR_SET_DUMPABLE, 0);
}

// Returns the text in which a worker sends `trial` to its parent. The message comes last, because it may contain spaces.
std::string EncodeTrial(const sim::Trial& trial) {
  return absl::StrCat(trial.at, " ", trial.halts, " ", trial.trace_hash, " ", trial.steps, " ", trial.checker, " ",
                      trial.message);
}

sim::Trial DecodeTrial(const std::string& bytes) {
  sim::Trial trial;
  std::istringstream in(bytes);
  in >> trial.at >> trial.halts >> trial.trace_hash >> trial.steps >> trial.checker;
  in.ignore();  // Skips the space before the message.
  trial.message.assign(std::istreambuf_iterator<char>(in), {});
  return trial;
}

// Runs `plan` in a child process. A crash or a hang of the child gives a trial with a checker. A child that was killed from
// outside gives one with only a message.
sim::Trial TrialInWorker(const v1::Plan& plan, const sim::RunOptions& options, Duration hang_after) {
  const auto work = [&](JobProgress& progress) {
    SilenceWorker();
    sim::RunOptions watched = options;
    watched.proceed = [&](uint64_t number) {
      progress.store(number, std::memory_order_relaxed);
      return options.proceed == nullptr || options.proceed(number);
    };
    return EncodeTrial(sim::RunTrial(plan, watched));
  };
  std::fflush(nullptr);  // A worker that calls exit would otherwise write the buffered output once more.
  WorkerEnd end;
  const std::optional<std::string> bytes = RunIsolated(work, hang_after, end, /*confirms=*/false);
  if (bytes.has_value()) return DecodeTrial(*bytes);
  const sim::RunResult fatal = ResultOfEnd(end);
  if (fatal.violations.empty()) return {.checker = "", .message = fatal.note};
  return {.checker = fatal.violations[0].checker, .message = fatal.violations[0].message, .steps = end.progress};
}

}  // namespace

std::optional<sim::ShrinkResult> ShrinkInWorkers(const v1::Plan& plan, sim::ShrinkOptions options, Duration hang_after) {
  Duration limit = hang_after;  // The time after which the next run counts as hung.
  if (HasOneThread()) {
    options.trial = [&limit](const v1::Plan& tried, const sim::RunOptions& run) { return TrialInWorker(tried, run, limit); };
  }
  ProgressLine line;
  options.progress = [&line](uint32_t runs, uint32_t items) { line.Show(absl::StrCat(runs, " runs, ", items, " items")); };
  const sim::Trial whole = options.trial(plan, options.run);
  if (whole.checker.empty()) {
    if (!whole.message.empty()) std::fprintf(stderr, "inconclusive: %s\n", whole.message.c_str());
    return std::nullopt;
  }
  const bool ended_its_process = whole.trace_hash == 0;
  const bool hangs = ended_its_process && whole.checker == "resource.bounded";
  if (hangs) limit = std::min(hang_after, kCandidateHangsAfter);
  sim::ShrinkResult result = sim::Shrink(plan, whole.checker, options);
  if (limit == hang_after || result.end == sim::ShrinkEnd::kInterrupted) return result;
  // Under the short limit, a candidate with a slow step may have been taken for one that hangs. If the result does not hang under
  // the user's limit, shrinking starts again with that limit.
  limit = hang_after;
  const bool still_hangs = options.trial(result.plan, options.run).checker == whole.checker;
  if (still_hangs) return result;
  return sim::Shrink(plan, whole.checker, options);
}

}  // namespace bramah::lab
