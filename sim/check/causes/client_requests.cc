#include "sim/check/causes/client_requests.h"

#include <algorithm>
#include <cstddef>

#include "core/api/path.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {
namespace {

// The library may refuse a call if more than this many are open [D-56].
constexpr size_t kOpenCallsMax = 512;

// Returns whether the command, or any part of it if it is a batch, uses the handle.
bool GoesThrough(const v1::Command& command, uint64_t handle) {
  for (const auto* parts : {&command.guards(), &command.parts(), &command.otherwise()}) {
    for (const v1::Command& part : *parts) {
      if (part.handle() == handle) return true;
    }
  }
  return command.handle() == handle;
}

// Returns whether the command deletes the node at its path, or may create a node there that is removed with its session.
bool MayRemoveByPath(const v1::Command& command) {
  const bool deletes = Is(command.kind(), Fact::kRemovesNode) && Is(command.kind(), Fact::kAtPath);
  return deletes || (command.open_flags() & v1::OPEN_SESSION_OWNED) != 0;
}

// Returns the path of the open handle that the command closes, or an empty string.
std::string PathClosedBy(const ClientRecord& record, const v1::Command& command) {
  if (command.kind() != v1::CLOSE) return "";
  const auto handle = record.handles.find(command.handle());
  return handle == record.handles.end() ? "" : handle->second.path;
}

// Records what an EndSession, Release, Close or Poison does to the client's earlier calls and to its handle. EndSession cancels
// all calls, Release cancels the handle's Acquire, and the other two cancel all calls through the handle.
void CancelEarlierCalls(ClientRecord& record, const v1::Command& command) {
  const v1::CommandKind kind = command.kind();
  if (kind != v1::END_SESSION && kind != v1::RELEASE && !Is(kind, Fact::kEndsHandle)) return;
  const v1::Code refusal = kind == v1::POISON ? v1::POISONED : v1::CANCELLED;
  for (auto& [id, call] : record.calls) {
    if (kind == v1::RELEASE && call.command.kind() != v1::ACQUIRE) continue;
    const bool is_cancelled = kind == v1::END_SESSION || GoesThrough(call.command, command.handle());
    call.causes.AddIf(is_cancelled, refusal);
  }
  const auto handle = record.handles.find(command.handle());
  if (handle == record.handles.end()) return;
  if (kind == v1::POISON) handle->second.poisoned = true;
  if (kind == v1::CLOSE) record.handles.erase(handle);
}

// Records what the response to `command` says about the client's handles.
void UpdateOwnedHandles(ClientRecord& record, const v1::Command& command, const v1::Outcome& outcome) {
  const bool ok = outcome.code() == v1::OK;
  if (ok && command.kind() == v1::OPEN) {
    record.handles[outcome.handle()] = {.path = command.path(), .instance = Position(outcome.instance())};
  }
  const auto found = record.handles.find(command.handle());
  if (found == record.handles.end()) return;
  OwnedHandle& handle = found->second;
  if (ok && command.kind() == v1::SET_SEQUENCER) handle.sequencer = command.sequencer();
  if (ok && command.kind() == v1::ACQUIRE) handle.holds = true;
  if (command.kind() == v1::RELEASE && outcome.code() != v1::JEOPARDY) handle.holds = false;
}

// Records the principal that the client names when it dials for its session. Its other connections have no number.
void LearnClientPrincipal(ClientRecord& record, const ProcessStep& step) {
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kConnect) continue;
    const v1::Hello& hello = step.effects.connect(ref).hello;
    if (hello.connection_number() != 0) record.principal = hello.principal();
  }
}

}  // namespace

bool ClientRecord::Asks(v1::CommandKind kind, uint64_t handle) const {
  return std::any_of(calls.begin(), calls.end(), [&](const auto& id_and_call) {
    const v1::Command& command = id_and_call.second.command;
    return command.kind() == kind && command.handle() == handle;
  });
}

void ClientRequests::Called(uint32_t client, Time local, const Call& call) {
  ClientRecord& record = Of(client);
  const std::string closed_path = PathClosedBy(record, *call.command);
  CancelEarlierCalls(record, *call.command);

  OpenCall& open = record.calls[call.call];
  open.command = *call.command;
  open.local = local;
  open.waits = call.wait;
  open.closes = closed_path;
  open.session = record.session;
  v1::Command& command = open.command;
  Resolve(record, command, open.causes);
  for (auto* parts : {command.mutable_guards(), command.mutable_parts(), command.mutable_otherwise()}) {
    for (v1::Command& part : *parts) Resolve(record, part, open.causes);
  }
  for (const RemovalKey& key : RemovalsOf(open)) ++removed_paths_[key].unsettled;

  const bool has_session = record.state != client::SessionState::kNone && record.state != client::SessionState::kExpired;
  open.causes.AddIf(command.kind() == v1::OPEN_SESSION && has_session, v1::BUSY);
  open.causes.AddIf(record.ending, v1::SESSION_CLOSING);
  open.causes.AddIf(record.calls.size() > kOpenCallsMax, v1::LIMIT_REACHED);

  if (command.kind() == v1::END_SESSION && has_session) AskEnd(client);
  if (command.kind() == v1::EVICT_SESSION) ends_.emplace(command.other());
  if (command.takes_over() != 0) ends_.emplace(command.takes_over());
}

void ClientRequests::Resolve(const ClientRecord& record, v1::Command& command, CodeSet& causes) {
  const v1::CommandKind kind = command.kind();
  const bool needs_handle = Is(kind, Fact::kThroughHandle) && !command.stale();
  if (const auto found = record.handles.find(command.handle()); found != record.handles.end()) {
    const OwnedHandle& handle = found->second;
    causes.AddIf(handle.poisoned, v1::POISONED);
    if (kind == v1::DELETE) removed_nodes_.insert(handle.instance);
    const bool is_fenced_by_handle = Is(kind, Fact::kFenced) || (kind == v1::GUARD && command.sequencer().empty());
    if (is_fenced_by_handle && !handle.sequencer.empty()) command.set_sequencer(handle.sequencer);
    if (kind == v1::OPEN) {
      command.set_path(PathBelow(handle.path, command.path()));
      command.set_through(handle.instance.value());
      command.clear_handle();
    }
  } else if (needs_handle || command.handle() != 0) {
    // The handle is closed, or it belongs to an earlier session.
    causes.Add(v1::BAD_HANDLE);
    causes.Add(v1::SESSION_EXPIRED);
  }
}

// A batch with a sequencer may end the hold that this names.
std::vector<ClientRequests::RemovalKey> ClientRequests::RemovalsOf(const OpenCall& call) {
  const v1::Command& command = call.command;
  const bool is_fenced = std::ranges::any_of(command.guards(), [](const auto& guard) { return !guard.sequencer().empty(); });
  std::vector<RemovalKey> keys;
  const auto add = [&](const v1::Command& change) {
    const bool spares_others = change.kind() == v1::DELETE_FREE_AT && !is_fenced;
    if (MayRemoveByPath(change)) keys.emplace_back(change.path(), spares_others ? call.session : SessionId());
  };
  add(command);
  std::ranges::for_each(command.parts(), add);
  std::ranges::for_each(command.otherwise(), add);
  return keys;
}

bool ClientRequests::IsRemovalAsked(Position instance, const std::string& path, SessionId holder) const {
  const auto is_asked = [&](SessionId only) {
    const auto found = removed_paths_.find({path, only});
    return found != removed_paths_.end() && (found->second.unsettled > 0 || instance <= found->second.upto);
  };
  return is_asked(SessionId()) || is_asked(holder) || removed_nodes_.contains(instance);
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
  if (record.principal.empty()) LearnClientPrincipal(record, step);
}

void ClientRequests::Answered(uint32_t client, CallId call, const v1::Outcome& outcome) {
  ClientRecord& record = Of(client);
  const auto extracted = record.calls.extract(call);
  if (extracted.empty()) return;
  const OpenCall& answered = extracted.mapped();
  const v1::Command& command = answered.command;
  const v1::Code code = outcome.code();

  // The library gives these responses without waiting for the master, which may still apply the command.
  const bool may_still_take_effect = code == v1::CANCELLED || code == v1::POISONED || code == v1::SESSION_EXPIRED;
  if (!may_still_take_effect) {
    for (const RemovalKey& key : RemovalsOf(answered)) {
      RemovalsByPath& removals = removed_paths_[key];
      --removals.unsettled;
      removals.upto = applied_;
    }
  }
  const bool uses_session = !command.stale() && command.kind() != v1::OPEN_SESSION && !Is(command.kind(), Fact::kEndsHandle);
  if (code == v1::OK && uses_session) record.used_at = std::max(record.used_at, answered.local);
  UpdateOwnedHandles(record, command, outcome);
}

uint32_t ClientRequests::ClientOf(SessionId session) const {
  for (uint32_t client = 1; client <= size(); ++client) {
    if (clients_[client - 1].session == session) return client;
  }
  return 0;
}

}  // namespace bramah::sim
