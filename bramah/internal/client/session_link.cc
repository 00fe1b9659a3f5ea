#include "bramah/internal/client/session_link.h"

#include <algorithm>
#include <utility>

#include "bramah/explanation.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/command_kinds.h"
#include "core/base/problem.h"

namespace bramah {
namespace {

// How long the answer to the end of a session is waited for; at least so long that the request leaves this machine.
constexpr Duration kGoodbye = 1 * kSecond;
constexpr Duration kGoodbyeMin = 100 * kMillisecond;
// A quarter of the calls that a session may have under way.
constexpr size_t kInBackgroundMax = 128;
constexpr size_t kClosingMax = 128;  // the core accepts any number, but the master does not
constexpr Duration kCrowdedPause = 20 * kMillisecond;

bool CountsAsChange(v1::CommandKind kind) { return RoadOf(kind) != Road::kRead; }

v1::Outcome Cancelled() {
  v1::Outcome outcome;
  outcome.set_code(v1::CANCELLED);
  return outcome;
}

absl::Status FormerSessionRemains() {
  return StatusWith(absl::StatusCode::kDeadlineExceeded, "unavailable",
                    "the session that is taken over has not ended in time: its lease still runs, or the cell has no master",
                    "allow more time than that lease, or see 'bramah status'");
}

}  // namespace

SessionLink::SessionLink(const std::shared_ptr<Loop>& loop, const LinkOptions& options)
    : loop_(loop),
      threads_(ThreadsOf(loop, options.executor)),
      sought_{options.client.cell, options.client.endpoints, options.timeout},
      end_(options.total >= kNever - loop->Now() ? kNever : loop->Now() + options.total),
      wanted_cell_id_(options.cell_id),
      record_(loop->RecordOf(options.client)),
      cell_(options.client.cell == "local" ? "" : options.client.cell) {}

std::shared_ptr<SessionLink> SessionLink::Make(const std::shared_ptr<Loop>& loop, const LinkOptions& options) {
  const std::shared_ptr<SessionLink> link(new SessionLink(loop, options));
  loop->Do([link, client = options.client] { link->Begin(client); });
  return link;
}

// Not within this call: the client may be the one who is calling back.
SessionLink::~SessionLink() {
  loop_->Post([parts = std::move(parts_)]() mutable { parts.reset(); });
}

// The client may live a little longer than this.
void SessionLink::Begin(net_real::ClientOptions options) {
  options.step_mutex = mutex_;
  options.on_step = IfAlive(&SessionLink::OnStep);
  options.on_event = [weak = weak_from_this()](const CoreEvent& event) {
    if (const std::shared_ptr<SessionLink> link = weak.lock()) link->OnEvent(event);
  };
  parts_->limit_alarm = loop_->MakeAlarm();
  parts_->warn_alarm = loop_->MakeAlarm();
  parts_->client = loop_->MakeClient(std::move(options));
}

std::function<void()> SessionLink::IfAlive(void (SessionLink::*work)()) {
  return [weak = weak_from_this(), work] {
    if (const std::shared_ptr<SessionLink> link = weak.lock()) (*link.*work)();
  };
}

Deadline SessionLink::UntilLock(std::optional<absl::Duration> patience) const {
  const bool answers_at_once = !patience.has_value() || *patience == absl::ZeroDuration();
  const Duration timeout = answers_at_once ? sought_.patience : DurationOf(*patience);
  const Time now = loop_->Now();
  return {timeout >= kNever - now ? end_ : std::min(now + timeout, end_)};
}

// Who was used for much longer than his calls may take is ended as without a limit for them.
Deadline SessionLink::UntilGone() const {
  const Time now = loop_->Now();
  if (end_ == kNever || end_ < now - kGoodbye) return {now + kGoodbye};
  return {std::clamp(end_, now + kGoodbyeMin, now + kGoodbye)};
}

void SessionLink::UnansweredCall::Answer(const OutcomeView& result) const {
  const bool as_it_is = raw || !result.ok() || result->code() == v1::OK;
  if (as_it_is) return heard(result);
  heard(StatusOf(result->code(), name, ActOf(kind)));
}

void SessionLink::Answer(UnansweredCalls::iterator at, const OutcomeView& result) { asked_.extract(at).mapped().Answer(result); }

// Who is answered may ask again, or cause others to be answered.
void SessionLink::ForEachAsked(absl::FunctionRef<void(UnansweredCalls::iterator)> visit) {
  const uint64_t last = questions_;
  for (auto at = asked_.begin(); at != asked_.end() && at->first <= last;) {
    const uint64_t number = at->first;
    visit(at);
    at = asked_.upper_bound(number);
  }
}

void SessionLink::GiveUp(bool only_search) {
  ForEachAsked([&](UnansweredCalls::iterator at) {
    if (at->second.seeks() || !only_search) Answer(at, Meaning(at->second, v1::UNAVAILABLE));
  });
}

// All calls share one alarm. Most are answered long before their deadline, and a frequent caller would pay for an alarm each.
void SessionLink::LimitTo(Time until) {
  if (until >= limit_) return;
  limit_ = until;
  parts_->limit_alarm->Set(until, IfAlive(&SessionLink::EndLate));
}

void SessionLink::EndLate() {
  limit_ = kNever;
  ForEachAsked([this](UnansweredCalls::iterator at) {
    UnansweredCall& question = at->second;
    if (question.until <= loop_->Now() && HasReachedCell()) {
      question.until = std::min(question.until + std::exchange(question.former_lease, 0), end_);
    }
    if (question.until <= loop_->Now()) return Answer(at, Meaning(question, v1::TIMED_OUT));
    LimitTo(question.until);
  });
}

void SessionLink::Ask(const v1::Command& command, std::string name, Deadline until, Answered answered) {
  Submit(command, {std::move(name), command.kind(), command.stale(), false, until.at, std::move(answered), until.former_lease},
         until.background);
}

void SessionLink::AskRaw(const v1::Command& command, std::string name, Deadline until, Heard heard) {
  Submit(command, {std::move(name), command.kind(), command.stale(), true, until.at, std::move(heard)}, until.background);
}

void SessionLink::Submit(const v1::Command& command, UnansweredCall&& question, bool background) {
  if (loop_->inherited()) return question.heard(InheritedByFork());
  if (!background && CountsAsChange(command.kind())) ++changes_;
  if (loop_->RunsAtOnce() && !background) return Start(command, std::move(question));
  loop_->Do([link = shared_from_this(), command = command, question = std::move(question), background]() mutable {
    if (!background) return link->Start(command, std::move(question));
    link->background_.waiting.push_back({std::move(command), std::move(question)});
    link->StartPostponed();
  });
}

void SessionLink::Start(const v1::Command& command, UnansweredCall&& question) {
  if (parts_->client == nullptr) return question.heard(StatusOf(v1::NO_SESSION, question.name));
  if (command.kind() == v1::OPEN_SESSION && !command.has_known_cell()) {
    v1::Command open = command;
    *open.mutable_known_cell() = *record_;
    return Start(open, std::move(question));
  }
  const uint64_t number = ++questions_;
  if (question.kind == v1::END_SESSION) closed_by_ = number;
  question.takes_over = command.takes_over() != 0 && !command.former_is_gone();
  LimitTo(question.until);
  asked_.emplace_hint(asked_.end(), number, std::move(question));
  parts_->client->Start(command, [link = shared_from_this(), number, kind = command.kind()](const v1::Outcome& outcome) {
    link->OnOutcome(number, kind, outcome);
  });
}

void SessionLink::OnOutcome(uint64_t number, v1::CommandKind kind, const v1::Outcome& outcome) {
  if (CountsAsChange(kind)) --changes_;
  Publish();
  const auto at = !asked_.empty() && asked_.begin()->first == number ? asked_.begin() : asked_.find(number);
  if (at == asked_.end()) {  // its time is over
    if (kind == v1::OPEN && outcome.code() == v1::OK) Tell(CommandOf(v1::CLOSE, outcome.handle()));
    return;
  }
  // A response can overtake the close on its way to the client. The call is aborted all the same, because its next request
  // would fail as if the call had started after the close.
  if (number < closed_by_ && kind != v1::END_SESSION) return Answer(at, Cancelled());
  const bool said = outcome.code() != v1::MIXED_CELLS && outcome.code() != v1::UNAVAILABLE;
  if (said) return Answer(at, outcome);
  Answer(at, Meaning(at->second, outcome.code()));
}

// A question that finds the session's calls used up by the program goes back to the head of the line.
void SessionLink::StartPostponed() {
  while (!background_.waiting.empty() && background_.under_way < kInBackgroundMax && (!background_.crowded || ending())) {
    const auto next = std::make_shared<Postponed>(std::move(background_.waiting.front()));
    background_.waiting.pop_front();
    ++background_.under_way;
    const auto heard = [link = shared_from_this(), next](const OutcomeView& outcome) {
      --link->background_.under_way;
      if (!outcome.ok() || outcome->code() != v1::LIMIT_REACHED) {
        next->question.Answer(outcome);
        return link->Run(link->IfAlive(&SessionLink::StartPostponed));
      }
      link->background_.waiting.push_front(std::move(*next));
      if (link->background_.crowded) return;
      link->background_.crowded = true;
      link->After(kCrowdedPause, [self = link.get()] {
        self->background_.crowded = false;
        self->StartPostponed();
      });
    };
    if (CountsAsChange(next->command.kind())) ++changes_;
    Start(next->command, {next->question.name, next->question.kind, next->question.stale, true, kNever, heard});
  }
}

void SessionLink::Tell(v1::Command command) {
  ++changes_;
  loop_->Do([link = shared_from_this(), command = std::move(command)] {
    if (command.kind() == v1::CLOSE) {
      link->closes_.waiting.push_back(command.handle());
      return link->StartCloses();
    }
    if (link->parts_->client == nullptr) return;
    link->parts_->client->Start(command, [link](const v1::Outcome&) {
      --link->changes_;
      link->Publish();
    });
  });
}

bool SessionLink::has_room_to_close() const { return changes_ < kClosingMax; }

size_t SessionLink::spare_calls() const { return kInBackgroundMax - std::min<size_t>(changes_, kInBackgroundMax); }

void SessionLink::StartCloses() {
  for (; !closes_.waiting.empty() && closes_.under_way < kClosingMax && parts_->client != nullptr; closes_.waiting.pop_front()) {
    ++closes_.under_way;
    v1::Command close;
    close.set_kind(v1::CLOSE);
    close.set_handle(closes_.waiting.front());
    parts_->client->Start(close, [link = shared_from_this()](const v1::Outcome&) { link->OnClosed(); });
  }
}

// In jeopardy a close is answered at once, but stays under way.
void SessionLink::OnClosed() {
  Publish();
  if (state() == SessionState::kJeopardy) return After(10 * kCrowdedPause, [this] { OnClosed(); });
  --changes_;
  --closes_.under_way;
  StartCloses();
}

void SessionLink::Abandon() {
  if (loop_->inherited()) return;
  {
    const std::lock_guard lock(*mutex_);
    belief_ = {};
    abandoned_ = true;
  }
  Run([link = shared_from_this()] {
    link->parts_->client.reset();
    link->GiveUp(false);
    CoreEvent ended;
    ended.kind = CoreEvent::kSessionEnded;
    link->OnEvent(ended);
  });
}

absl::Status SessionLink::Meaning(const UnansweredCall& question, v1::Code code) const {
  if (parts_->client == nullptr) return StatusOf(v1::NO_SESSION, question.name);
  const net_real::ClientView& view = parts_->client->view();
  if (code == v1::MIXED_CELLS) return MixedCells(view);
  if (question.takes_over && code == v1::TIMED_OUT && view.refusal == nullptr && HasReachedCell()) return FormerSessionRemains();
  if (question.seeks()) return Unreached(sought_, view, question.stale ? "replica with any state" : "master");
  const absl::Status meant = StatusOf(code, question.name);
  const SessionStatus session = status();
  if (session.state != SessionState::kJeopardy || view.refusal != nullptr) return WithRefusal(meant, view);
  const Explanation parts = Explain(meant);
  return StatusWith(meant.code(), parts.word, parts.cause + ": " + Problem::FromLine(session.why).cause, parts.remedy);
}

absl::Status SessionLink::Silence() const {
  return parts_->client == nullptr ? StatusOf(v1::NO_SESSION, "the cell") : Unreached(sought_, parts_->client->view());
}

}  // namespace bramah
