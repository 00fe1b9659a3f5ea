#include "bramah/internal/client/opening.h"

#include <cstdlib>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/session_token.h"
#include "core/api/path.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/words.h"
#include "net_real/tls/tls_directory.h"

namespace bramah {
namespace {

std::string Environment(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

absl::StatusOr<net_real::ClientOptions> ClientOptionsOf(const Options& options) {
  net_real::ClientOptions wanted;
  wanted.principal = options.principal;
  if (!options.cell.empty()) wanted.cell = options.cell;
  wanted.cache = options.cache;
  wanted.cache_handles = options.cache;
  wanted.cache_locks = options.cache_locks;
  const bool named = !options.endpoints.empty() || !options.proxies.empty();
  const net_real::EndpointList list =
      net_real::ParseEndpointList(named ? absl::StrJoin(options.endpoints, ",") : Environment("BRAMAH_ENDPOINTS"));
  const net_real::EndpointList proxies =
      net_real::ParseEndpointList(named ? absl::StrJoin(options.proxies, ",") : Environment("BRAMAH_PROXIES"));
  const std::string& malformed = list.malformed.empty() ? proxies.malformed : list.malformed;
  if (!malformed.empty())
    return StatusWith(absl::StatusCode::kInvalidArgument, "", "'" + malformed + "' is not an endpoint", "write host:port");
  wanted.endpoints = list.endpoints;
  if (wanted.endpoints.empty()) {
    wanted.endpoints = proxies.endpoints;
  } else {
    wanted.proxies = proxies.endpoints;
  }
  if (wanted.endpoints.empty()) {
    return StatusWith(absl::StatusCode::kInvalidArgument, "no_endpoints", "no endpoints were given",
                      "pass endpoints, or set BRAMAH_ENDPOINTS");
  }
  const std::string tls = options.tls.empty() ? Environment("BRAMAH_TLS") : options.tls;
  if (tls.empty()) return wanted;
  wanted.tls = std::make_shared<net_real::TlsDirectory>();
  const auto failure = wanted.tls->Open(tls, {});
  if (failure.has_value()) return StatusWith(absl::StatusCode::kInvalidArgument, failure->code, failure->cause, failure->remedy);
  return wanted;
}

absl::Status LeaseUnsupported() {
  return StatusWith(absl::StatusCode::kUnimplemented, "unsupported", "the cell does not support custom lease lengths yet",
                    "upgrade the replicas, or leave the lease unset");
}

}  // namespace

absl::StatusOr<Opening> OpeningOf(const Options& options) {
  absl::StatusOr<net_real::ClientOptions> client = ClientOptionsOf(options);
  if (!client.ok()) return client.status();
  Opening opening{
      {*std::move(client), DurationOf(options.timeout), DurationOf(options.total_timeout), options.executor, options.cell_id},
      CommandOf(v1::OPEN_SESSION),
      options.open_timeout};
  if (options.lease.has_value()) {
    if (!IsChosenLease(DurationOf(*options.lease))) {
      return BadOption(absl::StrCat("a lease of ", absl::FormatDuration(*options.lease), " is out of range"), "choose 2s to 60s");
    }
    opening.link.client.lease = DurationOf(*options.lease);
    opening.command.set_lease_ns(opening.link.client.lease);
  }
  if (!options.takes_over.empty() && !TakeOver(options.takes_over, options.former_is_gone, opening.command)) {
    return StatusWith(absl::StatusCode::kInvalidArgument, "bad_token", "takes_over is not a session token",
                      "pass the token of an earlier session, or leave it empty");
  }
  return opening;
}

bool TakeOver(const std::string& token, bool former_is_gone, v1::Command& command) {
  const std::optional<SessionToken> former = ParsePassedToken(std::string(net_real::Trimmed(token)));
  if (!former.has_value()) return false;
  command.set_takes_over(former->session);
  command.set_former_high(former->nonce_high);
  command.set_former_low(former->nonce_low);
  command.set_former_is_gone(former_is_gone);
  return true;
}

Pending<Session> OpenSession(const std::shared_ptr<Loop>& loop, const Opening& opening) {
  const std::shared_ptr<SessionLink> link = SessionLink::Make(loop, opening.link);
  const auto promise = PromiseOf<Session>(link);
  // Or it would go on trying, and nobody could end it.
  const auto give_up = [link] { link->Tell(CommandOf(v1::END_SESSION)); };
  promise.OnCancel(give_up);
  const std::string& cell = opening.link.client.cell;
  const auto opened = [link, promise, give_up, lease = opening.command.lease_ns()](const OutcomeView& outcome) {
    if (promise.done()) return;
    if (!outcome.ok() || outcome->lease_ns() != lease) {
      give_up();
      return promise.Set(outcome.ok() ? LeaseUnsupported() : outcome.status());
    }
    link->Opened(*outcome);
    if (const absl::Status other = link->JudgeCell("local"); !other.ok()) {
      give_up();
      return promise.Set(other);
    }
    promise.Set(Internal::MakeSession(link));
  };
  Deadline until = link->UntilLock(opening.timeout);
  const bool awaits_former = opening.command.takes_over() != 0 && !opening.command.former_is_gone();
  if (awaits_former && !opening.timeout.has_value()) until.former_lease = kLeaseLongest;
  link->Ask(opening.command, cell == "local" ? "the cell" : absl::StrCat("/ls/", cell), until, opened);
  return Pending<Session>(promise);
}

Pending<void> EndSession(const std::shared_ptr<SessionLink>& link, Deadline until) {
  const auto promise = PromiseOf<void>(link);
  if (link->owes_certainty()) {
    link->Abandon();
    promise.Set(absl::OkStatus());
  } else {
    link->Ask(CommandOf(v1::END_SESSION), "the end of the session", until, Keeping(promise, Done));
  }
  return Pending<void>(promise);
}

}  // namespace bramah
