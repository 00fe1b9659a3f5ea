#include "sim/check/causes/lock_loss_checker.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {

bool LockLossChecker::WantsLock(const ClientRecord& record, uint64_t handle) const {
  const auto found = record.handles.find(handle);
  if (found == record.handles.end() || !found->second.holds || found->second.poisoned) return false;
  return !record.Asks(v1::RELEASE, handle) &&
         !requests_->IsRemovalAsked(found->second.instance, found->second.path, record.session);
}

uint64_t LockLossChecker::HandleInUse(uint32_t client, HandleId at_master) const {
  if (client == 0) return 0;
  // The master knows a handle by a part of the id that the application has. A handle on which the application has called Poison
  // is no longer in use.
  for (const auto& [id, handle] : requests_->Of(client).handles) {
    if (client::AtMaster(HandleId(id)) == at_master && !handle.poisoned) return id;
  }
  return 0;
}

void LockLossChecker::BeforeEntry(const cell::Cell& cell) {
  holdings_.clear();
  for (const auto& [path, instance] : cell.tree().locked()) {
    const lock::Node& node = *cell.tree().Find(instance);
    for (const auto& [owner, hold] : node.lock.holders()) holdings_.push_back({owner, instance, node.path});
  }
}

bool LockLossChecker::IsLostForCause(const Holding& holding, const cell::Cell& cell, const v1::Command& command) const {
  const v1::CommandKind kind = command.kind();
  if (!cell.HasSession(holding.owner.session)) return true;
  const lock::Owner caller{SessionId(command.session()), HandleId(command.handle())};
  if (holding.owner == caller) {
    const uint32_t client = requests_->ClientOf(holding.owner.session);
    if (Is(kind, Fact::kEndsHandle)) return true;  // AfterEntry checks whether the handle was still in use.
    if (kind == v1::RELEASE) return client == 0 || !WantsLock(requests_->Of(client), HandleInUse(client, holding.owner.handle));
  }
  const bool removes = Is(kind, Fact::kRemovesNode) || Is(kind, Fact::kEndsSession) || kind == v1::BATCH;
  return removes && cell.tree().Find(holding.instance) == nullptr &&
         requests_->IsRemovalAsked(holding.instance, std::string(holding.path.view()), holding.owner.session);
}

void LockLossChecker::AfterEntry(Time at, const cell::Cell& cell, const v1::Command& command) {
  for (const Holding& holding : holdings_) {
    const lock::Node* const node = cell.tree().Find(holding.instance);
    if (node != nullptr && node->lock.HoldOf(holding.owner) != nullptr) continue;
    reporter_->Judged("cause.lock");
    if (IsLostForCause(holding, cell, command)) continue;
    reporter_->Report("cause.lock", at,
                      absl::StrCat(v1::CommandKind_Name(command.kind()), " takes the lock of ", std::string(holding.path.view()),
                                   " from ", SessionText(holding.owner.session), ", which did not give it up"));
  }
  if (!Is(command.kind(), Fact::kEndsHandle)) return;
  const uint32_t client = requests_->ClientOf(SessionId(command.session()));
  if (HandleInUse(client, HandleId(command.handle())) == 0) return;
  reporter_->Report("cause.lock", at,
                    absl::StrCat("the cell closes handle ", command.handle(), ", which c", client, " still uses"),
                    {Subject::Client(client)});
}

void LockLossChecker::AfterClientStep(const ProcessStep& step) {
  const ClientRecord& record = requests_->Of(step.number);
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind != CoreEvent::kLockDropped || step.Has(CoreEvent::kSessionEnded)) continue;
    reporter_->Judged("cause.lock");
    if (!WantsLock(record, event.handle.value())) continue;
    step.Report("cause.lock", absl::StrCat("drops the lock of ", record.handles.at(event.handle.value()).path,
                                           ", although nobody released it or asked to remove the node"));
  }
}

}  // namespace bramah::sim
