// HttpListener: answers HTTP requests on threads of its own. For those who look after a process, not for its clients.
// A connection that sends no request occupies no thread, and is closed after a timeout or to make room for a newer one.
#ifndef BRAMAH_NET_REAL_METRICS_HTTP_LISTENER_H_
#define BRAMAH_NET_REAL_METRICS_HTTP_LISTENER_H_

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/time.h"
#include "net_real/base/failure.h"

namespace bramah::net_real {

struct HttpRequest {
  std::string path;  // percent-decoded
  std::string host;  // the header; empty if there is none
};

struct HttpAnswer {
  int status = 200;
  std::string text;
  std::string content_type = "text/plain; version=0.0.4; charset=utf-8";  // as Prometheus wants it
};

class HttpListener {
 public:
  // Called on several threads at once, for GET and HEAD only.
  using Answer = std::function<HttpAnswer(const HttpRequest& request)>;

  // A connection has `request_timeout` to send its request.
  explicit HttpListener(Answer answer, Duration request_timeout = kSecond);
  HttpListener(const HttpListener&) = delete;
  // Waits for answers that are being made.
  ~HttpListener();

  // Answers from now on. Once. Without `exposed` only an address will do that no other machine can reach.
  std::optional<Failure> Listen(const std::string& endpoint, bool exposed);
  // ADDRESS:PORT that was taken; useful if the endpoint said 0. REQUIRES: Listen succeeded.
  const std::string& address() const { return address_; }

 private:
  class Loop;

  const Answer answer_;
  const Duration request_timeout_;
  std::string address_;
  std::unique_ptr<Loop> loop_;  // last: its threads use `answer_`
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_METRICS_HTTP_LISTENER_H_
