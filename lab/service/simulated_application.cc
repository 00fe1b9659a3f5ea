#include "lab/service/simulated_application.h"

#include <algorithm>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "core/base/hash.h"

namespace bramah {
namespace {

thread_local SimulatedHost* running_host = nullptr;

}  // namespace

// The process as the library sees it. What the library still holds of a dead one does nothing.
class SimulatedApplication::Loop : public bramah::Loop, public std::enable_shared_from_this<Loop> {
 public:
  explicit Loop(SimulatedApplication* process) : process_(process) {}
  void Die() { process_ = nullptr; }
  SimulatedApplication* process() const { return process_; }

  void Post(std::function<void()> work) override {
    if (process_ != nullptr) process_->posted_.push_back(std::move(work));
  }
  Time Now() const override { return process_ == nullptr ? 0 : process_->now_; }
  void Count(int) override {}
  std::unique_ptr<bramah::Loop::Alarm> MakeAlarm() override;
  std::unique_ptr<bramah::Loop::Client> MakeClient(net_real::ClientOptions options) override;

 private:
  SimulatedApplication* process_;  // null: it is dead
};

class SimulatedApplication::Alarm : public bramah::Loop::Alarm {
 public:
  explicit Alarm(std::shared_ptr<Loop> loop) : loop_(std::move(loop)) {}
  ~Alarm() override { Cancel(); }
  void Set(Time at, std::function<void()> work) override {
    Cancel();
    if (loop_->process() != nullptr) tag_ = loop_->process()->Wake(at, std::move(work));
  }
  void Cancel() override {
    if (loop_->process() != nullptr) loop_->process()->alarms_.erase(tag_);
  }

 private:
  std::shared_ptr<Loop> loop_;
  uint32_t tag_ = 0;
};

class SimulatedApplication::Client : public bramah::Loop::Client {
 public:
  // `cell`: null if the process is dead.
  Client(std::shared_ptr<Loop> loop, SimulatedClient* cell, uint64_t number)
      : loop_(std::move(loop)), cell_(cell), number_(number), refused_before_(Refusals()) {}
  ~Client() override {
    if (IsLatest()) cell_->Attach({});
  }

  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) override {
    if (IsLatest()) return cell_->Start(command, std::move(answer));
    v1::Outcome refusal;
    refusal.set_code(v1::NO_SESSION);
    loop_->Post([answer = std::move(answer), refusal] { answer(refusal); });
  }
  const client::ClientView& view() const override {
    static const client::ClientView kNone;
    if (!IsLatest()) return kNone;
    const client::ClientView& whole = *cell_->view();
    view_ = whole;
    if (Refusals() <= refused_before_) view_.refusal = nullptr;
    static const std::vector<client::EndpointCell> kNoEndpoints;
    if (!cell_->name().empty()) view_.endpoints = &kNoEndpoints;  // they do not know the name that the service gives their cell
    return view_;
  }
  std::string cell() const override { return IsLatest() ? cell_->name() : ""; }

 private:
  // All sessions of the process with a cell use one core, in turn: an earlier one must not act in the present one.
  bool IsLatest() const { return loop_->process() != nullptr && cell_->sessions() == number_; }
  uint32_t Refusals() const {
    const client::ClientView* const view = loop_->process() == nullptr ? nullptr : cell_->view();
    return view == nullptr || view->refusal == nullptr ? 0 : view->refusal->times;
  }

  std::shared_ptr<Loop> loop_;
  SimulatedClient* cell_;
  uint64_t number_;
  uint32_t refused_before_;  // what the core was told then, for it lives longer, says nothing of the present
  mutable client::ClientView view_;
};

std::unique_ptr<Loop::Alarm> SimulatedApplication::Loop::MakeAlarm() {
  return std::make_unique<SimulatedApplication::Alarm>(shared_from_this());
}

std::unique_ptr<Loop::Client> SimulatedApplication::Loop::MakeClient(net_real::ClientOptions options) {
  if (process_ == nullptr) return std::make_unique<SimulatedApplication::Client>(shared_from_this(), nullptr, 0);
  SimulatedClient& cell = process_->ClientAt(options.endpoints.front());
  const uint64_t number = cell.Attach(std::move(options));
  return std::make_unique<SimulatedApplication::Client>(shared_from_this(), &cell, number);
}

SimulatedApplication::SimulatedApplication(const SimulatedService* service, uint32_t number,
                                           std::vector<const v1::Operation*> operations)
    : SimulatedClient(this, service->cells.empty() ? "" : service->cells[0], std::move(operations)),
      service_(service),
      number_(number) {}

SimulatedApplication::~SimulatedApplication() { Stopped(); }

std::unique_ptr<sim::Application> SimulatedApplication::AddCell(const std::string& name) {
  auto client = std::make_unique<SimulatedClient>(this, name);
  clients_.push_back(client.get());
  return client;
}

SimulatedClient& SimulatedApplication::ClientAt(const std::string& endpoint) {
  const auto is_there = [&endpoint](const SimulatedClient* client) { return endpoint == client->name() + ":1"; };
  const auto found = std::find_if(clients_.begin(), clients_.end(), is_there);
  return found == clients_.end() ? *this : **found;
}

SimulatedHost* SimulatedApplication::Running() { return running_host; }

void SimulatedApplication::Run(Time now, const std::function<void()>& work) {
  if (loop_ == nullptr) return;
  now_ = now;
  const bramah::Loop::Instead here(loop_);
  const absl::Cleanup restore = [former = std::exchange(running_host, this)] { running_host = former; };
  work();
  while (!posted_.empty()) {
    const std::function<void()> next = std::move(posted_.front());
    posted_.pop_front();
    next();
  }
}

// ---------------------------------------------------------------------------------------------------------------- the process

void SimulatedApplication::ClientStarted(Time now) {
  if (!std::all_of(clients_.begin(), clients_.end(), [](const SimulatedClient* client) { return client->running(); })) return;
  loop_ = std::make_shared<Loop>(this);
  Run(now, [this] { process_ = service_->start(*this); });
}

// Whatever goes now may want to say good-bye; nobody hears that.
void SimulatedApplication::ClientStopped() {
  if (loop_ == nullptr) return;
  loop_->Die();
  const bramah::Loop::Instead here(loop_);
  process_.reset();
  for (SimulatedClient* const client : clients_) client->Forget();
  std::exchange(alarms_, {}).clear();
  std::exchange(posted_, {}).clear();
  messages_.clear();
  loop_ = nullptr;
}

void SimulatedApplication::Due(uint32_t operation) {
  if (loop_ == nullptr) return;  // its clients in other cells are still starting
  // The same whatever else is in the plan.
  const uint64_t what = FoldHash(static_cast<uint64_t>(operations_[operation]->at_ns()), number_);
  Wake(now_, [this, what] { process_->Asked(what); });  // like an alarm, it waits while the process is paused
}

void SimulatedApplication::Heard(uint32_t from, const std::string& text) {
  Run(now_, [&] { process_->Heard(static_cast<int>(from), text); });
}

void SimulatedApplication::After(absl::Duration wait, std::function<void()> work) {
  Wake(now_ + std::max<int64_t>(0, absl::ToInt64Nanoseconds(wait)), std::move(work));
}

// What a process does differs with the seed, and so do the times at which it asks.
uint64_t SimulatedApplication::Random() {
  drawn_ = FoldHash(FoldHash(drawn_, static_cast<uint64_t>(now_)), number_);
  return drawn_;
}

void SimulatedApplication::Want(Wish::Kind kind, int to, std::string text) {
  wishes_.push_back({kind, static_cast<uint32_t>(messages_.size())});
  messages_.push_back({static_cast<uint32_t>(to), std::move(text)});
}

uint32_t SimulatedApplication::Wake(Time at, std::function<void()> work) {
  const uint32_t tag = next_tag_++;
  alarms_[tag] = {at, std::move(work)};
  wishes_.push_back({Wish::kWake, tag, std::max<Duration>(0, at - now_)});
  return tag;
}

// The wish counts real time, and this clock may be slow.
void SimulatedApplication::Woken(uint32_t tag) {
  const auto alarm = alarms_.find(tag);
  if (alarm == alarms_.end()) return;
  if (alarm->second.at > now_) {
    wishes_.push_back({Wish::kWake, tag, alarm->second.at - now_});
    return;
  }
  std::function<void()> work = std::move(alarm->second.work);
  alarms_.erase(alarm);
  // `work` is destroyed on the simulated loop too. Elsewhere, the destructor of a session that it holds would block.
  Run(now_, [&work] { std::exchange(work, nullptr)(); });
}

}  // namespace bramah
