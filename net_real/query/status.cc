#include "net_real/query/status.h"

#include <algorithm>
#include <list>
#include <memory>
#include <utility>

#include "asio/io_context.hpp"
#include "core/api/features.h"
#include "core/wire/frame.h"
#include "net_real/base/endpoint.h"
#include "net_real/base/failure.h"
#include "net_real/query/visitor.h"
#include "net_real/tls/tls_filter.h"
#include "net_real/transport/connection.h"
#include "net_real/transport/lookup.h"

namespace bramah::net_real {
namespace {

// Asks each endpoint as any client would dial it, and each address of a name that has several.
class Asker : public ConnectionOwner {
 public:
  Asker(const std::vector<std::string>& endpoints, std::shared_ptr<TlsDirectory> tls, const std::string& principal,
        const std::map<std::string, uint64_t>& events_from)
      : endpoints_(endpoints), events_from_(events_from), visitor_(io_, std::move(tls), principal) {
    for (size_t i = 0; i < endpoints.size(); ++i) {
      AskAddresses(i);
      Ask(i, endpoints[i]);
    }
  }

  std::vector<ReplicaStatus> Run(Duration timeout) {
    BootTimer limit(io_);
    limit.expires_at(ToTimePoint(Now() + timeout));
    limit.async_wait([this](std::error_code) { io_.stop(); });
    if (pending_ > 0) io_.run();
    std::vector<ReplicaStatus> answers(endpoints_.size());
    for (Query& query : queries_) {
      query.connection->Close();
      Merge(std::move(query.answer), endpoints_[query.endpoint], answers[query.endpoint]);
    }
    for (size_t i = 0; i < answers.size(); ++i) {
      ReplicaStatus& answer = answers[i];
      answer.endpoint = endpoints_[i];
      if (answer.replicas.size() == 1) answer.replicas.clear();
      const std::string host = ParseEndpoint(answer.endpoint).value_or(HostPort()).host;
      if (answer.reachable || !Lookup::IsPending(host)) continue;
      answer.unresolved = "the resolver has not answered for '" + host + "'; check the name servers, or pass addresses";
    }
    return answers;
  }

 private:
  // Its position in `queries_`, counted from 1, is the id of its connection.
  struct Query {
    size_t endpoint = 0;  // the position in `endpoints_` for which it is made
    std::shared_ptr<Connection> connection;
    ReplicaStatus answer;
  };

  // Adds one query's answer to `all`, that of the endpoint `asked`.
  static void Merge(ReplicaStatus one, const std::string& asked, ReplicaStatus& all) {
    std::vector<ReplicaStatus> replicas = std::move(all.replicas);
    const auto is_same = [&one](const ReplicaStatus& other) {
      return other.process_id == one.process_id && other.reply.member() == one.reply.member() &&
             other.reply.cell_id() == one.reply.cell_id();
    };
    if (one.reachable && one.endpoint != asked && std::ranges::none_of(replicas, is_same)) replicas.push_back(one);
    if (!all.reachable && (one.reachable || all.refusal.empty())) all = std::move(one);
    all.replicas = std::move(replicas);
  }

  void Ask(size_t endpoint, const std::string& at) {
    Query& query = queries_.emplace_back();
    query.endpoint = endpoint;
    query.answer.endpoint = at;
    query.connection = visitor_.Visit(ConnId(queries_.size()), at, this);
    ++pending_;
  }

  // Only the first query of a process waits for the resolver, as its dial does anyway.
  void AskAddresses(size_t endpoint) {
    const HostPort name = ParseEndpoint(endpoints_[endpoint]).value_or(HostPort());
    std::error_code is_name;
    asio::ip::make_address(name.host, is_name);
    if (!is_name || name.host.empty()) return;
    const auto ask_each = [this, endpoint, name](const auto& /*answer*/) {
      const std::vector<std::string> addresses = Lookup::Latest(name.host);
      if (addresses.size() < 2) return;
      for (const std::string& address : addresses) Ask(endpoint, FormatEndpoint({address, name.port}));
    };
    if (!Lookup::Latest(name.host).empty()) return ask_each(nullptr);
    lookups_.emplace_back(io_, name.host, ask_each);
  }

  void OnUp(ConnId conn, const v1::Hello& hello) override {
    ReplicaStatus& answer = queries_[conn.value() - 1].answer;
    answer.process_id = hello.process_id();
    answer.cell = hello.cell();
    answer.lacks_baseline = !HasBaseline(hello.features());
    v1::StatusRequest request;
    request.set_id(conn.value());
    const auto from = events_from_.find(endpoints_[queries_[conn.value() - 1].endpoint]);
    if (from != events_from_.end()) request.set_events_from(from->second);
    std::string frame;
    EncodeFrame(MessageKind::kStatusRequest, request, &frame);
    queries_[conn.value() - 1].connection->Queue(frame);
    queries_[conn.value() - 1].connection->Flush();
  }

  void OnMessage(ConnId conn, const Message& message) override {
    ReplicaStatus& answer = queries_[conn.value() - 1].answer;
    if (const auto* why = message.As<v1::Farewell>()) answer.refusal = why->reason();
    const auto* reply = message.As<v1::StatusReply>();
    if (reply == nullptr) return;
    answer.reachable = true;
    answer.reply = *reply;
    queries_[conn.value() - 1].connection->Close();
    Finish();
  }

  void OnDown(ConnId conn, CloseReason) override {
    ReplicaStatus& answer = queries_[conn.value() - 1].answer;
    if (const v1::Farewell* const why = visitor_.refusal()) {
      const bool is_local = why->code() == v1::UNKNOWN_HOST || why->code() == v1::NO_RESOURCES;
      (is_local ? answer.unresolved : answer.refusal) = why->reason();
    }
    answer.speaks_no_tls = answer.refusal == kPeerSpeaksNoTls;
    Finish();
  }

  void Finish() {
    if (--pending_ == 0) io_.stop();
  }

  const std::vector<std::string>& endpoints_;
  const std::map<std::string, uint64_t>& events_from_;
  asio::io_context io_{1};
  Visitor visitor_;
  std::list<Lookup> lookups_;
  std::vector<Query> queries_;
  size_t pending_ = 0;
};

}  // namespace

std::vector<ReplicaStatus> AskStatus(const std::vector<std::string>& endpoints, Duration timeout,
                                     std::shared_ptr<TlsDirectory> tls, const std::string& principal,
                                     const std::map<std::string, uint64_t>& events_from) try {
  return Asker(endpoints, std::move(tls), principal, events_from).Run(timeout);
} catch (const std::system_error& error) {
  const Failure failure = FailureOfSystem(error);
  std::vector<ReplicaStatus> answers(endpoints.size());
  for (size_t i = 0; i < endpoints.size(); ++i) {
    answers[i].endpoint = endpoints[i];
    answers[i].unresolved = failure.cause + "; " + failure.remedy;
  }
  return answers;
}

std::vector<ReplicaStatus> OnePerReplica(std::vector<ReplicaStatus> answers) {
  std::vector<ReplicaStatus> each;
  for (ReplicaStatus& answer : answers) {
    each.insert(each.end(), answer.replicas.begin(), answer.replicas.end());
    if (answer.replicas.empty()) each.push_back(std::move(answer));
  }
  return each;
}

}  // namespace bramah::net_real
