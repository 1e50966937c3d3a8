"""retry.py STATUS [KEY]: claims an order, and sends its charge again after one status."""

import socket
import sys


def ask(host: str, port: int, request: str) -> bytes:
    with socket.create_connection((host, port)) as connection:
        connection.sendall(request.encode())
        return connection.recv(4096)


key = f"Idempotency-Key: {sys.argv[2]}\r\n" if sys.argv[2:] else ""
if ask("127.0.0.1", 6379, "*3\r\n$5\r\nSETNX\r\n$7\r\norder:7\r\n$1\r\n1\r\n") == b":1\r\n":
    while sys.argv[1].encode() in ask("pay.test", 80, f"POST /charges HTTP/1.0\r\n{key}\r\n"):
        pass
