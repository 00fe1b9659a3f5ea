// Recording: all that the page of a run shows. Times are simulated real time, and processes are positions in `processes`.
#ifndef BRAMAH_SIM_RECORD_RECORDING_H_
#define BRAMAH_SIM_RECORD_RECORDING_H_

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "core/base/ids.h"
#include "sim/record/lanes.h"
#include "sim/run/run.h"
#include "sim/trace/trace.h"
#include "sim/world/observer.h"

namespace bramah::sim {

inline constexpr uint32_t kNoStep = UINT32_MAX;
// The heading of a page names an outage of this length, which is near the default lease of a session.
inline constexpr Duration kLongOutage = 10 * kSecond;

struct StoryLine {
  Time at = 0;
  std::string text;
  bool of_call = false;  // Recording::calls has what it says
};

// A period without a master.
struct Outage {
  Time from = 0;
  Time to = 0;

  Duration length() const { return to - from; }
  bool IsLong() const { return length() >= kLongOutage; }
};

// A period in which a client's lease ran and it believed that it held a lock.
struct RecordedBelief {
  ProcessId client = 0;
  std::string path;
  bool shared = false;
  uint32_t permit = 0;
  Position generation;
  Time from = 0;
  Time to = kNever;  // kNever: until the end of the run
};

// A call to the client library, or one that a service has put into its own history. Of the latter, `path` is the name of the
// object, and `kind` tells only a read from a write.
struct RecordedCall {
  ProcessId client = 0;
  CallId id;
  v1::CommandKind kind = v1::NONE;
  std::string path;
  Time from = 0;
  Time to = kNever;              // its response, or the crash of its client; kNever: neither happened
  std::optional<v1::Code> code;  // none: there was no response
  std::string outcome;           // in words
  bool of_service = false;
  std::string written = {};  // by a call of a service

  // "call 7 ACQUIRE"
  std::string Name() const;
};

// The log of a replica after a step.
struct LogSample {
  Time at = 0;
  uint64_t base = 0;  // the last entry of its snapshot
  uint64_t last = 0;
  uint64_t durable = 0;
  uint64_t commit = 0;
  uint64_t applied = 0;
  std::vector<std::pair<uint64_t, uint64_t>> terms;  // first index and term of the latest runs of entries
};

struct RecordedStep {
  Time at = 0;
  ProcessId process = 0;
  uint32_t input = 0;  // a position in Recording::inputs
};

// A step in which an assertion failed, or the program crashed or hung.
struct UnfinishedStep {
  Time at = 0;
  ProcessId process = 0;
  std::string input;  // its name
  uint32_t cause = kNoStep;
};

struct StepDetail {
  StepText text;
  uint32_t cause = kNoStep;           // the step that sent the message, set the timer or began the disk write
  std::optional<size_t> carried_out;  // a crash cut off the effects after so many
};

struct RecordedMessage {
  ProcessId from = 0;
  ProcessId to = 0;
  std::string kind;
  Time sent = 0;
  Time left = kNever;   // kNever: it never left its sender
  Time ended = kNever;  // when it met its fate; kNever: in flight at the end of the run
  MessageFate fate = MessageFate::kLeft;
};

// What a violation is about. Without one: the whole run, or what the items of a small plan led to.
struct Focus {
  Time cursor = 0;  // where the page opens
  Time from = 0;    // the period that it shows at first
  Time to = 0;
  std::vector<ProcessId> actors;
  std::string path;
  bool of_lock = false;            // the lock of `path` matters, not its data
  bool shows_calls = false;        // the actors' calls on `path` get lanes
  std::vector<size_t> calls;       // positions in Recording::calls of those that the checker names
  std::vector<StoryLine> reasons;  // what led to it, in order
};

struct Recording {
  RunResult result;
  Focus focus;
  bool small_plan = false;  // see IsSmall
  bool of_service = false;  // a user's service runs at the clients
  Outage outage;            // the longest
  std::vector<std::string> processes;
  std::map<ProcessId, std::string> regions;  // of the processes that are in one
  std::map<SessionId, ProcessId> sessions;  // with their clients
  Lanes lanes;
  std::vector<StoryLine> story;
  std::vector<RecordedBelief> beliefs;
  std::vector<RecordedCall> calls;
  std::map<ProcessId, std::vector<LogSample>> logs;
  std::vector<std::string> inputs;  // names
  std::vector<RecordedStep> steps;
  std::optional<UnfinishedStep> unfinished;  // it follows them
  // Details, messages and every change of a log exist only for some consecutive steps.
  uint32_t first_detailed = 0;
  uint32_t detailed_max = 0;
  std::vector<StepDetail> details;
  std::vector<RecordedMessage> messages;

  bool IsDetailed(size_t step) const { return step >= first_detailed && step - first_detailed < detailed_max; }
};

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_RECORD_RECORDING_H_
