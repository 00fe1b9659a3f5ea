// sim list, sim checkers: the names that plans and options may use.
#include <array>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_format.h"
#include "core/api/event.h"
#include "core/base/probe.h"
#include "lab/commands/knobs.h"
#include "lab/commands/verbs.h"
#include "sim/check/checker_ids.h"
#include "sim/check/excuses.h"
#include "sim/plan/meanings.h"
#include "sim/plan/trigger_names.h"
#include "ui/terminal/text_table.h"

namespace bramah::lab {
namespace {

using Meanings = std::vector<std::pair<std::string, std::string>>;  // by name

Meanings ListFaults() {
  Meanings list;
  for (int number = 1; number <= v1::Fault::Kind_MAX; ++number) {
    const auto kind = static_cast<v1::Fault::Kind>(number);
    const char* const target = sim::IsOfLinks(kind) ? " (from, to)" : kind == v1::Fault::CALM ? "" : " (process)";
    list.emplace_back(v1::Fault::Kind_Name(kind), std::string(sim::MeaningOf(kind).effect) + target);
  }
  return list;
}

Meanings ListOperations() {
  Meanings list;
  for (int number = 1; number <= v1::Operation::Kind_MAX; ++number) {
    const auto kind = static_cast<v1::Operation::Kind>(number);
    if (v1::Operation::Kind_IsValid(number)) list.emplace_back(v1::Operation::Kind_Name(kind), sim::MeaningOf(kind));
  }
  return list;
}

Meanings ListEvents() {
  Meanings list;
  for (int number = 0; number <= CoreEvent::kLast; ++number) {
    const auto kind = static_cast<CoreEvent::Kind>(number);
    const bool of_client = sim::IsOfClients(kind);
    const bool of_both = of_client && sim::IsOfReplicas(kind);
    list.emplace_back(EventName(kind), kind >= CoreEvent::kProxyServing ? "of a proxy"
                                       : of_both                        ? "of any process"
                                       : of_client                      ? "of a client"
                                                                        : "of a replica");
  }
  return list;
}

Meanings ListProbes() {
  Meanings list;
  for (size_t i = 0; i < ProbeCount(); ++i)
    list.emplace_back(ProbeName(static_cast<ProbeId>(i)), ProbeMeaning(static_cast<ProbeId>(i)));
  return list;
}

Meanings ListCheckers() {
  Meanings list;
  for (const sim::CheckerInfo& checker : sim::kCheckers) list.emplace_back(checker.id, checker.meaning);
  return list;
}

Meanings ListExcuses() {
  Meanings list;
  for (const sim::ExcuseInfo& excuse : sim::KnownExcuses())
    list.emplace_back(excuse.id, absl::StrFormat("%s; covers %s", excuse.meaning, excuse.checkers));
  return list;
}

Meanings ListMessages() {
  Meanings list;
  for (int number = 0; number <= UINT8_MAX; ++number) {
    const std::string_view name = KindName(static_cast<MessageKind>(number));
    if (sim::MessageNamed(name).has_value()) list.emplace_back(name, "when it is sent");
  }
  return list;
}

// Describes the knobs, or else the other fields of a plan.
std::vector<FieldInfo> DescribeFields(bool knobs) {
  std::vector<FieldInfo> infos;
  for (const sim::PlanField& field : sim::AllPlanFields()) {
    if (field.is_knob() == knobs) infos.push_back(DescribeField(field));
  }
  return infos;
}

Meanings ListKnobs() {
  Meanings list;
  for (const FieldInfo& knob : DescribeFields(/*knobs=*/true))
    list.emplace_back(knob.name, absl::StrFormat("[%s; default: %s] %s", knob.unit, knob.default_value, knob.meaning));
  return list;
}

Meanings ListFields() {
  Meanings list;
  for (const FieldInfo& field : DescribeFields(/*knobs=*/false))
    list.emplace_back(field.name, absl::StrFormat("[%s]%s%s", field.unit, field.meaning.empty() ? "" : " ", field.meaning));
  return list;
}

nlohmann::ordered_json KnobsJson() {
  nlohmann::ordered_json list;
  for (const FieldInfo& knob : DescribeFields(/*knobs=*/true)) {
    list.push_back(
        {{"id", knob.name}, {"meaning", knob.meaning}, {"group", knob.group}, {"unit", knob.unit}, {"default", knob.default_value}});
  }
  return list;
}

constexpr char kOtherFieldsNote[] =
    "A plan that you write has other defaults for some knobs; 'sim plan FILE' shows them.\n"
    "--set and --vary also take the other fields of a plan, which 'sim list fields' shows: replicas, workload.rate for all\n"
    "workloads, or workload.0.rate for the first. Join fields that change together: delay_min+delay_max=5ms, or =1ms+5ms.";

constexpr std::array<std::pair<const char*, Meanings (*)()>, 9> kTopics = {{{"faults", ListFaults},
                                                                            {"operations", ListOperations},
                                                                            {"events", ListEvents},
                                                                            {"messages", ListMessages},
                                                                            {"checkers", ListCheckers},
                                                                            {"excuses", ListExcuses},
                                                                            {"probes", ListProbes},
                                                                            {"knobs", ListKnobs},
                                                                            {"fields", ListFields}}};

// `only`: a topic, or empty for all. The excuses come with the checkers.
int RunList(const Context& context, const std::string& only) {
  nlohmann::ordered_json json;
  for (const auto& [topic, list] : kTopics) {
    const bool titled = only.empty() || (only == "checkers" && list == ListExcuses);
    if (!titled && only != topic) continue;
    if (titled && !context.json) absl::PrintF("%s%s:\n", json.empty() ? "" : "\n", topic);
    TextTable table;
    for (const auto& [id, meaning] : list()) {
      table.Add({titled ? "  " + id : id, meaning});
      json[topic].push_back({{"id", id}, {"meaning", meaning}});
    }
    if (!context.json) table.Print();
  }
  if (only == "knobs" && !context.json) absl::PrintF("\n%s\n", kOtherFieldsNote);
  if (json.contains("knobs")) json["knobs"] = KnobsJson();
  if (context.json) PrintIndentedJson(json);
  return net_real::kExitOk;
}

}  // namespace

void AddSimListVerbs(CLI::App& sim, Context& context) {
  CLI::App* list = sim.add_subcommand("list", "List the faults, operations, triggers and knobs of plans; checkers and probes");
  auto topic = std::make_shared<std::string>();
  std::vector<std::string> topics;
  topics.reserve(kTopics.size());
  for (const auto& [name, of] : kTopics) topics.emplace_back(name);
  list->add_option("topic", *topic, "List only this (default: everything)")->check(CLI::IsMember(topics))->type_name("TOPIC");
  list->callback([topic, &context] { context.run = [topic, &context] { return RunList(context, *topic); }; });
  sim.add_subcommand("checkers", "List the checkers with their invariants, and the excuses")->callback([&context] {
    context.run = [&context] { return RunList(context, "checkers"); };
  });
}

}  // namespace bramah::lab
