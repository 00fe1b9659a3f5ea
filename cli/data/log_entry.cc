#include "cli/data/log_entry.h"

#include "absl/strings/str_cat.h"
#include "cli/client/seat.h"
#include "core/base/time.h"
#include "core/base/time_text.h"
#include "core/wire/wire.pb.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

template <class M>
M Parsed(std::string_view bytes) {
  M message;
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) message.Clear();
  return message;
}

// A later release may have written kinds that this one has no name for.
std::string KindName(v1::CommandKind kind) {
  const std::string& name = v1::CommandKind_Name(kind);
  return name.empty() ? "KIND_" + std::to_string(static_cast<int>(kind)) : name;
}

// The kind, and the path if it has one. In a NEW_EPOCH that field is the cell's name.
ordered_json JsonOfCommand(const v1::Command& command) {
  ordered_json json = {{"kind", KindName(command.kind())}};
  if (!command.path().empty() && command.kind() != v1::NEW_EPOCH) json["path"] = command.path();
  return json;
}

ordered_json ChangesOf(const v1::Command& batch) {
  ordered_json changes = ordered_json::array();
  for (const v1::Command& part : batch.parts()) changes.push_back(JsonOfCommand(part));
  for (const v1::Command& part : batch.otherwise()) changes.push_back(JsonOfCommand(part));
  return changes;
}

std::string TextOfCommand(const ordered_json& command) {
  const std::string kind = command["kind"];
  return command.contains("path") ? kind + " " + Escaped(command["path"].get<std::string>()) : kind;
}

// What stands behind the kind.
std::string WhatOf(const ordered_json& entry) {
  if (entry.contains("members")) return TextOfMembers(entry["members"]);
  std::string text;
  const auto add = [&text](const std::string& what) { text += (text.empty() ? "" : ", ") + what; };
  if (entry.contains("path")) add(Escaped(entry["path"].get<std::string>()));
  if (entry.contains("changes")) {
    for (const ordered_json& change : entry["changes"]) add(TextOfCommand(change));
  }
  if (entry.contains("session")) add("session " + entry["session"].get<std::string>());
  return text;
}

}  // namespace

ordered_json JsonOfEntry(LogIndex index, const raft::Entry& entry) {
  ordered_json json = {{"index", index.value()},
                       {"term", entry.term().value()},
                       {"cluster_time_ms", entry.cluster_time() / kMillisecond}};
  if (entry.kind() == raft::EntryKind::kConfiguration) {
    json["kind"] = "CONFIGURATION";
    json["members"] = JsonOfMembers(entry.payload());
    return json;
  }
  const auto command = Parsed<v1::Command>(entry.payload());
  json.update(JsonOfCommand(command));
  if (command.kind() == v1::BATCH) json["changes"] = ChangesOf(command);
  if (command.session() != 0) json["session"] = absl::StrCat(absl::Hex(command.session(), absl::kZeroPad16));
  return json;
}

ordered_json JsonOfMembers(std::string_view configuration) {
  const auto parsed = Parsed<v1::Configuration>(configuration);
  ordered_json members = ordered_json::array();
  for (const v1::Member& member : parsed.members()) {
    members.push_back({{"id", member.id()}, {"endpoint", member.endpoint()}, {"seat", SeatOf(member)}});
  }
  return members;
}

TextTable::Row RowOfEntry(const ordered_json& entry) {
  return {entry["index"].dump(), entry["term"].dump(), TimeText(entry["cluster_time_ms"].get<int64_t>() * kMillisecond),
          entry["kind"].get<std::string>(), WhatOf(entry)};
}

std::string TextOfMembers(const ordered_json& members) {
  std::string text;
  for (const ordered_json& member : members) {
    text += (text.empty() ? "" : ", ") + std::to_string(member["id"].get<uint32_t>()) + "=" +
            Escaped(member["endpoint"].get<std::string>()) + " " + member["seat"].get<std::string>();
  }
  return text.empty() ? "none" : text;
}

}  // namespace bramah::cli
