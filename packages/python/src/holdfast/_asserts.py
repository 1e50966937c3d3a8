"""Gives each assert without a message one that has its expression, its values and its line.

pytest does that only in its own process, and importing it would take longer than a run.
"""

import ast
import os
import re
import sys
import types
from collections.abc import Sequence
from importlib.machinery import ModuleSpec, PathFinder, SourceFileLoader
from pathlib import Path

_VALUES, _DESCRIBE = "__holdfast_values__", "__holdfast_describe__"
_MAX_VALUE = 200


def _show(value: object) -> str:
    try:
        text = re.sub(r" at 0x[0-9a-f]+", "", repr(value)).replace("\n", " ")
    except Exception:  # it must not hide the failure
        text = ""
    # A secret that is cut short would not be recognized and hidden.
    return text if 0 < len(text) <= _MAX_VALUE else f"<{type(value).__name__}>"


def _describe(test: str, values: dict[tuple[int, str], object], line: str) -> str:
    operands = dict.fromkeys(f"{source} = {_show(value)}" for (_, source), value in values.items())
    where = ", where " + ", ".join(operands) if operands else ""
    return f"assert {test}{where} ({line})"


def _record(node: ast.expr) -> ast.expr:
    """Returns an equal expression that keeps the value of each operand that it evaluates."""
    match node:
        case ast.Compare():
            node.left, node.comparators = _record(node.left), [_record(n) for n in node.comparators]
        case ast.BoolOp():
            node.values = [_record(n) for n in node.values]
        case ast.BinOp():
            node.left, node.right = _record(node.left), _record(node.right)
        case ast.UnaryOp():
            node.operand = _record(node.operand)
        case _ if any(isinstance(n, ast.Name) for n in ast.walk(node)):  # a literal shows its value
            key = ast.Tuple([ast.Constant(id(node)), ast.Constant(ast.unparse(node))], ast.Load())
            keep = ast.Attribute(ast.Name(_VALUES, ast.Load()), "setdefault", ast.Load())
            return ast.copy_location(ast.Call(keep, [key, node], []), node)
    return node


class _Rewriter(ast.NodeTransformer):
    def __init__(self, file: str) -> None:
        self._file = os.path.relpath(file)

    def visit_Assert(self, node: ast.Assert) -> list[ast.stmt]:
        if node.msg:
            return [node]
        test, line = ast.Constant(ast.unparse(node.test)), ast.Constant(f"{self._file}:{node.lineno}")
        node.msg = ast.Call(ast.Name(_DESCRIBE, ast.Load()), [test, ast.Name(_VALUES, ast.Load()), line], [])
        node.test = _record(node.test)
        start = ast.Assign([ast.Name(_VALUES, ast.Store())], ast.Dict([], []))
        end = ast.Delete([ast.Name(_VALUES, ast.Del())])
        return [ast.copy_location(start, node), node, ast.copy_location(end, node)]


class _Loader(SourceFileLoader):
    def get_code(self, fullname: str) -> types.CodeType | None:
        """Bypasses the bytecode cache, which the workers share."""
        source = self.get_data(self.path)
        if not re.search(rb"\bassert\b", source):
            return super().get_code(fullname)
        tree = _Rewriter(self.path).visit(ast.parse(source, self.path))
        code: types.CodeType = compile(ast.fix_missing_locations(tree), self.path, "exec", dont_inherit=True, optimize=0)
        return code

    def exec_module(self, module: types.ModuleType) -> None:
        setattr(module, _DESCRIBE, _describe)
        super().exec_module(module)


class _Finder:
    """Selects the test's module and those of its project, but no installed library."""

    def __init__(self, file: str) -> None:
        self._file, self._project = Path(file), Path.cwd()

    def find_spec(self, name: str, path: Sequence[str] | None, target: types.ModuleType | None = None) -> ModuleSpec | None:
        spec = PathFinder.find_spec(name, path, target)
        if spec and spec.origin and type(spec.loader) is SourceFileLoader:
            file = Path(spec.origin)
            installed = {"site-packages", "dist-packages"} & set(file.parts) or name.partition(".")[0] in sys.stdlib_module_names
            if file == self._file or (file.is_relative_to(self._project) and not installed):
                spec.loader = _Loader(name, spec.origin)
        return spec


def install(file: str) -> type[SourceFileLoader]:
    """Applies to later imports, and returns the loader for a file that cannot be imported by its name."""
    sys.meta_path.insert(sys.meta_path.index(PathFinder), _Finder(file))
    return _Loader
