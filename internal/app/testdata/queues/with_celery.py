"""The application of `celery worker`. As a program, it enqueues the jobs."""

import jobs
from celery import Celery

app = Celery(broker=jobs.URL, backend=jobs.URL)
app.conf.update(worker_redirect_stdouts=False, worker_prefetch_multiplier=1, task_acks_late=True)
draw = app.task(jobs.draw)

if __name__ == "__main__":
    for _ in range(2):
        draw.delay()
