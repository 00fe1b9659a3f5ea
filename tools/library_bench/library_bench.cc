// What the library costs: the same writes through it and through the client core alone, in turns, against the cell of
// $BRAMAH_ENDPOINTS. usage: library_bench [ROUNDS [SECONDS]]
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

double ByLibrary(const std::vector<std::string>& endpoints, int in_flight, Duration length) {
  absl::StatusOr<Session> session = Session::Open({.endpoints = endpoints});
  if (!session.ok()) Die(session.status().ToString());
  std::vector<Handle> files;
  for (int i = 0; i < in_flight; ++i) {
    absl::StatusOr<Handle> file = Handle::Open(*session, "/ls/local" + PathOf(i), {.create = Create::kIfMissing});
    if (!file.ok()) Die(file.status().ToString());
    files.push_back(*std::move(file));
  }
  const Time began = net_real::Now();
  uint64_t calls = 0;  // this and the next: on the library's thread, until all are answered
  std::atomic<int> under_way = in_flight;
  const std::function<void(Handle&)> write = [&](Handle& file) {
    file.WriteAsync(kContents).Then([&](const absl::StatusOr<uint64_t>& written) {
      if (!written.ok()) Die(written.status().ToString());
      ++calls;
      if (net_real::Now() - began < length) return write(file);
      --under_way;
      under_way.notify_one();
    });
  };
  for (Handle& file : files) write(file);
  for (int left = under_way; left != 0; left = under_way) under_way.wait(left);
  return Rate(calls, began);
}

double Median(std::vector<double> values) {
  std::sort(values.begin(), values.end());
  return values[values.size() / 2];
}

void Compare(int rounds, Duration length) {
  const char* const named = std::getenv("BRAMAH_ENDPOINTS");
  if (named == nullptr) Die("no cell is named; set BRAMAH_ENDPOINTS as 'bramah cell up' prints it");
  const std::vector<std::string> endpoints = absl::StrSplit(named, ',');
  std::printf("%-10s %12s %12s %12s\n", "IN FLIGHT", "CORE/S", "LIBRARY/S", "COST");
  for (const int in_flight : {1, 256}) {
    std::vector<double> core;
    std::vector<double> library;
    for (int turn = 0; turn < 2 * rounds; ++turn) {
      const bool by_core = turn % 4 == 0 || turn % 4 == 3;  // neither is always the second
      by_core ? core.push_back(ByCore(endpoints, in_flight, length)) : library.push_back(ByLibrary(endpoints, in_flight, length));
    }
    std::printf("%-10d %12.0f %12.0f %11.1f%%\n", in_flight, Median(core), Median(library), 100 * (1 - Median(library) / Median(core)));
  }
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
