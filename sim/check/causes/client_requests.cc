#include "sim/check/causes/client_requests.h"

#include <algorithm>

#include "core/api/path.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

// [D-56]
constexpr size_t kOpenCallsMax = 512;

bool GoesThrough(const v1::Command& command, uint64_t handle) {
  for (const auto* parts : {&command.guards(), &command.parts(), &command.otherwise()}) {
    for (const v1::Command& part : *parts) {
      if (part.handle() == handle) return true;
    }
  }
  return command.handle() == handle;
}

bool DoomsPath(const v1::Command& change) {
  return change.kind() == v1::DELETE_AT || (change.open_flags() & v1::OPEN_SESSION_OWNED) != 0;
}

}  // namespace

bool ClientRecord::Asks(v1::CommandKind kind, uint64_t handle) const {
  return std::any_of(calls.begin(), calls.end(), [&](const auto& call) {
    return call.second.command.kind() == kind && call.second.command.handle() == handle;
  });
}

void ClientRequests::Called(uint32_t client, Time local, const Call& call) {
  ClientRecord& record = Of(client);
  const auto closed = record.handles.find(call.command->kind() == v1::CLOSE ? call.command->handle() : 0);
  const std::string closes = closed == record.handles.end() ? "" : closed->second.path;
  GiveUp(record, *call.command);
  OpenCall& open = record.calls[call.call];
  open.closes = closes;
  v1::Command& command = open.command = *call.command;
  open.local = local;
  open.waits = call.wait;
  Resolve(record, command, open.causes);
  for (auto* parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()}) {
    for (v1::Command& part : *parts) Resolve(record, part, open.causes);
  }
  const bool has_session = record.state != client::SessionState::kNone && record.state != client::SessionState::kExpired;
  open.causes.AddIf(command.kind() == v1::OPEN_SESSION && has_session, v1::BUSY);
  open.causes.AddIf(record.ending, v1::SESSION_CLOSING);
  open.causes.AddIf(record.calls.size() > kOpenCallsMax, v1::LIMIT_REACHED);
  if (command.kind() == v1::END_SESSION && has_session) AskEnd(client);
  if (command.kind() == v1::EVICT_SESSION) ends_.emplace(command.other());
  if (command.takes_over() != 0) ends_.emplace(command.takes_over());
}

void ClientRequests::Resolve(const ClientRecord& record, v1::Command& command, CodeSet& causes) {
  const bool needs_handle = Is(command.kind(), Fact::kThroughHandle) && !command.stale();
  if (const auto found = record.handles.find(command.handle()); found != record.handles.end()) {
    const OwnedHandle& handle = found->second;
    causes.AddIf(handle.poisoned, v1::POISONED);
    if (command.kind() == v1::DELETE) removed_nodes_.insert(handle.instance);
    const bool fenced = Is(command.kind(), Fact::kFenced) || (command.kind() == v1::GUARD && command.sequencer().empty());
    if (fenced && !handle.sequencer.empty()) command.set_sequencer(handle.sequencer);
    if (command.kind() == v1::OPEN) {
      command.set_path(PathBelow(handle.path, command.path()));
      command.set_through(handle.instance.value());
      command.clear_handle();
    }
  } else if (needs_handle || command.handle() != 0) {  // closed, or of an earlier session
    causes.Add(v1::BAD_HANDLE);
    causes.Add(v1::SESSION_EXPIRED);
  }
  if (DoomsPath(command)) ++removed_paths_[command.path()].unsettled;
}

void ClientRequests::Settle(const v1::Command& change) {
  if (!DoomsPath(change)) return;
  RemovalsByPath& removals = removed_paths_[change.path()];
  --removals.unsettled;
  removals.upto = applied_;
}

bool ClientRequests::IsRemovalAsked(Position instance, const std::string& path) const {
  const auto by_path = removed_paths_.find(path);
  if (by_path != removed_paths_.end() && (by_path->second.unsettled > 0 || instance <= by_path->second.upto)) return true;
  return removed_nodes_.contains(instance);
}

void ClientRequests::GiveUp(ClientRecord& record, const v1::Command& command) {
  const v1::CommandKind kind = command.kind();
  if (kind != v1::END_SESSION && kind != v1::RELEASE && !Is(kind, Fact::kEndsHandle)) return;
  for (auto& [id, call] : record.calls) {
    if (kind == v1::RELEASE && call.command.kind() != v1::ACQUIRE) continue;
    const bool given_up = kind == v1::END_SESSION || GoesThrough(call.command, command.handle());
    call.causes.AddIf(given_up, kind == v1::POISON ? v1::POISONED : v1::CANCELLED);
  }
  const auto handle = record.handles.find(command.handle());
  if (handle == record.handles.end()) return;
  if (kind == v1::POISON) handle->second.poisoned = true;
  if (kind == v1::CLOSE) record.handles.erase(handle);
}

void ClientRequests::AskEnd(uint32_t client) {
  ClientRecord& record = Of(client);
  record.ending = true;
  record.handles.clear();
  ends_.insert(record.session);
}

void ClientRequests::AfterStep(const ProcessStep& step) {
  ClientRecord& record = Of(step.number);
  record.session = step.client->session;
  record.state = step.client->state;
  if (step.Has(CoreEvent::kSessionEnded)) {
    record.handles.clear();
    record.ending = false;
    for (auto& [id, call] : record.calls) call.causes.AddIf(!call.command.stale(), v1::SESSION_EXPIRED);
  }
  if (record.state == client::SessionState::kNone) record.ending = false;
  if (!record.principal.empty()) return;
  for (const Effects::Ref ref : step.effects.ops()) {
    const bool of_library = ref.op == Effects::Op::kConnect && step.effects.connect(ref).hello.connection_number() != 0;
    if (of_library) record.principal = step.effects.connect(ref).hello.principal();
  }
}

void ClientRequests::Answered(uint32_t client, CallId call, const v1::Outcome& outcome) {
  ClientRecord& record = Of(client);
  const auto answered = record.calls.extract(call);
  if (answered.empty()) return;
  const v1::Command& command = answered.mapped().command;
  const bool ok = outcome.code() == v1::OK;
  if (outcome.code() != v1::CANCELLED && outcome.code() != v1::POISONED && outcome.code() != v1::SESSION_EXPIRED) {
    Settle(command);
    for (const v1::Command& part : command.parts()) Settle(part);
    for (const v1::Command& part : command.otherwise()) Settle(part);
  }
  const bool local = command.stale() || command.kind() == v1::OPEN_SESSION || Is(command.kind(), Fact::kEndsHandle);
  if (ok && !local) record.used_at = std::max(record.used_at, answered.mapped().local);
  if (ok && command.kind() == v1::OPEN) record.handles[outcome.handle()] = {command.path(), Position(outcome.instance())};
  const auto handle = record.handles.find(command.handle());
  if (handle == record.handles.end()) return;
  if (ok && command.kind() == v1::SET_SEQUENCER) handle->second.sequencer = command.sequencer();
  if (ok && command.kind() == v1::ACQUIRE) handle->second.holds = true;
  if (command.kind() == v1::RELEASE && outcome.code() != v1::JEOPARDY) handle->second.holds = false;
}

uint32_t ClientRequests::ClientOf(SessionId session) const {
  for (uint32_t client = 1; client <= size(); ++client) {
    if (clients_[client - 1].session == session) return client;
  }
  return 0;
}

}  // namespace bramah::sim
