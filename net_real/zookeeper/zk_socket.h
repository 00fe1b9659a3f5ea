// ZkSocket: the connection of one ZooKeeper client, encrypted or not. It turns bytes into segments and back, and keeps its end of
// the flow control [D-89]: it stops reading when the master has not consumed a window, and reports what the kernel has taken.
#ifndef BRAMAH_NET_REAL_ZOOKEEPER_ZK_SOCKET_H_
#define BRAMAH_NET_REAL_ZOOKEEPER_ZK_SOCKET_H_

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "asio/io_context.hpp"
#include "asio/ip/tcp.hpp"
#include "core/wire/wire.pb.h"
#include "net_real/base/clock.h"
#include "net_real/sasl/sasl_filter.h"
#include "net_real/transport/client_queue.h"
#include "net_real/transport/handshakes.h"

namespace bramah::net_real {

// Lives on the thread of its io_context, kept alive by its pending operations.
class ZkSocket : public std::enable_shared_from_this<ZkSocket> {
 public:
  // Called from the event loop, never from within a call to the socket. `close`: the connection is gone, and this is the last
  // call. `step`, if not null, belongs to the `sasl` request in `data`.
  using Take = std::function<void(std::string_view data, uint64_t consumed, bool close, const v1::SaslStep* step)>;

  // `place` is given back when the socket is closed. `sasl` is null if the port has no SASL.
  ZkSocket(asio::io_context& io, asio::ip::tcp::socket socket, std::shared_ptr<void> place, Security security,
           std::unique_ptr<SaslFilter> sasl, Take take);

  void Start();
  void Send(const v1::ZkSegment& segment);
  // `take` hears nothing more. What is queued goes out, and the client has a moment to read it.
  void Close();

  // Null: nothing proves who the client is.
  const TlsIdentity* peer() const { return security_.peer.has_value() ? &*security_.peer : nullptr; }

 private:
  void AwaitInput();
  void Read();
  void Deliver(std::string_view plain);
  void EndTls();
  void Write();
  void ReportProgress();
  void Fail();
  void Release();

  asio::ip::tcp::socket socket_;
  BootTimer linger_;
  ClientQueue& queue_;
  std::shared_ptr<void> place_;
  Security security_;
  std::unique_ptr<SaslFilter> sasl_;
  const Take take_;
  bool closed_ = false;
  bool reading_ = false;  // a wait is under way, as the next
  bool writing_ = false;
  uint64_t unconsumed_ = 0;  // passed on, and not reported as consumed by the master
  std::string out_;          // for the wire
  uint64_t unreported_ = 0;  // bytes of responses that were queued since the last report
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_ZOOKEEPER_ZK_SOCKET_H_
