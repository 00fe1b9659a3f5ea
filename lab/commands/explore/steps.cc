#include "lab/commands/explore/steps.h"

#include <algorithm>
#include <cstdio>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "absl/strings/str_split.h"
#include "lab/commands/sim_common.h"
#include "ui/terminal/text_table.h"

namespace bramah::lab {
namespace {

namespace explore = sim::explore;
using Json = nlohmann::ordered_json;

std::vector<std::string> TextsOf(const std::vector<explore::Step>& steps) {
  std::vector<std::string> texts;
  texts.reserve(steps.size());
  for (const explore::Step step : steps) texts.push_back(step.Text());
  return texts;
}

std::string SetText(uint32_t set) {
  std::vector<std::string> names;
  for (uint32_t id = 1; id <= explore::kReplicasMax; ++id) {
    if ((set >> id & 1) != 0) names.push_back(absl::StrCat("r", id));
  }
  return absl::StrCat("{", absl::StrJoin(names, " "), "}");
}

Json StateJson(const explore::Bounds& bounds, const explore::Summary& state) {
  std::vector<uint32_t> log;
  for (uint32_t index = 1; index <= state.log.size(); ++index) log.push_back(state.log.TermAt(index));
  uint32_t durable = state.log.size();
  while (!state.durable.log.StartsWith(state.log.Prefix(durable))) --durable;
  const char* const role = state.leads() ? "leader" : state.role == explore::Role::kCandidate ? "candidate" : "follower";
  std::string text = absl::StrCat(role, " in term ", state.term);
  if (state.vote != 0 && !state.leads()) absl::StrAppend(&text, ", voted for r", state.vote);
  if (state.durable.term != state.term || state.durable.vote != state.vote) text += " (not durable)";
  if (bounds.scenario == explore::Scenario::kMembership) text += ", voters " + SetText(state.voters.former);
  if (state.voters.coming != state.voters.former) text += " and " + SetText(state.voters.coming);
  return {{"role", role},       {"term", state.term},     {"vote", state.vote},         {"log", log},
          {"durable", durable}, {"commit", state.commit}, {"snapshot", state.snapshot}, {"text", text}};
}

std::string StateText(const Json& state) {
  std::string text = absl::StrCat(state["text"].get<std::string>(), ", log ", state["log"].dump());
  if (state["durable"] != state["log"].size()) text += ", durable " + state["durable"].dump();
  if (state["snapshot"] != 0) text += ", snapshot " + state["snapshot"].dump();
  return text + ", commit " + state["commit"].dump();
}

Json TakeAndDescribe(const explore::Bounds& bounds, explore::Execution& execution, explore::Step step) {
  Json json = {{"step", step.Text()}, {"replica", step.replica}, {"received", ""}, {"sent", Json::array()}};
  const std::vector<explore::Envelope>& messages = execution.messages();
  if (step.action.kind == explore::Action::kReceive) {
    const explore::Envelope& received = messages[step.action.number - 1];
    json["received"] = absl::StrCat("from r", received.from, ", ", Describe(received));
  }
  size_t sent = messages.size();
  execution.Take(step);
  for (; sent < messages.size(); ++sent) {
    const explore::Envelope& message = messages[sent];
    const char* const wait = message.syncs == 0 ? "" : message.syncs == 1 ? " (after a sync)" : " (after two syncs)";
    json["sent"].push_back(absl::StrCat(sent + 1, " to r", message.to, ", ", Describe(message), wait));
  }
  json["state"] = StateJson(bounds, execution.SummaryOf(step.replica));
  return json;
}

}  // namespace

std::optional<Failure> ParseSteps(const explore::Bounds& bounds, const std::string& text, std::vector<explore::Step>& steps) {
  explore::Execution execution(bounds);
  for (const absl::string_view word : absl::StrSplit(text, ',', absl::SkipEmpty())) {
    if (execution.finding().has_value()) break;
    const std::vector<explore::Step> choices = execution.Choices();
    const std::vector<std::string> texts = TextsOf(choices);
    const auto found = std::find(texts.begin(), texts.end(), Keyword(std::string(word)));
    const std::string which = absl::StrCat("step ", steps.size() + 1, " of --steps, '", word, "', ");
    if (choices.empty()) {
      return UsageFailure(absl::StrCat(which, "is beyond ", explore::kTermsMax, " terms or ", explore::kEntriesMax, " entries"),
                          "end the steps before it");
    }
    if (found == texts.end()) return UsageFailure(which + "is not possible there", "use one of " + absl::StrJoin(texts, ", "));
    execution.Take(steps.emplace_back(choices[found - texts.begin()]));
  }
  return std::nullopt;
}

void DescribeSteps(const explore::Bounds& bounds, const std::vector<explore::Step>& steps, Json& report) {
  explore::Execution execution(bounds);
  for (uint32_t id = 1; id <= bounds.replicas(); ++id) report["start"].push_back(StateJson(bounds, execution.SummaryOf(id)));
  report["steps"] = Json::array();
  for (const explore::Step step : steps) report["steps"].push_back(TakeAndDescribe(bounds, execution, step));
  report["next"] = TextsOf(execution.Choices());
  const std::optional<explore::Finding>& finding = execution.finding();
  report["violation"] = finding.has_value() ? Json{{"checker", finding->checker}, {"message", finding->message}} : Json();
  const std::string listed = steps.empty() ? "''" : absl::StrJoin(TextsOf(steps), ",");
  report["repro"] = absl::StrCat(SimArgs().program, " explore ", explore::NameOf(bounds.scenario), " --disk ",
                                 explore::NameOf(bounds.disk), SetFlagOf(bounds), " --steps ", listed);
}

void PrintSteps(const Json& report) {
  TextTable table;
  int number = 0;
  for (const Json& state : report["start"]) table.Add({absl::StrCat("    r", ++number), StateText(state)});
  number = 0;
  for (const Json& step : report["steps"]) {
    table.Add(
        {absl::StrCat(absl::Dec(++number, absl::kSpacePad3), " ", step["step"].get<std::string>()), StateText(step["state"])});
    for (const Json& sent : step["sent"]) table.Add({"", "  sends " + sent.get<std::string>()});
  }
  table.Print();
  if (!report["next"].empty())
    std::printf("next: %s\n", absl::StrJoin(report["next"].get<std::vector<std::string>>(), " ").c_str());
}

}  // namespace bramah::lab
