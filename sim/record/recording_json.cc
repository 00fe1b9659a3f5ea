#include "sim/record/recording_json.h"

#include <algorithm>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/types/span.h"
#include "core/base/time_text.h"
#include "sim/check/checker_ids.h"
#include "sim/trace/event_text.h"
#include "sim/trace/subjects.h"

namespace bramah::sim {
namespace {

using nlohmann::ordered_json;

// -1 for kNever.
int64_t Micros(Time time) { return time == kNever ? -1 : time / kMicrosecond; }

// The period around the cursor that has room for a number of items.
class Horizon {
 public:
  Horizon(Time cursor, size_t items_max) : cursor_(cursor), items_max_(items_max) {}

  void Count(Time from, Time to) { distances_.push_back(DistanceOf(from, to)); }
  // After all items were counted. Adds a sentence to `left_out` if there are too many.
  void Close(const char* what, ordered_json& left_out) {
    if (distances_.size() <= items_max_) return;
    const auto last = distances_.begin() + static_cast<std::ptrdiff_t>(items_max_);
    std::nth_element(distances_.begin(), last, distances_.end());
    reach_ = *last;
    left_out.push_back(absl::StrCat(what, " are left out from ", TimeText(reach_), " before and after ", TimeText(cursor_), "."));
  }
  bool Has(Time from, Time to) const { return DistanceOf(from, to) < reach_; }

 private:
  Duration DistanceOf(Time from, Time to) const { return std::max<Duration>({0, from - cursor_, cursor_ - to}); }

  Time cursor_;
  size_t items_max_;
  std::vector<Duration> distances_;
  Duration reach_ = kNever;
};

Lanes WithCalls(const Recording& recording) {
  Lanes lanes = recording.lanes;
  const std::vector<size_t>& named = recording.focus.calls;
  for (size_t i = 0; i < recording.calls.size(); ++i) {
    const RecordedCall& call = recording.calls[i];
    const bool is_named = std::ranges::contains(named, i);
    const std::string& path = is_named ? recording.focus.path : call.path;
    const std::string text = absl::StrCat(call.Name(), ": ", call.outcome);
    const char* const style = is_named ? "named" : call.code == v1::OK ? "call" : "failed";
    lanes[{path, call.client, LaneKey::kCalls}].push_back({call.from, call.to, {style, text}});
  }
  return lanes;
}

std::string LabelOf(const LaneKey& key, const std::string& process) {
  switch (key.kind) {
    case LaneKey::kDelay: return "lock-delay";
    case LaneKey::kGrant: return process + " according to the cell";
    case LaneKey::kBelief: return process + " according to itself";
    case LaneKey::kRequests: return process + " at the resource";
    case LaneKey::kCalls: return "calls of " + process;
    case LaneKey::kRole: return "role";
    case LaneKey::kLeaderLease: return "leader lease";
    case LaneKey::kLog: return "end of its log";
    case LaneKey::kServiceState: return key.name;
    case LaneKey::kClientLease: return "its own lease";
    case LaneKey::kSession: return "its session at the cell";
    case LaneKey::kClock: return "clock";
    case LaneKey::kFaults: return "faults";
  }
  return "";
}

ordered_json OutageLaneJson(const Outage& outage) {
  const ordered_json span = {Micros(outage.from), Micros(outage.to), "down", "no master for " + TimeText(outage.length())};
  return {{"group", "the cell"}, {"label", "longest outage"},           {"process", ""}, {"path", ""}, {"calls", false},
          {"involved", false},   {"spans", ordered_json::array({span})}};
}

// The lanes of the violation come first: those of its path, then those of its actors. The longest outage stands above all.
ordered_json LanesJson(const Recording& recording, size_t items_max, ordered_json& left_out) {
  const Focus& focus = recording.focus;
  const Lanes lanes = WithCalls(recording);
  Horizon horizon(focus.cursor, items_max);
  for (const auto& [key, spans] : lanes) {
    for (const LaneSpan& span : spans) horizon.Count(span.from, span.to);
  }
  horizon.Close("Spans", left_out);
  std::vector<ordered_json> ranked(5, ordered_json::array());
  if (recording.outage.length() > 0) ranked[0].push_back(OutageLaneJson(recording.outage));
  for (const auto& [key, spans] : lanes) {
    ordered_json list = ordered_json::array();
    for (const LaneSpan& span : spans) {
      if (!horizon.Has(span.from, span.to)) continue;
      list.push_back({Micros(span.from), Micros(span.to), span.look.style, span.look.text});
      if (span.look.until != 0) list.back().push_back(Micros(span.look.until));
    }
    if (list.empty()) continue;
    const std::string process = key.kind == LaneKey::kDelay ? "" : recording.processes[key.process];
    const bool of_actor = process.empty() || std::count(focus.actors.begin(), focus.actors.end(), key.process) > 0;
    const bool of_path = !key.path.empty() && key.path == focus.path;
    const bool is_calls = key.kind == LaneKey::kCalls;
    const bool wants_calls = of_path && focus.shows_calls;
    const bool involved = is_calls ? wants_calls && of_actor : of_actor && (of_path || key.path.empty());
    const bool of_history = !key.path.empty() && !key.path.starts_with('/');
    const size_t rank = involved && of_path ? 0  // Lanes are shown in the order of their ranks.
                        : involved          ? 1
                        : of_history        ? 2
                        : key.path.empty()  ? 3
                                            : 4;
    ranked[rank].push_back({{"group", key.path.empty() ? process : key.path},
                            {"label", LabelOf(key, process)},
                            {"process", process},
                            {"path", key.path},
                            {"calls", is_calls && !involved && !(recording.of_service && !key.path.empty())},
                            {"involved", involved},
                            {"spans", std::move(list)}});
    if (!process.empty() && recording.regions.contains(key.process))
      ranked[rank].back()["region"] = recording.regions.at(key.process);
  }
  for (size_t rank = 1; rank < ranked.size(); ++rank) ranked[0].insert(ranked[0].end(), ranked[rank].begin(), ranked[rank].end());
  return ranked[0];
}

ordered_json StoryJson(const Recording& recording, size_t items_max, ordered_json& left_out) {
  Horizon horizon(recording.focus.cursor, items_max);
  for (const StoryLine& line : recording.story) horizon.Count(line.at, line.at);
  horizon.Close("Lines of the timeline", left_out);
  ordered_json story = ordered_json::array();
  for (const StoryLine& line : recording.story) {
    if (!horizon.Has(line.at, line.at)) continue;
    const Subjects subjects = SubjectsOf(line.text);
    story.push_back({Micros(line.at), line.text, subjects.processes, subjects.paths});
  }
  return story;
}

ordered_json LogsJson(const Recording& recording, size_t items_max, ordered_json& left_out) {
  Horizon horizon(recording.focus.cursor, items_max);
  for (const auto& [process, samples] : recording.logs) {
    for (const LogSample& sample : samples) horizon.Count(sample.at, sample.at);
  }
  horizon.Close("Logs", left_out);
  ordered_json logs = ordered_json::array();
  for (const auto& [process, samples] : recording.logs) {
    ordered_json list = ordered_json::array();
    for (const LogSample& s : samples) {
      if (horizon.Has(s.at, s.at)) list.push_back({Micros(s.at), s.base, s.last, s.durable, s.commit, s.applied, s.terms});
    }
    logs.push_back({{"process", recording.processes[process]}, {"samples", std::move(list)}});
  }
  return logs;
}

// As columns, with times as differences, which compress well. The page numbers steps from 1, as `sim replay --until` does.
ordered_json StepsJson(const Recording& recording, size_t items_max, ordered_json& left_out) {
  const size_t all = recording.steps.size();
  const size_t count = std::min(all, items_max);
  const size_t middle = recording.first_detailed + recording.details.size() / 2;
  const size_t first = std::min(middle - std::min(middle, count / 2), all - count);
  if (count < all) left_out.push_back(absl::StrCat("Only ", count, " of ", all, " steps are listed."));
  std::vector<int64_t> gaps;
  std::vector<uint32_t> processes;
  std::vector<uint32_t> inputs;
  int64_t before = 0;
  for (size_t i = first; i < first + count; ++i) {
    const RecordedStep& step = recording.steps[i];
    gaps.push_back(Micros(step.at) - std::exchange(before, Micros(step.at)));
    processes.push_back(step.process);
    inputs.push_back(step.input);
  }
  ordered_json details = ordered_json::array();
  const size_t dropped = recording.details.size() - std::min(recording.details.size(), items_max);
  if (dropped > 0) left_out.push_back(absl::StrCat("Only ", items_max, " steps have their details."));
  for (const StepDetail& detail : absl::MakeSpan(recording.details).subspan(dropped)) {
    const int64_t cause = detail.cause == kNoStep ? -1 : int64_t{detail.cause} + 1;
    details.push_back({detail.text.input, detail.text.effects, cause, detail.carried_out.value_or(detail.text.effects.size())});
  }
  return {{"first", first + 1},
          {"gaps", gaps},
          {"processes", processes},
          {"inputs", inputs},
          {"input_names", recording.inputs},
          {"first_detailed", recording.first_detailed + dropped + 1},
          {"details", std::move(details)}};
}

// Empty if the message was delivered.
const char* FateText(MessageFate fate) {
  switch (fate) {
    case MessageFate::kLeft: return "in flight at the end";
    case MessageFate::kDelivered: return "";
    case MessageFate::kSenderCrashed: return "the sender crashed first";
    case MessageFate::kLost: return "lost";
    case MessageFate::kCut: return "dropped by a fault";
    case MessageFate::kConnectionBroke: return "the connection broke";
    case MessageFate::kReceiverGone: return "the receiver is gone";
  }
  return "";
}

ordered_json ViolationOfPage(const Recording& recording) {
  if (recording.result.violations.empty()) return nullptr;
  const Violation& violation = recording.result.violations.front();
  std::string rule;
  for (const CheckerInfo& checker : kCheckers) {
    if (checker.id == violation.checker) rule = checker.meaning;
  }
  return {{"checker", violation.checker},
          {"rule", rule},
          {"at", Micros(violation.at)},
          {"message", ReadableText(violation.message)},
          {"expected", recording.result.expected.has_value()}};
}

}  // namespace

std::string LongOutageText(Duration outage) { return outage < kLongOutage ? "" : "no master for " + TimeText(outage); }

ordered_json RecordingJson(const Recording& recording, size_t items_max) {
  ordered_json left_out = ordered_json::array();
  ordered_json json = {{"page", "run"},
                       {"violation", ViolationOfPage(recording)},
                       {"note", recording.result.note},
                       {"long_outage", LongOutageText(recording.outage.length())},
                       {"end", Micros(recording.result.simulated)},
                       {"cursor", Micros(recording.focus.cursor)},
                       {"from", Micros(recording.focus.from)},
                       {"to", Micros(recording.focus.to)},
                       {"processes", recording.processes}};
  ordered_json& reasons = json["reasons"] = ordered_json::array();
  for (const StoryLine& line : recording.focus.reasons) reasons.push_back({Micros(line.at), line.text});
  json["lanes"] = LanesJson(recording, items_max, left_out);
  json["story"] = StoryJson(recording, items_max / 4, left_out);
  json["logs"] = LogsJson(recording, items_max, left_out);
  json["steps"] = StepsJson(recording, 8 * items_max, left_out);
  ordered_json& messages = json["messages"] = ordered_json::array();
  const size_t dropped = recording.messages.size() - std::min(recording.messages.size(), items_max);
  if (dropped > 0) left_out.push_back(absl::StrCat("Only the last ", items_max, " messages are drawn."));
  for (const RecordedMessage& m : absl::MakeSpan(recording.messages).subspan(dropped)) {
    messages.push_back({m.from, m.to, m.kind, Micros(m.sent), Micros(m.left), Micros(m.ended), FateText(m.fate)});
  }
  json["left_out"] = std::move(left_out);
  return json;
}

}  // namespace bramah::sim
