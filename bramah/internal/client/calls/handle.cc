#include "bramah/handle.h"

#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/files.h"
#include "bramah/internal/client/calls/holding.h"
#include "bramah/internal/client/calls/node_facts.h"
#include "bramah/internal/client/calls/open_handle.h"
#include "bramah/internal/client/calls/peek.h"
#include "bramah/internal/client/internal.h"
#include "core/api/path.h"
#include "net_real/base/words.h"

namespace bramah {
namespace {

uint32_t FlagsOf(const OpenOptions& options) {
  uint32_t flags = 0;
  if (options.write) flags |= v1::OPEN_WRITE;
  if (options.change_acl) flags |= v1::OPEN_CHANGE_ACL;
  if (options.create == Create::kIfMissing) flags |= v1::OPEN_MAY_CREATE;
  if (options.create == Create::kMust) flags |= v1::OPEN_MUST_CREATE;
  if (options.create == Create::kNever) return flags;
  if (options.directory || options.both) flags |= v1::OPEN_DIRECTORY;
  if (options.both) flags |= v1::OPEN_BOTH;
  if (options.lifetime == Lifetime::kWhileOpen) flags |= v1::OPEN_EPHEMERAL;
  if (options.lifetime == Lifetime::kWithSession) flags |= v1::OPEN_SESSION_OWNED;
  return flags;
}

constexpr uint32_t kOfTheCell = kContentsChanged | kChildrenChanged | kRemoved | kLockAcquired | kLockRequested;

// Nothing: not what a handle asks for.
std::optional<Happening> HappeningOf(const CoreEvent& event) {
  switch (event.kind) {
    case CoreEvent::kContentsModified: return Happening{kContentsChanged, event.content_generation};
    case CoreEvent::kChildrenChanged: return Happening{kChildrenChanged, event.generation.value()};
    case CoreEvent::kHandleInvalid: return Happening{event.code == v1::PERMISSION_DENIED ? kAccessLost : kRemoved};
    case CoreEvent::kLockAcquired: return Happening{kLockAcquired, event.generation.value()};
    case CoreEvent::kLockRequested: return Happening{kLockRequested};
    case CoreEvent::kMasterFailedOver: return Happening{kMasterChanged};
    case CoreEvent::kEventsLost: return Happening{kEventsLost};
    case CoreEvent::kSessionEnded: return Happening{kSessionEnded};
    default: return std::nullopt;
  }
}

// The result is `read(outcome)`, if there is still something open.
template <class T, class Read>
Pending<T> AskThrough(const std::shared_ptr<OpenHandle>& open, v1::Command command, Read read) {
  if (open == nullptr) return Failed<T>(nullptr, NothingLeft());
  command.set_handle(open->id);
  return Ask<T>(open->link, std::move(command), open->name, read);
}

template <class T>
std::optional<absl::StatusOr<T>> PeekThrough(const std::shared_ptr<OpenHandle>& open, v1::CommandKind kind,
                                             T (*read)(const v1::Outcome&)) {
  if (open == nullptr) return std::nullopt;
  return Peek(*open->link, {.kind = kind, .handle = HandleId(open->id)}, open->name, read);
}

absl::Status JudgeOpen(const OpenOptions& options) {
  if (options.create == Create::kNever) return JudgeLockDelay(options.lock_delay);
  if ((options.directory || options.both) && options.lifetime == Lifetime::kWithSession) {
    return BadOption("only a file can have Lifetime::kWithSession", "use Lifetime::kWhileOpen for a directory");
  }
  if (options.directory && !options.both && !options.contents.empty()) {
    return BadOption("a directory has no contents", "leave them out, or set `both`");
  }
  return JudgeLockDelay(options.lock_delay);
}

void ListenTo(OpenHandle& handle, uint32_t events, const std::function<void(const Happening&)>& on_event) {
  handle.callbacks = handle.link->MakeCallbacks();
  handle.link->Listen(handle.id, [events, on_event, callbacks = handle.callbacks](const CoreEvent& event) {
    const std::optional<Happening> happening = HappeningOf(event);
    if (happening.has_value() && (happening->event & (events | kAccessLost)) != 0)
      callbacks->Run([on_event, happening] { on_event(*happening); });
  });
}

Pending<Handle> OpenAs(const std::shared_ptr<SessionLink>& link, v1::Command open, const std::string& name, const OpenOptions& options) {
  if (const absl::Status status = JudgeOpen(options); !status.ok()) return Failed<Handle>(link, status);
  if (options.observe && FlagsOf(options) != 0) {
    return Failed<Handle>(link, BadOption("a handle that observes cannot write, change ACLs or create", "set `write` to false"));
  }
  open.set_open_flags(options.observe ? uint32_t{v1::OPEN_OBSERVE} : FlagsOf(options));
  open.set_events(options.on_event == nullptr ? 0 : options.events & kOfTheCell);
  open.set_lock_delay_ns(DurationOf(options.lock_delay));
  if (options.create != Create::kNever) open.set_contents(options.contents);
  open.set_permits(options.permits);
  SetAclNames(options.acl, &open);
  const auto promise = PromiseOf<Handle>(link);
  const auto done = [promise, events = options.events, on_event = options.on_event](auto opened) {
    if (!opened.ok()) return promise.Set(opened.status());
    if (on_event != nullptr) ListenTo(**opened, events, on_event);
    const bool created = (*opened)->created;
    promise.Set(Internal::MakeHandle(*std::move(opened), created));
  };
  const std::string path = ParseGlobalName(name).value_or(GlobalName{"", name}).path;
  const size_t parents = options.parents ? kPathDepthMax : 0;
  const auto access = options.create == Create::kNever ? CallOrder::Access::kRead : CallOrder::Access::kChange;
  InTurn(link, {path}, access, promise, [=, until = link->Until()](const CallOrder::Turn& turn) {
    OpenNode(link, open, name, parents, until, Ending(link, turn, done));
  });
  return Pending<Handle>(promise);
}

}  // namespace

// The program's copies have a count of their own, because a wait for the lock also refers to the handle.
Handle Internal::MakeHandle(std::shared_ptr<OpenHandle> open, bool created) {
  OpenHandle* const node = open.get();
  auto dropped = [open = std::move(open)](OpenHandle* /*same*/) mutable {
    const bool was_waiting = open->waits.exchange(false);
    if (was_waiting) open->Close();
    open = nullptr;
  };
  return {std::shared_ptr<OpenHandle>(node, std::move(dropped)), created};
}

absl::StatusOr<Handle> Handle::Open(Session& session, std::string_view path, const OpenOptions& options) {
  return Wait([&] { return OpenAsync(session, path, options); });
}

Pending<Handle> Handle::OpenAsync(Session& session, std::string_view path, const OpenOptions& options) {
  return OpenAt(Internal::LinkOf(session), path, options);
}

Pending<Handle> OpenAt(const std::shared_ptr<SessionLink>& link, std::string_view path, const OpenOptions& options) {
  v1::Command open = CommandOf(v1::OPEN);
  const absl::Status status = Prepare(link, path, &open);
  return status.ok() ? OpenAs(link, std::move(open), std::string(path), options) : Failed<Handle>(link, status);
}

absl::StatusOr<Handle> Handle::OpenBelow(std::string_view path, const OpenOptions& options) {
  return Wait([&] { return OpenBelowAsync(path, options); });
}

Pending<Handle> Handle::OpenBelowAsync(std::string_view path, const OpenOptions& options) {
  if (open_ == nullptr) return Failed<Handle>(nullptr, NothingLeft());
  v1::Command open = CommandOf(v1::OPEN, open_->id);
  open.set_path(std::string(path));
  const std::string name = absl::StrCat(open_->name, open_->name.ends_with('/') ? "" : "/", std::string(path));
  return OpenAs(open_->link, std::move(open), name, options);
}

uint64_t Handle::generation() const { return open_ == nullptr ? 0 : open_->generation; }
uint64_t Handle::instance() const { return open_ == nullptr ? 0 : open_->instance; }

std::optional<absl::StatusOr<File>> PeekFile(const Handle& handle) {
  return PeekThrough(Internal::OpenOf(handle), v1::GET_CONTENTS, FileOf);
}

absl::StatusOr<File> Handle::Read() {
  return WaitUnless(PeekThrough(open_, v1::GET_CONTENTS, FileOf), [this] { return ReadAsync(); });
}
Pending<File> Handle::ReadAsync() { return AskThrough<File>(open_, CommandOf(v1::GET_CONTENTS), FileOf); }

absl::StatusOr<Stat> Handle::GetStat() {
  return WaitUnless(PeekThrough(open_, v1::GET_STAT, StatOf), [this] { return GetStatAsync(); });
}
Pending<Stat> Handle::GetStatAsync() { return AskThrough<Stat>(open_, CommandOf(v1::GET_STAT), StatOf); }

absl::StatusOr<std::vector<Entry>> Handle::List() {
  return WaitUnless(PeekThrough(open_, v1::READ_DIR, EntriesOf), [this] { return ListAsync(); });
}
Pending<std::vector<Entry>> Handle::ListAsync() {
  return AskThrough<std::vector<Entry>>(open_, CommandOf(v1::READ_DIR), EntriesOf);
}

absl::StatusOr<uint64_t> Handle::Write(std::string_view contents, const WriteOptions& options) {
  return Wait([&] { return WriteAsync(contents, options); });
}
Pending<uint64_t> Handle::WriteAsync(std::string_view contents, const WriteOptions& options) {
  if (options.sequencer.has_value() && open_ != nullptr) return CommitOne(open_->link, Batch().Write(*this, contents, options));
  return AskThrough<uint64_t>(open_, WriteOf(v1::SET_CONTENTS, contents, options), GenerationOf);
}

absl::StatusOr<int64_t> Handle::Add(int64_t delta, const Bounds& bounds) {
  return Wait([&] { return AddAsync(delta, bounds); });
}
Pending<int64_t> Handle::AddAsync(int64_t delta, const Bounds& bounds) {
  return AskThrough<int64_t>(open_, AddOf(v1::ADD, delta, bounds), ValueOf);
}

absl::Status Handle::SetAcl(const Acl& acl, const WriteOptions& options, uint64_t* generation) {
  return Wait([&] { return SetAclAsync(acl, options, generation); });
}
Pending<void> Handle::SetAclAsync(const Acl& acl, const WriteOptions& options, uint64_t* generation) {
  if (options.sequencer.has_value() && open_ != nullptr)
    return Failed<void>(open_->link, BadOption("SetAcl takes no sequencer", "attach it to the handle with GuardBy"));
  v1::Command change = WriteOf(v1::SET_ACL, {}, options);
  SetAclNames(acl, &change);
  return AskThrough<void>(open_, std::move(change), [generation](const v1::Outcome& outcome) {
    if (generation != nullptr) *generation = outcome.acl_generation();
    return absl::OkStatus();
  });
}

absl::Status Handle::Remove() {
  return Wait([this] { return RemoveAsync(); });
}
// A plain Delete ends the belief in the node's lock when it is sent, whatever comes of it. A Batch does so only if it succeeds.
Pending<void> Handle::RemoveAsync() {
  if (open_ == nullptr) return Failed<void>(nullptr, NothingLeft());
  v1::Command batch = CommandOf(v1::BATCH);
  *batch.add_parts() = CommandOf(v1::DELETE, open_->id);
  return Ask<void>(open_->link, std::move(batch), open_->name, Done);
}

absl::StatusOr<Lock> Handle::Acquire(const LockOptions& options) {
  return Wait([&] { return AcquireAsync(options); });
}
Pending<Lock> Handle::AcquireAsync(const LockOptions& options) {
  if (open_ == nullptr) return Failed<Lock>(nullptr, NothingLeft());
  const auto promise = PromiseOf<Lock>(open_->link);
  AcquireOn(open_->shared_from_this(), /*owns_handle=*/false, options, open_->link->UntilLock(options.timeout), promise);
  return Pending<Lock>(promise);
}

absl::Status Handle::GuardBy(std::string_view sequencer) {
  return Wait([&] { return GuardByAsync(sequencer); });
}
Pending<void> Handle::GuardByAsync(std::string_view sequencer) {
  v1::Command guard = CommandOf(v1::SET_SEQUENCER);
  guard.set_sequencer(std::string(net_real::Trimmed(sequencer)));
  return AskThrough<void>(open_, std::move(guard), Done);
}

void Handle::Poison() {
  if (open_ != nullptr) open_->link->Tell(CommandOf(v1::POISON, open_->id));
}

}  // namespace bramah
