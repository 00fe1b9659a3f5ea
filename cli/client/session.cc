#include "cli/client/session.h"

#include <algorithm>
#include <utility>

#include "bramah/internal/client/outcome_status.h"
#include "net_real/base/clock.h"

namespace bramah::cli {
namespace {

// How long the answer to the end of a session is waited for; at least so long that the request leaves this machine.
constexpr Duration kGoodbye = 1 * kSecond;
constexpr Duration kGoodbyeMin = 100 * kMillisecond;

}  // namespace

Failure FailureOfOutcome(const v1::Outcome& outcome, const std::string& name) {
  return FailureOf(StatusOf(outcome.code(), name));
}

CellSession::CellSession(const Context& context, const std::string& cell, std::function<void(const CoreEvent&)> on_event)
    : context_(context), cell_(OptionsOf(context, cell).cell), is_observed_(on_event != nullptr) {
  if (!context.endpoints.empty()) client_ = std::make_unique<net_real::RealClient>(ClientOptions(std::move(on_event)));
}

CellSession::CellSession(const Context& context, asio::io_context& io)
    : context_(context), cell_(OptionsOf(context, "local").cell) {
  if (!context.endpoints.empty()) client_ = std::make_unique<net_real::RealClient>(io, ClientOptions(nullptr));
}

net_real::ClientOptions CellSession::ClientOptions(std::function<void(const CoreEvent&)> on_event) const {
  net_real::ClientOptions options;
  options.cell = cell_;
  options.principal = context_.principal;
  options.tls = context_.tls;
  options.endpoints = context_.endpoints;
  options.on_event = std::move(on_event);
  return options;
}

// What is left to its lease may be taken over by the next life, as if this process had been killed.
CellSession::~CellSession() {
  if (client_ == nullptr) return;
  client_->EndSession(Goodbye(), /*confirmed=*/is_observed_ || !token_path_.empty());
  if (client_->view().state == net_real::SessionState::kNone) token_.Clear();
}

// Nothing waits longer than --timeout, but a session that was used for longer is ended as without.
Duration CellSession::Goodbye() const {
  const Duration left = deadline_ - net_real::Now();
  if (!context_.timeout_given || left < -kGoodbye) return kGoodbye;
  return std::clamp(left, kGoodbyeMin, kGoodbye);
}

std::optional<Failure> CellSession::Open(const std::function<bool()>& abandoned) {
  if (auto failure = NeedReplicas(context_, cell_)) return failure;
  deadline_ = net_real::Now() + context_.timeout;
  v1::Command command;
  command.set_kind(v1::OPEN_SESSION);
  *command.mutable_known_cell() = record_;
  if (!token_path_.empty()) {
    const Duration left = std::clamp<Duration>(deadline_ - net_real::Now(), 0, TokenFile::kPatience);
    if (auto failure = token_.Open(token_path_, left)) return failure;
    const SessionToken former = token_.former().value_or(SessionToken());
    command.set_takes_over(former.session);
    command.set_former_high(former.nonce_high);
    command.set_former_low(former.nonce_low);
    command.set_former_is_gone(true);  // else the file would be locked
  }
  // Shared, since the answer may come after this function has given up.
  const auto answer = std::make_shared<std::optional<v1::Outcome>>();
  client_->Start(command, [answer](const v1::Outcome& outcome) { *answer = outcome; });
  client_->RunUntil([&] { return answer->has_value() || abandoned() || IsHopeless(WhatIsSought(), client_->view()); }, deadline_);
  const v1::Code code = answer->has_value() ? (*answer)->code() : v1::UNAVAILABLE;
  if (code == v1::MIXED_CELLS) return FailureOf(MixedCells(client_->view()));
  if (code == v1::TAKEOVER_REFUSED) return token_.Refused();
  if (code == v1::TOO_MANY_SESSIONS) return FailureOfOutcome(**answer, "/ls/" + cell_);
  if (code != v1::OK) return Unavailable();
  if (auto failure = JudgeListed(context_, cell_, "", client_->view().cell_id)) return failure;
  if (token_path_.empty()) return std::nullopt;
  return token_.Keep({(*answer)->session(), (*answer)->nonce_high(), (*answer)->nonce_low()});
}

Failure CellSession::Unavailable(const net_real::ClientView& other) const { return FailureOf(Unreached(WhatIsSought(), other)); }

std::optional<Failure> CellSession::Call(const v1::Command& command, const std::string& name, v1::Outcome* outcome) {
  *outcome = client_->Call(command, std::max<Duration>(deadline_ - net_real::Now(), 0));
  if (outcome->code() == v1::OK) return std::nullopt;
  const absl::Status status = StatusOf(outcome->code(), name);
  const bool unanswered = outcome->code() == v1::TIMED_OUT || outcome->code() == v1::UNAVAILABLE;
  return FailureOf(unanswered ? WithRefusal(status, client_->view()) : status);
}

}  // namespace bramah::cli
