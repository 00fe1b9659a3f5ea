// What cache leases save at a failover. Without them a new master waits until every caching client has flushed its cache or its
// session has expired [Chubby §2.9], so one dead client stops the cell for a whole lease.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/keyed.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/cell.h"

namespace bramah::papers {
namespace {

class CacheLease : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(50, 5, "Failovers per point");
    cell_.Declare(parameters);
    parameters.Add("--clients", clients_, 2, 1'000, "Clients that cache a file");
  }

  Figure Run(const Parameters& parameters) const override {
    const std::string downtime = "median time until a master serves (s)";
    Panel leases{.title = absl::StrCat("Election timeout ", InMilliseconds(cell_.election_timeout), " ms"),
                 .x_label = "session lease (s)",
                 .y_label = downtime,
                 .log_y = true};
    Panel chubby{.title = "Lease 12 s, election timeout 4 s", .kind = Panel::Kind::kBars, .y_label = downtime};
    CellParameters slow = cell_;
    slow.election_timeout = 4 * kSecond;  // the paper's elections took 4 s and 6 s
    for (const bool cache_leases : {false, true}) {
      for (const bool dead : {true, false}) {
        const std::string caches = cache_leases ? "cache leases" : "caches as in Chubby";
        const std::string clients = dead ? "one client dead" : "all clients alive";
        for (const int lease : {6, 12, 20, 30, 45, 60}) {
          const double median = Median(parameters, cell_, lease * kSecond, cache_leases, dead);
          leases.points.push_back({.series = absl::StrCat(caches, ", ", clients), .x = 1.0 * lease, .simulated = median});
        }
        chubby.points.push_back(
            {.series = caches, .category = clients, .simulated = Median(parameters, slow, 12 * kSecond, cache_leases, dead)});
        // The paper does not say why its failover took so long.
        if (!cache_leases && dead) chubby.points.back().published = Fitted({14, Source::kText});
      }
    }
    const double saved = chubby.points[0].simulated - chubby.points[2].simulated;
    return {"A failover with and without cache leases",
            {leases, chubby},
            {{"with a dead client, cache leases save most of a lease", saved > 6}}};
  }

 private:
  static Task KeepReading(Client& client) {
    co_await client.Call(v1::OPEN_SESSION);
    const v1::Outcome file = co_await client.Open("/file", v1::OPEN_MAY_CREATE);
    for (;;) {
      co_await client.Call(v1::GET_CONTENTS, file.handle());
      co_await client.Sleep(100 * kMillisecond);
    }
  }

  double Median(const Parameters& parameters, const CellParameters& set_up, Duration lease, bool cache_leases, bool dead) const {
    std::vector<double> sample(static_cast<size_t>(parameters.trials()));
    for (size_t trial = 0; trial < sample.size(); ++trial) {
      const uint64_t seed = Draw(parameters.seed(), 0, 0, trial);
      v1::Plan plan = set_up.Plan(seed, clients_);
      plan.mutable_knobs()->set_lease_ns(lease);
      plan.mutable_knobs()->set_client_cache(true);
      plan.mutable_knobs()->set_cache_leases(cache_leases);
      Cell cell(plan, {});
      for (int client = 0; client < clients_; ++client) KeepReading(cell.client(client));
      cell.RunFor(Between(Scramble(seed), 3 * kSecond, 6 * kSecond));
      const Time killed = cell.now();
      const size_t masters = cell.TimesOf(CoreEvent::kMasterServing).size();
      cell.KillMaster(kNever);
      if (dead) cell.KillClient(0);
      cell.RunUntil("a master", [&] { return cell.TimesOf(CoreEvent::kMasterServing).size() > masters; });
      sample[trial] = InSeconds(cell.now() - killed);
    }
    return Percentile(sample, 50);
  }

  CellParameters cell_;
  int clients_ = 10;
};

}  // namespace

std::unique_ptr<Experiment> MakeCacheLease() { return std::make_unique<CacheLease>(); }

}  // namespace bramah::papers
