#include "papers/harness/client.h"

#include <utility>

namespace bramah::papers {

v1::Outcome Client::Awaitable::await_resume() const { return std::move(client->waits_.extract(slot).mapped().outcome); }

Client::~Client() {
  for (auto& [slot, wait] : waits_) wait.task.destroy();
}

Client::Awaitable Client::Call(const v1::Command& command) {
  PendingCall& call = waits_[++last_slot_].call;
  call.id = CallId(last_slot_);
  call.command = command;
  wishes_.push_back({Wish::kCall, last_slot_});
  return {this, last_slot_};
}

Client::Awaitable Client::Call(v1::CommandKind kind, uint64_t handle, const std::string& contents) {
  v1::Command command;
  command.set_kind(kind);
  command.set_handle(handle);
  command.set_contents(contents);
  return Call(command);
}

Client::Awaitable Client::Open(const std::string& path, uint32_t flags, const std::string& contents) {
  v1::Command command;
  command.set_kind(v1::OPEN);
  command.set_path(path);
  command.set_open_flags(flags);
  command.set_contents(contents);
  return Call(command);
}

Client::Awaitable Client::Acquire(uint64_t handle) {
  v1::Command command;
  command.set_kind(v1::ACQUIRE);
  command.set_handle(handle);
  command.set_mode(v1::EXCLUSIVE);
  return Call(command);
}

Client::Awaitable Client::Sleep(Duration duration) {
  wishes_.push_back({Wish::kWake, ++last_slot_, duration});
  return {this, last_slot_};
}

bool Client::BelievesInLock() const { return view()->state == client::SessionState::kActive && !view()->held->empty(); }

void Client::SendToResource(const std::string& path, uint64_t token, const std::string& sequencer) {
  const auto number = static_cast<uint32_t>(requests_.size());
  sim::ResourceRequest& request = requests_.emplace_back();
  request.path = path;
  request.token = Position(token);
  request.sequencer = sequencer;
  request.ordinal = number;
  wishes_.push_back({Wish::kRequest, number});
}

void Client::Answered(CallId call, const v1::Outcome& outcome) {
  Wait& wait = waits_.at(static_cast<uint32_t>(call.value()));
  wait.outcome = outcome;
  wait.task.resume();
}

}  // namespace bramah::papers
