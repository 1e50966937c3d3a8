"""charge.py broken|fixed: charges an invoice under a lock. Only the fixed variant sends an idempotency key."""

import os
import sys

import redis
import requests

db = redis.from_url("rediss://cache.test:6379")
headers = {"Authorization": "Bearer hunter2"}
if sys.argv[1] == "fixed":
    headers["Idempotency-Key"] = "invoice-7"
with db.lock("lock:invoice:7", timeout=30, sleep=1):
    if not db.exists("paid:7"):
        url = os.environ.get("PROVIDER", "https://pay.test") + "/charges"
        reply = requests.post(url, json={"invoice": 7, "card": "hunter2"}, headers=headers, timeout=5)
        db.set("paid:7", reply.json()["id"])
