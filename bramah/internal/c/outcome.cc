#include "bramah/internal/c/outcome.h"

namespace bramah::c {
namespace {

bramah_state StateForC(SessionState state) {
  if (state == SessionState::kActive) return BRAMAH_STATE_ACTIVE;
  if (state == SessionState::kJeopardy) return BRAMAH_STATE_JEOPARDY;
  return BRAMAH_STATE_ENDED;
}

// Returns the row of a lock's holder or waiter.
Row RowOf(const LockParty& party, bool waits) {
  return {{BRAMAH_FIELD_WAITS, waits},
          {BRAMAH_FIELD_SESSION, party.session},
          {BRAMAH_FIELD_PRINCIPAL, party.principal},
          {BRAMAH_FIELD_SHARED, party.shared},
          {BRAMAH_FIELD_FENCE, party.fence},
          {BRAMAH_FIELD_PERMIT, party.permit},
          {BRAMAH_FIELD_AGE, party.age.value_or(absl::Nanoseconds(-1))},
          {BRAMAH_FIELD_ADDRESS, party.address},
          {BRAMAH_FIELD_PROCESS_ID, party.process_id}};
}

}  // namespace

Outcome OutcomeOf(const absl::Status& status) { return {.code = static_cast<int>(status.code()), .error = Explain(status)}; }

Outcome OutcomeOf(const File& file) {
  return {{Row{{BRAMAH_FIELD_CONTENTS, file.contents},
               {BRAMAH_FIELD_GENERATION, file.generation},
               {BRAMAH_FIELD_CHECKSUM, file.checksum}}}};
}

Outcome OutcomeOf(const Stat& stat) {
  return {{Row{{BRAMAH_FIELD_DIRECTORY, stat.directory},
               {BRAMAH_FIELD_EPHEMERAL, stat.ephemeral},
               {BRAMAH_FIELD_SIZE, stat.size},
               {BRAMAH_FIELD_GENERATION, stat.generation},
               {BRAMAH_FIELD_INSTANCE, stat.instance},
               {BRAMAH_FIELD_CHECKSUM, stat.checksum},
               {BRAMAH_FIELD_CHILDREN, stat.children},
               {BRAMAH_FIELD_WRITTEN_AT, stat.written_at},
               {BRAMAH_FIELD_HOLDER_COUNT, stat.lock_holders},
               {BRAMAH_FIELD_WAITER_COUNT, stat.lock_waiters},
               {BRAMAH_FIELD_SHARED, stat.lock_shared},
               {BRAMAH_FIELD_FENCE, stat.fence},
               {BRAMAH_FIELD_PERMITS, stat.permits},
               {BRAMAH_FIELD_ACL_READ, stat.acl.read},
               {BRAMAH_FIELD_ACL_WRITE, stat.acl.write},
               {BRAMAH_FIELD_ACL_CHANGE, stat.acl.change},
               {BRAMAH_FIELD_ACL_GENERATION, stat.acl_generation}}}};
}

Outcome OutcomeOf(const std::vector<Entry>& entries) {
  Outcome outcome;
  for (const Entry& entry : entries) {
    outcome.rows.push_back({{BRAMAH_FIELD_NAME, entry.name},
                            {BRAMAH_FIELD_DIRECTORY, entry.directory},
                            {BRAMAH_FIELD_EPHEMERAL, entry.ephemeral},
                            {BRAMAH_FIELD_SIZE, entry.size},
                            {BRAMAH_FIELD_GENERATION, entry.generation},
                            {BRAMAH_FIELD_INSTANCE, entry.instance}});
  }
  return outcome;
}

Outcome OutcomeOf(const DirectoryChanges& changes) {
  Outcome outcome = OutcomeOf(changes.added);
  for (Row& row : outcome.rows) row.emplace_back(BRAMAH_FIELD_ADDED, uint64_t{1});
  outcome.rows.append_range(OutcomeOf(changes.changed).rows);
  for (const std::string& name : changes.removed) outcome.rows.push_back({{BRAMAH_FIELD_NAME, name}});
  return outcome;
}

Outcome OutcomeOf(const Leader& leader) {
  return {{Row{{BRAMAH_FIELD_ADDRESS, leader.address}, {BRAMAH_FIELD_FENCE, leader.fence}}}};
}

Outcome OutcomeOf(const SessionStatus& status) {
  return {{Row{{BRAMAH_FIELD_STATE, uint64_t{StateForC(status.state)}},
               {BRAMAH_FIELD_LEFT, status.left},
               {BRAMAH_FIELD_WHY, status.why},
               {BRAMAH_FIELD_LATE, status.late},
               {BRAMAH_FIELD_LEASE, status.lease}}}};
}

Outcome OutcomeOf(const std::vector<LockInfo>& locks) {
  Outcome outcome;
  for (const LockInfo& lock : locks) {
    outcome.rows.push_back({{BRAMAH_FIELD_PATH, lock.path},
                            {BRAMAH_FIELD_PERMITS, lock.permits},
                            {BRAMAH_FIELD_HOLDER_COUNT, lock.holder_count},
                            {BRAMAH_FIELD_WAITER_COUNT, lock.waiter_count},
                            {BRAMAH_FIELD_DELAY, lock.delay}});
    for (const LockParty& holder : lock.holders) outcome.rows.push_back(RowOf(holder, /*waits=*/false));
    for (const LockParty& waiter : lock.waiters) outcome.rows.push_back(RowOf(waiter, /*waits=*/true));
  }
  return outcome;
}

Outcome OutcomeOf(const Batch::Result& result) {
  Outcome outcome;
  for (size_t i = 0; i < result.generations.size(); ++i) {
    outcome.rows.push_back({{BRAMAH_FIELD_GENERATION, result.generations[i]},
                            {BRAMAH_FIELD_VALUE, static_cast<uint64_t>(result.values[i])},
                            {BRAMAH_FIELD_INSTANCE, result.instances[i]},
                            {BRAMAH_FIELD_OTHERWISE, !result.as_wished}});
  }
  return outcome;
}

}  // namespace bramah::c
