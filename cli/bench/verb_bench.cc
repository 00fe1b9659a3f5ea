// bramah bench: how fast a cell is, for an operator who wants to know that of his own.
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "asio/io_context.hpp"
#include "cli/bench/repeater.h"
#include "cli/bench/verbs.h"
#include "cli/bench/workloads.h"
#include "cli/client/session.h"
#include "cli/process/loop.h"
#include "core/api/path.h"
#include "net_real/base/clock.h"
#include "net_real/base/limits.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/context.h"
#include "ui/terminal/json_text.h"
#include "ui/terminal/text.h"
#include "ui/terminal/text_table.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

constexpr Duration kProgressPeriod = 200 * kMillisecond;
constexpr size_t kOtherDescriptors = 256;  // for what is no session, and for those that look for the master
constexpr size_t kBytesMax = 64 << 20;     // of all files: others need room in the cell, too

struct BenchArgs {
  std::vector<std::string> workloads;  // none: the usual ones
  std::string below = "/ls/local";
  LoadOptions load;
};

double PerSecond(const Measurement& measurement) {
  if (measurement.elapsed <= 0) return 0;
  return static_cast<double>(measurement.latencies.Count()) * kSecond / static_cast<double>(measurement.elapsed);
}

// Tells what was measured: as text at once, as JSON when all is done.
class BenchPrinter {
 public:
  BenchPrinter(bool json, const std::string& cell, const LoadOptions& load) : as_json_(json) {
    json_ = {{"cell", cell},
             {"in_flight", load.in_flight},
             {"sessions", load.sessions},
             {"files", load.files},
             {"content_length", load.content_length},
             {"workloads", ordered_json::array()}};
    if (as_json_) return;
    std::printf("cell %s: in flight %zu, sessions %zu, files %zu, size %zu\n", Escaped(cell).c_str(), load.in_flight,
                load.sessions, load.files, load.content_length);
    table_.AlignRight(1, 7);
    for (const Workload& workload : Workloads()) table_.MakeRoomFor({workload.name, "", "", "", "1000.000", "1000.000"});
    table_.Add({"WORKLOAD", "SECONDS", "OPERATIONS", "PER SECOND", "P50 MS", "P99 MS", "LONGEST MS", "ERRORS"});
    table_.Print();
    std::fflush(stdout);
  }

  void Add(const char* workload, const Measurement& measurement) {
    const Latencies& latencies = measurement.latencies;
    json_["workloads"].push_back({{"workload", workload},
                                  {"operations", latencies.Count()},
                                  {"elapsed_ns", measurement.elapsed},
                                  {"operations_per_second", PerSecond(measurement)},
                                  {"p50_ns", latencies.Percentile(50)},
                                  {"p99_ns", latencies.Percentile(99)},
                                  {"longest_ns", latencies.max},
                                  {"errors", measurement.errors}});
    if (as_json_) return;
    const auto in_ms = [](uint64_t latency) { return absl::StrFormat("%.3f", static_cast<double>(latency) / kMillisecond); };
    table_.Add({workload, absl::StrFormat("%.1f", static_cast<double>(measurement.elapsed) / kSecond),
                std::to_string(latencies.Count()), absl::StrFormat("%.0f", PerSecond(measurement)),
                in_ms(latencies.Percentile(50)), in_ms(latencies.Percentile(99)), in_ms(latencies.max),
                std::to_string(measurement.errors)});
    table_.Print();
    std::fflush(stdout);
  }

  void Finish() const {
    if (as_json_) std::printf("%s\n", JsonText(json_, 2).c_str());
  }

 private:
  const bool as_json_;
  ordered_json json_;
  TextTable table_;
};

// Says at a terminal how far a workload is, for as long as this object lives.
class BenchProgress {
 public:
  BenchProgress(asio::io_context& io, const char* workload, const Measurement& measurement) {
    if (isatty(STDERR_FILENO) == 0) return;
    ticker_.emplace(io, kProgressPeriod, [workload, &measurement] {
      std::fprintf(stderr, "\r%s: %llu operations ", workload, static_cast<unsigned long long>(measurement.latencies.Count()));
    });
  }
  ~BenchProgress() {
    if (ticker_.has_value()) std::fprintf(stderr, "\r\033[K");
  }

 private:
  std::optional<Ticker> ticker_;
};

std::vector<const Workload*> Chosen(const BenchArgs& args) {
  std::vector<const Workload*> chosen;
  for (const Workload& workload : Workloads()) {
    const bool named = std::count(args.workloads.begin(), args.workloads.end(), workload.name) > 0;
    if (args.workloads.empty() ? workload.usual : named) chosen.push_back(&workload);
  }
  return chosen;
}

// Whether there is room for all that is asked for: in the cell, and for the connection that each session has.
std::optional<Failure> MakeRoom(const BenchArgs& args) {
  if (args.load.files * args.load.content_length > kBytesMax) {
    return UsageFailure("the files would total " + std::to_string(args.load.files * args.load.content_length) +
                            " bytes, more than the " + std::to_string(kBytesMax) + " allowed",
                        "lower --files or --size");
  }
  const bool idle = std::count(args.workloads.begin(), args.workloads.end(), "sessions") > 0;
  const size_t sessions = std::max(args.load.sessions, idle ? args.load.idle_sessions : 0);
  const size_t most = net_real::RaiseDescriptorLimit();
  if (sessions + kOtherDescriptors <= most) return std::nullopt;
  return Failure{net_real::kExitConfig, "few_descriptors",
                 std::to_string(sessions) + " sessions are too many: this process may open " + std::to_string(most) + " files",
                 "use fewer, or raise the limit (ulimit -Hn)"};
}

// A directory of our own, which goes with the session, and with all that is made in it.
std::optional<Failure> MakeDirectory(CellSession& session, const BenchArgs& args, const GlobalName& below, std::string* path) {
  *path = absl::StrCat(below.path == "/" ? "" : below.path, "/bench-", absl::Hex(net_real::EntropySeed(), absl::kZeroPad16));
  v1::Command open;
  open.set_kind(v1::OPEN);
  open.set_path(*path);
  open.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MAY_CREATE | v1::OPEN_MUST_CREATE | v1::OPEN_DIRECTORY | v1::OPEN_EPHEMERAL);
  v1::Outcome outcome;
  return session.Call(open, args.below, &outcome);
}

int RunBench(Context context, const BenchArgs& args) {
  GlobalName below;
  if (auto failure = ParseTarget(args.below, &below)) return Report(context, *failure);
  if (auto failure = MakeRoom(args)) return Report(context, *failure);
  if (auto failure = ChooseCell(below.cell, context)) return Report(context, *failure);
  if (context.endpoints.empty()) context.endpoints = std::exchange(context.proxies, {});  // it makes no call that a proxy refuses
  CellSession session(context, below.cell);
  if (auto failure = session.Open()) return Report(context, *failure);
  std::string directory;
  if (auto failure = MakeDirectory(session, args, below, &directory)) return Report(context, *failure);
  net_real::RealClient& client = session.client();
  Repeater repeater(client, context.timeout);
  int signal = 0;
  const Signals signals(client.io(), {SIGINT, SIGTERM, SIGHUP}, [&](int number) {
    signal = number;
    repeater.Stop();
  });
  const LoadSite site{context, args.load, session, repeater, signal, directory};
  BenchPrinter printer(context.json, client.peer_cell(), args.load);
  std::optional<Interruption> early;
  std::optional<Failure> refusal;
  for (const Workload* workload : Chosen(args)) {
    Measurement measurement;
    {
      const BenchProgress progress(client.io(), workload->name, measurement);
      early = workload->run(site, &measurement);
    }
    if (measurement.latencies.Count() + measurement.errors > 0) printer.Add(workload->name, measurement);
    if (!measurement.refusal.ok() && !refusal.has_value()) refusal = FailureOf(measurement.refusal);
    if (early.has_value()) break;
  }
  printer.Finish();
  if (early.has_value()) return early->Tell(context);
  return refusal.has_value() ? Report(context, *refusal) : net_real::kExitOk;
}

}  // namespace

void AddBenchVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("bench", "Measure a cell's throughput and latency without changing existing nodes");
  auto args = std::make_shared<BenchArgs>();
  std::vector<std::string> names;
  TextTable meanings;
  for (const Workload& workload : Workloads()) {
    names.emplace_back(workload.name);
    meanings.Add({"  " + names.back(), workload.meaning});
  }
  const std::string footer = "Workloads, and the calls of the C++ library that they measure:\n" + meanings.TakeLines();
  const auto add_count = [&](const char* name, size_t* value, size_t least, size_t most, const char* help) {
    verb->add_option(name, *value, help)->capture_default_str()->check(CLI::Range(least, most))->type_name("N");
  };
  LoadOptions& load = args->load;
  verb->add_option("workload", args->workloads, "Workloads to run (default: puts reads cached-reads locks hand-overs events)")
      ->check(CLI::IsMember(names))
      ->type_name("WORKLOAD");
  AddDuration(*verb, "--duration", &load.duration, "Measurement time per workload");
  add_count("--in-flight", &load.in_flight, 1, 512, "Number of operations in flight");
  add_count("--sessions", &load.sessions, 1, 1'000, "Number of sessions that share the operations");
  add_count("--files", &load.files, 1, 10'000, "Number of files to write and read in turn");
  add_count("--size", &load.content_length, 0, kContentBytesMax, "File size in bytes");
  add_count("--idle-sessions", &load.idle_sessions, 1, 100'000, "Session count of the 'sessions' workload");
  verb->add_option("--below", args->below, "Parent of the benchmark's directory")
      ->capture_default_str()
      ->type_name("PATH");
  verb->footer(footer +
               "\nThe files are ephemeral. Their directory, bench-..., is removed when this command exits.\n"
               "For the load of a fleet, run 'mixed --sessions 256 --in-flight 256': each session has a connection.\n"
               "The benchmark fails if it receives no response for the duration of --timeout.");
  verb->callback([args, &context] { context.run = [args, &context] { return EndAsAsked(RunBench(context, *args)); }; });
}

}  // namespace bramah::cli
