// The master's load from idle sessions, against the lease and the number of proxies [Chubby §3, §3.1].
#include <cstdint>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/cell.h"

namespace bramah::papers {
namespace {

class KeepAlives : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(5, 1, "KeepAlive periods that are measured per point");
    cell_.Declare(parameters);
    parameters.Add("--clients", clients_, 100, 4'000, "Idle clients");
  }

  Figure Run(const Parameters& parameters) const override {
    const std::string rate = "messages per second at the master";
    Panel leases{
        .title = absl::StrCat(clients_, " direct clients"), .x_label = "session lease (s)", .y_label = rate, .log_y = true};
    for (const int lease : {12, 15, 20, 30, 45, 60}) {
      leases.points.push_back({.series = "idle clients: KeepAlives",
                               .x = 1.0 * lease,
                               .simulated = Rate(parameters, lease * kSecond, 0, false),
                               .published = Within(3, clients_ / (lease - 5.0), Source::kFormula)});
      leases.points.push_back({.series = "clients that watch a node: KeepAlives and pings",
                               .x = 1.0 * lease,
                               .simulated = Rate(parameters, lease * kSecond, 0, true)});
    }
    Panel proxies{.title = absl::StrCat(clients_, " clients, lease 12 s"),
                  .kind = Panel::Kind::kBars,
                  .x_label = "proxies",
                  .y_label = rate,
                  .log_y = true};
    for (const int count : {0, 1, 3, 10, 30, 100}) {
      // The paper divides the KeepAlives by the number of clients per proxy.
      proxies.points.push_back({.series = "idle clients",
                                .category = absl::StrCat(count),
                                .simulated = Rate(parameters, 12 * kSecond, count, false),
                                .published = Published{(count == 0 ? clients_ : count) / 7.0, Source::kFormula}});
    }
    return {"Chubby, section 3: KeepAlive load", {leases, proxies}};
  }

 private:
  static Task StayIdle(Client& client, Duration after, bool watch) {
    co_await client.Sleep(after);
    co_await client.Call(v1::OPEN_SESSION);
    if (!watch) co_return;
    v1::Command open;
    open.set_kind(v1::OPEN);
    open.set_path("/");
    open.set_events(v1::EVENT_CHILDREN);
    co_await client.Call(open);
  }

  double Rate(const Parameters& parameters, Duration lease, int proxies, bool watch) const {
    v1::Plan plan = cell_.Plan(parameters.seed(), proxies + clients_);
    plan.mutable_knobs()->set_lease_ns(lease);
    plan.set_proxies(static_cast<uint32_t>(proxies));
    const auto use_proxy = [proxies](int number, client::ClientConfig& config) {
      if (proxies > 0) config.proxies = {absl::StrCat("c", number % proxies + 1)};
    };
    Cell cell(plan, {.configure = use_proxy});
    const Duration period = lease - 5 * kSecond;
    for (int i = 0; i < clients_; ++i) StayIdle(cell.client(proxies + i), 2 * kSecond + period * i / clients_, watch);
    cell.RunFor(3 * lease);
    cell.TakeTraffic();
    cell.RunFor(parameters.trials() * period);
    uint64_t messages = 0;
    for (const auto& [name, count] : cell.TakeTraffic()) messages += count;
    return static_cast<double>(messages) / InSeconds(parameters.trials() * period);
  }

  CellParameters cell_;
  int clients_ = 1'000;
};

}  // namespace

std::unique_ptr<Experiment> MakeKeepAlives() { return std::make_unique<KeepAlives>(); }

}  // namespace bramah::papers
