// A process of a user's service at a client of a simulated cell: between the client library above and the simulator below.
#ifndef BRAMAH_LAB_SERVICE_SIMULATED_APPLICATION_H_
#define BRAMAH_LAB_SERVICE_SIMULATED_APPLICATION_H_

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "bramah/internal/client/loop.h"
#include "bramah/internal/process/queued_disk.h"
#include "bramah/simulation.h"
#include "lab/service/simulated_client.h"
#include "sim/app/application.h"

namespace bramah {

class SimulatedApplication : public SimulatedClient, public SimulatedHost, private sim::Service, private QueuedDisk::Host {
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
  static SimulatedApplication* Running();
  // As Mark, for one that the service need not declare.
  void PassMark(std::string_view name) { effects_.push_back({sim::ServiceEffect::kMark, 0, std::string(name)}); }

  // ---- sim::Application
  void Due(uint32_t operation) override;
  void Woken(uint32_t tag) override;
  void Heard(uint32_t from, const std::string& text) override;
  sim::Service* service() override { return this; }
  bool idle() const override { return Describe().empty(); }
  std::string Describe() const override { return process_ == nullptr ? "" : process_->Owes(); }

  // ---- SimulatedHost
  int number() const override { return static_cast<int>(number_); }
  absl::Duration Now() const override { return absl::Nanoseconds(now_); }
  void After(absl::Duration wait, std::function<void()> work) override;
  uint64_t Random() override;
  void Send(int to, std::string message) override;
  void Tell(std::string what) override { effects_.push_back({sim::ServiceEffect::kTell, 0, std::move(what)}); }
  void Broken(std::string how) override { effects_.push_back({sim::ServiceEffect::kBroken, 0, std::move(how)}); }
  void Mark(std::string_view name) override;
  ProcessDisk* disk() override { return disk_.has_value() ? &*disk_ : nullptr; }

 private:
  class Loop;
  class Alarm;
  class Client;

  // ---- sim::Service
  void SetFiles(Files files) override { files_ = std::move(files); }
  std::optional<sim::ServiceInput> InputOfWake(uint32_t tag) const override;
  bool IsRequest(uint32_t tag) const override { return alarms_.contains(tag) && alarms_.at(tag).request.has_value(); }
  std::vector<sim::ServiceEffect> TakeEffects() override { return std::exchange(effects_, {}); }
  bool HasEffects() const override { return !effects_.empty(); }
  std::optional<std::vector<FileOp>> BeginBatch() override;
  void EndBatch(std::optional<DiskError> error, const std::string& what) override;
  std::string TextOf(const FileOp& op) const override;
  std::map<std::string, std::string> State() const override;
  std::map<std::string, uint64_t> FileSizes() const override;

  // ---- QueuedDisk::Host
  absl::StatusOr<std::string> ReadFile(std::string_view name) override { return files_.read(QueuedDisk::IdOf(name)); }
  void Queued(const FileOp& op, std::string_view name, std::string_view to) override;
  void Misused(std::string why) override { Broken(std::move(why)); }

  uint32_t Wake(Time at, std::function<void()> work, std::optional<uint64_t> request = std::nullopt);
  SimulatedClient& ClientAt(const std::string& endpoint);

  struct Alarmed {
    Time at = 0;
    std::function<void()> work;
    std::optional<uint64_t> request;  // what the process is asked, unless this is a timer
  };

  const SimulatedService* service_;
  const uint32_t number_;
  std::shared_ptr<Loop> loop_;  // of this life of the process
  std::deque<std::function<void()>> posted_;
  std::map<uint32_t, Alarmed> alarms_;  // by tag
  uint32_t next_tag_ = 1;
  uint64_t drawn_ = 0;
  std::vector<SimulatedClient*> clients_ = {this};  // in each cell
  std::vector<sim::ServiceEffect> effects_;
  Files files_;
  std::map<FileId, std::string> file_names_;  // of all its lives
  std::optional<QueuedDisk> disk_;            // of this life
  std::unique_ptr<SimulatedProcess> process_;
};

}  // namespace bramah

#endif  // BRAMAH_LAB_SERVICE_SIMULATED_APPLICATION_H_
