"""Draws a ticket under a lease of 30 seconds in a row. The argument names a bug, or is "correct"."""

import os
import sys
import time
import uuid

import psycopg

variant, me = sys.argv[1], uuid.uuid4().hex
db = psycopg.connect(os.environ["DATABASE_URL"], autocommit=True)
TAKE = "UPDATE leases SET owner = %s, until = now() + interval '30 seconds'"


def acquire() -> bool:
    if variant == "checks-first":
        is_free = db.execute("SELECT 1 FROM leases WHERE until < now()").rowcount
        return bool(is_free and db.execute(TAKE, [me]).rowcount)
    return bool(db.execute(TAKE + " WHERE until < now()", [me]).rowcount)


def release() -> None:
    if variant == "releases-any":
        db.execute("UPDATE leases SET owner = NULL, until = now()")
    else:
        db.execute("UPDATE leases SET owner = NULL, until = now() WHERE owner = %s", [me])


def read_counter() -> int:
    [(n,)] = db.execute("SELECT n FROM counter").fetchall()
    return int(n)


if variant == "setup":
    db.execute("CREATE TABLE counter AS SELECT 0 AS n")
    db.execute("CREATE TABLE leases (id int PRIMARY KEY, owner text, until timestamptz)")
    db.execute("INSERT INTO leases VALUES (1, NULL, now())")
    sys.exit()

early = read_counter()
if acquire():
    ticket = early if variant == "reads-early" else read_counter()
    time.sleep(5)
    db.execute("UPDATE counter SET n = %s", [ticket + 1])
    print("drew", ticket, flush=True)
    release()
