#include "sim/run/trials/trials.h"

#include <set>

#include "core/api/command_kinds.h"
#include "core/cell/cell.h"
#include "sim/base/stream.h"

namespace bramah::sim {
namespace {

// These are entities of Stream::kOperator.
constexpr uint64_t kTrialsDraw = 100;
constexpr uint64_t kUpsetsDraw = 101;
constexpr uint64_t kDialsDraw = 102;

// Returns the step's first dial of a member, or null. The relay of a ZooKeeper port has higher ids.
const Effects::ConnectOp* DialOfMember(const Effects& effects) {
  for (const Effects::Ref ref : effects.ops()) {
    if (ref.op == Effects::Op::kConnect && effects.connect(ref).conn < ConnId(kTrialConn)) return &effects.connect(ref);
  }
  return nullptr;
}

void TryStatus(ReplicaTrial& trial) {
  const replica::ServerView& view = trial.view;
  const v1::StatusReply told = trial.server.Status(trial.now);
  const v1::Member* const leader = FindById(view.configuration->members(), view.leader.value());
  bool right = told.member() == trial.config.self.value() && told.cell_id() == view.cell_id && told.term() == view.term.value() &&
               told.role() == std::array{"follower", "candidate", "leader"}.at(static_cast<size_t>(view.role)) &&
               told.phase() == std::array{"none", "recovering", "serving"}.at(static_cast<size_t>(view.phase)) &&
               told.commit_index() == view.commit.value() && told.applied_index() == view.applied.value() &&
               told.epoch() == view.epoch.value() && told.master() == view.leader.value() &&
               told.master_endpoint() == (leader == nullptr ? "" : leader->endpoint()) && told.lease_max_ns() == view.lease_max &&
               told.standing() == view.standing && told.has_superuser() != trial.config.superuser.empty() &&
               told.everyone_operates() == view.cell->EveryoneOperates() &&
               told.nobody_operates() == view.cell->NobodyOperates() &&
               told.configuration().SerializeAsString() == view.configuration->SerializeAsString();
  size_t reached = 0;
  for (const v1::MemberState& member : told.members()) {
    const bool self = member.id() == told.member();
    right = right && member.leads() == self &&
            member.behind() == (self ? 0 : view.log->last() - view.MatchOf(ReplicaId(member.id())));
    reached += member.reached() && !self ? 1 : 0;
  }
  trial.Expect("state.digest", right, "tell a wrong status:", told);
  // Only a heartbeat makes up for a lost message, so each follower gets one, whatever is on its way there.
  std::set<ConnId> served;
  const LocalStep beat = trial.Step(TimerFired{TimerId::kHeartbeat});
  beat.ForEachSent<v1::AppendRequest>([&served](ConnId to, const auto&) { served.insert(to); });
  beat.ForEachSent<v1::SnapshotChunk>([&served](ConnId to, const auto&) { served.insert(to); });
  trial.Expect("cause.feature", served.size() >= reached || view.role != replica::Role::kLeader, "send a follower no heartbeat");
}

}  // namespace

// The rare occasions are due at once.
Trials::Trials(World& world, Nodes& nodes, Reporter* reporter)
    : world_(world),
      nodes_(nodes),
      reporter_(reporter),
      dice_(world.plan().seed(), Stream::kOperator, kTrialsDraw),
      upsets_(world.plan().seed(), Stream::kOperator, kUpsetsDraw),
      dials_(world.plan().seed(), Stream::kOperator, kDialsDraw),
      seen_(world.replicas()) {
  for (const Occasion common : {kFollowed, kAnswered, kWroteLog}) due_[common] = dice_.In(0, world.plan().duration_ns());
  due_[kProposed] = upsets_.In(0, world.plan().duration_ns());
  due_[kDialled] = world.plan().release().empty() ? dials_.In(0, world.plan().duration_ns()) : kNever;
}

std::optional<Trials::Occasion> Trials::DueIn(Time at, ProcessId process, const Input& input, const Effects& effects,
                                              const Seen& seen) const {
  const replica::ServerView& view = *ServerAt(world_, process);
  const Occasion wrote = seen.shortened ? kShortenedLog : kWroteLog;
  if (at >= due_[wrote] && view.durable > seen.durable && view.durable == view.log->last() && !world_.DiskOf(process).IsDamaged())
    return wrote;
  if (at >= due_[kLags] && view.commit > view.applied && view.commit - view.applied > nodes_.ConfigOf(process).step_work_max)
    return kLags;
  const bool proposed = view.phase == replica::Phase::kServing && view.log->last() > seen.last && view.applied == view.commit;
  if (at >= due_[kProposed] && proposed) return kProposed;
  const auto* const deliver = std::get_if<Deliver>(&input);
  if (deliver == nullptr && at >= due_[kDialled] && DialOfMember(effects) != nullptr) return kDialled;
  if (deliver == nullptr || effects.ops().empty() || effects.ops().back().op != Effects::Op::kSend) return std::nullopt;
  const Effects::SendOp& last = effects.send(effects.ops().back());
  const Message sent{last.kind, last.body};
  if (at >= due_[kSentChunk] && sent.kind == MessageKind::kSnapshotChunk) return kSentChunk;
  if (at >= due_[kFollowed] && sent.kind == MessageKind::kAppendReply && sent.As<v1::AppendReply>()->success() &&
      view.applied == view.commit)
    return kFollowed;
  const auto* const request = deliver->message.As<v1::Request>();
  const auto* const reply = sent.As<v1::Reply>();
  if (at < due_[kAnswered] || request == nullptr || reply == nullptr || request->stale()) return std::nullopt;
  const bool read = last.to == deliver->conn && reply->id() == request->id() && reply->applied_index() != 0 &&
                    RoadOf(request->command().kind()) == Road::kRead && !Has(request->command().kind(), Trait::kOfOperators);
  return read && effects.ops().size() == 1 ? std::optional(kAnswered) : std::nullopt;
}

ReplicaTrial Trials::Copy(Time at, ProcessId process, const Node& node, const Input& input, Dice& dice) {
  const StepReporter reporter(reporter_, {ProcessName::kReplica, process + 1}, at);
  const replica::Server& server = static_cast<const ServerNode&>(node).server();
  return {reporter, server, nodes_.ConfigOf(process), world_.ClockOf(process).ToLocal(at), ConnOf(input), dice, out_};
}

void Trials::Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) {
  if (!world_.IsReplica(process)) return;
  const replica::ServerView& view = *node.server_view();
  const Seen seen = seen_[process];
  const LogIndex last = view.log->last();
  seen_[process] = {last, view.durable, (seen.shortened || last < seen.last) && view.durable < last};
  if (!seen.last || view.halted) return;
  const std::optional<Occasion> occasion = DueIn(at, process, input, effects, seen);
  if (!occasion.has_value() || view.cell->id() == 0 || view.HasIncomingSnapshot() || reporter_->failed()) return;
  Dice& dice = occasion == kProposed ? upsets_ : (occasion == kDialled ? dials_ : dice_);
  due_[*occasion] = at + dice.In(0, 4 * at + world_.plan().duration_ns());
  ReplicaTrial trial = Copy(at, process, node, input, dice);
  if (occasion == kDialled) return TryCertificates(trial, *DialOfMember(effects));
  if (occasion == kProposed) return trial.dice.Hit(500'000) ? TryDeposition(trial) : TryClients(trial);
  if (occasion == kWroteLog || occasion == kShortenedLog) {
    TryRestarts(Copy(at, process, node, input, upsets_), world_.DiskOf(process).Clone());
    TryDirectory(trial, world_.DiskOf(process).Clone(), seen.durable);
  }
  if (occasion == kLags) return TryStaleRead(trial);
  TryStatus(trial);
  if (occasion == kFollowed) TryFollower(trial);
  if (occasion == kAnswered) TryMaster(trial, *std::get<Deliver>(input).message.As<v1::Request>());
}

}  // namespace bramah::sim
