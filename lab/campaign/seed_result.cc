#include "lab/campaign/seed_result.h"

#include <charconv>
#include <map>
#include <set>
#include <stdexcept>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "core/base/hash.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/json_text.h"

namespace bramah::lab {
namespace {

constexpr size_t kHexDigits = 16;

constexpr std::string_view kChecksumKey = R"(,"crc":)";

// The last field of a line, and its closing brace.
std::string ChecksumEnd(std::string_view before) { return std::string(kChecksumKey) + std::to_string(Crc32c(before)) + "}"; }

template <int kBase>
uint64_t NumberIn(std::string_view text) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, kBase);
  if (error != std::errc() || end != text.data() + text.size()) throw std::invalid_argument("not a number");
  return number;
}

// Another release may have fewer or more checkers.
void ReadCounts(const nlohmann::json& json, const char* key, sim::Cases::Counts& counts) {
  const auto found = json.value(key, std::vector<uint64_t>());
  for (size_t i = 0; i < found.size() && i < counts.size(); ++i) counts[i] = found[i];
}

// The lines of earlier releases lack these fields.
void ReadFigures(const nlohmann::json& json, sim::RunResult& run) {
  run.longest_outage = json.value("outage_ns", Duration{0});
  run.slowest_call = json.value("call_ns", Duration{0});
  run.elections = json.value("elections", uint64_t{0});
  run.sessions_closed = json.value("closed", uint64_t{0});
  run.weakened = json.value("weakened", std::vector<std::string>());
  run.ignored = json.value("ignored", std::vector<std::string>());
  if (json.contains("expected")) run.expected = sim::Violation{json.at("expected"), 0, ""};
  ReadCounts(json, "judged", run.cases.judged);
  ReadCounts(json, "not_judged", run.cases.not_judged);
  const auto reasons = json.value("reasons", std::map<std::string, sim::Cases::Reasons>());
  for (size_t i = 0; i < sim::kCheckerCount; ++i) {
    const auto found = reasons.find(std::string(sim::kCheckers[i].id));
    if (found != reasons.end()) run.cases.reasons[i] = found->second;
  }
  run.excused.safety_off = json.value("safety_off_ns", Duration{0});
  for (size_t i = 0; i < sim::kExcuseCount; ++i) {
    const auto count = json.find(std::string(sim::KnownExcuses()[i].id));
    if (count != json.end()) run.excused.counts[i] = {count->at("grants"), count->at("uses"), count->at("ns")};
  }
}

void WriteFigures(const sim::RunResult& run, nlohmann::ordered_json& json) {
  json["outage_ns"] = run.longest_outage;
  json["call_ns"] = run.slowest_call;
  json["elections"] = run.elections;
  json["closed"] = run.sessions_closed;
  std::set<std::string> kinds;
  for (const std::string& what : run.weakened)
    kinds.insert(what.substr(0, what.find(absl::ascii_isupper(what[0]) ? ' ' : ':')));
  if (!kinds.empty()) json["weakened"] = kinds;
  if (!run.ignored.empty()) json["ignored"] = run.ignored;
  if (run.expected.has_value()) json["expected"] = run.expected->checker;
  if (run.cases.judged != sim::Cases::Counts{}) json["judged"] = run.cases.judged;
  if (run.cases.not_judged != sim::Cases::Counts{}) json["not_judged"] = run.cases.not_judged;
  for (const auto& [checker, reasons] : run.cases.reasons) json["reasons"][std::string(sim::kCheckers[checker].id)] = reasons;
  if (run.excused.safety_off > 0) json["safety_off_ns"] = run.excused.safety_off;
  for (size_t i = 0; i < sim::kExcuseCount; ++i) {
    const sim::ExcuseCount& count = run.excused.counts[i];
    if (count.grants == 0) continue;
    json[std::string(sim::KnownExcuses()[i].id)] = {{"grants", count.grants}, {"uses", count.uses}, {"ns", count.time}};
  }
}

// A histogram is its maximum, followed by pairs of a bucket and its count.
void WriteMeasures(const sim::Measures& measures, nlohmann::ordered_json& json) {
  if (measures.counts.empty()) return;
  json["counts"] = measures.counts;
  for (const auto& [name, histogram] : measures.times) {
    std::vector<uint64_t> numbers = {histogram.max};
    for (const auto& [bucket, count] : histogram.counts) numbers.insert(numbers.end(), {bucket, count});
    json["times"][name] = numbers;
  }
}

void ReadMeasures(const nlohmann::json& json, sim::Measures& measures) {
  measures.counts = json.value("counts", measures.counts);
  for (const auto& [name, numbers] : json.value("times", std::map<std::string, std::vector<uint64_t>>())) {
    if (numbers.size() % 2 != 1) throw std::invalid_argument("no histogram");
    sim::Histogram& histogram = measures.times[name];
    histogram.max = numbers[0];
    for (size_t i = 1; i < numbers.size(); i += 2) {
      if (numbers[i] >= sim::Histogram::kBuckets) throw std::invalid_argument("no bucket");
      histogram.counts[static_cast<uint32_t>(numbers[i])] = numbers[i + 1];
    }
  }
}

// Clears the bits of the probes that are stored by name.
Probes ProbesByPosition(Probes::Words words) {
  for (size_t i = kProbesByPosition; i < kProbesMax; ++i) words.at(i / 64) &= ~(uint64_t{1} << i % 64);
  return Probes(words);
}

sim::Violation FindingOf(const nlohmann::json& json) { return {json.at("checker"), json.at("at_ns"), json.at("message")}; }

nlohmann::ordered_json FindingJson(const sim::Violation& found) {
  return {{"checker", found.checker}, {"at_ns", found.at}, {"message", found.message}};
}

// Throws unless the fields exist with their types.
SeedResult SeedResultOf(const nlohmann::json& json) {
  const auto text = [&json](const char* key) -> const std::string& { return json.at(key).get_ref<const std::string&>(); };
  SeedResult result;
  sim::RunResult& run = result.run;
  result.seed = NumberIn<10>(text("seed"));
  result.profile = json.value("profile", "");
  run.trace_hash = NumberIn<16>(text("hash"));
  run.events = json.at("events");
  run.simulated = json.at("simulated_ns");
  run.faults_struck = json.at("faults");
  Probes::Words words{};
  for (size_t i = 0; i < words.size() && i * kHexDigits < text("probes").size(); ++i) {
    words.at(i) = NumberIn<16>(std::string_view(text("probes")).substr(i * kHexDigits, kHexDigits));
  }
  run.probes = ProbesByPosition(words);
  result.named_probes = json.value("named_probes", result.named_probes);
  result.schedule = NumberIn<16>(json.value("schedule", "0"));
  result.left_out = json.value("left_out", false);
  ReadMeasures(json, run.measures);
  run.excuses = {json.value("undetectable_mistakes", 0U), json.value("lossy_restores", 0U)};
  ReadFigures(json, run);
  run.note = json.value("note", "");
  if (json.contains("slow")) run.slow = FindingOf(json.at("slow"));
  result.without_effect = json.value("without_effect", result.without_effect);
  if (text("verdict") == VerdictName(sim::Verdict::kOk)) return result;
  run.verdict = sim::Verdict::kInconclusive;
  if (text("verdict") == VerdictName(sim::Verdict::kInconclusive)) return result;
  run.verdict = sim::Verdict::kViolation;
  for (const nlohmann::json& found : json.at("violations")) run.violations.push_back(FindingOf(found));
  if (run.violations.empty()) throw std::invalid_argument("no violation");
  return result;
}

}  // namespace

std::vector<std::string> NamedProbesOf(const SeedResult& result) {
  std::vector<std::string> names = result.named_probes;
  for (size_t i = kProbesByPosition; i < ProbeCount(); ++i) {
    if (result.run.probes.Reached(static_cast<ProbeId>(i))) names.emplace_back(ProbeName(static_cast<ProbeId>(i)));
  }
  for (const std::string& mark : result.run.marks) names.push_back(std::string(kMarkPrefix) + mark);
  return names;
}

const char* VerdictName(sim::Verdict verdict) {
  if (verdict == sim::Verdict::kOk) return "ok";
  return verdict == sim::Verdict::kViolation ? "violation" : "inconclusive";
}

sim::RunResult ResultOfEnd(const WorkerEnd& end) {
  sim::RunResult run;
  run.verdict = end.kind == WorkerEnd::kKilled ? sim::Verdict::kInconclusive : sim::Verdict::kViolation;
  run.note = end.kind == WorkerEnd::kHung ? "the process that ran this seed hung: a step did not end within --hang-after"
                                          : "the process that ran this seed ended: " + end.how;
  if (end.kind != WorkerEnd::kKilled)
    run.violations.push_back({end.kind == WorkerEnd::kHung ? "resource.bounded" : "core.check", 0, run.note});
  return run;
}

nlohmann::json ParseWithoutFloats(std::string_view line) {
  nlohmann::json json = nlohmann::json::parse(line);
  std::vector<const nlohmann::json*> pending = {&json};
  while (!pending.empty()) {
    const nlohmann::json& value = *pending.back();
    pending.pop_back();
    if (value.is_number_float()) return nullptr;
    if (!value.is_structured()) continue;
    for (const nlohmann::json& child : value) pending.push_back(&child);
  }
  return json;
}

std::string FormatSeedResult(const SeedResult& result) {
  const sim::RunResult& run = result.run;
  std::string probes;
  const Probes positioned = ProbesByPosition(run.probes.words());
  for (size_t first = 0; first < kProbesByPosition; first += 64)
    absl::StrAppend(&probes, absl::Hex(positioned.words().at(first / 64), absl::kZeroPad16));
  nlohmann::ordered_json json = {{"seed", std::to_string(result.seed)},
                                 {"verdict", VerdictName(run.verdict)},
                                 {"hash", absl::StrCat(absl::Hex(run.trace_hash, absl::kZeroPad16))},
                                 {"events", run.events},
                                 {"simulated_ns", run.simulated},
                                 {"probes", probes},
                                 {"faults", run.faults_struck}};
  if (!result.profile.empty()) json["profile"] = result.profile;
  if (run.excuses.undetectable_mistakes > 0) json["undetectable_mistakes"] = run.excuses.undetectable_mistakes;
  if (run.excuses.lossy_restores > 0) json["lossy_restores"] = run.excuses.lossy_restores;
  if (const std::vector<std::string> named = NamedProbesOf(result); !named.empty()) json["named_probes"] = named;
  if (result.schedule != 0) json["schedule"] = absl::StrCat(absl::Hex(result.schedule, absl::kZeroPad16));
  if (result.left_out) json["left_out"] = true;
  WriteFigures(run, json);
  WriteMeasures(run.measures, json);
  if (!run.note.empty()) json["note"] = run.note;
  if (run.slow.has_value()) json["slow"] = FindingJson(*run.slow);
  if (!result.without_effect.empty()) json["without_effect"] = result.without_effect;
  for (const sim::Violation& found : run.violations) json["violations"].push_back(FindingJson(found));
  std::string line = JsonText(json);
  line.pop_back();
  return line + ChecksumEnd(line);
}

std::optional<SeedResult> ParseSeedResult(std::string_view line) {
  if (!line.ends_with(ChecksumEnd(line.substr(0, line.rfind(kChecksumKey))))) return std::nullopt;
  try {
    return SeedResultOf(ParseWithoutFloats(line));
  } catch (const nlohmann::json::exception&) {
    return std::nullopt;
  } catch (const std::invalid_argument&) {
    return std::nullopt;
  }
}

}  // namespace bramah::lab
