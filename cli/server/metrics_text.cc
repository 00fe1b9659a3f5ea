#include "cli/server/metrics_text.h"

#include <string_view>
#include <utility>
#include <vector>

#include "absl/strings/ascii.h"
#include "absl/strings/strip.h"
#include "bramah/internal/command_line/text.h"
#include "prometheus/text_serializer.h"

namespace bramah::cli {
namespace {

using net_real::ReplicaMetrics;
using prometheus::MetricType;

constexpr Duration kDiskPatience = 5 * kSecond;

using Labels = std::vector<prometheus::ClientMetric::Label>;

// Metrics in the order in which they are told.
class MetricList {
 public:
  explicit MetricList(Labels common) : common_(std::move(common)) {}

  // Each begins a metric; Value adds to the latest.
  MetricList& Gauge(std::string name, std::string help) { return Begin(std::move(name), std::move(help), MetricType::Gauge); }
  MetricList& Counter(std::string name, std::string help) { return Begin(std::move(name), std::move(help), MetricType::Counter); }
  void Histogram(std::string name, std::string help, prometheus::ClientMetric::Histogram histogram) {
    Begin(std::move(name), std::move(help), MetricType::Histogram);
    Add({}).histogram = std::move(histogram);
  }
  MetricList& Value(double value, Labels labels = {}) {
    prometheus::ClientMetric& metric = Add(std::move(labels));
    metric.gauge.value = metric.counter.value = value;
    return *this;
  }
  MetricList& Value(uint64_t value, Labels labels = {}) { return Value(static_cast<double>(value), std::move(labels)); }

  std::string Text() const { return prometheus::TextSerializer().Serialize(families_); }

 private:
  MetricList& Begin(std::string name, std::string help, MetricType type) {
    families_.push_back({std::move(name), std::move(help), type, {}});
    return *this;
  }
  prometheus::ClientMetric& Add(Labels labels) {
    prometheus::ClientMetric& metric = families_.back().metric.emplace_back();
    metric.label = common_;
    metric.label.insert(metric.label.end(), labels.begin(), labels.end());
    return metric;
  }

  const Labels common_;
  std::vector<prometheus::MetricFamily> families_;
};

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
  list.Gauge("bramah_has_master", "1 if it knows who leads the cell, or leads it and a majority follows")
      .Value(uint64_t{own.has_master});
  list.Gauge("bramah_is_master", "1 if it is the master and serves clients").Value(uint64_t{own.is_master});
  list.Gauge("bramah_term", "Raft's term").Value(status.term());
  list.Gauge("bramah_commit_index", "Latest entry of the log that it knows to be committed").Value(status.commit_index());
  list.Gauge("bramah_applied_index", "Latest entry that it has applied").Value(status.applied_index());
  list.Gauge("bramah_nodes", "Files and directories of the cell").Value(status.nodes());
  list.Gauge("bramah_sessions", "Sessions of the cell").Value(status.sessions());
  list.Gauge("bramah_locks_held", "Files and directories whose lock is held").Value(own.locks);
  list.Gauge("bramah_lock_delays", "Locks that nobody gets yet because their holders were lost").Value(own.lock_delays);
  list.Histogram("bramah_failover_duration_seconds",
                 "From the last word of the former master until this one served, counted where that is", own.failovers);
  list.Counter("bramah_sessions_ended_total", "Sessions that it ended as master although clients had not closed them, by reason");
  for (const auto& [reason, count] : own.tally.sessions_ended) {
    list.Value(count, {{"reason", LabelOf(SessionEnd_Name(reason))}});
  }
  list.Gauge("bramah_member_silent_seconds", "For how long a member has not answered the leader, who alone tells this");
  for (const v1::MemberState& member : status.members()) {
    if (!member.leads()) list.Value(Seconds(member.silent_ns()), {{"member", std::to_string(member.id())}});
  }
}

void AddRequests(const ReplicaMetrics& own, MetricList& list) {
  list.Counter("bramah_requests_total", "Requests of clients, by kind; also those that another replica had to answer");
  for (const auto& [kind, count] : own.tally.requests) list.Value(count, {{"kind", LabelOf(CommandKind_Name(kind))}});
  list.Counter("bramah_answers_total", "Answers to requests, by code");
  for (const auto& [code, count] : own.tally.answers) list.Value(count, {{"code", LabelOf(Code_Name(code))}});
  list.Counter("bramah_keepalives_total", "KeepAlives of clients").Value(own.tally.keepalives);
  list.Counter("bramah_requests_slowed_total", "Requests that waited because their principal makes too many")
      .Value(CounterOf(own.status, "requests_slowed"));
  list.Gauge("bramah_write_held_seconds", "For how long the oldest write has waited for clients to drop what it changes")
      .Value(Seconds(own.write_held));
}

void AddConnections(const ReplicaMetrics& own, MetricList& list) {
  const v1::StatusReply& status = own.status;
  list.Gauge("bramah_connections", "Connections that clients and replicas have made to it, by whether they are encrypted")
      .Value(own.connections - own.plaintext_connections, {{"encrypted", "yes"}})
      .Value(own.plaintext_connections, {{"encrypted", "no"}});
  list.Gauge("bramah_clients", "Clients that are connected to it").Value(CounterOf(status, "clients"));
  list.Counter("bramah_connections_refused_total", "Clients that it had no room for, in all or for their principal")
      .Value(CounterOf(status, "refused_full"), {{"reason", "full"}})
      .Value(CounterOf(status, "refused_principal"), {{"reason", "principal"}});
  list.Counter("bramah_connections_closed_total", "Connections that it closed because the other side did not behave");
  for (const char* const reason : {"unread", "silent", "unfinished", "malformed"}) {
    list.Value(CounterOf(status, std::string("closed_") + reason), {{"reason", reason}});
  }
  if (!status.has_tls()) return;
  list.Gauge("bramah_certificate_end_timestamp_seconds", "When its certificate ends")
      .Value(static_cast<double>(status.tls().end_s()));
}

void AddDisk(const ReplicaMetrics& own, const net_real::DiskMetrics& disk, MetricList& list) {
  list.Histogram("bramah_log_fsync_duration_seconds", "How long the disk took to make entries of the log durable", own.log_syncs);
  list.Gauge("bramah_disk_busy_seconds", "For how long the disk has been at the present write to the log")
      .Value(Seconds(own.disk_busy));
  list.Gauge("bramah_disk_lacks_room", "1 if writes wait for space on the disk, descriptors or memory")
      .Value(uint64_t{own.status.lacks_room()});
  list.Gauge("bramah_disk_free_bytes", "What is free on the disk of its directory").Value(disk.free_bytes);
  list.Gauge("bramah_disk_size_bytes", "How large that disk is").Value(disk.size_bytes);
  list.Gauge("bramah_log_bytes", "Size of its log").Value(disk.log_bytes);
  list.Gauge("bramah_snapshot_bytes", "Size of its latest snapshot").Value(disk.snapshot_bytes);
  if (disk.snapshot_bytes > 0) {
    list.Gauge("bramah_snapshot_timestamp_seconds", "When its latest snapshot was written").Value(disk.snapshot_seconds);
  }
  list.Counter("bramah_log_lines_dropped_total", "Lines for its operators that were lost because nobody read")
      .Value(CounterOf(own.status, "log_lines_dropped"));
}

std::string ProcessText(const net_real::ProcessMetrics& process) {
  MetricList list({});
  list.Counter("process_cpu_seconds_total", "Processor time that it has used").Value(process.cpu_seconds);
  list.Gauge("process_start_time_seconds", "When it started").Value(process.start_seconds);
  list.Gauge("process_resident_memory_bytes", "Memory that it has in use").Value(process.resident_bytes);
  list.Gauge("process_virtual_memory_bytes", "Addresses that it has taken").Value(process.virtual_bytes);
  list.Gauge("process_open_fds", "Descriptors that it has open").Value(process.open_files);
  list.Gauge("process_max_fds", "Descriptors that it may have open").Value(process.open_files_max);
  return list.Text();
}

}  // namespace

std::string MetricsText(const Metrics& metrics) {
  MetricList list({{"cell", OneLine(metrics.cell)}, {"replica", std::to_string(metrics.replica)}});
  list.Gauge("bramah_up", "1 if its thread answers within a second; if not, the process is all that is told of")
      .Value(uint64_t{metrics.own.has_value()});
  if (metrics.own.has_value()) {
    AddState(*metrics.own, list);
    AddRequests(*metrics.own, list);
    AddConnections(*metrics.own, list);
    AddDisk(*metrics.own, metrics.disk, list);
  }
  return list.Text() + ProcessText(metrics.process);
}

std::string WhyNotReady(const std::optional<ReplicaMetrics>& metrics) {
  if (!metrics.has_value()) return "its thread does not answer: the machine is overloaded, or the process was stopped";
  if (metrics->status.member() == 0) return "it still reads what is in its directory";
  if (metrics->status.lacks_room()) return "space on the disk, descriptors or memory are lacking; see its log";
  if (metrics->disk_busy > kDiskPatience) {
    return "its disk has been at one write for " + FormatDuration(metrics->disk_busy / kSecond * kSecond);
  }
  if (!metrics->has_master) return "it knows no master: a majority of the cell has to run and to reach each other";
  return "";
}

}  // namespace bramah::cli
