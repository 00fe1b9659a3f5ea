// bramah session: opens a session and prints what becomes of it until SIGINT.
#include <csignal>
#include <cstdio>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/outcome_status.h"
#include "cli/client/library.h"
#include "cli/client/session.h"
#include "cli/lock/hold.h"
#include "cli/lock/verbs.h"
#include "cli/process/loop.h"
#include "core/base/problem.h"
#include "core/wire/wire.pb.h"
#include "net_real/base/clock.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

// Why a session ended; empty for every other event.
const char* Reason(const CoreEvent& event) {
  if (event.kind != CoreEvent::kSessionEnded) return "";
  switch (event.reason) {
    case v1::END_NO_KEEPALIVE: return "no_keepalive";
    case v1::END_CLOSED: return "closed";
    case v1::END_ABANDONED: return "abandoned";
    case v1::END_IDLE: return "idle";
    case v1::END_TAKEN_OVER: return "taken_over";
    case v1::END_UNACKNOWLEDGED: return "unacknowledged";
    case v1::END_BY_OPERATOR: return "by_operator";
    case v1::END_ROLLED_BACK: return "rolled_back";
    default: return "unknown";
  }
}

// Prints transitions; the lease that moves on every few seconds is not one.
class StatePrinter {
 public:
  explicit StatePrinter(bool json) : json_(json), start_(net_real::Now()) {}

  void operator()(const CoreEvent& event) {
    switch (event.kind) {
      case CoreEvent::kSessionOpened: return Print("opened", event);
      case CoreEvent::kSessionActive:
        if (!std::exchange(active_, true)) Print("active", event);
        return;
      case CoreEvent::kSessionJeopardy: active_ = false; return Print("jeopardy", event);
      case CoreEvent::kSessionSafe: active_ = true; return Print("safe", event);
      case CoreEvent::kSessionEnded: active_ = false; return Print(event.reason == v1::END_CLOSED ? "closed" : "expired", event);
      case CoreEvent::kMasterFound: return Print("master", event);
      case CoreEvent::kClockDoubted: return Print("clock_doubted", event);
      case CoreEvent::kClockTrusted: return Print("clock_trusted", event);
      default: return;
    }
  }

 private:
  void Print(const char* state, const CoreEvent& event) {
    const Time at = net_real::Now() - start_;
    if (event.session) session_ = event.session;
    const std::string session = absl::StrCat(absl::Hex(session_.value(), absl::kZeroPad16));
    if (json_) {
      const ordered_json line = {{"state", state},
                                 {"session", session},
                                 {"epoch", event.epoch.value()},
                                 {"master", event.replica.value()},
                                 {"reason", Reason(event)},
                                 {"at_ns", at},
                                 {"at", FormatDuration(at)}};
      std::printf("%s\n", JsonText(line).c_str());
    } else {
      std::printf("%8.3fs %s session %s", static_cast<double>(at) / 1e9, state, session.c_str());
      if (event.replica) std::printf(" master %u", event.replica.value());
      if (event.epoch) std::printf(" epoch %llu", static_cast<unsigned long long>(event.epoch.value()));
      std::printf("\n");
    }
    std::fflush(stdout);
  }

  const bool json_;
  const Time start_;
  bool active_ = false;
  SessionId session_;
};

int RunSession(const Context& context, const std::string& token) {
  if (const absl::Status status = CheckGlobals(context); !status.ok()) return Report(context, FailureOf(status));
  CellSession session(context, "local", StatePrinter(context.json));
  session.KeepTokenIn(token);
  net_real::RealClient& client = session.client();
  int signal = 0;  // caught before the first state is printed, since its reader may send one at once
  const Signals signals(client.io(), {SIGINT, SIGTERM, SIGHUP}, [&signal](int number) { signal = number; });
  if (auto failure = session.Open([&signal] { return signal != 0; }))
    return signal != 0 ? 128 + signal : Report(context, *failure);
  client.RunUntil([&] { return signal != 0 || client.view().state == net_real::SessionState::kExpired; }, kNever);
  if (signal != 0) return net_real::kExitOk;
  const std::string cause = Problem::FromLine(WhyEnded(client.view().reason)).cause;
  return Report(context, {net_real::kExitLockLost, "session_expired", "the session expired: " + cause,
                          "check the cell with 'bramah status', then retry"});
}

}  // namespace

void AddSessionVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand(
      "session", "Open a session and print its states (opened, active, jeopardy, safe, expired, closed) until SIGINT");
  auto token = std::make_shared<std::string>();
  AddTokenOption(*verb, token.get());
  verb->callback([token, &context] { context.run = [token, &context] { return RunSession(context, *token); }; });
}

}  // namespace bramah::cli
