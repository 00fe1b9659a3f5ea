// A hundredth of the cell that the paper describes, with each of the client's caches switched off [Chubby §2.7, §4.1].
#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "core/base/keyed.h"
#include "papers/experiments/experiments.h"
#include "papers/harness/cell.h"

namespace bramah::papers {
namespace {

// The paper's cell has 22,000 clients, which cache 230,000 entries of 24,000 files, and 32,000 absent names. Of its 1,500
// requests per second, 1 % create a session, 680 ppm write and 31 ppm acquire a lock.
constexpr int kScale = 100;
constexpr int kResidents = 22'000 / kScale;
constexpr uint64_t kFiles = 24'000 / kScale;
constexpr Duration kJobEvery = kScale * kSecond / 15;
constexpr Duration kWriteEvery = kScale * kSecond * 100 / 102;
constexpr uint64_t kWritesPerLock = 680 / 31;

struct Share {
  const char* message;
  const char* name;
  double percent;
};
constexpr std::array<Share, 7> kMix = {{{"KeepAlive", "KeepAlive", 93},
                                        {"GET_STAT", "GetStat", 2},
                                        {"OPEN", "Open", 1},
                                        {"CreateSession", "CreateSession", 1},
                                        {"GET_CONTENTS", "GetContents", 0.4},
                                        {"SET_CONTENTS", "SetContents", 0.068},
                                        {"ACQUIRE", "Acquire", 0.0031}}};

class Workload : public Experiment {
 public:
  void Declare(Parameters& parameters) override {
    parameters.AddTrials(60, 5, "Simulated minutes per setting");
    cell_.Declare(parameters);
    parameters.Add("--lookup-every", lookup_every_, kSecond, 600 * kSecond, "Mean time between two look-ups of a client");
  }

  Figure Run(const Parameters& parameters) const override {
    Panel mix{.title = "Mix of requests", .kind = Panel::Kind::kBars, .y_label = "share of requests (%)", .log_y = true};
    Panel load{.title = "Load, scaled to 22,000 clients", .kind = Panel::Kind::kBars, .y_label = "messages per second"};
    Panel hits{.title = "Cache hit rate", .kind = Panel::Kind::kBars, .y_label = "calls answered from the cache (%)"};
    std::map<Setting, double> totals;
    for (const auto& [setting, name] : kSettings) {
      const Traffic traffic = Measure(parameters, setting);
      double total = 0;
      for (const Share& share : kMix) total += traffic.Of(share.message);
      const double scale = kScale / (60.0 * parameters.trials());
      load.points.push_back({.series = "requests of the mix", .category = name, .simulated = total * scale});
      if (setting == kAllCaches) load.points.back().published = Fitted({1'500, Source::kText});
      load.points.push_back({.series = "pings", .category = name, .simulated = traffic.Of("Ping") * scale});
      load.points.push_back({.series = "both", .category = name, .simulated = (total + traffic.Of("Ping")) * scale});
      totals[setting] = total;
      const double misses = traffic.Of("OPEN") + traffic.Of("GET_STAT") + traffic.Of("GET_CONTENTS");
      hits.points.push_back(
          {.series = "Open, GetStat, GetContents", .category = name, .simulated = 100 - 100 * misses / traffic.calls});
      if (setting != kAllCaches && setting != kCacheLeases) continue;
      for (const Share& share : kMix) {
        mix.points.push_back({.series = name, .category = share.name, .simulated = 100 * traffic.Of(share.message) / total});
        // The programs and the target rate of KeepAlives are taken from this table.
        if (setting == kAllCaches) mix.points.back().published = Fitted({share.percent, Source::kText});
      }
    }
    Figure figure{"Chubby, section 4.1: the workload of a cell, and what its caches save", {mix, load, hits}};
    if (!parameters.as_published()) return figure;
    for (const Setting setting : {kNoContents, kNoMetadata, kNoAbsence, kNoHandles}) {
      figure.claims.push_back(
          {absl::StrCat(kSettings[setting].second, " causes more requests"), totals[setting] > 1.05 * totals[kAllCaches]});
    }
    return figure;
  }

 private:
  // All but kCacheLeases cache for as long as the session lasts, as Chubby does.
  enum Setting { kAllCaches, kNoContents, kNoMetadata, kNoAbsence, kNoHandles, kNoCache, kCacheLeases };
  static constexpr std::array<std::pair<Setting, const char*>, 7> kSettings = {{{kAllCaches, "all caches"},
                                                                                {kNoContents, "no contents"},
                                                                                {kNoMetadata, "no metadata"},
                                                                                {kNoAbsence, "no absence"},
                                                                                {kNoHandles, "no handles"},
                                                                                {kNoCache, "no cache"},
                                                                                {kCacheLeases, "all, with cache leases"}}};
  struct Traffic {
    std::map<std::string, uint64_t> messages;
    double calls = 0;  // of Open, GetStat and GetContents
    double Of(const char* name) const { return messages.contains(name) ? static_cast<double>(messages.at(name)) : 0; }
  };
  struct Random {
    uint64_t state;
    uint64_t Next(uint64_t bound) { return Below(state = Scramble(state), bound); }
    Duration Around(Duration mean) { return static_cast<Duration>(Next(static_cast<uint64_t>(2 * mean))); }
    std::string File() { return absl::StrCat("/f", Next(kFiles)); }
  };

  static Task CreateAndWrite(Client& client, Random random, bool& created) {
    co_await client.Call(v1::OPEN_SESSION);
    std::vector<uint64_t> handles;
    while (handles.size() < kFiles) {
      const std::string contents(random.Next(10) == 0 ? 5'000 : 500, 'x');
      const v1::Outcome file =
          co_await client.Open(absl::StrCat("/f", handles.size()), v1::OPEN_WRITE | v1::OPEN_MAY_CREATE, contents);
      handles.push_back(file.handle());
    }
    created = true;
    const std::string contents(500, 'y');
    for (uint64_t writes = 1;; ++writes) {
      co_await client.Sleep(kWriteEvery);
      const uint64_t handle = handles[random.Next(kFiles)];
      co_await client.Call(v1::SET_CONTENTS, handle, contents);
      if (writes % kWritesPerLock != 0) continue;
      co_await client.Acquire(handle);
      co_await client.Call(v1::RELEASE, handle);
    }
  }

  // Short programs, each with a new session and so with an empty cache.
  static Task RunJobs(Client& client, Random random, Traffic& traffic) {
    for (;; traffic.calls += 2) {
      co_await client.Sleep(random.Around(kJobEvery));
      co_await client.Call(v1::OPEN_SESSION);
      const v1::Outcome file = co_await client.Open(random.File());
      co_await client.Call(v1::GET_STAT, file.handle());
      co_await client.Call(v1::END_SESSION);
    }
  }

  // A long-lived client looks up each of its names once, and then one of them from time to time.
  static Task LookUp(Client& client, Random random, Duration every, Traffic& traffic) {
    std::vector<std::string> names(10 + random.Next(2));
    for (std::string& name : names) name = random.File();
    for (uint64_t absent = 1 + random.Next(2); absent > 0; --absent)
      names.push_back(absl::StrCat("/absent", random.state, "-", absent));
    co_await client.Sleep(random.Around(10 * kSecond));
    co_await client.Call(v1::OPEN_SESSION);
    for (size_t done = 0;; ++done) {
      if (done >= names.size()) co_await client.Sleep(random.Around(every));
      const std::string& name = names[done < names.size() ? done : random.Next(names.size())];
      const v1::Outcome file = co_await client.Open(name);
      traffic.calls += 1;
      if (file.code() != v1::OK) continue;
      co_await client.Call(v1::GET_STAT, file.handle());
      co_await client.Call(v1::GET_CONTENTS, file.handle());
      co_await client.Call(v1::CLOSE, file.handle());
      traffic.calls += 2;
    }
  }

  Traffic Measure(const Parameters& parameters, Setting setting) const {
    v1::Plan plan = cell_.Plan(parameters.seed(), kResidents + 2);
    plan.mutable_knobs()->set_keepalive_spacing_ns(kScale * kSecond / 1'500);  // leases grow as with all 22,000 clients [D-25]
    const auto configure = [setting](int /*client*/, client::ClientConfig& config) {
      config.cache = setting != kNoCache;
      config.cache_handles = setting != kNoHandles;
      config.cache_by_session = config.cache && setting != kCacheLeases;
    };
    const auto may_cache = [setting](v1::CommandKind call, v1::Code code) {
      return !(setting == kNoContents && call == v1::GET_CONTENTS) && !(setting == kNoMetadata && call == v1::GET_STAT) &&
             !(setting == kNoAbsence && code == v1::NOT_FOUND);
    };
    Traffic traffic;
    bool created = false;
    Cell cell(plan, {configure, may_cache});
    const auto random = [&](int client) { return Random{Draw(parameters.seed(), 0, 0, static_cast<uint64_t>(client))}; };
    CreateAndWrite(cell.client(kResidents), random(kResidents), created);
    cell.RunUntil("its files", [&] { return created; });
    RunJobs(cell.client(kResidents + 1), random(kResidents + 1), traffic);
    for (int i = 0; i < kResidents; ++i) LookUp(cell.client(i), random(i), lookup_every_, traffic);
    cell.RunFor(120 * kSecond);
    cell.TakeTraffic();
    traffic.calls = 0;
    cell.RunFor(60 * kSecond * parameters.trials());
    traffic.messages = cell.TakeTraffic();
    return traffic;
  }

  CellParameters cell_;
  Duration lookup_every_ = 10 * kSecond;  // assumed: the paper counts only requests that reach the master
};

}  // namespace

std::unique_ptr<Experiment> MakeWorkload() { return std::make_unique<Workload>(); }

}  // namespace bramah::papers
