"""Does what its argument names, and ignores the error."""
import contextlib
import os
import socket
import sys

from report import login, server


def listen() -> None:
    import psycopg
    db = psycopg.connect(os.environ["POSTGRES"], autocommit=True)
    db.execute("DO $$BEGIN LISTEN jobs; NOTIFY jobs; END$$")
    next(db.notifies())


def redis_tls() -> None:
    import ssl
    ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).wrap_socket(connect("REDIS_URL"), server_hostname="redis")


def load_data() -> None:
    import pymysql
    db = pymysql.connect(**login("MYSQL"), database="shop", local_infile=True)
    db.cursor().execute("CREATE TEMPORARY TABLE t (s text)")
    db.cursor().execute("LOAD DATA LOCAL INFILE %s INTO TABLE t", [__file__])


def flood() -> None:
    s, data = connect("REDIS_URL"), bytes(1 << 20)
    while True:
        s.sendall(data)


def output() -> None:
    while True:
        print("x" * 100_000, end="")


def local_datagram() -> None:
    socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM).sendto(b"a", "\0" + os.environ["LOCAL_METRICS"])


def connect(variable: str) -> socket.socket:
    return socket.create_connection((server(variable).hostname, server(variable).port))


with contextlib.suppress(Exception):
    globals()[sys.argv[1]]()
