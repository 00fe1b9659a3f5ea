// A state that becomes that of a new cell.
#include "core/cell/cell.h"

namespace bramah::cell {

// Each session ends as if its client were lost. That is done by what ends them in a cell that lives, in entries that nobody else has.
LogIndex Cell::BeginAnew(uint32_t incarnation, LogIndex index, Probes& probes, Duration /*wait*/) {
  incarnation_ = incarnation;
  secrets_ = Secrets();
  name_.clear();
  reserved_ = 0;
  Applied applied;
  v1::Command command;
  command.set_kind(v1::EXPIRE_SESSION);
  for (const SessionId session : Sessions()) {
    applied.Clear();
    index = index.Next();
    command.set_session(session.value());
    Entry entry{PositionOf(index), command, nullptr, applied, probes};
    EndSession(session, /*lost=*/true, entry);
  }
  last_ = PositionOf(index);
  return index;
}

}  // namespace bramah::cell
