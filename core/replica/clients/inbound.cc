#include "core/replica/clients/inbound.h"

#include <algorithm>
#include <utility>

#include "core/base/check.h"

namespace bramah::replica {
namespace {

// Principals whose load a status reports.
constexpr size_t kBusiestReported = 3;
// About the size of one name in a listing, with its metadata.
constexpr size_t kChildBytes = 40;

void AddCounter(v1::StatusReply& reply, const char* name, uint64_t value, uint64_t limit) {
  v1::Counter& counter = *reply.add_counters();
  counter.set_name(name);
  counter.set_value(value);
  counter.set_limit(limit);
}

}  // namespace

Inbound::Inbound(const ServerConfig* config)
    : config_(config),
      door_(config->self.value(), config->admission),
      channel_door_(config->self.value(), {.clients = config->channels_max}),
      pace_(config->admission.rate),
      windows_(config->window_bytes, /*mark=*/0) {}

Accepted& Inbound::At(ConnId conn) {
  const auto found = accepted_.find(conn);
  BRAMAH_CHECK(found != accepted_.end());
  return found->second;
}

uint64_t Inbound::SessionsAt(ConnId conn, uint64_t sessions) const {
  return IsChannel(conn) ? 0 : sessions - std::min<uint64_t>(sessions, channel_door_.with_session());
}

std::optional<v1::Farewell> Inbound::Admit(Time now, ConnId conn, const v1::Hello& theirs, ReplicaId member, uint64_t sessions) {
  if (std::optional<v1::Farewell> full = DoorOf(conn).Enter(conn, theirs, SessionsAt(conn, sessions))) return full;
  if (!member) pace_.Enter(now, conn, theirs.principal());
  if (!member && !theirs.proxy().empty()) channels_.Add(conn);
  if (!member && (!IsChannel(conn) || theirs.relays_pings())) windows_.Enter(conn, theirs.lease_ns());
  accepted_[conn] = Accepted{.role = theirs.role(),
                             .member = member,
                             .stream = theirs.connection_number(),
                             .nonce = {theirs.nonce_high(), theirs.nonce_low()},
                             .principal = theirs.principal(),
                             .address = theirs.address(),
                             .process_id = theirs.process_id(),
                             .features = theirs.features(),
                             .cell_id = theirs.cell_id(),
                             .disk_high = theirs.disk_high(),
                             .disk_low = theirs.disk_low(),
                             .boot = theirs.boot(),
                             .site = theirs.site(),
                             .origin = theirs.origin()};
  return std::nullopt;
}

void Inbound::Forget(ConnId conn) {
  accepted_.erase(conn);
  postponed_.Forget(conn);
  DoorOf(conn).Leave(conn);
  pace_.Leave(conn);
  windows_.Leave(conn);
}

std::vector<ConnId> Inbound::ForgetProxy(ConnId link) {
  const ConnId proxy = channels_.ProxyAt(link);
  BRAMAH_CHECK(proxy);
  channels_.Remove(link);
  std::vector<ConnId> gone;
  for (auto at = accepted_.upper_bound(proxy); at != accepted_.end() && ProxyOf(at->first) == proxy; ++at)
    gone.push_back(at->first);
  return gone;
}

std::optional<v1::Farewell> Inbound::AdmitZooKeeper(ConnId conn, const std::string& principal, SessionId resumed,
                                                    uint64_t sessions) {
  v1::Hello guest;
  guest.set_role(v1::Hello::CLIENT);
  guest.set_principal(principal);
  guest.set_session(resumed.value());
  guest.set_nonce_low(1);  // it wants a session
  return door_.Enter(conn, guest, SessionsAt(conn, sessions));
}

std::optional<v1::Farewell> Inbound::AskForSession(ConnId conn, uint64_t sessions) {
  return DoorOf(conn).AskForSession(conn, SessionsAt(conn, sessions));
}

bool Inbound::BeginExport(ConnId conn) { return !std::exchange(At(conn).exports, true); }

void Inbound::ResumeRequests(Time now, Effects& out,
                             absl::FunctionRef<void(ConnId, const Accepted&, const v1::Request&)> handle) {
  for (uint32_t work = 0; work < config_->step_work_max; ++work) {
    const std::optional<admission::Pace::Request> next = pace_.Next(now);
    if (!next.has_value()) break;
    handle(next->conn, At(next->conn), next->message);
  }
  if (pace_.due() != kNever) out.Arm(TimerId::kAdmission, pace_.due());
}

void Inbound::AnswerPostponed(absl::FunctionRef<void(ConnId, const Accepted&, const Message&)> handle) {
  postponed_.AnswerAll([&](ConnId conn, const Message& question) {
    const auto from = accepted_.find(conn);
    if (from != accepted_.end()) handle(conn, from->second, question);
  });
}

void Inbound::FinishStep(Time now, Effects& out, size_t first) {
  for (const Effects::Ref ref : out.ops().subspan(first)) {
    if (ref.op != Effects::Op::kSend) continue;
    const Effects::SendOp& send = out.send(ref);
    const Message sent{send.kind, send.body};
    if (const auto* reply = sent.As<v1::Reply>()) {
      const size_t children = static_cast<size_t>(reply->outcome().children_size());
      pace_.Answered(now, send.to, reply->outcome().contents().size() + children * kChildBytes);
    } else if (const auto* created = sent.As<v1::CreateSessionReply>(); created != nullptr && created->code() == v1::OK) {
      DoorOf(send.to).HasSession(send.to);
    }
  }
  channels_.Relay(out, first);
}

void Inbound::Describe(Time now, v1::StatusReply& reply) const {
  AddCounter(reply, "clients", door_.clients(), door_.limits().clients);
  if (!channels_.proxies().empty()) {
    AddCounter(reply, "proxies", channels_.proxies().size(), 0);
    AddCounter(reply, "proxied_clients", channel_door_.clients(), channel_door_.limits().clients);
  }
  AddCounter(reply, "refused_full", door_.refused_full(), 0);
  AddCounter(reply, "refused_principal", door_.refused_principal(), door_.limits().clients_of_one());
  AddCounter(reply, "requests_slowed", pace_.slowed(), config_->admission.rate);
  for (v1::PrincipalLoad& load : pace_.Busiest(now, kBusiestReported)) *reply.add_busiest() = std::move(load);
}

}  // namespace bramah::replica
