#include "net_real/metrics/http_listener.h"

#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/event.h>
#include <event2/http.h>
#include <event2/listener.h>
#include <event2/thread.h>
#include <sys/socket.h>

#include <algorithm>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <list>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "asio/post.hpp"
#include "asio/thread_pool.hpp"
#include "net_real/base/clock.h"
#include "net_real/base/endpoint.h"
#include "net_real/transport/listen_address.h"

namespace bramah::net_real {
namespace {

using asio::ip::tcp;

// A response may wait for the replica's thread or for a disk.
constexpr size_t kHttpThreads = 16;
// Connections take descriptors from the replica. Each limit applies by itself.
constexpr size_t kHttpReadingMax = 32;
constexpr size_t kHttpPendingMax = 32;
constexpr int kHttpBacklog = 128;
constexpr timeval kHttpSweepEvery{0, 500'000};
constexpr int kHttpWriteSeconds = 5;
constexpr ev_ssize_t kHttpRequestBytesMax = 16 << 10;

Failure CannotAnswer(const std::string& endpoint, const std::string& why) {
  return {kExitConfig, "cannot_listen", "cannot serve HTTP on " + endpoint + ": " + why,
          "pass a --metrics HOST:PORT whose address this machine owns and whose port is free"};
}

Failure HttpIsExposed(const std::string& endpoint) {
  return {kExitConfig, "bad_configuration",
          "--metrics " + endpoint + " can be reached by other machines, and HTTP is not encrypted",
          "use a loopback address, or accept the risk with --plaintext"};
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

void SendHttp(evhttp_request* request, const HttpAnswer& answer) {
  evkeyvalq* const headers = evhttp_request_get_output_headers(request);
  evhttp_add_header(headers, "Content-Type", answer.content_type.c_str());
  evhttp_add_header(headers, "X-Content-Type-Options", "nosniff");
  evhttp_add_header(headers, "Cache-Control", "no-store");
  evhttp_add_header(headers, "Content-Length", std::to_string(answer.text.size()).c_str());
  evhttp_add_header(headers, "Connection", "close");
  if (evhttp_request_get_command(request) != EVHTTP_REQ_HEAD) {
    evbuffer_add(evhttp_request_get_output_buffer(request), answer.text.data(), answer.text.size());
  }
  evhttp_send_reply(request, answer.status, nullptr, nullptr);
}

HttpRequest RequestOf(evhttp_request* request) {
  const char* const path = evhttp_uri_get_path(evhttp_request_get_evhttp_uri(request));
  const char* const host = evhttp_find_header(evhttp_request_get_input_headers(request), "Host");
  size_t size = 0;
  const std::unique_ptr<char, void (*)(void*)> decoded(evhttp_uridecode(path == nullptr ? "" : path, 0, &size), std::free);
  return {decoded == nullptr ? "" : std::string(decoded.get(), size), host == nullptr ? "" : host};
}

}  // namespace

// One thread runs libevent's HTTP server, and a pool computes the responses.
class HttpListener::Loop {
 public:
  // `answer` is borrowed.
  Loop(const Answer& answer, Duration request_timeout) : answer_(answer), request_timeout_(request_timeout) {}
  Loop(const Loop&) = delete;
  ~Loop() {
    if (!thread_.joinable()) return;
    event_base_loopexit(base_.get(), nullptr);
    thread_.join();
  }

  // Takes over the socket. False if descriptors or memory are lacking.
  bool Start(tcp::acceptor& acceptor) {
    static const bool kThreadSafe = evthread_use_pthreads() == 0;
    if (kThreadSafe) base_.reset(event_base_new());
    if (base_ == nullptr) return false;
    http_.reset(evhttp_new(base_.get()));
    sweep_.reset(event_new(base_.get(), -1, EV_PERSIST, OnSweep, this));
    if (http_ == nullptr || sweep_ == nullptr) return false;
    evhttp_bound_socket* const bound = evhttp_accept_socket_with_handle(http_.get(), acceptor.release());
    if (bound == nullptr) return false;
    listener_ = evhttp_bound_socket_get_listener(bound);
    // Without descriptors, accepting would spin. The next sweep tries again.
    evconnlistener_set_error_cb(listener_, [](evconnlistener* listener, void*) { evconnlistener_disable(listener); });
    evhttp_set_timeout(http_.get(), std::max(kHttpWriteSeconds, static_cast<int>(request_timeout_ / kSecond)));
    evhttp_set_max_headers_size(http_.get(), kHttpRequestBytesMax);
    evhttp_set_max_body_size(http_.get(), kHttpRequestBytesMax);
    evhttp_set_bevcb(http_.get(), OnConnection, this);
    evhttp_set_gencb(http_.get(), OnRequest, this);
    event_add(sweep_.get(), &kHttpSweepEvery);
    thread_ = std::thread([this] { Run(); });
    return true;
  }

 private:
  struct Pending {
    Loop* loop;
    evhttp_request* request;
    HttpAnswer answer;
  };

  void Run() {
    event_base_dispatch(base_.get());
    workers_.join();
    event_base_loop(base_.get(), EVLOOP_NONBLOCK);  // the library keeps a request until it has a response
    while (!reading_.empty()) StopReadingOldest();
  }

  // The extra reference keeps the descriptor from being reused while it is in `reading_`.
  static bufferevent* OnConnection(event_base* base, void* self) {
    Loop& loop = *static_cast<Loop*>(self);
    if (loop.reading_.size() == kHttpReadingMax) loop.StopReadingOldest();
    bufferevent* const connection = bufferevent_socket_new(base, -1, BEV_OPT_CLOSE_ON_FREE);
    if (connection == nullptr) return nullptr;
    bufferevent_incref(connection);
    bufferevent_setwatermark(connection, EV_READ, 0, size_t{4} * kHttpRequestBytesMax);  // or it reads on after a refusal
    loop.reading_.emplace_back(Now() + loop.request_timeout_, connection);
    return connection;
  }

  // A request that has already arrived still gets its response.
  void StopReadingOldest() {
    bufferevent* const connection = reading_.front().second;
    reading_.pop_front();
    shutdown(bufferevent_getfd(connection), SHUT_RD);
    bufferevent_decref(connection);
  }

  static void OnSweep(evutil_socket_t, short, void* self) {
    Loop& loop = *static_cast<Loop*>(self);
    while (!loop.reading_.empty() && loop.reading_.front().first <= Now()) loop.StopReadingOldest();
    evconnlistener_enable(loop.listener_);
  }

  static void OnRequest(evhttp_request* request, void* self) {
    Loop& loop = *static_cast<Loop*>(self);
    const evhttp_cmd_type method = evhttp_request_get_command(request);
    if (method != EVHTTP_REQ_GET && method != EVHTTP_REQ_HEAD)
      return SendHttp(request, {405, "only GET and HEAD are supported\n"});
    if (loop.pending_.size() == kHttpPendingMax) return SendHttp(request, {503, "too many requests are in flight; try again\n"});
    Pending* const pending = &loop.pending_.emplace_back(Pending{&loop, request, {}});
    asio::post(loop.workers_, [&loop, pending, asked = RequestOf(request)] {
      pending->answer = loop.answer_(asked);
      event_base_once(loop.base_.get(), -1, EV_TIMEOUT, OnAnswer, pending, nullptr);
    });
  }

  static void OnAnswer(evutil_socket_t, short, void* done) {
    const auto* const pending = static_cast<const Pending*>(done);
    SendHttp(pending->request, pending->answer);
    pending->loop->pending_.remove_if([pending](const Pending& other) { return &other == pending; });
  }

  const Answer& answer_;
  const Duration request_timeout_;
  std::unique_ptr<event_base, void (*)(event_base*)> base_{nullptr, event_base_free};
  std::unique_ptr<evhttp, void (*)(evhttp*)> http_{nullptr, evhttp_free};
  std::unique_ptr<event, void (*)(event*)> sweep_{nullptr, event_free};
  evconnlistener* listener_ = nullptr;                 // owned by `http_`
  std::deque<std::pair<Time, bufferevent*>> reading_;  // recent connections with their deadlines, oldest first
  std::list<Pending> pending_;
  asio::thread_pool workers_{kHttpThreads};
  std::thread thread_;
};

HttpListener::HttpListener(Answer answer, Duration request_timeout)
    : answer_(std::move(answer)), request_timeout_(request_timeout) {}
HttpListener::~HttpListener() = default;

std::optional<Failure> HttpListener::Listen(const std::string& endpoint, bool exposed) {
  const std::optional<HostPort> parsed = ParseEndpoint(endpoint);
  if (!parsed.has_value()) return CannotAnswer("'" + endpoint + "'", "it is not an endpoint");
  asio::io_context io;
  std::error_code error;
  const std::vector<tcp::endpoint> addresses = AddressesToListen(io, *parsed, error);
  if (error) return CannotAnswer(endpoint, error.message());
  const auto address = std::find_if(addresses.begin(), addresses.end(), [](const auto& a) { return a.address().is_v4(); });
  if (address == addresses.end()) return CannotAnswer(endpoint, "it has no IPv4 address");
  if (!exposed && !address->address().is_loopback()) return HttpIsExposed(endpoint);

  tcp::acceptor acceptor(io);
  acceptor.open(address->protocol(), error);
  if (!error) acceptor.set_option(tcp::acceptor::reuse_address(true), error);
  if (!error) acceptor.bind(*address, error);
  if (!error) acceptor.listen(kHttpBacklog, error);
  if (!error) acceptor.native_non_blocking(true, error);
  if (error) return CannotAnswer(endpoint, error.message());
  address_ = FormatEndpoint({address->address().to_string(), acceptor.local_endpoint(error).port()});
  const WithoutSignals without_signals;
  loop_ = std::make_unique<Loop>(answer_, request_timeout_);
  if (loop_->Start(acceptor)) return std::nullopt;
  return CannotAnswer(endpoint, "out of file descriptors or memory");
}

}  // namespace bramah::net_real
