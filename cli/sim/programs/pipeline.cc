#include "cli/sim/programs/pipeline.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "bramah/batch.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "core/api/path.h"
#include "core/base/hash.h"

namespace bramah::programs {
namespace {

struct ModelNode {
  int64_t value = 0;  // Every file holds a number.
  uint64_t generation = 0;
};
using ModelTree = std::map<std::string, ModelNode>;

struct ModelChange {
  enum Kind : uint8_t { kCreate, kRemove, kWrite, kAdd };  // Only the first two apply to directories.
  Kind kind;
  std::string path;
  int64_t value;
  std::optional<uint64_t> generation;
};

bool NamesDirectory(const std::string& path) { return path.ends_with('d'); }

// Returns the name and, for a file, the generation of each child.
std::string ListingOf(const ModelTree& tree, const std::string& directory) {
  std::string listing;
  for (const auto& [path, node] : tree) {
    if (ParentPath(path) == directory)
      absl::StrAppend(&listing, std::string(BaseName(path)), NamesDirectory(path) ? 0 : node.generation, " ");
  }
  return listing;
}

bool IsPossible(const ModelTree& tree, const ModelChange& change) {
  const auto node = tree.find(change.path);
  if (change.generation.has_value()) return node != tree.end() && node->second.generation == change.generation;
  if (change.kind == ModelChange::kRemove) return node != tree.end() && ListingOf(tree, change.path).empty();
  return tree.contains(std::string(ParentPath(change.path))) && (change.kind != ModelChange::kCreate || node == tree.end());
}

// Each part is judged by the state before. No two may change one node, or remove a directory and create a node in it [D-61].
bool IsPossible(const ModelTree& tree, const std::vector<ModelChange>& parts) {
  return std::ranges::all_of(parts, [&](const ModelChange& part) {
    const auto overlaps = [&part](const ModelChange& other) {
      const bool in_removed = part.kind == ModelChange::kRemove && ParentPath(other.path) == part.path;
      return &other != &part && (other.path == part.path || in_removed);
    };
    return IsPossible(tree, part) && std::ranges::none_of(parts, overlaps);
  });
}

class Pipeline {
 public:
  Pipeline(Burst& burst, Session& session, std::string top, uint64_t seed)
      : burst_(burst), session_(session), top_(std::move(top)), drawn_(seed) {}

  void Start() {
    for (const std::string& directory : {top_, top_ + "/d", top_ + "/d/d"}) {
      states_.back().try_emplace(directory);
      burst_.Succeeds("MakeDirectories", MakeDirectoriesAsync(session_, directory));
    }
    for (uint64_t left = 1 + Draw(8); left > 0; --left) Next();
  }

 private:
  uint64_t Draw(uint64_t limit) { return (drawn_ = FoldHash(drawn_, limit)) % limit; }

  // Many calls return to the path before the latest, so that they enclose another call, or go just above or below the latest.
  std::string DrawPath() {
    constexpr std::array kNames = {"/d", "/d/d", "/d/d", "/f", "/d/f", "/d/d/f"};
    const uint64_t draw = latest_path_.empty() || earlier_path_.empty() ? 0 : Draw(3);
    const std::string relative =
        NamesDirectory(latest_path_) ? latest_path_ + "/f" : latest_path_.substr(0, latest_path_.rfind('/'));
    if (draw == 0) earlier_path_ = top_ + kNames.at(Draw(kNames.size()));
    if (draw == 1 && relative != top_) earlier_path_ = relative;
    std::swap(earlier_path_, latest_path_);
    return latest_path_;
  }

  ModelChange DrawChange() {
    ModelChange change{ModelChange::kCreate, DrawPath(), static_cast<int64_t>(1 + Draw(1'000)), std::nullopt};
    change.kind = static_cast<ModelChange::Kind>(Draw(NamesDirectory(change.path) ? 2 : 4));
    if (change.kind == ModelChange::kWrite && Draw(4) == 0) change.generation = 1 + Draw(2);
    return change;
  }

  // Each call that ends makes room for another.
  void Next() {
    if (calls_left_-- <= 0 || burst_.unknown()) return;
    const uint64_t draw = Draw(8);
    draw < 3 ? Read(DrawPath()) : draw < 6 ? Change(DrawChange()) : CommitBatch();
  }

  // A read does not delay later changes, so it may also show one of those.
  template <class T, class Shows>
  void ExpectRead(const char* what, const std::string& path, Pending<T> call, const Shows& shows) {
    burst_.Ends(what, std::move(call), [=, this, first = static_cast<ptrdiff_t>(states_.size()) - 1](const auto& result) {
      const bool right = std::any_of(states_.begin() + first, states_.end(), [&](const ModelTree& tree) {
        return tree.contains(path) ? result.ok() && shows(*result, tree) : absl::IsNotFound(result.status());
      });
      Next();
      return right;
    });
  }

  void Read(const std::string& path) {
    const auto lists = [path](const std::vector<Entry>& entries, const ModelTree& tree) {
      std::string listing;
      for (const Entry& entry : entries) absl::StrAppend(&listing, entry.name, entry.directory ? 0 : entry.generation, " ");
      return listing == ListingOf(tree, path);
    };
    const auto reads = [path](const File& file, const ModelTree& tree) {
      return file.contents == absl::StrCat(tree.at(path).value) && file.generation == tree.at(path).generation;
    };
    const auto opens = [path](const Handle& file, const ModelTree& tree) {
      return file.generation() == tree.at(path).generation;
    };
    if (NamesDirectory(path)) return ExpectRead("a pipelined List", path, session_.ListAsync(path), lists);
    if (Draw(3) == 0) return ExpectRead("a pipelined Open", path, Handle::OpenAsync(session_, path), opens);
    ExpectRead("a pipelined Read", path, ReadAsIfBlocking(session_, path), reads);
  }

  // Returns whether the changes are possible, and makes them in the model if so.
  bool Predict(const std::vector<ModelChange>& changes) {
    if (!IsPossible(states_.back(), changes)) return false;
    ModelTree tree = states_.back();
    for (const ModelChange& change : changes) {
      ModelNode& node = tree[change.path];
      node = {change.value + (change.kind == ModelChange::kAdd ? node.value : 0), node.generation + 1};
      if (change.kind == ModelChange::kRemove) tree.erase(change.path);
    }
    states_.push_back(std::move(tree));
    return true;
  }

  template <class T>
  void ExpectChange(const char* what, bool possible, Pending<T> call) {
    burst_.Ends(what, std::move(call), [this, possible](const auto& result) {
      Next();
      return result.ok() == possible;
    });
  }

  static void AddPart(const ModelChange& part, Batch& batch) {
    const std::string contents = absl::StrCat(part.value);
    if (part.kind == ModelChange::kCreate)
      NamesDirectory(part.path) ? batch.CreateDirectory(part.path) : batch.Create(part.path, contents);
    if (part.kind == ModelChange::kRemove) batch.Remove(part.path);
    if (part.kind == ModelChange::kWrite) batch.Write(part.path, contents, {.generation = part.generation});
    if (part.kind == ModelChange::kAdd) batch.Add(part.path, part.value);
  }

  // A Remove does not delay writes below it, so a batch removes directories.
  void Change(ModelChange change) {
    const std::string& path = change.path;
    const std::string contents = NamesDirectory(path) ? "" : absl::StrCat(change.value);
    if (change.kind == ModelChange::kRemove && !NamesDirectory(path) && Draw(2) == 0) change.generation = 1 + Draw(2);
    const bool possible = Predict({change});
    if (change.kind == ModelChange::kCreate) {
      const OpenOptions create{.create = Create::kMust, .directory = NamesDirectory(path), .contents = contents};
      ExpectChange("a pipelined creation", possible, Handle::OpenAsync(session_, path, create));
    } else if (change.kind == ModelChange::kWrite) {
      ExpectChange("a pipelined Write", possible, session_.WriteAsync(path, contents, {.generation = change.generation}));
    } else if (change.kind == ModelChange::kAdd) {
      ExpectChange("a pipelined Add", possible, session_.AddAsync(path, change.value));
    } else if (NamesDirectory(path)) {
      ExpectChange("a pipelined Batch::Remove", possible, Batch().Remove(path).CommitAsync(session_));
    } else if (change.generation.has_value()) {
      ExpectChange("a pipelined RemoveIf", possible, session_.RemoveIfAsync(path, *change.generation));
    } else {
      ExpectChange("a pipelined Remove", possible, session_.RemoveAsync(path));
    }
  }

  void CommitBatch() {
    Batch batch;
    bool guarded = true;
    for (uint64_t left = Draw(5) / 2; left > 0; --left) {
      const std::string path = DrawPath();
      batch.IfAbsent(path);
      guarded = guarded && !states_.back().contains(path);
    }
    const auto draw_parts = [&](uint64_t count) {
      std::vector<ModelChange> parts;
      while (parts.size() < count) AddPart(parts.emplace_back(DrawChange()), batch);
      return parts;
    };
    const std::vector<ModelChange> parts = draw_parts(1 + Draw(3));
    batch.Otherwise();
    const std::vector<ModelChange> others = draw_parts(Draw(3));
    const bool possible = guarded ? Predict(parts) : !others.empty() && Predict(others);
    ExpectChange("a pipelined Batch", possible, batch.CommitAsync(session_));
  }

  Burst& burst_;
  Session& session_;
  const std::string top_;
  uint64_t drawn_;
  int calls_left_ = 32;
  std::string earlier_path_;
  std::string latest_path_;
  std::vector<ModelTree> states_ = {ModelTree()};  // One follows each change that is possible.
};

}  // namespace

void StartPipeline(Burst& burst, Session& session, const std::string& top, uint64_t seed) {
  burst.Keep(Pipeline(burst, session, top, seed))->Start();
}

}  // namespace bramah::programs
