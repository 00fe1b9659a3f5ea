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
#include "bramah/session_keeper.h"

namespace {

constexpr char kPath[] = "/ls/local/job";
constexpr absl::Duration kLease = absl::Seconds(2);
constexpr absl::Duration kLockDelay = absl::Seconds(1);
constexpr absl::Duration kStep = absl::Milliseconds(1'200);
constexpr absl::Duration kTick = absl::Milliseconds(10);

using CertainFor = std::function<absl::Duration()>;

// Returns the time of Python's time.monotonic.
absl::Duration Now() { return absl::FromChrono(std::chrono::steady_clock::now().time_since_epoch()); }

void AwaitFile(const char* name) {
  while (!std::filesystem::exists(name)) absl::SleepFor(kTick);
}

void Step(const CertainFor& certain_for) {
  const absl::Duration until = Now() + kStep;
  if (certain_for() <= kStep) return absl::SleepFor(kTick);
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
  while (certain_for() > absl::ZeroDuration() && !finished()) Step(certain_for);
  std::ofstream("left").flush();
  return finished();
}

void HoldWithSession(const std::string& end) {
  bramah::Session session = bramah::Session::Open({.lease = kLease}).value();
  try {
    bramah::Lock lock = session.Acquire(kPath, {.lock_delay = kLockDelay}).value();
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
  std::optional<bramah::SessionKeeper> keeper = bramah::SessionKeeper::Start({.lease = kLease}).value();
  std::promise<std::shared_ptr<bramah::Lock>> elected;
  bool has_led = false;
  const auto tell = [&](const bramah::Leadership& lock) {
    if (!lock.ok() || has_led) return;
    has_led = true;
    elected.set_value(*lock);
  };
  std::optional<bramah::Subscription> candidacy = keeper->Lead(kPath, "address", tell, {.lock_delay = kLockDelay});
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
  options.lease = absl::ToInt64Nanoseconds(kLease);
  bramah_lock_options delayed{};
  delayed.size = sizeof(delayed);
  delayed.lock_delay = absl::ToInt64Nanoseconds(kLockDelay);
  bramah_call* const opened = Must(bramah_open(&options));
  bramah_call* const held = Must(bramah_acquire(bramah_call_session(opened), kPath, &delayed));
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
