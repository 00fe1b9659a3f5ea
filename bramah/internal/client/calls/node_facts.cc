#include "bramah/internal/client/calls/node_facts.h"

#include <string>

#include "absl/time/time.h"

namespace bramah {

v1::Command WriteOf(v1::CommandKind kind, std::string_view contents, const WriteOptions& options) {
  v1::Command write;
  write.set_kind(kind);
  write.set_contents(std::string(contents));
  write.set_compare(options.generation.has_value());
  write.set_generation(options.generation.value_or(0));
  return write;
}

v1::Command AddOf(v1::CommandKind kind, int64_t delta, const Bounds& bounds) {
  v1::Command add;
  add.set_kind(kind);
  add.set_delta(delta);
  add.set_bounded(true);
  add.set_min(bounds.least);
  add.set_max(bounds.most);
  return add;
}

void SetAclNames(const Acl& acl, v1::Command* command) {
  command->set_acl_read(acl.read);
  command->set_acl_write(acl.write);
  command->set_acl_change(acl.change);
}

File FileOf(const v1::Outcome& outcome) { return {outcome.contents(), outcome.content_generation(), outcome.checksum()}; }

Stat StatOf(const v1::Outcome& outcome) {
  Stat stat;
  stat.directory = outcome.directory();
  stat.ephemeral = outcome.ephemeral();
  stat.size = outcome.content_length();
  stat.generation = outcome.content_generation();
  stat.instance = outcome.instance();
  stat.children = outcome.child_count();
  stat.lock_holders = outcome.lock_holders();
  stat.lock_waiters = outcome.lock_waiters();
  stat.changed = absl::FromUnixNanos(outcome.changed_at_ns());
  stat.acl = {outcome.acl_read(), outcome.acl_write(), outcome.acl_change()};
  stat.acl_generation = outcome.acl_generation();
  stat.checksum = outcome.checksum();
  stat.lock_shared = outcome.lock_mode() == v1::SHARED;
  stat.fence = outcome.lock_generation();
  stat.permits = outcome.permits();
  stat.both = outcome.both();
  stat.owner = outcome.owner();
  stat.written_at = outcome.content_changed();
  stat.children_changed_at = outcome.children_changed();
  stat.children_made = outcome.children_made();
  return stat;
}

std::vector<Entry> EntriesOf(const v1::Outcome& outcome) {
  std::vector<Entry> entries;
  for (const v1::ChildStat& child : outcome.children()) {
    entries.push_back({child.name(), child.directory(), child.ephemeral(), child.content_length(), child.content_generation(),
                       child.instance()});
  }
  return entries;
}

uint64_t GenerationOf(const v1::Outcome& outcome) { return outcome.content_generation(); }
int64_t ValueOf(const v1::Outcome& outcome) { return outcome.value(); }

}  // namespace bramah
