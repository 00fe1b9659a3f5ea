#include "cli/server/metrics_text.h"

#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "cli/base/standing_text.h"
#include "cli/daemon/metric_list.h"
#include "net_real/tls/validity.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using net_real::ReplicaMetrics;

constexpr Duration kDiskPatience = 5 * kSecond;

double Seconds(Duration duration) { return static_cast<double>(duration) / kSecond; }

uint64_t CounterOf(const v1::StatusReply& status, std::string_view name) {
  for (const v1::Counter& counter : status.counters()) {
    if (counter.name() == name) return counter.value();
  }
  return 0;
}

std::string LabelOf(const std::string& constant) { return absl::AsciiStrToLower(absl::StripPrefix(constant, "END_")); }

void AddState(const ReplicaMetrics& own, MetricList& list) {
  const v1::StatusReply& status = own.status;
  list.Gauge("bramah_build_info", "Always 1; the label version has the release and the commit")
      .Value(uint64_t{1}, {{"version", status.version()}});
  list.Gauge("bramah_is_spare", "1 if the replica waits to be added to a cell")
      .Value(uint64_t{status.standing() == v1::STANDING_JOINING});
  list.Gauge("bramah_ready", "1 if /readyz returns 200").Value(uint64_t{WhyNotReady(own).empty()});
  list.Gauge("bramah_has_master", "1 if this replica knows the leader, or is the leader and a quorum confirms it")
      .Value(uint64_t{own.has_master && status.standing() != v1::STANDING_REMOVED});
  list.Gauge("bramah_is_master", "1 if this replica is the master and serves clients").Value(uint64_t{own.is_master});
  list.Gauge("bramah_term", "Current Raft term").Value(status.term());
  list.Gauge("bramah_commit_index", "Highest log index known to be committed").Value(status.commit_index());
  list.Gauge("bramah_applied_index", "Highest log index applied").Value(status.applied_index());
  list.Gauge("bramah_nodes", "Number of files and directories in the cell").Value(status.nodes());
  list.Gauge("bramah_state_bytes", "Size of the cell's state").Value(status.state_bytes());
  list.Gauge("bramah_state_limit_bytes", "Size of the state from which this replica, as master, refuses to add to it")
      .Value(status.state_limit());
  list.Gauge("bramah_sessions", "Number of sessions in the cell").Value(status.sessions());
  list.Counter("bramah_overload_seconds_total", "Time in which clients have waited for this replica since it became master")
      .Value(static_cast<double>(CounterOf(status, "overload_ms")) / 1'000);
  list.Gauge("bramah_locks_held", "Number of nodes whose lock is held").Value(own.locks);
  list.Gauge("bramah_lock_waiters", "Number of calls that wait for a lock").Value(own.lock_waiters);
  list.Gauge("bramah_lock_oldest_hold_seconds", "Time for which the oldest hold of a lock has lasted, to within 10 s")
      .Value(Seconds(own.oldest_hold));
  list.Gauge("bramah_lock_delays", "Number of lock-delays in effect after the loss of a holder").Value(own.lock_delays);
  list.Histogram("bramah_failover_duration_seconds",
                 "Time from the old master's last message until the new one serves; reported by the new master", own.failovers);
  list.Counter("bramah_sessions_ended_total", "Sessions ended by this replica as master, not closed by their clients, by reason");
  for (const auto& [reason, count] : own.tally.sessions_ended) {
    list.Value(count, {{"reason", LabelOf(SessionEnd_Name(reason))}});
  }
  list.Gauge("bramah_member_silent_seconds", "Time since a member last responded to the leader; reported only by the leader");
  for (const v1::MemberState& member : status.members()) {
    if (!member.leads()) list.Value(Seconds(member.silent_ns()), {{"member", std::to_string(member.id())}});
  }
  list.Gauge("bramah_member_behind_seconds",
             "Age of the oldest committed entry that a member lacks; reported only by the leader");
  for (const v1::MemberState& member : status.members()) {
    if (!member.leads()) list.Value(Seconds(member.behind_ns()), {{"member", std::to_string(member.id())}});
  }
}

void AddRequests(const ReplicaMetrics& own, MetricList& list) {
  list.Counter("bramah_requests_total", "Client requests received, by kind, including those redirected to another replica");
  for (const auto& [kind, count] : own.tally.requests) list.Value(count, {{"kind", LabelOf(CommandKind_Name(kind))}});
  list.Counter("bramah_answers_total", "Responses sent, by result code");
  for (const auto& [code, count] : own.tally.answers) list.Value(count, {{"code", LabelOf(Code_Name(code))}});
  list.Histogram("bramah_read_duration_seconds", "Time from the arrival of a read until its response", own.reads);
  list.Histogram("bramah_write_duration_seconds", "Time from the arrival of a write or a lock call until its response",
                 own.writes);
  list.Counter("bramah_keepalives_total", "KeepAlives received from clients").Value(own.tally.keepalives);
  list.Counter("bramah_requests_slowed_total", "Requests delayed by the per-principal rate limit")
      .Value(CounterOf(own.status, "requests_slowed"));
  list.Gauge("bramah_write_held_seconds", "Time that the oldest pending write has waited for cache invalidations")
      .Value(Seconds(own.write_held));
}

void AddConnections(const ReplicaMetrics& own, MetricList& list) {
  const v1::StatusReply& status = own.status;
  list.Gauge("bramah_connections", "Open inbound connections from clients and replicas, by encryption")
      .Value(own.connections - own.plaintext_connections, {{"encrypted", "yes"}})
      .Value(own.plaintext_connections, {{"encrypted", "no"}});
  list.Gauge("bramah_clients", "Number of connected clients").Value(CounterOf(status, "clients"));
  list.Counter("bramah_connections_refused_total", "Clients rejected by the total or per-principal connection limit")
      .Value(CounterOf(status, "refused_full"), {{"reason", "full"}})
      .Value(CounterOf(status, "refused_principal"), {{"reason", "principal"}});
  list.Counter("bramah_connections_closed_total",
               "Connections closed because the peer violated a limit or the protocol, by reason");
  for (const char* const reason : {"unread", "silent", "unfinished", "malformed"}) {
    list.Value(CounterOf(status, std::string("closed_") + reason), {{"reason", reason}});
  }
  if (!status.has_tls()) return;
  list.Gauge("bramah_certificate_end_timestamp_seconds", "Earliest expiry in this replica's certificate chain, in Unix time")
      .Value(static_cast<double>(status.tls().end_s()));
  using std::chrono::system_clock;
  const net_real::Validity validity{.begin = system_clock::from_time_t(status.tls().begin_s()),
                                    .end = system_clock::from_time_t(status.tls().end_s())};
  list.Gauge("bramah_certificate_due_timestamp_seconds", "When this replica's certificate chain is due for renewal, in Unix time")
      .Value(static_cast<double>(system_clock::to_time_t(validity.NoticeAt(net_real::kRenewalNotice))));
  list.Gauge("bramah_certificate_files_rejected", "1 if a new certificate file was rejected, or this replica is revoked")
      .Value(uint64_t{!status.tls().problem().empty()});
  list.Gauge("bramah_client_certificate_end_timestamp_seconds",
             "Expiry of each principal's certificate that is in use and due for renewal, in Unix time");
  for (const auto& [principal, end] : own.due_clients) list.Value(static_cast<double>(end), {{"principal", OneLine(principal)}});
}

void AddZooKeeper(const v1::ZooKeeperState& state, MetricList& list) {
  list.Gauge("bramah_zookeeper_znodes", "Number of znodes in the cell").Value(state.znodes());
  list.Gauge("bramah_zookeeper_sessions", "Number of ZooKeeper sessions in the cell").Value(state.sessions());
  list.Gauge("bramah_zookeeper_connections", "Open connections on this replica's ZooKeeper port").Value(state.connections());
  list.Counter("bramah_zookeeper_requests_total", "Requests received on this replica's ZooKeeper port").Value(state.requests());
  list.Gauge("bramah_zookeeper_watches", "Watches of all ZooKeeper clients; 0 except on the master").Value(state.watches());
  list.Counter("bramah_zookeeper_dropped_total",
               "ZooKeeper clients that this replica as master has disconnected; its log gives the reasons")
      .Value(state.dropped());
}

void AddDisk(const ReplicaMetrics& own, const net_real::DiskMetrics& disk, MetricList& list) {
  list.Histogram("bramah_log_fsync_duration_seconds", "Latency of syncing Raft log entries to disk", own.log_syncs);
  list.Gauge("bramah_disk_busy_seconds", "Elapsed time of the Raft log write in flight")
      .Value(Seconds(own.disk_busy));
  list.Gauge("bramah_disk_lacks_room", "1 if writes are waiting for disk space, file descriptors or memory")
      .Value(uint64_t{own.status.lacks_room()});
  list.Gauge("bramah_disk_free_bytes", "Free bytes on the data directory's file system").Value(disk.free_bytes);
  list.Gauge("bramah_disk_size_bytes", "Size of the data directory's file system in bytes").Value(disk.size_bytes);
  list.Gauge("bramah_log_bytes", "Size of the Raft log in bytes").Value(disk.log_bytes);
  list.Gauge("bramah_snapshot_bytes", "Size of the latest snapshot in bytes").Value(disk.snapshot_bytes);
  if (disk.snapshot_bytes > 0) {
    list.Gauge("bramah_snapshot_timestamp_seconds", "Unix time at which the latest snapshot was written")
        .Value(disk.snapshot_seconds);
  }
  list.Counter("bramah_log_lines_dropped_total", "Log lines dropped because standard error was not read fast enough")
      .Value(CounterOf(own.status, "log_lines_dropped"));
}

}  // namespace

std::string MetricsText(const Metrics& metrics) {
  MetricList list({{"cell", OneLine(metrics.cell)}, {"replica", std::to_string(metrics.replica)}});
  list.Gauge("bramah_up", "1 if the replica's thread responds within 1 s; if 0, the other bramah metrics are omitted")
      .Value(uint64_t{metrics.own.has_value()});
  if (metrics.own.has_value()) {
    AddState(*metrics.own, list);
    AddRequests(*metrics.own, list);
    AddConnections(*metrics.own, list);
    if (metrics.own->status.has_zookeeper()) AddZooKeeper(metrics.own->status.zookeeper(), list);
    AddDisk(*metrics.own, metrics.disk, list);
  }
  return list.Text() + ProcessText(metrics.process);
}

std::string WhyNotReady(const std::optional<ReplicaMetrics>& metrics, std::chrono::system_clock::time_point now) {
  if (!metrics.has_value()) return "its thread is not responding: the machine is overloaded, or the process was stopped";
  if (metrics->status.member() == 0) return "it is still loading its data directory, or waits for disk space; see its log";
  if (metrics->status.lacks_room()) return "it is out of disk space, file descriptors or memory; see its log";
  if (metrics->disk_busy > kDiskPatience) {
    return "a write to its disk has been in flight for " + FormatDuration(metrics->disk_busy / kSecond * kSecond);
  }
  if (const auto standing = DescribeStanding(metrics->status)) return "it " + standing->problem.Line();
  if (metrics->status.has_tls() && metrics->status.tls().end_s() < std::chrono::system_clock::to_time_t(now)) {
    return "its certificate, or a CA in its chain, has expired, so clients reject it; renew it";
  }
  if (!metrics->has_master) return "it knows no master: a majority of the replicas must be running and able to reach each other";
  if (metrics->listed == net_real::ListedCell::kUnknown) return "it has not yet asked its --members to which cell they belong";
  if (metrics->listed == net_real::ListedCell::kOther) {
    return "most of its --members belong to another cell; correct that list, or back up this replica's cell and replace it";
  }
  if (metrics->receives_snapshot) return "it is receiving a snapshot from the master; wait until it has caught up";
  if (metrics->status.phase() == "serving") return "";
  if (const auto lag = DescribeLag(metrics->status)) return "it " + lag->problem.Line();
  if (const Duration wait = metrics->status.opens_ns(); wait > 0 && metrics->status.awaited_count() == 0) {
    return "its cell was restored, and opens in " + FormatDuration((wait / kSecond + 1) * kSecond);
  }
  return "";
}

}  // namespace bramah::cli
