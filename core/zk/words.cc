#include "core/zk/words.h"

#include <algorithm>
#include <iterator>

#include "absl/strings/str_cat.h"
#include "core/base/check.h"
#include "core/zk/gateway.h"
#include "core/zk/watches.h"

namespace bramah::zk {
namespace {

constexpr std::string_view kWords[] = {"conf", "cons", "envi", "isro", "mntr", "ruok", "srvr", "stat", "wchs"};
constexpr size_t kClientsListedMax = 10'000;

// Clients choose features by the number in front. Tools expect only letters, digits, dots and hyphens there, and then a date.
std::string VersionOf(const Options& options) {
  std::string version = options.version;
  std::ranges::replace(version, '+', '-');
  return absl::StrCat("3.8.0-bramah-", version, ", built on ", options.built_on);
}

// To a microsecond.
std::string AverageMilliseconds(const Traffic& traffic) {
  const Duration average = traffic.answered == 0 ? 0 : traffic.latency_sum / static_cast<Duration>(traffic.answered);
  return absl::StrCat(average / kMillisecond, ".", absl::Dec(average % kMillisecond / kMicrosecond, absl::kZeroPad3));
}

std::string ListOfClients(const Gateway& gateway) {
  std::string text;
  size_t listed = 0;
  for (const auto& [conn, client] : gateway.clients()) {
    if (++listed > kClientsListedMax) break;
    absl::StrAppend(&text, " /", client.origin.address, "[1](queued=", client.meter.outstanding(),
                    ",recved=", client.meter.traffic().received, ",sent=", client.meter.traffic().sent, ")\n");
  }
  return text + "\n";
}

// What srvr, stat and mntr share.
struct Figures {
  Figures(const Replica& replica, const Gateway& gateway)
      : traffic(gateway.traffic()),
        store(replica.store() == nullptr ? fresh : *replica.store()),
        mode(replica.leads() ? "leader" : "follower"),
        connections(gateway.clients().size()) {
    for (const auto& [conn, client] : gateway.clients()) outstanding += client.meter.outstanding();
  }

  const Store fresh;
  const Traffic& traffic;
  const Store& store;
  const char* mode;
  size_t connections;
  uint64_t outstanding = 0;
};

std::string Summary(const Figures& figures, Position zxid) {
  const Traffic& traffic = figures.traffic;
  return absl::StrCat("Latency min/avg/max: ", traffic.latency_min / kMillisecond, "/", AverageMilliseconds(traffic), "/",
                      traffic.latency_max / kMillisecond, "\nReceived: ", traffic.received, "\nSent: ", traffic.sent,
                      "\nConnections: ", figures.connections, "\nOutstanding: ", figures.outstanding, "\nZxid: 0x",
                      absl::Hex(zxid.value()), "\nMode: ", figures.mode, "\nNode count: ", figures.store.tree().nodes().size(),
                      "\n");
}

std::string Monitor(const Options& options, const Replica& replica, const Figures& figures, const Watches& watches) {
  std::string text;
  const auto add = [&text](const char* name, const auto& value) { absl::StrAppend(&text, "zk_", name, "\t", value, "\n"); };
  add("version", VersionOf(options));
  add("server_state", figures.mode);
  add("avg_latency", AverageMilliseconds(figures.traffic));
  add("max_latency", figures.traffic.latency_max / kMillisecond);
  add("min_latency", figures.traffic.latency_min / kMillisecond);
  add("packets_received", figures.traffic.received);
  add("packets_sent", figures.traffic.sent);
  add("num_alive_connections", figures.connections);
  add("outstanding_requests", figures.outstanding);
  add("znode_count", figures.store.tree().nodes().size());
  add("watch_count", watches.size());
  add("ephemerals_count", figures.store.ephemeral_count());
  add("approximate_data_size", figures.store.tree().bytes());
  add("global_sessions", figures.store.sessions().size());
  add("open_file_descriptor_count", figures.connections);
  add("max_file_descriptor_count", options.connections_max);
  if (!replica.leads()) return text;
  add("followers", replica.followers().heard);
  add("learners", replica.followers().heard);
  add("synced_followers", replica.followers().synced);
  add("pending_syncs", 0);
  return text;
}

}  // namespace

bool IsWord(std::string_view bytes) { return std::find(std::begin(kWords), std::end(kWords), bytes) != std::end(kWords); }

std::string AnswerWord(std::string_view word, const Options& options, const Replica& replica, const Gateway& gateway,
                       const Watches& watches) {
  BRAMAH_CHECK(IsWord(word));
  const Route route = replica.route();
  const bool serves = route.master && !route.cut_off && (!route.here || replica.serves());
  if (word == "ruok") return "imok";
  if (word == "isro") return serves ? "rw" : "null";
  if (word == "envi") {
    return absl::StrCat("Environment:\nzookeeper.version=", VersionOf(options), "\njava.version=0.0.0\nos.name=Linux\n");
  }
  if (word == "conf") {
    const int64_t least = options.timeout_min / kMillisecond;
    return absl::StrCat("clientPort=", options.port, "\ndataDir=", options.directory, "\ntickTime=", least / 2,
                        "\nmaxClientCnxns=", options.connections_max, "\nminSessionTimeout=", least,
                        "\nmaxSessionTimeout=", options.timeout_max / kMillisecond, "\nserverId=", replica.id().value(), "\n");
  }
  if (!serves) return "This ZooKeeper instance is not currently serving requests\n";  // tools look for these words
  if (word == "cons") return ListOfClients(gateway);
  if (word == "wchs") {
    return absl::StrCat(watches.connections(), " connections watching ", watches.paths(),
                        " paths\nTotal watches:", watches.size(), "\n");
  }
  const Figures figures(replica, gateway);
  if (word == "mntr") return Monitor(options, replica, figures, watches);
  return absl::StrCat("Zookeeper version: ", VersionOf(options), "\n",
                      word == "stat" ? "Clients:\n" + ListOfClients(gateway) : "", Summary(figures, replica.applied()));
}

}  // namespace bramah::zk
