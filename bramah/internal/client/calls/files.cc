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

// A program that has read what it wanted may end the session at once, and the cell need not close the handle by itself then.
constexpr Duration kHandleLingers = 10 * kMillisecond;

// A cell that is being upgraded may not know a command with a path: then the node is opened, and the command done through that.
void AskOpened(const std::shared_ptr<SessionLink>& link, v1::Command command, const std::string& name, size_t parents,
               Deadline until, const SessionLink::Answered& answered) {
  const bool reads = IsReadByPath(command.kind());
  v1::Command open = CommandOf(v1::OPEN);
  open.set_path(command.path());
  open.set_open_flags(reads ? 0 : v1::OPEN_WRITE | command.open_flags());
  open.set_contents(command.contents());
  command.set_kind(ActOf(command.kind()));
  command.clear_path();
  command.clear_open_flags();
  OpenNode(link, open, name, parents, until, [=](const absl::StatusOr<std::shared_ptr<OpenHandle>>& opened) mutable {
    if (!opened.ok()) return answered(opened.status());
    if ((*opened)->created && command.kind() == v1::SET_CONTENTS) {
      v1::Outcome made;
      made.set_content_generation((*opened)->generation);
      return answered(made);
    }
    command.set_handle((*opened)->id);
    link->Ask(command, name, until, [answered, reads, handle = *opened](const OutcomeView& outcome) {
      if (reads) handle->link->After(kHandleLingers, [handle] {});
      answered(outcome);
    });
  });
}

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
    ReadByPath(link, std::move(look), std::string(path), link->Until(), Keeping(promise, read));
    return Pending<T>(promise);
  }
  InTurn(link, {look.path()}, CallOrder::Access::kRead, promise,
         [=, name = std::string(path), until = link->Until()](const CallOrder::Turn& turn) mutable {
           ReadByPath(link, std::move(look), name, until, Ending(link, turn, Keeping(promise, read)));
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

void ChangeByPath(const std::shared_ptr<SessionLink>& link, const v1::Command& change, std::string name, size_t parents,
                  Deadline until, SessionLink::Answered answered) {
  if (link->Serves(change.kind())) return AskCreating(link, change, std::move(name), parents, until, std::move(answered));
  AskCreating(link, change, name, parents, until, [=](const OutcomeView& done) {
    if (absl::IsUnimplemented(done.status())) return AskOpened(link, change, name, parents, until, answered);
    answered(done);
  });
}

// By a guard, which every release honours: a master of an earlier one would ignore the comparison of a Delete.
void RemoveIfAt(const std::shared_ptr<OpenHandle>& handle, uint64_t generation, Deadline until,
                const std::function<void(const absl::Status&)>& done) {
  v1::Command batch = CommandOf(v1::BATCH);
  v1::Command& guard = *batch.add_guards() = CommandOf(v1::GUARD, handle->id);
  guard.set_compare(true);
  guard.set_generation(generation);
  *batch.add_parts() = CommandOf(v1::DELETE, handle->id);
  handle->link->AskRaw(batch, handle->name, until, [done, handle](const OutcomeView& heard) {
    handle->Close();
    if (!heard.ok()) return done(heard.status());
    done(StatusOf(heard->code() == v1::GUARD_FAILED ? v1::GENERATION_MISMATCH : heard->code(), handle->name));
  });
}

template <class T, class Read>
Pending<T> ChangeAt(const std::shared_ptr<SessionLink>& link, v1::Command&& change, std::string_view path, Read read,
                    size_t parents = 0) {
  if (const absl::Status status = Prepare(link, path, &change); !status.ok()) return Failed<T>(link, status);
  const auto promise = PromiseOf<T>(link);
  using enum CallOrder::Access;
  const auto access = change.kind() == v1::ADD_AT ? kAdd : change.kind() == v1::DELETE_AT ? kRemove : kChange;
  auto start = [=, name = std::string(path), until = link->Until()](const auto& turn, const v1::Command& command) mutable {
    ChangeByPath(link, command, std::move(name), parents, until, Ending(link, turn, Keeping(promise, read)));
  };  // NOLINT(clang-analyzer-cplusplus.NewDeleteLeaks): the std::function owns it
  InTurn(link, {change.path()}, access, promise, std::move(start), change);
  return Pending<T>(promise);
}

}  // namespace

void ReadByPath(const std::shared_ptr<SessionLink>& link, v1::Command&& read, std::string name, Deadline until,
                SessionLink::Answered answered) {
  if (link->Serves(read.kind())) return link->Ask(read, std::move(name), until, std::move(answered));
  if (!link->reads_by_path()) return AskOpened(link, std::move(read), name, 0, until, answered);
  auto on_heard = [link = link, name, until, kind = read.kind(), with_stat = read.with_stat(),
                   answered = std::move(answered)](const OutcomeView& heard) {
    if (!heard.ok() || heard->code() == v1::OK) return answered(heard);
    if (heard->code() != v1::UNSUPPORTED) return answered(StatusOf(heard->code(), name, ActOf(kind)));
    link->AvoidReadsByPath();
    v1::Command again = CommandOf(kind);
    again.set_with_stat(with_stat);
    again.set_path(ParseGlobalName(name)->path);
    AskOpened(link, std::move(again), name, 0, until, answered);
  };
  link->AskRaw(read, std::move(name), until, std::move(on_heard));
}

Pending<std::vector<Entry>> ListAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const ReadOptions& options) {
  return Look<std::vector<Entry>>(link, v1::READ_DIR_AT, path, options, EntriesOf);
}

Pending<std::vector<DetailedEntry>> ListDetailed(Session& session, std::string_view path) {
  const auto entries_of = [](const v1::Outcome& outcome) {
    std::vector<DetailedEntry> entries;
    for (const v1::ChildStat& child : outcome.children()) {
      entries.push_back({child.name(), child.directory(), child.content_length(), child.acl_read(), child.checksum()});
    }
    return entries;
  };
  return Look<std::vector<DetailedEntry>>(Internal::LinkOf(session), v1::READ_DIR_AT, path, {}, entries_of, /*with_stat=*/true);
}

Pending<DetailedFile> ReadDetailed(Session& session, std::string_view path) {
  const auto file_of = [](const v1::Outcome& outcome) { return DetailedFile{outcome.contents(), outcome.acl_read()}; };
  return Look<DetailedFile>(Internal::LinkOf(session), v1::GET_CONTENTS_AT, path, {}, file_of, /*with_stat=*/true);
}

Pending<void> RemoveAt(const std::shared_ptr<SessionLink>& link, std::string_view path) {
  return ChangeAt<void>(link, CommandOf(v1::DELETE_AT), path, Done);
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

Pending<Stat> Session::GetStatAsync(std::string_view path, const ReadOptions& options) {
  return Look<Stat>(link_, v1::GET_STAT_AT, path, options, StatOf);
}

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
  return ChangeAt<uint64_t>(link_, std::move(write), path, GenerationOf, options.parents ? kPathDepthMax : 0);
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

absl::Status Session::Remove(std::string_view path) {
  return Wait([&] { return RemoveAsync(path); });
}

Pending<void> Session::RemoveAsync(std::string_view path) { return RemoveAt(link_, path); }

absl::Status Session::RemoveIf(std::string_view path, uint64_t generation) {
  return Wait([&] { return RemoveIfAsync(path, generation); });
}

Pending<void> Session::RemoveIfAsync(std::string_view path, uint64_t generation) {
  v1::Command open = CommandOf(v1::OPEN);
  if (const absl::Status status = Prepare(link_, path, &open); !status.ok()) return Failed<void>(link_, status);
  open.set_open_flags(v1::OPEN_WRITE);
  const auto promise = PromiseOf<void>(link_);
  const Deadline until = link_->Until();
  const auto start = [=, link = link_, name = std::string(path)](const CallOrder::Turn& turn) {
    const auto done = Ending(link, turn, [promise](const absl::Status& status) { promise.Set(status); });
    OpenNode(link, open, name, 0, until, [=](const absl::StatusOr<std::shared_ptr<OpenHandle>>& opened) {
      if (!opened.ok() || promise.done()) return done(opened.status());
      RemoveIfAt(*opened, generation, until, done);
    });
  };
  InTurn(link_, {open.path()}, CallOrder::Access::kChange, promise, start);
  return Pending<void>(promise);
}

}  // namespace bramah
