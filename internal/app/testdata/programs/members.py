"""A shop that needs a login, and gets its stock through its own API.

The argument is "broken" (reads the stock before it has the lock), "fixed", "resets" (is fixed, but sets the stock when
it starts), "stuck" (its lock has no TTL, and its sessions expire), "broker" (also tries a broker when it starts), or
"mailer" (the consumer of its queue).
"""

import os
import secrets
import socket
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import redis

db = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True, socket_timeout=None)
mode = sys.argv[1]
is_stuck = mode in ("stuck", "broker")
# A replica does not recover from an order that has failed.
failures: list[Exception] = []


def stock() -> int:
    return int(str(db.get("stock")))


def order() -> tuple[int, str]:
    seen = stock() if mode == "broken" else None
    with db.lock("lock:stock", timeout=None if is_stuck else 5, blocking_timeout=1 if is_stuck else None):
        if (stock() if seen is None else seen) < 1:
            return 409, "sold out"
        db.decr("stock")
    return 200, "sold"


def handle(path: str, token: str) -> tuple[int, str]:
    if path == "/login":
        token = secrets.token_hex(8)
        db.set(f"session:{token}", "ann", ex=900 if is_stuck else None)
        db.rpush("mail", "ann")
        print("welcome ann")
        return 200, token
    if path == "/error" or failures:
        return 500, "error"
    if path == "/idle":
        return (503, "busy") if db.exists("lock:stock") else (200, str(stock()))
    if path == "/left":
        return 200, str(stock())
    if not db.exists(f"session:{token}"):
        return 401, "log in"
    if path == "/stock":
        db.set("stock", 1)
        return 200, "stocked"
    try:
        return order()
    except redis.RedisError as error:
        failures.append(error)
        return 500, "error"


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        status, body = handle(self.path, self.headers.get("Token", ""))
        self.send_response(status)
        self.send_header("Content-Length", str(len(body) + 1))
        self.end_headers()
        self.wfile.write(f"{body}\n".encode())

    def log_message(self, format: str, *args: object) -> None:
        pass


if mode == "mailer":
    while True:
        if db.blpop(["mail"], 30):
            print("mailed")
if mode == "broker":
    socket.socket().connect_ex(("127.0.0.1", 4222))
if mode == "resets":
    db.set("stock", 1)
ThreadingHTTPServer(("127.0.0.1", int(os.environ.get("SHOP_PORT", os.environ["PORT"]))), Handler).serve_forever()
