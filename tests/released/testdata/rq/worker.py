"""An RQ worker with the built-in scheduler. Worker 1 serves one queue, and the others serve a second one too."""

import os

import redis
import rq

connection = redis.from_url(os.environ["REDIS_URL"])
names = ["orders"] if os.environ["HOLDFAST_WORKER"] == "1" else ["orders", "exports"]
rq.Worker(names, connection=connection).work(with_scheduler=True)
