#include "bramah/internal/client/session_link.h"

#include <algorithm>
#include <utility>

#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah {
namespace {

// How long the answer to the end of a session is waited for; at least so long that the request leaves this machine.
constexpr Duration kGoodbye = 1 * kSecond;
constexpr Duration kGoodbyeMin = 100 * kMillisecond;
constexpr Duration kMoment = 10 * kMillisecond;

v1::Outcome Cancelled() {
  v1::Outcome outcome;
  outcome.set_code(v1::CANCELLED);
  return outcome;
}

}  // namespace

std::shared_ptr<SessionLink> SessionLink::Make(net_real::ClientOptions options, Duration timeout, Duration total) {
  const std::shared_ptr<SessionLink> link(new SessionLink({options.cell, options.endpoints, timeout}, total));
  link->loop_->Do([link, options = std::move(options)] { link->Begin(options); });
  return link;
}

// Not within this call: the client may be the one who is calling back.
SessionLink::~SessionLink() {
  loop_->Post([client = std::shared_ptr<Loop::Client>(std::move(client_))]() mutable { client.reset(); });
}

Time SessionLink::UntilLock(std::optional<absl::Duration> patience) const {
  const bool answers_at_once = !patience.has_value() || *patience == absl::ZeroDuration();
  const Duration timeout = answers_at_once ? sought_.patience : DurationOf(*patience);
  const Time now = loop_->Now();
  return timeout >= kNever - now ? end_ : std::min(now + timeout, end_);
}

// Who was used for much longer than his calls may take is ended as without a limit for them.
Time SessionLink::UntilGone() const {
  const Time now = loop_->Now();
  if (end_ == kNever || end_ < now - kGoodbye) return now + kGoodbye;
  return std::clamp(end_, now + kGoodbyeMin, now + kGoodbye);
}

// The client may live a little longer than this.
void SessionLink::Begin(net_real::ClientOptions options) {
  const auto if_alive = [weak = weak_from_this()](const auto& work) {
    if (const std::shared_ptr<SessionLink> link = weak.lock()) work(*link);
  };
  options.on_step = [if_alive] { if_alive([](SessionLink& link) { link.OnStep(); }); };
  options.on_event = [if_alive](const CoreEvent& event) { if_alive([&event](SessionLink& link) { link.OnEvent(event); }); };
  client_ = loop_->MakeClient(std::move(options));
}

// What else is believed changes only with events and answers.
void SessionLink::OnStep() {
  if (client_ == nullptr) return;
  const net_real::ClientView& view = client_->view();
  if (view.keepalive_overdue != late_) {
    late_ = view.keepalive_overdue;
    Publish();
  }
  const bool seeks = view.state != net_real::SessionState::kActive && !asked_.empty();
  if (seeks && IsHopeless(sought_, view)) Run([link = shared_from_this()] { link->GiveUp(true); });
}

// Who hears may listen to something else then.
void SessionLink::OnEvent(const CoreEvent& event) {
  Publish();
  LookAtWarnings();
  const bool of_all = event.kind == CoreEvent::kSessionEnded || event.kind == CoreEvent::kMasterFailedOver ||
                      event.kind == CoreEvent::kEventsLost;
  if (of_all) {
    for (const auto& [handle, listener] : std::map(listeners_)) listener(event);
    return;
  }
  const auto listener = listeners_.find(event.handle.value());
  if (listener != listeners_.end()) Listener(listener->second)(event);
}

void SessionLink::Listen(uint64_t handle, Listener listener) {
  if (listener == nullptr) {
    listeners_.erase(handle);
  } else {
    listeners_[handle] = std::move(listener);
  }
}

void SessionLink::Publish() {
  if (client_ == nullptr) return;
  const net_real::ClientView& view = client_->view();
  const std::lock_guard lock(mutex_);
  if (abandoned_) return;
  belief_.state = view.state;
  belief_.lease_end = view.lease_end;
  belief_.reason = static_cast<uint32_t>(view.reason);
  belief_.refusal = view.refusal == nullptr ? "" : view.refusal->reason;
  belief_.late = view.keepalive_overdue;
  belief_.held.clear();
  if (view.held == nullptr) return;
  for (const auto& held : *view.held) belief_.held.push_back(held.handle.value());
}

// Shared by the answer and the end of the time for it.
struct SessionLink::Question {
  Question(std::string what, const v1::Command& command, Time limit, Heard tell)
      : name(std::move(what)), stale(command.stale()), seeks(stale || command.kind() == v1::OPEN_SESSION),
        closes(command.kind() == v1::END_SESSION), until(limit), heard(std::move(tell)) {}
  uint64_t number = 0;
  const std::string name;
  const bool stale;
  const bool seeks;   // the cell
  const bool closes;  // the session
  const Time until;
  Heard heard;
};

void SessionLink::Answer(const std::shared_ptr<Question>& question, absl::StatusOr<v1::Outcome> result) {
  if (asked_.erase(question->number) == 0) return;
  std::exchange(question->heard, nullptr)(std::move(result));  // what it holds must not wait for an answer that nobody wants
}

void SessionLink::GiveUp(bool only_search) {
  for (const auto& [number, question] : std::map(asked_)) {
    if (question->seeks || !only_search) Answer(question, Meaning(*question, v1::UNAVAILABLE));
  }
}

// One alarm for all: most questions are answered long before, and whoever asks often would pay for each.
void SessionLink::LimitTo(Time until) {
  if (until >= limit_) return;
  limit_ = until;
  limit_alarm_->Set(until, [weak = weak_from_this()] {
    if (const std::shared_ptr<SessionLink> link = weak.lock()) link->EndLate();
  });
}

void SessionLink::EndLate() {
  limit_ = kNever;
  for (const auto& [number, question] : std::map(asked_)) {
    question->until <= loop_->Now() ? Answer(question, Meaning(*question, v1::TIMED_OUT)) : LimitTo(question->until);
  }
}

void SessionLink::Ask(v1::Command command, const std::string& name, Time until, Answered answered) {
  const v1::CommandKind kind = command.kind();
  AskRaw(std::move(command), name, until, [name, kind, answered = std::move(answered)](const absl::StatusOr<v1::Outcome>& heard) {
    const absl::Status status = heard.ok() ? StatusOf(heard->code(), name, kind) : heard.status();
    status.ok() ? answered(heard) : answered(status);
  });
}

void SessionLink::AskRaw(v1::Command command, std::string name, Time until, Heard heard) {
  loop_->Do([link = shared_from_this(), command = std::move(command), name = std::move(name), until,
             heard = std::move(heard)]() mutable {
    const auto question = std::make_shared<Question>(std::move(name), command, until, std::move(heard));
    question->number = ++link->questions_;
    link->asked_.emplace(question->number, question);
    if (link->client_ == nullptr) return link->GiveUp(false);
    if (question->closes) link->closed_by_ = question->number;
    link->LimitTo(until);
    link->client_->Start(command, [link, question](const v1::Outcome& outcome) {
      link->Publish();
      // A response can overtake the close on its way to the client. The call is aborted all the same, because its next request
      // would fail as if the call had started after the close.
      if (question->number < link->closed_by_ && !question->closes) return link->Answer(question, Cancelled());
      const bool said = outcome.code() != v1::MIXED_CELLS && outcome.code() != v1::UNAVAILABLE;
      said ? link->Answer(question, outcome) : link->Answer(question, link->Meaning(*question, outcome.code()));
    });
  });
}

void SessionLink::Tell(v1::Command command) {
  loop_->Do([link = shared_from_this(), command = std::move(command)] {
    if (link->client_ != nullptr) link->client_->Start(command, [link](const v1::Outcome&) { link->Publish(); });
  });
}

void SessionLink::Abandon() {
  {
    const std::lock_guard lock(mutex_);
    belief_ = {};
    abandoned_ = true;
  }
  Run([link = shared_from_this()] {
    link->client_.reset();
    link->GiveUp(false);
    CoreEvent ended;
    ended.kind = CoreEvent::kSessionEnded;
    link->OnEvent(ended);
  });
}

absl::Status SessionLink::Meaning(const Question& question, v1::Code code) const {
  if (client_ == nullptr) return StatusOf(v1::NO_SESSION, question.name);
  const net_real::ClientView& view = client_->view();
  if (code == v1::MIXED_CELLS) return MixedCells(view);
  if (question.seeks) return Unreached(sought_, view, question.stale ? "replica with any state" : "master");
  return WithRefusal(StatusOf(code, question.name), view);
}

absl::Status SessionLink::Silence() const {
  return client_ == nullptr ? StatusOf(v1::NO_SESSION, "the cell") : Unreached(sought_, client_->view());
}

void SessionLink::Keep(std::shared_ptr<const void> handle) {
  const std::shared_ptr<Loop::Alarm> moment = loop_->MakeAlarm();
  moment->Set(loop_->Now() + kMoment, [moment, handle = std::move(handle)] {});
}

// ----------------------------------------------------------------------------------------------------------------- warnings

void SessionLink::Warn(uint64_t handle, Duration before, std::function<void()> tell) {
  Run([link = shared_from_this(), warning = Warning{handle, before, std::move(tell)}] {
    link->warnings_.push_back(warning);
    link->LookAtWarnings();
  });
}

void SessionLink::LookAtWarnings() {
  std::vector<Warning> due;
  Duration next = kNever;
  std::erase_if(warnings_, [&](Warning& warning) {
    const Duration left = CertainFor(warning.handle) - warning.before;
    if (left > 0) next = std::min(next, left);
    if (left <= 0) due.push_back(std::move(warning));
    return left <= 0;
  });
  if (next != kNever) {
    warn_alarm_->Set(loop_->Now() + next, [weak = weak_from_this()] {
      if (const std::shared_ptr<SessionLink> link = weak.lock()) link->LookAtWarnings();
    });
  }
  for (const Warning& warning : due) warning.tell();
}

// ------------------------------------------------------------------------------------------------------------------- status

SessionStatus SessionLink::status() const {
  const std::lock_guard lock(mutex_);
  const Duration left = belief_.lease_end - loop_->Now();
  const bool active = belief_.state == net_real::SessionState::kActive && left > 0;
  if (active) return {SessionState::kActive, absl::Nanoseconds(left), "", belief_.late};
  if (belief_.state == net_real::SessionState::kExpired || belief_.state == net_real::SessionState::kNone) {
    return {SessionState::kEnded, absl::ZeroDuration(), WhyEnded(belief_.reason)};
  }
  const Duration grace = client::ClientConfig().grace;
  const std::string why = belief_.refusal.empty() ? "no master answers; see 'bramah status'" : belief_.refusal;
  return {SessionState::kJeopardy, absl::Nanoseconds(std::max<Duration>(left + grace, 0)), why};
}

void SessionLink::SetToken(std::string token) {
  const std::lock_guard lock(mutex_);
  token_ = std::move(token);
}

std::string SessionLink::token() const {
  const std::lock_guard lock(mutex_);
  return token_;
}

Duration SessionLink::CertainFor(uint64_t handle) const {
  const std::lock_guard lock(mutex_);
  const bool held = std::find(belief_.held.begin(), belief_.held.end(), handle) != belief_.held.end();
  if (!held || belief_.state != net_real::SessionState::kActive) return 0;
  return std::max<Duration>(belief_.lease_end - loop_->Now(), 0);
}

}  // namespace bramah
