#include "lab/service/simulated_client.h"

#include "core/api/path.h"
#include "lab/service/simulated_application.h"

namespace bramah {

SimulatedClient::~SimulatedClient() { Stopped(); }

void SimulatedClient::Started() {
  running_ = true;
  owner_->ClientStarted(now_);
}

void SimulatedClient::Stopped() {
  if (!running_) return;
  running_ = false;
  owner_->ClientStopped();
  calls_.clear();
  paths_.clear();
}

void SimulatedClient::Forget() {
  session_ = {};
  std::exchange(answers_, {}).clear();
  wishes_.clear();
}

uint64_t SimulatedClient::Attach(net_real::ClientOptions session) {
  session_ = std::move(session);
  open_.clear();
  return ++sessions_;
}

void SimulatedClient::Start(const v1::Command& command, std::function<void(const v1::Outcome&)> answer) {
  PendingCall& call = calls_.emplace_back();
  call.id = CallId(next_call_++);
  call.command = command;
  const auto opened = paths_.find(command.handle());
  call.path = command.path();
  if (opened != paths_.end()) call.path = command.path().empty() ? opened->second : PathBelow(opened->second, command.path());
  const std::string opens = command.kind() == v1::OPEN ? call.path : "";
  if (command.kind() == v1::CLOSE) open_.erase(command.handle());
  answers_[call.id.value()] = [this, opens, session = sessions_, answer = std::move(answer)](const v1::Outcome& outcome) {
    if (!opens.empty() && outcome.code() == v1::OK) paths_[outcome.handle()] = opens;
    if (!opens.empty() && outcome.code() == v1::OK && session == sessions_) open_.insert(outcome.handle());
    answer(outcome);
  };
  wishes_.push_back({Wish::kCall, static_cast<uint32_t>(calls_.size() - 1)});
}

const sim::Application::PendingCall& SimulatedClient::Issue(uint32_t slot) {
  calls_[slot].issued = true;
  return calls_[slot];
}

void SimulatedClient::Answered(CallId call, const v1::Outcome& outcome) {
  const auto found = answers_.find(call.value());
  if (found == answers_.end()) return;
  const auto answer = std::move(found->second);
  answers_.erase(found);
  last_answered_ = call.value();
  owner_->Run(now_, [&] { answer(outcome); });
}

void SimulatedClient::Stepped() {
  if (session_.on_step != nullptr) owner_->Run(now_, std::function<void()>(session_.on_step));
}

void SimulatedClient::Told(const CoreEvent& event) {
  if (session_.on_event == nullptr) return;
  const auto hear = session_.on_event;
  owner_->Run(now_, [&] { hear(event); });
}

}  // namespace bramah
