#include "machine.h"

#include <fcntl.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <memory>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"

namespace gikv {

pid_t StartProgram(const std::vector<std::string>& arguments, int lifeline) {
  std::vector<char*> words;
  for (const std::string& argument : arguments) words.push_back(const_cast<char*>(argument.c_str()));
  words.push_back(nullptr);
  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_adddup2(&actions, lifeline, STDIN_FILENO);
  pid_t pid = 0;
  const int failed = posix_spawn(&pid, "/proc/self/exe", &actions, nullptr, words.data(), environ);
  posix_spawn_file_actions_destroy(&actions);
  return failed == 0 ? pid : 0;
}

bool KillProgram(pid_t pid) {
  std::error_code gone;
  return std::filesystem::equivalent(absl::StrCat("/proc/", pid, "/exe"), "/proc/self/exe", gone) && kill(pid, SIGKILL) == 0;
}

Machine::Machine()
    : socket_(io_, asio::ip::udp::endpoint(asio::ip::address_v4::loopback(), 0)), lifeline_(io_), random_(std::random_device()()) {
  socket_.set_option(asio::socket_base::receive_buffer_size(4 << 20));  // what does not fit is lost, and asked again
}

void Machine::Run(Process& process) {
  Receive(process);
  process.Start();
  io_.run();
}

void Machine::Stop() { io_.stop(); }

void Machine::EndWith(int lifeline) {
  lifeline_.assign(lifeline);
  lifeline_.async_wait(asio::posix::stream_descriptor::wait_read, [this](const asio::error_code&) { Stop(); });
}

std::string Machine::address() const { return absl::StrCat("127.0.0.1:", socket_.local_endpoint().port()); }
int Machine::pid() const { return getpid(); }

std::optional<absl::Duration> Machine::lease() const {
  const char* const text = std::getenv(kLeaseVariable);
  absl::Duration lease;
  return text != nullptr && absl::ParseDuration(text, &lease) ? std::optional(lease) : std::nullopt;
}

absl::Duration Machine::Now() const { return absl::FromChrono(std::chrono::steady_clock::now().time_since_epoch()); }

void Machine::After(absl::Duration wait, std::function<void()> work) {
  const auto timer = std::make_shared<asio::steady_timer>(io_, absl::ToChronoNanoseconds(wait));
  timer->async_wait([timer, work = std::move(work)](const asio::error_code& error) {
    if (!error) work();
  });
}

void Machine::Send(const std::string& address, std::string message) {
  int port = 0;
  if (!absl::SimpleAtoi(address.substr(address.find(':') + 1), &port)) return;
  asio::error_code lost;  // like any datagram
  socket_.send_to(asio::buffer(message), {asio::ip::address_v4::loopback(), static_cast<uint16_t>(port)}, 0, lost);
}

void Machine::Post(std::function<void()> work) { asio::post(io_, std::move(work)); }

void Machine::Tell(const std::string& what) {
  static const bool wanted = std::getenv("GIKV_LOG") != nullptr;
  if (wanted) std::cerr << absl::StrCat(absl::FormatTime(absl::Now()), " ", address(), " ", what, "\n");
}

void Machine::Receive(Process& process) {
  socket_.async_receive(asio::buffer(datagram_), [this, &process](const asio::error_code& error, size_t size) {
    if (!error) process.Hear(std::string(datagram_.data(), size));
    Receive(process);
  });
}

// Those of a worker that was given up end by themselves when others have their records.
void Machine::KeepRunning(int worker) {
  if (std::exchange(kept_, worker) != worker) stores_.clear();
  while (waitpid(-1, nullptr, WNOHANG) > 0) {
  }
  std::erase_if(stores_, [](pid_t store) { return kill(store, 0) != 0; });
  while (std::ssize(stores_) < kStores) {
    const pid_t store = StartProgram({"gikv", "store", std::to_string(worker)}, STDIN_FILENO);
    if (store == 0) return;
    stores_.push_back(store);
  }
}

}  // namespace gikv
