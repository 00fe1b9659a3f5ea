// What the library costs, against the cell of $BRAMAH_ENDPOINTS: writes through it and through the client core alone, in turns;
// and reads by path and through a handle, in turns. usage: library_bench [ROUNDS [SECONDS]]
#include <algorithm>
#include <atomic>
#include <cstdio>
#include <cstdlib>
#include <functional>
#include <string>
#include <vector>

#include "absl/strings/str_split.h"
#include "bramah/client.h"
#include "bramah/handle.h"
#include "core/wire/wire.pb.h"
#include "net_real/base/clock.h"
#include "net_real/client.h"

namespace bramah {
namespace {

const std::string kContents(100, 'x');

// A file for each write that is under way: those of one handle go one after the other.
std::string PathOf(int file) { return "/library-bench-" + std::to_string(file); }

[[noreturn]] void Die(const std::string& why) {
  std::fprintf(stderr, "library_bench: %s\n", why.c_str());
  std::exit(1);
}

double Rate(uint64_t calls, Time began) { return static_cast<double>(calls) * kSecond / static_cast<double>(net_real::Now() - began); }

// Both keep so many writes under way for so long, and return how many were answered in a second.
double ByCore(const std::vector<std::string>& endpoints, int in_flight, Duration length) {
  net_real::ClientOptions options;
  options.endpoints = endpoints;
  net_real::RealClient client(std::move(options));
  v1::Command command;
  command.set_kind(v1::OPEN_SESSION);
  if (const v1::Code code = client.Call(command, 10 * kSecond).code(); code != v1::OK) Die("no session: " + v1::Code_Name(code));
  std::vector<v1::Command> writes(static_cast<size_t>(in_flight));
  for (int i = 0; i < in_flight; ++i) {
    command.set_kind(v1::OPEN);
    command.set_path(PathOf(i));
    command.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE);
    const v1::Outcome opened = client.Call(command, 10 * kSecond);
    if (opened.code() != v1::OK) Die("the cell does not open a file: " + v1::Code_Name(opened.code()));
    v1::Command& write = writes[static_cast<size_t>(i)];
    write.set_kind(v1::SET_CONTENTS);
    write.set_handle(opened.handle());
    write.set_contents(kContents);
  }
  const Time began = net_real::Now();
  uint64_t calls = 0;
  int under_way = in_flight;
  const std::function<void(const v1::Command&)> write = [&](const v1::Command& next) {
    client.Start(next, [&](const v1::Outcome& outcome) {
      if (outcome.code() != v1::OK) Die(v1::Code_Name(outcome.code()));
      ++calls;
      net_real::Now() - began < length ? write(next) : static_cast<void>(--under_way);
    });
  };
  for (const v1::Command& next : writes) write(next);
  client.RunUntil([&] { return under_way == 0; }, kNever);
  return Rate(calls, began);
}

// `call(session, file, path)` begins one call.
template <class Call>
double ByLibrary(const std::vector<std::string>& endpoints, int in_flight, Duration length, const Call& call) {
  absl::StatusOr<Session> session = Session::Open({.endpoints = endpoints});
  if (!session.ok()) Die(session.status().ToString());
  std::vector<Handle> files;
  std::vector<std::string> paths;
  for (int i = 0; i < in_flight; ++i) {
    paths.push_back("/ls/local" + PathOf(i));
    absl::StatusOr<Handle> file = Handle::Open(*session, paths.back(), {.create = Create::kIfMissing});
    if (!file.ok()) Die(file.status().ToString());
    files.push_back(*std::move(file));
  }
  const Time began = net_real::Now();
  std::atomic<uint64_t> calls = 0;
  std::atomic<int> under_way = in_flight;
  const std::function<void(size_t)> next = [&](size_t lane) {
    call(*session, files[lane], paths[lane]).Then([&, lane](const auto& result) {
      if (!result.ok()) Die(result.status().ToString());
      ++calls;
      if (net_real::Now() - began < length) return next(lane);
      --under_way;
      under_way.notify_one();
    });
  };
  for (size_t lane = 0; lane < files.size(); ++lane) next(lane);
  for (int left = under_way; left != 0; left = under_way) under_way.wait(left);
  return Rate(calls, began);
}

double Median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

// `first` and `second` measure with so many in flight. The last column is the second's share of the first.
void PrintInTurns(int rounds, const std::function<double(int)>& first, const std::function<double(int)>& second) {
  for (const int in_flight : {1, 256}) {
    std::vector<double> firsts;
    std::vector<double> seconds;
    for (int turn = 0; turn < 2 * rounds; ++turn) {
      const bool is_first = turn % 4 == 0 || turn % 4 == 3;  // neither is always the second
      is_first ? firsts.push_back(first(in_flight)) : seconds.push_back(second(in_flight));
    }
    std::printf("%-10d %15.0f %15.0f %7.1f%%\n", in_flight, Median(firsts), Median(seconds),
                100 * Median(seconds) / Median(firsts));
  }
}

void Compare(int rounds, Duration length) {
  const char* const named = std::getenv("BRAMAH_ENDPOINTS");
  if (named == nullptr) Die("no cell is named; set BRAMAH_ENDPOINTS as 'bramah cell up' prints it");
  const std::vector<std::string> endpoints = absl::StrSplit(named, ',');
  const auto by = [&](auto call) { return [&, call](int in_flight) { return ByLibrary(endpoints, in_flight, length, call); }; };
  std::printf("%-10s %15s %15s %8s\n", "IN FLIGHT", "CORE WRITES/S", "Handle::Write/S", "SHARE");
  PrintInTurns(
      rounds, [&](int in_flight) { return ByCore(endpoints, in_flight, length); },
      by([](Session&, Handle& file, const std::string&) { return file.WriteAsync(kContents); }));
  std::printf("%-10s %15s %15s %8s\n", "IN FLIGHT", "Handle::Read/S", "Session::Read/S", "SHARE");
  PrintInTurns(rounds, by([](Session&, Handle& file, const std::string&) { return file.ReadAsync(); }),
               by([](Session& session, Handle&, const std::string& path) { return session.ReadAsync(path); }));
}

}  // namespace
}  // namespace bramah

int main(int argc, char** argv) {
  const int rounds = argc > 1 ? std::atoi(argv[1]) : 5;
  const int seconds = argc > 2 ? std::atoi(argv[2]) : 2;
  if (rounds < 1 || seconds < 1) {
    std::fprintf(stderr, "usage: library_bench [ROUNDS [SECONDS]]\n");
    return 64;
  }
  bramah::Compare(rounds, seconds * bramah::kSecond);
}
