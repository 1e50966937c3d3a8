"""A Redis client that starts ten times as fast as redis-py. It connects at its first call."""

import _socket
import atexit
import os
import time

DIR = os.environ["HOLDFAST_DIR"]
WORKER = os.environ["HOLDFAST_WORKER"]
RELEASE = "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end"
state = type("State", (), {})()  # a server replaces it with one for each thread


def call(*words):
    """Returns a reply that is no array as a string, or None."""
    if not hasattr(state, "connection"):
        state.connection = _socket.socket()
        state.connection.connect(("127.0.0.1", 6379))
    parts = "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)
    state.connection.sendall(f"*{len(words)}\r\n{parts}".encode())
    lines = state.connection.recv(65536).decode().split("\r\n")
    if not lines[0]:
        raise ConnectionError("closed")
    return None if lines[0] == "$-1" else lines[1] if lines[0][0] == "$" else lines[0][1:]


def acquire(key="lock", tries=1):
    for _ in range(tries):
        if call("SET", key, WORKER, "NX", "PX", 5000):
            return True
        time.sleep(0.1)
    return False


def release(key="lock"):
    call("EVAL", RELEASE, 1, key, WORKER)


# A copy exits quickly only if no finalizer is left that holdfast does not know, such as that of a bare socket.
atexit.register(lambda: vars(state).clear())
