// bramah batch: changes of several nodes, all or none [D-61].
#include <cstdint>
#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "bramah/batch.h"
#include "bramah/handle.h"
#include "cli/client/library.h"
#include "cli/files/batch_script.h"
#include "cli/client/lock_out.h"
#include "cli/files/verbs.h"
#include "net_real/base/input.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

constexpr size_t kScriptBytesMax = 64 << 20;  // of the largest batch that the cell may take: every part as large as it can be

// A removal goes by path, so that the cell refuses it while the lock is held.
bool ByHandle(const v1::Command& part) { return part.path().empty() && part.kind() != v1::DELETE; }

std::string TargetOf(const BatchLine& line) { return FormatGlobalName(line.target.cell, line.target.path); }
std::string InLine(const BatchLine& line) { return " (line " + std::to_string(line.number) + ")"; }
// "/ls/demo/a (line 3)": what a refusal is about, as the user wrote it.
std::string Where(const BatchLine& line) { return TargetOf(line) + InLine(line); }

std::vector<const BatchLine*> AllOf(const BatchScript& script) {
  std::vector<const BatchLine*> all;
  for (const std::vector<BatchLine>* lines : {&script.guards, &script.parts, &script.otherwise}) {
    for (const BatchLine& line : *lines) all.push_back(&line);
  }
  return all;
}

// Who wrote a name with a blank may not know that it ended there.
Failure WithHint(Failure failure, const BatchScript& script) {
  for (const BatchLine* line : AllOf(script)) {
    const bool hint = failure.code == "not_found" && !line->quoted && failure.cause.starts_with(Where(*line));
    const bool removes = line->part.kind() == v1::DELETE && failure.cause.starts_with(Where(*line));
    if (failure.code == "not_found" && removes) failure.remedy = "check the path";
    if (hint) failure.remedy += "; quote a PATH that contains spaces";
  }
  return failure;
}

// Why a line cannot be taken as it stands: a file is there whose name goes on where the line's value is thought to begin. As any
// replica knows it, for this is only about what the user has in mind.
std::optional<Failure> FindAmbiguity(Session& session, const BatchLine& line) {
  for (const std::string& path : OtherPaths(line)) {
    const std::string name = FormatGlobalName(line.target.cell, path);
    if (!session.GetStat(name, {.stale = true}).ok()) continue;
    return Failure{net_real::kExitUsage, "ambiguous_path", Where(line) + " could also be '" + name + "', which exists",
                   "write the PATH in quotes"};
  }
  return std::nullopt;
}

std::optional<Failure> FindLockOut(const Context& context, Session& session, const BatchLine& line) {
  const AclReader acls(session, line.target.cell, context.principal);
  if (line.part.kind() == v1::SET_CONTENTS) return RefuseLockOutByContents(acls, line.target.path, line.part.contents());
  return line.part.kind() == v1::DELETE ? RefuseLockOutByContents(acls, line.target.path, std::nullopt) : std::nullopt;
}

// One handle for each node that is there; for writing if anything is to be changed through it.
using Handles = std::map<std::string, Handle>;

std::optional<Failure> OpenNodes(Session& session, const BatchScript& script, Handles* handles) {
  std::map<std::string, bool> writes;
  for (const BatchLine* line : AllOf(script)) writes[line->target.path] |= ByHandle(line->part) && line->part.kind() != v1::GUARD;
  for (const BatchLine* line : AllOf(script)) {
    const std::string& path = line->target.path;
    if (!ByHandle(line->part) || handles->contains(path)) continue;
    const absl::StatusOr<Handle> opened = Handle::Open(session, TargetOf(*line), {.write = writes[path]});
    if (!opened.ok()) {
      Failure failure = FailureOf(opened.status());
      if (failure.cause.starts_with(TargetOf(*line))) failure.cause.insert(TargetOf(*line).size(), InLine(*line));
      return failure;
    }
    handles->emplace(path, *opened);
  }
  return std::nullopt;
}

void AddLine(const BatchLine& line, const Handles& handles, bool force, Batch* batch) {
  const v1::Command& part = line.part;
  const std::string name = TargetOf(line);
  const auto handle = handles.find(line.target.path);
  switch (part.kind()) {
    case v1::GUARD:
      if (!ByHandle(part)) {
        batch->IfAbsent(name);
      } else if (part.compare()) {
        batch->IfUnchanged(handle->second, part.generation());
      } else if (part.equals()) {
        batch->IfContains(handle->second, part.contents());
      } else {
        batch->IfThere(handle->second);
      }
      break;
    case v1::CREATE:
      (part.open_flags() & v1::OPEN_DIRECTORY) != 0 ? batch->CreateDirectory(name) : batch->Create(name, part.contents());
      break;
    case v1::SET_CONTENTS: batch->Write(handle->second, part.contents()); break;
    case v1::ADD: batch->Add(handle->second, part.delta()); break;
    default: batch->Remove(name, {.force = force});
  }
  batch->Named(Where(line));
}

Batch BatchOf(const BatchScript& script, const Handles& handles, bool force) {
  Batch batch;
  for (const BatchLine& line : script.guards) AddLine(line, handles, force, &batch);
  for (const BatchLine& line : script.parts) AddLine(line, handles, force, &batch);
  if (!script.otherwise.empty()) batch.Otherwise();
  for (const BatchLine& line : script.otherwise) AddLine(line, handles, force, &batch);
  return batch;
}

void PrintDone(const Context& context, const BatchScript& script, const Batch::Result& result) {
  if (!context.json) {
    std::printf("%s\n", result.as_wished ? "done" : "done otherwise");
    return;
  }
  ordered_json changes = ordered_json::array();
  const std::vector<BatchLine>& done = result.as_wished ? script.parts : script.otherwise;
  for (size_t i = 0; i < done.size() && i < result.instances.size(); ++i) {
    changes.push_back({{"path", TargetOf(done[i])},
                       {"created", done[i].part.kind() == v1::CREATE},
                       {"instance", result.instances[i]},
                       {"content_generation", result.generations[i]},
                       {"value", result.values[i]},
                       {"value_text", std::to_string(result.values[i])}});
  }
  const ordered_json json = {{"guarded", result.as_wished}, {"changes", changes}};
  std::printf("%s\n", JsonText(json, 2).c_str());
}

std::optional<Failure> Make(const Context& context, const BatchScript& script, const std::optional<std::string>& sequencer,
                            bool force) {
  const std::vector<const BatchLine*> all = AllOf(script);
  const std::string& cell = all.front()->target.cell;
  for (const BatchLine* line : all) {
    if (line->target.cell == cell) continue;
    return Failure{net_real::kExitUsage, "bad_batch",
                   "line " + std::to_string(line->number) + ": the path is not in cell '" + cell + "'",
                   "change one cell at a time"};
  }
  absl::StatusOr<Session> session = OpenSession(context, cell);
  if (!session.ok()) return FailureOf(session.status());
  for (const BatchLine* line : all) {
    if (auto failure = FindAmbiguity(*session, *line)) return failure;
    if (auto failure = force ? std::nullopt : FindLockOut(context, *session, *line)) return failure;
  }
  Handles handles;
  if (auto failure = OpenNodes(*session, script, &handles)) return failure;
  Batch batch = BatchOf(script, handles, force);
  if (sequencer.has_value()) batch.IfHeld(*sequencer);
  const absl::StatusOr<Batch::Result> result = batch.Commit(*session);
  if (!result.ok()) return FailureOf(result.status());
  PrintDone(context, script, *result);
  return std::nullopt;
}

int RunBatch(const Context& context, const std::string& file, const std::optional<std::string>& sequencer, bool force) {
  if (auto failure = CheckSequencerForm(sequencer)) return Report(context, *failure);
  std::string text;
  if (auto failure = net_real::ReadTextFile(file, kScriptBytesMax, &text)) return Report(context, *failure);
  BatchScript script;
  if (auto failure = ParseBatch(text, &script)) return Report(context, *failure);
  std::vector<const BatchLine*> changes = AllOf(script);
  changes.erase(changes.begin(), changes.begin() + static_cast<ptrdiff_t>(script.guards.size()));
  for (const BatchLine* line : changes) {
    if (auto failure = RefuseBadPrincipals(line->target.path, line->part.contents())) return Report(context, *failure);
  }
  if (auto failure = Make(context, script, sequencer, force)) return Report(context, WithHint(*failure, script));
  return net_real::kExitOk;
}

}  // namespace

void AddBatchVerb(CLI::App& app, Context& context) {
  const auto file = std::make_shared<std::string>("-");
  CLI::App* const verb = app.add_subcommand("batch", "Change several nodes in one atomic transaction");
  verb->add_option("file", *file, "Script (syntax below); - for standard input")->capture_default_str()->type_name("FILE");
  const auto sequencer = std::make_shared<std::optional<std::string>>();
  AddSequencerOption(*verb, *sequencer);
  const auto force = std::make_shared<bool>(false);
  verb->add_flag("--force", *force, "Remove a file even if its lock is held, or change an ACL even if that locks you out");
  verb->footer(std::string("Script syntax:\n") + kBatchGrammar);
  verb->callback([=, &context] { context.run = [=, &context] { return RunBatch(context, *file, *sequencer, *force); }; });
}

}  // namespace bramah::cli
