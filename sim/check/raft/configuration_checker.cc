#include "sim/check/raft/configuration_checker.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "core/base/hash.h"

namespace bramah::sim {

void ConfigurationChecker::AfterStep(Time at, ReplicaId replica, const replica::ServerView& view) {
  if (!view.ready || view.log == nullptr || view.configuration == nullptr) return;
  Seen& seen = seen_[replica.value() - 1];
  const raft::Log& log = *view.log;
  bool changed = !std::exchange(seen.any, true);
  // A snapshot may have taken the place of the log: what was in it need not be what was committed.
  if (view.changed_from == log.base().Next()) seen.named.erase(seen.named.begin(), seen.named.upper_bound(log.base()));
  if (view.changed_from) {
    const auto gone = seen.named.lower_bound(view.changed_from);
    changed = changed || gone != seen.named.end() || view.changed_from == log.base().Next();
    seen.named.erase(gone, seen.named.end());
    for (LogIndex index = std::max(view.changed_from, log.base().Next()); index <= log.last(); index = index.Next()) {
      const raft::Entry& entry = log.At(index);
      if (entry.kind() != raft::EntryKind::kConfiguration) continue;
      seen.named[index] = Hash64(entry.payload());
      changed = true;
    }
  }
  if (view.commit > seen.commit) {
    seen.commit = view.commit;
    for (const auto& [index, hash] : seen.named) {
      if (index <= view.commit) committed_[index] = hash;
    }
  }
  if (!changed) return;
  auto last = seen.named.empty() ? committed_.upper_bound(log.base()) : seen.named.end();
  // A replica whose log names no configuration goes by the one that it was started with.
  if (seen.named.empty() && last == committed_.begin()) return;
  --last;
  reporter_->Judged("raft.configuration");
  if (last->second == Hash64(view.configuration->SerializeAsString())) return;
  reporter_->Report("raft.configuration", at,
                    absl::StrCat("r", replica.value(), " does not use the membership at index ", last->first.value(),
                                 ", the latest in its log"));
}

}  // namespace bramah::sim
