#include "cli/sim/programs/trees.h"

#include <algorithm>
#include <array>
#include <map>

#include "absl/strings/str_cat.h"
#include "bramah/recipes.h"
#include "bramah/tree_cache.h"
#include "core/api/path.h"

namespace bramah::programs {
namespace {

class TreeWriter : public Program {
 public:
  using Program::Program;

  void Asked(uint64_t what) override {
    Change(what, what / 16);
    const uint64_t draw = host_.Random() % 8;
    for (uint64_t left = draw < 3 ? draw : 0; left > 0; --left) Soon([this, what] { Change(host_.Random(), what / 16); });
  }

 private:
  void Change(uint64_t what, uint64_t which) {
    // "x" is a file at some times and a directory at others.
    constexpr std::array kFiles = {"a", "b", "d/a", "d/e/a", "x", "x/a"};
    constexpr std::array kDirectories = {"d", "d/e", "x"};
    if (session_ == nullptr) return;
    const uint64_t kind = what % 16;
    const std::string file = absl::StrCat("/ls/local", kTop, "/", kFiles.at(which % kFiles.size()));
    const std::string directory = absl::StrCat("/ls/local", kTop, "/", kDirectories.at(which % kDirectories.size()));
    if (kind < 3) {
      session_->RemoveAsync(file);
    } else if (kind < 5) {
      RemoveTreeAsync(*session_, directory);
    } else if (kind < 7 && program_.changes_acls()) {
      SetReadAcl(*session_, kind == 5 ? file : directory, which / 6 % 3 == 0 ? kNobody : kEveryone);
    } else {
      session_->WriteAsync(file, absl::StrCat(absl::Hex(what >> 32, absl::kZeroPad8)), {.parents = true});
    }
  }
};

class TreeReader : public Program {
 public:
  explicit TreeReader(const Setting& setting) : Program(setting) {
    Every(kRecheck, [this] { tree_.RecheckAcls(); });
  }

  void Asked(uint64_t /*what*/) override { ExpectTimely("AwaitLoaded", tree_.AwaitLoadedAsync()); }

 private:
  static constexpr absl::Duration kRecheck = absl::Seconds(2);

  void FindWaits() override { AllowAfterAclChange(kRecheck); }

  std::string Duty() const override {
    std::string wrong(tree_.status().message());
    for (const std::string& path : history().Below(kTop)) {
      const sim::NodeState& now = history().Now(path);
      const std::optional<TreeCache::Node> node = tree_.Find(path.substr(sizeof kTop));
      const bool shows = now.instance != 0 && IsPublic(history(), now.directory ? std::string(ParentPath(path)) : path);
      if (node.has_value() ? !shows || !Matches(now, *node) : shows) wrong = "its TreeCache differs from the cell at " + path;
    }
    return Await("library.converges", wrong.empty(), wrong);
  }

  static bool Matches(const sim::NodeState& state, const TreeCache::Node& node) {
    return state.instance == node.instance && state.generation == node.generation && state.contents == node.contents;
  }

  void OnChange(const std::string& path, const TreeCache::Node& node) {
    uint64_t& shown = shown_[path];
    const auto& states = history().Of(path);
    const auto state = std::ranges::find_if(states, [&](const auto& each) { return each.to > shown && Matches(each, node); });
    Expect(world_, "library.tree", state != states.end(),
           "a TreeCache shows '" + node.contents + "' at " + path + ", which is not a later state");
    if (state != states.end()) shown = state->from;
  }

  std::map<std::string, uint64_t> shown_;  // by path: a moment of its latest state in the cache
  TreeCache tree_{keeper_, absl::StrCat("/ls/local", kTop), [this](const std::string& name, const auto& node) {
                    if (node.has_value()) OnChange(PathBelow(kTop, name), *node);
                  }};
};

}  // namespace

bool IsPublic(const sim::NodeHistory& history, const std::string& path) {
  return path == "/" || (history.Now(path).read_acl == kEveryone && IsPublic(history, std::string(ParentPath(path))));
}

std::unique_ptr<SimulatedProcess> StartTreeWriter(const Setting& setting) { return std::make_unique<TreeWriter>(setting); }

std::unique_ptr<SimulatedProcess> StartTreeCache(const Setting& setting) { return std::make_unique<TreeReader>(setting); }

}  // namespace bramah::programs
