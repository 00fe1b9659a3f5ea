// The functions of bramah/c.h for files, directories and batches.
#include "bramah/internal/c/arguments.h"
#include "bramah/internal/c/objects.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/peek.h"
#include "bramah/recipes.h"
#include "core/api/path.h"

namespace bramah::c {
namespace {

// A batch may have kBatchPartsMax conditions, as many changes, BRAMAH_STEP_OTHERWISE, and as many changes after that.
constexpr size_t kBatchStepsMax = 3 * kBatchPartsMax + 1;

// Returns a call that has ended if `peek` finds the result in the cache, and otherwise starts `read`. A stale read skips `peek`.
template <class T>
bramah_call* StartRead(bramah_session* session, const char* path, uint64_t flags,
                       std::optional<absl::StatusOr<T>> (*peek)(const Session&, std::string_view),
                       Pending<T> (Session::*read)(std::string_view, const ReadOptions&)) {
  return Operate({{"session", session}, {"path", path}}, [&] {
    if (const absl::Status status = CheckFlags(flags, BRAMAH_STALE); !status.ok()) return Ended(status);
    Session& open = *session->session;
    const bool stale = (flags & BRAMAH_STALE) != 0;
    const std::optional<absl::StatusOr<T>> cached = stale ? std::nullopt : peek(open, path);
    if (cached.has_value()) return Ended(OutcomeOf(*cached));
    return Start((open.*read)(path, {.stale = stale}), kDefaultDescribe);
  });
}

// Starts a change of the node at `path`. `begin` gets the session, and returns the change's Pending. `describe` is as in Start.
template <class Describe, class Begin>
bramah_call* StartChange(bramah_session* session, const char* path, Describe describe, const Begin& begin) {
  return Operate({{"session", session}, {"path", path}}, [&] {
    const bool changes = session->can_send();
    return Start(begin(*session->session), describe, changes);
  });
}

// Starts a write, which `sequencer` fences unless it is null.
bramah_call* StartWrite(bramah_session* session, const char* sequencer, const char* path, std::string_view contents,
                        const bramah_write_options* options) {
  const absl::StatusOr<bramah_write_options> read = ReadStruct(options, BRAMAH_PARENTS | BRAMAH_COMPARE);
  if (!read.ok()) return Ended(read.status());
  absl::StatusOr<WriteOptions> wanted = WriteOptionsFrom(read->flags, read->generation);
  if (!wanted.ok()) return Ended(wanted.status());
  if (sequencer != nullptr) wanted->sequencer = sequencer;
  return StartChange(session, path, AsField(BRAMAH_FIELD_GENERATION),
                     [&](Session& open) { return open.WriteAsync(path, contents, *wanted); });
}

RemoveOptions RemoveOptionsFrom(uint64_t flags) { return {.force = (flags & BRAMAH_FORCE) != 0}; }

bramah_call* StartTreeAcl(bramah_session* session, const char* path, const bramah_tree_acl& given) {
  const absl::StatusOr<WriteOptions> compared = WriteOptionsFrom(given.flags, given.generation);
  if (!compared.ok()) return Ended(compared.status());
  Acl acl;
  for (const auto& [name, text] : {std::pair(&acl.read, given.read), {&acl.write, given.write}, {&acl.change, given.change}}) {
    // An unset variable must not pass for NULL, which leaves the tree as open as it was.
    if (text != nullptr && *text == '\0') return Ended(BadOption("an ACL name is empty", "name an ACL, or leave the name out"));
    if (text != nullptr) *name = text;
  }
  if ((acl.read + acl.write + acl.change).empty()) return Ended(BadOption("no ACL name is given", "set read, write or change"));
  const auto counts = std::make_shared<std::pair<uint64_t, uint64_t>>();
  const TreeAclOptions options{.replace_shared = (given.flags & BRAMAH_REPLACE_SHARED) != 0,
                               .skip_denied = (given.flags & BRAMAH_SKIP_DENIED) != 0,
                               .generation = compared->generation,
                               .new_generation = &counts->first,
                               .keep_restricted = (given.flags & BRAMAH_KEEP_RESTRICTED) != 0,
                               .skipped = &counts->second};
  const auto describe = [counts](uint64_t changed) {
    const auto [generation, skipped] = *counts;
    const Row row{{BRAMAH_FIELD_VALUE, changed}, {BRAMAH_FIELD_ACL_GENERATION, generation}, {BRAMAH_FIELD_SKIPPED, skipped}};
    return Outcome{{row}};
  };
  return StartChange(session, path, describe, [&](Session& open) { return SetTreeAclAsync(open, path, acl, options); });
}

// Adds a step of the kind BRAMAH_STEP_IF_HELD, which has a lock, or else a sequencer.
absl::Status AddFence(const bramah_step& step, Batch& batch) {
  if (step.lock != nullptr) {
    if (absl::Status status = CheckRequired({{"lock", step.lock}}); !status.ok()) return status;
    batch.IfHeld(step.lock->lock);
  } else {
    if (absl::Status status = CheckRequired({{"sequencer", step.sequencer}}); !status.ok()) return status;
    batch.IfHeld(step.sequencer);
  }
  return absl::OkStatus();
}

uint64_t FlagsAllowedIn(const bramah_step& step) {
  if (step.kind == BRAMAH_STEP_WRITE) return BRAMAH_COMPARE;
  if (step.kind == BRAMAH_STEP_ADD) return BRAMAH_BOUNDED;
  if (step.kind == BRAMAH_STEP_REMOVE) return BRAMAH_FORCE;
  return 0;
}

// Checks the fields of a step that is not a fence.
absl::Status CheckStepFields(const bramah_step& step) {
  if (step.lock != nullptr || step.sequencer != nullptr) {
    return BadOption("only BRAMAH_STEP_IF_HELD takes a lock or a sequencer", "add such a step, which fences the whole batch");
  }
  const bool has_bounds = step.least != 0 || step.most != 0;
  if (has_bounds && step.flags == 0) return BadOption("bounds are set, but BRAMAH_BOUNDED is not", "add that flag");
  const char* const path = step.kind == BRAMAH_STEP_OTHERWISE ? "" : step.path;  // BRAMAH_STEP_OTHERWISE needs no path.
  return CheckRequired({{"path", path}, {"contents", step.contents, step.length}});
}

// Adds `step` to `batch`, or returns what is wrong with its fields.
absl::Status AddStep(const bramah_step& step, Batch& batch) {
  if (absl::Status status = CheckFlags(step.flags, FlagsAllowedIn(step)); !status.ok()) return status;
  if (step.kind == BRAMAH_STEP_IF_HELD) return AddFence(step, batch);
  if (absl::Status status = CheckStepFields(step); !status.ok()) return status;
  const char* const path = step.path;
  const std::string_view contents = BytesOf(step.contents, step.length);
  switch (step.kind) {
    case BRAMAH_STEP_IF_ABSENT: batch.IfAbsent(path); break;
    case BRAMAH_STEP_IF_UNCHANGED: batch.IfUnchanged(path, step.generation); break;
    case BRAMAH_STEP_IF_CONTAINS: batch.IfContains(path, contents); break;
    case BRAMAH_STEP_CREATE: batch.Create(path, contents); break;
    case BRAMAH_STEP_CREATE_DIRECTORY: batch.CreateDirectory(path); break;
    case BRAMAH_STEP_ADD: batch.Add(path, step.delta, step.flags == 0 ? Bounds() : Bounds{step.least, step.most}); break;
    case BRAMAH_STEP_REMOVE: batch.Remove(path, RemoveOptionsFrom(step.flags)); break;
    case BRAMAH_STEP_OTHERWISE: batch.Otherwise(); break;
    case BRAMAH_STEP_WRITE: {
      const absl::StatusOr<WriteOptions> options = WriteOptionsFrom(step.flags, step.generation);
      if (options.ok()) batch.Write(path, contents, *options);
      return options.status();
    }
    default: return BadOption("the kind of a step is unknown", "set it to a value of enum bramah_step_kind");
  }
  return absl::OkStatus();
}

// Adds the caller's array of steps to `batch`, up to the first bad one. The steps of another release may differ in length from
// those of this one, so the size in the first step is the distance between them.
absl::Status AddSteps(const bramah_step* steps, size_t count, Batch& batch) {
  const auto* const bytes = reinterpret_cast<const char*>(steps);
  for (size_t i = 0; i < count; ++i) {
    bramah_step step{};
    if (absl::Status status = CopyStruct(bytes + i * steps->size, &step, sizeof(step)); !status.ok()) return status;
    if (absl::Status status = AddStep(step, batch); !status.ok()) return status;
  }
  return absl::OkStatus();
}

}  // namespace

extern "C" {

bramah_call* bramah_read(bramah_session* session, const char* path, uint64_t flags) {
  return StartRead<File>(session, path, flags, PeekFile, &Session::ReadAsync);
}

bramah_call* bramah_stat(bramah_session* session, const char* path, uint64_t flags) {
  return StartRead(session, path, flags, PeekStat, &Session::GetStatAsync);
}

bramah_call* bramah_list(bramah_session* session, const char* path, uint64_t flags) {
  return StartRead(session, path, flags, PeekList, &Session::ListAsync);
}

bramah_call* bramah_write(bramah_session* session, const char* path, const void* contents, size_t length,
                          const bramah_write_options* options) {
  return Operate({{"contents", contents, length}},
                 [&] { return StartWrite(session, nullptr, path, BytesOf(contents, length), options); });
}

bramah_call* bramah_write_if_held(bramah_session* session, const char* sequencer, const char* path, const void* contents,
                                  size_t length, const bramah_write_options* options) {
  return Operate({{"sequencer", sequencer}, {"contents", contents, length}},
                 [&] { return StartWrite(session, sequencer, path, BytesOf(contents, length), options); });
}

bramah_call* bramah_add(bramah_session* session, const char* path, int64_t delta, int64_t least, int64_t most) {
  return StartChange(session, path, AsField(BRAMAH_FIELD_VALUE), [&](Session& open) {
    return open.AddAsync(path, delta, {least, most});
  });
}

bramah_call* bramah_remove(bramah_session* session, const char* path) { return bramah_remove_with(session, path, 0, 0); }

bramah_call* bramah_remove_if(bramah_session* session, const char* path, uint64_t generation) {
  return bramah_remove_with(session, path, BRAMAH_COMPARE, generation);
}

bramah_call* bramah_remove_with(bramah_session* session, const char* path, uint64_t flags, uint64_t generation) {
  return Operate({}, [&] {
    if (const absl::Status status = CheckFlags(flags, BRAMAH_FORCE | BRAMAH_COMPARE); !status.ok()) return Ended(status);
    const absl::StatusOr<WriteOptions> compared = WriteOptionsFrom(flags, generation);
    if (!compared.ok()) return Ended(compared.status());
    return StartChange(session, path, kDefaultDescribe, [&, options = RemoveOptionsFrom(flags)](Session& open) {
      return compared->generation.has_value() ? open.RemoveIfAsync(path, generation, options) : open.RemoveAsync(path, options);
    });
  });
}

bramah_call* bramah_make_directories(bramah_session* session, const char* path) {
  return StartChange(session, path, kDefaultDescribe, [&](Session& open) { return MakeDirectoriesAsync(open, path); });
}

bramah_call* bramah_remove_tree(bramah_session* session, const char* path) {
  return bramah_remove_tree_with(session, path, 0, nullptr);
}

bramah_call* bramah_remove_tree_if_held(bramah_session* session, const char* sequencer, const char* path) {
  return bramah_remove_tree_with(session, path, BRAMAH_FENCED, sequencer);
}

bramah_call* bramah_remove_tree_with(bramah_session* session, const char* path, uint64_t flags, const char* sequencer) {
  const bool fenced = (flags & BRAMAH_FENCED) != 0;
  return Operate({{"sequencer", fenced ? sequencer : ""}}, [&] {
    if (const absl::Status status = CheckFlags(flags, BRAMAH_FORCE | BRAMAH_FENCED); !status.ok()) return Ended(status);
    if (!fenced && sequencer != nullptr) return Ended(BadOption("a sequencer is set, but BRAMAH_FENCED is not", "add that flag"));
    return StartChange(session, path, AsField(BRAMAH_FIELD_VALUE), [&, options = RemoveOptionsFrom(flags)](Session& open) {
      return fenced ? RemoveTreeIfHeldAsync(open, path, sequencer, options) : RemoveTreeAsync(open, path, options);
    });
  });
}

bramah_call* bramah_set_tree_acl(bramah_session* session, const char* path, const bramah_tree_acl* acl) {
  return Operate({}, [&] {
    const uint64_t allowed = BRAMAH_REPLACE_SHARED | BRAMAH_KEEP_RESTRICTED | BRAMAH_SKIP_DENIED | BRAMAH_COMPARE;
    const absl::StatusOr<bramah_tree_acl> given = ReadStruct(acl, allowed);
    return given.ok() ? StartTreeAcl(session, path, *given) : Ended(given.status());
  });
}

bramah_call* bramah_commit(bramah_session* session, const bramah_step* steps, size_t count) {
  // `steps` may be NULL only if there are none. Their true length is not passed, because the limit on contents does not apply.
  const Required required_steps("steps", steps, count == 0 ? 0U : 1U);
  return Operate({{"session", session}, required_steps}, [&] {
    if (count > kBatchStepsMax) return Ended(StatusOf(v1::TOO_MANY_PARTS, "the batch"));
    Batch batch;
    if (const absl::Status status = AddSteps(steps, count, batch); !status.ok()) return Ended(status);
    const bool changes = session->can_send();
    return Start(batch.CommitAsync(*session->session), kDefaultDescribe, changes);
  });
}

}  // extern "C"
}  // namespace bramah::c
