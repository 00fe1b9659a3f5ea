#include "net_real/query/status.h"

#include <memory>
#include <utility>

#include "asio/io_context.hpp"
#include "core/wire/frame.h"
#include "net_real/base/endpoint.h"
#include "net_real/query/visitor.h"
#include "net_real/tls/tls_filter.h"
#include "net_real/transport/connection.h"
#include "net_real/transport/lookup.h"

namespace bramah::net_real {
namespace {

// Connection ids are positions in `answers`, counted from 1.
class Asker : public ConnectionOwner {
 public:
  Asker(const std::vector<std::string>& endpoints, std::shared_ptr<TlsDirectory> tls, const std::string& principal,
        const std::map<std::string, uint64_t>& events_from)
      : visitor_(io_, std::move(tls), principal),
        events_from_(events_from),
        answers_(endpoints.size()),
        pending_(endpoints.size()) {
    for (size_t i = 0; i < endpoints.size(); ++i) {
      answers_[i].endpoint = endpoints[i];
      connections_.push_back(visitor_.Visit(ConnId(i + 1), endpoints[i], this));
    }
  }

  std::vector<ReplicaStatus> Run(Duration timeout) {
    BootTimer limit(io_);
    limit.expires_at(ToTimePoint(Now() + timeout));
    limit.async_wait([this](std::error_code) { io_.stop(); });
    if (pending_ > 0) io_.run();
    for (auto& connection : connections_) connection->Close();
    for (ReplicaStatus& answer : answers_) {
      const std::string host = ParseEndpoint(answer.endpoint).value_or(HostPort()).host;
      if (answer.reachable || !Lookup::IsPending(host)) continue;
      answer.unresolved = "the resolver has not answered for '" + host + "'; check the name servers, or pass addresses";
    }
    return std::move(answers_);
  }

 private:
  void OnUp(ConnId conn, const v1::Hello& hello) override {
    ReplicaStatus& answer = answers_[conn.value() - 1];
    answer.process_id = hello.process_id();
    answer.cell = hello.cell();
    v1::StatusRequest request;
    request.set_id(conn.value());
    if (const auto from = events_from_.find(answer.endpoint); from != events_from_.end()) request.set_events_from(from->second);
    std::string frame;
    EncodeFrame(MessageKind::kStatusRequest, request, &frame);
    connections_[conn.value() - 1]->Queue(frame);
    connections_[conn.value() - 1]->Flush();
  }

  void OnMessage(ConnId conn, const Message& message) override {
    ReplicaStatus& answer = answers_[conn.value() - 1];
    if (const auto* why = message.As<v1::Farewell>()) answer.refusal = why->reason();
    const auto* reply = message.As<v1::StatusReply>();
    if (reply == nullptr) return;
    answer.reachable = true;
    answer.reply = *reply;
    connections_[conn.value() - 1]->Close();
    Finish();
  }

  void OnWritable(ConnId) override {}
  void OnDown(ConnId conn, CloseReason) override {
    ReplicaStatus& answer = answers_[conn.value() - 1];
    if (const v1::Farewell* const why = visitor_.refusal()) {
      (why->code() == v1::UNKNOWN_HOST ? answer.unresolved : answer.refusal) = why->reason();
    }
    answer.speaks_no_tls = answer.refusal == kPeerSpeaksNoTls;
    Finish();
  }

  void Finish() {
    if (--pending_ == 0) io_.stop();
  }

  asio::io_context io_{1};
  Visitor visitor_;
  const std::map<std::string, uint64_t>& events_from_;
  std::vector<std::shared_ptr<Connection>> connections_;
  std::vector<ReplicaStatus> answers_;
  size_t pending_;
};

}  // namespace

std::vector<ReplicaStatus> AskStatus(const std::vector<std::string>& endpoints, Duration timeout,
                                     std::shared_ptr<TlsDirectory> tls, const std::string& principal,
                                     const std::map<std::string, uint64_t>& events_from) {
  return Asker(endpoints, std::move(tls), principal, events_from).Run(timeout);
}

}  // namespace bramah::net_real
