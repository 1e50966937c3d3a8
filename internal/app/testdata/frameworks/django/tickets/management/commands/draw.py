import os

from django.core.management.base import BaseCommand
from django.db import transaction

from tickets.models import Counter


class Command(BaseCommand):
    def handle(self, *args, **options):
        counters = Counter.objects.select_for_update() if os.environ.get("FIXED") else Counter.objects
        with transaction.atomic():
            counter = counters.get(pk=1)
            counter.n += 1
            counter.save()
        print("ticket", counter.n)
