#include "cli/admin/session_text.h"

#include <cstdio>
#include <string>

#include "absl/strings/str_cat.h"
#include "cli/base/zookeeper_text.h"
#include "core/base/time.h"

namespace bramah::cli {
namespace {

// To a tenth of a second, which is all that anybody wants to know.
std::string Tenths(Duration duration) {
  char text[32];
  std::snprintf(text, sizeof(text), "%lld.%llds", static_cast<long long>(duration / kSecond),
                static_cast<long long>(duration % kSecond / (100 * kMillisecond)));
  return text;
}

std::string RemarkOn(const v1::SessionState& state) {
  if (state.zookeeper()) return ZooKeeperText(state);
  if (state.holds_up_ns() > 0) return "delaying a write for " + Tenths(state.holds_up_ns());
  if (state.ending()) return "ends";
  if (state.waits() > 0) return "waiting for " + std::to_string(state.waits()) + (state.waits() == 1 ? " lock" : " locks");
  if (state.older_locks() > 0) return "holds " + std::to_string(state.older_locks()) + " from before 'cell new-secret'";
  return state.address().empty() ? "no contact yet" : "";
}

}  // namespace

TextTable::Row SessionHeading() {
  return {"SESSION", "PRINCIPAL", "ADDRESS", "PID", "LEASE", "HANDLES", "LOCKS", "CACHED", "STATE"};
}

TextTable::Row SessionRow(const v1::SessionState& state) {
  return {absl::StrCat(absl::Hex(state.session(), absl::kZeroPad16)),
          state.principal(),
          state.address(),
          std::to_string(state.process_id()),
          Tenths(state.lease_ns()),
          std::to_string(state.handles()),
          std::to_string(state.locks()),
          std::to_string(state.cached()),
          RemarkOn(state)};
}

nlohmann::ordered_json JsonOfSession(const v1::SessionState& state) {
  nlohmann::ordered_json json = {{"session", absl::StrCat(absl::Hex(state.session(), absl::kZeroPad16))},
                                 {"principal", state.principal()},
                                 {"address", state.address()},
                                 {"pid", state.process_id()},
                                 {"lease_ms", state.lease_ns() / kMillisecond},
                                 {"handles", state.handles()},
                                 {"locks", state.locks()},
                                 {"older_locks", state.older_locks()},
                                 {"waits_for_locks", state.waits()},
                                 {"cached", state.cached()},
                                 {"holds_up_ms", state.holds_up_ns() / kMillisecond},
                                 {"ending", state.ending()}};
  if (state.zookeeper()) json["zookeeper"] = {{"ephemerals", state.ephemerals()}, {"watches", state.watches()}};
  return json;
}

}  // namespace bramah::cli
