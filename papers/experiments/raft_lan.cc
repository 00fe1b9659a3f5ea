// Time without a leader on a LAN [Raft Figure 16, Diss Figure 9.8].
#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/keyed.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/election.h"

namespace bramah::papers {
namespace {

constexpr std::array<double, 7> kLanPercentiles = {10, 25, 50, 75, 90, 95, 99};

// Milliseconds, read off the plot.
struct LanCurve {
  int low;
  int high;
  std::array<double, kLanPercentiles.size()> percentiles;
  double mean;
};
// The paper's constant timeout is left out: only the jitter of its machines separates the candidates, and that is not published.
constexpr std::array<LanCurve, 9> kLanCurves = {{
    {150, 151, {434, 737, 1199, 1943, 3132, 4007, 6013}, 1536},
    {150, 155, {119, 154, 287, 435, 609, 764, 1242}, 345},
    {150, 175, {107, 121, 141, 164, 291, 314, 467}, 164},
    {150, 200, {110, 125, 146, 167, 194, 296, 352}, 156},
    {150, 300, {125, 144, 171, 208, 244, 265, 415}, 181},
    {12, 24, {20, 24, 30, 42, 53, 67, 87}, 35},
    {25, 50, {31, 35, 43, 52, 74, 83, 119}, 48},
    {50, 100, {48, 56, 67, 79, 96, 120, 169}, 71},
    {100, 200, {85, 100, 120, 145, 166, 182, 277}, 125},
}};

class RaftLan : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    for (const LanCurve& curve : kLanCurves) timeouts_.push_back({curve.low * kMillisecond, curve.high * kMillisecond});
    parameters.AddTrials(10'000, 2'000, "Elections per curve");
    parameters.Add("--replicas", replicas_, 3, 15, "Replicas, of which the leader fails");
    parameters.Add("--timeouts", timeouts_, kMillisecond, 60 * kSecond, "Ranges of the election timeout, one per curve");
    parameters.Add("--request-delay", request_delay_, kMicrosecond, kSecond, "Delay of a request, with the sender's disk write");
    parameters.Add("--reply-delay", reply_delay_, kMicrosecond, kSecond, "Delay of a reply, with the sender's disk write");
  }

  Figure Run(const Parameters& parameters) const override {
    const std::string downtime = "time without a leader (ms)";
    const Panel distribution{
        .title = "", .kind = Panel::Kind::kDistribution, .x_label = "percentile", .y_label = downtime, .log_y = true};
    Panel published = distribution;
    Panel defaults = distribution;
    published.title = NameOf(Variant::kPaper);
    defaults.title = NameOf(Variant::kBramah);
    Panel medians{.title = "Median", .kind = Panel::Kind::kBars, .x_label = "election timeout (ms)", .y_label = downtime};
    Panel means = medians;
    means.title = "Mean";
    for (const Variant variant : {Variant::kPaper, Variant::kBramah}) {
      for (size_t row = 0; row < timeouts_.size(); ++row) {
        const Range timeout = timeouts_[row];
        const std::string name = absl::StrCat(InMilliseconds(timeout.low), "-", InMilliseconds(timeout.high));
        const std::vector<double> sample = Sample(parameters, variant, timeout);
        const LanCurve* const curve = variant == Variant::kPaper && parameters.as_published() ? &kLanCurves[row] : nullptr;
        for (size_t i = 0; i < kLanPercentiles.size(); ++i) {
          Point point{
              .series = CurveName(name, sample), .x = kLanPercentiles[i], .simulated = Percentile(sample, kLanPercentiles[i])};
          if (curve != nullptr) point.published = Fitted({curve->percentiles[i], Source::kReadOffPlot});
          (variant == Variant::kPaper ? published : defaults).points.push_back(point);
        }
        const auto bar = [&](double simulated, double value) {
          Point point{.series = CurveName(NameOf(variant), sample), .category = name, .simulated = simulated};
          if (curve != nullptr) point.published = Fitted(Within(15, value, Source::kReadOffPlot));
          return point;
        };
        medians.points.push_back(bar(Percentile(sample, 50), curve == nullptr ? 0 : curve->percentiles[2]));
        means.points.push_back(bar(Mean(sample), curve == nullptr ? 0 : curve->mean));
      }
    }
    Figure figure{"Raft, Figure 16: time without a leader on a LAN", {published, defaults, medians, means}};
    // 150-175 and 150-200 are 5 ms apart, which a small sample cannot resolve.
    if (parameters.as_published())
      figure.claims = {{"the medians have the published order", InOrder(medians, parameters.quick() ? 5 : 0), /*fitted=*/true}};
    return figure;
  }

 private:
  // The leader fails at a random time within its heartbeat interval. Half of the survivors have shorter logs [Diss §9.4].
  std::vector<double> Sample(const Parameters& parameters, Variant variant, Range timeout) const {
    const ElectionSetUp set_up{.variant = variant,
                               .replicas = replicas_,
                               .log_lengths = std::vector<int>(static_cast<size_t>(replicas_ / 2), 1),
                               .timeout = timeout,
                               .request_delay = request_delay_,
                               .reply_delay = reply_delay_};
    std::vector<double> sample;
    for (const Election& election : RunElections(set_up, parameters.seed(), parameters.trials())) {
      const Duration failure = Between(Scramble(Draw(parameters.seed(), 0, 0, sample.size())), 0, timeout.low / 2);
      sample.push_back(InMilliseconds(election.announced - failure));
    }
    return sample;
  }

  static bool InOrder(const Panel& medians, double resolution) {
    for (const Point& a : medians.points) {
      for (const Point& b : medians.points) {
        if (a.published && b.published && a.published->value + resolution < b.published->value && a.simulated >= b.simulated)
          return false;
      }
    }
    return true;
  }

  int replicas_ = 5;
  std::vector<Range> timeouts_;
  // Calibrated: the paper gives a broadcast time of about 15 ms, and no distribution.
  Range request_delay_{kMillisecond / 2, 5 * kMillisecond};
  Range reply_delay_{4 * kMillisecond, 12 * kMillisecond};
};

}  // namespace

std::unique_ptr<Experiment> MakeRaftLan() { return std::make_unique<RaftLan>(); }

}  // namespace bramah::papers
