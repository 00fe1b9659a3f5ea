// The client that a process of a user's service has in one simulated cell: it passes the library's calls to the simulator.
#ifndef BRAMAH_LAB_SERVICE_SIMULATED_CLIENT_H_
#define BRAMAH_LAB_SERVICE_SIMULATED_CLIENT_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bramah/internal/client/loop.h"
#include "sim/app/application.h"

namespace bramah {

class SimulatedApplication;

class SimulatedClient : public sim::Application {
 public:
  // `process` outlives this object. `name`: of the cell; empty: any name is right.
  SimulatedClient(SimulatedApplication* process, std::string name, std::vector<const v1::Operation*> operations = {})
      : Application(std::move(operations)), owner_(process), name_(std::move(name)) {}
  SimulatedClient(const SimulatedClient&) = delete;
  SimulatedClient& operator=(const SimulatedClient&) = delete;
  ~SimulatedClient() override;

  const std::string& name() const { return name_; }
  bool running() const { return running_; }
  using Application::view;

  // From now on another session of the library is told what happens. Returns its number, which sessions() has until the next.
  uint64_t Attach(net_real::ClientOptions session);
  uint64_t sessions() const { return sessions_; }
  size_t unanswered() const { return answers_.size(); }
  // Calls are numbered in rising order. These are the latest that was started, and the latest that was answered.
  uint64_t last_started() const { return next_call_ - 1; }
  uint64_t last_answered() const { return last_answered_; }
  // The first two are about the latest session, and the third about this life of the process.
  const net_real::ClientOptions& options() const { return session_; }
  size_t open_handles() const { return open_.size(); }
  const std::deque<PendingCall>& calls() const { return calls_; }
  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer);
  // The process is dead: nothing is told any more.
  void Forget();

  // ---- sim::Application
  void Started() final;
  void Stopped() final;
  void Due(uint32_t /*operation*/) override {}
  void Woken(uint32_t /*tag*/) override {}
  void Answered(CallId call, const v1::Outcome& outcome) final;
  Token token() const final { return {running_ ? view()->session.value() : 0}; }
  void Stepped() final;
  void Told(const CoreEvent& event) final;
  const PendingCall& Issue(uint32_t slot) final;

 private:
  SimulatedApplication* owner_;
  const std::string name_;
  bool running_ = false;
  std::deque<PendingCall> calls_;  // all of this life
  std::map<uint64_t, std::function<void(const v1::Outcome&)>> answers_;
  std::map<uint64_t, std::string> paths_;  // of handles
  std::set<uint64_t> open_;
  uint64_t next_call_ = 1;
  uint64_t last_answered_ = 0;
  net_real::ClientOptions session_;  // the latest
  uint64_t sessions_ = 0;            // how many there were in all lives
};

}  // namespace bramah

#endif  // BRAMAH_LAB_SERVICE_SIMULATED_CLIENT_H_
