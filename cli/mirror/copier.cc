#include "cli/mirror/copier.h"

#include <algorithm>
#include <utility>

#include "bramah/explanation.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah::mirror {
namespace {

// The limits of a Batch.
constexpr size_t kChangesPerBatch = 64;
constexpr size_t kBytesPerBatch = 256 << 10;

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

void Copier::Begin() {
  directories_.try_emplace("");
  Rescan();
}

// No event tells of a changed ACL, or of a change that somebody else has made in the copy.
void Copier::Rescan() {
  claim_.CheckSource(WhileAlive([this] {
    settings().after(settings().rescan, WhileAlive([this] { Rescan(); }));
    reports_ = true;
    for (const auto& [name, directory] : directories_) MarkDirty(name);
    Continue();
  }));
}

void Copier::MarkDirty(const std::string& directory) {
  const auto found = directories_.find(directory);
  if (found != directories_.end() && !std::exchange(found->second.dirty, true)) dirty_.push_back(directory);
}

void Copier::Forget(const std::string& directory) {
  directories_.erase(directory);
  directories_.erase(directories_.lower_bound(directory + "/"), directories_.lower_bound(directory + static_cast<char>('/' + 1)));
}

void Copier::Continue() {
  if (busy_) return;
  while (!dirty_.empty()) {
    const std::string name = std::move(dirty_.front());
    dirty_.pop_front();
    const auto directory = directories_.find(name);
    if (directory == directories_.end() || !std::exchange(directory->second.dirty, false)) continue;
    busy_ = true;
    return directory->second.watch.has_value() ? List(name) : Watch(name);
  }
  const bool compared_all = std::exchange(reports_, false);
  Tally tally = std::exchange(tally_, Tally());
  for (const auto& [name, directory] : directories_) tally.left_out += directory.left_out;
  if (!compared_all) return tally.written + tally.removed == 0 ? void() : settings().on_equal(tally);
  busy_ = true;
  claim_.WriteStatus(tally, WhileAlive([this, tally] {
                       settings().on_equal(tally);
                       Finish();
                     }));
}

void Copier::Finish() {
  busy_ = false;
  Continue();
}

void Copier::Watch(const std::string& directory) {
  const auto on_event = [this, directory](const Happening& happening) {
    const auto found = directories_.find(directory);
    if (happening.event == kRemoved && found != directories_.end()) found->second.watch.reset();
    MarkDirty(directory);
    Continue();
  };
  const OpenOptions options{
      .write = false, .events = kChildrenChanged | kRemoved, .on_event = WhileAlive(on_event), .observe = true};
  Handle::OpenAsync(source(), PathOf(settings().source, directory), options)
      .Then(WhileAlive([this, directory](absl::StatusOr<Handle> watch) {
        if (!watch.ok()) return Missed(directory, watch.status());
        directories_.at(directory).watch = *std::move(watch);
        List(directory);
      }));
}

void Copier::List(const std::string& directory) {
  Pending<Listing> copy = ListDetailed(target(), PathOf(settings().target, directory));
  ListDetailed(source(), PathOf(settings().source, directory))
      .Then(WhileAlive([this, directory, copy](absl::StatusOr<Listing> wanted) {
        if (!wanted.ok()) return Missed(directory, wanted.status());
        Pending(copy).Then(WhileAlive([this, directory, wanted = *std::move(wanted)](const absl::StatusOr<Listing>& present) {
          if (present.ok()) return Compare(directory, wanted, *present);
          if (!directory.empty() || !absl::IsNotFound(present.status())) return Missed(directory, present.status());
          Await(claim_.Marked().CreateDirectory(PathOf(settings().target)).CommitAsync(target()),
                [this, wanted](const Batch::Result&) { Compare("", wanted, {}); });
        }));
      }));
}

void Copier::Missed(const std::string& directory, const absl::Status& status) {
  if (directory.empty() || !HasChanged(status)) return Fail(status);
  Forget(directory);
  MarkDirty(ParentOf(directory));
  Finish();
}

void Copier::Compare(const std::string& directory, const Listing& wanted, const Listing& present) {
  const auto is_plain = [](const DetailedEntry& entry) { return entry.read_acl.empty(); };
  if (std::any_of(wanted.begin(), wanted.end(), is_plain) || std::any_of(present.begin(), present.end(), is_plain)) {
    return Fail(
        StatusWith(absl::StatusCode::kUnimplemented, "unsupported", "a master does not report checksums", "upgrade both cells"));
  }
  std::map<std::string, const DetailedEntry*> unmatched;
  for (const DetailedEntry& entry : present) unmatched[entry.name] = &entry;
  const auto changes = std::make_shared<Changes>();
  uint64_t& left_out = directories_.at(directory).left_out = 0;
  for (const DetailedEntry& entry : wanted) {
    const std::string name = ChildOf(directory, entry.name);
    const auto copy = unmatched.find(entry.name);
    if (entry.read_acl != claim_.read_acl()) {
      ++left_out;
    } else if (copy != unmatched.end() && copy->second->directory != entry.directory) {
      MarkDirty(directory);  // it is removed now, and made in the next round
    } else {
      const bool missing = copy == unmatched.end();
      const bool differs = missing || copy->second->checksum != entry.checksum || copy->second->size != entry.size;
      if (entry.directory ? missing : differs)
        changes->push_back({entry.directory ? Change::kMakeDirectory : Change::kCopy, name, entry.size});
      if (entry.directory && (directories_.try_emplace(name).second || missing)) MarkDirty(name);
      if (!missing) unmatched.erase(copy);
    }
  }
  for (const auto& [child, entry] : unmatched) {
    Forget(ChildOf(directory, child));
    changes->push_back({entry->directory ? Change::kRemoveTree : Change::kRemove, ChildOf(directory, child)});
  }
  Apply(directory, changes, [this] { Finish(); });
}

void Copier::Apply(const std::string& directory, const std::shared_ptr<Changes>& changes, const Next& next) {
  if (changes->empty()) return next();
  const Next go_on = [this, directory, changes, next] { Apply(directory, changes, next); };
  if (changes->front().kind == Change::kRemoveTree) {
    changes->front().kind = Change::kRemove;
    return Empty(changes->front().name, go_on);
  }
  struct Chunk {
    Changes changes;
    std::vector<absl::StatusOr<DetailedFile>> files;  // by change
    size_t unread = 1;
  };
  const auto chunk = std::make_shared<Chunk>();
  for (size_t bytes = 0; !changes->empty() && chunk->changes.size() < kChangesPerBatch; changes->pop_front()) {
    bytes += changes->front().size;
    if (changes->front().kind == Change::kRemoveTree || (bytes > kBytesPerBatch && !chunk->changes.empty())) break;
    chunk->changes.push_back(changes->front());
  }
  chunk->files.resize(chunk->changes.size());
  const Next count_down = WhileAlive([this, directory, chunk, go_on] {
    if (--chunk->unread == 0) Commit(directory, chunk->changes, chunk->files, go_on);
  });
  for (size_t i = 0; i < chunk->changes.size(); ++i) {
    if (chunk->changes[i].kind != Change::kCopy) continue;
    ++chunk->unread;
    ++tally_.read;
    ReadDetailed(source(), PathOf(settings().source, chunk->changes[i].name))
        .Then([chunk, i, count_down](absl::StatusOr<DetailedFile> file) {
          chunk->files[i] = std::move(file);
          count_down();
        });
  }
  count_down();
}

// A Batch is judged by the state before it, so children go in earlier ones than their directory.
void Copier::Empty(const std::string& directory, const Next& next) {
  Await(ListDetailed(target(), PathOf(settings().target, directory)), [this, directory, next](const Listing& present) {
    const auto changes = std::make_shared<Changes>();
    for (const DetailedEntry& entry : present) {
      changes->push_back({entry.directory ? Change::kRemoveTree : Change::kRemove, ChildOf(directory, entry.name)});
    }
    Apply(directory, changes, next);
  });
}

// A file that is no longer as it was listed waits for the next listing.
void Copier::Commit(const std::string& directory, const Changes& changes, const std::vector<absl::StatusOr<DetailedFile>>& files,
                    const Next& next) {
  Batch batch = claim_.Guarded();
  size_t bytes = 0;
  bool any = false;
  for (size_t i = 0; i < changes.size(); ++i) {
    const std::string path = PathOf(settings().target, changes[i].name);
    const absl::StatusOr<DetailedFile>& file = files[i];
    if (changes[i].kind == Change::kCopy) {
      if (!file.ok() && !HasChanged(file.status())) return Fail(file.status());
      if (!file.ok() || file->read_acl != claim_.read_acl() || bytes + file->contents.size() > kBytesPerBatch) {
        MarkDirty(directory);
        continue;
      }
      bytes += file->contents.size();
      batch.Write(path, file->contents);
    } else {
      changes[i].kind == Change::kRemove ? batch.Remove(path) : batch.CreateDirectory(path);
    }
    ++(changes[i].kind == Change::kRemove ? tally_.removed : tally_.written);
    any = true;
  }
  if (!any) return next();
  Await(batch.CommitAsync(target()), [next](const Batch::Result&) { next(); });
}

}  // namespace bramah::mirror
