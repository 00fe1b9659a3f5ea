#include "bramah/internal/simulation/simulated_application.h"

#include <algorithm>
#include <utility>

#include "core/api/path.h"
#include "core/base/hash.h"

namespace bramah {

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
  Client(std::shared_ptr<Loop> loop, uint64_t number) : loop_(std::move(loop)), number_(number), refused_before_(Refusals()) {}
  ~Client() override {
    if (IsLatest()) loop_->process()->session_ = {};
  }
  void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) override {
    if (IsLatest()) return loop_->process()->Start(command, std::move(answer));
    v1::Outcome refusal;
    refusal.set_code(v1::NO_SESSION);
    loop_->Post([answer = std::move(answer), refusal] { answer(refusal); });
  }
  const client::ClientView& view() const override {
    static const client::ClientView kNone;
    if (!IsLatest()) return kNone;
    const client::ClientView& whole = *loop_->process()->view();
    if (whole.refusal == nullptr || Refusals() > refused_before_) return whole;
    view_ = whole;
    view_.refusal = nullptr;
    return view_;
  }

 private:
  // All sessions of the process use one core, in turn: an earlier one must not act in the present one.
  bool IsLatest() const { return loop_->process() != nullptr && loop_->process()->clients_ == number_; }
  uint32_t Refusals() const {
    const client::ClientView* const view = loop_->process() == nullptr ? nullptr : loop_->process()->view();
    return view == nullptr || view->refusal == nullptr ? 0 : view->refusal->times;
  }

  std::shared_ptr<Loop> loop_;
  uint64_t number_;
  uint32_t refused_before_;  // what the core was told then, for it lives longer, says nothing of the present
  mutable client::ClientView view_;
};

std::unique_ptr<Loop::Alarm> SimulatedApplication::Loop::MakeAlarm() {
  return std::make_unique<SimulatedApplication::Alarm>(shared_from_this());
}

std::unique_ptr<Loop::Client> SimulatedApplication::Loop::MakeClient(net_real::ClientOptions options) {
  if (process_ == nullptr) return std::make_unique<SimulatedApplication::Client>(shared_from_this(), 0);
  process_->session_ = std::move(options);
  return std::make_unique<SimulatedApplication::Client>(shared_from_this(), ++process_->clients_);
}

SimulatedApplication::SimulatedApplication(const SimulatedService* service, uint32_t number, std::vector<const v1::Operation*> operations)
    : Application(std::move(operations)), service_(service), number_(number) {}

SimulatedApplication::~SimulatedApplication() { Stopped(); }

void SimulatedApplication::Run(const std::function<void()>& work) {
  if (loop_ == nullptr) return;
  const bramah::Loop::Instead here(loop_);
  work();
  while (!posted_.empty()) {
    const std::function<void()> next = std::move(posted_.front());
    posted_.pop_front();
    next();
  }
}

// ---------------------------------------------------------------------------------------------------------------- the process

void SimulatedApplication::Started() {
  loop_ = std::make_shared<Loop>(this);
  Run([this] { process_ = service_->start(*this); });
}

// Whatever goes now may want to say good-bye; nobody hears that.
void SimulatedApplication::Stopped() {
  if (loop_ == nullptr) return;
  loop_->Die();
  const bramah::Loop::Instead here(loop_);
  process_.reset();
  session_ = {};
  std::exchange(answers_, {}).clear();
  std::exchange(alarms_, {}).clear();
  std::exchange(posted_, {}).clear();
  calls_.clear();
  paths_.clear();
  wishes_.clear();
  messages_.clear();
  loop_ = nullptr;
}

void SimulatedApplication::Due(uint32_t operation) {
  // The same whatever else is in the plan.
  const uint64_t what = FoldHash(static_cast<uint64_t>(operations_[operation]->at_ns()), number_);
  Wake(now_, [this, what] { process_->Asked(what); });  // like an alarm, it waits while the process is paused
}

void SimulatedApplication::Heard(uint32_t from, const std::string& text) {
  Run([&] { process_->Heard(static_cast<int>(from), text); });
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
  const std::function<void()> work = std::move(alarm->second.work);
  alarms_.erase(alarm);
  Run(work);
}

// ---------------------------------------------------------------------------------------------------------------- its session

void SimulatedApplication::Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) {
  PendingCall& call = calls_.emplace_back();
  call.id = CallId(next_call_++);
  call.command = command;
  const auto opened = paths_.find(command.handle());
  call.path = command.path();
  if (opened != paths_.end()) call.path = command.path().empty() ? opened->second : PathBelow(opened->second, command.path());
  const std::string opens = command.kind() == v1::OPEN ? call.path : "";
  answers_[call.id.value()] = [this, opens, answer = std::move(answer)](const v1::Outcome& outcome) {
    if (!opens.empty() && outcome.code() == v1::OK) paths_[outcome.handle()] = opens;
    answer(outcome);
  };
  wishes_.push_back({Wish::kCall, static_cast<uint32_t>(calls_.size() - 1)});
}

const sim::Application::PendingCall& SimulatedApplication::Issue(uint32_t slot) {
  calls_[slot].issued = true;
  return calls_[slot];
}

void SimulatedApplication::Answered(CallId call, const v1::Outcome& outcome) {
  const auto found = answers_.find(call.value());
  if (found == answers_.end()) return;
  const auto answer = std::move(found->second);
  answers_.erase(found);
  Run([&] { answer(outcome); });
}

void SimulatedApplication::Stepped() {
  if (session_.on_step != nullptr) Run(std::function<void()>(session_.on_step));
}

void SimulatedApplication::Told(const CoreEvent& event) {
  if (session_.on_event == nullptr) return;
  const auto hear = session_.on_event;
  Run([&] { hear(event); });
}

}  // namespace bramah
