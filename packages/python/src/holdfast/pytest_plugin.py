"""The pytest plugin: the fixture `holdfast`."""

import contextlib
import os
import sys
from collections.abc import Iterator

import pytest

from holdfast._api import Failure, Holdfast, Result


class _PytestHoldfast(Holdfast):
    def __init__(self, request: pytest.FixtureRequest) -> None:
        super().__init__(request.node.nodeid, request.config.rootpath)
        self._item: pytest.Item = request.node

    def _rerun(self) -> list[str]:
        config = self._item.config
        arguments = getattr(config, "workerinput", {}).get("mainargv", sys.argv)  # under pytest-xdist
        # Only python -m puts the current directory on the import path.
        as_module = os.path.basename(arguments[0]) == "__main__.py"
        program = [os.path.basename(sys.executable), "-m", "pytest"] if as_module else ["pytest"]
        file = os.path.relpath(self._item.path, config.invocation_params.dir)
        return [*program, file + "::" + self._item.nodeid.partition("::")[2]]

    @contextlib.contextmanager
    def _running(self) -> Iterator[None]:
        """Lets progress reach the terminal."""
        capture = self._item.config.pluginmanager.getplugin("capturemanager")
        with capture.global_and_fixture_disabled() if capture else contextlib.nullcontext():
            yield

    def _finished(self, result: Result, exit_code: int) -> None:
        __tracebackhide__ = True
        for report in result.reports:
            self._item.user_properties.append(("attachment", str(report)))
            print(f"[[ATTACHMENT|{report}]]")  # read from JUnit XML by Jenkins and GitLab
        if exit_code != 0:
            raise Failure(result, exit_code)
        self._item.add_report_section("call", "holdfast", result.text)


@pytest.fixture
def holdfast(request: pytest.FixtureRequest) -> Holdfast:
    """Tests a lock (check_lock) or an application (check_app) under faults."""
    return _PytestHoldfast(request)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_makereport(call: pytest.CallInfo[None]) -> Iterator[None]:
    """Shows a report once and as it is, where pytest would prefix each line and add a traceback."""
    outcome = yield
    if call.excinfo and isinstance(call.excinfo.value, Failure):
        report = outcome.get_result()  # type: ignore[attr-defined]
        if report.failed:
            report.longrepr = call.excinfo.getrepr(style="value", chain=False)


def pytest_terminal_summary(terminalreporter: "pytest.TerminalReporter") -> None:
    """Shows the reports of passes, because they list what was not tested. With -rP, pytest shows them itself."""
    if terminalreporter.hasopt("P"):
        return
    for report in terminalreporter.getreports("passed"):
        for _, text in report.get_sections("Captured holdfast"):
            terminalreporter.write_sep("-", report.nodeid)
            terminalreporter.write_line(text)
