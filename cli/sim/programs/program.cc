#include "cli/sim/programs/program.h"

#include "absl/strings/str_cat.h"
#include "bramah/handle.h"

namespace bramah::programs {

std::string CellName(uint32_t cell) { return absl::StrCat("cell", cell + 1); }

SessionKeeper KeeperIn(uint32_t cell) {
  return *SessionKeeper::Start({.endpoints = {CellName(cell) + ":1"}, .timeout = absl::Seconds(2)});
}

void Expect(const sim::ProgramWorld& world, sim::CheckerIndex checker, bool holds, const std::string& otherwise) {
  world.reporter->Judged(checker);
  if (!holds) world.reporter->Report(sim::kCheckers[checker.value].id, world.now(), otherwise);
}

void SetReadAcl(Session& session, const std::string& path, const std::string& acl) {
  Handle::OpenAsync(session, path, {.change_acl = true}).Then([acl](absl::StatusOr<Handle> node) {
    if (node.ok()) node->SetAclAsync({.read = acl}).Then([node](const absl::Status&) {});
  });
}

Program::Program(const Setting& setting)
    : host_(setting.host),
      program_(setting.program),
      world_(setting.world),
      keeper_(KeeperIn(program_.cell())),
      sessions_(keeper_.FollowSession([this](const std::shared_ptr<Session>& session) { session_ = session; })) {}

void Program::Every(absl::Duration period, const std::function<void()>& work) {
  work();
  host_.After(period, [this, period, work] { Every(period, work); });
}

std::string Program::Await(sim::CheckerIndex checker, bool done, const std::string& what) const {
  world_.reporter->Judged(checker);
  return done ? "" : absl::StrCat(std::string(sim::kCheckers[checker.value].id), ": ", what);
}

}  // namespace bramah::programs
