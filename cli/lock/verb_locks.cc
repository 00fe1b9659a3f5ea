// bramah locks list: who holds which lock, and who waits for it.
#include <cstdio>
#include <memory>
#include <string>
#include <vector>

#include "absl/time/clock.h"
#include "cli/client/library.h"
#include "cli/lock/verbs.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

std::string WholeSeconds(absl::Duration duration) { return FormatDuration(absl::ToInt64Seconds(duration) * kSecond); }

void AddPartyRows(const std::string& path, const char* state, const std::vector<LockParty>& parties, uint32_t count,
                  TextTable& table) {
  for (const LockParty& party : parties) {
    const auto or_dash = [](uint64_t number) { return number == 0 ? "-" : std::to_string(number); };
    table.Add({path, state, party.age.has_value() ? WholeSeconds(*party.age) : "?", party.shared ? "shared" : "exclusive",
               party.session, party.principal.empty() ? "-" : party.principal, party.address.empty() ? "-" : party.address,
               or_dash(party.process_id), or_dash(party.fence)});
  }
  if (count > parties.size()) table.Add({path, state, "", "and " + std::to_string(count - parties.size()) + " more"});
}

void PrintLockTable(const std::vector<LockInfo>& locks) {
  TextTable table;
  table.Add({"PATH", "STATE", "FOR", "MODE", "SESSION", "PRINCIPAL", "ADDRESS", "PID", "GENERATION"});
  for (const LockInfo& lock : locks) {
    AddPartyRows(lock.path, "held", lock.holders, lock.holder_count, table);
    if (lock.delay > absl::ZeroDuration())
      table.Add({lock.path, "delayed", WholeSeconds(absl::Ceil(lock.delay, absl::Seconds(1)))});
    AddPartyRows(lock.path, "waiting", lock.waiters, lock.waiter_count, table);
  }
  table.Print();
}

// The cell knows ages, not dates: `since` is by this machine's clock.
nlohmann::ordered_json JsonOfParties(const std::vector<LockParty>& parties, bool hold, absl::Time now) {
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const LockParty& party : parties) {
    nlohmann::ordered_json json = {{"session", party.session},
                                   {"principal", party.principal},
                                   {"address", party.address},
                                   {"pid", party.process_id},
                                   {"mode", party.shared ? "shared" : "exclusive"},
                                   {"age_ms", nullptr},
                                   {"since", nullptr}};
    if (party.age.has_value()) {
      json["age_ms"] = absl::ToInt64Milliseconds(*party.age);
      json["since"] = absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", now - *party.age, absl::UTCTimeZone());
    }
    if (hold) json["generation"] = party.fence;
    if (hold) json["permit"] = party.permit;
    list.push_back(json);
  }
  return list;
}

void PrintLockJson(const std::vector<LockInfo>& locks) {
  const absl::Time now = absl::Now();
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const LockInfo& lock : locks) {
    list.push_back({{"path", lock.path},
                    {"permits", lock.permits},
                    {"holder_count", lock.holder_count},
                    {"waiter_count", lock.waiter_count},
                    {"holders", JsonOfParties(lock.holders, /*hold=*/true, now)},
                    {"waiters", JsonOfParties(lock.waiters, /*hold=*/false, now)},
                    {"lock_delay_ms", absl::ToInt64Milliseconds(lock.delay)}});
  }
  std::printf("%s\n", JsonText(nlohmann::ordered_json{{"locks", list}}, 2).c_str());
}

int RunLocksList(const Context& context, const std::string& path) {
  GlobalName target;
  if (auto failure = ParseTarget(path, &target)) return Report(context, *failure);
  absl::StatusOr<Session> session = OpenSession(context, target.cell);
  if (!session.ok()) return Finish(context, session.status());
  const absl::StatusOr<std::vector<LockInfo>> locks = session->ListLocks(FormatGlobalName(target.cell, target.path));
  if (locks.ok()) context.json ? PrintLockJson(*locks) : PrintLockTable(*locks);
  return Finish(context, locks.status());
}

}  // namespace

void AddLocksVerbs(CLI::App& app, Context& context) {
  CLI::App* group = app.add_subcommand("locks", "List locks with their holders and waiters");
  group->require_subcommand(1);
  CLI::App* list = group->add_subcommand("list", "List the locks that are held, waited for or delayed");
  auto path = std::make_shared<std::string>("/ls/local");
  list->add_option("path", *path, "Only locks at or below this path")->capture_default_str()->type_name("PATH");
  list->footer(
      "FOR is the time since the lock was granted or requested, or the remaining lock-delay. Waiters are in queue order.\n"
      "That time leaves out outages of the cell.\n"
      "Only locks whose files you may read are listed. Operators see all addresses and process ids, others only their own.");
  list->callback([path, &context] { context.run = [path, &context] { return RunLocksList(context, *path); }; });
}

}  // namespace bramah::cli
