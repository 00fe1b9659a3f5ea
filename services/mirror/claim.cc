#include "services/mirror/claim.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/outcome_status.h"

namespace bramah::mirror {
namespace {

constexpr char kAdopt[] = "name another target, or pass --adopt to make this one a copy of this source";

absl::Status Refusal(const char* word, const std::string& cause, const std::string& remedy) {
  return StatusWith(absl::StatusCode::kFailedPrecondition, word, cause, remedy);
}

constexpr char kEveryone[] = "everyone";

}  // namespace

void Claim::Begin(Next claimed) {
  claimed_ = std::move(claimed);
  Check([this] { settings().dry_run != nullptr ? CheckRight(claimed_) : OpenStatus(); });
}

// A holder keeps its lock when it loses its right, so such a mirror must leave the lock to another itself.
void Claim::CheckRight(const Next& next) {
  CheckWritable(settings().target.path + kStatusSuffix,
                [this, next](const absl::Status& denial) { denial.ok() ? next() : Fail(denial); });
}

// A new node inherits the ACLs of its nearest ancestor.
void Claim::CheckWritable(const std::string& path, const std::function<void(const absl::Status&)>& done) {
  Handle::OpenAsync(target(), PathOf({settings().target.cell, path})).Then(WhileAlive([this, path, done](const auto& node) {
    if (node.ok() || absl::IsPermissionDenied(node.status())) return done(node.status());
    const bool missing = absl::IsNotFound(node.status()) || Explain(node.status()).word == "not_a_directory";
    missing ? CheckWritable(std::string(ParentPath(path)), done) : Fail(node.status());
  }));
}

void Claim::Check(const Next& next) {
  Await(source().GetStatAsync(PathOf(settings().source)), [this, next](const Stat& top) {
    const std::string from = PathOf(settings().source);
    if (!top.directory) return Fail(Refusal("not_a_directory", from + " is a file", "name a directory as the source"), true);
    const StatusFile before = std::exchange(found_, {from, source().cell_id(), top.acl.read});
    // The copier goes by read_acl() meanwhile.
    if (top_.has_value() && !JudgeSource(before).ok()) return Fail(JudgeSource(before), true);
    if (!found_.Overlaps(target().cell_id(), settings().target.path)) return CheckOrigins(settings().source.path, next);
    Fail(Refusal("overlap", from + " and " + PathOf(settings().target) + " overlap", "name a target outside the source"), true);
  });
}

// The source may be a copy, or lie within one. Copying that back would overwrite the original, or make it grow without end.
void Claim::CheckOrigins(const std::string& path, const Next& next) {
  if (path == "/") return CheckAncestors(settings().target.path, next);
  const std::string copy = PathOf({settings().source.cell, path});
  source().ReadAsync(copy + kStatusSuffix).Then(WhileAlive([this, path, copy, next](const absl::StatusOr<File>& status) {
    if (absl::IsDeadlineExceeded(status.status()) || absl::IsUnavailable(status.status())) return Fail(status.status());
    const StatusFile origin = StatusFile::Parse(status.ok() ? status->contents : "");
    const std::string& whole = settings().source.path;
    if (!origin.Overlaps(target().cell_id(), settings().target.path, whole == path ? "" : whole.substr(path.size() + 1))) {
      return CheckOrigins(std::string(ParentPath(path)), next);
    }
    Fail(Refusal("overlap", absl::StrCat(copy, " is itself a copy of ", origin.source, ", which overlaps the target"),
                 "swap the two, or remove " + copy + kStatusSuffix + " once that mirror is stopped"),
         true);
  }));
}

// The mirror of an enclosing copy would remove whatever this one writes.
void Claim::CheckAncestors(const std::string& path, const Next& next) {
  const std::string parent(ParentPath(path));
  if (parent == "/") return LookAtTarget(next);
  const std::string above = PathOf({settings().target.cell, parent});
  target().GetStatAsync(above + kStatusSuffix).Then(WhileAlive([this, parent, above, next](const absl::StatusOr<Stat>& status) {
    if (absl::IsNotFound(status.status()) || absl::IsInvalidArgument(status.status())) return CheckAncestors(parent, next);
    if (!status.ok() && !absl::IsPermissionDenied(status.status())) return Fail(status.status());
    Fail(Refusal("overlap", absl::StrCat(PathOf(settings().target), " is inside the copy ", above), "name a target outside it"),
         true);
  }));
}

// Before the status file, which another mirror writes no later than it creates the top.
void Claim::LookAtTarget(const Next& next) {
  target().GetStatAsync(PathOf(settings().target)).Then(WhileAlive([this, next](const absl::StatusOr<Stat>& top) {
    if (!top.ok() && !absl::IsNotFound(top.status())) return Fail(top.status());
    top_stat_ = top.value_or(Stat());
    found_.target_instance = top_stat_.instance;
    found_.target_acl = top_stat_.acl.read;
    if (!top.ok()) return FindInheritedAcl(settings().target.path, next);
    if (top->directory) return LookAtStatus(next);
    Fail(Refusal("not_a_directory", PathOf(settings().target) + " is a file", "name a directory as the target"), true);
  }));
}

void Claim::FindInheritedAcl(const std::string& path, const Next& next) {
  const GlobalName parent{settings().target.cell, std::string(ParentPath(path))};
  target().GetStatAsync(PathOf(parent)).Then(WhileAlive([this, parent, next](const absl::StatusOr<Stat>& stat) {
    if (absl::IsNotFound(stat.status())) return FindInheritedAcl(parent.path, next);
    if (!stat.ok()) return Fail(stat.status());
    found_.target_acl = stat->acl.read;
    LookAtStatus(next);
  }));
}

void Claim::LookAtStatus(const Next& next) {
  target().GetStatAsync(StatusPath()).Then(WhileAlive([this, next](const absl::StatusOr<Stat>& stat) {
    status_stat_ = stat.value_or(Stat());
    if (absl::IsNotFound(stat.status())) return Judge(std::nullopt, next);
    if (!stat.ok()) return Fail(stat.status());
    if (stat->directory) {
      return Fail(Refusal("foreign_target", StatusPath() + " is a directory", "name another target, or remove it"), true);
    }
    Await(target().ReadAsync(StatusPath()), [this, next](const File& file) { Judge(StatusFile::Parse(file.contents), next); });
  }));
}

bool Claim::Exposes(const std::string& acl_of_copy) const { return acl_of_copy == kEveryone && found_.read_acl != kEveryone; }

absl::Status Claim::OpenTarget(const std::string& name) const {
  const std::string top = PathOf(settings().target);
  return Refusal(
      "open_target",
      absl::StrCat("only '", found_.read_acl, "' may read ", found_.source, ", but everyone could read ",
                   PathOf(settings().target, name)),
      absl::StrCat(top_stat_.instance == 0 ? "create that directory, and " : "", "run 'bramah acl ", top, " --read NAME'"));
}

void Claim::Judge(std::optional<StatusFile> recorded, const Next& next) {
  if (Exposes(found_.target_acl)) return Fail(OpenTarget(""), true);
  const bool starts = binding_.target_cell_id.empty();
  const std::string record = recorded.has_value() ? recorded->Text() : "";
  if (starts) binding_ = {found_, target().cell_id(), settings().adopt, record};
  const bool restored = binding_.target_cell_id != target().cell_id();
  recorded_ = record == found_.Text();
  const bool as_at_start = !restored && record == binding_.overridden && binding_.status.Text() == found_.Text();
  binding_.adopts = binding_.adopts && !recorded_ && as_at_start;
  if (binding_.adopts) return next();
  absl::Status refusal;
  if (!recorded.has_value() && top_stat_.children > 0) {
    refusal = Refusal("foreign_target", PathOf(settings().target) + " is not empty and is not a copy", kAdopt);
  }
  StatusFile bound = std::move(recorded).value_or(binding_.status);
  if (restored && binding_.status.target_acl != kEveryone) bound.target_acl = binding_.status.target_acl;
  refusal.Update(JudgeSource(bound));
  refusal.Update(JudgeTarget(bound));
  if (!refusal.ok() && starts) binding_ = {};
  if (!refusal.ok()) return Fail(refusal, true);
  binding_ = {found_, target().cell_id()};
  next();
}

absl::Status Claim::JudgeSource(const StatusFile& recorded) const {
  const std::string copy = PathOf(settings().target);
  if (recorded.cell_id.empty()) return Refusal("foreign_target", StatusPath() + " is not a mirror status file", kAdopt);
  if (recorded.source_path() != settings().source.path)
    return Refusal("foreign_target", copy + " is a copy of " + recorded.source, kAdopt);
  if (recorded.cell_id != found_.cell_id) {
    return Refusal("other_source",
                   absl::StrCat(copy, " is a copy from the cell with the id ", recorded.cell_id, ", but the source has the id ",
                                found_.cell_id),
                   "check the source's endpoints, or pass --adopt if that cell was restored");
  }
  if (recorded.read_acl == found_.read_acl) return absl::OkStatus();
  return Refusal("other_acl",
                 absl::StrCat("the read ACL of ", found_.source, " is '", found_.read_acl, "', but was '", recorded.read_acl,
                              "' when it was copied"),
                 absl::StrCat("set it back, or pass --adopt to copy only what has the ACL '", found_.read_acl, "'"));
}

absl::Status Claim::JudgeTarget(const StatusFile& recorded) const {
  const std::string copy = PathOf(settings().target);
  const uint64_t top = top_stat_.instance;
  const bool accepted = top == binding_.status.target_instance && top_stat_.children == 0;  // as prepared before the start
  // Instances are log positions. An older top was replaced by another mirror after this one had looked.
  if (!accepted && top > recorded.target_instance.value_or(status_stat_.written_at)) {
    return Refusal("foreign_target", copy + " was created after the last copy", kAdopt);
  }
  const std::string& former = recorded.target_acl;
  if (former.empty() || former == kEveryone || former == found_.target_acl) return absl::OkStatus();
  return Refusal(
      "other_acl",
      absl::StrCat("the read ACL of ", copy, top == 0 ? " would be '" : " is '", found_.target_acl, "', but the copy had '",
                   former, "'"),
      top == 0 ? "create the target with that ACL and restart the mirror, or pass --adopt" : "set it back, or pass --adopt");
}

void Claim::OpenStatus() {
  const OpenOptions create{.create = Create::kIfMissing, .contents = found_.Text(), .parents = true};
  Await(Handle::OpenAsync(target(), StatusPath(), create), [this](Handle status) {
    status_ = std::move(status);
    Acquire(/*waits=*/false);
  });
}

void Claim::Acquire(bool waits) {
  const LockOptions options{.timeout = waits ? absl::InfiniteDuration() : absl::ZeroDuration()};
  status_->AcquireAsync(options).Then(WhileAlive([this, waits](absl::StatusOr<Lock> lock) {
    if (!waits && Explain(lock.status()).word == "lock_conflict") {
      settings().on_standby();
      return Acquire(/*waits=*/true);
    }
    if (!lock.ok()) return Fail(lock.status());
    lock_ = *std::move(lock);
    Check([this] { TakeTop(); });
  }));
}

void Claim::TakeTop() {
  if (top_stat_.instance == 0) {
    found_.target_instance.reset();
    Batch create = Guarded().Write(*status_, found_.Text()).CreateDirectory(PathOf(settings().target));
    return Await(create.CommitAsync(target()), [this](const Batch::Result&) { Check([this] { TakeTop(); }); });
  }
  Await(Handle::OpenAsync(target(), PathOf(settings().target), {.write = false}), [this](Handle top) {
    if (top.instance() != top_stat_.instance) return Check([this] { TakeTop(); });
    top_ = std::move(top);
    Record(claimed_);
  });
}

void Claim::Recheck(const Next& next) {
  Check([this, next] {
    if (top_->instance() == top_stat_.instance) return CheckRight([this, next] { Record(next); });
    Fail(StatusOf(v1::STALE_HANDLE, PathOf(settings().target)));
  });
}

void Claim::Record(const Next& next) {
  if (recorded_) return ProtectStatus(next);
  Await(Guarded().Write(*status_, found_.Text()).CommitAsync(target()), [this, next](const Batch::Result&) {
    binding_.adopts = false;
    ProtectStatus(next);
  });
}

// Whoever may write the status file can stop the mirror. A principal that may not restrict it mirrors all the same, and one that
// may not write the target would lock itself out.
void Claim::ProtectStatus(const Next& next) {
  const std::string writers = top_stat_.acl.write;
  if (writers == kEveryone || status_stat_.acl.write != kEveryone) return Next(next)();
  const auto restrict = WhileAlive([this, writers, next](auto status) {
    if (!status.ok()) return next();
    status->SetAclAsync({.write = writers, .change = writers}).Then(WhileAlive([status, next](const absl::Status&) { next(); }));
  });
  CheckWritable(settings().target.path, [this, restrict, next](const absl::Status& denial) {
    denial.ok() ? Handle::OpenAsync(target(), StatusPath(), {.change_acl = true}).Then(restrict) : next();
  });
}

Batch Claim::Guarded() const {
  Batch batch;
  batch.IfThere(*status_);
  if (top_.has_value()) batch.IfThere(*top_);
  return batch;
}

void Claim::WriteStatus(const Tally& tally, const Next& next) {
  StatusFile status = found_;
  status.equal_at = settings().date();
  status.left_out = tally.left_out;
  Await(Guarded().Write(*status_, status.Text()).CommitAsync(target()), [next](const Batch::Result&) { next(); });
}

}  // namespace bramah::mirror
