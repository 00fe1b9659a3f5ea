// Requests that take no log entry: reads of znodes, watches and authentication. The caller has made sure that the store is
// current.
#ifndef BRAMAH_CORE_ZK_READS_H_
#define BRAMAH_CORE_ZK_READS_H_

#include <cstdint>
#include <string>
#include <string_view>

#include "core/zk/context.h"
#include "core/zk/jute.h"
#include "core/zk/protocol.h"
#include "core/zk/store/acl.h"
#include "core/zk/store/store.h"
#include "core/zk/watches.h"

namespace bramah::zk {

// Who asks, and what the request may read and change.
struct ReadScope {
  const Options& options;
  const Store& store;
  Position zxid;  // of the store
  Watches& watches;
  Probes& probes;
  ConnectionId connection;
  SessionId session;
  std::string& identities;
};

// Appends the response, after any events that the request causes. Returns false if the connection is to be closed after it: the
// opcode is unknown, or authentication has failed.
bool RespondToRead(const ReadScope& scope, int32_t xid, OpCode op, JuteReader in, JuteWriter& out);

// What a connection is before it authenticates.
std::string IdentitiesOf(const Origin& origin, const Options& options);
// Adds what a connection has proved by `digest` or SASL. Returns false if it would have too many identities.
bool LogIn(Scheme scheme, std::string_view id, const Options& options, std::string& identities);

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_READS_H_
