// Machine: a process of GIKV on this machine. Messages are UDP datagrams: whoever asks asks again until he is answered.
#ifndef GIKV_MACHINE_H_
#define GIKV_MACHINE_H_

#include <sys/types.h>

#include <array>
#include <asio.hpp>
#include <functional>
#include <random>
#include <string>
#include <vector>

#include "host.h"
#include "process.h"

namespace gikv {

// The variable by which --lease reaches the processes that are started.
inline constexpr const char* kLeaseVariable = "GIKV_LEASE";

// Starts another process of this program, which ends with the prompt that all of them come from. Returns its pid; 0: it did not
// start.
pid_t StartProgram(const std::vector<std::string>& arguments, int lifeline);
// Sends SIGKILL to a process of this program. False: it is none; the pid of a dead one may belong to anybody by now.
bool KillProgram(pid_t pid);

class Machine : public Host {
 public:
  Machine();
  // Returns when the process has nothing more to do, or Stop is called.
  void Run(Process& process);
  void Stop();
  // Ends when nothing can come from this file any more: whoever had the other end is gone.
  void EndWith(int lifeline);

  std::string address() const override;
  int pid() const override;
  std::optional<absl::Duration> lease() const override;
  absl::Duration Now() const override;
  uint64_t Random() override { return random_(); }
  void After(absl::Duration wait, std::function<void()> work) override;
  void Send(const std::string& address, std::string message) override;
  void Post(std::function<void()> work) override;
  void Tell(const std::string& what) override;
  void KeepRunning(int worker) override;
  void Exit() override { Stop(); }

 private:
  void Receive(Process& process);

  asio::io_context io_;
  asio::ip::udp::socket socket_;
  asio::posix::stream_descriptor lifeline_;
  std::array<char, 65536> datagram_{};
  std::mt19937_64 random_;
  std::vector<pid_t> stores_;
  int kept_ = 0;  // the worker that these belong to
};

}  // namespace gikv

#endif  // GIKV_MACHINE_H_
