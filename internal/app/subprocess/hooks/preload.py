"""Makes a Django server import its views while it starts, so that its copies need not.

Django imports them at the first request, which takes seconds in a large project. If the earlier import changes what
the server does, the comparison with a fresh start shows that, and the search goes on without this shortcut.
"""

from __future__ import annotations

import contextlib
import importlib.util
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType
from typing import Any

_HANDLERS = "django.core.handlers.base"


def _patch(handlers: ModuleType) -> None:
    load_middleware = handlers.BaseHandler.load_middleware

    def load_middleware_and_views(*args: Any, **kwargs: Any) -> None:
        load_middleware(*args, **kwargs)
        with contextlib.suppress(Exception):  # the first request meets the same error
            _ = sys.modules["django.urls"].get_resolver().reverse_dict

    handlers.BaseHandler.load_middleware = load_middleware_and_views


class _Finder:
    """Patches the handlers when they are imported."""

    def find_spec(self, name: str, *_: Any) -> ModuleSpec | None:
        if name != _HANDLERS:
            return None
        sys.meta_path.remove(self)
        spec = importlib.util.find_spec(name)
        if spec and spec.loader:
            loader: Any = spec.loader
            execute = loader.exec_module

            def execute_and_patch(module: ModuleType) -> None:
                execute(module)
                if module.__name__ == _HANDLERS:  # the loader of an archive serves other modules too
                    _patch(module)

            loader.exec_module = execute_and_patch
        return spec


if hasattr(sys.modules.get(_HANDLERS), "BaseHandler"):
    _patch(sys.modules[_HANDLERS])
else:
    sys.meta_path.insert(0, _Finder())
