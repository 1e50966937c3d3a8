import redis
from celery import shared_task
from django.conf import settings
from django.core.mail import send_mail

from .models import Order

locks = redis.from_url(settings.REDIS_URL)


@shared_task
def send_receipt(number: int) -> None:
    order = Order.objects.get(pk=number)
    with locks.lock(f"receipt:{number}", timeout=20):
        order.refresh_from_db()
        if not order.receipt_sent:
            Order.objects.filter(pk=number).update(receipt_sent=True)
            send_mail(f"Receipt {number}", "Thank you.", "shop@example.test", ["customer@example.test"])


@shared_task
def sweep() -> None:
    """Catches the orders whose task was lost."""
    for order in Order.objects.filter(paid=True, receipt_sent=False):
        send_receipt.delay(order.pk)
