#include "net_real/query/visitor.h"

#include <unistd.h>

#include <cstdint>
#include <utility>

namespace bramah::net_real {

Visitor::Visitor(asio::io_context& io, std::shared_ptr<TlsDirectory> tls, const std::string& principal)
    : io_(io), handshakes_(io, Handshakes::Where::kHere) {
  hello_.set_version(1);
  hello_.set_cell("local");
  hello_.set_role(v1::Hello::CLIENT);
  hello_.set_features(v1::FEATURE_FAREWELL);
  hello_.set_process_id(static_cast<uint64_t>(getpid()));
  hello_.set_principal(principal);
  share_->only_replicas = true;
  if (tls == nullptr) return;
  hello_.set_principal(tls->current().self.principal);
  if (tls->current().self.replica != 0) hello_.set_role(v1::Hello::ASKER);
  share_->encryption = EncryptionOf(std::move(tls), &handshakes_);
}

std::shared_ptr<Connection> Visitor::Visit(ConnId conn, const std::string& endpoint, ConnectionOwner* owner) {
  auto connection = std::make_shared<Connection>(io_, conn, owner, share_);
  connection->Dial(endpoint, hello_);
  return connection;
}

}  // namespace bramah::net_real
