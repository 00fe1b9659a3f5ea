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

void RecordDenial(const std::string& principal, std::string_view path, const v1::Command& command, Effects& out) {
  CoreEvent& event = out.Event(CoreEvent::kAccessDenied);
  event.text = out.Keep(principal);
  event.path = out.Keep(path);
  event.session = SessionId(command.session());
  event.command = command.kind();
}

void RecordDenial(const cell::Cell& cell, const v1::Command& command, Effects& out) {
  const std::string* const principal = cell.PrincipalOf(SessionId(command.session()));
  if (principal != nullptr) RecordDenial(*principal, cell.PathOf(command), command, out);
}

// An ephemeral ACL file can go with its session, which then has no principal any more.
void RecordAccess(const cell::Cell& cell, const v1::Command& command, const cell::Applied& applied, Effects& out) {
  if (applied.outcome.code() == v1::PERMISSION_DENIED) RecordDenial(cell, command, out);
  for (const cell::AclChange& change : applied.acl_changes) {
    const std::string* const principal = cell.PrincipalOf(SessionId(command.session()));
    CoreEvent& event = out.Event(CoreEvent::kAclChanged);
    if (principal != nullptr) event.text = out.Keep(*principal);
    event.path = out.Keep(change.path);
    event.session = SessionId(command.session());
    event.command = change.of_list ? v1::SET_CONTENTS : v1::SET_ACL;
  }
}

}  // namespace bramah::replica
