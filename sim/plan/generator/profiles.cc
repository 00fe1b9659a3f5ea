// The named mixes of settings.
#include <algorithm>

#include "sim/plan/generator/profile_parts.h"
#include "sim/plan/plan.h"

namespace bramah::sim {
namespace {

// All families at moderate rates under the load that every speed figure is measured with: 100 clients that make 100 calls/s in
// all, half of them writes. A lock operation is two calls, or four with a handle of its own; a removal is some two hundred,
// because every client then closes its handle and opens the name again.
void Bench(Dice&, Settings& settings, v1::Plan& plan) {
  settings = Settings();
  plan.set_replicas(5);
  plan.set_clients(100);
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.Clear();
  knobs.set_election_min_ns(150 * kMillisecond);
  knobs.set_heartbeat_ns(50 * kMillisecond);
  knobs.set_snapshot_after_entries(1'000);
  knobs.set_segment_bytes(256 << 10);
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_loss_ppm(20'000);
  plan.mutable_network()->set_duplicate_ppm(20'000);
  plan.mutable_network()->set_late_ppm(1'000);
  plan.mutable_network()->set_late_max_ns(100 * kMillisecond);
  plan.mutable_network()->set_break_ppm(10);
  OrdinaryDisk(*plan.mutable_disk());
  settings.processes.crash_process_every = 10 * kSecond;
  settings.processes.crash_machine_every = 30 * kSecond;
  settings.processes.power_cut_every = 300 * kSecond;
  settings.processes.pause_every = 60 * kSecond;
  settings.network.cut_every = 12 * kSecond;
  settings.network.slow_link_every = 60 * kSecond;
  settings.disks.sync_failure_every = 120 * kSecond;
  settings.disks.write_failure_every = 120 * kSecond;
  settings.disks.no_space_every = 120 * kSecond;
  settings.disks.slow_disk_every = 60 * kSecond;
  settings.clients.client_cut_every = 10 * kSecond;
  settings.clients.client_pause_every = 60 * kSecond;
  settings.clients.client_crash_every = 60 * kSecond;
  settings.clients.clients_stopped = 3;
  settings.triggers.masters_struck = 3;
  settings.triggers.triggered_crashes = 5;
  settings.clocks.drift_ppm = 500;
  settings.work.operations = 0;
  AddStream(plan, v1::Operation::GET, 4'500, "f", 3, 0);
  AddStream(plan, v1::Operation::STAT, 500, "f", 3, 0);
  AddStream(plan, v1::Operation::SET, 2'500, "f", 3, 0);
  AddStream(plan, v1::Operation::COMPARE_AND_SET, 800, "f", 3, 0);
  AddStream(plan, v1::Operation::LOCK, 400, "l", 10, kSecond);
  AddStream(plan, v1::Operation::TRY_LOCK, 100, "l", 10, kSecond);
  AddStream(plan, v1::Operation::EPHEMERAL, 100, "e", 10, kSecond);
  AddStream(plan, v1::Operation::REMOVE, 1, "f", 3, 0);
}

// Frequent changes of leader, one entry per message, delays near the election timeout, five replicas: for the commit rule, votes
// and logs that diverge (RC-01, lost votes).
void ShortReigns(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_replicas(5);
  v1::Knobs& knobs = *plan.mutable_knobs();
  const Duration election = dice.LogIn(60 * kMillisecond, 150 * kMillisecond);
  knobs.set_election_min_ns(election);
  knobs.set_heartbeat_ns(election / 3);
  knobs.set_append_entries_max(1);
  knobs.set_append_inflight_max(static_cast<uint32_t>(dice.In(1, 2)));
  v1::Network& network = *plan.mutable_network();
  Lan(network);
  network.set_delay_max_ns(dice.LogIn(election / 10, election / 2));
  network.set_loss_ppm(static_cast<uint32_t>(dice.In(0, 50'000)));
  network.set_late_ppm(20'000);
  network.set_late_max_ns(2 * election);
  OrdinaryDisk(*plan.mutable_disk());
  settings.processes.crash_process_every = dice.LogIn(kSecond, 4 * kSecond);
  settings.processes.crash_machine_every = dice.LogIn(kSecond, 8 * kSecond);
  settings.network.cut_every = dice.LogIn(kSecond / 2, 4 * kSecond);
  settings.processes.down = dice.Hit(500'000) ? Span{0, 20 * kMillisecond} : Span{20 * kMillisecond, 2 * kSecond};
  settings.network.cut = {election, 10 * election};
  settings.processes.paused = {election / 2, 6 * election};
  settings.triggers.masters_struck = 100;
  settings.triggers.reign_max = 8 * election;
  settings.triggers.leaders_struck = 150;
  settings.triggers.rise_max = 4 * network.delay_max_ns();
  settings.triggers.triggered_crashes = 30;
  settings.work.operations = 800;
  settings.work.locks_ppm = static_cast<uint32_t>(dice.In(50'000, 400'000));
  settings.work.lock_delay_max = dice.LogIn(100 * kMillisecond, 5 * kSecond);
  settings.work.writes_ppm = 900'000;
}

// Power cuts of single machines, of several and of all, with slow syncs, so that much is unsynced when they come.
void Power(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  Lan(*plan.mutable_network());
  v1::Disk& disk = *plan.mutable_disk();
  OrdinaryDisk(disk);
  disk.set_sync_min_ns(dice.LogIn(kMillisecond, 5 * kMillisecond));
  disk.set_sync_max_ns(dice.LogIn(5 * kMillisecond, 40 * kMillisecond));
  disk.set_lost_ppm(static_cast<uint32_t>(dice.In(200'000, 900'000)));
  disk.set_torn_ppm(static_cast<uint32_t>(dice.In(0, 100'000)));
  settings.processes.crash_process_every = dice.LogIn(2 * kSecond, 10 * kSecond);
  settings.processes.crash_machine_every = dice.LogIn(kSecond, 5 * kSecond);
  settings.processes.power_cut_every = dice.LogIn(2 * kSecond, 15 * kSecond);
  settings.disks.sync_failure_every = dice.LogIn(5 * kSecond, 30 * kSecond);
  settings.network.cut_every = dice.LogIn(3 * kSecond, 15 * kSecond);
  settings.processes.down = dice.Hit(500'000) ? Span{0, 20 * kMillisecond} : Span{10 * kMillisecond, 2 * kSecond};
  settings.triggers.masters_struck = 10;
  settings.triggers.triggered_crashes = 20;
  settings.work.operations = 800;
  settings.work.writes_ppm = 900'000;
}

// Long reigns that end with a master that does not know. Elections are as slow as leases allow and clocks good, so that a lease
// granted without authority outlives its session by more than the margins hide (SE-03).
void DeposedMasters(Settings& settings, v1::Plan& plan) {
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_election_min_ns(knobs.lease_ns() / 8);
  knobs.set_heartbeat_ns(knobs.election_min_ns() / 3);
  knobs.set_rho_ppm(1'000);
  knobs.set_quorum_reads(false);
  knobs.clear_keepalive_spacing_ns();  // longer leases would outlast the silence
  settings.clocks.drift_ppm = 1'000;
  settings.triggers.masters_struck = 0;
  settings.processes.pause_every = 0;
  settings.network.cut_every = 0;
  settings.network.slow_link_every = 0;
  settings.triggers.masters_deposed = 20;
}

// Clocks at the ends of the bound, short leases, late replies, clients cut off or paused, masters deposed unawares: for every
// lease computation.
void Lease(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  ShortLeases(dice, *plan.mutable_knobs());
  v1::Network& network = *plan.mutable_network();
  Lan(network);
  network.set_loss_ppm(static_cast<uint32_t>(dice.In(0, 30'000)));
  network.set_late_ppm(static_cast<uint32_t>(dice.LogIn(10'000, 200'000)));
  network.set_late_max_ns(dice.LogIn(100 * kMillisecond, 2 * kSecond));
  OrdinaryDisk(*plan.mutable_disk());
  plan.set_clients(std::max<uint32_t>(plan.clients(), 4));
  v1::Knobs& knobs = *plan.mutable_knobs();
  const bool wide = dice.Hit(500'000);
  if (wide) knobs.set_rho_ppm(dice.LogIn(10'000, 60'000));
  settings.clocks.drift_ppm = static_cast<uint32_t>(knobs.rho_ppm());
  settings.clocks.drift_extreme = true;
  settings.clients.client_cut_every = dice.LogIn(kSecond / 2, 3 * kSecond);
  settings.clients.client_pause_every = dice.LogIn(2 * kSecond, 8 * kSecond);
  settings.network.slow_link_every = dice.LogIn(2 * kSecond, 10 * kSecond);
  settings.network.cut_every = dice.LogIn(4 * kSecond, 20 * kSecond);
  settings.processes.pause_every = dice.LogIn(4 * kSecond, 20 * kSecond);
  settings.triggers.masters_struck = 20;
  settings.work.locks_ppm = 700'000;
  settings.work.hold_max = 5 * kSecond;
  settings.work.paths = 2;
  if (!wide && dice.Hit(500'000)) DeposedMasters(settings, plan);
}

// Clocks at the ends of a wide bound, masters that are cut off or stall again and again, quick elections: for the authority of a
// master over reads, which outlasts its leadership if anybody forgets a margin (CK-03, RP-01).
void Authority(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  Lan(*plan.mutable_network());
  OrdinaryDisk(*plan.mutable_disk());
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_election_min_ns(150 * kMillisecond);
  knobs.set_heartbeat_ns(30 * kMillisecond);
  knobs.set_lease_ns(12 * kSecond);
  knobs.set_keepalive_margin_ns(5 * kSecond);
  knobs.set_rho_ppm(dice.LogIn(50'000, 100'000));
  knobs.set_quorum_reads(false);
  settings.clocks.drift_ppm = static_cast<uint32_t>(knobs.rho_ppm());
  settings.clocks.drift_extreme = true;
  settings.processes.crash_process_every = dice.LogIn(100 * kMillisecond, 2 * kSecond);
  settings.network.cut_every = dice.LogIn(200 * kMillisecond, 4 * kSecond);
  settings.triggers.masters_struck = 100;
  settings.triggers.reign_max = kSecond;
  settings.processes.down = {kMillisecond, 50 * kMillisecond};
  settings.processes.paused = {200 * kMillisecond, kSecond};
  settings.network.cut = {300 * kMillisecond, kSecond};
  settings.work.operations = 2'400;
  settings.work.locks_ppm = 50'000;
  settings.work.writes_ppm = 400'000;
}

// Replies that are lost together with the master: for exactly-once, session take-over and clients that look for the master.
void Failover(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  v1::Network& network = *plan.mutable_network();
  Lan(network);
  network.set_loss_ppm(static_cast<uint32_t>(dice.LogIn(20'000, 200'000)));
  network.set_duplicate_ppm(static_cast<uint32_t>(dice.In(0, 50'000)));
  network.set_break_ppm(static_cast<uint32_t>(dice.LogIn(100, 5'000)));
  OrdinaryDisk(*plan.mutable_disk());
  settings.processes.crash_process_every = dice.LogIn(3 * kSecond, 15 * kSecond);
  settings.network.cut_every = dice.LogIn(5 * kSecond, 20 * kSecond);
  settings.clients.client_cut_every = dice.LogIn(3 * kSecond, 15 * kSecond);
  settings.triggers.masters_struck = 40;
  settings.triggers.reign_max = 3 * kSecond;
  settings.work.operations = 800;
  settings.work.writes_ppm = 900'000;
  settings.work.names_ppm = 150'000;
}

// Stored bits flip on a minority of replicas, which then restart.
void BitRot(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  Lan(*plan.mutable_network());
  OrdinaryDisk(*plan.mutable_disk());
  plan.mutable_knobs()->set_segment_bytes(static_cast<uint64_t>(dice.LogIn(16 << 10, 64 << 10)));
  settings.disks.rotten_replicas = 2;
  settings.processes.crash_process_every = dice.LogIn(3 * kSecond, 15 * kSecond);
  settings.work.operations = 800;
  settings.work.writes_ppm = 900'000;
}

// Snapshots every few entries and replicas that lag behind them: for compaction, snapshot transfer and recovery from snapshots.
void Compact(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_snapshot_after_entries(static_cast<uint64_t>(dice.LogIn(3, 60)));
  knobs.set_snapshot_chunk_bytes(static_cast<uint32_t>(dice.LogIn(256, 8 << 10)));
  knobs.set_segment_bytes(static_cast<uint64_t>(dice.LogIn(16 << 10, 64 << 10)));
  v1::Network& network = *plan.mutable_network();
  Lan(network);
  network.set_loss_ppm(static_cast<uint32_t>(dice.In(0, 100'000)));
  network.set_duplicate_ppm(static_cast<uint32_t>(dice.In(0, 50'000)));
  OrdinaryDisk(*plan.mutable_disk());
  settings.processes.crash_process_every = dice.LogIn(2 * kSecond, 10 * kSecond);
  settings.processes.crash_machine_every = dice.LogIn(2 * kSecond, 10 * kSecond);
  settings.network.cut_every = dice.LogIn(2 * kSecond, 8 * kSecond);
  settings.network.cut = {kSecond, 10 * kSecond};
  settings.triggers.triggered_crashes = 15;
  settings.triggers.masters_struck = 5;
  settings.work.operations = 1'000;
  settings.work.writes_ppm = 900'000;
}

// Clients that read the same few files again and again, short leases, cut and paused clients, answers that come late, writers in
// between: for caches and whoever waits for them.
void CacheLoad(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_clients(static_cast<uint32_t>(dice.In(3, 12)));
  v1::Knobs& knobs = *plan.mutable_knobs();
  ShortLeases(dice, knobs);
  knobs.set_client_cache(true);
  v1::Network& network = *plan.mutable_network();
  Lan(network);
  network.set_loss_ppm(static_cast<uint32_t>(dice.In(0, 50'000)));
  network.set_duplicate_ppm(static_cast<uint32_t>(dice.In(0, 50'000)));
  network.set_late_ppm(static_cast<uint32_t>(dice.LogIn(1'000, 200'000)));
  network.set_late_max_ns(dice.LogIn(kMillisecond, 2 * knobs.lease_ns()));
  OrdinaryDisk(*plan.mutable_disk());
  settings.clients.client_cut_every = dice.LogIn(2 * kSecond, 10 * kSecond);
  settings.clients.client_pause_every = dice.LogIn(2 * kSecond, 10 * kSecond);
  settings.clients.client_crash_every = dice.LogIn(10 * kSecond, 60 * kSecond);
  settings.triggers.masters_struck = static_cast<uint32_t>(dice.In(0, 6));
  settings.triggers.reign_max = dice.LogIn(kSecond, 8 * kSecond);
  settings.clocks.drift_ppm = static_cast<uint32_t>(knobs.rho_ppm());
  settings.clocks.drift_extreme = dice.Hit(500'000);
  settings.work.operations = 2'000;
  settings.work.paths = static_cast<uint32_t>(dice.In(1, 4));
  settings.work.locks_ppm = 100'000;
  settings.work.writes_ppm = static_cast<uint32_t>(dice.LogIn(10'000, 300'000));
  settings.work.names_ppm = static_cast<uint32_t>(dice.In(0, 200'000));
  settings.work.hold_max = kSecond;
  settings.work.bytes = 32;
}

// The same, and masters that make room for others, who may be asked to lead when somebody else does already.
void Transfers(Dice& dice, Settings& settings, v1::Plan& plan) {
  CacheLoad(dice, settings, plan);
  settings.admin.transfer_every = dice.LogIn(200 * kMillisecond, 4 * kSecond);
  settings.network.cut_every = dice.LogIn(kSecond, 10 * kSecond);
}

// Clocks that break their bound. What is replicated must hold all the same, and so must fencing.
void LyingClock(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  ShortLeases(dice, *plan.mutable_knobs());
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_loss_ppm(static_cast<uint32_t>(dice.In(0, 30'000)));
  plan.mutable_network()->set_duplicate_ppm(static_cast<uint32_t>(dice.In(0, 30'000)));
  OrdinaryDisk(*plan.mutable_disk());
  plan.set_clients(std::max<uint32_t>(plan.clients(), 4));
  LetClocksLie(dice, settings, plan);
  settings.triggers.reign_max = 8 * kSecond;
  settings.processes.crash_process_every = dice.LogIn(3 * kSecond, 30 * kSecond);
  settings.network.cut_every = dice.LogIn(3 * kSecond, 20 * kSecond);
  settings.clients.client_cut_every = dice.LogIn(kSecond, 10 * kSecond);
  settings.clients.client_pause_every = dice.LogIn(4 * kSecond, 20 * kSecond);
  settings.work.locks_ppm = 600'000;
  settings.work.hold_max = 4 * kSecond;
  settings.work.paths = 2;
}

// Clocks that are slewed by up to a quarter and watched, in a cell whose rho and election timeout are so wide that what a slew
// makes until it is noticed does no harm: everything must hold.
void Slew(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_clock_watch(true);
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_rho_ppm(50'000);
  knobs.set_election_min_ns(2 * kSecond);
  knobs.set_heartbeat_ns(400 * kMillisecond);
  knobs.set_lease_ns(dice.LogIn(2 * kSecond, 6 * kSecond));
  knobs.set_keepalive_margin_ns(knobs.lease_ns() / 3);
  knobs.set_grace_ns(dice.LogIn(2 * kSecond, 20 * kSecond));
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_loss_ppm(static_cast<uint32_t>(dice.In(0, 20'000)));
  OrdinaryDisk(*plan.mutable_disk());
  plan.set_clients(std::max<uint32_t>(plan.clients(), 4));
  settings.clocks.drift_ppm = static_cast<uint32_t>(knobs.rho_ppm()) / 2;
  settings.clocks.slew_every = dice.LogIn(3 * kSecond, 20 * kSecond);
  settings.clocks.masters_slewed = 8;
  settings.triggers.reign_max = 8 * kSecond;
  settings.clients.client_cut_every = dice.LogIn(2 * kSecond, 10 * kSecond);
  settings.network.cut_every = dice.LogIn(4 * kSecond, 20 * kSecond);
  settings.processes.crash_process_every = dice.Hit(500'000) ? dice.LogIn(3 * kSecond, 20 * kSecond) : 0;
  settings.work.locks_ppm = 700'000;
  settings.work.hold_max = 4 * kSecond;
  settings.work.lock_delay_max = 0;
  settings.work.paths = 2;
}

// Crowds that come and go, so that leases grow and shrink again and again, and masters that are struck when they want another
// Lmax: for whoever grants longer leases than usual, takes over from such a master, or takes it back (C-63). Half of
// the crowds leak handles until they may open none.
void Overload(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_clients(static_cast<uint32_t>(dice.In(8, 16)));
  v1::Knobs& knobs = *plan.mutable_knobs();
  ShortLeases(dice, knobs);
  const Duration longest = knobs.lease_ns() * dice.In(20, 50) / 10;
  knobs.set_keepalive_spacing_ns((plan.seed() % 8 == 7 ? 70 * kSecond : longest) / plan.clients());  // Leases end at a minute.
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_loss_ppm(static_cast<uint32_t>(dice.In(0, 20'000)));
  OrdinaryDisk(*plan.mutable_disk());
  settings.clocks.drift_ppm = static_cast<uint32_t>(knobs.rho_ppm());
  settings.clocks.drift_extreme = true;
  settings.clients.crowd_leaves_every = 12 * knobs.lease_ns();
  settings.triggers.lease_changes_struck = 40;
  settings.triggers.lapses_struck = 10;
  settings.clients.client_cut_every = dice.LogIn(4 * kSecond, 20 * kSecond);
  settings.processes.down = {10 * kMillisecond, kSecond};
  settings.work.locks_ppm = 500'000;
  settings.work.hold_max = 5 * kSecond;
  settings.work.paths = 2;
  settings.work.locks_again = dice.Hit(500'000);
  const bool careless = dice.Hit(500'000);
  const int64_t handles = dice.In(6, 16);
  if (!careless) return;
  settings.work.leaks_ppm = 300'000;
  knobs.set_session_handles_max(static_cast<uint32_t>(handles));
}

// Addresses that lead to another cell of the same name, for replicas and for clients that look for a master all the time. A
// client that hears nobody but a stranger takes his cell for the right one, and nothing could tell it; so none is cut off or
// paused here.
void Strangers(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_replicas(5);
  ShortLeases(dice, *plan.mutable_knobs());
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_loss_ppm(static_cast<uint32_t>(dice.In(0, 20'000)));
  plan.mutable_network()->set_duplicate_ppm(static_cast<uint32_t>(dice.In(0, 20'000)));
  OrdinaryDisk(*plan.mutable_disk());
  plan.set_clients(std::max<uint32_t>(plan.clients(), 4));
  settings.network.stranger_every = dice.LogIn(4 * kSecond, 10 * kSecond);
  settings.network.clients_mistaken = true;
  settings.processes.crash_process_every = dice.LogIn(3 * kSecond, 20 * kSecond);
  settings.clients.client_crash_every = dice.LogIn(kSecond, 5 * kSecond);
  settings.processes.down = {10 * kMillisecond, 200 * kMillisecond};
  settings.work.locks_ppm = 500'000;
  settings.work.names_ppm = 300'000;
  settings.work.hold_max = 2 * kSecond;
  settings.work.paths = 2;
}

// Logs that are synced late, machines that go down, and replicas that are stopped properly before: whose machine took away what he had
// confirmed must not count any more, and everybody else must.
void Unsynced(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_replicas(5);
  v1::Knobs& knobs = *plan.mutable_knobs();
  knobs.set_durability(dice.Hit(500'000) ? v1::Knobs::NO : v1::Knobs::EVERY_SECOND);
  knobs.set_snapshot_after_entries(static_cast<uint64_t>(dice.LogIn(10, 2'000)));
  knobs.set_segment_bytes(static_cast<uint64_t>(dice.LogIn(32 << 10, 1 << 20)));
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_loss_ppm(static_cast<uint32_t>(dice.In(0, 20'000)));
  v1::Disk& disk = *plan.mutable_disk();
  OrdinaryDisk(disk);
  disk.set_lost_ppm(static_cast<uint32_t>(dice.In(200'000, 900'000)));
  disk.set_torn_ppm(static_cast<uint32_t>(dice.In(0, 100'000)));
  settings.processes.crash_process_every = dice.LogIn(kSecond, 10 * kSecond);
  settings.processes.crash_machine_every = dice.LogIn(2 * kSecond, 30 * kSecond);
  settings.admin.members_change_every = dice.Hit(200'000) ? settings.admin.members_change_every : 0;
  settings.processes.machine_stopped_every = dice.LogIn(kSecond, 10 * kSecond);
  settings.network.cut_every = dice.LogIn(2 * kSecond, 15 * kSecond);
  settings.processes.down = dice.Hit(500'000) ? Span{0, 20 * kMillisecond} : Span{10 * kMillisecond, 2 * kSecond};
  settings.triggers.masters_struck = 10;
  settings.triggers.triggered_crashes = 10;
  settings.work.operations = 800;
  settings.work.writes_ppm = 900'000;
}

void ZooKeeperLoad(Dice& dice, Settings& settings, v1::Plan& plan) {
  plan.set_clients(static_cast<uint32_t>(dice.In(3, 5)));
  settings.clients.clients_stopped = std::min(settings.clients.clients_stopped, 1U);
  settings.work.operations = 100;
  settings.work.zk_operations = 600;
}

// For reads by ZooKeeper clients at a leader that has lost its lease (ZK-02).
void ZooKeeperLease(Dice& dice, Settings& settings, v1::Plan& plan) {
  Authority(dice, settings, plan);
  ZooKeeperLoad(dice, settings, plan);
  settings.work.zk_operations = 6'000;
}

// For a session that expires while its responses flow (ZK-07). That needs a master that outlasts the session's timeout.
void ZooKeeperBurst(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  plan.set_clients(static_cast<uint32_t>(dice.In(4, 6)));
  Lan(*plan.mutable_network());
  OrdinaryDisk(*plan.mutable_disk());
  plan.mutable_knobs()->set_zk_window_bytes(static_cast<uint32_t>(dice.In(400, 1'000)));
  settings.work.zk_operations = 600;
  settings.work.zk_busy_holder = true;
}

// A few seconds in which many messages outlast several elections: for votes, acknowledgements and responses of earlier terms.
void Dense(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  const Duration duration = dice.In(3, 5) * kSecond;
  if (settings.may_shorten) plan.set_duration_ns(duration);
  plan.set_replicas(3);
  plan.set_clients(static_cast<uint32_t>(dice.In(2, 3)));
  v1::Knobs& knobs = *plan.mutable_knobs();
  const Duration election = dice.In(30, 40) * kMillisecond;
  knobs.set_election_min_ns(election);
  knobs.set_heartbeat_ns(election / 3);
  knobs.set_append_entries_max(static_cast<uint32_t>(dice.LogIn(1, 2)));
  knobs.set_lease_ns(dice.In(20, 60) * election);
  knobs.set_keepalive_margin_ns(knobs.lease_ns() / 2);
  knobs.set_grace_ns(dice.LogIn(knobs.lease_ns() / 2, 4 * knobs.lease_ns()));
  knobs.clear_keepalive_spacing_ns();
  v1::Network& network = *plan.mutable_network();
  Lan(network);
  network.set_delay_max_ns(election / 10);
  network.set_late_ppm(static_cast<uint32_t>(dice.LogIn(150'000, 600'000)));
  network.set_late_max_ns(dice.LogIn(4 * election, 40 * election));
  network.set_duplicate_ppm(dice.Hit(500'000) ? 100'000 : 0);
  OrdinaryDisk(*plan.mutable_disk());
  settings.processes.down = {0, election};
  settings.processes.paused = settings.network.cut = {election, 6 * election};
  settings.triggers.triggered_crashes = dice.Hit(500'000) ? 8 : 0;
  settings.triggers.masters_struck = dice.Hit(300'000) ? 6 : 0;
  settings.triggers.reign_max = 20 * election;
  settings.admin.transfer_every /= 10;
  settings.admin.members_change_every /= 10;
  settings.work.operations = 200;
  settings.work.paths = 1;
  settings.work.hold_max = settings.work.lock_delay_max = 4 * election;
}

// For what the other workloads never ask. A model of the cell judges each entry.
void RandomCalls(Dice& dice, Settings& settings, v1::Plan& plan) {
  settings = Quiet(settings);
  if (settings.may_shorten) plan.set_duration_ns(8 * kSecond);
  plan.set_replicas(dice.Hit(500'000) ? 1 : 3);
  plan.set_clients(static_cast<uint32_t>(dice.In(2, 3)));
  ShortLeases(dice, *plan.mutable_knobs());
  Lan(*plan.mutable_network());
  plan.mutable_network()->set_delay_max_ns(dice.LogIn(kMillisecond, 4 * kMillisecond));
  plan.mutable_network()->set_break_ppm(static_cast<uint32_t>(dice.In(0, 1'000)));
  OrdinaryDisk(*plan.mutable_disk());
  settings.triggers.masters_struck = 2;
  settings.processes.down = settings.processes.paused = settings.network.cut = {kMillisecond, 400 * kMillisecond};
  settings.admin = {};
  settings.admin.absent = dice.Hit(750'000);
  settings.work.operations = 30;
  settings.work.small_quotas = plan.seed() % 2 == 1;
  AddStream(plan, v1::Operation::MAKE_DIRECTORY, 200, "acl", 1, 0);
  AddStream(plan, v1::Operation::GRANT, 300, "acl/a", 2, 0);
  AddStream(plan, v1::Operation::RANDOM, 30'000, "q", 1, dice.LogIn(50 * kMillisecond, 400 * kMillisecond));
  plan.mutable_workload()->rbegin()->set_lock_delay_ns(200 * kMillisecond);
  // Requests arrive on a connection that their client has replaced.
  v1::Fault& slow = AddTimedFault(plan, v1::Fault::SLOW_LINK, "", plan.duration_ns() / 2, 700 * kMillisecond);
  slow.add_from("c1");
  slow.add_to("r*");
  slow.set_amount(1'500 * kMillisecond);
}

constexpr Profile kProfiles[] = {
    {"", "swarm testing: the seed picks a profile or its own mix of faults, and adds operators, proxies and more", nullptr},
    {"bench", "the benchmark load: 5 replicas, 100 clients at 1 operation/s, all faults at moderate rates", Bench},
    {"short-reigns", "frequent leader changes, one entry per message, latency near the election timeout", ShortReigns},
    {"power", "power failures of one, several or all machines, slow syncs", Power},
    {"lease", "clock drift at the bound, short leases, delayed responses, unresponsive clients, deposed masters", Lease},
    {"authority", "clock drift at a wide bound, repeatedly partitioned and stalled masters", Authority},
    {"failover", "lost responses, master crashes, many writes", Failover},
    {"bitrot", "bit flips on the disks of a minority of replicas", BitRot},
    {"cache", "many reads of few files, short leases, partitioned and paused clients, delayed responses", CacheLoad},
    {"lying-clock", "clocks drift by up to 5 %, freeze or jump; what relies on the bound is excused", LyingClock},
    {"slew", "time daemons slew clocks by up to 25 %; the slew is detected, so all invariants must hold", Slew},
    {"overload", "bursts of clients, leases that grow and shrink, master faults during those changes, leaked handles", Overload},
    {"strangers", "replicas and clients are misrouted to another cell with the same name", Strangers},
    {"saturation", "large files with scaled-down limits: slow links, busy disks, members that catch up, full volumes", nullptr},
    {"rounds", "quorum reads, slow confirmation rounds, masters that stall during a round", Rounds},
    {"stalls", "master stalls that outlast an election, clients that quickly try other replicas", Stalls},
    {"lapse", "removal of long-held locks, clients that return after their leases expire, master crashes in between", Lapse},
    {"transfers", "repeated leadership transfers while clients read from their caches", Transfers},
    {"members", "replicas are added, removed and replaced while masters crash", Members},
    {"unsynced", "delayed log syncs, machine crashes that lose unsynced entries", Unsynced},
    {"compact", "tiny snapshots and log segments, lagging replicas", Compact},
    {"operator", "a random mix of faults, always with backups and restores, upgrades, moves or mistakes", Operated},
    {"zookeeper", "a random mix of faults, always with ZooKeeper clients, and with few other operations", ZooKeeperLoad},
    {"zookeeper-lease", "the faults of the authority profile, with busy ZooKeeper clients", ZooKeeperLease},
    {"zookeeper-burst", "a ZooKeeper client holds a lock, reads many responses slowly, and is cut off", ZooKeeperBurst},
    {"proxies", "a random mix of faults, always with proxies, and with many reads by path", Proxied},
    {"replacement", "a random mix of faults, with a watcher that replaces dead members", Replacing},
    {"dense", "3 to 5 s, 3 replicas, one path, 15 to 60 % of messages late by up to 40 election timeouts", Dense},
    {"random-calls", "8 s of any calls with any options on a few nodes, each compared with a model of the cell", RandomCalls},
    {"pods", "a random mix of faults, with pods that lose their volumes and rejoin, and a watcher", OnPods},
};

}  // namespace

void LetClocksLie(Dice& dice, Settings& settings, v1::Plan& plan) {
  plan.set_clocks_lie(true);
  plan.mutable_knobs()->set_rho_ppm(1'000);
  settings.clocks.drift_ppm = static_cast<uint32_t>(dice.LogIn(2'000, 50'000));
  settings.clocks.drift_extreme = dice.Hit(500'000);
  // Nodes that know when their clocks are wrong: all of them always would be a cell without a master. Slews are for such only.
  plan.set_clock_watch(dice.Hit(500'000) || plan.clock_watch());
  if (plan.clock_watch()) settings.clocks.drift_ppm = 400;
  settings.clocks.freeze_every = dice.Hit(700'000) ? dice.LogIn(kSecond, 10 * kSecond) : 0;
  settings.clocks.masters_frozen = static_cast<uint32_t>(dice.In(0, 10));
}

absl::Span<const Profile> Profiles() { return kProfiles; }

const Profile* FindProfile(std::string_view name) {
  for (const Profile& profile : Profiles()) {
    if (profile.name == name) return &profile;
  }
  return nullptr;
}

}  // namespace bramah::sim
