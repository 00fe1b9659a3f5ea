#include "sim/check/data/generation_checker.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "core/api/path.h"
#include "sim/base/incarnation.h"

namespace bramah::sim {

void GenerationChecker::AfterEntry(Time at, const v1::Command& command, const cell::Cell& cell) {
  Look(at, cell.PathOf(command), cell);
  for (const v1::Command& part : command.parts()) Look(at, cell.PathOf(part), cell);
  for (const v1::Command& part : command.otherwise()) Look(at, cell.PathOf(part), cell);
}

void GenerationChecker::Look(Time at, std::string_view path, const cell::Cell& cell) {
  const lock::Node* const node = IsCellPath(path) ? cell.tree().Resolve(path) : nullptr;
  if (node == nullptr) return;
  const Seen now{IncarnationOf(cell.last()), node->instance, node->content_generation, node->acl_generation};
  const auto known = latest_.find(path);
  if (known == latest_.end()) {
    latest_.emplace(path, now);
    return;
  }
  const Seen before = std::exchange(known->second, now);
  if (before.incarnation == now.incarnation && before.instance == now.instance) return;
  if ((cell.features() & v1::FEATURE_GENERATIONS) == 0) {
    return reporter_->NotJudged("cell.generation", "a member runs an earlier release");
  }
  reporter_->Judged("cell.generation");
  if (now.content_generation > before.content_generation && now.acl_generation > before.acl_generation) return;
  reporter_->Report("cell.generation", at,
                    absl::StrCat(std::string(path), " has the content and ACL generations ", now.content_generation, " and ",
                                 now.acl_generation, ", but an earlier node of that path had ", before.content_generation,
                                 " and ", before.acl_generation));
}

}  // namespace bramah::sim
