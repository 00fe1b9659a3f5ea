// Visitor: who asks single replicas something and has no session.
#ifndef BRAMAH_NET_REAL_QUERY_VISITOR_H_
#define BRAMAH_NET_REAL_QUERY_VISITOR_H_

#include <memory>
#include <string>

#include "asio/io_context.hpp"
#include "core/base/ids.h"
#include "core/wire/wire.pb.h"
#include "net_real/tls/tls_directory.h"
#include "net_real/transport/connection.h"
#include "net_real/transport/handshakes.h"

namespace bramah::net_real {

class Visitor {
 public:
  // `tls` says who asks; null: nothing is encrypted, and it claims to be `principal`.
  Visitor(asio::io_context& io, std::shared_ptr<TlsDirectory> tls, const std::string& principal = "");

  // Dials and greets.
  std::shared_ptr<Connection> Visit(ConnId conn, const std::string& endpoint, ConnectionOwner* owner);
  // While an owner hears OnDown: what one side has against the other; null: unknown.
  const v1::Farewell* refusal() const { return share_->refusal; }

 private:
  asio::io_context& io_;
  Handshakes handshakes_;
  const std::shared_ptr<ConnectionShare> share_ = std::make_shared<ConnectionShare>();
  v1::Hello hello_;
};

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_QUERY_VISITOR_H_
