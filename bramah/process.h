// A process of your own service, written once for the simulator (bramah/simulation.h) and for real machines (RunProcess). It
// takes its time, randomness, messages and files from a host:
//
//   class Worker : public bramah::SimulatedProcess { ... };
//   absl::StatusOr<bramah::RunningProcess> running =
//       bramah::RunProcess({.number = 1, .listen = "127.0.0.1:7101", .directory = "data", .endpoint_of = EndpointOf},
//                          [](bramah::SimulatedHost& host) { return std::make_unique<Worker>(host); });
//
// All code of a process runs on one thread, the callbacks of the client library included, and only that thread may call the host
// and its disk. Blocking calls of the library fail there: use the Async calls.
#ifndef BRAMAH_BRAMAH_PROCESS_H_
#define BRAMAH_BRAMAH_PROCESS_H_

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/time/time.h"

namespace bramah {

// The files of a process, in one flat directory. Changes are queued, and carried out in order.
//
// A crash of the process loses the changes that are still queued, and may interrupt one write. What was carried out stays
// readable, but is durable only after a Sync. A power failure may lose any part of what is not durable: each change of a name,
// a truncation, the end of a file that has grown, and each sector of 512 bytes, which then has the contents of its last sync.
//
// A name has 1 to 255 bytes, no slash and no NUL, and is not "." or "..". Changing or syncing a file with another name, or one
// that does not exist, is reported as by SimulatedHost::Broken.
class ProcessDisk {
 public:
  virtual ~ProcessDisk() = default;
  // Returns the names of all files, sorted, as they are after the queued changes.
  virtual std::vector<std::string> List() = 0;
  // Returns a whole file at once, which is meant for the start. Errors: kNotFound; kInvalidArgument for a bad name;
  // kFailedPrecondition while a change or Sync of it is queued; kDataLoss if the disk cannot be read.
  virtual absl::StatusOr<std::string> Read(std::string_view name) = 0;
  // Removes any file of this name, and then creates an empty one.
  virtual void Create(std::string_view name) = 0;
  // Writes `bytes` at `offset`. A gap after the file's former end reads as zeros.
  virtual void Write(std::string_view name, uint64_t offset, std::string bytes) = 0;
  // Cuts the file off at `size`, or extends it with zeros.
  virtual void Truncate(std::string_view name, uint64_t size) = 0;
  // Replaces `to` atomically.
  virtual void Rename(std::string_view from, std::string_view to) = 0;
  // Removes the file, if it exists.
  virtual void Remove(std::string_view name) = 0;
  // Calls `done`, if not null, once the earlier changes of this file and all earlier changes of names are durable. Callbacks run
  // in the order of the calls. Syncs of a file that are queued with only its own writes between them are carried out as one, so
  // wait for `done` before a write that must not be durable earlier.
  //
  // The status is kResourceExhausted if the disk is full, and kDataLoss if it has failed. Nothing is written after such an error,
  // and every later Sync reports it: the process has to restart.
  virtual void Sync(std::string_view name, std::function<void(absl::Status)> done) = 0;
};

// The longest message of SimulatedHost::Send. A longer one is reported as by SimulatedHost::Broken.
inline constexpr size_t kMessageBytesMax = size_t{16} << 20;

// The environment of a process, simulated or real. It outlives the process.
class SimulatedHost {
 public:
  virtual ~SimulatedHost() = default;
  // Returns the number of this process, from 1.
  virtual int number() const = 0;
  // Returns the local clock, which has an arbitrary origin and its own rate.
  virtual absl::Duration Now() const = 0;
  // Runs `work` after `wait`, unless the process dies first.
  virtual void After(absl::Duration wait, std::function<void()> work) = 0;
  // Returns the next pseudo-random number. In the simulator, the seed determines the sequence.
  virtual uint64_t Random() = 0;
  // Sends a message to process `to`, which may be this one. It may be delayed, reordered, duplicated or lost. A real process
  // queues up to 64 MiB for each receiver, and as much for itself, and drops the excess.
  virtual void Send(int to, std::string message) = 0;
  // Adds a line to the run's timeline, or to the log of a real process.
  virtual void Tell(std::string what) = 0;
  // Reports that the service violated a guarantee. That ends a simulated run as a failure, and aborts a real process.
  virtual void Broken(std::string how) = 0;
  // Says that the process passes a point of interest, which SimulatedService::marks must list. A simulated fault can wait for it.
  // On a real machine it does nothing.
  virtual void Mark(std::string_view /*name*/) {}
  // Returns the files of this process, which it keeps across restarts. Null if a real process has no directory.
  virtual ProcessDisk* disk() { return nullptr; }
};

// One process of the service. It is created at every start and destroyed when the process dies. Its destructor cannot send or
// write, and no callback runs afterwards unless Pending::Via has given it an executor of its own.
class SimulatedProcess {
 public:
  virtual ~SimulatedProcess() = default;
  // Handles a message that process `from` sent with SimulatedHost::Send.
  virtual void Heard(int /*from*/, const std::string& /*message*/) {}

  // Only the simulator calls the functions below.

  // Handles a simulated user's request; `what` is a random number. Shrinking drops the requests that a failure does not need.
  virtual void Asked(uint64_t /*what*/) {}
  // Describes the process's unfinished work, or returns "" if there is none. At the end of a run all faults are lifted, and the
  // run continues until no process has any. It fails if that takes minutes of simulated time.
  virtual std::string Owes() const { return ""; }
  // Returns a few values that describe the process, such as its role, for `replay --state`, for the conditions of plans and for
  // the HTML report. It must change nothing.
  virtual std::map<std::string, std::string> State() const { return {}; }
};

// Where a real process runs.
struct ProcessOptions {
  int number = 0;                      // Its number in the service. 0: the port at which it listens.
  std::string listen = "127.0.0.1:0";  // HOST:PORT. With port 0 the system chooses one.
  // Holds the files of SimulatedHost::disk, for one process at a time. It is created if its parent exists. Empty: no disk.
  std::string directory = {};
  // A certificate directory from `bramah cert principal`, with which messages are encrypted and their senders authenticated.
  // Empty: $BRAMAH_TLS. Without either, `listen` must be a loopback address, unless `plaintext` is set.
  std::string tls_directory = {};
  // Returns HOST:PORT of the process with this number, or "" if there is none. It is called on the thread of the process whenever
  // a connection is needed. Null: the process sends no messages.
  std::function<std::string(int number)> endpoint_of = {};
  // With TLS, processes talk only to their own principal and to these.
  std::vector<std::string> other_principals = {};
  bool plaintext = false;  // Accepts that whoever reaches `listen` can read and forge messages.
  // Gets the lines of SimulatedHost::Tell, and those about lost messages. Null: they go to standard error.
  std::function<void(const std::string& line)> log = {};
};

class RealHost;

// A process that runs on a thread of its own. Any thread may call these functions.
class RunningProcess {
 public:
  RunningProcess(RunningProcess&&) noexcept;
  RunningProcess& operator=(RunningProcess&&) noexcept;
  // Calls Stop and Wait. REQUIRES: this is not the thread of the process.
  ~RunningProcess();

  int number() const;
  // Returns HOST:PORT at which the process listens.
  std::string endpoint() const;
  // Runs `work` on the thread of the process, unless it stops first.
  void Post(std::function<void()> work);
  // Begins to stop the process, and returns. The process is destroyed, and changes that are still queued for its disk are lost as
  // in a crash. Its sessions are then closed, which releases their locks. That waits up to two seconds for the cell.
  void Stop();
  // Returns when the process has stopped, and its port and directory are free. REQUIRES: as for the destructor.
  void Wait();

 private:
  friend class RealHost;
  explicit RunningProcess(std::unique_ptr<RealHost> host);
  std::unique_ptr<RealHost> host_;  // Null after a move.
};

// Starts a process on this machine, and returns once `start` has created it. `start` is the function of SimulatedService::start.
// Errors: kInvalidArgument for bad options; kFailedPrecondition if the port, the directory or the certificates cannot be used;
// kResourceExhausted for lack of threads or file descriptors.
absl::StatusOr<RunningProcess> RunProcess(ProcessOptions options,
                                          const std::function<std::unique_ptr<SimulatedProcess>(SimulatedHost& host)>& start);

}  // namespace bramah

#endif  // BRAMAH_BRAMAH_PROCESS_H_
