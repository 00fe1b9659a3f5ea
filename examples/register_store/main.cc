// The store on a real machine. It takes the commands "put KEY VALUE" and "get KEY" on standard input, and answers each with a
// line.
#include <future>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "absl/strings/numbers.h"
#include "absl/strings/str_split.h"
#include "store.h"

namespace {

std::string Execute(const std::string& line, bramah::RunningProcess& running, register_store::Store* store) {
  const std::vector<std::string> words = absl::StrSplit(line, absl::ByAnyChar(" \t\r"), absl::SkipEmpty());
  const bool is_put = words.size() == 3 && words[0] == "put";
  if (!is_put && !(words.size() == 2 && words[0] == "get")) return "error: unknown command; write 'put KEY VALUE' or 'get KEY'";
  const auto answer = std::make_shared<std::promise<std::string>>();
  const auto done = [answer](const absl::StatusOr<std::string>& value) {
    answer->set_value(value.ok() ? "ok " + *value : "error: " + std::string(value.status().message()));
  };
  std::future<std::string> answered = answer->get_future();
  running.Post([=] { is_put ? store->Put(words[1], words[2], done) : store->Get(words[1], done); });
  return answered.get();
}

}  // namespace

int main(int argc, char** argv) {
  const std::vector<std::string> arguments(argv, argv + argc);
  int number = 0;
  if (argc != 3 + register_store::kProcesses || !absl::SimpleAtoi(arguments[1], &number) || number < 1 ||
      number > register_store::kProcesses) {
    std::cerr << "usage: register_store 1|2|3 DIRECTORY HOST:PORT HOST:PORT HOST:PORT\n";
    return 64;
  }
  const auto endpoint_of = [&arguments](int process) { return arguments[2 + static_cast<size_t>(process)]; };
  register_store::Store* store = nullptr;
  const auto start = [&store](bramah::SimulatedHost& host) {
    auto made = std::make_unique<register_store::Store>(host, bramah::Options{.lease = absl::Seconds(2)});
    store = made.get();
    return made;
  };
  absl::StatusOr<bramah::RunningProcess> running = bramah::RunProcess(
      {.number = number, .listen = endpoint_of(number), .directory = arguments[2], .endpoint_of = endpoint_of}, start);
  if (!running.ok()) {
    std::cerr << running.status().message() << "\n";
    return 1;
  }
  for (std::string line; std::getline(std::cin, line);) std::cout << Execute(line, *running, store) << "\n" << std::flush;
  return 0;
}
