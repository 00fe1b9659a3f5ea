// A process of a user's service at a client of a simulated cell: between the client library above and the simulator below.
#ifndef BRAMAH_LAB_SERVICE_SIMULATED_APPLICATION_H_
#define BRAMAH_LAB_SERVICE_SIMULATED_APPLICATION_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "bramah/internal/client/loop.h"
#include "bramah/simulation.h"
#include "lab/service/simulated_client.h"
#include "sim/app/application.h"

namespace bramah {

class SimulatedApplication : public SimulatedClient, public SimulatedHost {
 public:
  SimulatedApplication(const SimulatedService* service, uint32_t number, std::vector<const v1::Operation*> operations);
  ~SimulatedApplication() override;

  // The client of this process in one more cell. Before it starts; the result is destroyed before this object.
  std::unique_ptr<sim::Application> AddCell(const std::string& name);

  // ---- for its clients. The process runs while all of them do
  void ClientStarted(Time now);
  void ClientStopped();
  // Runs `work` as a thread of this process, and whatever it posts. `now`: what its clock shows.
  void Run(Time now, const std::function<void()>& work);

  // The process whose code runs on this thread; null: none.
  static SimulatedHost* Running();

  // ---- sim::Application
  void Due(uint32_t operation) override;
  void Woken(uint32_t tag) override;
  void Heard(uint32_t from, const std::string& text) override;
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
  uint32_t Wake(Time at, std::function<void()> work);
  SimulatedClient& ClientAt(const std::string& endpoint);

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
  uint64_t drawn_ = 0;
  std::vector<SimulatedClient*> clients_ = {this};  // in each cell
  std::unique_ptr<SimulatedProcess> process_;
};

}  // namespace bramah

#endif  // BRAMAH_LAB_SERVICE_SIMULATED_APPLICATION_H_
