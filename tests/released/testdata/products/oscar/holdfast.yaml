# Customers check out the last copy of a book.
name: oscar
test:
  programs:
    web: {command: gunicorn 'django.core.wsgi:get_wsgi_application()'}
  environment: {DJANGO_SETTINGS_MODULE: settings}
  migrate: python -m django migrate && python -m django loaddata shop.json
  outbound: true
  request: sh checkout.sh
  check: test "$(psql -Atc 'SELECT num_allocated <= num_in_stock FROM partner_stockrecord')" = t
