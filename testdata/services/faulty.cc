// A simulated service whose process ends the program five seconds into every run: by a crash, or by a hang if $FAULT is "hang".
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <memory>
#include <string_view>

#include "bramah/simulation.h"

int main(int argc, char** argv) {
  const auto start = [](bramah::SimulatedHost& host) {
    host.After(absl::Seconds(5), [] {
      const char* const fault = std::getenv("FAULT");
      while (fault != nullptr && std::string_view(fault) == "hang") pause();
      std::raise(SIGSEGV);
    });
    return std::make_unique<bramah::SimulatedProcess>();
  };
  return bramah::Simulate(argc, argv, {.processes = 1, .start = start});
}
