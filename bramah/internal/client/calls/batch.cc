#include "bramah/batch.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/files.h"
#include "bramah/internal/client/calls/guard_binders.h"
#include "bramah/internal/client/calls/node_facts.h"
#include "bramah/internal/client/calls/open_handle.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/path.h"
#include "core/api/sequencer.h"
#include "net_real/base/words.h"

namespace bramah {

struct Batch::State {
  v1::Command command = CommandOf(v1::BATCH);
  std::vector<std::string> guards;  // what each is about
  std::vector<GuardBinder> binders;                // Each guard has one, which is null if it needs no other handle.
  size_t fences = 0;                               // So many guards at the front are of IfHeld.
  std::vector<std::shared_ptr<OpenHandle>> bound;  // A committed batch keeps these until its response.
  std::string subject;                             // of a committed batch
  std::vector<std::string> parts;
  std::vector<std::string> others;
  bool otherwise = false;
  std::vector<std::string> State::*latest = nullptr;  // to which a name was added last
  absl::Status problem;                               // the first
  std::vector<std::string> paths;                     // as they were written: each has to be of the session's cell
  std::vector<std::pair<std::weak_ptr<SessionLink>, std::string>> handles;  // the session and the name of each

  void Name(std::string_view path, v1::Command& command) {
    paths.emplace_back(path);
    if (const std::optional<GlobalName> target = ParseGlobalName(path)) command.set_path(target->path);
  }

  void Name(const OpenHandle& open, v1::Command& command) {
    handles.emplace_back(open.link, open.name);
    command.set_handle(open.id);
  }

  // Handles are numbered by session, so the number of another one's would mean an unrelated node.
  absl::Status Judge(const std::shared_ptr<SessionLink>& link) const {
    absl::Status status = link == nullptr ? NothingLeft() : problem;
    v1::Command unused;
    for (const std::string& path : paths) status.Update(Prepare(link, path, &unused));
    for (const auto& [session, name] : handles) {
      if (session.lock() == link) continue;
      status.Update(StatusWith(absl::StatusCode::kFailedPrecondition, "other_session",
                               absl::StrCat("the handle on ", name, " belongs to another session"), "open it again in this one"));
    }
    return status;
  }

  void Guard(v1::Command guard, std::string name, GuardBinder binder = nullptr) {
    guard.set_kind(v1::GUARD);
    *command.add_guards() = std::move(guard);
    guards.push_back(std::move(name));
    binders.push_back(std::move(binder));
    latest = &State::guards;
  }

  void GuardPath(std::string_view path, v1::Command guard) {
    paths.emplace_back(path);
    Guard(std::move(guard), paths.back(), BinderOfPath(paths.back()));
  }

  // The cell stops at the first false guard, so a later sequencer would not protect the changes after Otherwise.
  void Fence(std::string lock, GuardBinder binder) {
    Guard({}, std::move(lock), std::move(binder));
    const auto put_last_first = [](auto begin, auto end) { std::rotate(begin, end - 1, end); };
    put_last_first(command.mutable_guards()->pointer_begin(), command.mutable_guards()->pointer_end());
    put_last_first(guards.begin(), guards.end());
    put_last_first(binders.begin(), binders.end());
    ++fences;
    latest = nullptr;
  }

  void GuardHandle(const std::shared_ptr<OpenHandle>& open, v1::Command guard) {
    if (open == nullptr) return Note(NothingLeft());
    Name(*open, guard);
    Guard(std::move(guard), open->name);
  }

  void ChangePath(v1::Command change, std::string_view path) {
    Name(path, change);
    Change(std::move(change), std::string(path));
  }

  void ChangeHandle(const std::shared_ptr<OpenHandle>& open, v1::Command change) {
    if (open == nullptr) return Note(NothingLeft());
    Name(*open, change);
    Change(std::move(change), open->name);
  }

  void Change(v1::Command change, std::string name) {
    v1::Command* const added = otherwise ? command.add_otherwise() : command.add_parts();
    *added = std::move(change);
    latest = otherwise ? &State::others : &State::parts;
    (this->*latest).push_back(std::move(name));
  }

  void Note(const absl::Status& status) {
    if (problem.ok()) problem = status;
  }

  // `failed` counts guards or changes, whichever the refusal is about.
  std::string NameOf(const v1::Outcome& refused) const {
    if (refused.code() == v1::TOO_MANY_PARTS) return "the batch";
    const bool guard = refused.code() == v1::GUARD_FAILED || (!refused.guarded() && others.empty());
    const std::vector<std::string>& changes = refused.guarded() ? parts : others;
    const std::vector<std::string>& names = guard ? guards : changes;
    const bool of_whole = refused.failed() >= names.size() || (guard && refused.failed() < fences);
    if (!of_whole) return names[refused.failed()];
    return fences > 0 && parts.size() == 1 ? parts[0] : "the batch";
  }

  absl::Status Refusal(const v1::Outcome& refused) const {
    const v1::Code code = refused.code();
    if (!refused.guarded() && refused.failed() < fences) {
      if (code == v1::SEQUENCER_INVALID || code == v1::GUARD_FAILED) return FenceRefused(guards[refused.failed()]);
      if (code == v1::BAD_SEQUENCER) return StatusOf(code, guards[refused.failed()]);
    }
    return StatusOf(code, NameOf(refused), v1::BATCH);
  }

  // Binds the guards from `next` on, as many at a time as the session has room for, and then sends the batch.
  static void Send(const std::shared_ptr<State>& state, size_t next, const GuardedBatch& batch, const SessionLink::Heard& heard) {
    const size_t most = std::max<size_t>(batch.link->spare_calls(), 1);
    std::vector<int> numbers;
    std::vector<GuardBinder> binders;
    for (; next < state->binders.size() && binders.size() < most; ++next) {
      if (state->binders[next] == nullptr) continue;
      numbers.push_back(static_cast<int>(next));
      binders.push_back(state->binders[next]);
    }
    if (binders.empty()) return batch.link->AskRaw(state->command, state->subject, batch.until, heard);
    BindAll(binders, batch, [=](absl::StatusOr<std::vector<GuardBinding>> bindings) {
      if (!bindings.ok()) return heard(bindings.status());
      for (size_t i = 0; i < numbers.size(); ++i) {
        v1::Command& guard = *state->command.mutable_guards(numbers[i]);
        guard.set_handle((*bindings)[i].handle->id);
        guard.set_sequencer((*bindings)[i].sequencer);
        state->bound.push_back(std::move((*bindings)[i].handle));
      }
      Send(state, next, batch, heard);
    });
  }
};

namespace {

Batch::Result Describe(const v1::Outcome& outcome) {
  Batch::Result result;
  result.as_wished = outcome.guarded();
  for (const v1::Outcome& part : outcome.parts()) {
    result.generations.push_back(GenerationOf(part));
    result.values.push_back(ValueOf(part));
    result.instances.push_back(part.instance());
    result.created.push_back(part.created());
  }
  return result;
}

}  // namespace

Batch::Batch() : state_(std::make_unique<State>()) {}
Batch::Batch(const Batch& other) : state_(std::make_unique<State>(*other.state_)) {}
Batch& Batch::operator=(const Batch& other) {
  if (this != &other) *state_ = State(*other.state_);
  return *this;
}
Batch::~Batch() = default;

Batch& Batch::IfHeld(const Lock& lock) {
  const std::shared_ptr<Holding>& holding = Internal::HoldingOf(lock);
  if (holding == nullptr) {
    state_->Note(NothingLeft());
  } else {
    state_->Fence(holding->handle->name, BinderOfHolding(holding));
  }
  return *this;
}

Batch& Batch::IfHeld(std::string_view sequencer) {
  sequencer = net_real::Trimmed(sequencer);
  if (const std::optional<bramah::Sequencer> said = ParseSequencer(sequencer)) {
    const std::string lock = FormatGlobalName(said->cell, said->path);
    state_->Fence(lock, BinderOfSequencer(lock, std::string(sequencer)));
  } else {
    state_->Note(MalformedSequencer(sequencer));
  }
  return *this;
}

Batch& Batch::IfAbsent(std::string_view path) {
  v1::Command guard;
  state_->Name(path, guard);
  state_->Guard(std::move(guard), std::string(path));
  return *this;
}

Batch& Batch::IfThere(const Handle& handle) {
  state_->GuardHandle(handle.open_, {});
  return *this;
}

Batch& Batch::IfUnchanged(const Handle& handle, uint64_t generation) {
  v1::Command guard;
  guard.set_compare(true);
  guard.set_generation(generation);
  state_->GuardHandle(handle.open_, std::move(guard));
  return *this;
}

Batch& Batch::IfContains(const Handle& handle, std::string_view contents) {
  v1::Command guard;
  guard.set_equals(true);
  guard.set_contents(std::string(contents));
  state_->GuardHandle(handle.open_, std::move(guard));
  return *this;
}

Batch& Batch::IfUnchanged(std::string_view path, uint64_t generation) {
  v1::Command guard;
  guard.set_compare(true);
  guard.set_generation(generation);
  state_->GuardPath(path, std::move(guard));
  return *this;
}

Batch& Batch::IfContains(std::string_view path, std::string_view contents) {
  v1::Command guard;
  guard.set_equals(true);
  guard.set_contents(std::string(contents));
  state_->GuardPath(path, std::move(guard));
  return *this;
}

Batch& Batch::Create(std::string_view path, std::string_view contents) {
  v1::Command create = CommandOf(v1::CREATE);
  create.set_open_flags(v1::OPEN_MUST_CREATE);
  create.set_contents(std::string(contents));
  state_->ChangePath(std::move(create), path);
  return *this;
}

Batch& Batch::CreateDirectory(std::string_view path) {
  v1::Command create = CommandOf(v1::CREATE);
  create.set_open_flags(v1::OPEN_MUST_CREATE | v1::OPEN_DIRECTORY);
  state_->ChangePath(std::move(create), path);
  return *this;
}

Batch& Batch::Write(std::string_view path, std::string_view contents, const WriteOptions& options) {
  v1::Command write = WriteOf(v1::SET_CONTENTS_AT, contents, options);
  if (!options.generation.has_value()) write.set_open_flags(v1::OPEN_MAY_CREATE);
  if (options.sequencer.has_value()) IfHeld(*options.sequencer);
  if (options.parents) state_->Note(BadOption("a batch or a fenced write cannot create parent directories", "create them first"));
  state_->ChangePath(std::move(write), path);
  return *this;
}

Batch& Batch::Add(std::string_view path, int64_t delta, const Bounds& bounds) {
  v1::Command add = AddOf(v1::ADD_AT, delta, bounds);
  add.set_open_flags(v1::OPEN_MAY_CREATE);
  state_->ChangePath(std::move(add), path);
  return *this;
}

Batch& Batch::Remove(std::string_view path, const RemoveOptions& options) {
  state_->ChangePath(RemovalOf(options), path);
  return *this;
}

Batch& Batch::Write(const Handle& handle, std::string_view contents, const WriteOptions& options) {
  if (options.sequencer.has_value()) IfHeld(*options.sequencer);
  state_->ChangeHandle(handle.open_, WriteOf(v1::SET_CONTENTS, contents, options));
  return *this;
}

Batch& Batch::Add(const Handle& handle, int64_t delta, const Bounds& bounds) {
  state_->ChangeHandle(handle.open_, AddOf(v1::ADD, delta, bounds));
  return *this;
}

Batch& Batch::Remove(const Handle& handle) {
  state_->ChangeHandle(handle.open_, CommandOf(v1::DELETE));
  return *this;
}

Batch& Batch::Otherwise() {
  state_->otherwise = true;
  return *this;
}

Batch& Batch::Named(std::string_view name) {
  if (state_->latest != nullptr) (*state_.*state_->latest).back() = std::string(name);
  return *this;
}

absl::StatusOr<Batch::Result> Batch::Commit(Session& session) const {
  return Wait([&] { return CommitAsync(session); });
}

Pending<Batch::Result> Batch::CommitAsync(Session& session) const { return Internal::Commit(*this, Internal::LinkOf(session)); }

Pending<Batch::Result> Internal::Commit(const Batch& batch, const std::shared_ptr<SessionLink>& link, std::string subject) {
  if (const absl::Status status = batch.state_->Judge(link); !status.ok()) return Failed<Batch::Result>(link, status);
  const auto promise = PromiseOf<Batch::Result>(link);
  const auto state = std::make_shared<Batch::State>(*batch.state_);
  state->subject = std::move(subject);
  const auto done = [promise, state](const OutcomeView& outcome) {
    state->bound.clear();
    if (!outcome.ok()) return promise.Set(outcome.status());
    if (outcome->code() != v1::OK) return promise.Set(state->Refusal(*outcome));
    promise.Set(Describe(*outcome));
  };
  std::vector<std::string> paths = state->paths;
  for (std::string& path : paths) path = ParseGlobalName(path).value_or(GlobalName()).path;
  const std::vector<std::string_view> views(paths.begin(), paths.end());
  InTurn(link, views, CallOrder::Access::kChange, promise, [=, until = link->Until()](const CallOrder::Turn& turn) {
    Batch::State::Send(state, 0, {link, until, !state->others.empty()}, Ending(link, turn, done));
  });
  return Pending<Batch::Result>(promise);
}

Pending<uint64_t> CommitOne(const std::shared_ptr<SessionLink>& link, const Batch& batch) {
  const auto promise = PromiseOf<uint64_t>(link);
  Pending<Batch::Result> committing = Internal::Commit(batch, link).Via(nullptr);
  promise.OnCancel([committing] { committing.Cancel(); });
  committing.Then([promise](const absl::StatusOr<Batch::Result>& result) {
    if (!result.ok()) return promise.Set(result.status());
    promise.Set(result->generations.empty() ? 0 : result->generations.front());
  });
  return Pending<uint64_t>(promise);
}

}  // namespace bramah
