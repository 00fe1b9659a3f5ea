#include "core/replica/clients/rights.h"

#include "core/api/command_kinds.h"

namespace bramah::replica {

bool IsOperator(const ServerConfig& config, const cell::Cell& cell, const std::string& principal) {
  return (!config.superuser.empty() && principal == config.superuser) || cell.IsOperator(principal);
}

bool NeedsOperator(const cell::Cell& cell, const std::string& principal, const v1::Command& command) {
  const Right right = RowOf(command.kind()).right;
  if (right != Right::kOperateOnOthers) return right == Right::kOperate;
  if (command.kind() == v1::GET_SESSIONS) return false;
  // A session that does not exist counts as another's, so that a response does not reveal which ones do.
  const std::string* const owner = cell.PrincipalOf(SessionId(command.other()));
  return owner == nullptr || *owner != principal;
}

void RecordOperator(const std::string& principal, SessionId session, v1::CommandKind kind, v1::Code code, Effects& out) {
  const bool denied = code == v1::PERMISSION_DENIED;
  SOMETIMES(out.probes(), kOperatorDenied, denied);
  CoreEvent& event = out.Event(denied ? CoreEvent::kOperatorDenied : CoreEvent::kOperatorAction);
  event.text = out.Keep(principal);
  event.session = session;
  event.command = kind;
  event.code = code;
}

}  // namespace bramah::replica
