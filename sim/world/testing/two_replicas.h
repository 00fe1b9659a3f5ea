// For tests: a world of two fake replicas.
#ifndef BRAMAH_SIM_WORLD_TESTING_TWO_REPLICAS_H_
#define BRAMAH_SIM_WORLD_TESTING_TWO_REPLICAS_H_

#include <cstdint>
#include <memory>
#include <string>
#include <variant>

#include "gtest/gtest.h"
#include "sim/world/testing/fake_node.h"
#include "sim/world/world.h"

namespace bramah::sim {

inline constexpr ConnId kDialled(1);

inline v1::Plan TwoReplicas() {
  v1::Plan plan;
  plan.set_version(1);
  plan.set_seed(7);
  plan.set_replicas(2);
  plan.set_duration_ns(10 * kSecond);
  plan.mutable_network()->set_delay_min_ns(kMillisecond);
  plan.mutable_network()->set_delay_max_ns(kMillisecond);
  plan.mutable_disk()->set_write_min_ns(kMillisecond);
  plan.mutable_disk()->set_write_max_ns(kMillisecond);
  plan.mutable_disk()->set_sync_min_ns(5 * kMillisecond);
  plan.mutable_disk()->set_sync_max_ns(5 * kMillisecond);
  return plan;
}

inline v1::Fault& AddFault(v1::Plan& plan, v1::Fault::Kind kind, Time at, const std::string& process, Duration length) {
  v1::Fault& fault = *plan.add_fault();
  fault.set_kind(kind);
  fault.set_at_ns(at);
  if (!process.empty()) fault.add_process(process);
  fault.set_for_ns(length);
  return fault;
}

inline v1::Fault& AddCut(v1::Plan& plan, Time at, const std::string& from, const std::string& to, Duration length) {
  v1::Fault& fault = AddFault(plan, v1::Fault::CUT, at, "", length);
  fault.add_from(from);
  fault.add_to(to);
  return fault;
}

// r1 (process 0) dials r2 (process 1), which listens.
class WorldTest : public testing::Test {
 protected:
  // Runs for a simulated second with `step` added to the dialling and listening.
  void Run(const v1::Plan& plan, const StepFunction& step = nullptr, Time until = kSecond) {
    step_ = [step](ProcessId process, Time now, const Input& input, Effects& out) {
      if (std::holds_alternative<Boot>(input)) {
        if (process == 1) out.Listen().set_member(2);
        if (process == 0) out.Connect(kDialled, "r2").set_member(1);
      }
      if (step) step(process, now, input, out);
    };
    diary_ = Diary();
    world_ = std::make_unique<World>(plan, [this](ProcessId id) { return std::make_unique<FakeNode>(id, &step_); }, &diary_);
    while (world_->Advance(until)) {
    }
  }

  StepFunction step_;
  Diary diary_;
  std::unique_ptr<World> world_;
};

inline void Ping(ConnId conn, uint64_t number, Effects& out, After after = {}) {
  out.Send<v1::Ping>(conn, after).set_number(number);
}

// r1 sends pings 1..count as soon as it is connected.
inline StepFunction Pings(uint64_t count) {
  return [count](ProcessId process, Time, const Input& input, Effects& out) {
    if (process != 0 || !std::holds_alternative<ConnUp>(input)) return;
    for (uint64_t i = 1; i <= count; ++i) Ping(kDialled, i, out);
  };
}

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_WORLD_TESTING_TWO_REPLICAS_H_
