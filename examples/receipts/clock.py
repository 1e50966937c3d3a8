"""Queues the receipts again that a crash has lost."""

import os
import time

import redis

client = redis.Redis.from_url(os.environ["REDIS_URL"])

while True:
    for order in client.sdiff(["paid", "sent"]):
        client.rpush("receipts", order)
    time.sleep(30)
