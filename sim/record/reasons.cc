#include "sim/record/reasons.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "core/api/command_kinds.h"
#include "sim/base/timeline_phrases.h"
#include "sim/trace/plan_narrator.h"
#include "sim/trace/subjects.h"

namespace bramah::sim {
namespace {

// The numbers of lines of each kind that explain a violation. Each kind has its own share, so that elections and reads do not
// crowd out the rest.
constexpr size_t kCallReasonsMax = 5;
constexpr size_t kChangeReasonsMax = 2;
constexpr size_t kLatestFaultsMax = 3;
constexpr size_t kFaultsInForceMax = 6;
constexpr size_t kStepReasonsMax = 4;
// The checker accuses the first actors. Each of so many gets the next three shares for itself. All other processes get them once,
// together.
constexpr size_t kAccusedMax = 2;
constexpr size_t kPathReasonsMax = 3;
constexpr size_t kOtherReasonsMax = 2;
constexpr size_t kDamageReasonsMax = 2;
// Replaces kOtherReasonsMax if the focus has no path, because such lines are then the whole story.
constexpr size_t kOtherReasonsWithoutPathMax = 4;
// The story of a small plan is told in full if it has at most so many lines.
constexpr size_t kWholeStoryMax = 40;

// Why a line of the timeline may explain a focus.
enum class Relevance : uint8_t {
  kNone,
  kFault,   // A fault has struck an actor.
  kDamage,  // A fault whose effect outlasts it has struck an actor.
  kPath,    // The line names the path of the focus.
  kOther,   // The line names no path. It is about an actor or a new leader.
};

bool IsFaultLine(const std::string& line) { return line.starts_with(phrase::kFault); }

// Returns whether `line` reports the violation itself, or something that happens in every run.
bool IsRoutine(const std::string& line) {
  for (const char* const words : {phrase::kViolation, phrase::kWitness, phrase::kFaultEnds, phrase::kAllFaultsLifted}) {
    if (absl::StrContains(line, words)) return true;
  }
  for (const char* const predicate : {phrase::kStarts, phrase::kFoundMaster, phrase::kTookSnapshot, phrase::kVotedFor}) {
    if (phrase::Says(line, predicate)) return true;
  }
  const bool opens_session = phrase::Says(line, absl::StrCat(phrase::kOpened, phrase::kSession));
  const bool recovers_nothing = phrase::Says(line, absl::StrCat(phrase::kRecoveredTerm, 0));
  return opens_session || recovers_nothing;
}

// Returns whether the lanes of the page show what `line` says, or the line before it implies that.
bool IsImplied(const std::string& line) {
  const bool is_down = line.ends_with(absl::StrCat(" ", phrase::kIsDown));
  return is_down || phrase::Says(line, phrase::kIsCandidate) || phrase::Says(line, phrase::kServesAsMaster);
}

// Returns whether the effect of the fault in `fault_line` outlasts the fault.
bool IsDamage(const Recording& recording, const std::string& fault_line) {
  using Fault = v1::Fault;
  const auto begins_with = [&fault_line](Fault::Kind kind, const char* target) {
    return fault_line.starts_with(absl::StrCat(phrase::kFault, Fault::Kind_Name(kind), target));
  };
  for (const Fault::Kind kind : {Fault::BIT_FLIP, Fault::EMPTY_DIRECTORY, Fault::GARBLE, Fault::LOSE_DISK, Fault::ROLL_BACK,
                                 Fault::RESTORE, Fault::STOP_REPLICA, Fault::WRONG_MEMBERS}) {
    if (begins_with(kind, "")) return true;
  }
  // A service runs in the clients c1, c2 and so on. It keeps its state in memory, so a crash damages it too.
  return recording.of_service && (begins_with(Fault::CRASH_PROCESS, " c") || begins_with(Fault::CRASH_MACHINE, " c"));
}

// Returns how many lines of one relevance are taken.
size_t ShareOf(Relevance relevance, const Focus& focus) {
  switch (relevance) {
    case Relevance::kNone: return 0;
    case Relevance::kFault: return kLatestFaultsMax;
    case Relevance::kDamage: return kDamageReasonsMax;
    case Relevance::kPath: return kPathReasonsMax;
    case Relevance::kOther: return focus.path.empty() ? kOtherReasonsWithoutPathMax : kOtherReasonsMax;
  }
  return 0;
}

// Returns the position in Focus::actors of the first actor that `subjects` names, or the number of actors if it names none.
size_t FirstActorOf(const Recording& recording, const Focus& focus, const Subjects& subjects) {
  const auto is_named = [&](ProcessId actor) { return subjects.HasProcess(recording.processes[actor]); };
  return static_cast<size_t>(absl::c_find_if(focus.actors, is_named) - focus.actors.begin());
}

// `subjects` are those of `line`. Every process counts as an actor if the focus has none.
Relevance RelevanceOf(const Recording& recording, const Focus& focus, const std::string& line, const Subjects& subjects) {
  const bool has_actor = focus.actors.empty() || FirstActorOf(recording, focus, subjects) < focus.actors.size();
  if (IsFaultLine(line)) {
    if (!has_actor || phrase::Says(line, phrase::kIsSkipped)) return Relevance::kNone;
    return IsDamage(recording, line) ? Relevance::kDamage : Relevance::kFault;
  }
  if (IsRoutine(line) || IsImplied(line)) return Relevance::kNone;
  if (IsPlanItem(line) && !line.starts_with(phrase::kClock)) return Relevance::kNone;
  if (subjects.paths.empty()) {
    const bool is_failover = !recording.of_service && phrase::Says(line, phrase::kBecameLeader);
    return has_actor || is_failover ? Relevance::kOther : Relevance::kNone;
  }
  if (!absl::c_linear_search(subjects.paths, focus.path)) return Relevance::kNone;
  if (focus.of_lock) return has_actor ? Relevance::kPath : Relevance::kNone;
  // The calls on a node say more about its data than the lines about its lock. ZooKeeper's requests are recorded only as lines.
  return focus.calls.empty() || phrase::Says(line, phrase::kZooKeeper) ? Relevance::kPath : Relevance::kNone;
}

// Returns false only if the call is known by `cursor` to have failed.
bool MayHaveSucceeded(const RecordedCall& call, Time cursor) { return call.to > cursor || call.code.value_or(v1::OK) == v1::OK; }

// Adds each actor's latest successful Acquire of the lock, and the latest removals of its node since the earliest of those.
void AddCallsOfLock(const Recording& recording, const Focus& focus, std::vector<size_t>& calls) {
  std::set<ProcessId> without_acquire(focus.actors.begin(), focus.actors.end());
  Time earliest = focus.cursor;
  for (size_t i = recording.calls.size(); i-- > 0;) {
    const RecordedCall& call = recording.calls[i];
    const bool acquired = call.kind == v1::ACQUIRE && call.code == v1::OK && call.to <= focus.cursor;
    if (!acquired || call.path != focus.path || !without_acquire.contains(call.client)) continue;
    without_acquire.erase(call.client);
    earliest = std::min(earliest, call.from);
    if (focus.shows_calls) calls.push_back(i);
  }
  size_t removals_left = kChangeReasonsMax;
  for (size_t i = recording.calls.size(); i-- > 0;) {
    const RecordedCall& call = recording.calls[i];
    const bool removes_node = call.path == focus.path && ActOf(call.kind) == v1::DELETE;
    const bool in_period = call.from <= focus.cursor && call.to >= earliest;
    if (!removes_node || !in_period || !MayHaveSucceeded(call, focus.cursor)) continue;
    calls.push_back(i);
    --removals_left;
    if (removals_left == 0) break;
  }
}

// Adds the latest calls on the path. Changes have a share of their own, so that reads cannot crowd them out.
void AddCallsOfData(const Recording& recording, const Focus& focus, std::vector<size_t>& calls) {
  size_t changes_left = kChangeReasonsMax;
  size_t others_left = kCallReasonsMax;
  for (size_t i = recording.calls.size(); i-- > 0;) {
    const RecordedCall& call = recording.calls[i];
    if (call.path != focus.path || call.from > focus.cursor) continue;
    const bool changes_node = Has(ActOf(call.kind), Trait::kWritesNode) || ActOf(call.kind) == v1::DELETE;
    if (changes_left > 0 && changes_node && MayHaveSucceeded(call, focus.cursor)) {
      calls.push_back(i);
      --changes_left;
    } else if (others_left > 0) {
      calls.push_back(i);
      --others_left;
    }
    if (changes_left == 0 && others_left == 0) break;
  }
}

// For each time at which a fault or a downtime began, the processes that it struck.
using FaultOnsets = std::map<Time, std::set<ProcessId>>;

// Adds the beginnings of the faults and the downtime of `process` that last through `at`.
void AddOnsets(const Recording& recording, ProcessId process, Time at, FaultOnsets& onsets) {
  for (const LaneKey::Kind kind : {LaneKey::kFaults, LaneKey::kRole, LaneKey::kClientLease}) {
    const auto lane = recording.lanes.find({"", process, kind});
    if (lane == recording.lanes.end()) continue;
    for (const LaneSpan& span : lane->second) {
      const bool hinders = span.look.style == "fault" || span.look.style == "down";
      if (hinders && span.from <= at && at <= span.to) onsets[span.from].insert(process);
    }
  }
}

// Returns the onsets of what was in force at an actor at the cursor, or at any process at the time of a reason that names it.
FaultOnsets OnsetsInForce(const Recording& recording, const Focus& focus) {
  FaultOnsets onsets;
  for (ProcessId process = 0; process < recording.processes.size(); ++process) {
    if (absl::c_linear_search(focus.actors, process)) AddOnsets(recording, process, focus.cursor, onsets);
    for (const StoryLine& reason : focus.reasons) {
      if (IsFaultLine(reason.text)) continue;
      if (SubjectsOf(reason.text).HasProcess(recording.processes[process])) AddOnsets(recording, process, reason.at, onsets);
    }
  }
  return onsets;
}

// Returns " from r1" if the step `cause` is one of r1 and not of `process`, and otherwise "".
std::string SenderText(const Recording& recording, ProcessId process, uint32_t cause) {
  const bool is_message = cause != kNoStep && recording.steps[cause].process != process;
  return is_message ? " from " + recording.processes[recording.steps[cause].process] : "";
}

}  // namespace

std::vector<size_t> CallsThatExplain(const Recording& recording, const Focus& focus) {
  std::vector<size_t> calls = focus.calls;
  if (focus.path.empty()) return calls;
  if (focus.of_lock) {
    AddCallsOfLock(recording, focus, calls);
  } else {
    AddCallsOfData(recording, focus, calls);
  }
  return calls;
}

StoryLine LineOfCall(const Recording& recording, const RecordedCall& call, Time cursor) {
  std::string what = absl::StrCat(recording.processes[call.client], " ", call.Name());
  if (call.of_service) {
    absl::StrAppend(&what, " on ", call.path);
  } else if (!call.path.empty()) {
    absl::StrAppend(&what, " ", call.path);
  }
  if (!call.code.has_value() || call.to > cursor) return {call.from, what + " begins"};
  return {call.to, absl::StrCat(what, " returns ", call.outcome)};
}

std::vector<StoryLine> EventsThatExplain(const Recording& recording, const Focus& focus) {
  std::map<Relevance, std::map<size_t, size_t>> taken;  // the number of lines, by relevance and accused actor
  std::vector<StoryLine> lines;                         // the latest first
  // The story of a path begins with a fault or with a line about that path. The lines after the first `needed` are older.
  size_t needed = 0;
  for (auto line = recording.story.rbegin(); line != recording.story.rend(); ++line) {
    if (line->at > focus.cursor || line->of_call) continue;
    const Subjects subjects = SubjectsOf(line->text);
    const Relevance relevance = RelevanceOf(recording, focus, line->text, subjects);
    // All actors have one share of plain faults together.
    const size_t actor = relevance == Relevance::kFault ? 0 : std::min(FirstActorOf(recording, focus, subjects), kAccusedMax);
    size_t& count = taken[relevance][actor];
    if (count >= ShareOf(relevance, focus)) continue;
    ++count;
    lines.push_back(*line);
    if (relevance != Relevance::kOther || focus.path.empty()) needed = lines.size();
  }
  if (needed > 0) lines.resize(needed);
  std::reverse(lines.begin(), lines.end());
  return lines;
}

std::vector<StoryLine> FaultsThatExplain(const Recording& recording, const Focus& focus) {
  const FaultOnsets onsets = OnsetsInForce(recording, focus);
  std::vector<StoryLine> lines;
  for (const StoryLine& line : recording.story) {
    const auto struck = onsets.find(line.at);
    if (struck == onsets.end()) continue;
    const bool is_halt = phrase::Says(line.text, phrase::kHalted) && !IsRoutine(line.text);
    if (!IsFaultLine(line.text) && !is_halt) continue;
    const Subjects subjects = SubjectsOf(line.text);
    const auto is_named = [&](ProcessId process) { return subjects.HasProcess(recording.processes[process]); };
    if (absl::c_any_of(struck->second, is_named)) lines.push_back(line);
  }
  // EventsThatExplain has the latest faults, so the earliest are kept here.
  lines.resize(std::min(lines.size(), kFaultsInForceMax));
  return lines;
}

std::vector<StoryLine> StepsThatExplain(const Recording& recording) {
  std::vector<StoryLine> lines;
  size_t step = recording.steps.size() - 1;
  if (const std::optional<UnfinishedStep>& last = recording.unfinished) {
    lines.push_back({last->at, absl::StrCat(recording.processes[last->process], " does not finish its step: ", last->input,
                                            SenderText(recording, last->process, last->cause))});
    step = last->cause;
  }
  while (lines.size() < kStepReasonsMax && step < recording.steps.size() && recording.IsDetailed(step)) {
    const RecordedStep& taken = recording.steps[step];
    const uint32_t cause = recording.details[step - recording.first_detailed].cause;
    lines.push_back({taken.at, absl::StrCat(recording.processes[taken.process], " handles: ", recording.inputs[taken.input],
                                            SenderText(recording, taken.process, cause))});
    step = cause;
  }
  std::reverse(lines.begin(), lines.end());
  return lines;
}

std::vector<StoryLine> StoryOfPlan(const Recording& recording, Time until) {
  std::vector<StoryLine> story;
  bool begun = false;
  for (const StoryLine& line : recording.story) {
    if (line.at > until) break;
    if (line.text.starts_with(phrase::kOperation) || IsFaultLine(line.text)) begun = true;
    const bool is_notable = begun && !line.of_call && !IsRoutine(line.text) && !IsImplied(line.text);
    if (IsPlanItem(line.text) || is_notable) story.push_back(line);
  }
  // A workload makes many lines about clients, and few about replicas, whose names begin with 'r'.
  const auto is_load = [](const StoryLine& line) { return !IsPlanItem(line.text) && !line.text.starts_with('r'); };
  if (story.size() > kWholeStoryMax) std::erase_if(story, is_load);
  if (story.size() > kWholeStoryMax) std::erase_if(story, [](const StoryLine& line) { return !IsPlanItem(line.text); });
  return story;
}

}  // namespace bramah::sim
