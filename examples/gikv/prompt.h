// Prompt: what a person at a terminal does with GIKV. All processes that it starts end with it.
#ifndef GIKV_PROMPT_H_
#define GIKV_PROMPT_H_

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cluster.h"
#include "gikv.pb.h"
#include "programs.h"
#include "user.h"

namespace gikv {

class Prompt {
 public:
  Prompt();
  // Does what a line says, and prints what came of it. False: that was the last one.
  bool Do(const std::string& line);

 private:
  struct Command;
  using Words = std::vector<std::string>;
  static const std::vector<Command>& Commands();

  Report Help(const Words& words);
  Report Begin(const Words& words);
  Report List(const Words& words);
  Report Add(const Words& words);
  Report Kill(const Words& words);
  Report ForgetWorker(const Words& words);
  Report Get(const Words& words);
  Report Put(const Words& words);
  Report Delete(const Words& words);
  Report Bench(const Words& words);

  // Lets the user ask about so many bytes of key and value, and waits for what he is told.
  absl::StatusOr<Record> Ask(size_t bytes, const std::function<void(User::Told)>& question);
  Report Write(const std::string& key, const std::optional<std::string>& value);
  // One line of `bench`.
  std::string Measure(bool writes, absl::Duration length);

  Cluster cluster_;
  User* user_ = nullptr;  // It is used only on the thread of the next.
  bramah::RunningProcess running_;
};

}  // namespace gikv

#endif  // GIKV_PROMPT_H_
