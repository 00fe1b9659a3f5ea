#include "sim/causes/lock_causes.h"

#include <string>

#include "absl/strings/str_cat.h"
#include "core/client/calls/handle_ids.h"
#include "sim/base/command_facts.h"

namespace bramah::sim {

bool LockCauses::WantsLock(const ClientIntent& intent, uint64_t handle) const {
  const auto found = intent.handles.find(handle);
  if (found == intent.handles.end() || !found->second.holds || found->second.poisoned) return false;
  return !intent.Asks(v1::RELEASE, handle) && !intents_->IsRemovalAsked(found->second.instance, found->second.path);
}

uint64_t LockCauses::InUse(uint32_t client, HandleId at_master) const {
  if (client == 0) return 0;
  for (const auto& [id, handle] : intents_->Of(client).handles) {
    if (client::AtMaster(HandleId(id)) == at_master && !handle.poisoned) return id;
  }
  return 0;
}

void LockCauses::BeforeEntry(const cell::Cell& cell) {
  holdings_.clear();
  for (const Position instance : cell.tree().locked()) {
    const lock::Node& node = *cell.tree().Find(instance);
    for (const auto& [owner, hold] : node.lock.holders()) holdings_.push_back({owner, instance, node.path});
  }
}

bool LockCauses::IsLostForCause(const Holding& holding, const cell::Cell& cell, const v1::Command& command) const {
  const v1::CommandKind kind = command.kind();
  if (!cell.HasSession(holding.owner.session)) return true;
  if (holding.owner == lock::Owner{SessionId(command.session()), HandleId(command.handle())}) {
    const uint32_t client = intents_->ClientOf(holding.owner.session);
    if (Is(kind, Fact::kEndsHandle)) return true;
    if (kind == v1::RELEASE) return client == 0 || !WantsLock(intents_->Of(client), InUse(client, holding.owner.handle));
  }
  const bool removes = Is(kind, Fact::kRemovesNode) || Is(kind, Fact::kEndsSession) || kind == v1::BATCH;
  return removes && cell.tree().Find(holding.instance) == nullptr &&
         intents_->IsRemovalAsked(holding.instance, std::string(holding.path.view()));
}

void LockCauses::AfterEntry(Time at, const cell::Cell& cell, const v1::Command& command) {
  for (const Holding& holding : holdings_) {
    const lock::Node* const node = cell.tree().Find(holding.instance);
    if (node != nullptr && node->lock.HoldOf(holding.owner) != nullptr) continue;
    reporter_->Judged("cause.lock");
    if (IsLostForCause(holding, cell, command)) continue;
    reporter_->Report("cause.lock", at,
                      absl::StrCat(v1::CommandKind_Name(command.kind()), " takes the lock of ", std::string(holding.path.view()),
                                   " from ", SessionWords(holding.owner.session), ", which did not give it up"));
  }
  if (!Is(command.kind(), Fact::kEndsHandle)) return;
  const uint32_t client = intents_->ClientOf(SessionId(command.session()));
  if (InUse(client, HandleId(command.handle())) == 0) return;
  reporter_->Report("cause.lock", at,
                    absl::StrCat("the cell closes handle ", command.handle(), ", which c", client, " still uses"),
                    {Subject::Client(client)});
}

void LockCauses::AfterClientStep(const SeenStep& step) {
  const ClientIntent& intent = intents_->Of(step.number);
  for (const CoreEvent& event : step.effects.events()) {
    if (event.kind != CoreEvent::kLockDropped || step.Has(CoreEvent::kSessionEnded)) continue;
    reporter_->Judged("cause.lock");
    if (!WantsLock(intent, event.handle.value())) continue;
    step.Blame(reporter_, "cause.lock",
               absl::StrCat("drops the lock of ", intent.handles.at(event.handle.value()).path,
                            ", although nobody released it or asked to remove the node"));
  }
}

}  // namespace bramah::sim
