// Experiment: declares its parameters, runs, and returns a figure.
#ifndef BRAMAH_PAPERS_HARNESS_EXPERIMENT_H_
#define BRAMAH_PAPERS_HARNESS_EXPERIMENT_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "papers/harness/figure.h"

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace bramah::papers {

// Durations are drawn uniformly from `low` to `high`, inclusive.
struct Range {
  Duration low = 0;
  Duration high = 0;
  friend bool operator==(const Range&, const Range&) = default;
};

inline double InMilliseconds(Duration duration) { return static_cast<double>(duration) / kMillisecond; }
inline double InSeconds(Duration duration) { return static_cast<double>(duration) / kSecond; }

// The command-line options of an experiment. Each variable holds its default, and outlives the parsing.
class Parameters {
 public:
  // Adds --seed and --quick to `command`, which outlives this.
  explicit Parameters(CLI::App& command);

  // Parameters of the set-up. A value must lie between `least` and `most`.
  void Add(const std::string& name, int& value, int least, int most, const std::string& help);
  void Add(const std::string& name, Duration& value, Duration least, Duration most, const std::string& help);
  void Add(const std::string& name, Range& value, Duration least, Duration most, const std::string& help);
  void Add(const std::string& name, std::vector<Range>& values, Duration least, Duration most, const std::string& help);
  // Adds --trials, which is not part of the set-up. `quick` is its default with --quick.
  void AddTrials(int full, int quick, const std::string& help);

  // ---- after parsing
  int trials() const { return trials_ > 0 ? trials_ : quick_ ? quick_trials_ : full_trials_; }
  // With fewer trials than --quick has, a comparison with published values means nothing.
  bool has_enough_trials() const { return trials() >= quick_trials_; }
  uint64_t seed() const { return seed_; }
  bool quick() const { return quick_; }
  // Whether the set-up has its default values, to which the published values belong.
  bool as_published() const;

 private:
  template <class Value>
  void Watch(const Value& value) {
    unchanged_.push_back([&value, initial = value] { return value == initial; });
  }

  CLI::App& command_;
  std::vector<std::function<bool()>> unchanged_;
  uint64_t seed_ = 1;
  bool quick_ = false;
  int trials_ = 0;  // 0: not given
  int full_trials_ = 1;
  int quick_trials_ = 1;
};

class Experiment {
 public:
  virtual ~Experiment() = default;
  virtual void Declare(Parameters& parameters) = 0;
  // Throws std::runtime_error, with cause and remedy, if the parameters allow no measurement.
  virtual Figure Run(const Parameters& parameters) const = 0;
};

}  // namespace bramah::papers

#endif  // BRAMAH_PAPERS_HARNESS_EXPERIMENT_H_
