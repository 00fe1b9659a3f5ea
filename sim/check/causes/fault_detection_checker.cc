#include "sim/check/causes/fault_detection_checker.h"

#include <algorithm>
#include <utility>
#include <variant>

#include "absl/strings/str_cat.h"
#include "sim/base/stream.h"

namespace bramah::sim {

void FaultDetectionChecker::AfterStep(const ProcessStep& step) {
  const bool garbled = std::exchange(garbled_, false);
  FollowLog(step);
  if (garbled) step.Judged("cause.feature");
  FollowEffects(step, garbled);
  if (step.server->halted) return;
  CheckReportGoesToAll(step);
  if (garbled) CheckRejected(step);
  if (const auto* theirs = step.Received<v1::StateDigest>()) CheckDigests(step, *theirs);
  if (unreported_) CheckReportDeadline(step);
}

void FaultDetectionChecker::FollowLog(const ProcessStep& step) {
  const LogIndex held = std::min(step.server->commit, step.server->durable);
  if (held <= held_) return;
  held_ = held;
  if (unreported_ || !peer_) return;
  unreported_ = held;
  report_by_ = step.local + kSecond;
}

void FaultDetectionChecker::FollowEffects(const ProcessStep& step, bool garbled) {
  closed_input_ = false;
  if (std::holds_alternative<ConnDown>(step.input)) ForgetConnection(ConnOf(step.input));
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) {
      const ConnId closed = step.effects.close(ref).conn;
      if (closed == ConnOf(step.input)) closed_input_ = true;
      ForgetConnection(closed);
    } else if (ref.op == Effects::Op::kHalt && step.effects.halt(ref).why == HaltReason::kDiskFailure) {
      CheckDiskHalt(step, garbled, step.effects.halt(ref).detail);
    } else if (ref.op == Effects::Op::kSend) {
      FollowSend(step.effects.send(ref));
    }
  }
}

void FaultDetectionChecker::FollowSend(const Effects::SendOp& send) {
  const auto* const report = Message{send.kind, send.body}.As<v1::StateDigest>();
  if (!peer_ && (report != nullptr || send.kind == MessageKind::kAppendRequest)) peer_ = send.to;
  if (send.kind == MessageKind::kVoteRequest) asked_for_votes_.insert(send.to);
  if (report == nullptr) return;
  own_ = {report->index(), report->digest()};
  if (LogIndex(report->held()) >= unreported_) unreported_ = LogIndex();
}

void FaultDetectionChecker::ForgetConnection(ConnId conn) {
  if (conn == peer_) peer_ = ConnId();
  asked_for_votes_.erase(conn);
}

void FaultDetectionChecker::CheckDiskHalt(const ProcessStep& step, bool garbled, const std::string& detail) const {
  step.Judged("cause.halt");
  if (garbled || std::holds_alternative<DiskFailed>(step.input)) return;
  step.Report("cause.halt/corruption", "halts although no operation has failed: " + detail);
}

// A peer that is left out could not be a witness, and a fork would then be excused.
void FaultDetectionChecker::CheckReportGoesToAll(const ProcessStep& step) const {
  int reports = 0;
  bool says_what_peer_held = false;
  step.ForEachSent<v1::StateDigest>([&](ConnId, const v1::StateDigest& report) {
    ++reports;
    says_what_peer_held = report.you_held() != 0;
  });
  if (reports == 0) return;
  // A reminder tells one peer what that peer has reported earlier [D-101].
  const bool may_remind = std::holds_alternative<ConnUp>(step.input) || step.Received<v1::AppendRequest>() != nullptr ||
                          step.Received<v1::SnapshotChunk>() != nullptr;
  if (reports == 1 && says_what_peer_held && may_remind) return;

  std::set<ConnId> left_out = asked_for_votes_;
  step.ForEachSent<v1::StateDigest>([&](ConnId to, const v1::StateDigest&) { left_out.erase(to); });
  step.Judged("cause.feature");
  if (left_out.empty()) return;
  step.Report("cause.feature/log_report_to_all", "tells only some of its peers how much of the log it holds");
}

void FaultDetectionChecker::CheckRejected(const ProcessStep& step) const {
  const auto* const reply = step.Received<v1::AppendReply>();
  const auto* const relay = step.Received<v1::Relay>();
  if (std::holds_alternative<DiskDone>(step.input)) {
    step.Report("cause.feature/garbled_input", "goes on although its snapshot has read back differently");
  } else if (reply != nullptr && Term(reply->term()) == step.server->term) {
    step.Report("cause.feature/garbled_input", "adopts an impossible term");
  } else if (std::holds_alternative<ConnUp>(step.input) && !closed_input_) {
    // A replica that is about to halt as stale ignores all connections. Such a replica has no peer.
    if (!peer_) return step.NotJudged("cause.feature", "a replica without a peer may be ignoring all connections");
    step.Report("cause.feature/garbled_input", "admits a replica whose handshake has the wrong version, cell name or role");
  } else if (relay != nullptr && !closed_input_) {
    bool closes_channel = false;
    step.ForEachSent<v1::Relay>([&](ConnId, const v1::Relay& sent) {
      if (sent.close() && sent.channel() == relay->channel()) closes_channel = true;
    });
    if (!closes_channel) step.Report("cause.feature/garbled_input", "admits a proxy's client that names another cell");
  }
}

void FaultDetectionChecker::CheckDigests(const ProcessStep& step, const v1::StateDigest& theirs) {
  constexpr uint64_t kComparedEvery = 256;  // A replica takes a digest after so many entries [D-60].
  const Digest digest{theirs.index(), theirs.digest()};
  heard_[step.sender.value()] = digest;
  if (digest.index != own_.index || digest == own_) return;
  const bool own_is_latest = peer_ && step.server->applied.value() < own_.index + kComparedEvery;
  if (!own_is_latest) return step.NotJudged("cause.feature", "the replica may have taken a later digest of its state");

  const auto& members = step.server->configuration->members();
  const auto opponents = std::count_if(members.begin(), members.end(), [&](const v1::Member& member) {
    return heard_.contains(member.id()) && heard_.at(member.id()) == digest;
  });
  if (opponents <= members.size() / 2) return;
  // One other member is a majority against a leader only while that leader is leaving a cell of two.
  if (opponents == 1 && step.server->role == replica::Role::kLeader) return;
  step.Report("cause.feature/divergence_halt",
              absl::StrCat("goes on although a majority has another state at entry ", digest.index));
}

void FaultDetectionChecker::CheckReportDeadline(const ProcessStep& step) {
  // While a snapshot is installed, the durable log may be one that the snapshot replaces.
  if (!peer_ || step.server->IsInstallingSnapshot()) unreported_ = LogIndex();
  const bool replicates = step.Received<v1::AppendRequest>() != nullptr || step.Received<v1::AppendReply>() != nullptr;
  if (!unreported_ || step.local <= report_by_ || !replicates) return;
  step.Report("cause.feature/log_report_deadline",
              absl::StrCat("has not told its peers that it holds entry ", unreported_.value()));
  unreported_ = LogIndex();
}

}  // namespace bramah::sim
