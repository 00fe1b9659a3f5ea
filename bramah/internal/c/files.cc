// The functions of bramah/c.h for files, directories and batches.
#include "bramah/internal/c/arguments.h"
#include "bramah/internal/c/objects.h"
#include "bramah/internal/client/asking.h"
#include "bramah/internal/client/calls/peek.h"
#include "bramah/recipes.h"
#include "core/api/path.h"

namespace bramah::c {
namespace {

template <class T>
bramah_call* StartRead(bramah_session* session, const char* path, uint64_t flags,
                       std::optional<absl::StatusOr<T>> (*peek)(const Session&, std::string_view),
                       Pending<T> (Session::*read)(std::string_view, const ReadOptions&)) {
  return Operate({{"session", session}, {"path", path}}, [&] {
    if (const absl::Status status = CheckFlags(flags, BRAMAH_STALE); !status.ok()) return Ended(status);
    const std::optional<absl::StatusOr<T>> cached = flags == 0 ? peek(*session->session, path) : std::nullopt;
    return cached.has_value() ? Ended(OutcomeOf(*cached))
                              : Start((*session->session.*read)(path, {.stale = flags != 0}), kPlainly);
  });
}

// `begin` gets the session, and returns the Pending of a change.
template <class Describe, class Begin>
bramah_call* StartChange(bramah_session* session, const char* path, Describe describe, const Begin& begin) {
  return Operate({{"session", session}, {"path", path}}, [&] {
    const bool changes = session->can_send();
    return Start(begin(*session->session), describe, changes);
  });
}

// `sequencer` is null if the write is not fenced.
bramah_call* StartWrite(bramah_session* session, const char* sequencer, const char* path, std::string_view contents,
                        const bramah_write_options* options) {
  const absl::StatusOr<bramah_write_options> read = ReadStruct(options, BRAMAH_PARENTS | BRAMAH_COMPARE);
  absl::StatusOr<WriteOptions> wanted = read.ok() ? WriteOptionsFrom(read->flags, read->generation) : read.status();
  if (!wanted.ok()) return Ended(wanted.status());
  if (sequencer != nullptr) wanted->sequencer = sequencer;
  return StartChange(session, path, AsField(BRAMAH_FIELD_GENERATION),
                     [&](Session& open) { return open.WriteAsync(path, contents, *wanted); });
}

// The C++ recipes would empty the root before they fail.
bramah_call* StartTreeRemoval(bramah_session* session, const char* sequencer, const char* path) {
  return StartChange(session, path, AsField(BRAMAH_FIELD_VALUE), [&](Session& open) {
    if (ParseGlobalName(path).value_or(GlobalName()).path == "/")
      return Failed<uint64_t>(nullptr, StatusOf(v1::ROOT_IS_PERMANENT, path));
    return sequencer == nullptr ? RemoveTreeAsync(open, path) : RemoveTreeIfHeldAsync(open, path, sequencer);
  });
}

absl::Status AddFence(const bramah_step& step, Batch& batch) {
  const absl::Status status =
      CheckRequired({step.lock != nullptr ? Required("lock", step.lock) : Required("sequencer", step.sequencer)});
  if (status.ok()) step.lock != nullptr ? batch.IfHeld(step.lock->lock) : batch.IfHeld(step.sequencer);
  return status;
}

absl::Status AddStep(const bramah_step& step, Batch& batch) {
  const uint64_t allowed =
      (step.kind == BRAMAH_STEP_WRITE ? BRAMAH_COMPARE : 0) | (step.kind == BRAMAH_STEP_ADD ? BRAMAH_BOUNDED : 0);
  if (absl::Status status = CheckFlags(step.flags, allowed); !status.ok()) return status;
  if (step.kind == BRAMAH_STEP_IF_HELD) return AddFence(step, batch);
  if (step.lock != nullptr || step.sequencer != nullptr)
    return BadOption("only BRAMAH_STEP_IF_HELD takes a lock or a sequencer", "add such a step, which fences the whole batch");
  if (step.flags == 0 && (step.least != 0 || step.most != 0))
    return BadOption("bounds are set, but BRAMAH_BOUNDED is not", "add that flag");
  const char* const path = step.kind == BRAMAH_STEP_OTHERWISE ? "" : step.path;
  if (absl::Status status = CheckRequired({{"path", path}, {"contents", step.contents, step.length}}); !status.ok())
    return status;
  const std::string_view contents = BytesOf(step.contents, step.length);
  switch (step.kind) {
    case BRAMAH_STEP_IF_ABSENT: batch.IfAbsent(path); break;
    case BRAMAH_STEP_IF_UNCHANGED: batch.IfUnchanged(path, step.generation); break;
    case BRAMAH_STEP_IF_CONTAINS: batch.IfContains(path, contents); break;
    case BRAMAH_STEP_CREATE: batch.Create(path, contents); break;
    case BRAMAH_STEP_CREATE_DIRECTORY: batch.CreateDirectory(path); break;
    case BRAMAH_STEP_ADD: batch.Add(path, step.delta, step.flags == 0 ? Bounds() : Bounds{step.least, step.most}); break;
    case BRAMAH_STEP_REMOVE: batch.Remove(path); break;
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

bramah_call* bramah_remove(bramah_session* session, const char* path) {
  return StartChange(session, path, kPlainly, [&](Session& open) { return open.RemoveAsync(path); });
}

bramah_call* bramah_remove_if(bramah_session* session, const char* path, uint64_t generation) {
  return StartChange(session, path, kPlainly, [&](Session& open) { return open.RemoveIfAsync(path, generation); });
}

bramah_call* bramah_make_directories(bramah_session* session, const char* path) {
  return StartChange(session, path, kPlainly, [&](Session& open) { return MakeDirectoriesAsync(open, path); });
}

bramah_call* bramah_remove_tree(bramah_session* session, const char* path) { return StartTreeRemoval(session, nullptr, path); }

bramah_call* bramah_remove_tree_if_held(bramah_session* session, const char* sequencer, const char* path) {
  return Operate({{"sequencer", sequencer}}, [&] { return StartTreeRemoval(session, sequencer, path); });
}

bramah_call* bramah_commit(bramah_session* session, const bramah_step* steps, size_t count) {
  return Operate({{"session", session}, {"steps", steps, count == 0 ? 0U : 1U}}, [&] {
    if (count > 3 * kBatchPartsMax + 1) return Ended(StatusOf(v1::TOO_MANY_PARTS, "the batch"));
    Batch batch;
    // The caller's steps may be longer than those of this release.
    for (const auto* at = reinterpret_cast<const char*>(steps); count > 0; --count, at += steps->size) {
      absl::Status status = CheckSize(at, sizeof(bramah_step));
      if (status.ok()) status = AddStep(*reinterpret_cast<const bramah_step*>(at), batch);
      if (!status.ok()) return Ended(status);
    }
    const bool changes = session->can_send();
    return Start(batch.CommitAsync(*session->session), kPlainly, changes);
  });
}

}  // extern "C"
}  // namespace bramah::c
