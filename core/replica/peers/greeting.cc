#include "core/replica/peers/greeting.h"

#include "core/api/features.h"
#include "core/api/lineage.h"
#include "core/api/path.h"
#include "core/base/check.h"
#include "core/base/mac.h"
#include "core/cell/cell.h"
#include "core/raft/members.h"

namespace bramah::replica {
namespace {

bool HaveLogs(const v1::Hello& ours, const v1::Hello& theirs) { return ours.incarnation() != 0 && theirs.incarnation() != 0; }

// Who connects may be a member that is not in the log here yet: to a replica that is itself new everybody is, to others whoever has
// a greater number than any they know of. He belongs to the same cell, unless so little of the log is here that it does not tell.
Refusal JudgeStranger(const v1::Hello& ours, const v1::Configuration& configuration, const v1::Hello& theirs) {
  if (configuration.members().empty()) return {};
  if (ReplicaId(theirs.member()) <= raft::LatestMember(configuration)) return WasRemoved();
  const bool fits = ours.cell_id() == 0 ? !AreDifferent(ours.founders(), theirs.founders()) : theirs.cell_id() == ours.cell_id();
  if (fits) return {};
  return {v1::PERMISSION_DENIED, "that replica is not a member of this cell; compare the member lists of both"};
}

Refusal JudgeMember(const v1::Hello& ours, const v1::Configuration& configuration, const v1::Hello& theirs, ReplicaId dialled,
                    uint64_t required) {
  const v1::Member* const member = raft::FindMember(configuration, ReplicaId(theirs.member()));
  if (dialled && dialled != ReplicaId(theirs.member())) {
    return {v1::PERMISSION_DENIED, "a different replica listens at that member's endpoint; compare the member lists of both"};
  }
  if (HaveLogs(ours, theirs) && ours.site() != theirs.site()) return OtherSite();
  if (!HasBaseline(theirs.features())) return {v1::UNSUPPORTED, kBeforeBaseline};
  if (member == nullptr) return JudgeStranger(ours, configuration, theirs);
  return JudgeFit(*member, required, theirs);
}

}  // namespace

Refusal JudgeFit(const v1::Member& member, uint64_t required, const v1::Hello& theirs) {
  if (IsOtherDisk(member, theirs.disk_high(), theirs.disk_low())) return OtherDisk(member);
  if ((required & ~theirs.features()) == 0) return {};
  return {v1::UNSUPPORTED, "that replica runs an earlier release and lacks a feature that the cell uses; upgrade it"};
}

Refusal OtherCell() {
  return {v1::MIXED_CELLS, "this replica belongs to another cell of the same name; list the endpoints of only one cell"};
}

Refusal OtherSite() {
  return {v1::OTHER_SITE, "this replica belongs to a copy of that one's cell; correct the endpoint"};
}

Refusal WasRemoved() {
  return {v1::WAS_REMOVED, "that replica has left the cell; start a new one with a greater --id, on an empty directory"};
}

Refusal NotProven() {
  return {v1::CERTIFICATE_REFUSED,
          "the certificate does not match the replica or principal in the handshake; use the one that was issued for it"};
}

Refusal OlderDirectory() {
  return {v1::OLDER_DIRECTORY,
          "the directory of that replica is an older copy and lacks acknowledged writes; see 'bramah members replace'"};
}

Refusal OtherDisk(const v1::Member& member) {
  if (member.disk_high() == kNoDisk && member.disk_low() == kNoDisk) return OlderDirectory();
  return {v1::OTHER_DIRECTORY,
          "that replica joined with a different directory; start it on that one or, if it is lost, see 'bramah members replace'"};
}

bool IsOtherDisk(const v1::Member& member, uint64_t disk_high, uint64_t disk_low) {
  const bool any = member.disk_high() == 0 && member.disk_low() == 0;
  return !any && (member.disk_high() != disk_high || member.disk_low() != disk_low);
}

Refusal Judge(const v1::Hello& ours, const v1::Configuration& configuration, const v1::Hello& theirs, ReplicaId dialled,
              uint64_t required) {
  if (theirs.version() != ours.version()) {
    return {v1::MALFORMED, "this replica uses a different protocol version; use programs of the same release"};
  }
  const bool client = !dialled && (theirs.role() == v1::Hello::CLIENT || theirs.role() == v1::Hello::ASKER);
  if (!client && theirs.role() != (dialled ? v1::Hello::SERVER : v1::Hello::PEER)) {
    return {v1::MALFORMED, "the handshake is from neither a client nor a replica; check the port"};
  }
  // A client may say "local" for whatever cell it reached.
  if (theirs.cell() != ours.cell() && !(client && theirs.cell() == "local")) {
    return {v1::MIXED_CELLS, "this replica belongs to a cell with a different name; correct the name or the endpoint"};
  }
  const bool other_restore = ours.incarnation() != theirs.incarnation() || ours.origin() != theirs.origin();
  if (AreDifferent(ours.cell_id(), theirs.cell_id()) || (HaveLogs(ours, theirs) && other_restore)) return OtherCell();
  return client ? Refusal() : JudgeMember(ours, configuration, theirs, dialled, required);
}

bool HasReplaced(const v1::Hello& theirs, const v1::Hello& ours) {
  const auto lineage = [](const v1::Hello& hello) { return Lineage{hello.cell_id(), hello.origin(), hello.replaces()}; };
  return theirs.cell() == ours.cell() && bramah::HasReplaced(lineage(theirs), lineage(ours));
}

void SendFarewell(ConnId conn, const Refusal& refusal, Effects& out, const v1::Evidence& evidence) {
  v1::Farewell& farewell = out.Send<v1::Farewell>(conn);
  farewell.set_code(refusal.code);
  farewell.set_reason(refusal.reason);
  if (evidence.cell_id() != 0) *farewell.mutable_evidence() = evidence;
}

void TurnAway(ConnId conn, const Refusal& refusal, Effects& out, const v1::Evidence& evidence) {
  SendFarewell(conn, refusal, out, evidence);
  out.Close(conn, CloseReason::kForeign);
}

uint64_t FeaturesIn(const raft::Log& log, LogIndex after) {
  BRAMAH_CHECK(after >= log.base());
  v1::Command command;
  command.set_kind(v1::SET_FEATURES);
  const std::string head = command.SerializeAsString();  // the kind comes first, so no other command has to be parsed
  uint64_t features = 0;
  for (LogIndex index = after.Next(); index <= log.last(); index = index.Next()) {
    const std::string_view payload = log.At(index).payload();
    if (log.At(index).kind() != raft::EntryKind::kCommand || !payload.starts_with(head)) continue;
    if (command.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) features |= command.features();
  }
  return features;
}

uint64_t CellIdIn(const raft::Log& log) {
  MacKey secret;
  v1::Command command;
  for (LogIndex index = log.base().Next(); index <= log.last(); index = index.Next()) {
    const raft::Entry& entry = log.At(index);
    const std::string_view payload = entry.payload();
    const bool is_command = entry.kind() == raft::EntryKind::kCommand;
    if (is_command && !command.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) continue;
    const bool new_epoch = is_command && command.kind() == v1::NEW_EPOCH;
    if (secret && !new_epoch) return cell::Secrets::IdOf(secret);
    if (!secret && new_epoch && IsCellName(command.path())) secret = {command.nonce_low(), command.nonce_high()};
  }
  return 0;
}

}  // namespace bramah::replica
