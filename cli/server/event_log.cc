#include "cli/server/event_log.h"

#include "bramah/internal/command_line/text.h"
#include "core/wire/wire.pb.h"

namespace bramah::cli {
namespace {

std::string Milliseconds(Duration duration) { return std::to_string(duration / kMillisecond) + " ms"; }

std::string WhyClosing(uint32_t reason) {
  switch (reason) {
    case v1::END_NO_KEEPALIVE: return ": nothing was heard from its client until its lease ran out";
    case v1::END_UNACKNOWLEDGED: return ": its client acknowledged nothing until its lease ran out";
    case v1::END_BY_OPERATOR: return ": an operator ends it";
    case v1::END_TAKEN_OVER: return ": a later run of its client takes over";
    default: return "";
  }
}

// Either may be the one that is wrong.
std::string WhyRefused(v1::Code code) {
  switch (code) {
    case v1::MIXED_CELLS:
      return " belongs to another cell: nothing is exchanged with it; correct its --members, or this one's";
    case v1::OTHER_DIRECTORY:
      return " and this one do not go together: the cell knows one of them by another directory, and lets it neither vote nor"
             " serve; start it on that one, or if it is lost, see 'bramah members replace'";
    case v1::CERTIFICATE_REFUSED:
      return " and this one do not go together: one of them shows no certificate, or that of another; give each its own";
    case v1::UNAVAILABLE: return " has not answered for half a minute: start it, or see 'bramah members replace'";
    case v1::OLDER_DIRECTORY:
      return " and this one do not go together: the directory of one of them is an older copy, and what it promised since is lost;"
             " see 'bramah members replace'";
    case v1::WAS_REMOVED:
      return " and this one do not go together: one of them has left the cell; stop it, and remove its directory";
    case v1::UNSUPPORTED: return " or this one is of an earlier release and lacks a feature that the cell uses; upgrade it";
    default:
      return " does not fit; see that --cell, --id and --members agree, unless a replacement at the same address is pending";
  }
}

// As the subcommand is named.
const char* ActionOf(v1::CommandKind kind) {
  switch (kind) {
    case v1::NEW_SECRET: return "cell new-secret";
    case v1::CHANGE_MEMBERS: return "a change of members";
    case v1::HAND_OVER: return "members transfer";
    case v1::GET_SESSIONS: return "sessions list";
    case v1::EVICT_SESSION: return "sessions end";
    default: return "snapshot save";
  }
}

std::string PrincipalOf(const CoreEvent& event) { return "principal '" + Escaped(std::string(event.text)) + "'"; }

std::string StandingOf(const CoreEvent& event) {
  const std::string other = "replica " + std::to_string(event.replica.value());
  switch (event.reason) {
    case v1::STANDING_REMOVED:
      return "this replica was removed from the cell and neither votes nor serves; stop it, and remove its directory";
    case v1::STANDING_NEVER_FOUND:
      return "the directory is empty and --never-found is set, so this replica founds no cell; omit the option for a new cell, "
             "or if a disk was lost, see 'bramah members replace'";
    case v1::STANDING_CLAIMED:
      return other + " belongs to an existing cell, so this empty replica founds none; unless that cell accepts it, see "
                     "'bramah members add' or 'bramah members replace'";
    case v1::STANDING_OTHER_FOUNDERS:
      return other +
             " would found a cell with other members or operators, so this replica founds none; give all the same --members "
             "and --operators";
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
    case CoreEvent::kSessionClosing: return "session " + Hex16(event.session.value()) + " is closing" + WhyClosing(event.reason);
    case CoreEvent::kLeaseMaxProposed: return "leases: up to " + Milliseconds(event.time);
    case CoreEvent::kClockDoubted: return "the machine slept: what was measured by the clock before is over";
    case CoreEvent::kStoodStill: return "this process stood still for " + Milliseconds(event.time) + "; no session ends for that";
    case CoreEvent::kPeerRefused: return "replica " + std::to_string(event.replica.value()) + WhyRefused(event.code);
    case CoreEvent::kWriteTooLarge:
      return "a change of session " + Hex16(event.session.value()) +
             " waits: it is too large for replicas of an earlier release; update all of them";
    case CoreEvent::kStorageWaits:
      return "space on the disk, descriptors (ulimit -n) or memory are lacking: what needs them waits and is tried again";
    case CoreEvent::kStorageServes: return "what waited for space, descriptors or memory is done";
    case CoreEvent::kTransferred: return "replica " + std::to_string(event.replica.value()) + " is to lead now";
    case CoreEvent::kMembersChanged: return "the members are changing, with entry " + std::to_string(event.index.value());
    case CoreEvent::kOperatorAction:
      return PrincipalOf(event) + " requested " + ActionOf(event.command) +
             (event.code == v1::OK ? "" : ": " + Code_Name(event.code));
    case CoreEvent::kOperatorDenied: return PrincipalOf(event) + " is no operator and was denied " + ActionOf(event.command);
    case CoreEvent::kStandingChanged: return StandingOf(event);
    case CoreEvent::kZooKeeperDropped: return Escaped(std::string(event.text));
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
  if (event.session) json["session"] = Hex16(event.session.value());
  if (event.kind == CoreEvent::kOperatorAction || event.kind == CoreEvent::kOperatorDenied) {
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
  if (event.kind == CoreEvent::kOperatorAction) return write_(line, event);  // an audit trail has no gaps
  const Time now = clock_();
  Second& second = seconds_[event.kind];
  if (now >= second.begin + kSecond) second = {now, 0, 0, {}, {}};
  if (++second.lines <= kLinesMax) return write_(line, event);
  ++second.left_out;
  second.last = event;
  second.text = event.text;
  second.last.text = second.text;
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
