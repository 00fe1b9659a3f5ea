#include "lab/programs/trees.h"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <optional>
#include <ranges>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/recipes.h"
#include "bramah/tree_cache.h"
#include "core/api/path.h"
#include "lab/programs/tree_checker.h"

namespace bramah::programs {
namespace {

constexpr char kFlux[] = "/flux";  // This tree has no ACLs, so its followers never have to wait.
constexpr std::array kFluxFiles = {"b", "d/a", "a"};

class TreeProgram : public Program {
 public:
  using Program::Program;

 protected:
  // Changes follow each other within round trips, and the last one stays for long enough that a follower must show it.
  void Flurry(uint64_t left) {
    if (session_ == nullptr || left == 0) return;
    const uint64_t draw = host_.Random();
    const std::string file = absl::StrCat("/ls/local", kFlux, "/", kFluxFiles.at(std::min<uint64_t>(draw % 4, 2)));
    const std::string contents = absl::StrCat(draw >> 32);
    if (draw / 12 % 4 == 0) {
      Replace(file, contents);
    } else if (draw / 4 % 3 != 0) {
      session_->WriteAsync(file, contents, {.parents = true});
    } else {
      session_->RemoveAsync(file);
      if (draw % 4 == 1) session_->RemoveAsync(absl::StrCat("/ls/local", kFlux, "/d"));
    }
    Soon([this, left] { Flurry(left - 1); });
  }

 private:
  // Calls through a handle delay no call by path, so another file has the name in the very next entry.
  void Replace(const std::string& file, const std::string& contents) {
    Handle::OpenAsync(*session_, file).Via(nullptr).Then([session = session_, file, contents](absl::StatusOr<Handle> node) {
      if (!node.ok()) return;
      node->WriteAsync(contents).Via(nullptr).Then([=](const auto&) mutable {
        node->RemoveAsync().Then([node](const absl::Status&) {});
        session->WriteAsync(file, contents + "+");
      });
    });
  }
};

class TreeWriter : public TreeProgram {
 public:
  using TreeProgram::TreeProgram;

  void Asked(uint64_t what) override {
    Change(what, what / 16);
    if (host_.Random() % 4 == 0) Soon([this, what] { Change(host_.Random(), what / 16); });
    if (host_.Random() % 6 == 0 && program_.cell() == 0 && world_.plan.other_cells() == 0) Flurry(2 + host_.Random() % 6);
  }

 private:
  // Mirrors may read what only the team may, but must not copy it.
  void WriteSecret(const std::string& file) {
    session_->WriteAsync("/ls/local/acl/team", TeamOf(world_.plan), {.parents = true});
    Handle::OpenAsync(*session_, file, {.change_acl = true}).Then([this](absl::StatusOr<Handle> node) {
      if (!node.ok()) return;
      node->SetAclAsync({.read = kEveryone});
      node->WriteAsync(absl::StrCat(host_.Random()));
      node->SetAclAsync({.read = "team"});
      node->WriteAsync("secret").Then([node](const auto&) {});
    });
  }

  void Change(uint64_t what, uint64_t which) {
    // "x" is a file at some times and a directory at others. "d.b" sorts between "d" and its children.
    constexpr std::array kFiles = {"a", "d.b", "d/a", "d/e/a", "x", "x/a"};
    constexpr std::array kDirectories = {"d", "d/e", "x"};
    if (session_ == nullptr) return;
    const uint64_t kind = what % 16;
    const std::string file = absl::StrCat("/ls/local", kTop, "/", kFiles.at(which % kFiles.size()));
    const std::string directory = absl::StrCat("/ls/local", kTop, "/", kDirectories.at(which % kDirectories.size()));
    if (kind < 3) {
      session_->RemoveAsync(file);
    } else if (kind == 3 && which / 3 % 2 == 0) {
      session_->RemoveAsync(directory + "/a");
      ReplaceAtOnce(session_, directory, {.create = Create::kMust, .directory = true});
    } else if (kind < 5) {
      RemoveTreeAsync(*session_, directory);
    } else if (kind < 7 && program_.changes_acls()) {
      SetReadAcl(*session_, kind == 5 ? file : directory, which / 6 % 3 == 0 ? kNobody : kEveryone);
    } else if (kind == 7 && program_.changes_acls() && world_.plan.other_cells() > 0) {
      WriteSecret(file);
    } else {
      session_->WriteAsync(file, absl::StrCat(absl::Hex(what >> 32, absl::kZeroPad8)), {.parents = true});
    }
  }
};

class TreeReader : public TreeProgram {
 public:
  explicit TreeReader(const Setting& setting) : TreeProgram(setting, /*may_lag=*/true) {
    Every(kRecheck, [this] {
      const bool in_jeopardy = session_ != nullptr && session_->status().state == SessionState::kJeopardy;
      Expect(world_, "library.tree", !in_jeopardy || !tree_.status().ok(), program_.client() + "'s TreeCache is OK in jeopardy");
      tree_.RecheckAcls();
    });
  }

  void Asked(uint64_t what) override {
    ExpectTimely("AwaitLoaded", tree_.AwaitLoadedAsync());
    if (what % 2 == 0 && session_ != nullptr)
      session_->WriteAsync("/ls/local/flux/d/a", "0", {.parents = true}).Via(nullptr).Then([this](const auto&) { Reload(); });
  }

 private:
  static constexpr absl::Duration kRecheck = absl::Seconds(2);

  void FindWaits() override { AllowAfterAclChange(kTop, kRecheck); }
  size_t HandlesMax() const override { return HandlesFor(kTop) + HandlesFor(kFlux) + files_.size() + listings_.size(); }

  // The tree changes while it is loaded. A load is complete if it has each node that has not changed since it began.
  void Reload() {
    flux_.emplace(keeper_, absl::StrCat("/ls/local", kFlux));
    flux_->AwaitLoadedAsync().Via(nullptr).Then([this, began = history().moment(), load = ++loads_](const absl::Status& loaded) {
      if (!loaded.ok() || load != loads_) return;
      checker_.CheckLoad(std::bind_front(&TreeCache::Find, &*flux_), kFlux, began);
    });
    if (session_ == nullptr || host_.Random() % 2 == 0) return Flurry(4);
    Soon([this] { RemoveTreeAsync(*session_, "/ls/local/flux/d"); });
  }

  std::string OwnUnfinishedWork() const override {
    std::string wrong = awaits_acls_ ? "" : FindDifference(tree_, kTop);
    if (wrong.empty()) wrong = FindDifference(*flux_, kFlux);
    if (wrong.empty()) wrong = std::string((tree_.status().ok() ? *flux_ : tree_).status().message());
    const auto same = [](const auto& one, const auto& other) {
      return one.first == other.first && one.second == other.second.contents;
    };
    if (!std::ranges::equal(told_, tree_.All(), same)) wrong = "its TreeCache has not told all changes";
    for (const auto& [name, contents] : followed_) {
      if (contents != history().Now(absl::StrCat(kFlux, "/", name)).contents) wrong = "it has missed a change of " + name;
    }
    for (const std::vector<Entry>& listing : {listed_, ListingByChanges()}) {
      if (!checker_.HadListing(kFlux, listing, history().moment())) wrong = "it has missed a change of a listing";
    }
    return Await("library.converges", wrong.empty(), wrong);
  }

  std::string FindDifference(const TreeCache& tree, const std::string& top) const {
    return checker_.FindDifference(std::bind_front(&TreeCache::Find, &tree), top);
  }

  Subscription Follow(const std::string& name) {
    return keeper_.Follow(absl::StrCat("/ls/local", kFlux, "/", name),
                          [this, name](const absl::StatusOr<File>& file) { followed_[name] = file.ok() ? file->contents : ""; });
  }

  void OnListed(const absl::StatusOr<std::vector<Entry>>& listing) {
    if (!listing.ok() && !absl::IsNotFound(listing.status())) return;
    listed_ = listing.value_or(std::vector<Entry>());
    checker_.CheckListing(kFlux, listed_);
  }

  void OnChanges(const absl::StatusOr<DirectoryChanges>& changes) {
    if (!changes.ok()) return;
    bool fit = true;
    for (const Entry& entry : changes->added) fit = children_.insert_or_assign(entry.name, entry).second && fit;
    for (const Entry& entry : changes->changed) fit = !children_.insert_or_assign(entry.name, entry).second && fit;
    for (const std::string& name : changes->removed) fit = children_.erase(name) == 1 && fit;
    Expect(world_, "library.tree", fit, program_.client() + " is told of changes that do not fit the earlier ones");
    checker_.CheckListing(kFlux, ListingByChanges());
  }

  std::vector<Entry> ListingByChanges() const { return std::ranges::to<std::vector>(std::views::values(children_)); }

  TreeChecker checker_{world_, program_};
  std::map<std::string, std::string> told_;
  TreeCache tree_{keeper_, absl::StrCat("/ls/local", kTop), [this](const std::string& name, const auto& node) {
                    if (node.has_value()) {
                      checker_.CheckChange(PathBelow(kTop, name), *node);
                      told_[name] = node->contents;
                    } else {
                      told_.erase(name);
                    }
                  }};
  std::optional<TreeCache> flux_{std::in_place, keeper_, absl::StrCat("/ls/local", kFlux)};
  uint64_t loads_ = 0;
  std::map<std::string, std::string> followed_;
  std::array<Subscription, 2> files_ = {Follow("a"), Follow("d/a")};
  std::vector<Entry> listed_;
  std::map<std::string, Entry> children_;  // by the changes
  std::array<Subscription, 2> listings_ = {
      keeper_.FollowDirectory(absl::StrCat("/ls/local", kFlux), std::bind_front(&TreeReader::OnListed, this)),
      keeper_.FollowChanges(absl::StrCat("/ls/local", kFlux), std::bind_front(&TreeReader::OnChanges, this))};
};

}  // namespace

bool IsPublic(const sim::NodeHistory& history, const std::string& path) {
  return path == "/" || (history.Now(path).read_acl == kEveryone && IsPublic(history, std::string(ParentPath(path))));
}

std::unique_ptr<SimulatedProcess> StartTreeWriter(const Setting& setting) { return std::make_unique<TreeWriter>(setting); }

std::unique_ptr<SimulatedProcess> StartTreeCache(const Setting& setting) { return std::make_unique<TreeReader>(setting); }

}  // namespace bramah::programs
