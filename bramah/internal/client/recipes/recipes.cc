#include "bramah/recipes.h"

#include <functional>
#include <memory>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "bramah/internal/client/recipes/recipe_steps.h"
#include "core/api/path.h"

namespace bramah {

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

absl::Status JudgeMemberName(std::string_view name) {
  if (IsCellName(name)) return absl::OkStatus();
  return BadOption("the member's name is not a valid path component", "leave out slashes and keep it to 1 to 255 bytes");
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
  if (const absl::Status status = JudgeMemberName(name); !status.ok()) return Failed<Handle>(link, status);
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

}  // namespace bramah
