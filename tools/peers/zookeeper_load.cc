// Load for ZooKeeper and for the ZooKeeper port of a cell, by its C library. That answers on a thread of each session.
#include <algorithm>
#include <asio.hpp>
#include <chrono>
#include <csignal>
#include <fstream>
#include <memory>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "tools/peers/load.h"
#define THREADED  // as the library is that we link
#include <zookeeper/zookeeper.h>

namespace peers {
namespace {

constexpr std::chrono::seconds kPatience(30);  // also with servers that have just been started
constexpr int kSessionTimeoutMs = 30'000;
constexpr int kAnyVersion = -1;

void Check(int code, const std::string& what) {
  if (code != ZOK) Fail(what + ": " + zerror(code));
}

std::string FindLeader(const std::vector<std::string>& endpoints) {
  const Clock::time_point deadline = Clock::now() + kPatience;
  while (Clock::now() < deadline) {
    for (const std::string& endpoint : endpoints) {
      const size_t colon = endpoint.rfind(':');
      asio::ip::tcp::iostream server(endpoint.substr(0, colon), endpoint.substr(colon + 1));
      server << "srvr" << std::flush;
      for (std::string line; std::getline(server, line);)
        if (line == "Mode: leader") return endpoint;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  Fail("no endpoint led within " + std::to_string(kPatience.count()) + " s");
}

zhandle_t* OpenSession(const std::string& endpoint, int timeout_ms = kSessionTimeoutMs) {
  zhandle_t* const session = zookeeper_init(endpoint.c_str(), nullptr, timeout_ms, nullptr, nullptr, 0);
  // By default the library calls getaddrinfo several times for each request, which costs more than the servers' work.
  Check(zoo_set_servers_resolution_delay(session, -1), "stop resolving");
  const Clock::time_point deadline = Clock::now() + kPatience;
  while (zoo_state(session) != ZOO_CONNECTED_STATE) {
    if (Clock::now() > deadline) Fail("no session at " + endpoint);
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return session;
}

void Create(zhandle_t* session, const std::string& path) {
  const int code = zoo_create(session, path.c_str(), nullptr, -1, &ZOO_OPEN_ACL_UNSAFE, ZOO_PERSISTENT, nullptr, 0);
  if (code != ZNODEEXISTS) Check(code, "create " + path);
}

// Creates `parent` and so many children with contents, in one multi.
void CreateFamily(zhandle_t* session, const std::string& parent, size_t children) {
  std::vector<std::string> paths = {parent};
  for (size_t i = 0; i < children; ++i) paths.push_back(parent + "/node-" + std::to_string(i));
  std::vector<zoo_op_t> operations(paths.size());
  for (size_t i = 0; i < paths.size(); ++i) {
    zoo_create_op_init(&operations[i], paths[i].c_str(), kContents.data(), static_cast<int>(kContents.size()),
                       &ZOO_OPEN_ACL_UNSAFE, ZOO_PERSISTENT, nullptr, 0);
  }
  std::vector<zoo_op_result_t> results(paths.size());
  Check(zoo_multi(session, static_cast<int>(paths.size()), operations.data(), results.data()), "create " + parent);
}

size_t ResidentBytes(int process) {
  std::ifstream status("/proc/" + std::to_string(process) + "/status");
  for (std::string line; std::getline(status, line);)
    if (line.starts_with("VmRSS:")) return std::stoul(line.substr(line.find(':') + 1)) * 1024;
  Fail("server process " + std::to_string(process) + " has ended");
}

// What an answer has to find again.
struct Lane {
  Lanes* lanes;
  size_t number;
  zhandle_t* session;

  static const Lane& Of(const void* data) { return *static_cast<const Lane*>(data); }
  void End() const { lanes->End(number); }
};

// Takes part in the recipe for locks of ZooKeeper's documentation: who made the oldest node holds the lock, and each of the
// others watches the one before its own.
class Waiter {
 public:
  Waiter(zhandle_t* session, Lanes* lanes, size_t lane) : session_(session), lanes_(lanes), lane_(lane) {}

  void Acquire() {
    const auto created = [](int code, const char* path, const void* data) {
      Check(code, "create a lock's node");
      Of(data)->node_ = path;
      Of(data)->Look();
    };
    Check(zoo_acreate(session_, "/lock/", nullptr, -1, &ZOO_OPEN_ACL_UNSAFE, ZOO_EPHEMERAL_SEQUENTIAL, created, this), "create");
  }

 private:
  static Waiter* Of(const void* data) { return static_cast<Waiter*>(const_cast<void*>(data)); }

  void Look() {
    const auto listed = [](int code, const String_vector* names, const void* data) {
      Check(code, "list a lock's nodes");
      Of(data)->Judge(*names);
    };
    Check(zoo_aget_children(session_, "/lock", 0, listed, this), "list");
  }

  void Judge(const String_vector& names) {
    std::string before;  // the name next to ours, or none
    for (const char* const name : std::vector<const char*>(names.data, names.data + names.count)) {
      const std::string node = std::string("/lock/") + name;
      if (node < node_) before = std::max(before, node);
    }
    before.empty() ? Release() : Await(before);
  }

  void Await(const std::string& node) {
    const auto changed = [](zhandle_t*, int event, int, const char*, void* data) {
      if (event == ZOO_DELETED_EVENT) Of(data)->Look();
    };
    const auto found = [](int code, const Stat*, const void* data) {
      if (code == ZNONODE) return Of(data)->Look();  // it went in between
      Check(code, "watch a lock's node");
    };
    Check(zoo_awexists(session_, node.c_str(), changed, this, found, this), "watch");
  }

  void Release() {
    const auto deleted = [](int code, const void* data) {
      Check(code, "delete a lock's node");
      Of(data)->lanes_->End(Of(data)->lane_);
    };
    Check(zoo_adelete(session_, node_.c_str(), kAnyVersion, deleted, this), "delete");
  }

  zhandle_t* const session_;
  Lanes* const lanes_;
  const size_t lane_;
  std::string node_;
};

class Load {
 public:
  explicit Load(const Options& options) : options_(options), leader_(FindLeader(options.endpoints)) {
    for (size_t i = 0; i < options.connections(); ++i) sessions_.push_back(OpenSession(leader_));
    for (size_t i = 0; i < options.in_flight; ++i) members_.push_back({&lanes_, i, sessions_[i % sessions_.size()]});
  }

  void Puts() {
    MeasureCalls([this](size_t lane, size_t number) { Put(lane, number); });
  }

  void Reads() {
    MeasureCalls([this](size_t lane, size_t number) { Read(lane, number); });
  }

  void HandOvers() {
    Create(sessions_[0], "/lock");
    std::vector<Waiter> waiters;
    for (size_t i = 0; i < options_.in_flight; ++i) waiters.emplace_back(members_[i].session, &lanes_, i);
    lanes_.Measure(waiters.size(), options_.duration, [&](size_t lane, size_t) { waiters[lane].Acquire(); });
    Finish();
  }

  // A watch tells once, so that each put needs a new one; its time does not count.
  void Events() {
    Create(sessions_[0], "/watched");
    lanes_.Measure(1, options_.duration, [this](size_t, size_t) {
      const auto changed = [](zhandle_t*, int event, int, const char*, void* data) {
        if (event == ZOO_CHANGED_EVENT) Lane::Of(data).End();
      };
      const auto watched = [](int code, const char*, int, const Stat*, const void* data) {
        Check(code, "watch");
        Lane::Of(data).lanes->BeginNow(0);
        Set(Lane::Of(data), "/watched", [](int set, const Stat*, const void*) { Check(set, "set"); });
      };
      Check(zoo_awget(sessions_[1], "/watched", changed, &members_[0], watched, &members_[0]), "watch");
    });
    Finish();
  }

  // The workloads that the floor does not have.
  void Other() {
    if (options_.workload == "plain-reads") return PlainReads();
    if (options_.workload == "mixed" || options_.workload == "fleet")
      return MeasureCalls([this](size_t lane, size_t i) { i % kCallsPerPut == 0 ? Put(lane, i) : Read(lane, i); });
    if (options_.workload == "blocking-reads") return BlockingReads();
    if (options_.workload == "sessions") return Sessions();
    if (options_.servers.size() != options_.endpoints.size()) Fail(options_.workload + " needs the process id of each server");
    if (options_.workload == "downtime") return Downtime();
    if (options_.workload == "memory") return Memory();
    Fail("there is no workload " + options_.workload);
  }

 private:
  void MeasureCalls(const Lanes::Begin& begin) {
    CreateFiles();
    lanes_.Measure(options_.in_flight, options_.duration, begin);
    Finish();
  }

  void Put(size_t lane, size_t number) {
    const auto written = [](int code, const Stat*, const void* data) {
      Check(code, "set");
      Lane::Of(data).End();
    };
    Set(members_[lane], Path(number), written);
  }

  // A server reads from its own copy, so this goes before a linearizable read. Requests of a session are answered in order.
  void Sync(size_t lane) {
    const auto synced = [](int code, const char*, const void*) { Check(code, "sync"); };
    Check(zoo_async(members_[lane].session, "/", synced, nullptr), "sync");
  }

  void Read(size_t lane, size_t number) {
    const auto read = [](int code, const char*, int, const Stat*, const void* data) {
      Check(code, "get");
      Lane::Of(data).End();
    };
    Sync(lane);
    Check(zoo_aget(members_[lane].session, Path(number).c_str(), 0, read, &members_[lane]), "get");
  }

  void BlockingReads() {
    CreateFiles();
    lanes_.Measure(1, options_.duration, [](size_t, size_t) {});
    std::string contents = kContents;
    for (size_t number = 0; !lanes_.done(); lanes_.End(0)) {
      int length = static_cast<int>(contents.size());
      Sync(0);
      Check(zoo_get(sessions_[0], Path(number++).c_str(), 0, contents.data(), &length, nullptr), "get");
    }
    Finish();
  }

  void Sessions() {
    std::vector<zhandle_t*> fleet;
    while (fleet.size() < options_.in_flight) fleet.push_back(OpenSession(Hosts(), kSessionLease / std::chrono::milliseconds(1)));
    KillLeader();
    std::this_thread::sleep_for(kSessionsWatched);
    const auto is_lost = [](zhandle_t* session) { return zoo_state(session) != ZOO_CONNECTED_STATE; };
    std::printf("{\"errors\": %td}\n", std::count_if(fleet.begin(), fleet.end(), is_lost));
  }

  std::string Hosts() const {
    std::string hosts;
    for (const std::string& endpoint : options_.endpoints) hosts += (hosts.empty() ? "" : ",") + endpoint;
    return hosts;
  }

  void KillLeader() {
    zoo_set_debug_level(static_cast<ZooLogLevel>(0));  // lost connections are expected
    for (zhandle_t* const idle : sessions_) zookeeper_close(idle);
    options_.Kill(leader_);
  }

  // Without `sync`, and with the sessions spread over all servers.
  void PlainReads() {
    CreateFiles();
    for (size_t i = 0; i < kConnections; ++i) sessions_[i] = OpenSession(options_.endpoints[i % options_.endpoints.size()]);
    for (Lane& lane : members_) lane.session = sessions_[lane.number % kConnections];
    lanes_.Measure(options_.in_flight, options_.duration, [this](size_t lane, size_t number) {
      const auto read = [](int code, const char*, int, const Stat*, const void* data) {
        Check(code, "get");
        Lane::Of(data).End();
      };
      Check(zoo_aget(members_[lane].session, Path(number).c_str(), 0, read, &members_[lane]), "get");
    });
    Finish();
  }

  // From SIGKILL of the leader to the first write that succeeds, of a client that knows all servers.
  void Downtime() {
    zhandle_t* const session = OpenSession(Hosts());
    Create(session, "/downtime");
    KillLeader();
    const Clock::time_point killed = Clock::now();
    while (zoo_set(session, "/downtime", "", 0, kAnyVersion) != ZOK) {
      if (Clock::now() > killed + kPatience) Fail("no write succeeded after the leader was killed");
      std::this_thread::sleep_for(std::chrono::milliseconds(1));
    }
    std::printf("{\"p50_ns\": %lld}\n", static_cast<long long>(std::chrono::nanoseconds(Clock::now() - killed).count()));
  }

  // Of the largest server, with 1,000 nodes that have 999 children each, once the servers have had the duration to settle.
  void Memory() {
    for (size_t i = 0; i < 1'000; ++i) CreateFamily(sessions_[0], "/family-" + std::to_string(i), 999);
    std::this_thread::sleep_for(options_.duration);
    size_t largest = 0;
    for (const int server : options_.servers) largest = std::max(largest, ResidentBytes(server));
    std::printf("{\"resident_bytes\": %zu}\n", largest);
  }

  static std::string Path(size_t number) { return "/file-" + std::to_string(number % kKeys); }

  static void Set(const Lane& lane, const std::string& path, stat_completion_t written) {
    const int length = static_cast<int>(kContents.size());
    Check(zoo_aset(lane.session, path.c_str(), kContents.data(), length, kAnyVersion, written, &lane), "set");
  }

  void CreateFiles() {
    const auto created = [](int code, const char*, const void* data) {
      if (code != ZNODEEXISTS) Check(code, "create");
      Lane::Of(data).End();
    };
    lanes_.Prepare(options_.in_flight, kKeys, [&](size_t lane, size_t number) {
      const int length = static_cast<int>(kContents.size());
      Check(zoo_acreate(members_[lane].session, Path(number).c_str(), kContents.data(), length, &ZOO_OPEN_ACL_UNSAFE,
                        ZOO_PERSISTENT, created, &members_[lane]),
            "create");
    });
    lanes_.Wait();
  }

  void Finish() {
    lanes_.Wait();
    lanes_.Print();
  }

  const Options& options_;
  const std::string leader_;
  std::vector<zhandle_t*> sessions_;
  std::vector<Lane> members_;
  Lanes lanes_;
};

}  // namespace
}  // namespace peers

int main(int argc, char** argv) {
  zoo_set_debug_level(ZOO_LOG_LEVEL_ERROR);
  peers::RunLoad<peers::Load>(argc, argv);
}
