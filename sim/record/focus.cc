#include "sim/record/focus.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "sim/trace/subjects.h"

namespace bramah::sim {
namespace {

// So many of the latest lines of each kind explain a violation. Each has its own share, so that elections do not crowd out the
// rest.
constexpr size_t kFaultReasonsMax = 4;
constexpr size_t kLockReasonsMax = 5;
constexpr size_t kCallReasonsMax = 6;
constexpr size_t kOtherReasonsMax = 3;
constexpr size_t kStepReasonsMax = 4;

void AddActor(ProcessId process, Focus& focus) {
  if (std::find(focus.actors.begin(), focus.actors.end(), process) == focus.actors.end()) focus.actors.push_back(process);
}

void FindActors(const Recording& recording, const Subjects& subjects, Focus& focus) {
  for (const std::string& name : subjects.processes) {
    const auto found = std::find(recording.processes.begin(), recording.processes.end(), name);
    if (found != recording.processes.end()) AddActor(static_cast<ProcessId>(found - recording.processes.begin()), focus);
  }
  constexpr uint64_t kCounterBits = (uint64_t{1} << 48) - 1;  // some messages leave out the incarnation
  for (const uint64_t named : subjects.sessions) {
    for (const auto& [session, client] : recording.sessions) {
      if (session.value() == named || (session.value() & kCounterBits) == named) AddActor(client, focus);
    }
  }
}

// A service's own message may name nothing. The lock that changed hands last is the best guess then.
void GuessLock(const Recording& recording, Focus& focus) {
  for (auto belief = recording.beliefs.rbegin(); belief != recording.beliefs.rend() && focus.actors.size() < 2; ++belief) {
    if (focus.path.empty()) focus.path = belief->path;
    if (belief->path == focus.path) AddActor(belief->client, focus);
  }
}

// A client that restarts numbers its calls anew, so the latest call that fits is taken.
void FindCalls(const Recording& recording, const Subjects& subjects, Focus& focus) {
  for (const auto& [client, number] : subjects.calls) {
    for (size_t i = recording.calls.size(); i-- > 0;) {
      const RecordedCall& call = recording.calls[i];
      if (call.id.value() != number || recording.processes[call.client] != client) continue;
      const bool lists_it = call.kind == v1::READ_DIR || call.kind == v1::READ_DIR_AT || call.kind == v1::BATCH;
      if (!focus.path.empty() && !call.path.empty() && call.path != focus.path && !lists_it) continue;
      focus.calls.push_back(i);
      if (focus.path.empty()) focus.path = call.path;
      break;
    }
  }
}

// The latest calls on the path. Their clients become actors.
void AddCallReasons(const Recording& recording, Focus& focus) {
  size_t left = kCallReasonsMax;
  for (auto call = recording.calls.rbegin(); call != recording.calls.rend() && left > 0; ++call) {
    if (call->path != focus.path || call->from > focus.cursor) continue;
    const bool returned = call->code.has_value() && call->to <= focus.cursor;
    const std::string what = absl::StrCat(recording.processes[call->client], " call ", call->id.value(), " ",
                                          v1::CommandKind_Name(call->kind), " ", call->path);
    focus.reasons.push_back({returned ? call->to : call->from, what + (returned ? " returns " + call->outcome : " begins")});
    AddActor(call->client, focus);
    --left;
  }
}

enum class Relevance : uint8_t { kNone, kFault, kLock, kOther };

Relevance RelevanceOf(const Recording& recording, const Focus& focus, const std::string& line) {
  constexpr std::array<std::string_view, 9> kRoutine = {"VIOLATION",           "found master",   "took a snapshot",
                                                        "voted for",           "fault ends",     " starts",
                                                        "changes the members", "opened session", "recovered: term 0"};
  if (std::any_of(kRoutine.begin(), kRoutine.end(), [&line](std::string_view words) { return line.find(words) != line.npos; })) {
    return Relevance::kNone;
  }
  const Subjects subjects = SubjectsOf(line);
  const auto is_named = [&](ProcessId actor) { return subjects.HasProcess(recording.processes[actor]); };
  const bool has_actor = focus.actors.empty() || std::any_of(focus.actors.begin(), focus.actors.end(), is_named);
  if (line.starts_with("fault: ")) return has_actor ? Relevance::kFault : Relevance::kNone;
  if (!subjects.paths.empty()) return has_actor && subjects.paths[0] == focus.path ? Relevance::kLock : Relevance::kNone;
  return has_actor || line.find("serves as master") != std::string::npos ? Relevance::kOther : Relevance::kNone;
}

void AddStoryReasons(const Recording& recording, Focus& focus) {
  size_t faults = kFaultReasonsMax;
  size_t locks = focus.shows_calls ? 0 : kLockReasonsMax;
  size_t others = kOtherReasonsMax + (focus.path.empty() ? kLockReasonsMax : 0);
  size_t needed = focus.reasons.size();  // the story of a path begins with a fault or with that path
  Time begin = focus.reasons.empty() ? kNever : focus.reasons.back().at;
  for (auto line = recording.story.rbegin(); line != recording.story.rend(); ++line) {
    const Relevance relevance = line->at > focus.cursor ? Relevance::kNone : RelevanceOf(recording, focus, line->text);
    size_t& left = relevance == Relevance::kFault ? faults : relevance == Relevance::kLock ? locks : others;
    if (relevance == Relevance::kNone || left == 0) continue;
    --left;
    focus.reasons.push_back(*line);
    if (relevance != Relevance::kOther) begin = std::min(begin, line->at);
    if (line->at >= begin || focus.path.empty()) needed = focus.reasons.size();
  }
  if (needed > 0) focus.reasons.resize(needed);
}

// The chain of causes of the last step, for a violation that no event explains.
void AddStepReasons(const Recording& recording, Focus& focus) {
  size_t step = recording.steps.size() - 1;
  for (size_t left = kStepReasonsMax; left > 0 && step < recording.steps.size() && recording.IsDetailed(step); --left) {
    const RecordedStep& taken = recording.steps[step];
    const uint32_t cause = recording.details[step - recording.first_detailed].cause;
    const bool is_message = cause != kNoStep && recording.steps[cause].process != taken.process;
    const std::string from = is_message ? " from " + recording.processes[recording.steps[cause].process] : "";
    focus.reasons.push_back(
        {taken.at, absl::StrCat(recording.processes[taken.process], " handles: ", recording.inputs[taken.input], from)});
    step = cause;
  }
}

}  // namespace

Focus FocusOf(const Recording& recording) {
  Focus focus;
  focus.cursor = focus.to = recording.result.simulated;
  if (recording.result.violations.empty()) return focus;
  const Violation& violation = recording.result.violations.front();
  const Subjects subjects = SubjectsOf(violation.message);
  if (!subjects.paths.empty()) focus.path = subjects.paths.front();
  FindActors(recording, subjects, focus);
  FindCalls(recording, subjects, focus);
  const bool is_of_service = violation.checker == "service.promise";
  if (is_of_service && focus.actors.empty()) GuessLock(recording, focus);
  focus.shows_calls = !focus.path.empty() && !is_of_service && !violation.checker.starts_with("lock.");

  // Histories are checked at the end of the run, long after the calls that contradict each other.
  const bool is_of_history = violation.checker == "history.linearizable" && !focus.calls.empty();
  focus.cursor = is_of_history ? 0 : violation.at;
  Time begin = violation.at;
  for (const size_t named : focus.calls) {
    const RecordedCall& call = recording.calls[named];
    begin = std::min(begin, call.from);
    if (is_of_history) focus.cursor = std::max(focus.cursor, call.to == kNever ? call.from : call.to);
  }
  if (focus.shows_calls) AddCallReasons(recording, focus);
  for (const StoryLine& call : focus.reasons) begin = std::min(begin, call.at);
  AddStoryReasons(recording, focus);
  if (focus.reasons.size() < 2 && !is_of_history) AddStepReasons(recording, focus);
  std::reverse(focus.reasons.begin(), focus.reasons.end());
  std::stable_sort(focus.reasons.begin(), focus.reasons.end(),
                   [](const StoryLine& a, const StoryLine& b) { return a.at < b.at; });

  if (!focus.shows_calls) begin = focus.reasons.empty() ? 0 : std::min(begin, focus.reasons.front().at);
  const Duration length = std::max(focus.cursor - begin, kMillisecond);
  focus.from = std::max<Time>(0, begin - length / 8);
  focus.to = focus.cursor + length / 3;
  return focus;
}

}  // namespace bramah::sim
