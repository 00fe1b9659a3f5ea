// The longest step of a replica during events that concern many sessions, locks or watches at once. A master that is silent for
// an election timeout is deposed. Each event is measured at two sizes, which shows whether its longest step grows with it.
#include <benchmark/benchmark.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "core/base/check.h"
#include "core/zk/testing/jute_fields.h"
#include "tools/core_bench/lone_cell.h"
#include "tools/core_bench/meter.h"

namespace bramah::bench {
namespace {

constexpr Duration kStepsLease = 12 * kSecond;

// Prepares `cell` for an event of this size, and returns the event.
using Scenario = std::function<void()> (*)(LoneCell& cell, int64_t size);

v1::Command CallOf(v1::CommandKind kind, uint64_t handle = 1) {
  v1::Command command;
  command.set_kind(kind);
  command.set_handle(handle);
  return command;
}

v1::Command OpeningOf(const std::string& path, uint32_t flags, uint32_t events = 0, uint64_t handle = 1) {
  v1::Command open = CallOf(v1::OPEN, handle);
  open.set_path(path);
  open.set_open_flags(flags);
  open.set_events(events);
  return open;
}

v1::Command AcquisitionOf(v1::LockMode mode, uint64_t handle = 1) {
  v1::Command acquire = CallOf(v1::ACQUIRE, handle);
  acquire.set_mode(mode);
  acquire.set_try_only(true);
  return acquire;
}

// Returns the number of the last client.
size_t AddOpeners(LoneCell& cell, int64_t count, const v1::Command& open) {
  for (int64_t i = 0; i < count; ++i) cell.Call(cell.AddClient(/*caches=*/false), open);
  return cell.clients().size() - 1;
}

// The master holds a KeepAlive of each session, and no client sends another.
void AddSilentSessions(LoneCell& cell, int64_t count) {
  for (int64_t i = 0; i < count; ++i) cell.AddClient(/*caches=*/false);
  cell.AdvanceTo(cell.now() + kSecond);
  for (LoneCell::Client& client : cell.clients()) client.dead = true;
}

std::function<void()> UntilSessions(LoneCell& cell, size_t left) {
  return [&cell, left] {
    cell.AdvanceUntil([&] { return cell.view().cell->session_count() == left; });
    cell.AdvanceTo(cell.now() + kSecond);
  };
}

std::function<void()> UntilAnswered(LoneCell& cell, size_t client, const v1::Command& command) {
  cell.AdvanceTo(cell.now() + kSecond);
  return [&cell, client, command] {
    const uint64_t replies = cell.replies();
    cell.Send(client, command);
    cell.AdvanceUntil([&] { return cell.replies() > replies; });
    BRAMAH_CHECK(cell.reply().outcome().code() == v1::OK);
    cell.AdvanceTo(cell.now() + kSecond);
  };
}

// A leader that doubts its clock steps down.
std::function<void()> SteppingDown(LoneCell& cell) {
  return [&cell] {
    cell.Step(ClockRate{false});
    BRAMAH_CHECK(cell.view().phase == replica::Phase::kNone);
    cell.AdvanceTo(cell.now() + 10 * kSecond);
  };
}

// Opens a ZooKeeper session, which makes `count` requests.
ConnId AddZkSession(LoneCell& cell, int64_t count, const std::function<zk::Fields(const std::string& path)>& request) {
  const ConnId client = cell.AddGuest(cell.ClientHello(), /*zookeeper=*/true);
  cell.SendBytes(client, zk::HandshakeFrame(0, "", 40'000));
  for (int64_t i = 0; i < count; ++i) {
    cell.SendBytes(client, zk::Framed(1, request("/" + std::to_string(client.value()) + "-" + std::to_string(i))));
    cell.AdvanceTo(cell.now() + 10 * kMicrosecond);
  }
  return client;
}

// Ten ZooKeeper sessions create `size` ephemeral znodes each.
std::vector<ConnId> AddEphemerals(LoneCell& cell, int64_t size) {
  const auto create = [](const std::string& path) { return zk::Jute(zk::OpCode::kCreate, path, "data", zk::OpenAcl(), 1); };
  std::vector<ConnId> clients(10);
  for (ConnId& client : clients) client = AddZkSession(cell, size, create);
  BRAMAH_CHECK(static_cast<int64_t>(cell.view().cell->zookeeper()->tree().nodes().size()) > 9 * size);
  return clients;
}

// Ten times as many sessions watch their directory.
std::function<void()> MembersExpire(LoneCell& cell, int64_t size) {
  const size_t watchers =
      1 + AddOpeners(cell, 10 * size, OpeningOf("/group", v1::OPEN_MAY_CREATE | v1::OPEN_DIRECTORY, v1::EVENT_CHILDREN));
  for (int64_t i = 0; i < size; ++i) {
    const v1::Command join = OpeningOf("/group/" + std::to_string(i), v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | v1::OPEN_EPHEMERAL);
    cell.clients()[AddOpeners(cell, 1, join)].dead = true;
  }
  cell.AdvanceTo(cell.now() + kSecond);
  return UntilSessions(cell, watchers);
}

std::function<void()> SessionsExpire(LoneCell& cell, int64_t size) {
  for (int64_t i = 0; i < size; ++i) cell.clients()[cell.AddClient(/*caches=*/false)].dead = true;
  return UntilSessions(cell, 0);
}

std::function<void()> SessionWithLocksEnds(LoneCell& cell, int64_t size) {
  const size_t holder = cell.AddClient(/*caches=*/false);
  for (uint64_t handle = 1; handle <= static_cast<uint64_t>(size); ++handle) {
    const uint32_t flags = v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | v1::OPEN_EPHEMERAL;
    cell.Call(holder, OpeningOf("/lock-" + std::to_string(handle), flags, 0, handle));
    cell.Call(holder, AcquisitionOf(v1::EXCLUSIVE, handle));
  }
  cell.clients()[holder].dead = true;
  return UntilSessions(cell, 0);
}

std::function<void()> SharedLockIsDeleted(LoneCell& cell, int64_t size) {
  const v1::Command open = OpeningOf("/shared", v1::OPEN_WRITE | v1::OPEN_MAY_CREATE, v1::EVENT_HANDLE_INVALID);
  for (int64_t i = 0; i < size; ++i) cell.Call(AddOpeners(cell, 1, open), AcquisitionOf(v1::SHARED));
  return UntilAnswered(cell, AddOpeners(cell, 1, open), CallOf(v1::DELETE));
}

std::function<void()> WatchedFileIsWritten(LoneCell& cell, int64_t size) {
  const size_t writer = AddOpeners(cell, size + 1, OpeningOf("/file", v1::OPEN_WRITE | v1::OPEN_MAY_CREATE, v1::EVENT_CONTENTS));
  return UntilAnswered(cell, writer, CallOf(v1::SET_CONTENTS));
}

std::function<void()> StepDownWithSessions(LoneCell& cell, int64_t size) {
  AddSilentSessions(cell, size);
  return SteppingDown(cell);
}

std::function<void()> TakeoverOfSessions(LoneCell& cell, int64_t size) {
  StepDownWithSessions(cell, size)();
  return [&cell] {
    cell.Step(ClockRate{true});
    cell.AdvanceUntil([&] { return cell.view().phase == replica::Phase::kServing; });
  };
}

std::function<void()> ProxyIsLost(LoneCell& cell, int64_t size) {
  v1::Hello hello = cell.ClientHello();
  hello.set_proxy("proxy");
  const ConnId proxy = cell.AddGuest(hello, /*zookeeper=*/false);
  const auto send = [&](const v1::Relay& relay) { cell.Step(Deliver{proxy, Message{MessageKind::kRelay, &relay}}); };
  v1::Relay renewal;
  renewal.mutable_renewal();
  send(renewal);
  for (uint64_t channel = 1; channel <= static_cast<uint64_t>(size); ++channel) {
    v1::Relay creation;
    creation.set_channel(channel);
    *creation.mutable_open() = cell.ClientHello();
    creation.mutable_create_session()->set_nonce_high(channel);
    send(creation);
  }
  uint64_t channel = 0;
  for (const SessionId session : cell.view().cell->Sessions()) {
    v1::Relay parking;
    parking.set_channel(++channel);
    parking.mutable_keep_alive()->set_session(session.value());
    parking.mutable_keep_alive()->set_epoch(cell.view().epoch.value());
    parking.mutable_keep_alive()->set_nonce(1);
    parking.mutable_keep_alive()->set_park(true);
    send(parking);
  }
  BRAMAH_CHECK(channel == static_cast<uint64_t>(size));
  return [&cell, proxy] {
    cell.Step(ConnDown{proxy, CloseReason::kPeerClosed});
    cell.AdvanceTo(cell.now() + kSecond);
  };
}

// Each of 100 ZooKeeper sessions watches `size` paths.
std::function<void()> StepDownWithWatches(LoneCell& cell, int64_t size) {
  const auto watch = [](const std::string& path) { return zk::Jute(zk::OpCode::kExists, path, true); };
  for (int i = 0; i < 100; ++i) AddZkSession(cell, size, watch);
  BRAMAH_CHECK(cell.Status().zookeeper().watches() == 100 * static_cast<uint64_t>(size));
  return SteppingDown(cell);
}

std::function<void()> EphemeralsClose(LoneCell& cell, int64_t size) {
  return [&cell, clients = AddEphemerals(cell, size)] {
    cell.HoldDisk(true);  // The ten entries then commit together.
    for (const ConnId client : clients) cell.SendBytes(client, zk::Framed(1, zk::OpCode::kCloseSession));
    cell.HoldDisk(false);
    cell.AdvanceTo(cell.now() + kSecond);
    BRAMAH_CHECK(cell.view().cell->zookeeper()->tree().nodes().size() < 10);
  };
}

void LongestStep(benchmark::State& state, Scenario prepare) {
  LoneCell cell(kStepsLease, /*frames=*/false);
  cell.AdvanceTo(cell.now() + kSecond);
  const std::function<void()> event = prepare(cell, state.range(0));
  for (auto unused : state) {
    (void)unused;
    StepMeter meter;
    cell.WatchSteps(std::ref(meter));
    event();
    cell.WatchSteps(nullptr);
    state.SetIterationTime(meter.longest);
    state.counters["all_steps_ms"] = meter.sum * 1e3;
  }
}

// A follower loads a leader's snapshot in one step.
void LongestStepOfInstallation(benchmark::State& state) {
  LoneCell leader(kStepsLease, /*frames=*/false);
  leader.AdvanceTo(leader.now() + kSecond);
  AddEphemerals(leader, state.range(0) / 10);
  std::string bytes;
  leader.view().cell->Save(&bytes);
  const cell::Limits limits;
  for (auto unused : state) {
    (void)unused;
    cell::Cell follower(&limits, /*incarnation=*/1);
    const Stopwatch watch;
    BRAMAH_CHECK(follower.Load(bytes));
    state.SetIterationTime(watch.seconds());
  }
}

// The smallest size only shows that the benchmark runs.
template <int64_t kLargest>
void UpTo(benchmark::internal::Benchmark* benchmark) {
  benchmark->ArgName("size")->Arg(10)->Arg(kLargest / 10)->Arg(kLargest);
  benchmark->Iterations(1)->UseManualTime()->Unit(benchmark::kMillisecond);
}

BENCHMARK_CAPTURE(LongestStep, members_expire, MembersExpire)->Apply(UpTo<1'000>);
BENCHMARK_CAPTURE(LongestStep, sessions_expire, SessionsExpire)->Apply(UpTo<100'000>);
BENCHMARK_CAPTURE(LongestStep, session_with_locks_ends, SessionWithLocksEnds)->Apply(UpTo<10'000>);
BENCHMARK_CAPTURE(LongestStep, shared_lock_is_deleted, SharedLockIsDeleted)->Apply(UpTo<10'000>);
BENCHMARK_CAPTURE(LongestStep, watched_file_is_written, WatchedFileIsWritten)->Apply(UpTo<10'000>);
BENCHMARK_CAPTURE(LongestStep, step_down_with_sessions, StepDownWithSessions)->Apply(UpTo<100'000>);
BENCHMARK_CAPTURE(LongestStep, takeover_of_sessions, TakeoverOfSessions)->Apply(UpTo<100'000>);
BENCHMARK_CAPTURE(LongestStep, proxy_is_lost, ProxyIsLost)->Apply(UpTo<40'000>);
BENCHMARK_CAPTURE(LongestStep, step_down_with_watches, StepDownWithWatches)->Apply(UpTo<10'000>);
BENCHMARK_CAPTURE(LongestStep, ephemerals_close, EphemeralsClose)->Apply(UpTo<10'000>);
BENCHMARK(LongestStepOfInstallation)->Apply(UpTo<100'000>);

}  // namespace
}  // namespace bramah::bench
