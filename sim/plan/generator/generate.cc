// From a seed to a plan. Swarm testing: each seed switches every family of faults on or off and draws its rate over orders of
// magnitude, because a bug often needs some faults to be frequent and others to be absent [Groce et al., ISSTA 2012].
#include <algorithm>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/strings/str_cat.h"
#include "sim/plan/generator/settings.h"
#include "sim/plan/plan.h"
#include "sim/plan/quorums.h"
#include "sim/plan/streams.h"

namespace bramah::sim {
namespace {

void SetFixed(const PlanOptions& options, v1::Plan& plan) {
  if (options.replicas) plan.set_replicas(*options.replicas);
  if (options.clients) plan.set_clients(*options.clients);
  if (options.quorum_reads) plan.mutable_knobs()->set_quorum_reads(*options.quorum_reads);
  if (options.durability) plan.mutable_knobs()->set_durability(*options.durability);
  if (options.election_quorum != 0) plan.mutable_knobs()->set_election_quorum(options.election_quorum);
  if (options.commit_quorum != 0) plan.mutable_knobs()->set_commit_quorum(options.commit_quorum);
  plan.set_held_to_always(options.held_to_always);
  if (options.service != 0) plan.set_clients(options.service);
  for (v1::Workload& workload : *plan.mutable_workload()) workload.set_clients(std::min(workload.clients(), plan.clients()));
  if (plan.clients() > 0) return;
  const auto lacks_client = [](const v1::Fault& fault) { return fault.from_size() > 0 && fault.from(0) == "c1"; };
  auto& faults = *plan.mutable_fault();
  faults.erase(std::remove_if(faults.begin(), faults.end(), lacks_client), faults.end());
}

absl::StatusOr<v1::Plan> WithPrograms(const std::string& profile, const PlanOptions& options, Settings& settings,
                                      v1::Plan& plan) {
  if (FixesCell(options)) {
    return absl::InvalidArgumentError(
        absl::StrCat("the profile \"", profile, "\" sets its own clients, durability and clocks"));
  }
  if (options.profile.empty()) plan.set_comment("default swarm, profile " + profile);
  if (options.quorum_reads) plan.mutable_knobs()->set_quorum_reads(*options.quorum_reads);
  plan.set_replicas(options.replicas.value_or(kProgramFounders));
  if (settings.may_shorten) plan.set_duration_ns((options.profile.empty() ? 20 : 30) * kSecond);
  DrawPrograms(profile, settings, plan);
  if (options.profile.empty() && settings.may_shorten) ThinHeartbeats(plan);
  if (absl::Status status = ValidatePlan(plan); !status.ok()) return status;
  AddClocks(settings, plan);
  AddFaults(settings, plan);
  AddProgramStory(settings, plan);
  AddHolderStories(plan);
  if (IsQuiet(plan.seed(), options)) QuietenFaults(plan);
  AddProgramFaults(IsQuiet(plan.seed(), options), plan);
  if (absl::Status status = ValidatePlan(plan); !status.ok()) return status;
  return Expand(plan);
}

absl::StatusOr<v1::Plan> Saturated(const PlanOptions& options, v1::Plan& plan) {
  DrawSaturatedCell(plan);
  if (options.profile.empty()) plan.set_comment("default swarm, profile saturation");
  if (options.quorum_reads) plan.mutable_knobs()->set_quorum_reads(*options.quorum_reads);
  if (options.exact_duration || options.duration != PlanOptions().duration) plan.set_duration_ns(options.duration);
  if (absl::Status status = ValidatePlan(plan); !status.ok()) return status;
  return Expand(plan);
}

// Draws the processes of the plan, and what they run on.
v1::Plan DrawCell(uint64_t seed, const PlanOptions& options, Dice& dice) {
  v1::Plan plan;
  plan.set_version(1);
  plan.set_seed(seed);
  plan.set_duration_ns(options.duration);
  plan.set_replicas(dice.Hit(500'000) ? 3 : 5);
  plan.set_clients(static_cast<uint32_t>(dice.LogIn(1, 20)));
  SetFixed(options, plan);
  DrawKnobs(plan);
  DrawNetwork(plan);
  DrawDisk(plan);
  return plan;
}

// What the user has fixed overrides the profile.
void ApplyProfile(const Profile& profile, const PlanOptions& options, Dice& dice, Settings& settings, v1::Plan& plan) {
  if (profile.apply != nullptr) profile.apply(dice, settings, plan);
  if (options.profile.empty() && options.service == 0) ApplyDrawnProfile(dice, settings, plan);
  if (IsQuiet(plan.seed(), options)) DrawQuietCell(settings, plan);
  // In a small cell the clients may hear only a stranger.
  if (settings.mixed && options.replicas) settings.network.clients_mistaken = false;
  Dice lies(plan.seed(), Stream::kLies, 0);
  if (options.clocks_lie && !plan.clocks_lie()) LetClocksLie(lies, settings, plan);
  SetFixed(options, plan);
  settings.service = options.service != 0;
  settings.durability_is_fixed = options.durability.has_value();
}

// What a plan may get on top of its profile.
struct Layers {
  bool features;   // Replacements, proxies, the library's workloads and chosen leases.
  bool operators;  // An operator, and ZooKeeper's clients.
};

Layers LayersOf(const PlanOptions& options, const Settings& settings) {
  if (settings.service) return {.features = false, .operators = false};
  const bool features = options.profile.empty() || settings.proxies || settings.admin.replaces;
  if (settings.admin.absent) return {.features = features, .operators = false};
  return {.features = features, .operators = features || options.profile == "operator" || options.profile == "zookeeper"};
}

// Decides whether the plan has an operator, and adds the replicas that join later.
void DrawMembers(Layers layers, const PlanOptions& options, Settings& settings, v1::Plan& plan) {
  if (SetsQuorums(plan)) {
    settings.admin.members_stay = true;
    settings.admin.members_change_every = 0;
  }
  if (layers.operators && plan.clients() > 0 && !plan.clocks_lie()) {
    DrawOperator(settings, plan);
    SetFixed(options, plan);
  } else {
    settings.admin.story = Story::kNone;
  }
  if (options.replicas && settings.service) settings.admin.newcomers = 0;  // nobody would add them
  AddNewcomers(settings, plan);
}

// Adds what applications and the operator do. Each part may depend on those before it.
void AddWork(Layers layers, const PlanOptions& options, const Settings& settings, v1::Plan& plan) {
  AddWorkloads(settings, plan);
  AddRareWorkloads(settings, plan);
  AddMemberChanges(settings, plan);
  AddOperator(settings, plan);
  if (layers.features) {
    if (plan.maintenance()) AddReplacements(settings, plan);
    AddProxies(settings, plan);
    AddLibraryWorkloads(settings, plan);
    DrawChosenLease(plan);
  }
  if (settings.mixed) {
    AddCrossedWorkloads(settings, plan);
    DivideWork(plan);
    LockSomeByPath(plan);
    AddHardwareFaults(plan);
    AddScarcity(plan);
  }
  if (settings.work.operations > 0) HurrySome(plan);
  if ((layers.operators || settings.work.zk_operations > 0) && !settings.service) AddZooKeeperClients(settings, plan);
  if (settings.mixed) DrawLimits(settings, plan);
  if (settings.mixed) AddHolderStories(plan);
  if (settings.service) AskService(options, plan);
}

absl::StatusOr<v1::Plan> DrawWholePlan(uint64_t seed, const PlanOptions& options) {
  const std::string programs = ProgramProfileOf(seed, options);
  const Profile* profile = FindProfile(programs.empty() ? options.profile : "");
  if (profile == nullptr) return absl::InvalidArgumentError(absl::StrCat("unknown profile \"", options.profile, "\""));
  Dice dice(seed, Stream::kTopology, 0);
  v1::Plan plan = DrawCell(seed, options, dice);
  if (absl::Status status = ValidatePlan(plan); !status.ok()) return status;
  Settings settings = DrawSettings(plan);
  settings.may_shorten = !options.exact_duration && options.duration == PlanOptions().duration;
  if (!programs.empty()) return WithPrograms(programs, options, settings, plan);
  if (IsSaturated(seed, options)) return Saturated(options, plan);
  ApplyProfile(*profile, options, dice, settings, plan);
  const Layers layers = LayersOf(options, settings);
  DrawMembers(layers, options, settings, plan);
  if (absl::Status status = ValidatePlan(plan); !status.ok()) return status;
  if (settings.service) settings.clients.clients_stopped = 0;  // nothing could be expected of a service without its processes
  AddClocks(settings, plan);
  AddFaults(settings, plan);
  AddWork(layers, options, settings, plan);
  if (IsQuiet(seed, options)) {
    QuietenWork(plan);
    QuietenFaults(plan);
  }
  if (settings.mixed && !IsQuiet(seed, options)) LoseSuccessor(plan);
  if (settings.mixed) AddDiskStories(settings, IsQuiet(seed, options), plan);
  if (settings.mixed) AddExpiryStory(IsQuiet(seed, options), plan);
  if (IsQuiet(seed, options)) SilenceParkedClient(plan);
  if (settings.mixed) AddRegions(plan);
  if (IsQuiet(seed, options)) AddRemovalInLapse(plan);
  if (layers.operators) AddCopyOfCell(plan);
  if (layers.operators) DrawFounding(plan);
  if (IsQuiet(seed, options)) DelayRequests(plan);
  if (absl::Status status = ValidatePlan(plan); !status.ok()) return status;
  return settings.work.operations == 0 ? plan : Expand(plan);
}

absl::StatusOr<v1::Plan> DrawPlanAimedAtService(uint64_t seed, const PlanOptions& options) {
  v1::Plan plan;
  plan.set_version(1);
  plan.set_seed(seed);
  DrawServicePlan(options, plan);
  AskService(options, plan);
  if (absl::Status status = ValidatePlan(plan); !status.ok()) return status;
  AddClocks(DrawSettings(plan), plan);
  return Expand(plan);
}

// A request keeps its number when shrinking moves it.
void NumberRequests(v1::Plan& plan) {
  uint64_t position = 0;
  for (v1::Operation& operation : *plan.mutable_operation()) {
    operation.set_request(Draw(plan.seed(), Stream::kRequests, position, 0));
    ++position;
  }
}

}  // namespace

absl::StatusOr<v1::Plan> MakePlan(uint64_t seed, const PlanOptions& options) {
  PlanOptions completed = options;
  if (SetsQuorums(options)) completed.replicas = options.replicas.value_or(kFoundersWithQuorums);
  if (options.service == 0) return DrawWholePlan(seed, completed);
  if (options.profile == kCellProfile) completed.profile.clear();
  absl::StatusOr<v1::Plan> plan =
      AimsAtService(seed, options) ? DrawPlanAimedAtService(seed, options) : DrawWholePlan(seed, completed);
  if (plan.ok()) NumberRequests(*plan);
  return plan;
}

std::vector<std::string> ProfileNames() {
  std::vector<std::string> names;
  for (const Profile& profile : Profiles()) names.emplace_back(profile.name);
  return names;
}

std::string DescribeProfiles() {
  std::string text;
  for (const Profile& profile : Profiles()) {
    const std::string name(profile.name.empty() ? "(none)" : profile.name);
    absl::StrAppend(&text, "  ", name, ": ", std::string(profile.description), "\n");
  }
  return text;
}

std::string DescribeServiceProfiles() {
  return absl::StrCat("  ", kServiceProfile, ": faults of the service beside a healthy cell, as in nine of ten default seeds\n  ",
                      kServiceDisksProfile, ": the same, with torn sectors and full or failing disks\n  ", kCellProfile,
                      ": faults of the cell and of its clients, as in the other default seeds\n");
}

}  // namespace bramah::sim
