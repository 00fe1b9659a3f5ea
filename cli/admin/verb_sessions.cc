// bramah sessions: who uses the cell, who holds up others, and the end of a session that nobody looks after.
#include <charconv>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "absl/strings/str_cat.h"
#include "cli/admin/run_procedure.h"
#include "cli/admin/session_list.h"
#include "cli/admin/session_text.h"
#include "cli/admin/verbs.h"
#include "cli/client/session.h"
#include "core/wire/wire.pb.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

// As the other commands write it.
std::optional<uint64_t> ParseSessionId(const std::string& text) {
  uint64_t id = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), id, 16);
  const bool whole = error == std::errc() && end == text.data() + text.size();
  return whole && id != 0 ? std::optional(id) : std::nullopt;
}

int RunSessions(const Context& context, bool only_waited_for) {
  CellSession session(context, "local");
  if (auto failure = session.Open()) return Report(context, *failure);
  ordered_json list = ordered_json::array();
  TextTable table;
  if (!context.json) table.Add(SessionHeading());
  const auto show = [&](const v1::SessionState& state) {
    if (only_waited_for && state.holds_up_ns() == 0) return;
    if (context.json) {
      list.push_back(JsonOfSession(state));
    } else {
      table.Add(SessionRow(state));
    }
  };
  bool own_only = false;
  if (auto failure = ForEachSession(session, show, &own_only, [&table] { table.Print(); })) return Report(context, *failure);
  if (own_only) Warn(context, NoOperator(context).cause + ", so only its own sessions are listed", NoOperator(context).remedy);
  if (context.json) std::printf("%s\n", JsonText(ordered_json{{"sessions", list}}, 2).c_str());
  return net_real::kExitOk;
}

int RunEnd(const Context& context, const std::string& text) {
  const std::optional<uint64_t> id = ParseSessionId(text);
  if (!id.has_value())
    return Report(context, UsageFailure("'" + text + "' is not a session id", "pass an id from 'bramah sessions list'"));
  CellSession session(context, "local");
  if (auto failure = session.Open()) return Report(context, *failure);
  admin::Procedure procedure = admin::Procedure::EndSession(*id);
  if (auto failure = RunProcedure(context, session, procedure)) return Report(context, *failure);
  const Duration left = (procedure.lease_ns() / kSecond + 1) * kSecond;
  const std::string ended = absl::StrCat(absl::Hex(*id, absl::kZeroPad16));
  if (context.json) {
    std::printf("%s\n", JsonText(ordered_json{{"session", ended}, {"ends_within_ms", left / kMillisecond}}).c_str());
  } else {
    std::printf("session %s ends within %s; its client will be notified\n", ended.c_str(), FormatDuration(left).c_str());
  }
  return net_real::kExitOk;
}

}  // namespace

void AddSessionsVerbs(CLI::App& app, Context& context) {
  CLI::App* group = app.add_subcommand("sessions", "List or end client sessions");
  group->require_subcommand(1);
  CLI::App* list = group->add_subcommand("list", "List sessions with their handles, locks and cache sizes");
  auto only = std::make_shared<bool>(false);
  list->add_flag("--holding-up", *only, "Show only sessions that are delaying another client's write");
  list->callback([only, &context] { context.run = [only, &context] { return RunSessions(context, *only); }; });
  CLI::App* end = group->add_subcommand("end", "End a session; its client may rely on it until the lease expires");
  auto id = std::make_shared<std::string>();
  end->add_option("SESSION", *id, "Session id from 'bramah sessions list'")->required()->type_name("ID");
  end->callback([id, &context] { context.run = [id, &context] { return RunEnd(context, *id); }; });
}

}  // namespace bramah::cli
