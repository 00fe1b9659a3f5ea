// What a client sees of an outage of its cell [Chubby §2.8, §2.9, Figure 2].
#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/cell.h"

namespace bramah::papers {
namespace {

class Outage : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(240, 60, "Outages per curve, of evenly spaced lengths");
    cell_.Declare(parameters);
    parameters.Add("--lease", lease_, 6 * kSecond, 60 * kSecond, "Session lease; the second curve has one of 60 s");
    parameters.Add("--grace", grace_, kSecond, 300 * kSecond, "Grace period; the third curve has none");
  }

  Figure Run(const Parameters& parameters) const override {
    Panel steps{.title = "A session through an outage",
                .kind = Panel::Kind::kSteps,
                .x_label = "time between two KeepAlive replies (s)",
                .y_label = "the client sees",
                .y_ticks = {"nothing", "jeopardy,\nthen safe", "session\nexpired"}};
    Panel limits{.title = "The longest outage", .kind = Panel::Kind::kBars, .y_label = "time between two KeepAlive replies (s)"};
    const Duration longest = 60 * kSecond + grace_ + 10 * kSecond;
    std::vector<Range> settings = {{lease_, grace_}, {60 * kSecond, grace_}, {lease_, 0}};
    settings.erase(std::unique(settings.begin(), settings.end()), settings.end());
    for (const auto& [lease, grace] : settings) {
      const std::string name = absl::StrCat("lease ", InSeconds(lease), " s, grace ", InSeconds(grace), " s");
      double unnoticed = 0;
      double survived = 0;
      for (int trial = 1; trial <= parameters.trials(); ++trial) {
        Point point = Trial(parameters.seed(), lease, grace, longest * trial / parameters.trials());
        point.series = name;
        if (point.simulated == kNothing) unnoticed = std::max(unnoticed, point.x);
        if (point.simulated != kExpired) survived = std::max(survived, point.x);
        steps.points.push_back(point);
      }
      // The steps are found to within the spacing of the outages, and the second in which the client finds the new master.
      const double resolution = InSeconds(longest) / parameters.trials() + 1;
      const auto expected = [&](Duration limit) { return Published{InSeconds(limit), Source::kFormula, resolution}; };
      limits.points.push_back({.series = "unnoticed", .category = name, .simulated = unnoticed, .published = expected(lease)});
      limits.points.push_back(
          {.series = "survived", .category = name, .simulated = survived, .published = expected(lease + grace)});
    }
    return {"Chubby, Figure 2: the grace period", {steps, limits}};
  }

 private:
  static constexpr double kNothing = 0, kJeopardy = 1, kExpired = 2;

  static Task HoldLock(Client& client) {
    co_await client.Call(v1::OPEN_SESSION);
    const v1::Outcome file = co_await client.Open("/lock", v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
    co_await client.Acquire(file.handle());
  }

  // All replicas are killed just after a KeepAlive reply, and restart after `down_for`.
  Point Trial(uint64_t seed, Duration lease, Duration grace, Duration down_for) const {
    v1::Plan plan = cell_.Plan(seed, 1);
    plan.mutable_knobs()->set_lease_ns(lease);
    Cell cell(plan, {.configure = [grace](int /*client*/, client::ClientConfig& config) { config.grace = grace; }});
    HoldLock(cell.client(0));
    const auto count = [&](CoreEvent::Kind kind) { return cell.TimesOf(kind, 0).size(); };
    const auto replies = [&] { return count(CoreEvent::kSessionActive) + count(CoreEvent::kSessionSafe); };
    cell.RunUntil("a lock", [&] { return count(CoreEvent::kLockHeld) > 0; });
    size_t before = replies();
    cell.RunUntil("a KeepAlive reply", [&] { return replies() > before; });
    before = replies();
    const Time began = cell.now();
    cell.KillReplicas(down_for);
    // A client whose session has expired gets no reply; then the outage lasts until there is a master.
    const size_t masters = cell.TimesOf(CoreEvent::kMasterRecovering).size();
    cell.RunUntil("a master", [&] { return cell.TimesOf(CoreEvent::kMasterRecovering).size() > masters; });
    cell.RunUntil("the session", [&] { return replies() > before || count(CoreEvent::kSessionEnded) > 0; });
    const double seen = count(CoreEvent::kSessionEnded) > 0      ? kExpired
                        : count(CoreEvent::kSessionJeopardy) > 0 ? kJeopardy
                                                                 : kNothing;
    return {.series = "", .x = InSeconds(cell.now() - began), .simulated = seen};
  }

  CellParameters cell_;
  Duration lease_ = 12 * kSecond;
  Duration grace_ = 45 * kSecond;
};

}  // namespace

std::unique_ptr<Experiment> MakeOutage() { return std::make_unique<Outage>(); }

}  // namespace bramah::papers
