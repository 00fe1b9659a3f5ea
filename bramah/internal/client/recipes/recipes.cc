#include "bramah/recipes.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/files.h"
#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/recipe_steps.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// The state of a call of RemoveTree. The removal goes depth first, with a stack of its own.
class TreeRemoval : public std::enable_shared_from_this<TreeRemoval> {
 public:
  // With a `fence`, each removal is added to a copy of that batch.
  explicit TreeRemoval(std::shared_ptr<SessionLink> link, const std::optional<Batch>& fence = std::nullopt)
      : link_(std::move(link)), fence_(fence), promise_(PromiseOf<uint64_t>(link_)) {}

  Pending<uint64_t> Begin(std::string_view path) {
    left_.push_back({std::string(path), true});
    Next();
    return Pending<uint64_t>(promise_);
  }

 private:
  struct Node {
    std::string name;
    bool unlisted = false;  // a directory whose children are not on the stack yet
  };

  void Next() {
    if (left_.empty() || promise_.done()) return promise_.Set(removed_);
    const auto self = shared_from_this();
    if (left_.back().unlisted) {
      left_.back().unlisted = false;
      return ListAt(link_, left_.back().name).Via(nullptr).Then([self](const auto& children) { self->OnListed(children); });
    }
    if (fence_.has_value()) {
      const Batch removal = Batch(*fence_).Remove(left_.back().name);
      return CommitOne(link_, removal).Via(nullptr).Then([self](const auto& gone) { self->OnGone(gone.status(), 1); });
    }
    RemoveAt(link_, left_.back().name).Via(nullptr).Then([self](const absl::Status& gone) { self->OnGone(gone, 1); });
  }

  void OnListed(const absl::StatusOr<std::vector<Entry>>& children) {
    if (!children.ok()) {
      if (left_.size() == 1) return promise_.Set(children.status());
      return OnGone(children.status(), 0);
    }
    const std::string directory = left_.back().name;
    for (const Entry& child : *children) left_.push_back({MemberName(directory, child.name), child.directory});
    Next();
  }

  // Somebody else may have removed it in between.
  void OnGone(const absl::Status& gone, uint64_t count) {
    if (!gone.ok() && !absl::IsNotFound(gone)) return promise_.Set(gone);
    removed_ += count;
    left_.pop_back();
    Next();
  }

  const std::shared_ptr<SessionLink> link_;
  const std::optional<Batch> fence_;
  const Pending<uint64_t>::Promise promise_;
  std::vector<Node> left_;
  uint64_t removed_ = 0;
};

}  // namespace

Pending<Lock> LeadAt(const std::shared_ptr<SessionLink>& link, std::string_view path, std::string_view address,
                     const LockOptions& options) {
  const auto promise = PromiseOf<Lock>(link);
  Pending<Lock> acquiring = AcquireAt(link, path, options).Via(nullptr);
  promise.OnCancel([acquiring] { acquiring.Cancel(); });
  acquiring.Then([promise, address = std::string(address)](absl::StatusOr<Lock> acquired) {
    if (!acquired.ok() || promise.done()) return promise.Set(std::move(acquired));
    const auto lock = std::make_shared<Lock>(*std::move(acquired));
    Internal::HoldingOf(*lock)->leads = true;
    promise.OnCancel([holding = Internal::HoldingOf(*lock)] { holding->GiveBack(); });
    lock->WriteAsync(address).Via(nullptr).Then([promise, lock](const absl::Status& written) {
      if (written.ok()) return promise.Set(std::move(*lock));
      Internal::HoldingOf(*lock)->GiveBack();
      promise.Set(written);
    });
  });
  return Pending<Lock>(promise);
}

std::string MemberName(std::string_view directory, std::string_view name) {
  return absl::StrCat(std::string(directory), directory.ends_with('/') ? "" : "/", std::string(name));
}

void JoinAt(const std::shared_ptr<SessionLink>& link, const Membership& member, Deadline until, const Opened& joined) {
  v1::Command open = CommandOf(v1::OPEN);
  absl::Status status = Prepare(link, member.name, &open);
  if (member.name.ends_with('/')) status.Update(StatusOf(v1::BAD_NAME, absl::StrCat("'", member.name, "'")));
  if (!status.ok()) return joined(status);
  open.set_events(member.events);
  open.set_open_flags(v1::OPEN_WRITE);
  v1::Command create = open;
  create.set_open_flags(v1::OPEN_WRITE | v1::OPEN_MUST_CREATE | v1::OPEN_SESSION_OWNED);
  create.set_contents(member.contents);
  OpenNode(link, create, member.name, member.parents, until, [=, name = member.name](auto made) {
    if (!absl::IsAlreadyExists(made.status())) return joined(std::move(made));
    OpenNode(link, open, name, 0, until, [link, joined, name](auto there) {
      if (there.ok() && (*there)->owner == link->id()) return joined(std::move(there));
      joined(StatusWith(absl::StatusCode::kAlreadyExists, "exists", absl::StrCat(name, " already exists"),
                        "choose another name, or wait until the session of that member has ended"));
    });
  });
}

// The handle stays until the answer, because closing it would give the removal up.
void Leave(const std::shared_ptr<OpenHandle>& file) {
  file->link->Ask(CommandOf(v1::DELETE, file->id), file->name, kInBackground, [file](const auto&) {});
}

absl::StatusOr<Lock> Lead(Session& session, std::string_view path, std::string_view address, const LockOptions& options) {
  return Wait([&] { return LeadAsync(session, path, address, options); });
}

Pending<Lock> LeadAsync(Session& session, std::string_view path, std::string_view address, const LockOptions& options) {
  return LeadAt(Internal::LinkOf(session), path, address, options);
}

absl::StatusOr<Handle> Join(Session& session, std::string_view directory, std::string_view name, std::string_view contents) {
  return Wait([&] { return JoinAsync(session, directory, name, contents); });
}

Pending<Handle> JoinAsync(Session& session, std::string_view directory, std::string_view name, std::string_view contents) {
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(session);
  if (link == nullptr) return Failed<Handle>(link, NothingLeft());
  const auto promise = PromiseOf<Handle>(link);
  const Membership member{MemberName(directory, name), std::string(contents), 1};
  const auto done = [promise](auto joined) {
    if (!joined.ok()) return promise.Set(joined.status());
    const bool created = (*joined)->created;
    if (promise.done() && created) return Leave(*joined);
    promise.Set(Internal::MakeHandle(*std::move(joined), created));
  };
  InTurn(link, {ParseGlobalName(member.name).value_or(GlobalName{"", member.name}).path}, CallOrder::Access::kChange, promise,
         [=, until = link->Until()](const CallOrder::Turn& turn) { JoinAt(link, member, until, Ending(link, turn, done)); });
  return Pending<Handle>(promise);
}

absl::Status MakeDirectories(Session& session, std::string_view path) {
  return Wait([&] { return MakeDirectoriesAsync(session, path); });
}

Pending<void> MakeDirectoriesAsync(Session& session, std::string_view path) {
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(session);
  v1::Command open = CommandOf(v1::OPEN);
  if (const absl::Status status = Prepare(link, path, &open); !status.ok()) return Failed<void>(link, status);
  open.set_open_flags(v1::OPEN_MAY_CREATE | v1::OPEN_DIRECTORY);
  const auto promise = PromiseOf<void>(link);
  const auto done = [promise](const auto& made) { promise.Set(made.status()); };
  InTurn(link, {open.path()}, CallOrder::Access::kChange, promise,
         [=, name = std::string(path), until = link->Until()](const CallOrder::Turn& turn) {
           OpenNode(link, open, name, kPathDepthMax, until, Ending(link, turn, done));
         });
  return Pending<void>(promise);
}

absl::StatusOr<uint64_t> RemoveTree(Session& session, std::string_view path) {
  return Wait([&] { return RemoveTreeAsync(session, path); });
}

Pending<uint64_t> RemoveTreeAsync(Session& session, std::string_view path) {
  return std::make_shared<TreeRemoval>(Internal::LinkOf(session))->Begin(path);
}

absl::StatusOr<uint64_t> RemoveTreeIfHeld(Session& session, std::string_view path, std::string_view sequencer) {
  return Wait([&] { return RemoveTreeIfHeldAsync(session, path, sequencer); });
}

Pending<uint64_t> RemoveTreeIfHeldAsync(Session& session, std::string_view path, std::string_view sequencer) {
  return std::make_shared<TreeRemoval>(Internal::LinkOf(session), Batch().IfHeld(sequencer))->Begin(path);
}

}  // namespace bramah
