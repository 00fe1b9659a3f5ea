#include "net_real/metrics/http_listener.h"

#include <algorithm>
#include <csignal>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "civetweb.h"
#include "net_real/base/endpoint.h"
#include "net_real/transport/listen_address.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

// Who connects and asks nothing has one thread to himself for so long.
constexpr const char* kThreads = "16";
constexpr const char* kRequestMilliseconds = "1000";

Failure CannotAnswer(const std::string& endpoint, const std::string& why) {
  return {kExitConfig, "cannot_listen", "cannot answer HTTP on " + endpoint + ": " + why,
          "pass a --metrics HOST:PORT whose address this machine owns and whose port is free"};
}

Failure HttpIsExposed(const std::string& endpoint) {
  return {kExitConfig, "bad_configuration",
          "--metrics " + endpoint + " can be reached by other machines, and HTTP is not encrypted",
          "name a loopback address, or accept the risk with --plaintext"};
}

// Threads that are made while it lives get no signals: those are for the loop.
class WithoutSignals {
 public:
  WithoutSignals() {
    sigset_t all;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before_);
  }
  WithoutSignals(const WithoutSignals&) = delete;
  ~WithoutSignals() { pthread_sigmask(SIG_SETMASK, &before_, nullptr); }

 private:
  sigset_t before_;
};

// What mg_start has against its settings, while this thread is in it.
thread_local std::string* complaint = nullptr;

// All other threads complain of what strangers send, who are told so.
int OnComplaint(const mg_connection*, const char* text) {
  if (complaint != nullptr && complaint->empty()) *complaint = text;
  return 1;
}

void Send(mg_connection* conn, const HttpAnswer& answer, bool with_text) {
  const std::string length = std::to_string(answer.text.size());
  mg_response_header_start(conn, answer.status);
  mg_response_header_add(conn, "Content-Type", "text/plain; version=0.0.4; charset=utf-8", -1);
  mg_response_header_add(conn, "Content-Length", length.c_str(), -1);
  mg_response_header_send(conn);
  if (with_text) mg_write(conn, answer.text.data(), answer.text.size());
}

}  // namespace

HttpListener::HttpListener(Answer answer) : answer_(std::move(answer)), server_(nullptr, mg_stop) {}
HttpListener::~HttpListener() = default;

std::optional<Failure> HttpListener::Listen(const std::string& endpoint, bool exposed) {
  const std::optional<HostPort> parsed = ParseEndpoint(endpoint);
  if (!parsed.has_value()) return CannotAnswer("'" + endpoint + "'", "it is no endpoint");
  asio::io_context io;
  std::error_code error;
  const std::vector<tcp::endpoint> addresses = AddressesToListen(io, *parsed, error);
  if (error) return CannotAnswer(endpoint, error.message());
  // Debian's civetweb knows no other.
  const auto address = std::find_if(addresses.begin(), addresses.end(), [](const auto& a) { return a.address().is_v4(); });
  if (address == addresses.end()) return CannotAnswer(endpoint, "it has no IPv4 address");
  if (!exposed && !address->address().is_loopback()) return HttpIsExposed(endpoint);

  const std::string why = Start(address->address().to_string(), address->port());
  return why.empty() ? std::nullopt : std::optional<Failure>(CannotAnswer(endpoint, why));
}

std::string HttpListener::Start(const std::string& host, uint16_t port) {
  const std::string wanted = host + ":" + std::to_string(port);
  const char* settings[] = {"listening_ports",    wanted.c_str(),       "num_threads", kThreads,
                            "request_timeout_ms", kRequestMilliseconds, nullptr};
  mg_callbacks callbacks{};
  callbacks.begin_request = OnRequest;
  callbacks.log_message = OnComplaint;
  std::string why;
  complaint = &why;
  {
    const WithoutSignals without_signals;
    server_.reset(mg_start(&callbacks, this, settings));
  }
  complaint = nullptr;
  if (server_ == nullptr) return why.empty() ? "no threads can be started" : why;
  mg_server_port taken{};
  mg_get_server_ports(server_.get(), 1, &taken);
  address_ = host + ":" + std::to_string(taken.port);
  return "";
}

int HttpListener::OnRequest(mg_connection* conn) {
  const auto* const listener = static_cast<const HttpListener*>(mg_get_user_context_data(conn));
  const mg_request_info& request = *mg_get_request_info(conn);
  const std::string_view method = request.request_method;
  HttpAnswer answer{405, "only GET is answered here\n"};
  if (method == "GET" || method == "HEAD") answer = listener->answer_(request.local_uri == nullptr ? "" : request.local_uri);
  Send(conn, answer, method != "HEAD");
  return answer.status;
}

}  // namespace bramah::net_real
