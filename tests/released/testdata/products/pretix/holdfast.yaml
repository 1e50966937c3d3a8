# Customers order the last ticket of a concert.
name: pretix
test:
  programs:
    web:
      command: gunicorn pretix.wsgi
    worker:
      command: celery -A pretix.celery_app worker --concurrency 1
    cron:
      command: python -m pretix runperiodic
  migrate: python -m pretix migrate && python -m pretix shell -c 'import seed'
  outbound: true
  request: >-
    curl -s -o /dev/null -w '%{http_code}\n' -H 'Authorization: Token only-for-tests' --json @order.json
    localhost:$PORT/api/v1/organizers/club/events/concert/orders/
  check: test "$(psql -Atc 'SELECT count(*) FROM pretixbase_orderposition')" -le 1
