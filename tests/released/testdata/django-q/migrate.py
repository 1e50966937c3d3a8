"""Creates the tables, and a daily schedule that is due."""

import django
from django.core.management import call_command

django.setup()
call_command("migrate")
schedules = django.apps.apps.get_model("django_q", "Schedule")
schedules.objects.create(func="shop.close_books", schedule_type=schedules.DAILY)
