"""A shop that mails a receipt at most once for each paid order."""

from .celery import app as celery_app

__all__ = ["celery_app"]
