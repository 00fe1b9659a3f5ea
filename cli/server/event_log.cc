#include "cli/server/event_log.h"

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/wire/wire.pb.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

std::string WhyClosing(uint32_t reason) {
  switch (reason) {
    case v1::END_NO_KEEPALIVE: return ": its lease expired without a KeepAlive from its client";
    case v1::END_UNACKNOWLEDGED: return ": its lease expired without an acknowledgement from its client";
    case v1::END_BY_OPERATOR: return ": an operator ended it";
    case v1::END_TAKEN_OVER: return ": its restarted client took over";
    default: return "";
  }
}

// The event does not say which of the two replicas is at fault.
std::string WhyRefused(const CoreEvent& event) {
  const std::string peer = "replica " + std::to_string(event.replica.value());
  const std::string failed = "handshake with " + peer + " failed: ";
  switch (event.code) {
    case v1::MIXED_CELLS:
      return peer + " belongs to another cell and is ignored; correct --members there or here, or after a restore, stop the " +
             "old cell's replicas";
    case v1::OTHER_SITE: return peer + " belongs to a copy of this cell and is ignored; stop it, or see 'bramah members move'";
    case v1::OTHER_DIRECTORY:
      return failed +
             "one side is not using its recorded data directory, so it cannot vote or serve; start it on that directory, or if "
             "that is lost, see 'bramah members replace'";
    case v1::CERTIFICATE_REFUSED:
      return failed + "missing, wrong or revoked certificate; run 'bramah cert check', and upgrade all before they share one";
    case v1::UNAVAILABLE:
      return peer + " has not answered for half a minute; start it, check its disk, or see 'bramah members replace'";
    case v1::OLDER_DIRECTORY:
      return failed + "one side's directory is an older copy that lacks later votes or writes; see 'bramah members replace'";
    case v1::WAS_REMOVED: return failed + "one side has left the cell; stop the one that 'bramah members list' does not show";
    case v1::UNSUPPORTED:
      return failed + "one side's release is too old; compare the versions in 'bramah status', and upgrade the older";
    default:
      return failed +
             "configuration mismatch; check that --cell, --id and --members agree, unless a replacement at the same address is "
             "pending";
  }
}

// As the subcommand is named.
const char* ActionOf(v1::CommandKind kind) {
  switch (kind) {
    case v1::NEW_SECRET: return "cell new-secret";
    case v1::CHANGE_MEMBERS: return "a membership change";
    case v1::HAND_OVER: return "members transfer";
    case v1::GET_SESSIONS: return "sessions list";
    case v1::EVICT_SESSION: return "sessions end";
    default: return "snapshot save";
  }
}

std::string PrincipalOf(const CoreEvent& event) { return "principal '" + Escaped(std::string(event.text)) + "'"; }

std::string PathOf(const CoreEvent& event) { return Escaped(std::string(event.path)); }

std::string StandingOf(const CoreEvent& event) {
  // After a restart, a replica no longer knows which other one has claimed it.
  const std::string other = event.replica ? "replica " + std::to_string(event.replica.value()) : "another replica";
  switch (event.reason) {
    case v1::STANDING_REMOVED:
      return "this replica was removed from the cell and neither votes nor serves; stop it, and remove its directory";
    case v1::STANDING_DISPLACED:
      return "this replica was started at another address than the cell has recorded for it, and waits; see 'bramah status'";
    case v1::STANDING_REPLACED:
      return "a restore of this cell answers at a member's address, so this replica neither votes nor serves; stop it and rename "
             "its directory, or if that restore is only a drill, stop the drill and restart this replica";
    case v1::STANDING_NEVER_FOUND:
      return "the directory is empty and --never-found is set, so this replica will not bootstrap a cell; omit the option for "
             "a new cell, or if a disk was lost, see 'bramah members replace'";
    case v1::STANDING_CLAIMED:
      return other +
             " belongs to an existing cell, so this empty replica will not found one; unless that cell accepts it, see 'bramah "
             "members add' or 'bramah members replace'";
    case v1::STANDING_OTHER_FOUNDERS:
      return other +
             " would found a cell with different members or operators, so this replica will not found one; give all replicas the "
             "same --members and --operators";
    case v1::STANDING_AWAITS_FOUNDERS:
      return "the directory is empty, and a new cell is founded only when " + other +
             " and all other members say that theirs are empty too; start them all";
    default: return "";
  }
}

}  // namespace

std::string LineOf(const CoreEvent& event) {
  switch (event.kind) {
    case CoreEvent::kRecovered:
      return "recovered: term " + std::to_string(event.term.value()) + ", log up to " + std::to_string(event.index.value());
    case CoreEvent::kBecameLeader: return "leader of term " + std::to_string(event.term.value());
    case CoreEvent::kSteppedDown: return "stepped down in term " + std::to_string(event.term.value());
    case CoreEvent::kMasterServing: return "master: serving, epoch " + std::to_string(event.epoch.value());
    case CoreEvent::kSnapshotTaken: return "snapshot at " + std::to_string(event.index.value());
    case CoreEvent::kSnapshotInstalled: return "installed a snapshot at " + std::to_string(event.index.value());
    case CoreEvent::kSessionClosing:
      return absl::StrCat("session ", absl::Hex(event.session.value(), absl::kZeroPad16), " is closing") +
             WhyClosing(event.reason);
    case CoreEvent::kLeaseMaxProposed: return "leases: up to " + std::to_string(event.time / kMillisecond) + " ms";
    case CoreEvent::kClockDoubted: return "resumed from suspend; earlier leases are no longer trusted";
    case CoreEvent::kStoodStill:
      return "this process was paused for " + TimeText(event.time) + "; the pause does not expire any session";
    case CoreEvent::kPeerRefused: return WhyRefused(event);
    case CoreEvent::kWriteTooLarge:
      return absl::StrCat("a write of session ", absl::Hex(event.session.value(), absl::kZeroPad16)) +
             " is blocked: its log entry would exceed 64 MiB; end sessions that hold locks on the nodes that it removes";
    case CoreEvent::kStorageWaits:
      return "out of disk space, file descriptors (ulimit -n) or memory: storage operations are blocked and will be retried";
    case CoreEvent::kStorageServes: return "storage operations have resumed";
    case CoreEvent::kTransferred: return "replica " + std::to_string(event.replica.value()) + " is taking over as leader";
    // Such an entry may only record a disk id, as in a new cell. kOperatorAction reports each request to change the members.
    case CoreEvent::kMembersChanged: return "appended configuration entry " + std::to_string(event.index.value());
    case CoreEvent::kOperatorAction:
      return PrincipalOf(event) + " requested " + ActionOf(event.command) +
             (event.code == v1::OK ? "" : ": " + Code_Name(event.code));
    case CoreEvent::kOperatorDenied: return PrincipalOf(event) + " is not an operator and was denied " + ActionOf(event.command);
    case CoreEvent::kAclChanged:
      return PrincipalOf(event) + (event.command == v1::SET_ACL ? " set the ACL names of " : " changed the ACL ") + PathOf(event);
    case CoreEvent::kAccessDenied:
      return PrincipalOf(event) + " was denied " + CommandKind_Name(event.command) +
             (event.path.empty() ? "" : " of " + PathOf(event));
    case CoreEvent::kStandingChanged: return StandingOf(event);
    case CoreEvent::kZooKeeperDropped: return Escaped(std::string(event.text));
    case CoreEvent::kFileDamaged:
      return "warning: " + std::string(event.text) + " is damaged, and a new snapshot from memory will replace it; check the disk";
    case CoreEvent::kMembersDiffer: return "warning: " + Escaped(std::string(event.text));
    default: return "";
  }
}

nlohmann::ordered_json JsonOf(const CoreEvent& event) {
  nlohmann::ordered_json json = {{"kind", EventName(event.kind)}};
  const auto add = [&json](const char* name, uint64_t value) {
    if (value != 0) json[name] = value;
  };
  add("term", event.term.value());
  add("index", event.index.value());
  add("epoch", event.epoch.value());
  add("other_replica", event.replica.value());
  add("duration_ms", static_cast<uint64_t>(event.time / kMillisecond));
  if (event.session) json["session"] = absl::StrCat(absl::Hex(event.session.value(), absl::kZeroPad16));
  if (!event.path.empty()) json["path"] = event.path;
  if (event.kind == CoreEvent::kOperatorAction || event.kind == CoreEvent::kOperatorDenied ||
      event.kind == CoreEvent::kAclChanged || event.kind == CoreEvent::kAccessDenied) {
    json["principal"] = event.text;
    json["command"] = event.command == v1::NONE ? "BACKUP" : CommandKind_Name(event.command);
  }
  if (event.kind == CoreEvent::kStandingChanged) json["standing"] = Standing_Name(static_cast<v1::Standing>(event.reason));
  if (event.kind != CoreEvent::kStandingChanged && event.reason != v1::END_UNKNOWN)
    json["reason"] = SessionEnd_Name(static_cast<v1::SessionEnd>(event.reason));
  if (event.code != v1::OK) json["code"] = Code_Name(event.code);
  return json;
}

void EventLog::Add(const CoreEvent& event) {
  if (any_left_out_) TellLeftOut(clock_());
  const std::string line = LineOf(event);
  if (line.empty()) return;
  // An audit trail has no gaps.
  if (event.kind == CoreEvent::kOperatorAction || event.kind == CoreEvent::kAclChanged) return write_(line, event);
  const Time now = clock_();
  Second& second = seconds_[event.kind];
  if (now >= second.begin + kSecond) second = {now, 0, 0, {}, {}, {}};
  if (++second.lines <= kLinesMax) return write_(line, event);
  ++second.left_out;
  second.last = event;
  second.text = event.text;
  second.last.text = second.text;
  second.path = event.path;
  second.last.path = second.path;
  any_left_out_ = true;
}

void EventLog::TellLeftOut(Time now) {
  any_left_out_ = false;
  for (auto& [kind, second] : seconds_) {
    if (second.left_out == 0) continue;
    if (now < second.begin + kSecond) {
      any_left_out_ = true;
      continue;
    }
    write_(std::to_string(second.left_out) + " more like this: " + LineOf(second.last), second.last);
    second.left_out = 0;
  }
}

}  // namespace bramah::cli
