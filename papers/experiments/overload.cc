// Sessions that an overloaded master loses, with and without remedies [Chubby §3, §4.1; D-25, D-106].
#include <algorithm>
#include <memory>

#include "papers/experiments/experiments.h"
#include "papers/harness/cell.h"

namespace bramah::papers {
namespace {

class OverloadCollapse : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(3, 1, "Failovers per point");
    cell_.Declare(parameters);
    parameters.Add("--step", step_, kMicrosecond, 100 * kMicrosecond, "CPU time of a replica for one message");
    parameters.Add("--readers", readers_, 0, 20'000, "Clients that read without a pause");
  }

  Figure Run(const Parameters& parameters) const override {
    const char* const x_label = "clients that watch a node (thousands)";
    Panel lost{.title = "Live clients that lose their sessions", .x_label = x_label, .y_label = "% of the clients"};
    Panel late{.title = "Clients that go into jeopardy", .x_label = x_label, .y_label = "% of the clients"};
    double most_lost[std::size(kRemedies)] = {};
    for (const int thousands : {10, 30, 50, 70, 90}) {
      for (size_t i = 0; i < std::size(kRemedies); ++i) {
        const Shares shares = Measure(parameters, kRemedies[i], thousands * 1'000 / kScale);
        lost.points.push_back({.series = kRemedies[i].name, .x = 1.0 * thousands, .simulated = shares.lost});
        late.points.push_back({.series = kRemedies[i].name, .x = 1.0 * thousands, .simulated = shares.late});
        most_lost[i] = std::max(most_lost[i], shares.lost);
      }
    }
    Figure figure{"Chubby, sections 3 and 4.1: failovers of an overloaded master", {lost, late}};
    if (!parameters.as_published()) return figure;
    figure.claims = {{"without a remedy, overload drops many sessions", most_lost[0] > 10},
                     {"with overload control, no session is lost", most_lost[2] == 0}};
    return figure;
  }

 private:
  // A simulated client stands for so many real ones: messages cost that much more, and queues are that much shorter.
  static constexpr int kScale = 100;

  struct Remedy {
    const char* name;
    bool longer_leases;
    bool control;
  };
  static constexpr Remedy kRemedies[] = {
      {"no remedy", false, false}, {"Chubby: longer leases", true, false}, {"Bramah: and overload control", true, true}};

  struct Shares {
    double lost = 0;  // percent
    double late = 0;
  };

  static Task Live(Client& client, Duration after, Duration reads_after) {
    co_await client.Sleep(after);
    co_await client.Call(v1::OPEN_SESSION);
    v1::Command open;
    open.set_kind(v1::OPEN);
    open.set_path("/");
    open.set_open_flags(v1::OPEN_READ);
    open.set_events(v1::EVENT_CHILDREN);
    const uint64_t handle = (co_await client.Call(open)).handle();
    if (reads_after == kNever) co_return;
    co_await client.Sleep(reads_after);
    for (v1::Code code = v1::OK; code == v1::OK;) code = (co_await client.Call(v1::GET_STAT, handle)).code();
  }

  v1::Plan PlanOf(const Parameters& parameters, const Remedy& remedy, int clients) const {
    v1::Plan plan = cell_.Plan(parameters.seed(), clients);
    plan.mutable_cpu()->set_step_ns(step_ * kScale);
    plan.mutable_cpu()->set_accept_queue((remedy.control ? 512 : 4'096) / kScale);
    plan.mutable_cpu()->set_accept_batch(128 / kScale);
    v1::Knobs& knobs = *plan.mutable_knobs();
    knobs.set_lease_ns(12 * kSecond);
    knobs.set_grace_ns(45 * kSecond);
    knobs.set_heartbeat_ns(cell_.election_timeout / 10);
    knobs.set_overload_crowd(1);
    knobs.set_no_overload_control(!remedy.control);
    if (remedy.longer_leases) knobs.set_keepalive_spacing_ns(kSecond * kScale / 1'500);
    return plan;
  }

  Shares Measure(const Parameters& parameters, const Remedy& remedy, int clients) const {
    constexpr Duration kArrival = 60 * kSecond;
    Cell cell(PlanOf(parameters, remedy, clients), {});
    for (int i = 0; i < clients; ++i) Live(cell.client(i), kArrival * i / clients, i < readers_ / kScale ? kArrival : kNever);
    cell.RunFor(kArrival + 10 * kSecond);
    for (int failover = 0; failover < parameters.trials(); ++failover) {
      cell.KillMaster(10 * kSecond);
      cell.RunFor(120 * kSecond);  // longer than the longest lease and the grace period
    }
    const auto percent = [&](CoreEvent::Kind kind) {
      int count = 0;
      for (int i = 0; i < clients; ++i) count += cell.TimesOf(kind, i).empty() ? 0 : 1;
      return 100.0 * count / clients;
    };
    return {percent(CoreEvent::kSessionEnded), percent(CoreEvent::kSessionJeopardy)};
  }

  CellParameters cell_{.replicas = 3, .election_timeout = 2 * kSecond};
  Duration step_ = 20 * kMicrosecond;
  int readers_ = 500;
};

}  // namespace

std::unique_ptr<Experiment> MakeOverload() { return std::make_unique<OverloadCollapse>(); }

}  // namespace bramah::papers
