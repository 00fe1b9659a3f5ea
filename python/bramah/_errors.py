"""The exceptions, and which of them a failed call raises."""
from bramah._native import Code, Handle, lib


class Error(Exception):
    """The base of all exceptions.

    `code` is a word such as "not_found", which stays the same across releases and equals the command line's. `cause` says what
    happened, and `remedy` what to do.
    """

    def __init__(self, code: str, cause: str, remedy: str) -> None:
        Exception.__init__(self, code, cause, remedy)  # A subclass of OSError would take these for an errno and a file name.
        self.code, self.cause, self.remedy = code, cause, remedy

    def __str__(self) -> str:
        return f"{self.cause}; {self.remedy}" if self.remedy else self.cause


class WrongType(Error, TypeError):
    """An argument has the wrong type, or an object is used in a way that its class does not support."""


class InvalidArgument(Error, ValueError):
    """An argument is malformed or out of range."""


class NotFound(Error):
    """The node or its directory does not exist."""


class AlreadyExists(Error):
    """The node exists already."""


class Conflict(Error):
    """The file has another generation than expected, a condition of a batch is false, or a node to remove is locked."""


class PermissionDenied(Error):
    """An ACL forbids the call, or the certificate was rejected."""


class LockTimeout(Error, TimeoutError):
    """The lock was not granted in time. The session neither holds it nor waits for it."""


class LockLost(Error):
    """The lock was released or lost, or may be lost soon. Treat the work under it as interrupted."""


class SessionEnded(Error):
    """The session was closed, has expired, or belongs to the parent of this process."""


class Unavailable(Error):
    """The cell did not respond in time."""


class OutcomeUnknown(Error):
    """A change got no response. It may have taken effect, or may do so later."""


_BY_WORD: dict[str, type[Error]] = {
    **dict.fromkeys(["generation_mismatch", "guard_failed"], Conflict),
    **dict.fromkeys(["lock_timeout", "lock_conflict", "lock_delayed"], LockTimeout),
    **dict.fromkeys(["lock_lost", "sequencer_invalid"], LockLost),
    **dict.fromkeys(["session_expired", "no_session", "inherited"], SessionEnded),
}
_BY_CODE: dict[int, type[Error]] = {
    Code.INVALID_ARGUMENT: InvalidArgument, Code.NOT_FOUND: NotFound, Code.ALREADY_EXISTS: AlreadyExists,
    Code.PERMISSION_DENIED: PermissionDenied, Code.DEADLINE_EXCEEDED: Unavailable, Code.UNAVAILABLE: Unavailable,
}


def error_of(call: Handle, code: int) -> Error:
    """Returns the exception for a call that has failed with `code`."""
    parts = (lib.bramah_call_word, lib.bramah_call_cause, lib.bramah_call_remedy)
    word, cause, remedy = (part(call).decode(errors="replace") for part in parts)
    kind: type[Error] = _BY_WORD[word] if word in _BY_WORD else _BY_CODE.get(code, Error)
    if word == "lock_conflict" and code == Code.FAILED_PRECONDITION:  # It is a removal's, which has not waited.
        kind = Conflict
    if lib.bramah_call_outcome_unknown(call):
        kind = OutcomeUnknown
    return kind(word or (Code(code).name.lower() if code in _BY_CODE else "failed"), cause, remedy)
