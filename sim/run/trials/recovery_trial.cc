#include "sim/run/trials/recovery_trial.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/admin/recovery.h"
#include "core/backup/backup.h"
#include "sim/base/stream.h"
#include "sim/check/operator/replaced_checker.h"
#include "sim/plan/plan.h"
#include "sim/run/directories.h"
#include "sim/run/liveness/deadlines.h"
#include "sim/run/liveness/obstacles.h"
#include "sim/run/nodes.h"

namespace bramah::sim {
namespace {

// The trial's world has no clients and no faults, and servers with the default limits. With the run's seed, a restored cell could
// draw the id of its original.
v1::Plan PlanOfRecoveryTrial(const v1::Plan& run, uint64_t seed) {
  v1::Plan plan;
  plan.set_seed(seed);
  plan.set_replicas(run.replicas());
  plan.mutable_knobs()->set_election_min_ns(ElectionMinOf(run));
  plan.mutable_network()->set_delay_min_ns(ElectionMinOf(run) / 1'000);
  plan.mutable_network()->set_delay_max_ns(ElectionMinOf(run) / 20);
  return plan;
}

// Returns the contents of the nodes that a restore keeps, by path.
std::map<std::string, std::string> LastingNodesOf(const cell::Cell& cell) {
  std::map<std::string, std::string> nodes;
  for (const cell::NodeView& node : cell.View().nodes) {
    if (!node.ephemeral && !node.owner) nodes[node.path] = cell.tree().Find(node.instance)->contents.view();
  }
  return nodes;
}

class RecoveryTrial : public Observer {
 public:
  RecoveryTrial(const World& run, Dice& dice, Reporter& reporter)
      : run_(run),
        original_(*MasterOf(run)),
        dice_(dice),
        reporter_(reporter),
        plan_(PlanOfRecoveryTrial(run.plan(), dice.Roll())),
        nodes_(plan_),
        world_(
            plan_, [this](ProcessId process) { return nodes_.Make(process); }, this),
        list_(ListOf(*original_.configuration)),
        checkers_(run.replicas()) {}

  Probes Run() {
    StartCopies();
    Settle();
    Scatter();
    FollowAdvice();
    if (saved_.has_value() && dice_.Hit(500'000)) RestoreAgain();
    for (const uint32_t id : away_) world_.Revive(id - 1);
    FollowAdvice();
    CheckEnd();
    return world_.probes();
  }

  void Booted(Time, ProcessId process) override { checkers_[process] = ReplacedChecker(); }
  void HaltedForGood(Time, ProcessId process, HaltReason, const std::string& detail) override {
    Fail(absl::StrCat(world_.NameOf(process), " halts: ", detail));
  }
  void Stepping(ProcessId process, const Node& node, const Input& input) override {
    const auto* const up = std::get_if<ConnUp>(&input);
    const replica::ServerView& view = *node.server_view();
    const bool dials_voter = up != nullptr && IsDialled(up->conn) && view.ready && dials_.contains({process, up->conn});
    const bool has_served = dials_voter && restored_cells_.contains(up->peer->cell_id());
    const uint64_t origin = has_served ? view.configuration->origin() : 0;
    reached_restore_ =
        has_served && (view.cell_id == original_.cell_id || (restores_.contains(origin) && origin < up->peer->origin()));
  }
  void Stepped(Time at, ProcessId process, const Node& node, const Input& input, const Effects& effects) override {
    const replica::ServerView& view = *node.server_view();
    for (const Effects::Ref ref : effects.ops()) {
      if (ref.op != Effects::Op::kConnect) continue;
      const Effects::ConnectOp& dial = effects.connect(ref);
      dials_.erase({process, dial.conn});
      if (dial.hello.dialled() != 0) dials_.insert({process, dial.conn});
    }
    if (view.cell_id == original_.cell_id) committed_ = std::max(committed_, view.commit);
    if (view.cell_id != original_.cell_id && view.cell_id != 0) restored_cells_.insert(view.cell_id);
    if (view.role == replica::Role::kLeader && view.phase != replica::Phase::kNone) served_.insert(view.configuration->origin());
    const LocalStep step{{&reporter_, {ProcessName::kReplica, process + 1}, run_.now()}, at, false, ReplicaId(), input, effects};
    checkers_[process].AfterStep(step, view, reached_restore_);
  }

 private:
  void Fail(const std::string& what) { reporter_.Report("operator.recovery", run_.now(), "in a trial of a move, " + what); }

  // One replica of three or more may be left out, so that its log is behind.
  void StartCopies() {
    const uint32_t behind = list_.size() >= 3 ? static_cast<uint32_t>(dice_.In(1, world_.replicas())) : 0;
    for (uint32_t id = 1; id <= world_.replicas(); ++id) {
      world_.Restart(id - 1, kNever);
      if (!list_.contains(id)) continue;
      world_.ReplaceDisk(id - 1, DiskWith(FilesOn(run_.DiskOf(id - 1))), /*lost=*/false);
      if (id != behind) Start(id);
    }
  }

  // Restarts the replica at its endpoint in the list, with that list.
  void Start(uint32_t id) {
    world_.Restart(id - 1, kNever);
    replica::ServerConfig& config = nodes_.ConfigOf(id - 1);
    GiveList(list_, config);
    config.founding.allowed = false;
    config.limits = run_limits_;
    world_.SetEndpoint(id - 1, list_.at(id));
    world_.Revive(id - 1);
  }

  // The first replica is never away.
  void Scatter() {
    const uint32_t moves_ppm = dice_.Hit(400'000) ? 800'000 : 100'000;
    const uint32_t away_ppm = dice_.Hit(600'000) ? 800'000 : 0;
    for (auto& [id, endpoint] : list_) {
      if (id != list_.begin()->first && dice_.Hit(away_ppm)) {
        away_.insert(id);
      } else if (dice_.Hit(moves_ppm)) {
        endpoint += "t";
      }
    }
    for (const auto& [id, endpoint] : list_) Start(id);
    for (const uint32_t id : away_) world_.Restart(id - 1, kNever);
  }

  // Lets the replicas meet. Goes on until there is a master, unless `status` has advice.
  void Settle() {
    for (uint32_t round = 0; round < kElectionsMax; ++round) {
      const Time until = world_.now() + CampaignTime(plan_);
      while (!reporter_.failed() && world_.Advance(until)) continue;
      if (HasMaster() || admin::Advise(Answers()).kind != admin::Advice::kNone) return;
    }
  }

  // A master that still waits for the sessions of the run's clients counts.
  const replica::ServerView* FindMaster() const {
    for (ProcessId process = 0; process < world_.replicas(); ++process) {
      const replica::ServerView* const view = ServerAt(world_, process);
      if (view != nullptr && view->phase != replica::Phase::kNone && view->applied == view->log->last()) return view;
    }
    return nullptr;
  }
  bool HasMaster() const { return FindMaster() != nullptr; }

  std::vector<v1::StatusReply> Answers() const {
    std::vector<v1::StatusReply> answers;
    for (ProcessId process = 0; process < world_.replicas(); ++process) {
      if (std::optional<v1::StatusReply> status = StatusAt(world_, process)) answers.push_back(*std::move(status));
    }
    return answers;
  }

  void FollowAdvice() {
    constexpr int kAdvicesMax = 3;
    for (int followed = 0; followed < kAdvicesMax && !reporter_.failed(); ++followed) {
      Settle();
      const std::vector<v1::StatusReply> answers = Answers();
      const admin::Advice advice = admin::Advise(answers);
      if (advice.kind == admin::Advice::kNone) return;
      reporter_.Judged("operator.recovery");
      if (advice.kind == admin::Advice::kRestore) Restore(answers, advice);
      for (const size_t outdated : advice.outdated) Empty(answers[outdated].member());
    }
  }

  // The new cell has the replicas that have answered.
  void Restore(const std::vector<v1::StatusReply>& answers, const admin::Advice& advice) {
    const uint32_t latest = answers[advice.latest].member();
    backup::Backup& saved = saved_.emplace();
    if (!SaveDirectory(world_.DiskOf(latest - 1), run_limits_, saved)) return Fail("a log holds no cell");
    if (advice.complete && saved.meta.index < committed_) return Fail("the log that is called complete lacks entries");
    std::erase_if(list_, [this](const auto& member) { return away_.contains(member.first); });
    rivals_.clear();
    for (const auto& [id, endpoint] : list_) {
      const int64_t care = dice_.In(1, 4);
      if (id == latest || care == 1) {
        rivals_.insert(RestoreOn(id));
      } else if (care > 2) {
        Empty(id);
      }
    }
  }

  // The operator takes the restored cell for lost, and restores the backup on one of its machines. The others still run.
  void RestoreAgain() {
    list_.erase(std::next(list_.begin()), list_.end());
    RestoreOn(list_.begin()->first);
    Settle();
  }

  // Each restore reads the clock anew. Returns the origin.
  uint64_t RestoreOn(uint32_t id) {
    const backup::Backup& saved = *saved_;
    backup::Founder founder = *backup::NextFounder(saved, original_.cell->last().value() + ((restores_.size() + 1) << 32));
    restores_.insert(founder.origin);
    founder.cell = nodes_.ConfigOf(id - 1).cell;
    founder.id = ReplicaId(id);
    founder.members = list_;
    founder.wait = 0;
    world_.Restart(id - 1, kNever);
    world_.ReplaceDisk(id - 1, DiskAfter(backup::Restore(saved, founder, dice_.Roll())), /*lost=*/false);
    Start(id);
    return founder.origin;
  }

  // A replica that is no member of the new cell stays down.
  void Empty(uint32_t id) {
    world_.Restart(id - 1, kNever);
    world_.ReplaceDisk(id - 1, Disk(), /*lost=*/false);
    if (list_.contains(id)) Start(id);
  }

  void CheckEnd() {
    if (reporter_.failed()) return;
    reporter_.Judged("operator.recovery");
    const replica::ServerView* const master = FindMaster();
    if (master == nullptr) return Fail("no advice is left, and no replica is master");
    const auto has_served = [this](uint64_t origin) { return served_.contains(origin); };
    if (std::ranges::count_if(rivals_, has_served) > 1) Fail("two restores with the same members have each had a master");
    for (const v1::StatusReply& answer : Answers()) {
      const bool is_of_other_cell =
          answer.last_index() != 0 && answer.configuration().origin() != master->configuration->origin();
      if (is_of_other_cell) Fail(absl::StrCat("no advice is left, and r", answer.member(), " belongs to another cell"));
    }
    if (LastingNodesOf(*master->cell) != LastingNodesOf(*original_.cell)) Fail("the cell ends up with other nodes");
    if (master->cell->last() <= original_.cell->last()) Fail("the cell repeats positions");
  }

  const World& run_;
  const replica::ServerView& original_;  // The master of the run.
  Dice& dice_;
  Reporter& reporter_;
  const v1::Plan plan_;
  Nodes nodes_;
  World world_;
  const cell::Limits run_limits_ = MakeServerConfig(run_.plan(), ReplicaId(1)).limits;  // The log is applied under these.
  MemberList list_;                                                                     // What the operator gives as --members.
  std::set<uint32_t> away_;
  std::optional<backup::Backup> saved_;
  std::set<uint64_t> restores_;                   // By origin, as the next two.
  std::set<uint64_t> rivals_;                     // The restores that followed the latest advice.
  std::set<uint64_t> served_;                     // The cells that have had a master.
  LogIndex committed_;                            // In the original cell.
  std::set<uint64_t> restored_cells_;             // The ids of the other cells.
  std::set<std::pair<ProcessId, ConnId>> dials_;  // Those of other members, unlike a replica's search for itself.
  bool reached_restore_ = false;                  // By the input of the present step.
  std::vector<ReplacedChecker> checkers_;         // By process.
};

// A directory that syncs late may refuse to start on another machine.
bool SuitsRecoveryTrial(const World& run) {
  const replica::ServerView* const master = MasterOf(run);
  if (master == nullptr || run.plan().knobs().durability() != v1::Knobs::ALWAYS) return false;
  return std::ranges::all_of(master->configuration->members(), [&](const v1::Member& member) {
    const ProcessId process = member.id() - 1;
    const replica::ServerView* const view = ServerAt(run, process);
    const bool has_all = view != nullptr && view->cell_id == master->cell_id && view->durable == master->log->last();
    return has_all && member.seat() == v1::SEAT_VOTER && !run.HasLostDisk(process) && !run.DiskOf(process).IsDamaged();
  });
}

}  // namespace

Probes TryRecovery(const World& run, Dice& dice, Reporter& reporter) {
  if (SuitsRecoveryTrial(run)) return RecoveryTrial(run, dice, reporter).Run();
  reporter.NotJudged("operator.recovery", "a member of the cell is not sound");
  return {};
}

}  // namespace bramah::sim
