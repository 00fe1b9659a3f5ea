// A process of a user's service at a client of a simulated cell: between the client library above and the simulator below.
#ifndef BRAMAH_BRAMAH_INTERNAL_SIMULATION_SIMULATED_APPLICATION_H_
#define BRAMAH_BRAMAH_INTERNAL_SIMULATION_SIMULATED_APPLICATION_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "bramah/internal/client/loop.h"
#include "bramah/simulation.h"
#include "sim/app/application.h"

namespace bramah {

class SimulatedApplication : public sim::Application, public SimulatedHost {
 public:
  SimulatedApplication(const SimulatedService* service, uint32_t number, std::vector<const v1::Operation*> operations);
  ~SimulatedApplication() override;

  // ---- sim::Application
  void Started() override;
  void Stopped() override;
  void Due(uint32_t operation) override;
  void Woken(uint32_t tag) override;
  void Answered(CallId call, const v1::Outcome& outcome) override;
  void Heard(uint32_t from, const std::string& text) override;
  void Stepped() override;
  void Told(const CoreEvent& event) override;
  const PendingCall& Issue(uint32_t slot) override;
  bool idle() const override { return Describe().empty(); }
  std::string Describe() const override { return process_ == nullptr ? "" : process_->Owes(); }

  // ---- SimulatedHost
  int number() const override { return static_cast<int>(number_); }
  absl::Duration Now() const override { return absl::Nanoseconds(now_); }
  void After(absl::Duration wait, std::function<void()> work) override;
  uint64_t Random() override;
  void Send(int to, std::string message) override { Want(Wish::kSend, to, std::move(message)); }
  void Tell(std::string what) override { Want(Wish::kTell, 0, std::move(what)); }
  void Broken(std::string how) override { Want(Wish::kReport, 0, std::move(how)); }

 private:
  class Loop;
  class Alarm;
  class Client;

  void Want(Wish::Kind kind, int to, std::string text);
  // Runs `work` as a thread of this process, and whatever it posts.
  void Run(const std::function<void()>& work);
  uint32_t Wake(Time at, std::function<void()> work);
  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer);

  struct Alarmed {
    Time at = 0;
    std::function<void()> work;
  };

  const SimulatedService* service_;
  const uint32_t number_;
  std::shared_ptr<Loop> loop_;  // of this life of the process
  std::deque<std::function<void()>> posted_;
  std::map<uint32_t, Alarmed> alarms_;  // by tag
  uint32_t next_tag_ = 1;
  std::deque<PendingCall> calls_;  // all of this life
  std::map<uint64_t, std::function<void(const v1::Outcome&)>> answers_;
  std::map<uint64_t, std::string> paths_;  // of handles
  uint64_t next_call_ = 1;
  uint64_t drawn_ = 0;
  net_real::ClientOptions session_;  // the latest: who is to be told of what happens
  uint64_t clients_ = 0;             // how many there were in all lives
  std::unique_ptr<SimulatedProcess> process_;
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_INTERNAL_SIMULATION_SIMULATED_APPLICATION_H_
