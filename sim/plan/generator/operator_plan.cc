// The operator of a plan: what is done to a cell in its life, by design and by mistake, and the installation that it runs in.
#include <algorithm>
#include <array>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/wire/wire.pb.h"
#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"

namespace bramah::sim {
namespace {

// Entities of Stream::kOperator.
enum OperatorDraw : uint64_t {
  kStoryDraw,
  kInstallationDraw,
  kStoryTimes,
  kOrderTimes,
  kStateTimes,
  kStrangerTimes,
  kRemovalTimes,
  kOptionsDraw,
  kAbsenceDraw,
  kLargeReadTimes,
  kListenDraw,
  kCopyTimes,
  kPodOrderTimes,
  kFoundingDraw,
};

// A mistake is drawn more often than the rest: it has more variants.
constexpr std::array kStories = {Story::kUpgrade,  Story::kMoves,    Story::kAbsentFounder, Story::kRestore,     Story::kRestore,
                                 Story::kRollBack, Story::kRollBack, Story::kEmpty,         Story::kWrongMembers};
constexpr uint32_t kIdsOfPod = 5;
constexpr uint32_t kIdsOfAllPodsMax = 64;
constexpr uint32_t kLargeFileBytes = 48 << 10;

Story DrawStory(Dice& dice) { return kStories.at(static_cast<size_t>(dice.In(0, kStories.size() - 1))); }

bool IsMistake(Story story) { return story >= Story::kRollBack; }

// The other stories change the members, or need a maintenance that does.
bool SuitsFixedMembers(Story story, const v1::Plan& plan) {
  const bool loses_replicas = story == Story::kAbsentFounder || story == Story::kRollBack || story == Story::kEmpty;
  return story == Story::kUpgrade || (loses_replicas && SpareFoundersOf(plan) > 0);
}

// A story takes time, and would displace what some profiles are about.
bool HasRoomForStory(const Settings& settings, const v1::Plan& plan) {
  const bool displaces =
      settings.network.clients_mistaken || settings.disks.rotten_replicas > 1 || settings.clocks.slew_every > 0;
  return !settings.mixed || (!displaces && plan.duration_ns() > 5 * kSecond);
}

void DrawInstallation(Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kOperator, kInstallationDraw);
  v1::Knobs& knobs = *plan.mutable_knobs();
  const Duration election = knobs.election_min_ns();
  knobs.set_founding_wait_ns(dice.In(0, 4) * election);
  const auto operators = static_cast<uint32_t>(dice.In(1, std::min(2U, plan.clients())));
  if (dice.Hit(250'000) && (settings.mixed || settings.work.principals == 0) && settings.admin.story != Story::kUpgrade)
    plan.set_operators(operators);
  const auto sessions = static_cast<uint32_t>(dice.In(2, 4));
  if (dice.Hit(100'000)) plan.set_sessions_per_process(sessions);
  const bool balancer = dice.Hit(settings.mixed ? 100'000 : 50'000);
  plan.set_balancer(balancer && (settings.mixed || !IsMistake(settings.admin.story)) && settings.network.stranger_every == 0);
  const auto spare_clients = static_cast<uint32_t>(dice.In(1, 3));
  if (dice.Hit(50'000) && settings.work.principals == 0 && !settings.mixed)  // see DrawLimits
    knobs.set_clients_max(std::max(4U, plan.clients() + spare_clients));
  const auto rate = static_cast<uint32_t>(dice.LogIn(5, 100));
  if (dice.Hit(100'000)) knobs.set_request_rate(rate);
  const Duration late = dice.LogIn(4 * election, 60 * election);
  if (dice.Hit(200'000)) plan.mutable_network()->set_late_max_ns(late);
  const Duration stopped_every = dice.LogIn(2 * kSecond, 20 * kSecond);
  if (dice.Hit(100'000)) settings.processes.machine_stopped_every = stopped_every;
  const auto durability = dice.Hit(500'000) ? v1::Knobs::EVERY_SECOND : v1::Knobs::NO;
  const bool synced_late = dice.Hit(settings.mixed ? 30'000 : 60'000);
  if (synced_late && settings.admin.story == Story::kNone && settings.network.stranger_every == 0)
    knobs.set_durability(durability);
  // A large file takes a fraction of a heartbeat interval, as with the default settings on 20 Mbit/s to 1 Gbit/s.
  const auto bandwidth = static_cast<uint64_t>(dice.LogIn(8, 400) * kLargeFileBytes * kSecond / election);
  const auto state = static_cast<uint64_t>(dice.LogIn(256 << 10, (settings.mixed ? 1 : 4) << 20));
  const bool large = dice.Hit(settings.mixed ? 600'000 : 200'000);
  if (!dice.Hit(settings.mixed ? 220'000 : 120'000)) return;
  plan.mutable_network()->set_bytes_per_second(bandwidth);
  if (!large) return;
  settings.admin.state_bytes = state;
  knobs.set_snapshot_after_entries(std::max<uint64_t>(100, knobs.snapshot_after_entries()));
  knobs.set_snapshot_chunk_bytes(std::max<uint32_t>(16 << 10, knobs.snapshot_chunk_bytes()));
}

void DrawServerOptions(const Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kOperator, kOptionsDraw);
  plan.set_never_found(dice.Hit(400'000) && settings.admin.story == Story::kEmpty);
  plan.set_superuser(dice.Hit(500'000) && plan.operators() > 1);
  const Time until = dice.LogIn(kMillisecond, 10 * kSecond);
  if (dice.Hit(500'000) && plan.operators() > 0 && !plan.superuser()) plan.set_superuser_until_ns(until);
}

// Writes faults and operations into a plan.
class Author {
 public:
  Author(v1::Plan& plan, OperatorDraw entity) : plan_(plan), dice_(plan.seed(), Stream::kOperator, entity) {}

  Dice& dice() { return dice_; }
  // An instant between two shares of the plan's duration.
  Time During(int from_percent, int to_percent) {
    return dice_.In(plan_.duration_ns() / 100 * from_percent, plan_.duration_ns() / 100 * to_percent);
  }
  Duration Restart() { return dice_.LogIn(kMillisecond, 2 * kSecond); }

  v1::Fault& Act(v1::Fault::Kind kind, uint32_t replica, Time at) {
    const bool restarts = kind != v1::Fault::COPY_DIRECTORY && kind != v1::Fault::RESTORE;
    return AddTimedFault(plan_, kind, EndpointOf(replica), at, restarts ? Restart() : 0);
  }

  // Mostly by an operator.
  v1::Operation& Order(v1::Operation::Kind kind, Time at) {
    const bool by_operator = dice_.Hit(800'000) && plan_.operators() > 0;
    v1::Operation& operation = *plan_.add_operation();
    operation.set_kind(kind);
    operation.set_client(absl::StrCat("c", dice_.In(1, by_operator ? plan_.operators() : plan_.clients())));
    operation.set_at_ns(std::min<Time>(at, plan_.duration_ns()));
    return operation;
  }

  // A random subset of 1 .. `most` that is not empty.
  std::vector<uint32_t> Some(uint32_t most) {
    most = std::min(most, 62U);  // the subset is drawn as a number
    const int64_t chosen = dice_.Hit(400'000) ? int64_t{1} << dice_.In(0, most - 1) : dice_.In(1, (int64_t{1} << most) - 1);
    std::vector<uint32_t> some;
    for (uint32_t id = 1; id <= most; ++id) {
      if ((chosen >> (id - 1) & 1) != 0) some.push_back(id);
    }
    return some;
  }

 private:
  v1::Plan& plan_;
  Dice dice_;
};

void AddUpgrade(Author& author, v1::Plan& plan) {
  for (const uint32_t id : author.Some(plan.replicas())) {
    plan.add_release()->set_process(EndpointOf(id));
    author.Act(v1::Fault::UPGRADE, id, author.During(10, 90));
  }
}

void AddMoves(Author& author, v1::Plan& plan) {
  const Time together = author.During(10, 90);
  const bool all_at_once = author.dice().Hit(500'000);
  // A single replica may move by --listen alone.
  const bool keeps_list = !all_at_once && Dice(plan.seed(), Stream::kOperator, kListenDraw).Hit(600'000);
  const std::vector<uint32_t> moving = author.Some(FoundersOf(plan));
  for (const uint32_t id : moving) {
    const Time at = all_at_once ? together : author.During(10, 90);
    author.Act(v1::Fault::MOVE, id, at).set_amount(keeps_list && moving.size() == 1 ? 1 : 0);
    // In a cell of one or two, the command has to come first.
    const Time ordered_at = author.dice().Hit(FoundersOf(plan) < 3 ? 700'000 : 200'000) ? at - at / 8 : at + kSecond;
    if (author.dice().Hit(700'000)) author.Order(v1::Operation::CHANGE_MEMBERS, ordered_at).set_moves(id);
  }
}

// Adds one to three restores, each of any backup so far. Each new cell may grow by the next two replicas.
void AddRestores(const Settings& settings, Author& author, v1::Plan& plan) {
  for (int i = 0; i < 6; ++i) author.Order(v1::Operation::BACKUP, author.During(3, i < 3 ? 20 : 90));
  Time at = author.During(20, 40);
  for (int i = 0; i < 4 && settings.mixed; ++i) author.Order(v1::Operation::BACKUP, at / 5 * (i + 1));  // so that one succeeds
  for (uint32_t founder = plan.replicas() - settings.admin.spares + 1; founder + 3 <= plan.replicas(); founder += 3) {
    v1::Fault& restore = author.Act(v1::Fault::RESTORE, founder, at);
    restore.set_amount(static_cast<uint64_t>(author.dice().In(0, 5)));
    if (author.dice().Hit(700'000)) restore.set_for_ns(author.Restart());
    const Time open = at + plan.knobs().lease_ns() + 2 * kSecond;
    author.Order(v1::Operation::CHANGE_MEMBERS, open).set_joins(founder + 1);
    author.Order(v1::Operation::CHANGE_MEMBERS, open + 3 * kSecond).set_joins(founder + 2);
    at = open + author.During(5, 30);
    for (uint32_t id = founder; id <= founder + 2; ++id) author.Act(v1::Fault::CRASH_MACHINE, id, author.dice().In(open, at));
  }
}

// When faults end, all founders go back to recent snapshots of their volumes. Those have the sessions of the running clients, but
// not their latest writes.
void RollBackWholeCell(Author& author, v1::Plan& plan) {
  const Time at = plan.duration_ns() - 1;
  const Duration age = std::min(at / 2, author.dice().LogIn(kSecond / 4, kSecond));
  for (uint32_t id = 1; id <= FoundersOf(plan); ++id) {
    author.Act(v1::Fault::COPY_DIRECTORY, id, at - age);
    author.Act(v1::Fault::ROLL_BACK, id, at).set_for_ns(kMillisecond);
  }
  for (int i = 0; i < 12; ++i) author.Order(v1::Operation::SET, at - age + age / 16 * i).set_path("/forgotten");
}

void AddLostDirectories(const Settings& settings, Author& author, v1::Plan& plan) {
  const bool roll_back = settings.admin.story == Story::kRollBack;
  const Time copied = author.During(1, 30);
  const Time at = author.During(50, 95);
  std::vector<uint32_t> struck = author.Some(FoundersOf(plan));
  // A restore would change the members, so a cell with quorums has to survive without one.
  if (SetsQuorums(plan)) struck.resize(std::min<size_t>(struck.size(), SpareFoundersOf(plan)));
  const bool may_fork = roll_back && !SetsQuorums(plan) && 2 * struck.size() > FoundersOf(plan);
  if (may_fork && settings.admin.members_change_every == 0 && author.dice().Hit(600'000)) return RollBackWholeCell(author, plan);
  for (const uint32_t id : struck) {
    if (roll_back) author.Act(v1::Fault::COPY_DIRECTORY, id, copied + author.Restart());
    const v1::Fault& loss = author.Act(roll_back ? v1::Fault::ROLL_BACK : v1::Fault::EMPTY_DIRECTORY, id, at + author.Restart());
    const Time back = loss.at_ns() + loss.for_ns();
    // After another crash, the replica must still remember whom it has met.
    if (author.dice().Hit(500'000)) author.Act(v1::Fault::CRASH_MACHINE, id, back + kSecond);
  }
}

// A founder is told of other members than the rest, or a cell is "grown" by a longer list on new replicas.
void AddWrongMembers(const Settings& settings, Author& author, v1::Plan& plan) {
  const uint32_t founders = FoundersOf(plan);
  if (founders > 1 && author.dice().Hit(300'000)) {
    v1::Fault& fault = author.Act(v1::Fault::WRONG_MEMBERS, 1, 0);
    fault.set_for_ns(kMillisecond);
    fault.add_to(EndpointOf(1));
    return;
  }
  // From the start, the longer list names all founders, which then meet it before they have founded their cell.
  const Time later = author.During(20, 90);
  const bool from_start = author.dice().Hit(400'000);
  const uint32_t first = plan.replicas() - settings.admin.spares + 1;
  for (const uint32_t id : {first, first + 1}) {
    v1::Fault& fault = author.Act(v1::Fault::WRONG_MEMBERS, id, from_start ? 0 : later);
    if (from_start) fault.set_for_ns(kMillisecond);
    for (uint32_t founder = 1; founder <= (from_start ? founders : 1); ++founder) fault.add_to(EndpointOf(founder));
    for (const uint32_t member : {first, first + 1}) fault.add_to(EndpointOf(member));
  }
}

// The operator restores a backup into the first pod, empties the others, and adds them with the ids that they should have chosen.
void AddRestoreOfPods(Author& author, v1::Plan& plan) {
  const uint32_t pods = FoundersOf(plan);
  const uint32_t founder = (kIdsOfPod - 2) * pods + 1;
  if (founder + pods > plan.replicas()) return;
  const Time at = author.During(35, 50);
  for (int i = 1; i <= 4; ++i) author.Order(v1::Operation::BACKUP, at / 5 * i);
  v1::Fault& restore = author.Act(v1::Fault::RESTORE, founder, at);
  restore.set_amount(static_cast<uint64_t>(author.dice().In(0, 3)));
  restore.set_for_ns(author.Restart());
  const Time open = at + plan.knobs().lease_ns() + 5 * kSecond + 16 * ElectionMinOf(plan);
  for (uint32_t i = 1; i < pods; ++i) {
    v1::Operation& add = author.Order(v1::Operation::CHANGE_MEMBERS, open + i * kSecond);
    add.set_joins(founder + i);
    add.set_in_pod(i + 1);
  }
}

// Volumes are lost or rolled back one at a time, which a watcher heals. In the end the cell may be restored, or lose most volumes
// at once while the others are held back.
void AddLostVolumes(Author& author, v1::Plan& plan) {
  Dice& dice = author.dice();
  const uint32_t pods = FoundersOf(plan);
  const auto any_pod = [&] { return static_cast<uint32_t>(dice.In(1, pods)); };
  const uint32_t first = any_pod();
  const bool rolls_back = dice.Hit(250'000);
  if (rolls_back) author.Act(v1::Fault::COPY_DIRECTORY, first, author.During(3, 10));
  author.Act(rolls_back ? v1::Fault::ROLL_BACK : v1::Fault::EMPTY_DIRECTORY, first, author.During(15, 35));
  if (dice.Hit(250'000)) return AddRestoreOfPods(author, plan);
  if (dice.Hit(500'000)) {
    const uint32_t second = dice.Hit(500'000) || pods < 5 ? first : any_pod();
    author.Act(v1::Fault::EMPTY_DIRECTORY, second, author.During(20, 70));
  }
  if (dice.Hit(300'000)) {
    const uint32_t leaves = any_pod();
    author.Order(v1::Operation::CHANGE_MEMBERS, author.During(10, 70)).set_leaves(leaves);
  }
  if (dice.Hit(300'000)) {  // A founder has greeted the others, but the cell begins without it.
    const uint32_t late = any_pod();
    v1::Fault& crash = author.Act(v1::Fault::CRASH_PROCESS, late, 0);
    crash.mutable_on()->set_event("BecameCandidate");
    crash.mutable_on()->set_ordinal(1);
  }
  if (!dice.Hit(300'000)) return;
  const Time at = author.During(70, 85);
  const uint32_t lost = dice.Hit(700'000) ? pods - 1 : pods / 2 + 1;
  for (uint32_t i = 0; i < pods; ++i) {
    const uint32_t pod = (first + i) % pods + 1;
    if (i >= pods - lost) {
      author.Act(v1::Fault::EMPTY_DIRECTORY, pod, at + 1).set_for_ns(kMillisecond);
    } else {
      author.Act(v1::Fault::CRASH_PROCESS, pod, at).set_for_ns(plan.duration_ns());
    }
  }
}

// Beside the watcher, an operator removes the members of random pods, and adds or substitutes the spares that wait in them.
void ChangeMembersOfPods(v1::Plan& plan) {
  Author author(plan, kPodOrderTimes);
  Dice& dice = author.dice();
  if (!dice.Hit(400'000)) return;
  const uint32_t pods = FoundersOf(plan);
  for (int64_t left = dice.In(4, 16); left > 0; --left) {
    const auto pod = static_cast<uint32_t>(dice.In(1, pods));
    const uint32_t id = pod + pods * static_cast<uint32_t>(dice.In(0, 1));
    const int64_t kind = dice.In(0, 3);
    if (id + pods >= plan.replicas()) continue;
    v1::Operation& order = author.Order(v1::Operation::CHANGE_MEMBERS, author.During(10, 95));
    if (kind <= 1) order.set_leaves(id);
    if (kind == 0) continue;
    order.set_joins(id + pods);
    order.set_in_pod(pod);
  }
}

// Pods get no newcomers, so ChangeMembersOfPods takes the place of AddMemberChanges.
void UsePods(Settings& settings, v1::Plan& plan) {
  plan.set_pods(true);
  plan.set_seed_list(true);
  settings.admin.replaces = true;
  settings.admin.members_change_every = 0;
  settings.admin.newcomers = 0;
  settings.admin.spares = 1;
}

void AddStory(const Settings& settings, v1::Plan& plan) {
  Author author(plan, kStoryTimes);
  switch (settings.admin.story) {
    case Story::kNone: return;
    case Story::kUpgrade: return AddUpgrade(author, plan);
    case Story::kMoves: return AddMoves(author, plan);
    case Story::kAbsentFounder:
      author.Act(v1::Fault::STOP_REPLICA, static_cast<uint32_t>(author.dice().In(1, FoundersOf(plan))), 0).clear_for_ns();
      return;
    case Story::kRestore: return AddRestores(settings, author, plan);
    case Story::kRollBack:
    case Story::kEmpty: return AddLostDirectories(settings, author, plan);
    case Story::kWrongMembers: return AddWrongMembers(settings, author, plan);
    case Story::kPods: ChangeMembersOfPods(plan); return AddLostVolumes(author, plan);
  }
}

void AddOrders(const Settings& settings, v1::Plan& plan) {
  if (settings.admin.orders_every == 0) return;
  Author author(plan, kOrderTimes);
  Dice& dice = author.dice();
  const Duration every = settings.admin.orders_every;
  for (Time at = kSecond + dice.In(0, every); at < plan.duration_ns(); at += dice.In(every / 2, every * 3 / 2)) {
    const int64_t kind = dice.In(0, 9);
    const auto replica = static_cast<uint32_t>(dice.In(0, plan.replicas() - settings.admin.spares));
    const int64_t client = dice.In(1, plan.clients());
    if (kind < 6) author.Order(v1::Operation::TRANSFER, at).set_successor(replica);
    if (kind >= 6 && kind < 9) author.Order(v1::Operation::EVICT, at).set_of(absl::StrCat("c", client));
    if (kind == 9) author.Order(v1::Operation::BACKUP, at);
  }
}

// The only change of members in its plan, so that no later command completes it. Either the master accepts it while no replica
// reaches another, and a failover may discard it; or another member is down, and it may cost the quorum.
void AddRiskyRemoval(const Settings& settings, v1::Plan& plan) {
  Author author(plan, kRemovalTimes);
  const bool needs_all =
      settings.disks.rotten_replicas > 0 || settings.processes.replicas_away > 0 || settings.network.stranger_every > 0;
  if (settings.admin.members_stay) return;
  const bool changes = settings.admin.story != Story::kNone || settings.admin.members_change_every > 0;
  if (!plan.maintenance() || needs_all || changes || FoundersOf(plan) < 3 || !author.dice().Hit(500'000)) return;
  const Duration election = plan.knobs().election_min_ns();
  const Time at = author.During(20, 90);
  const auto leaves = static_cast<uint32_t>(author.dice().In(1, FoundersOf(plan)));
  author.Order(v1::Operation::CHANGE_MEMBERS, at).set_leaves(leaves);
  if (author.dice().Hit(300'000)) {
    author.Act(v1::Fault::CRASH_PROCESS, leaves % FoundersOf(plan) + 1, std::max<Time>(0, at - 3 * election))
        .set_for_ns(6 * election);
    return;
  }
  v1::Fault& cut = author.Act(v1::Fault::CUT, 1, at);
  cut.clear_process();
  cut.add_from("r*");
  cut.add_to("r*");
  cut.set_for_ns(3 * election);
}

void AddLargeFiles(const Settings& settings, v1::Plan& plan) {
  Author author(plan, kStateTimes);
  Time at = 0;
  for (uint64_t file = 0; file < settings.admin.state_bytes / kLargeFileBytes; ++file) {
    at = settings.mixed && file % 4 != 0 ? at + 1 : author.During(2, 50);  // four at once fill a leader's window
    v1::Operation& write = author.Order(v1::Operation::SET, at);
    write.set_path(absl::StrCat("/large", file));
    write.set_bytes(kLargeFileBytes);
  }
}

// The responses use up the reader's rate, which its requests alone would not. No cache answers a stale read.
void AddLargeReads(const Settings& settings, v1::Plan& plan) {
  Author author(plan, kLargeReadTimes);
  if (!settings.mixed || plan.knobs().request_rate() == 0 || !author.dice().Hit(400'000)) return;
  v1::Operation& write = author.Order(v1::Operation::SET, author.During(5, 30));
  write.set_path("/costly");
  write.set_bytes(static_cast<uint32_t>(author.dice().In(8 << 10, 20 << 10)));
  Time at = author.During(40, 80);
  for (uint32_t i = 0; i < plan.knobs().request_rate() / 2; ++i, at += 10 * kMillisecond) {
    v1::Operation& read = author.Order(v1::Operation::GET, at);
    read.set_client(write.client());
    read.set_path(write.path());
    read.set_stale(true);
  }
}

// The other cell of the same name loses replicas, too.
void StrikeStrangers(const Settings& settings, v1::Plan& plan) {
  if (!plan.maintenance() || !HasStranger(plan)) return;
  Author author(plan, kStrangerTimes);
  for (Time at = kSecond; at < plan.duration_ns(); at += author.dice().In(1, 2 * settings.network.stranger_every)) {
    const int64_t stranger = author.dice().In(1, FoundersOf(plan));
    author.Act(v1::Fault::CRASH_PROCESS, 1, at).set_process(0, absl::StrCat("s", stranger));
  }
}

// A new client that meets only one cell cannot know that it is the wrong one.
void SpareClientsUntilFounded(v1::Plan& plan) {
  const Time founded = kSecond + plan.knobs().founding_wait_ns() + 2 * plan.knobs().election_min_ns();
  for (v1::Fault& fault : *plan.mutable_fault()) {
    if (fault.kind() != v1::Fault::STRANGER || fault.at_ns() >= founded || plan.strangers_come_later()) continue;
    auto& from = *fault.mutable_from();
    from.erase(std::remove(from.begin(), from.end(), "c*"), from.end());
  }
}

// Returns whether a cell with named operators would deny most of the workload's operations.
bool NeedsEmptyCell(const v1::Workload& workload) {
  const v1::Operation::Kind kind = workload.kind();
  const bool of_root = workload.prefix().empty() && (kind == v1::Operation::LIST || kind == v1::Operation::WATCH);
  return of_root || kind == v1::Operation::SET_ACL || kind == v1::Operation::GRANT || kind == v1::Operation::MAKE_DIRECTORY;
}

}  // namespace

void Operated(Dice& dice, Settings& settings, v1::Plan& /*plan*/) { settings.admin.story = DrawStory(dice); }

void OnPods(Dice& dice, Settings& settings, v1::Plan& plan) {
  Replacing(dice, settings, plan);
  settings.proxies = dice.Hit(600'000);  // A proxy must follow an endpoint from one replica to the next, as a client does.
  settings.admin.story = Story::kPods;
}

void DrawOperator(Settings& settings, v1::Plan& plan) {
  Dice dice(plan.seed(), Stream::kOperator, kStoryDraw);
  plan.set_maintenance(!SetsQuorums(plan));
  const Story story = DrawStory(dice);
  if (dice.Hit(300'000) && settings.admin.story == Story::kNone && HasRoomForStory(settings, plan)) settings.admin.story = story;
  if (settings.mixed && dice.Hit(220'000) && settings.admin.story == Story::kNone && HasRoomForStory(settings, plan)) {
    const bool restores = dice.Hit(900'000) && plan.duration_ns() >= 20 * kSecond;
    if (restores) {
      settings.admin.story = Story::kRestore;
    } else {
      settings.admin.story = dice.Hit(700'000) ? Story::kMoves : Story::kUpgrade;
    }
  }
  const bool absence = Dice(plan.seed(), Stream::kOperator, kAbsenceDraw).Hit(60'000) && settings.mixed && plan.replicas() >= 3;
  if (absence && settings.admin.story == Story::kNone && HasRoomForStory(settings, plan) && !settings.admin.replaces)
    settings.admin.story = Story::kAbsentFounder;
  const bool too_few = settings.admin.story == Story::kPods && plan.replicas() < 3;
  if (plan.knobs().durability() != v1::Knobs::ALWAYS || too_few) settings.admin.story = Story::kNone;
  // A cell of one or two cannot be founded without one of them.
  if (settings.admin.story == Story::kAbsentFounder && plan.replicas() < 3) settings.admin.story = Story::kRestore;
  if (SetsQuorums(plan) && !SuitsFixedMembers(settings.admin.story, plan)) settings.admin.story = Story::kNone;
  const Duration orders_every = dice.LogIn(kSecond / 2, 15 * kSecond);
  if (dice.Hit(400'000)) settings.admin.orders_every = orders_every;
  const Duration change_every = dice.LogIn(kSecond / 2, 8 * kSecond);
  const bool grows = dice.Hit(IsMistake(settings.admin.story) ? 400'000 : 150'000);
  const bool from_one = dice.Hit(IsMistake(settings.admin.story) ? 1'000'000 : 300'000);
  const auto restores = static_cast<uint32_t>(dice.In(1, 3));
  const bool has_spare = dice.Hit(500'000);
  if (settings.admin.story != Story::kNone) {
    const bool bears_losses =
        settings.mixed && (settings.admin.story == Story::kUpgrade || settings.admin.story == Story::kRestore);
    if (!bears_losses) settings.processes.replicas_away = settings.admin.disks_lost_ppm = 0;
    if (!bears_losses && settings.admin.story != Story::kPods) settings.disks.rotten_replicas = 0;
    settings.network.stranger_every = settings.calm_every = 0;
  }
  if (settings.admin.story == Story::kMoves || settings.admin.story == Story::kAbsentFounder || settings.admin.members_stay) {
    settings.admin.members_change_every = 0;
  } else if (grows && settings.network.stranger_every == 0 && settings.admin.story != Story::kPods) {
    settings.admin.members_change_every = change_every;
    settings.admin.newcomers = 4;
    if (from_one) plan.set_replicas(1);
  }
  if (settings.admin.story == Story::kRestore) settings.admin.spares = 3 * restores + 1;
  if (IsMistake(settings.admin.story)) settings.admin.spares = 3;
  if (settings.admin.story == Story::kPods) UsePods(settings, plan);
  const bool loses_replica = settings.admin.story == Story::kAbsentFounder || settings.processes.replicas_away > 0;
  if (loses_replica && has_spare && settings.network.stranger_every == 0)
    settings.admin.spares = std::max(settings.admin.spares, 1U);
  if (SetsQuorums(plan)) settings.admin.spares = 0;
  // A restored cell stays closed for the longest lease, which is a minute if leases adapt.
  if (settings.mixed && settings.admin.story == Story::kRestore && dice.Hit(700'000)) {
    plan.mutable_knobs()->clear_keepalive_spacing_ns();
    if (plan.knobs().lease_ns() > 6 * kSecond) ShortLeases(dice, *plan.mutable_knobs());
  }
  DrawInstallation(settings, plan);
  DrawServerOptions(settings, plan);
}

// The copy runs for the last seconds of the faults, by when pods may have rejoined and members may have changed.
void AddCopyOfCell(v1::Plan& plan) {
  Author author(plan, kCopyTimes);
  const uint32_t chance = FoundersOf(plan) < plan.replicas() ? 150'000 : 50'000;  // A copy can add the spares.
  if (!author.dice().Hit(plan.pods() ? 600'000 : chance) || HasStranger(plan) || !plan.maintenance()) return;
  constexpr int kQuietFaultsMax = 3;
  if (plan.knobs().durability() != v1::Knobs::ALWAYS || plan.fault_size() == kQuietFaultsMax) return;
  const Duration length = std::min(plan.duration_ns() / 2, author.dice().In(8, 32) * ElectionMinOf(plan));
  const int64_t kept = author.dice().In(0, FoundersOf(plan));
  const bool keeps = author.dice().Hit(300'000);
  v1::Fault& copy = AddTimedFault(plan, v1::Fault::START_COPY, "r*", plan.duration_ns() - length, 0);
  if (keeps) copy.set_amount(kept == 0 ? plan.replicas() + 1 : static_cast<uint64_t>(kept));
}

// Such a cell would never be founded without one of its founders, or with the lists of another cell.
void DrawFounding(v1::Plan& plan) {
  const auto may_prevent = [](const v1::Fault& fault) {
    return fault.kind() == v1::Fault::STOP_REPLICA || fault.kind() == v1::Fault::WRONG_MEMBERS ||
           fault.kind() == v1::Fault::STRANGER;
  };
  const bool with_all = Dice(plan.seed(), Stream::kOperator, kFoundingDraw).Hit(500'000);
  plan.set_found_with_all(with_all && !plan.pods() && std::ranges::none_of(plan.fault(), may_prevent));
}

void AddOperator(const Settings& settings, v1::Plan& plan) {
  if (settings.admin.spares > 0) {
    plan.set_founders(FoundersOf(plan));
    if (plan.pods()) plan.set_replicas(std::max(plan.replicas(), std::min(plan.replicas() * kIdsOfPod, kIdsOfAllPodsMax)));
    plan.set_replicas(plan.replicas() + settings.admin.spares);
  }
  AddStory(settings, plan);
  AddOrders(settings, plan);
  AddRiskyRemoval(settings, plan);
  AddLargeFiles(settings, plan);
  AddLargeReads(settings, plan);
  StrikeStrangers(settings, plan);
  SpareClientsUntilFounded(plan);
  if (plan.operators() == 0 || settings.mixed) return;
  auto& workloads = *plan.mutable_workload();
  workloads.erase(std::remove_if(workloads.begin(), workloads.end(), NeedsEmptyCell), workloads.end());
}

}  // namespace bramah::sim
