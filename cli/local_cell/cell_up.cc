#include "cli/local_cell/cell_up.h"

#include <signal.h>

#include <cstdio>
#include <cstring>
#include <filesystem>
#include <memory>
#include <optional>
#include <utility>

#include "asio/io_context.hpp"
#include "absl/strings/str_join.h"
#include "bramah/internal/command_line/json_text.h"
#include "bramah/internal/command_line/shell_word.h"
#include "bramah/internal/command_line/text.h"
#include "cli/client/cell_status.h"
#include "cli/local_cell/cell_certificates.h"
#include "cli/local_cell/cell_directory.h"
#include "cli/local_cell/cell_orders.h"
#include "cli/local_cell/control_socket.h"
#include "cli/process/loop.h"
#include "cli/server/partition.h"
#include "nlohmann/json.hpp"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

constexpr Duration kPollMaster = 100 * kMillisecond;
constexpr Duration kPollPatience = 300 * kMillisecond;

class CellUp {
 public:
  CellUp(const Context& context, const CellUpOptions& options)
      : context_(context),
        options_(options),
        certificates_(directory_, context.principal),
        replicas_(directory_, certificates_, partition_, options.processes) {}

  int Run() {
    if (auto failure = directory_.Open(options_.directory, options_.name, options_.replicas)) return Report(context_, *failure);
    if (auto failure = PrepareTls()) return Report(context_, *failure);
    for (const auto& [id, endpoint] : directory_.plan().members) replicas_.Add(id, endpoint);
    for (const auto& [id, endpoint] : directory_.plan().members) {
      if (!stopping_) Start(id);
    }
    Listen();
    const Signals stop(io_, {SIGINT, SIGTERM, SIGHUP}, [this](int) { Stop(); });
    Announce();
    const Signals ended(io_, {SIGCHLD}, [this](int) { Reap(); });
    const Ticker ticker(io_, kPollMaster, [this] { Tick(); });
    while (!stopping_ || replicas_.running() > 0) io_.run_one();
    std::clearerr(stdout);  // nobody needs to read it
    return exit_code_;
  }

 private:
  std::optional<Failure> PrepareTls() {
    if (auto failure = options_.tls ? certificates_.Make(net_real::TlsMode::kRequire) : std::nullopt) return failure;
    if (!certificates_.exist()) return std::nullopt;
    if (auto failure = certificates_.Renew(context_.principal_given ? context_.principal : "")) return failure;
    tls_ = std::make_shared<net_real::TlsDirectory>();
    return tls_->Open(certificates_.UserPath(), {});
  }

  void Start(uint32_t id) {
    const std::optional<Failure> failure = replicas_.Start(id);
    if (!failure.has_value()) return;
    const int code = Report(context_, *failure);
    if (failure->exit_code != net_real::kExitInternal) return;  // the others may do without it
    exit_code_ = code;
    Stop();
  }

  // Without it the cell is as good as ever, but cannot be told anything.
  void Listen() {
    orders_.emplace(directory_, certificates_, replicas_, partition_, [this] { Stop(); });
    control_.emplace(io_, directory_.path(), [this](const nlohmann::json& order, ordered_json* answer) {
      Reap();  // what the answer shows
      return orders_->Obey(order, answer);
    });
    if (const std::error_code error = control_->Listen()) {
      Warn(context_,
           "the other 'bramah cell' subcommands will not find this cell: no socket in " + directory_.path() + ": " +
               error.message(),
           "to use them, pass a --dir on another file system");
    }
  }

  std::string ZooKeeperHosts() const {
    std::vector<std::string> hosts;
    for (const auto& [id, endpoint] : directory_.plan().members) hosts.push_back(replicas_.ZooKeeperEndpoint(id));
    std::erase(hosts, "");  // of a replica that could not be started
    return absl::StrJoin(hosts, ",");
  }

  void Announce() {
    if (context_.json) return;
    std::string endpoints;
    for (const std::string& endpoint : directory_.plan().Endpoints()) endpoints += (endpoints.empty() ? "" : ",") + endpoint;
    std::error_code error;
    const std::string path = std::filesystem::absolute(directory_.path(), error).lexically_normal().string();
    std::printf("cell %s: %zu replicas in %s\n", Escaped(directory_.plan().name).c_str(), replicas_.size(),
                Escaped(directory_.path()).c_str());
    std::printf("export BRAMAH_ENDPOINTS=%s\n", Quoted(endpoints).c_str());  // for a shell's eval, as the next
    std::printf("export BRAMAH_CELL_DIR=%s\n", Quoted(error ? directory_.path() : path).c_str());
    if (options_.processes.zookeeper) std::printf("export ZOOKEEPER_HOSTS=%s\n", Quoted(ZooKeeperHosts()).c_str());
    if (tls_ != nullptr) std::printf("export BRAMAH_TLS=%s\n", Quoted(certificates_.UserPath()).c_str());
    std::fflush(stdout);
  }

  void AnnounceMaster(const CellStatus& status) {
    if (context_.json) {
      ordered_json line = {{"cell", directory_.plan().name},
                           {"directory", directory_.path()},
                           {"endpoints", directory_.plan().Endpoints()},
                           {"master", status.master},
                           {"epoch", status.epoch}};
      if (tls_ != nullptr) line["tls"] = certificates_.UserPath();
      if (options_.processes.zookeeper) line["zookeeper_hosts"] = ZooKeeperHosts();
      std::printf("%s\n", JsonText(line).c_str());
    } else {
      std::printf("master: replica %u at %s serves\n", status.master, replicas_.endpoint(status.master).c_str());
    }
    std::fflush(stdout);
  }

  void Tick() {
    Reap();  // a replica may have ended before anybody listened
    if (stopping_) return replicas_.End();
    for (const uint32_t id : replicas_.Due()) Start(id);
    if (serving_) return;
    const CellStatus status = AskCell(directory_.plan().Endpoints(), kPollPatience, tls_);
    if (status.phase != "serving" || !replicas_.contains(status.master)) return;
    serving_ = true;
    if (auto failure = directory_.NoteServed()) {
      exit_code_ = Report(context_, *failure);
      return Stop();
    }
    AnnounceMaster(status);
    if (options_.dashboard) StartDashboard();
  }

  // It prints its own address.
  void StartDashboard() {
    std::vector<std::string> line = {replicas_.program(), "dashboard", "-o", context_.json ? "json" : "text"};
    line.insert(line.end(), {"--endpoints", absl::StrJoin(directory_.plan().Endpoints(), ",")});
    line.insert(line.end(), {"--tls", tls_ == nullptr ? "" : certificates_.UserPath()});
    if (tls_ == nullptr) line.insert(line.end(), {"--principal", context_.principal});
    if (const int error = dashboard_.Start({.argv = line, .environment = {}, .own_group = true}); error != 0) {
      Warn(context_, std::string("cannot start the dashboard: ") + std::strerror(error), "run 'bramah dashboard' yourself");
    }
  }

  void Reap() {
    for (const uint32_t id : replicas_.Reap()) {
      if (!stopping_) Ended(id, replicas_.process(id));
    }
    if (!stopping_ && replicas_.running() == 0 && !replicas_.awaits()) {
      exit_code_ = Report(context_, {net_real::kExitUnavailable, "cell_ended", "all replicas have exited",
                                     "see their messages above, then restart the cell"});
      Stop();
    }
  }

  void Ended(uint32_t id, const Process& process) {
    const int code = process.exit_code();
    // A replica that refuses to start has said why. A new cell that begins with fewer than it was asked for would hide it; one
    // that has served goes on if it can.
    const bool enough = directory_.plan().served && replicas_.running() > replicas_.size() / 2;
    if (!serving_ && !enough && code >= net_real::kExitUsage && code <= net_real::kExitConfig) {
      exit_code_ = code;
      return Stop();
    }
    std::fprintf(stderr, "replica %u (process %d) ended: %s; %zu of %zu run%s\n", id, static_cast<int>(process.pid()),
                 process.DescribeEnd().c_str(), replicas_.running(), replicas_.size(),
                 replicas_.WillRestart(id) ? "; restarting it" : "");
  }

  void Stop() {
    if (std::exchange(stopping_, true)) return;
    if (dashboard_.running()) dashboard_.Signal(SIGKILL);
    replicas_.End();
  }

  const Context& context_;
  const CellUpOptions& options_;
  asio::io_context io_{1};  // before the directory: who waits for the end at the socket sees that the directory is free
  CellDirectory directory_;
  CellCertificates certificates_;
  std::shared_ptr<net_real::TlsDirectory> tls_;  // with which replicas are asked; null: they began without certificates
  Partition partition_;
  ReplicaProcesses replicas_;
  Process dashboard_;
  std::optional<CellOrders> orders_;
  std::optional<ControlSocket> control_;
  bool serving_ = false;
  bool stopping_ = false;
  int exit_code_ = net_real::kExitOk;
};

}  // namespace

int RunCellUp(const Context& context, const CellUpOptions& options) { return CellUp(context, options).Run(); }

}  // namespace bramah::cli
