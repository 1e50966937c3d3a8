"""Enqueues the jobs for `rq worker`."""

from jobs import db, draw
from rq import Queue

for _ in range(2):
    Queue(connection=db).enqueue(draw)
