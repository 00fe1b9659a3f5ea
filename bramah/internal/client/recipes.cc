#include "bramah/recipes.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/files.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/session_token.h"

namespace bramah {
namespace {

// Hears how many files and directories have gone.
using Removed = std::function<void(const absl::StatusOr<uint64_t>&)>;

void RemoveAll(const std::shared_ptr<SessionLink>& link, const std::string& path, const Removed& removed);

// Somebody else may have removed it in between.
absl::StatusOr<uint64_t> OneLess(const absl::Status& gone) {
  if (gone.ok() || absl::IsNotFound(gone)) return 1;
  return gone;
}

// The `children` that are left, one after the other, then the directory, of which `count` have gone.
void RemoveRest(const std::shared_ptr<SessionLink>& link, const std::string& path, const std::shared_ptr<std::vector<Entry>>& children,
                uint64_t count, const Removed& removed) {
  if (children->empty()) {
    RemoveAt(link, path).Then([=](const absl::Status& gone) {
      const absl::StatusOr<uint64_t> one = OneLess(gone);
      one.ok() ? removed(count + *one) : removed(one);
    });
    return;
  }
  const Entry child = std::move(children->back());
  children->pop_back();
  const std::string name = absl::StrCat(path, "/", child.name);
  const Removed next = [=](const absl::StatusOr<uint64_t>& gone) {
    if (!gone.ok() && !absl::IsNotFound(gone.status())) return removed(gone);
    RemoveRest(link, path, children, count + gone.value_or(0), removed);
  };
  if (child.directory) return RemoveAll(link, name, next);
  RemoveAt(link, name).Then([next](const absl::Status& gone) { next(OneLess(gone)); });
}

void RemoveAll(const std::shared_ptr<SessionLink>& link, const std::string& path, const Removed& removed) {
  ListAt(link, path).Then([=](absl::StatusOr<std::vector<Entry>> children) {
    if (!children.ok()) return removed(children.status());
    RemoveRest(link, path, std::make_shared<std::vector<Entry>>(*std::move(children)), 0, removed);
  });
}

// The member that is there already, if an earlier call of this session made it.
void FindOwn(const Handle& member, uint64_t session, const absl::Status& exists, const Pending<Handle>::Promise& promise) {
  Handle(member).GetStatAsync().Then([=](const absl::StatusOr<Stat>& stat) {
    stat.ok() && stat->owner == session ? promise.Set(member) : promise.Set(exists);
  });
}

}  // namespace

absl::StatusOr<Lock> Lead(Session& session, std::string_view path, std::string_view address, const LockOptions& options) {
  return Wait([&] { return LeadAsync(session, path, address, options); });
}

Pending<Lock> LeadAsync(Session& session, std::string_view path, std::string_view address, const LockOptions& options) {
  const Pending<Lock>::Promise promise;
  session.AcquireAsync(path, options).Then([promise, address = std::string(address)](absl::StatusOr<Lock> acquired) {
    if (!acquired.ok()) return promise.Set(std::move(acquired));
    const auto lock = std::make_shared<Lock>(*std::move(acquired));
    lock->WriteAsync(address).Then([promise, lock](const absl::Status& written) {
      written.ok() ? promise.Set(std::move(*lock)) : promise.Set(written);
    });
  });
  return Pending<Lock>(promise);
}

absl::StatusOr<Handle> Join(Session& session, std::string_view directory, std::string_view name, std::string_view contents) {
  return Wait([&] { return JoinAsync(session, directory, name, contents); });
}

Pending<Handle> JoinAsync(Session& session, std::string_view directory, std::string_view name, std::string_view contents) {
  const Pending<Handle>::Promise promise;
  const OpenOptions member{.create = Create::kMust, .lifetime = Lifetime::kWithSession, .contents = std::string(contents)};
  const std::optional<SessionToken> token = ParsePassedToken(session.token());
  const auto join = [=, id = token.has_value() ? token->session : 0, name = std::string(name)](absl::StatusOr<Handle> group) {
    if (!group.ok()) return promise.Set(std::move(group));
    group->OpenBelowAsync(name, member).Then([=, open = *group](absl::StatusOr<Handle> joined) mutable {
      if (!absl::IsAlreadyExists(joined.status())) return promise.Set(std::move(joined));
      open.OpenBelowAsync(name).Then([promise, id, exists = joined.status()](const absl::StatusOr<Handle>& there) {
        there.ok() ? FindOwn(*there, id, exists, promise) : promise.Set(exists);
      });
    });
  };
  Handle::OpenAsync(session, directory, {.create = Create::kIfMissing, .directory = true}).Then(join);
  return Pending<Handle>(promise);
}

absl::StatusOr<uint64_t> RemoveTree(Session& session, std::string_view path) {
  return Wait([&] { return RemoveTreeAsync(session, path); });
}

Pending<uint64_t> RemoveTreeAsync(Session& session, std::string_view path) {
  const Pending<uint64_t>::Promise promise;
  RemoveAll(Internal::LinkOf(session), std::string(path), [promise](const absl::StatusOr<uint64_t>& removed) { promise.Set(removed); });
  return Pending<uint64_t>(promise);
}

}  // namespace bramah
