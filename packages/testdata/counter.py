"""A worker that draws a number under two locks. It has a bug only if it outlives SIGTERM by 40 s."""

import signal
import socket
import time


def call(command):
    redis.sendall(command.encode() + b"\r\n")
    return redis.recv(99).decode().split()[-1]


def drain(*_):
    time.sleep(40)
    print("drew late\ndrew late")


signal.signal(signal.SIGTERM, drain)
redis = socket.create_connection(("127.0.0.1", 6379))
if call("SET lock taken NX PX 60000") == "+OK" and call("SET spare taken NX PX 60000") == "+OK":
    number = call("GET number").removeprefix("$")
    print("drew", number)
    call(f"SET number {int(number) + 1}")
