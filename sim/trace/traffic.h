// Traffic: counts the messages, bytes and syncs of a run, up to the duration of its plan. The fault-free period after that
// is not counted: it grows with the timeouts, so it would distort a comparison of two settings.
#ifndef BRAMAH_SIM_TRACE_TRAFFIC_H_
#define BRAMAH_SIM_TRACE_TRAFFIC_H_

#include <array>
#include <cstdint>

#include "sim/base/measures.h"
#include "sim/world/observer.h"

namespace bramah::sim {

class Traffic : public Observer {
 public:
  explicit Traffic(const v1::Plan& plan) : until_(plan.duration_ns()) {}

  // Adds the counts "syncs", "messages.KIND" and "bytes.KIND". Each send in the trace counts as a message. Its bytes count
  // only if a frame really leaves, and so not if its connection is gone or a crash comes first.
  void AddTo(Measures& measures) const;

  void Stepped(Time at, ProcessId, const Node&, const Input&, const Effects& effects) override;
  void Sent(Time at, MessageId, ProcessId, ProcessId, MessageKind kind, size_t frame_bytes) override {
    if (at <= until_) bytes_[static_cast<uint8_t>(kind)] += frame_bytes;
  }
  void DiskOperation(Time at, ProcessId, const FileOp& op) override {
    if (at <= until_ && (op.kind == FileOp::kSyncData || op.kind == FileOp::kSyncDir)) ++syncs_;
  }

 private:
  // A count for each value of MessageKind.
  using CountsByKind = std::array<uint64_t, UINT8_MAX + 1>;

  Time until_;  // Later events are not counted.
  CountsByKind messages_ = {};
  CountsByKind bytes_ = {};
  uint64_t syncs_ = 0;  // The syncs of files and of directories.
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_TRACE_TRAFFIC_H_
