// What a replica is told at start.
#ifndef BRAMAH_NET_REAL_SERVER_OPTIONS_H_
#define BRAMAH_NET_REAL_SERVER_OPTIONS_H_

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/api/event.h"
#include "core/api/files.h"
#include "core/base/time.h"
#include "core/wire/wire.pb.h"
#include "net_real/base/failure.h"
#include "net_real/base/limits.h"
#include "net_real/disk/file_batch.h"
#include "net_real/sasl/sasl_options.h"

namespace bramah::net_real {

struct ServerOptions {
  std::string cell = "local";
  uint32_t id = 0;
  std::map<uint32_t, std::string> members;  // id -> endpoint; the same for every replica of a new cell; empty: it is to join one
  std::string directory;
  std::string listen;      // empty: this member's endpoint, if there are members
  bool plaintext = false;  // allows endpoints that other machines can reach without `tls`
  std::string tls;         // directory of certificates, see tls_directory.h; empty: nothing is encrypted
  std::chrono::days certificate_grace{0};  // for so long replicas accept each other's although they have ended
  std::vector<std::string> operators;      // principals that operate a cell which this replica founds; empty: everyone
  std::string superuser;                   // a principal that no ACL restricts on this replica; empty: none
  bool never_found = false;                // with an empty directory it only waits for a cell
  Duration founding_wait = kSecond;        // for so long an empty replica listens for a cell before it founds one
  std::string zookeeper;                   // endpoint for ZooKeeper clients; empty: none
  std::string zookeeper_plaintext;         // principal of those without a certificate, in any TLS mode; see ZkPort
  std::string version;                     // of the program, for ZooKeeper's four-letter words
  std::string built_on = "1970-01-01 00:00 UTC";   // likewise
  uint32_t zookeeper_request_max = (1 << 20) - 1;  // bytes, up to 16 MiB
  Duration zookeeper_timeout_min = 4 * kSecond;    // of a session, as the next
  Duration zookeeper_timeout_max = 40 * kSecond;
  bool zookeeper_ttl = false;  // clients may create znodes with a TTL
  // No ACL restricts a ZooKeeper client that has logged in as this: "sasl:NAME" or "digest:USER:HASH". Empty: nobody.
  std::string zookeeper_superuser;
  SaslOptions zookeeper_sasl;

  Duration heartbeat = 50 * kMillisecond;
  Duration election_min = 300 * kMillisecond;  // elections start after one to two of these; E_min of L1
  Duration lease = 12 * kSecond;
  Duration keepalive_margin = 5 * kSecond;
  uint32_t keepalive_rate = 1'500;  // KeepAlives a second, of all sessions; when there were more, leases grow [D-25]; 0: never
  int64_t rho_ppm = 1'000;
  bool quorum_reads = false;
  Durability durability = Durability::kAlways;
  Limits limits;  // lowered to what this process has descriptors for

  std::function<void(const CoreEvent&)> on_event;   // called on the loop's thread, as the next
  std::function<void(const std::string&)> on_line;  // of what the driver itself has for the log
  std::function<void(v1::StatusReply&)> on_status;  // before a status is told: may add counters
  // Likewise, if the request asks for the recent events from this number on: adds them.
  std::function<void(uint64_t from, v1::StatusReply&)> on_events_wanted;
  // Whether this replica is cut off from another one: it neither hears it nor speaks to it, on whatever connection, while both
  // serve clients. Asked at every message, on the loop's thread. Null: from nobody.
  std::function<bool(uint32_t member)> cut_off;
  FileRunner::Fault disk_fault;  // tests only

  bool found_with_all = true;  // it founds a cell only if all other members are empty too [D-126]
  bool rejoins = false;         // its owner restarts it with a new id if it loses its place, so its certificate must fit any

  // With empty `members`: the endpoints of a list that does not have `id`. They are only asked for their cell.
  std::map<uint32_t, std::string> listed;
  uint32_t slot = 0;  // With `rejoins`: the id of this replica's entry in `members` or `listed`.
};

// Whether the flags make sense together; nothing if they do.
std::optional<Failure> Validate(const ServerOptions& options);

// The part of it that is about times, rates and sizes, each problem by itself.
std::vector<Failure> ProblemsOfTimes(const ServerOptions& options);

// The options that have no effect, or another one, in a cell with these settings. Options with their default values are left out.
std::vector<Failure> OverriddenOptions(const ServerOptions& options, const v1::Configuration& cell);

// Where it listens. REQUIRES: `listen` is set, or it is among the members.
std::string ListenEndpoint(const ServerOptions& options);

// Whether the ZooKeeper port may have an address that other machines can reach.
bool MayExposeZooKeeper(const ServerOptions& options);

}  // namespace bramah::net_real

#endif  // BRAMAH_NET_REAL_SERVER_OPTIONS_H_
