"""Draws a ticket under a row lock. With AUTOCOMMIT=1, that lock ends with its statement."""

import os
import ssl

import pymysql

database = pymysql.connect(
    host="db.internal",
    user="shop",
    password="anything",
    database="tickets",
    autocommit=os.environ["AUTOCOMMIT"] == "1",
    ssl=ssl.create_default_context() if os.environ["TLS"] == "1" else None,
)
cursor = database.cursor()
cursor.execute("SELECT n FROM counter FOR UPDATE")
(ticket,) = cursor.fetchone()
cursor.execute("UPDATE counter SET n = %s", [ticket + 1])
database.commit()
print("drew", ticket)
