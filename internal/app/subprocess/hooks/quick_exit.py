"""Ends a copy of a Python program without freeing its modules, where that cannot lose anything.

Freeing them takes several times as long as a run. Only finalizers make it visible, so the copy
exits at once if every object that has one is known to need none. In any doubt it exits as usual.
"""

from __future__ import annotations

import _thread
import atexit
import gc
import io
import opcode
import os
import sys
import threading
import warnings
import weakref
from types import FrameType, GeneratorType, ModuleType
from typing import Any

# The finalizers of these classes only close a socket, which the kernel does too.
_CLOSERS = {
    "socket.socket",
    "redis.client.Redis",
    "redis.connection.Connection",
    "redis.connection.ConnectionPool",
    "redis.connection.PythonParser",
    "redis.connection.HiredisParser",
    "redis._parsers.resp2._RESP2Parser",
    "redis._parsers.resp3._RESP3Parser",
    "redis._parsers.hiredis._HiredisParser",
    "pymysql.connections.Connection",
}
_FILES = (io.FileIO, io.BufferedReader, io.BufferedWriter, io.BufferedRandom, io.TextIOWrapper)
# The callbacks of weak references in these modules only remove an entry from a table.
_BOOKKEEPERS = {"weakref", "_weakrefset", "logging", "threading", "importlib._bootstrap", "_frozen_importlib"}
# Native code can have finalizers that Python does not show. In the standard library, these do.
_NATIVE_WRITERS = ("_ctypes", "_sqlite3", "_dbm", "_gdbm", "_tkinter")


def _is_copy() -> bool:
    """A copy has the process ID of its original, as far as getpid shows."""
    return int(os.readlink("/proc/self")) != os.getpid()


def _has_native_finalizers() -> bool:
    files = (vars(m).get("__file__") or "" for m in list(sys.modules.values()) if type(m) is ModuleType)
    foreign = any(f.endswith(".so") and "/lib-dynload/" not in f and "/hiredis/" not in f for f in files)
    return foreign or any(name in sys.modules for name in _NATIVE_WRITERS)


def _warns_of_open_resources() -> bool:
    for action, message, category, module, line in warnings.filters:
        if issubclass(ResourceWarning, category) and (action != "ignore" or not (message or module or line)):
            return action != "ignore"
    return True


def _needs_finalizer(value: Any, standard_streams: list[Any]) -> bool:
    kind = type(value)
    if kind in _FILES:
        return value not in standard_streams and not value.closed and value.writable()
    if kind is GeneratorType:
        return value.gi_running or bool(getattr(value, "gi_suspended", value.gi_frame is not None))
    if kind in weakref.ProxyTypes:  # its only referent is its callback
        return not all(map(_only_forgets, gc.get_referents(value)))
    if issubclass(kind, weakref.ref):
        return hasattr(kind, "__del__") or value.__callback__ is not None and not _only_forgets(value.__callback__)
    return kind not in (io.BytesIO, io.StringIO, _QuickExit) and f"{kind.__module__}.{kind.__qualname__}" not in _CLOSERS


def _only_forgets(callback: Any) -> bool:
    if type(callback) is type(_thread.get_ident):  # of abc's caches and thread-local data
        return callback.__name__ in ("_destroy", "_localdummy_destroyed", "clear_locals")
    # Those of weakref.finalize have run with the atexit handlers, or never will.
    return type(callback) is weakref.finalize or type(callback) is type(_is_copy) and callback.__module__ in _BOOKKEEPERS


def _can_skip_finalizers() -> bool:
    if sys.stdout is not sys.__stdout__ or sys.stderr is not sys.__stderr__ or _warns_of_open_resources() or _has_native_finalizers():
        return False
    objects = gc.get_objects()
    if id(vars(sys)) not in map(id, objects):  # the program has hidden objects with gc.freeze
        return False
    streams: list[Any] = [sys.stdout, sys.stderr]
    streams += [stream.buffer for stream in streams]
    streams += [getattr(stream, "raw", None) for stream in streams]
    references: tuple[type, ...] = (weakref.ref, *weakref.ProxyTypes)
    kinds = {k for k in set(map(type, objects)) if issubclass(k, references) or any("__del__" in vars(base) for base in k.__mro__)}
    finalizable = [value for value in objects if type(value) in kinds]
    return not any(_needs_finalizer(value, streams) for value in finalizable)


class _QuickExit:
    """Acts when atexit drops it, which is after all threads and all handlers."""

    def __init__(self, main: FrameType) -> None:
        self.main = main

    def status(self) -> int | None:
        """Returns the exit status if it is known. That of sys.exit is not."""
        if opcode.opname[self.main.f_code.co_code[self.main.f_lasti]].startswith("RETURN"):
            return 0
        traceback = getattr(sys, "last_traceback", None)
        raised = traceback and traceback.tb_frame is self.main and isinstance(sys.last_value, Exception)
        return 1 if raised and sys.excepthook is sys.__excepthook__ else None

    def __del__(self) -> None:
        try:
            status = self.status()
            if status is not None and _is_copy() and _can_skip_finalizers():
                sys.stdout.flush()
                sys.stderr.flush()
                os._exit(status)
        except Exception:  # an object that cannot be examined is a doubt too
            return


def install() -> None:
    """Runs in fresh starts too, so that their heap is that of a copy."""
    main = sys._current_frames()[threading.main_thread().ident or 0]
    while main.f_back:
        main = main.f_back
    is_program = (main.f_globals.get("__name__"), main.f_code.co_name) in (("__main__", "<module>"), ("runpy", "_run_module_as_main"))
    if is_program and "python" in os.path.basename(os.readlink("/proc/self/exe")):  # a host has an exit of its own
        atexit.register(id, _QuickExit(main))


install()
