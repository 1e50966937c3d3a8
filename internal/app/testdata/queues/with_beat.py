"""The application of `celery beat`, which wakes 10 ms before a task is due and then polls the clock."""

import os

from celery import Celery

app = Celery(broker=os.environ["REDIS_URL"])
app.conf.beat_schedule = {"report": {"task": "reports.send", "schedule": 20}}
