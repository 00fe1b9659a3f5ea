#include "bramah/internal/client/outcome_status.h"

#include <optional>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "bramah/explanation.h"
#include "core/base/problem.h"

namespace bramah {
namespace {

using absl::StatusCode;

constexpr char kWord[] = "bramah";  // the payload of a status that has one
// The payload of a status whose cause quotes the separator, so that its message alone cannot be parsed.
constexpr char kCausePayload[] = "bramah.cause";

struct Meaning {
  v1::Code code;
  StatusCode status;
  const char* word;
  const char* cause;  // follows the name
  const char* remedy;
};

constexpr Meaning kMeanings[] = {
    {v1::NOT_FOUND, StatusCode::kNotFound, "not_found", "does not exist, or its directory does not",
     "create it, and its directory first"},
    {v1::EXISTS, StatusCode::kAlreadyExists, "exists", "already exists", "remove it, or write it without creating it"},
    {v1::NOT_EMPTY, StatusCode::kFailedPrecondition, "not_empty", "is a directory that is not empty",
     "remove its children first"},
    {v1::NOT_A_DIRECTORY, StatusCode::kFailedPrecondition, "not_a_directory", "is a file, or has a file among its parents",
     "use the path of a directory"},
    {v1::IS_A_DIRECTORY, StatusCode::kFailedPrecondition, "is_a_directory", "is a directory", "name a file, or list it"},
    {v1::BAD_NAME, StatusCode::kInvalidArgument, "bad_path", "is not a valid name",
     "write /ls/<cell>/name/name, without a trailing '/'"},
    {v1::TOO_DEEP, StatusCode::kInvalidArgument, "too_deep", "has more than 64 levels", "write a shorter path"},
    {v1::TOO_LARGE, StatusCode::kInvalidArgument, "too_large", "would exceed 256 KiB", "store less, or a reference to it"},
    {v1::GENERATION_MISMATCH, StatusCode::kAborted, "generation_mismatch", "does not have the expected generation",
     "read it again, then retry with the new generation"},
    {v1::LOCK_CONFLICT, StatusCode::kDeadlineExceeded, "lock_conflict", "is locked by another session", "wait longer"},
    {v1::LOCK_DELAYED, StatusCode::kDeadlineExceeded, "lock_delayed", "is unavailable because its holder recently lost the lock",
     "try again after its lock-delay, or wait longer"},
    {v1::LOCK_NOT_HELD, StatusCode::kFailedPrecondition, "lock_lost", "is no longer locked by this process",
     "treat the work done under the lock as interrupted"},
    {v1::LIMIT_REACHED, StatusCode::kResourceExhausted, "limit_reached", "has too many calls in flight from this session",
     "wait for some of them"},
    {v1::TOO_MANY_SESSIONS, StatusCode::kResourceExhausted, "too_many_sessions", "has reached its session limit",
     "end some of them, or remove files if 'bramah status' reports a full cell"},
    {v1::TOO_MANY_HANDLES, StatusCode::kResourceExhausted, "too_many_handles", "would exceed the session's handle limit",
     "close some"},
    {v1::TOO_MANY_CHILDREN, StatusCode::kResourceExhausted, "too_many_children", "would exceed its directory's limit on children",
     "use another directory"},
    {v1::CELL_FULL, StatusCode::kResourceExhausted, "cell_full",
     "does not fit: the state may take 1 GiB, or a quarter of the room on the master's volume",
     "remove what is not needed, or make room there; 'bramah status' shows the limit"},
    {v1::OUT_OF_BOUNDS, StatusCode::kOutOfRange, "out_of_bounds", "would go out of bounds", "add less, or widen the bounds"},
    {v1::GUARD_FAILED, StatusCode::kAborted, "guard_failed", "does not satisfy the guard", "read it again and retry"},
    {v1::PARTS_OVERLAP, StatusCode::kInvalidArgument, "parts_overlap", "is changed twice", "change it once"},
    {v1::TOO_MANY_PARTS, StatusCode::kInvalidArgument, "too_many_parts", "has too many guards or changes",
     "use at most 64 of each"},
    {v1::TOO_MANY_PERMITS, StatusCode::kInvalidArgument, "too_many_permits", "would have too many permits",
     "ask for at most 1024"},
    {v1::NOT_A_NUMBER, StatusCode::kFailedPrecondition, "not_a_number", "does not contain a 64-bit decimal integer",
     "write one to it first"},
    {v1::BAD_PRINCIPAL, StatusCode::kInvalidArgument, "bad_principal",
     "is an ACL file, and would have a word that is no principal",
     "separate the names with white space, and leave out comments, commas and quotes"},
    {v1::ROOT_IS_PERMANENT, StatusCode::kInvalidArgument, "root_is_permanent", "is the root", "use a path below it"},
    {v1::SEQUENCER_INVALID, StatusCode::kFailedPrecondition, "sequencer_invalid", "has no lock holder that matches the sequencer",
     "reject the request: its sender has lost the lock, or holds it in another mode"},
    {v1::BAD_SEQUENCER, StatusCode::kInvalidArgument, "bad_sequencer", "is named by a sequencer that this cell never issued",
     "reject the request, or check it with the cell that issued it"},
    {v1::PERMISSION_DENIED, StatusCode::kPermissionDenied, "permission_denied", "denies this operation to this principal",
     "use another principal, or have one that may read the node or its directory show their ACLs with 'bramah acl'"},
    {v1::OTHER_ACL_BELOW, StatusCode::kFailedPrecondition, "shared_acl", "is restricted by another ACL than the given one",
     "set `replace_shared` to replace such names, or `keep_restricted` to keep them"},
    {v1::DENIED_BELOW, StatusCode::kPermissionDenied, "denied_below", "does not let this principal change its ACL",
     "ask its owner, or set `skip_denied` to leave such nodes as they are"},
    {v1::TAKEOVER_REFUSED, StatusCode::kPermissionDenied, "takeover_refused",
     "refused the takeover: the token belongs to another principal", "use a token of this principal"},
    {v1::NOT_WRITABLE, StatusCode::kFailedPrecondition, "not_writable", "was opened for reading only", "open it with `write`"},
    {v1::BAD_HANDLE, StatusCode::kFailedPrecondition, "closed", "is already closed", "open it again"},
    {v1::POISONED, StatusCode::kFailedPrecondition, "poisoned", "was poisoned by this program", "open it again"},
    {v1::BUSY, StatusCode::kFailedPrecondition, "busy", "is busy with an earlier call of this kind", "wait for that one"},
    {v1::STALE_HANDLE, StatusCode::kAborted, "removed", "was removed after it was opened", "try again"},
    {v1::CANCELLED, StatusCode::kAborted, "cancelled", "had its call cancelled", "try again"},
    {v1::TIMED_OUT, StatusCode::kDeadlineExceeded, "timed_out", "got no response in time, so the outcome is unknown",
     "check the current state, then retry or allow more time"},
    {v1::SESSION_EXPIRED, StatusCode::kFailedPrecondition, "session_expired", "was not reached before the session ended",
     "try again"},
    {v1::SESSION_CLOSING, StatusCode::kFailedPrecondition, "session_expired", "was not reached before the session ended",
     "try again"},
    {v1::NO_SESSION, StatusCode::kFailedPrecondition, "no_session",
     "cannot be reached without a session, and this one was closed", "open another"},
    {v1::MIXED_CELLS, StatusCode::kInvalidArgument, "mixed_cells", "cannot be reached: the endpoints belong to several cells",
     "pass the endpoints of one cell"},
    {v1::UNAVAILABLE, StatusCode::kUnavailable, "unavailable", "cannot be reached: no master answers", "see 'bramah status'"},
    {v1::JEOPARDY, StatusCode::kUnavailable, "unavailable", "cannot be reached: no master answers", "see 'bramah status'"},
    {v1::UNSUPPORTED, StatusCode::kUnimplemented, "unsupported", "needs a feature that not all replicas support yet",
     "upgrade all replicas, and remove or replace any that is lost"},
    // What operators ask for.
    {v1::MEMBERS_CHANGING, StatusCode::kAborted, "members_changing", "has to wait: another membership change is in progress",
     "see 'bramah members list', and retry when it has finished"},
    {v1::NUMBER_USED, StatusCode::kAlreadyExists, "number_used", "cannot join: a current or former member has that id",
     "start the new replica with a greater --id, on an empty directory"},
    {v1::ENDPOINT_TAKEN, StatusCode::kAlreadyExists, "endpoint_taken", "cannot use that endpoint: another member has it",
     "let it listen elsewhere, move the other member first, or replace that one with 'bramah members replace'"},
    {v1::LOOPBACK_ENDPOINT, StatusCode::kFailedPrecondition, "loopback_endpoint",
     "cannot use a loopback address, which members on other machines cannot reach",
     "use the machine's network address, and check what /etc/hosts says of its name"},
    {v1::TOO_MANY_MEMBERS, StatusCode::kResourceExhausted, "too_many_members", "cannot join: a cell has 9 members at most",
     "replace one"},
    {v1::QUORUM_AT_RISK, StatusCode::kFailedPrecondition, "quorum_at_risk", "cannot leave: no reachable majority would remain",
     "add a replica first, or start or remove any member that is down"},
    {v1::MEMBER_ANSWERS, StatusCode::kFailedPrecondition, "member_answers",
     "is not needed: the member that it would replace still responds", "see 'bramah members list'"},
};

const char* CauseOf(uint32_t reason) {
  switch (reason) {
    case v1::END_CLOSED: return "this program closed the session";
    case v1::END_NO_KEEPALIVE:
    case v1::END_ABANDONED: return "the cell was unreachable for too long, or this program was suspended";
    case v1::END_TAKEN_OVER: return "a later run of this program took over the session";
    case v1::END_UNACKNOWLEDGED: return "the program was too slow to acknowledge the cell's notifications";
    case v1::END_BY_OPERATOR: return "an operator ended the session";
    case v1::END_ROLLED_BACK: return "the cell has lost entries that the session has seen, as on older copies of its directories";
    default: return "the session has ended";
  }
}

}  // namespace

std::string WhyEnded(uint32_t reason) { return absl::StrCat(CauseOf(reason), "; open another"); }

absl::Status StatusWith(StatusCode code, std::string_view word, std::string_view cause, std::string_view remedy) {
  const Problem problem{std::string(cause), std::string(remedy)};
  const std::string line = problem.Line();
  absl::Status status(code, line);
  if (!word.empty()) status.SetPayload(kWord, absl::Cord(std::string(word)));
  if (Problem::FromLine(line) != problem) status.SetPayload(kCausePayload, absl::Cord(problem.cause));
  return status;
}

absl::Status StatusOf(v1::Code code, std::string_view name, v1::CommandKind kind) {
  if (code == v1::OK) return absl::OkStatus();
  if (code == v1::TOO_LARGE && kind == v1::READ_DIR) {
    return StatusWith(StatusCode::kResourceExhausted, "too_large",
                      absl::StrCat(std::string(name), " has more names than a replica of this release can send"),
                      "upgrade the replicas, or spread the names over several directories");
  }
  if (code == v1::LOCK_CONFLICT && (kind == v1::DELETE || kind == v1::BATCH)) {
    return StatusWith(StatusCode::kFailedPrecondition, "lock_conflict",
                      absl::StrCat(std::string(name), " is locked by another session"),
                      "wait until the lock is released, or set `force` to take it away");
  }
  for (const Meaning& known : kMeanings) {
    if (known.code != code) continue;
    return StatusWith(known.status, known.word, absl::StrCat(std::string(name), " ", known.cause), known.remedy);
  }
  const std::string cause = absl::StrCat(std::string(name), ": unexpected response ", v1::Code_Name(code));
  return StatusWith(StatusCode::kInternal, "internal", cause, "report it");
}

absl::Status MalformedSequencer(std::string_view text) {
  return StatusWith(StatusCode::kInvalidArgument, "bad_sequencer",
                    text.empty() ? "the sequencer is empty" : "the sequencer is malformed",
                    "pass the lock's sequencer unchanged, not its path or its fencing token");
}

Explanation Explain(const absl::Status& status) {
  const std::string message(status.message());
  const std::string cause(status.GetPayload(kCausePayload).value_or(absl::Cord()));
  const size_t known = message.starts_with(cause) ? cause.size() : 0;
  const Problem rest = Problem::FromLine(message.substr(known));
  return {std::string(status.GetPayload(kWord).value_or(absl::Cord())), message.substr(0, known) + rest.cause, rest.remedy};
}

}  // namespace bramah
