"""The settings that NetBox requires."""

ALLOWED_HOSTS = ["*"]
SECRET_KEY = "only-for-tests-" * 4
API_TOKEN_PEPPERS = {1: SECRET_KEY}
DATABASES = {"default": {"NAME": "netbox", "USER": "netbox", "HOST": "database", "CONN_MAX_AGE": 300}}
REDIS = {"tasks": {"HOST": "redis", "DATABASE": 0}, "caching": {"HOST": "redis", "DATABASE": 1}}
