#include "cli/mirror/claim.h"

#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/explanation.h"
#include "bramah/internal/client/outcome_status.h"
#include "nlohmann/json.hpp"

namespace bramah::mirror {
namespace {

constexpr char kAdopt[] = "name another target, or pass --adopt to make this one a copy of this source";

absl::Status Refusal(const char* word, const std::string& cause, const std::string& remedy) {
  return StatusWith(absl::StatusCode::kFailedPrecondition, word, cause, remedy);
}

bool Overlap(const std::string& one, const std::string& other) {
  return one == other || IsBelow(one, other) || IsBelow(other, one);
}

// What a status file says of its source. All is empty if the text is none.
struct Origin {
  explicit Origin(const std::string& text) {
    const nlohmann::json status = nlohmann::json::parse(text, nullptr, /*allow_exceptions=*/false);
    const auto field = [&status](const char* name) {
      return status.is_object() && status.contains(name) && status[name].is_string() ? status[name].get<std::string>() : "";
    };
    source = field("source");
    path = ParseGlobalName(source).value_or(GlobalName()).path;
    cell_id = field("cell_id");
    read_acl = field("read_acl");
  }
  std::string source;
  std::string path;  // within its cell
  std::string cell_id;
  std::string read_acl;
};

absl::Status OtherAcl(const std::string& source, const std::string& now, const std::string& recorded) {
  return Refusal("other_acl",
                 absl::StrCat("the read ACL of ", source, " is '", now, "', but was '", recorded, "' when it was copied"),
                 absl::StrCat("set it back, or pass --adopt to copy only what has the ACL '", now, "'"));
}

}  // namespace

void Claim::Begin(std::function<void()> claimed) {
  claimed_ = std::move(claimed);
  Await(source().GetStatAsync(PathOf(settings().source)), [this](const Stat& top) {
    if (!top.directory) {
      return Fail(Refusal("not_a_directory", PathOf(settings().source) + " is a file", "name a directory as the source"), true);
    }
    read_acl_ = top.acl.read;
    CheckOverlap();
  });
}

void Claim::CheckOverlap() {
  if (source().cell_id() != target().cell_id() || !Overlap(settings().source.path, settings().target.path)) {
    return CheckOrigins(settings().source.path);
  }
  Fail(Refusal("overlap", absl::StrCat(PathOf(settings().source), " and ", PathOf(settings().target), " overlap"),
               "name a target outside the source"),
       true);
}

// The source may be a copy, or lie within one. Copying that back would overwrite the original, or make it grow without end.
void Claim::CheckOrigins(const std::string& path) {
  if (path == "/") return CheckAncestors(settings().target.path);
  const std::string copy = PathOf({settings().source.cell, path});
  source().ReadAsync(copy + kStatusSuffix).Then(WhileAlive([this, path, copy](const absl::StatusOr<File>& status) {
    if (absl::IsDeadlineExceeded(status.status()) || absl::IsUnavailable(status.status())) return Fail(status.status());
    const Origin origin(status.ok() ? status->contents : "");
    const std::string& whole = settings().source.path;
    const std::string original = whole == path ? origin.path : PathBelow(origin.path, whole.substr(path.size() + 1));
    if (origin.cell_id != target().cell_id() || !Overlap(original, settings().target.path)) {
      return CheckOrigins(std::string(ParentPath(path)));
    }
    Fail(Refusal("overlap", absl::StrCat(copy, " is itself a copy of ", origin.source, ", which overlaps the target"),
                 "swap the two, or remove " + copy + kStatusSuffix + " once that mirror is stopped"),
         true);
  }));
}

// The mirror of an enclosing copy would remove whatever this one writes.
void Claim::CheckAncestors(const std::string& path) {
  const std::string parent(ParentPath(path));
  if (parent == "/") return FindStatus();
  const std::string above = PathOf({settings().target.cell, parent});
  target().GetStatAsync(above + kStatusSuffix).Then(WhileAlive([this, parent, above](const absl::StatusOr<Stat>& status) {
    if (absl::IsNotFound(status.status()) || absl::IsInvalidArgument(status.status())) return CheckAncestors(parent);
    if (!status.ok() && !absl::IsPermissionDenied(status.status())) return Fail(status.status());
    Fail(Refusal("overlap", absl::StrCat(PathOf(settings().target), " is inside the copy ", above), "name a target outside it"),
         true);
  }));
}

void Claim::FindStatus() {
  Handle::OpenAsync(target(), StatusPath()).Then(WhileAlive([this](absl::StatusOr<Handle> status) {
    if (absl::IsNotFound(status.status())) return CreateStatus();
    if (!status.ok()) return Fail(status.status());
    status_ = *std::move(status);
    CheckTop([this](bool /*newer*/) { Verify([this] { Acquire(/*waits=*/false); }); });
  }));
}

// Another candidate may be faster. It creates the status file before anything else, so a second look tells.
void Claim::CreateStatus() {
  target().GetStatAsync(PathOf(settings().target)).Then(WhileAlive([this](const absl::StatusOr<Stat>& top) {
    if (!top.ok() && !absl::IsNotFound(top.status())) return Fail(top.status());
    if (top.ok() && !top->directory) {
      return Fail(Refusal("not_a_directory", PathOf(settings().target) + " is a file", "name a directory as the target"), true);
    }
    if (top.ok() && top->children > 0 && !settings().adopt) {
      return target().GetStatAsync(StatusPath()).Then(WhileAlive([this](const absl::StatusOr<Stat>& status) {
        if (!absl::IsNotFound(status.status())) return FindStatus();
        Fail(Refusal("foreign_target", PathOf(settings().target) + " is not empty and is not a copy", kAdopt), true);
      }));
    }
    const OpenOptions create{.create = Create::kIfMissing, .contents = StatusText(nullptr), .parents = true};
    Await(Handle::OpenAsync(target(), StatusPath(), create), [this](Handle status) {
      status_ = std::move(status);
      Verify([this] { Acquire(/*waits=*/false); });
    });
  }));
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
    CheckTop([this](bool newer) {
      Verify([this, newer] {  // its former holder may have adopted it
        if (!settings().adopt && !newer) return claimed_();
        Await(Marked().CommitAsync(target()), [this](const Batch::Result&) { claimed_(); });
      });
    });
  }));
}

// A mirror writes the status file whenever it creates the top or takes an empty one, so a newer top is not its own.
void Claim::CheckTop(const std::function<void(bool newer)>& next) {
  target().GetStatAsync(PathOf(settings().target)).Then(WhileAlive([this, next](const absl::StatusOr<Stat>& top) {
    if (!top.ok() && !absl::IsNotFound(top.status())) return Fail(top.status());
    Await(status_->GetStatAsync(), [this, top, next](const Stat& status) {
      if (status.directory) {
        return Fail(Refusal("foreign_target", StatusPath() + " is a directory", "name another target, or remove it"), true);
      }
      const bool newer = top.ok() && top->instance > status.written_at;
      if (!newer || top->children == 0 || settings().adopt) return next(newer);
      Fail(Refusal("foreign_target", PathOf(settings().target) + " is not empty, and was created after the last copy", kAdopt),
           true);
    });
  }));
}

void Claim::Verify(const std::function<void()>& next) {
  if (settings().adopt) return next();
  Await(status_->ReadAsync(), [this, next](const File& status) {
    const Origin origin(status.contents);
    const std::string copy = PathOf(settings().target);
    if (origin.cell_id.empty())
      return Fail(Refusal("foreign_target", StatusPath() + " is not a mirror status file", kAdopt), true);
    if (origin.path != settings().source.path)
      return Fail(Refusal("foreign_target", copy + " is a copy of " + origin.source, kAdopt), true);
    if (origin.cell_id != source().cell_id()) {
      return Fail(Refusal("other_source",
                          absl::StrCat(copy, " is a copy from the cell with the id ", origin.cell_id,
                                       ", but the source has the id ", source().cell_id()),
                          "check the source's endpoints, or pass --adopt if that cell was restored"),
                  true);
    }
    origin.read_acl == read_acl_ ? next() : Fail(OtherAcl(PathOf(settings().source), read_acl_, origin.read_acl), true);
  });
}

void Claim::CheckSource(const std::function<void()>& next) {
  Await(source().GetStatAsync(PathOf(settings().source)), [this, next](const Stat& top) {
    top.acl.read == read_acl_ ? next() : Fail(OtherAcl(PathOf(settings().source), top.acl.read, read_acl_), true);
  });
}

Batch Claim::Guarded() const {
  Batch batch;
  batch.IfThere(*status_);
  return batch;
}

Batch Claim::Marked() const {
  Batch batch = Guarded();
  batch.Write(*status_, StatusText(nullptr));
  return batch;
}

void Claim::WriteStatus(const Tally& tally, const std::function<void()>& next) {
  Await(Guarded().Write(*status_, StatusText(&tally)).CommitAsync(target()), [next](const Batch::Result&) { next(); });
}

std::string Claim::StatusText(const Tally* equal) const {
  nlohmann::ordered_json status = {
      {"source", PathOf(settings().source)}, {"cell_id", source().cell_id()}, {"read_acl", read_acl_}};
  if (equal != nullptr) {
    status["equal_at"] = absl::FormatTime("%Y-%m-%dT%H:%M:%SZ", settings().date(), absl::UTCTimeZone());
    status["left_out"] = equal->left_out;
  }
  return status.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) + "\n";
}

}  // namespace bramah::mirror
