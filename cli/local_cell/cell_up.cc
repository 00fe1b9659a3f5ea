#include "cli/local_cell/cell_up.h"

#include <signal.h>

#include <algorithm>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_join.h"
#include "asio/io_context.hpp"
#include "cli/client/cell_status.h"
#include "cli/local_cell/cell_certificates.h"
#include "cli/local_cell/cell_directory.h"
#include "cli/local_cell/cell_orders.h"
#include "cli/local_cell/control_socket.h"
#include "cli/local_cell/detachment.h"
#include "cli/process/loop.h"
#include "cli/server/partition.h"
#include "nlohmann/json.hpp"
#include "ui/terminal/json_text.h"
#include "ui/terminal/shell_word.h"
#include "ui/terminal/text.h"

namespace bramah::cli {
namespace {

using nlohmann::ordered_json;

constexpr Duration kPollMaster = 100 * kMillisecond;
constexpr Duration kPollPatience = 300 * kMillisecond;

class CellUp {
 public:
  // `detachment` is null for a cell in the foreground.
  CellUp(const Context& context, const CellUpOptions& options, Detachment* detachment)
      : context_(context),
        options_(options),
        detachment_(detachment),
        certificates_(directory_, context.principal),
        replicas_(directory_, certificates_, partition_, options.processes) {}

  int Run() {
    if (auto failure = directory_.Open(options_.directory, options_.name, options_.replicas)) return Report(context_, *failure);
    if (auto failure = detachment_ != nullptr ? detachment_->LogTo(directory_.path() + "/cell.log") : std::nullopt) {
      return Report(context_, *failure);
    }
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
    while (!stopping_ || replicas_.running() > 0 || (dashboard_.running() && !dashboard_.Poll())) io_.run_one();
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
    if (failure->exit_code == net_real::kExitInternal) return Fail(*failure);
    Report(context_, *failure);  // The others may do without it.
  }

  // A cell in the foreground runs without the socket, too. A detached one needs it for `cell down`.
  void Listen() {
    orders_.emplace(directory_, certificates_, replicas_, partition_, [this] { Stop(); });
    control_.emplace(io_, directory_.path(), [this](const nlohmann::json& order, ordered_json* answer) {
      Reap();  // what the answer shows
      return orders_->Obey(order, answer);
    });
    const std::error_code error = control_->Listen();
    if (!error) return;
    const std::string cause = "no socket in " + directory_.path() + ": " + error.message();
    const std::string remedy = "mount /proc if it is missing, or pass a --dir on another file system";
    if (detachment_ != nullptr) return Fail({net_real::kExitDirectory, "bad_directory", cause, remedy});
    Warn(context_, "the other 'bramah cell' subcommands will not find this cell: " + cause, "to use them, " + remedy);
  }

  std::string ZooKeeperHosts() const {
    std::vector<std::string> hosts;
    for (const auto& [id, endpoint] : directory_.plan().members) hosts.push_back(replicas_.ZooKeeperEndpoint(id));
    std::erase(hosts, "");  // of a replica that could not be started
    return absl::StrJoin(hosts, ",");
  }

  // Returns the lines that a shell evaluates to use this cell.
  std::string Exports() const {
    std::error_code error;
    const std::string path = std::filesystem::absolute(directory_.path(), error).lexically_normal().string();
    std::string lines = "export BRAMAH_ENDPOINTS=" + Quoted(absl::StrJoin(directory_.plan().Endpoints(), ",")) + "\n";
    lines += "export BRAMAH_CELL_DIR=" + Quoted(error ? directory_.path() : path) + "\n";
    if (options_.processes.zookeeper) lines += "export ZOOKEEPER_HOSTS=" + Quoted(ZooKeeperHosts()) + "\n";
    if (tls_ != nullptr) lines += "export BRAMAH_TLS=" + Quoted(certificates_.UserPath()) + "\n";
    // The certificates of an earlier cell would keep the shell's commands from this one.
    const char* const inherited = std::getenv("BRAMAH_TLS");
    if (tls_ == nullptr && inherited != nullptr && *inherited != '\0') lines += "unset BRAMAH_TLS\n";
    return lines;
  }

  void Announce() {
    if (context_.json) return;
    std::printf("cell %s: %zu replicas in %s\n%s", Escaped(directory_.plan().name).c_str(), replicas_.size(),
                Escaped(directory_.path()).c_str(), Exports().c_str());
    std::fflush(stdout);
  }

  void AnnounceMaster(const CellStatus& status) {
    ordered_json line = {{"cell", directory_.plan().name},
                         {"directory", directory_.path()},
                         {"endpoints", directory_.plan().Endpoints()},
                         {"master", status.master},
                         {"epoch", status.epoch}};
    if (tls_ != nullptr) line["tls"] = certificates_.UserPath();
    if (options_.processes.zookeeper) line["zookeeper_hosts"] = ZooKeeperHosts();
    if (context_.json) {
      std::printf("%s\n", JsonText(line).c_str());
    } else {
      std::printf("master: replica %u at %s serves\n", status.master, replicas_.endpoint(status.master).c_str());
    }
    std::fflush(stdout);
    if (detachment_ != nullptr) detachment_->Announce(context_.json ? JsonText(line) + "\n" : Exports());
  }

  // A copy of a running cell's directory has that cell's endpoints, so the master that answers may be another's.
  bool IsOwnMaster(const CellStatus& status) const {
    if (!replicas_.contains(status.master)) return false;
    const auto pid = static_cast<uint64_t>(replicas_.process(status.master).pid());
    return std::ranges::any_of(status.replicas, [pid](const auto& replica) { return replica.process_id == pid; });
  }

  void Tick() {
    Reap();  // a replica may have ended before anybody listened
    if (detachment_ != nullptr && detachment_->IsAbandoned()) Stop();
    if (stopping_) return replicas_.End();
    for (const uint32_t id : replicas_.Due()) Start(id);
    if (serving_) return;
    const CellStatus status = AskCell(directory_.plan().Endpoints(), kPollPatience, tls_);
    if (status.phase != "serving" || !IsOwnMaster(status)) return;
    serving_ = true;
    if (auto failure = directory_.NoteServed()) return Fail(*failure);
    AnnounceMaster(status);
    if (options_.dashboard) StartDashboard();
  }

  // It prints its own address.
  void StartDashboard() {
    std::vector<std::string> line = {replicas_.program(), "dashboard", "-o", context_.json ? "json" : "text"};
    line.insert(line.end(), {"--endpoints", absl::StrJoin(directory_.plan().Endpoints(), ",")});
    // An empty option causes a warning, but an empty variable does not. The variables replace those of the user.
    std::map<std::string, std::string> environment = {{"BRAMAH_TLS", tls_ == nullptr ? "" : certificates_.UserPath()}};
    if (tls_ == nullptr) environment["BRAMAH_PRINCIPAL"] = context_.principal;
    if (const int error = dashboard_.Start({.argv = line, .environment = environment, .own_group = true}); error != 0) {
      Warn(context_, std::string("cannot start the dashboard: ") + std::strerror(error), "run 'bramah dashboard' yourself");
    }
  }

  void Reap() {
    if (!stopping_ && directory_.IsGone()) {
      Fail({net_real::kExitDirectory, "bad_directory", directory_.path() + " was moved or removed, so the cell stops",
            "start it again with the directory's new path as --dir"});
    }
    for (const uint32_t id : replicas_.Reap()) {
      if (!stopping_) Ended(id, replicas_.process(id));
    }
    if (!stopping_ && replicas_.running() == 0 && !replicas_.awaits()) {
      Fail({net_real::kExitUnavailable, "cell_ended", "all replicas have exited",
            "see their messages above, then restart the cell"});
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
    if (!serving_ && !enough && detachment_ != nullptr) {
      return Fail({net_real::kExitUnavailable, "cell_ended",
                   "replica " + std::to_string(id) + " ended before a master served: " + process.DescribeEnd(),
                   "omit --detach to see its log"});
    }
    std::fprintf(stderr, "replica %u (process %d) ended: %s; %zu of %zu run%s\n", id, static_cast<int>(process.pid()),
                 process.DescribeEnd().c_str(), replicas_.running(), replicas_.size(),
                 replicas_.WillRestart(id) ? "; restarting it" : "");
  }

  void Fail(const Failure& failure) {
    exit_code_ = Report(context_, failure);
    Stop();
  }

  void Stop() {
    if (std::exchange(stopping_, true)) return;
    if (dashboard_.running()) dashboard_.Signal(SIGKILL);
    replicas_.End();
  }

  const Context& context_;
  const CellUpOptions& options_;
  Detachment* const detachment_;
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

int RunCellUp(const Context& context, const CellUpOptions& options) {
  if (!options.detach) return CellUp(context, options, nullptr).Run();
  return Detachment::Run(context, [&](Detachment& detachment) { return CellUp(context, options, &detachment).Run(); });
}

}  // namespace bramah::cli
