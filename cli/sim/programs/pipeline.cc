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
  Bounds bounds = {};
};

struct ModelCall {
  std::vector<std::string> paths;
  bool adds = false;
  std::vector<size_t> earlier = {};   // It has to wait for these changes.
  uint64_t ended_after = UINT64_MAX;  // This was the client's latest request when it ended.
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
  const int64_t sum = change.value + (node == tree.end() ? 0 : node->second.value);
  if (sum < change.bounds.least || sum > change.bounds.most) return false;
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
  Pipeline(Burst& burst, Session& session, const SimulatedClient& core, std::string top, uint64_t seed)
      : burst_(burst), session_(session), core_(core), top_(std::move(top)), drawn_(seed) {}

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
    return next_.paths.emplace_back(latest_path_);
  }

  ModelChange DrawChange() {
    ModelChange change{ModelChange::kCreate, DrawPath(), static_cast<int64_t>(1 + Draw(1'000)), std::nullopt};
    change.kind = static_cast<ModelChange::Kind>(Draw(NamesDirectory(change.path) ? 2 : 4));
    if (change.kind == ModelChange::kWrite && Draw(4) == 0) change.generation = 1 + Draw(2);
    if (change.kind == ModelChange::kAdd && Draw(3) == 0) change.bounds = {400, 900};
    return change;
  }

  // Each call that ends makes room for another.
  void Next() {
    if (removes_directory_) return void(++postponed_);
    if (calls_left_-- <= 0 || burst_.unknown()) return;
    const uint64_t draw = Draw(8);
    draw < 3 ? Read(DrawPath()) : draw < 6 ? Change(DrawChange()) : CommitBatch();
  }

  // Ends the drawing of a call. It has to wait for the changes at, above and below its paths, but an Add not for an Add.
  ModelCall TakeCall() {
    const auto related = [](const std::string& a, const std::string& b) { return a == b || IsBelow(a, b) || IsBelow(b, a); };
    for (size_t i = 0; i < changes_.size(); ++i) {
      if (changes_[i].ended_after != UINT64_MAX || (changes_[i].adds && next_.adds)) continue;
      if (std::ranges::find_first_of(next_.paths, changes_[i].paths, related) != next_.paths.end()) next_.earlier.push_back(i);
    }
    return std::exchange(next_, {});
  }

  // Whether the call that ends now has made its last request in turn. One that is early seldom has a wrong result.
  bool HasWaited(const ModelCall& call) const {
    return std::ranges::all_of(call.earlier, [this](size_t i) { return changes_[i].ended_after < core_.last_answered(); });
  }

  // A read does not delay later changes, so it may also show one of those.
  template <class T, class Shows>
  void ExpectRead(const char* what, const std::string& path, Pending<T> call, const Shows& shows) {
    const ModelCall turn = TakeCall();
    burst_.Ends(what, std::move(call), [=, this, first = static_cast<ptrdiff_t>(states_.size()) - 1](const auto& result) {
      const bool right = std::any_of(states_.begin() + first, states_.end(), [&](const ModelTree& tree) {
        return tree.contains(path) ? result.ok() && shows(*result, tree) : absl::IsNotFound(result.status());
      });
      Next();
      return right && HasWaited(turn);
    });
  }

  void Read(const std::string& path) {
    const auto lists = [path](const std::vector<Entry>& entries, const ModelTree& tree) {
      std::string listing;
      for (const Entry& entry : entries) absl::StrAppend(&listing, entry.name, entry.directory ? 0 : entry.generation, " ");
      return listing == ListingOf(tree, path);
    };
    const auto reads = [path](const File& file, const ModelTree& tree) {
      return file.contents == absl::StrCat(tree.at(path).value) && file.generation == tree.at(path).generation &&
             file.checksum == Hash64(file.contents);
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
  void ExpectChange(const char* what, bool possible, Pending<T> call,
                    const std::function<bool(const typename Pending<T>::Result&)>& right = nullptr) {
    changes_.push_back(TakeCall());
    burst_.Ends(what, std::move(call), [=, this, number = changes_.size() - 1, pauses = removes_directory_](const auto& result) {
      changes_[number].ended_after = core_.last_started();
      if (pauses) removes_directory_ = false;
      for (int left = std::exchange(postponed_, 0); left >= 0; --left) Next();
      return result.ok() == possible && HasWaited(changes_[number]) && (!possible || right == nullptr || right(result));
    });
  }

  static void AddPart(const ModelChange& part, Batch& batch) {
    const std::string contents = absl::StrCat(part.value);
    if (part.kind == ModelChange::kCreate)
      NamesDirectory(part.path) ? batch.CreateDirectory(part.path) : batch.Create(part.path, contents);
    if (part.kind == ModelChange::kRemove) batch.Remove(part.path);
    if (part.kind == ModelChange::kWrite) batch.Write(part.path, contents, {.generation = part.generation});
    if (part.kind == ModelChange::kAdd) batch.Add(part.path, part.value, part.bounds);
  }

  // A Remove does not delay writes below it, so no call begins while it removes a directory.
  void Change(ModelChange change) {
    const std::string& path = change.path;
    const std::string contents = NamesDirectory(path) ? "" : absl::StrCat(change.value);
    if (change.kind == ModelChange::kRemove && !NamesDirectory(path) && Draw(2) == 0) change.generation = 1 + Draw(2);
    next_.adds = change.kind == ModelChange::kAdd;
    if (next_.adds) change.bounds = {};  // Concurrent Adds may pass each other.
    const bool possible = Predict({change});
    const ModelNode after = states_.back().contains(path) ? states_.back().at(path) : ModelNode();
    if (change.kind == ModelChange::kCreate) {
      const OpenOptions create{.create = Create::kMust, .directory = NamesDirectory(path), .contents = contents};
      ExpectChange("a pipelined creation", possible, Handle::OpenAsync(session_, path, create));
    } else if (change.kind == ModelChange::kWrite) {
      ExpectChange("a pipelined Write", possible, session_.WriteAsync(path, contents, {.generation = change.generation}),
                   [after](const auto& generation) { return *generation == after.generation; });
    } else if (change.kind == ModelChange::kAdd) {
      ExpectChange("a pipelined Add", possible, session_.AddAsync(path, change.value));
    } else if (change.generation.has_value()) {
      ExpectChange("a pipelined RemoveIf", possible, session_.RemoveIfAsync(path, *change.generation));
    } else {
      removes_directory_ = NamesDirectory(path);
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
    Batch::Result wanted;
    for (const ModelChange& part : guarded ? parts : others) {
      const ModelNode after = states_.back().contains(part.path) ? states_.back().at(part.path) : ModelNode();
      wanted.generations.push_back(part.kind == ModelChange::kCreate ? 0 : after.generation);
      wanted.values.push_back(part.kind == ModelChange::kAdd ? after.value : 0);
    }
    ExpectChange("a pipelined Batch", possible, batch.CommitAsync(session_), [guarded, wanted](const auto& result) {
      return result->as_wished == guarded && result->generations == wanted.generations && result->values == wanted.values;
    });
  }

  Burst& burst_;
  Session& session_;
  const SimulatedClient& core_;
  const std::string top_;
  uint64_t drawn_;
  int calls_left_ = 32;
  int postponed_ = 0;
  bool removes_directory_ = false;
  ModelCall next_;
  std::vector<ModelCall> changes_;
  std::string earlier_path_;
  std::string latest_path_;
  std::vector<ModelTree> states_ = {ModelTree()};  // One follows each change that is possible.
};

}  // namespace

void StartPipeline(Burst& burst, Session& session, const SimulatedClient& core, const std::string& top, uint64_t seed) {
  burst.Keep(Pipeline(burst, session, core, top, seed))->Start();
}

}  // namespace bramah::programs
