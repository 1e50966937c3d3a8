"""Prints the next label on one of two printers, which a semaphore with two permits guards."""

import os
import time

import limiters
import redis

connection = redis.from_url(os.environ["REDIS_URL"])

with limiters.SyncSemaphore(name="printers", capacity=2, max_sleep=30, expiry=30, connection=connection):
    time.sleep(1)
    print("printed label", connection.incr("labels"))
