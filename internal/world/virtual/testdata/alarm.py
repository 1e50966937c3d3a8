"""Interrupts the wait that the argument names with SIGALRM after 3 s, and prints when it ended."""

import asyncio
import ctypes
import select
import signal
import socket
import sys
import threading
import time
from collections.abc import Callable


def interrupt(*_: object) -> None:
    raise TimeoutError


def blocked() -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
    time.sleep(60)


def cancelled() -> None:
    print(signal.alarm(0))
    time.sleep(60)


def periodic() -> None:
    ticks = []
    signal.signal(signal.SIGALRM, lambda *_: ticks.append(1))
    signal.setitimer(signal.ITIMER_REAL, 1, 7)
    time.sleep(60)
    signal.alarm(0)
    print(len(ticks))


def posix_timer() -> None:
    signal.alarm(0)
    libc, timer = ctypes.CDLL(None), ctypes.c_void_p()
    libc.timer_create(time.CLOCK_MONOTONIC, None, ctypes.byref(timer))
    libc.timer_settime(timer, 0, (ctypes.c_long * 4)(0, 0, 30, 0), None)
    time.sleep(20)
    print("not due yet", flush=True)
    time.sleep(20)


waits: dict[str, Callable[[], object]] = {
    "sleep": lambda: time.sleep(60),
    "select": lambda: select.select([], [], [], 60),
    "asyncio": lambda: asyncio.run(asyncio.sleep(60)),
    "recv": lambda: socket.create_connection(("127.0.77.1", 1)).recv(1),
    "event": lambda: threading.Event().wait(),
    "pause": signal.pause,
    "blocked": blocked,
    "cancelled": cancelled,
    "periodic": periodic,
    "posix-timer": posix_timer,
}
threading.Thread(target=time.sleep, args=(500,), daemon=True).start()
signal.signal(signal.SIGALRM, interrupt)
began = time.monotonic()
signal.alarm(3)
try:
    waits[sys.argv[1]]()
except TimeoutError:
    print("interrupted")
print(round(time.monotonic() - began), flush=True)
