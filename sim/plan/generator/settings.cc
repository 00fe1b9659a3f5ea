// Draws the settings of the swarm: which families of faults a seed has and how often they strike, and the mix of its operations.
// Each family is absent from many seeds, because a bug often needs some faults to be frequent and others to be absent.
//
// A rate is drawn even if its family is switched off. The outcome of one choice then does not shift the draws after it.
#include "sim/plan/generator/settings.h"

#include <array>

namespace bramah::sim {
namespace {

// Draws the mean time between two faults of each common family.
void DrawFaultRates(Dice& dice, Settings& settings) {
  settings.processes.crash_process_every = DrawFamilyRate(dice, kSecond, 30 * kSecond);
  settings.processes.crash_machine_every = DrawFamilyRate(dice, kSecond, 30 * kSecond);
  settings.processes.power_cut_every = DrawFamilyRate(dice, 5 * kSecond, 60 * kSecond);
  settings.processes.pause_every = DrawFamilyRate(dice, 2 * kSecond, 30 * kSecond);
  settings.network.cut_every = DrawFamilyRate(dice, kSecond, 30 * kSecond);
  settings.network.slow_link_every = DrawFamilyRate(dice, 2 * kSecond, 30 * kSecond);
  settings.disks.sync_failure_every = DrawFamilyRate(dice, 5 * kSecond, 60 * kSecond);
  settings.disks.write_failure_every = DrawFamilyRate(dice, 5 * kSecond, 60 * kSecond);
  settings.disks.no_space_every = DrawFamilyRate(dice, 5 * kSecond, 60 * kSecond);
  settings.disks.slow_disk_every = DrawFamilyRate(dice, 3 * kSecond, 60 * kSecond);
  settings.clients.client_cut_every = DrawFamilyRate(dice, kSecond, 30 * kSecond);
  settings.clients.client_pause_every = DrawFamilyRate(dice, 2 * kSecond, 30 * kSecond);
  settings.clients.client_crash_every = DrawFamilyRate(dice, 5 * kSecond, 60 * kSecond);
}

// Returns for how long a crashed replica stays down.
Span DrawDownTimes(Dice& dice) {
  constexpr std::array kSpans = {Span{0, 20 * kMillisecond}, Span{10 * kMillisecond, kSecond},
                                 Span{100 * kMillisecond, 10 * kSecond}};
  return kSpans.at(static_cast<size_t>(dice.In(0, kSpans.size() - 1)));
}

void DrawTriggerSettings(Dice& dice, TriggerSettings& triggers) {
  triggers.masters_struck = static_cast<uint32_t>(LogInOrZero(dice, 500'000, 1, 20));
  triggers.reign_max = dice.LogIn(200 * kMillisecond, 10 * kSecond);
  triggers.leaders_struck = static_cast<uint32_t>(LogInOrZero(dice, 300'000, 1, 40));
  triggers.rise_max = dice.LogIn(kMillisecond, 300 * kMillisecond);
  triggers.triggered_crashes = static_cast<uint32_t>(LogInOrZero(dice, 500'000, 1, 15));
}

void DrawClockSettings(Dice& dice, const v1::Plan& plan, ClockSettings& clocks) {
  const bool drifts = !dice.Hit(kFamilyOffPpm);
  clocks.drift_ppm = drifts ? static_cast<uint32_t>(plan.knobs().rho_ppm()) : 0;
  clocks.drift_extreme = dice.Hit(500'000);
}

void DrawWorkloadSettings(Dice& dice, WorkloadSettings& work) {
  work.operations = static_cast<uint32_t>(dice.LogIn(100, 800));
  work.paths = static_cast<uint32_t>(dice.LogIn(1, 8));
  work.locks_ppm = static_cast<uint32_t>(dice.In(50'000, 700'000));
  work.writes_ppm = static_cast<uint32_t>(dice.In(200'000, 900'000));
  work.names_ppm = static_cast<uint32_t>(dice.In(0, 300'000));
  work.hold_max = dice.LogIn(10 * kMillisecond, 4 * kSecond);
  work.lock_delay_max = dice.LogIn(100 * kMillisecond, 10 * kSecond);
  work.bytes = static_cast<uint32_t>(dice.LogIn(1, 1'000));
  work.permits = static_cast<uint32_t>(dice.In(2, 4));
  work.leaks_ppm = dice.Hit(100'000) ? 50'000 : 0;
  work.locks_again = dice.Hit(200'000);
  work.patience_max = LogInOrZero(dice, 300'000, 10 * kMillisecond, 4 * kSecond);
}

// Few seeds have each of these faults, because each takes up much of a run.
void DrawLongFaults(uint64_t seed, Settings& settings) {
  Dice dice(seed, Stream::kLong, 0);
  settings.calm_every = LogInOrZero(dice, 250'000, 20 * kSecond, 120 * kSecond);
  settings.network.messages_held = static_cast<uint32_t>(LogInOrZero(dice, 250'000, 4, 200));
  settings.disks.disk_streak_every = LogInOrZero(dice, 250'000, 3 * kSecond, 30 * kSecond);
  settings.processes.replicas_away = dice.Hit(150'000) ? static_cast<uint32_t>(dice.In(1, 2)) : 0;
}

// Draws whether replicas meet another cell, and whether processes claim to be others. Clients do not meet the other cell here,
// because a client that could reach no replica of its own cell would believe the other one.
void DrawFalseIdentities(uint64_t seed, NetworkSettings& network) {
  Dice strangers(seed, Stream::kStrangers, 0);
  network.stranger_every = LogInOrZero(strangers, 50'000, 2 * kSecond, 30 * kSecond);
  Dice impostors(seed, Stream::kImpostors, 0);
  network.certificates = impostors.Hit(300'000);
  network.impostor_every = LogInOrZero(impostors, 400'000, kSecond, 20 * kSecond);
}

// Draws transfers of leadership and changes of members.
void DrawAdminSettings(uint64_t seed, AdminSettings& admin) {
  Dice transfers(seed, Stream::kTransfers, 0);
  admin.transfer_every = LogInOrZero(transfers, 300'000, kSecond, 20 * kSecond);
  Dice members(seed, Stream::kMembers, 1);
  admin.members_change_every = LogInOrZero(members, 200'000, kSecond, 20 * kSecond);
  admin.newcomers = static_cast<uint32_t>(members.In(0, 4));
  Dice disks(seed, Stream::kLostDisks, 0);
  admin.disks_lost_ppm = disks.Hit(500'000) ? static_cast<uint32_t>(disks.In(200'000, 1'000'000)) : 0;
}

// Draws whether clients try what is forbidden, and whether they share principals.
void DrawRightsSettings(uint64_t seed, WorkloadSettings& work) {
  Dice dice(seed, Stream::kRights, 0);
  work.rights_ppm = dice.Hit(250'000) ? 20'000 : 0;
  work.principals = dice.Hit(200'000) ? static_cast<uint32_t>(dice.In(1, 3)) : 0;
}

}  // namespace

int64_t LogInOrZero(Dice& dice, uint64_t ppm, int64_t low, int64_t high) {
  const bool is_used = dice.Hit(ppm);
  const int64_t value = dice.LogIn(low, high);
  return is_used ? value : 0;
}

int64_t DrawFamilyRate(Dice& dice, int64_t low, int64_t high) {
  const bool is_off = dice.Hit(kFamilyOffPpm);
  const int64_t rate = dice.LogIn(low, high);
  return is_off ? 0 : rate;
}

Settings DrawSettings(v1::Plan& plan) {
  Settings settings;
  Dice dice(plan.seed(), Stream::kFamilies, 0);
  DrawFaultRates(dice, settings);
  settings.processes.down = DrawDownTimes(dice);
  settings.disks.rotten_replicas = dice.Hit(150'000) ? 1 : 0;
  settings.clients.clients_stopped = dice.Hit(600'000) ? plan.clients() / 3 : 0;
  DrawTriggerSettings(dice, settings.triggers);
  DrawClockSettings(dice, plan, settings.clocks);
  DrawWorkloadSettings(dice, settings.work);

  DrawLongFaults(plan.seed(), settings);
  DrawFalseIdentities(plan.seed(), settings.network);
  DrawAdminSettings(plan.seed(), settings.admin);
  DrawRightsSettings(plan.seed(), settings.work);
  return settings;
}

}  // namespace bramah::sim
