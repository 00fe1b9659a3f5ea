#include "sim/run/checks/load_checker.h"

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "core/base/time_text.h"
#include "core/cell/cell.h"
#include "sim/plan/plan.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

constexpr uint64_t kMebibyte = 1 << 20;

bool IsReliable(const v1::Plan& plan) {
  const v1::Network& network = plan.network();
  const auto is_of_links = [](const v1::Fault& fault) { return IsOfLinks(fault.kind()); };
  return network.loss_ppm() + network.duplicate_ppm() + network.late_ppm() + network.break_ppm() == 0 &&
         std::ranges::none_of(plan.fault(), is_of_links);
}

}  // namespace

LoadChecker::LoadChecker(const World& world, Reporter* reporter)
    : world_(world),
      reporter_(reporter),
      divisor_(LimitsDivisorOf(world.plan())),
      is_network_reliable_(IsReliable(world.plan())),
      lags_(world.replicas()),
      unanswered_(world.replicas()) {}

void LoadChecker::Queued(Time at, ProcessId from, ProcessId to, const QueuedMessage& message) {
  const auto report = [&](std::string_view checker, const std::string& what) {
    reporter_->Report(checker, at, absl::StrCat("the connection from ", world_.NameOf(from), " to ", world_.NameOf(to), what));
  };
  message_bytes_ = std::max(message_bytes_, message.bytes);
  if (message.overflows) return report("resource.memory/connection", " overflows");
  if (message.kind != MessageKind::kKeepAlive && message.kind != MessageKind::kKeepAliveReply) return;
  const Duration chosen = ChosenLeaseOf(world_.plan(), /*number=*/1);
  const Duration lease = std::min(TimingOf(world_.plan()).lease, chosen == 0 ? kNever : chosen);
  const uint64_t carried = message.bytes_per_second * static_cast<uint64_t>(lease / 4 / kMillisecond) / 1'000;
  if (carried < std::max(message_bytes_, Scaled(64 << 10))) {
    return reporter_->NotJudged("cause.holder", "the link does not carry a request in a quarter of the lease");
  }
  reporter_->Judged("cause.holder");
  if (message.waits < lease * 2 / 3) return;
  report("cause.holder/own_traffic", " delays the renewal of the lease by " + TimeText(message.waits));
}

void LoadChecker::DiskOperation(Time at, ProcessId replica, const FileOp& op) {
  if (op.kind == FileOp::kWrite && op.file.kind == FileKind::kSnapshotTmp) {
    state_bytes_ = std::max(state_bytes_, op.offset + op.length);
  }
  if (op.kind != FileOp::kZeroFill) return;
  const uint64_t bytes = world_.DiskOf(replica).BytesAfter({});
  segment_bytes_ = std::max(segment_bytes_, op.offset + op.length);
  const uint64_t allowed = 3 * state_bytes_ + 2 * std::max({Scaled(64 * kMebibyte), 4 * state_bytes_, 8 * segment_bytes_});
  if (bytes <= allowed) return;
  reporter_->Report("resource.disk/directory", at,
                    absl::StrCat(world_.NameOf(replica), " has ", bytes, " bytes of files for a state of ", state_bytes_));
}

void LoadChecker::AfterReplicaStep(ProcessId replica, const ProcessStep& step) {
  if (!step.server->ready) return CheckReads(step);
  state_bytes_ = std::max(state_bytes_, step.server->cell->StoredBytes());
  if (divisor_ == 1 || !is_network_reliable_) return;
  CheckRetransmission(replica, step);
  if (step.server->phase == replica::Phase::kServing && step.at >= next_look_) CheckLags(replica, step);
}

void LoadChecker::CheckReads(const ProcessStep& step) const {
  for (const Effects::Ref ref : step.effects.ops()) {
    if (ref.op != Effects::Op::kDisk) continue;
    uint64_t bytes = 0;
    uint64_t largest = 0;
    for (const FileOp& op : step.effects.file_ops(step.effects.disk(ref))) {
      if (op.kind != FileOp::kRead) continue;
      bytes += op.length;
      largest = std::max(largest, op.length);
    }
    if (bytes - largest <= Scaled(32 * kMebibyte)) continue;
    step.Report("resource.memory/start", absl::StrCat("reads ", bytes, " bytes of its directory at once"));
  }
}

void LoadChecker::CheckRetransmission(ProcessId replica, const ProcessStep& step) {
  auto& unanswered = unanswered_[replica];
  if (step.server->phase != replica::Phase::kServing || step.server->hands_over) return unanswered.clear();
  const auto* const request = step.Received<v1::Request>();
  if (request != nullptr && Epoch(request->epoch()) == step.server->epoch) {
    step.Judged("cause.feature");
    if (!unanswered.emplace(step.received.conn, request->id()).second) {
      step.Report("cause.feature/retransmission", absl::StrCat("gets request ", request->id(), " again, which only has to wait"));
    }
  }
  step.ForEachSent<v1::Reply>([&](ConnId conn, const v1::Reply& reply) { unanswered.erase({conn, reply.id()}); });
}

bool LoadChecker::CanCatchUp(ProcessId member, ProcessId master) const {
  const auto is_sound = [this](ProcessId id) {
    return ServerAt(world_, id) != nullptr && ServerAt(world_, id)->ready && !world_.IsPaused(id) && !world_.IsOverloaded(id) &&
           !world_.IsDiskFailing(id) && !world_.HasLostDisk(id);
  };
  return is_sound(member) && is_sound(master) && world_.CanFind(master, member);
}

void LoadChecker::CheckLags(ProcessId master, const ProcessStep& step) {
  next_look_ = step.at + 100 * kMillisecond;
  const uint64_t rate = world_.plan().disk().bytes_per_second();
  const raft::Log& log = *step.server->log;
  for (const v1::Member& each : step.server->configuration->members()) {
    const ProcessId member = each.id() - 1;
    if (rate == 0 || member == master || member >= lags_.size()) continue;
    Lag& lag = lags_[member];
    const auto is_behind = [&] {
      const LogIndex lacked = ServerAt(world_, member)->durable.Next();
      if (lacked > step.server->commit) return false;
      return !log.Knows(lacked) || log.TimeAt(step.server->commit) - log.TimeAt(lacked) > kSecond / 2;
    };
    if (!CanCatchUp(member, master) || !is_behind()) {
      lag = Lag();
    } else if (lag.since == kNever) {
      lag = {step.at, 2 * kSecond + static_cast<Duration>(12 * (state_bytes_ + log.bytes()) * kSecond / rate)};
    } else if (step.at - lag.since > lag.allowed) {
      step.Report("resource.log_lag/member",
                  absl::StrCat("has left ", world_.NameOf(member), " behind for ", TimeText(step.at - lag.since)));
      lag = Lag();
    }
  }
}

}  // namespace bramah::sim
