#include "net_real/server.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <utility>
#include <vector>

#include "asio/executor_work_guard.hpp"
#include "asio/ip/tcp.hpp"
#include "asio/post.hpp"
#include "core/backup/backup.h"
#include "core/cell/cell.h"
#include "core/replica/config.h"
#include "core/replica/server.h"
#include "core/wire/relay.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/loop_question.h"
#include "net_real/base/warning_limiter.h"
#include "net_real/disk/access.h"
#include "net_real/disk/directory.h"
#include "net_real/disk/file_watch.h"
#include "net_real/disk/lane.h"
#include "net_real/disk/room_gauge.h"
#include "net_real/node.h"
#include "net_real/policy/server_tls.h"
#include "net_real/sasl/sasl_server.h"
#include "net_real/transport/listener.h"
#include "net_real/zookeeper/zk_port.h"
#include "prometheus/histogram.h"

namespace bramah::net_real {
namespace {

const prometheus::Histogram::BucketBoundaries kFailoverSeconds = {0.1, 0.3, 0.5, 1, 2, 5, 10, 30, 60};
const prometheus::Histogram::BucketBoundaries kSyncSeconds = {0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10};

replica::ServerConfig ConfigOf(const ServerOptions& options, const Limits& limits) {
  replica::ServerConfig config;
  config.cell = options.cell;
  config.self = ReplicaId(options.id);
  for (const auto& [id, endpoint] : options.members) {
    v1::Member* member = config.bootstrap.add_members();
    member->set_id(id);
    member->set_endpoint(endpoint);
  }
  config.bootstrap.set_election_min_ns(options.election_min);
  config.bootstrap.set_rho_ppm(options.rho_ppm);
  config.bootstrap.set_lease_ns(options.lease);
  config.bootstrap.set_incarnation(1);
  config.dialling.listen = ListenEndpoint(options);
  if (options.listed.contains(options.slot)) config.dialling.listed = options.listed.at(options.slot);
  config.operators = options.operators;
  config.superuser = options.superuser;
  config.founding.allowed = !options.never_found;
  config.founding.with_all = options.found_with_all;
  config.founding.wait = options.founding_wait;
  config.admission = {limits.clients, limits.spare, limits.few_descriptors, limits.rate};
  config.heartbeat = options.heartbeat;
  config.keepalive_margin = options.keepalive_margin;
  config.keepalive_spacing = options.keepalive_rate == 0 ? 0 : kSecond / options.keepalive_rate;
  config.storage.durability = options.durability;
  config.read_mode = options.quorum_reads ? replica::ReadMode::kQuorum : replica::ReadMode::kLease;
  config.zookeeper.sha1 = Sha1;
  config.zookeeper.superuser = options.superuser;
  config.zookeeper.super_login = options.zookeeper_superuser;
  config.zookeeper.request_bytes_max = options.zookeeper_request_max;
  config.zookeeper.timeout_min = options.zookeeper_timeout_min;
  config.zookeeper.timeout_max = options.zookeeper_timeout_max;
  config.zookeeper.allows_ttl = options.zookeeper_ttl;
  config.zookeeper.built_on = options.built_on;
  config.zookeeper.version = options.version;
  config.zookeeper.directory = options.directory;
  config.zookeeper.port = ParseEndpoint(options.zookeeper).value_or(HostPort()).port;
  config.zookeeper.connections_max = limits.clients;
  return config;
}

}  // namespace

class RealServer::Host : public Node {
 public:
  Host(asio::io_context& io, ServerOptions options)
      : Node(io, options.limits),
        io_(io),
        options_(std::move(options)),
        limits_(Fit(options_.limits, RaiseDescriptorLimit())),
        config_(ConfigOf(options_, limits_)),
        core_(&config_),
        listener_(io),
        tls_timer_(io) {
    SetCutOff(options_.cut_off);
  }

  std::optional<Failure> Prepare() {
    if (options_.durability != Durability::kAlways && MachineStart() == 0) {
      return Failure{kExitConfig, "unknown_machine", "cannot detect whether this machine was restarted: /proc is not readable",
                     "start this replica with --durability always"};
    }
    const auto log = [this](const std::string& line) {
      if (options_.on_line != nullptr) options_.on_line(line);
    };
    const SaslOptions& sasl = options_.zookeeper_sasl;
    if (std::optional<Failure> failure = sasl.enabled() ? SaslServer::Open(sasl, log, &sasl_) : std::nullopt) return failure;
    if (std::optional<Failure> failure = directory_.Open(options_.directory)) return failure;
    if (std::optional<Failure> failure = directory_.IsOpenToOthers() ? JudgeOpenDirectory() : std::nullopt) return failure;
    if (std::optional<Failure> failure = options_.tls.empty() ? RefusePlaintext() : PrepareTls()) return failure;
    MarkTlsMode();
    if (auto failure = listener_.Bind(io_, ListenEndpoint(options_), options_.plaintext || tls_.has_value())) return failure;
    if (options_.zookeeper.empty()) return std::nullopt;
    zookeeper_.emplace(io_, options_.zookeeper_plaintext, tls_.has_value() ? &*tls_ : nullptr,
                       [this](const Input& input) { Feed(input); });
    if (sasl_ != nullptr) zookeeper_->OfferSasl(*sasl_, log);
    return zookeeper_->Bind(options_.zookeeper, MayExposeZooKeeper(options_), listener_);
  }

  const Listener& listener() const { return listener_; }
  uint16_t zookeeper_port() const { return zookeeper_.has_value() ? zookeeper_->port() : 0; }
  LoopQuestion<ReplicaMetrics>& metrics() { return metrics_; }

  std::optional<Failure> Run() {
    for (int i = 0; i < kLaneCount; ++i) {
      lanes_[i] = std::make_unique<LaneThread>(directory_.fd(), options_.disk_fault, [this](BatchResult result) {
        asio::post(io_, [this, result = std::move(result)] { OnBatch(result); });
      });
    }
    watch_.emplace(options_.directory, directory_.List());
    RoomGauge gauge(options_.directory);
    asio::post(io_, [this, room = gauge.Measure()] { Start(room); });
    const auto measure = [this, gauge]() mutable { asio::post(io_, [this, room = gauge.Measure()] { TellRoom(room); }); };
    watch_->Start([this](FileId file) { asio::post(io_, [this, file] { Fail(LostFile(file)); }); }, measure);
    if (tls_.has_value()) LookAtCertificates();
    const auto work = asio::make_work_guard(io_);
    io_.run();
    for (auto& lane : lanes_) lane.reset();
    // The replica's own operations may have met the loss first.
    const bool disk_failed = failure_.has_value() && failure_->halt == HaltReason::kDiskFailure;
    watch_->Stop();
    if (const std::optional<FileId> lost = disk_failed ? watch_->FindLost() : std::nullopt) failure_ = LostFile(*lost);
    return failure_;
  }

  std::string BackupOfMemory() const {
    const replica::ServerView& view = core_.view();
    if (!view.ready || view.cell->id() == 0) return "";
    backup::Backup state;
    state.from = config_.self;
    state.meta = {view.applied, view.log->TermAt(view.applied), view.cell->time(), view.configuration->SerializeAsString()};
    if (tls_.has_value() && tls_->mode() == TlsMode::kRequire) backup::MarkAsOfTls(state.meta.configuration);
    state.cell = *view.cell;
    return backup::Write(state);
  }

  // Stops when another replica leads, if this one does; asked once more, at once.
  void Leave() {
    if (std::exchange(leaving_, true)) return Shutdown();
    Feed(TransferLeadership());
  }

  void StopIf(const std::function<bool(const v1::StatusReply&)>& ends) {
    if (!stopped() && !leaving_ && ends(core_.Status(Now()))) Shutdown();
  }

  void Shutdown() {
    listener_.Close();
    if (zookeeper_.has_value()) zookeeper_->Stop();
    Stop();
    io_.stop();
  }

 private:
  // The cell's secrets are in it. Who encrypts has others to fear; without that it has always been allowed.
  std::optional<Failure> JudgeOpenDirectory() const {
    const std::string cause = "other users can access data directory " + options_.directory + ", which holds the cell's secrets";
    const std::string remedy = "run 'chmod 700' on it, or use a new directory";
    if (!options_.tls.empty()) return Failure{kExitDirectory, "open_directory", cause, remedy};
    if (options_.on_line != nullptr) options_.on_line("warning: " + cause + "; " + remedy);
    return std::nullopt;
  }

  Failure LostFile(FileId file) const {
    return {kExitDirectory, "lost_files",
            options_.directory + "/" + FileName(file) + " was deleted, moved or replaced while the replica ran",
            "put the directory back if it was moved, else see 'bramah members replace'"};
  }

  std::optional<Failure> RefusePlaintext() const {
    if (!directory_.HasNote(kRequiresTls)) return std::nullopt;
    return Failure{kExitConfig, "requires_tls",
                   "the replica of " + options_.directory + " has required TLS, but --tls is missing",
                   "pass --tls; to give up TLS, first run it with the mode 'accept': see docs/certificates.md"};
  }

  void MarkTlsMode() {
    if (tls_.has_value()) directory_.SetNote(kRequiresTls, tls_->mode() == TlsMode::kRequire);
  }

  std::optional<Failure> PrepareTls() {
    tls_.emplace(io_, [this](const std::string& line) {
      if (options_.on_line != nullptr) options_.on_line(line);
    });
    Encrypt({tls_->handshakes(), [this] { return tls_->DialContext(); }});
    const uint32_t owner = options_.rejoins ? kAnyReplica.value() : options_.id;
    return tls_->Open(options_.tls, {options_.cell, owner, options_.certificate_grace});
  }

  void LookAtCertificates() {
    const auto now = std::chrono::system_clock::now();
    const TlsMode mode = tls_->mode();
    tls_->Look(now);
    if (tls_->mode() != mode) MarkTlsMode();
    ReplicaId successor;
    DismissIf([this, now, &successor](const TlsIdentity* peer, bool dialled) {
      if (peer != nullptr && tls_->IsBetterMaster(*peer, now)) successor = ReplicaId(peer->replica);
      if (peer != nullptr) tls_->NoteClient(*peer, now, /*is_new=*/false);
      return peer == nullptr ? tls_->JudgePlaintext(dialled) : tls_->Judge(*peer, now);
    });
    if (zookeeper_.has_value()) zookeeper_->LookAtCertificates(now);
    if (successor && core_.view().role == replica::Role::kLeader) Feed(TransferLeadership{successor});
    tls_timer_.expires_at(ToTimePoint(Now() + TlsDirectory::kLookEvery));
    tls_timer_.async_wait([this](std::error_code cancelled) {
      if (!cancelled && !stopped()) LookAtCertificates();
    });
  }

  // ---- what it measures
  ReplicaMetrics Measure() {
    ReplicaMetrics metrics;
    metrics.status = core_.Status(Now());
    Report(ConnId(), &metrics.status);
    const replica::ServerView& view = core_.view();
    const Time now = Now();
    const bool confirmed = now < view.authority_until;
    metrics.is_master = confirmed && view.phase == replica::Phase::kServing;
    // A replica that does not vote starts no election, so it would remember a dead leader for ever.
    const bool heard = leader_heard_ != kNever && now - leader_heard_ < std::max(5 * kSecond, 2 * options_.election_min);
    metrics.has_master = view.role == replica::Role::kLeader ? confirmed : view.leader != ReplicaId() && heard;
    metrics.receives_snapshot = heard && heard_chunk_;
    if (view.held_since != kNever) metrics.write_held = now - view.held_since;
    if (log_asked_ != kNever) metrics.disk_busy = now - log_asked_;
    metrics.connections = guests_;
    metrics.plaintext_connections = tls_.has_value() ? tls_->plaintext_connections() : guests_;
    if (view.cell != nullptr) metrics.locks = view.cell->locked_count();
    if (view.cell != nullptr) metrics.lock_delays = view.cell->lock_delay_count();
    if (view.cell != nullptr) {
      const cell::LockTotals totals = view.cell->TotalsOfLocks();
      metrics.lock_waiters = totals.waiters;
      metrics.oldest_hold = totals.oldest_hold;
    }
    if (tls_.has_value()) metrics.due_clients = tls_->due_clients();
    metrics.tally = tally_;
    metrics.reads = reads_.Collect();
    metrics.writes = writes_.Collect();
    metrics.log_syncs = log_syncs_.Collect().histogram;
    metrics.failovers = failovers_.Collect().histogram;
    return metrics;
  }

  void Start(uint64_t room) {
    room_ = room;
    const Identity expect{options_.cell, ReplicaId(options_.id), 0, 0};
    const std::vector<FileInfo> files = directory_.List();
    Feed(Boot{&expect, EntropySeed(), files, {EntropySeed(), EntropySeed()}, MachineStart(), directory_.VolumeBytes(), room});
  }

  void TellRoom(uint64_t room) {
    if (room != 0 && std::exchange(room_, room) != room) Feed(DiskRoom{room});
  }

  void Fail(Failure failure) {
    if (!failure_.has_value()) failure_ = std::move(failure);
    Shutdown();
  }

  // ---- Node
  void Step(Time now, const Input& input, Effects& out) override {
    if (const auto* const down = std::get_if<ConnDown>(&input)) WarnOfUnknownHost(down->refusal);
    core_.Step(now, input, out, followed());
    CompareWithCell();
    if (leaving_ && !core_.view().transferring) asio::post(io_, [this] { Shutdown(); });  // what it says now is sent before
  }

  // Once, when the replica has learnt the settings that its cell has recorded.
  void CompareWithCell() {
    const replica::ServerView& view = core_.view();
    if (compared_ || !view.ready || !view.configured_at || options_.on_line == nullptr) return;
    compared_ = true;
    for (const Failure& unused : OverriddenOptions(options_, *view.configuration))
      options_.on_line("warning: " + unused.cause + "; " + unused.remedy);
  }

  void WarnOfUnknownHost(const v1::Farewell* refusal) {
    if (refusal == nullptr || options_.on_line == nullptr) return;
    if (refusal->code() != v1::UNKNOWN_HOST && refusal->code() != v1::NO_RESOURCES) return;
    if (warnings_.Admits(now(), refusal->reason())) options_.on_line("warning: a member is unreachable: " + refusal->reason());
  }

  void OnDisk(Lane lane, Ticket ticket, absl::Span<const FileOp> ops) override {
    std::vector<FileOp>& kept = in_flight_[static_cast<size_t>(lane)];  // there is one at a time [E4]
    kept.assign(ops.begin(), ops.end());
    if (lane == Lane::kLog) log_asked_ = Now();
    watch_->Begins(kept);
    lanes_[static_cast<size_t>(lane)]->Push({lane, ticket, kept});
  }

  void OnBatch(const BatchResult& result) {
    if (stopped()) return;
    if (result.ok) watch_->Completed(in_flight_[static_cast<size_t>(result.lane)]);
    in_flight_[static_cast<size_t>(result.lane)].clear();
    if (result.lane == Lane::kLog) log_asked_ = kNever;
    if (result.lane == Lane::kLog && result.syncing > 0) log_syncs_.Observe(static_cast<double>(result.syncing) / kSecond);
    if (!result.ok) {
      disk_error_ = result.what;
      denied_file_ = result.denied;
      Feed(DiskFailed{result.lane, result.ticket, result.failed_op, result.error});
      return;
    }
    disk_error_.clear();  // a failure that was survived explains no later halt
    denied_file_.reset();
    Complete(result.lane, result.ticket);
    Feed(DiskDone{result.lane, result.ticket, result.reads});
  }

  void OnListen(const v1::Hello& hello) override {
    hello_ = hello;
    hello_.set_process_id(static_cast<uint64_t>(getpid()));
    if (std::exchange(listening_, true)) return;
    const auto taken = AfterHandshake(tls_, [this](asio::ip::tcp::socket socket, std::shared_ptr<void> place, Security security) {
      Accept(std::move(socket), hello_, std::move(place), std::move(security));
    });
    if (std::optional<Failure> failure = listener_.Listen(limits_.accepted(), taken)) return Fail(std::move(*failure));
    if (auto failure = zookeeper_.has_value() ? zookeeper_->Listen(limits_.accepted()) : std::nullopt) Fail(std::move(*failure));
  }

  void OnOtherSend(const Effects::SendOp& send) override {
    const auto* const segment = Message{send.kind, send.body}.As<v1::ZkSegment>();
    if (segment != nullptr && zookeeper_.has_value()) zookeeper_->Send(send.to, *segment);
  }

  void OnOtherClose(ConnId conn) override {
    if (zookeeper_.has_value()) zookeeper_->Close(conn);
  }

  std::optional<v1::Farewell> OnGuest(ConnId conn, const v1::Hello& hello) override {
    std::optional<v1::Farewell> refusal;
    if (tls_.has_value()) refusal = tls_->Enter(conn, hello, PeerOf(conn) != nullptr);
    if (refusal.has_value()) {
      if (tls_.has_value()) tls_->Leave(conn);
      return refusal;
    }
    if (const TlsIdentity* const peer = PeerOf(conn); peer != nullptr && !peer->proxy.empty()) tls_->EnterProxy(conn, *peer);
    if (const TlsIdentity* const peer = PeerOf(conn)) tls_->NoteClient(*peer, std::chrono::system_clock::now(), /*is_new=*/true);
    ++guests_;
    return std::nullopt;
  }

  void OnLeft(ConnId conn) override {
    --guests_;
    events_wanted_.erase(conn);
    if (tls_.has_value()) tls_->Leave(conn);
  }

  void OnMessage(ConnId conn, const Message& message) override {
    tally_.Hear(Unwrapped(message));
    if (const auto* const relay = message.As<v1::Relay>()) {
      ++proxy_messages_;
      if (relay->renewal().has_tls() && tls_.has_value()) tls_->HearProxy(conn, relay->renewal().tls());
    }
    if (message.kind == MessageKind::kAppendRequest || message.kind == MessageKind::kSnapshotChunk) {
      leader_heard_ = now();
      heard_chunk_ = message.kind == MessageKind::kSnapshotChunk;
    }
    if (const auto* status = message.As<v1::StatusRequest>(); status != nullptr && status->events_from() != 0) {
      events_wanted_[conn] = status->events_from();
    }
    Node::OnMessage(conn, message);
  }

  void Encode(ConnId to, MessageKind kind, google::protobuf::Message* body, std::string* frame) override {
    if (kind == MessageKind::kStatusReply) Report(to, static_cast<v1::StatusReply*>(body));
    Node::Encode(to, kind, body, frame);
    const auto* const reply = Unwrapped({kind, body}).As<v1::Reply>();
    if (reply == nullptr) return;
    ++tally_.answers[reply->outcome().code()];
    (reply->outcome().seq() == 0 ? reads_ : writes_).Observe(reply->took_ns());
  }

  // Adds what only the driver knows: why it has closed connections, and the state of its certificates.
  void Report(ConnId to, v1::StatusReply* reply) {
    const auto add = [reply](const char* name, uint64_t value) {
      v1::Counter* counter = reply->add_counters();
      counter->set_name(name);
      counter->set_value(value);
    };
    reply->set_rejoins(options_.rejoins);
    if (proxy_messages_ > 0) add("proxy_messages", proxy_messages_);
    add("closed_unread", counters().overflowed);
    add("closed_silent", counters().silent);
    add("closed_unfinished", counters().unfinished);
    add("closed_malformed", counters().malformed);
    add("disk_busy_seconds", log_asked_ == kNever ? 0 : static_cast<uint64_t>((Now() - log_asked_) / kSecond));
    if (tls_.has_value()) tls_->Report(reply->mutable_tls(), to);
    if (tls_.has_value()) tls_->ReportProxies(*reply);
    if (zookeeper_.has_value()) zookeeper_->Report(*reply->mutable_zookeeper());
    if (options_.on_status != nullptr) options_.on_status(*reply);
    const auto wanted = events_wanted_.extract(to);
    if (!wanted.empty() && options_.on_events_wanted != nullptr) options_.on_events_wanted(wanted.mapped(), *reply);
  }

  void OnEvent(const CoreEvent& event) override {
    if (event.kind == CoreEvent::kSteppedDown) leader_heard_ = now();
    if (event.kind == CoreEvent::kMasterServing && leader_heard_ != kNever) {
      failovers_.Observe(static_cast<double>(now() - std::exchange(leader_heard_, kNever)) / kSecond);
    }
    if (event.kind == CoreEvent::kSessionClosing) ++tally_.sessions_ended[static_cast<v1::SessionEnd>(event.reason)];
    if (options_.on_event != nullptr) options_.on_event(event);
  }

  void OnHalt(const Effects::HaltOp& halt) override {
    if (halt.why == HaltReason::kDiskFailure && denied_file_.has_value())
      return Fail(AccessDenied(options_.directory, *denied_file_));
    Fail(FailureOfHalt(halt.why, halt.detail, options_.directory, disk_error_));
  }

  asio::io_context& io_;
  const ServerOptions options_;
  const Limits limits_;  // those of options_, lowered to what the process has descriptors for
  const replica::ServerConfig config_;
  replica::Server core_;
  Directory directory_;
  Listener listener_;
  std::optional<ServerTls> tls_;  // none: nothing is encrypted
  BootTimer tls_timer_;
  std::shared_ptr<SaslServer> sasl_;  // null: SASL is off
  std::optional<ZkPort> zookeeper_;
  bool listening_ = false;
  bool leaving_ = false;
  bool compared_ = false;     // its options, with the cell's settings
  bool heard_chunk_ = false;  // the latest message of a leader was part of a snapshot
  v1::Hello hello_;
  Time log_asked_ = kNever;            // when the log was given what is in flight
  uint64_t room_ = 0;                  // on the volume, as the core was told last
  uint64_t guests_ = 0;
  WarningLimiter warnings_;
  uint64_t proxy_messages_ = 0;  // received
  std::map<ConnId, uint64_t> events_wanted_;  // by status requests that have no response yet
  Tally tally_;
  prometheus::Histogram log_syncs_{kSyncSeconds};
  Latencies reads_;
  Latencies writes_;
  Time leader_heard_ = kNever;  // another leader, or this one, before it stepped down; kNever: none since this replica became master
  prometheus::Histogram failovers_{kFailoverSeconds};
  LoopQuestion<ReplicaMetrics> metrics_{io_, [this] { return Measure(); }};
  std::string disk_error_;
  std::optional<std::string> denied_file_;  // The file of that error, if the permission was missing.
  std::optional<Failure> failure_;
  std::array<std::vector<FileOp>, kLaneCount> in_flight_;
  std::optional<FileWatch> watch_;
  std::array<std::unique_ptr<LaneThread>, kLaneCount> lanes_;  // last: their threads post to io_ and use directory_
};

RealServer::RealServer(ServerOptions options)
    : io_(std::make_unique<asio::io_context>(1)), host_(std::make_unique<Host>(*io_, std::move(options))) {}
RealServer::~RealServer() = default;
std::optional<Failure> RealServer::Prepare() { return host_->Prepare(); }
uint16_t RealServer::port() const { return host_->listener().port(); }
uint16_t RealServer::zookeeper_port() const { return host_->zookeeper_port(); }
const std::string& RealServer::warning() const { return host_->listener().warning(); }
std::optional<Failure> RealServer::Run() { return host_->Run(); }
std::string RealServer::BackupOfMemory() const { return host_->BackupOfMemory(); }
void RealServer::RequestStop() {
  asio::post(*io_, [host = host_.get()] { host->Leave(); });
}
void RealServer::StopIf(std::function<bool(const v1::StatusReply&)> ends) {
  asio::post(*io_, [host = host_.get(), ends = std::move(ends)] { host->StopIf(ends); });
}
std::optional<ReplicaMetrics> RealServer::Measure(Duration patience) { return host_->metrics().Ask(patience); }
asio::io_context& RealServer::io() { return *io_; }

}  // namespace bramah::net_real
