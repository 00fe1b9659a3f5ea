#include "cli/bench/repeater.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "net_real/base/clock.h"

namespace bramah::cli {

using net_real::Now;

struct Repeater::Work {
  // The operation of a lane.
  struct Lane {
    Time begun = 0;
    uint64_t number = 0;  // of all operations; 0: none is under way
  };

  static void Next(const std::shared_ptr<Work>& work, size_t number, Time now) {
    Lane& lane = work->lanes[number];
    lane = {now, ++work->operations};
    ++work->under_way;
    if (work->begin(number, End(work, number, work->operations))) return;
    lane.number = 0;
    --work->under_way;
  }

  Begin begin;
  Time until = kNever;
  Measurement* measurement = nullptr;  // null: Run has returned
  std::vector<Lane> lanes;
  uint64_t operations = 0;  // that were begun
  size_t under_way = 0;
  Time ended_at = 0;  // the latest
};

void Repeater::End::operator()(const absl::Status& status) const {
  const Time now = Now();
  Record(status, now, now);
}

void Repeater::End::operator()(const absl::Status& status, Time at) const { Record(status, at, Now()); }

void Repeater::End::Record(const absl::Status& status, Time at, Time now) const {
  if (work_ == nullptr || work_->measurement == nullptr || work_->lanes[lane_].number != operation_) return;
  Measurement& measurement = *work_->measurement;
  work_->lanes[lane_].number = 0;
  --work_->under_way;
  work_->ended_at = std::max(work_->ended_at, at);
  if (!status.ok()) {
    ++measurement.errors;
    measurement.refusal.Update(status);
    return;
  }
  measurement.latencies.Add(static_cast<uint64_t>(at - work_->lanes[lane_].begun));
  if (at < work_->until) Work::Next(work_, lane_, now);
}

Repeater::Result Repeater::Run(size_t lanes, Time until, Begin begin, Measurement* measurement) {
  const auto work = std::make_shared<Work>();
  const Time start = Now();
  work->begin = std::move(begin);
  work->until = until;
  work->measurement = measurement;
  work->lanes.resize(lanes);
  work->ended_at = start;
  for (size_t lane = 0; lane < lanes && !stopped_; ++lane) Work::Next(work, lane, Now());
  const auto over = [&] { return stopped_ || work->under_way == 0; };
  while (!over() && Now() < work->ended_at + patience_) client_.RunUntil(over, work->ended_at + patience_);
  const Result result = stopped_ ? Result::kStopped : work->under_way == 0 ? Result::kDone : Result::kSilent;
  if (result == Result::kSilent) measurement->errors += work->under_way;
  measurement->elapsed = work->ended_at - start;
  work->measurement = nullptr;
  work->begin = nullptr;
  return result;
}

}  // namespace bramah::cli
