#include "sim/check/causes/fault_detection_checker.h"

#include <algorithm>
#include <tuple>
#include <variant>

#include "sim/base/stream.h"

namespace bramah::sim {

void FaultDetectionChecker::AfterStep(const ProcessStep& step) {
  const bool garbled = std::exchange(garbled_, false);
  const replica::ServerView& view = *step.server;
  if (const LogIndex held = std::min(view.commit, view.durable); held > held_) {
    held_ = held;
    if (!unreported_ && peer_) std::tie(unreported_, report_by_) = std::pair(held, step.local + kSecond);
  }
  if (garbled) step.Judged("cause.feature");
  FollowEffects(step, garbled);
  if (view.halted) return;
  CheckAllTold(step);
  if (garbled) CheckRejected(step);
  if (const auto* theirs = step.Received<v1::StateDigest>()) CheckDigests(step, *theirs);
  if (unreported_) CheckReported(step);
}

void FaultDetectionChecker::FollowEffects(const ProcessStep& step, bool garbled) {
  closed_input_ = false;
  if (std::holds_alternative<ConnDown>(step.input)) Closed(ConnOf(step.input));
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op == Effects::Op::kClose) {
      closed_input_ = closed_input_ || step.effects.close(ref).conn == ConnOf(step.input);
      Closed(step.effects.close(ref).conn);
    } else if (ref.op == Effects::Op::kHalt && step.effects.halt(ref).why == HaltReason::kDiskFailure) {
      step.Judged("cause.halt");
      if (garbled || std::holds_alternative<DiskFailed>(step.input)) continue;
      step.Report("cause.halt/corruption", "halts although no operation has failed: " + step.effects.halt(ref).detail);
    } else if (ref.op == Effects::Op::kSend) {
      const Effects::SendOp& send = step.effects.send(ref);
      const auto* const state = Message{send.kind, send.body}.As<v1::StateDigest>();
      if (!peer_ && (state != nullptr || send.kind == MessageKind::kAppendRequest)) peer_ = send.to;
      if (send.kind == MessageKind::kVoteRequest) peers_.insert(send.to);
      if (state == nullptr) continue;
      own_ = {state->index(), state->digest()};
      if (LogIndex(state->held()) >= unreported_) unreported_ = LogIndex();
    }
  }
}

void FaultDetectionChecker::Closed(ConnId conn) {
  if (conn == peer_) peer_ = ConnId();
  peers_.erase(conn);
}

// A peer that is left out could not be a witness, and a fork would then be excused. A reminder is for one peer [D-101].
void FaultDetectionChecker::CheckAllTold(const ProcessStep& step) {
  const bool may_remind = std::holds_alternative<ConnUp>(step.input) || step.Received<v1::AppendRequest>() != nullptr ||
                          step.Received<v1::SnapshotChunk>() != nullptr;
  int reports = 0;
  bool reminds = false;
  step.ForEachSent<v1::StateDigest>(
      [&](ConnId, const v1::StateDigest& state) { reminds = ++reports == 1 && may_remind && state.you_held() != 0; });
  if (reports > 0 && !reminds) {
    std::set<ConnId> untold = peers_;
    step.ForEachSent<v1::StateDigest>([&](ConnId to, const v1::StateDigest&) { untold.erase(to); });
    step.Judged("cause.feature");
    if (!untold.empty()) step.Report("cause.feature", "tells only some of its peers how much of the log it holds");
  }
}

// A replica that is about to halt as stale ignores all connections; it has no peer then.
void FaultDetectionChecker::CheckRejected(const ProcessStep& step) const {
  if (std::holds_alternative<DiskDone>(step.input)) {
    step.Report("cause.feature", "goes on although its snapshot has read back differently");
  } else if (const auto* reply = step.Received<v1::AppendReply>(); reply != nullptr && Term(reply->term()) == step.server->term) {
    step.Report("cause.feature", "adopts an impossible term");
  } else if (std::holds_alternative<ConnUp>(step.input) && !closed_input_) {
    if (!peer_) return step.NotJudged("cause.feature", "a replica without a peer may be ignoring all connections");
    step.Report("cause.feature", "admits a replica whose handshake has the wrong version, cell name or role");
  } else if (const auto* relay = step.Received<v1::Relay>(); relay != nullptr && !closed_input_) {
    bool closes = false;
    step.ForEachSent<v1::Relay>([&](ConnId, const auto& own) { closes |= own.close() && own.channel() == relay->channel(); });
    if (!closes) step.Report("cause.feature", "admits a proxy's client that names another cell");
  }
}

void FaultDetectionChecker::CheckDigests(const ProcessStep& step, const v1::StateDigest& theirs) {
  constexpr uint64_t kComparedEvery = 256;
  const Digest digest = heard_[step.sender.value()] = {theirs.index(), theirs.digest()};
  const bool latest = peer_ && step.server->applied.value() < own_.first + kComparedEvery;
  if (digest.first != own_.first || digest == own_) return;
  if (!latest) return step.NotJudged("cause.feature", "the replica may have taken a later digest of its state");
  const auto& members = step.server->configuration->members();
  const auto agree = std::count_if(members.begin(), members.end(), [&](const v1::Member& member) {
    return heard_.contains(member.id()) && heard_.at(member.id()) == digest;
  });
  if (agree <= members.size() / 2) return;
  if (agree == 1 && step.server->role == replica::Role::kLeader) return;  // it is leaving a cell of two
  step.Report("cause.feature", absl::StrCat("goes on although a majority has another state at entry ", digest.first));
}

// While a snapshot is installed, the durable log may be one that it replaces.
void FaultDetectionChecker::CheckReported(const ProcessStep& step) {
  if (!peer_ || step.server->IsInstallingSnapshot()) unreported_ = LogIndex();
  const bool replicates = step.Received<v1::AppendRequest>() != nullptr || step.Received<v1::AppendReply>() != nullptr;
  if (!unreported_ || step.local <= report_by_ || !replicates) return;
  step.Report("cause.feature",
              absl::StrCat("has not told its peers that it holds entry ", std::exchange(unreported_, LogIndex()).value()));
}

}  // namespace bramah::sim
