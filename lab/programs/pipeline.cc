#include "lab/programs/pipeline.h"

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/batch.h"
#include "bramah/handle.h"
#include "bramah/recipes.h"
#include "core/api/path.h"
#include "core/base/hash.h"
#include "lab/programs/pipeline_model.h"

namespace bramah::programs {
namespace {

// What is needed to check that a call has waited for its turn.
struct PipelinedCall {
  static constexpr uint64_t kNotEnded = UINT64_MAX;

  // The paths that the call reads, changes or guards.
  std::vector<std::string> paths;
  // Whether the call is a single Add.
  bool adds = false;
  // The changes that the call has to wait for, as positions in Pipeline::changes_.
  std::vector<size_t> waits_for;
  // For a change: the number of the latest request that the client had started when the change ended.
  uint64_t last_request_at_end = kNotEnded;
};

bool ArePathsRelated(const std::string& a, const std::string& b) { return a == b || IsBelow(a, b) || IsBelow(b, a); }

// A call has to wait for an unfinished change at, above or below one of its paths. An Add does not wait for an Add.
bool HasToWaitFor(const PipelinedCall& call, const PipelinedCall& change) {
  if (change.last_request_at_end != PipelinedCall::kNotEnded) return false;
  if (call.adds && change.adds) return false;
  return std::ranges::find_first_of(call.paths, change.paths, ArePathsRelated) != call.paths.end();
}

// `generation` is the one that the cell has to compare.
void AddModelPart(const ModelChange& part, std::optional<uint64_t> generation, Batch& batch) {
  const std::string contents = absl::StrCat(part.value);
  switch (part.kind) {
    case ModelChange::kCreate:
      if (NamesDirectory(part.path)) {
        batch.CreateDirectory(part.path);
      } else {
        batch.Create(part.path, contents);
      }
      break;
    case ModelChange::kRemove: batch.Remove(part.path); break;
    case ModelChange::kWrite: batch.Write(part.path, contents, {.generation = generation}); break;
    case ModelChange::kAdd: batch.Add(part.path, part.value, part.bounds); break;
  }
}

class Pipeline {
 public:
  Pipeline(Burst& burst, Session& session, const SimulatedClient& core, std::string top, uint64_t seed)
      : burst_(burst), session_(session), core_(core), top_(std::move(top)), random_state_(seed) {}

  // Creates the directories, and starts the first calls. Each call that ends then starts another.
  void Start() {
    for (const std::string& directory : {top_, top_ + "/d", top_ + "/d/d"}) {
      states_.back().try_emplace(directory);
      burst_.Succeeds("MakeDirectories", MakeDirectoriesAsync(session_, directory));
    }
    const uint64_t calls_in_flight = 1 + Draw(8);
    for (uint64_t i = 0; i < calls_in_flight; ++i) StartNextCall();
  }

 private:
  static constexpr uint64_t kNoGeneration = INT64_MAX;

  // Returns a random number below `limit`.
  uint64_t Draw(uint64_t limit) {
    random_state_ = FoldHash(random_state_, limit);
    return random_state_ % limit;
  }
  bool OneIn(uint64_t n) { return Draw(n) == 0; }

  // Draws a path for the next call. A third of the paths lie just above or below the latest one. Another third repeat the path
  // before the latest, so that two calls on one path enclose a call on another.
  std::string DrawPath() {
    enum Choice : uint8_t { kAnyPath, kNeighbour, kEarlierPath, kChoices };
    constexpr std::array kNames = {"/d", "/d/d", "/d/d", "/f", "/d/f", "/d/d/f"};
    const bool has_two_paths = !latest_path_.empty() && !earlier_path_.empty();
    const Choice choice = has_two_paths ? static_cast<Choice>(Draw(kChoices)) : kAnyPath;
    std::string path = earlier_path_;
    if (choice == kAnyPath) {
      path = top_ + kNames.at(Draw(kNames.size()));
    } else if (choice == kNeighbour) {
      const std::string neighbour = NamesDirectory(latest_path_) ? latest_path_ + "/f" : std::string(ParentPath(latest_path_));
      if (neighbour != top_) path = neighbour;
    }
    earlier_path_ = latest_path_;
    latest_path_ = path;
    next_call_.paths.push_back(path);
    return path;
  }

  // Returns a generation of the model. It is one that no file has, unless the cell's numbers for the file are known.
  uint64_t DrawGeneration(const std::string& path) {
    const uint64_t generation = 1 + Draw(2);
    return generations_.Actual(NodeOrZeros(states_.back(), path), generation).has_value() ? generation : kNoGeneration;
  }

  std::optional<uint64_t> ActualGeneration(const ModelChange& change) const {
    if (change.generation.value_or(kNoGeneration) == kNoGeneration) return change.generation;
    return generations_.Actual(NodeOrZeros(states_.back(), change.path), *change.generation);
  }

  ModelChange DrawChange() {
    ModelChange change;
    change.id = ++changes_drawn_;
    change.path = DrawPath();
    change.value = static_cast<int64_t>(1 + Draw(1'000));
    const uint64_t kinds = NamesDirectory(change.path) ? ModelChange::kKindsForDirectory : ModelChange::kKindsForFile;
    change.kind = static_cast<ModelChange::Kind>(Draw(kinds));
    if (change.kind == ModelChange::kWrite && OneIn(4)) change.generation = DrawGeneration(change.path);
    if (change.kind == ModelChange::kAdd && OneIn(3)) change.bounds = {.least = 400, .most = 900};
    return change;
  }

  // Of eight calls, three are reads, three are single changes, and two are batches.
  void StartNextCall() {
    if (removing_directory_) {
      ++postponed_calls_;
      return;
    }
    if (calls_left_ == 0 || burst_.unknown()) return;
    --calls_left_;
    const uint64_t draw = Draw(8);
    if (draw < 3) {
      StartRead(DrawPath());
    } else if (draw < 6) {
      StartChange(DrawChange());
    } else {
      StartBatch();
    }
  }

  // Completes next_call_ with the changes that it has to wait for, and returns it.
  PipelinedCall TakeNextCall() {
    PipelinedCall call = std::exchange(next_call_, {});
    for (size_t i = 0; i < changes_.size(); ++i) {
      if (HasToWaitFor(call, changes_[i])) call.waits_for.push_back(i);
    }
    return call;
  }

  // Returns whether `call`, which ends now, has made its last request after the end of each change that it had to wait for. The
  // result alone is a weak test, because a call that is sent too early seldom has a wrong one.
  bool HasWaited(const PipelinedCall& call) const {
    return std::ranges::all_of(call.waits_for,
                               [this](size_t change) { return changes_[change].last_request_at_end < core_.last_answered(); });
  }

  // Adds a read of `path` to the burst. `shows(value, tree)` says whether a value is right for a tree in which `path` exists.
  // A read does not delay later changes, so it may show the present state of the model or any later one.
  template <class T, class Shows>
  void ExpectRead(const char* what, const std::string& path, Pending<T> pending, const Shows& shows) {
    const PipelinedCall call = TakeNextCall();
    const auto first_state = static_cast<ptrdiff_t>(states_.size()) - 1;
    burst_.Ends(what, std::move(pending), [this, path, shows, call, first_state](const absl::StatusOr<T>& result) {
      const auto explains_result = [&](const ModelTree& tree) {
        if (!tree.contains(path)) return absl::IsNotFound(result.status());
        return result.ok() && shows(*result, tree);
      };
      const bool right = std::any_of(states_.begin() + first_state, states_.end(), explains_result);
      StartNextCall();
      return right && HasWaited(call);
    });
  }

  void StartRead(const std::string& path) {
    if (NamesDirectory(path)) {
      ExpectRead("a pipelined List", path, session_.ListAsync(path), [this, path](const auto& entries, const ModelTree& tree) {
        return std::ranges::equal(entries, ChildrenOf(tree, path), [&](const Entry& entry, const std::string& name) {
          if (entry.name != name || entry.directory != NamesDirectory(name)) return false;
          return entry.directory || generations_.Allows(tree.at(PathBelow(path, name)), entry.generation);
        });
      });
    } else if (OneIn(3)) {
      ExpectRead("a pipelined Open", path, Handle::OpenAsync(session_, path),
                 [this, path](const Handle& file, const ModelTree& tree) {
                   return generations_.Allows(tree.at(path), file.generation());
                 });
    } else {
      ExpectRead("a pipelined Read", path, ReadAsIfBlocking(session_, path),
                 [this, path](const File& file, const ModelTree& tree) {
                   const ModelNode& node = tree.at(path);
                   return file.contents == absl::StrCat(node.value) && generations_.Allows(node, file.generation) &&
                          file.checksum == Hash64(file.contents);
                 });
    }
  }

  // Applies `parts` to the model if they are possible, and returns whether they are.
  bool ApplyToModel(const std::vector<ModelChange>& parts) {
    std::optional<ModelTree> after = TreeAfter(states_.back(), parts);
    if (!after.has_value()) return false;
    states_.push_back(*std::move(after));
    return true;
  }

  // Adds a change to the burst. It has to succeed exactly if it is `possible`. `is_right`, unless null, judges a success.
  template <class T>
  void ExpectChange(const char* what, bool possible, Pending<T> pending,
                    const std::function<bool(const typename Pending<T>::Result&)>& is_right = nullptr) {
    changes_.push_back(TakeNextCall());
    const size_t change = changes_.size() - 1;
    const bool removes_directory = removing_directory_;
    burst_.Ends(what, std::move(pending), [this, possible, is_right, change, removes_directory](const auto& result) {
      OnChangeEnded(change, removes_directory);
      if (result.ok() != possible || !HasWaited(changes_[change])) return false;
      return !possible || is_right == nullptr || is_right(result);
    });
  }

  // Starts a call in the place of the change at the position `change`, and those that were postponed.
  void OnChangeEnded(size_t change, bool removed_directory) {
    changes_[change].last_request_at_end = core_.last_started();
    if (removed_directory) removing_directory_ = false;
    const int calls = 1 + postponed_calls_;
    postponed_calls_ = 0;
    for (int i = 0; i < calls; ++i) StartNextCall();
  }

  void StartChange(ModelChange change) {
    const std::string& path = change.path;
    const bool directory = NamesDirectory(path);
    if (change.kind == ModelChange::kRemove && !directory && OneIn(2)) change.generation = DrawGeneration(path);
    const std::optional<uint64_t> generation = ActualGeneration(change);
    if (change.kind == ModelChange::kAdd) {
      next_call_.adds = true;
      change.bounds = {};  // Concurrent Adds may pass each other, so the model cannot say which one would exceed a bound.
    }
    const bool possible = ApplyToModel({change});
    const std::string contents = directory ? "" : absl::StrCat(change.value);
    if (change.kind == ModelChange::kCreate) {
      const OpenOptions create{.create = Create::kMust, .directory = directory, .contents = contents};
      ExpectChange("a pipelined creation", possible, Handle::OpenAsync(session_, path, create));
    } else if (change.kind == ModelChange::kWrite) {
      const ModelNode after = NodeOrZeros(states_.back(), path);
      ExpectChange("a pipelined Write", possible, session_.WriteAsync(path, contents, {.generation = generation}),
                   [this, after](const auto& written) { return generations_.Learn(after, *written); });
    } else if (change.kind == ModelChange::kAdd) {
      ExpectChange("a pipelined Add", possible, session_.AddAsync(path, change.value));
    } else if (change.generation.has_value()) {
      ExpectChange("a pipelined RemoveIf", possible, session_.RemoveIfAsync(path, *generation));
    } else {
      removing_directory_ = directory;
      ExpectChange("a pipelined Remove", possible, session_.RemoveAsync(path));
    }
  }

  // Adds up to two guards to `batch`. Returns whether all of them hold in the model.
  bool DrawGuards(Batch& batch) {
    bool all_hold = true;
    const uint64_t count = Draw(5) / 2;
    for (uint64_t i = 0; i < count; ++i) {
      const std::string path = DrawPath();
      batch.IfAbsent(path);
      if (states_.back().contains(path)) all_hold = false;
    }
    return all_hold;
  }

  // Adds `count` parts to `batch`, and returns them.
  std::vector<ModelChange> DrawParts(uint64_t count, Batch& batch) {
    std::vector<ModelChange> parts;
    for (uint64_t i = 0; i < count; ++i) {
      parts.push_back(DrawChange());
      AddModelPart(parts.back(), ActualGeneration(parts.back()), batch);
    }
    return parts;
  }

  // Returns whether `result` is that of a batch whose `parts` have led to the tree `after`.
  bool IsResultOf(const std::vector<ModelChange>& parts, const ModelTree& after, const Batch::Result& result) {
    if (result.generations.size() != parts.size() || result.values.size() != parts.size()) return false;
    for (size_t i = 0; i < parts.size(); ++i) {
      const ModelNode node = NodeOrZeros(after, parts[i].path);
      const bool writes = parts[i].kind == ModelChange::kWrite || parts[i].kind == ModelChange::kAdd;
      if (writes ? !generations_.Learn(node, result.generations[i]) : result.generations[i] != 0) return false;
      if (result.values[i] != (parts[i].kind == ModelChange::kAdd ? node.value : 0)) return false;
    }
    return true;
  }

  void StartBatch() {
    Batch batch;
    const bool guards_hold = DrawGuards(batch);
    const std::vector<ModelChange> guarded_parts = DrawParts(1 + Draw(3), batch);
    batch.Otherwise();
    const std::vector<ModelChange> other_parts = DrawParts(Draw(3), batch);
    const std::vector<ModelChange>& parts = guards_hold ? guarded_parts : other_parts;
    // A batch with a false guard fails if it has no other parts.
    bool possible = false;
    if (!parts.empty()) possible = ApplyToModel(parts);
    const auto is_right = [this, parts, guards_hold, after = states_.back()](const auto& result) {
      return result->as_wished == guards_hold && IsResultOf(parts, after, *result);
    };
    ExpectChange("a pipelined Batch", possible, batch.CommitAsync(session_), is_right);
  }

  Burst& burst_;
  Session& session_;
  const SimulatedClient& core_;
  const std::string top_;
  uint64_t random_state_;
  // How many more calls may start.
  int calls_left_ = 32;
  // Whether a Remove of a directory is in flight. The library does not delay writes below it, so no call starts meanwhile.
  bool removing_directory_ = false;
  // How many calls will start when that Remove has ended.
  int postponed_calls_ = 0;
  // The call that is being drawn.
  PipelinedCall next_call_;
  // All changes and batches so far, in the order in which they were started.
  std::vector<PipelinedCall> changes_;
  // The two paths that were drawn last. Empty at first.
  std::string earlier_path_;
  std::string latest_path_;
  // The first state of the model, and the state after each change that is possible.
  std::vector<ModelTree> states_ = {ModelTree()};
  uint64_t changes_drawn_ = 0;
  ModelGenerations generations_;
};

}  // namespace

void StartPipeline(Burst& burst, Session& session, const SimulatedClient& core, const std::string& top, uint64_t seed) {
  burst.Keep(Pipeline(burst, session, core, top, seed))->Start();
}

}  // namespace bramah::programs
