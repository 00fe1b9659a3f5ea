"""Finds the work that the asyncio block of a lock has started: its tasks, and its calls in threads or processes.

An event loop gets a task factory and a wrapper of run_in_executor for that. Both pass everything on to what the loop had before.
"""
import asyncio
import contextvars
import weakref
from collections.abc import Callable
from typing import Any


class Scope:
    """The work of one block. Work in a block inside it, or in a task that it has created, counts too."""

    def __init__(self) -> None:
        self.loop = asyncio.get_running_loop()
        self.is_open = True  # The block runs.
        self.is_interrupted = False  # The block was told to stop.
        self.inner_is_interrupted = False  # A block inside this one was told to stop.
        self.outer = tuple(scope for scope in _scopes_here() if scope.is_open)
        self._tasks: weakref.WeakSet[asyncio.Task[Any]] = weakref.WeakSet()
        self._calls: set[asyncio.Future[Any]] = set()
        self._has_cancelled_call = False
        _observe(self.loop)
        _enclosing.set((*_scopes_here(), self))

    def close(self) -> None:
        self.is_open = False
        _enclosing.set(tuple(scope for scope in _enclosing.get() if scope is not self))

    def unfinished_tasks(self) -> list[asyncio.Task[Any]]:
        return [task for task in self._tasks if not task.done()]

    def stopping_tasks(self) -> list[asyncio.Task[Any]]:
        """Returns those that were cancelled, and still clean up."""
        return [task for task in self.unfinished_tasks() if task.cancelling() and task is not asyncio.current_task()]

    def may_run_in_executor(self) -> bool:
        """A cancellation does not stop a thread, and nothing tells when that thread ends."""
        return self._has_cancelled_call or any(call.cancelled() or not call.done() for call in self._calls)

    def _forget_call(self, call: asyncio.Future[Any]) -> None:
        self._has_cancelled_call |= call.cancelled()
        self._calls.discard(call)


# The blocks in which the running code is. A task inherits those of the code that creates it.
_enclosing: contextvars.ContextVar[tuple[Scope, ...]] = contextvars.ContextVar("enclosing", default=())


def _scopes_here() -> list[Scope]:
    """The tasks of an interrupted block belong to it even after its end. A thread may run another loop in the same context."""
    return [scope for scope in _enclosing.get() if (scope.is_open or scope.is_interrupted) and
            scope.loop is asyncio._get_running_loop()]


class _TaskFactory:
    def __init__(self, former: Callable[..., Any] | None) -> None:
        self._former = former

    def __call__(self, loop: asyncio.AbstractEventLoop, coroutine: Any, /, **options: Any) -> Any:
        task = self._former(loop, coroutine, **options) if self._former else asyncio.Task(coroutine, loop=loop, **options)
        for scope in _scopes_here():
            scope._tasks.add(task)
        return task


class _RunInExecutor:
    def __init__(self, former: Callable[..., asyncio.Future[Any]]) -> None:
        self._former = former

    def __call__(self, *arguments: Any, **options: Any) -> asyncio.Future[Any]:
        call = self._former(*arguments, **options)
        for scope in _scopes_here():
            scope._calls.add(call)
            call.add_done_callback(scope._forget_call)
        return call


def _observe(loop: asyncio.AbstractEventLoop) -> None:
    if not isinstance(loop.get_task_factory(), _TaskFactory):
        loop.set_task_factory(_TaskFactory(loop.get_task_factory()))
    if not isinstance(loop.run_in_executor, _RunInExecutor):
        setattr(loop, "run_in_executor", _RunInExecutor(loop.run_in_executor))
