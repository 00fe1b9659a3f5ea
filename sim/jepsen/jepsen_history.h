// JepsenHistory: turns the calls of a run into operations on registers and mutexes, for an outside checker of linearizability.
// The history uses only what clients ask, hear and believe. sim/jepsen/format.md says what each call becomes.
#ifndef BRAMAH_SIM_JEPSEN_JEPSEN_HISTORY_H_
#define BRAMAH_SIM_JEPSEN_JEPSEN_HISTORY_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "sim/jepsen/edn.h"
#include "sim/world/observer.h"

namespace bramah::sim {

// Observes one run.
class JepsenHistory : public Observer {
 public:
  // Returns the history of the run, once that has ended.
  std::string Text() const;
  // Returns a sentence for each part of the run that the history had to leave out.
  std::vector<std::string> Omissions() const;

  void Attached(const World& world) override { world_ = &world; }
  void Ended(Time at) override;
  void Called(Time at, ProcessId process, const Call& call, std::string_view path) override;
  void Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) override;
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override;
  void ClockChanged(Time at, ProcessId process, const LocalClock& clock) override;
  void Crashed(Time at, ProcessId process, bool machine) override;
  void Restored(Time at, const cell::Cell& from) override;

 private:
  // The node of an open handle.
  struct OpenNode {
    std::string path;
    uint64_t instance = 0;
  };
  // A call without an answer.
  struct OpenCall {
    // The command. It and its parts have their full paths, also if they use a handle. The path of an unknown handle is empty.
    v1::Command command;
    JepsenMoment invoked;
    // For a RELEASE of a known hold: Hold::release.
    std::optional<size_t> release = std::nullopt;
  };
  // An exclusive lock that a client holds.
  struct Hold {
    uint64_t generation = 0;
    // The position in operations_ of the release that ends the hold. Until a RELEASE succeeds, that operation has an unknown
    // outcome, and is invoked at the last moment at which the client believed in the hold.
    size_t release = 0;
  };
  // A client process since its latest start.
  struct Caller {
    std::string name;
    std::map<uint64_t, OpenNode> handles;
    std::map<CallId, OpenCall> calls;
    std::map<uint64_t, Hold> holds;  // by handle
    Time lease_end = 0;              // In simulated real time. 0 unless the session is active.
  };
  // One version of the contents of a file.
  struct FileVersion {
    uint64_t instance = 0;
    uint64_t generation = 0;

    auto operator<=>(const FileVersion&) const = default;
  };

  // Advances now_ to a new moment at the time `at`, and returns it.
  JepsenMoment NextMoment(Time at);
  // Sets the path of `command` from its handle, if it has one.
  static void ResolvePath(const Caller& caller, v1::Command& command);
  // Adds the operations of a call that ends at now_. `outcome` is null if no answer will come.
  void Complete(Caller& caller, const OpenCall& call, const v1::Outcome* outcome);

  // The next three functions get an `operation` that has only its client, type, error and moments. They complete it and add it to
  // operations_, unless the call means nothing for a register or a mutex.
  void AddBatch(const Caller& caller, const v1::Command& batch, const v1::Outcome& outcome, const JepsenOperation& operation);
  void AddRegisterCall(const Caller& caller, const v1::Command& command, const v1::Outcome& outcome, JepsenOperation operation);
  void AddAcquire(Caller& caller, const v1::Command& command, const v1::Outcome& outcome, JepsenOperation operation);

  // Returns the value that a write or a removal with a generation expects, or "" if there is no generation or its value is
  // unknown.
  std::string ComparedValue(const v1::Command& command, uint64_t instance) const;
  // Ends the history of the register of `add` at its invocation, unless an earlier Add does.
  void NoteUnknownAdd(const JepsenOperation& add);
  // Notes until when `process` has believed in its holds. Then takes its present lease and holds from `node`, which is null if
  // the process is down.
  void UpdateHolds(Time at, ProcessId process, const Node* node);

  const World* world_ = nullptr;
  JepsenMoment now_ = {0, 0};
  std::map<ProcessId, Caller> callers_;
  std::vector<JepsenOperation> operations_;
  // The contents of the versions that answers have shown, as EDN.
  std::map<FileVersion, std::string> values_;
  // By key: the invocation of the first Add with an unknown outcome. What it wrote is not known, so the key's history ends there.
  std::map<std::string, JepsenMoment> unknown_adds_;
  // The first restore of the cell, at which the whole history ends. Its time is kNever if there was none.
  JepsenMoment restored_;
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_JEPSEN_JEPSEN_HISTORY_H_
