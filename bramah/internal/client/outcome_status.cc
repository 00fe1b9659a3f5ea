#include "bramah/internal/client/outcome_status.h"

#include <optional>

#include "absl/strings/cord.h"
#include "absl/strings/str_cat.h"
#include "bramah/explanation.h"

namespace bramah {
namespace {

using absl::StatusCode;

constexpr char kWord[] = "bramah";  // the payload of a status that has one
constexpr std::string_view kBetween = "; ";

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
    {v1::EXISTS, StatusCode::kAlreadyExists, "exists", "exists already", "remove it, or write it without creating it"},
    {v1::NOT_EMPTY, StatusCode::kFailedPrecondition, "not_empty", "is a directory with children", "remove its children first"},
    {v1::NOT_A_DIRECTORY, StatusCode::kFailedPrecondition, "not_a_directory", "is or is below a file", "name a directory"},
    {v1::IS_A_DIRECTORY, StatusCode::kFailedPrecondition, "is_a_directory", "is a directory", "name a file, or list it"},
    {v1::BAD_NAME, StatusCode::kInvalidArgument, "bad_path", "is no valid name", "write /ls/<cell>/name/name"},
    {v1::TOO_DEEP, StatusCode::kInvalidArgument, "too_deep", "has more than 64 levels", "write a shorter path"},
    {v1::TOO_LARGE, StatusCode::kInvalidArgument, "too_large", "would exceed 256 KiB", "store less, or a reference to it"},
    {v1::GENERATION_MISMATCH, StatusCode::kAborted, "generation_mismatch", "has changed since",
     "read it again, then repeat with the new generation"},
    {v1::LOCK_CONFLICT, StatusCode::kDeadlineExceeded, "lock_conflict", "is locked by another session", "wait longer"},
    {v1::LOCK_DELAYED, StatusCode::kDeadlineExceeded, "lock_delayed", "was locked by a session that was lost a moment ago",
     "try again when its lock-delay is over, or wait longer"},
    {v1::LOCK_NOT_HELD, StatusCode::kFailedPrecondition, "lock_lost", "is not locked by this process any more",
     "treat what it did under the lock as interrupted"},
    {v1::LIMIT_REACHED, StatusCode::kResourceExhausted, "limit_reached", "has too many calls of this session under way",
     "wait for some of them"},
    {v1::TOO_MANY_SESSIONS, StatusCode::kResourceExhausted, "too_many_sessions", "has as many sessions as it may",
     "end some of them"},
    {v1::TOO_MANY_HANDLES, StatusCode::kResourceExhausted, "too_many_handles", "would need more handles than a session may have",
     "close some"},
    {v1::TOO_MANY_CHILDREN, StatusCode::kResourceExhausted, "too_many_children", "would be one too many in its directory",
     "use another one"},
    {v1::CELL_FULL, StatusCode::kResourceExhausted, "cell_full", "does not fit: the cell holds as many bytes as it may",
     "remove what is not needed"},
    {v1::OUT_OF_BOUNDS, StatusCode::kOutOfRange, "out_of_bounds", "would leave its bounds", "add less, or widen the bounds"},
    {v1::GUARD_FAILED, StatusCode::kAborted, "guard_failed", "is not as the guard says", "read it again and retry"},
    {v1::PARTS_OVERLAP, StatusCode::kInvalidArgument, "parts_overlap", "is changed twice", "change it once"},
    {v1::TOO_MANY_PARTS, StatusCode::kInvalidArgument, "too_many_parts", "has too many guards or changes",
     "use at most 64 of each"},
    {v1::TOO_MANY_PERMITS, StatusCode::kInvalidArgument, "too_many_permits", "may not have so many permits",
     "ask for at most 1024"},
    {v1::NOT_A_NUMBER, StatusCode::kFailedPrecondition, "not_a_number", "does not contain a decimal number of 64 bits",
     "put one there first"},
    {v1::ROOT_IS_PERMANENT, StatusCode::kInvalidArgument, "root_is_permanent", "is the root", "name something below it"},
    {v1::SEQUENCER_INVALID, StatusCode::kFailedPrecondition, "sequencer_invalid", "is not held as the sequencer says",
     "refuse the request: its sender held the lock once, or in another mode"},
    {v1::BAD_SEQUENCER, StatusCode::kInvalidArgument, "bad_sequencer", "is named by a sequencer that this cell never gave out",
     "refuse the request, or ask the cell that it comes from"},
    {v1::PERMISSION_DENIED, StatusCode::kPermissionDenied, "permission_denied", "does not permit that to this principal",
     "see 'bramah acl' for the names of its ACLs, or use another principal"},
    {v1::TAKEOVER_REFUSED, StatusCode::kPermissionDenied, "takeover_refused", "has another principal's session by that token",
     "take over only what this principal had"},
    {v1::NOT_WRITABLE, StatusCode::kFailedPrecondition, "not_writable", "was opened for reading only", "open it with `write`"},
    {v1::BAD_HANDLE, StatusCode::kFailedPrecondition, "closed", "was closed already", "open it again"},
    {v1::POISONED, StatusCode::kFailedPrecondition, "poisoned", "was poisoned by this program", "open it again"},
    {v1::BUSY, StatusCode::kFailedPrecondition, "busy", "is busy with an earlier call of this kind", "wait for that one"},
    {v1::STALE_HANDLE, StatusCode::kAborted, "removed", "was removed meanwhile", "start again"},
    {v1::CANCELLED, StatusCode::kAborted, "cancelled", "was given up", "start again"},
    {v1::TIMED_OUT, StatusCode::kDeadlineExceeded, "timed_out", "was not answered in time; the outcome is unknown",
     "look at the state, then repeat or allow more time"},
    {v1::SESSION_EXPIRED, StatusCode::kFailedPrecondition, "session_expired", "was not reached before the session ended",
     "start again"},
    {v1::SESSION_CLOSING, StatusCode::kFailedPrecondition, "session_expired", "was not reached before the session ended",
     "start again"},
    {v1::NO_SESSION, StatusCode::kFailedPrecondition, "no_session",
     "cannot be reached without a session, and this one was closed", "open another"},
    {v1::MIXED_CELLS, StatusCode::kInvalidArgument, "mixed_cells", "is looked for at endpoints of several cells",
     "pass the endpoints of one cell"},
    {v1::UNAVAILABLE, StatusCode::kUnavailable, "unavailable", "cannot be reached: no master answers", "see 'bramah status'"},
    {v1::JEOPARDY, StatusCode::kUnavailable, "unavailable", "cannot be reached: no master answers", "see 'bramah status'"},
    {v1::UNSUPPORTED, StatusCode::kUnimplemented, "unsupported", "is of a cell that has not been updated everywhere",
     "upgrade all replicas, and remove or replace any that is lost"},
    // What operators ask for.
    {v1::MEMBERS_CHANGING, StatusCode::kAborted, "members_changing", "has to wait: another change of the members is under way",
     "see 'bramah members list', and ask again when it is done"},
    {v1::NUMBER_USED, StatusCode::kAlreadyExists, "number_used", "cannot join: a member has that number, or had it",
     "start the new replica with a greater --id, on an empty directory"},
    {v1::ENDPOINT_TAKEN, StatusCode::kAlreadyExists, "endpoint_taken", "cannot use that endpoint: another member has it",
     "let it listen elsewhere, move the other member first, or replace that one with 'bramah members replace'"},
    {v1::TOO_MANY_MEMBERS, StatusCode::kResourceExhausted, "too_many_members", "cannot join: a cell has 9 members at most",
     "replace one"},
    {v1::QUORUM_AT_RISK, StatusCode::kFailedPrecondition, "quorum_at_risk", "cannot leave: no reachable majority would remain",
     "start the other members, remove one that is lost, or add a replica first"},
    {v1::MEMBER_ANSWERS, StatusCode::kFailedPrecondition, "member_answers",
     "is not needed: the member that it would replace answers", "see 'bramah members list'"},
};

const char* CauseOf(uint32_t reason) {
  switch (reason) {
    case v1::END_CLOSED: return "this program closed the session";
    case v1::END_NO_KEEPALIVE:
    case v1::END_ABANDONED: return "the cell was not reached for too long";
    case v1::END_TAKEN_OVER: return "a later life of this program took the session over";
    case v1::END_UNACKNOWLEDGED: return "the program was too slow to take what the cell had to tell";
    case v1::END_BY_OPERATOR: return "an operator ended the session";
    default: return "the session has ended";
  }
}

}  // namespace

std::string WhyEnded(uint32_t reason) { return absl::StrCat(CauseOf(reason), "; open another"); }

absl::Status StatusWith(StatusCode code, std::string_view word, std::string_view cause, std::string_view remedy) {
  absl::Status status(code, absl::StrCat(std::string(cause), std::string(kBetween), std::string(remedy)));
  status.SetPayload(kWord, absl::Cord(std::string(word)));
  return status;
}

absl::Status StatusOf(v1::Code code, std::string_view name, v1::CommandKind kind) {
  if (code == v1::OK) return absl::OkStatus();
  if (code == v1::TOO_LARGE && kind == v1::READ_DIR) {
    return StatusWith(StatusCode::kResourceExhausted, "too_large",
                      absl::StrCat(std::string(name), " has more names than a replica of this release can send"),
                      "upgrade the replicas, or spread the names over several directories");
  }
  for (const Meaning& known : kMeanings) {
    if (known.code != code) continue;
    return StatusWith(known.status, known.word, absl::StrCat(std::string(name), " ", known.cause), known.remedy);
  }
  const std::string cause = absl::StrCat(std::string(name), ": unexpected answer ", v1::Code_Name(code));
  return StatusWith(StatusCode::kInternal, "internal", cause, "report it");
}

Explanation Explain(const absl::Status& status) {
  const std::string message(status.message());
  const size_t end = message.rfind(kBetween);
  const auto word = status.GetPayload(kWord);
  return {word.has_value() ? std::string(*word) : "", message.substr(0, end),
          end == std::string::npos ? "" : message.substr(end + kBetween.size())};
}

}  // namespace bramah
