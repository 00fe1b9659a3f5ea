// Wal: a write-ahead log of lines of text, in one file of a process's disk.
#ifndef REGISTER_STORE_WAL_H_
#define REGISTER_STORE_WAL_H_

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "bramah/process.h"

namespace register_store {

class Wal {
 public:
  explicit Wal(bramah::SimulatedHost& host) : host_(host), disk_(*host.disk()) {}

  // Returns the lines up to the first one that a crash has damaged. No later one was reported as durable.
  std::vector<std::string> Recover();
  // Replaces the log by `lines`. Call it once, after Recover and before Append.
  void Rewrite(const std::vector<std::string>& lines);
  // Calls `durable` once `line`, and every line before it, would survive a power failure.
  void Append(const std::string& line, std::function<void()> durable);

 private:
  void Write(const char* file, const std::string& records);

  bramah::SimulatedHost& host_;
  bramah::ProcessDisk& disk_;
  uint64_t end_ = 0;
};

}  // namespace register_store

#endif  // REGISTER_STORE_WAL_H_
