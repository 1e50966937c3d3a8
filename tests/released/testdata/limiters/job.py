"""Prints the next label on a printer that a semaphore with one permit guards."""

import os
import time

import limiters
import redis

connection = redis.from_url(os.environ["REDIS_URL"])

with limiters.SyncSemaphore(name="printer", capacity=1, max_sleep=30, expiry=30, connection=connection):
    label = connection.llen("labels") + 1
    time.sleep(1)
    connection.rpush("labels", label)
    print("printed label", label)
