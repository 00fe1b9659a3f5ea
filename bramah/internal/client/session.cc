#include <cstdlib>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/session_link.h"
#include "bramah/internal/client/session_token.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "net_real/base/endpoint.h"
#include "net_real/tls/tls_directory.h"

namespace bramah {
namespace {

std::string Environment(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

absl::StatusOr<net_real::ClientOptions> Judge(const Options& options) {
  net_real::ClientOptions wanted;
  wanted.principal = options.principal;
  if (!options.cell.empty()) wanted.cell = options.cell;
  wanted.cache = options.cache;
  wanted.cache_handles = options.cache;
  const net_real::EndpointList list = net_real::ParseEndpointList(
      options.endpoints.empty() ? Environment("BRAMAH_ENDPOINTS") : absl::StrJoin(options.endpoints, ","));
  if (!list.malformed.empty()) return absl::InvalidArgumentError("'" + list.malformed + "' is no endpoint; write host:port");
  wanted.endpoints = list.endpoints;
  if (wanted.endpoints.empty()) {
    return StatusWith(absl::StatusCode::kInvalidArgument, "no_endpoints", "no endpoints of a cell are known",
                      "name some, or set BRAMAH_ENDPOINTS");
  }
  const std::string tls = options.tls.empty() ? Environment("BRAMAH_TLS") : options.tls;
  if (tls.empty()) return wanted;
  wanted.tls = std::make_shared<net_real::TlsDirectory>();
  const auto failure = wanted.tls->Open(tls, {});
  if (failure.has_value()) return StatusWith(absl::StatusCode::kInvalidArgument, failure->code, failure->cause, failure->remedy);
  return wanted;
}

std::string TokenOf(const v1::Outcome& opened) {
  const std::string line = FormatToken({opened.session(), opened.nonce_high(), opened.nonce_low()});
  return line.substr(0, line.size() - 1);
}

absl::StatusOr<v1::Command> Opening(const Options& options) {
  v1::Command open = CommandOf(v1::OPEN_SESSION);
  if (options.takes_over.empty()) return open;
  const std::optional<SessionToken> former = ParsePassedToken(options.takes_over);
  if (!former.has_value()) {
    return StatusWith(absl::StatusCode::kInvalidArgument, "bad_token", "takes_over is no token of a session",
                      "pass what Session::token gave, or nothing");
  }
  open.set_takes_over(former->session);
  open.set_former_high(former->nonce_high);
  open.set_former_low(former->nonce_low);
  open.set_former_is_gone(options.former_is_gone);
  return open;
}

}  // namespace

Session::Session(std::shared_ptr<SessionLink> link) : link_(std::move(link)) { link_->Count(1); }
Session::Session(Session&&) noexcept = default;
Session& Session::operator=(Session&& other) noexcept {
  std::swap(link_, other.link_);
  return *this;
}
Session::~Session() {
  if (link_ == nullptr) return;
  Pending<void> ended = End(link_->UntilGone());
  if (!OnLibraryThread()) ended.Get().IgnoreError();
  link_->Count(-1);
}

absl::StatusOr<Session> Session::Open(const Options& options) {
  return Wait([&options] { return OpenAsync(options); });
}

Pending<Session> Session::OpenAsync(const Options& options) {
  absl::StatusOr<net_real::ClientOptions> wanted = Judge(options);
  if (!wanted.ok()) return Failed<Session>(wanted.status());
  absl::StatusOr<v1::Command> open = Opening(options);
  if (!open.ok()) return Failed<Session>(open.status());
  const std::shared_ptr<SessionLink> link =
      SessionLink::Make(std::move(*wanted), DurationOf(options.timeout), DurationOf(options.total_timeout));
  const Pending<Session>::Promise promise;
  if (options.only_stale) {
    promise.Set(Session(link));
    return Pending<Session>(promise);
  }
  const std::string name = options.cell.empty() ? "the cell" : absl::StrCat("/ls/", options.cell);
  const Time until = link->UntilLock(options.open_timeout);
  link->Ask(std::move(*open), name, until, [link, promise](const absl::StatusOr<v1::Outcome>& opened) {
    if (!opened.ok()) {
      link->Tell(CommandOf(v1::END_SESSION));  // or it would go on trying, and nobody could end it
      return promise.Set(opened.status());
    }
    link->SetToken(TokenOf(*opened));
    promise.Set(Session(link));
  });
  return Pending<Session>(promise);
}

SessionState Session::state() const { return status().state; }
SessionStatus Session::status() const { return link_ == nullptr ? SessionStatus{.why = "this object was moved away"} : link_->status(); }
std::string Session::token() const { return link_ == nullptr ? "" : link_->token(); }

std::string Session::id() const {
  const std::optional<SessionToken> known = ParsePassedToken(token());
  return known.has_value() ? absl::StrCat(absl::Hex(known->session, absl::kZeroPad16)) : "";
}

absl::Status Session::Check(std::string_view sequencer) {
  return Wait([&] { return CheckAsync(sequencer); });
}

Pending<void> Session::CheckAsync(std::string_view sequencer) {
  v1::Command check = CommandOf(v1::CHECK_SEQUENCER);
  check.set_sequencer(std::string(sequencer));
  const std::optional<bramah::Sequencer> said = ParseSequencer(sequencer);
  return Ask<void>(link_, std::move(check), said.has_value() ? FormatGlobalName(said->cell, said->path) : "the lock", Done);
}

absl::Status Session::Close(std::optional<absl::Duration> timeout) {
  if (link_ == nullptr) return NothingLeft();
  return Wait([&] { return End(link_->UntilLock(timeout)); });
}

void Session::Abandon() {
  if (link_ != nullptr) link_->Abandon();
}

// The link stays, so that other threads may go on asking, and hear that there is no session.
Pending<void> Session::End(int64_t until) const {
  const Pending<void>::Promise promise;
  link_->Ask(CommandOf(v1::END_SESSION), "the end of the session", until,
             [promise](const absl::StatusOr<v1::Outcome>& ended) { promise.Set(ended.status()); });
  return Pending<void>(promise);
}

}  // namespace bramah
