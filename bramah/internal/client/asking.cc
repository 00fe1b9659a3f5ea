#include "bramah/internal/client/asking.h"

#include <optional>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/path.h"

namespace bramah {
Duration DurationOf(absl::Duration duration) {
  return duration == absl::InfiniteDuration() ? kNever : absl::ToInt64Nanoseconds(duration);
}

std::string IdText(uint64_t id) { return id == 0 ? "" : absl::StrCat(absl::Hex(id, absl::kZeroPad16)); }

v1::Command CommandOf(v1::CommandKind kind, uint64_t handle) {
  v1::Command command;
  command.set_kind(kind);
  command.set_handle(handle);
  return command;
}

absl::Status Prepare(const std::shared_ptr<SessionLink>& link, std::string_view name, v1::Command* command) {
  if (link == nullptr) return NothingLeft();
  std::optional<GlobalName> target = ParseGlobalName(name);
  if (!target.has_value()) return StatusOf(FaultOfGlobalName(name), absl::StrCat("'", std::string(name), "'"));
  command->set_path(std::move(target->path));
  return link->JudgeCell(target->cell);
}

absl::Status BadOption(std::string_view cause, std::string_view remedy) {
  return StatusWith(absl::StatusCode::kInvalidArgument, "bad_option", cause, remedy);
}

absl::Status NothingLeft() {
  return absl::FailedPreconditionError("this object was moved from or closed; use the object it was moved to, or create another");
}

void EndTurn(const std::shared_ptr<SessionLink>& link, const CallOrder::Turn& turn) {
  for (CallOrder::Start& start : link->order().Leave(turn)) link->Run(std::move(start));
}

}  // namespace bramah
