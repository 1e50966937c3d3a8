"""The API for tests. It describes a test to the holdfast program, which does the rest."""

import contextlib
import inspect
import json
import os
import subprocess
import sys
import sysconfig
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal, TypedDict

from holdfast import _program

StrPath = str | os.PathLike[str]

Command = Callable[[], object] | str | Sequence[StrPath]
"""A module-level function, a shell command, or a program with its arguments."""

Request = Callable[[], object] | str
"""A module-level function or a shell command that calls a server at the port in the environment variable PORT."""


class Program(TypedDict, total=False):
    """One of several named programs. Only its command is required."""

    command: Command
    replicas: int
    environment: Mapping[str, str]
    directory: StrPath


_ABILITIES = {"extend": "extend", "fence": "fence", "remaining": "until"}


@dataclass(frozen=True)
class Result:
    """The outcome of a test."""

    text: str
    """The report. A test that passes may still list availability issues and design limits."""
    directory: Path
    """Where the JSON result and the stored runs are."""
    reports: list[Path]
    """The HTML timelines of the findings."""


class Failure(AssertionError):
    """holdfast found a violation, or could not run or judge the test."""

    def __init__(self, result: Result, exit_code: int) -> None:
        super().__init__(result.text)
        self.result = result
        self.exit_code = exit_code
        """10 for a violation, 11 for unknown, 12 for an error, 64 for wrong arguments."""

    def __reduce__(self) -> tuple[Any, ...]:
        return Failure, (self.result, self.exit_code)


class Holdfast:
    """Runs tests. Commands run in directory, and relative paths start there.

    test_id must differ between tests, because it names the directories of their reports and saved plans.
    """

    def __init__(self, test_id: str = "", directory: StrPath = ".") -> None:
        self._test_id = test_id
        self._directory = Path(directory).resolve()
        self._calls = 0

    def check_lock(
        self,
        lock: type | StrPath,
        *,
        quorum: bool = False,
        reentrant: bool = False,
        fair: bool = False,
        threads: bool = False,
        cancel: bool = False,
        permits: int = 0,
        renews: bool = False,
        reports_loss: bool = False,
        silent_release: bool = False,
        drift: float = 0,
        min_hold: float = 0,
        fixed_ttl: float = 0,
        keys: Sequence[str] = (),
        topology: Literal["sentinel", "cluster"] | None = None,
        fail_on: Literal["bug", "availability", "limit"] = "bug",
        scenarios: Sequence[str] = (),
        first: bool = False,
        budget: float | None = None,
        baseline: StrPath | None = None,
        env: Mapping[str, str] | None = None,
    ) -> Result:
        """Tests a lock with the scenarios that fit it and a fault search, or only with scenarios.

        lock is a module-level class with the methods of `holdfast.adapter.serve`, or the path of
        a lock file. The arguments up to topology declare what a class is; times are in seconds.
        first stops at the first finding. A test that uses up its budget of real time fails as unknown.
        """
        __tracebackhide__ = True
        declared: dict[str, object] = {
            "quorum": quorum,
            "reentrant": reentrant,
            "fair": fair,
            "threads": threads,
            "cancel": cancel,
            "permits": permits,
            "silent_release": silent_release,
            "drift": drift,
            "min_hold": f"{min_hold:f}s" if min_hold else None,
            "fixed_ttl": f"{fixed_ttl:f}s" if fixed_ttl else None,
            "keys": _many(keys),
            "topology": topology,
        }
        abilities = ["renews"] * renews + ["lost"] * reports_loss
        if not isinstance(lock, (str, os.PathLike)):
            for method in ("acquire", "release"):
                if not hasattr(lock, method) and not hasattr(lock, "hold"):
                    raise TypeError(f"{lock!r} is not a lock class: it has no method {method}")
            abilities += [ability for method, ability in _ABILITIES.items() if hasattr(lock, method)]
            declared |= {"readers": hasattr(lock, "acquire_read"), "warm_up": hasattr(lock, "close")}
            subject = {"name": lock.__name__, "command": self._child("lock", lock)}
        else:
            subject = {"file": os.fspath(lock)}
        described = subject | {"declared": declared | {"abilities": abilities}, "scenarios": _many(scenarios)}
        options = {"fail-on": fail_on, "first": first, "budget": _seconds(budget)}
        return self._run({"lock": described, "options": options}, baseline, env)

    def check_app(
        self,
        worker: Command | None = None,
        *,
        procfile: StrPath | None = None,
        programs: Mapping[str, Command | Program] | None = None,
        scale: Mapping[str, int] | None = None,
        request: Request | Sequence[Request] = (),
        setup: Command | None = None,
        prepare: Command | None = None,
        check: Command | None = None,
        once: str | None = None,
        serial: bool = False,
        serial_ignore: Sequence[str] = (),
        outbound: bool = False,
        stubs: StrPath | None = None,
        workers: int | None = None,
        duration: float | None = None,
        postgres: bool = False,
        mysql: bool = False,
        mysql_setting: Sequence[str] = (),
        migrate: Command | None = None,
        migrate_input: Sequence[str] = (),
        real: Sequence[str] = (),
        clone_databases: bool = False,
        redis: Sequence[str] = (),
        topology: Literal["replicated", "sentinel", "cluster"] | None = None,
        fail_on: Literal["bug", "availability", "limit"] | None = None,
        fenced: bool = False,
        quick: bool = False,
        first: bool = False,
        lock_key: Sequence[str] = (),
        data_key: Sequence[str] = (),
        show_limits: bool = False,
        orders: int | None = None,
        faults: Literal[1, 2] | None = None,
        grace: float | None = None,
        budget: float | None = None,
        seed: int | None = None,
        baseline: StrPath | None = None,
        env: Mapping[str, str] | None = None,
    ) -> Result:
        """Runs copies of worker under faults. They find Redis in the environment variable REDIS_URL.

        The test fails if check fails after a run, or if a line of output that matches once
        appears twice. The arguments are the flags of `holdfast test`; duration is its --for.
        Times are in seconds.

        With one request or a list of them, worker is the start command of a server.
        prepare then calls it before the requests, and check may call it too.
        In place of worker, procfile or programs name several programs, and scale sets their replicas.
        """
        __tracebackhide__ = True
        commands = {"worker": worker, "migrate": migrate, "setup": setup, "prepare": prepare, "check": check}
        app: dict[str, object] = {role: self._command(role, command) for role, command in commands.items() if command is not None}
        requests = [request] if callable(request) or isinstance(request, str) else request
        app["requests"] = [self._command("request", command) for command in requests]
        counts = [f"{name}={replicas}" for name, replicas in (scale or {}).items()]
        app["programs"] = {name: self._named(program) for name, program in (programs or {}).items()}
        options = {
            "procfile": procfile and os.fspath(procfile),
            "scale": counts,
            "once": once,
            "serial": serial,
            "serial-ignore": _many(serial_ignore),
            "outbound": outbound,
            "stubs": stubs and os.fspath(stubs),
            "workers": workers,
            "for": _seconds(duration),
            "postgres": postgres,
            "mysql": mysql,
            "mysql-setting": _many(mysql_setting),
            "migrate-input": _many(migrate_input),
            "real": _many(real),
            "clone-databases": clone_databases,
            "redis": _many(redis),
            "topology": topology,
            "fail-on": fail_on,
            "fenced": fenced,
            "quick": quick,
            "first": first,
            "lock-key": _many(lock_key),
            "data-key": _many(data_key),
            "show-limits": show_limits,
            "orders": orders,
            "faults": faults,
            "grace": _seconds(grace),
            "budget": _seconds(budget),
            "seed": seed,
        }
        return self._run({"app": app | {"name": getattr(worker, "__name__", "")}, "options": options}, baseline, env)

    def _named(self, program: Command | Program) -> dict[str, object]:
        if not isinstance(program, Mapping):
            return self._command("worker", program)
        if unknown := set(program) - set(Program.__annotations__):
            raise TypeError(f"a program has no key {', '.join(sorted(unknown))}")
        return self._command("worker", program["command"]) | {
            "replicas": program.get("replicas"),
            "environment": {name: str(value) for name, value in program.get("environment", {}).items()},
            "directory": os.fspath(program.get("directory", "")),
        }

    def _command(self, role: str, command: Command) -> dict[str, object]:
        if callable(command):
            return {"args": self._child(role, command)}
        if isinstance(command, str):
            return {"shell": command}
        return {"args": [os.fspath(word) for word in command]}

    def _child(self, role: str, target: Any) -> list[str]:
        name = getattr(target, "__qualname__", "<unnamed>")
        file = getattr(sys.modules.get(getattr(target, "__module__", "")), "__file__", None)
        if "<" in name or not file or inspect.ismethod(target):
            raise TypeError(f"{target!r} runs in other processes, which import it: define it at the top level of a module")
        return [sys.executable, "-m", "holdfast._child", role, os.path.abspath(file), target.__module__, name]

    def _run(self, test: dict[str, object], baseline: StrPath | None, env: Mapping[str, str] | None) -> Result:
        __tracebackhide__ = True
        self._calls += 1
        request = test | {
            "id": f"{self._test_id} {self._calls}",
            "rerun": self._rerun(),
            "directory": str(self._directory),
            "runtime": "python",
            "executable": sys.executable,
            "path": _import_path(),
            "baseline": baseline and os.fspath(baseline),
            "env": {name: str(value) for name, value in (env or {}).items()},
        }
        with self._running():
            response = _exchange(request)
        result = Result(response["text"], Path(response["directory"]), [Path(p) for p in response["reports"]])
        self._finished(result, response["exitCode"])
        return result

    def _rerun(self) -> list[str]:
        """Returns the command that runs only this test, if it is known."""
        return []

    def _running(self) -> contextlib.AbstractContextManager[object]:
        return contextlib.nullcontext()

    def _finished(self, result: Result, exit_code: int) -> None:
        __tracebackhide__ = True
        if exit_code != 0:
            raise Failure(result, exit_code)


def _seconds(time: float | None) -> str | None:
    return None if time is None else f"{time:f}s"


def _many(values: Sequence[str]) -> list[str]:
    return [values] if isinstance(values, str) else list(values)


def _import_path() -> list[str]:
    """Returns sys.path without the standard library, which a container has in its own version."""
    standard = Path(sysconfig.get_path("stdlib"))
    own = (standard, standard / "lib-dynload", standard.parent / "DLLs", Path(sys.base_prefix))
    return [str(path) for path in (Path(entry).absolute() for entry in sys.path) if path.exists() and path not in own]


def _exchange(request: dict[str, object]) -> Any:
    """Progress goes to the inherited standard error. The program stops when its input is closed."""
    __tracebackhide__ = True  # the request has the environment, with its secrets
    with subprocess.Popen([_program.find(), "package-test"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        assert process.stdin and process.stdout
        try:
            process.stdin.write(json.dumps(request).encode() + b"\n")
            process.stdin.flush()
            response = process.stdout.read()
        finally:
            process.stdin.close()
    if process.returncode != 0 or not response:
        raise RuntimeError(f"holdfast exited with status {process.returncode} and no result; see its standard error")
    return json.loads(response)
