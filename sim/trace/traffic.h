// Traffic: counts the messages, bytes and syncs in the measured period of a run.
#ifndef BRAMAH_SIM_TRACE_TRAFFIC_H_
#define BRAMAH_SIM_TRACE_TRAFFIC_H_

#include <array>
#include <cstdint>

#include "sim/base/measures.h"
#include "sim/trace/measured_period.h"
#include "sim/world/observer.h"

namespace bramah::sim {

class Traffic : public Observer {
 public:
  // `period` outlives this object. Its owner must hear of each step first.
  explicit Traffic(const MeasuredPeriod& period) : period_(period) {}

  // Adds the counts "syncs", "messages.KIND" and "bytes.KIND". Each send in the trace counts as a message. Its bytes count
  // only if a frame really leaves, and so not if its connection is gone or a crash comes first.
  void AddTo(Measures& measures) const;

  void Stepped(Time at, ProcessId, const Node&, const Input&, const Effects& effects) override;
  void Sent(Time at, MessageId, ProcessId, ProcessId, MessageKind kind, size_t frame_bytes) override {
    if (period_.Covers(at)) bytes_[static_cast<uint8_t>(kind)] += frame_bytes;
  }
  void DiskOperation(Time at, ProcessId, const FileOp& op) override {
    if ((op.kind == FileOp::kSyncData || op.kind == FileOp::kSyncDir) && period_.Covers(at)) ++syncs_;
  }

 private:
  // A count for each value of MessageKind.
  using CountsByKind = std::array<uint64_t, UINT8_MAX + 1>;

  const MeasuredPeriod& period_;
  Time counted_since_ = 0;  // The beginning of the period at the latest step.
  CountsByKind messages_ = {};
  CountsByKind bytes_ = {};
  uint64_t syncs_ = 0;  // The syncs of files and of directories.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_TRAFFIC_H_
