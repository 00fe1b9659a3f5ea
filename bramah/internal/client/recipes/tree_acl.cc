// SetTreeAcl of bramah/recipes.h.
#include <memory>
#include <string>
#include <utility>

#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/recipes.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// The state of a call. It has the cell walk through the tree twice: to check it, and then to change it [D-133].
struct TreeWalk {
  std::shared_ptr<SessionLink> link;
  std::string top;
  TreeAclOptions options;
  Pending<uint64_t>::Promise promise;
  v1::Command step;  // the next one
  CallOrder::Turn turn = nullptr;
  uint64_t changed = 0;
  uint64_t skipped = 0;

  bool checks() const { return (step.tree_flags() & v1::TREE_CHECK) != 0; }
};

absl::Status RefusalOfStep(const std::string& top, const v1::Outcome& refused) {
  const v1::Code code = refused.code();
  if (code == v1::ROOT_IS_PERMANENT) {
    return BadOption("replacing all names below the root would hand over /acl too", "name each directory instead");
  }
  if (code != v1::OTHER_ACL_BELOW && code != v1::DENIED_BELOW) return StatusOf(code, top);
  if (refused.path().empty()) return StatusOf(code, "a node below " + top);
  return StatusOf(code, FormatGlobalName(ParseGlobalName(top).value_or(GlobalName()).cell, refused.path()));
}

void EndWalk(TreeWalk& walk, absl::StatusOr<uint64_t> result) {
  EndTurn(walk.link, walk.turn);
  walk.promise.Set(std::move(result));
}

// After a cancellation the caller's memory may be gone.
void TakeTreeStep(const std::shared_ptr<TreeWalk>& walk) {
  walk->link->AskRaw(walk->step, walk->top, walk->link->Until(), [walk](const OutcomeView& outcome) {
    if (walk->promise.done()) return EndTurn(walk->link, walk->turn);
    if (!outcome.ok()) return EndWalk(*walk, outcome.status());
    if (outcome->code() != v1::OK) return EndWalk(*walk, RefusalOfStep(walk->top, *outcome));
    v1::Command& step = walk->step;
    step.set_cursor(outcome->instance());
    if (walk->checks()) {
      if (step.cursor() == 0) step.set_tree_flags(step.tree_flags() & ~uint32_t{v1::TREE_CHECK});
      return TakeTreeStep(walk);
    }
    walk->changed += static_cast<uint64_t>(outcome->value());
    walk->skipped += outcome->failed();
    // The walk may pass the top again, if its cursor is removed.
    if (outcome->acl_generation() != step.generation()) step.clear_compare();
    if (step.cursor() != 0) return TakeTreeStep(walk);
    if (walk->options.new_generation != nullptr) *walk->options.new_generation = outcome->acl_generation();
    if (walk->options.skipped != nullptr) *walk->options.skipped = walk->skipped;
    EndWalk(*walk, walk->changed);
  });
}

}  // namespace

absl::StatusOr<uint64_t> SetTreeAcl(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options) {
  return Wait([&] { return SetTreeAclAsync(session, path, acl, options); });
}

Pending<uint64_t> SetTreeAclAsync(Session& session, std::string_view path, const Acl& acl, const TreeAclOptions& options) {
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(session);
  v1::Command step = CommandOf(v1::SET_TREE_ACL);
  if (const absl::Status status = Prepare(link, path, &step); !status.ok()) return Failed<uint64_t>(link, status);
  if (options.replace_shared && options.keep_restricted) {
    return Failed<uint64_t>(link, BadOption("`replace_shared` and `keep_restricted` exclude each other", "set one of them"));
  }
  step.set_acl_read(acl.read);
  step.set_acl_write(acl.write);
  step.set_acl_change(acl.change);
  step.set_compare(options.generation.has_value());
  step.set_generation(options.generation.value_or(0));
  step.set_tree_flags(v1::TREE_CHECK | (options.replace_shared ? v1::TREE_REPLACE : 0) |
                      (options.keep_restricted ? v1::TREE_KEEP : 0) | (options.skip_denied ? v1::TREE_SKIP_DENIED : 0));
  const auto walk = std::make_shared<TreeWalk>(TreeWalk{link, std::string(path), options, PromiseOf<uint64_t>(link), step});
  InTurn(link, {step.path()}, CallOrder::Access::kChange, walk->promise, [walk](const CallOrder::Turn& turn) {
    walk->turn = turn;
    TakeTreeStep(walk);
  });
  return Pending<uint64_t>(walk->promise);
}

}  // namespace bramah
