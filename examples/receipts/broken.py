"""Sends the receipts in the queue. It asks whether one was sent before it has the lock."""

import os

import redis

client = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)

while True:
    if job := client.blpop(["receipts"], timeout=4):
        order = str(job[1])
        was_sent = client.sismember("sent", order)
        with client.lock(f"lock:{order}", timeout=20):
            if not was_sent:
                client.sadd("sent", order)
                print("sent receipt", order)
