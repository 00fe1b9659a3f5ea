#include "papers/harness/election.h"

#include <algorithm>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "core/api/effects.h"
#include "core/base/check.h"
#include "core/base/keyed.h"
#include "core/raft/raft.h"
#include "core/storage/storage.h"
#include "sim/disk/disk.h"

namespace bramah::papers {
namespace {

constexpr Time kLastHeartbeat = 1;

// Survivors have the ids from 1. The id of a connection is that of the replica at its other end.
class Cluster {
 public:
  Cluster(const ElectionSetUp& set_up, uint64_t seed) : set_up_(set_up), seed_(seed), former_term_(1 + Below(Random(), 1'000)) {
    storage_options_.segment_bytes = 64 << 10;
    for (int id = 1; id <= set_up.replicas; ++id) {
      v1::Member& member = *configuration_.add_members();
      member.set_id(static_cast<uint32_t>(id));
      member.set_endpoint("r" + std::to_string(id));
    }
    configuration_.set_election_min_ns(set_up.timeout.low);
    configuration_.set_rho_ppm(1'000);
    configuration_.set_lease_ns(12 * kSecond);
    configuration_.set_incarnation(1);
    const size_t survivors = static_cast<size_t>(set_up.replicas - set_up.failed);
    while (replicas_.size() < survivors) Boot(survivors);
    for (size_t i = 0; i < survivors; ++i)
      HearFormerLeader(replicas_[i], i < set_up.log_lengths.size() ? set_up.log_lengths[i] : 0);
  }

  Election Run() {
    Election result;
    const Time end = std::min(kElectionTimeMax, 4'000 * set_up_.timeout.high);
    while (!agenda_.empty() && agenda_.begin()->first < end) {
      const auto next = agenda_.extract(agenda_.begin());
      now_ = next.key();
      next.mapped()();
      const auto leader =
          std::ranges::find_if(replicas_, [](const Replica& one) { return one.raft.role() == raft::Role::kLeader; });
      if (leader == replicas_.end()) continue;
      if (result.terms == 0) result = {.won = now_ - kLastHeartbeat, .terms = leader->raft.term() - former_term_};
      const auto follows = [&](const Replica& one) { return &one != &*leader && one.raft.leader() == leader->raft.self(); };
      if (std::ranges::any_of(replicas_, follows)) {
        result.announced = now_ - kLastHeartbeat;
        break;
      }
    }
    return result;
  }

 private:
  struct Replica {
    Replica(const storage::Options* storage_options, const raft::Options& options, const v1::Configuration& configuration)
        : storage(storage_options), raft(options, configuration) {}
    sim::Disk disk;
    storage::Storage storage;
    raft::Raft raft;
    After done;
    std::map<TimerId, Time> timers;
  };
  using Action = std::function<void(raft::Context&)>;

  uint64_t Random() { return Draw(seed_, 0, 0, draws_++); }

  void Boot(size_t survivors) {
    raft::Options options;
    options.self = ReplicaId(static_cast<uint32_t>(replicas_.size() + 1));
    options.heartbeat = set_up_.timeout.low / 2;
    if (set_up_.variant == Variant::kPaper)
      options.refinements = {.pre_vote = false, .promise = false, .turns = false, .backoff = false};
    options.refinements.timeout_range = set_up_.timeout.high - set_up_.timeout.low;
    Replica& replica = replicas_.emplace_back(&storage_options_, options, configuration_);
    const Identity identity{.cell = "papers", .member = options.self};
    bramah::Boot boot;
    boot.expect = &identity;
    boot.seed = Random();
    Step(replica, [&](raft::Context& ctx) { replica.storage.Boot(now_, boot, ctx.out); });
    Step(replica, [&](raft::Context& ctx) {
      replica.raft.Start(ctx, replica.storage.TakeRecovered(), Random(), "new epoch");
      for (uint32_t peer = 1; peer <= survivors; ++peer) {
        if (ReplicaId(peer) != options.self) replica.raft.SetPeerConn(ctx, ReplicaId(peer), ConnId(peer));
      }
    });
  }

  void HearFormerLeader(Replica& replica, int entries) {
    v1::AppendRequest request;
    request.set_term(former_term_.value());
    const auto add = [&](raft::EntryKind kind, const std::string& payload) {
      request.add_entries(std::string(raft::Entry(former_term_, 0, kind, payload).bytes().view()));
    };
    add(raft::EntryKind::kConfiguration, configuration_.SerializeAsString());
    for (int i = 0; i < entries; ++i) add(raft::EntryKind::kCommand, "command");
    Deliver(replica, static_cast<uint32_t>(replicas_.size() + 1), {MessageKind::kAppendRequest, &request});
    BRAMAH_CHECK(replica.raft.log().last().value() == static_cast<uint64_t>(entries) + 1);
  }

  void Deliver(Replica& to, uint32_t from, const Message& message) {
    Step(to, [&](raft::Context& ctx) { to.raft.OnMessage(ctx, ReplicaId(from), ConnId(from), message); });
  }

  // Runs `action` and carries out its effects. Writes complete at once, and so before any message arrives.
  void Step(Replica& replica, const Action& action) {
    Effects out;
    raft::Context ctx{now_, out, replica.storage, replica.done};
    action(ctx);
    replica.raft.Replicate(ctx);
    replica.storage.Flush(now_, out);
    for (const Effects::Ref ref : out.ops()) {
      BRAMAH_CHECK(ref.op != Effects::Op::kHalt);
      if (ref.op == Effects::Op::kSend) Send(replica, out.send(ref));
      if (ref.op == Effects::Op::kArm) Arm(replica, out.timer(ref));
      if (ref.op == Effects::Op::kCancel) replica.timers.erase(out.timer(ref).timer);
    }
    for (const Effects::Ref ref : out.ops()) {
      if (ref.op == Effects::Op::kDisk) Write(replica, out.disk(ref), out.file_ops(out.disk(ref)));
    }
  }

  void Write(Replica& replica, const Effects::DiskOp& batch, absl::Span<const FileOp> operations) {
    std::vector<Blob> reads;
    for (const FileOp& operation : operations) {
      const std::optional<DiskError> error = replica.disk.Apply(operation, &reads);
      BRAMAH_CHECK(!error.has_value());
    }
    (batch.lane == Lane::kLog ? replica.done.log : replica.done.bulk) = batch.ticket;
    Step(replica, [&](raft::Context& ctx) {
      replica.storage.OnDiskDone(now_, DiskDone{batch.lane, batch.ticket, reads}, ctx.out);
      replica.raft.OnDurable(ctx);
    });
  }

  void Send(const Replica& from, const Effects::SendOp& send) {
    if (send.to.value() > replicas_.size()) return;
    const bool reply = send.kind == MessageKind::kVoteReply || send.kind == MessageKind::kAppendReply;
    const Range delay = reply ? set_up_.reply_delay : set_up_.request_delay;
    const std::shared_ptr<google::protobuf::Message> body(send.body->New());
    body->CopyFrom(*send.body);
    agenda_.emplace(now_ + Between(Random(), delay.low, delay.high),
                    [this, body, kind = send.kind, to = send.to.value(), sender = from.raft.self().value()] {
                      Deliver(replicas_[to - 1], sender, {kind, body.get()});
                    });
  }

  void Arm(Replica& replica, const Effects::TimerOp& timer) {
    if (timer.timer != TimerId::kElection && timer.timer != TimerId::kHeartbeat) return;
    replica.timers[timer.timer] = timer.at;
    agenda_.emplace(timer.at, [this, &replica, timer] {
      if (replica.timers[timer.timer] != timer.at) return;
      replica.timers.erase(timer.timer);
      Step(replica, [&](raft::Context& ctx) {
        timer.timer == TimerId::kElection ? replica.raft.OnElectionTimer(ctx) : replica.raft.OnHeartbeatTimer(ctx);
      });
    });
  }

  const ElectionSetUp& set_up_;
  uint64_t seed_;
  uint64_t draws_ = 0;
  Term former_term_;  // drawn, because the order of turns depends on it
  storage::Options storage_options_;
  v1::Configuration configuration_;
  std::deque<Replica> replicas_;
  Time now_ = kLastHeartbeat;
  std::multimap<Time, std::function<void()>> agenda_;
};

}  // namespace

std::string CurveName(const std::string& name, const std::vector<double>& sample) {
  return Percentile(sample, 100) > 0.9 * InMilliseconds(kElectionTimeMax) ? name + " (no leader: cut off)" : name;
}

std::vector<Election> RunElections(const ElectionSetUp& set_up, uint64_t seed, int trials) {
  std::vector<Election> elections;
  for (uint64_t trial = 0; trial < static_cast<uint64_t>(trials); ++trial) {
    elections.push_back(Cluster(set_up, Draw(seed, 0, 0, trial)).Run());
    if (elections.back().announced == kElectionTimeMax) break;
  }
  return elections;
}

}  // namespace bramah::papers
