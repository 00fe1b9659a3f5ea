#include "net_real/proxy.h"

#include <unistd.h>

#include <chrono>
#include <utility>

#include "core/proxy/proxy.h"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/limits.h"
#include "net_real/node.h"
#include "net_real/policy/server_tls.h"
#include "net_real/transport/listener.h"

namespace bramah::net_real {

class RealProxy::Host : public Node {
 public:
  Host(asio::io_context& io, ProxyOptions options)
      : Node(io), io_(io), options_(std::move(options)), limits_(Fit({}, RaiseDescriptorLimit())), listener_(io), tls_timer_(io) {
    config_.cell.cell = options_.cell;
    config_.cell_id = options_.cell_id;
    config_.cell.endpoints = options_.endpoints;
    config_.requires_certificates = !options_.tls.empty();
    config_.clients_max = limits_.clients;
  }
  Host(const Host&) = delete;
  Host& operator=(const Host&) = delete;
  ~Host() override {
    listener_.Close();
    Stop();
  }

  std::optional<Failure> Start() {
    if (!options_.tls.empty()) {
      tls_.emplace(io_, options_.on_line);
      if (std::optional<Failure> failure = tls_->Open(options_.tls, {.proxy = true})) return failure;
      config_.name = tls_->self().proxy;
      Encrypt({tls_->handshakes(), [this] { return tls_->DialContext(); }});
    }
    if (auto failure = listener_.Bind(io_, options_.listen, options_.plaintext || tls_.has_value())) return failure;
    core_.emplace(&config_);
    if (tls_.has_value()) LookAtCertificates();
    Feed(Boot{nullptr, EntropySeed(), {}, {}});
    return std::nullopt;
  }

  std::string endpoint() const { return FormatEndpoint({listener_.address().to_string(), listener_.port()}); }
  size_t clients() const { return core_.has_value() ? core_->clients() : 0; }

 private:
  void Step(Time now, const Input& input, Effects& out) override { core_->Step(now, input, out); }
  void OnEvent(const CoreEvent& event) override { options_.on_event(event); }

  // `cert check` asks the master for the state of its proxies.
  void Encode(ConnId to, MessageKind kind, google::protobuf::Message* body, std::string* frame) override {
    auto* const relay = kind == MessageKind::kRelay ? static_cast<v1::Relay*>(body) : nullptr;
    if (relay != nullptr && relay->has_renewal() && tls_.has_value() && std::exchange(reported_on_, to) != to) {
      tls_->Report(relay->mutable_renewal()->mutable_tls());
    }
    Node::Encode(to, kind, body, frame);
  }

  void OnListen(const v1::Hello& hello) override {
    hello_ = hello;
    hello_.set_process_id(static_cast<uint64_t>(getpid()));
    if (std::exchange(listening_, true)) return;
    const auto taken = AfterHandshake(tls_, [this](asio::ip::tcp::socket socket, std::shared_ptr<void> place, Security security) {
      Accept(std::move(socket), hello_, std::move(place), std::move(security));
    });
    if (const std::optional<Failure> failure = listener_.Listen(limits_.accepted(), taken)) options_.on_failure(*failure);
  }

  // TLS ends here, so no replica sees that a client's certificate has been revoked or has expired.
  void LookAtCertificates() {
    const auto now = std::chrono::system_clock::now();
    tls_->Look(now);
    reported_on_ = ConnId();
    DismissIf([this, now](const TlsIdentity* peer, bool /*dialled*/) { return peer == nullptr ? "" : tls_->Judge(*peer, now); });
    tls_timer_.expires_at(ToTimePoint(Now() + TlsDirectory::kLookEvery));
    tls_timer_.async_wait([this](std::error_code cancelled) {
      if (!cancelled) LookAtCertificates();
    });
  }

  asio::io_context& io_;
  const ProxyOptions options_;
  const Limits limits_;
  proxy::ProxyConfig config_;
  std::optional<proxy::Proxy> core_;  // from Start on
  Listener listener_;
  std::optional<ServerTls> tls_;  // none: nothing is encrypted
  BootTimer tls_timer_;
  ConnId reported_on_;  // the uplink that has the present state of `tls_`
  v1::Hello hello_;
  bool listening_ = false;
};

RealProxy::RealProxy(asio::io_context& io, ProxyOptions options) : host_(std::make_unique<Host>(io, std::move(options))) {}
RealProxy::~RealProxy() = default;

std::optional<Failure> RealProxy::Start() { return host_->Start(); }
std::string RealProxy::endpoint() const { return host_->endpoint(); }
size_t RealProxy::clients() const { return host_->clients(); }

}  // namespace bramah::net_real
