// MetricList: a page of metrics in Prometheus' text format, in the order in which they are added.
#ifndef BRAMAH_CLI_DAEMON_METRIC_LIST_H_
#define BRAMAH_CLI_DAEMON_METRIC_LIST_H_

#include <string>
#include <utility>
#include <vector>

#include "net_real/metrics/machine_metrics.h"
#include "prometheus/text_serializer.h"

namespace bramah::cli {

class MetricList {
 public:
  using Labels = std::vector<prometheus::ClientMetric::Label>;
  using MetricType = prometheus::MetricType;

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

// The standard metrics of a process.
inline std::string ProcessText(const net_real::ProcessMetrics& process) {
  MetricList list({});
  list.Counter("process_cpu_seconds_total", "Total CPU time in seconds").Value(process.cpu_seconds);
  list.Gauge("process_start_time_seconds", "Start of the process, in Unix time").Value(process.start_seconds);
  list.Gauge("process_resident_memory_bytes", "Resident memory size in bytes").Value(process.resident_bytes);
  list.Gauge("process_virtual_memory_bytes", "Virtual memory size in bytes").Value(process.virtual_bytes);
  list.Gauge("process_open_fds", "Number of open file descriptors").Value(process.open_files);
  list.Gauge("process_max_fds", "Maximum number of open file descriptors").Value(process.open_files_max);
  return list.Text();
}

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_DAEMON_METRIC_LIST_H_
