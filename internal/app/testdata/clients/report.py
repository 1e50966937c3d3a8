"""Prints one line for each result. It has a digest, because results are large."""
import hashlib
import os
import urllib.parse

LARGE = "0123456789" * 300_000
COLUMNS = ", ".join(f"{i} AS column_number_{i}" for i in range(300))


def show(name: str, result: object) -> None:
    print(name, "x" + hashlib.md5(repr(result).encode()).hexdigest())


def server(variable: str) -> urllib.parse.ParseResult:
    return urllib.parse.urlparse(os.environ[variable])


def login(variable: str) -> dict[str, object]:
    url = server(variable)
    return {"host": url.hostname, "port": url.port, "user": url.username, "password": urllib.parse.unquote(url.password or "")}
