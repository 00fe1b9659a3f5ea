// bramah dashboard: surveys a cell, and serves the live page.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "cli/client/library.h"
#include "cli/dashboard/cell_history.h"
#include "cli/dashboard/master_poller.h"
#include "cli/dashboard/page_access.h"
#include "cli/dashboard/verbs.h"
#include "cli/process/loop.h"
#include "net_real/base/clock.h"
#include "ui/pages/page.h"
#include "ui/terminal/json_text.h"

namespace bramah::cli {
namespace {

// A failure shows after two surveys at most.
constexpr Duration kSurveyEvery = 500 * kMillisecond;
constexpr Duration kSurveyPatience = 750 * kMillisecond;
constexpr size_t kChildrenShown = 500;
constexpr int kHttpForbidden = 403;
constexpr int kHttpNotFound = 404;

nlohmann::ordered_json DirectoryJson(absl::StatusOr<Session>& session, const std::string& path) {
  const absl::StatusOr<std::vector<Entry>> entries =
      !session.ok() ? session.status() : session->List("/ls/local" + (path == "/" ? "" : path), {.stale = true});
  nlohmann::ordered_json children = nlohmann::ordered_json::array();
  if (!entries.ok()) return {{"children", children}, {"problem", FailureOf(entries.status()).cause}};
  for (size_t i = 0; i < std::min(entries->size(), kChildrenShown); ++i) {
    const Entry& entry = (*entries)[i];
    const std::string text =
        absl::StrCat(entry.size, " bytes, generation ", entry.generation, entry.ephemeral ? ", ephemeral" : "");
    children.push_back({{"name", entry.name}, {"directory", entry.directory}, {"text", text}});
  }
  const size_t more = entries->size() - children.size();
  return {{"children", children}, {"problem", more == 0 ? "" : absl::StrCat("and ", more, " more; see 'bramah ls'")}};
}

class Dashboard {
 public:
  explicit Dashboard(const Context& context) : context_(context), master_(context) {}

  int Run(uint32_t port) {
    if (const std::optional<Failure> refusal = Survey()) return Report(context_, *refusal);
    if (std::optional<Failure> failure = http_.Listen(absl::StrCat("127.0.0.1:", port), /*exposed=*/false)) {
      failure->remedy = "pass another --port, or omit it";
      return Report(context_, *failure);
    }
    asio::io_context io(1);
    bool stopping = false;
    const Signals signals(io, {SIGINT, SIGTERM, SIGHUP}, [&stopping](int) { stopping = true; });
    const Ticker ticker(io, kSurveyEvery, [this] { Survey(); });
    const std::string url = absl::StrCat("http://", http_.address(), "/", token_, "/");
    std::printf("%s\n", context_.json ? JsonText({{"dashboard", url}}).c_str() : ("dashboard: " + url).c_str());
    std::fflush(stdout);
    while (!stopping) io.run_one();
    return net_real::kExitOk;
  }

 private:
  struct TreeSource {
    std::vector<std::string> endpoints;
    uint64_t cell_id = 0;
    bool operator==(const TreeSource&) const = default;
  };

  // All endpoints of the previous survey are asked at once, so that a silent replica delays the others by one timeout at most.
  // Returns why the cell refuses this user, if it does; a cell that is down is for the page to show.
  std::optional<Failure> Survey() {
    std::map<std::string, net_real::ReplicaStatus> responses;
    std::vector<std::string> known = std::exchange(known_, {});
    const auto ask = [&](const std::vector<std::string>& endpoints) {
      known.insert(known.end(), endpoints.begin(), endpoints.end());
      AskUnasked(std::exchange(known, {}), responses);
      known_.insert(known_.end(), endpoints.begin(), endpoints.end());
      std::vector<net_real::ReplicaStatus> wanted;
      wanted.reserve(endpoints.size());
      for (const std::string& endpoint : endpoints) wanted.push_back(responses.at(endpoint));
      return wanted;
    };
    CellSurvey survey = SurveyCell(context_.endpoints, ask);
    const std::vector<net_real::ReplicaStatus>& replicas = survey.status.replicas;
    const bool refused =
        std::none_of(replicas.begin(), replicas.end(), [](const auto& replica) { return replica.reachable; }) &&
        std::any_of(replicas.begin(), replicas.end(), [](const auto& replica) { return !replica.refusal.empty(); });
    const std::lock_guard lock(mutex_);
    history_.Add(net_real::Now(), absl::Now(), survey);
    ChooseTreeSource(survey.status);
    return refused ? std::optional(WhyNoResponse(replicas)) : std::nullopt;
  }

  void AskUnasked(const std::vector<std::string>& endpoints, std::map<std::string, net_real::ReplicaStatus>& responses) const {
    std::map<std::string, uint64_t> events_from;
    std::vector<std::string> unasked;
    for (const std::string& endpoint : endpoints) {
      if (!responses.contains(endpoint) && events_from.emplace(endpoint, history_.NextEventOf(endpoint)).second)
        unasked.push_back(endpoint);
    }
    for (const net_real::ReplicaStatus& status :
         net_real::AskStatus(unasked, kSurveyPatience, context_.tls, context_.principal, events_from)) {
      responses.emplace(status.endpoint, status);
    }
  }

  // Stale reads stay with one replica, even if that is cut off, and with one cell. So they go to the master while there is one,
  // and start anew when another cell responds.
  void ChooseTreeSource(const CellStatus& status) {
    Options options = OptionsOf(context_, "local");
    for (const net_real::ReplicaStatus& replica : status.replicas) {
      if (replica.reachable && status.master != 0 && replica.reply.member() == status.master)
        options.endpoints = {replica.endpoint};
    }
    const TreeSource source = {options.endpoints, status.cell_id};
    if (stale_ != nullptr && stale_->ok() && source == tree_source_) return;
    tree_source_ = source;
    options.timeout = absl::Seconds(2);
    options.total_timeout = absl::InfiniteDuration();
    options.only_stale = true;
    stale_ = std::make_shared<absl::StatusOr<Session>>(Session::Open(options));
  }

  std::shared_ptr<absl::StatusOr<Session>> StaleSession() {
    const std::lock_guard lock(mutex_);
    return stale_;
  }

  // On the listener's threads.
  net_real::HttpAnswer Answer(const net_real::HttpRequest& request) {
    const std::optional<std::string> path = AdmittedPath(request, token_);
    if (!path.has_value()) return {kHttpForbidden, "open the full URL that 'bramah dashboard' printed\n"};
    if (path->empty()) return {.text = RenderPage({{"page", "live"}}), .content_type = "text/html; charset=utf-8"};
    if (path->starts_with("tree/"))
      return {.text = JsonText(DirectoryJson(*StaleSession(), path->substr(4))), .content_type = "application/json"};
    if (*path != "data") return {kHttpNotFound, "page not found\n"};
    const std::lock_guard lock(mutex_);
    nlohmann::ordered_json data = history_.Json(net_real::Now());
    master_.AddTo(net_real::Now(), data);
    return {.text = JsonText(data), .content_type = "application/json"};
  }

  const Context& context_;
  const std::string token_ =
      absl::StrCat(absl::Hex(net_real::EntropySeed(), absl::kZeroPad16), absl::Hex(net_real::EntropySeed(), absl::kZeroPad16));
  MasterPoller master_;
  std::vector<std::string> known_;  // endpoints
  TreeSource tree_source_;
  std::mutex mutex_;  // of the next two, which only the main thread changes
  std::shared_ptr<absl::StatusOr<Session>> stale_;
  CellHistory history_;
  net_real::HttpListener http_{[this](const net_real::HttpRequest& request) { return Answer(request); }};  // last: it has threads
};

int RunDashboard(const Context& context, uint32_t port) {
  if (auto failure = NeedReplicas(context)) return Report(context, *failure);
  std::signal(SIGPIPE, SIG_IGN);  // a browser may leave at any time
  return Dashboard(context).Run(port);
}

}  // namespace

void AddDashboardVerb(CLI::App& app, Context& context) {
  CLI::App* verb = app.add_subcommand("dashboard", "Serve a live, read-only web page of the cell on the loopback address");
  auto port = std::make_shared<uint32_t>(0);
  verb->add_option("--port", *port, "Port on 127.0.0.1 (default: any free port)")->check(CLI::Range(0, 65'535))->type_name("N");
  verb->footer("Prints the address of the page, which contains a secret token. The page shows what your principal may read.");
  verb->callback([port, &context] { context.run = [port, &context] { return RunDashboard(context, *port); }; });
}

}  // namespace bramah::cli
