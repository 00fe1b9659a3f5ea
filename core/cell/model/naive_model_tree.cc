// SET_TREE_ACL, the naive way: it lists the whole tree, changes the nodes one by one, and takes all back at a refusal.
#include <algorithm>
#include <tuple>

#include "core/api/path.h"
#include "core/cell/model/naive_model.h"

namespace bramah::cell {

// No name has a NUL, so with that as the separator a directory's nodes sort directly behind it.
std::vector<std::string> NaiveModel::PathsOfTree(const std::string& top) const {
  std::vector<std::string> paths;
  for (const auto& [path, node] : nodes_) {
    if (top == "/" || path == top || path.starts_with(top + "/")) paths.push_back(path);
  }
  std::ranges::sort(paths, {}, [](std::string path) {
    std::ranges::replace(path, '/', '\0');
    return path;
  });
  return paths;
}

bool NaiveModel::GiveNames(const v1::Command& command, const std::string& path, Node& node) const {
  bool replaces = false;
  const std::pair<std::string*, std::string> rights[] = {
      {&node.acl_read, command.acl_read()}, {&node.acl_write, command.acl_write()}, {&node.acl_change, command.acl_change()}};
  for (const auto& [name, given] : rights) {
    if (given.empty()) continue;
    const bool is_other = path != command.path() && *name != "everyone" && *name != given;
    if (is_other && (command.tree_flags() & v1::TREE_KEEP) != 0) continue;
    replaces = replaces || is_other;
    *name = given;
  }
  const auto restricts = [](const std::string& name) { return !name.empty() && name != "everyone"; };
  const bool stays_open = command.acl_change().empty() && node.acl_change == "everyone";
  if (stays_open && (restricts(command.acl_read()) || restricts(command.acl_write()))) {
    node.acl_change = nodes_.at(ParentOf(path)).acl_change;
  }
  return replaces;
}

bool NaiveModel::CoversNames(const v1::Command& command, const Node& node) const {
  uint32_t lacking = v1::CACHE_STAT | (ChecksRights() && !node.waits.empty() ? v1::CACHE_LOCK_STATE : 0);
  for (const Touch& touch : CoversOf(command)) lacking &= touch.id == node.instance ? ~touch.classes : ~0U;
  return lacking == 0 || !circumstances_.checks_covers;
}

void NaiveModel::SetTreeAcl(const v1::Command& command, v1::Outcome& outcome) {
  const std::string& top = command.path();
  const auto has = [&command](v1::TreeFlag flag) { return (command.tree_flags() & flag) != 0; };
  if (!IsCellPath(top)) return outcome.set_code(FaultOfPath(top));
  for (const std::string& name : {command.acl_read(), command.acl_write(), command.acl_change()}) {
    if (!name.empty() && !IsCellName(name)) return outcome.set_code(v1::BAD_NAME);
  }
  if (top == "/" && has(v1::TREE_REPLACE)) return outcome.set_code(v1::ROOT_IS_PERMANENT);
  if (!nodes_.contains(top)) return outcome.set_code(v1::NOT_FOUND);

  const std::vector<std::string> paths = PathsOfTree(top);
  auto at = std::ranges::find(paths, command.cursor(), [this](const std::string& path) { return nodes_.at(path).instance; });
  if (at == paths.end()) at = paths.begin();
  const std::map<std::string, Node> before = nodes_;
  std::optional<std::pair<std::map<std::string, Node>, v1::Outcome>> covered;  // as of the first node that is not
  const auto names_of = [](const Node& node) { return std::tie(node.acl_read, node.acl_write, node.acl_change); };
  for (uint32_t visits = 0, changes = 0; at != paths.end(); ++at, ++visits) {
    Node& node = nodes_.at(*at);
    outcome.set_instance(node.instance);
    if (visits == limits_.tree_visits_max || changes == limits_.tree_changes_max) break;
    Node changed = node;
    const bool replaces = GiveNames(command, *at, changed);
    const bool compares = *at == top && command.compare();
    if (names_of(changed) == names_of(node) && !compares) continue;
    const bool may = May(command.session(), node.acl_change);
    if (!may && *at != top && has(v1::TREE_SKIP_DENIED)) {
      outcome.set_failed(outcome.failed() + 1);
      continue;
    }
    if (compares && command.generation() != node.acl_generation) outcome.set_code(v1::GENERATION_MISMATCH);
    if (!may) outcome.set_code(*at == top ? v1::PERMISSION_DENIED : v1::DENIED_BELOW);
    if (replaces && !has(v1::TREE_REPLACE)) outcome.set_code(v1::OTHER_ACL_BELOW);
    if (outcome.code() != v1::OK) break;
    if (has(v1::TREE_CHECK)) continue;
    if (!covered.has_value() && !CoversNames(command, node)) covered = {nodes_, outcome};
    node = changed;
    ++node.acl_generation;
    ++changes;
    if (*at != top) outcome.set_value(outcome.value() + 1);
  }
  if (at == paths.end()) outcome.clear_instance();
  if (outcome.code() != v1::OK) {
    nodes_ = before;
    outcome.clear_value();
    outcome.clear_failed();
  } else if (covered.has_value()) {
    std::tie(nodes_, outcome) = *covered;
  }
  outcome.set_acl_generation(nodes_.at(top).acl_generation);
  applied_.effect = outcome.value() > 0 || nodes_.at(top).acl_generation != before.at(top).acl_generation;
}

}  // namespace bramah::cell
