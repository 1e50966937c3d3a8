"""Spares the copies of a Python program work whose absence cannot show.

A collection, and freeing all modules at the exit, write to every page of a copy and take several
times as long as a run. Only finalizers make either visible, so both are skipped if every object
that has one is known to need none. In any doubt the program runs and exits as usual.
"""

from __future__ import annotations

import _thread
import atexit
import gc
import io
import opcode
import os
import re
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
    "redis.asyncio.client.Redis",
    "redis.asyncio.connection.Connection",
    "redis._parsers.resp2._AsyncRESP2Parser",
    "redis._parsers.resp3._AsyncRESP3Parser",
    "pymysql.connections.Connection",
    "psycopg.Connection",
    "psycopg.AsyncConnection",
    "asyncio.unix_events._UnixSelectorEventLoop",
    "asyncio.selector_events._SelectorSocketTransport",
    "asyncio.streams.StreamReaderProtocol",
    "asyncio.streams.StreamWriter",
}
# Closing a generator runs code only if it has a try or with statement, which compile to these.
_HANDLERS = {opcode.opmap.get(name) for name in ("PUSH_EXC_INFO", "SETUP_FINALLY", "SETUP_EXCEPT", "SETUP_WITH")}
_FILES = (io.FileIO, io.BufferedReader, io.BufferedWriter, io.BufferedRandom, io.TextIOWrapper)
# The callbacks of weak references in these modules only remove an entry from a table.
_BOOKKEEPERS = {"weakref", "_weakrefset", "logging", "threading", "importlib._bootstrap", "_frozen_importlib"}
# Native code can have finalizers that Python does not show. In the standard library, these do.
_NATIVE_WRITERS = ("_dbm", "_gdbm", "_tkinter")
# Those of these packages at most end a connection, which discards no committed data.
_NATIVE_CLOSERS = re.compile(r"/(hiredis|psycopg2|psycopg_binary|psycopg_c|asyncpg|markupsafe|charset_normalizer|yaml|pydantic_core)/")


def _is_copy() -> bool:
    """A copy has the process ID of its original, as far as getpid shows."""
    return int(os.readlink("/proc/self")) != os.getpid()


def _native_modules() -> list[str]:
    """Returns the files of those outside the standard library."""
    files = (vars(m).get("__file__") or "" for m in list(sys.modules.values()) if type(m) is ModuleType)
    return [f for f in files if f.endswith(".so") and "/lib-dynload/" not in f]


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
        suspended = getattr(value, "gi_suspended", value.gi_frame is not None)
        return bool(value.gi_running or suspended and (value.gi_yieldfrom or _HANDLERS.intersection(value.gi_code.co_code[::2])))
    if kind in weakref.ProxyTypes:  # its only referent is its callback
        return not all(map(_only_forgets, gc.get_referents(value)))
    if issubclass(kind, weakref.ref):
        return hasattr(kind, "__del__") or value.__callback__ is not None and not _only_forgets(value.__callback__)
    return kind not in (io.BytesIO, io.StringIO, _QuickExit) and f"{kind.__module__}.{kind.__qualname__}" not in _CLOSERS


def _is_generator(value: Any) -> bool:
    """Those of Cython have a type of their own."""
    return type(value) is GeneratorType or type(value).__name__ == "generator" and type(value).__module__.startswith("_cython")


def _only_forgets(callback: Any) -> bool:
    if type(callback) is type(_thread.get_ident):  # of abc's caches and thread-local data
        return callback.__name__ in ("_destroy", "_localdummy_destroyed", "clear_locals")
    # Those of weakref.finalize have run with the atexit handlers, or never will.
    return type(callback) is weakref.finalize or type(callback) is type(_is_copy) and callback.__module__ in _BOOKKEEPERS


def _finalizable() -> list[Any]:
    """Returns the objects that have a finalizer, except for frozen ones."""
    objects = gc.get_objects()
    references: tuple[type, ...] = (weakref.ref, *weakref.ProxyTypes)
    kinds = {k for k in set(map(type, objects)) if issubclass(k, references) or any("__del__" in vars(base) for base in k.__mro__)}
    return [value for value in objects if type(value) in kinds]


def _any_needs_finalizer(values: list[Any]) -> bool:
    streams: list[Any] = [sys.stdout, sys.stderr]
    streams += [stream.buffer for stream in streams]
    streams += [getattr(stream, "raw", None) for stream in streams]
    return any(_needs_finalizer(value, streams) for value in values)


def _has_usual_streams() -> bool:
    return sys.stdout is sys.__stdout__ and sys.stderr is sys.__stderr__ and sys.stdout is not None and sys.stderr is not None


class _QuickExit:
    """Acts when atexit drops it, which is after all threads and all handlers."""

    def __init__(self, main: FrameType) -> None:
        self.main = main
        # Frozen generators may yet be suspended in a try statement.
        self.generators: list[weakref.ref[Any]] = []
        if _has_usual_streams():
            self.freeze()
        # This is hidden if the program calls gc.freeze itself.
        self.sentinel: list[None] = []

    def freeze(self) -> None:
        """Hides what exists before the copy from the collector, if none of it needs a finalizer."""
        values = _finalizable()
        if not _any_needs_finalizer([v for v in values if not _is_generator(v)]):
            self.generators = [weakref.ref(v) for v in values if _is_generator(v)]
            gc.freeze()

    def can_skip_finalizers(self) -> bool:
        if not _is_copy() or not _has_usual_streams() or _warns_of_open_resources():
            return False
        if any(name in sys.modules for name in _NATIVE_WRITERS) or not all(map(_NATIVE_CLOSERS.search, _native_modules())):
            return False
        generators = [g for g in (reference() for reference in self.generators) if g is not None]
        return not _any_needs_finalizer(_finalizable() + generators)

    def status(self) -> int | None:
        """Returns the exit status if it is known. That of sys.exit is not."""
        if opcode.opname[self.main.f_code.co_code[self.main.f_lasti]].startswith("RETURN"):
            return 0
        traceback = getattr(sys, "last_traceback", None)
        raised = traceback and traceback.tb_frame is self.main and isinstance(sys.last_value, Exception)
        return 1 if raised and sys.excepthook is sys.__excepthook__ else None

    def __del__(self) -> None:
        if id(self.sentinel) not in map(id, gc.get_objects()):
            return
        try:
            skip = self.can_skip_finalizers()
        except Exception:  # an object that cannot be examined is a doubt too
            skip = False
        if not skip:
            gc.unfreeze()
            return
        status = self.status()
        if status is None or "_sqlite3" in sys.modules:  # closing a database changes its files
            return
        sys.stdout.flush()
        sys.stderr.flush()
        if "ctypes" in sys.modules:  # C code may have streams and exit handlers
            sys.modules["ctypes"].PyDLL(None).exit(status)
        elif "_ctypes" not in sys.modules:
            os._exit(status)


def install() -> None:
    main = sys._current_frames()[threading.main_thread().ident or 0]
    while main.f_back:
        main = main.f_back
    is_program = (main.f_globals.get("__name__"), main.f_code.co_name) in (("__main__", "<module>"), ("runpy", "_run_module_as_main"))
    if is_program and not gc.get_freeze_count() and "python" in os.path.basename(os.readlink("/proc/self/exe")):  # a host has an exit of its own
        atexit.register(id, _QuickExit(main))
        if os.environ["HOLDFAST_ORIGINAL"] == "2":  # only the allocations were wanted
            gc.unfreeze()


install()
