// Settings: how a plan is generated. The swarm draws them from the seed; a profile fixes some of them. Rates are mean distances
// between two faults of a family, 0 for none; a fault's own numbers are drawn when it is placed.
#ifndef BRAMAH_SIM_PLAN_GENERATOR_SETTINGS_H_
#define BRAMAH_SIM_PLAN_GENERATOR_SETTINGS_H_

#include <cstdint>
#include <string_view>

#include "absl/types/span.h"
#include "core/base/time.h"
#include "sim/plan/plan.h"
#include "sim/plan/plan.pb.h"
#include "sim/plan/streams.h"

namespace bramah::sim {

// A seed switches a family of faults off with this probability.
inline constexpr uint32_t kFamilyOffPpm = 400'000;

// Returns dice.LogIn(low, high) with the probability `ppm`, and otherwise 0. It makes the same number of draws in both cases.
int64_t LogInOrZero(Dice& dice, uint64_t ppm, int64_t low, int64_t high);
// Likewise for the rate of a family of faults, which is 0 with the probability kFamilyOffPpm.
int64_t DrawFamilyRate(Dice& dice, int64_t low, int64_t high);

struct Span {
  Duration min = 0;
  Duration max = 0;
};

// Crashes and pauses of replicas.
struct ProcessSettings {
  Duration crash_process_every = 0;
  Duration crash_machine_every = 0;
  Duration power_cut_every = 0;    // all replicas at once
  Duration pause_every = 0;
  Span down{10 * kMillisecond, 3 * kSecond};
  Span paused{50 * kMillisecond, 2 * kSecond};
  uint32_t in_step_ppm = 300'000;  // share of crashes that fall between the effects of a step
  uint32_t replicas_away = 0;      // never come back; at most a minority, with the rotten ones
  Duration machine_stopped_every = 0;  // between two replicas that are told to stop, and whose machine then goes down, perhaps too soon
};

// Faults of links and messages, and processes that are not who they seem to be.
struct NetworkSettings {
  Duration cut_every = 0;          // one replica, a side of the cell, or one direction of a link
  Duration slow_link_every = 0;
  Span cut{100 * kMillisecond, 5 * kSecond};
  uint32_t messages_held = 0;
  Duration stranger_every = 0;     // between two replicas whose address is mistaken for that of another cell
  Span mistaken{200 * kMillisecond, 3 * kSecond};
  bool clients_mistaken = false;   // clients dial it, too
  bool certificates = false;
  Duration impostor_every = 0;     // between two processes that say to be another one, with certificates
};

// Faults of the replicas' disks.
struct DiskSettings {
  Duration sync_failure_every = 0;
  Duration write_failure_every = 0;
  Duration no_space_every = 0;
  Duration slow_disk_every = 0;
  Duration disk_streak_every = 0;
  uint32_t rotten_replicas = 0;    // get bit flips and a restart; at most a minority
};

// Faults of clients.
struct ClientSettings {
  Duration client_cut_every = 0;
  Duration client_pause_every = 0;
  Duration client_crash_every = 0;
  uint32_t clients_stopped = 0;
  Duration crowd_leaves_every = 0;  // most clients die at once and come back some leases later
};

// Faults that wait for a state of the protocol.
struct TriggerSettings {
  uint32_t masters_struck = 0;     // so many masters in a row are struck some time into their reign
  Duration reign_max = 5 * kSecond;
  uint32_t leaders_struck = 0;     // so many leaders in a row are struck as they rise, in groups of three
  Duration rise_max = 100 * kMillisecond;  // within which the third of a group dies
  uint32_t masters_deposed = 0;    // so many masters in a row lose their peers, and then all clients every server
  uint32_t masters_stalled = 0;    // so many masters in a row stall, deaf to their peers, while clients still ask them
  uint32_t masters_outrun = 0;     // so many masters in a row stall in the middle of a round, and wake when another one serves
  uint32_t writes_stranded = 0;    // so many times those who keep a write waiting hear nothing of it, and then the master dies
  uint32_t lapses_struck = 0;      // so many times a master dies after sessions have lapsed
  uint32_t lease_changes_struck = 0;  // so many proposals in a row of another longest lease
  uint32_t triggered_crashes = 0;  // after votes, elections, appends, snapshots
  uint32_t voters_struck = 0;      // so many machines crash while they write a vote
};

// The rates of clocks, and their faults.
struct ClockSettings {
  uint32_t drift_ppm = 0;          // bound, at most rho unless clocks lie
  bool drift_extreme = false;      // every clock runs at one end of the bound or the other
  Duration freeze_every = 0;       // of a replica's clock, and of a client's; for plans whose clocks lie
  uint32_t masters_frozen = 0;     // so many masters in a row lose their time and their peers, but not their clients
  Duration slew_every = 0;         // of a replica's clock, and of a client's, who is often cut off meanwhile
  uint32_t masters_slewed = 0;     // so many masters in a row are slewed, and lose their peers, but not their clients
  uint32_t slew_ppm = 250'000;     // up to
  Span slewed{200 * kMillisecond, 8 * kSecond};
  Span frozen{100 * kMillisecond, 5 * kSecond};
};

// Each story excludes the others, and the faults that take replicas away for good.
enum class Story : uint8_t { kNone, kUpgrade, kMoves, kAbsentFounder, kRestore, kRollBack, kEmpty, kWrongMembers, kPods };

// What the operator does.
struct AdminSettings {
  Story story = Story::kNone;
  bool absent = false;        // The plan has no operator, whose stories and limits would leave little of a short run.
  bool members_stay = false;  // while faults last, nobody adds, removes or replaces a member
  Duration members_change_every = 0;
  uint32_t newcomers = 0;          // replicas that are to join, beside the founders
  uint32_t disks_lost_ppm = 0;     // share of the members that are replaced because their disks are lost
  Duration transfer_every = 0;     // between two masters that are told to make room for another, as before a planned stop
  Duration orders_every = 0;       // between two transfers, evictions or backups
  uint32_t spares = 0;             // replicas beyond the newcomers, for restores and replacements
  uint64_t state_bytes = 0;        // about so much is written early in the run, in large files
  bool replaces = false;           // a watcher replaces dead members; else the seed decides
};

// What the applications do.
struct WorkloadSettings {
  uint32_t operations = 400;       // about so many in all, written out; 0: the profile brought its own workloads
  uint32_t paths = 3;
  uint32_t zk_operations = 0;      // at most so many by ZooKeeper clients; 0: the seed decides whether there are any
  bool zk_busy_holder = false;     // a ZooKeeper client reads bursts while it holds a lock
  uint32_t locks_ppm = 300'000;    // share of operations that lock; the rest reads and writes
  uint32_t writes_ppm = 600'000;   // share of the rest that writes
  uint32_t names_ppm = 100'000;    // share that removes, lists, makes ephemerals, closes, ends sessions
  Duration hold_max = 1 * kSecond;
  Duration lock_delay_max = 2 * kSecond;
  Duration patience_max = 0;       // some who wait for a lock give up after this long at most
  uint32_t bytes = 32;
  uint32_t permits = 2;            // of locks with several
  uint32_t leaks_ppm = 0;          // so many operations more, of all, that open a handle and forget it
  uint32_t rights_ppm = 0;         // so many more of each kind that tries out who may do what, and of writes by who watches
  uint32_t principals = 0;         // that clients share, who then take over each other's sessions; 0: each has its own
  bool locks_again = false;        // who holds a lock acquires it once more
  bool small_quotas = false;       // The cell and its directories become full.
};

struct Settings {
  bool may_shorten = false;        // the user has not chosen the duration
  bool durability_is_fixed = false;  // by the user
  // Of the default swarm, in which all features meet. Named profiles and services have fewer, so that they stay focused.
  bool mixed = false;
  Duration calm_every = 0;         // between two stretches without faults
  Span calm{10 * kSecond, 30 * kSecond};
  bool service = false;             // the clients are processes of a service, which also talk to each other
  bool proxies = false;            // clients use proxies; else the seed decides
  ProcessSettings processes;
  NetworkSettings network;
  DiskSettings disks;
  ClientSettings clients;
  TriggerSettings triggers;
  ClockSettings clocks;
  AdminSettings admin;
  WorkloadSettings work;
};

struct Profile {
  std::string_view name;
  std::string_view description;
  // What the profile fixes, after the swarm's draws. Null for the swarm itself. Topology may still be overridden by the user.
  void (*apply)(Dice& dice, Settings& settings, v1::Plan& plan);
};

// The swarm first.
absl::Span<const Profile> Profiles();
// Null if there is none of this name.
const Profile* FindProfile(std::string_view name);

// Draws the settings of the swarm. `plan` has its topology and its knobs.
Settings DrawSettings(v1::Plan& plan);

// environment.cc. The first three are called in this order.
void DrawKnobs(v1::Plan& plan);
void DrawNetwork(v1::Plan& plan);
void DrawDisk(v1::Plan& plan);
void DrawChosenLease(v1::Plan& plan);
void AddClocks(const Settings& settings, v1::Plan& plan);

// swarm.cc. Applies the profile that the default swarm has for the plan's seed, and names it in the plan's comment. Only a plan
// of the default duration may become shorter.
void ApplyDrawnProfile(Dice& dice, Settings& settings, v1::Plan& plan);

// Whether the seed's plan is that of DrawSaturatedCell. That sets its own cell, so it is not if the user has fixed one.
bool IsSaturated(uint64_t seed, const PlanOptions& options);
// saturation_plan.cc. Replaces all that the plan has but its seed, and adds workloads and faults.
inline constexpr std::string_view kSaturation = "saturation";
void DrawSaturatedCell(v1::Plan& plan);

// Gives a long plan with very frequent heartbeats the default interval, because they would take much of its CPU time.
void ThinHeartbeats(v1::Plan& plan);

// Half of the clients never end their sessions, and the last one may do nothing but hold locks and files: only a long, quiet
// session is left to a proxy. After the native workloads.
void DivideWork(v1::Plan& plan);
// Sets limits on connections, sessions and handles that the plan's clients reach now and then. After all workloads.
void DrawLimits(const Settings& settings, v1::Plan& plan);
// Garbled inputs, and syncs that fail on a full disk.
void AddHardwareFaults(v1::Plan& plan);
// Slow processors, and settings with which a small cell is overloaded and reads its log from disk.
void AddScarcity(v1::Plan& plan);

// quiet.cc. A third of the default swarm's seeds are quiet: they have at most so many faults, and lose no message besides.
inline constexpr int kQuietFaultsMax = 3;
bool IsQuiet(uint64_t seed, const PlanOptions& options);
// Gives some cells one, two or four replicas. Before anything that names replicas.
void DrawQuietCell(const Settings& settings, v1::Plan& plan);
// Takes out most work that would heal a session, and leaves some workloads to few clients. After all workloads.
void QuietenWork(v1::Plan& plan);
// Keeps one story of the plan's faults or none, and adds faults that triggers place. After all faults.
void QuietenFaults(v1::Plan& plan);
// If a quiet plan has room for a fault, a client falls silent whose session its proxy keeps. Last of all.
void SilenceParkedClient(v1::Plan& plan);
// long_faults.cc. Makes room for a story that other faults and transfers would spoil: none comes before `end`.
void PutOffFaults(Time end, v1::Plan& plan);
// Begins some plans with an election that only a replica with an earlier term can win. After all other faults.
void LoseSuccessor(v1::Plan& plan);
// If a quiet plan has room for a fault, the clients' requests may reach the master after they have connected anew.
void DelayRequests(v1::Plan& plan);
// expiry_plan.cc. Draws the bound on postponed expiry, and often a story in which sessions wait while clients die. In a `quiet`
// plan the story replaces the other faults. After all else.
void AddExpiryStory(bool quiet, v1::Plan& plan);

// workloads.cc. Each of the three adds its workloads after those that the plan has, and leaves them unchanged.
void AddWorkloads(const Settings& settings, v1::Plan& plan);
void AddRareWorkloads(const Settings& settings, v1::Plan& plan);
void AddLibraryWorkloads(const Settings& settings, v1::Plan& plan);
void HurrySome(v1::Plan& plan);
void LockSomeByPath(v1::Plan& plan);
// service_plan.cc. The plans of kCellProfile are those of the default swarm, with the service as their clients.
inline constexpr char kServiceProfile[] = "service";
inline constexpr char kServiceDisksProfile[] = "service-disks";
inline constexpr char kCellProfile[] = "cell";
// Whether the seed gets a plan whose faults aim at the user's service, and not at its cell.
bool AimsAtService(uint64_t seed, const PlanOptions& options);
// Draws all of such a plan but its clocks and requests. `plan` has only its seed.
void DrawServicePlan(const PlanOptions& options, v1::Plan& plan);
// Replaces all work by requests to the user's service.
void AskService(const PlanOptions& options, v1::Plan& plan);
// A workload of all clients, with `ppm` of settings.work.operations.
v1::Workload& AddWorkload(const Settings& settings, v1::Plan& plan, v1::Operation::Kind kind, const char* prefix, uint64_t ppm);
// crossed_workloads.cc. In most seeds, many kinds of operations on one or two kinds of node.
void AddCrossedWorkloads(const Settings& settings, v1::Plan& plan);

// Rates wrong by up to five per cent, clocks that stand still and fall behind or jump ahead, masters that hold on to their
// authority beyond its end.
void LetClocksLie(Dice& dice, Settings& settings, v1::Plan& plan);

// Adds the timed and triggered faults that `settings` ask for.
void AddFaults(const Settings& settings, v1::Plan& plan);
// The part of them that outlasts leases and authorities: masters_stalled, masters_outrun, writes_stranded.
void AddLapses(const Settings& settings, v1::Plan& plan);
// Those that outlast changes of leader: messages_held, disk_streak_every, replicas_away; calm_every, transfer_every, machine_stopped_every,
// stranger_every and impostor_every.
void AddLongFaults(const Settings& settings, v1::Plan& plan);
// Replicas that are to join later, if members change at all. Before anything that names replicas.
void AddNewcomers(const Settings& settings, v1::Plan& plan);
// Draws the operator of the default swarm, and what else an installation has: bandwidth, a load balancer, limits.
// Before AddNewcomers.
void DrawOperator(Settings& settings, v1::Plan& plan);
// Adds what was drawn. Last of all.
void AddOperator(const Settings& settings, v1::Plan& plan);
// May start a copy of the cell beside it. Call it last, because the other parts would take it for an operator's story.
void AddCopyOfCell(v1::Plan& plan);
// Chooses whether the cell is founded with all founders. Call it when all faults are drawn.
void DrawFounding(v1::Plan& plan);
// An operator who lets replicas join and leave: members_change_every, disks_lost_ppm.
void AddMemberChanges(const Settings& settings, v1::Plan& plan);

// holder_plan.cc. A short outage under a held lock, trouble with the resolver, and a restore drill. After all other faults.
void AddHolderStories(v1::Plan& plan);
// Replaces the faults of some quiet plans by the removal of a lock whose holder has lapsed, and a failover. Other faults would
// mostly spoil that story. The plan must have its regions already.
void AddRemovalInLapse(v1::Plan& plan);

// disk_plan.cc. Small volumes, backlogs and damage in service. After all workloads and faults.
void AddDiskStories(const Settings& settings, bool quiet, v1::Plan& plan);

// region_plan.cc. Spreads the processes of some plans over regions. After all faults and workloads.
void AddRegions(v1::Plan& plan);

// zookeeper_plan.cc. Unless the settings ask for them, about a third of the seeds get some.
void AddZooKeeperClients(const Settings& settings, v1::Plan& plan);

// proxy_plan.cc. Unless the settings ask for them, a quarter to a third of the seeds get some.
void AddProxies(const Settings& settings, v1::Plan& plan);

// replacement_plan.cc. A watcher with spares, in some plans. After AddOperator.
void AddReplacements(const Settings& settings, v1::Plan& plan);

// program_plan.cc. The founders of a plan with programs, unless the user has fixed their number.
inline constexpr uint32_t kProgramFounders = 3;
// Whether the user has chosen something that a profile with programs must choose itself.
bool FixesCell(const PlanOptions& options);
// The profile with programs that the seed gets; empty if it gets none.
std::string ProgramProfileOf(uint64_t seed, const PlanOptions& options);
// Adds the programs of that profile, and adjusts the drawn settings. `plan` has its founders. Before clocks and faults.
void DrawPrograms(const std::string& profile, Settings& settings, v1::Plan& plan);
// Adds their work, and what happens to their cell. After the faults.
void AddProgramStory(const Settings& settings, v1::Plan& plan);
// Adds the faults that only work together. In a `quiet` plan they replace the others, or are left out.
void AddProgramFaults(bool quiet, v1::Plan& plan);

}  // namespace bramah::sim

#endif  // BRAMAH_SIM_PLAN_GENERATOR_SETTINGS_H_
