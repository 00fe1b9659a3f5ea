#include "sim/record/focus.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "absl/algorithm/container.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "sim/base/timeline_phrases.h"
#include "sim/record/reasons.h"
#include "sim/trace/event_text.h"
#include "sim/trace/subjects.h"

namespace bramah::sim {
namespace {

void AddActor(ProcessId process, Focus& focus) {
  if (!std::ranges::contains(focus.actors, process)) focus.actors.push_back(process);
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

// The process that sent a service's last message before the cursor, which has probably misled its receiver.
void GuessSender(const Recording& recording, Focus& focus) {
  const auto is_send = [&focus](const StoryLine& line) {
    return line.at <= focus.cursor && phrase::Says(line.text, absl::StrCat(phrase::kSends, "c"));
  };
  const auto send = std::find_if(recording.story.rbegin(), recording.story.rend(), is_send);
  if (send != recording.story.rend()) FindActors(recording, SubjectsOf(send->text.substr(0, send->text.find(' '))), focus);
}

void NameCall(const Recording& recording, size_t call, Focus& focus) {
  focus.calls.push_back(call);
  if (focus.path.empty()) focus.path = recording.calls[call].path;
}

// A client that restarts numbers its calls anew, so the latest call that fits is taken.
void FindCalls(const Recording& recording, const Subjects& subjects, Focus& focus) {
  for (const auto& [client, number] : subjects.calls) {
    for (size_t i = recording.calls.size(); i-- > 0;) {
      const RecordedCall& call = recording.calls[i];
      if (call.of_service || call.id.value() != number || recording.processes[call.client] != client) continue;
      const bool lists_it = call.kind == v1::READ_DIR || call.kind == v1::READ_DIR_AT || call.kind == v1::BATCH;
      if (!focus.path.empty() && !call.path.empty() && call.path != focus.path && !lists_it) continue;
      NameCall(recording, i, focus);
      break;
    }
  }
}

// A contradiction in a service's history begins with the name of its object. It names calls by number, or else a value.
void FindCallsOfService(const Recording& recording, const Violation& violation, const Subjects& subjects, Focus& focus) {
  for (size_t i = 0; i < recording.calls.size(); ++i) {
    const RecordedCall& call = recording.calls[i];
    if (!call.of_service || !absl::StrContains(violation.message, call.path + ": ")) continue;
    const std::string& value = call.kind == v1::GET_CONTENTS ? call.outcome : call.written;
    const bool has_value =
        subjects.calls.empty() && focus.calls.size() < 2 && !value.empty() && absl::StrContains(violation.message, value);
    if (!has_value && absl::c_none_of(subjects.calls, [&call](const auto& named) { return named.second == call.id.value(); }))
      continue;
    focus.calls.push_back(i);
    focus.path = call.path;
  }
}

// A checker that reports when a client gets a response is concerned with that call, whether or not it says so.
void FindCallThatReturned(const Recording& recording, Time at, Focus& focus) {
  for (size_t i = recording.calls.size(); i-- > 0;) {
    const RecordedCall& call = recording.calls[i];
    const bool fits = absl::c_linear_search(focus.actors, call.client) && (focus.path.empty() || call.path == focus.path);
    if (fits && call.to == at && call.code.has_value() && !call.of_service) return NameCall(recording, i, focus);
  }
}

// The replicas that are down at the cursor, or under a fault.
void FindHinderedReplicas(const Recording& recording, Focus& focus) {
  const auto hinders = [&focus](const LaneSpan& span) {
    return (span.look.style == "down" || span.look.style == "fault") && span.from <= focus.cursor && focus.cursor <= span.to;
  };
  for (const auto& [key, spans] : recording.lanes) {
    const bool of_replica = key.kind == LaneKey::kRole || (key.kind == LaneKey::kFaults && recording.logs.contains(key.process));
    if (of_replica && absl::c_any_of(spans, hinders)) AddActor(key.process, focus);
  }
}

// Adds `lines` to the reasons, once each, and puts all in order. Of the same instant, `lines` come first.
void MergeReasons(std::vector<StoryLine> lines, Focus& focus) {
  for (const StoryLine& reason : focus.reasons) {
    const auto same = [&reason](const StoryLine& line) { return line.at == reason.at && line.text == reason.text; };
    if (absl::c_none_of(lines, same)) lines.push_back(reason);
  }
  std::stable_sort(lines.begin(), lines.end(), [](const StoryLine& a, const StoryLine& b) { return a.at < b.at; });
  focus.reasons = std::move(lines);
}

// Adds the calls that explain `focus` to its reasons. Their clients become actors.
void AddCallReasons(const Recording& recording, Focus& focus) {
  for (const size_t call : CallsThatExplain(recording, focus)) {
    MergeReasons({LineOfCall(recording, recording.calls[call], focus.cursor)}, focus);
    AddActor(recording.calls[call].client, focus);
  }
}

// The time of the first reason that is not a setting.
Time FirstReasonOr(Time otherwise, const Focus& focus) {
  const auto first = absl::c_find_if(focus.reasons, [](const StoryLine& line) { return line.at > 0; });
  return first == focus.reasons.end() ? otherwise : first->at;
}

// Shows the period from `begin` to `end` with margins.
void Frame(Time begin, Time end, Focus& focus) {
  const Duration length = std::max(end - begin, kMillisecond);
  focus.from = std::max<Time>(0, begin - length / 8);
  focus.to = end + length / (end == focus.cursor ? 3 : 20);
}

// Whether the longest outage is the finding of the run. An expectation of a shorter one fails only at its end.
bool IsAboutOutage(const Recording& recording) {
  const std::vector<Violation>& violations = recording.result.violations;
  if (violations.empty()) return recording.outage.IsLong();
  return violations[0].checker == "plan.expectation" && violations[0].message.starts_with(phrase::kHadNoMaster);
}

Time MiddleOf(const Outage& outage) { return outage.from + outage.length() / 2; }

// The whole story of a small plan. Without a violation, the cursor stands in a long outage, or else at the first thing
// that the plan expects of its faults, or else at the end.
Focus FocusOfPlan(const Recording& recording) {
  const auto is_lift = [](const StoryLine& line) { return line.text == phrase::kAllFaultsLifted; };
  const auto lift = std::find_if(recording.story.rbegin(), recording.story.rend(), is_lift);
  const std::vector<Violation>& unmet = recording.result.violations;
  Time end = lift != recording.story.rend() && lift->at > 0 ? lift->at : recording.result.simulated;
  if (IsAboutOutage(recording)) {
    end = std::max(end, recording.outage.to);
  } else if (!unmet.empty()) {
    end = unmet[0].at;
  }
  Focus focus;
  focus.cursor = end;
  GuessLock(recording, focus);
  focus.of_lock = !focus.path.empty();
  for (auto call = recording.calls.rbegin(); call != recording.calls.rend() && focus.path.empty(); ++call) {
    if (call->kind == v1::GET_CONTENTS && call->from <= end) focus.path = call->path;  // the outcome is what was read last
  }
  focus.shows_calls = !focus.path.empty() && (!focus.of_lock || recording.of_service);
  if (focus.shows_calls) AddCallReasons(recording, focus);
  for (const RecordedCall& call : recording.calls) {
    if (!focus.path.empty() && call.path == focus.path) AddActor(call.client, focus);
  }
  MergeReasons(StoryOfPlan(recording, end), focus);
  const auto fault = absl::c_find_if(focus.reasons, [](const StoryLine& line) { return line.text.starts_with(phrase::kFault); });
  const auto is_expected = [](const StoryLine& line) { return line.text.starts_with(phrase::kExpected); };
  const auto expected =
      std::find_if(fault == focus.reasons.end() ? focus.reasons.begin() : fault, focus.reasons.end(), is_expected);
  if (unmet.empty() && expected != focus.reasons.end()) focus.cursor = expected->at;
  if (IsAboutOutage(recording)) focus.cursor = MiddleOf(recording.outage);
  Frame(FirstReasonOr(0, focus), end, focus);
  return focus;
}

// Of a large plan in which no checker has reported.
Focus FocusOfRun(const Recording& recording) {
  Focus focus;
  focus.cursor = focus.to = recording.result.simulated;
  if (!IsAboutOutage(recording)) return focus;
  focus.cursor = MiddleOf(recording.outage);
  FindHinderedReplicas(recording, focus);
  MergeReasons(EventsThatExplain(recording, focus), focus);
  MergeReasons(FaultsThatExplain(recording, focus), focus);
  Frame(std::min(recording.outage.from, FirstReasonOr(kNever, focus)), recording.outage.to, focus);
  return focus;
}

// Finds the actors, the path and the calls of `violation`, and the time at which it shows.
Focus SubjectOf(const Recording& recording, const Violation& violation) {
  Focus focus;
  focus.cursor = violation.at;
  const Subjects subjects = SubjectsOfViolation(violation);
  if (!subjects.paths.empty()) focus.path = subjects.paths.front();
  if (recording.unfinished.has_value()) AddActor(recording.unfinished->process, focus);
  FindActors(recording, subjects, focus);
  const bool of_service = violation.checker == "service.promise";
  if (of_service) {
    FindCallsOfService(recording, violation, subjects, focus);
  } else {
    FindCalls(recording, subjects, focus);
  }
  // Histories are checked at the end of the run, long after the calls that contradict each other.
  if (!focus.calls.empty() && (of_service || violation.checker == "history.linearizable")) {
    focus.cursor = 0;
    for (const size_t named : focus.calls) {
      const RecordedCall& call = recording.calls[named];
      focus.cursor = std::max(focus.cursor, call.to == kNever ? call.from : call.to);
    }
  }
  focus.of_lock =
      of_service ? focus.calls.empty() : violation.checker.starts_with("lock.") || violation.checker == "sequencer.fencing";
  const bool names_nobody = focus.actors.empty();
  if (of_service) GuessSender(recording, focus);
  if (focus.of_lock && names_nobody) GuessLock(recording, focus);
  if (!focus.of_lock && focus.calls.empty()) FindCallThatReturned(recording, violation.at, focus);
  if (violation.checker.starts_with("liveness.") && recording.outage.to >= violation.at) FindHinderedReplicas(recording, focus);
  focus.shows_calls = !focus.path.empty() && (!focus.of_lock || !recording.small_plan || recording.of_service);
  return focus;
}

Focus FocusOfViolation(const Recording& recording, const Violation& violation) {
  Focus focus = SubjectOf(recording, violation);
  AddCallReasons(recording, focus);
  // Calls on data follow each other within milliseconds, so they alone set the scale.
  const Time first_call = focus.of_lock ? kNever : FirstReasonOr(kNever, focus);
  std::vector<StoryLine> events = EventsThatExplain(recording, focus);
  // The story of two holders begins with the first grant.
  if (focus.of_lock && focus.reasons.size() > 1)
    std::erase_if(events, [&focus](const StoryLine& line) { return line.at < focus.reasons.front().at; });
  MergeReasons(std::move(events), focus);
  if (recording.unfinished.has_value() || (focus.reasons.size() < 2 && focus.cursor == recording.result.simulated)) {
    for (StoryLine& step : StepsThatExplain(recording)) focus.reasons.push_back(std::move(step));
  }
  for (const Witness& witness : violation.witnesses)
    focus.reasons.push_back({witness.at, phrase::kWitness + ReadableText(witness.Text())});
  MergeReasons(FaultsThatExplain(recording, focus), focus);
  Time begin = std::min(focus.cursor, first_call == kNever ? FirstReasonOr(0, focus) : first_call);
  for (const size_t named : focus.calls) begin = std::min(begin, recording.calls[named].from);
  if (recording.small_plan) MergeReasons(StoryOfPlan(recording, focus.cursor), focus);
  Frame(begin, focus.cursor, focus);
  return focus;
}

}  // namespace

Focus FocusOf(const Recording& recording) {
  const std::vector<Violation>& violations = recording.result.violations;
  if (recording.small_plan && (violations.empty() || violations[0].checker == "plan.expectation")) return FocusOfPlan(recording);
  return violations.empty() || IsAboutOutage(recording) ? FocusOfRun(recording) : FocusOfViolation(recording, violations[0]);
}

}  // namespace bramah::sim
