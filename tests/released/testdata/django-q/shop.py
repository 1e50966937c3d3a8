"""The settings of a django-q cluster, and its task."""

SECRET_KEY = "only-for-tests"
USE_TZ = True
INSTALLED_APPS = ["django_q"]
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
DATABASES = {"default": {"ENGINE": "django.db.backends.postgresql", "NAME": "shop"}}
Q_CLUSTER = {"workers": 1, "orm": "default"}


def close_books() -> None:
    print("closed the books")
