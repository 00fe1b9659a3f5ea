#include "services/mirror/copier.h"

#include <algorithm>
#include <set>
#include <utility>

#include "bramah/explanation.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah::mirror {
namespace {

// The limits of a Batch.
constexpr size_t kChangesPerBatch = 64;
constexpr size_t kBytesPerBatch = 256 << 10;
constexpr size_t kChunksInFlight = 4;  // of one job; each is read and then written by one Batch
constexpr size_t kReadsMax = 128;  // in flight
constexpr absl::Duration kBusyPause = absl::Milliseconds(20);

std::string ChildOf(const std::string& directory, const std::string& name) {
  return directory.empty() ? name : directory + "/" + name;
}

std::string ParentOf(const std::string& name) {
  const size_t slash = name.rfind('/');
  return slash == std::string::npos ? "" : name.substr(0, slash);
}

// The node has gone, or is of the other kind now.
bool HasChanged(const absl::Status& status) {
  const std::string word = Explain(status).word;
  return word == "not_found" || word == "not_a_directory" || word == "is_a_directory";
}

}  // namespace

template <class Call, class Done>
void Copier::QueueRead(const Job& job, const Call& call, const Done& done) {
  const auto ended = WhileAlive([this, done](auto&& result) {
    const Next more = WhileAlive([this] { StartReads(); });  // `done` may destroy this object
    --reading_;
    done(std::forward<decltype(result)>(result));
    more();
  });
  reads_.insert(job.urgent ? reads_.begin() : reads_.end(), [call, ended] { call().Then(ended); });
}

void Copier::Begin() {
  directories_.try_emplace("");
  Scan();
}

// No event tells of a changed ACL, or of a change that somebody else has made in the copy.
void Copier::Scan() {
  scans_ = true;
  for (const auto& [name, directory] : directories_) queue_.Push({name, /*scans=*/true});
  Continue();
}

void Copier::Forget(const std::string& directory) {
  directories_.erase(directory);
  directories_.erase(directories_.lower_bound(directory + "/"), directories_.lower_bound(directory + static_cast<char>('/' + 1)));
}

void Copier::Continue() {
  while (const std::optional<Job> job = queue_.Pop()) {
    const auto directory = directories_.find(job->directory);
    if (directory == directories_.end()) {
      queue_.Finish(*job);
      continue;
    }
    const Next more = WhileAlive([this] { Continue(); });  // a call that fails at once destroys this object
    directory->second.watch.has_value() || dry() ? List(*job) : Watch(*job);
    return more();
  }
  if (scans_ ? !queue_.scanning() : queue_.idle() && tally_.written + tally_.removed > 0) Report(std::exchange(scans_, false));
}

void Copier::Report(bool scanned) {
  Tally tally = std::exchange(tally_, Tally());
  absl::Status denied;
  for (const auto& [name, directory] : directories_) {
    tally.left_out += directory.left_out;
    denied.Update(directory.denied);
  }
  const Next tell = WhileAlive([this, tally, denied, scanned] {
    if (scanned && !dry()) settings().after(settings().rescan, WhileAlive([this] { claim_.Recheck([this] { Scan(); }); }));
    denied.ok() ? settings().on_equal(tally) : settings().on_problem(denied, /*refused=*/false);
  });
  if (scanned && denied.ok() && !dry()) return claim_.WriteStatus(tally, tell);
  tell();
}

void Copier::Finish(const Job& job) {
  queue_.Finish(job);
  Continue();
}

void Copier::PushWhole(const Job& job) {
  if (const auto found = directories_.find(job.directory); found != directories_.end()) found->second.compares_all = true;
  queue_.Push(job);
}

void Copier::Watch(const Job& job) {
  const auto on_event = [this, directory = job.directory](const Happening& happening) {
    const auto found = directories_.find(directory);
    const bool has_ended = happening.event == kRemoved || happening.event == kAccessLost;
    if (has_ended && found != directories_.end()) found->second.watch.reset();
    queue_.Push({.directory = directory, .urgent = true});
    Continue();
  };
  const OpenOptions options{
      .write = false, .events = kChildrenChanged | kRemoved, .on_event = WhileAlive(on_event), .observe = true};
  Handle::OpenAsync(source(), PathOf(settings().source, job.directory), options)
      .Then(WhileAlive([this, job](absl::StatusOr<Handle> watch) {
        // Starting over would only reach the limit again, so scans alone keep such a directory equal.
        const bool limited = Explain(watch.status()).word == "too_many_handles";
        if (!watch.ok() && !limited) return Missed(job, watch.status());
        if (watch.ok() && directories_.contains(job.directory)) directories_.at(job.directory).watch = *std::move(watch);
        ListAll(job);
      }));
}

// What is left out or denied has no event, so such a directory is always compared whole. So is one in which a status file has
// changed, for that decides about its neighbour.
void Copier::List(const Job& job) {
  const Directory& directory = directories_.at(job.directory);
  const bool is_plain = directory.left_out == 0 && directory.denied.ok() && !directory.compares_all;
  if (job.scans || !is_plain || !directory.watch.has_value() || !directory.compared_as_of.has_value()) return ListAll(job);
  ListDetailedSince(*directory.watch, *directory.compared_as_of)
      .Then(WhileAlive([this, job](const absl::StatusOr<DetailedListing>& changes) {
        if (!changes.ok() || !changes->only_changes) return ListAll(job);
        ListCopiesOf(job, *changes);
      }));
}

void Copier::ListAll(const Job& job) {
  if (const auto found = directories_.find(job.directory); found != directories_.end()) {
    found->second.compared_as_of.reset();
    found->second.compares_all = false;
  }
  Pending<DetailedListing> copy = ListDetailed(target(), PathOf(settings().target, job.directory));
  ListDetailed(source(), PathOf(settings().source, job.directory))
      .Then(WhileAlive([this, job, copy](absl::StatusOr<DetailedListing> listed) {
        if (!listed.ok()) return Missed(job, listed.status());
        const auto wanted = std::make_shared<Listing>(std::move(listed->entries));
        Pending(copy).Then(WhileAlive([this, job, wanted, as_of = listed->as_of](const absl::StatusOr<DetailedListing>& present) {
          if (!present.ok() && !(dry() && HasChanged(present.status()))) return Missed(job, present.status());
          FindCopies(job, wanted, 0, [=, this] { Compare(job, *wanted, present.ok() ? present->entries : Listing(), as_of); });
        }));
      }));
}

// The empty name stands for the directory itself, which somebody may have removed from the target.
void Copier::ListCopiesOf(const Job& job, const DetailedListing& changes) {
  std::vector<std::string> names = changes.removed;
  for (const DetailedEntry& entry : changes.entries) names.push_back(entry.name);
  const auto is_status = [](const std::string& name) { return name.ends_with(kStatusSuffix); };
  if (names.size() > kReadsMax || std::ranges::any_of(names, is_status)) return ListAll(job);
  names.emplace_back();
  struct Found {
    DetailedListing changes;
    size_t unanswered;
    Listing present = {};
    bool failed = false;
  };
  const auto found = std::make_shared<Found>(changes, names.size());
  const auto take = [this, job, found](const std::string& name, const absl::StatusOr<Stat>& copy) {
    if (name.empty()) {
      found->failed = found->failed || !copy.ok() || !copy->directory;
    } else if (copy.ok()) {
      found->present.push_back({name, copy->directory, copy->size, copy->acl.read, copy->checksum});
    } else if (!absl::IsNotFound(copy.status())) {
      found->failed = true;
    }
    if (--found->unanswered > 0) return;
    found->failed ? ListAll(job) : Compare(job, found->changes.entries, found->present, found->changes.as_of);
  };
  for (const std::string& name : names) {
    const std::string path = PathOf(settings().target, name.empty() ? job.directory : ChildOf(job.directory, name));
    QueueRead(job, [this, path] { return target().GetStatAsync(path); }, std::bind_front(take, name));
  }
  StartReads();
}

void Copier::Missed(const Job& job, const absl::Status& status) {
  if (job.directory.empty() || (!HasChanged(status) && !absl::IsPermissionDenied(status))) return Fail(status);
  const auto parent = directories_.find(ParentOf(job.directory));
  if (absl::IsPermissionDenied(status)) {
    NoteDenied(job, status);
  } else {
    Forget(job.directory);
    // If the parent's job may not create it, another one would not either.
    if (parent != directories_.end() && parent->second.denied.ok()) PushWhole({parent->first, job.scans, job.urgent});
  }
  Finish(job);
}

void Copier::NoteDenied(const Job& job, const absl::Status& status) {
  if (const auto found = directories_.find(job.directory); found != directories_.end()) found->second.denied.Update(status);
}

// Mirrors that copied each other's copies would never end. Status files are copied too, so this also ends longer cycles.
void Copier::FindCopies(const Job& job, const std::shared_ptr<Listing>& wanted, size_t next, const Next& found) {
  while (next < wanted->size() && ((*wanted)[next].directory || !(*wanted)[next].name.ends_with(kStatusSuffix))) ++next;
  if (next == wanted->size()) return found();
  const std::string name = (*wanted)[next].name;
  source().ReadAsync(PathOf(settings().source, ChildOf(job.directory, name))).Then(WhileAlive([=, this](const auto& file) {
    if (!file.ok() && !HasChanged(file.status()) && !absl::IsPermissionDenied(file.status())) return Fail(file.status());
    const bool loops = file.ok() && StatusFile::Parse(file->contents).Overlaps(target().cell_id(), settings().target.path);
    for (DetailedEntry& entry : *wanted) {
      if (loops && (entry.name == name || entry.name + kStatusSuffix == name)) entry.read_acl = "/";  // matches no ACL
    }
    FindCopies(job, wanted, next + 1, found);
  }));
}

void Copier::Compare(const Job& job, const Listing& wanted, const Listing& present, uint64_t as_of) {
  if (!directories_.contains(job.directory)) return Finish(job);
  directories_.at(job.directory).compared_as_of = as_of;
  directories_.at(job.directory).denied = absl::OkStatus();
  uint64_t& left_out = directories_.at(job.directory).left_out = 0;
  std::map<std::string, const DetailedEntry*> unmatched;
  for (const DetailedEntry& entry : present) unmatched[entry.name] = &entry;
  const auto changes = std::make_shared<Changes>();
  Changes replacements;  // of nodes of the other kind, which are removed first
  std::vector<std::string> to_compare;
  for (const DetailedEntry& entry : wanted) {
    const std::string name = ChildOf(job.directory, entry.name);
    const auto copy = unmatched.find(entry.name);
    if (entry.read_acl != claim_.read_acl()) {
      ++left_out;
      continue;
    }
    if (copy != unmatched.end() && claim_.Exposes(copy->second->read_acl)) return Fail(claim_.OpenTarget(name), true);
    const bool replaces = copy != unmatched.end() && copy->second->directory != entry.directory;
    const bool missing = copy == unmatched.end() || replaces;
    const bool differs = missing || copy->second->checksum != entry.checksum || copy->second->size != entry.size;
    const Change change{entry.directory ? Change::kMakeDirectory : Change::kCopy, name, entry.size, missing};
    if (entry.directory ? missing : differs) (replaces ? replacements : *changes).push_back(change);
    if (entry.directory && (missing || !directories_.contains(name))) to_compare.push_back(name);
    if (!missing) unmatched.erase(copy);
  }
  Changes trees;
  for (const auto& [child, entry] : unmatched) {
    Forget(ChildOf(job.directory, child));
    if (entry->directory) trees.push_back({Change::kRemoveTree, ChildOf(job.directory, child)});
    if (!entry->directory) changes->push_back({Change::kRemove, ChildOf(job.directory, child)});
  }
  const Next descend = [this, job, to_compare] {
    for (const std::string& name : directories_.contains(job.directory) ? to_compare : std::vector<std::string>()) {
      directories_.try_emplace(name);
      PushWhole({name, job.scans, job.urgent && !job.scans});
    }
    Finish(job);
  };
  Apply(job, changes, [=, this] { RemoveTrees(job, trees, replacements, descend); });
}

// A job in such a tree may have copied a newer state than the listing that lacks the tree. So the source is listed again when
// those jobs have ended. The trees are forgotten, and no other job starts there.
void Copier::RemoveTrees(const Job& job, const Changes& trees, const Changes& replacements, const Next& next) {
  if (trees.empty()) return Apply(job, std::make_shared<Changes>(replacements), next);
  if (std::any_of(trees.begin(), trees.end(), [this](const Change& tree) { return queue_.IsBusyAt(tree.name); }))
    return settings().after(kBusyPause, WhileAlive([=, this] { RemoveTrees(job, trees, replacements, next); }));
  ListDetailed(source(), PathOf(settings().source, job.directory)).Then(WhileAlive([=, this](const auto& now) {
    if (!now.ok()) return Missed(job, now.status());
    const auto wanted = std::make_shared<Listing>(now->entries);
    FindCopies(job, wanted, 0, [=, this] {
      std::set<std::string> kept;
      for (const DetailedEntry& entry : *wanted) {
        if (entry.directory && entry.read_acl == claim_.read_acl()) kept.insert(ChildOf(job.directory, entry.name));
      }
      const auto is_back = [&kept](const Change& one) { return one.kind != Change::kMakeDirectory && kept.contains(one.name); };
      const auto gone = std::make_shared<Changes>(trees);
      const auto instead = std::make_shared<Changes>(replacements);
      if (std::erase_if(*gone, is_back) + std::erase_if(*instead, is_back) > 0) PushWhole(job);
      Apply(job, gone, [=, this] { Apply(job, instead, next); });
    });
  }));
}

void Copier::Apply(const Job& job, const std::shared_ptr<Changes>& changes, const Next& next) {
  if (changes->empty()) return next();
  const Next go_on = [this, job, changes, next] { Apply(job, changes, next); };
  if (changes->front().kind == Change::kRemoveTree) {
    changes->front().kind = Change::kRemove;
    return Empty(job, changes->front().name, go_on);
  }
  if (dry()) return Rehearse(job, TakeChunk(changes), go_on);
  const auto running = std::make_shared<size_t>(kChunksInFlight);
  const Next ended = [running, go_on] {
    if (--*running == 0) go_on();
  };
  // A call that fails at once destroys this object.
  const Next start = WhileAlive([=, this] { ApplyChunks(job, changes, ended); });
  for (size_t i = 0; i < kChunksInFlight; ++i) start();
}

void Copier::ApplyChunks(const Job& job, const std::shared_ptr<Changes>& changes, const Next& next) {
  const std::shared_ptr<Changes> chunk = TakeChunk(changes);
  if (chunk->empty()) return next();
  Read(job, chunk, [=, this] { Commit(job, *chunk, [=, this] { ApplyChunks(job, changes, next); }); });
}

std::shared_ptr<Copier::Changes> Copier::TakeChunk(const std::shared_ptr<Changes>& changes) {
  const auto chunk = std::make_shared<Changes>();
  for (size_t bytes = 0; !changes->empty() && chunk->size() < kChangesPerBatch; changes->pop_front()) {
    bytes += changes->front().size;
    if (changes->front().kind == Change::kRemoveTree || (bytes > kBytesPerBatch && !chunk->empty())) break;
    chunk->push_back(changes->front());
  }
  return chunk;
}

// Creating a node needs the right to write its directory; any other change, the right to write the node.
void Copier::Rehearse(const Job& job, const std::shared_ptr<Changes>& chunk, const Next& next) {
  const auto guard_of = [this](const Change& change) {
    const std::string path = PathBelow(settings().target.path, change.name);
    return change.creates ? std::string(ParentPath(path)) : path;
  };
  std::set<std::string> guards;
  for (const Change& change : *chunk) guards.insert(guard_of(change));
  const auto denials = std::make_shared<std::map<std::string, absl::Status>>();
  const auto on_checked = [=, this, all = guards.size()](const std::string& guard, const absl::Status& denial) {
    denials->emplace(guard, denial);
    if (denials->size() < all) return;
    for (const Change& change : *chunk) {
      NoteDenied(job, denials->at(guard_of(change)));
      if (!denials->at(guard_of(change)).ok()) denied_names_.insert(change.name);
      if (IsBlocked(change.name)) continue;
      ++(change.kind == Change::kRemove ? tally_.removed : tally_.written);
      settings().dry_run(change.kind == Change::kRemove ? "remove" : "write", PathOf(settings().target, change.name));
    }
    next();
  };
  // A call that fails at once destroys this object.
  const auto check = WhileAlive([this, on_checked](const std::string& guard) {
    claim_.CheckWritable(guard, WhileAlive(std::bind_front(on_checked, guard)));
  });
  for (const std::string& guard : guards) check(guard);
}

// A node that stays keeps its directories and its name, and nothing is created below one that cannot be created.
bool Copier::IsBlocked(const std::string& name) const {
  for (std::string above = name; !above.empty(); above = ParentOf(above)) {
    if (denied_names_.contains(above)) return true;
  }
  const auto below = denied_names_.lower_bound(name + "/");
  return below != denied_names_.end() && below->starts_with(name + "/");
}

// A Batch is judged by the state before it, so children go in earlier ones than their directory.
void Copier::Empty(const Job& job, const std::string& directory, const Next& next) {
  ListDetailed(target(), PathOf(settings().target, directory)).Then(WhileAlive([=, this](const auto& present) {
    if (!present.ok() && !absl::IsPermissionDenied(present.status())) return Fail(present.status());
    NoteDenied(job, present.status());
    if (dry() && !present.ok()) denied_names_.insert(directory);
    const auto changes = std::make_shared<Changes>();
    for (const DetailedEntry& entry : present.value_or(DetailedListing()).entries) {
      changes->push_back({entry.directory ? Change::kRemoveTree : Change::kRemove, ChildOf(directory, entry.name)});
    }
    Apply(job, changes, next);
  }));
}

void Copier::Read(const Job& job, const std::shared_ptr<Changes>& chunk, const Next& next) {
  const auto unread = std::make_shared<size_t>(0);
  for (Change& change : *chunk) {
    if (change.kind != Change::kCopy) continue;
    ++*unread;
    const auto read = [this, &change] {
      ++tally_.read;
      return ReadDetailed(source(), PathOf(settings().source, change.name));
    };
    QueueRead(job, read, [chunk, &change, unread, next](absl::StatusOr<DetailedFile> file) {
      change.file = std::move(file);
      if (--*unread == 0) next();
    });
  }
  *unread == 0 ? next() : StartReads();
}

void Copier::StartReads() {
  std::vector<Next> due;
  for (; reading_ < kReadsMax && !reads_.empty(); reads_.pop_front(), ++reading_) due.emplace_back(WhileAlive(reads_.front()));
  for (const Next& read : due) read();
}

// A file that is no longer as it was listed waits for the next listing.
void Copier::Commit(const Job& job, const Changes& changes, const Next& next) {
  Batch batch = claim_.Guarded();
  size_t bytes = 0;
  Changes made;
  for (const Change& change : changes) {
    const std::string path = PathOf(settings().target, change.name);
    const absl::StatusOr<DetailedFile>& file = change.file;
    if (change.kind == Change::kCopy) {
      if (!file.ok() && !HasChanged(file.status())) return Fail(file.status());
      if (!file.ok() || file->read_acl != claim_.read_acl() || bytes + file->contents.size() > kBytesPerBatch) {
        PushWhole(job);
        continue;
      }
      bytes += file->contents.size();
      batch.Write(path, file->contents);
    } else {
      change.kind == Change::kRemove ? batch.Remove(path, {.force = true}) : batch.CreateDirectory(path);
    }
    made.push_back(change);
  }
  if (made.empty()) return next();
  batch.CommitAsync(target()).Then(WhileAlive([this, job, made, next](const absl::StatusOr<Batch::Result>& result) {
    if (!result.ok()) return OnRefused(job, made, result.status(), next);
    for (const Change& change : made) ++(change.kind == Change::kRemove ? tally_.removed : tally_.written);
    changes_ += made.size();
    next();
  }));
}

// Halves the Batch until the denied changes stand alone. A node that stays also keeps its directory, and its name.
void Copier::OnRefused(const Job& job, const Changes& changes, const absl::Status& status, const Next& next) {
  const bool follows = directories_.contains(job.directory) && !directories_.at(job.directory).denied.ok();
  const std::string word = Explain(status).word;
  if (!absl::IsPermissionDenied(status) && !(follows && (word == "not_empty" || word == "exists" || HasChanged(status)))) {
    return Fail(status);
  }
  NoteDenied(job, status);
  if (changes.size() == 1) return next();
  const auto middle = changes.begin() + static_cast<ptrdiff_t>(changes.size() / 2);
  Commit(job, {changes.begin(), middle}, [this, job, rest = Changes(middle, changes.end()), next] { Commit(job, rest, next); });
}

}  // namespace bramah::mirror
