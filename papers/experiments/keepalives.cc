// The master's load from KeepAlives, against the lease, proxies, invalidations and the number of clients [Chubby §3, §3.1].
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

class KeepAlives : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(5, 1, "KeepAlive periods that are measured per point");
    cell_.Declare(parameters);
    parameters.Add("--clients", clients_, 100, 4'000, "Idle clients");
  }

  Figure Run(const Parameters& parameters) const override {
    return {"Chubby, section 3: KeepAlive load",
            {ByLease(parameters), ByProxies(parameters), ByWrites(parameters), ByClients(parameters)}};
  }

 private:
  static constexpr const char* kRate = "messages per second at the master";
  static constexpr Duration kMargin = 5 * kSecond;
  static constexpr int kReadersPerFile = 10;  // [Chubby §4.1]

  struct Setting {
    int clients;
    Duration lease = 12 * kSecond;
    int proxies = 0;
    bool watch = false;
    int target_rate = 0;  // KeepAlives per second above which the master lengthens leases [D-25]; 0: it never does
  };

  Panel ByLease(const Parameters& parameters) const {
    Panel panel{
        .title = absl::StrCat(clients_, " direct clients"), .x_label = "session lease (s)", .y_label = kRate, .log_y = true};
    for (const int lease : {12, 15, 20, 30, 45, 60}) {
      panel.points.push_back({.series = "idle clients: KeepAlives",
                              .x = 1.0 * lease,
                              .simulated = IdleRate(parameters, {.clients = clients_, .lease = lease * kSecond}),
                              .published = Within(3, clients_ / (lease - 5.0), Source::kFormula)});
      panel.points.push_back({.series = "clients that watch a node: KeepAlives and pings",
                              .x = 1.0 * lease,
                              .simulated = IdleRate(parameters, {.clients = clients_, .lease = lease * kSecond, .watch = true})});
    }
    return panel;
  }

  Panel ByProxies(const Parameters& parameters) const {
    Panel panel{.title = absl::StrCat(clients_, " clients, lease 12 s"),
                .kind = Panel::Kind::kBars,
                .x_label = "proxies",
                .y_label = kRate,
                .log_y = true};
    for (const int count : {0, 1, 3, 10, 30, 100}) {
      // The paper divides the KeepAlives by the number of clients per proxy.
      panel.points.push_back({.series = "idle clients",
                              .category = absl::StrCat(count),
                              .simulated = IdleRate(parameters, {.clients = clients_, .proxies = count}),
                              .published = Published{(count == 0 ? clients_ : count) / 7.0, Source::kFormula}});
    }
    return panel;
  }

  Panel ByWrites(const Parameters& parameters) const {
    Panel panel{.title = absl::StrCat(clients_, " clients, ten of which cache each file"),
                .x_label = "writes per second",
                .y_label = "KeepAlives per second"};
    for (const int writes : {1, 5, 10, 20, 40}) {
      // Each invalidation returns a KeepAlive early.
      panel.points.push_back({.series = "lease 12 s",
                              .x = 1.0 * writes,
                              .simulated = RateWithWrites(parameters, writes),
                              .published = Published{clients_ / 7.0 + kReadersPerFile * writes, Source::kFormula}});
    }
    return panel;
  }

  // The target is scaled down so that all clients together need nearly the longest lease, 60 s.
  Panel ByClients(const Parameters& parameters) const {
    const int target = clients_ / 50;
    Panel panel{.title = absl::StrCat("Leases that grow above ", target, " KeepAlives per second"),
                .x_label = "idle clients",
                .y_label = kRate};
    for (const int percent : {5, 10, 25, 50, 75, 100}) {
      const int clients = clients_ * percent / 100;
      panel.points.push_back({.series = "fixed lease", .x = 1.0 * clients, .simulated = IdleRate(parameters, {clients})});
      panel.points.push_back({.series = "adaptive lease",
                              .x = 1.0 * clients,
                              .simulated = IdleRate(parameters, {.clients = clients, .target_rate = target})});
    }
    return panel;
  }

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

  double IdleRate(const Parameters& parameters, const Setting& setting) const {
    v1::Plan plan = cell_.Plan(parameters.seed(), setting.proxies + setting.clients);
    plan.mutable_knobs()->set_lease_ns(setting.lease);
    if (setting.target_rate > 0) plan.mutable_knobs()->set_keepalive_spacing_ns(kSecond / setting.target_rate);
    plan.set_proxies(static_cast<uint32_t>(setting.proxies));
    const auto use_proxy = [proxies = setting.proxies](int number, client::ClientConfig& config) {
      if (proxies > 0) config.proxies = {absl::StrCat("c", number % proxies + 1)};
    };
    Cell cell(plan, {.configure = use_proxy});
    const Duration longest = setting.target_rate > 0 ? 60 * kSecond : setting.lease;
    const Duration period = longest - kMargin;
    for (int i = 0; i < setting.clients; ++i)
      StayIdle(cell.client(setting.proxies + i), 2 * kSecond + period * i / setting.clients, setting.watch);
    cell.RunFor(3 * longest);
    cell.TakeTraffic();
    cell.RunFor(parameters.trials() * period);
    uint64_t messages = 0;
    for (const auto& [name, count] : cell.TakeTraffic()) messages += count;
    return static_cast<double>(messages) / InSeconds(parameters.trials() * period);
  }

  static Task OpenFile(Client& client, Duration after, int file, uint64_t& handle) {
    co_await client.Sleep(after);
    co_await client.Call(v1::OPEN_SESSION);
    handle = (co_await client.Open(absl::StrCat("/f", file), v1::OPEN_READ | v1::OPEN_WRITE | v1::OPEN_MAY_CREATE)).handle();
    co_await client.Call(v1::GET_CONTENTS, handle);
  }
  static Task CallOnce(Client& client, v1::CommandKind kind, uint64_t handle) { co_await client.Call(kind, handle); }

  // One reader of a random file writes it. All its readers read it again before the next write.
  double RateWithWrites(const Parameters& parameters, int writes_per_second) const {
    const auto cache = [](int /*number*/, client::ClientConfig& config) { config.cache = config.cache_by_session = true; };
    std::vector<uint64_t> handles(static_cast<size_t>(clients_));
    v1::Plan plan = cell_.Plan(parameters.seed(), clients_);
    plan.mutable_knobs()->set_lease_ns(12 * kSecond);
    Cell cell(plan, {.configure = cache});
    const auto handle_of = [&](int client) -> uint64_t& { return handles[static_cast<size_t>(client)]; };
    for (int i = 0; i < clients_; ++i) OpenFile(cell.client(i), 7 * kSecond * i / clients_, i / kReadersPerFile, handle_of(i));
    cell.RunFor(30 * kSecond);
    const int per_period = 7 * writes_per_second;
    for (int write = 0; write < (1 + parameters.trials()) * per_period; ++write) {
      if (write == per_period) cell.TakeTraffic();
      const uint64_t file =
          Below(Draw(parameters.seed(), 0, 0, static_cast<uint64_t>(write)), static_cast<uint64_t>(clients_ / kReadersPerFile));
      const int first = kReadersPerFile * static_cast<int>(file);
      CallOnce(cell.client(first), v1::SET_CONTENTS, handle_of(first));
      cell.RunFor(kSecond / writes_per_second / 2);
      for (int i = first; i < first + kReadersPerFile; ++i) CallOnce(cell.client(i), v1::GET_CONTENTS, handle_of(i));
      cell.RunFor(kSecond / writes_per_second / 2);
    }
    return static_cast<double>(cell.TakeTraffic()["KeepAlive"]) / (7.0 * parameters.trials());
  }

  CellParameters cell_;
  int clients_ = 1'000;
};

}  // namespace

std::unique_ptr<Experiment> MakeKeepAlives() { return std::make_unique<KeepAlives>(); }

}  // namespace bramah::papers
