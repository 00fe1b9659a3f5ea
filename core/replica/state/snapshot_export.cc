#include "core/replica/state/snapshot_export.h"

#include <algorithm>
#include <string_view>

namespace bramah::replica {
namespace {

constexpr uint64_t kPartBytes = 256 << 10;
// Whoever reads has had time enough to ask for the next part, or to connect again.
constexpr Duration kReaderPatience = 60 * kSecond;

}  // namespace

void SnapshotExport::Answer(raft::Context& ctx, raft::Raft& raft, LogIndex applied, Compaction& compaction, ConnId conn,
                            const v1::SnapshotRequest& request) {
  v1::SnapshotChunk& part = ctx.out.Send<v1::SnapshotChunk>(conn);
  asked_at_ = ctx.now;
  const LogIndex least(std::max<uint64_t>(request.applied_at_least(), 1));
  const bool goes_on = request.last_index() != 0 && LogIndex(request.last_index()) == snapshot_.meta.index;
  if (!goes_on && snapshot_.meta.index < least) {
    if (raft.snapshot_index() < least) {
      if (applied >= least) compaction.Want(least);
      return;
    }
    const std::optional<raft::Snapshot> loaded = raft.LoadSnapshot(ctx);
    if (!loaded.has_value()) return;
    snapshot_ = *loaded;
  }
  const uint64_t offset = goes_on ? std::min<uint64_t>(request.offset(), snapshot_.state.size()) : 0;
  part.set_last_index(snapshot_.meta.index.value());
  part.set_last_term(snapshot_.meta.term.value());
  part.set_cluster_time(snapshot_.meta.cluster_time);
  part.set_configuration(snapshot_.meta.configuration);
  part.set_total(snapshot_.state.size());
  part.set_checksum(snapshot_.state.checksum());
  part.set_offset(offset);
  snapshot_.state.Visit(offset, kPartBytes, [&part](std::string_view bytes) { part.mutable_data()->append(bytes); });
  SOMETIMES(ctx.out.probes(), kBackupExported, offset + part.data().size() == part.total());
}

void SnapshotExport::Settle(Time now) {
  if (snapshot_.meta.index && now - asked_at_ > kReaderPatience) snapshot_ = raft::Snapshot();
}

}  // namespace bramah::replica
