#include "net_real/policy/server_tls.h"

#include <array>
#include <system_error>
#include <vector>

#include "core/base/hash.h"
#include "net_real/base/clock.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;
using std::chrono::system_clock;

constexpr std::array<int64_t, 5> kWarnDays = {1, 3, 7, 14, 30};

int64_t SecondsOf(system_clock::time_point time) {
  return std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
}

}  // namespace

std::optional<Failure> ServerTls::Open(const std::string& path, const TlsDirectory::Owner& owner) {
  grace_ = owner.grace;
  if (auto failure = directory_.Open(path, owner)) return failure;
  if (!directory_.current().warning.empty()) tell_("warning: " + path + ": " + directory_.current().warning);
  return std::nullopt;
}

void ServerTls::Accept(tcp::socket socket, Handshakes::Done done, TlsFilter::End end) {
  std::error_code error;
  const tcp::endpoint from = socket.remote_endpoint(error);
  const std::string address = error ? "an unknown address" : from.address().to_string();
  const auto judge = [this, address, done = std::move(done)](tcp::socket taken, Security security) {
    if (security.fault.empty()) return done(std::move(taken), std::move(security));
    ReportRefusal(address + " was rejected: " + security.fault);
  };
  handshakes_.Accept(std::move(socket), directory_.current().context, judge, end);
}

std::shared_ptr<SSL_CTX> ServerTls::DialContext() const {
  return directory_.current().mode == TlsMode::kAccept ? nullptr : directory_.current().context;
}

std::optional<v1::Farewell> ServerTls::Enter(ConnId conn, const v1::Hello& hello, bool proven) {
  if (proven) return std::nullopt;
  const uint32_t member = hello.role() == v1::Hello::CLIENT ? 0 : hello.member();
  const std::string refusal = JudgePlaintext(/*dialled=*/false);
  if (refusal.empty()) {
    plaintext_[conn] = {member, member == 0 ? hello.principal() : ""};
    return std::nullopt;
  }
  const std::string who = member == 0 ? "a client" : "replica " + std::to_string(member);
  ReportRefusal(who + " at " + hello.address().substr(0, hello.address().rfind(':')) +
                " was rejected: it does not speak TLS; give it a certificate");
  v1::Farewell why;
  why.set_code(v1::CERTIFICATE_REFUSED);
  why.set_reason(refusal);
  return why;
}

void ServerTls::ReportRefusal(const std::string& line) {
  if (refusals_.Admits(Now(), line)) tell_(line);
}

void ServerTls::Leave(ConnId conn) {
  plaintext_.erase(conn);
  proxies_.erase(conn);
}

void ServerTls::NoteClient(const TlsIdentity& peer, system_clock::time_point now, bool is_new) {
  constexpr size_t kDueClientsMax = 100;  // Each is a time series.
  if (peer.serves()) return;
  if (now < peer.validity().NoticeAt(kRenewalNotice)) {
    if (is_new) due_clients_.erase(peer.principal);
  } else if (due_clients_.size() < kDueClientsMax) {
    due_clients_[peer.principal] = SecondsOf(peer.end);
  }
}

void ServerTls::EnterProxy(ConnId conn, const TlsIdentity& proxy) {
  proxies_[conn].set_name(proxy.proxy);
  proxies_[conn].mutable_tls()->set_begin_s(SecondsOf(proxy.begin));
  proxies_[conn].mutable_tls()->set_end_s(SecondsOf(proxy.end));
}

void ServerTls::HearProxy(ConnId conn, const v1::TlsState& state) {
  if (const auto proxy = proxies_.find(conn); proxy != proxies_.end()) *proxy->second.mutable_tls() = state;
}

void ServerTls::ReportProxies(v1::StatusReply& status) const {
  for (const auto& [conn, proxy] : proxies_) *status.add_proxies() = proxy;
}

void ServerTls::Look(system_clock::time_point now) {
  std::erase_if(due_clients_, [now](const auto& client) { return client.second < SecondsOf(now - std::chrono::days(1)); });
  const std::string news = directory_.Refresh(Now());
  if (!news.empty()) tell_(news);
  WarnOfEnd(now);
}

void ServerTls::WarnOfEnd(system_clock::time_point now) {
  const Validity validity = directory_.current().self.validity();
  const system_clock::time_point end = validity.end;
  std::optional<int64_t> step;
  if (now > end) {
    step = -1 - std::chrono::floor<std::chrono::hours>(now - end).count();
  } else {
    for (const int64_t days : kWarnDays) {
      if (!step.has_value() && now > validity.NoticeAt(std::chrono::days(days))) step = days;
    }
  }
  if (std::exchange(warned_, step) == step || !step.has_value()) return;
  const std::string& issuer = directory_.current().self.expiring_issuer;
  const std::string whose = self().proxy.empty() ? "this replica's" : "this proxy's";
  const std::string what = issuer.empty() ? whose + " certificate" : "the CA " + issuer + " in " + whose + " chain";
  if (*step > 0) return tell_("warning: " + what + " " + validity.NoticeText(std::chrono::days(*step)) + "; renew it");
  tell_("error: " + what + " has expired; renew it: clients refuse it, and so do replicas" +
        (issuer.empty() ? " without a grace period" : ""));
}

std::string ServerTls::Judge(const TlsIdentity& peer, system_clock::time_point now) const {
  if (directory_.current().revoked.contains(peer.serial)) return "this side's certificate has been revoked; issue another one";
  if (!directory_.current().Trusts(peer.authority)) {
    return "the peer no longer trusts the CA of this side's certificate; connect with a certificate from a trusted CA";
  }
  if (now > peer.issuers_end) return "a CA in the chain of this side's certificate has expired; renew that CA, and connect again";
  const std::chrono::days grace = peer.replica == 0 ? std::chrono::days(0) : grace_;
  return now - grace > peer.end ? "this side's certificate has expired; renew it, and connect again" : "";
}

bool ServerTls::IsBetterMaster(const TlsIdentity& peer, system_clock::time_point now) const {
  if (peer.is_any_replica()) return false;  // It names no successor, and such replicas share one certificate.
  return now > directory_.current().self.end && peer.replica != 0 && now <= peer.end && !directory_.current().Disowns(peer);
}

std::string ServerTls::JudgePlaintext(bool dialled) const {
  const bool refused = dialled ? DialContext() != nullptr : directory_.current().mode == TlsMode::kRequire;
  return refused ? "this replica accepts only encrypted connections; pass a certificate directory with --tls" : "";
}

void ServerTls::Report(v1::TlsState* state, ConnId asker) const {
  const TlsSetup& setup = directory_.current();
  state->set_mode(NameOf(setup.mode));
  state->set_begin_s(SecondsOf(setup.self.begin));
  state->set_end_s(SecondsOf(setup.self.end));
  state->set_problem(directory_.problem());
  state->set_authority(setup.authority);
  uint64_t revoked = 1;
  for (const std::string& serial : setup.revoked) revoked = FoldHash(revoked, Hash64(serial));
  state->set_revoked_hash(revoked);
  state->set_revoked_count(setup.revoked.size());
  for (const TlsAuthority& authority : setup.trusted) {
    v1::TrustedAuthority* const told = state->add_trusted();
    told->set_name(authority.name);
    told->set_sha256(authority.sha256);
    told->set_end_s(SecondsOf(authority.end));
  }
  std::map<std::pair<uint32_t, std::string>, uint64_t> connections;
  for (const auto& [conn, who] : plaintext_) {
    if (conn != asker) ++connections[who];
  }
  for (const auto& [who, count] : connections) {
    v1::PlaintextPeer* const told = state->add_plaintext();
    told->set_member(who.first);
    told->set_principal(who.second);
    told->set_connections(count);
  }
}

Listener::Taken AfterHandshake(std::optional<ServerTls>& tls,
                               std::function<void(asio::ip::tcp::socket, std::shared_ptr<void>, Security)> accept) {
  return [&tls, accept = std::move(accept)](asio::ip::tcp::socket socket, std::shared_ptr<void> place) {
    if (!tls.has_value()) return accept(std::move(socket), std::move(place), {});
    tls->Accept(std::move(socket), [accept, place = std::move(place)](asio::ip::tcp::socket secured, Security security) {
      accept(std::move(secured), place, std::move(security));
    });
  };
}

}  // namespace bramah::net_real
