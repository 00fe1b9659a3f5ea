// Holds a lock with the C++ library or the C interface, as a careful program would. protocol.py describes the files.
// usage: native_holder INTERFACE END
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <functional>
#include <future>
#include <iomanip>
#include <iostream>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <thread>
#include <utility>

#include "absl/time/clock.h"
#include "bramah/c.h"
#include "bramah/client.h"
#include "bramah/recipes.h"
#include "bramah/session_keeper.h"

namespace {

constexpr char kPath[] = "/ls/local/job";
constexpr absl::Duration kTick = absl::Milliseconds(10);

// As timing_of in protocol.py.
struct Timing {
  absl::Duration lease = absl::Seconds(2);
  absl::Duration lock_delay = absl::Seconds(1);
  absl::Duration step = absl::Milliseconds(1'200);
};

Timing TimingOf(const std::string& end) {
  return end == "cut-off" ? Timing{.lease = absl::Seconds(12), .lock_delay = absl::ZeroDuration(), .step = kTick} : Timing();
}

using CertainFor = std::function<absl::Duration()>;

// Returns the time of Python's time.monotonic.
absl::Duration Now() { return absl::FromChrono(std::chrono::steady_clock::now().time_since_epoch()); }

void AwaitFile(const char* name) {
  while (!std::filesystem::exists(name)) absl::SleepFor(kTick);
}

void Step(absl::Duration length, const CertainFor& certain_for) {
  const absl::Duration until = Now() + length;
  if (certain_for() <= length) return absl::SleepFor(kTick);
  for (absl::Duration now = Now(); now < until; now = Now()) {
    std::ofstream("work", std::ios::app) << std::fixed << std::setprecision(6) << absl::ToDoubleSeconds(now) << "\n";
    absl::SleepFor(kTick);
  }
}

// Works until the lock is lost, or until the job ends by itself. `close` is what another thread does for the end "close".
// Returns true if the job has finished.
bool Work(const std::string& end, const CertainFor& certain_for, const std::function<void()>& close) {
  std::jthread closer;
  if (end == "close") {
    closer = std::jthread([&close] {
      AwaitFile("end");
      close();
    });
  }
  const auto finished = [&end] { return (end == "return" || end == "exception") && std::filesystem::exists("end"); };
  while (certain_for() > absl::ZeroDuration() && !finished()) Step(TimingOf(end).step, certain_for);
  std::ofstream("left").flush();
  return finished();
}

void HoldWithSession(const std::string& end) {
  bramah::Session session = bramah::Session::Open({.lease = TimingOf(end).lease}).value();
  try {
    bramah::Lock lock = bramah::Lead(session, kPath, "address", {.lock_delay = TimingOf(end).lock_delay}).value();
    const auto close = [&] {
      lock.Abandon();
      session.Close().IgnoreError();
    };
    const bool finished = Work(
        end, [&lock] { return lock.certain_for(); }, close);
    if (!finished) lock.Abandon();
    if (end == "exception") throw std::runtime_error("the job has failed");
  } catch (const std::runtime_error& error) {
    std::cerr << error.what() << "\n";
  }
  AwaitFile("over");
}

void HoldWithKeeper(const std::string& end) {
  std::optional<bramah::SessionKeeper> keeper = bramah::SessionKeeper::Start({.lease = TimingOf(end).lease}).value();
  std::promise<std::shared_ptr<bramah::Lock>> elected;
  bool has_led = false;
  const auto tell = [&](const bramah::Leadership& lock) {
    if (!lock.ok() || has_led) return;
    has_led = true;
    elected.set_value(*lock);
  };
  std::optional<bramah::Subscription> candidacy = keeper->Lead(kPath, "address", tell, {.lock_delay = TimingOf(end).lock_delay});
  const std::shared_ptr<bramah::Lock> lock = elected.get_future().get();
  const auto close = [&] {
    lock->Abandon();
    keeper.reset();
  };
  const bool finished = Work(
      end, [&lock] { return lock->certain_for(); }, close);
  if (finished) candidacy.reset();
  AwaitFile("over");
}

bramah_call* Must(bramah_call* call) {
  if (bramah_call_wait(call, BRAMAH_FOREVER) == BRAMAH_OK) return call;
  throw std::runtime_error(bramah_call_cause(call));
}

void HoldWithC(const std::string& end) {
  bramah_options options{};
  options.size = sizeof(options);
  options.lease = absl::ToInt64Nanoseconds(TimingOf(end).lease);
  bramah_lock_options delayed{};
  delayed.size = sizeof(delayed);
  delayed.lock_delay = absl::ToInt64Nanoseconds(TimingOf(end).lock_delay);
  bramah_call* const opened = Must(bramah_open(&options));
  bramah_call* const held = Must(bramah_lead(bramah_call_session(opened), kPath, "address", &delayed));
  bramah_lock* const lock = bramah_call_lock(held);
  const auto close = [&] {
    bramah_call_free(bramah_lock_abandon(lock));
    bramah_call_free(Must(bramah_close(bramah_call_session(opened))));
  };
  const bool finished = Work(
      end, [lock] { return absl::Nanoseconds(bramah_lock_certain_for(lock)); }, close);
  if (!finished) bramah_call_free(bramah_lock_abandon(lock));
  bramah_call_free(held);
  AwaitFile("over");
  bramah_call_free(opened);
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 3) throw std::invalid_argument("usage: native_holder INTERFACE END");
  const std::string interface = argv[1];
  if (interface == "cpp") HoldWithSession(argv[2]);
  if (interface == "cpp-keeper") HoldWithKeeper(argv[2]);
  if (interface == "c") HoldWithC(argv[2]);
  return EXIT_SUCCESS;
} catch (const std::exception& error) {
  std::cerr << "native_holder: " << error.what() << "\n";
  return EXIT_FAILURE;
}
