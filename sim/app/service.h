// Service: what the world needs of an application that is a process of a user's service (bramah/process.h), and the steps that
// such a process takes. Each thing that it does to the world belongs to one of them.
#ifndef BRAMAH_SIM_APP_SERVICE_H_
#define BRAMAH_SIM_APP_SERVICE_H_

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/files.h"

namespace bramah::sim {

struct ServiceInput {
  enum Kind : uint8_t {
    kStart,
    kMessage,   // `number` is the sender, and `text` the message.
    kTimer,     // The timer is the process's own, or one of the client library.
    kRequest,   // `number` is what the process is asked.
    kDisk,      // A batch of changes has ended. `text` lists them, or says which one has failed.
    kCallback,  // The client library has called the process, within a step of the client.
  };

  Kind kind = kStart;
  uint64_t number = 0;
  std::string text = {};
};

struct ServiceEffect {
  enum Kind : uint8_t { kSend, kDisk, kMark, kTell, kBroken };

  Kind kind = kTell;
  uint32_t to = 0;   // The receiver of a message: M of "cM".
  std::string text;  // The message, the change that is queued, the name of the mark, or the sentence.
};

struct ServiceStep {
  ServiceInput input;
  std::vector<ServiceEffect> effects;
};

class Service {
 public:
  // How a process reads its disk.
  struct Files {
    std::function<std::vector<FileInfo>()> list;
    std::function<std::string(FileId)> read;
  };

  // Call it before the process first starts.
  virtual void SetFiles(Files files) = 0;
  // Returns the input that Application::Woken(tag) would give to the process now, if any.
  virtual std::optional<ServiceInput> InputOfWake(uint32_t tag) const = 0;
  virtual bool IsRequest(uint32_t tag) const = 0;
  // Returns what the process has done since the last call.
  virtual std::vector<ServiceEffect> TakeEffects() = 0;
  virtual bool HasEffects() const = 0;

  // Returns the changes to carry out next, unless there are none or a batch is under way. EndBatch follows.
  virtual std::optional<std::vector<FileOp>> BeginBatch() = 0;
  // If the batch has failed, `what` names the operation.
  virtual void EndBatch(std::optional<DiskError> error, const std::string& what) = 0;
  // Returns a text such as "write log 512+40" for an operation of a batch.
  virtual std::string TextOf(const FileOp& op) const = 0;

  // What SimulatedProcess::State returns, and the sizes of the files by name.
  virtual std::map<std::string, std::string> State() const = 0;
  virtual std::map<std::string, uint64_t> FileSizes() const = 0;

 protected:
  ~Service() = default;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_APP_SERVICE_H_
