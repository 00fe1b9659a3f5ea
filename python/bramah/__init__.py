"""Locks with fencing tokens, leader election and small reliable files, in a cell of the lock service Bramah.

    with bramah.Session() as session, session.lock("/ls/local/report") as lock:
        session.write("/ls/local/report-state", b"done", if_held=lock)

This module blocks; bramah.aio has the same classes for asyncio, and bramah.testing starts a cell for tests. Paths have the form
/ls/<cell>/name/name, durations are seconds, and contents are bytes. Every failure is a bramah.Error.
"""
from bramah import aio
from bramah._batch import Batch
from bramah._blocking import Keeper, Lock, Member, Session, Subscription
from bramah._errors import (AlreadyExists, Conflict, Error, InvalidArgument, LockLost, LockTimeout, NotFound, OutcomeUnknown,
                            PermissionDenied, SessionEnded, Unavailable, WrongType)
from bramah._values import (BatchResult, Change, DirectoryChanges, Entry, File, Leader, LockInfo, LockParty, Stat, State, Status,
                            TreeAclResult)

__all__ = [
    "AlreadyExists", "Batch", "BatchResult", "Change", "Conflict", "DirectoryChanges", "Entry", "Error", "File",
    "InvalidArgument", "Keeper", "Leader", "Lock", "LockInfo", "LockLost", "LockParty", "LockTimeout", "Member", "NotFound",
    "OutcomeUnknown", "PermissionDenied", "Session", "SessionEnded", "Stat", "State", "Status", "Subscription", "TreeAclResult",
    "Unavailable", "WrongType", "aio",
]

__version__ = "0.8"

# Tracebacks and help() show the public names.
for _name in __all__[:-1]:
    globals()[_name].__module__ = __name__
