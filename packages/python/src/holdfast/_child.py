"""Runs a class or function of a test module in a process that holdfast starts.

python -m holdfast._child lock|worker|request|migrate|setup|prepare|check FILE MODULE NAME
"""

import functools
import importlib
import importlib.util
import os
import sys
import types
from importlib.machinery import SourceFileLoader
from typing import Any

from holdfast.adapter import serve


def _load(file: str, name: str, loader: type[SourceFileLoader]) -> types.ModuleType:
    """Imports a module by its name if that leads to its file, so that relative imports work."""
    try:
        spec = None if name == "__main__" else importlib.util.find_spec(name)
    except ImportError:
        spec = None
    if spec and spec.origin and os.path.samefile(spec.origin, file):
        return importlib.import_module(name)
    name, file = "__holdfast_test__", os.path.abspath(file)
    # The type stubs still demand load_module, which Python 3.15 has removed.
    spec = importlib.util.spec_from_file_location(name, file, loader=loader(name, file))  # type: ignore[arg-type]
    assert spec and spec.loader, f"{file} is not a Python module"
    module = sys.modules[spec.name] = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    return module


def main(role: str, file: str, module: str, name: str) -> None:
    loader = SourceFileLoader
    if role in ("setup", "prepare", "check"):  # the code under test stays as it is
        from holdfast import _asserts

        loader = _asserts.install(file)
    target: Any = functools.reduce(getattr, name.split("."), _load(file, module, loader))
    if role == "lock":
        serve(target)
        return
    result = target()
    if isinstance(result, types.CoroutineType):
        import asyncio

        result = asyncio.run(result)
    if isinstance(result, (types.GeneratorType, types.AsyncGeneratorType)):
        raise TypeError(f"{name} is a generator, so calling it runs nothing")
    if result is False:  # or a check that returns its verdict would always pass
        sys.exit(f"{name} returned False")


if __name__ == "__main__":
    main(*sys.argv[1:])
