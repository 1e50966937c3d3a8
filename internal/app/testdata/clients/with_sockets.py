"""Uploads data with each call that can write to a socket."""
import os
import socket
import struct
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable

from report import LARGE, server, show

ADDRESS, DATA = (server("WEB").hostname, server("WEB").port), LARGE.encode()


def upload(name: str, send: Callable[[socket.socket], object]) -> None:
    with socket.create_connection(ADDRESS) as s:
        s.sendall(b"PUT /echo HTTP/1.0\r\nContent-Length: %d\r\n\r\n" % len(DATA))
        show(name, [send(s), s.recv(2 * len(DATA), socket.MSG_WAITALL).partition(b"\r\n\r\n")[2] == DATA])


def pieces(s: socket.socket) -> bool:
    start = time.monotonic()
    s.settimeout(600)  # it polls before each write
    for i in range(1000):
        s.sendall(DATA[i:i + 1])
    s.settimeout(None)
    s.sendall(DATA[1000:])
    return time.monotonic() - start < 600


upload("sendmsg", lambda s: s.sendmsg([DATA[:7], b"", DATA[7:]]))
upload("writev", lambda s: os.writev(s.fileno(), [DATA[:-7], DATA[-7:]]))
upload("sendto", lambda s: s.sendto(DATA, ADDRESS))
upload("duplicate", lambda s: s.dup().sendall(DATA))
upload("pieces", pieces)
upload("shutdown", lambda s: (s.sendall(DATA), s.shutdown(socket.SHUT_WR)))
upload("child", lambda s: subprocess.run(["cat"], input=DATA, stdout=s).returncode)
with tempfile.TemporaryFile() as file:
    file.write(b"skip" + DATA)
    file.seek(4)
    upload("sendfile", lambda s: s.sendfile(file, 4))
    os.lseek(file.fileno(), 4, os.SEEK_SET)
    upload("sendfile at its position", lambda s: (os.sendfile(s.fileno(), file.fileno(), None, len(DATA)), os.lseek(file.fileno(), 0, os.SEEK_CUR)))

with socket.socket() as s:
    s.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 20_000))
    s.connect(ADDRESS)
    twin = socket.socket(fileno=os.dup(s.fileno()))
    twin.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    twin.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, 9)
    show("options", [twin.family, twin.proto] + [s.getsockopt(socket.IPPROTO_TCP, name) for name in (socket.TCP_NODELAY, socket.TCP_KEEPIDLE)])
    try:
        twin.recv(1)
    except BlockingIOError:
        print("the timeout from before connect applies")

with socket.socket(type=socket.SOCK_DGRAM) as s:
    metrics = (server("METRICS").hostname, server("METRICS").port)
    show("unconnected", [s.sendto(b"a", metrics), s.sendmsg([b"bc"], [], 0, metrics)])
    s.connect(metrics)
    show("connected", [s.getpeername(), s.getsockname()[0][:4], s.send(b"a"), os.write(s.fileno(), b"bc"), s.dup().sendmsg([b"d", b"ef"])])

os.writev(sys.stdout.fileno(), [b"long line ", b"x" * 1_000_000, b"\n"])
print("line that", "x" * 100_000, end="", flush=True)
time.sleep(0.01)
print(" ends later", flush=True)
subprocess.run(["sed", "s/^/stdio /"], input=b"x" * 1_000_000 + b"\n")
