// What the ZooKeeper front end needs from the replica around it, and what its two halves pass to each other.
#ifndef BRAMAH_CORE_ZK_CONTEXT_H_
#define BRAMAH_CORE_ZK_CONTEXT_H_

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "core/admission/overload.h"
#include "core/api/effects.h"
#include "core/base/ids.h"
#include "core/base/mac.h"
#include "core/base/time.h"
#include "core/zk/protocol.h"
#include "core/zk/store/store.h"

namespace bramah::zk {

struct Options {
  // SHA-1, which the core does not link. Null: `digest` authentication fails.
  std::string (*sha1)(std::string_view bytes) = nullptr;
  std::string superuser;  // a principal that no ACL restricts; empty: none
  // No ACL restricts a connection that has logged in as this identity, "digest:ID" or "sasl:ID". Empty: there is none.
  std::string super_login;

  // Only those of the master count, and the log records what it made of them.
  uint64_t request_bytes_max = kRequestBytesDefault;  // at most kRequestBytesMax
  Duration timeout_min = kTimeoutMinMs * kMillisecond;
  Duration timeout_max = kTimeoutMaxMs * kMillisecond;
  bool allows_ttl = false;

  uint64_t window_bytes = kWindowBytes;
  uint64_t link_window_bytes = kLinkWindowBytes;
  uint64_t entry_bytes_max = 3 << 20;  // a longer transaction is proposed in parts of an eighth of this
  uint64_t turn_bytes = 2 << 20;       // of responses and events, after which the service lets the driver do other work
  // Of the master's memory, for requests, unread responses and watches.
  uint64_t connection_bytes_max = 64 << 20;
  uint64_t all_bytes_max = 1 << 30;
  uint64_t response_bytes_max = 32 << 20;
  Duration reap_every = 30 * kSecond;  // an empty container is deleted after one to two of these

  // For the four-letter words.
  std::string version;
  std::string built_on = "1970-01-01 00:00 UTC";
  std::string directory;
  uint16_t port = 0;
  uint64_t connections_max = 0;  // a quarter as many may be open without a handshake
};

// Where clients are served, as this replica sees it.
struct Route {
  Term term;
  ReplicaId master;       // none: unknown at the moment
  bool here = false;      // it is this replica
  bool cut_off = false;   // this replica is no member, or has heard no leader for longer than `patience`
  Duration patience = 0;  // a few elections
};

// Of a leader: the other members that it has heard lately, and those of them that are voters.
struct Followers {
  uint32_t heard = 0;
  uint32_t synced = 0;
};

class Replica {
 public:
  virtual ReplicaId id() const = 0;
  virtual Route route() const = 0;
  // Opens the connection `conn` to that member, apart from Raft's.
  virtual void Dial(ConnId conn, ReplicaId member) = 0;
  // The admission control of both ports. Returns why there is no place for a client that names `session`, as cause, "; " and
  // remedy; empty: it has one until its connection is closed.
  virtual std::string Admit(ConnId conn, const std::string& principal, SessionId session) = 0;
  // The client now uses the place that is reserved for its session.
  virtual void HasSession(ConnId conn) = 0;
  // Null until the first session. It is the state after the entry at applied().
  virtual const Store* store() const = 0;
  virtual Position applied() const = 0;

  virtual bool leads() const = 0;
  virtual Followers followers() const = 0;
  // Whether a majority has confirmed this replica's latest leadership within the margin, so no other master began before that.
  virtual Duration authority_margin() const = 0;
  virtual bool LedRecently() const = 0;
  // The master's overload, which both ports share.
  virtual admission::Overload& overload() = 0;
  // The rate limiter of both ports; see admission::Pace.
  virtual Time ChargeRequest(const std::string& principal, Time arrived) = 0;
  virtual void ChargeResponse(const std::string& principal, size_t bytes) = 0;

  // It is the master, and the cell is open. The rest REQUIRES that.
  virtual bool serves() const = 0;
  // Whether it may answer now without asking a majority [L1].
  virtual bool HasLease() const = 0;
  // As in Raft.
  virtual uint64_t StartRound() = 0;
  virtual uint64_t ConfirmedRound() const = 0;
  // The budget of writes in flight of both ports [D-65]. It starts anew with each mastership.
  virtual bool HasRoom(SessionId session, uint64_t bytes) const = 0;
  // Returns whether the master keeps writes out of its log because a disk lags or too many are uncommitted [ST-19, ST-20].
  virtual bool WaitsForDisk(uint64_t bytes) const = 0;
  // By how many bytes the state may still grow on the master's volume [ST-19].
  virtual uint64_t RoomToGrow(bool for_lock) const = 0;
  virtual void BeginWrite(SessionId session, uint64_t bytes) = 0;
  virtual void EndWrite(SessionId session, uint64_t bytes) = 0;
  // False while leadership is being transferred [D-70].
  virtual bool MayPropose() const = 0;
  // Returns the position of the new entry. REQUIRES: MayPropose().
  virtual Position Propose(SessionId session, int32_t xid, std::string_view transaction) = 0;
  // Of this process; passwords are made with it.
  virtual MacKey secret() const = 0;

 protected:
  ~Replica() = default;
};

// Valid for one call.
struct Context {
  Time now = 0;
  Effects& out;
  Replica& replica;
};

// Who is at the other end of a client's connection.
struct Origin {
  std::string address;  // host:port
  std::string principal;
  bool certified = false;
};

// A v1::ZkSegment, whose data is borrowed.
struct Segment {
  uint64_t stream = 0;
  std::string_view data = {};
  uint64_t consumed = 0;
  bool close = false;
  const Origin* open = nullptr;
  std::vector<v1::SaslStep> sasl = {};
};

// Emits the segment as a message on `conn`.
void Send(ConnId conn, const Segment& segment, Effects& out);

// Logs why clients were disconnected. Each cause has a rate limit of its own, so a flood of one hides no other.
class DropLog {
 public:
  // `reason`: cause, "; " and remedy.
  void Note(const Context& ctx, std::string_view address, std::string_view reason);
  // Any other line about a client. `what` is its predicate.
  void Write(const Context& ctx, std::string_view address, const std::string& what);

 private:
  struct Cause {
    Time quiet_until = INT64_MIN;
    uint64_t left_out = 0;
  };
  std::map<std::string, Cause> causes_;
};

}  // namespace bramah::zk

#endif  // BRAMAH_CORE_ZK_CONTEXT_H_
