// What a session does with files and directories by their paths.
#include "bramah/internal/client/calls/files.h"

#include "absl/time/time.h"
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/detailed.h"
#include "bramah/internal/client/calls/node_facts.h"
#include "bramah/internal/client/calls/open_handle.h"
#include "bramah/internal/client/calls/peek.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/command_kinds.h"
#include "core/api/path.h"

namespace bramah {
namespace {

// Without a session the cell is known only once it has answered.
template <class T, class Read>
Pending<T> LookStale(const std::shared_ptr<SessionLink>& link, v1::Command look, std::string_view path, uint64_t* as_of,
                     Read read) {
  look.set_kind(ActOf(look.kind()));
  look.set_stale(true);
  const auto promise = PromiseOf<T>(link);
  const auto keep = Keeping(promise, [read, as_of](const v1::Outcome& outcome) {
    if (as_of != nullptr) *as_of = outcome.applied_index();
    return read(outcome);
  });
  const std::string name(path);
  link->AskRaw(look, name, link->Until(), [link, name, kind = look.kind(), keep](const OutcomeView& heard) {
    if (!heard.ok()) return keep(heard);
    if (heard->applied_index() != 0) link->LearnCell();
    v1::Command unused;
    absl::Status status = Prepare(link, name, &unused);
    status.Update(StatusOf(heard->code(), name, kind));
    if (!status.ok()) return keep(status);
    keep(heard);
  });
  return Pending<T>(promise);
}

template <class T, class Read>
Pending<T> Look(const std::shared_ptr<SessionLink>& link, v1::CommandKind question, std::string_view path,
                const ReadOptions& options, Read read, bool with_stat = false) {
  v1::Command look = CommandOf(question);
  look.set_with_stat(with_stat);
  if (const absl::Status status = Prepare(link, path, &look); !status.ok()) return Failed<T>(link, status);
  if (options.stale) return LookStale<T>(link, std::move(look), path, options.as_of, read);
  const auto promise = PromiseOf<T>(link);
  if (link->order().idle()) {
    link->Ask(look, std::string(path), link->Until(), Keeping(promise, read));
    return Pending<T>(promise);
  }
  InTurn(link, {look.path()}, CallOrder::Access::kRead, promise,
         [=, name = std::string(path), until = link->Until()](const CallOrder::Turn& turn) {
           link->Ask(look, name, until, Ending(link, turn, Keeping(promise, read)));
         });  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): the std::function owns it
  return Pending<T>(promise);
}

template <class T>
std::optional<absl::StatusOr<T>> PeekAt(const std::shared_ptr<SessionLink>& link, v1::CommandKind kind, std::string_view path,
                                        const ReadOptions& options, T (*read)(const v1::Outcome&)) {
  const std::optional<GlobalName> name = ParseGlobalName(path);
  if (link == nullptr || options.stale || !name.has_value() || !link->JudgeCell(name->cell).ok()) return std::nullopt;
  return Peek(*link, {.kind = kind, .path = name->path}, path, read);
}

template <class T, class Read>
Pending<T> ChangeAt(const std::shared_ptr<SessionLink>& link, v1::Command&& change, std::string_view path, Read read,
                    size_t parents = 0) {
  if (const absl::Status status = Prepare(link, path, &change); !status.ok()) return Failed<T>(link, status);
  const auto promise = PromiseOf<T>(link);
  using enum CallOrder::Access;
  const auto access = change.kind() == v1::ADD_AT ? kAdd : ActOf(change.kind()) == v1::DELETE ? kRemove : kChange;
  auto start = [=, name = std::string(path), until = link->Until()](const auto& turn, const v1::Command& command) mutable {
    AskCreating(link, command, std::move(name), parents, until, Ending(link, turn, Keeping(promise, read)));
  };  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): the std::function owns it
  InTurn(link, {change.path()}, access, promise, std::move(start), change);
  return Pending<T>(promise);
}

DetailedListing DetailedListingOf(const v1::Outcome& outcome) {
  DetailedListing listing;
  listing.only_changes = outcome.only_changes();
  listing.as_of = outcome.has_torn_since() ? outcome.torn_since() : outcome.children_changed();
  for (const v1::ChildStat& child : outcome.children()) {
    if (child.instance() == 0) {
      listing.removed.push_back(child.name());
    } else {
      listing.entries.push_back({child.name(), child.directory(), child.content_length(), child.acl_read(), child.checksum()});
    }
  }
  return listing;
}

}  // namespace

Pending<std::vector<Entry>> ListAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const ReadOptions& options) {
  return Look<std::vector<Entry>>(link, v1::READ_DIR_AT, path, options, EntriesOf);
}

Pending<Stat> StatAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const ReadOptions& options) {
  return Look<Stat>(link, v1::GET_STAT_AT, path, options, StatOf);
}

Pending<DetailedListing> ListDetailed(Session& session, std::string_view path) {
  return Look<DetailedListing>(Internal::LinkOf(session), v1::READ_DIR_AT, path, {}, DetailedListingOf, /*with_stat=*/true);
}

Pending<DetailedListing> ListDetailedSince(const Handle& directory, uint64_t as_of) {
  const std::shared_ptr<OpenHandle>& open = Internal::OpenOf(directory);
  if (open == nullptr) return Failed<DetailedListing>(nullptr, NothingLeft());
  v1::Command list = CommandOf(v1::READ_DIR, open->id);
  list.set_with_stat(true);
  list.set_since(as_of);
  return Ask<DetailedListing>(open->link, std::move(list), open->name, DetailedListingOf);
}

Pending<DetailedFile> ReadDetailed(Session& session, std::string_view path) {
  const auto file_of = [](const v1::Outcome& outcome) { return DetailedFile{outcome.contents(), outcome.acl_read()}; };
  return Look<DetailedFile>(Internal::LinkOf(session), v1::GET_CONTENTS_AT, path, {}, file_of, /*with_stat=*/true);
}

v1::Command RemovalOf(const RemoveOptions& options) { return CommandOf(options.force ? v1::DELETE_AT : v1::DELETE_FREE_AT); }

Pending<void> RemoveAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const RemoveOptions& options) {
  return ChangeAt<void>(link, RemovalOf(options), path, Done);
}

std::optional<absl::StatusOr<File>> PeekFile(const Session& session, std::string_view path) {
  return PeekAt(Internal::LinkOf(session), v1::GET_CONTENTS_AT, path, {}, FileOf);
}

std::optional<absl::StatusOr<Stat>> PeekStat(const Session& session, std::string_view path) {
  return PeekAt(Internal::LinkOf(session), v1::GET_STAT_AT, path, {}, StatOf);
}

std::optional<absl::StatusOr<std::vector<Entry>>> PeekList(const Session& session, std::string_view path) {
  return PeekAt(Internal::LinkOf(session), v1::READ_DIR_AT, path, {}, EntriesOf);
}

absl::StatusOr<File> Session::Read(std::string_view path, const ReadOptions& options) {
  return WaitUnless(PeekAt(link_, v1::GET_CONTENTS_AT, path, options, FileOf), [&] { return ReadAsync(path, options); });
}

Pending<File> Session::ReadAsync(std::string_view path, const ReadOptions& options) {
  return Look<File>(link_, v1::GET_CONTENTS_AT, path, options, FileOf);
}

absl::StatusOr<Stat> Session::GetStat(std::string_view path, const ReadOptions& options) {
  return WaitUnless(PeekAt(link_, v1::GET_STAT_AT, path, options, StatOf), [&] { return GetStatAsync(path, options); });
}

Pending<Stat> Session::GetStatAsync(std::string_view path, const ReadOptions& options) { return StatAt(link_, path, options); }

absl::StatusOr<std::vector<Entry>> Session::List(std::string_view path, const ReadOptions& options) {
  return WaitUnless(PeekAt(link_, v1::READ_DIR_AT, path, options, EntriesOf), [&] { return ListAsync(path, options); });
}

Pending<std::vector<Entry>> Session::ListAsync(std::string_view path, const ReadOptions& options) {
  return ListAt(link_, path, options);
}

absl::StatusOr<uint64_t> Session::Write(std::string_view path, std::string_view contents, const WriteOptions& options) {
  return Wait([&] { return WriteAsync(path, contents, options); });
}

Pending<uint64_t> Session::WriteAsync(std::string_view path, std::string_view contents, const WriteOptions& options) {
  if (options.sequencer.has_value()) return CommitOne(link_, Batch().Write(path, contents, options));
  v1::Command write = WriteOf(v1::SET_CONTENTS_AT, contents, options);
  if (!options.generation.has_value()) write.set_open_flags(v1::OPEN_MAY_CREATE);
  const auto read = [created = options.created](const v1::Outcome& outcome) {
    if (created != nullptr) *created = outcome.created();
    return GenerationOf(outcome);
  };
  return ChangeAt<uint64_t>(link_, std::move(write), path, read, options.parents ? kPathDepthMax : 0);
}

absl::StatusOr<int64_t> Session::Add(std::string_view path, int64_t delta, const Bounds& bounds, uint64_t* generation) {
  return Wait([&] { return AddAsync(path, delta, bounds, generation); });
}

Pending<int64_t> Session::AddAsync(std::string_view path, int64_t delta, const Bounds& bounds, uint64_t* generation) {
  v1::Command add = AddOf(v1::ADD_AT, delta, bounds);
  add.set_open_flags(v1::OPEN_MAY_CREATE);
  return ChangeAt<int64_t>(link_, std::move(add), path, [generation](const v1::Outcome& outcome) {
    if (generation != nullptr) *generation = GenerationOf(outcome);
    return ValueOf(outcome);
  });
}

absl::Status Session::Remove(std::string_view path, const RemoveOptions& options) {
  return Wait([&] { return RemoveAsync(path, options); });
}

Pending<void> Session::RemoveAsync(std::string_view path, const RemoveOptions& options) { return RemoveAt(link_, path, options); }

absl::Status Session::RemoveIf(std::string_view path, uint64_t generation, const RemoveOptions& options) {
  return Wait([&] { return RemoveIfAsync(path, generation, options); });
}

Pending<void> Session::RemoveIfAsync(std::string_view path, uint64_t generation, const RemoveOptions& options) {
  v1::Command remove = RemovalOf(options);
  remove.set_compare(true);
  remove.set_generation(generation);
  return ChangeAt<void>(link_, std::move(remove), path, Done);
}

}  // namespace bramah
