"""Implements holdfast's adapter protocol for a lock.

https://github.com/holdfast-io/holdfast/blob/main/docs/lock-reference.md describes the protocol.
"""

import functools
import os
import select
import sys
import threading
import time
import traceback
import types
from collections.abc import Callable, Iterator, Sequence
from typing import TYPE_CHECKING, Any, NamedTuple

if TYPE_CHECKING:
    import asyncio
    import concurrent.futures

Refusals = type[BaseException] | tuple[type[BaseException], ...]

_leases: dict[str, object] = {}
_holds: dict[str, "_Hold"] = {}  # by the name of their lease
_abandoned: list[object] = []  # leases and holds of an earlier lock; see _abandon
_tasks: dict[str, "asyncio.Task[Any] | None"] = {}  # that can be canceled, by the number of their call
_state = threading.Lock()
_output = threading.Lock()


class Node(NamedTuple):
    """The address of a Redis server."""

    host: str
    port: int

    @property
    def url(self) -> str:
        return f"redis://{self.host}:{self.port}"


def serve(lock_class: Callable[[str, float, list[Node]], object], refusals: Refusals = ()) -> None:
    """Answers calls until the input ends. Times are in seconds.

    lock_class(name, ttl, nodes) creates the lock of one client. Its methods may be async:

        acquire(timeout)     returns a lease, which can be any object; None, False or 0 means no.
                             A lock that tries only once can ignore the timeout
        release(lease)       False or 0 means no

    or, in place of those two:

        hold(timeout)        returns a context manager whose value is the lease; False means no

    and optionally:

        close()              stops its connections and threads
        acquire_read(timeout)
        extend(lease, ttl)   False or 0 means no
        fence(lease)         returns the fencing token
        remaining(lease)     returns the validity of a lease that was just granted or extended

    An exception listed in refusals, or in the class attribute of that name, means no. Any other
    makes the outcome unknown, except for a bug in the adapter itself, such as a misspelled name:
    that ends the run with an error.

    If the lock declares threads, its methods are called from several threads, or as tasks of one
    event loop if they are async. If it declares cancel, the task of a pending call may be canceled.
    """
    refusals = refusals or getattr(lock_class, "refusals", ())
    lock = None

    def handle(number: str, verb: str, *args: str) -> None:
        nonlocal lock
        try:
            if verb == "hello":
                answer = "ok protocol=1"
            elif verb == "open":
                nodes = [Node(host, int(port)) for host, port in (a.rsplit(":", 1) for a in args[2:])]
                _abandon()
                lock, answer = lock_class(args[0], int(args[1]) / 1000, nodes), "ok"
                _write("#stacks push")
            else:
                answer = _answer(lock, number, verb, args)
        except refusals as error:
            answer = f"no {type(error).__name__}: {error}"
        except Exception as error:  # the request may have been executed
            if _is_bug(error, lock_class):
                raise
            answer = f"unknown {type(error).__name__}: {error}"
        _tasks.pop(number, None)
        _write(f"{number} {' '.join(answer.split())}")

    for line in _calls():
        number, verb, *args = line.split()
        if number == "#stacks":
            from holdfast import _stacks

            _stacks.report_sends(_write)
        elif verb == "on":
            _thread(args[0]).submit(handle, number, *args[1:]).add_done_callback(_exit_on_error)
        elif verb == "cancel":
            _loop().call_soon_threadsafe(_cancel, args[0])
        else:
            handle(number, verb, *args)


def _abandon() -> None:
    """Forgets what a warm-up has left held. Were it collected, its cleanup would run inside a later call."""
    _abandoned.extend([*_leases.values(), *_holds.values()])
    _leases.clear()
    _holds.clear()


@functools.cache
def _thread(name: str) -> "concurrent.futures.Executor":
    import concurrent.futures

    return concurrent.futures.ThreadPoolExecutor(1, f"holdfast-{name}")


def _exit_on_error(call: "concurrent.futures.Future[None]") -> None:
    if error := call.exception():
        traceback.print_exception(error)
        sys.stderr.flush()
        os._exit(1)


def _cancel(number: str) -> None:
    if task := _tasks.get(number):
        task.cancel()


def _calls() -> Iterator[str]:
    """Yields the lines of standard input. It waits in select, which gevent and eventlet replace,
    so that a renewer that is a greenlet runs between calls."""
    pending = b""
    while select.select([0], [], []) and (chunk := os.read(0, 4096)):
        *lines, pending = (pending + chunk).split(b"\n")
        yield from (line.decode() for line in lines)


def lost(lease: object) -> None:
    """Notifies holdfast that the library has lost a lease. Safe to call from any thread."""
    for name, known in list(_leases.items()):
        if known is lease:
            _write(f"0 lost {name}")


def _answer(lock: Any, number: str, verb: str, args: Sequence[str]) -> str:
    asked = time.monotonic()

    def valid(lease: object) -> str:
        if not hasattr(lock, "remaining"):
            return ""
        return f" valid={max(0, int((time.monotonic() - asked + _awaited(lock.remaining(lease))) * 1000))}"

    def granted(lease: object, hold: _Hold | None = None) -> str:
        with _state:
            name = str(len(_leases) + 1)
            _leases[name] = lease
        if hold:
            _holds[name] = hold
            if hold.aborted:
                hold.aborted.add_done_callback(lambda _: _write(f"0 lost {name}"))
        fence = f" fence={_awaited(lock.fence(lease))}" if hasattr(lock, "fence") else ""
        return f"ok lease={name}{fence}{valid(lease)}"

    method = getattr(lock, verb.replace("-", "_"), None)
    if method is None and verb == "acquire" and hasattr(lock, "hold"):
        hold = _enter(_awaited(lock.hold(int(args[0]) / 1000), number), number)
        if hold.value is False:
            hold.leave()
            return "no"
        return granted(hold.value, hold)
    if verb == "release" and args[0] in _holds:
        return "ok" if _holds.pop(args[0]).leave() else "no"
    if method is None:
        return "no" if verb == "release" and hasattr(lock, "hold") else "unsupported"
    if verb in ("acquire", "acquire-read"):
        lease = _awaited(method(int(args[0]) / 1000), number)
        return "no" if lease is None or lease == 0 else granted(lease)
    if verb == "extend":
        lease = _leases[args[0]]
        return "no" if _awaited(method(lease, int(args[1]) / 1000), number) == 0 else "ok" + valid(lease)
    if verb == "release":
        return "no" if _awaited(method(_leases[args[0]]), number) == 0 else "ok"
    if verb == "close":
        _awaited(method())
        return "ok"
    return "unsupported"


class _Hold(NamedTuple):
    """A context manager that has been entered."""

    value: object
    leave: Callable[[], bool]
    """Exits it, and returns False if the library has done that already."""
    aborted: "concurrent.futures.Future[None] | None" = None
    """Done when the library cancels the block, as some do if they lose the lock."""


def _enter(manager: Any, number: str) -> _Hold:
    if hasattr(manager, "__aenter__"):
        return _enter_async(manager, number)

    def leave() -> bool:
        manager.__exit__(None, None, None)
        return True

    return _Hold(manager.__enter__(), leave)


def _enter_async(manager: Any, number: str) -> _Hold:
    import asyncio
    import concurrent.futures

    entered: concurrent.futures.Future[object] = concurrent.futures.Future()
    aborted: concurrent.futures.Future[None] = concurrent.futures.Future()
    released = asyncio.Event()

    async def hold() -> None:  # one task, because the manager may depend on the task that entered it
        _tasks[number] = asyncio.current_task()
        async with manager as value:
            del _tasks[number]  # a cancellation that comes now is too late
            entered.set_result(value)
            try:
                await released.wait()
            except asyncio.CancelledError:
                aborted.set_result(None)
                raise

    def leave() -> bool:
        if aborted.done():
            return False
        _loop().call_soon_threadsafe(released.set)
        holding.result()
        return True

    holding = asyncio.run_coroutine_threadsafe(hold(), _loop())
    either: list[concurrent.futures.Future[Any]] = [entered, holding]
    concurrent.futures.wait(either, return_when=concurrent.futures.FIRST_COMPLETED)
    if not entered.done():
        holding.result()  # raises what kept it from entering
    return _Hold(entered.result(), leave, aborted)


def _awaited(result: Any, number: str | None = None) -> Any:
    """Runs result if it is a coroutine. With the number of a call, canceling that call cancels it."""
    if not isinstance(result, types.CoroutineType):
        return result
    import asyncio  # slow to import, and most locks do not need it

    async def run() -> Any:
        if number:
            _tasks[number] = asyncio.current_task()
        return await result

    return asyncio.run_coroutine_threadsafe(run(), _loop()).result()


def _loop() -> "asyncio.AbstractEventLoop":
    """Returns an event loop that keeps running between calls, for renewal tasks."""
    with _state:
        return _start_loop()


@functools.cache
def _start_loop() -> "asyncio.AbstractEventLoop":
    import asyncio

    loop = asyncio.new_event_loop()
    threading.Thread(target=loop.run_forever, daemon=True).start()
    return loop


def _is_bug(error: Exception, lock_class: object) -> bool:
    where = traceback.extract_tb(error.__traceback__)[-1].filename
    own = [getattr(sys.modules.get(name), "__file__", None) for name in (__name__, "__main__", lock_class.__module__)]
    return isinstance(error, (NameError, ImportError, SyntaxError)) or (
        where in own and isinstance(error, (AttributeError, TypeError, LookupError))
    )


def _write(line: str) -> None:
    with _output:
        sys.stdout.write(line + "\n")
        sys.stdout.flush()
