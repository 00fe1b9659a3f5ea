#include "cli/lock/holder.h"

#include <unistd.h>

#include <csignal>
#include <string>

namespace bramah::cli {
namespace {

std::vector<int> FatalSignalsAndSigpipe() {
  std::vector<int> numbers = FatalSignals();
  numbers.push_back(SIGPIPE);
  return numbers;
}

}  // namespace

std::vector<int> FatalSignals() {
  std::vector<int> numbers = {SIGHUP,  SIGINT,  SIGQUIT,   SIGUSR1, SIGUSR2, SIGALRM, SIGTERM,
                              SIGXCPU, SIGXFSZ, SIGVTALRM, SIGPROF, SIGIO,   SIGPWR,  SIGSTKFLT};
  for (int number = SIGRTMIN; number <= SIGRTMAX; ++number) numbers.push_back(number);
  return numbers;
}

Holder::Holder(Context context)
    : messages_(STDERR_FILENO),
      context_(std::move(context)),
      catcher_(*io_, FatalSignalsAndSigpipe(), [this](int number) { signals_.push_back(number); }) {
  context_.print_message = [this](const std::string& line) { messages_.Print(line); };
}

}  // namespace bramah::cli
