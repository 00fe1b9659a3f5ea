#include "lab/programs/tree_checker.h"

#include <algorithm>

#include "core/api/path.h"
#include "lab/programs/program.h"
#include "lab/programs/trees.h"

namespace bramah::programs {

void TreeChecker::CheckChange(const std::string& path, const TreeCache::Node& node) {
  uint64_t& shown = shown_[path];
  const auto& states = history_.Of(path);
  const auto state = std::ranges::find_if(states, [&](const auto& each) { return each.to > shown && Matches(each, node); });
  Expect(world_, "library.tree", state != states.end(),
         "a TreeCache shows '" + node.contents + "' at " + path + ", which is not a later state");
  if (state != states.end()) shown = state->from;
}

void TreeChecker::CheckLoad(Find find, const std::string& top, uint64_t began) const {
  const std::string wrong = FindDifference(find, top, began);
  Expect(world_, "library.tree", wrong.empty(), reader_.client() + " has loaded a tree, but " + wrong);
}

void TreeChecker::CheckListing(const std::string& directory, const std::vector<Entry>& listing) const {
  bool had = false;
  for (uint64_t moment = history_.moment() + 1; moment > 0 && !had; --moment) had = HadListing(directory, listing, moment - 1);
  Expect(world_, "library.tree", had, reader_.client() + " shows a listing that " + directory + " never had");
}

bool TreeChecker::HadListing(const std::string& directory, const std::vector<Entry>& listing, uint64_t moment) const {
  size_t children = 0;
  for (const std::string& path : history_.Below(directory)) {
    const sim::NodeState& state = *std::ranges::find_if(history_.Of(path), [=](const auto& each) { return each.to > moment; });
    if (state.instance == 0 || ParentPath(path) != directory) continue;
    ++children;
    const auto shows = [&](const Entry& entry) {
      return entry.name == BaseName(path) && entry.instance == state.instance && entry.generation == state.generation;
    };
    if (std::ranges::none_of(listing, shows)) return false;
  }
  return children == listing.size();
}

std::string TreeChecker::FindDifference(Find find, const std::string& top, uint64_t until) const {
  for (const std::string& path : history_.Below(top)) {
    const sim::NodeState& now = history_.Now(path);
    if (now.from > until) continue;
    const std::optional<TreeCache::Node> node = find(path.substr(top.size() + 1));
    // A TreeCache learns of a directory from the listing of its parent, and of a file by reading it.
    const bool visible = now.instance != 0 && IsPublic(history_, now.directory ? std::string(ParentPath(path)) : path);
    const bool right = visible ? node.has_value() && Matches(now, *node) : !node.has_value();
    if (!right) return "its TreeCache differs from the cell at " + path;
  }
  return "";
}

bool TreeChecker::Matches(const sim::NodeState& state, const TreeCache::Node& node) {
  return state.instance == node.instance && state.generation == node.generation && state.contents == node.contents &&
         state.directory == node.directory;
}

}  // namespace bramah::programs
