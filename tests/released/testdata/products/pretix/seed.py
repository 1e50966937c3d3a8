"""Creates a concert with one ticket, and an API token."""

from datetime import timedelta

from django.utils.timezone import now
from django_scopes import scopes_disabled
from pretix.base.models import Organizer

with scopes_disabled():
    club = Organizer.objects.create(name="Club", slug="club")
    concert = club.events.create(name="Concert", slug="concert", live=True, date_from=now() + timedelta(days=90))
    ticket = concert.items.create(name="Ticket", default_price=20)
    concert.quotas.create(name="Hall", size=1).items.add(ticket)
    team = club.teams.create(name="Shop", all_events=True, all_event_permissions=True)
    team.tokens.create(name="Shop", token="only-for-tests")
