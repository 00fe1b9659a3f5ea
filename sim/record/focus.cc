#include "sim/record/focus.h"

#include <algorithm>
#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/trace/event_text.h"
#include "sim/trace/plan_narrator.h"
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
// Up to so many notable lines, the story of a small plan is told in full.
constexpr size_t kWholeStoryMax = 40;

void AddActor(ProcessId process, Focus& focus) {
  if (std::find(focus.actors.begin(), focus.actors.end(), process) == focus.actors.end()) focus.actors.push_back(process);
}

// What the checker supplies comes first. The names in the message follow: they are all that a service or a history supplies.
Subjects SubjectsOfViolation(const Violation& violation) {
  Subjects subjects = SubjectsOf(violation.message);
  std::vector<Subject> parties = violation.subjects;
  for (const Witness& witness : violation.witnesses) {
    parties.push_back(witness.who);
    if (!witness.path.empty()) subjects.paths.insert(subjects.paths.begin(), witness.path);
  }
  for (auto party = parties.rbegin(); party != parties.rend(); ++party)
    subjects.processes.insert(subjects.processes.begin(), NameOf(*party));
  return subjects;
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

bool IsRoutine(const std::string& line) {
  constexpr std::array<std::string_view, 11> kRoutine = {
      "VIOLATION", "witness: ",           "found master",   "took a snapshot",   "voted for",        "fault ends",
      " starts",   "changes the members", "opened session", "recovered: term 0", "faults are lifted"};
  return std::any_of(kRoutine.begin(), kRoutine.end(), [&line](std::string_view words) { return line.find(words) != line.npos; });
}

Relevance RelevanceOf(const Recording& recording, const Focus& focus, const std::string& line) {
  if (IsRoutine(line) || line.starts_with("setting: ") || line.starts_with("operation: ")) return Relevance::kNone;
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

// The items of the plan up to `until`, with all notable lines from its first operation or fault on, unless those are too many.
std::vector<StoryLine> StoryOfPlan(const Recording& recording, Time until) {
  // The lanes show these, or the line before implies them.
  const auto is_implied = [](const std::string& line) {
    return line.ends_with(" is down") || absl::StrContains(line, " is a candidate") ||
           absl::StrContains(line, " serves as master");
  };
  std::vector<StoryLine> story;
  bool begun = false;
  for (const StoryLine& line : recording.story) {
    if (line.at > until) break;
    begun = begun || line.text.starts_with("operation: ") || line.text.starts_with("fault: ");
    const bool notable = absl::StrContains(line.text, "changes the members") || !(IsRoutine(line.text) || is_implied(line.text));
    if (IsPlanItem(line.text) || (begun && notable)) story.push_back(line);
  }
  if (story.size() > kWholeStoryMax) std::erase_if(story, [](const StoryLine& line) { return !IsPlanItem(line.text); });
  return story;
}

// Adds `lines` to the reasons, once each, and puts all in order.
void MergeReasons(std::vector<StoryLine> lines, Focus& focus) {
  for (const StoryLine& reason : focus.reasons) {
    const auto same = [&reason](const StoryLine& line) { return line.at == reason.at && line.text == reason.text; };
    if (std::none_of(lines.begin(), lines.end(), same)) lines.push_back(reason);
  }
  std::stable_sort(lines.begin(), lines.end(), [](const StoryLine& a, const StoryLine& b) { return a.at < b.at; });
  focus.reasons = std::move(lines);
}

// Of a run in which no checker has reported.
Focus FocusOfPlan(const Recording& recording) {
  Focus focus;
  focus.cursor = focus.to = recording.result.simulated;
  if (!recording.small_plan) return focus;
  const auto is_lift = [](const StoryLine& line) { return line.text == "all faults are lifted"; };
  const auto lift = std::find_if(recording.story.rbegin(), recording.story.rend(), is_lift);
  if (lift != recording.story.rend() && lift->at > 0) focus.cursor = focus.to = lift->at;
  GuessLock(recording, focus);
  for (auto call = recording.calls.rbegin(); call != recording.calls.rend() && focus.path.empty(); ++call) {
    focus.shows_calls = call->kind == v1::GET_CONTENTS;  // without a lock, the outcome is what was read last
    if (focus.shows_calls) focus.path = call->path;
  }
  if (focus.shows_calls) AddCallReasons(recording, focus);
  for (const RecordedCall& call : recording.calls) {
    if (!focus.path.empty() && call.path == focus.path) AddActor(call.client, focus);
  }
  MergeReasons(StoryOfPlan(recording, focus.cursor), focus);
  const auto first = std::find_if(focus.reasons.begin(), focus.reasons.end(), [](const StoryLine& line) { return line.at > 0; });
  if (first != focus.reasons.end()) focus.from = std::max<Time>(0, first->at - kMillisecond - (focus.to - first->at) / 8);
  return focus;
}

}  // namespace

Focus FocusOf(const Recording& recording) {
  const std::vector<Violation>& violations = recording.result.violations;
  if (violations.empty() || (recording.small_plan && violations[0].checker == "plan.expectation")) return FocusOfPlan(recording);
  Focus focus;
  const Violation& violation = violations.front();
  const Subjects subjects = SubjectsOfViolation(violation);
  if (!subjects.paths.empty()) focus.path = subjects.paths.front();
  FindActors(recording, subjects, focus);
  FindCalls(recording, subjects, focus);
  const bool is_of_lock =
      violation.checker == "service.promise" || violation.checker.starts_with("lock.") || violation.checker == "sequencer.fencing";
  if (is_of_lock && focus.actors.empty()) GuessLock(recording, focus);
  focus.shows_calls = !focus.path.empty() && !is_of_lock;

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
  for (const Witness& witness : violation.witnesses)
    focus.reasons.push_back({witness.at, "witness: " + ReadableText(witness.Text())});
  if (!focus.shows_calls && focus.reasons.empty()) begin = 0;
  for (const StoryLine& reason : focus.reasons) {
    if (!focus.shows_calls && reason.at > 0) begin = std::min(begin, reason.at);
  }
  MergeReasons(recording.small_plan ? StoryOfPlan(recording, violation.at) : std::vector<StoryLine>(), focus);
  const Duration length = std::max(focus.cursor - begin, kMillisecond);
  focus.from = std::max<Time>(0, begin - length / 8);
  focus.to = focus.cursor + length / 3;
  return focus;
}

}  // namespace bramah::sim
