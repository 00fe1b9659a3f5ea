#include "lab/service/simulated_application.h"

#include <algorithm>
#include <exception>
#include <set>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "bramah/internal/process/host_limits.h"
#include "core/base/hash.h"

namespace bramah {
namespace {

thread_local SimulatedApplication* running_host = nullptr;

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
  if (cell.options().on_event != nullptr && cell.view()->state == client::SessionState::kOpening) {
    process_->Tell("opens two sessions at once, which cancel each other; a simulated process has one at a time with each cell");
  }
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

SimulatedApplication* SimulatedApplication::Running() { return running_host; }

void SimulatedApplication::Run(Time now, const std::function<void()>& work) {
  if (loop_ == nullptr) return;
  now_ = now;
  const bramah::Loop::Instead here(loop_);
  const absl::Cleanup restore = [former = std::exchange(running_host, this)] { running_host = former; };
  try {
    work();
    while (!posted_.empty()) {
      const std::function<void()> next = std::move(posted_.front());
      posted_.pop_front();
      next();
    }
  } catch (const std::exception& error) {
    Broken(absl::StrCat("c", number_, " has thrown an exception: ", error.what()));
  }
}

// ---------------------------------------------------------------------------------------------------------------- the process

void SimulatedApplication::ClientStarted(Time now) {
  if (!std::all_of(clients_.begin(), clients_.end(), [](const SimulatedClient* client) { return client->running(); })) return;
  loop_ = std::make_shared<Loop>(this);
  std::set<std::string, std::less<>> names;
  for (const auto& [name, size] : FileSizes()) names.insert(name);
  disk_.emplace(static_cast<QueuedDisk::Host*>(this), std::move(names));
  Run(now, [this] { process_ = service_->start(*this); });
  if (process_ != nullptr) return;
  Broken("`start` returned no process; return one for every number");
  process_ = std::make_unique<SimulatedProcess>();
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
  disk_.reset();
  effects_.clear();
  loop_ = nullptr;
}

void SimulatedApplication::Due(uint32_t operation) {
  if (loop_ == nullptr) return;  // its clients in other cells are still starting
  // The same whatever else is in the plan.
  const v1::Operation& asked = *operations_[operation];
  const uint64_t what = asked.has_request() ? asked.request() : FoldHash(static_cast<uint64_t>(asked.at_ns()), number_);
  Wake(now_, [this, what] { process_->Asked(what); }, what);  // like an alarm, it waits while the process is paused
}

void SimulatedApplication::Heard(uint32_t from, const std::string& text) {
  Run(now_, [&] { process_->Heard(static_cast<int>(from), text); });
}

void SimulatedApplication::After(absl::Duration wait, std::function<void()> work) {
  if (work != nullptr) Wake(now_ + TimerWaitOf(wait), std::move(work));
}

// What a process does differs with the seed, and so do the times at which it asks.
uint64_t SimulatedApplication::Random() {
  drawn_ = FoldHash(FoldHash(drawn_, static_cast<uint64_t>(now_)), number_);
  return drawn_;
}

void SimulatedApplication::Send(int to, std::string message) {
  if (std::string problem = ProblemOfServiceMessage(message); !problem.empty()) return Broken(std::move(problem));
  if (to < 1) return Tell(absl::StrCat("cannot send to process ", to, ": there is none; number the processes from 1"));
  effects_.push_back({sim::ServiceEffect::kSend, static_cast<uint32_t>(to), std::move(message)});
}

void SimulatedApplication::Mark(std::string_view name) {
  if (name.starts_with('@')) return Broken("Mark got '" + std::string(name) + "'; use a name that does not begin with @");
  if (absl::c_linear_search(service_->marks, name)) return PassMark(name);
  Broken("Mark got '" + std::string(name) + "', which is not declared; add it to SimulatedService::marks");
}

std::map<std::string, std::string> SimulatedApplication::State() const {
  return process_ == nullptr ? std::map<std::string, std::string>() : process_->State();
}

std::optional<sim::ServiceInput> SimulatedApplication::InputOfWake(uint32_t tag) const {
  const auto alarm = alarms_.find(tag);
  if (alarm == alarms_.end() || alarm->second.at > now_) return std::nullopt;
  const std::optional<uint64_t> request = alarm->second.request;
  return sim::ServiceInput{request.has_value() ? sim::ServiceInput::kRequest : sim::ServiceInput::kTimer, request.value_or(0)};
}

uint32_t SimulatedApplication::Wake(Time at, std::function<void()> work, std::optional<uint64_t> request) {
  const uint32_t tag = next_tag_++;
  alarms_[tag] = {at, std::move(work), request};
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

// ------------------------------------------------------------------------------------------------------------------- its disk

void SimulatedApplication::Queued(const FileOp& op, std::string_view name, std::string_view to) {
  file_names_.try_emplace(op.file, name);
  if (op.kind == FileOp::kRename) file_names_.try_emplace(op.to, to);
  effects_.push_back({sim::ServiceEffect::kDisk, 0, TextOf(op)});
}

std::optional<std::vector<FileOp>> SimulatedApplication::BeginBatch() {
  const QueuedDisk::Batch* const batch = disk_.has_value() ? disk_->Begin() : nullptr;
  return batch == nullptr ? std::nullopt : std::optional(batch->ops);
}

void SimulatedApplication::EndBatch(std::optional<DiskError> error, const std::string& what) {
  Run(now_, [&] { disk_.value().End(error, what); });
}

std::string SimulatedApplication::TextOf(const FileOp& op) const {
  const std::string& name = file_names_.at(op.file);
  switch (op.kind) {
    case FileOp::kCreate: return "create " + name;
    case FileOp::kWrite: return absl::StrCat("write ", name, " ", op.offset, "+", op.bytes.size());
    case FileOp::kTruncate: return absl::StrCat("truncate ", name, " at ", op.length);
    case FileOp::kRename: return "rename " + name + " to " + file_names_.at(op.to);
    case FileOp::kUnlink: return "remove " + name;
    case FileOp::kSyncData: return "sync " + name;
    default: return "sync the directory";
  }
}

std::map<std::string, uint64_t> SimulatedApplication::FileSizes() const {
  std::map<std::string, uint64_t> sizes;
  if (file_names_.empty()) return sizes;
  for (const FileInfo& file : files_.list()) sizes[file_names_.at(file.id)] = file.size;
  return sizes;
}

}  // namespace bramah
