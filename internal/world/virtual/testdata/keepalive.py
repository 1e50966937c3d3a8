"""Sets the socket options in the arguments (NAME=VALUE), and prints when the connection ended."""

import socket
import sys
import time

conn = socket.socket()
for arg in sys.argv[1:]:
    if arg == "connect":
        conn.connect(("127.0.77.1", 1))
    elif arg == "send":
        time.sleep(11)
        conn.send(b"PING\r\n")
    else:
        name, value = arg.split("=")
        level = socket.SOL_SOCKET if name.startswith("SO_") else socket.IPPROTO_TCP
        conn.setsockopt(level, getattr(socket, name), int(value))
conn.settimeout(100)
try:
    conn.recv(1)
    print("closed at", time.gmtime().tm_sec, flush=True)
except TimeoutError:
    print("open", flush=True)
