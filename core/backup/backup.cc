#include "core/backup/backup.h"

#include <algorithm>
#include <utility>

#include "core/api/command_kinds.h"
#include "core/api/features.h"
#include "core/api/path.h"
#include "core/base/check.h"
#include "core/base/hash.h"
#include "core/base/probe.h"
#include "core/raft/members.h"
#include "core/storage/recovery.h"
#include "core/storage/snapshot_file.h"

namespace bramah::backup {
namespace {

constexpr uint64_t kSegmentBytes = 1 << 20;  // of the first one; the server makes its own
constexpr int kReplacedCellsMax = 16;        // Every handshake names them.

// The same kind of node, not counting what it holds.
bool AreAlike(const cell::NodeView& a, const cell::NodeView& b) {
  return a.directory == b.directory && a.both == b.both && a.ephemeral == b.ephemeral && a.owner == b.owner &&
         a.lock.permits == b.lock.permits;
}

bool HaveSameAcl(const cell::NodeView& a, const cell::NodeView& b) {
  return a.acl_read == b.acl_read && a.acl_write == b.acl_write && a.acl_change == b.acl_change;
}

uint64_t ChecksumOf(const cell::Cell& cell, const cell::NodeView& node) {
  v1::Command question;
  question.set_kind(v1::GET_STAT);
  v1::Outcome outcome;
  cell.ReadNode(node.instance, question, outcome);
  return outcome.checksum();
}

// Appends the znodes that `second` lacks, with `missing`, and if that is kOnlyInFirst those that differ.
void CompareZnodes(const zk::Store* first, const zk::Store* second, Difference::Kind missing,
                   std::vector<Difference>& differences) {
  const zk::Store none;
  const zk::Tree& tree = (first == nullptr ? none : *first).tree();
  for (const auto& [id, node] : tree.nodes()) {
    const std::string path = tree.PathOf(*node);
    const auto add = [&](Difference::Kind kind) { differences.push_back({kind, "zookeeper:" + path}); };
    const zk::Znode* const other = (second == nullptr ? none : *second).tree().Find(path);
    if (other == nullptr) add(missing);
    if (other == nullptr || missing != Difference::kOnlyInFirst) continue;
    if (node->owner != other->owner || node->container != other->container || node->ttl_ms != other->ttl_ms)
      add(Difference::kKind);
    if (node->data != other->data || node->null_data != other->null_data) add(Difference::kContents);
    if (node->acl != other->acl) add(Difference::kAcl);
  }
}

// The timeout of a ZooKeeper session counts as its lease.
Duration LongestLeaseIn(const Backup& backup) {
  Duration lease = backup.configuration.lease_ns();
  if (const zk::Store* const znodes = backup.cell.zookeeper()) {
    for (const auto& [id, session] : znodes->sessions()) lease = std::max<Duration>(lease, session->timeout_ms * kMillisecond);
  }
  return lease;
}

// Positions are made with it. The members come before anything else in the log of a cell.
uint32_t FirstIncarnation(const std::vector<raft::Entry>& entries) {
  v1::Configuration configuration;
  const bool known = !entries.empty() && entries[0].kind() == raft::EntryKind::kConfiguration &&
                     configuration.ParseFromString(std::string(entries[0].payload()));
  return known ? std::min(configuration.incarnation(), cell::kIncarnationMax) : 0;
}

}  // namespace

Backup::Backup() : cell(&kDefaultLimits, 0) {}

std::optional<Problem> Read(std::string_view bytes, Backup& backup) {
  const std::optional<storage::OwnedSnapshot> found = storage::ReadSnapshotFile(bytes);
  if (!found.has_value()) return Problem{"is not a backup, or is damaged or truncated", "use another backup"};
  backup.from = found->owner.member;
  backup.meta = found->snapshot.meta;
  if (!backup.configuration.ParseFromString(backup.meta.configuration) || !backup.cell.Load(found->snapshot.state.Whole().view())) {
    return Problem{"holds state that this release cannot read", "read it with the release that wrote it, or a later one"};
  }
  return std::nullopt;
}

std::string HeaderOf(const v1::SnapshotChunk& part, std::string_view cell, ReplicaId from) {
  storage::Owner owner;
  owner.cell = Hash64(cell);
  owner.member = from;
  const raft::SnapshotMeta meta{LogIndex(part.last_index()), Term(part.last_term()), part.cluster_time(), part.configuration()};
  return std::string(storage::EncodeSnapshotHeader(owner, meta, part.total(), part.checksum()).view());
}

void MarkAsOfTls(std::string& configuration) {
  v1::Configuration mark;
  mark.set_requires_tls(true);
  mark.AppendToString(&configuration);
}

std::string Write(const Backup& backup) {
  std::string state;
  backup.cell.Save(&state);
  v1::SnapshotChunk part;
  part.set_last_index(backup.meta.index.value());
  part.set_last_term(backup.meta.term.value());
  part.set_cluster_time(backup.meta.cluster_time);
  part.set_configuration(backup.meta.configuration);
  part.set_total(state.size());
  part.set_checksum(Hash64(state));
  return HeaderOf(part, backup.cell.name(), backup.from) + state;
}

std::optional<Problem> OfReplica(const storage::Inspection& found, Backup& backup, const cell::Limits& limits) {
  if (!found.identity.has_value())
    return Problem{"is not a replica's data directory, or has no readable identity file", "use another replica's directory"};
  backup.from = found.identity->member;
  backup.cell = cell::Cell(&limits, found.snapshot.has_value() ? 0 : FirstIncarnation(found.entries));
  if (found.snapshot.has_value()) {
    backup.meta = found.snapshot->meta;
    if (!backup.cell.Load(found.snapshot->state.Whole().view())) {
      return Problem{"holds a snapshot that this release cannot read", "use the release that wrote it, or a later one"};
    }
  }
  // Damage can leave a gap before the log. The entries behind it would yield a state that never existed.
  const bool gap = found.first > backup.meta.index.Next();
  if (gap && !found.snapshot.has_value()) {
    return Problem{"has neither a readable snapshot nor the start of its log", "use another replica's directory, or a backup"};
  }
  Probes probes;
  v1::Command command;
  cell::Applied applied;
  LogIndex index = found.first;
  for (const raft::Entry& entry : found.entries) {
    if (gap) break;
    const std::string_view payload = entry.payload();
    if (entry.kind() == raft::EntryKind::kConfiguration) {
      backup.meta.configuration = std::string(payload);
    } else {
      if (!command.ParseFromArray(payload.data(), static_cast<int>(payload.size()))) command.Clear();
      backup.cell.Apply(index, entry.cluster_time(), command, applied, probes);
    }
    backup.meta.index = index;
    backup.meta.term = entry.term();
    backup.meta.cluster_time = entry.cluster_time();
    index = index.Next();
  }
  if (!backup.meta.index || !backup.configuration.ParseFromString(backup.meta.configuration)) {
    return Problem{found.refusals.empty() ? "holds no cell state yet" : "is damaged: " + found.refusals[0].problem.cause,
                   "use another replica's directory"};
  }
  return std::nullopt;
}

Backup OfZnodes(zk::Store znodes, Position zxid, const std::string& cell, const std::string& operators,
                v1::Configuration settings) {
  Backup backup;
  settings.set_incarnation(static_cast<uint32_t>(zxid.value() >> 48) + 1);
  backup.configuration = std::move(settings);
  backup.meta = {LogIndex(), Term(1), 0, backup.configuration.SerializeAsString()};
  backup.cell = cell::Cell(&kDefaultLimits, backup.configuration.incarnation());
  v1::Command founding;
  founding.set_kind(v1::NEW_EPOCH);
  founding.set_nonce_low(1);
  founding.set_path(cell);
  founding.set_contents(operators);
  v1::Command features;
  features.set_kind(v1::SET_FEATURES);
  features.set_features(kFeatures);
  Probes probes;
  cell::Applied applied;
  // As in a new cell, whose first entry is its configuration.
  backup.meta.index = LogIndex(1);
  for (const v1::Command& command : {founding, features}) {
    backup.meta.index = backup.meta.index.Next();
    backup.cell.Apply(backup.meta.index, 0, command, applied, probes);
  }
  backup.cell.Import(std::move(znodes));
  return backup;
}

ReplicaId NextMember(const Backup& backup) { return ReplicaId(raft::LatestMember(backup.configuration).value() + 1); }

uint32_t NextIncarnation(const Backup& backup) { return backup.configuration.incarnation() + 1; }

// A cell applies less than one entry in a microsecond, so its positions stay behind the clock if they have begun there. Above a
// start that is ahead of the clock, the clock still orders the restores from that start.
std::optional<Founder> NextFounder(const Backup& backup, uint64_t clock_us, uint32_t least_incarnation) {
  Founder founder;
  founder.id = NextMember(backup);
  founder.incarnation = std::max(NextIncarnation(backup), least_incarnation);
  const uint64_t last = backup.cell.PositionOf(backup.meta.index).value();
  const uint64_t high_bits = std::max<uint64_t>(least_incarnation, last < clock_us ? 0 : (last >> cell::kIndexBits) + 1);
  const bool is_ahead = high_bits > clock_us >> cell::kIndexBits;
  const bool fits = std::max<uint64_t>(founder.incarnation, high_bits + (clock_us >> cell::kIndexBits)) < cell::kIncarnationMax;
  if (!fits) return std::nullopt;
  founder.origin = (is_ahead ? high_bits << cell::kIndexBits : 0) + clock_us;
  // The old cell may have lengthened its leases after the backup, and the clocks of the two cells may err in opposite directions.
  const Duration lease = std::max<Duration>(kLeaseLongest, LongestLeaseIn(backup));
  founder.wait = lease + lease / kMillion * 3 * backup.configuration.rho_ppm();
  return founder;
}

std::vector<FileOp> Restore(Backup backup, const Founder& founder, uint64_t seed) {
  BRAMAH_CHECK(founder.members.contains(founder.id.value()));
  Probes probes;
  raft::Snapshot snapshot;
  snapshot.meta = backup.meta;
  v1::Configuration configuration = backup.configuration;
  auto& replaces = *configuration.mutable_replaces();
  if (backup.cell.id() != 0) {
    replaces.Add(backup.cell.id());
    if (replaces.size() > kReplacedCellsMax) replaces.erase(replaces.begin());
    configuration.set_restored_after(backup.meta.index.value());
  }
  const Duration opens_after = founder.wait == 0 ? 0 : founder.wait + snapshot.meta.cluster_time - backup.cell.time();
  snapshot.meta.index = backup.cell.BeginAnew(founder.origin, backup.meta.index, probes, opens_after);
  configuration.set_latest_member(std::max(raft::LatestMember(configuration).value(), founder.members.rbegin()->first));
  configuration.set_incarnation(founder.incarnation);
  configuration.set_origin(founder.origin);
  configuration.clear_site();
  configuration.clear_requires_tls();
  configuration.set_opens_at_ns(founder.wait == 0 ? 0 : snapshot.meta.cluster_time + founder.wait);
  configuration.clear_members();
  for (const auto& [id, endpoint] : founder.members) {
    v1::Member& member = *configuration.add_members();
    member.set_id(id);
    member.set_endpoint(endpoint);
  }
  snapshot.meta.configuration = configuration.SerializeAsString();
  std::string state;
  backup.cell.Save(&state);
  snapshot.state = Rope(Blob(state));
  return storage::Format({founder.cell, founder.id}, seed, kSegmentBytes, &snapshot).ops;
}

Version VersionOf(const Backup& backup) {
  return {backup.cell.name(), backup.cell.id(), backup.configuration, backup.meta.term, backup.meta.index};
}

// Replicas on older copies of their directories reach a later term with fewer entries, so neither number may fall.
Succession SuccessionOf(const Version& next, const Version& present) {
  if (next.cell != present.cell) return Succession::kOtherCell;
  const auto& ancestors = next.configuration.replaces();
  if (!ancestors.empty() && *ancestors.rbegin() == present.cell_id)
    return next.configuration.restored_after() >= present.index.value() ? Succession::kSameOrLater : Succession::kOlder;
  if (std::ranges::contains(present.configuration.replaces(), next.cell_id)) return Succession::kOlder;
  if (next.cell_id != present.cell_id || next.configuration.site() != present.configuration.site()) return Succession::kOtherCell;
  return next.term >= present.term && next.index >= present.index ? Succession::kSameOrLater : Succession::kOlder;
}

std::vector<Difference> Compare(const Backup& first, const Backup& second) {
  const std::vector<cell::NodeView> a = first.cell.View().nodes;
  const std::vector<cell::NodeView> b = second.cell.View().nodes;
  std::vector<Difference> differences;
  for (size_t i = 0, k = 0; i < a.size() || k < b.size();) {
    if (k == b.size() || (i < a.size() && a[i].path < b[k].path)) {
      differences.push_back({Difference::kOnlyInFirst, a[i++].path});
    } else if (i == a.size() || b[k].path < a[i].path) {
      differences.push_back({Difference::kOnlyInSecond, b[k++].path});
    } else {
      const bool same = a[i].content_length == b[k].content_length && ChecksumOf(first.cell, a[i]) == ChecksumOf(second.cell, b[k]);
      if (!AreAlike(a[i], b[k])) differences.push_back({Difference::kKind, a[i].path});
      if (!same) differences.push_back({Difference::kContents, a[i].path});
      if (!HaveSameAcl(a[i], b[k])) differences.push_back({Difference::kAcl, a[i].path});
      ++i, ++k;
    }
  }
  CompareZnodes(first.cell.zookeeper(), second.cell.zookeeper(), Difference::kOnlyInFirst, differences);
  CompareZnodes(second.cell.zookeeper(), first.cell.zookeeper(), Difference::kOnlyInSecond, differences);
  std::stable_sort(differences.begin(), differences.end(),
                   [](const Difference& x, const Difference& y) { return x.path < y.path; });
  return differences;
}

}  // namespace bramah::backup
