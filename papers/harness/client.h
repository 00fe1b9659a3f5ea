// Client: an application at a client of a simulated cell, written as coroutines.
#ifndef BRAMAH_PAPERS_HARNESS_CLIENT_H_
#define BRAMAH_PAPERS_HARNESS_CLIENT_H_

#include <coroutine>
#include <cstdint>
#include <exception>
#include <map>
#include <string>

#include "core/api/event.h"
#include "core/wire/wire.pb.h"
#include "sim/app/application.h"

namespace bramah::papers {

// The return type of a coroutine that awaits calls of a Client. It starts at once. If it is suspended when the client is
// destroyed, it is destroyed too.
struct Task {
  struct promise_type {
    static Task get_return_object() { return {}; }
    static std::suspend_never initial_suspend() noexcept { return {}; }
    static std::suspend_never final_suspend() noexcept { return {}; }
    static void return_void() {}
    [[noreturn]] static void unhandled_exception() { std::terminate(); }
  };
};

class Client : public sim::Application {
 public:
  // Must be awaited at once; yields the outcome of the call.
  struct Awaitable {
    Client* client;
    uint32_t slot;
    static bool await_ready() { return false; }
    void await_suspend(std::coroutine_handle<> task) const { client->waits_[slot].task = task; }
    v1::Outcome await_resume() const;
  };

  Client() : Application({}) {}
  ~Client() override;

  // Any call of core/client/client.h, and the usual ones.
  Awaitable Call(const v1::Command& command);
  Awaitable Call(v1::CommandKind kind, uint64_t handle = 0, const std::string& contents = {});
  Awaitable Open(const std::string& path, uint32_t flags = v1::OPEN_READ, const std::string& contents = {});
  Awaitable Acquire(uint64_t handle);
  Awaitable Sleep(Duration duration);

  // Whether the library tells the application that it holds a lock.
  bool BelievesInLock() const;
  // Sends a request to the simulator's server that checks fencing tokens.
  void SendToResource(const std::string& path, uint64_t token, const std::string& sequencer);

  // ---- for the simulator
  void Started() override {}
  void Stopped() override {}
  void Due(uint32_t /*operation*/) override {}
  void Woken(uint32_t tag) override { waits_.at(tag).task.resume(); }
  void Answered(CallId call, const v1::Outcome& outcome) override;
  const PendingCall& Issue(uint32_t slot) override { return waits_.at(slot).call; }

 private:
  struct Wait {
    PendingCall call;
    v1::Outcome outcome;
    std::coroutine_handle<> task;
  };
  std::map<uint32_t, Wait> waits_;  // by slot, which is also the id of the call
  uint32_t last_slot_ = 0;
};

}  // namespace bramah::papers

#endif  // BRAMAH_PAPERS_HARNESS_CLIENT_H_
