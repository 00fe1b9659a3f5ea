// CPU time of this process for each kind of library call, against the cell of $BRAMAH_ENDPOINTS: in a session that has nothing
// else, and in one near the limits of docs/limits.md. usage: call_costs [LOCKS]
#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <deque>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/client.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"

namespace bramah {
namespace {

constexpr int kPipelined = 120;  // calls, or pairs of calls
constexpr int kQueuedAcquires = 250;
constexpr int kLocksMax = 9'000;
constexpr int kCostRounds = 15;
constexpr char kCostDirectory[] = "/ls/local/call-costs";

void Must(const absl::Status& status) {
  if (status.ok()) return;
  std::fprintf(stderr, "call_costs: %s\n", std::string(status.message()).c_str());
  std::_Exit(1);
}

template <class T>
T Must(absl::StatusOr<T> result) {
  Must(result.status());
  return *std::move(result);
}

// Begins `count` calls, and returns their results.
template <class Begin>
auto Pipeline(const Begin& begin, int count = kPipelined) {
  std::vector<decltype(begin(0))> calls;
  calls.reserve(count);
  for (int i = 0; i < count; ++i) calls.push_back(begin(i));
  std::deque<decltype(calls[0].Get())> results;
  // The last one first, so that this thread rarely wakes.
  for (; !calls.empty(); calls.pop_back()) results.push_front(calls.back().Get());
  return results;
}

template <class Begin>
void Succeed(const Begin& begin) {
  for (auto& result : Pipeline(begin)) Must(std::move(result));
}

// A session with its files and locks.
struct Subject {
  Subject(const std::string& name, int lock_count, bool cache)
      : prefix(absl::StrCat(kCostDirectory, "/", name)), session(Must(Session::Open({.cache = cache}))) {
    OpenOptions options{.create = Create::kIfMissing};
    options.change_acl = true;
    for (auto& file : Pipeline([&](int i) { return Handle::OpenAsync(session, Path("f", i), options); }))
      files.push_back(Must(std::move(file)));
    Succeed([&](int i) { return files[i].WriteAsync(std::string(100, 'x')); });
    gate.push_back(Must(session.Acquire(Path("gate", 0))));
    sequencer = Must(gate[0].Sequencer());
    Must(MakeDirectories(session, Path("d", 0)));
    while (acquired < lock_count) Acquire();
    for (int i = 0; lock_count > 0 && i < kQueuedAcquires; ++i)
      queued.push_back(session.AcquireAsync(Path("gate", 0), {.timeout = absl::InfiniteDuration()}));
    Must(session.GetStat(Path("gate", 0)));
  }

  std::string Path(const char* kind, int number) const { return absl::StrCat(prefix, kind, number); }
  void Acquire() {
    for (auto& lock : Pipeline([&](int) { return session.AcquireAsync(Path("l", acquired++), {.ephemeral = true}); }))
      locks.emplace_back(Must(std::move(lock))).WarnBefore(absl::Seconds(1), [] {});
  }

  std::string prefix;
  Session session;
  std::vector<Handle> files;
  std::vector<Lock> gate;  // which `queued` wait for
  std::string sequencer;   // of the gate
  std::deque<Lock> locks;
  std::vector<Pending<Lock>> queued;
  int acquired = 0;
};

struct CostCase {
  const char* name;
  std::function<void(Subject&)> run;
  int calls = kPipelined;
};

// Each `write` is followed by a read of its file.
template <class Write>
void WriteAndRead(Subject& s, const Write& write) {
  Succeed([&](int i) {
    write(i);
    return s.session.ReadAsync(s.Path("f", i));
  });
}

std::vector<CostCase> UncachedCases() {
  const auto each = [](auto call) { return [call](Subject& s) { Succeed([&](int i) { return call(s, i); }); }; };
  const auto release = [](Subject& s) {
    Succeed([&](int i) { return s.locks[i].ReleaseAsync(); });
    s.locks.erase(s.locks.begin(), s.locks.begin() + kPipelined);
    Must(s.session.GetStat(kCostDirectory));  // waits for the closes
  };
  const auto watch = [](Subject& s) {
    Succeed([&](int i) {
      return Handle::OpenAsync(s.session, s.Path("f", i), {.events = kLockRequested, .on_event = [](Event) {}});
    });
    Must(s.session.GetStat(kCostDirectory));
  };
  return {
      {"Read", each([](Subject& s, int i) { return s.session.ReadAsync(s.Path("f", i)); })},
      {"GetStat", each([](Subject& s, int i) { return s.session.GetStatAsync(s.Path("f", i)); })},
      {"Write", each([](Subject& s, int i) { return s.session.WriteAsync(s.Path("n", i), "1"); })},
      {"Add", each([](Subject& s, int i) { return s.session.AddAsync(s.Path("n", i), 1); })},
      {"Remove", each([](Subject& s, int i) { return s.session.RemoveAsync(s.Path("n", i)); })},
      {"List", each([](Subject& s, int) { return s.session.ListAsync(s.Path("d", 0)); })},
      {"ListLocks", each([](Subject& s, int) { return s.session.ListLocksAsync(s.Path("d", 0)); })},
      {"Check", each([](Subject& s, int) { return s.session.CheckAsync(s.sequencer); })},
      {"Lock::Sequencer", each([](Subject& s, int) { return s.gate[0].SequencerAsync(); })},
      {"Handle::GetStat", each([](Subject& s, int i) { return s.files[i].GetStatAsync(); })},
      {"Handle::SetAcl", each([](Subject& s, int i) { return s.files[i].SetAclAsync({.read = "everyone"}); })},
      {"Handle::Read", each([](Subject& s, int i) { return s.files[i].ReadAsync(); })},
      {"Handle::Write", each([](Subject& s, int i) { return s.files[i].WriteAsync("1"); })},
      {"Handle::Add", each([](Subject& s, int i) { return s.files[i].AddAsync(1); })},
      {"Batch", each([](Subject& s, int i) { return Batch().Add(s.files[i], 1).CommitAsync(s.session); })},
      {"Batch, behind others", each([](Subject& s, int i) { return Batch().Add(s.files[i / 4], 1).CommitAsync(s.session); })},
      {"Write, then Read", [](Subject& s) { WriteAndRead(s, [&](int i) { s.session.WriteAsync(s.Path("f", i), "1"); }); }},
      {"Handle::Write, then Read", [](Subject& s) { WriteAndRead(s, [&](int i) { s.files[i].WriteAsync("1"); }); }},
      {"Open with events, Close", watch},
      {"Acquire, WarnBefore", [](Subject& s) { s.Acquire(); }},
      {"Release the oldest lock", release},
  };
}

std::vector<CostCase> CachedCases() {
  static constexpr int kReads = 5'000;
  const auto by_path = [](Subject& s) {
    const std::string path = s.Path("f", 0);
    for (int i = 0; i < kReads; ++i) Must(s.session.Read(path));
  };
  const auto by_handle = [](Subject& s) {
    for (int i = 0; i < kReads; ++i) Must(s.files[0].Read());
  };
  return {{"blocking cached Read", by_path, kReads}, {"blocking cached Handle::Read", by_handle, kReads}};
}

// Prints the median of the rounds, in which the two sessions take turns.
void PrintCosts(const std::vector<CostCase>& cases, int locks, bool cache) {
  Subject subjects[] = {{"plain-", 0, cache}, {"full-", locks, cache}};
  std::vector<std::vector<double>> costs(2 * cases.size());
  for (int round = 0; round < kCostRounds; ++round) {
    for (size_t i = 0; i < costs.size(); ++i) {
      const CostCase& measured = cases[i / 2];
      const std::clock_t before = std::clock();
      measured.run(subjects[i % 2]);
      costs[i].push_back(1e6 * static_cast<double>(std::clock() - before) / CLOCKS_PER_SEC / measured.calls);
    }
  }
  for (std::vector<double>& rounds : costs) std::sort(rounds.begin(), rounds.end());
  for (size_t i = 0; i < cases.size(); ++i) {
    const double plain = costs[2 * i][kCostRounds / 2];
    const double full = costs[2 * i + 1][kCostRounds / 2];
    std::printf("%-30s %10.2f %10.2f %7.1f\n", cases[i].name, plain, full, full / plain);
  }
  std::fflush(stdout);
  for (Subject& subject : subjects) Must(subject.session.Close());
}

}  // namespace
}  // namespace bramah

int main(int argc, char** argv) {
  int locks = bramah::kLocksMax;
  if (argc > 2 || (argc == 2 && !absl::SimpleAtoi(argv[1], &locks)) || locks < 1 || locks > bramah::kLocksMax) {
    std::fprintf(stderr, "usage: call_costs [LOCKS], from 1 to %d\n", bramah::kLocksMax);
    return 64;
  }
  bramah::Session session = bramah::Must(bramah::Session::Open());
  bramah::Must(bramah::MakeDirectories(session, bramah::kCostDirectory));
  std::printf("%-30s %10s %10s %7s\n", "CPU MICROSECONDS PER CALL", "PLAIN", "FULL", "RATIO");
  bramah::PrintCosts(bramah::UncachedCases(), locks, /*cache=*/false);
  bramah::PrintCosts(bramah::CachedCases(), locks, /*cache=*/true);
  bramah::Must(bramah::RemoveTree(session, bramah::kCostDirectory));
}
