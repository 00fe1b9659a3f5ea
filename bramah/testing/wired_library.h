// WiredLibrary: the library and a cell of one replica, "test", on one thread and in simulated time. A message takes 1 ns. The
// test decides when time passes, whose messages are held back, and when the master restarts.
#ifndef BRAMAH_BRAMAH_TESTING_WIRED_LIBRARY_H_
#define BRAMAH_BRAMAH_TESTING_WIRED_LIBRARY_H_

#include <algorithm>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "bramah/client.h"
#include "bramah/internal/client/loop.h"
#include "sim/run/testing/wired_cell.h"

namespace bramah {

class WiredLoop : public Loop {
 public:
  WiredLoop()
      : cell_(
            {}, [this](int client, Effects& effects) { Note(client, effects); }, "test") {}

  void Post(std::function<void()> work) override {
    posted_.push_back(std::move(work));
    if (!overtaken_posts_.has_value()) return;
    const size_t earlier = *std::exchange(overtaken_posts_, std::nullopt);
    RunUntil([] { return false; }, 100 * kMillisecond);
    overtaken_posts_ = earlier + 1;
  }
  Time Now() const override { return cell_.now(); }
  void Count(int /*sessions*/) override {}
  std::unique_ptr<Alarm> MakeAlarm() override { return std::make_unique<WiredAlarm>(*this); }
  std::unique_ptr<Client> MakeClient(net_real::ClientOptions options) override {
    return std::make_unique<WiredClient>(*this, std::move(options));
  }

  sim::WiredCell& cell() { return cell_; }
  // Whether the messages from and to the clients of this principal are held back.
  void Cut(const std::string& principal, bool cut) { cut ? void(cut_.insert(principal)) : void(cut_.erase(principal)); }
  // Runs everything until `done`, for `most` at most.
  void RunUntil(const std::function<bool()>& done, Duration most) {
    const Time until = Now() + most;
    while (!done()) {
      if (Step()) continue;
      if (Now() >= until) return;
      const Time alarm = alarms_.empty() ? kNever : alarms_.begin()->first.first;
      cell_.Pass(std::max<Duration>(0, std::min({until, alarm, cell_.NextTimer()}) - Now()));
    }
  }
  // Runs only what is posted.
  void Drain() {
    while (RunFirst(posted_)) continue;
  }
  // Runs `caller` like a thread that is much slower than the library's: whatever it posts has its response before Post returns.
  // Returns how often it posted.
  size_t Overtake(const std::function<void()>& caller) {
    overtaken_posts_ = 0;
    caller();
    return *std::exchange(overtaken_posts_, std::nullopt);
  }

 private:
  using AlarmKey = std::pair<Time, uint64_t>;

  class WiredAlarm : public Alarm {
   public:
    explicit WiredAlarm(WiredLoop& loop) : loop_(loop) {}
    WiredAlarm(const WiredAlarm&) = delete;
    ~WiredAlarm() override { WiredAlarm::Cancel(); }
    void Set(Time at, std::function<void()> work) override {
      Cancel();
      key_ = {at, ++loop_.alarms_set_};
      loop_.alarms_[key_] = std::move(work);
    }
    void Cancel() override { const auto cancelled = loop_.alarms_.extract(key_); }

   private:
    WiredLoop& loop_;
    AlarmKey key_;
  };

  // What a client's steps are told to; it may outlive the client by a moment.
  struct Listener {
    net_real::ClientOptions options;
    int number = -1;  // none: the client is gone
    uint64_t calls = 0;
    std::map<CallId, std::function<void(const v1::Outcome&)>> answers = {};
  };

  class WiredClient : public Client {
   public:
    WiredClient(WiredLoop& loop, net_real::ClientOptions options)
        : loop_(loop), listener_(std::make_shared<Listener>(Listener{std::move(options)})) {
      client::ClientConfig config;
      config.cell = listener_->options.cell;
      config.endpoints = listener_->options.endpoints;
      config.principal = listener_->options.principal;
      config.cache = listener_->options.cache;
      config.cache_handles = listener_->options.cache_handles;
      config.cache_locks = listener_->options.cache_locks;
      config.idle_end = 0;
      if (listener_->options.lease != 0) client::FitTimersToLease(listener_->options.lease, config);
      listener_->number = loop_.cell_.Add(config);
      loop_.clients_[listener_->number] = listener_;
    }
    WiredClient(const WiredClient&) = delete;
    ~WiredClient() override {
      loop_.clients_.erase(listener_->number);
      loop_.cell_.Remove(std::exchange(listener_->number, -1));
    }
    void Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) override {
      loop_.Post([&cell = loop_.cell_, listener = listener_, command, answer = std::move(answer)] {
        if (listener->number < 0) return;
        const CallId call(++listener->calls);
        listener->answers[call] = answer;
        cell.Call(listener->number, call, command);
      });
    }
    const client::ClientView& view() const override { return loop_.cell_.view(listener_->number); }
    std::string cell() const override { return "test"; }

   private:
    WiredLoop& loop_;
    const std::shared_ptr<Listener> listener_;
  };

  static bool RunFirst(std::deque<std::function<void()>>& queue) {
    if (queue.empty()) return false;
    const std::function<void()> work = std::move(queue.front());
    queue.pop_front();
    work();
    return true;
  }

  // Steps do not nest, so what one tells is passed on after it.
  void Note(int client, const Effects& effects) {
    const auto found = clients_.find(client);
    if (found == clients_.end()) return;
    const auto tell = [this, listener = found->second](const auto& work) {
      told_.emplace_back([listener, work] {
        if (listener->number >= 0) work(*listener);
      });
    };
    tell([](Listener& listener) { listener.options.on_step(); });
    for (const Effects::Ref ref : effects.ops()) {
      if (ref.op == Effects::Op::kEvent)
        tell([event = effects.event(ref)](Listener& listener) { listener.options.on_event(event); });
      if (ref.op != Effects::Op::kReply) continue;
      tell([call = effects.reply(ref).call, outcome = *effects.reply(ref).outcome](Listener& listener) {
        listener.answers.extract(call).mapped()(outcome);
      });
    }
  }

  // Does one thing that needs no time to pass; false if there is none.
  bool Step() {
    if (RunFirst(told_) || RunFirst(posted_)) return true;
    for (const auto& [number, listener] : clients_) {
      if (cut_.contains(listener->options.principal)) continue;
      if (!cell_.Deliver(number, /*to_client=*/false, 0) && !cell_.Deliver(number, /*to_client=*/true, 0)) continue;
      cell_.Pass(1);  // a client pauses after a KeepAlive that has gained no time
      return true;
    }
    if (alarms_.empty() || alarms_.begin()->first.first > Now()) return false;
    alarms_.extract(alarms_.begin()).mapped()();
    return true;
  }

  std::map<int, std::shared_ptr<Listener>> clients_;  // by number
  sim::WiredCell cell_;
  std::set<std::string> cut_;
  std::deque<std::function<void()>> told_;
  std::deque<std::function<void()>> posted_;
  std::optional<size_t> overtaken_posts_;  // It has a value while the caller of Overtake runs.
  std::map<AlarmKey, std::function<void()>> alarms_;
  uint64_t alarms_set_ = 0;
};

// Objects of the library have to be destroyed before this one.
class WiredLibrary {
 public:
  WiredLibrary() : loop_(std::make_shared<WiredLoop>()) {}
  WiredLibrary(const WiredLibrary&) = delete;
  // Sessions that were closing are over after the grace period.
  ~WiredLibrary() {
    loop_->Drain();
    loop_->RunUntil([this] { return loop_.use_count() <= 2; }, 120 * kSecond);
    loop_->Drain();
  }

  static Options OptionsOf(const std::string& principal, Options options = {}) {
    options.endpoints = {"127.0.0.1:1"};
    options.principal = principal;
    return options;
  }
  // kUnknown if it has no result after two minutes.
  template <class T>
  typename Pending<T>::Result Await(Pending<T> pending) {
    const auto result = std::make_shared<std::optional<typename Pending<T>::Result>>();
    pending.Then([result](auto came) { result->emplace(std::move(came)); });
    loop_->RunUntil([&result] { return result->has_value(); }, 120 * kSecond);
    if (!result->has_value()) return absl::UnknownError("the call never ended");
    return std::move(**result);
  }
  Session Open(const std::string& principal, const Options& options = {}) {
    return Await(Session::OpenAsync(OptionsOf(principal, options))).value();
  }
  void Pass(absl::Duration time) {
    loop_->RunUntil([] { return false; }, absl::ToInt64Nanoseconds(time));
  }
  void Settle() { Pass(absl::Milliseconds(100)); }
  // Holds back the principal's messages for so long.
  void CutFor(const std::string& principal, absl::Duration time) {
    loop_->Cut(principal, true);
    Pass(time);
    loop_->Cut(principal, false);
  }

  WiredLoop& loop() { return *loop_; }
  absl::Duration Now() const { return absl::Nanoseconds(loop_->Now()); }
  const cell::Cell& cell() const { return loop_->cell().cell(); }
  // The index of the last log entry, in the low bits.
  uint64_t position() const { return cell().last().value(); }
  size_t CountHandles() const {
    size_t count = 0;
    for (const cell::SessionView& session : cell().View().sessions) count += session.handles.size();
    return count;
  }

 private:
  const std::shared_ptr<WiredLoop> loop_;
  const Loop::Instead here_{loop_};
};

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_TESTING_WIRED_LIBRARY_H_
