// How wrong clocks must be before two clients believe that they hold one lock [L2], and that fencing holds even then.
// The holder's clock is slow and the replicas' clocks are fast by the same error. Then the holder is cut off.
#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "core/base/keyed.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/cell.h"

namespace bramah::papers {
namespace {

class ClockError : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(40, 4, "Partitions per point");
    cell_.Declare(parameters);
    parameters.Add("--lease", lease_, 6 * kSecond, 60 * kSecond, "Session lease");
    parameters.Add("--bound-ppm", bound_ppm_, 1, 100'000, "The cell's bound on the rate error of a clock, in parts per million");
  }

  Figure Run(const Parameters& parameters) const override {
    const std::string error = "rate error of each clock (%)";
    Panel overlaps{
        .title = "Two believers", .x_label = error, .y_label = "longest overlap of two holds (ms)", .log_x = true, .log_y = true};
    Panel fencing{.title = "Requests with a stale token",
                  .x_label = error,
                  .y_label = "requests per partition",
                  .log_x = true,
                  .log_y = true};
    Trial all;
    for (const Cut& cut : kCuts) {
      for (const int ppm : {0, 500, 1'000, 1'200, 1'500, 2'000, 5'000, 10'000, 20'000, 50'000, 100'000, 200'000, 300'000}) {
        Trial sum;
        for (int trial = 0; trial < parameters.trials(); ++trial) {
          sum.Add(Partition(Draw(parameters.seed(), 0, 0, static_cast<uint64_t>(trial)), ppm, cut));
        }
        all.Add(sum);
        const double percent = ppm / 10'000.0;
        overlaps.points.push_back({.series = cut.name, .x = percent, .simulated = InMilliseconds(sum.overlap)});
        if (ppm <= bound_ppm_) overlaps.points.back().published = Published{0, Source::kFormula, 0};
        if (!cut.worst) continue;
        fencing.points.push_back({.series = "reach the resource", .x = percent, .simulated = sum.stale / parameters.trials()});
        fencing.points.push_back({.series = "are accepted",
                                  .x = percent,
                                  .simulated = sum.accepted / parameters.trials(),
                                  .published = Published{0, Source::kFormula, 0}});
      }
    }
    return {"Wrong clocks: beliefs fail, fencing holds",
            {overlaps, fencing},
            {{"some clock error makes two believers and stale requests", all.overlap > 0 && all.stale > 0}}};
  }

 private:
  struct Cut {
    const char* name;
    bool worst;      // it begins as a KeepAlive reply arrives
    bool both_ways;  // otherwise the holder still hears the master
  };
  static constexpr Cut kCuts[] = {{"two-way cut as a KeepAlive reply arrives", true, true},
                                  {"two-way cut at a random time", false, true},
                                  {"one-way cut, from the holder, at a random time", false, false}};

  struct Trial {
    Duration overlap = 0;
    double stale = 0;
    double accepted = 0;
    void Add(const Trial& other) { *this = {std::max(overlap, other.overlap), stale + other.stale, accepted + other.accepted}; }
  };

  // Writes to the resource every 100 ms for as long as it believes that it holds the lock.
  static Task WorkUnderLock(Client& client) {
    const std::string path = "/lock";
    co_await client.Call(v1::OPEN_SESSION);
    const v1::Outcome file = co_await client.Open(path, v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
    const v1::Outcome lock = co_await client.Acquire(file.handle());
    const v1::Outcome proof = co_await client.Call(v1::GET_SEQUENCER, file.handle());
    while (client.BelievesInLock()) {
      client.SendToResource(path, lock.lock_generation(), proof.sequencer());
      co_await client.Sleep(100 * kMillisecond);
    }
  }

  Trial Partition(uint64_t seed, int ppm, const Cut& cut) const {
    v1::Plan plan = cell_.Plan(seed, 2);
    plan.set_clocks_lie(true);
    plan.mutable_knobs()->set_lease_ns(lease_);
    plan.mutable_knobs()->set_rho_ppm(bound_ppm_);
    for (int replica = 0; replica <= cell_.replicas; ++replica) {
      v1::Clock& clock = *plan.add_clock();
      clock.set_process(replica == 0 ? "c1" : absl::StrCat("r", replica));
      clock.set_drift_ppm(replica == 0 ? -ppm : ppm);
    }
    const auto add_cut = [&](const char* from, const char* to) {
      v1::Fault& fault = *plan.add_fault();
      fault.set_kind(v1::Fault::CUT);
      fault.add_from(from);
      fault.add_to(to);
      // In the worst case the holder's next KeepAlive is lost, so the master does not extend the lease once more.
      fault.mutable_on()->set_event("SessionActive");
      fault.mutable_on()->set_process("c1");
      fault.mutable_on()->set_ordinal(6);
      fault.set_between_effects(true);
      if (!cut.worst) fault.mutable_on()->set_after_ns(Between(Scramble(seed), 1, lease_ - 5 * kSecond));
    };
    add_cut("c1", "r*");
    if (cut.both_ways) add_cut("r*", "c1");
    Cell cell(plan, {});
    for (const int client : {0, 1}) {
      WorkUnderLock(cell.client(client));
      cell.RunUntil("the lock", [&] { return cell.client(client).BelievesInLock(); });
    }
    const Time second_began = cell.now();
    cell.RunUntil("the first hold to end", [&] { return !cell.client(0).BelievesInLock(); });
    const Duration overlap = cell.now() - second_began;
    cell.RunFor(2 * kSecond);
    return {overlap, static_cast<double>(cell.stale_requests()), static_cast<double>(cell.stale_requests_accepted())};
  }

  CellParameters cell_;
  Duration lease_ = 12 * kSecond;
  int bound_ppm_ = 1'000;
};

}  // namespace

std::unique_ptr<Experiment> MakeClockError() { return std::make_unique<ClockError>(); }

}  // namespace bramah::papers
