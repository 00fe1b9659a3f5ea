// Duration of an election on a WAN [Diss Figures 9.9 and 9.10].
#include <array>
#include <cstddef>
#include <memory>
#include <numeric>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/election.h"

namespace bramah::papers {
namespace {

constexpr std::array<double, 8> kWanPercentiles = {10, 25, 50, 75, 90, 95, 99, 99.9};

// Milliseconds, read off the plots: for equal logs and for different ones, with 0, 1 and 2 failed servers.
struct WanCurve {
  std::array<double, kWanPercentiles.size()> percentiles;
  double mean;
};
constexpr std::array<WanCurve, 6> kWanCurves = {{
    {{375, 386, 409, 446, 489, 525, 833, 985}, 430},
    {{379, 394, 423, 474, 563, 814, 1005, 1385}, 469},
    {{387, 411, 469, 798, 1074, 1335, 1929, 2853}, 631},
    {{386, 416, 471, 539, 614, 653, 952, 1163}, 498},
    {{392, 430, 502, 599, 782, 962, 1326, 1700}, 557},
    {{416, 489, 599, 871, 1148, 1459, 2033, 2881}, 722},
}};

class RaftWan : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(10'000, 3'000, "Elections per curve");
    parameters.Add("--replicas", replicas_, 3, 15, "Replicas, of which up to a minority fails");
    parameters.Add("--timeout", timeout_, kMillisecond, 60 * kSecond, "Election timeout");
    parameters.Add("--delay", delay_, kMicrosecond, kSecond, "One-way delay of a message");
  }

  Figure Run(const Parameters& parameters) const override {
    const std::string duration = "duration of the election (ms)";
    Figure figure{"Raft dissertation, Figures 9.9 and 9.10: elections on a WAN", {}};
    Panel medians{.title = "Median", .kind = Panel::Kind::kBars, .y_label = duration};
    Panel means{.title = "Mean", .kind = Panel::Kind::kBars, .y_label = duration};
    for (const Variant variant : {Variant::kPaper, Variant::kBramah}) {
      Panel distribution{
          .title = NameOf(variant), .kind = Panel::Kind::kDistribution, .x_label = "percentile", .y_label = duration};
      size_t row = 0;
      for (const bool differ : {false, true}) {
        for (int failed = 0; 2 * failed < replicas_; ++failed, ++row) {
          const std::string name = absl::StrCat(failed, " failed", differ ? ", logs differ" : "");
          const std::vector<double> sample = Sample(parameters, variant, failed, differ);
          const WanCurve* const curve = variant == Variant::kPaper && parameters.as_published() ? &kWanCurves[row] : nullptr;
          for (size_t i = 0; i < kWanPercentiles.size(); ++i) {
            Point point{
                .series = CurveName(name, sample), .x = kWanPercentiles[i], .simulated = Percentile(sample, kWanPercentiles[i])};
            if (curve != nullptr) point.published = Published{curve->percentiles[i], Source::kReadOffPlot};
            if (curve != nullptr && !differ && point.x == 99)
              point.published = Within(8, curve->percentiles[i], Source::kReadOffPlot);
            distribution.points.push_back(point);
          }
          medians.points.push_back({.series = NameOf(variant), .category = name, .simulated = Percentile(sample, 50)});
          means.points.push_back({.series = NameOf(variant), .category = name, .simulated = Mean(sample)});
          if (curve == nullptr) continue;
          medians.points.back().published = Within(differ ? 6 : 3, curve->percentiles[2], Source::kReadOffPlot);
          means.points.back().published = Within(differ ? 6 : 3, curve->mean, Source::kReadOffPlot);
        }
      }
      figure.panels.push_back(distribution);
    }
    figure.panels.insert(figure.panels.end(), {medians, means});
    return figure;
  }

 private:
  std::vector<double> Sample(const Parameters& parameters, Variant variant, int failed, bool logs_differ) const {
    ElectionSetUp set_up{.variant = variant,
                         .replicas = replicas_,
                         .failed = failed,
                         .timeout = timeout_,
                         .request_delay = delay_,
                         .reply_delay = delay_};
    if (logs_differ) set_up.log_lengths.resize(static_cast<size_t>(replicas_));
    std::iota(set_up.log_lengths.begin(), set_up.log_lengths.end(), 0);
    std::vector<double> sample;
    for (const Election& election : RunElections(set_up, parameters.seed(), parameters.trials())) {
      sample.push_back(InMilliseconds(election.won));
    }
    return sample;
  }

  int replicas_ = 5;
  Range timeout_{300 * kMillisecond, 600 * kMillisecond};
  Range delay_{30 * kMillisecond, 40 * kMillisecond};
};

}  // namespace

std::unique_ptr<Experiment> MakeRaftWan() { return std::make_unique<RaftWan>(); }

}  // namespace bramah::papers
