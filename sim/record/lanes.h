// Lanes: the rows of the picture of a run. Each holds spans of simulated real time.
#ifndef BRAMAH_SIM_RECORD_LANES_H_
#define BRAMAH_SIM_RECORD_LANES_H_

#include <compare>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "core/base/time.h"

namespace bramah::sim {

struct LaneKey {
  // In the order in which the lanes of one path or process are shown.
  enum Kind : uint8_t {
    kDelay, kGrant, kBelief, kRequests, kCalls, kRole, kLeaderLease, kLog, kServiceState, kClientLease, kSession, kClock,
    kFaults
  };
  std::string path;      // of kDelay, kGrant, kBelief, kRequests and kCalls
  uint32_t process = 0;  // not of kDelay
  Kind kind = kRole;
  std::string name = {};  // of kServiceState: the key
  friend bool operator==(const LaneKey&, const LaneKey&) = default;
  friend std::strong_ordering operator<=>(const LaneKey&, const LaneKey&) = default;
};

// How a span is drawn. The pages know the styles by name.
struct Look {
  std::string style;  // empty: nothing is drawn
  std::string text;
  Time until = 0;  // the end of a lease as it stands during the span; 0: none
  friend bool operator==(const Look&, const Look&) = default;
};

struct LaneSpan {
  Time from = 0;
  Time to = kNever;  // kNever: it lasted when the run ended. Equal to `from`: an instant
  Look look;
};

using Lanes = std::map<LaneKey, std::vector<LaneSpan>>;

// A state that changes over time, drawn as consecutive spans of one lane. Several tracks may share a lane.
class Track {
 public:
  // `lane` is borrowed.
  explicit Track(std::vector<LaneSpan>* lane) : lane_(lane) {}

  // From `at` on the state looks like this. Times must not decrease.
  void Set(Time at, const Look& look) {
    if (open_ && (*lane_)[span_].look == look) return;
    if (open_) (*lane_)[span_].to = at;
    open_ = !look.style.empty();
    span_ = lane_->size();
    if (open_) lane_->push_back({at, kNever, look});
  }

 private:
  std::vector<LaneSpan>* lane_;
  size_t span_ = 0;
  bool open_ = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_LANES_H_
