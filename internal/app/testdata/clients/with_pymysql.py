import pymysql
from pymysql.constants import CLIENT
from report import COLUMNS, LARGE, login, show

db = pymysql.connect(**login("MYSQL"), database="shop", client_flag=CLIENT.MULTI_STATEMENTS, autocommit=True)


def query(name: str, sql: str) -> None:
    cursor, results = db.cursor(), []
    try:
        cursor.execute(sql)
        results.append((cursor.rowcount, cursor.fetchall()))
        while cursor.nextset():
            results.append((cursor.rowcount, cursor.fetchall()))
    except pymysql.ProgrammingError as e:
        results.append(e)
    show(name, results)


query("two packets each way", f"SELECT '{LARGE * 6}' AS s")
FULL = 0xffffff  # a packet of this size is followed by an empty one
query("full request", "SELECT length('" + "x" * (FULL - len("\x03SELECT length('') AS n")) + "') AS n")
query("statements", "CREATE TEMPORARY TABLE t (n int, s longtext); # a\nINSERT INTO t VALUES (0, ';'); SELECT * FROM t; SELECT 2")
query("error", "SELECT 1; SELECT * FROM missing; SELECT 3")
query("rows", "SELECT NULL, seq, md5(seq) FROM seq_1_to_10000")
query("columns", f"/* a; b */ SELECT {COLUMNS}")
query("changed", "UPDATE t SET n = 1")
query("row count", "SELECT ROW_COUNT()")
query("full reply", f"SELECT repeat('x', {FULL - 4})")
db.close()
