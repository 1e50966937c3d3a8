"""Creates a network, an API token, and a webhook for new addresses."""

from core.models import ObjectType
from extras.models import EventRule, Webhook
from ipam.models import IPAddress, Prefix
from users.models import Token, User

Prefix.objects.create(prefix="192.0.2.0/24")
admin = User.objects.create(username="admin", is_superuser=True)
Token.objects.create(user=admin, version=1, token="0123456789" * 4)
webhook = Webhook.objects.create(
    name="DNS", payload_url="https://dns.example.com/records", body_template="{{ data.address }}"
)
rule = EventRule.objects.create(name="DNS", event_types=["object_created"], action_object=webhook)
rule.object_types.add(ObjectType.objects.get_for_model(IPAddress))
