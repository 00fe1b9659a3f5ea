// What a session does with files and directories by their paths.
#include "bramah/internal/client/files.h"

#include "absl/time/time.h"
#include "bramah/client.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/node_facts.h"
#include "bramah/internal/client/open_handle.h"
#include "core/api/command_kinds.h"

namespace bramah {
namespace {

template <class T, class Read>
Pending<T> Look(const std::shared_ptr<SessionLink>& link, v1::CommandKind question, std::string_view path,
                const ReadOptions& options, Read read) {
  if (!options.stale) return AskOpened<T>(link, question, path, read);
  v1::Command look = CommandOf(question);
  look.set_stale(true);
  return AskAt<T>(link, std::move(look), path, [read, as_of = options.as_of](const v1::Outcome& outcome) {
    if (as_of != nullptr) *as_of = outcome.applied_index();
    return read(outcome);
  });
}

// A cell that is being updated may not know `change` yet: then the file is opened, and changed through its handle.
template <class T, class Read>
void ChangeOpened(const std::shared_ptr<SessionLink>& link, v1::Command change, const std::string& name, Time until,
                  const typename Pending<T>::Promise& promise, Read read) {
  v1::Command open = CommandOf(v1::OPEN);
  open.set_path(change.path());
  open.set_open_flags(v1::OPEN_WRITE | change.open_flags());
  open.set_contents(change.contents());
  change.set_kind(ActOf(change.kind()));
  change.clear_path();
  change.clear_open_flags();
  const auto act = [=](const std::shared_ptr<OpenHandle>& handle, const v1::Outcome& opened) {
    if (opened.created() && change.kind() == v1::SET_CONTENTS) return promise.Set(read(opened));
    v1::Command command = change;
    command.set_handle(handle->id);
    link->Ask(std::move(command), name, until, [promise, read, handle](const absl::StatusOr<v1::Outcome>& done) {
      done.ok() ? promise.Set(read(*done)) : promise.Set(done.status());
    });
  };
  OpenThen(link, std::move(open), name, until, promise, act);
}

template <class T, class Read>
Pending<T> ChangeAt(const std::shared_ptr<SessionLink>& link, v1::Command change, std::string_view path, Read read) {
  if (const absl::Status status = Prepare(link, path, &change); !status.ok()) return Failed<T>(status);
  const typename Pending<T>::Promise promise;
  const Time until = link->Until();
  link->Ask(change, std::string(path), until, [=, name = std::string(path)](const absl::StatusOr<v1::Outcome>& done) {
    if (absl::IsUnimplemented(done.status())) return ChangeOpened<T>(link, change, name, until, promise, read);
    done.ok() ? promise.Set(read(*done)) : promise.Set(done.status());
  });
  return Pending<T>(promise);
}

}  // namespace

Pending<std::vector<Entry>> ListAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const ReadOptions& options) {
  return Look<std::vector<Entry>>(link, v1::READ_DIR, path, options, EntriesOf);
}

Pending<void> RemoveAt(const std::shared_ptr<SessionLink>& link, std::string_view path) {
  return ChangeAt<void>(link, CommandOf(v1::DELETE_AT), path, Done);
}

absl::StatusOr<File> Session::Read(std::string_view path, const ReadOptions& options) {
  return Wait([&] { return ReadAsync(path, options); });
}

Pending<File> Session::ReadAsync(std::string_view path, const ReadOptions& options) {
  return Look<File>(link_, v1::GET_CONTENTS, path, options, FileOf);
}

absl::StatusOr<Stat> Session::GetStat(std::string_view path, const ReadOptions& options) {
  return Wait([&] { return GetStatAsync(path, options); });
}

Pending<Stat> Session::GetStatAsync(std::string_view path, const ReadOptions& options) {
  return Look<Stat>(link_, v1::GET_STAT, path, options, StatOf);
}

absl::StatusOr<std::vector<Entry>> Session::List(std::string_view path, const ReadOptions& options) {
  return Wait([&] { return ListAsync(path, options); });
}

Pending<std::vector<Entry>> Session::ListAsync(std::string_view path, const ReadOptions& options) {
  return ListAt(link_, path, options);
}

absl::StatusOr<uint64_t> Session::Write(std::string_view path, std::string_view contents, const WriteOptions& options) {
  return Wait([&] { return WriteAsync(path, contents, options); });
}

Pending<uint64_t> Session::WriteAsync(std::string_view path, std::string_view contents, const WriteOptions& options) {
  v1::Command write = WriteOf(v1::SET_CONTENTS_AT, contents, options);
  if (!options.generation.has_value()) write.set_open_flags(v1::OPEN_MAY_CREATE);
  return ChangeAt<uint64_t>(link_, std::move(write), path, GenerationOf);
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

}  // namespace bramah
