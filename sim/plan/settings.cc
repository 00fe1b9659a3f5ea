#include "sim/plan/settings.h"

namespace bramah::sim {
namespace {

// Each is in a few seeds only, for they take much of a run.
void DrawLongFaults(const v1::Plan& plan, Settings& settings) {
  Dice dice(plan.seed(), Stream::kLong, 0);
  const bool calms = dice.Hit(250'000);
  const Duration calm_every = dice.LogIn(20 * kSecond, 120 * kSecond);
  const bool held = dice.Hit(250'000);
  const int64_t messages = dice.LogIn(4, 200);
  const bool streaks = dice.Hit(250'000);
  const Duration streak_every = dice.LogIn(3 * kSecond, 30 * kSecond);
  const bool away = dice.Hit(150'000);
  const int64_t gone = dice.In(1, 2);
  settings.calm_every = calms ? calm_every : 0;
  settings.network.messages_held = held ? static_cast<uint32_t>(messages) : 0;
  settings.disks.disk_streak_every = streaks ? streak_every : 0;
  settings.processes.replicas_away = away ? static_cast<uint32_t>(gone) : 0;
  // Clients may be unable to hear anybody but a stranger, whom they would believe; so only replicas meet any here.
  Dice strangers(plan.seed(), Stream::kStrangers, 0);
  const bool met = strangers.Hit(50'000);
  const Duration met_every = strangers.LogIn(2 * kSecond, 30 * kSecond);
  settings.network.stranger_every = met ? met_every : 0;
  Dice impostors(plan.seed(), Stream::kImpostors, 0);
  settings.network.certificates = impostors.Hit(300'000);
  const bool lie = impostors.Hit(400'000);
  const Duration lie_every = impostors.LogIn(kSecond, 20 * kSecond);
  settings.network.impostor_every = lie ? lie_every : 0;
  Dice transfers(plan.seed(), Stream::kTransfers, 0);
  const bool leave = transfers.Hit(300'000);
  const Duration leave_every = transfers.LogIn(kSecond, 20 * kSecond);
  settings.admin.transfer_every = leave ? leave_every : 0;
  Dice members(plan.seed(), Stream::kMembers, 1);
  const bool change = members.Hit(200'000);
  const Duration change_every = members.LogIn(kSecond, 20 * kSecond);
  const int64_t newcomers = members.In(0, 4);
  settings.admin.members_change_every = change ? change_every : 0;
  settings.admin.newcomers = static_cast<uint32_t>(newcomers);
  Dice disks(plan.seed(), Stream::kLostDisks, 0);
  const bool lost = disks.Hit(500'000);
  const int64_t share = disks.In(200'000, 1'000'000);
  settings.admin.disks_lost_ppm = lost ? static_cast<uint32_t>(share) : 0;
}

}  // namespace

Settings DrawSettings(v1::Plan& plan) {
  Settings settings;
  Dice dice(plan.seed(), Stream::kFamilies, 0);
  const auto rate = [&](Duration low, Duration high) {
    const bool off = dice.Hit(kFamilyOffPpm);
    const Duration every = dice.LogIn(low, high);
    return off ? Duration{0} : every;
  };
  settings.processes.crash_process_every = rate(kSecond, 30 * kSecond);
  settings.processes.crash_machine_every = rate(kSecond, 30 * kSecond);
  settings.processes.power_cut_every = rate(5 * kSecond, 60 * kSecond);
  settings.processes.pause_every = rate(2 * kSecond, 30 * kSecond);
  settings.network.cut_every = rate(kSecond, 30 * kSecond);
  settings.network.slow_link_every = rate(2 * kSecond, 30 * kSecond);
  settings.disks.sync_failure_every = rate(5 * kSecond, 60 * kSecond);
  settings.disks.write_failure_every = rate(5 * kSecond, 60 * kSecond);
  settings.disks.no_space_every = rate(5 * kSecond, 60 * kSecond);
  settings.disks.slow_disk_every = rate(3 * kSecond, 60 * kSecond);
  settings.clients.client_cut_every = rate(kSecond, 30 * kSecond);
  settings.clients.client_pause_every = rate(2 * kSecond, 30 * kSecond);
  settings.clients.client_crash_every = rate(5 * kSecond, 60 * kSecond);
  const int64_t restarts = dice.In(0, 2);
  settings.processes.down = restarts == 0   ? Span{0, 20 * kMillisecond}
                            : restarts == 1 ? Span{10 * kMillisecond, kSecond}
                                            : Span{100 * kMillisecond, 10 * kSecond};
  const bool rot = dice.Hit(150'000);
  settings.disks.rotten_replicas = rot ? 1 : 0;
  const bool stops = dice.Hit(600'000);
  settings.clients.clients_stopped = stops ? plan.clients() / 3 : 0;
  const bool masters = dice.Hit(500'000);
  const int64_t struck = dice.LogIn(1, 20);
  settings.triggers.masters_struck = masters ? static_cast<uint32_t>(struck) : 0;
  settings.triggers.reign_max = dice.LogIn(200 * kMillisecond, 10 * kSecond);
  const bool leaders = dice.Hit(300'000);
  const int64_t rising = dice.LogIn(1, 40);
  settings.triggers.leaders_struck = leaders ? static_cast<uint32_t>(rising) : 0;
  settings.triggers.rise_max = dice.LogIn(kMillisecond, 300 * kMillisecond);
  const bool triggered = dice.Hit(500'000);
  const int64_t crashes = dice.LogIn(1, 15);
  settings.triggers.triggered_crashes = triggered ? static_cast<uint32_t>(crashes) : 0;
  const bool drift = !dice.Hit(kFamilyOffPpm);
  settings.clocks.drift_ppm = drift ? static_cast<uint32_t>(plan.knobs().rho_ppm()) : 0;
  settings.clocks.drift_extreme = dice.Hit(500'000);
  settings.work.operations = static_cast<uint32_t>(dice.LogIn(100, 800));
  settings.work.paths = static_cast<uint32_t>(dice.LogIn(1, 8));
  settings.work.locks_ppm = static_cast<uint32_t>(dice.In(50'000, 700'000));
  settings.work.writes_ppm = static_cast<uint32_t>(dice.In(200'000, 900'000));
  settings.work.names_ppm = static_cast<uint32_t>(dice.In(0, 300'000));
  settings.work.hold_max = dice.LogIn(10 * kMillisecond, 4 * kSecond);
  settings.work.lock_delay_max = dice.LogIn(100 * kMillisecond, 10 * kSecond);
  settings.work.bytes = static_cast<uint32_t>(dice.LogIn(1, 1'000));
  settings.work.permits = static_cast<uint32_t>(dice.In(2, 4));
  const bool careless = dice.Hit(100'000);
  settings.work.leaks_ppm = careless ? 50'000 : 0;
  settings.work.locks_again = dice.Hit(200'000);
  const bool impatient = dice.Hit(300'000);
  const Duration patience = dice.LogIn(10 * kMillisecond, 4 * kSecond);
  settings.work.patience_max = impatient ? patience : 0;
  DrawLongFaults(plan, settings);
  Dice rights(plan.seed(), Stream::kRights, 0);
  const bool forbidden = rights.Hit(250'000);
  const bool shared = rights.Hit(200'000);
  const int64_t principals = rights.In(1, 3);
  settings.work.rights_ppm = forbidden ? 20'000 : 0;
  settings.work.principals = shared ? static_cast<uint32_t>(principals) : 0;
  return settings;
}

}  // namespace bramah::sim
