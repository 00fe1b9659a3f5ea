// Builds the steps of a process by hand, for tests of the lease checkers.
#ifndef BRAMAH_SIM_CHECK_LEASES_TESTING_STEP_SCRIPT_H_
#define BRAMAH_SIM_CHECK_LEASES_TESTING_STEP_SCRIPT_H_

#include <string>

#include "core/base/check.h"
#include "google/protobuf/text_format.h"
#include "sim/check/leases/lease_settings.h"
#include "sim/check/step.h"

namespace bramah::sim {

// A claim is half as long as its promise, for durations below 100,000 ns.
inline constexpr LeaseSettings kHalvingSettings{.election_min = 100, .rho_ppm = 333'333};

template <class M>
M MessageFromText(const std::string& text) {
  M message;
  BRAMAH_CHECK(google::protobuf::TextFormat::ParseFromString(text, &message));
  return message;
}

class StepScript {
 public:
  // Receive, Send, Happen and TrustClock describe the next step.
  template <class M>
  void Receive(const std::string& text, uint64_t conn = 2, uint32_t sender = 2) {
    google::protobuf::Message* const body = slots_.Slot(KindOf<M>::kKind);
    body->CopyFrom(MessageFromText<M>(text));
    input_ = Deliver{ConnId(conn), {KindOf<M>::kKind, body}};
    sender_ = ReplicaId(sender);
  }
  template <class M>
  void Send(const std::string& text, uint64_t conn = 2) {
    effects_.Send<M>(ConnId(conn)) = MessageFromText<M>(text);
  }
  CoreEvent& Happen(CoreEvent::Kind kind) { return effects_.Event(kind); }
  void TrustClock(bool trusted) {
    input_ = ClockRate{trusted};
    doubted_ = !trusted;
  }

  // Passes the step to `checker`. Returns the first report as "checker: sentence", or "".
  template <class Checker, class... View>
  std::string Play(Time now, Checker& checker, const View&... view) {
    Reporter reporter;
    checker.AfterStep({{&reporter, ProcessName(), 0}, now, doubted_, sender_, input_, effects_}, view...);
    effects_.Clear();
    input_ = DiskRoom();
    const Violation first = reporter.first().value_or(Violation());
    return reporter.failed() ? first.checker + ":" + first.message.substr(first.message.find(' ')) : "";
  }

 private:
  MessageSlots slots_;
  Input input_ = DiskRoom();
  Effects effects_;
  ReplicaId sender_;
  bool doubted_ = false;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_LEASES_TESTING_STEP_SCRIPT_H_
