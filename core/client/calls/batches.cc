// Batches [D-61]: changes of several nodes in one call, hence calls on several handles.
//
// To the cache and to beliefs a Batch is a change by a stranger: nothing is dropped or given up when it is sent. The master tells
// this client like any other what is to be dropped, its own locks on what is removed too, and waits for it. That costs a message
// when the client keeps something of these nodes, and nothing has to be known here of what the Batch will come to.
#include <algorithm>
#include <utility>
#include <vector>

#include "core/api/command_kinds.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "core/base/check.h"
#include "core/client/calls/calls.h"
#include "core/client/calls/handle_ids.h"

namespace bramah::client {
namespace {

using Parts = google::protobuf::RepeatedPtrField<v1::Command>;

// By its name, not through a handle.
bool IsNamed(const v1::Command& part) {
  return part.kind() == v1::CREATE || Has(part.kind(), Trait::kAtPath) || (part.kind() == v1::GUARD && !part.path().empty());
}

bool HasOwnSequencer(const v1::Command& part) { return part.kind() == v1::GUARD && !IsNamed(part) && !part.sequencer().empty(); }

size_t ContentsIn(const Parts& parts) {
  size_t bytes = 0;
  for (const v1::Command& part : parts) bytes += part.contents().size();
  return bytes;
}

}  // namespace

v1::Code Calls::JudgeBatch(const v1::Command& batch) const {
  if (batch.kind() != v1::BATCH) return v1::OK;
  if (std::max({batch.guards_size(), batch.parts_size(), batch.otherwise_size()}) > kBatchPartsMax) return v1::TOO_MANY_PARTS;
  if (std::max(ContentsIn(batch.parts()), ContentsIn(batch.otherwise())) > kContentBytesMax) return v1::TOO_LARGE;
  if (ContentsIn(batch.guards()) > kContentBytesMax) return v1::TOO_LARGE;
  for (const Parts* parts : {&batch.guards(), &batch.parts(), &batch.otherwise()}) {
    if (const v1::Code code = JudgeParts(*parts, parts == &batch.guards()); code != v1::OK) return code;
  }
  return v1::OK;
}

v1::Code Calls::JudgeParts(const Parts& parts, bool guards) const {
  for (const v1::Command& part : parts) {
    if (guards ? part.kind() != v1::GUARD : !Has(part.kind(), Trait::kIsPart)) return v1::MALFORMED;
    const v1::Code code = IsNamed(part) ? FaultOfPath(part.path()) : handles_.Judge(HandleId(part.handle()));
    if (code != v1::OK) return code;
    if (HasOwnSequencer(part) && !ParseSequencer(part.sequencer())) return v1::BAD_SEQUENCER;
  }
  return v1::OK;
}

void Calls::PrepareBatch(v1::Command& batch) const {
  batch.clear_handle();
  ForEachPart(batch, [&](v1::Command& part) {
    if (part.kind() == v1::CREATE) part.set_open_flags(part.open_flags() | v1::OPEN_MUST_CREATE);
    if (IsNamed(part)) {
      part.clear_handle();
      part.clear_sequencer();  // which only handles have
      return part.clear_check_digits();
    }
    part.clear_path();
    BRAMAH_CHECK(handles_.Find(HandleId(part.handle())) != nullptr);
    const Handle& handle = *handles_.Find(HandleId(part.handle()));
    if (!HasOwnSequencer(part)) part.set_sequencer(handle.sequencer);
    part.set_check_digits(handle.check_digits);
  });
}

bool Calls::TryBatch(const Context& context, PendingMap::iterator at) {
  BRAMAH_CHECK(at->second.command.kind() == v1::BATCH);
  std::vector<Handle*> handles;
  bool free = true;
  const uint64_t id = at->first;
  ForEachPart(at->second.command, [&](const v1::Command& part) {
    if (!free || IsNamed(part)) return;
    const HandleId named(part.handle());
    Handle* const handle = handles_.Find(named);
    handles.push_back(handle);
    free = handle != nullptr && handle->issued == 0 && FirstBlocked(named) == id;
  });
  if (!free || !Issue(context, at)) return false;
  for (Handle* const handle : handles) handle->issued = id;
  return true;
}

// The Batch may have been made before the Close that gave it up, and nobody is told of what it does itself.
void Calls::LookAfterGivenUp(const Context& context, uint64_t leave, const std::vector<HandleId>& delayed) {
  const std::vector<HandleId> freed = handles_.PassIssued(delayed, leave, 0);
  for (const HandleId id : freed) {
    if (watches_.Find(id) != nullptr) Look(context, id);
  }
  if (!freed.empty()) Resume(context);
}

void Calls::SettleBatch(const Context& context, uint64_t id, const Pending& pending, const v1::Outcome& outcome) {
  const std::vector<HandleId> freed = handles_.PassIssued(HandlesOfParts(pending.command), id, 0);
  if (outcome.code() == v1::OK) SettleParts(context, pending, outcome);
  for (const HandleId handle : freed) {
    Handle* const target = handles_.Find(handle);
    if (target != nullptr && std::exchange(target->look_again, false)) Look(context, handle);
  }
}

void Calls::SettleParts(const Context& context, const Pending& pending, const v1::Outcome& outcome) {
  const Parts& parts = outcome.guarded() ? pending.command.parts() : pending.command.otherwise();
  for (int i = 0; i < std::min(parts.size(), outcome.parts_size()); ++i) {
    const v1::Command& part = parts.Get(i);
    const HandleId id(part.handle());
    const bool writes = Has(part.kind(), Trait::kWritesNode);
    if (writes) watches_.Wrote(context.session, id, outcome.parts(i).content_generation(), context.out);
    if (part.kind() != v1::DELETE) continue;
    watches_.Deleted(id);
    EndBeliefsOf(context, id);  // who had lapsed was told of nothing
    if (Handle* const handle = handles_.Find(id)) Removed(*handle);
  }
}

}  // namespace bramah::client
