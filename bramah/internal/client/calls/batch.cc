#include "bramah/batch.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/node_facts.h"
#include "bramah/internal/client/calls/open_handle.h"
#include "bramah/internal/client/internal.h"
#include "bramah/internal/client/outcome_status.h"
#include "core/api/path.h"

namespace bramah {

struct Batch::State {
  v1::Command command = CommandOf(v1::BATCH);
  std::vector<std::string> guards;  // what each is about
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

  void Guard(v1::Command guard, std::string name) {
    guard.set_kind(v1::GUARD);
    *command.add_guards() = std::move(guard);
    guards.push_back(std::move(name));
    latest = &State::guards;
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
    *(otherwise ? command.add_otherwise() : command.add_parts()) = std::move(change);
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
    const std::vector<std::string>& names = guard ? guards : refused.guarded() ? parts : others;
    return refused.failed() < names.size() ? names[refused.failed()] : "the batch";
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
  if (options.parents) state_->Note(BadOption("a batch cannot create parent directories", "call MakeDirectories first"));
  state_->ChangePath(std::move(write), path);
  return *this;
}

Batch& Batch::Add(std::string_view path, int64_t delta, const Bounds& bounds) {
  v1::Command add = AddOf(v1::ADD_AT, delta, bounds);
  add.set_open_flags(v1::OPEN_MAY_CREATE);
  state_->ChangePath(std::move(add), path);
  return *this;
}

Batch& Batch::Remove(std::string_view path) {
  state_->ChangePath(CommandOf(v1::DELETE_AT), path);
  return *this;
}

Batch& Batch::Write(const Handle& handle, std::string_view contents, const WriteOptions& options) {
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

Pending<Batch::Result> Batch::CommitAsync(Session& session) const {
  const std::shared_ptr<SessionLink>& link = Internal::LinkOf(session);
  if (const absl::Status status = state_->Judge(link); !status.ok()) return Failed<Result>(link, status);
  const auto promise = PromiseOf<Result>(link);
  const auto state = std::make_shared<const State>(*state_);
  const auto done = [promise, state](const OutcomeView& outcome) {
    if (!outcome.ok()) return promise.Set(outcome.status());
    outcome->code() == v1::OK ? promise.Set(Describe(*outcome)) : promise.Set(StatusOf(outcome->code(), state->NameOf(*outcome)));
  };
  std::vector<std::string> paths = state->paths;
  for (std::string& path : paths) path = ParseGlobalName(path).value_or(GlobalName()).path;
  const std::vector<std::string_view> views(paths.begin(), paths.end());
  InTurn(link, views, CallOrder::Access::kChange, promise, [=, until = link->Until()](const CallOrder::Turn& turn) {
    link->AskRaw(state->command, "the batch", until, Ending(link, turn, done));
  });
  return Pending<Result>(promise);
}

}  // namespace bramah
