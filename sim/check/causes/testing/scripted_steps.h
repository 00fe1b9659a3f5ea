// For tests: steps of the replica r1 and the client c1, written by hand. The client has a session in a real cell.
#ifndef BRAMAH_SIM_CHECK_CAUSES_TESTING_SCRIPTED_STEPS_H_
#define BRAMAH_SIM_CHECK_CAUSES_TESTING_SCRIPTED_STEPS_H_

#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "core/cell/testing/test_cell.h"
#include "core/replica/view.h"
#include "gtest/gtest.h"
#include "sim/check/causes/cause_settings.h"
#include "sim/check/causes/client_requests.h"
#include "sim/check/step.h"

namespace bramah::sim {

class ScriptedSteps : public testing::Test {
 protected:
  ScriptedSteps() {
    server_.ready = true;
    server_.phase = replica::Phase::kServing;
    server_.cell = &cell_.cell();
    server_.log = &log_;
    requests_.Of(1).session = client_.session = SessionId(session_);
    requests_.Of(1).state = client_.state = client::SessionState::kActive;
    requests_.Of(1).principal = "me";
  }

  // A step with what was written to out() since the last one. Valid until the next.
  ProcessStep OfReplica(Time at, const Input& input = TimerFired{}) { return Next(at, input, &server_, nullptr); }
  ProcessStep OfClient(Time at, const Input& input = TimerFired{}) { return Next(at, input, nullptr, &client_); }
  Effects& out() { return effects_[steps_ % 2]; }

  template <class M>
  static Deliver Arrival(uint64_t conn, const M& message) {
    return {ConnId(conn), {KindOf<M>::kKind, &message}};
  }

  CallId Ask(const v1::Command& command, Time at = 0) {
    requests_.Called(1, at, {CallId(++calls_), &command});
    return CallId(calls_);
  }

  // The application's call succeeds in the cell.
  void Do(const v1::Command& command) {
    v1::Command asked = command;
    if (command.kind() == v1::OPEN) asked.clear_handle();
    const CallId call = Ask(asked);
    ASSERT_EQ(cell_.Do(command), v1::OK);
    requests_.Answered(1, call, cell_.applied().outcome);
  }

  // Returns the checker that has reported since the last call, as "id" or "id/clause". Empty if none has.
  std::string Reported() {
    const std::optional<Violation> first = std::exchange(reporter_, Reporter()).first();
    if (!first.has_value()) return "";
    return first->clause.empty() ? first->checker : first->checker + "/" + first->clause;
  }

  CauseSettings settings_{.replicas = 2,
                          .clients = 1,
                          .lease = 12 * kSecond,
                          .margin_min = 5 * kSecond,
                          .grace = 45 * kSecond,
                          .rho_ppm = 1'000,
                          .overload_credit_max = 45 * kSecond};
  Reporter reporter_;
  ClientRequests requests_{1};
  cell::TestCell cell_;
  uint64_t session_ = cell_.Session();
  raft::Log log_;
  replica::ServerView server_;
  client::ClientView client_;
  ReplicaId sender_;
  Time disrupted_at_ = -1;
  LastDisruption disrupted_ = [this](uint32_t) { return disrupted_at_; };

 private:
  ProcessStep Next(Time at, const Input& input, const replica::ServerView* server, const client::ClientView* client) {
    const Effects& effects = out();
    ++steps_;
    out().Clear();
    input_ = input;
    const ProcessName name{server != nullptr ? ProcessName::kReplica : ProcessName::kClient, 1};
    return {{{&reporter_, name, at}, at, /*doubted=*/false, sender_, input_, effects}, at, 1, server, client};
  }

  Effects effects_[2];
  Input input_;
  uint64_t steps_ = 0;
  uint64_t calls_ = 0;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_CHECK_CAUSES_TESTING_SCRIPTED_STEPS_H_
