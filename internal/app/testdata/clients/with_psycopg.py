import logging
import os

import psycopg
from report import COLUMNS, LARGE, show

# psycopg logs a warning if the error in a pipeline arrives before the pipeline ends, which depends on speed.
logging.getLogger("psycopg").setLevel(logging.ERROR)
db = psycopg.connect(os.environ["POSTGRES"], autocommit=True)
db.execute("CREATE TEMPORARY TABLE t (n int PRIMARY KEY, s text)")
show("rows", db.execute("SELECT n, md5(n::text) FROM generate_series(1, 20000) n").fetchall())
show("value", db.execute("SELECT %s::text", [LARGE]).fetchall())
show("columns", db.execute(f"/* a; b */ SELECT {COLUMNS} -- c").fetchall())
cursor = db.execute("SET work_mem = '8MB'; INSERT INTO t VALUES (0, ';'); SELECT * FROM t")
show("statements", [cursor.statusmessage, cursor.nextset(), cursor.statusmessage, cursor.nextset(), cursor.fetchall()])
show("prepared", [db.execute("SELECT %s + 1", [i], prepare=True).fetchone() for i in range(3)])
with db.cursor().copy("COPY t FROM STDIN") as copy:
    for n in range(1, 20000):
        copy.write_row((n, "row" * 20))
with db.cursor().copy("COPY t TO STDOUT") as copy:
    show("copy", b"".join(copy))
for data in ["x\ty\n" * 100_000, "1\tagain\n"]:
    try:
        with db.cursor().copy("COPY t FROM STDIN") as copy:
            copy.write(data)
    except psycopg.Error as e:
        show("bad copy", e)
try:
    with db.cursor().copy("COPY t FROM STDIN") as copy:
        raise KeyError
except (KeyError, psycopg.Error) as e:
    show("aborted copy", e)
cursor.executemany("INSERT INTO t VALUES (%s, %s)", [(-n, LARGE[:5000]) for n in range(1, 500)])
try:
    with db.pipeline():
        db.execute("SELECT 1 / 0")
        db.execute("DELETE FROM t")
except psycopg.Error as e:
    show("pipeline", e)
show("count", db.execute("SELECT count(*) FROM t").fetchone())
