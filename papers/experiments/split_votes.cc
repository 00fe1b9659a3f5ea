// The probability of a split vote against the delay of messages [Diss §9.2, Figures 9.5 and 9.6].
#include <algorithm>
#include <cmath>
#include <memory>
#include <string>

#include "absl/strings/str_cat.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/election.h"

namespace bramah::papers {
namespace {

// A vote splits if the first candidate cannot get a majority because too many of the `available` servers time out within `delay`,
// a fraction of the timeout range, after it.
double SplitVoteFormula(int replicas, int available, double delay) {
  double sum = 0;
  double ways = 1;  // to choose k of the available
  for (int k = 0; k <= available; ++k) {
    if (k >= available - replicas / 2) sum += ways * std::pow(delay, k) * std::pow(1 - delay, available - k);
    ways = ways * (available - k) / (k + 1);
  }
  return sum;
}

class SplitVotes : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(5'000, 300, "Elections per point");
    parameters.Add("--replicas", replicas_, 3, 15, "Replicas, of which up to a minority fails");
    parameters.Add("--timeout", timeout_, kMillisecond, 60 * kSecond, "Minimum election timeout; the maximum is twice as long");
    parameters.Add("--delay", delay_, kMicrosecond, kSecond, "One-way delay of a message in the last panel");
  }

  Figure Run(const Parameters& parameters) const override {
    const std::string rate = "elections that need a second term (%)";
    Figure figure{"Raft dissertation, Figures 9.5 and 9.6: split votes", {}};
    Panel variable{.title = "Variable delay", .kind = Panel::Kind::kBars, .y_label = rate};
    // Four standard errors of the sample, and two elections.
    const auto noise = [n = parameters.trials()](double p) { return 100 * (4 * std::sqrt(p * (1 - p) / n) + 2.0 / n); };
    for (const Variant variant : {Variant::kPaper, Variant::kBramah}) {
      Panel fixed{.title = NameOf(variant), .x_label = "fixed delay (% of the timeout range)", .y_label = rate};
      for (int available = replicas_; 2 * available > replicas_; --available) {
        const std::string name = absl::StrCat(available, " of ", replicas_, " available");
        for (const int percent : {1, 2, 5, 10, 20, 35, 50}) {
          const Duration delay = timeout_ * percent / 100;
          Point point{.series = name, .x = 1.0 * percent, .simulated = Rate(parameters, variant, available, {delay, delay})};
          const double formula = SplitVoteFormula(replicas_, available, percent / 100.0);
          if (variant == Variant::kPaper) point.published = Published{100 * formula, Source::kFormula, noise(formula)};
          fixed.points.push_back(point);
        }
        Point point{.series = NameOf(variant), .category = name, .simulated = Rate(parameters, variant, available, delay_)};
        // The text says "16%" and "nearly 40%".
        if (variant == Variant::kPaper && parameters.as_published() && available < replicas_) {
          point.published = Published{available == 4 ? 16.0 : 40.0, Source::kText};
        }
        variable.points.push_back(point);
      }
      figure.panels.push_back(fixed);
    }
    figure.panels.push_back(variable);
    return figure;
  }

 private:
  double Rate(const Parameters& parameters, Variant variant, int available, Range delay) const {
    const ElectionSetUp set_up{.variant = variant,
                               .replicas = replicas_,
                               .failed = replicas_ - available,
                               .timeout = {timeout_, 2 * timeout_},
                               .request_delay = delay,
                               .reply_delay = delay};
    const auto elections = RunElections(set_up, parameters.seed(), parameters.trials());
    const auto split = std::ranges::count_if(elections, [](const Election& election) { return election.terms != 1; });
    return 100.0 * static_cast<double>(split) / static_cast<double>(elections.size());
  }

  int replicas_ = 5;
  Duration timeout_ = 300 * kMillisecond;
  Range delay_{30 * kMillisecond, 60 * kMillisecond};
};

}  // namespace

std::unique_ptr<Experiment> MakeSplitVotes() { return std::make_unique<SplitVotes>(); }

}  // namespace bramah::papers
