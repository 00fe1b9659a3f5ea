// ZnodeReader: a session on a cell's ZooKeeper port, for reads. The master checks each against the znode's ACL.
#ifndef BRAMAH_CLI_ZNODE_ZNODE_READER_H_
#define BRAMAH_CLI_ZNODE_ZNODE_READER_H_

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "cli/znode/znode_messages.h"
#include "core/base/time.h"
#include "net_real/zk_client/zk_connection.h"
#include "ui/terminal/context.h"

namespace bramah::cli {

class ZnodeReader {
 public:
  // `context` is borrowed. If `ports` is empty, the replicas at its endpoints are asked for theirs. Each of `digests` is a
  // "user:password". Nothing is sent before the first Read.
  ZnodeReader(const Context& context, std::vector<std::string> ports, std::vector<std::string> digests);
  // Closes the session, if it is connected.
  ~ZnodeReader();

  // Pipelines `requests`, and sets `responses` to one for each. After a lost connection it tries all ports, and repeats the
  // requests without a response. Fails with exit code 69 if --timeout passes without a response, 77 if the credentials are
  // rejected, and 78 if the cell has no port.
  std::optional<Failure> Read(const std::vector<ZkRequest>& requests, std::vector<ZkResponse>* responses);

 private:
  // Tries each port once.
  std::optional<Failure> Connect();
  std::optional<Failure> FindPorts(std::vector<std::string>* ports) const;
  std::optional<Failure> OpenSessionAt(const std::string& port);
  std::optional<Failure> Authenticate();
  // Sends the requests that have no response yet on the current connection, and appends their responses.
  std::optional<Failure> Pipeline(const std::vector<ZkRequest>& requests, std::vector<ZkResponse>* responses);
  std::optional<Failure> ReceiveResponse(int32_t xid, zk::OpCode op, ZkResponse* response);

  const Context& context_;
  const std::vector<std::string> ports_;
  const std::vector<std::string> digests_;
  Time deadline_ = 0;
  Duration patience_;  // for one step of connecting; it grows while connections fail
  ZkSessionKey session_;
  std::unique_ptr<net_real::ZkConnection> connection_;  // null: disconnected
};

}  // namespace bramah::cli

#endif  // BRAMAH_CLI_ZNODE_ZNODE_READER_H_
