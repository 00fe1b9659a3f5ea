#include "sim/explore/contents.h"

#include <string>
#include <string_view>

#include "core/base/check.h"

namespace bramah::sim::explore {

Identity IdentityOf(uint32_t id) {
  Identity identity;
  identity.cell = "explored";
  identity.member = ReplicaId(id);
  return identity;
}

v1::Configuration BootstrapOf(uint32_t id) {
  v1::Configuration configuration;
  for (uint32_t founder = 1; id <= kFounders && founder <= kFounders; ++founder) configuration.add_members()->set_id(founder);
  configuration.set_election_min_ns(300 * kMillisecond);
  return configuration;
}

Rope StateOf(TermLog log) {
  std::string terms;
  for (uint32_t index = 1; index <= kEntriesMax; ++index) terms.push_back(static_cast<char>('0' + log.TermAt(index)));
  return Blob(terms);
}

Persistent Summarize(uint32_t id, const raft::HardState& hard, const raft::Snapshot& snapshot,
                     absl::Span<const raft::Entry> entries) {
  Persistent state{.term = static_cast<uint32_t>(hard.term.value()), .vote = hard.vote.value()};
  state.snapshot = static_cast<uint32_t>(snapshot.meta.index.value());
  const Blob terms = state.snapshot > 0 ? snapshot.state.Whole() : Blob();
  for (const char term : terms.view()) state.log.Append(Term(term - '0'));
  std::string_view latest = snapshot.meta.configuration;
  for (const raft::Entry& entry : entries) {
    state.log.Append(entry.term());
    if (entry.kind() != raft::EntryKind::kConfiguration) continue;
    latest = entry.payload();
    state.configured_at = state.log.size();
  }
  v1::Configuration configuration = BootstrapOf(id);
  BRAMAH_CHECK(latest.empty() || configuration.ParseFromArray(latest.data(), static_cast<int>(latest.size())));
  state.voters = Voters::Of(configuration);
  return state;
}

}  // namespace bramah::sim::explore
