"""Finds the line of the user's code that makes a request. The preload library calls this."""

from __future__ import annotations

import os
import sys
import threading
import weakref
from types import FrameType
from typing import Any

_START = os.getcwd()
_STANDARD = os.path.dirname(os.__file__)
# The callers of these only started an event loop (asyncio, Twisted), or were interrupted by a finalizer.
_DISPATCHERS = ("_run_once", "mainLoop", "__del__")
# Only these get preload.py, because its allocations would change the order in which Celery starts.
_SERVERS = ("gunicorn", "uwsgi", "uvicorn", "daphne", "waitress", "granian", "hypercorn")
# These packages only send what their callers ask for.
_CLIENTS = (
    *("redis.", "aioredis.", "valkey.", "django_redis.", "psycopg", "asyncpg.", "pymysql.", "MySQLdb.", "mysql."),
    *("sqlalchemy.", "django.db.", "django.utils.", "django.core.cache.", "peewee.", "gevent."),
    *("urllib3.", "requests.", "httpx.", "httpcore.", "aiohttp.", "anyio."),
)
_IS_FOR_REPORT = "HOLDFAST_LOCATE" in os.environ
_shown: dict[str, str] = {}
_installed: dict[str, bool] = {}
_origins: weakref.WeakKeyDictionary[Any, str] = weakref.WeakKeyDictionary()


def _has_packages(directory: str) -> bool:
    if directory not in _installed:
        try:
            names = [] if directory == _START else os.listdir(directory)
        except OSError:
            names = []
        _installed[directory] = any(name.endswith(".dist-info") for name in names)
    return _installed[directory]


def _show(filename: str) -> str:
    """Returns the name of a file of the user's, or "" for that of a library."""
    if filename not in _shown:
        path = os.path.abspath(filename)
        library = (
            filename.startswith("<")
            and filename != "<string>"
            or path.startswith(_STANDARD + os.sep)
            or any(name in path for name in ("/site-packages/", "/dist-packages/"))
            or any(path.startswith(d + os.sep) and _has_packages(d) for d in map(os.path.abspath, sys.path))
        )
        _shown[filename] = "" if library else path[len(_START) + 1 :] if path.startswith(_START + os.sep) else path
    return _shown[filename]


def locate() -> str:
    """Returns the result of _locate_user. For a report, a tab and the line of an installed package follow."""
    return f"{_locate_user()}\t{_locate_package()}" if _IS_FOR_REPORT else _locate_user()


def _locate_package() -> str:
    """Returns the innermost line between the user's code and a client library, or ""."""
    frame: FrameType | None = sys._getframe()
    while frame and not _show(frame.f_code.co_filename) and frame.f_code.co_name not in _DISPATCHERS:
        module = str(frame.f_globals.get("__name__"))
        path = frame.f_code.co_filename
        is_installed = "-packages/" in path or not path.startswith((_STANDARD, "<"))
        if is_installed and not f"{module}.".startswith(_CLIENTS):
            depth = module.count(".") + (2 if path.endswith("__init__.py") else 1)
            return f"{'/'.join(path.split('/')[-depth:])}:{frame.f_lineno}"
        frame = frame.f_back
    return ""


def _locate_user() -> str:
    """Returns the thread or task, a tab, and the innermost line of the user's code."""
    asyncio = sys.modules.get("asyncio")
    loop = asyncio._get_running_loop() if asyncio else None
    task = asyncio.current_task() if asyncio and loop else None
    flow = f"{os.getpid()}.{id(task) if task else threading.get_ident()}\t"
    if asyncio and loop and not task and not isinstance(loop, asyncio.BaseEventLoop):
        return flow  # uvloop has no frame that would end the search
    outermost = getattr(getattr(task, "_coro", None), "cr_frame", None)
    frame: FrameType | None = sys._getframe()
    while frame:
        code = frame.f_code
        generated = code.co_filename == "<string>" and frame.f_globals.get("__name__") != "__main__"
        launcher = code.co_name == "<module>" and "/bin/" in code.co_filename
        if not generated and not launcher and _show(code.co_filename):
            return f"{flow}{_show(code.co_filename)}:{frame.f_lineno}"
        if frame is outermost or code.co_name in _DISPATCHERS:
            break
        frame = frame.f_back
    return _origins.get(task, flow) if task else flow


def prepare() -> str:
    """Runs once, just before the process is copied."""
    if hasattr(sys.stdout, "reconfigure") and not sys.stdout.closed:  # -I and -E ignore PYTHONUNBUFFERED
        sys.stdout.reconfigure(line_buffering=True)
    asyncio = sys.modules.get("asyncio")
    if hasattr(asyncio, "BaseEventLoop") and asyncio:
        create_task = asyncio.BaseEventLoop.create_task

        def create_and_note(*args: Any, **kwargs: Any) -> Any:
            task = create_task(*args, **kwargs)
            # wait_for and shield run their argument in a task of its own, on behalf of the caller.
            caller = sys._getframe(1)
            while caller.f_code.co_name in ("ensure_future", "_ensure_future") and caller.f_back:
                caller = caller.f_back
            if caller.f_code.co_name in ("wait_for", "shield"):
                _origins[task] = _locate_user()
            return task

        asyncio.BaseEventLoop.create_task = create_and_note
    if os.environ.get("HOLDFAST_ORIGINAL") in ("1", "2"):
        _execute("quick_exit.py")
    is_server = any(name in sys.modules for name in _SERVERS)
    if is_server and os.environ.get("HOLDFAST_PRELOAD") == "1":
        _execute("preload.py")
    return ""


def skip_taken_names() -> str:
    """Advances the module tempfile to a name that is free.

    Every run draws the same names, so it meets the files that earlier runs have left, and tempfile gives up after 20.
    """
    caller = sys._getframe(1)
    if caller.f_globals.get("__name__") != "tempfile" or "file" not in caller.f_locals:
        return ""
    head, _, tail = os.fsdecode(caller.f_locals["file"]).rpartition(os.fsdecode(caller.f_locals["name"]))
    names = caller.f_globals["_name_sequence"]
    state = names.rng.getstate()
    while os.path.lexists(head + next(names) + tail):
        state = names.rng.getstate()
    names.rng.setstate(state)
    return ""


def _execute(hook: str) -> None:
    with open(os.path.join(os.environ["HOLDFAST_PRIVATE"], hook), "rb") as source:
        exec(compile(source.read(), "<holdfast>", "exec"), {"__name__": "_holdfast_hook"})
