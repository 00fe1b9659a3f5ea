#include "sim/jepsen/jepsen_history.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "core/base/hash.h"
#include "core/base/time_text.h"
#include "core/client/client.h"
#include "sim/base/command_facts.h"
#include "sim/history/history.h"
#include "sim/world/world.h"

namespace bramah::sim {
namespace {

// The value of a register whose file does not exist.
constexpr char kEdnAbsent[] = ":absent";
// The history leaves this file out, because the founding of a cell may write it without a call.
constexpr char kFoundedFile[] = "/acl/operators";

// Returns the value of a register with these contents. Long contents are replaced by their hash.
std::string EdnOfContents(std::string_view contents) {
  constexpr size_t kShownMax = 64;
  if (contents.size() <= kShownMax) return EdnString(contents);
  return absl::StrCat(":xxh3-", absl::Hex(Hash64(contents), absl::kZeroPad16));
}

// `outcome` is null if no answer will come.
JepsenOperation::Type JepsenTypeOf(const v1::Outcome* outcome) {
  if (outcome == nullptr || OutcomeUnknown(outcome->code())) return JepsenOperation::kInfo;
  return outcome->code() == v1::OK ? JepsenOperation::kOk : JepsenOperation::kFail;
}

// Returns ":not-found" for NOT_FOUND, and so on.
std::string JepsenErrorOf(const v1::Outcome* outcome) {
  if (outcome == nullptr) return ":no-answer";
  return ":" + absl::StrReplaceAll(absl::AsciiStrToLower(v1::Code_Name(outcome->code())), {{"_", "-"}});
}

// What a call does to its register, in EDN.
struct RegisterAccess {
  std::string from;  // What the register must have held. Empty if anything will do.
  std::string to;    // What the register holds afterwards.
};

bool MayCreateNode(const v1::Command& command) {
  const v1::CommandKind kind = ThroughHandle(command.kind());
  return kind == v1::CREATE || (kind == v1::OPEN && (command.open_flags() & (v1::OPEN_MAY_CREATE | v1::OPEN_MUST_CREATE)) != 0);
}

// A directory is a register only if it has contents too.
bool AsksForPlainDirectory(const v1::Command& command) {
  return (command.open_flags() & (v1::OPEN_DIRECTORY | v1::OPEN_BOTH)) == v1::OPEN_DIRECTORY;
}

// Returns whether the cell may remove the node that `command` creates by itself.
bool AsksForEphemeralNode(const v1::Command& command) {
  return (command.open_flags() & (v1::OPEN_EPHEMERAL | v1::OPEN_SESSION_OWNED)) != 0;
}

// A successful Add shows the number before it, unless that is 0: an empty or absent file counts as 0 too.
RegisterAccess AccessOfSuccessfulAdd(const v1::Command& command, const v1::Outcome& outcome) {
  const int64_t before = Addend{command.delta()}.Before(outcome.value()).value_or(0);
  return {.from = before == 0 ? "" : EdnString(absl::StrCat(before)), .to = EdnString(absl::StrCat(outcome.value()))};
}

// No client sees when the cell removes an ephemeral node, so the removal is a write with an unknown outcome.
JepsenOperation RemovalOfEphemeral(JepsenOperation creation) {
  creation.function = ":write";
  creation.value = kEdnAbsent;
  creation.type = JepsenOperation::kInfo;
  creation.error = ":ephemeral";
  return creation;
}

}  // namespace

JepsenMoment JepsenHistory::NextMoment(Time at) {
  now_ = {.at = at, .order = now_.order + 1};
  return now_;
}

void JepsenHistory::ResolvePath(const Caller& caller, v1::Command& command) {
  if (command.handle() == 0) return;
  const auto node = caller.handles.find(command.handle());
  const std::string path = node == caller.handles.end() ? "" : node->second.path;
  // An OPEN with a handle names a node below that of the handle.
  const bool is_below = command.kind() == v1::OPEN && !path.empty();
  command.set_path(is_below ? absl::StrCat(path == "/" ? "" : path, "/", command.path()) : path);
}

void JepsenHistory::Called(Time at, ProcessId process, const Call& call, std::string_view) {
  if (call.command->stale()) return;
  Caller& caller = callers_[process];
  caller.name = world_->NameOf(process);
  OpenCall& open = caller.calls[call.call];
  open = {.command = *call.command, .invoked = NextMoment(at)};
  ResolvePath(caller, open.command);
  for (v1::Command& part : *open.command.mutable_parts()) ResolvePath(caller, part);
  for (v1::Command& part : *open.command.mutable_otherwise()) ResolvePath(caller, part);
  const auto hold = caller.holds.find(open.command.handle());
  if (open.command.kind() == v1::RELEASE && hold != caller.holds.end()) open.release = hold->second.release;
}

void JepsenHistory::Answered(Time at, ProcessId process, CallId call, const v1::Outcome& outcome) {
  Caller& caller = callers_[process];
  const auto open = caller.calls.extract(call);
  if (open.empty()) return;
  NextMoment(at);
  const v1::Command& command = open.mapped().command;
  if (command.kind() == v1::OPEN && outcome.code() == v1::OK) {
    caller.handles[outcome.handle()] = {command.path(), outcome.instance()};
  }
  Complete(caller, open.mapped(), &outcome);
  if (command.kind() == v1::CLOSE) caller.handles.erase(command.handle());
  UpdateHolds(at, process, world_->NodeOf(process));
}

void JepsenHistory::Complete(Caller& caller, const OpenCall& call, const v1::Outcome* outcome) {
  const v1::Outcome& answer = outcome != nullptr ? *outcome : v1::Outcome::default_instance();
  JepsenOperation operation;
  operation.client = caller.name;
  operation.invoked = call.invoked;
  operation.completed = now_;
  operation.type = JepsenTypeOf(outcome);
  operation.error = JepsenErrorOf(outcome);

  // The first successful RELEASE replaces the release with an unknown outcome that AddAcquire has added.
  if (call.release.has_value() && operation.type == JepsenOperation::kOk) {
    JepsenOperation& release = operations_[*call.release];
    if (release.type != JepsenOperation::kOk) {
      operation.key = release.key;
      operation.function = ":release";
      release = operation;
    }
  } else if (call.command.kind() == v1::ACQUIRE) {
    AddAcquire(caller, call.command, answer, operation);
  } else if (call.command.kind() == v1::BATCH) {
    AddBatch(caller, call.command, answer, operation);
  } else {
    AddRegisterCall(caller, call.command, answer, operation);
  }
}

// Only a success says which of the two lists of parts the guards have chosen. Otherwise both are added.
void JepsenHistory::AddBatch(const Caller& caller, const v1::Command& batch, const v1::Outcome& outcome,
                             const JepsenOperation& operation) {
  for (const bool guarded : {true, false}) {
    if (operation.type == JepsenOperation::kOk && outcome.guarded() != guarded) continue;
    const auto& parts = guarded ? batch.parts() : batch.otherwise();
    for (int i = 0; i < parts.size(); ++i) {
      const v1::Outcome& of_part = i < outcome.parts_size() ? outcome.parts(i) : v1::Outcome::default_instance();
      AddRegisterCall(caller, parts[i], of_part, operation);
    }
  }
}

std::string JepsenHistory::ComparedValue(const v1::Command& command, uint64_t instance) const {
  if (!command.compare()) return "";
  const auto known = values_.find({instance, command.generation()});
  return known == values_.end() ? "" : known->second;
}

void JepsenHistory::NoteUnknownAdd(const JepsenOperation& add) {
  JepsenMoment& first = unknown_adds_[add.key];
  first = std::min(first, add.invoked);
}

void JepsenHistory::AddRegisterCall(const Caller& caller, const v1::Command& command, const v1::Outcome& outcome,
                                    JepsenOperation operation) {
  if (command.path().empty() || command.path() == kFoundedFile) return;
  operation.key = "{:register " + EdnString(command.path()) + "}";
  const v1::CommandKind kind = ThroughHandle(command.kind());
  const bool ok = operation.type == JepsenOperation::kOk;
  const bool not_found = outcome.code() == v1::NOT_FOUND;
  const bool creates = MayCreateNode(command);
  const bool reads = !creates && (kind == v1::GET_CONTENTS || (kind == v1::OPEN && not_found));
  const auto node = caller.handles.find(command.handle());
  const uint64_t instance = outcome.instance() == 0 && node != caller.handles.end() ? node->second.instance : outcome.instance();

  RegisterAccess access;
  if (creates) {
    const bool found_node = ok && kind == v1::OPEN && !outcome.created();
    if (found_node || AsksForPlainDirectory(command)) return;
    access = {.from = kEdnAbsent, .to = EdnOfContents(command.contents())};
  } else if (reads) {
    // A read has no effect, so one with an unknown outcome counts as failed.
    operation.type = ok || not_found ? JepsenOperation::kOk : JepsenOperation::kFail;
    access.to = ok ? EdnOfContents(outcome.contents()) : kEdnAbsent;
  } else if (kind == v1::ADD) {
    if (operation.type == JepsenOperation::kInfo) NoteUnknownAdd(operation);
    if (!ok) return;
    access = AccessOfSuccessfulAdd(command, outcome);
  } else if (kind == v1::SET_CONTENTS) {
    access = {.from = ComparedValue(command, instance), .to = EdnOfContents(command.contents())};
  } else if (kind == v1::DELETE) {
    access = {.from = ComparedValue(command, instance), .to = kEdnAbsent};
  } else {
    return;
  }

  if (ok && kind != v1::DELETE) values_.try_emplace({instance, outcome.content_generation()}, access.to);
  if (access.from.empty()) {
    operation.function = reads ? ":read" : ":write";
    operation.value = access.to;
  } else {
    operation.function = ":cas";
    operation.value = absl::StrCat("[", access.from, " ", access.to, "]");
  }
  operations_.push_back(operation);
  if (creates && AsksForEphemeralNode(command) && operation.type != JepsenOperation::kFail) {
    operations_.push_back(RemovalOfEphemeral(operation));
  }
}

void JepsenHistory::AddAcquire(Caller& caller, const v1::Command& command, const v1::Outcome& outcome,
                               JepsenOperation operation) {
  if (command.mode() != v1::EXCLUSIVE || command.path().empty()) return;
  const bool ok = operation.type == JepsenOperation::kOk;
  const auto hold = caller.holds.find(command.handle());
  const bool holds_already = hold != caller.holds.end() && hold->second.generation == outcome.lock_generation();
  if (ok && holds_already) return;
  const std::string permit = outcome.permit() == 0 ? "" : absl::StrCat(", :permit ", outcome.permit());
  operation.key = absl::StrCat("{:lock ", EdnString(command.path()), permit, "}");
  operation.function = ":acquire";
  // A grant that arrives without a lease promises nothing: another client may have had the lock meanwhile.
  if (ok && caller.lease_end <= now_.at) {
    operation.type = JepsenOperation::kInfo;
    operation.error = ":jeopardy";
  }
  operations_.push_back(operation);
  if (operation.type != JepsenOperation::kOk) return;
  // Every hold ends somehow, so its release is added at once. UpdateHolds moves it forward while the client believes in the hold.
  caller.holds[command.handle()] = {.generation = outcome.lock_generation(), .release = operations_.size()};
  const JepsenMoment held = NextMoment(now_.at);
  operations_.push_back({.client = caller.name,
                         .key = operation.key,
                         .function = ":release",
                         .type = JepsenOperation::kInfo,
                         .error = ":hold-ended",
                         .invoked = held,
                         .completed = held});
}

void JepsenHistory::UpdateHolds(Time at, ProcessId process, const Node* node) {
  const client::ClientView* const view = node == nullptr ? nullptr : node->client_view();
  const auto found = callers_.find(process);
  if (found == callers_.end()) return;
  Caller& caller = found->second;
  // A lease ends without a step of its client, and before all else of that instant.
  const JepsenMoment believed = std::min(NextMoment(at), JepsenMoment{caller.lease_end, 0});
  for (const auto& [handle, hold] : caller.holds) {
    JepsenOperation& release = operations_[hold.release];
    if (release.type != JepsenOperation::kInfo) continue;
    release.invoked = std::max(release.invoked, believed);
    release.completed = release.invoked;
  }
  std::erase_if(caller.holds, [view](const auto& hold) { return view == nullptr || !view->Holds(HandleId(hold.first)); });
  const bool active = view != nullptr && view->state == client::SessionState::kActive;
  caller.lease_end = active ? world_->ClockOf(process).ToReal(view->lease_end) : 0;
}

void JepsenHistory::Stepped(Time at, ProcessId process, const Node& node, const Input&, const Effects&) {
  UpdateHolds(at, process, &node);
}

void JepsenHistory::ClockChanged(Time at, ProcessId process, const LocalClock&) {
  UpdateHolds(at, process, world_->NodeOf(process));
}

void JepsenHistory::Crashed(Time at, ProcessId process, bool) {
  UpdateHolds(at, process, nullptr);
  const auto caller = callers_.extract(process);
  if (caller.empty()) return;
  for (const auto& [id, call] : caller.mapped().calls) Complete(caller.mapped(), call, nullptr);
}

void JepsenHistory::Restored(Time at, const cell::Cell&) { restored_ = std::min(restored_, NextMoment(at)); }

void JepsenHistory::Ended(Time at) {
  // The open calls and holds of each client end as in a crash.
  while (!callers_.empty()) Crashed(at, callers_.begin()->first, /*machine=*/false);
}

std::string JepsenHistory::Text() const {
  // A history that is cut off stays linearizable, if what was under way has an unknown outcome.
  std::vector<JepsenOperation> kept;
  for (JepsenOperation operation : operations_) {
    const auto add = unknown_adds_.find(operation.key);
    const JepsenMoment end = add == unknown_adds_.end() ? restored_ : std::min(restored_, add->second);
    if (operation.invoked >= end) continue;
    if (operation.completed > end) {
      operation.type = operation.function == ":read" ? JepsenOperation::kFail : JepsenOperation::kInfo;
      operation.error = ":history-ends";
      operation.completed = end;
    }
    kept.push_back(std::move(operation));
  }
  return JepsenText(kept);
}

std::vector<std::string> JepsenHistory::Omissions() const {
  std::vector<std::string> omissions;
  for (const auto& [key, add] : unknown_adds_) {
    if (add >= restored_) continue;
    omissions.push_back(
        absl::StrCat("the history of ", key, " ends at ", TimeText(add.at), ", at an Add with an unknown outcome"));
  }
  if (restored_.at != kNever) {
    omissions.push_back("the history ends at " + TimeText(restored_.at) + ", when the cell is restored");
  }
  return omissions;
}

}  // namespace bramah::sim
