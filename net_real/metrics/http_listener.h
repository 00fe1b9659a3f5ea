// HttpListener: answers HTTP requests on threads of its own. For those who look after a process, not for its clients.
#ifndef BRAMAH_NET_REAL_METRICS_HTTP_LISTENER_H_
#define BRAMAH_NET_REAL_METRICS_HTTP_LISTENER_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "net_real/base/failure.h"

struct mg_connection;
struct mg_context;

namespace bramah::net_real {

struct HttpAnswer {
  int status = 200;
  std::string text;  // plain
};

class HttpListener {
 public:
  // Called on several threads at once, for GET and HEAD only.
  using Answer = std::function<HttpAnswer(const std::string& path)>;

  explicit HttpListener(Answer answer);
  HttpListener(const HttpListener&) = delete;
  // Waits for answers that are being made.
  ~HttpListener();

  // Answers from now on. Once. Without `exposed` only an address will do that no other machine can reach.
  std::optional<Failure> Listen(const std::string& endpoint, bool exposed);
  // ADDRESS:PORT that was taken; useful if the endpoint said 0. REQUIRES: Listen succeeded.
  const std::string& address() const { return address_; }

 private:
  // What the library has against it; empty: nothing.
  std::string Start(const std::string& host, uint16_t port);
  // Called by the library, which knows this object by its address.
  static int OnRequest(mg_connection* conn);

  const Answer answer_;
  std::string address_;
  std::unique_ptr<mg_context, void (*)(mg_context*)> server_;  // last: its threads use `answer_`
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_METRICS_HTTP_LISTENER_H_
