#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/leave_at_once.h"
#include "bramah/internal/client/opening.h"
#include "bramah/internal/client/session_link.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "net_real/base/words.h"

namespace bramah {

Session::Session(std::shared_ptr<SessionLink> link) : link_(std::move(link)) {
  if (link_ != nullptr) link_->loop()->Count(1);
}
Session::Session(Session&&) noexcept = default;
Session& Session::operator=(Session&& other) noexcept {
  Session former(nullptr);
  former.link_ = std::exchange(link_, std::exchange(other.link_, nullptr));
  return *this;
}
Session::~Session() {
  if (link_ == nullptr) return;
  Pending<void> ended = EndSession(link_, link_->UntilGone());
  if (!OnLibraryThread()) ended.Get().IgnoreError();
  link_->loop()->Count(-1);
}

absl::StatusOr<Session> Session::Open(const Options& options) {
  return Wait([&options] { return OpenAsync(options); });
}

Pending<Session> Session::OpenAsync(const Options& options) {
  const absl::StatusOr<Opening> opening = OpeningOf(options);
  const absl::StatusOr<std::shared_ptr<Loop>> loop = opening.ok() ? Loop::Get() : opening.status();
  if (!loop.ok()) return Failed<Session>(nullptr, loop.status()).Via(options.executor);
  if (!options.only_stale) return OpenSession(*loop, *opening);
  const std::shared_ptr<SessionLink> link = SessionLink::Make(*loop, opening->link);
  const auto promise = PromiseOf<Session>(link);
  promise.Set(Session(link));
  return Pending<Session>(promise);
}

SessionState Session::state() const { return status().state; }
SessionStatus Session::status() const {
  return link_ == nullptr ? SessionStatus{.why = "this object was moved from"} : link_->status();
}
std::string Session::token() const { return link_ == nullptr ? "" : link_->token(); }

std::string Session::id() const {
  return link_ == nullptr ? "" : IdText(link_->id());
}

std::string Session::cell_id() const { return link_ == nullptr ? "" : IdText(link_->cell_id()); }

absl::Status Session::Check(std::string_view sequencer) {
  return Wait([&] { return CheckAsync(sequencer); });
}

Pending<void> Session::CheckAsync(std::string_view sequencer) {
  sequencer = net_real::Trimmed(sequencer);
  v1::Command check = CommandOf(v1::CHECK_SEQUENCER);
  check.set_sequencer(std::string(sequencer));
  const std::optional<bramah::Sequencer> said = ParseSequencer(sequencer);
  return Ask<void>(link_, std::move(check), said.has_value() ? FormatGlobalName(said->cell, said->path) : "the lock", Done);
}

absl::Status Session::Close(std::optional<absl::Duration> timeout) {
  return Wait([&] { return CloseAsync(timeout); });
}

Pending<void> Session::CloseAsync(std::optional<absl::Duration> timeout) {
  return link_ == nullptr ? Failed<void>(link_, NothingLeft()) : EndSession(link_, link_->UntilLock(timeout));
}

void Session::Abandon() {
  if (link_ != nullptr) link_->Abandon();
}

void LeaveAtOnce(Session& session) { Internal::LinkOf(session)->LeaveAtOnce(); }

}  // namespace bramah
